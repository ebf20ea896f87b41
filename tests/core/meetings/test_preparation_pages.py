"""The pages of the desk between the call of a meeting and its beginning, as a secretary uses them."""

from datetime import timedelta
from io import BytesIO

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import add_group_member
from mulin.core.meetings import queries
from mulin.core.meetings.models import Listed, Meeting
from mulin.core.people.actions import add_person
from mulin.core.records import checks
from tests.core.street_setup import NOW, build, sign_in_with_role
from tests.queries import no_query_per_row
from tests.world import build_jpeg

pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    return build()


@pytest.fixture
def desk(town):
    return sign_in_with_role("secretary", town.gh)


def get_body(response):
    return response.content.decode()


def format_time_in_days(days):
    return (timezone.localtime(timezone.now()) + timedelta(days=days)).strftime("%Y-%m-%dT%H:%M")


def create_and_call_meeting(desk, town, way="council", days=5, **overrides):
    """Create and call a meeting through the pages, and return its URL."""
    desk.post("/desk/meetings/new/", {"way": way, "title": "停车", "place": town.gh.pk})
    meeting_url = f"/desk/meetings/{Meeting.objects.latest('pk').thread.number}/"
    call_form = {
        "way": way,
        "title": "停车",
        "starts_at": format_time_in_days(days),
        "room": "二楼",
        "convenor": town.committee.pk,
    }
    desk.post(meeting_url + "call/", call_form | overrides)
    return meeting_url


def test_meeting_is_prepared_from_choosing_a_procedure_to_posting_the_notice(town, desk):
    text = get_body(desk.get("/desk/meetings/new/?way=council"))
    for word in ("居（村）委会、党支部、街道办事处", "至少三分之二", "罗伯特议事规则", "未核对原文", "本地规定"):
        assert word in text  # every figure with where it comes from

    # The meeting's page asks for each step in turn: an item, the roll, the notice.
    meeting_url = create_and_call_meeting(desk, town)
    assert "新增至少一项议题" in get_body(desk.get(meeting_url))
    desk.post(meeting_url + "item/", {"title": "北门装道闸"})
    assert "登记应到名单" in get_body(desk.get(meeting_url))

    wang = add_person(name="王桂芳", place=town.door, by=SYSTEM, now=NOW)
    member = add_person(name="李老师", place=town.door, by=SYSTEM, now=NOW)
    add_group_member(group=town.committee, person=member, on=to_local_date(NOW), by=SYSTEM, now=NOW)
    roll_form = {"people": [wang.uuid], "names": "周师傅\n\n吴阿姨", "group": town.committee.pk, "capacity": "member"}
    roll_response = desk.post(meeting_url + "roll/?q=王", roll_form)
    assert roll_response.status_code == 302
    assert set(Listed.objects.values_list("name", flat=True)) == {"王桂芳", "李老师", "周师傅", "吴阿姨"}

    repeated_response = desk.post(meeting_url + "roll/", {"group": town.committee.pk, "capacity": "member"})
    assert repeated_response.status_code == 422
    assert "均已在名单中" in get_body(repeated_response)

    line_to_strike = Listed.objects.get(name="吴阿姨")
    desk.post(f"{meeting_url}roll/{line_to_strike.uuid}/off/")

    assert "打印通知并张贴" in get_body(desk.get(meeting_url))
    notice_form = {"posted_at": format_time_in_days(0), "where": "东门宣传栏", "photo": BytesIO(build_jpeg())}
    notice_response = desk.post(meeting_url + "posted/", notice_form)
    assert notice_response.status_code == 302

    text = get_body(desk.get(meeting_url + "posted/"))
    assert "东门宣传栏" in text
    assert "/photo/" in text

    text = get_body(desk.get(meeting_url))
    assert "发送“北门装道闸”的材料，逾期将影响开会或表决。" in text
    assert "会前准备已完成" not in text

    desk.post(reverse("meetings:material", args=[Meeting.objects.get().thread.number, 1]), {"text": "两种报价"})
    assert "会前准备已完成" in get_body(desk.get(meeting_url))
    assert list(checks.run_integrity_checks()) == []

    # The next meeting takes over the three who are left on the roll.
    second_meeting_url = create_and_call_meeting(desk, town)
    assert "沿用上次名单（3 人）" in get_body(desk.get(second_meeting_url + "roll/?do=add"))
    desk.post(second_meeting_url + "roll/", {"last": "on", "capacity": "member"})
    assert Listed.objects.count() == 6


