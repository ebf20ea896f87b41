"""The response classes, categories, kinds and rate rule of a new installation; the office edits them later."""

from __future__ import annotations

import tomllib
from datetime import date
from pathlib import Path
from typing import Any, NamedTuple

from django.utils.translation import gettext_noop

from mulin.apps.voice.rules.categories import DEFAULT_CATEGORIES

DEFAULT_MINIMUM_SAMPLE = 10  # so many judged rounds make a share worth showing
SOURCE = gettext_noop("参照各地接诉即办的通行做法（非法规条文），本地可改")
LOCAL = gettext_noop("本地规定")
# How many days ahead a unit may commit to without approval.
PROMISE_DAYS = {
    "danger": 7,
    "utility": 15,
    "ordinary": 60,
    "complex": 180,
}
_STARTS_ON = date(2000, 1, 1)  # of every default: before any record


class _DefaultClass(NamedTuple):
    """A response class; `tell_hours` are the hours late at which the community, office and leaders are told."""

    code: str
    name: str
    name_en: str
    hours: int
    days: int
    pause_days: int
    tell_hours: tuple[int, int, int]


CLASSES = [
    _DefaultClass("danger", "有危险，2 小时", "Danger: 2 hours", hours=2, days=0, pause_days=3, tell_hours=(0, 2, 24)),
    _DefaultClass(
        "utility",
        "水电气热，24 小时",
        "Water, power and gas: 24 hours",
        hours=24,
        days=0,
        pause_days=7,
        tell_hours=(0, 24, 72),
    ),
    _DefaultClass(
        "ordinary", "一般的事，7 天", "Ordinary: 7 days", hours=0, days=7, pause_days=60, tell_hours=(24, 72, 168)
    ),
    _DefaultClass(
        "complex", "复杂的事，15 天", "Complex: 15 days", hours=0, days=15, pause_days=180, tell_hours=(24, 120, 336)
    ),
]


def create_voice_defaults(*, using: str, **_: Any) -> None:
    """Create the default response classes, rate rule, categories and kinds where none exist; runs after migrations."""
    _create_default_deadline_rules(using)
    _create_default_categories(using)
    _create_default_kinds(using)


def _create_default_categories(using: str) -> None:
    from mulin.apps.voice.models import Category

    if Category.objects.using(using).exists():
        return
    Category.objects.using(using).bulk_create(
        Category(**category._asdict(), starts_on=_STARTS_ON, order=order)
        for order, category in enumerate(DEFAULT_CATEGORIES)
    )


def _create_default_kinds(using: str) -> None:
    from mulin.apps.voice.models import ProblemKind

    if ProblemKind.objects.using(using).exists():
        return

    defaults = tomllib.loads(Path(__file__).with_name("default_kinds.toml").read_text(encoding="utf-8"))
    ProblemKind.objects.using(using).bulk_create(
        ProblemKind(
            code=code,
            category=default["category"],
            name=default["name"],
            name_en=default["name_en"],
            words=" ".join(default["words"].split()),
            is_private=default.get("private", False),
        )
        for code, default in defaults.items()
    )


def _create_default_deadline_rules(using: str) -> None:
    from mulin.apps.voice.models import RateRule, ResponseClass

    if not RateRule.objects.using(using).exists():
        RateRule.objects.using(using).create(least=DEFAULT_MINIMUM_SAMPLE, source=LOCAL, starts_on=_STARTS_ON)

    if ResponseClass.objects.using(using).exists():
        return

    response_classes = []
    for order, default in enumerate(CLASSES):
        tell_community, tell_office, tell_leaders = default.tell_hours
        response_class = ResponseClass(
            code=default.code,
            name=default.name,
            name_en=default.name_en,
            hours=default.hours,
            days=default.days,
            pause_days=default.pause_days,
            promise_days=PROMISE_DAYS[default.code],
            tell_community=tell_community,
            tell_office=tell_office,
            tell_leaders=tell_leaders,
            source=SOURCE,
            starts_on=_STARTS_ON,
            order=order,
        )
        response_classes.append(response_class)
    ResponseClass.objects.using(using).bulk_create(response_classes)
