"""The days on which a resident moved away or died. A day that nobody has stated is unknown."""

from __future__ import annotations

from datetime import date

from django.utils.translation import gettext_lazy

from mulin.core.people.facts import masks
from mulin.core.people.facts.catalogue import Fact, FactContext, FactType, Value
from mulin.core.people.models import Departure


def _load_stated_days(context: FactContext) -> dict[int, date]:
    """Return the day on which each person was last here, unless that came after the day asked about."""
    return {
        person.pk: person.left_on
        for person in context.people
        if person.left_on and not person.left_day_unknown and person.left_on <= context.day
    }


def _load_departures(context: FactContext) -> list[Departure]:
    return list(Departure.objects.filter(context.build_people_filter()).defer("done"))


def _load_days_of_death(context: FactContext) -> dict[int, Value]:
    stated_days = context.load_once(_load_stated_days)
    deaths = (departure for departure in context.load_once(_load_departures) if departure.died)
    days = {death.person_id: death.died_on or stated_days.get(death.person_id) for death in deaths}
    return {pk: day for pk, day in days.items() if day and day <= context.day}


def _load_days_of_moving(context: FactContext) -> dict[int, Value]:
    departures = context.load_once(_load_departures)
    # Only a death after a move has a day of its own.
    died_here = {departure.person_id for departure in departures if departure.died and not departure.died_on}
    moved = {departure.person_id for departure in departures} - died_here
    return {pk: day for pk, day in context.load_once(_load_stated_days).items() if pk in moved}


FACTS = (
    Fact(
        "died_on",
        gettext_lazy("去世日期"),
        FactType.DAY,
        ("去世日期", "去世时间", "死亡日期", "死亡时间"),
        _load_days_of_death,
        on_walls=masks.show_value,
    ),
    Fact(
        "moved_on",
        gettext_lazy("迁出日期"),
        FactType.DAY,
        ("迁出日期", "迁出时间"),
        _load_days_of_moving,
        on_walls=masks.show_value,
    ),
    Fact(
        "left_on",
        gettext_lazy("迁出或去世日期"),
        FactType.DAY,
        ("迁出或去世日期", "迁出或死亡日期", "死亡或迁出日期"),
        _load_stated_days,
        on_walls=masks.show_value,
    ),
)
