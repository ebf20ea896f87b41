"""The roll on every day, and the figures of every period, against a plain model that simply keeps what happened.

Each resident gets a random past. It is typed on one later day, moves and details in random order, mixed with entries
that are then taken back.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import date, timedelta

import pytest

from mulin.core.dates import start_of_day
from mulin.core.gate import Viewer
from mulin.core.people import facts
from mulin.core.people.actions import add_person
from mulin.core.people.actions.journal import undo_change
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.actions.merging import HOME, merge_people, unmerge_people
from mulin.core.people.actions.moves import move_person, record_departure, undo_departure
from mulin.core.people.actions.personal_details import update_personal_details
from mulin.core.people.facts import Condition, Selection
from mulin.core.people.models import Change, Merge, Person
from mulin.core.people.population import Population
from mulin.core.people.rules.population import DECREASES, INCREASES, Term
from mulin.core.places.models import Place
from tests.world import World, build_world

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]
FIRST = date(2026, 4, 1)
DAYS = [FIRST + timedelta(days=offset) for offset in range(30)]
ENTERED = start_of_day(date(2026, 3, 10))
TYPED = start_of_day(date(2026, 5, 20))
DAY = timedelta(days=1)


@dataclass
class Past:
    """What happened to one resident. `homes` and `hukous` hold from their days; she is `away` in half-open spans."""

    person: Person
    arrival: str
    arrived_on: date
    homes: dict[date, Place]
    hukous: dict[date, str] = field(default_factory=lambda: {date.min: ""})
    away: list[tuple[date, date]] = field(default_factory=list)
    died: bool = False
    dibao: tuple[date, date] = (date.max, date.max)

    def is_here(self, day: date) -> bool:
        return self.arrived_on <= day and not any(left <= day < back for left, back in self.away)

    def get_home(self, day: date) -> Place:
        return self.homes[max(since for since in self.homes if since <= day)]

    def get_hukou(self, day: date) -> str:
        return self.hukous[max(since for since in self.hukous if since <= day)]

    def has_dibao(self, day: date) -> bool:
        return self.dibao[0] <= day <= self.dibao[1]


def add_doors(world: World) -> list[Place]:
    doors = []
    for community in (world.gh, world.yx):
        path = f"{community.path}9/"
        building = Place.objects.create(kind="building", code="9", name="9幢", path=path, parent=community)
        doors += [
            Place.objects.create(kind="door", code=code, name=f"9幢{code}", path=f"{path}{code}/", parent=building)
            for code in ("101", "102")
        ]
    return doors


def type_past(number: int, doors: list[Place], chance: random.Random, by: Viewer) -> Past:
    """Invent a resident's past and type it. No two things happen to her on one day."""
    typing = {"by": by, "now": TYPED}
    arrived_on, *days = sorted(chance.sample(DAYS, 10))
    arrival = chance.choice(("", "", "born", "moved_in"))
    door = chance.choice(doors)
    person = add_person(
        name=f"居民{number}",
        place=door,
        arrival=arrival,
        arrived_on=arrived_on,
        by=by,
        now=TYPED if arrival else ENTERED,
    )
    past = Past(person, arrival, arrived_on if arrival else date.min, {date.min: door})
    chance.shuffle(days)

    def reload() -> Person:
        return Person.objects.get(pk=person.pk)

    for _ in range(chance.randint(0, 3)):
        day = days.pop()
        taken = {past.get_home(day), reload().place}
        past.homes[day] = chance.choice([other for other in doors if other not in taken])
        move_person(person=reload(), to=past.homes[day], on=day, **typing)

    for hukou in chance.sample(("local", "newcomer"), chance.randint(0, 2)):
        day = days.pop()
        past.hukous[day] = hukou
        update_personal_details(person=reload(), values={"hukou_kind": hukou}, on=day, **typing)

    if chance.random() < 0.3:  # a move that never happened
        move_person(person=reload(), to=chance.choice([other for other in doors if other != reload().place]), **typing)
        undo_change(change=Change.objects.filter(person=person, field="place").latest("pk"), **typing)
    if chance.random() < 0.3:  # nor did this death
        record_departure(person=reload(), on=chance.choice(days), died=True, **typing)
        undo_departure(person=reload(), **typing)

    if chance.random() < 0.5:
        begins = days.pop()
        ends = chance.choice([None, DAYS[-1] + DAY, *(day for day in days if day > begins)])
        past.dibao = begins, ends - DAY if ends else date.max
        add_resident_mark(person=person, kind="dibao", starts_on=begins, ends_on=ends and ends - DAY, **typing)
        days = [day for day in days if day != ends]

    type_absences(past, sorted(days), chance, by)
    return past


def type_absences(past: Past, days: list[date], chance: random.Random, by: Viewer) -> None:
    person = Person.objects.get(pk=past.person.pk)
    if chance.random() < 0.4:
        left, back, *days = days
        past.away.append((left, back))
        person = record_departure(person=person, on=left, by=by, now=TYPED)
        person = move_person(person=person, to=past.get_home(back), on=back, by=by, now=TYPED)
    if days and chance.random() < 0.5:
        past.away.append((days[-1], date.max))
        past.died = chance.random() < 0.5
        record_departure(person=person, on=days[-1], died=past.died, by=by, now=TYPED)


