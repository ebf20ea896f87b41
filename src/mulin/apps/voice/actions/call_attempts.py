"""Follow-up calls (回访) that gave no evaluation."""

from __future__ import annotations

from datetime import date, datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.evaluation_checks import require_speaker_present
from mulin.apps.voice.models import Voice, VoiceLink
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.matter import JUDGING
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal, require


def record_call_attempt(
    *,
    voice: Voice,
    declined: bool,
    again_at: datetime | None,
    by: Viewer,
    now: datetime,
    key: str = "",
    on: date | None = None,
) -> None:
    """Record a follow-up call that produced no evaluation.

    No entry is written: the register does not say who was called when. A speaker who declines is not called
    again, but can still evaluate with the receipt.
    """
    gate.require_permission(by, "voice.judge", voice)

    with transaction.atomic():
        if idempotency.claim_form_token(key, now=now) is not None:
            return
        links = VoiceLink.objects.select_for_update(of=("self",)).select_related("matter")
        link = links.filter(voice=voice, undone_at=None, matter__phase__in=[*JUDGING]).first()
        if link is None:
            raise Refusal(_("该事项不在回访期内，无需再拨打。"))

        called_at = act_times.date_step_on_voice(on, heard_at=voice.heard_at, now=now) or now
        require_speaker_present(voice, to_local_date(called_at), by)
        if again_at and not declined:
            require(again_at > called_at, _("再次拨打的时间须晚于当前时间。"))
            window_ends = link.matter.window_ends
            if window_ends and again_at >= window_ends:
                raise Refusal(_("评价于 %(day)s 截止，请约在此之前。") % {"day": format_deadline(window_ends)})

        # The link counts the calls (`tries`) of one round of the matter (`rung_round`); `ring_at` is the next call.
        earlier_tries = link.tries if link.rung_round == link.matter.round else 0
        link.tries = (earlier_tries or 0) + 1
        link.rung_round = link.matter.round
        # A call that is entered after a later one is counted, but what was said in the later one stands.
        if not (earlier_tries and link.rung_at and to_local_date(link.rung_at) > to_local_date(called_at)):
            link.rung_at = called_at
            link.rung_recorded_at = now
            link.ring_at = None if declined else again_at
            link.declined_at = called_at if declined else None
        link.save(update_fields=["rung_round", "tries", "rung_at", "rung_recorded_at", "ring_at", "declined_at"])
        idempotency.store_form_token_result(key, voice.thread.number)
