"""Voices that were sent to a meeting before it began."""

from __future__ import annotations

from collections.abc import Iterator

from django.urls import reverse

from mulin.apps.voice.models import Voice
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.pre_meeting_input import ITEM, WORDS, PreMeetingInput


def build_pre_meeting_voice_key(meeting: str, kind: str) -> str:
    """Return the key stored on a resident's report to show that it was submitted ahead of a given meeting."""
    return f"before:{meeting}:{kind}"


def list_pre_meeting_voices(meeting: Meeting, viewer: Viewer) -> Iterator[PreMeetingInput]:
    """Yield the voices submitted ahead of a meeting, oldest first, except withdrawn ones."""
    kind_by_key = {build_pre_meeting_voice_key(meeting.thread.number, kind): kind for kind in (ITEM, WORDS)}
    voices = Voice.objects.filter(source_key__in=kind_by_key, words__shredded_at=None).exclude(state__in=Voice.GONE)
    for voice in gate.filter_visible(voices, viewer, "read").select_related("thread", "words").order_by("pk"):
        url = reverse("voice:voice_desk", args=[voice.thread.number])
        yield PreMeetingInput(kind_by_key[voice.source_key], voice.shown_words, url)
