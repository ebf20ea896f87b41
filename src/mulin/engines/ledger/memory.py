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
        ledger = self._whole
        # A key names one row, but a command may have written several. They all have the same `first` row number.
        rows_with_keys = [ledger.rows[ledger.keys[key]] for key in wanted.keys if key in ledger.keys]
        first_row_numbers = {row.first for row in rows_with_keys}
        command_rows = [row for first in first_row_numbers for row in iter_command_rows(ledger.rows, first)]
        row_numbers = {row.number for row in command_rows}
        # A row that ends a reservation of minutes names the row that made it in `settles`, so that one is loaded too.
        row_numbers |= {row.settles for row in command_rows if row.settles is not None}
        rows = {number: ledger.rows[number] for number in sorted(row_numbers)}

        account_ids = {*wanted.accounts}
        for row in rows.values():
            account_ids.add(row.src)
            if row.dst is not None:
                account_ids.add(row.dst)
        if wanted.roles:  # the issue account and the debt account
            account_ids |= set(ledger.roles.values())

        accounts = {account_id: ledger.accounts[account_id] for account_id in self._add_pool_ids(account_ids)}

        # A service is a visit that a helper was credited for. The rules on earning look back as far as `wanted.since`.
        recent_services = {}
        for helper in wanted.helpers:
            services = ledger.services.get(helper, ())
            recent_services[helper] = tuple(service for service in services if service.began >= wanted.since)

        return State(
            policies=self.policies,
            accounts=accounts,
            rows=rows,
            keys={row.key: number for number, row in rows.items()},
            reversed_by={number: ledger.reversed_by[number] for number in rows if number in ledger.reversed_by},
            settled_by={number: ledger.settled_by[number] for number in rows if number in ledger.settled_by},
            visits={visit: ledger.visits[visit] for visit in wanted.visits if visit in ledger.visits},
            services=recent_services,
            number=ledger.number,
            head=ledger.head,
        )

    def _add_pool_ids(self, account_ids: set[int]) -> list[int]:
        """Return the ids of the given accounts and of their pools, sorted and without those that do not exist."""
        accounts = self._whole.accounts
        existing_ids = account_ids & accounts.keys()
        pool_ids = {accounts[account_id].pool for account_id in existing_ids}
        existing_pool_ids = {pool_id for pool_id in pool_ids if pool_id is not None and pool_id in accounts}
        return sorted(existing_ids | existing_pool_ids)

    def flush(self, rows: Sequence[Row], accounts: Sequence[Account], texts: Mapping[int, str]) -> None:
        """Store new journal rows and changed accounts."""
        for row in rows:
            self._whole.index_row(row)
        for account in accounts:
            self._whole.set_with_undo(self._whole.accounts, account.id, account)
            if account.kind in {"issue", "debt"}:
                self._whole.set_with_undo(self._whole.roles, account.kind, account.id)

    def find(self, keys: Sequence[str]) -> dict[str, Row]:
        """Return the journal rows that have the given idempotency keys."""
        ledger = self._whole
        return {key: ledger.rows[ledger.keys[key]] for key in keys if key in ledger.keys}

    def rows(self, after: int = 0) -> Iterator[Row]:
        """Iterate over the journal's rows in order, starting after row number `after`."""
        return (self._whole.rows[number] for number in range(after + 1, self._whole.number + 1))

    def accounts(self) -> list[Account]:
        """Return all ledger accounts, ordered by number."""
        return [self._whole.accounts[number] for number in sorted(self._whole.accounts)]

    def head(self) -> tuple[int, str]:
        """Return the number and hash of the journal's last row."""
        return self._whole.number, self._whole.head
