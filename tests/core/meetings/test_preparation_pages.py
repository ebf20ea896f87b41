"""The pages of the desk between the call of a meeting and its beginning, as a secretary uses them."""

from datetime import timedelta
from io import BytesIO

import pytest
from django.test import Client
from django.utils import timezone

from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import add_group_member
from mulin.core.meetings import queries
from mulin.core.meetings.models import Listed, Meeting
from mulin.core.people.actions import add_person
from mulin.core.records import checks
from tests.core.street_setup import NOW, build, client
from tests.queries import no_query_per_row
from tests.world import photo

pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    return build()


@pytest.fixture
def desk(town):
    return client("secretary", town.gh)


def body(page):
    return page.content.decode()


def in_days(days):
    return (timezone.localtime(timezone.now()) + timedelta(days=days)).strftime("%Y-%m-%dT%H:%M")


def begun(desk, town, way="council", days=5, **more):
    """A meeting that was opened and called through the pages; gives its address."""
    desk.post("/desk/meetings/new/", {"way": way, "title": "停车", "place": town.gh.pk})
    page = f"/desk/meetings/{Meeting.objects.latest('pk').thread.number}/"
    call = {"way": way, "title": "停车", "starts_at": in_days(days), "room": "二楼", "convenor": town.committee.pk}
    desk.post(page + "call/", call | more)
    return page


def test_from_the_procedure_to_the_notice_on_the_wall(town, desk):
    text = body(desk.get("/desk/meetings/new/?way=council"))
    for word in ("居（村）委会、党支部、街道办事处", "至少三分之二", "罗伯特议事规则", "未核对原文", "本地规定"):
        assert word in text  # every figure with where it comes from
    page = begun(desk, town)
    assert "新增至少一项议题" in body(desk.get(page))
    desk.post(page + "item/", {"title": "北门装道闸"})
    assert "登记应到名单" in body(desk.get(page))

    wang = add_person(name="王桂芳", place=town.door, by=SYSTEM, now=NOW)
    member = add_person(name="李老师", place=town.door, by=SYSTEM, now=NOW)
    add_group_member(group=town.committee, person=member, on=to_local_date(NOW), by=SYSTEM, now=NOW)
    adding = {"people": [wang.uuid], "names": "周师傅\n\n吴阿姨", "group": town.committee.pk, "capacity": "member"}
    assert desk.post(page + "roll/?q=王", adding).status_code == 302
    assert set(Listed.objects.values_list("name", flat=True)) == {"王桂芳", "李老师", "周师傅", "吴阿姨"}
    again = desk.post(page + "roll/", {"group": town.committee.pk, "capacity": "member"})
    assert (again.status_code, "均已在名单中" in body(again)) == (422, True)
    desk.post(f"{page}roll/{Listed.objects.get(name='吴阿姨').uuid}/off/")

    assert "打印通知并张贴" in body(desk.get(page))
    posted = {"posted_at": in_days(0), "where": "东门宣传栏", "photo": BytesIO(photo())}
    assert desk.post(page + "posted/", posted).status_code == 302
    text = body(desk.get(page + "posted/"))
    assert "东门宣传栏" in text
    assert "/photo/" in text
    assert "会前准备已完成" in body(desk.get(page))
    assert list(checks.run_integrity_checks()) == []

    second = begun(desk, town)
    assert "沿用上次名单（3 人）" in body(desk.get(second + "roll/?do=add"))
    desk.post(second + "roll/", {"last": "on", "capacity": "member"})
    assert Listed.objects.count() == 6


def test_a_name_is_published_and_taken_back_as_she_says(town, desk):
    page = begun(desk, town, way="hearing", days=9)
    assert 'value="guest"' not in body(desk.get(page + "roll/?do=add")), "only those who count stand on the list"
    desk.post(page + "roll/", {"names": "周师傅\n吴阿姨", "capacity": "representative", "affected": "on"})
    line = Listed.objects.get(name="周师傅")
    public = page.removeprefix("/desk")
    assert "名单共 2 人，其中利害关系人 2 人" in body(Client().get(public))
    for named in (True, False):
        desk.post(f"{page}roll/{line.uuid}/name/", {"named": "yes"} if named else {})
        for address in (public, f"{public}paper/notice/"):
            text = body(Client().get(address))
            assert ("周师傅" in text, "吴阿姨" in text) == (named, False)
    assert client("worker", town.gh).post(f"{page}roll/{line.uuid}/name/", {"named": "yes"}).status_code == 404


