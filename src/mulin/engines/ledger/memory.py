"""An in-memory ledger store: the reference that the two database stores are compared with."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager

from mulin.engines.ledger.account import Account
from mulin.engines.ledger.policy import Policy
from mulin.engines.ledger.row import Row
from mulin.engines.ledger.state import LedgerDraft, State, iter_command_rows
from mulin.engines.ledger.store import Needs


class MemoryStore:
    """A ledger store that keeps everything in dictionaries; not thread-safe.

    Parameters
    ----------
    policies : tuple of Policy
        The dated rules.

    """

    def __init__(self, policies: tuple[Policy, ...]) -> None:
        self.policies = policies
        self._whole = LedgerDraft(State(policies))

    @contextmanager
    def transaction(self) -> Iterator[None]:
        """Run a block atomically, undoing its changes if it raises."""
        savepoint = self._whole.create_savepoint()
        try:
            yield
        except BaseException:
            self._whole.roll_back_to(savepoint)
            raise
        self._whole.clear_undo_log()

    def load_locked(self, wanted: Needs) -> State:
        """Return the part of the ledger (accounts, rows, visits) that some commands need."""
        whole = self._whole
        named = {whole.rows[whole.keys[key]].first for key in wanted.keys if key in whole.keys}
        members = [row for first in named for row in iter_command_rows(whole.rows, first)]
        numbers = {row.number for row in members} | {row.settles for row in members if row.settles is not None}
        rows = {number: whole.rows[number] for number in sorted(numbers)}
        ids = {*wanted.accounts}
        ids |= {account for row in rows.values() for account in (row.src, row.dst) if account is not None}
        if wanted.roles:
            ids |= set(whole.roles.values())
        ids |= {whole.accounts[number].pool or 0 for number in ids if number in whole.accounts}
        return State(
            policies=self.policies,
            accounts={number: whole.accounts[number] for number in sorted(ids) if number in whole.accounts},
            rows=rows,
            keys={row.key: number for number, row in rows.items()},
            reversed_by={number: whole.reversed_by[number] for number in rows if number in whole.reversed_by},
            settled_by={number: whole.settled_by[number] for number in rows if number in whole.settled_by},
            visits={visit: whole.visits[visit] for visit in wanted.visits if visit in whole.visits},
            services={
                helper: tuple(service for service in whole.services.get(helper, ()) if service.began >= wanted.since)
                for helper in wanted.helpers
            },
            number=whole.number,
            head=whole.head,
        )

    def flush(self, rows: Sequence[Row], accounts: Sequence[Account], texts: Mapping[int, str]) -> None:  # noqa: ARG002
        """Store new journal rows and changed accounts."""
        for row in rows:
            self._whole.index_row(row)
        for account in accounts:
            self._whole.set_with_undo(self._whole.accounts, account.id, account)
            if account.kind in {"issue", "debt"}:
                self._whole.set_with_undo(self._whole.roles, account.kind, account.id)

    def find(self, keys: Sequence[str]) -> dict[str, Row]:
        """Return the journal rows that have the given idempotency keys."""
        whole = self._whole
        return {key: whole.rows[whole.keys[key]] for key in keys if key in whole.keys}

    def rows(self, after: int = 0) -> Iterator[Row]:
        """Iterate over the journal's rows in order, starting after row number `after`."""
        return (self._whole.rows[number] for number in range(after + 1, self._whole.number + 1))

    def accounts(self) -> list[Account]:
        """Return all ledger accounts, ordered by number."""
        return [self._whole.accounts[number] for number in sorted(self._whole.accounts)]

    def head(self) -> tuple[int, str]:
        """Return the number and hash of the journal's last row."""
        return self._whole.number, self._whole.head
