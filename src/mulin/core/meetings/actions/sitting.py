"""Actions during a sitting: taking the chair, opening, recusal and adjourning for lack of a quorum."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from mulin.core.events import SittingChanged, publish
from mulin.core.gate import Viewer
from mulin.core.meetings import rules
from mulin.core.meetings.actions import eligibility
from mulin.core.meetings.actions.transition import meeting_transaction
from mulin.core.records.days import local_day


def take_chair(
    *,
    number: str,
    seat: UUID,
    by: Viewer,
    now: datetime,
    at: datetime | None = None,
    act: UUID | None = None,
) -> rules.Meeting:
    """Record who chairs a meeting from now on."""
    with meeting_transaction(number, by=by, now=now, act=act) as held:
        if not held.is_replay:
            held.apply_entry("chair_taken", {"seat": str(seat), "at": (at or now).isoformat()})
        return held.state


def stand_aside(
    *,
    number: str,
    seat: UUID,
    order: int,
    by: Viewer,
    now: datetime,
    at: datetime | None = None,
    act: UUID | None = None,
) -> rules.Meeting:
    """Record that an attendee has a personal interest in an agenda item and does not count in its votes."""
    with meeting_transaction(number, by=by, now=now, act=act) as held:
        if not held.is_replay:
            held.apply_entry("stood_aside", {"seat": str(seat), "order": order, "at": (at or now).isoformat()})
        return held.state


def open_session(
    *, number: str, by: Viewer, now: datetime, at: datetime | None = None, act: UUID | None = None
) -> rules.Meeting:
    """Open a meeting's sitting.

    A refusal names everything that the procedure misses: notice, agenda, attendance at a hearing.
    """
    with meeting_transaction(number, by=by, now=now, act=act) as held:
        if not held.is_replay:
            eligibility.list_members(held)
            if held.state.procedure and held.state.procedure.supervisor_chairs:
                eligibility.need_supervisor_in_chair(held.state, local_day(at or now))
            held.apply_entry("opened", {"at": (at or now).isoformat()})
            if held.state.broken:  # a going may have been written down after the break
                publish(SittingChanged(number, now))
        return held.state


def break_off(
    *, number: str, by: Viewer, now: datetime, at: datetime | None = None, act: UUID | None = None
) -> rules.Meeting:
    """End a sitting that lacks a quorum; `call_meeting` then sets the next one, with the same agenda."""
    moment = at or now
    with meeting_transaction(number, by=by, now=now, act=act) as held:
        if not held.is_replay:
            head = rules.quorum_at(held.state.procedure or rules.PLAIN, held.state, moment)
            fact = {"at": moment.isoformat(), "entitled": head.entitled, "present": head.counted}
            held.apply_entry("broken_off", fact)
            publish(SittingChanged(number, now))
        return held.state
