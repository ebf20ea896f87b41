"""What the form for accepting a report proposes: kind, category, place and the text for the unit.

The worker sees all of it before it counts. The text comes from the report's own words, without personal details.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from enum import StrEnum

from django.utils.translation import gettext as _

from mulin.apps.voice.models import ProblemKind, Voice, VoiceKind
from mulin.apps.voice.queries.categories import CategorySuggestion, get_current_category_names
from mulin.apps.voice.queries.conflicts_of_interest import map_voices_to_people
from mulin.apps.voice.queries.home_visits import propose_in_home
from mulin.apps.voice.queries.kinds import (
    DANGERS_OF_VICTIMS,
    Problem,
    get_given_category,
    list_current_kinds,
    propose_kind,
    suggest_kinds,
    tells_of_victim,
)
from mulin.apps.voice.queries.location import load_community_places
from mulin.apps.voice.queries.report_place import PlaceMention, find_place_mention, find_unlisted_building
from mulin.apps.voice.queries.sites import Site
from mulin.apps.voice.queries.speaker_input import find_public_place
from mulin.apps.voice.queries.titles import name_place
from mulin.apps.voice.queries.unit_reading import SpokenText, clean_texts_for_unit
from mulin.apps.voice.queries.urgency import propose_urgent_category
from mulin.apps.voice.rules.text_cleaning import is_media_placeholder
from mulin.core.access.queries import list_employing_units
from mulin.core.danger.words import Danger
from mulin.core.groups.models import Group
from mulin.core.places.models import Kind

# These threaten a whole house, so their place is named whatever the category.
_DANGERS_OF_PLACES = frozenset({Danger.GAS, Danger.FIRE, Danger.ELECTRIC, Danger.FALLING})
_CATEGORY_OF_VICTIMS = "safety"  # a personal one, so that no building is shown
_LIKELY_KINDS = 5
_CATEGORY_OF_FIRM_CONDUCT = "property"  # about the property firm itself: its guards, cleaners and fees


class Reservation(StrEnum):
    """Why a report's words are not proposed for the unit."""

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


def _propose_category(
    voice: Voice, kind: ProblemKind | None, suggested: Sequence[CategorySuggestion]
) -> tuple[str, str]:
    urgent_category = propose_urgent_category(voice)
    if urgent_category in get_current_category_names():
        return urgent_category, _("已按紧急情况的类型选择，请核对。")
    if voice.danger in DANGERS_OF_VICTIMS and _CATEGORY_OF_VICTIMS in get_current_category_names():
        return _CATEGORY_OF_VICTIMS, _("已按紧急情况的类型选择，请核对。")
    if given_category := get_given_category(voice):
        return given_category, _("该类别由热线提供，请核对。")
    if kind:
        agrees_with_suggestions = bool(suggested) and suggested[0].code == kind.category
        return kind.category, "" if agrees_with_suggestions else _("不改动时，类别随小类而定。")

    if suggested:
        best = suggested[0]
        if best.sure or best.words:  # it leads clearly, or some words of the report speak for it
            return best.code, ""
    return "", ""


def propose_problem(voice: Voice, suggested: Sequence[CategorySuggestion]) -> tuple[Problem, str]:
    """Return what to preselect, whose category may be "", and a note if that comes not from the suggestions."""
    kind = propose_kind(voice)
    category, note = _propose_category(voice, kind, suggested)
    return Problem(category, kind, propose_in_home(voice, category)), note


def list_likely_kinds(voice: Voice, proposed: Problem) -> list[ProblemKind]:
    """Return the proposed kind, the others that a report's words suggest, and then those of its category."""
    of_category = [kind for kind in list_current_kinds() if kind.category == proposed.category]
    kinds = [proposed.kind, *suggest_kinds(voice.shown_words), *of_category]
    return list(dict.fromkeys(filter(None, kinds)))[:_LIKELY_KINDS]


def find_report_place(voice: Voice) -> PlaceMention | None:
    """Return the place that a report's location names, or its words; never that of a confidential caller."""
    if voice.confidential:
        return None

    places = load_community_places(voice.place_path)
    within = voice.spot.path if voice.spot else ""
    in_location = find_place_mention(voice.where, places, within=within)
    in_words = find_place_mention(voice.shown_words, places, within=within)
    if in_location is None or in_words is None or in_location.detail or not in_location.path:
        return in_location or in_words
    return in_words if in_words.path.startswith(in_location.path) else in_location  # the words may be more exact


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
    if tells_of_victim(voice):
        return Reservation.VICTIM
    if _may_concern_own_people(voice, category, unit, today):
        return Reservation.OWN_PEOPLE
    return None


def propose_dispatch_text(voice: Voice) -> str:
    """Return a report's words without personal details; the caller has asked `find_reservation`."""
    (text,) = clean_texts_for_unit([SpokenText(voice, voice.shown_words)], keeps_doors=False)
    return text


def propose_site(voice: Voice, mention: PlaceMention | None, *, quotes_words: bool) -> Site:
    """Return a report's known place, and with `quotes_words` the part of it that the speaker names (二单元四楼)."""
    spot = voice.spot
    is_at_door = spot is not None and spot.kind == Kind.DOOR  # its entrance and floor would give the door away
    if mention is None or is_at_door or (spot and not mention.path.startswith(spot.path)):
        place = find_public_place(voice)
        if name := name_place(place):
            return Site(place, name)
        return Site(None, find_unlisted_building(voice.shown_words) if quotes_words else "")

    place = mention.places[0] if mention.path else None
    return Site(place, mention.name + mention.detail if quotes_words else mention.name)


def limit_site(site: Site, problem: Problem, voice: Voice) -> Site:
    """Return as much of a report's site as may be public."""
    threatens_house = voice.danger in _DANGERS_OF_PLACES and not problem.in_home
    return site.without_building() if problem.is_private and not threatens_house else site
