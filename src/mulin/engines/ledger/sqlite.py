"""A ledger store in SQLite, on a connection supplied by the caller."""

from __future__ import annotations

import json
import sqlite3
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

from mulin.engines.ledger.account import Account
from mulin.engines.ledger.assemble import ACCOUNT_COLUMNS, ROW_COLUMNS, build_cancelled_row_sql, build_state_from_rows
from mulin.engines.ledger.policy import Policy
from mulin.engines.ledger.row import FIELDS, Row
from mulin.engines.ledger.schema import build_create_tables_sql, build_create_triggers_sql
from mulin.engines.ledger.state import State
from mulin.engines.ledger.store import Needs, TornError

_NUMBER_COLUMN = FIELDS.index("number")
_SRC_COLUMN = FIELDS.index("src")
_DST_COLUMN = FIELDS.index("dst")


class SqliteStore:
    """A ledger store in three SQLite tables.

    Outside a transaction of the caller every post is one `BEGIN IMMEDIATE` (a deferred one fails under several
    writers). Several processes should take turns with `Turnstile`.

    Parameters
    ----------
    connection : sqlite3.Connection
        In autocommit (`isolation_level=None`), as Django hands it out.
    policies : tuple of Policy
        The dated rules.
    prefix : str
        Of the table names.

    """

    def __init__(self, connection: sqlite3.Connection, policies: tuple[Policy, ...], prefix: str = "ledger") -> None:
        self.connection = connection
        self.policies = policies
        self._prefix = prefix
        row = f"{prefix}_row"  # the three table names
        account = f"{prefix}_account"
        head = f"{prefix}_head"
        json_list = "(SELECT value FROM json_each(?))"  # the values of a list that is bound as one JSON text
        columns = ", ".join(f"t.{name}" for name in FIELDS)
        row_placeholders = ", ".join("?" * len(FIELDS))
        account_placeholders = ", ".join("?" * len(Account._fields))

        # Table names are the only thing put into these texts; values are always bound.
        self._sql = {
            "head": f"SELECT number, hash FROM {head}",  # noqa: S608
            # A command is one request to the ledger, such as a transfer, and has an idempotency key. It may write
            # several rows, and each of them has the number of the first one in its column `first`.
            # This query loads all rows of the commands that have the given keys.
            "rows": (
                f"WITH first_numbers AS (SELECT first FROM {row} WHERE key IN {json_list}), "  # noqa: S608
                f"command_rows AS (SELECT {columns} FROM {row} t "
                # This selects the same rows as `t.first IN first_numbers`, but can use indexes. The index on `first`
                # is partial (WHERE first <> number), so each command's first row is looked up by `number` instead.
                "WHERE t.number IN first_numbers OR (t.first IN first_numbers AND t.first <> t.number)) "
                "SELECT * FROM command_rows "
                # A row that ends a reservation of minutes names the reserving row in `settles`; that is loaded too.
                f"UNION SELECT {columns} FROM {row} t JOIN command_rows ON t.number = command_rows.settles "
                "ORDER BY 1"
            ),
            # The later rows that reverse or settle the given rows.
            "later_rows": f"SELECT reverses, settles, number FROM {row} WHERE reverses IN {json_list} "  # noqa: S608
            f"UNION ALL SELECT reverses, settles, number FROM {row} WHERE settles IN {json_list}",
            "issue_and_debt": f"SELECT id FROM {account} WHERE kind IN ('issue', 'debt')",  # noqa: S608
            "pools": f"SELECT DISTINCT pool FROM {account} WHERE id IN {json_list} AND pool IS NOT NULL",  # noqa: S608
            "accounts": f"SELECT {ACCOUNT_COLUMNS} FROM {account} WHERE id IN {json_list} ORDER BY id",  # noqa: S608
            # For each posting of the given visits: the visit, the count of its postings so far (`turn`), and whether
            # the posting is not cancelled.
            "visit_postings": f"SELECT t.visit, t.turn, NOT {build_cancelled_row_sql(prefix)} FROM {row} t "  # noqa: S608
            f"WHERE t.visit IN {json_list} ORDER BY t.visit, t.turn",
            # The services of the given helpers since a moment, without the cancelled ones.
            "services": "SELECT t.helper, t.number, t.served, t.began, t.ended, t.minutes, t.at "  # noqa: S608
            f"FROM {row} t WHERE t.helper IN {json_list} AND t.began >= ? "
            f"AND NOT {build_cancelled_row_sql(prefix)} ORDER BY t.number",
            "insert": f"INSERT INTO {row} ({ROW_COLUMNS}) VALUES ({row_placeholders})",  # noqa: S608
            # Every change to an account raises its `seq`, so the WHERE refuses to overwrite a newer state with an
            # older one. `flush` then finds too few saved accounts and raises.
            "account": f"INSERT INTO {account} ({ACCOUNT_COLUMNS}) VALUES ({account_placeholders}) "  # noqa: S608
            "ON CONFLICT (id) DO UPDATE SET floor = excluded.floor, ceiling = excluded.ceiling, pool = excluded.pool, "
            "status = excluded.status, seq = excluded.seq, posted = excluded.posted, held_out = excluded.held_out, "
            "held_in = excluded.held_in, owed = excluded.owed WHERE seq < excluded.seq",
            "move_head": f"UPDATE {head} SET number = ?, hash = ? WHERE number = ?",  # noqa: S608
            "find": f"SELECT {ROW_COLUMNS} FROM {row} WHERE key IN {json_list}",  # noqa: S608
            "journal": f"SELECT {ROW_COLUMNS} FROM {row} WHERE number > ? ORDER BY number",  # noqa: S608
            "all_accounts": f"SELECT {ACCOUNT_COLUMNS} FROM {account} ORDER BY id",  # noqa: S608
        }
        connection.execute("PRAGMA recursive_triggers = ON")  # without it INSERT OR REPLACE deletes past the guards

    def create(self) -> None:
        """Create the ledger's tables and append-only triggers."""
        for statement in (
            *build_create_tables_sql("sqlite", self._prefix),
            *build_create_triggers_sql("sqlite", self._prefix),
        ):
            self.connection.execute(statement)

    @contextmanager
    def transaction(self) -> Iterator[None]:
        """Run a block atomically, joining a transaction that is already open."""
        if self.connection.in_transaction:
            yield
            return

        self.connection.execute("BEGIN IMMEDIATE")
        try:
            yield
            self.connection.execute("COMMIT")
        except BaseException:
            if self.connection.in_transaction:
                self.connection.execute("ROLLBACK")
            raise

    def _run_named_query(self, name: str, *values: Any) -> list[tuple[Any, ...]]:
        return self.connection.execute(self._sql[name], values).fetchall()

    def load_locked(self, wanted: Needs) -> State:
        """Load the part of the ledger that some commands need; the immediate transaction serves as the lock.

        `wanted.keys` are the keys of the commands that are about to be posted, and of the transfers that they refer to.
        A command's own rows exist only if it has been posted before and is now being repeated.
        """
        command_rows = self._run_named_query("rows", json.dumps(wanted.keys))
        account_ids = self._list_needed_account_ids(wanted, command_rows)
        head = self._run_named_query("head")[0]
        accounts = self._run_named_query("accounts", json.dumps(account_ids))

        # The later rows that reverse or settle those rows; the numbers are bound once for each of the two.
        row_numbers = json.dumps([row[_NUMBER_COLUMN] for row in command_rows])
        later_rows = self._run_named_query("later_rows", row_numbers, row_numbers) if command_rows else ()

        # The rules on earning need to know whether a visit was credited before, and the helpers' other recent visits.
        visit_postings = self._run_named_query("visit_postings", json.dumps(wanted.visits)) if wanted.visits else ()
        services = self._run_named_query("services", json.dumps(wanted.helpers), wanted.since) if wanted.helpers else ()
        return build_state_from_rows(
            self.policies,
            head=head,
            accounts=accounts,
            rows=command_rows,
            answers=later_rows,
            uses=visit_postings,
            services=services,
        )

    def _list_needed_account_ids(self, wanted: Needs, rows: Sequence[tuple[Any, ...]]) -> list[int]:
        """Return the sorted ids of the accounts that the commands name, of those in `rows`, and of their pools.

        An account's pool is the shared account that takes its surplus, so a credit to the account may change it too.
        """
        account_ids = {*wanted.accounts}
        for row in rows:
            account_ids.add(row[_SRC_COLUMN])
            if row[_DST_COLUMN] is not None:
                account_ids.add(row[_DST_COLUMN])
        if wanted.roles:  # the issue account and the debt account, of which a ledger has only one each
            account_ids |= {account for (account,) in self._run_named_query("issue_and_debt")}

        account_ids |= {pool for (pool,) in self._run_named_query("pools", json.dumps(sorted(account_ids)))}
        return sorted(account_ids)

    def flush(self, rows: Sequence[Row], accounts: Sequence[Account], texts: Mapping[int, str]) -> None:
        """Write journal rows, accounts and the head, raising TornError if a row count is wrong.

        `texts`, the rows as they were hashed, belongs to the `Store` protocol and is not needed here.
        """
        connection = self.connection
        last_row = rows[-1]
        previous_head_number = rows[0].number - 1

        inserted_rows = connection.executemany(self._sql["insert"], rows).rowcount
        saved_accounts = connection.executemany(self._sql["account"], accounts).rowcount
        head_values = (last_row.number, last_row.hash, previous_head_number)
        moved_heads = connection.execute(self._sql["move_head"], head_values).rowcount

        counts = (inserted_rows, saved_accounts, moved_heads)
        expected_counts = (len(rows), len(accounts), 1)
        if counts != expected_counts:
            raise TornError(f"wrote {counts}, expected {expected_counts}")

    def find(self, keys: Sequence[str]) -> dict[str, Row]:
        """Return the journal rows that have the given idempotency keys."""
        rows = (Row(*values) for values in self._run_named_query("find", json.dumps(list(keys))))
        return {row.key: row for row in rows}

    def rows(self, after: int = 0) -> Iterator[Row]:
        """Iterate over the journal's rows in order, starting after row number `after`."""
        return (Row(*row) for row in self.connection.execute(self._sql["journal"], (after,)))

    def accounts(self) -> list[Account]:
        """Return all ledger accounts, ordered by number."""
        return [Account(*values) for values in self._run_named_query("all_accounts")]

    def head(self) -> tuple[int, str]:
        """Return the number and hash of the journal's last row."""
        number, head_hash = self._run_named_query("head")[0]
        return number, head_hash
