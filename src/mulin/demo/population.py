"""The births, arrivals, moves, deaths and departures of the showcase community's last three months.

They happen to residents who are invented here, so that no story loses a person.
"""

from __future__ import annotations

import random
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from django.db.models import Count

from mulin.core.dates import start_of_day
from mulin.core.gate import Viewer
from mulin.core.people.actions import add_person
from mulin.core.people.actions.households import move_household_members
from mulin.core.people.actions.marks import add_resident_mark, update_resident_mark
from mulin.core.people.actions.moves import record_departure
from mulin.core.people.actions.personal_details import update_personal_details
from mulin.core.people.models import Household, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries import list_current_residents
from mulin.core.people.queries.mark_kinds import DIBAO
from mulin.core.people.rules.choices import Arrival, DoorUse, HukouKind, Relation, Sex
from mulin.core.places.models import Kind, Place
from mulin.demo.clock import TODAY
from mulin.demo.names import NameGenerator
from mulin.demo.people import SHOWCASE_BUILDING

_MONTHS = 3
_MONTH_DAYS = 30
_HOMES_PER_MONTH = 9  # at most, of flats and of families
_OFFICE_HOURS = timedelta(hours=10)


@dataclass
class _Seeder:
    worker: Viewer
    start: datetime  # when the roll was entered
    empty_flats: Iterator[Place]
    families: Iterator[Household]
    names: NameGenerator

    def pick_day(self, months_back: int) -> date:
        return TODAY - timedelta(days=months_back * _MONTH_DAYS + self.names.chance.randint(2, _MONTH_DAYS))

    def pick_typing_time(self, day: date) -> datetime:
        """Return a morning soon after a day, and before today."""
        chance = random.Random(day.toordinal())  # a household is typed at one time
        typed_on = min(day + timedelta(days=chance.randint(1, 6)), TODAY - timedelta(days=1))
        return start_of_day(typed_on) + _OFFICE_HOURS + timedelta(minutes=chance.randrange(90))

    def add(
        self, home: Place | Household, relation: str, born: date, *, arrival: str = "", on: date | None = None
    ) -> Person:
        """Register a resident who arrived on a day, or else has been here from the start."""
        is_woman = relation in {Relation.SPOUSE, Relation.MOTHER, Relation.DAUGHTER}
        now = self.pick_typing_time(on) if on else self.start
        head = home.people.filter(relation=Relation.HEAD).first() if isinstance(home, Household) else None
        surname = head.name[0] if head and relation != Relation.MOTHER else ""
        person = add_person(
            name=self.names.pick_full_name(born.year, woman=is_woman, surname=surname),
            place=home.door if isinstance(home, Household) else home,
            household=home if isinstance(home, Household) else None,
            birth_year=born.year,
            arrival=arrival,
            arrived_on=on,
            by=self.worker,
            now=now,
        )
        rents = isinstance(home, Place)
        values: dict[str, str | date | None] = {
            "birth_date": born,
            "sex": Sex.FEMALE if is_woman else Sex.MALE,
            "relation": relation,
            "hukou_kind": HukouKind.NEWCOMER if rents else HukouKind.LOCAL,
        }
        return update_personal_details(person=person, values=values, by=self.worker, now=now, on=on)

    def pick_birth_date(self, youngest: int, oldest: int) -> date:
        return TODAY - timedelta(days=self.names.chance.randint(366 * youngest, 365 * oldest))

    def add_tenants(self, *, on: date | None = None) -> list[Person]:
        flat = next(self.empty_flats)
        arrival = Arrival.MOVED_IN if on else ""
        return [
            self.add(flat, relation, self.pick_birth_date(25, 34), arrival=arrival, on=on)
            for relation in (Relation.HEAD, Relation.SPOUSE)
        ]

    def seed_month(self, months_back: int) -> None:
        chance = self.names.chance
        for _ in range(chance.randint(1, 2)):
            born = self.pick_day(months_back)
            self.add(
                next(self.families),
                chance.choice((Relation.SON, Relation.DAUGHTER)),
                born,
                arrival=Arrival.BORN,
                on=born,
            )

        for _ in range(chance.randint(3, 4)):
            self.add_tenants(on=self.pick_day(months_back))

        for _ in range(chance.randint(2, 3)):
            left_on = self.pick_day(months_back)
            for tenant in self.add_tenants():
                record_departure(person=tenant, on=left_on, by=self.worker, now=self.pick_typing_time(left_on))

        moved_on = self.pick_day(months_back)
        movers = self.add_tenants()
        now = self.pick_typing_time(moved_on)
        flat = next(self.empty_flats)
        move_household_members(people=movers, to=flat, joins=None, relations={}, on=moved_on, by=self.worker, now=now)

        self._seed_old_parents(months_back)

    def _add_old_mother(self) -> Person:
        return self.add(next(self.families), Relation.MOTHER, self.pick_birth_date(66, 73))

    def _seed_old_parents(self, months_back: int) -> None:
        """Let two old mothers die, one of them on 低保; another begins to get it, and one ceases to."""
        deceased = [self._add_old_mother(), self._add_old_mother()]
        add_resident_mark(person=deceased[0], kind=DIBAO, by=self.worker, now=self.start)
        for mother in deceased:
            died_on = self.pick_day(months_back)
            record_departure(person=mother, on=died_on, died=True, by=self.worker, now=self.pick_typing_time(died_on))

        day = self.pick_day(months_back)
        now = self.pick_typing_time(day)
        add_resident_mark(person=self._add_old_mother(), kind=DIBAO, starts_on=day, by=self.worker, now=now)
        mark = add_resident_mark(person=self._add_old_mother(), kind=DIBAO, by=self.worker, now=self.start)
        update_resident_mark(mark=mark, value="", starts_on=None, ends_on=day, by=self.worker, now=now)


def seed_population_changes(community: Place, worker: Viewer, *, start: datetime, seed: int) -> None:
    """Seed three months of changes in a community, if it has enough empty flats and young families."""
    chance = random.Random(f"{seed} population")
    flats = Place.objects.filter(kind=Kind.DOOR, path__startswith=community.path).exclude(
        parent__code=SHOWCASE_BUILDING
    )
    empty_flats = list(flats.filter(people=None).order_by("pk"))
    young_heads = Person.objects.filter(relation=Relation.HEAD, birth_year__range=(TODAY.year - 44, TODAY.year - 34))
    households = Household.objects.filter(door__in=flats, pk__in=young_heads.values("household"))
    families = list(households.annotate(size=Count("people")).filter(size__gt=1).order_by("pk"))
    if min(len(empty_flats), len(families)) < _MONTHS * _HOMES_PER_MONTH:  # a very large demo leaves no flat empty
        return

    chance.shuffle(empty_flats)
    chance.shuffle(families)

    seeder = _Seeder(worker, start, iter(empty_flats), iter(families), NameGenerator(chance))
    for months_back in reversed(range(_MONTHS)):
        seeder.seed_month(months_back)

    let_flats = list_current_residents().filter(place__in=empty_flats).values("place")
    Dwelling.objects.filter(door__in=let_flats).update(use=DoorUse.LET)
