"""Locking a voice for an action, and refusing one that is closed."""

from __future__ import annotations

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Voice
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.records.locking import lock_row
from mulin.core.refusals import Refusal


def lock_voice(number: str) -> Voice:
    """Lock and return the voice with this number, or raise `Http404`."""
    voice = lock_row(Voice, "thread", "speaker", thread__number=number)
    if voice is None:
        raise Http404
    return voice


def require_voice_waiting(voice: Voice) -> None:
    """Refuse a voice that somebody has already dealt with."""
    if voice.state != Voice.State.WAITING:
        raise Refusal(_("该诉求已处理：%(state)s。") % {"state": voice.get_state_display()})


def require_active_voice(voice: Voice) -> None:
    """Refuse any action on a voice that was withdrawn or entered by mistake."""
    if voice.state == Voice.State.WITHDRAWN:
        raise Refusal(_("该反映已撤回。"))
    if voice.state == Voice.State.MISTAKE:
        raise Refusal(_("该反映因录入有误已撤销。"))


def require_speaker_or_worker(by: Viewer, voice: Voice) -> None:
    """Raise `Http404` unless the viewer made this report (voice) or may record reports at its place."""
    if not (gate.has_permission(by, "own", voice) or gate.has_permission(by, "voice.record", voice)):
        raise Http404


def get_represented_speaker(by: Viewer, voice: Voice) -> str:
    """Return the uuid of the report's author for whom the viewer acts; "" if it is the viewer or unregistered."""
    person = str(voice.speaker.uuid) if voice.speaker else ""
    if by.person == person or gate.has_permission(by, "own", voice):
        return ""
    return person