def test_name_on_the_roll_is_public_only_while_the_person_agrees(town, desk):
    meeting_url = create_and_call_meeting(desk, town, way="hearing", days=9)

    roll_form_page = get_body(desk.get(meeting_url + "roll/?do=add"))
    assert 'value="guest"' not in roll_form_page, "only those who count stand on the list"

    desk.post(meeting_url + "roll/", {"names": "周师傅\n吴阿姨", "capacity": "representative", "affected": "on"})
    line = Listed.objects.get(name="周师傅")
    public_url = meeting_url.removeprefix("/desk")
    assert "名单共 2 人，其中利害关系人 2 人" in get_body(Client().get(public_url))

    naming_url = f"{meeting_url}roll/{line.uuid}/name/"
    for form_values, is_named in (({"named": "yes"}, True), ({}, False)):
        desk.post(naming_url, form_values)
        for address in (public_url, f"{public_url}paper/notice/"):
            text = get_body(Client().get(address))
            assert ("周师傅" in text) == is_named
            assert "吴阿姨" not in text

    worker = sign_in_with_role("worker", town.gh)
    workers_response = worker.post(naming_url, {"named": "yes"})
    assert workers_response.status_code == 404


def test_late_notice_is_warned_about_and_refused(town, desk):
    meeting_url = create_and_call_meeting(desk, town, days=2)
    desk.post(meeting_url + "item/", {"title": "北门装道闸"})

    assert "目前还差 1 天" in get_body(desk.get(meeting_url + "posted/"))

    late_response = desk.post(meeting_url + "posted/", {"posted_at": format_time_in_days(0), "where": "东门"})
    assert late_response.status_code == 422
    assert "须提前 3 天通知，目前还差 1 天" in get_body(late_response)
    assert 'value="东门"' in get_body(late_response)  # what was typed is kept

    bad_photo_response = desk.post(
        meeting_url + "posted/", {"posted_at": format_time_in_days(-3), "where": "东门", "photo": BytesIO(b"no photo")}
    )
    assert bad_photo_response.status_code == 422


def test_forum_whose_day_has_passed_leads_to_writing_it_up(town, desk, time_machine):
    meeting_url = create_and_call_meeting(desk, town, way="talk", days=1)
    desk.post(meeting_url + "item/", {"title": "北门装道闸"})

    time_machine.move_to(timezone.now() + timedelta(days=3))
    text = get_body(sign_in_with_role("secretary", town.gh, "later").get(meeting_url))

    assert "会议日期已过。如已召开，请补记；如未召开，请改期或取消。" in text
    assert "目前还差" not in text
    assert "通知须提前" not in text


def test_office_holder_is_invited_and_the_answer_recorded(town, desk):
    meeting_url = create_and_call_meeting(desk, town)
    desk.post(meeting_url + "invitations/", {"office": town.head.uuid})

    without_guest = desk.post(meeting_url + "invitations/", {})
    assert without_guest.status_code == 422

    meeting = Meeting.objects.get()
    (invitee,) = queries.list_meeting_invitees(meeting)
    answer_url = f"{meeting_url}invitations/{invitee.row.uuid}/"
    invalid_answer = desk.post(answer_url, {"answer": "perhaps"})
    assert invalid_answer.status_code == 422

    desk.post(answer_url, {"answer": "declines", "words": "那天在区里开会"})
    assert "那天在区里开会" in get_body(desk.get(meeting_url + "invitations/"))

    unknown_uuid = f"{town.gh.pk:032x}"
    to_no_invitation = desk.post(f"{meeting_url}invitations/{unknown_uuid}/", {"answer": "comes"})
    assert to_no_invitation.status_code == 404


