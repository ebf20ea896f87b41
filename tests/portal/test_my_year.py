"""A person's own year: visits, hours, meetings and learning. `NOON` is on 2 March 2026."""

from __future__ import annotations

from datetime import date, datetime, timedelta

import pytest

from mulin.apps.care.actions import visits
from mulin.apps.timebank.actions import claims, corrections, helping
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM
from mulin.core.groups import actions as groups
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.people.actions import record_departure
from mulin.core.people.guests import create_guest
from mulin.core.people.models import Person
from mulin.core.records.models import Thread
from mulin.portal.year_parts import list_year_parts
from tests.apps.care import town
from tests.apps.timebank.test_earning import create_confirmed_help, create_planned_help
from tests.browsing import Page
from tests.world import NOON, World, build_world, later


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def read_year(person: Person) -> dict[str, list[str]]:
    return {
        part.name: [*(f"{line.title} {line.detail}" for line in part.lines), *filter(None, [part.note])]
        for part in list_year_parts(person, 2026, date(2026, 12, 1))
    }


def attend_meeting(world: World, person: Person, at: datetime = NOON, **fields: str) -> None:
    number = f"m{Meeting.objects.count()}"
    thread = Thread.objects.create(number=number, kind="meeting", state="held", opened_at=at, changed_at=at)
    fields = {"kind": "party", "title": "支部党员大会", "state": "held", **fields}
    meeting = Meeting.objects.create(thread=thread, place=world.gh, starts_at=at, **fields)
    Attendance.objects.create(meeting=meeting, person=person, name=person.name, came_at=at)


def test_a_year_holds_only_her_own_records_and_hours_count_once_credited(world: World) -> None:
    # On 3 March `world.li` pays `world.wang` a visit of two hours.
    help_session = create_confirmed_help(world)
    assert read_year(world.li) == {"hours": ["有 1 次服务还在核实，时长暂未计入。"]}

    claims.approve_help(row=help_session, by=world.colleague, now=later(days=2))
    team = groups.create_group(key="t", kind="team", name="桂花义工队", place=world.gh, by=world.clerk, now=NOON)
    groups.add_group_member(group=team, person=world.li, by=world.clerk, now=NOON)

    assert read_year(world.li) == {"hours": ["上门看望 1 次，2 小时"], "roles": ["桂花义工队 2026年3月2日起"]}
    assert read_year(world.wang) == {}


def test_a_correction_shows_at_once_and_a_move_changes_nothing(world: World) -> None:
    help_session = claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
    correction = {"began": help_session.began, "ended": help_session.began + timedelta(hours=1), "now": later(days=3)}

    corrected = corrections.correct_help_times(row=help_session, by=world.worker, **correction)
    assert read_year(world.li) == {"hours": ["有 1 次服务还在核实，时长暂未计入。"]}

    confirmed = helping.confirm_help(row=corrected, by=town.build_card_viewer(world.wang), now=later(days=3))
    claims.approve_help(row=confirmed, by=world.colleague, now=later(days=3))
    record_departure(person=world.li, on=date(2026, 3, 6), died=False, by=SYSTEM, now=later(days=4))
    assert read_year(world.li) == {"hours": ["上门看望 1 次，1 小时"]}


def test_a_visit_counts_as_soon_as_it_is_made_and_not_once_it_is_denied(world: World) -> None:
    town.record_need(world.wang, world.worker)
    town.enlist_as_helper(world.li, world.worker)
    (pair,) = town.pair_everybody(world)
    visit = town.complete_visit(pair, world.worker)
    assert read_year(world.li)["visits"] == ["结对帮扶 1 户", "我走访他人 1 次，其中 1 次待核实"]

    visits.confirm_or_deny_visit(visit=visit, happened=False, by=world.colleague, now=later(days=2))
    assert read_year(world.li)["visits"] == ["结对帮扶 1 户"]


def test_a_branch_meeting_is_a_meeting_and_a_withdrawn_one_is_none(world: World) -> None:
    attend_meeting(world, world.li)
    attend_meeting(world, world.li, title="记错的会", state="cancelled")

    assert read_year(world.li) == {"meetings": ["支部党员大会 2026年3月2日"]}


def test_a_year_that_was_entered_late_is_offered_and_january_opens_the_latest_with_a_record(
    world: World, time_machine
) -> None:
    time_machine.move_to(datetime(2027, 1, 20, tzinfo=ZONE))
    attend_meeting(world, world.li, NOON.replace(year=2022))
    attend_meeting(world, world.li)
    year = Page(town.sign_in_by_card(world.li), "/me/year/")
    assert "我的 2026 年" in year.text
    assert "2022年3月2日" in year.follow("2022").text

    attend_meeting(world, world.li, datetime(2027, 1, 1, tzinfo=ZONE))
    assert "支部党员大会 2027年1月1日" in year.open("/me/year/").text


def test_a_helper_who_lives_elsewhere_has_her_year_its_paper_and_her_certificate(world: World) -> None:
    guest = create_guest(name="马兰", place_path=world.gh.path, now=NOON)
    help_session = create_planned_help(world, 2, later(days=1), helper=guest, recipient=world.wang)
    ended = help_session.planned_until
    helping.record_help_given(
        row=help_session, began=help_session.planned_from, ended=ended, by=world.worker, now=ended
    )
    help_session = helping.confirm_help(row=help_session, by=town.build_card_viewer(world.wang), now=ended)
    claims.approve_help(row=help_session, by=world.colleague, now=later(days=2))

    year = Page(town.sign_in_by_card(guest), "/mine/").follow("我的这一年").open("?year=2026")

    assert "上门看望 1 次，2 小时" in year.text
    assert year.follow("打印大字版").content.startswith(b"%PDF")
    assert year.press("开具本年度时长证明").content.startswith(b"%PDF")
