"""Counts of the adults and households registered at a place."""

from __future__ import annotations

from datetime import date, timedelta

from django.db.models import Count, Q, QuerySet
from django.utils import timezone

from mulin.core.meetings.rules.statutory import ADULT
from mulin.core.people.models import Person
from mulin.core.people.past.roll import PastRoll
from mulin.core.people.rules.ages import build_under_age_filter
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places.models import Kind, Place


def list_adult_residents(path: str, day: date) -> QuerySet[Person]:
    """Return a place's residents who are not known to be minors; for counting only, as it bypasses the gate."""
    residents = Person.objects.filter(build_presence_filter(day), place_path__startswith=path)
    return residents.exclude(build_under_age_filter(ADULT, day))


def find_day_of_homes(path: str, day: date) -> date:
    """Return the day whose homes say who belongs to a place: the given one, or its last before a move or merger."""
    handed_over = Place.objects.filter(path=path, ended_on__lte=day, successor__isnull=False)
    ended_on = handed_over.values_list("ended_on", flat=True).first()
    return ended_on - timedelta(days=1) if ended_on else day


def _count_past_electorate(path: str, day: date, past: PastRoll) -> dict[str, int]:
    lived_here = past.rewrite(Q(place_path__startswith=path))
    residents = Person.objects.filter(lived_here, past.build_resident_filter(), build_presence_filter(day))
    homes = [home for _person_id, home in past.iter_homes(residents.exclude(build_under_age_filter(ADULT, day)))]
    return {"adults": len(homes), "households": len({home.place for home in homes if home.kind == Kind.DOOR})}


def count_electorate(path: str, day: date) -> dict[str, int]:
    """Count the adults registered at a place on a day and the flats they live in."""
    day_of_homes = find_day_of_homes(path, day)
    if day_of_homes < timezone.localdate():
        return _count_past_electorate(path, day, PastRoll(day_of_homes))

    door_count = Count("place", distinct=True, filter=Q(place__kind=Kind.DOOR))
    return list_adult_residents(path, day).aggregate(adults=Count("pk"), households=door_count)
