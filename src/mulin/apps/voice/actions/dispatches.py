"""A worker's steps on a dispatch: noting that she told the unit, taking that back, and sending it again."""

from __future__ import annotations

from datetime import date, datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.voice.actions import unit_contacts
from mulin.apps.voice.actions.dispatch_proofs import record_delivery
from mulin.apps.voice.actions.dispatch_sending import queue_dispatch
from mulin.apps.voice.actions.link_revocation import replace_dispatch_link
from mulin.apps.voice.actions.transition import MatterTransaction, matter_transaction
from mulin.apps.voice.models import Dispatch
from mulin.apps.voice.queries.dispatches import get_unit_reach, has_sms_gateway
from mulin.apps.voice.rules.state import LIVE
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal, require

PERMISSION = "matter.open"


def _lock_running_dispatch(locked: MatterTransaction, dispatch: UUID) -> Dispatch:
    running = Dispatch.objects.select_for_update().filter(matter=locked.matter, uuid=dispatch, ended_at=None).first()
    if running is None:
        raise Refusal(_("该派单已结束，请查看事项的最新状态。"))
    return running


def record_unit_told(*, number: str, dispatch: UUID, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Record that a worker has told the unit herself (我已告知); a proof that is there already stays."""
    with matter_transaction(number, PERMISSION, by=by, now=now, on=on) as locked:
        running = _lock_running_dispatch(locked, dispatch)
        this_dispatch = Dispatch.objects.filter(pk=running.pk)
        if record_delivery(this_dispatch, Dispatch.Proof.TOLD, locked.acted_at):
            this_dispatch.update(told_by=by.ref, told_recorded_at=now)


def undo_unit_told(*, number: str, dispatch: UUID, by: Viewer, now: datetime) -> None:
    """Take 我已告知 back, so that the dispatch waits for proof again."""
    with matter_transaction(number, PERMISSION, by=by, now=now) as locked:
        running = _lock_running_dispatch(locked, dispatch)
        require(running.proof in {"", Dispatch.Proof.TOLD}, _("单位已收到该派单，无需撤回。"))

        running.proof = ""
        running.delivered_at = None
        running.save(update_fields=["proof", "delivered_at"])


def _disown_wrong_number(dispatch: Dispatch) -> None:
    """Replace the link that went to a wrong number, and forget the proofs that may have come from there."""
    replace_dispatch_link(dispatch)
    dispatch.opened_at = None
    if dispatch.proof in {Dispatch.Proof.RECEIPT, Dispatch.Proof.OPENED}:
        dispatch.proof = ""
        dispatch.delivered_at = None


def resend_dispatch(*, number: str, dispatch: UUID, by: Viewer, now: datetime, mobile: str = "", key: str = "") -> None:
    """Send a dispatch again, to `mobile` if one is given; it becomes the unit's number if the worker may set that."""
    with matter_transaction(number, PERMISSION, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return
        running = _lock_running_dispatch(locked, dispatch)
        require(locked.state.phase in LIVE, _("该事项不在办理中，无需重发。"))

        new_mobile = unit_contacts.clean_mobile(mobile) if has_sms_gateway() else ""
        reach = get_unit_reach(running.unit)
        require(new_mobile or reach.is_automatic, _("无法自动通知该单位。请填写手机号码，或致电告知。"))

        if new_mobile and new_mobile != reach.mobile and unit_contacts.may_set_unit_contact(by, running.unit):
            unit_contacts.set_unit_contact(unit=running.unit, addresses={"mobile": new_mobile}, by=by)
        if running.mobile and running.mobile != (new_mobile or reach.mobile):
            _disown_wrong_number(running)

        running.attempt += 1
        running.sent_ways = ""
        running.sent_at = None
        running.failed_way = ""
        running.failure = ""
        queue_dispatch(running, now, mobile=new_mobile)
        locked.store_result(number)
