"""The meeting room page without JavaScript: a whole meeting with plain forms; refused input is kept.

`create_evening` calls a council with two agenda items and the six members of `NAMES`; its quorum is four. 王桂芳 is no
member and lives at door 3-201 (3幢201); her neighbour lives at 3-202.

After signing in, `who` is the number of a seat, with "+" for somebody in favour and "-" for somebody against. Words
that are said become a speech, an opinion or a remark: `how` chooses, and the page's hidden field `usual` is the
default.
"""

from __future__ import annotations

from datetime import time, timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from mulin.apps.deliberation.models import Motion, Opinion, Remark, Speech
from mulin.apps.deliberation.rules.sign_in_sheet import parse_sign_in_sheet, resolve_clock_time_near_meeting
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.gate import SYSTEM
from mulin.core.meetings.actions import NewRollLine, add_to_meeting_roll
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.people.matching.reader import read_lines
from mulin.core.records import checks
from tests.apps.deliberation.meeting_setup import NAMES, create_evening
from tests.browsers import signed_in

pytestmark = pytest.mark.django_db


def test_whole_meeting_is_recorded_with_plain_forms():
    evening = create_evening()

    assert "宣布开会" in evening.get_page()

    # Five sign in, by initials or by name, and the meeting opens.
    for name_query in ("lcm", "沈国", "gx", "范建平", "汤玉兰"):
        redirect_url = evening.submit_form("come", who=name_query)
        assert redirect_url.endswith("?on=come#come")
    redirect_url = evening.submit_form("open")
    assert redirect_url

    page = evening.get_page()
    assert all(f"<dd><b>{figure}</b></dd>" in page for figure in (6, 5, 4)), "entitled, present, needed"

    # Two ask for the floor, and the vote waits for them.
    redirect_url = evening.submit_form("say", item=1, who="2+")
    assert redirect_url.endswith("?item=1&on=say#say")

    evening.submit_form("say", item=1, who="3-")
    refusal_page = move_second_and_call_vote(evening)
    assert "还有 2 人等待发言" in refusal_page

    for seat_number in ("2", "3"):
        evening.submit_form("say", item=1, who=seat_number, words="说完了", usual="speech", seconds=95)
    assert list(Speech.objects.order_by("pk").values_list("state", "side", "seconds")) == [
        ("spoken", "for", 95),
        ("spoken", "against", 95),
    ]

    # The vote.
    evening.submit_form("vote", item=1)
    refusal_page = evening.submit_form("count", item=1, hand_yes=9)
    assert "多于在场有表决权的 5 人" in refusal_page

    evening.submit_form("count", item=1, hand_yes=2, hand_no=1, secret_issued=2, secret_yes=2)
    assert Motion.objects.get().state == "passed"
    assert "北门装道闸</textarea>" in evening.get_page(), "the result begins with what was voted"

    # The meeting ends once both items have a result.
    evening.submit_form("result", item=1, text="北门装道闸")
    refusal_page = evening.submit_form("end")
    assert "尚无结果" in refusal_page

    evening.submit_form("result", item=2, postponed="1")
    evening.submit_form("end", summary="装道闸")
    # The postponed item waits for a second meeting, which is "wanted" until it is called.
    assert [meeting.state for meeting in Meeting.objects.order_by("pk")] == ["held", "wanted"]
    assert "会议已结束" in evening.get_page()
    assert list(checks.run_integrity_checks()) == []


def move_second_and_call_vote(evening) -> str:
    """Move and second a motion, try to close the debate, and return the response."""
    refusal_page = evening.submit_form("move", item=1, text="北门装道闸")
    assert "请选择动议人" in refusal_page

    evening.submit_form("move", item=1, who="1", text="北门装道闸")
    refusal_page = evening.submit_form("second", item=1, who="1")
    assert "为自己的动议附议" in refusal_page

    evening.submit_form("second", item=1, who="4")
    return evening.submit_form("vote", item=1)


def test_refusal_is_shown_beside_the_typed_input():
    evening = create_evening()
    evening.submit_form("come", who="陆春梅")
    evening.submit_form("open")
    page = evening.submit_form("say", item=2, who="9", words="车位不够", usual="speech")

    assert "“9”尚未签到" in page
    assert 'value="9"' in page
    assert ">车位不够</textarea>" in page
    assert 'name="item" value="2"' in page, "the item one was at stays open"

    page = evening.submit_form("come", who="陆春")
    assert "陆春梅 已签到" in page
    assert Attendance.objects.count() == 1

    response = evening.keeper.post(f"{evening.address}nothing/")
    assert response.status_code == 404

    stranger = signed_in("yx-worker", "secretary", evening.town.yx)
    assert stranger.get(evening.address).status_code == 404


