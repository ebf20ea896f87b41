"""Common filter criteria for resident facts: a choice, yes or no, and a range of numbers or dates."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from datetime import date

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core.people.facts.catalogue import NO, UNKNOWN, YES, ConditionMatch, Criterion, FactChoice, FactContext
from mulin.core.workbench.action_pages import Text

_NUMBER_RANGE = re.compile(r"([0-9]{1,9})?\.\.([0-9]{1,9})?")
_OPTIONAL_DAY = r"([0-9]{4}-[0-9]{2}-[0-9]{2})?"


def parse_number_range(value: str) -> tuple[int | None, int | None] | None:
    """Parse a range such as "60..79", "80.." or "..17"; both ends are inclusive.

    >>> parse_number_range("60..79"), parse_number_range("80.."), parse_number_range(".."), parse_number_range("八十")
    ((60, 79), (80, None), None, None)
    """
    match = _NUMBER_RANGE.fullmatch(value)
    if not match or not any(match.groups()):
        return None
    low, high = match.groups()
    return (int(low) if low else None), (int(high) if high else None)


def parse_date_range(value: str) -> tuple[date | None, date | None] | None:
    """Parse a date range such as "1946-01-01..1946-06-30"; return None if it is invalid."""
    match = re.fullmatch(rf"{_OPTIONAL_DAY}\.\.{_OPTIONAL_DAY}", value)
    if not match or not any(match.groups()):
        return None

    try:
        first, last = (date.fromisoformat(end) if end else None for end in match.groups())
    except ValueError:
        return None
    return first, last


def describe_range(span: tuple[object, object] | None) -> str:
    """Return a range of numbers or dates as text; "" for None."""
    if span is None:
        return ""
    low, high = span
    if high is None:
        return f"≥ {low}"
    if low is None:
        return f"≤ {high}"
    return str(low) if low == high else _("%(first)s 至 %(last)s") % {"first": low, "last": high}


def build_range_filter(column: str, low: object, high: object) -> Q:
    """Return a `Q` for a column within a range whose ends may be open."""
    ends = {f"{column}__gte": low, f"{column}__lte": high}
    return Q(**{lookup: end for lookup, end in ends.items() if end is not None})


def build_range_criterion(
    column: str, read: Callable[[str], tuple[object, object] | None] = parse_number_range
) -> Criterion:
    """Build a range filter criterion for a number or date column, in which NULL means unknown."""
    missing = Q((f"{column}__isnull", True))

    def build_range_condition(value: str, _context: FactContext) -> ConditionMatch:
        span = read(value)
        if not span:  # the value is `UNKNOWN`
            return ConditionMatch(yes=missing)
        low, high = span
        return ConditionMatch(yes=build_range_filter(column, low, high), unknown=missing)

    def describe_range_value(value: str, _context: FactContext) -> Text:
        return _("不详") if value == UNKNOWN else describe_range(read(value))

    return Criterion(build_range_condition, describe_range_value)


def build_choice_filter_criterion(column: str, choices: Sequence[FactChoice]) -> Criterion:
    """Build a filter criterion for a column of choice codes, in which "" means unknown."""
    labels = {choice.code: choice.label for choice in choices}
    missing = Q((column, ""))

    def build_choice_condition(value: str, _context: FactContext) -> ConditionMatch:
        if value == UNKNOWN:
            return ConditionMatch(yes=missing)
        return ConditionMatch(yes=Q((column, value)), unknown=missing)

    def describe_choice_value(value: str, _context: FactContext) -> Text:
        return _("不详") if value == UNKNOWN else labels.get(value, "")

    return Criterion(build_choice_condition, describe_choice_value, offered=(*labels, UNKNOWN))


def build_flag_criterion(listed: Callable[[FactContext], ConditionMatch]) -> Criterion:
    """Build a filter for an attribute of which only a yes is stored (a membership); "no" means not recorded."""

    def build_yes_no_condition(value: str, context: FactContext) -> ConditionMatch:
        flagged = listed(context)
        if value == YES:
            return flagged
        return ConditionMatch(yes=~flagged.yes & ~flagged.unknown, unknown=flagged.unknown)

    def describe_yes_no_value(value: str, _context: FactContext) -> Text:
        return {YES: _("是"), NO: _("未登记")}.get(value, "")

    return Criterion(build_yes_no_condition, describe_yes_no_value, offered=(YES, NO))
