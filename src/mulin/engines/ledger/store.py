"""The ledger store protocol, and the single function that posts commands through a store."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager
from typing import NamedTuple, Protocol

from mulin.engines.ledger.account import Account
from mulin.engines.ledger.command import Command, mask_malformed_commands
from mulin.engines.ledger.policy import Policy, compute_lookback_seconds
from mulin.engines.ledger.posting import apply_commands_to_draft
from mulin.engines.ledger.result import Result
from mulin.engines.ledger.row import Row
from mulin.engines.ledger.state import LedgerDraft, State

FLUSH_BATCH_ROWS = 200  # rows a database is given to write while the next ones are computed


class Needs(NamedTuple):
    """The part of the ledger to lock and load for some commands; every tuple is sorted.

    Parameters
    ----------
    accounts : tuple of int
        Account numbers named by the commands. The store adds the accounts of the rows referred to and
        the pools of all of them.
    keys : tuple of str
        Keys of the commands and of the transfers they refer to.
    visits, helpers : tuple of str
        The ids of the visits that are to earn minutes, and the people whose recent services the rules look at: both
        the helper and the beneficiary of each visit.
    since : int
        From when on the services of those people matter, seconds since 1970-01-01 UTC.
    roles : bool
        Whether the two accounts are needed of which a ledger has only one each: the issue account, which new minutes
        come from, and the debt account, which lends minutes to somebody who cannot pay back a reversed transfer.

    """

    accounts: tuple[int, ...]
    keys: tuple[str, ...]
    visits: tuple[str, ...]
    helpers: tuple[str, ...]
    since: int
    roles: bool


def needs(commands: Iterable[Command | None], policies: tuple[Policy, ...]) -> Needs:
    """Return the accounts, keys, visits and helpers that must be loaded to apply the commands.

    Examples
    --------
    >>> needs([Command("k", "donate", src=9, dst=2, minutes=60, at=1, made_by="w")], ()).accounts
    (2, 9)

    """
    accounts: set[int] = set()
    keys: set[str] = set()
    visits: set[str] = set()
    helpers: set[str] = set()
    earliest_moment = 2**62  # later than any real one
    needs_roles = False
    for command in commands:
        if command is None:
            continue

        accounts.update((command.src, command.dst))
        keys.add(command.key)
        if command.reverses:
            keys.add(command.reverses)
        if command.settles:
            keys.add(command.settles)

        # Opening an account must not create a second issue or debt account. A reversal may borrow from the debt
        # account, and a write-off repays it.
        if command.kind in {"open", "reversal", "writeoff"}:
            needs_roles = True
        if command.settings is not None and command.settings.pool is not None:
            accounts.add(command.settings.pool)

        if command.visit is not None:
            visits.add(command.visit.id)
            helpers |= {command.visit.helper, command.visit.beneficiary}
            earliest_moment = min(earliest_moment, command.visit.checkin, command.at)

    since = earliest_moment - compute_lookback_seconds(policies) if helpers else 0
    return Needs(
        accounts=tuple(sorted(accounts - {0})),  # 0 names no account
        keys=tuple(sorted(keys)),
        visits=tuple(sorted(visits)),
        helpers=tuple(sorted(helpers)),
        since=since,
        roles=needs_roles,
    )


class Store(Protocol):
    """The storage protocol for journal rows and balances; its three implementations give byte-equal results."""

    policies: tuple[Policy, ...]

    def transaction(self) -> AbstractContextManager[None]:
        """Run a block atomically, joining the caller's transaction if one is open."""
        ...

    def load_locked(self, wanted: Needs) -> State:
        """Lock the ledger's head row, which serialises all writers, and load the part that the commands need."""
        ...

    def flush(self, rows: Sequence[Row], accounts: Sequence[Account], texts: Mapping[int, str]) -> None:
        """Write new rows, and with a transaction's last rows all changed accounts; raise if a row count is wrong.

        `texts` are the rows as they were hashed, by number.
        """
        ...

    def find(self, keys: Sequence[str]) -> dict[str, Row]:
        """Return the journal rows that have the given idempotency keys, without locking."""
        ...

    def rows(self, after: int = 0) -> Iterator[Row]:
        """Iterate over the journal's rows in order, starting after row number `after`."""
        ...

    def accounts(self) -> list[Account]:
        """Return all ledger accounts as stored, ordered by number."""
        ...

    def head(self) -> tuple[int, str]:
        """Return the stored number and hash of the journal's last row."""
        ...


class TornError(RuntimeError):
    """The error for a store that wrote the wrong number of rows; the transaction must be rolled back."""


def _list_changed_accounts(draft: LedgerDraft, new_rows: Sequence[Row]) -> list[Account]:
    touched_ids = {row.src for row in new_rows} | {row.dst for row in new_rows if row.dst is not None}
    return [draft.accounts[account_id] for account_id in sorted(touched_ids)]


def post(store: Store, commands: Sequence[Command], linked: Sequence[tuple[int, int]] = ()) -> list[Result]:
    """Apply ledger commands in one store transaction: lock, load, apply, write.

    Parameters
    ----------
    store : Store
        Memory, SQLite or PostgreSQL.
    commands : sequence of Command
        One or many; a batch of a thousand costs one lock, one flush and one commit.
    linked : sequence of (int, int)
        Chains that are posted all or nothing, each as the start and stop of a slice of `commands`. For example, (0, 2)
        links the first two commands.

    Returns
    -------
    list of Posted or Exists or Refused
        One per command. When this returns, what it says is committed, unless the caller holds a
        transaction of its own.

    """
    checked_commands = mask_malformed_commands(commands)
    with store.transaction():
        state = store.load_locked(needs(checked_commands, store.policies))
        draft = LedgerDraft(state)
        # Rows are numbered consecutively, and `draft.number` is the number of the last one so far.
        last_flushed_number = draft.number
        results = []
        for result in apply_commands_to_draft(draft, checked_commands, linked):
            results.append(result)
            # `store.flush` cannot be called without rows, so at least one is left for the last call, which also writes
            # the accounts. For example, in an empty journal rows 1 to 200 are flushed only once row 201 exists.
            batch_end = last_flushed_number + FLUSH_BATCH_ROWS
            if draft.number > batch_end:
                batch = draft.list_rows_between(after=last_flushed_number, until=batch_end)
                store.flush(batch, (), draft.texts)
                last_flushed_number = batch_end

        if draft.number > last_flushed_number:
            all_new_rows = draft.list_rows_between(after=state.number, until=draft.number)
            unflushed_rows = draft.list_rows_between(after=last_flushed_number, until=draft.number)
            store.flush(unflushed_rows, _list_changed_accounts(draft, all_new_rows), draft.texts)

    return results
