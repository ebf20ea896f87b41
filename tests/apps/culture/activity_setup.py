"""Ground for tests of activities: a street with two rooms, neighbours, and a class that is announced."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.utils import timezone

from mulin.apps.culture.actions import attendance, lottery, planning, sign_ups
from mulin.apps.culture.actions.planning import ActivityDescription, OccasionPlan, PlaceSettings
from mulin.apps.culture.models import Activity
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people import search
from mulin.core.people.models import Person
from mulin.core.places.models import Facility, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.records.days import record_missing_daily_checksums

NAMES = [family + given for given in ("春兰", "秋生", "冬梅", "夏荷", "长青") for family in "赵钱孙周吴郑冯陈"]


def at_day_hour(days: int, hour: float = 0) -> datetime:
    """An hour of a day, counted from today."""
    return start_of_day(to_local_date(timezone.now()) + timedelta(days=days)) + timedelta(hours=hour)


def get_or_create_room(name: str, seats: int | None, path: str = "BG/GH/") -> Facility:
    point = {"lat_e7": 302500000, "lon_e7": 1201500000, "source": "编的", "starts_on": to_local_date(at_day_hour(-900))}
    room, _created = Facility.objects.get_or_create(
        need="activity", name=name, place_path=path, capacity=seats, **point
    )
    return room


def add_neighbours(door: Place, many: int) -> list[Person]:
    people = [Person(name=name, name_key=build_name_key(name), added_at=at_day_hour(-900)) for name in NAMES[:many]]
    for person in people:
        person.place = door
        person.place_path = door.path
        person.birth_year = 1950
    for person in Person.objects.bulk_create(people):
        search.index_person(person)
    return people


def build_card_viewer(person: Person) -> Viewer:
    return Viewer(ref=f"login:{person.uuid}", name=person.name, person=str(person.uuid))


class Class:
    """Announced on a `day`; signing up ends the next afternoon, and it meets from the third day on, from 9 to 11."""

    def __init__(self, place, *, day=0, by=SYSTEM, kind="course", dates=1, helpers=0, seats=None, kept=0, **more):
        self.day = day
        self.by = by
        facility = more.pop("room", None)
        words = more.pop("words", ActivityDescription("手机课"))
        plans = [
            OccasionPlan(at_day_hour(meeting_day, 9), at_day_hour(meeting_day, 11), facility, "二楼", helpers)
            for meeting_day in range(day + 3, day + 3 + dates)
        ]
        seat_settings = None
        if seats:
            closes_at = at_day_hour(day + 1, 17)
            seat_settings = PlaceSettings(places=seats, kept=kept, closes_at=closes_at, words="活到老，学到老")

        activity = planning.announce_activity(
            kind=kind, words=words, place=place, when=plans, seats=seat_settings, by=by, now=at_day_hour(day, 8), **more
        )
        self.number = activity.number

    @property
    def row(self) -> Activity:
        return Activity.objects.get(thread__number=self.number)

    def build_arguments(self, days=0, hour=9, by=None) -> dict:
        """Return what an action takes, at an `hour` that many `days` after the announcement."""
        return {"number": self.number, "by": by or self.by, "now": at_day_hour(self.day + days, hour)}

    def sign_up(self, *people) -> list[str]:
        """Sign up each person, or each list of people as one party, and return their codes."""
        parties = [party if isinstance(party, list) else [party] for party in people]
        return sign_ups.sign_up_parties(parties=parties, **self.build_arguments())

    def close(self) -> Class:
        lottery.advance_due_lotteries(now=at_day_hour(self.day + 1, 17))
        return self

    def draw(self) -> Class:
        night = at_day_hour(self.day + 2, 0.1)
        self.close()
        record_missing_daily_checksums(to_local_date(night), now=night)
        lottery.advance_due_lotteries(now=night)
        return self

    def list_sign_ups(self, state: str) -> list:
        sign_up_rows = self.row.sign_ups.filter(state=state, occasion=None)
        return list(sign_up_rows.select_related("person").order_by("rank", "pk"))

    def record_attendance(self, came, order=1, **more):
        """Record who came, at noon on the day of that date."""
        arguments = self.build_arguments(days=2 + order, hour=12, by=more.pop("by", None))
        return attendance.record_attendance(order=order, came=came, **arguments, **more)
