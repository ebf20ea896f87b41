"""Voices entered by mistake: voided after a wrong import, or replaced after a typing error."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice import search
from mulin.apps.voice.actions.imported import is_voice_closed_by_import
from mulin.apps.voice.actions.intake import close_waiting_voice
from mulin.apps.voice.actions.locking import lock_voice
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.models import Voice
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.records import search as search_index
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal


def void_mistaken_voice(*, number: str, by: Viewer, now: datetime) -> Voice:
    """Mark a waiting voice as entered by mistake; it keeps its number and nobody is notified.

    Refused once the voice is being handled, or its speaker has confirmed or supplemented it. A voice
    imported as closed counts as waiting.
    """
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        if by.ref != SYSTEM.ref:
            gate.require_permission(by, "voice.record", voice)
        if voice.state != Voice.State.WAITING and not is_voice_closed_by_import(voice):
            message = _("%(number)s 已处理（%(state)s），不能撤销。")
            raise Refusal(message % {"number": number, "state": voice.get_state_display()})
        if voice.confirmed_at or voice.corrections.exists():
            raise Refusal(_("%(number)s 已经本人确认或补充，不能撤销。") % {"number": number})

        voice.state = Voice.State.MISTAKE
        voice.due_at = None
        voice.save(update_fields=["state", "due_at"])
        writer.add_entry(voice.thread, "entered_by_mistake", {})
        writer.update_thread(voice.thread, state=Voice.State.MISTAKE, due=None)
        search_index.remove_from_search_index(search.VOICE, [voice.pk])
    return voice


def replace_mistyped_voice(*, number: str, record: Callable[[], Receipt], by: Viewer, now: datetime) -> Receipt:
    """Record a voice again with the `record` callback and withdraw the mistyped one.

    Refused once its receipt is printed, its speaker has confirmed it, or it is being handled.
    """
    with write_to_register(by=by, now=now) as writer:
        mistyped = lock_voice(number)
        if mistyped.recorded_by != by.ref:
            raise Http404

        receipt = record()
        new_number = receipt.voice.thread.number
        if mistyped.thread.continues_in == new_number:  # the same button pressed twice
            return receipt

        if mistyped.state != Voice.State.WAITING or mistyped.slip_printed_at or mistyped.confirmed_at:
            raise Refusal(
                _(
                    "该诉求已打印回执或已在办理，不能重新录入。如需补充，请点击编号打开诉求，在“更多操作”中代反映人办理。"
                )
            )
        close_waiting_voice(writer, mistyped, Voice.State.WITHDRAWN, "withdrawn", {"anew": new_number})
        writer.update_thread(mistyped.thread, continues_in=new_number)
    return receipt
