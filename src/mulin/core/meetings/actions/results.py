"""Recording the results of agenda items and closing a meeting."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from mulin.core.dates import to_local_date
from mulin.core.events import MeetingClosing, MeetingDecided, MeetingHeld, publish_event
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.deadlines import compute_minutes_deadline
from mulin.core.meetings.actions.postponing import carry_agenda_items_to_new_meeting, request_follow_up_meetings
from mulin.core.meetings.actions.scheduling import clean_long_text
from mulin.core.meetings.actions.transition import MeetingTransaction, meeting_transaction
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.meetings.rules import HELD_PHASES

_LONGEST_RESULT = 4000


def record_agenda_item_result(
    *,
    number: str,
    order: int,
    text: str,
    by: Viewer,
    now: datetime,
    postponed: bool = False,
    at: datetime | None = None,
    act: UUID | None = None,
    key: str = "",
) -> AgendaItem:
    """Record an agenda item's result; unless postponed, pass it at once to the thread the item is about."""
    with meeting_transaction(number, by=by, now=now, key=key, act=act) as locked:
        clean_text = clean_long_text(text, _LONGEST_RESULT)
        if not locked.is_replay:
            payload = {"order": order, "text": clean_text, "postponed": postponed, "at": (at or now).isoformat()}
            locked.apply_entry("disposed", payload)

        item = AgendaItem.objects.get(meeting=locked.meeting, order=order)
        if item.about and not postponed and not locked.is_replay:
            day = to_local_date(at or now)
            earlier_day = day if day < to_local_date(now) else None
            publish_event(MeetingDecided(number, item.about, clean_text, by.ref, now, earlier_day))

    return item


def correct_agenda_item_result(locked: MeetingTransaction, order: int, text: str, *, postponed: bool = False) -> None:
    """Replace the result of an agenda item whose vote turned out otherwise; the register keeps the old one.

    `postponed` says that the new result is a postponement, as when the vote was void. The thread that the item is about
    has already received the old result, so it is sent the new text in either case.
    """
    item = locked.state.items[order]
    writer = locked.writer
    # `disposition` is the result so far. An item that has none, or was postponed, has no decision to correct.
    was_decided = item.disposition and not item.postponed
    if not was_decided:
        return

    locked.apply_entry("result_corrected", {"order": order, "text": text, "postponed": postponed})
    if item.about:
        publish_event(MeetingDecided(locked.meeting.thread.number, item.about, text, writer.by.ref, writer.now))
    if postponed and locked.state.phase in HELD_PHASES:
        carry_agenda_items_to_new_meeting(locked, [order])


def close_meeting(
    *,
    number: str,
    by: Viewer,
    now: datetime,
    summary: str = "",
    unnamed: int = 0,
    at: datetime | None = None,
    act: UUID | None = None,
    key: str = "",
) -> Meeting:
    """Close a meeting and carry its undecided items over to another one.

    `summary` states the outcome briefly. Without a procedure it serves as the minutes and is required.
    `unnamed` attendees were only counted.
    """
    with meeting_transaction(number, by=by, now=now, key=key, act=act) as locked:
        if not locked.is_replay:
            ended_at = at or now
            publish_event(MeetingClosing(number, by.ref, now))
            payload: dict[str, object] = {
                "summary": clean_long_text(summary),
                "at": ended_at.isoformat(),
                "minutes_by": compute_minutes_deadline(locked.state.procedure, ended_at),
            }
            if unnamed:
                payload["unnamed"] = unnamed
            locked.apply_entry("closed", payload)
            request_follow_up_meetings(locked)
            publish_event(MeetingHeld(number, locked.meeting.place_path, now))

    return locked.meeting
