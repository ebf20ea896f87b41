"""A ledger store in PostgreSQL, on a psycopg connection supplied by the caller."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from typing import TYPE_CHECKING, Any

from mulin.engines.ledger.account import Account
from mulin.engines.ledger.assemble import ACCOUNT_COLUMNS, ROW_COLUMNS, build_state_from_rows
from mulin.engines.ledger.pg_functions import build_pg_function_sql
from mulin.engines.ledger.policy import Policy
from mulin.engines.ledger.row import Row
from mulin.engines.ledger.schema import build_create_tables_sql, build_create_triggers_sql
from mulin.engines.ledger.state import State
from mulin.engines.ledger.store import Needs

if TYPE_CHECKING:
    import psycopg

# Commits a post. An ordinary COMMIT would hold the head's lock while it waits for the disk, and so block other writers.
# This one does not wait. The SELECT after it writes an empty message to the write-ahead log, in a transaction of its
# own that does wait. The log is flushed in order, so once that message is on disk, the post is too.
# The server ends that second transaction with the statement, so none is left open, with or without autocommit.
_COMMIT = "SET LOCAL synchronous_commit = off; COMMIT; SELECT pg_logical_emit_message(true, 'ledger', '')"
_COPY = f"COPY {{}}_row ({ROW_COLUMNS}) FROM STDIN"  # `{}` takes the table prefix
_SETTINGS_FIELD_COUNT = 7  # an `Account` is a NamedTuple that begins with id, kind, owner, floor, ceiling, pool, status
_IDLE = 0  # psycopg.pq.TransactionStatus.IDLE; the driver is not needed to import this


class PostgresStore:
    """A ledger store in three PostgreSQL tables, used through one function that loads and one that writes.

    The ledger's `post` enters `transaction`, calls `load_locked`, and then calls `flush` if there is anything to write.
    Unless the caller has a transaction open, that normally takes two round trips: BEGIN is sent with the load, and
    COMMIT with the flush. The post then returns only when everything it wrote is on disk.

    Parameters
    ----------
    connection : psycopg.Connection
        READ COMMITTED, the default. Inside a transaction of the caller a post joins it.
    policies : tuple of Policy
        The dated rules.
    prefix : str
        Of the tables and functions.

    """

    def __init__(
        self, connection: psycopg.Connection[Any], policies: tuple[Policy, ...], prefix: str = "ledger"
    ) -> None:
        self.connection = connection
        self.policies = policies
        self._prefix = prefix
        self._owns_transaction = False  # whether this store began the transaction
        self._copy_stack = ExitStack()  # holds an open COPY until the last flush
        self._copy: psycopg.Copy | None = None
        self._loaded = State()  # what `load_locked` last returned; `flush` compares against it

    def create(self) -> None:
        """Create the ledger's tables, append-only triggers and functions."""
        prefix = self._prefix
        for statement in (
            *build_create_tables_sql("postgresql", prefix),
            *build_create_triggers_sql("postgresql", prefix),
            *build_pg_function_sql(prefix),
        ):
            self.connection.execute(statement.encode())

    @contextmanager
    def transaction(self) -> Iterator[None]:
        """Wrap one post, and roll back a transaction that the post began but did not commit.

        If the caller has a transaction open, the post joins it, and the caller commits or rolls back. Otherwise the
        store owns the transaction. BEGIN and COMMIT are not sent here, because each would cost a round trip:
        `load_locked` sends BEGIN with its query, and the last `flush` sends COMMIT with its own.
        """
        self._owns_transaction = self.connection.info.transaction_status == _IDLE
        try:
            with self._copy_stack:  # ends a COPY that a failed post has left open
                yield
        finally:
            owned_transaction = self._owns_transaction
            self._owns_transaction = False
            self._copy = None
            if owned_transaction:
                self._roll_back_if_uncommitted()

    def _roll_back_if_uncommitted(self) -> None:
        """Roll back the store's transaction if it is still open: the post failed, or had nothing to write."""
        connection = self.connection
        if not connection.closed and connection.info.transaction_status != _IDLE:
            connection.rollback()

    def load_locked(self, wanted: Needs) -> State:
        """Lock the ledger's head row, which serialises all writers, and load the part that the commands need."""
        # Without autocommit the driver begins the transaction itself.
        must_begin = self._owns_transaction and self.connection.autocommit
        begin = "BEGIN; " if must_begin else ""
        cursor = self._execute_in_one_round_trip(
            f"{begin}SELECT {self._prefix}_load(%s::bigint[], %s::text[], %s::text[], %s::text[], %s, %s)",
            list(wanted.accounts),
            list(wanted.keys),
            list(wanted.visits),
            list(wanted.helpers),
            wanted.since,  # the Unix time from which the helpers' credited visits are loaded
            wanted.roles,  # whether the issue account and the debt account are needed
        )
        if must_begin:
            cursor.nextset()  # skip the result of BEGIN

        [(state_json,)] = cursor.fetchall()
        # `head` is the number and hash of the journal's last row, and `rows` are those of the wanted keys' commands.
        # `answers` are the later rows that reverse or settle them, `uses` the earlier postings of the wanted visits,
        # and `services` the wanted helpers' recent credited visits.
        head, account_columns, rows, answers, uses, services = json.loads(state_json)
        # Accounts arrive as one array per column. Any array is null when it has no entries.
        accounts = zip(*(column or () for column in account_columns), strict=True)
        state = build_state_from_rows(
            self.policies,
            head=head,
            accounts=accounts,
            rows=rows or (),
            answers=answers or (),
            uses=uses or (),
            services=services or (),
        )
        self._loaded = state
        return state

    def flush(self, rows: Sequence[Row], accounts: Sequence[Account], texts: Mapping[int, str]) -> None:
        """Write new journal rows; at a post's last flush also its accounts and the head.

        A large post flushes its rows in batches, and passes `accounts` only with the last one. The earlier batches are
        sent by COPY, so that the server stores them while the next ones are computed. `texts`, the rows as they were
        hashed, belongs to the `Store` protocol and is not needed here.
        """
        last_row = rows[-1]
        is_last_flush = bool(accounts)
        if not is_last_flush:
            self._copy_rows(rows)
            return

        is_copy_open = self._copy is not None
        if is_copy_open:  # the last rows go the same way as the earlier ones
            self._copy_rows(rows)
            rows_to_insert = []
        else:
            rows_to_insert = list(rows)

        self._finish_post(rows_to_insert, accounts, last_row)

    def _finish_post(self, rows_to_insert: list[Row], accounts: Sequence[Account], last_row: Row) -> None:
        """Call the SQL function `<prefix>_flush`, and commit if the store began the transaction.

        The function inserts the rows, saves the accounts and moves the head to `last_row`. It raises an error if the
        number of new rows or of saved accounts is wrong, or if the head is no longer where it was loaded.
        """
        # Most accounts keep their settings. Sending only their figures costs half as much.
        same_settings, new_settings = self._split_accounts_by_settings_change(accounts)
        prefix = self._prefix
        sql = (
            f"SELECT {prefix}_flush(%s::{prefix}_row[], %s::{prefix}_account[], "
            "%s::bigint[], %s::bigint[], %s::bigint[], %s::bigint[], %s::bigint[], %s::bigint[], %s, %s, %s)"
        )
        if self._owns_transaction:
            sql = f"{sql}; {_COMMIT}"

        arguments = (
            rows_to_insert,
            new_settings,
            [account.id for account in same_settings],
            [account.seq for account in same_settings],
            [account.posted for account in same_settings],
            [account.held_out for account in same_settings],
            [account.held_in for account in same_settings],
            [account.owed for account in same_settings],
            self._loaded.number,  # where the head was
            last_row.number,
            last_row.hash,
        )
        self._copy_stack.close()  # ends the COPY, if one is open
        self._execute_in_one_round_trip(sql, *arguments)

    def _copy_rows(self, rows: Sequence[Row]) -> None:
        """Send rows through the transaction's COPY, which the first call opens."""
        if self._copy is None:
            copy_sql = _COPY.format(self._prefix).encode()
            self._copy = self._copy_stack.enter_context(self.connection.cursor().copy(copy_sql))
        for row in rows:
            self._copy.write_row(row)

    def _split_accounts_by_settings_change(self, accounts: Sequence[Account]) -> tuple[list[Account], list[Account]]:
        """Return the accounts whose settings are still as loaded, and those that are new or have new settings."""
        loaded_accounts = self._loaded.accounts
        same_settings: list[Account] = []
        new_settings: list[Account] = []
        for account in accounts:
            loaded_account = loaded_accounts.get(account.id)  # None for a new account
            settings = account[:_SETTINGS_FIELD_COUNT]
            if loaded_account is not None and loaded_account[:_SETTINGS_FIELD_COUNT] == settings:
                same_settings.append(account)
            else:
                new_settings.append(account)
        return same_settings, new_settings

    def _execute_in_one_round_trip(self, sql: str, *values: Any) -> psycopg.Cursor[Any]:
        """Send several SQL statements in one round trip, which requires binding their values on the client."""
        from psycopg import ClientCursor  # a ledger on SQLite needs no driver

        return self.connection.execute(ClientCursor(self.connection).mogrify(sql, values).encode())

    def find(self, keys: Sequence[str]) -> dict[str, Row]:
        """Return the journal rows that have the given idempotency keys."""
        sql = f"SELECT {ROW_COLUMNS} FROM {self._prefix}_row WHERE key = ANY(%s::text[])"  # noqa: S608 - table name
        rows = (Row(*values) for values in self._run_read_query(sql, list(keys)))
        return {row.key: row for row in rows}

    def rows(self, after: int = 0) -> Iterator[Row]:
        """Iterate over the journal's rows in order, starting after row number `after`."""
        sql = f"SELECT {ROW_COLUMNS} FROM {self._prefix}_row WHERE number > %s ORDER BY number"  # noqa: S608
        return (Row(*row) for row in self._run_read_query(sql, after))

    def accounts(self) -> list[Account]:
        """Return all ledger accounts, ordered by number."""
        sql = f"SELECT {ACCOUNT_COLUMNS} FROM {self._prefix}_account ORDER BY id"  # noqa: S608
        return [Account(*values) for values in self._run_read_query(sql)]

    def head(self) -> tuple[int, str]:
        """Return the number and hash of the journal's last row."""
        sql = f"SELECT number, hash FROM {self._prefix}_head"  # noqa: S608
        number, head_hash = self._run_read_query(sql)[0]
        return number, head_hash

    def _run_read_query(self, sql: str, *values: Any) -> list[tuple[Any, ...]]:
        """Run a query and fetch its rows without leaving a transaction open."""
        was_idle = self.connection.info.transaction_status == _IDLE
        rows = self.connection.execute(sql.encode(), values).fetchall()
        if was_idle and not self.connection.autocommit:
            self.connection.commit()
        return rows