def test_ambiguous_input_offers_choices_and_an_unregistered_person_signs_in_by_name():
    evening = create_evening()
    page = evening.submit_form("come", who="3幢20")

    assert "相符，请选择" in page
    assert f'name="pick" value="person:{evening.town.wang.uuid}"' in page

    evening.submit_form("come", who="3幢20", pick=f"person:{evening.town.wang.uuid}")
    page = evening.submit_form("come", who="路过的人")
    assert "未找到" in page

    evening.submit_form("come", who="路过的人", pick="name")
    assert list(Attendance.objects.order_by("pk").values_list("name", "capacity")) == [
        ("王桂芳", "guest"),
        ("路过的人", "guest"),
    ], "only those on the list decide"

    page = evening.submit_form("come", who="王", pick="person:x")
    assert "请重新选择" in page


def test_scanned_or_typed_card_signs_its_holder_in():
    evening = create_evening("talk", items=1)
    now = timezone.now()
    issued_card = issue_neighbour_card(evening.town.wang, by=SYSTEM, now=now)
    evening.submit_form("come", who=f"https://mulin.example/in/card/?t={issued_card.token}")

    page = evening.submit_form("come", who=issued_card.card.number.lower())
    assert "已签到" in page

    issue_neighbour_card(evening.town.wang, by=SYSTEM, now=now)
    page = evening.submit_form("come", who=issued_card.card.number)
    assert "停用" in page
    assert Attendance.objects.get().person == evening.town.wang


def test_the_paper_sheet_is_typed_back_in_one_go():
    evening = create_evening()
    came_at = timezone.localtime(evening.began + timedelta(minutes=2))
    left_at = came_at + timedelta(minutes=20)
    # A line without a time takes that of the line above. wgf at door 3-201 can only be 王桂芳.
    sheet = f"1. 陆春梅 {came_at:%H:%M}\n沈国强，\n\n3、顾秀英 {came_at:%H:%M} {left_at:%H:%M}\nwgf 3-201\n外地小赵"
    for _time in range(2):  # sending the sheet again signs nobody in twice
        evening.submit_form("sheet", sheet=sheet)

    attendances = Attendance.objects.order_by("pk")

    assert [attendance.name for attendance in attendances] == ["陆春梅", "沈国强", "顾秀英", "王桂芳", "外地小赵"]
    assert {attendance.came_at for attendance in attendances} == {came_at.replace(second=0, microsecond=0)}
    assert [attendance.name for attendance in attendances if attendance.left_at] == ["顾秀英"]

    # 3幢20 is the beginning of both 3幢201 and 3幢202, so that line names nobody for certain.
    page = evening.submit_form("sheet", sheet=f"范建平\n3幢20 {came_at:%H:%M}")
    assert "已签到 1 人" in page
    assert f">3幢20 {came_at:%H:%M}</textarea>" in page, "only what is left has to be put right"
    assert list(checks.run_integrity_checks()) == []


def list_attendee_names():
    return list(Attendance.objects.order_by("pk").values_list("name", flat=True))


def test_unregistered_namesakes_on_a_sheet_are_told_apart_by_their_doors():
    evening = create_evening()
    # 3幢901 is another way to write 3-901, and a line without a door is no sign of another person.
    lines = ["马兰 3-901", "马兰 5-702", "马兰 3幢901", "马兰 5幢702", "马兰", "赵刚 5-702"]

    evening.submit_form("sheet", sheet="\n".join(lines))
    assert list_attendee_names() == ["马兰", "马兰 5-702", "赵刚"]

    assert "error" not in evening.post_act("sheet", sheet="\n".join(reversed(lines)))
    assert list_attendee_names() == ["马兰", "马兰 5-702", "赵刚"]

    left_at = timezone.localtime(evening.began + timedelta(minutes=20))
    evening.submit_form("sheet", sheet=f"马兰 5-702 {left_at:%H:%M}走")
    assert [attendance.name for attendance in Attendance.objects.exclude(left_at=None)] == ["马兰 5-702"]
    assert list(checks.run_integrity_checks()) == []


def test_the_namesake_of_an_unregistered_member_on_a_sheet_is_a_guest():
    evening = create_evening()
    member = NewRollLine("member", name="马兰")
    add_to_meeting_roll(number=evening.number, lines=[member], by=SYSTEM, now=timezone.now())

    evening.submit_form("sheet", sheet="马兰 3-201\n马兰 5-702")

    seats = Attendance.objects.order_by("pk").values_list("name", "capacity")
    assert list(seats) == [("马兰", "member"), ("马兰 5-702", "guest")]


def read_people(line):
    return [(mention.name, mention.address) for mention in read_lines([line.text])[0].mentions]


