"""Each person has one seat; a vote count is checked against attendance, corrected, or taken again.

The `evening` is a council meeting that was due to begin an hour ago (`evening.began`). Its one item is titled 第1件事.
Its roll lists six members (`evening.people`), the first of whom is 陆春梅. Two residents are not on the roll: 王桂芳
(`town.wang`) at door 3-201 and 李志强 (`town.li`) at 3-202. `evening.keeper` is the browser of the secretary, whose
username is "gh-colleague".

`post_act` posts one act of the meeting room page and returns the JSON reply, which has "said" on success and "error"
on refusal. A refusal may offer "choices"; the act is then sent again with the key of one as `pick`. `who` is a name,
or a seat number in the order of signing in. `hand_yes`, `hand_no` and `hand_abstain` are votes by show of hands.
"""

from __future__ import annotations

import re
from datetime import timedelta
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.models import Motion, Resolution, Speech
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions.invitations import NewRollLine
from mulin.core.meetings.models import AgendaItem, Attendance, Listed
from mulin.core.meetings.rules import ChannelCount
from mulin.core.people.actions import add_person
from mulin.core.people.actions.moves import record_departure
from mulin.core.people.models import Person
from tests.apps.deliberation import meeting_setup
from tests.apps.deliberation.meeting_outcomes import (
    get_open_tasks_by_kind,
    list_integrity_findings,
    list_notification_texts,
)
from tests.apps.deliberation.meeting_setup import Evening
from tests.browsers import signed_in
from tests.browsing import Page
from tests.markup import compact_markup

pytestmark = pytest.mark.django_db


@pytest.fixture
def evening() -> Evening:
    return meeting_setup.create_evening(items=1)


def bring_motion_to_vote(evening: Evening, text: str = "装道闸") -> Motion:
    for name in meeting_setup.NAMES:
        evening.post_act("come", who=name, at=evening.began.isoformat())
    evening.post_act("open")
    evening.post_act("move", item=1, who="1", text=text)
    evening.post_act("second", item=1, who="2")
    reply = evening.post_act("vote", item=1)

    assert "said" in reply
    return Motion.objects.get()


def record_three_departures(evening: Evening) -> None:
    """Record that three of the six left a minute after the start, which is before any vote and makes it invalid."""
    left_at = evening.began + timedelta(minutes=1)
    for seat_number in ("4", "5", "6"):
        reply = evening.post_act("went", who=seat_number, at=left_at.isoformat())
        assert "said" in reply


def test_pasted_roll_lines_are_matched_to_residents_once(evening: Evening) -> None:
    def paste(names: str) -> Any:
        return evening.keeper.post(f"/desk/meetings/{evening.number}/roll/", {"names": names, "capacity": "member"})

    town = evening.town
    namesake = add_person(name="王桂芳", place=town.li.place, by=SYSTEM, now=timezone.now())
    # There are now two 王桂芳, and 李志强 does not live at 3-201, so each line is asked about.
    for ambiguous_line in ("王桂芳", "李志强 3-201", "楼长 李志强 3-201"):
        response = paste(ambiguous_line)
        assert "对应的居民" in response.content.decode()

    response = paste(
        "序号\t姓名\t门牌\n"  # headings
        "1\t王桂芳\t3-202\t13800001234\n"  # the namesake
        "王桂芳，3幢202\n"  # the namesake again
        "陆春梅\n"  # already on the roll
        "外来客\n"  # no resident, so added by name alone
        "外来客"
    )
    assert response.status_code == 302
    added_lines = Listed.objects.order_by("pk").values_list("name", "person")[6:]  # the list began with six members
    assert list(added_lines) == [("王桂芳", namesake.pk), ("外来客", None)]

    response = paste("外来客\n王桂芳 3-202\n楼长,王桂芳,68岁,3-202,党员")
    assert "均已在名单中" in response.content.decode()

    # A sign-in sheet is taken line by line: the namesake is seated although the second line has the wrong door.
    reply = evening.post_act("sheet", sheet="王桂芳 3-202\n李志强 3-201")
    assert "请核对门牌" in reply["error"]
    assert list(Attendance.objects.values_list("person", "capacity")) == [(namesake.pk, "member")]


