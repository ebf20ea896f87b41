"""Undoing an import of reports."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions.voiding import void_mistaken_voice
from mulin.apps.voice.models import Voice
from mulin.core.gate import Viewer
from mulin.core.imports.undo import handlers
from mulin.core.imports.undo.handlers import UndoHandler, build_row_by_row_undo


def _mark_voice_as_mistake(voice: Voice, *, by: Viewer, now: datetime) -> None:
    """Mark an imported report as entered by mistake; it keeps its number, and stays if anything depends on it."""
    if voice.state != Voice.State.MISTAKE:
        void_mistaken_voice(number=voice.thread.number, by=by, now=now)


def register_undo_handlers() -> None:
    """Register how imported reports are taken back."""
    handlers.register("voice.Voice", UndoHandler(build_row_by_row_undo(_mark_voice_as_mistake), checks_itself=True))

    handlers.register_in_use_reason("voice.Commitment", _("已有承诺"))
    handlers.register_in_use_reason("voice.Matter", _("已有事项"))
    handlers.register_in_use_reason("voice.Voice", _("已有诉求"))
