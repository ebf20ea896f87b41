"""The visitor's language, and English translations of names stored in Chinese."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable
from typing import Any

from django.core.cache import cache
from django.db import transaction
from django.db.models import QuerySet
from django.utils.translation import get_language

from mulin.core.db import shared_cache

NAME_CACHE_SECONDS = 60


def is_english_active() -> bool:
    """Return whether the active language is English rather than Chinese."""
    return (get_language() or "").startswith("en")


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
