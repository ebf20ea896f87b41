"""The transaction of one action during a meeting: check the rules, write the entry, update the rows."""

from __future__ import annotations

import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from django.db.models import Model

from mulin.apps.deliberation.projection import save_meeting_room_rows
from mulin.apps.deliberation.rules import room as rules
from mulin.apps.deliberation.rules.state import Room
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.transition import MeetingTransaction, meeting_transaction
from mulin.core.records.models import Thread
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.transaction import FoldedTransaction
from mulin.core.records.writing import EntryData

LONGEST_GIST = 4000
LONGEST_TEXT = 2000


@dataclass
class RoomTransaction(FoldedTransaction[Room]):
    """A live meeting's state during one action, inside the transaction that has locked the meeting.

    `act` is the submission's uuid, which also becomes the uuid of the motion or speech that it creates.
    `at` is when the action took place in the room.
    """

    meeting_transaction: MeetingTransaction
    act: str
    at: datetime
    rows: dict[str, Model] = field(default_factory=dict)  # the rows that this action has saved, by uuid

    @property
    def thread(self) -> Thread:
        """Return the meeting's thread."""
        return self.meeting_transaction.thread

    def apply_entry(self, event_type: str, payload: dict[str, Any], *, on_behalf_of: str | None = None) -> Room:
        """Apply a register entry, adding the uuid and time of the submitted action to its payload."""
        stamped_payload = {"act": self.act, "at": self.at.isoformat(), **payload}
        return super().apply_entry(event_type, stamped_payload, on_behalf_of=on_behalf_of)

    def check_entry(self, entry: EntryData) -> Room:
        """Validate a register entry against the meeting room's rules and return the new state."""
        return rules.apply_meeting_room_entry(self.state, self.meeting_transaction.state, entry)

    def project_entry(self, entry: EntryData, before: Room, /) -> None:
        """Save the speeches, motions and other rows that an entry has changed.

        `apply_entry` calls this after writing the entry, when `self.state` is already the state after it.
        """
        # `lines` is the meeting's register entries in memory, from which a later action of the same batch computes
        # its state. This entry was not applied through `meeting_transaction`, so it is not in that list yet.
        self.meeting_transaction.lines.append(entry)
        self.rows |= save_meeting_room_rows(self.meeting_transaction.meeting, before, self.state, self.rows)

    def store_erasable_text(self, text: str) -> dict[str, Any] | None:
        """Store a text as an erasable row and return its reference for an entry, or None if the text is empty."""
        if not text:
            return None
        row, reference = store_sealed_text(text)
        self.rows[str(row.uuid)] = row
        return reference

    def get_row[Row: Model](self, model: type[Row], row_uuid: uuid.UUID | str) -> Row:
        """Return the row with a uuid, querying only if this transaction has not just written it."""
        row = self.rows.get(str(row_uuid))
        return row if isinstance(row, model) else model._default_manager.get(uuid=row_uuid)


@contextmanager
def room_transaction(
    number: str, *, by: Viewer, now: datetime, act: uuid.UUID | None = None, at: datetime | None = None
) -> Iterator[RoomTransaction]:
    """Lock the meeting with this number and yield a transaction with its current speeches, motions and votes."""
    action_id = act or uuid.uuid4()
    with meeting_transaction(number, by=by, now=now, act=action_id) as locked:
        _meeting, room = rules.compute_meeting_and_room_states(locked.lines)
        yield RoomTransaction(
            writer=locked.writer,
            state=room,
            meeting_transaction=locked,
            act=str(action_id),
            at=at or now,
            earlier_result=locked.earlier_result,
        )
