"""Making a receipt from the hours that a restore lost open the voice that was entered anew.

Its secret cannot be checked, as its HMAC was lost too. A worker who sees the paper types it in, and it becomes the new
voice's own secret, so that replacing a receipt and erasing a speaker end it like any other.
"""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.actions import receipts, speakers
from mulin.apps.voice.actions.locking import lock_voice
from mulin.apps.voice.actions.voiding import void_mistaken_voice
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.lost_receipts import LINKED, UNLINKED, find_reentered_voice, get_lost_number
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.records.models import Restore
from mulin.core.records.restores import find_restore_that_skipped
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require


def require_free_lost_number(lost_number: str, voice: Voice | None) -> None:
    """Refuse a number that no restore skipped, or that already leads to another voice than this one."""
    require(find_restore_that_skipped(lost_number) is not None, _("该编号不在丢失的范围内，请对照回执核对。"))
    linked_voice = find_reentered_voice(lost_number)
    if linked_voice is not None and linked_voice != voice:
        message = _("这张回执已补录为 %(number)s。如有误，请先打开该诉求，取消关联原回执。")
        raise Refusal(message % {"number": linked_voice.thread.number})


def require_receipt_linkable(voice: Voice) -> None:
    """Refuse to link a lost receipt to a voice that was withdrawn or voided."""
    require(voice.state not in Voice.GONE, _("该诉求已撤回或撤销，不能关联回执。"))


def link_lost_receipt(*, number: str, lost_number: str, secret: str, by: Viewer, now: datetime) -> None:
    """Let a lost receipt open a voice in place of its present one; doing it again corrects number or secret."""
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        gate.require_permission(by, "voice.record", voice)
        require_receipt_linkable(voice)

        # The lost number has no row to lock, and two workers may enter the same receipt at once.
        Restore.objects.select_for_update().order_by("pk").first()
        require_free_lost_number(lost_number, voice)

        former_number = get_lost_number(voice)
        if former_number == lost_number and receipts.is_receipt_secret_valid(voice, secret):
            return
        if former_number not in {"", lost_number}:
            writer.add_entry(voice.thread, UNLINKED, {"lost": former_number})
        writer.add_entry(voice.thread, LINKED, {"lost": lost_number})

        voice.slip_mac = receipts.compute_secret_hmac(number, secret)
        voice.slip_printed_at = now
        voice.save(update_fields=["slip_mac", "slip_printed_at"])
        speakers.promote_followers_to_evaluators([voice], writer)  # as when a receipt is handed over in person


def require_linked_receipt(lost_number: str) -> None:
    """Refuse to unlink a lost receipt from a voice that has none."""
    require(bool(lost_number), _("该诉求没有关联原回执。"))


def unlink_lost_receipt(*, number: str, by: Viewer, now: datetime, void: bool = False) -> None:
    """Free a lost receipt to be entered again; with `void`, also mark its voice as entered by mistake."""
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        gate.require_permission(by, "voice.record", voice)
        lost_number = get_lost_number(voice)
        require_linked_receipt(lost_number)

        latest_issue = voice.thread.entries.filter(verb__in=(LINKED, "slip_issued")).latest("seq")
        if latest_issue.verb == LINKED:  # a receipt that was printed since stays valid
            voice.slip_mac = ""
            voice.slip_printed_at = None
            voice.save(update_fields=["slip_mac", "slip_printed_at"])

        writer.add_entry(voice.thread, UNLINKED, {"lost": lost_number})
        if void:
            void_mistaken_voice(number=number, by=by, now=now)
