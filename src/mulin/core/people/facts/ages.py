"""Resident facts derived from the birth date; a birth year alone leaves two possible ages."""

from __future__ import annotations

import re
from datetime import date

from django.db.models import Q
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import parsing
from mulin.core.dates import shift_month
from mulin.core.people.facts import masks
from mulin.core.people.facts.catalogue import (
    EVERYBODY,
    NOBODY,
    UNKNOWN,
    ConditionMatch,
    Criterion,
    Fact,
    FactContext,
    FactType,
    Value,
)
from mulin.core.people.facts.criteria import build_range_criterion, parse_number_range
from mulin.core.people.facts.details import build_detail_fact
from mulin.core.people.models import Person
from mulin.core.people.rules.ages import build_min_age_filter, build_under_age_filter, compute_age, has_reached_age
from mulin.core.spreadsheet import vocabulary

OLDEST = 200
BANDS = {"0": (0, 17), "18": (18, 59), "60": (60, 69), "70": (70, 79), "80": (80, None)}
# An age that is reached in this month, the next month or this year: "80-next", or "any-month" for any birthday.
_AGE_AND_PERIOD = re.compile(r"(any|[1-9][0-9]?|1[0-9]{2})-(month|next|year)")
_NO_YEAR = Q(birth_date=None, birth_year=None)
_NO_DAY = Q(birth_date=None)


def _compute_age_if_certain(person: Person, day: date) -> int | None:
    """Return a person's age on a day, or None if it is unknown or could be either of two.

    With only a birth year, `compute_age` returns the age reached in that year, though the birthday may still be ahead.
    """
    age = compute_age(person, day)
    if age is None or age < 0:
        return None
    return age if has_reached_age(person, age, day) else None


def parse_age_range(value: str) -> tuple[int | None, int | None] | None:
    """Return the lowest and highest age of a band's code or of a range such as "60..79"; None if it is neither."""
    return BANDS.get(value) or parse_number_range(value)


def _is_band_as_listed(value: str, context: FactContext) -> bool:
    """Return whether a value is a code of `BANDS`, as the residents' list offers them, and ages are counted to today.

    `context.named_day` is set if the user asked for the ages on a particular day.
    """
    return value in BANDS and context.named_day is None


def _build_age_filter(value: str, context: FactContext) -> ConditionMatch:
    """Match people by a band or a range of ages.

    With only a birth year, a person has one of two ages: in 2026, somebody born in 1966 is 59 or 60. A range such as
    "60..69" counts that person as unknown. A band, such as "60" for the same ages, is a filter of the residents' list,
    which shows that person as 60 today. The band agrees with the list, unless the user asked about a particular day.
    """
    if value == UNKNOWN:
        return ConditionMatch(_NO_YEAR)

    day = context.day
    low, high = parse_age_range(value) or (None, None)
    if high is not None and high < (low or 0):
        return ConditionMatch(NOBODY)

    min_age = min(low or 0, OLDEST)
    first_age_too_old = OLDEST if high is None else min(high + 1, OLDEST)
    old_enough = build_min_age_filter(min_age, day) if min_age else Q()
    certainly_in_range = old_enough & build_under_age_filter(first_age_too_old, day)

    # For the ages 60 to 69 in 2026, people with only a birth year are counted as follows:
    #
    #     born          age        listed as   band "60"   range "60..69"
    #     1956          69 or 70   70          no          unknown
    #     1957 - 1965   60 to 69   61 to 69    yes         yes
    #     1966          59 or 60   60          yes         unknown
    year_turning_too_old = day.year - first_age_too_old  # 1956
    year_turning_min_age = day.year - min_age  # 1966
    if _is_band_as_listed(value, context):
        shown_in_range = Q(birth_date=None, birth_year__range=(year_turning_too_old + 1, year_turning_min_age))
        return ConditionMatch(yes=certainly_in_range | shown_in_range, unknown=_NO_YEAR)

    # This includes 1957 - 1965, but whoever is in both `yes` and `unknown` counts as yes.
    maybe_in_range = Q(birth_date=None, birth_year__range=(year_turning_too_old, year_turning_min_age))
    return ConditionMatch(yes=certainly_in_range, unknown=_NO_YEAR | maybe_in_range)


