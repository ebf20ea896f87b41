"""The speaking queue: requesting the floor, recording a speech and withdrawing a request.

A recorder's device may work offline and send an action later, or twice. So `at` is when the action took place in the
room, while `now` is when it is stored. `act` is the uuid of the submission, by which a repeat is recognised
(`room.is_replay`).

`room.apply_entry` adds an entry to the meeting's register and saves the rows that follow from it. A `Speech` that is
created this way gets `room.act` as its uuid. `seat` is the uuid of the speaker's attendance.
"""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from mulin.apps.deliberation.actions.room_transaction import LONGEST_GIST, room_transaction
from mulin.apps.deliberation.models import Speech
from mulin.apps.deliberation.rules.preconditions import require_agenda_item
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.scheduling import clean_long_text


def request_floor(
    *,
    number: str,
    item: int,
    seat: UUID,
    side: str,
    by: Viewer,
    now: datetime,
    act: UUID | None = None,
    at: datetime | None = None,
) -> Speech:
    """Add an attendee to the speaking queue of an agenda item."""
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if not room.is_replay:
            # Checked here and not in the rules, because entries stored without this check must still replay.
            require_agenda_item(room.meeting_transaction.state, item)
            room.apply_entry("speech_asked", {"item": item, "seat": str(seat), "side": side})
        return room.get_row(Speech, room.act)


def record_speech(
    *,
    number: str,
    item: int,
    seat: UUID,
    side: str,
    by: Viewer,
    now: datetime,
    seconds: int = 0,
    gist: str = "",
    speech: UUID | None = None,
    act: UUID | None = None,
    at: datetime | None = None,
) -> Speech:
    """Record a speech with its length and gist; `speech` is the speaker's request in the queue, if any."""
    clean_gist = clean_long_text(gist, LONGEST_GIST)
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if not room.is_replay:
            require_agenda_item(room.meeting_transaction.state, item)
            request_id = str(speech) if speech else ""
            payload = {"item": item, "seat": str(seat), "side": side, "seconds": seconds, "speech": request_id}
            room.apply_entry("spoken", {**payload, "gist": room.store_erasable_text(clean_gist)})
        return room.get_row(Speech, speech or room.act)


def withdraw_floor_request(
    *, number: str, speech: UUID, by: Viewer, now: datetime, act: UUID | None = None, at: datetime | None = None
) -> Speech:
    """Take an attendee's request out of the speaking queue."""
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if not room.is_replay:
            room.apply_entry("speech_waived", {"speech": str(speech)})
        return room.get_row(Speech, speech)