def test_late_material_is_warned_about_before_it_is_sent(town, desk):
    meeting_url = create_and_call_meeting(desk, town, days=1)
    desk.post(meeting_url + "item/", {"title": "北门装道闸"})
    material_url = meeting_url + "items/1/material/"

    assert "只能讨论，不能表决" in get_body(desk.get(material_url))

    empty_response = desk.post(material_url, {})
    assert empty_response.status_code == 422

    filled_response = desk.post(material_url, {"text": "两家的报价"})
    assert filled_response.status_code == 302
    assert "两家的报价" in get_body(desk.get(material_url))
    assert desk.get(meeting_url + "items/2/material/").status_code == 404


def test_only_the_organiser_sees_the_preparation_pages(town, desk):
    meeting_url = create_and_call_meeting(desk, town)
    worker = sign_in_with_role("worker", town.gh)

    for part in ("", "roll/", "invitations/", "posted/"):
        assert desk.get(meeting_url + part).status_code == 200
        assert worker.get(meeting_url + part).status_code == 404


def test_preparation_pages_make_no_query_per_row(town, desk):
    meeting_url = create_and_call_meeting(desk, town)
    desk.post(meeting_url + "item/", {"title": "北门装道闸"})
    desk.post(meeting_url + "roll/", {"names": "\n".join(f"成员{index}" for index in range(40)), "capacity": "member"})
    for guest in ({"office": town.head.uuid}, {"unit": town.bureau.uuid}, {"unit": town.property.uuid}):
        desk.post(meeting_url + "invitations/", guest)

    desk.get("/desk/meetings/")  # warms the one-minute caches of the duty telephone and the user's seat
    for part in ("", "roll/", "roll/?q=王", "invitations/", "posted/", "items/1/material/", "call/"):
        with no_query_per_row():
            assert desk.get(meeting_url + part).status_code == 200


def test_a_procedure_is_read_by_everybody_and_changed_from_a_day_on(town, desk):
    reader = Client()
    office = sign_in_with_role("office", town.street)

    assert "四议两公开" in get_body(reader.get("/procedures/"))
    # 四议两公开 ("four_steps") is a sequence of four other procedures. It is listed, but has no page of its own.
    assert reader.get("/procedures/four_steps/").status_code == 404
    assert reader.get("/procedures/nothing/").status_code == 404
    assert desk.get("/desk/procedures/council/").status_code == 404

    meeting_url = create_and_call_meeting(desk, town)
    form_data = {
        "notice_days": 5, "material_days": 2, "representatives_least": 0, "quorum": "2/3", "majority": "1/2+",
        "speech_seconds": 120, "speeches_each": 2, "proxies": 0, "summary_days": 7, "posting_days": 15,
        "starts_on": to_local_date(timezone.now()), "source": "社区议事规则第五条",
    }  # fmt: skip
    for mistake in ({"source": " "}, {"notice_days": -1}):
        refused = office.post("/desk/procedures/council/", form_data | mistake)
        assert refused.status_code == 422, mistake

    saved = office.post("/desk/procedures/council/", form_data)
    assert saved.status_code == 302

    unchanged = office.post("/desk/procedures/council/", form_data | {"starts_on": "2099-01-01"})
    assert "内容未修改" in get_body(unchanged)

    text = get_body(reader.get("/procedures/council/"))
    assert "提前 5 天张贴" in text
    assert "社区议事规则第五条" in text

    procedure = queries.load_meeting_state(Meeting.objects.get()).procedure
    assert procedure.notice_days == 3  # what was called before keeps its rules

    desk.post(
        meeting_url + "call/", {"way": "council", "title": "停车", "starts_at": format_time_in_days(6), "room": "二楼"}
    )
    assert queries.load_meeting_state(Meeting.objects.get()).procedure.notice_days == 5
