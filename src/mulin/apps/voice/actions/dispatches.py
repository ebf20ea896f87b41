"""A worker's steps on a dispatch: noting that she told the unit, taking that back, and sending it again."""

from __future__ import annotations

from datetime import date, datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.voice.actions import unit_contacts
from mulin.apps.voice.actions.dispatch_proofs import forget_delivery, record_delivery
from mulin.apps.voice.actions.dispatch_queueing import queue_dispatch_again
from mulin.apps.voice.actions.transition import MatterTransaction, matter_transaction
from mulin.apps.voice.models import Dispatch
from mulin.apps.voice.queries.dispatches import get_unit_reach, has_sms_gateway
from mulin.apps.voice.rules.state import LIVE
from mulin.apps.voice.rules.unit_news import serialize_news
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal, require

PERMISSION = "matter.open"


def _lock_dispatch(locked: MatterTransaction, uuid: UUID) -> Dispatch:
    """Return a dispatch that is running, or whose unit is still to be told of its end or has just been."""
    dispatch = Dispatch.objects.select_for_update().filter(matter=locked.matter, uuid=uuid).first()
    if dispatch is None or (dispatch.ended_at and not (dispatch.news_since or dispatch.news_told_at)):
        raise Refusal(_("该派单已结束，请查看事项的最新状态。"))
    return dispatch


def record_unit_told(
    *, number: str, dispatch: UUID, by: Viewer, now: datetime, on: date | None = None, version: str = ""
) -> None:
    """Record that a worker has told the unit herself (我已告知); a proof that is there already stays.

    `version` is the `news_version` of the page on which she read what to tell; "" skips that check.
    """
    with matter_transaction(number, PERMISSION, by=by, now=now, on=on) as locked:
        told = _lock_dispatch(locked, dispatch)
        if not told.awaits_proof:
            return
        require(version in {"", told.news_version}, _("事项又有新情况，请查看后一并告知。"))

        this_dispatch = Dispatch.objects.filter(pk=told.pk)
        if record_delivery(this_dispatch, Dispatch.Proof.TOLD, locked.acted_at):
            this_dispatch.update(told_by=by.ref, told_recorded_at=now)
        if news := told.pending_news:
            this_dispatch.update(unproved_news=serialize_news(news), news_told_at=now)


def undo_unit_told(*, number: str, dispatch: UUID, by: Viewer, now: datetime) -> None:
    """Take 我已告知 back, so that the dispatch or its news waits for proof again."""
    with matter_transaction(number, PERMISSION, by=by, now=now) as locked:
        told = _lock_dispatch(locked, dispatch)
        if told.news_told_at:
            Dispatch.objects.filter(pk=told.pk).update(news_since=now, news_told_at=None)
        elif told.news_since is None:  # otherwise this is a second press
            require(told.proof in {"", Dispatch.Proof.TOLD}, _("单位已收到该派单，无需撤回。"))
            forget_delivery(told)


def resend_dispatch(*, number: str, dispatch: UUID, by: Viewer, now: datetime, mobile: str = "", key: str = "") -> None:
    """Send a dispatch again, to `mobile` if one is given; it becomes the unit's number if the worker may set that."""
    with matter_transaction(number, PERMISSION, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return
        resent = _lock_dispatch(locked, dispatch)
        require(locked.state.phase in LIVE or resent.news_since, _("该事项不在办理中，无需重发。"))

        new_mobile = unit_contacts.clean_mobile(mobile) if has_sms_gateway() else ""
        reach = get_unit_reach(resent.unit)
        require(new_mobile or reach.is_automatic, _("无法自动通知该单位。请填写手机号码，或致电告知。"))

        is_other_mobile = new_mobile not in {"", reach.mobile}
        is_for_unit = is_other_mobile and unit_contacts.may_set_unit_contact(by, resent.unit)
        resent.typed_mobile = new_mobile if is_other_mobile else ""
        queue_dispatch_again(resent, reach, now, disowns_old_number=True)
        if is_for_unit:
            unit_contacts.set_unit_contact(unit=resent.unit, addresses={"mobile": new_mobile}, by=by)
        locked.store_result(number)
