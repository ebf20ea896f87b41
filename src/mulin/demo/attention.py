"""Leaves only the last days' urgent reports and additions open in the demo, whose workers press no such buttons."""

from __future__ import annotations

from datetime import datetime, timedelta

from mulin.apps.voice.actions.attention import NO_OPEN_DANGER
from mulin.apps.voice.models import Voice

STILL_OPEN = timedelta(days=2)


def settle_old_attention_marks(now: datetime) -> None:
    """Remove the marks that a real community would have dealt with long ago."""
    before = now - STILL_OPEN
    Voice.objects.filter(danger_since__lt=before).update(**NO_OPEN_DANGER)
    Voice.objects.filter(unheard_since__lt=before).update(unheard_since=None)
    Voice.objects.filter(added_since__lt=before).update(added_since=None)