def test_one_person_has_one_seat_and_a_confirmed_namesake_gets_another(evening: Evening) -> None:
    seat = evening.post_act("come", who="陆春梅")["seat"]

    # `pick="name"` signs in under the typed name, without looking for a resident.
    reply = evening.post_act("come", who="陆春梅", pick="name")
    assert reply["seat"] == seat

    # Signing in the same name for an organisation ("unit") seats nobody until the secretary confirms a namesake.
    form_values = {"who": "陆春梅", "unit": evening.town.property.uuid}
    (not_the_same_person,) = evening.post_act("unit", **form_values)["choices"]
    assert Attendance.objects.count() == 1

    reply = evening.post_act("unit", pick=not_the_same_person["key"], **form_values)
    assert reply["seat"] != seat


def test_count_with_missing_votes_needs_confirmation(evening: Evening) -> None:
    bring_motion_to_vote(evening)
    question = evening.post_act("count", item=1, hand_yes=4)

    assert "相差 2 票" in question["error"]

    # The confirmation holds for these figures only.
    confirmation = question["choices"][0]["key"]
    reply = evening.post_act("count", item=1, hand_yes=3, pick=confirmation)
    assert "相差 3 票" in reply["error"]

    reply = evening.post_act("result", item=1, text="装")
    assert "还有动议未表决" in reply["error"]

    evening.post_act("count", item=1, hand_yes=4, pick=confirmation)
    assert "另有 2 人在场未表决" in evening.get_page()
    assert not list_integrity_findings()


def test_a_typing_error_is_corrected_once_and_both_figures_stay(evening: Evening) -> None:
    motion = bring_motion_to_vote(evening)
    second_keeper = signed_in("gh-worker", "secretary", evening.town.gh)
    evening.post_act("count", item=1, hand_yes=1, hand_no=5)

    reply = evening.post_act("count", second_keeper, motion=motion.uuid, hand_yes=6)
    assert "已登记票数" in reply["error"]

    evening.post_act("result", item=1, text="不装")
    evening.post_act("end")
    url = f"/desk/meetings/{evening.number}/count/{motion.uuid}/"
    form_values = {"reason": "填反了", "based_on": 0}
    impossible_response = second_keeper.post(url, {**form_values, "hand_yes": 51})
    correction_response = evening.keeper.post(url, {**form_values, "hand_yes": 5, "hand_no": 1})
    stale_response = second_keeper.post(url, {**form_values, "hand_yes": 6})

    assert "多于在场" in impossible_response.content.decode()
    assert correction_response.status_code == 302
    assert "票数已被他人修改" in stale_response.content.decode()

    page = Client().get(f"/meetings/{evening.number}/").content.decode()
    for words in ("赞成 5 票，反对 1 票", "原登记为赞成 1 票、反对 5 票", "填反了"):
        assert words in page
    assert list_notification_texts(evening.people[0], "票数更正后，动议通过")
    assert "meetings.resolve" in get_open_tasks_by_kind(evening.town.clerk)

    actions.create_resolution(number=evening.number, motion=motion.uuid, by=SYSTEM, now=timezone.now())
    late_response = second_keeper.post(url, {"reason": "又错了", "hand_no": 6})
    assert "先撤销决议" in late_response.content.decode()
    assert not list_integrity_findings()


def test_two_corrections_of_one_count_are_merged_figure_by_figure(evening: Evening) -> None:
    motion = bring_motion_to_vote(evening)
    evening.post_act("count", item=1, hand_yes=1, hand_no=5)
    url = f"/desk/meetings/{evening.number}/count/{motion.uuid}/"

    # Two pages are opened while the count is 1 yes, 5 no and 0 abstentions.
    abstention_page = Page(evening.keeper, url)
    recount_page = Page(evening.keeper, url)

    # A third page corrects it to 4, 1 and 0. `pick` confirms that one of the six present is missing from that sum.
    Page(evening.keeper, url).submit(hand_yes="4", hand_no="1", pick="missing:1", reason="填反了")

    # The first page changes only the abstentions, so the corrected yes and no stay.
    abstention_page.submit(hand_abstain="1", reason="有一位弃权")
    assert list(motion.counts.values_list("yes", "no", "abstain")) == [(4, 1, 1)]

    # The second page changes figures that were corrected meanwhile, and is warned. Sent again, its figures win.
    conflict = recount_page.send(hand_yes="3", hand_no="2", reason="又数了一遍")
    assert "同事刚将此项改为“1”，您填写的是“2”" in conflict.text

    conflict.submit()
    assert list(motion.counts.values_list("yes", "no", "abstain")) == [(3, 2, 1)]


