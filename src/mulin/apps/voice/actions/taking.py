"""Locking a voice for an action, and refusing one that is closed."""

from __future__ import annotations

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Voice
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.records.locking import locked
from mulin.core.refusals import Refusal


def take_voice(number: str) -> Voice:
    """Lock a voice by its number."""
    voice = locked(Voice, "thread", "speaker", thread__number=number)
    if voice is None:
        raise Http404
    return voice


def refuse_gone(voice: Voice) -> None:
    """Nothing is done any more with a voice that was taken back or entered by mistake."""
    if voice.state == Voice.State.WITHDRAWN:
        raise Refusal(_("这条民声已经收回了。"))
    if voice.state == Voice.State.MISTAKE:
        raise Refusal(_("这条民声是录入时弄错的，已经撤销了。"))


def need_own(by: Viewer, voice: Voice) -> None:
    """Insist that somebody may act on a voice as its speaker does."""
    if not (gate.may(by, "own", voice) or gate.may(by, "voice.record", voice)):
        raise Http404


def for_whom(by: Viewer, voice: Voice) -> str:
    """On whose behalf somebody acts on a voice: the speaker's, unless it is herself or she is not known."""
    person = str(voice.speaker.uuid) if voice.speaker else ""
    return "" if by.person == person or gate.may(by, "own", voice) else person
