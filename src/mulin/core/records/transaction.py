"""The transaction of an action on one locked row: lock, permission, form token, entries."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from mulin.core.gate import Viewer
from mulin.core.records import idempotency
from mulin.core.records.models import Thread
from mulin.core.records.writing import EntryData, RegisterWriter, write_to_register


@dataclass
class ActionTransaction:
    """The context of a running action; an app's subclass adds the row that the action has locked.

    `earlier_result` is what the first submission of the same form stored, or None if this is the first.
    """

    writer: RegisterWriter
    earlier_result: str | None = field(default=None, kw_only=True)
    result: str | None = field(default=None, init=False)

    @property
    def is_replay(self) -> bool:
        """Return whether the form was submitted before; the action must then change nothing."""
        return self.earlier_result is not None

    def store_result(self, result: str) -> None:
        """Store the result that a repeated submission gets as `earlier_result`; ignored during a replay."""
        self.result = result


@dataclass
class FoldedTransaction[State](ActionTransaction, ABC):
    """An action's transaction on a row whose `state` is computed by replaying its thread's entries."""

    state: State

    @property
    @abstractmethod
    def thread(self) -> Thread:
        """The thread to which the action's register entries are added."""

    @abstractmethod
    def check_entry(self, entry: EntryData) -> State:
        """Return the state after an entry, or raise `Refusal` if the rules forbid it; this writes nothing."""

    def project_entry(self, entry: EntryData, before: State, /) -> None:
        """Update the rows derived from the state after each entry; `state` is already the new one."""

    def apply_entry(self, event_type: str, payload: dict[str, Any], *, on_behalf_of: str | None = None) -> State:
        """Check an entry against the rules, add it to the register and return the new state."""
        entry = self.writer.build_entry(event_type, payload, on_behalf_of=on_behalf_of)
        before = self.state
        # Checked before it is added: an action that catches the refusal goes on without the entry.
        after = self.check_entry(entry)
        self.writer.add_entry(self.thread, event_type, payload, on_behalf_of=on_behalf_of)
        self.state = after
        self.project_entry(entry, before)
        return after


@contextmanager
def action_transaction[Locked: ActionTransaction](
    lock: Callable[[RegisterWriter], Locked],
    authorize: Callable[[Locked], None] | None,
    *,
    by: Viewer,
    now: datetime,
    key: str = "",
    default_result: str | None = None,
    savepoint: bool = True,
) -> Iterator[Locked]:
    """Open a transaction, lock a row, check the permission and claim the form token `key`, in this order.

    `lock` locks the row and folds its entries; `authorize` raises `Http404`. With None for `authorize` the
    block checks the permission itself, before it looks at `is_replay`. `default_result` is stored under the
    token unless the block calls `store_result`.
    """
    with write_to_register(by=by, now=now, savepoint=savepoint) as writer:
        # The lock comes first, because a permission can depend on the row's state, which must not change
        # after the check.
        locked = lock(writer)
        # The permission comes before the token: a replay answers with the first result, and somebody who
        # has only got hold of the token must not read it.
        if authorize is not None:
            authorize(locked)
        # On PostgreSQL a claimed token is a lock too. Every action takes the row, then the token, then the
        # chain's head; two that took them in different orders could deadlock.
        locked.earlier_result = idempotency.claim_form_token(key, now=now)
        locked.result = default_result
        yield locked
        if not locked.is_replay and locked.result is not None:
            idempotency.store_form_token_result(key, locked.result)
