"""What the journal cannot know about an earlier day, as sentences for staff."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date, timedelta
from functools import reduce
from operator import or_

from django.db.models import Min, Q
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date, to_optional_local_date
from mulin.core.people.models import Edit, Person
from mulin.core.people.past import erased_lives
from mulin.core.people.rules.population import Term
from mulin.core.places.queries import list_communities
from mulin.core.records import retention

_RETENTION_CATEGORIES = ("people.former_values", "people.left")


def find_first_day_of_roll(within: Q) -> date | None:
    """Return the day on which the first of the residents who meet a `Q` was registered."""
    return to_optional_local_date(Person.objects.filter(within).aggregate(first=Min("added_at"))["first"])


def list_journal_limits(day: date, today: date) -> list[str]:
    """Return a sentence for each reason why changes after the end of a day may be missing."""
    sentences = []
    upgraded_at = Edit.objects.filter(source=Edit.Source.UPGRADE).values_list("at", flat=True).first()
    if upgraded_at and day < to_local_date(upgraded_at):
        sentence = _("系统自 %(day)s 起记录出生、迁入和搬家。此前的这些变动无法得知，住址按当天的档案计算。")
        sentences.append(sentence % {"day": to_local_date(upgraded_at)})

    periods = retention.list_retention_periods(on=today)
    kept_days = min(period.days for period in periods if period.kept.name in _RETENTION_CATEGORIES)
    if (today - day).days > kept_days:
        sentence = _("%(day)s 以前的变动记录和已迁出居民的档案已过保存期限，人数可能不全。")
        sentences.append(sentence % {"day": today - timedelta(days=kept_days)})
    return sentences


def _list_limits_before_roll(day: date, is_in_area: Callable[[str], bool]) -> list[str]:
    """Return a sentence if some communities' roll was begun only after a day."""
    paths = [community.path for community in list_communities(ended=True) if is_in_area(community.path)]
    first_day = find_first_day_of_roll(reduce(or_, (Q(place_path__below=path) for path in paths), Q(pk=None)))
    if first_day is None or first_day <= day:
        return []

    sentence = _("居民档案自 %(first)s 起登记，%(day)s 的实际情况无法得知。以下按后来登记的档案推算，请核实后再用。")
    return [sentence % {"first": first_day, "day": day}]


def list_limits_of_past_roll(day: date, today: date, is_in_area: Callable[[str], bool]) -> list[str]:
    """Return sentences that say what the roll of an earlier day cannot know, in the communities that pass a test."""
    sentences = [
        *_list_limits_before_roll(day, is_in_area),
        _("电话、户号和网格为现在的情况；房屋使用和房东按已有的变动记录推算。"),
        *list_journal_limits(day, today),
    ]

    erased = erased_lives.count_erased_terms(erased_lives.load_erased_changes(), day, day, is_in_area)
    if erased[Term.CLOSING] > 0:
        sentences.append(_("当时在住的居民中有 %(n)s 人的档案已删除，未计入。") % {"n": erased[Term.CLOSING]})

    last_days = erased_lives.load_days_of_expired_tags()
    if any(is_in_area(path) and day <= last_day for path, last_day in last_days.items()):
        sentences.append(_("当时的部分标签已过保存期限，已被删除。"))
    return sentences
