"""Actions during a sitting: taking the chair, opening, recusal and adjourning for lack of a quorum.

A device in the meeting room may be offline and send its actions later, or more than once. So `at` is when the action
happened in the room (by default `now`), and `now` is when the server records it. `act` is the action's unique id: if
it has been seen before, `locked.is_replay` is true and nothing is recorded again.
"""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from mulin.core.dates import to_local_date
from mulin.core.events import SittingChanged, publish_event
from mulin.core.gate import Viewer
from mulin.core.meetings import rules
from mulin.core.meetings.actions import eligibility
from mulin.core.meetings.actions.transition import meeting_transaction


def record_meeting_chair(
    *,
    number: str,
    seat: UUID,
    by: Viewer,
    now: datetime,
    at: datetime | None = None,
    act: UUID | None = None,
) -> rules.MeetingState:
    """Record who chairs a meeting from now on."""
    with meeting_transaction(number, by=by, now=now, act=act) as locked:
        if not locked.is_replay:
            locked.apply_entry("chair_taken", {"seat": str(seat), "at": (at or now).isoformat()})
        return locked.state


def record_attendee_recusal(
    *,
    number: str,
    seat: UUID,
    order: int,
    by: Viewer,
    now: datetime,
    at: datetime | None = None,
    act: UUID | None = None,
) -> rules.MeetingState:
    """Record that an attendee has a personal interest in an agenda item and does not count in its votes."""
    with meeting_transaction(number, by=by, now=now, act=act) as locked:
        if not locked.is_replay:
            locked.apply_entry("stood_aside", {"seat": str(seat), "order": order, "at": (at or now).isoformat()})
        return locked.state


def open_meeting_sitting(
    *, number: str, by: Viewer, now: datetime, at: datetime | None = None, act: UUID | None = None
) -> rules.MeetingState:
    """Open a meeting's sitting.

    A refusal names everything that the procedure misses: notice, agenda, attendance at a hearing.
    """
    opened_at = at or now
    with meeting_transaction(number, by=by, now=now, act=act) as locked:
        if not locked.is_replay:
            eligibility.sync_ex_officio_roll(locked)
            if locked.state.procedure and locked.state.procedure.supervisor_chairs:
                eligibility.require_supervisor_in_chair(locked.state, to_local_date(opened_at))

            locked.apply_entry("opened", {"at": opened_at.isoformat()})

            # `broken` lists this meeting's earlier sittings that were adjourned for lack of a quorum. Somebody's
            # departure from one of them may have been recorded only after its adjournment, which can make a vote of
            # that sitting invalid. The event makes the deliberation app check those votes again.
            if locked.state.broken:
                publish_event(SittingChanged(number, now))
        return locked.state


def adjourn_without_quorum(
    *, number: str, by: Viewer, now: datetime, at: datetime | None = None, act: UUID | None = None
) -> rules.MeetingState:
    """End a sitting that lacks a quorum; `call_meeting` then sets the next one, with the same agenda."""
    moment = at or now
    with meeting_transaction(number, by=by, now=now, act=act) as locked:
        if not locked.is_replay:
            headcount = rules.compute_headcount_at(locked.state.procedure or rules.NO_PROCEDURE, locked.state, moment)
            payload = {"at": moment.isoformat(), "entitled": headcount.entitled, "present": headcount.counted}
            locked.apply_entry("broken_off", payload)
            publish_event(SittingChanged(number, now))
        return locked.state
