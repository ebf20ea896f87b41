"""Default response classes, categories and rate rule of a new installation; staff edit them later as dated data."""

from __future__ import annotations

from datetime import date
from typing import Any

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
CLASSES = [  # code, names, hours, days, days of pause, and so many hours late for community, office, leaders
    ("danger", "有危险，2 小时", "Danger: 2 hours", 2, 0, 3, (0, 2, 24)),
    ("utility", "水电气热，24 小时", "Water, power and gas: 24 hours", 24, 0, 7, (0, 24, 72)),
    ("ordinary", "一般的事，7 天", "Ordinary: 7 days", 0, 7, 60, (24, 72, 168)),
    ("complex", "复杂的事，15 天", "Complex: 15 days", 0, 15, 180, (24, 120, 336)),
]


def create_voice_defaults(*, using: str, **_: Any) -> None:
    """Create the default response classes, rate rule and categories where none exist; runs after migrations."""
    _create_default_deadline_rules(using)
    _create_default_categories(using)


def _create_default_categories(using: str) -> None:
    from mulin.apps.voice.models import Category

    if Category.objects.using(using).exists():
        return
    Category.objects.using(using).bulk_create(
        Category(**category._asdict(), starts_on=date(2000, 1, 1), order=order)
        for order, category in enumerate(DEFAULT_CATEGORIES)
    )


def _create_default_deadline_rules(using: str) -> None:
    from mulin.apps.voice.models import RateRule, ResponseClass

    if not RateRule.objects.using(using).exists():
        RateRule.objects.using(using).create(least=DEFAULT_MINIMUM_SAMPLE, source=LOCAL, starts_on=date(2000, 1, 1))

    if ResponseClass.objects.using(using).exists():
        return
    ResponseClass.objects.using(using).bulk_create(
        ResponseClass(
            code=code,
            name=name,
            name_en=name_en,
            hours=hours,
            days=days,
            pause_days=pause,
            promise_days=PROMISE_DAYS[code],
            tell_community=community,
            tell_office=office,
            tell_leaders=leaders,
            source=SOURCE,
            starts_on=date(2000, 1, 1),
            order=order,
        )
        for order, (code, name, name_en, hours, days, pause, (community, office, leaders)) in enumerate(CLASSES)
    )
