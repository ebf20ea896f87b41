"""The current matter categories, and the three that the classifier suggests for a text."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from threading import Lock
from typing import NamedTuple

from django.core.cache import cache
from django.db.models import Q
from django.utils import timezone

from mulin.apps.voice.models import Category, Learnt
from mulin.core.dates import to_local_date
from mulin.core.i18n.language import choose_localized_name
from mulin.engines.text import Model, categorise

KEY = "mulin.categories"
IN_USE = "mulin.categories.in-use"


def list_categories_on_date(day: date) -> list[Category]:
    """Return the categories in force on a day, in order: the latest row of each code, unless it has ended."""
    rows: dict[str, Category] = {}
    for row in Category.objects.filter(starts_on__lte=day).order_by("code", "starts_on"):
        rows[row.code] = row
    holding = [row for row in rows.values() if row.ends_on is None or row.ends_on >= day]
    return sorted(holding, key=lambda row: (row.order, row.code))


class CategoryInfo(NamedTuple):
    """A category's names and keywords, and whether it may still be chosen."""

    code: str
    name: str
    name_en: str
    words: str
    now: bool

    @property
    def title(self) -> str:
        """Return the category's name in the active language."""
        return choose_localized_name(self.name, self.name_en)


def get_all_categories() -> dict[str, CategoryInfo]:
    """Return every current and former category by code, current ones first in form order; cached for a minute."""
    rows: dict[str, CategoryInfo] | None = cache.get(KEY)
    if rows is None:
        today = list_categories_on_date(to_local_date(timezone.now()))
        codes = {row.code for row in today}
        gone = {row.code: row for row in Category.objects.filter(~Q(code__in=codes)).order_by("starts_on")}
        every = (*today, *gone.values())
        rows = {row.code: CategoryInfo(row.code, row.name, row.name_en, row.words, row.code in codes) for row in every}
        cache.set(KEY, rows, 60)
    return rows


def get_current_category_names() -> dict[str, str]:
    """Return the names of today's categories by code, in form order."""
    return {row.code: row.title for row in get_all_categories().values() if row.now}


def get_category_name(code: str) -> str:
    """Return the name for a category code, even one that is no longer in use."""
    row = get_all_categories().get(code)
    return row.title if row else code


def match_hotline_category(text: str) -> str:
    """Return the code for a hotline's category name, matched by name or else keywords; "" unless just one fits."""
    rows = [row for row in get_all_categories().values() if row.now]
    typed = "".join(text.split()).lower()
    if len(typed) < 2:
        return ""
    for fitting in (
        [row for row in rows if typed in {row.name, row.code, "".join(row.name_en.split()).lower()}],
        [row for row in rows if typed in row.name or row.name in typed],
        [row for row in rows if any(len(word) > 1 and word in typed for word in row.words.split())],
    ):
        if fitting:
            return fitting[0].code if len(fitting) == 1 and fitting[0].code != "other" else ""
    return ""


@dataclass(frozen=True)
class CategorySuggestion:
    """A suggested category, the words that decided it, and whether it leads by the published margin."""

    code: str
    name: str
    words: tuple[str, ...]
    sure: bool


def _get_active_classifier_key() -> tuple[str, int]:
    """Return the hash and primary key of the active classifier version; cached for a minute."""
    found: tuple[str, int] | None = cache.get(IN_USE)
    if found is None:
        found = Learnt.objects.filter(in_use=True).values_list("sha256", "pk").first() or ("", 0)
        cache.set(IN_USE, found, 60)
    return found


class _ClassifierCache:
    """The active category classifier, loaded once per process and again when another version is activated."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._known: tuple[str, Model] | None = None

    def get_classifier(self) -> Model | None:
        """Return the trained classifier, else one built from category keywords; None if there are no categories."""
        sha, key = _get_active_classifier_key()
        with self._lock:
            if sha and (self._known is None or self._known[0] != sha):
                data = Learnt.objects.filter(pk=key, forgotten_at=None).values_list("data", flat=True).first()
                if data:
                    self._known = sha, Model.from_bytes(bytes(data))
            if self._known is not None and self._known[0] == sha:
                return self._known[1]
        words = build_category_keywords(list_categories_on_date(to_local_date(timezone.now())))
        if not any(words.values()):
            return None
        mark = repr(sorted(words.items()))
        with self._lock:
            if self._known is None or self._known[0] != mark:
                self._known = mark, Model.from_taxonomy(words)
            return self._known[1]


_reader = _ClassifierCache()


def build_category_keywords(rows: Sequence[Category]) -> dict[str, list[str]]:
    """Return each category's keywords for training; a category without keywords uses its name."""
    return {row.code: row.words.split() or [row.name] for row in rows}


def suggest_categories(text: str) -> list[CategorySuggestion]:
    """Return the three most likely categories for a text, best first; nothing is ever filed automatically."""
    model = _reader.get_classifier() if text.strip() else None
    if model is None:
        return []
    called = get_current_category_names()
    ranking = categorise(model, text, most=len(model.labels))
    best = [one for one in ranking.suggestions if one.label in called][:3]
    return [
        CategorySuggestion(
            one.label,
            called[one.label],
            tuple(term.words for term in one.evidence[:4]),
            ranking.sure and at == 0 and one is ranking.suggestions[0],
        )
        for at, one in enumerate(best)
    ]
