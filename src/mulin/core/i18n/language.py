"""Date formats in the visitor's language, and English translations of names stored in Chinese."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable
from datetime import date, datetime, time, timedelta
from typing import Any

from django.core.cache import cache
from django.db import transaction
from django.db.models import QuerySet
from django.utils import dateformat, timezone
from django.utils.translation import get_language

from mulin.core.dates import UNKNOWN, YEAR, get_precision, to_local_time
from mulin.core.db import shared_cache

NAME_CACHE_SECONDS = 60
LAST_SECOND = time(23, 59, 59)


def is_english_active() -> bool:
    """Return whether the active language is English rather than Chinese."""
    return (get_language() or "").startswith("en")


def _format_rough_date(day: date, precision: str) -> str:
    is_english = is_english_active()
    if precision == UNKNOWN:
        return "Unknown" if is_english else "不详"
    if precision == YEAR:
        return str(day.year) if is_english else f"{day.year}年"
    return dateformat.format(day, "M Y") if is_english else f"{day.year}年{day.month}月"


def format_short_date(day: date, seen_from: date | None = None) -> str:
    """Format a date like 11月24日, with the year if it differs from that of `seen_from` (default: today)."""
    if precision := get_precision(day):
        return _format_rough_date(day, precision)

    reference_day = seen_from or to_local_time(timezone.now())
    is_same_year = day.year == reference_day.year
    if is_english_active():
        return dateformat.format(day, "j M" if is_same_year else "j M Y")
    return f"{day.month}月{day.day}日" if is_same_year else f"{day.year}年{day.month}月{day.day}日"


def format_deadline(end: date | datetime | None) -> str:
    """Format a deadline as its last day, adding the time only if it expires before that day ends."""
    if not isinstance(end, datetime):
        return format_short_date(end) if end else ""

    local_end = to_local_time(end)
    # A deadline at midnight leaves no time on that day, so the day before is its last.
    if local_end.time() == time.min:
        return format_short_date(local_end.date() - timedelta(days=1))
    if local_end.time() >= LAST_SECOND:
        return format_short_date(local_end.date())

    return f"{format_short_date(local_end.date())} {local_end:%H:%M}"


def choose_localized_name(name: str, english: str) -> str:
    """Return the English name if English is active and there is one, otherwise the Chinese name."""
    return english if is_english_active() and english else name


class NameTranslator:
    """A cached Chinese-to-English translator for rows' names that were copied into entries or other columns.

    A name stays as written if it has no English, or if two rows of that name differ in English.
    """

    def __init__(self, key: str, rows: Callable[[], QuerySet[Any, Any]]) -> None:
        self.key = key
        self.rows = rows

    def translate_name(self, name: str) -> str:
        """Return a name in the active language; English names are loaded together at most once a minute."""
        if not is_english_active():
            return name

        translations: dict[str, str] | None = cache.get(self.key)
        if translations is None:
            english_by_chinese = defaultdict(set)
            for chinese, english in self.rows().exclude(name_en="").values_list("name", "name_en"):
                english_by_chinese[chinese].add(english)
            translations = {
                chinese: english_names.pop()
                for chinese, english_names in english_by_chinese.items()
                if len(english_names) == 1
            }
            cache.set(self.key, translations, NAME_CACHE_SECONDS)

        return translations.get(name, name)

    def invalidate_cache(self) -> None:
        """Drop the cached translations when the transaction commits."""
        transaction.on_commit(lambda: shared_cache.drop_cached_value(self.key))
