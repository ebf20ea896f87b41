"""Voices that were already closed where they were first heard, such as a hotline's finished tickets."""

from __future__ import annotations

import json
from datetime import datetime

from mulin.apps.voice.actions.closing_places import move_voice_to_closing_place
from mulin.apps.voice.models import Voice
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.records.models import Entry
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.writing import write_to_register

ELSEWHERE = "elsewhere"  # marks the entry that closed such a voice


def close_imported_voice(*, voice: Voice, state: str, reply: str, by: Viewer, now: datetime) -> None:
    """Mark a newly imported voice as answered or withdrawn; the speaker already knows and is not notified."""
    if by.ref != SYSTEM.ref:
        gate.require_permission(by, "matter.open", voice)

    with write_to_register(by=by, now=now) as writer:
        voice.state = state
        voice.due_at = None
        # `replied_at` concerns only a hotline's ticket, which awaits a reply to the hotline for as long as it is empty.
        # A ticket that has ended there needs none, whether it was answered or withdrawn.
        voice.replied_at = now if voice.ticket else None
        voice.save(update_fields=["state", "due_at", "replied_at"])
        if state == Voice.State.ANSWERED:
            _sealed, reply_ref = store_sealed_text(reply)
            writer.add_entry(voice.thread, "answered", {"text": reply_ref, ELSEWHERE: True})
        else:
            writer.add_entry(voice.thread, "withdrawn", {ELSEWHERE: True})
        writer.update_thread(voice.thread, state=state, due=None)
        move_voice_to_closing_place(writer, voice)


def is_voice_closed_by_import(voice: Voice) -> bool:
    """Return whether a voice was closed by its import and has had no entry since."""
    last_entry = Entry.objects.filter(thread=voice.thread_id).order_by("-seq").first()
    return last_entry is not None and last_entry.verb == voice.state and ELSEWHERE in json.loads(last_entry.payload)
