"""Resident facts derived from the birth date; a birth year alone leaves two possible ages."""

from __future__ import annotations

import re
from datetime import date

from django.db.models import Q
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import parsing
from mulin.core.dates import shift_month
from mulin.core.people.ages import build_min_age_filter, build_under_age_filter, compute_age, has_reached_age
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
from mulin.core.spreadsheet import vocabulary

OLDEST = 200
BANDS = {"0": (0, 17), "18": (18, 59), "60": (60, 69), "70": (70, 79), "80": (80, None)}
_TURNING = re.compile(r"(any|[1-9][0-9]?|1[0-9]{2})-(month|next|year)")
_NO_YEAR = Q(birth_date=None, birth_year=None)
_NO_DAY = Q(birth_date=None)


def _compute_age_if_certain(person: Person, day: date) -> int | None:
    age = compute_age(person, day)
    return age if age is not None and age >= 0 and has_reached_age(person, age, day) else None


def _build_age_filter(value: str, reading: FactContext) -> ConditionMatch:
    if value == UNKNOWN:
        return ConditionMatch(_NO_YEAR)
    day = reading.day
    (low, high) = BANDS.get(value) or parse_number_range(value) or (None, None)
    if high is not None and high < (low or 0):
        return ConditionMatch(NOBODY)
    low = min(low or 0, OLDEST)
    above = OLDEST if high is None else min(high + 1, OLDEST)
    inside = (build_min_age_filter(low, day) if low else Q()) & build_under_age_filter(above, day)
    if value in BANDS and reading.named_day is None:  # the list's bands go by the age it shows: that reached this year
        return ConditionMatch(
            inside | Q(birth_date=None, birth_year__range=(day.year - above + 1, day.year - low)), _NO_YEAR
        )
    return ConditionMatch(inside, _NO_YEAR | Q(birth_date=None, birth_year__range=(day.year - above, day.year - low)))


def _merge_age_ranges(values: list[str], reading: FactContext) -> list[str]:
    """Merge adjacent age ranges: a person aged 79 or 80 is certain only in 70..79 and 80.. taken together."""
    kept = [one for one in values if one == UNKNOWN or (one in BANDS and reading.named_day is None)]
    spans = [span for one in values if one not in kept and (span := BANDS.get(one) or parse_number_range(one))]
    joined: list[list[int]] = []
    for low, high in sorted((low or 0, OLDEST if high is None else high) for low, high in spans):
        if joined and low <= joined[-1][1] + 1:
            joined[-1][1] = max(high, joined[-1][1])
        else:
            joined.append([low, high])
    return [*kept, *(f"{low}..{high}" for low, high in joined)]


def _describe_age_range(value: str, _reading: FactContext) -> str:
    if not (span := BANDS.get(value) or parse_number_range(value)):
        return _("不详") if value == UNKNOWN else ""
    low, high = span
    if high is None:
        return _("%(n)s 岁及以上") % {"n": low}
    if low == high:
        return _("%(n)s 岁") % {"n": low}
    return _("%(low)s 至 %(high)s 岁") % {"low": low, "high": high} if low else _("%(n)s 岁以下") % {"n": high + 1}


def _build_birthday_filter(value: str, reading: FactContext) -> ConditionMatch:
    age, _dash, period = value.partition("-")
    first_day = shift_month(reading.day, 1 if period == "next" else 0)
    born = EVERYBODY if age == "any" else Q(birth_year=first_day.year - int(age))
    if period == "year":
        return ConditionMatch(born, _NO_YEAR)
    return ConditionMatch(born & Q(birth_date__month=first_day.month), _NO_YEAR | (_NO_DAY & born))


def _describe_birthday_filter(value: str, _reading: FactContext) -> str:
    if not (found := _TURNING.fullmatch(value)):
        return ""
    if found[1] == "any":
        return {"month": _("本月过生日"), "next": _("下月过生日")}.get(found[2], "")
    words = {"month": _("本月满 %(n)s 岁"), "next": _("下月满 %(n)s 岁"), "year": _("今年满 %(n)s 岁")}
    return words[found[2]] % {"n": found[1]}


def _load_birthdays(reading: FactContext) -> dict[int, Value]:
    return {one.pk: f"{one.birth_date.month}月{one.birth_date.day}日" for one in reading.people if one.birth_date}


FACTS = (
    build_detail_fact(
        "birth_date", gettext_lazy("出生日期"), vocabulary.BIRTH_DATE, erasable=False, on_walls=masks.mask_to_year
    ),
    Fact(
        "birth_year",
        gettext_lazy("出生年份"),
        FactType.NUMBER,
        vocabulary.BIRTH_YEAR,
        lambda reading: {one.pk: one.birth_year for one in reading.people},
        build_range_criterion("birth_year"),
        read=parsing.parse_birth_year,
        on_walls=masks.show_value,
        of_anybody=True,
    ),
    Fact(
        "age",
        gettext_lazy("年龄"),
        FactType.NUMBER,
        ("年龄", "周岁", "实足年龄", "实际年龄", "岁数", "现年"),
        lambda reading: {one.pk: _compute_age_if_certain(one, reading.day) for one in reading.people},
        Criterion(_build_age_filter, _describe_age_range, (*BANDS, "90..", UNKNOWN), _merge_age_ranges),
        read=lambda text: parsing.parse_int(text.removesuffix("岁").removesuffix("周")),
        on_walls=masks.show_value,
        of_anybody=True,
    ),
    Fact(
        "birthday",
        gettext_lazy("生日"),
        FactType.TEXT,
        ("出生月日",),
        _load_birthdays,
        Criterion(
            _build_birthday_filter,
            _describe_birthday_filter,
            (
                *(f"{age}-{period}" for age in (80, 90, 100, 60) for period in ("month", "next", "year")),
                *("any-month", "any-next"),
            ),
        ),
        on_walls=masks.hide_text,
        verbatim=True,
    ),
)
