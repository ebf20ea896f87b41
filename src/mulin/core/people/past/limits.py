"""What the journal cannot know about an earlier day, as sentences for staff."""

from __future__ import annotations

from datetime import date, timedelta

from django.db.models import Min, Q
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date, to_optional_local_date
from mulin.core.people.models import Edit, Person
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