def test_what_speaks_against_a_notice_is_read_before_it_is_pressed(town, desk):
    page = begun(desk, town, days=2)
    desk.post(page + "item/", {"title": "北门装道闸"})
    assert "通知期还差 1 天" in body(desk.get(page + "posted/"))
    late = desk.post(page + "posted/", {"posted_at": in_days(0), "where": "东门"})
    assert late.status_code == 422
    assert "通知期还差 1 天：须提前 3 天" in body(late)
    assert 'value="东门"' in body(late)  # what was typed is kept
    broken = desk.post(page + "posted/", {"posted_at": in_days(-3), "where": "东门", "photo": BytesIO(b"no photo")})
    assert broken.status_code == 422


def test_those_with_power_are_asked_and_answer(town, desk):
    page = begun(desk, town)
    desk.post(page + "invitations/", {"office": town.head.uuid})
    assert desk.post(page + "invitations/", {}).status_code == 422
    row = Meeting.objects.get()
    (asked,) = queries.list_meeting_invitees(row)
    answer = f"{page}invitations/{asked.row.uuid}/"
    assert desk.post(answer, {"answer": "perhaps"}).status_code == 422
    desk.post(answer, {"answer": "declines", "words": "那天在区里开会"})
    assert "那天在区里开会" in body(desk.get(page + "invitations/"))
    assert desk.post(f"{page}invitations/{town.gh.pk:032x}/", {"answer": "comes"}).status_code == 404


def test_material_that_comes_too_late_is_said_before_it_is_sent(town, desk):
    page = begun(desk, town, days=1)
    desk.post(page + "item/", {"title": "北门装道闸"})
    assert "只能讨论，不能表决" in body(desk.get(page + "items/1/material/"))
    assert desk.post(page + "items/1/material/", {}).status_code == 422
    assert desk.post(page + "items/1/material/", {"text": "两家的报价"}).status_code == 302
    assert "两家的报价" in body(desk.get(page + "items/1/material/"))
    assert desk.get(page + "items/2/material/").status_code == 404


def test_only_who_keeps_the_meeting_sees_its_list(town, desk):
    page = begun(desk, town)
    worker = client("worker", town.gh)
    for part in ("", "roll/", "invitations/", "posted/"):
        assert desk.get(page + part).status_code == 200
        assert worker.get(page + part).status_code == 404


def test_long_lists_ask_the_same_few_questions(town, desk):
    page = begun(desk, town)
    desk.post(page + "item/", {"title": "北门装道闸"})
    desk.post(page + "roll/", {"names": "\n".join(f"成员{n}" for n in range(40)), "capacity": "member"})
    for guest in ({"office": town.head.uuid}, {"unit": town.bureau.uuid}, {"unit": town.property.uuid}):
        desk.post(page + "invitations/", guest)
    desk.get("/desk/meetings/")  # the duty telephone and one's seat are asked once a minute
    for part in ("", "roll/", "roll/?q=王", "invitations/", "posted/", "items/1/material/", "call/"):
        with no_query_per_row():
            assert desk.get(page + part).status_code == 200


def test_a_procedure_is_read_by_everybody_and_changed_from_a_day_on(town, desk):
    reader = Client()
    office = client("office", town.street)
    assert "四议两公开" in body(reader.get("/procedures/"))
    assert reader.get("/procedures/four_steps/").status_code == reader.get("/procedures/nothing/").status_code == 404
    assert desk.get("/desk/procedures/council/").status_code == 404
    page = begun(desk, town)
    typed = {
        "notice_days": 5, "material_days": 2, "representatives_least": 0, "quorum": "2/3", "majority": "1/2+",
        "speech_seconds": 120, "speeches_each": 2, "proxies": 0, "summary_days": 7, "posting_days": 15,
        "starts_on": to_local_date(timezone.now()), "source": "社区议事规则第五条",
    }  # fmt: skip
    assert office.post("/desk/procedures/council/", typed | {"source": " "}).status_code == 422
    assert office.post("/desk/procedures/council/", typed | {"notice_days": -1}).status_code == 422
    assert office.post("/desk/procedures/council/", typed).status_code == 302
    assert "内容未修改" in body(office.post("/desk/procedures/council/", typed | {"starts_on": "2099-01-01"}))
    text = body(reader.get("/procedures/council/"))
    assert "提前 5 天张贴" in text
    assert "社区议事规则第五条" in text
    held = queries.load_meeting_state(Meeting.objects.get()).procedure
    assert held.notice_days == 3  # what was called before keeps its rules
    desk.post(page + "call/", {"way": "council", "title": "停车", "starts_at": in_days(6), "room": "二楼"})
    assert queries.load_meeting_state(Meeting.objects.get()).procedure.notice_days == 5
