"""A table follows the roll.

It is 28 December 2026. 高立群, 贺敏 and 段建军 live alone at 3幢101, 102 and 103, and are the rows of `table`.
"""

from __future__ import annotations

from datetime import date, timedelta
from importlib import import_module

import pytest
from django.utils import timezone

from mulin.apps.rounds.actions import following
from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.attempts import DoorVisit, RowInput, VisitTime, record_door_visit, record_row_outcomes
from mulin.apps.rounds.actions.tables import add_target_row, set_table_closed
from mulin.apps.rounds.desk.row_changes import describe_row_changes
from mulin.apps.rounds.models import HandOut, Table
from mulin.apps.rounds.queries.own import list_own_rows
from mulin.apps.rounds.queries.targets import Target
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.actions import add_person
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.households import move_household_members
from mulin.core.people.actions.journal import undo_change
from mulin.core.people.actions.marks import delete_resident_mark
from mulin.core.people.actions.moves import move_person, record_departure, undo_departure
from mulin.core.people.actions.undoing import delete_unused_people
from mulin.core.people.history import list_person_history
from mulin.core.people.journal.announcing import gather_edits
from mulin.core.people.models import Change, ContactRecord, Mark, Person
from mulin.core.people.personal_data import collect_personal_data
from mulin.core.places.actions import get_or_create_door
from mulin.core.refusals import Refusal
from tests.apps.rounds.former_names import build_former_apps
from tests.apps.rounds.running_tables import (
    KEEPER,
    act_now,
    create_table,
    list_counted_rows,
    type_payment,
)
from tests.contact_pages import add_resident, mark_as_alone
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import add_neighbouring_community, get_person
from tests.round_pages import get_row, list_walk, open_row_door

__all__ = ["street"]


@pytest.fixture
def table(street: NewStreet) -> Table:
    mark_as_alone("高立群", "贺敏", "段建军")
    return create_table()


def move_out(street: NewStreet, name: str) -> None:
    move_person(person=get_person(name), to=add_neighbouring_community(street), by=SYSTEM, now=timezone.now())


@pytest.mark.both_databases
def test_newcomers_join_and_who_has_left_counts_only_with_entries(street: NewStreet, table: Table) -> None:
    type_payment(get_row("贺敏"), "已缴费")

    mark_as_alone("程嘉敏")
    record_departure(person=get_person("贺敏"), died=True, **act_now())
    move_out(street, "段建军")

    assert list_counted_rows(table) == ["高立群", "贺敏", "程嘉敏"]
    assert list_walk(street) == ["101", "201"]
    assert describe_row_changes(table, KEEPER, timezone.now()) == (
        "近 7 天名单变动：1 人新符合条件，已加入本表；1 人已迁出，不再计入；1 人已去世，仍计入。"
    )
    assert describe_row_changes(table, KEEPER, NOW + timedelta(days=8)) == "建表以来名单变动：3 行。"
    changes = street.open(f"/desk/rounds/{table.uuid}/?changes=1", "worker").text
    assert "贺敏 已去世" in changes
    assert "高立群" not in changes

    undo_departure(person=get_person("贺敏"), **act_now())
    assert [row.change for row in table.rows.order_by("pk")] == ["", "", "left", "joined"]


def test_who_stops_meeting_the_rule_stays_with_an_answer_or_if_added_by_hand(table: Table) -> None:
    type_payment(get_row("贺敏"), "未缴费")
    neighbour = get_person("陆文华")
    add_target_row(table=table, target=Target(neighbour.place_path, neighbour.pk), by=KEEPER)

    with gather_edits():
        for mark in Mark.objects.all():
            delete_resident_mark(mark=mark, **act_now())
    assert list_counted_rows(table) == ["贺敏", "陆文华"]

    type_payment(get_row("高立群"), "已缴费")
    mark_as_alone("段建军")
    following.follow_roll(table, timezone.now())
    assert list_counted_rows(table) == ["高立群", "贺敏", "段建军", "陆文华"]


def test_who_was_listed_by_hand_stays_after_leaving(street: NewStreet, table: Table) -> None:
    neighbour = get_person("陆文华")
    add_target_row(table=table, target=Target(neighbour.place_path, neighbour.pk), by=KEEPER)

    move_out(street, "陆文华")

    assert list_counted_rows(table)[-1] == "陆文华"
    assert list_walk(street) == ["101", "102", "103"]


def test_the_tick_takes_in_who_has_had_her_birthday(street: NewStreet) -> None:
    for name, day in (("高立群", 1), ("贺敏", 29)):
        Person.objects.filter(name=name).update(birth_year=1946, birth_date=date(1946, 12, day))
    table = create_table(selection="age=80")

    following.follow_due_tables(now=NOW + timedelta(hours=13, minutes=59))
    assert list_counted_rows(table) == ["高立群"]

    following.follow_due_tables(now=NOW + timedelta(hours=14))
    assert list_counted_rows(table) == ["高立群", "贺敏"]


def test_a_household_takes_its_row_along_and_leaves_its_visit_at_the_old_door(street: NewStreet) -> None:
    mark_as_alone("高立群")
    table = create_table("households")
    visited = RowInput(table.rows.get().uuid, answers={"paid": AnswerInput("未缴费")}, met=True)
    visit = DoorVisit(time=VisitTime.from_day(date(2026, 12, 28), timezone.now()), rows=[visited])
    record_door_visit(visit=visit, **act_now())
    new_door = get_or_create_door(community=street.community, text="3-501", **act_now())

    move_household_members(people=[get_person("高立群")], to=new_door, joins=None, relations={}, **act_now())
    type_payment(table.rows.get(), "已缴费")

    assert list_counted_rows(table) == ["3幢501"]
    assert ContactRecord.objects.get().place.code == "101"

    undo_change(change=Change.objects.get(field="place"), **act_now())
    assert table.rows.values_list("place__code", "change", "outcome").get() == ("101", "", "reached")


