"""Who was expected at a meeting does not change with the member list. In `street` it is 28 December 2026."""

from __future__ import annotations

from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.people.changes.erasure import erase_person
from tests.apps.sheets.form_filling import build_sheet
from tests.browsing import Page
from tests.new_street import NewStreet, read_word_text, street

__all__ = ["street"]


def write_up_party_day(street: NewStreet, names: str) -> Page:
    return street.write_up(category="party_day", title="十一月主题党日", day="2026-11-20", names=names)


def read_attendance(event: Page) -> list[str]:
    lines = read_word_text(event.open(event.url).follow("下载台账").content).splitlines()
    return [line for line in lines if line.startswith(("党员人数", "未到人员"))]


def test_a_member_added_later_was_not_absent_unless_she_had_joined(street: NewStreet) -> None:
    street.add_members("高立群\n贺敏\n段建军")
    event = write_up_party_day(street, "高立群\n贺敏")

    street.add_members("孙国平")
    assert read_attendance(event) == ["党员人数|3人|实到人数|2人", "未到人员|段建军"]
    assert "孙国平" not in event.open(event.url).text

    street.open_branch().follow("添加成员").submit(text="钱美芳", since="2020-07-01").submit()
    assert read_attendance(event) == ["党员人数|4人|实到人数|2人", "未到人员|段建军、钱美芳"]


def test_a_branchs_first_list_counts_for_a_meeting_written_up_before_it(street: NewStreet) -> None:
    event = write_up_party_day(street, "高立群")

    street.add_members("高立群\n贺敏")
    street.add_members("孙国平")

    assert read_attendance(event) == ["党员人数|2人|实到人数|1人", "未到人员|贺敏"]


def test_an_old_clubs_members_can_be_ticked_for_last_months_show(street: NewStreet) -> None:
    club = street.open("/desk/associations/?do=found").submit(name="夕阳红舞蹈队", leader="贺敏", purpose="跳舞")
    club.open("?do=admit").submit(names="程嘉敏\n钱美芳")
    group = street.community.groups.get(name="夕阳红舞蹈队")

    form = street.open(f"/desk/worklog/new/?group={group.uuid}")
    members = form.main.xpath('.//input[@name="ticked"]/@value')
    show = form.submit(category="activity", title="舞蹈队演出", day="2026-11-28", ticked=members)

    assert "3人参加" in show.follow("发到群里").text
    assert [membership.known_starts_on for membership in group.memberships.all()] == [None, None, None]


def test_an_absentee_keeps_the_reason_that_held_on_the_meetings_day(street: NewStreet) -> None:
    branch = street.add_members("高立群\n贺敏")
    event = write_up_party_day(street, "高立群")

    def read_absentees_after_edit(**typed: str) -> str:
        branch.open(f"?do=member&person={street.people['贺敏'].uuid}").submit(**typed)
        return read_attendance(event)[-1]

    assert read_absentees_after_edit(status="away") == "未到人员|贺敏"
    assert read_absentees_after_edit(status_on="2026-11-01") == "未到人员|贺敏（外出）"
    assert read_absentees_after_edit(status="housebound", status_on="2026-12-01") == "未到人员|贺敏（外出）"
    assert read_absentees_after_edit(status="usual") == "未到人员|贺敏（外出）"
    assert read_absentees_after_edit(status="usual", status_on="2026-11-20") == "未到人员|贺敏"  # she was back by then


def test_neither_an_erasure_nor_a_new_member_changes_the_record_or_a_superiors_form(street: NewStreet) -> None:
    street.add_members("高立群\n贺敏\n段建军\n陆文华")
    event = write_up_party_day(street, "高立群\n贺敏")
    street.add_members("孙国平")

    for name in ("贺敏", "陆文华"):
        erase_person(person=street.people[name], by=SYSTEM, now=timezone.now())

    assert read_attendance(event) == ["党员人数|4人|实到人数|2人", "未到人员|段建军"]
    sheet = build_sheet("2026年11月主题党日活动台账", "活动时间 活动主题 应到人数 实到人数 缺席人员")
    form = street.open("/desk/sheets/?do=upload").submit(file=SimpleUploadedFile("台账.xlsx", sheet))
    for row in ("活动主题 十一月主题党日 ", "应到人数 4 ", "实到人数 2 "):
        assert row in form.text
