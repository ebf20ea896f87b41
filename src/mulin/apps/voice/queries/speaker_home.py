"""Where a report's speaker lives, as far as a reader may know."""

from __future__ import annotations

from mulin.apps.voice.models import Voice
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.models import Place


def get_speaker_home(voice: Voice, viewer: Viewer) -> Place:
    """Return the speaker's home; the report's own place if she has no record, or one that the viewer may not read.

    A report stays in its community when its speaker moves, and that community is not told her new door.
    """
    if voice.speaker is not None and gate.has_permission(viewer, "read", voice.speaker):
        return voice.speaker.place
    return voice.place