def test_the_next_family_at_a_door_does_not_inherit_the_answers(street: NewStreet) -> None:
    table = create_table("households", "")
    rows_at_door = table.rows.filter(place__code="101").order_by("pk")
    type_payment(rows_at_door.get(), "已缴费")

    record_departure(person=get_person("高立群"), died=True, **act_now())
    newcomer = add_resident(street, "周德明", "101", birth_year=1940)
    move_person(person=get_person("贺敏"), to=get_person("段建军").place, **act_now())

    assert list(rows_at_door.values_list("change", "outcome")) == [("died", "reached"), ("joined", "")]
    assert [item.text for item in list_person_history(newcomer, KEEPER, 5, "visits")] == ["提醒缴费"]
    assert table.rows.get(place__code="102").change == "merged"


def test_a_flat_that_is_let_joins(street: NewStreet) -> None:
    update_dwelling(door=get_person("高立群").place, use="let", **act_now())
    table = create_table("doors", "let")

    update_dwelling(door=get_person("贺敏").place, use="let", **act_now())

    assert list_counted_rows(table) == ["3幢101", "3幢102"]


def test_an_empty_row_does_not_keep_a_mistaken_record(street: NewStreet) -> None:
    create_table(selection="")
    mistakes = [add_resident(street, name, "501", birth_year=1940) for name in ("周德明", "吴月娥")]
    type_payment(get_row("吴月娥"), "已缴费")

    assert delete_unused_people(people=mistakes, **act_now()) == {mistakes[1].pk: "rounds.Row"}


def test_an_ended_table_is_frozen(street: NewStreet, table: Table) -> None:
    set_table_closed(table=table, closed=True, **act_now())

    mark_as_alone("程嘉敏")
    record_departure(person=get_person("贺敏"), died=True, **act_now())
    move_out(street, "段建军")

    assert list_counted_rows(table) == ["高立群", "贺敏", "段建军"]
    assert "本表已结束" in open_row_door(street, "高立群").text
    with pytest.raises(Refusal, match="本表已结束"):
        record_row_outcomes(rows=[get_row("高立群")], outcome="missed", **act_now())


def test_a_complete_table_takes_nobody_in_after_its_deadline(street: NewStreet, table: Table) -> None:
    record_row_outcomes(rows=list(table.rows.all()), outcome="skipped", **act_now())
    HandOut.objects.update(due_on=date(2026, 12, 27))

    mark_as_alone("程嘉敏")

    assert table.rows.count() == 3
    assert "名单不再随档案更新" in street.open(f"/desk/rounds/{table.uuid}/").text


def test_a_full_table_takes_nobody_in(table: Table, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(following, "MOST_ROWS", 4)

    mark_as_alone("程嘉敏", "陆文华")

    assert list_counted_rows(table)[3:] == ["程嘉敏"]


@pytest.mark.both_databases
def test_who_left_an_earlier_table_untried_stays_out_of_its_counts(table: Table) -> None:
    households = create_table("households")
    type_payment(get_row("高立群"), "已缴费")
    Table.objects.update(closed_at=NOW)
    for name in ("高立群", "贺敏"):
        record_departure(person=get_person(name), died=True, **act_now())

    import_module("mulin.apps.rounds.migrations.0012_fill_tables").mark_departed_rows(build_former_apps(), "default")

    assert [row.change for row in table.rows.order_by("pk")] == ["", "died", ""]
    assert list_counted_rows(households) == ["3幢103"]


@pytest.mark.both_databases
@pytest.mark.parametrize("is_ended", [True, False])
def test_the_next_family_reads_nothing_of_a_table_that_is_over(street: NewStreet, *, is_ended: bool) -> None:
    mark_as_alone("贺敏")
    former_tenant = get_person("贺敏")
    type_payment(create_table("households").rows.get(), "已缴费")
    if is_ended:
        Table.objects.update(closed_at=timezone.now())
    else:
        HandOut.objects.update(due_on=NOW.date() - timedelta(days=1))
    assert "已缴费" in str(collect_personal_data(former_tenant))

    record_departure(person=former_tenant, died=True, **act_now())
    tenant = add_person(name="方晓梅", place=former_tenant.place, **act_now())

    assert tenant.household_id != former_tenant.household_id
    assert "已缴费" not in str(collect_personal_data(tenant))
    assert list_own_rows(Viewer(ref="login:tenant", person=tenant.uuid)) == []


@pytest.mark.both_databases
@pytest.mark.parametrize(("days_later", "is_hers"), [(0, True), (1, False)])
def test_a_flats_row_is_not_its_next_tenants(street: NewStreet, days_later: int, *, is_hers: bool) -> None:
    former_tenant = get_person("贺敏")
    row = create_table("doors", selection="").rows.get(place=former_tenant.place)
    type_payment(row, "未缴费")
    type_payment(row, "已缴费")
    assert "缴费情况：已缴费 更正前：缴费情况：未缴费" in str(collect_personal_data(former_tenant))

    record_departure(person=former_tenant, died=False, **act_now())
    arrival = timezone.now() + timedelta(days=days_later)
    tenant = add_person(name="方晓梅", place=former_tenant.place, by=KEEPER, now=arrival)

    assert ("已缴费" in str(collect_personal_data(tenant))) is is_hers
    assert bool(list_own_rows(Viewer(ref="login:tenant", person=tenant.uuid))) is is_hers
