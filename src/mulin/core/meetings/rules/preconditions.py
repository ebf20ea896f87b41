"""Checks shared by all state transitions of a meeting."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext_lazy as _

from mulin.core.meetings.rules.state import HELD_PHASES, AgendaItemState, MeetingEntry, MeetingPhase, MeetingState, Seat
from mulin.core.meetings.rules.time_formats import parse_entry_datetime
from mulin.core.refusals import Refusal, require


def get_event_time(entry: MeetingEntry, name: str = "at") -> datetime:
    """Return when an event happened, by default when it was recorded; refuse a time in the future."""
    at = parse_entry_datetime(entry.payload[name]) if name in entry.payload else entry.at
    require(at <= entry.at, _("时间不能晚于当前时间。"))
    return at


def require_meeting_not_over(state: MeetingState) -> None:
    """Refuse a meeting that has ended or was cancelled."""
    require(state.phase not in HELD_PHASES, _("该会议已结束。"))
    require(state.phase is not MeetingPhase.CANCELLED, _("该会议已取消。"))


def get_agenda_item(state: MeetingState, order: int) -> AgendaItemState:
    """Return the agenda item with this order number, or refuse."""
    item = state.items.get(order)
    if item is None:
        raise Refusal(_("该议题不存在。"))
    return item


def get_signed_in_attendee(state: MeetingState, seat_uuid: str) -> Seat:
    """Return the attendee who signed in to a meeting under a uuid, or refuse."""
    seat = state.seats.get(seat_uuid)
    if seat is None:
        raise Refusal(_("此人尚未签到，请先签到。"))
    return seat


def is_meeting_in_session(state: MeetingState, at: datetime, *, late: bool = False) -> bool:
    """Return whether a meeting was sitting at a moment; without a procedure it sits from its start time.

    With `late`, finished sittings count too, for events that are recorded afterwards.
    """
    needs_no_opening = state.phase is MeetingPhase.NOTICED and state.procedure is None
    is_running = state.phase is MeetingPhase.OPEN or needs_no_opening
    began_at = state.opened_at or state.starts_at
    if is_running and began_at is not None and at >= began_at:
        return True
    return late and any(opened_at <= at <= closed_at for opened_at, closed_at in state.sessions)
