"""State transitions of a meeting that is written down in one step after it took place."""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.core.meetings.rules.preconditions import get_agenda_item, get_event_time
from mulin.core.meetings.rules.state import HELD_PHASES, MeetingEntry, MeetingPhase, MeetingState
from mulin.core.refusals import require


def can_record_afterwards(state: MeetingState) -> bool:
    """Return whether a meeting may be finished, corrected or restored by one entry, which a binding one never is."""
    if state.phase in {*HELD_PHASES, MeetingPhase.CANCELLED}:
        return state.is_recorded and state.minutes is None

    return state.procedure is None or not state.procedure.is_binding


def is_binding_sitting_due(state: MeetingState) -> bool:
    """Return whether a meeting is still to be finished, and its write-up must pass the checks of its procedure."""
    return state.phase in {MeetingPhase.NOTICED, MeetingPhase.OPEN} and not can_record_afterwards(state)


def apply_meeting_recorded(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Mark a meeting as held at the stated time, or correct what was stated; its attendees move with the time."""
    require(can_record_afterwards(state), _("该会议须按议事规程登记，请到会议详情页办理。"))
    payload = entry.payload
    starts_at = get_event_time(entry, "starts_at")

    seats = state.seats
    if starts_at != state.starts_at:
        seats = {
            seat_uuid: replace(seat, came_at=starts_at, left_at=None, away=()) for seat_uuid, seat in seats.items()
        }

    items = dict(state.items)
    for order, text in payload["results"]:
        item = get_agenda_item(state, order)
        require(not item.disposition, _("该议题已登记结果。"))
        items[order] = replace(item, disposition=text)

    return replace(
        state,
        phase=MeetingPhase.HELD,
        kind=payload["kind"],
        title=payload["title"],
        room=payload["room"],
        convenor=payload["convenor"],
        starts_at=starts_at,
        opened_at=starts_at,
        closed_at=starts_at,
        items=items,
        seats=seats,
        unnamed=payload["unnamed"],
        is_recorded=True,
        is_written_up=True,
    )


def apply_record_withdrawn(state: MeetingState, _entry: MeetingEntry) -> MeetingState:
    """Cancel a meeting that was written down by mistake, and drop its attendance."""
    require(state.is_recorded and state.phase is MeetingPhase.HELD, _("该会议须按议事规程登记，请到会议详情页办理。"))
    return replace(state, phase=MeetingPhase.CANCELLED, seats={}, unnamed=0)


def apply_meeting_written_up(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Drop the deadline for the minutes if this write-up ended the meeting; the work log keeps its notes apart."""
    return replace(state, minutes_by=None, is_written_up=True) if entry.at == state.closing_typed_at else state
