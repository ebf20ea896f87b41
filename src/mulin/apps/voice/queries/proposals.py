"""The category and title that the form for accepting a report proposes; the worker sees both before they count."""

from __future__ import annotations

from collections.abc import Sequence

from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.categories import CategorySuggestion, get_category_name, get_current_category_names
from mulin.apps.voice.queries.speaker_input import get_public_place_name
from mulin.apps.voice.queries.urgency import propose_urgent_category
from mulin.apps.voice.rules import titles

# With a building, a title of these would point at somebody who is ill, poor, in a quarrel or a victim.
PERSONAL_CATEGORIES = frozenset({"care", "health", "noise", "safety", "papers", "resettlement", "school"})
MAX_TITLED_REPORT = 200  # characters; a letter names too many things for listed words to say what it is about


def propose_category(voice: Voice, suggested: Sequence[CategorySuggestion]) -> tuple[str, str]:
    """Return the category to preselect, or "", and a note if it comes from elsewhere than the suggestions."""
    current_categories = get_current_category_names()
    urgent_category = propose_urgent_category(voice)
    if urgent_category in current_categories:
        return urgent_category, _("已按紧急情况的类型选择，请核对。")

    came_by_open311 = hasattr(voice, "posted")
    given_category = voice.posted.service_code if came_by_open311 else voice.category
    if given_category in current_categories:
        return given_category, _("该类别由热线提供，请核对。")

    if suggested:
        best = suggested[0]
        if best.sure or best.words:  # it leads clearly, or some words of the report speak for it
            return best.code, ""
    return "", ""


def _is_mere_guess(category: str, suggested: Sequence[CategorySuggestion]) -> bool:
    """Return whether only single characters speak for a category, as 手 of 动手 does for that of 扶手."""
    if not suggested:
        return False
    best = suggested[0]
    if best.code != category or best.sure:
        return False
    return all(len(word) == 1 for word in best.words)


def propose_title(voice: Voice, category: str, suggested: Sequence[CategorySuggestion]) -> str:
    """Return a public title from the place, listed words and the category, in Chinese; "" if nothing is known."""
    # There is no text to take a title from if the voice is only an audio recording, or if its words were erased.
    has_no_text = voice.only_aloud or voice.words.shredded_at
    if has_no_text or len(voice.words.text) > MAX_TITLED_REPORT:
        return ""

    with translation.override("zh-hans"):
        problem = titles.name_problem(voice.words.text)
        has_specific_category = category not in {"", "other"}
        if not problem and has_specific_category and not _is_mere_guess(category, suggested):
            problem = f"{get_category_name(category)}问题"
        if not problem:
            return problem

        place_could_identify_somebody = voice.confidential or category in PERSONAL_CATEGORIES
        if place_could_identify_somebody:
            return problem

        place = get_public_place_name(voice) or titles.find_named_building(f"{voice.where} {voice.words.text}")
        return place.replace(" ", "") + problem
