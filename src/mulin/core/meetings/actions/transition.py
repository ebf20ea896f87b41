"""State transitions of a meeting: check the rules, write the entry, update the rows."""

from __future__ import annotations

import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from mulin.core.gate import Viewer
from mulin.core.meetings import rules
from mulin.core.meetings.actions.notifying import notify_meeting_changes
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.projection import save_meeting_state, update_meeting_child_rows
from mulin.core.places.permission import require_permission_at
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import Thread
from mulin.core.records.transaction import FoldedTransaction, action_transaction
from mulin.core.records.writing import EntryData, RegisterWriter
from mulin.core.registry import DeprecatedList, Registry

_guards: Registry[str, Callable[[Meeting, Viewer], None]] = Registry()


def register_guard(name: str, guard: Callable[[Meeting, Viewer], None]) -> None:
    """Register a check that refuses a user with a conflict of interest, such as a candidate in an election.

    `meeting_transaction` calls it with the meeting and the user as part of its permission check, but only if some
    agenda item is about another record, such as that election.
    """
    _guards.add(name, guard)


guards = DeprecatedList(register_guard)


@dataclass
class MeetingTransaction(FoldedTransaction[rules.MeetingState]):
    """A locked meeting with its current state; `lines` are its register entries, including those just written.

    An action that finds nothing to do may set `is_unchanged`, which spares saving the meeting's columns.
    """

    meeting: Meeting
    lines: list[EntryData] = field(default_factory=list)
    is_unchanged: bool = False

    @property
    def thread(self) -> Thread:
        """Return the meeting's thread."""
        return self.meeting.thread

    def check_entry(self, entry: EntryData) -> rules.MeetingState:
        """Validate a register entry against the meeting's rules and return the new state."""
        return rules.apply_meeting_entry(self.state, entry)

    def project_entry(self, entry: EntryData, before: rules.MeetingState, /) -> None:
        """Update the rows that depend on the meeting, such as its agenda and attendance."""
        self.lines.append(entry)
        update_meeting_child_rows(self.meeting, before, self.state)


@dataclass
class _MeetingBatch:
    """A cache of the meeting's state for the actions inside `batch_meeting_actions`.

    Each action normally locks the meeting and replays all of its entries. In a batch, that state is handed on instead:
    the batch offers its own transaction first, and each action takes what is offered and offers its own when it ends.
    An action that finds nothing on offer, because an enclosing action has taken it, reads the state in the normal way.
    """

    number: str  # the meeting's register number
    saved_entry_count: int  # how many of the meeting's entries were in the database when the batch began
    offered: MeetingTransaction | None = None

    def take_offered_transaction(self, writer: RegisterWriter) -> MeetingTransaction | None:
        """Take the offered state and return a new transaction with it; None if there is none or it is out of date."""
        previous = self.offered
        self.offered = None
        if previous is None or self._has_missed_entries(previous, writer):
            return None
        return MeetingTransaction(writer, previous.state, previous.meeting, lines=previous.lines)

    def _has_missed_entries(self, previous: MeetingTransaction, writer: RegisterWriter) -> bool:
        """Return whether the meeting has entries that `previous` never saw, such as those of an event handler.

        New entries wait in `writer.pending` until the outermost action ends. So if `previous` is up to date, its
        `lines` are the saved entries followed by exactly the meeting's pending ones.
        """
        seen_unsaved_entries = previous.lines[self.saved_entry_count :]
        return seen_unsaved_entries != _list_unsaved_meeting_entries(writer, previous.meeting)


_current_batch: ContextVar[_MeetingBatch | None] = ContextVar("mulin_kept_meeting", default=None)


def _list_unsaved_meeting_entries(writer: RegisterWriter, meeting: Meeting) -> list[EntryData]:
    return [entry for thread, entry in writer.pending if thread.pk == meeting.thread_id]


def _find_meeting_action_batch(number: str) -> _MeetingBatch | None:
    batch = _current_batch.get()
    if batch is not None and batch.number == number:
        return batch
    return None