def _merge_age_ranges(values: list[str], context: FactContext) -> list[str]:
    """Merge adjacent age ranges; this is called with a condition's values before each is turned into a filter.

    Somebody with only a birth year may be either 79 or 80. That person is unknown in both "70..79" and "80..", but
    certainly in the merged range. A band puts such a person on one side, so bands need no merging.
    """
    unmerged = [value for value in values if value == UNKNOWN or _is_band_as_listed(value, context)]
    parsed = [parse_age_range(value) for value in values if value not in unmerged]
    spans = [(low or 0, OLDEST if high is None else high) for low, high in filter(None, parsed)]

    merged: list[tuple[int, int]] = []
    for low, high in sorted(spans):
        if merged:
            last_low, last_high = merged[-1]
            if low <= last_high + 1:
                merged[-1] = (last_low, max(high, last_high))
                continue
        merged.append((low, high))
    return [*unmerged, *(f"{low}..{high}" for low, high in merged)]


def _describe_age_range(value: str, _context: FactContext) -> str:
    span = parse_age_range(value)
    if not span:
        return _("不详") if value == UNKNOWN else ""

    low, high = span
    if high is None:
        return _("%(n)s 岁及以上") % {"n": low}
    if low == high:
        return _("%(n)s 岁") % {"n": low}
    if low:
        return _("%(low)s 至 %(high)s 岁") % {"low": low, "high": high}
    return _("%(n)s 岁以下") % {"n": high + 1}


def _build_birthday_filter(value: str, context: FactContext) -> ConditionMatch:
    """Match people by a value such as "80-next" (see `_AGE_AND_PERIOD`)."""
    age, _dash, period = value.partition("-")
    months_ahead = 1 if period == "next" else 0
    first_day = shift_month(context.day, months_ahead)
    has_right_year = EVERYBODY if age == "any" else Q(birth_year=first_day.year - int(age))
    if period == "year":
        return ConditionMatch(yes=has_right_year, unknown=_NO_YEAR)

    has_right_month = Q(birth_date__month=first_day.month)
    return ConditionMatch(yes=has_right_year & has_right_month, unknown=_NO_YEAR | (_NO_DAY & has_right_year))


def _describe_birthday_filter(value: str, _context: FactContext) -> str:
    if not (match := _AGE_AND_PERIOD.fullmatch(value)):
        return ""

    age, period = match.groups()
    if age == "any":
        return {"month": _("本月过生日"), "next": _("下月过生日")}.get(period, "")
    templates = {"month": _("本月满 %(n)s 岁"), "next": _("下月满 %(n)s 岁"), "year": _("今年满 %(n)s 岁")}
    return templates[period] % {"n": age}


def _load_birthdays(context: FactContext) -> dict[int, Value]:
    return {
        person.pk: f"{person.birth_date.month}月{person.birth_date.day}日"
        for person in context.people
        if person.birth_date
    }


# `headings` are what forms call a fact, and `on_walls` masks its value on a list that is posted in public. `of_anybody`
# says that a form may ask for it about somebody other than the resident, and `verbatim` that a form gets it as it is.
FACTS = (
    build_detail_fact(
        "birth_date", gettext_lazy("出生日期"), vocabulary.BIRTH_DATE, erasable=False, on_walls=masks.mask_to_year
    ),
    Fact(
        key="birth_year",
        label=gettext_lazy("出生年份"),
        type=FactType.NUMBER,
        headings=vocabulary.BIRTH_YEAR,
        load=lambda context: {person.pk: person.birth_year for person in context.people},
        criterion=build_range_criterion("birth_year"),
        read=parsing.parse_birth_year,
        on_walls=masks.show_value,
        of_anybody=True,
    ),
    Fact(
        key="age",
        label=gettext_lazy("年龄"),
        type=FactType.NUMBER,
        headings=("年龄", "周岁", "实足年龄", "实际年龄", "岁数", "现年"),
        load=lambda context: {person.pk: _compute_age_if_certain(person, context.day) for person in context.people},
        criterion=Criterion(
            match=_build_age_filter,
            describe=_describe_age_range,
            offered=(*BANDS, "90..", UNKNOWN),
            join=_merge_age_ranges,
        ),
        read=lambda text: parsing.parse_int(text.removesuffix("岁").removesuffix("周")),
        on_walls=masks.show_value,
        of_anybody=True,
    ),
    Fact(
        key="birthday",
        label=gettext_lazy("生日"),
        type=FactType.TEXT,
        headings=("出生月日",),
        load=_load_birthdays,
        criterion=Criterion(
            match=_build_birthday_filter,
            describe=_describe_birthday_filter,
            offered=(
                *(f"{age}-{period}" for age in (80, 90, 100, 60) for period in ("month", "next", "year")),
                *("any-month", "any-next"),
            ),
        ),
        on_walls=masks.hide_text,
        verbatim=True,
    ),
)
