"""What the form for accepting a report proposes: category, place, title and the text for the unit.

The worker sees all of it before it counts. Title and text come from the report's own words, without personal details.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from enum import StrEnum
from typing import NamedTuple

from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Voice, VoiceKind
from mulin.apps.voice.queries.categories import CategorySuggestion, get_category_name, get_current_category_names
from mulin.apps.voice.queries.conflicts_of_interest import map_voices_to_people
from mulin.apps.voice.queries.location import load_community_places
from mulin.apps.voice.queries.report_place import PlaceMention, find_place_mention, remove_building_mentions
from mulin.apps.voice.queries.speaker_input import get_public_place_name
from mulin.apps.voice.queries.unit_reading import SpokenText, clean_texts_for_unit, list_speaker_names
from mulin.apps.voice.queries.urgency import propose_urgent_category
from mulin.apps.voice.rules.text_cleaning import is_media_placeholder
from mulin.apps.voice.rules.titles import find_problem_clause, is_letter
from mulin.core.access.queries import list_employing_units
from mulin.core.danger.words import Danger
from mulin.core.groups.models import Group
from mulin.core.parsing.personal_details import PersonalDetail
from mulin.core.people.queries.details_in_text import find_personal_details
from mulin.core.places.models import Kind

# With a building, a public text of these would point at somebody who is ill, poor, in a quarrel or a victim.
PERSONAL_CATEGORIES = frozenset({"care", "health", "noise", "safety", "papers", "resettlement", "school"})
# Even without a name and a building, neighbours may recognise somebody's illness or need, so the title is general.
_INTIMATE_CATEGORIES = frozenset({"care", "health"})
_DANGERS_OF_VICTIMS = frozenset({Danger.ATTACK, Danger.SELF_HARM})
# These threaten a whole house, so their place is named whatever the category.
_DANGERS_OF_PLACES = frozenset({Danger.GAS, Danger.FIRE, Danger.ELECTRIC, Danger.FALLING})
_CATEGORY_OF_FIRM_CONDUCT = "property"  # about the property firm itself: its guards, cleaners and fees


class Reservation(StrEnum):
    """Why a report's words are not proposed for the unit and the title."""

    NO_WORDS = "no_words"  # only a recording or a photo, or erased
    PROTECTED = "protected"  # a confidential caller, or a petition
    NOT_TOLD = "not_told"  # the speaker was not told that the unit reads them
    OWN_PEOPLE = "own_people"  # they may be about the unit's own people, or come from one of them
    VICTIM = "victim"  # they tell of violence or self-harm
    DECLINED = "declined"  # the worker chose to do without them

    @property
    def is_final(self) -> bool:
        """Whether the worker cannot overrule it."""
        return self in {Reservation.NO_WORDS, Reservation.PROTECTED}


class ProposedTexts(NamedTuple):
    """The proposed public title and location, and the text for the unit with the details that were taken out of it."""

    title: str = ""
    where: str = ""
    dispatch_text: str = ""
    removed: Sequence[PersonalDetail] = ()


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


def find_report_place(voice: Voice) -> PlaceMention | None:
    """Return the place that a report's location names, or else its words; never that of a confidential caller."""
    if voice.confidential:
        return None
    places = load_community_places(voice.place_path)
    return find_place_mention(voice.where, places) or find_place_mention(voice.shown_words, places)


def _may_concern_own_people(voice: Voice, category: str, unit: Group | None, today: date) -> bool:
    """Return whether a report is about the unit itself, or comes from somebody who works for it."""
    if voice.kind == VoiceKind.PRAISE:
        return False
    if category == _CATEGORY_OF_FIRM_CONDUCT:
        return True
    if unit is None:
        return False
    if unit.name in voice.shown_words:
        return True

    possible_speakers = map_voices_to_people([voice])[voice.pk]
    return bool(possible_speakers) and str(unit.uuid) in list_employing_units(possible_speakers, since=today)


def find_reservation(voice: Voice, *, category: str, unit: Group | None, today: date) -> Reservation | None:
    """Return why a report's words are not proposed if it goes to this unit, or None if they are."""
    if voice.words.shredded_at or is_media_placeholder(voice.shown_words):
        return Reservation.NO_WORDS
    if voice.confidential or hasattr(voice, "petition"):
        return Reservation.PROTECTED
    if not voice.words_for_unit:
        return Reservation.NOT_TOLD
    if {voice.danger, voice.possible_danger} & _DANGERS_OF_VICTIMS:
        return Reservation.VICTIM
    if _may_concern_own_people(voice, category, unit, today):
        return Reservation.OWN_PEOPLE
    return None


def propose_dispatch_text(voice: Voice) -> str:
    """Return a report's words without personal details; the caller has asked `find_reservation`."""
    (text,) = clean_texts_for_unit([SpokenText(voice, voice.shown_words)], keeps_doors=False)
    return text


def _propose_location(voice: Voice, mention: PlaceMention | None, *, quotes_words: bool) -> str:
    """Return a known place's name, and with `quotes_words` the part of it that the speaker names (二单元四楼)."""
    spot = voice.spot
    is_at_door = spot is not None and spot.kind == Kind.DOOR  # its entrance and floor would give the door away
    if mention is None or is_at_door or (spot and mention.path != spot.path):
        return get_public_place_name(voice)
    return mention.name + mention.detail if quotes_words else mention.name


def propose_texts(voice: Voice, mention: PlaceMention | None, *, category: str, uses_words: bool) -> ProposedTexts:
    """Return the texts for accepting a report whose place is `mention`; without `uses_words`, only a place's name."""
    is_personal = category in PERSONAL_CATEGORIES and voice.danger not in _DANGERS_OF_PLACES
    where = _propose_location(voice, None if is_personal else mention, quotes_words=uses_words)
    if not uses_words:
        return ProposedTexts(where=where)

    details = find_personal_details(voice.shown_words, names=list_speaker_names(voice))
    text = propose_dispatch_text(voice)
    title = find_problem_clause(text)
    is_intimate = is_personal and category in _INTIMATE_CATEGORIES
    if is_intimate and is_letter(text):
        title = ""  # a letter names many things, so its category is too unsure to stand as a public title
    elif is_intimate:
        with translation.override("zh-hans"):
            title = f"{get_category_name(category)}问题"
    elif is_personal:
        title = remove_building_mentions(title, mention)
    return ProposedTexts(title, where, text, details)