def _lock_meeting(writer: RegisterWriter, number: str) -> MeetingTransaction:
    batch = _find_meeting_action_batch(number)
    if batch is not None:
        locked = batch.take_offered_transaction(writer)
        if locked is not None:
            return locked

    meeting = lock_row_or_404(Meeting, "thread", "convenor", "place", thread__number=number)
    entries = writer.list_thread_entries(meeting.thread)
    state = rules.replay_meeting_entries(entries)
    assert state is not None  # noqa: S101  the row exists only behind its first entry
    return MeetingTransaction(writer, state, meeting, lines=entries)


def format_action_token(act: uuid.UUID) -> str:
    """Return the idempotency token of an action sent by a device."""
    return f"act:{act}"


def write_first_meeting_entry(writer: RegisterWriter, thread: Thread, payload: dict[str, Any]) -> rules.MeetingState:
    """Check and write a meeting's first entry, before its row exists, and return the state."""
    state = rules.apply_meeting_entry(None, writer.build_entry("wanted", payload))
    writer.add_entry(thread, "wanted", payload)
    return state


@contextmanager
def meeting_transaction(
    number: str,
    *,
    by: Viewer,
    now: datetime,
    key: str = "",
    act: uuid.UUID | None = None,
    check_permission: bool = True,
) -> Iterator[MeetingTransaction]:
    """Lock a meeting, compute its state from its entries and yield a transaction; save its row at the end.

    `act` identifies an action that a device may resend, as `key` identifies a form submission.
    Without `check_permission` the caller checks who may act.
    """

    def require_meeting_permission(locked: MeetingTransaction) -> None:
        require_permission_at(by, "meeting.call", locked.meeting.place_path)

        # An agenda item's `about` is the register number of the record that it deals with, such as an election, or "".
        # The guards look for a conflict of interest in such a record, so a meeting without one skips them.
        if any(item.about for item in locked.state.items.values()):
            for guard in _guards.values():
                guard(locked.meeting, by)

    batch = _find_meeting_action_batch(number)
    permission_check = require_meeting_permission if check_permission else None
    token = format_action_token(act) if act else key
    with action_transaction(
        lambda writer: _lock_meeting(writer, number),
        permission_check,
        by=by,
        now=now,
        key=token,
        default_result=number,
        savepoint=batch is None,  # a batch is rolled back as a whole
    ) as locked:
        before = locked.state
        yield locked
        if not (locked.is_replay or locked.is_unchanged):
            save_meeting_state(locked.writer, locked.meeting, locked.state)
            notify_meeting_changes(locked.meeting, before, locked.state, by, now)

    if batch is not None:
        batch.offered = locked


def _start_batch(number: str, locked: MeetingTransaction) -> _MeetingBatch:
    # `locked.lines` are the saved entries, followed by any that an enclosing action has queued but not saved yet.
    unsaved_entries = _list_unsaved_meeting_entries(locked.writer, locked.meeting)
    return _MeetingBatch(number, saved_entry_count=len(locked.lines) - len(unsaved_entries))


@contextmanager
def batch_meeting_actions(number: str, *, by: Viewer, now: datetime) -> Iterator[MeetingTransaction]:
    """Run several actions on one meeting atomically, locking it and computing its state only once.

    Yields the meeting's initial state, for reading only. A batch inside another for the same meeting joins that one.

    The actions in the block have no savepoints, so a refused one cannot be rolled back alone. Refusals must therefore
    be caught outside the block.
    """
    outer_batch = _find_meeting_action_batch(number)
    with action_transaction(
        lambda writer: _lock_meeting(writer, number),
        lambda locked: require_permission_at(by, "meeting.call", locked.meeting.place_path),
        by=by,
        now=now,
        savepoint=outer_batch is None,
    ) as locked:
        batch = outer_batch or _start_batch(number, locked)
        token = _current_batch.set(batch)
        batch.offered = locked  # the first action in the block starts from this state
        try:
            yield locked
        finally:
            _current_batch.reset(token)
