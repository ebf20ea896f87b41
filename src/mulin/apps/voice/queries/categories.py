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
ACTIVE_CLASSIFIER_CACHE_KEY = "mulin.categories.in-use"
_CACHE_SECONDS = 60
_MAX_SUGGESTIONS = 3
_MAX_EVIDENCE_TERMS = 4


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
    now: bool  # in force today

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
                category.code, category.name, category.name_en, category.words, now=category.code in current_codes
            )
            for category in categories
        }
        cache.set(KEY, by_code, _CACHE_SECONDS)
    return by_code


def get_current_category_names() -> dict[str, str]:
    """Return the names of today's categories by code, in form order."""
    return {category.code: category.title for category in get_all_categories().values() if category.now}


def get_category_name(code: str) -> str:
    """Return the name for a category code, even one that is no longer in use."""
    category = get_all_categories().get(code)
    return category.title if category else code


def _squeeze_text(text: str) -> str:
    """Return a text in lower case and without whitespace."""
    return "".join(text.split()).lower()


def _has_keyword_in(category: CategoryInfo, text: str) -> bool:
    return any(len(word) > 1 and word in text for word in category.words.split())


def match_hotline_category(text: str) -> str:
    """Return the code for a hotline's category name, matched by name or else keywords; "" unless just one fits."""
    current = [category for category in get_all_categories().values() if category.now]
    typed = _squeeze_text(text)
    if len(typed) < 2:
        return ""

    fitting = [
        category for category in current if typed in {category.name, category.code, _squeeze_text(category.name_en)}
    ]
    if not fitting:
        fitting = [category for category in current if typed in category.name or category.name in typed]
    if not fitting:
        fitting = [category for category in current if _has_keyword_in(category, typed)]

    if len(fitting) != 1 or fitting[0].code == "other":
        return ""
    return fitting[0].code


@dataclass(frozen=True)
class CategorySuggestion:
    """A suggested category, the words that decided it, and whether it leads by the published margin."""

    code: str
    name: str
    words: tuple[str, ...]
    sure: bool


def _get_active_classifier_key() -> tuple[str, int]:
    """Return the hash and primary key of the active classifier version, or ("", 0) if none; cached for a minute."""
    active: tuple[str, int] | None = cache.get(ACTIVE_CLASSIFIER_CACHE_KEY)
    if active is None:
        active = Learnt.objects.filter(in_use=True).values_list("sha256", "pk").first() or ("", 0)
        cache.set(ACTIVE_CLASSIFIER_CACHE_KEY, active, _CACHE_SECONDS)
    return active


class _LoadedClassifier(NamedTuple):
    fingerprint: str  # the hash of a trained version, or the keywords that the model was built from
    model: Model


class _ClassifierCache:
    """The category classifier that this process has in memory.

    Only one model is kept: the trained version that is in use, or else a fallback built from the categories'
    keywords. It is replaced when its fingerprint is no longer the one wanted.
    """

    def __init__(self) -> None:
        self._lock = Lock()
        self._loaded: _LoadedClassifier | None = None

    def _find_loaded_model(self, fingerprint: str) -> Model | None:
        if self._loaded is None or self._loaded.fingerprint != fingerprint:
            return None
        return self._loaded.model

    def _load_trained_model(self) -> Model | None:
        """Return the trained version that is in use; None if there is none, or if its data has been deleted."""
        sha, pk = _get_active_classifier_key()
        if not sha:
            return None

        with self._lock:
            if self._find_loaded_model(sha) is None:
                data = Learnt.objects.filter(pk=pk, forgotten_at=None).values_list("data", flat=True).first()
                if data:
                    self._loaded = _LoadedClassifier(sha, Model.from_bytes(bytes(data)))
            return self._find_loaded_model(sha)

    def _load_keyword_model(self) -> Model | None:
        """Return a model built from the keywords of today's categories; None if there are no categories."""
        keywords = build_category_keywords(list_categories_on_date(to_local_date(timezone.now())))
        if not any(keywords.values()):
            return None

        fingerprint = repr(sorted(keywords.items()))
        with self._lock:
            if self._loaded is None or self._loaded.fingerprint != fingerprint:
                self._loaded = _LoadedClassifier(fingerprint, Model.from_taxonomy(keywords))
            return self._loaded.model

    def get_classifier(self) -> Model | None:
        """Return the trained classifier, else one built from category keywords; None if there are no categories."""
        trained_model = self._load_trained_model()
        if trained_model is not None:
            return trained_model
        return self._load_keyword_model()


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
    current = [suggestion for suggestion in ranking.suggestions if suggestion.label in names]
    return [
        CategorySuggestion(
            code=suggestion.label,
            name=names[suggestion.label],
            words=tuple(term.words for term in suggestion.evidence[:_MAX_EVIDENCE_TERMS]),
            # Only the classifier's own first choice can be sure, not one that moved up past a former category.
            sure=ranking.sure and suggestion is ranking.suggestions[0],
        )
        for suggestion in current[:_MAX_SUGGESTIONS]
    ]
