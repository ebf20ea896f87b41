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
    latest: dict[str, Category] = {}
    for category in Category.objects.filter(starts_on__lte=day).order_by("code", "starts_on"):
        latest[category.code] = category
    in_force = [category for category in latest.values() if category.ends_on is None or category.ends_on >= day]
    return sorted(in_force, key=lambda category: (category.order, category.code))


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
    by_code: dict[str, CategoryInfo] | None = cache.get(KEY)
    if by_code is None:
        current = list_categories_on_date(to_local_date(timezone.now()))
        current_codes = {category.code for category in current}
        former = {
            category.code: category
            for category in Category.objects.filter(~Q(code__in=current_codes)).order_by("starts_on")
        }
        categories = (*current, *former.values())
        by_code = {
            category.code: CategoryInfo(
                category.code, category.name, category.name_en, category.words, category.code in current_codes
            )
            for category in categories
        }
        cache.set(KEY, by_code, 60)
    return by_code


def get_current_category_names() -> dict[str, str]:
    """Return the names of today's categories by code, in form order."""
    return {category.code: category.title for category in get_all_categories().values() if category.now}


def get_category_name(code: str) -> str:
    """Return the name for a category code, even one that is no longer in use."""
    category = get_all_categories().get(code)
    return category.title if category else code


def match_hotline_category(text: str) -> str:
    """Return the code for a hotline's category name, matched by name or else keywords; "" unless just one fits."""
    current = [category for category in get_all_categories().values() if category.now]
    typed = "".join(text.split()).lower()
    if len(typed) < 2:
        return ""

    for fitting in (
        [
            category
            for category in current
            if typed in {category.name, category.code, "".join(category.name_en.split()).lower()}
        ],
        [category for category in current if typed in category.name or category.name in typed],
        [category for category in current if any(len(word) > 1 and word in typed for word in category.words.split())],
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
    active: tuple[str, int] | None = cache.get(IN_USE)
    if active is None:
        active = Learnt.objects.filter(in_use=True).values_list("sha256", "pk").first() or ("", 0)
        cache.set(IN_USE, active, 60)
    return active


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

        keywords = build_category_keywords(list_categories_on_date(to_local_date(timezone.now())))
        if not any(keywords.values()):
            return None

        fingerprint = repr(sorted(keywords.items()))
        with self._lock:
            if self._known is None or self._known[0] != fingerprint:
                self._known = fingerprint, Model.from_taxonomy(keywords)
            return self._known[1]


_reader = _ClassifierCache()


def build_category_keywords(rows: Sequence[Category]) -> dict[str, list[str]]:
    """Return each category's keywords for training; a category without keywords uses its name."""
    return {category.code: category.words.split() or [category.name] for category in rows}


def suggest_categories(text: str) -> list[CategorySuggestion]:
    """Return the three most likely categories for a text, best first; nothing is ever filed automatically."""
    model = _reader.get_classifier() if text.strip() else None
    if model is None:
        return []

    names = get_current_category_names()
    ranking = categorise(model, text, most=len(model.labels))
    best = [suggestion for suggestion in ranking.suggestions if suggestion.label in names][:3]
    return [
        CategorySuggestion(
            suggestion.label,
            names[suggestion.label],
            tuple(term.words for term in suggestion.evidence[:4]),
            ranking.sure and position == 0 and suggestion is ranking.suggestions[0],
        )
        for position, suggestion in enumerate(best)
    ]
