"""A page about one thing does not grow with the rest: beside ten times the other rows, its steps at most double.

A step is one instruction of SQLite's virtual machine, so steps tell how many rows are read, and depend on no clock.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from datetime import timedelta
from functools import partial
from typing import Any

import pytest
from django.db import connection
from django.test import Client
from time_machine import TimeMachineFixture

from mulin.apps.rounds.actions.attempts import record_row_outcomes
from mulin.apps.rounds.models import Attempt, Row
from mulin.apps.voice.models import Dispatch, Matter
from mulin.bench.pages import thread_clones
from mulin.bench.pages.thread_clones import clone_row
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Household, Person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Kind, Place
from mulin.core.records.planner_statistics import update_sqlite_statistics
from tests.apps.rounds.running_tables import act_now, create_table
from tests.apps.voice.own_phone import Phone, accept_and_assign
from tests.apps.voice.test_dispatch_link import get_link, open_matter
from tests.browsers import signed_in
from tests.grids import add_grid
from tests.world import World, build_world, later

pytestmark = [pytest.mark.django_db, pytest.mark.once]  # PostgreSQL counts no steps

FEW_RESIDENTS = 120  # ten times as many make a table large enough to be analysed
FEW_WAITING_DOORS = 210  # a door's page counts up to 200 open rows whole
RESIDENTS_PER_MATTER = 3
SAME_DAY = timedelta()


def count_steps(client: Client, url: str) -> Counter[str]:
    """Return the steps of each statement of a page; those of a first visit, which writes to logs, are left out."""
    steps: Counter[str] = Counter()

    def count_statement(execute: Callable[..., object], sql: str, *arguments: object) -> object:
        def count_step() -> None:
            steps[sql] += 1

        connection.connection.set_progress_handler(count_step, 1)
        return execute(sql, *arguments)

    client.get(url)
    try:
        with connection.execute_wrapper(count_statement):
            assert client.get(url).status_code == 200, url
    finally:
        connection.connection.set_progress_handler(None, 1)
    return steps


def add_neighbours(world: World, count: int, building: Place) -> list[Person]:
    """Add residents to a building, each with a door and a household."""
    first_code = 1000 + Person.objects.count()
    clone_door = partial(clone_row, world.door, SAME_DAY, parent=building)
    doors = Place.objects.bulk_create(
        clone_door(code=code, name=code, name_key=code, path=f"{building.path}{code}/")
        for code in map(str, range(first_code, first_code + count))
    )
    households = Household.objects.bulk_create(Household(door=door) for door in doors)

    people = []
    for door, household in zip(doors, households, strict=True):
        name = f"邻居{door.code}"
        home: dict[str, Any] = {"place": door, "place_path": door.path, "household": household}
        people.append(clone_row(world.li, SAME_DAY, name=name, name_key=name, phone=f"0000002{door.code}", **home))
    return Person.objects.bulk_create(people)


def add_rows(like: Row, people: list[Person]) -> None:
    """Give each resident a copy of a row, and of its attempts."""
    rows = Row.objects.bulk_create(clone_row(like, SAME_DAY, person=person) for person in people)
    for attempt in like.attempts.all():
        Attempt.objects.bulk_create(clone_row(attempt, SAME_DAY, row=row) for row in rows)


def add_matters(like: thread_clones.CloneSource, speakers: list[Person]) -> None:
    """Add a copy of a matter for each speaker, with its report, entries and dispatch."""
    town = thread_clones.CloneContext(seed=1)
    speaker_ids = {speaker.pk for speaker in speakers}
    town.neighbours["GH"] = [neighbour for neighbour in town.neighbours["GH"] if neighbour.person_id in speaker_ids]

    related = thread_clones.RelatedRows()
    batch = thread_clones.CloneBatch()
    for _speaker in speakers:
        thread_clones.clone_thread(like, SAME_DAY, town, related, batch)
    batch.insert()
    town.save_number_series()

    dispatch = Dispatch.objects.get(matter=like.matter)
    Dispatch.objects.bulk_create(
        clone_row(dispatch, SAME_DAY, matter=matter, link_mac=str(matter.pk)) for matter in batch.matters
    )


def list_grown_pages(pages: dict[str, tuple[Client, str]], few_steps: dict[str, Counter[str]]) -> list[str]:
    """Describe each page whose steps have more than doubled."""
    findings = []
    for name, page in pages.items():
        steps = count_steps(*page)
        if steps.total() > 2 * few_steps[name].total():
            ((sql, _count),) = (steps - few_steps[name]).most_common(1)
            findings.append(f"{name}: from {few_steps[name].total()} to {steps.total()} steps, most in {sql}")
    return findings


def test_ten_times_the_other_rows_at_most_double_the_steps(time_machine: TimeMachineFixture) -> None:
    time_machine.move_to(later(minutes=1), tick=False)
    world = build_world()
    worker = signed_in("gh-worker", "worker", world.gh)

    number = open_matter(world)
    (source,), _voices = thread_clones.list_cloneable_matters_and_voices()
    phone = Phone()
    own_number = phone.report(world)
    accept_and_assign(world, own_number)

    visits = create_table(selection="")
    calls = create_table(selection="", way="call", title="电话提醒")
    record_row_outcomes(rows=[visits.rows.get(person=world.li)], outcome=Attempt.Outcome.SKIPPED, **act_now())

    pages = {
        "door": (worker, f"/desk/rounds/doors/{visits.rows.get(person=world.wang).uuid}/"),
        "call": (worker, f"/desk/rounds/doors/{calls.rows.get(person=world.wang).uuid}/"),
        "door's record": (worker, f"/desk/households/{world.door.uuid}/"),
        "matter": (worker, f"/desk/matter/{number}/"),
        "public matter": (Client(), f"/t/{number}/"),
        "receipt": (phone.client, f"/slip/{own_number}/"),
        "unit's link": (Client(), get_link(world.property)),
        "resident": (worker, f"/desk/people/{world.wang.uuid}/"),
    }

    def add_others(count: int) -> None:
        people = add_neighbours(world, count, world.door.parent)
        add_matters(source, people[::RESIDENTS_PER_MATTER])
        add_rows(visits.rows.get(person=world.li), people)
        add_rows(calls.rows.get(person=world.li), people)

    add_others(FEW_RESIDENTS)
    few_steps = {name: count_steps(*page) for name, page in pages.items()}

    add_others(9 * FEW_RESIDENTS)
    assert (Person.objects.count(), Matter.objects.count(), Row.objects.count()) == (1202, 402, 2404)
    on_first_day = list_grown_pages(pages, few_steps)

    update_sqlite_statistics()  # as every night; it changes the plans
    assert (on_first_day, list_grown_pages(pages, few_steps)) == ([], [])


def test_ten_times_the_waiting_doors_at_most_double_the_steps_of_a_door(time_machine: TimeMachineFixture) -> None:
    time_machine.move_to(later(minutes=1), tick=False)
    world = build_world()
    worker = signed_in("gh-worker", "worker", world.gh)
    office = signed_in("office-1", "office", world.street)
    other_building = add_place(parent=world.gh, kind=Kind.BUILDING, code="99", name="99幢", by=SYSTEM, now=later())
    grid = add_grid(world.gh, "第1网格", world.door.parent, other_building)

    visits = create_table(selection="", handler=f"login:{Login.objects.get(username='gh-worker').uuid}")
    calls = create_table(selection="", way="call", title="电话提醒")
    door_url = f"/desk/rounds/doors/{visits.rows.get(person=world.wang).uuid}/"
    pages = {
        "door": (worker, door_url),
        "door among her own": (worker, f"{door_url}?grid=mine"),
        "door of a grid": (worker, f"{door_url}?grid={grid.uuid}"),
        "door of one table": (worker, f"{door_url}?grid=all&round={visits.uuid}"),
        "door for the office": (office, door_url),
        "call": (worker, f"/desk/rounds/doors/{calls.rows.get(person=world.wang).uuid}/"),
    }

    def add_waiting_doors(count: int) -> None:
        people = add_neighbours(world, count, other_building)
        add_rows(visits.rows.get(person=world.li), people)
        add_rows(calls.rows.get(person=world.li), people)

    add_waiting_doors(FEW_WAITING_DOORS)
    few_steps = {name: count_steps(*page) for name, page in pages.items()}

    add_waiting_doors(9 * FEW_WAITING_DOORS)
    assert visits.rows.filter(hand_out__way="visit", turn_outcome="").count() == 2102
    on_first_day = list_grown_pages(pages, few_steps)

    update_sqlite_statistics()
    assert (on_first_day, list_grown_pages(pages, few_steps)) == ([], [])
