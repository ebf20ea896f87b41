"""Helpers for tests of activities: a room, neighbours, and a class that can be taken through sign-up and lottery."""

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
    """An activity that is announced at 8:00 on `day`, which is counted from today.

    It meets from 9 to 11 on `dates` consecutive days, the first of them three days after the announcement. For example,
    `Class(place, day=1, dates=2)` is announced tomorrow and meets on days 4 and 5.

    - `helpers` is the number of volunteers wanted at each date.
    - `seats` limits the places, which are then given out by lottery. Sign-up closes at 17:00 on the day after the
      announcement. `kept` of the seats stay out of the lottery, for people who cannot sign up themselves.
    - `more` may hold the `room` (a `Facility`) and the `words` (an `ActivityDescription`, by default titled 手机课).
      Anything else in it is passed on to `announce_activity`.
    """

    def __init__(self, place, *, day=0, by=SYSTEM, kind="course", dates=1, helpers=0, seats=None, kept=0, **more):
        self.day = day
        self.by = by
        facility = more.pop("room", None)
        description = more.pop("words", ActivityDescription("手机课"))
        plans = [
            OccasionPlan(at_day_hour(meeting_day, 9), at_day_hour(meeting_day, 11), facility, "二楼", helpers)
            for meeting_day in range(day + 3, day + 3 + dates)
        ]
        seat_settings = None
        if seats:
            closes_at = at_day_hour(day + 1, 17)
            lottery_seed_phrase = "活到老，学到老"
            seat_settings = PlaceSettings(places=seats, kept=kept, closes_at=closes_at, words=lottery_seed_phrase)

        announced_at = at_day_hour(day, 8)
        activity = planning.announce_activity(
            kind=kind, words=description, place=place, when=plans, seats=seat_settings, by=by, now=announced_at, **more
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
        """Close the sign-up list at its deadline, as the scheduler would."""
        lottery.advance_due_lotteries(now=at_day_hour(self.day + 1, 17))
        return self

    def draw(self) -> Class:
        """Close the sign-up list and draw the seats.

        The draw is seeded with the checksum of everything that was recorded on the closing day. That checksum can be
        made only when the day is over, so the draw takes place just after midnight.
        """
        after_midnight = at_day_hour(self.day + 2, 0.1)
        self.close()
        record_missing_daily_checksums(to_local_date(after_midnight), now=after_midnight)
        lottery.advance_due_lotteries(now=after_midnight)
        return self

    def list_sign_ups(self, state: str) -> list:
        sign_up_rows = self.row.sign_ups.filter(state=state, occasion=None)
        return list(sign_up_rows.select_related("person").order_by("rank", "pk"))

    def record_attendance(self, came, order=1, **more):
        """Record who came, at noon on the day of that date."""
        arguments = self.build_arguments(days=2 + order, hour=12, by=more.pop("by", None))
        return attendance.record_attendance(order=order, came=came, **arguments, **more)
