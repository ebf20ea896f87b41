"""A group's member list, and a branch's year of meetings.

In the `street` fixture it is 28 December 2026, and the party branch, 第二党支部, has no members yet. The residents
live in 3幢. Two are called 王建国, at doors 401 and 402, and nobody is called 林晓舟, 周新民 or 郑晓东.

`street.add_members()` without names adds seven residents, among them 高立群, 段建军, and 吕福生 of door 301.

A page's `send` posts its form and returns whatever comes back; `submit` also asserts that the form was accepted. On a
page with several forms, a positional argument such as "/open/" picks the first form whose `action` contains it.
"""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.election.models import Voter
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_to_office, create_group
from mulin.core.meetings.models import Listed
from mulin.core.people.models import Person
from tests.browsing import Page
from tests.new_street import NewStreet, build_photo, finish_import, undo_import
from tests.new_street import street as street  # noqa: PLC0414 - a fixture


def list_member_names(street: NewStreet) -> list[str]:
    return [membership.person.name for membership in street.branch.memberships.filter(ends_on=None).order_by("pk")]


def read_year_row(page: Page, label: str) -> list[str]:
    """Return a row of the year's table: how often it is due, then "held / due" for each quarter."""
    cells = page.main.xpath(".//tr[th[normalize-space()=$label]]/td", label=label)
    return [" ".join(cell.text_content().split()) for cell in cells]


def test_a_pasted_list_is_shown_first_and_asks_only_about_namesakes(street: NewStreet) -> None:
    street.add_members("贺敏")

    preview = street.open_branch().follow("添加成员").submit(text="1. 钱美芳 第一党小组\n2. 王建国\n3. 林晓舟\n4. 贺敏")
    assert all(words in preview.text for words in ("3幢302", "无居民档案，仅登记姓名", "已是成员，跳过", "添加 3 人"))

    unanswered_page = preview.send()
    assert unanswered_page.status == 422

    page = preview.submit(**preview.choose("王建国 · 3幢402"))
    assert list_member_names(street) == ["贺敏", "钱美芳", "王建国", "林晓舟"]
    assert "钱美芳 3幢302 第一党小组" in page.text
    assert "林晓舟 不在本地居住" in page.text
    assert not Person.objects.filter(name="林晓舟").exists()


def test_an_uploaded_roll_adds_only_its_party_members(street: NewStreet) -> None:
    table = "姓名,楼栋,房号,政治面貌\n王建国,3,402,中共党员\n贺敏,3,102,群众\n孙国平,3,303,预备党员\n"

    form = street.open_branch().follow("添加成员")
    preview = form.submit(file=SimpleUploadedFile("名册.csv", table.encode("gbk")))
    preview.submit()

    assert {membership.person for membership in street.branch.memberships.all()} == {
        street.people["王建国"],
        street.people["孙国平"],
    }


def test_a_residents_import_offers_membership_and_can_be_undone(street: NewStreet) -> None:
    table = "姓名,门牌,政治面貌\n贺敏,3幢102,中共党员\n周新民,3幢501,党员\n郑晓东,3幢502,民盟盟员\n"
    question_page = street.open("/desk/import/people/").send(file=SimpleUploadedFile("居民.csv", table.encode()))
    assert "“政治面貌”中有 2 名党员，添加到哪个党支部？" in question_page.text

    finished_page = finish_import(question_page.send(do="check", **question_page.choose("第二党支部")))
    assert list_member_names(street) == ["贺敏", "周新民"]

    undo_import(finished_page)
    assert list_member_names(street) == []
    assert not Person.objects.filter(name="周新民").exists()


def test_a_membership_is_ended_with_a_date_restored_and_deleted(street: NewStreet) -> None:
    branch = street.add_members("贺敏\n高立群")
    edit_url = f"?do=member&person={street.people['贺敏'].uuid}"
    stale_form = branch.open(edit_url)

    branch.open(edit_url).submit(ends_on="2026-11-30")
    assert "贺敏 3幢102 2026年11月30日退出" in branch.open("?members=former").text
    stale_form.submit(subgroup="第一组")
    membership = street.branch.memberships.get(person__name="贺敏")
    assert (membership.subgroup, membership.ends_on) == ("第一组", date(2026, 11, 30))

    branch.open(edit_url).submit(ends_on="")
    assert list_member_names(street) == ["贺敏", "高立群"]

    branch.open(edit_url).follow("删除误添加的成员").submit()
    assert street.branch.memberships.count() == 1


def test_the_list_says_who_is_housebound_and_who_brings_the_lessons(street: NewStreet) -> None:
    branch = street.add_members()

    form = branch.open(f"?do=member&person={street.people['吕福生'].uuid}")
    form.submit(status="housebound", lesson_bringer="段建军")

    assert "吕福生 3幢301 行动不便 段建军送学" in branch.open("?members=housebound").text
    assert "吕福生" in branch.follow("打印签到表").text
    assert branch.follow("导出名册").response["Content-Disposition"].endswith(".xlsx")


def test_only_those_who_do_party_work_see_a_branchs_members(street: NewStreet) -> None:
    street.add_members()

    page = street.open_branch("worker")

    assert "高立群" not in page.text
    assert "高立群" not in page.open("?list=sign-in").text
    assert page.open("?do=add_members").status == 404

    form = street.open(f"/desk/worklog/new/?group={street.branch.uuid}", "worker")
    assert "高立群" not in form.text


