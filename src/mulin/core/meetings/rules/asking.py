"""Checks that all steps of a meeting share."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext_lazy as _

from mulin.core.meetings.rules.moments import moment
from mulin.core.meetings.rules.state import OVER, Item, Meeting, Phase, Said, Seat
from mulin.core.refusals import Refusal, need


def when(said: Said, name: str = "at") -> datetime:
    """When it happened, which may be before it was written down; entries without a moment happened as they were."""
    at = moment(said.payload[name]) if name in said.payload else said.at
    need(at <= said.at, _("时间不能在将来。"))
    return at


def live(state: Meeting) -> None:
    """The meeting is still to come or going on."""
    need(state.phase not in OVER, _("这个会已经开完了。"))
    need(state.phase is not Phase.CANCELLED, _("这个会已经取消了。"))


def item_of(state: Meeting, order: int) -> Item:
    """The agenda item of that number."""
    item = state.items.get(order)
    if item is None:
        raise Refusal(_("没有这个议题。"))
    return item


def seat_of(state: Meeting, name: str) -> Seat:
    """Who signed in under that uuid."""
    seat = state.seats.get(name)
    if seat is None:
        raise Refusal(_("没有签到，请先签到。"))
    return seat


def in_session(state: Meeting, at: datetime, *, late: bool = False) -> bool:
    """Whether the meeting sat at that moment. Without a procedure it sits from the hour it was called for.

    `late`: what is written down now happened then, before the end.
    """
    running = state.phase is Phase.OPEN or (state.phase is Phase.NOTICED and state.procedure is None)
    begun = state.opened_at or state.starts_at
    if running and begun is not None and at >= begun:
        return True
    return late and any(first <= at <= last for first, last in state.sessions)
