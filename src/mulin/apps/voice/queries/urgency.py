"""Queries for reports that need somebody now: dangers, unheard recordings and later words."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime, timedelta

from django.db.models import Case, Q, QuerySet, When

from mulin.apps.voice.models import Channel, Voice
from mulin.apps.voice.rules import utilities
from mulin.apps.voice.rules.state import DANGER_CLASS
from mulin.core import gate
from mulin.core.danger.words import Danger
from mulin.core.gate import Viewer

TIME_TO_TAKE = timedelta(minutes=15)  # then the secretary is told; a local default
TIME_TO_ANSWER = timedelta(minutes=2)  # whether somebody is in danger; then the duty worker is told to ring
JUST_TYPED = timedelta(minutes=10)
UTILITY_CLASS = "utility"
ORDINARY_CLASS = "ordinary"

# The order of the waiting list: dangers, then recordings and words that may be one, then the rest.
_MAY_BE_DANGER = Q(unheard_since__isnull=False) | Q(danger_question__in=Voice.OPEN_QUESTIONS)
URGENCY_RANK = Case(When(~Q(danger=""), then=0), When(_MAY_BE_DANGER, then=1), default=2)


def get_urgency_rank(voice: Voice) -> int:
    """Return a loaded report's value of `URGENCY_RANK`."""
    if voice.danger:
        return 0
    return 1 if voice.unheard_since or voice.is_danger_in_question else 2


def list_voices_to_attend(viewer: Viewer) -> QuerySet[Voice]:
    """Return the reports, in any state but withdrawn or erased, for which the viewer may be asked to act."""
    voices = Voice.objects.filter(viewer.build_scope_filter("matter.open"), words__shredded_at=None)
    return gate.filter_visible(voices.exclude(state__in=Voice.GONE), viewer, "list")


def list_just_typed_voices(viewer: Viewer, now: datetime) -> QuerySet[Voice]:
    """Return the reports that a worker has typed in during the last minutes, the latest first."""
    voices = Voice.objects.filter(recorded_by=viewer.ref, recorded_at__gte=now - JUST_TYPED)
    voices = voices.exclude(state__in=Voice.GONE).exclude(channel=Channel.IMPORT)
    return gate.filter_visible(voices, viewer, "read").select_related("thread", "words").order_by("-pk")


def propose_response_class(voice: Voice, codes: Collection[str]) -> str:
    """Return the deadline class to propose for a report, out of the codes in force, which come shortest first."""
    if voice.danger:
        if DANGER_CLASS in codes:
            return DANGER_CLASS
        return next(iter(codes), ORDINARY_CLASS)  # the shortest deadline
    if UTILITY_CLASS in codes and utilities.is_about_outage(voice.shown_words):
        return UTILITY_CLASS
    return ORDINARY_CLASS


def propose_urgent_category(voice: Voice) -> str:
    """Return the category that a report's danger decides, or ""; gas in a stairwell is no matter of stairwells."""
    return utilities.CATEGORY if voice.danger in {Danger.GAS, Danger.ELECTRIC} else ""