def test_a_sheet_is_read_as_people_write():
    lines = list(parse_sign_in_sheet("1、阿依古丽 买买提 3幢201 7：05\n王桂芳\t19:10 20:30\n , \n"))
    assert [read_people(line) for line in lines] == [[("阿依古丽 买买提", "3幢201")], [("王桂芳", "")], []]
    assert [f"{line.arrived:%H:%M}" for line in lines[:2]] == ["07:05", "19:10"]
    assert f"{lines[1].went:%H:%M}" == "20:30"


@pytest.mark.parametrize(
    ("line", "came", "went"),
    [
        ("①王桂芳 3-201 18:55-20:30", time(18, 55), time(20, 30)),
        ("（2）王桂芳 3-201 18:55来 20:30走", time(18, 55), time(20, 30)),
        ("3 王桂芳3-201 １９：０５", time(19, 5), None),
        ("4. 王桂芳 女 3-201 13800001234 19:05", time(19, 5), None),
        ("3-201 王桂芳 晚上7点05 8点半走", time(19, 5), time(20, 30)),
        ("王桂芳 3-201 6:55:10 0:30", time(18, 55), time(0, 30)),
        ("李志强 19:00\n王桂芳 3-201 20:30走", time(19), time(20, 30)),
    ],
)
def test_no_number_and_no_word_about_the_time_joins_the_name(line, came, went):
    *_earlier_lines, parsed_line = parse_sign_in_sheet(line)
    starts_at = timezone.localtime().replace(hour=19, minute=0)

    assert read_people(parsed_line) == [("王桂芳", "3-201")]
    assert resolve_clock_time_near_meeting(starts_at, parsed_line.arrived).time() == came

    if went is None:
        assert parsed_line.went is None
    else:
        went_at = resolve_clock_time_near_meeting(starts_at, parsed_line.went)
        assert went_at.time() == went
        assert went_at > starts_at


def test_two_names_or_a_remark_are_not_signed_in_as_a_stranger():
    unclear_lines = "顾秀英 请假\n王 3-201\n王桂芳 3-201 3-202\n范建平 18:55 李志强 19:05"
    sheet = f"姓名 门牌 时间\n陆春梅、沈国强\n阿依古丽·买买提\nLi Ming\n{unclear_lines}"
    page = create_evening().submit_form("sheet", sheet=sheet)

    assert list_attendee_names() == ["陆春梅", "沈国强", "阿依古丽·买买提", "Li Ming"]
    assert f">{unclear_lines}</textarea>" in page
    assert "每行只填一人" in page


def test_room_shows_when_the_quorum_was_lost_and_the_meeting_breaks_off():
    evening = create_evening()
    for name in NAMES[:4]:
        evening.submit_form("come", who=name)

    evening.submit_form("open")

    assert "符合法定人数" in evening.get_page()

    evening.submit_form("went", who="4")
    page = evening.get_page()
    before_notice, _notice, _after = page.partition("起人数不足")
    time_of_loss = before_notice[-20:]  # the clock time stands right before the notice
    assert f"{timezone.localtime():%H:}" in time_of_loss
    assert "应到 6 人，在场 3 人" in page

    evening.submit_form("break")
    assert ">改期</a>" in evening.get_page()
    assert Meeting.objects.get().state == "inquorate"


def test_talk_records_remarks():
    evening = create_evening("talk", items=1)
    evening.submit_form("come", who="王桂芳")
    evening.submit_form("open")

    assert 'name="usual" value="remark"' in evening.get_page()

    evening.submit_form("say", item=1, who="1", words="门口没有灯", usual="remark")
    evening.submit_form("say", item=1, words="不知道谁说的", usual="remark")
    assert Remark.objects.count() == 2
    assert "门口没有灯" in evening.get_page()


def test_mediation_records_opinions_with_their_side():
    evening = create_evening("mediation", items=1)
    evening.submit_form("come", who="王桂芳")
    evening.submit_form("open")
    evening.submit_form("say", item=1, who="1-", words="我不同意", usual="opinion")

    assert Opinion.objects.get().side == "against"
    assert "我不同意" in evening.get_page()


def test_room_page_query_count_does_not_grow_with_the_meeting():
    evening = create_evening(items=3)
    for name in NAMES:
        evening.submit_form("come", who=name)

    evening.submit_form("open")
    evening.get_page()  # fills the caches that all pages share
    query_counts = []
    for turn in range(2):
        for index in range(10):
            item = 1 + index % 3
            seat_number = 1 + index % 6
            evening.post_act("say", item=item, who=str(seat_number), words=f"第{turn}{index}句", how="remark")
        with CaptureQueriesContext(connection) as queries:
            evening.get_page()
        query_counts.append(len(queries))

    assert query_counts[0] == query_counts[1]