def iter_expected_terms(past: Past, day: date, path: str, in_group: Callable[[Past, date], bool]) -> Iterator[Term]:
    """Yield the figure into which a day puts a resident, by comparing it with the day before."""

    def is_counted(on: date) -> bool:
        return past.is_here(on) and past.get_home(on).path.startswith(path) and in_group(past, on)

    changes_group = in_group(past, day - DAY) != in_group(past, day)
    match is_counted(day - DAY), is_counted(day):
        case False, True if changes_group:
            yield Term.GAINED
        case False, True:
            yield Term.BORN if (day, "born") == (past.arrived_on, past.arrival) else Term.MOVED_IN
        case True, False if changes_group:
            yield Term.LOST
        case True, False:
            yield Term.DIED if past.died and day == past.away[-1][0] else Term.MOVED_OUT
        case True, True if past.get_home(day - DAY) != past.get_home(day):
            yield Term.MOVED_WITHIN


GROUPS: dict[tuple[Condition, ...], Callable[[Past, date], bool]] = {
    (): lambda _past, _day: True,
    (Condition("mark.dibao", ("yes",)),): Past.has_dibao,
    (Condition("hukou", ("newcomer",)),): lambda past, day: past.get_hukou(day) == "newcomer",
}


@pytest.mark.parametrize("seed", [1, 2])
def test_every_day_and_period_agrees_with_what_happened(seed: int) -> None:
    world = build_world()
    Person.objects.all().delete()
    chance = random.Random(seed)
    doors = add_doors(world)
    pasts = [type_past(number, doors, chance, world.clerk) for number in range(30)]
    views = [
        (world.clerk, "BG/", ()),
        (world.worker, "BG/GH/", ()),
        (world.clerk, "BG/YX/", (Condition("community", ("BG/YX/",)),)),
    ]

    def list_expected(day: date, path: str, in_group: Callable[[Past, date], bool]) -> dict[int, str]:
        homes = {past.person.pk: past.get_home(day).path for past in pasts if past.is_here(day) and in_group(past, day)}
        return {pk: home for pk, home in homes.items() if home.startswith(path)}

    for day in DAYS:
        for viewer, path, area in views:
            group, in_group = chance.choice(list(GROUPS.items()))
            homes = Selection((*area, *group), day).run(viewer, TYPED).load_homes()
            assert {pk: home.path for pk, home in homes.items()} == list_expected(day, path, in_group), (
                day,
                path,
                group,
            )

        values = facts.load_fact_values(Person.objects.all(), ["door", "hukou"], viewer=world.clerk, now=TYPED, day=day)
        assert values == {
            past.person.pk: {"door": past.get_home(day).code, "hukou": past.get_hukou(day) or None} for past in pasts
        }

    seen_terms = set()
    for viewer, path, area in views:
        population = Population(viewer, TYPED)
        for group, in_group in [*GROUPS.items()] * 4:
            first, last = sorted(chance.choices(DAYS, k=2))
            balance = population.compute_balance(first, last, (*area, *group))

            expected = Counter((Term.OPENING, pk) for pk in list_expected(first - DAY, path, in_group))
            expected.update((Term.CLOSING, pk) for pk in list_expected(last, path, in_group))
            for day in DAYS[DAYS.index(first) : DAYS.index(last) + 1]:
                for past in pasts:
                    expected.update((term, past.person.pk) for term in iter_expected_terms(past, day, path, in_group))

            found = Counter((term, entry.person) for term in Term for entry in balance.entries[term])
            assert found == expected, (first, last, path, group)
            assert balance.count(Term.OPENING, *INCREASES) - balance.count(*DECREASES) == balance.count(Term.CLOSING)
            seen_terms |= {term for term, _pk in found}

    assert seen_terms == set(Term) - {Term.ENTERED, Term.REMOVED}


@pytest.mark.parametrize("keeps_older", [True, False], ids=["older kept", "younger kept"])
def test_two_records_of_somebody_who_came_back_are_merged_without_changing_a_day(*, keeps_older: bool) -> None:
    world = build_world()
    Person.objects.all().delete()
    doors = add_doors(world)
    typing = {"by": world.clerk, "now": TYPED}

    older = add_person(name="居民", place=doors[2], by=world.clerk, now=ENTERED)
    older = move_person(person=older, to=doors[0], on=DAYS[5], **typing)
    older = record_departure(person=older, on=DAYS[10], **typing)
    younger = add_person(name="居民", place=doors[3], arrival="moved_in", arrived_on=DAYS[15], **typing)
    younger = move_person(person=younger, to=doors[1], on=DAYS[20], **typing)

    def read_past() -> tuple[list[list[str]], list[int]]:
        homes = [Selection((), day).run(world.clerk, TYPED).load_homes() for day in DAYS[2::5]]
        balance = Population(world.clerk, TYPED).compute_balance(DAYS[0], DAYS[-1], ())
        terms = (Term.OPENING, Term.MOVED_OUT, Term.MOVED_IN, Term.MOVED_WITHIN, Term.CLOSING)
        return [[home.path for home in day.values()] for day in homes], [balance.count(term) for term in terms]

    paths = [["BG/YX/9/101/"], ["BG/GH/9/101/"], [], ["BG/YX/9/102/"], ["BG/GH/9/102/"], ["BG/GH/9/102/"]]
    past = (paths, [1, 1, 1, 2, 1])
    assert read_past() == past

    if keeps_older:
        merge_people(keep=older, other=younger, taken=[HOME], **typing)
    else:
        merge_people(keep=younger, other=older, **typing)
    assert read_past() == past

    unmerge_people(merge=Merge.objects.get(), by=world.clerk, now=TYPED + DAY)
    assert read_past() == past
