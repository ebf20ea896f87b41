"""The days on which a resident moved away or died. A day that nobody has stated is unknown."""

from __future__ import annotations

from datetime import date

from django.db.models import Q
from django.utils.translation import gettext_lazy

from mulin.core.people.facts import masks
from mulin.core.people.facts.arrivals import PERIOD_LABELS, describe_period, parse_period
from mulin.core.people.facts.catalogue import (
    ConditionMatch,
    Criterion,
    Fact,
    FactContext,
    FactType,
    Value,
    build_filter_fact,
)
from mulin.core.people.facts.criteria import build_range_filter
from mulin.core.people.facts.selection import DEPARTED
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


def _build_departure_filter(value: str, context: FactContext) -> ConditionMatch:
    """Match those who left in a period. Without a stated day, `left_on` is only the latest possible one."""
    first, last = parse_period(value, context.day)
    last = min(last or context.day, context.day)
    left_then = build_range_filter("left_on", first, last) & Q(left_day_unknown=False)
    later_deaths = Departure.objects.filter(build_range_filter("died_on", first, last))
    may_have_left_then = build_range_filter("left_on", first, None) & Q(left_day_unknown=True)
    return ConditionMatch(yes=left_then | Q(pk__in=later_deaths.values("person")), unknown=may_have_left_then)


FACTS = (
    build_filter_fact(
        DEPARTED,
        gettext_lazy("迁出或去世时间"),
        Criterion(_build_departure_filter, describe_period, offered=tuple(PERIOD_LABELS)),
    ),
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
