"""Settling old attention marks, which the demo's workers never clear, so that only the last days' stay open."""

from __future__ import annotations

from datetime import datetime, timedelta

from mulin.apps.voice.actions.attention import NO_OPEN_DANGER, NO_QUESTION
from mulin.apps.voice.models import Voice

STILL_OPEN = timedelta(days=2)


def settle_old_attention_marks(now: datetime) -> None:
    """Remove the marks that a real community would have dealt with long ago."""
    cutoff = now - STILL_OPEN
    # A danger that nobody acted on, a recording that nobody heard, and added words that nobody dealt with.
    Voice.objects.filter(danger_since__lt=cutoff).update(**NO_OPEN_DANGER)
    Voice.objects.filter(danger_question__in=Voice.OPEN_QUESTIONS).update(**NO_QUESTION)
    Voice.objects.filter(unheard_since__lt=cutoff).update(unheard_since=None)
    Voice.objects.filter(added_since__lt=cutoff).update(added_since=None)
