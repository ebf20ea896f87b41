"""Serving a voice's audio recording to its speaker and to those who may read its words."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.http import Http404, HttpResponse
from django.utils import timezone
from django.utils.translation import gettext_noop

from mulin.apps.voice.actions import attention
from mulin.apps.voice.models import Voice
from mulin.apps.voice.rules.attachment_roles import RECORDING_ROLES
from mulin.core import gate, storage
from mulin.core.access.actions.access_log import write_access_log_rows
from mulin.core.access.models import Look
from mulin.core.gate import Viewer
from mulin.core.records import audio
from mulin.core.records.models import Attachment
from mulin.core.web.pages import Request, declare_page_access

PLAYBACK_LOG_WINDOW = timedelta(minutes=2)  # a player asks for one recording in several ranges


def _log_playback(viewer: Viewer, voice: Voice, now: datetime) -> None:
    subject = voice.speaker.uuid if voice.speaker else voice.uuid
    purpose = gettext_noop("听录音")
    earlier = Look.objects.filter(subject=subject, viewer=viewer.ref, purpose=purpose, at__gt=now - PLAYBACK_LOG_WINDOW)
    if viewer.ref and not earlier.exists():  # a listener who is not signed in holds the speaker's receipt
        write_access_log_rows(subjects=[subject], field="words", purpose=purpose, by=viewer, now=now)


def _note_worker_listened(viewer: Viewer, voice: Voice, recording: Attachment, now: datetime) -> None:
    if voice.unheard_since and voice.state not in Voice.GONE and gate.has_permission(viewer, "matter.open", voice):
        attention.record_recording_played(number=voice.thread.number, recording=recording, by=viewer, now=now)


@declare_page_access(everybody=True)
def play_recording(request: Request, uuid: str) -> HttpResponse:
    """Serve a recording, or the byte range that a player asks for; anybody without access gets a 404."""
    recording = Attachment.objects.filter(uuid=uuid, role__in=RECORDING_ROLES).first()
    if recording is None:
        raise Http404

    voices = Voice.objects.select_related("thread", "speaker", "speaker_group")
    voice = voices.filter(thread=recording.thread_id).first()
    if voice is None or not gate.has_permission(request.viewer, "read", voice):
        raise Http404

    data = storage.read_file(recording.path)
    if data is None:
        raise Http404

    if request.method == "GET":
        _log_playback(request.viewer, voice, timezone.now())
        _note_worker_listened(request.viewer, voice, recording, timezone.now())
    return audio.serve_audio_recording(request, data, recording.content_type)