@pytest.mark.both_databases
def test_mover_and_recused_member_cannot_record_the_count(evening: Evening) -> None:
    bring_motion_to_vote(evening)
    evening.post_act("aside", item=1, who="3")  # seat 3 is recused from the item, which leaves five voters
    mover, _seconder, recused_member, _fourth_member, other_member, *_rest = evening.people
    for person, is_refused in ((mover, True), (recused_member, True), (other_member, False)):
        # The secretary records the count. Linking her login to `person` makes that person the recorder.
        Login.objects.filter(username="gh-colleague").update(person=person)
        error = evening.post_act("count", item=1, hand_yes=5).get("error", "")
        assert ("其他工作人员" in error) == is_refused

    assert Motion.objects.get().state == "passed"


@pytest.mark.both_databases
def test_candidate_cannot_record_the_count(evening: Evening) -> None:
    motion = bring_motion_to_vote(evening, "推选何小兰当楼长").uuid
    Login.objects.filter(username="gh-colleague").update(display_name="何小兰")

    reply = evening.post_act("count", item=1, hand_yes=6)
    assert "您是本次表决的候选人" in reply["error"]

    second_keeper = signed_in("gh-worker", "secretary", evening.town.gh)
    reply = evening.post_act("count", second_keeper, item=1, hand_no=6)
    assert "said" in reply

    correction_response = evening.keeper.post(
        f"/desk/meetings/{evening.number}/count/{motion}/", {"hand_yes": 6, "reason": "反了"}
    )
    assert "您是本次表决的候选人" in correction_response.content.decode()


@pytest.mark.parametrize("counted", [False, True])
def test_a_motion_of_a_sitting_that_broke_off_is_open_again(evening: Evening, *, counted: bool) -> None:
    motion = bring_motion_to_vote(evening).uuid
    if counted:
        evening.post_act("count", item=1, hand_yes=6)

    evening.post_act("say", item=1, who="3+")  # seat 3 asks to speak; "+" means in favour
    record_three_departures(evening)  # so even a vote that was counted has to be taken again
    evening.post_act("break")

    assert Motion.objects.get().state == "moved"
    assert Speech.objects.get().state == "waived"

    arguments: dict[str, Any] = {"number": evening.number, "by": SYSTEM, "now": timezone.now() + timedelta(days=10)}
    meetings.call_meeting(starts_at=arguments["now"], room="二楼", **arguments)
    meetings.record_notice_posted(posted_at=timezone.now(), where="东门", **arguments)
    for person in evening.people:
        meetings.sign_in_attendee(person=person, **arguments)

    meetings.open_meeting_sitting(**arguments)
    actions.close_debate(motion=motion, **arguments)
    counts = [ChannelCount("hand", yes=2, no=4, abstain=0)]
    counted_motion = actions.record_vote_count(motion=motion, counts=counts, **arguments)
    assert counted_motion.state == "failed"
    assert not list_integrity_findings()


def test_a_vote_found_invalid_after_the_end_goes_to_another_meeting(evening: Evening) -> None:
    motion = bring_motion_to_vote(evening).uuid
    evening.post_act("count", item=1, hand_yes=6)
    evening.post_act("result", item=1, text="装")
    evening.post_act("end")
    actions.create_resolution(number=evening.number, motion=motion, by=SYSTEM, now=timezone.now())
    url = f"/desk/meetings/{evening.number}/count/{motion}/"

    response = evening.keeper.post(url, {"reopen": 1})
    assert "本次表决有效" in response.content.decode()

    record_three_departures(evening)
    assert "本次表决须重新进行" in evening.keeper.get(f"/meetings/{evening.number}/").text

    response = evening.keeper.post(url, {"reopen": 1})
    assert response.status_code == 302
    assert Motion.objects.get().state == "void"
    assert Resolution.objects.get().state == "revoked"
    # The item is now on the agenda of a new meeting. Its state "wanted" means that it has no date yet.
    assert AgendaItem.objects.get(meeting__state="wanted").title == "第1件事"
    assert not list_integrity_findings()