def test_a_volunteer_federation_can_have_a_branch(street: NewStreet) -> None:
    street.open("/desk/groups/new/", "office").submit(name="义工联合会", kind="team", place="百果街道", answers=[])

    page = street.open("/desk/groups/new/", "office").submit(
        name="义工联合会党支部", kind="branch", place="百果街道", parent="义工联合会", answers=[]
    )
    page = page.follow("添加成员").submit(text="贺敏").submit()

    assert "上级组织 义工联合会" in page.text
    assert "成员 1 人" in page.text


def test_a_party_election_and_a_members_meeting_read_the_list(street: NewStreet) -> None:
    street.add_members("贺敏\n高立群\n林晓舟")

    meeting_page = street.open("/desk/meetings/new/").submit(way="party_council", title="议事会")
    meeting_page.submit(starts_at="2026-12-20T19:00", room="会议室", convenor="第二党支部")
    form = street.open("/desk/elections/new/")
    form.submit(group="第二党支部", starts_at="2027-03-01T09:00", room="会议室", **form.choose("党组织公推直选"))

    assert sorted(Listed.objects.values_list("name", flat=True)) == sorted(["贺敏", "高立群", "林晓舟"])
    assert sorted(Voter.objects.values_list("name", flat=True)) == sorted(["贺敏", "高立群", "林晓舟"])


def test_a_choirs_leader_counts_towards_the_quorum_and_is_not_named(street: NewStreet) -> None:
    """Somebody who attends by virtue of an office has no vote, but leading a choir must not be taken for that.

    The branch has no member list, so the meeting only states that 3 are `entitled`, and whoever signs in as a resident
    is taken for a party member. The quorum is two thirds, so both 贺敏 and 高立群 have to count.
    """
    system: dict[str, Any] = {"by": SYSTEM, "now": timezone.now()}
    choir = create_group(key="GH:choir", kind="association", name="合唱队", place=street.community, **system)
    appoint_to_office(group=choir, title="负责人", person=street.people["贺敏"], starts_on=date(2026, 1, 1), **system)

    record = street.open("/desk/meetings/new/").submit(way="party_council", title="车棚的事")
    record = record.submit(starts_at="2026-12-27T19:00", room="车棚", convenor="第二党支部", entitled=3)
    record_with_item = record.open("item/").submit(title="车棚怎么改")
    record_with_item.open("posted/").submit(posted_at="2026-12-10T09:00", where="公开栏")

    # The two are signed in from a sheet, and then the meeting is opened.
    room = record.open("room/").submit("/sheet/", sheet="贺敏\n高立群").submit("/open/")

    assert " 符合法定人数" in room.text  # "has a quorum"; with the blank, a negation (不符合) cannot match

    public_page = street.open(record.url.removeprefix("/desk"), role="")
    assert "贺敏" not in public_page.text


def test_the_year_shows_held_beside_due(street: NewStreet) -> None:
    # Seven members in two subgroups: 第一组 and 第1党小组 are the same one.
    street.add_members("高立群 第一组\n贺敏 第1党小组\n段建军 第二组\n程嘉敏\n陆文华\n许志远\n吕福生")
    for day in ("2026-10-08", "2026-11-09"):
        street.write_up(category="party_meeting", title="支委会", day=day)
    street.write_up(category="party_day", title="敬老走访", day="2026-07-01", counts_as=["lecture", "assembly"])

    page = street.open_branch()

    assert read_year_row(page, "支委会") == ["每月", "0 / 3", "0 / 3", "0 / 3", "2 / 3 12月暂无记录"]
    assert read_year_row(page, "党员大会") == ["每季度", "0 / 1", "0 / 1", "1 / 1", "0 / 1"]
    assert read_year_row(page, "党课")[3] == "1 / 1"  # the third quarter
    assert read_year_row(page, "党小组会")[:2] == ["每组每月", "0 / 6"]  # two subgroups, three months
    assert "共 2 场" in page.follow("2 / 3").text


def test_a_new_rule_counts_from_its_day_and_future_quarters_show_a_dash(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    street.add_members("贺敏\n高立群")
    form = street.open("/desk/procedures/branch_meetings/GH/")
    # The regulations require a members' assembly each quarter, and a local rule may not make it rarer.
    refused_page = form.send(assembly="每年", starts_on="2027-02-01", source="社区党委")
    assert refused_page.status == 422

    form.submit(lecture="每月", starts_on="2027-02-01", source="社区党委")
    time_machine.move_to(datetime(2027, 4, 10, 9, tzinfo=ZONE))
    street.sign_everybody_out()

    page = street.open_branch()

    # The monthly lecture is due in February and March, and in April, which is as far as the second quarter has come.
    assert read_year_row(page, "党课") == ["每月", "0 / 2", "0 / 1", "—", "—"]
    assert read_year_row(page, "支委会")[1] == "0 / 0"  # a branch of two has no committee
    assert read_year_row(page.follow("上一年"), "党课") == ["每季度", "0 / 1", "0 / 1", "0 / 1", "0 / 1"]


def test_a_photo_of_the_roll_is_refused_with_its_cause(street: NewStreet) -> None:
    page = street.open_branch().follow("添加成员").send(file=build_photo())

    assert page.status == 422
    assert "该文件是图片，不是表格" in page.text


def test_an_uploaded_roll_may_pad_names_and_number_subgroups_in_chinese(street: NewStreet) -> None:
    roll = SimpleUploadedFile("名册.csv", "姓名,党小组\n钱 美芳,二\n".encode())

    preview = street.open_branch().follow("添加成员").submit(file=roll)
    preview.submit()

    assert list(street.branch.memberships.values_list("person", "subgroup")) == [(street.people["钱美芳"].pk, "第二组")]
