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

# The asynchronous commit releases the head's lock at once. A tiny durable transaction then waits for the disk, together
# with those of other writers: its record follows ours in the log, so flushing it flushes both.
_COMMIT = "SET LOCAL synchronous_commit = off; COMMIT; SELECT pg_logical_emit_message(true, 'ledger', '')"
_COPY = f"COPY {{}}_row ({ROW_COLUMNS}) FROM STDIN"
_SETTINGS_FIELD_COUNT = 7  # an `Account` begins with its settings, from id to status
_IDLE = 0  # psycopg.pq.TransactionStatus.IDLE; the driver is not needed to import this


class PostgresStore:
    """A ledger store in three PostgreSQL tables, used through one function that loads and one that writes.

    A post of its own asks the server twice: begin and load, flush and commit. It returns only when everything it wrote
    is on disk.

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
        self._own = False  # whether this store began the transaction
        self._ahead = ExitStack()  # holds an open COPY until the last flush
        self._copy: psycopg.Copy | None = None
        self._loaded = State()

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
        """Run a block atomically, joining any open transaction; a new one commits at the last `flush`."""
        connection = self.connection
        self._own = connection.info.transaction_status == _IDLE
        try:
            with self._ahead:
                yield
        finally:
            began_transaction = self._own
            self._own = False
            self._copy = None
            if began_transaction and not connection.closed and connection.info.transaction_status != _IDLE:
                connection.rollback()  # nothing was written, or something went wrong

    def load_locked(self, wanted: Needs) -> State:
        """Lock the ledger's head row, which serialises all writers, and load the part that the commands need."""
        begin = "BEGIN; " if self._own and self.connection.autocommit else ""
        cursor = self._execute_in_one_round_trip(
            f"{begin}SELECT {self._prefix}_load(%s::bigint[], %s::text[], %s::text[], %s::text[], %s, %s)",
            *map(list, (wanted.accounts, wanted.keys, wanted.visits, wanted.helpers)),
            wanted.since,
            wanted.roles,
        )
        if begin:
            cursor.nextset()  # skip the result of BEGIN

        [(state_json,)] = cursor.fetchall()
        head, account_columns, rows, answers, uses, services = json.loads(state_json)
        # An aggregate over no rows is null.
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
        """Write rows, accounts and head with checked row counts, and commit if the store began the transaction.

        Without accounts more will follow: the server copies the rows while the next ones are computed.
        """
        prefix = self._prefix
        last_row = rows[-1]
        if not accounts and self._copy is None:
            self._copy = self._ahead.enter_context(self.connection.cursor().copy(_COPY.format(prefix).encode()))

        if self._copy is not None:
            for row in rows:
                self._copy.write_row(row)
            rows = ()

        if not accounts:
            return

        # Most accounts keep their settings. Sending only their figures costs half as much.
        loaded_accounts = self._loaded.accounts
        same_settings: list[Account] = []
        new_settings: list[Account] = []
        for account in accounts:
            loaded_account = loaded_accounts.get(account.id, ())
            if account[:_SETTINGS_FIELD_COUNT] == loaded_account[:_SETTINGS_FIELD_COUNT]:
                same_settings.append(account)
            else:
                new_settings.append(account)

        figure_fields = (0, 7, 8, 9, 10, 11)  # id, seq, posted, held_out, held_in, owed
        columns = [[account[index] for account in same_settings] for index in figure_fields]
        sql = f"SELECT {prefix}_flush(%s::{prefix}_row[], %s::{prefix}_account[], {'%s::bigint[], ' * 6}%s, %s, %s)"
        values = list(rows), new_settings, *columns, self._loaded.number, last_row.number, last_row.hash
        if self._own:
            sql = f"{sql}; {_COMMIT}"
        self._ahead.close()
        self._execute_in_one_round_trip(sql, *values)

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
