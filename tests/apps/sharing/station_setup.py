"""A reading room in the city, and one in the next community that a resident keeps."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from typing import Any

from django.test import Client
from django.utils import timezone

from mulin.apps.sharing.actions import cataloguing, lending, reservations, stations, waiting_list
from mulin.apps.sharing.actions.cataloguing import ItemDetails
from mulin.apps.sharing.models import Copy, Loan, Station
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.access.models import Card
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import appoint_to_office, create_group
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.places.models import Facility, Place
from mulin.core.records import checks, tasks
from tests.boundary_values import day, moment
from tests.world import World, build_world

DAY = timedelta(days=1)


def create_facility(name: str, place: Place, need: str = "library") -> Facility:
    return Facility.objects.create(
        need=need, name=name, place_path=place.path, lat_e7=0, lon_e7=0, hours="24/7", starts_on=date(2020, 1, 1)
    )


def as_resident(person: Person) -> Viewer:
    return Viewer(ref=f"login:{person.uuid}", person=str(person.uuid))


def sign_in_with_card(person: Person) -> Client:
    client = Client()
    issued_card = issue_neighbour_card(person, by=SYSTEM, now=timezone.now())
    response = client.post("/card/", {"number": issued_card.card.number, "pin": issued_card.pin})

    assert response.status_code == 302

    return client


def get_card_number(person: Person) -> str:
    card = Card.objects.filter(person=person, revoked_at=None).first()
    if card is None:
        card = issue_neighbour_card(person, by=SYSTEM, now=timezone.now()).card
    return card.number


def is_register_consistent() -> bool:
    return not list(checks.run_integrity_checks())


def reload_loan(loan: Loan) -> Loan:
    return Loan.objects.get(pk=loan.pk)


@dataclass
class Town:
    world: World
    city: Station
    village: Station
    keeper: Person
    now: datetime

    @property
    def how(self) -> dict[str, Any]:
        """The `by` and `now` of an action that the clerk takes at the town's current time."""
        return {"by": self.world.clerk, "now": self.now}

    def advance_clock(self, **span: float) -> Town:
        self.now += timedelta(**span)
        return self

    def set_clock(self, when: str) -> Town:
        self.now = moment(when)
        return self

    def add_item(
        self, title: str, station: Station | None = None, *, barcode: str = "", count: int = 1, **facts: Any
    ) -> Copy:
        details = ItemDetails(title, **facts)
        return cataloguing.add_catalogue_item(
            facts=details, station=station or self.city, barcode=barcode, count=count, **self.how
        )

    def add_room(self, name: str) -> Copy:
        return self.add_item(name, kind="room", facility=create_facility(name, self.world.gh, "activity"))

    def set_rule(self, starts_on: str, **figures: Any) -> None:
        defaults = {"kind": "book", "most": 5, "days": 30, "renewals": 2, "least_age": 0, "source": "居委会定的"}
        stations.set_lending_rule(station=self.city, starts_on=day(starts_on), **defaults | figures, **self.how)

    def add_resident(self, name: str, born: int = 1960) -> Person:
        return add_person(name=name, place=self.world.yx, birth_year=born, by=SYSTEM, now=self.now)

    def lend(self, copy: Copy, person: Person, **options: Any) -> lending.LendResult:
        return lending.lend_copy(copy=copy, person=person, station=copy.station, **self.how, **options)

    def return_copy(self, copy: Copy, station: Station | None = None) -> lending.ReturnResult:
        return lending.return_copy(copy=copy, station=station or copy.station, **self.how)

    def request_book(self, copy: Copy, person: Person) -> Loan:
        return waiting_list.request_book(
            item=copy.item, person=person, station=copy.station, by=as_resident(person), now=self.now
        )

    def reserve(
        self, copy: Copy, person: Person, first: str, last: str = "", *, hours: tuple[int, ...] = (), weeks: int = 1
    ) -> list[Loan]:
        """Reserve from the `first` to the `last` day; for a room, `hours` are when it begins and ends."""
        times = [time(hour) for hour in hours]
        wish = reservations.RequestedPeriod(day(first), day(last or first), *times, weeks=weeks)
        return reservations.reserve_item(item=copy.item, person=person, wish=wish, by=as_resident(person), now=self.now)

    def reserve_and_approve(self, *args: Any, **kwargs: Any) -> list[Loan]:
        """Reserve, and have the keeper agree."""
        first_loan = self.reserve(*args, **kwargs)[0]
        return reservations.approve_reservation(loan=first_loan, **self.how).approved

    def record_past_loans(self, copy: Copy, count: int = 1, **columns: Any) -> None:
        """Write past loans directly, for tests of sums."""
        defaults = {"state": "back", "asked_at": self.now, "due_on": self.now.date()}
        Loan.objects.bulk_create(Loan(item=copy.item, station=copy.station, **defaults | columns) for _ in range(count))

    def due_days(self, kind: str) -> list[str]:
        return [str(task.due) for task in tasks.list_open_tasks(self.world.clerk, now=self.now, only=kind)]


def town() -> Town:
    world = build_world()
    now = timezone.now()
    team = create_group(key="YX:readers", kind="team", name="书屋小组", place=world.yx, by=SYSTEM, now=now)
    keeper = add_person(name="周守书", place=world.yx, birth_year=1955, by=SYSTEM, now=now)
    appoint_to_office(group=team, title="组长", person=keeper, starts_on=date(2020, 1, 1), by=SYSTEM, now=now)
    city = stations.open_lending_station(
        facility=create_facility("桂花图书室", world.gh), group=world.committee, by=SYSTEM, now=now
    )
    village = stations.open_lending_station(
        facility=create_facility("银杏书屋", world.yx), group=team, by=SYSTEM, now=now
    )
    return Town(world, city, village, keeper, now)
