"""The transaction of one act in a meeting room: check the rules, write the entry, update the rows."""

from __future__ import annotations

import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, TypeVar

from django.db.models import Model

from mulin.apps.deliberation.projection import save_room_rows
from mulin.apps.deliberation.rules import room as rules
from mulin.apps.deliberation.rules.state import Room
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.transition import MeetingTransaction, meeting_transaction
from mulin.core.records.models import Thread
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.transaction import FoldedTransaction
from mulin.core.records.writing import EntryData

LONGEST_GIST, LONGEST_TEXT = 4000, 2000
Row = TypeVar("Row", bound=Model)


@dataclass
class RoomTransaction(FoldedTransaction[Room]):
    """The state of a meeting's room during one act, inside the `outer` transaction that has locked the meeting."""

    outer: MeetingTransaction
    act: str
    at: datetime
    rows: dict[str, Model] = field(default_factory=dict)  # what this act has stored, by uuid

    @property
    def thread(self) -> Thread:
        """Return the meeting's thread."""
        return self.outer.thread

    def apply_entry(self, verb: str, payload: dict[str, Any], *, on_behalf_of: str | None = None) -> Room:
        """Apply an entry that also says which act it belongs to and when that happened."""
        stamped = {"act": self.act, "at": self.at.isoformat(), **payload}
        return super().apply_entry(verb, stamped, on_behalf_of=on_behalf_of)

    def check_entry(self, entry: EntryData) -> Room:
        """Apply the room's rules."""
        return rules.apply_room_entry(self.state, self.outer.state, entry)

    def project_entry(self, entry: EntryData, before: Room, /) -> None:
        """Update the room's rows."""
        self.outer.lines.append(entry)
        self.rows |= save_room_rows(self.outer.meeting, before, self.state, self.rows)

    def seal_text(self, text: str) -> dict[str, Any] | None:
        """Store a text as an erasable row and return its reference for an entry, or None if the text is empty."""
        if not text:
            return None
        row, named = store_sealed_text(text)
        self.rows[str(row.uuid)] = row
        return named

    def get_row(self, model: type[Row], name: uuid.UUID | str) -> Row:
        """Return the row with this uuid, querying only if this act has not just written it."""
        found = self.rows.get(str(name))
        return found if isinstance(found, model) else model._default_manager.get(uuid=name)  # noqa: SLF001 - public by name


@contextmanager
def room_transaction(
    number: str, *, by: Viewer, now: datetime, act: uuid.UUID | None = None, at: datetime | None = None
) -> Iterator[RoomTransaction]:
    """Lock the meeting with this number and yield a transaction with its current room state."""
    name = act or uuid.uuid4()
    with meeting_transaction(number, by=by, now=now, act=name) as held:
        _meeting, room = rules.compute_meeting_and_room(held.lines)
        yield RoomTransaction(held.writer, room, held, str(name), at or now, earlier_result=held.earlier_result)