def test_namesakes_on_the_list_are_told_apart_by_their_doors(evening: Evening) -> None:
    def read_button_notes() -> list[str]:
        page = evening.keeper.get(f"/desk/meetings/{evening.number}/room/").text
        return re.findall(r"王桂芳 ?<small>(.*?)</small></button>", compact_markup(page))

    town = evening.town
    namesake = add_person(name="王桂芳", place=town.li.place, by=SYSTEM, now=timezone.now())
    lines = [NewRollLine("member", person) for person in (town.wang, namesake)]
    meetings.add_to_meeting_roll(number=evening.number, lines=lines, by=SYSTEM, now=timezone.now())
    doors = [town.wang.place.title, town.li.place.title]

    assert read_button_notes() == doors

    reply = evening.post_act("come", who="王桂芳")
    # A choice's note is the person's role on the roll, a space, and the door.
    split_notes = [choice["note"].split(" ", maxsplit=1) for choice in reply["choices"]]
    assert [door for _role, door in split_notes] == doors

    record_departure(person=namesake, by=SYSTEM, now=timezone.now())
    assert read_button_notes() == [doors[0], "居民档案显示已不在此居住"]


def record_death_last_week(person: Person) -> None:
    last_week = timezone.localdate() - timedelta(days=7)
    record_departure(person=person, on=last_week, died=True, by=SYSTEM, now=timezone.now())


def test_sheet_holds_back_a_dead_member_until_the_sign_in_is_confirmed(evening: Evening) -> None:
    record_death_last_week(evening.people[0])

    reply = evening.post_act("sheet", sheet="陆春梅\n王桂芳")
    assert re.fullmatch(
        r"已签到 1 人。\n陆春梅：档案显示“陆春梅”已去世（.+日）。如确已到会，请单独为其签到。", reply["error"]
    )
    assert reply["rest"] == {"sheet": "陆春梅"}

    (choice,) = evening.post_act("come", who="陆春梅")["choices"]
    assert evening.post_act("come", who="陆春梅", pick=choice["key"])["said"] == "陆春梅 签到成功。"
    assert evening.post_act("sheet", sheet="陆春梅")["said"] == "已签到 0 人。"


def test_a_paper_vote_asks_about_the_dead_who_are_present_by_default() -> None:
    evening = meeting_setup.create_evening(items=1, purpose="decide")
    for person in evening.people[:2]:
        record_death_last_week(person)
    form = Page(evening.keeper, f"/desk/meetings/{evening.number}/?do=vote")
    motion = {"text": "先修路灯", "mover": evening.people[2].name, "seconder": evening.people[3].name, "owner": ""}

    question = form.send(ticks="absent", yes=6, no=0, **motion)
    assert question.text.count("档案显示") == 2
    assert not Attendance.objects.exists()

    question.submit(yes=5, **question.choose("陆春梅（已去世）", "已核对，仍然登记"))
    assert {seat.person for seat in Attendance.objects.all()} == set(evening.people[1:])


def test_click_on_a_dead_members_name_asks_first(evening: Evening) -> None:
    record_death_last_week(evening.people[0])

    reply = evening.post_act("come", pick=f"listed:{Listed.objects.get(name='陆春梅').uuid}")

    assert re.fullmatch(r"档案显示“陆春梅”已去世（.+日）。", reply["error"])
    assert [(choice["name"], choice["note"]) for choice in reply["choices"]] == [("陆春梅", "仍然签到")]
    assert not Attendance.objects.exists()


def test_sign_in_days_after_a_vote_asks_about_the_time(evening: Evening, time_machine: Any) -> None:
    evening.post_act("sheet", sheet="\n".join(person.name for person in evening.people[:5]))
    evening.post_act("open")
    evening.post_act("move", item=1, who="1", text="划线")
    motion = Motion.objects.get().uuid
    evening.post_act("second", item=1, motion=motion, who="2")
    evening.post_act("vote", item=1, motion=motion)
    assert "said" in evening.post_act("count", item=1, motion=motion, hand_yes=3, hand_no=2, hand_abstain=0)

    time_machine.move_to(timezone.now() + timedelta(days=20))
    keeper = signed_in("gh-colleague", "secretary", evening.town.gh)
    reply = evening.post_act("come", keeper, who=evening.people[5].name)

    assert "已完成的表决将重新核算。如此人在表决后才到场，请在“批量录入签到表”中写明到场时间。" in reply["error"]
    assert Attendance.objects.count() == 5

    evening.post_act("come", keeper, who=evening.people[5].name, pick=reply["choices"][0]["key"])
    assert Attendance.objects.count() == 6
