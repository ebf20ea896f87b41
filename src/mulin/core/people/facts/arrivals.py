"""The day on which a resident last moved into her community: from outside, from another community, or back."""

from __future__ import annotations

from datetime import date, timedelta

from django.db.models import Q
from django.utils.translation import gettext_lazy

from mulin.core.dates import shift_month
from mulin.core.people.facts import masks
from mulin.core.people.facts.catalogue import ConditionMatch, Criterion, Fact, FactContext, FactType, Value
from mulin.core.people.facts.criteria import build_range_filter, describe_range, parse_date_range
from mulin.core.people.models import Change
from mulin.core.people.past.roll import list_dated_changes
from mulin.core.people.rules.choices import Arrival
from mulin.core.places.queries import list_communities
from mulin.core.workbench.action_pages import Text

PERIOD_LABELS = {"month": gettext_lazy("本月"), "last-month": gettext_lazy("上月"), "year": gettext_lazy("今年")}


def _build_entry_filter(_context: FactContext) -> Q:
    """Return a `Q` for the changes by which somebody came to live in a community on a known day."""
    changes_community = Q(field=Change.PLACE)
    for community in list_communities(ended=True):
        changes_community &= ~Q(old_place__path__startswith=community.path, new_place__path__startswith=community.path)
    return (Q(field=Change.RETURN) | changes_community) & Q(day_unknown=False)


def parse_period(value: str, day: date) -> tuple[date | None, date | None]:
    """Return the first and last day of a span, or of a period that is named relative to `day`."""
    first_of_month = shift_month(day, 0)
    named_periods = {
        "month": (first_of_month, day),
        "last-month": (shift_month(day, -1), first_of_month - timedelta(days=1)),
        "year": (date(day.year, 1, 1), day),
    }
    return named_periods.get(value) or parse_date_range(value) or (None, None)


def _build_arrival_filter(value: str, context: FactContext) -> ConditionMatch:
    first, last = parse_period(value, context.day)
    entries = list_dated_changes(Change.PLACE, Change.RETURN).filter(
        context.load_once(_build_entry_filter), build_range_filter("on", first, last), on__lte=context.day
    )
    first_arrived = Q(arrival=Arrival.MOVED_IN) & build_range_filter("arrived_on", first, last)
    return ConditionMatch(first_arrived | Q(pk__in=entries.values("person")))


def describe_period(value: str, _context: FactContext) -> Text:
    return PERIOD_LABELS.get(value) or describe_range(parse_date_range(value))


def _load_arrival_days(context: FactContext) -> dict[int, Value]:
    days: dict[int, Value] = {
        person.pk: person.arrived_on for person in context.people if person.arrival == Arrival.MOVED_IN
    }
    entries = list_dated_changes(Change.PLACE, Change.RETURN).filter(
        context.load_once(_build_entry_filter), context.build_people_filter(), on__lte=context.day
    )
    return days | dict(entries.order_by("on").values_list("person", "on"))


FACT = Fact(
    "arrived",
    gettext_lazy("迁入日期"),
    FactType.DAY,
    (),  # no heading, so that a community's own column of that name keeps its imports
    _load_arrival_days,
    Criterion(_build_arrival_filter, describe_period, offered=tuple(PERIOD_LABELS)),
    on_walls=masks.show_value,
)
