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
from mulin.core.meetings.actions.informing import inform
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.projection import project, project_rows
from mulin.core.places.permission import need_at
from mulin.core.records import idempotency
from mulin.core.records.locking import locked_or_404
from mulin.core.records.models import Thread
from mulin.core.records.writing import Line, Writer, writing
from mulin.core.registry import DeprecatedList, Registry

_guards: Registry[str, Callable[[Meeting, Viewer], None]] = Registry()


def register_guard(name: str, guard: Callable[[Meeting, Viewer], None]) -> None:
    """Register a check that runs before somebody writes on a meeting, to refuse a party to its business."""
    _guards.add(name, guard)


guards = DeprecatedList(register_guard)


@dataclass
class Transition:
    """A meeting locked by the current transaction, with its folded state.

    `again` is true when the form token was already used. `lines` are the folded entries and those written
    since.
    """

    writer: Writer
    meeting: Meeting
    state: rules.Meeting
    again: bool = False
    lines: list[Line] = field(default_factory=list)

    def move(self, verb: str, payload: dict[str, Any]) -> rules.Meeting:
        """Check an event against the meeting's rules, write its entry and update the dependent rows."""
        before, said = self.state, Line(verb, self.writer.by.ref, "", self.writer.now, payload)
        self.state = rules.step(before, said)
        self.write(verb, payload)
        project_rows(self.meeting, before, self.state)
        return self.state

    def write(self, verb: str, payload: dict[str, Any]) -> None:
        """Append an entry that the rules have already allowed to the meeting's thread."""
        self.lines.append(self.writer.entry(self.meeting.thread, verb, payload))


@dataclass
class _Kept:
    """The state that one action inside `keeping` leaves for the next; `stored` counts entries written before."""

    number: str
    stored: int
    last: Transition | None = None

    def hand_on(self, writer: Writer) -> Transition | None:
        """Return the last action's state, or None if that action is still running or the entries have changed."""
        last, self.last = self.last, None
        if last is None or last.lines[self.stored :] != _pending(writer, last.meeting):
            return None
        return Transition(writer, last.meeting, last.state, lines=last.lines)


_kept: ContextVar[_Kept | None] = ContextVar("mulin_kept_meeting", default=None)


def _pending(writer: Writer, meeting: Meeting) -> list[Line]:
    return [line for thread, line in writer.pending if thread.pk == meeting.thread_id]


def _kept_as(number: str) -> _Kept | None:
    kept = _kept.get()
    return kept if kept is not None and kept.number == number else None


def _take(writer: Writer, number: str) -> Transition:
    kept = _kept_as(number)
    if kept is not None and (held := kept.hand_on(writer)) is not None:
        return held
    meeting = locked_or_404(Meeting, "thread", "convenor", "place", thread__number=number)
    lines = writer.lines(meeting.thread)
    state = rules.fold(lines)
    assert state is not None  # noqa: S101  the row exists only behind its first entry
    return Transition(writer, meeting, state, lines=lines)


def token_of(act: uuid.UUID) -> str:
    """Return the idempotency token of an action sent by a device."""
    return f"act:{act}"


def begin(writer: Writer, thread: Thread, payload: dict[str, Any]) -> rules.Meeting:
    """Check and write a meeting's first entry, before its row exists, and return the state."""
    state = rules.step(None, Line("wanted", writer.by.ref, "", writer.now, payload))
    writer.entry(thread, "wanted", payload)
    return state


@contextmanager
def transition(
    number: str, *, by: Viewer, now: datetime, key: str = "", act: uuid.UUID | None = None, need: bool = True
) -> Iterator[Transition]:
    """Lock a meeting, fold its entries and yield the transition; its columns are saved at the end.

    `act` identifies an action that a device may resend, as `key` identifies a form submission.
    With `need=False` the caller checks the permission.
    """
    token, kept = token_of(act) if act else key, _kept_as(number)
    with writing(by=by, now=now, savepoint=kept is None) as writer:
        held = _take(writer, number)
        if need:
            need_at(by, "meeting.call", held.meeting.place_path)
            if any(item.about for item in held.state.items.values()):
                for guard in _guards.values():
                    guard(held.meeting, by)
        held.again, before = idempotency.claim(token, now=now) is not None, held.state
        yield held
        if not held.again:
            project(writer, held.meeting, held.state)
            inform(held.meeting, before, held.state, now)
            idempotency.settle(token, number)
    if kept is not None:
        kept.last = held


@contextmanager
def keeping(number: str, *, by: Viewer, now: datetime) -> Iterator[Transition]:
    """Run several actions on one meeting atomically, locking and folding it only once.

    Catch refusals outside the block. Yields the meeting's initial state, for reading only.
    """
    outer = _kept_as(number)
    with writing(by=by, now=now, savepoint=outer is None) as writer:
        held = _take(writer, number)
        need_at(by, "meeting.call", held.meeting.place_path)
        kept = outer or _Kept(number, len(held.lines) - len(_pending(writer, held.meeting)))
        kept.last, token = held, _kept.set(kept)
        try:
            yield held
        finally:
            _kept.reset(token)
