"""A fault at every statement of a commit, one after another: either all of a post is there or nothing of it."""

from __future__ import annotations

import sqlite3
from pathlib import Path

import pytest

from mulin.engines.ledger import MemoryStore, PostgresStore, Row, SqliteStore, TornError, audit, post
from mulin.engines.ledger.store import FLUSH_BATCH_ROWS
from tests.engines.ledger import sample_ledger, stores


class FaultError(Exception):
    """The fault that a test injects."""


class Tripwire:
    """A connection that fails at its statement number `step`: before running it, or with `after`, once it has run."""

    def __init__(self, connection: object, step: int, *, after: bool) -> None:
        self.connection = connection
        self.failing_step = step
        self.fails_after_running = after
        self.statement_count = 0

    def __getattr__(self, name: str) -> object:
        attribute = getattr(self.connection, name)
        if name not in {"execute", "executemany", "cursor", "commit"}:
            return attribute

        def guarded(*arguments: object) -> object:
            # What cleans up after the fault must run.
            if arguments and "ROLLBACK" in str(arguments[0]):
                return attribute(*arguments)

            self.statement_count += 1
            if self.statement_count != self.failing_step:
                return attribute(*arguments)

            if self.fails_after_running:
                attribute(*arguments)
            raise FaultError

        return guarded


COMMANDS = [
    sample_ledger.build_earning("a", sample_ledger.ANNA, 240, begin=sample_ledger.NOW - 20 * sample_ledger.HOUR),
    sample_ledger.build_transfer("b", "donate", sample_ledger.ANNA, sample_ledger.POOL, 30),
    sample_ledger.build_follow_up("c", "reversal", "a"),
]


def post_with_fault(store: SqliteStore | PostgresStore, step: int, *, after: bool) -> bool:
    """Post with a fault at one step, check the store, and post again without it; say whether the fault was reached."""
    real_connection = store.connection
    head_before = store.head()
    tripwire = Tripwire(real_connection, step, after=after)
    store.connection = tripwire

    try:
        post(store, COMMANDS)
    except FaultError:
        fault_reached = True
    else:
        fault_reached = False

    store.connection = real_connection
    stored_rows = store.find(["a", "b", "c"])

    # All or nothing: the head has moved exactly when the three rows are there.
    assert len(stored_rows) in {0, 3}
    assert (store.head() != head_before) == bool(stored_rows)
    assert audit(store.rows(), store.accounts(), store.head()) == []

    # Whoever got no answer asks again with the same keys, and again.
    for _ in range(2):
        post(store, COMMANDS)
        assert len(store.find(["a", "b", "c"])) == 3
    assert audit(store.rows(), store.accounts(), store.head()) == []

    return fault_reached


def compute_expected_head() -> tuple[int, str]:
    store = sample_ledger.open_accounts(MemoryStore(sample_ledger.POLICIES))
    post(store, COMMANDS)
    return store.head()


@pytest.mark.parametrize("moment", ["before", "after"])
def test_a_fault_at_each_statement_on_sqlite(tmp_path: Path, moment: str) -> None:
    # The fault moves on by one statement, in a new store each time, until the post ends before reaching it.
    steps = 0
    while True:
        steps += 1
        store = sample_ledger.open_accounts(stores.open_sqlite(tmp_path / f"{steps}.db"))
        fault_reached = post_with_fault(store, steps, after=moment == "after")
        assert store.head() == compute_expected_head()
        store.connection.close()
        if not fault_reached:
            break

    assert steps > 10  # the tripwire did see the statements of the post


@pytest.mark.parametrize("batch_rows", [1, FLUSH_BATCH_ROWS])
@pytest.mark.parametrize("moment", ["before", "after"])
def test_a_fault_at_each_statement_on_postgres(
    postgres_url: str, moment: str, batch_rows: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("mulin.engines.ledger.store.FLUSH_BATCH_ROWS", batch_rows)

    # As on SQLite, the fault moves on until the post ends before reaching it.
    steps = 0
    while True:
        steps += 1
        with stores.create_temporary_schema(postgres_url) as schema_name:
            store = sample_ledger.open_accounts(stores.open_postgres(postgres_url, schema_name, create=True))
            fault_reached = post_with_fault(store, steps, after=moment == "after")
            assert store.head() == compute_expected_head()
            store.connection.close()
        if not fault_reached:
            break

    # Writing the rows one by one takes more statements than writing them at once.
    fewest_steps = 3 if batch_rows > 1 else 4
    assert steps >= fewest_steps


def test_a_store_that_writes_less_than_it_should_is_caught(tmp_path: Path) -> None:
    store = sample_ledger.open_accounts(stores.open_sqlite(tmp_path / "l.db"))
    # This trigger silently drops every update of an account.
    store.connection.execute("CREATE TRIGGER lose BEFORE UPDATE ON ledger_account BEGIN SELECT RAISE(IGNORE); END")
    head_before = store.head()
    with pytest.raises(TornError):
        post(store, COMMANDS[:1])
    assert store.head() == head_before


def test_database_constraints_refuse_invalid_rows(tmp_path: Path) -> None:
    store = sample_ledger.open_accounts(stores.open_sqlite(tmp_path / "l.db"))
    post(store, COMMANDS[:1])
    row = store.find(["a"])["a"]
    last_number, _last_hash = store.head()
    # A valid next row; each case below breaks one constraint.
    next_row = row._replace(number=last_number + 1, key="z", visit="other", src_seq=99, dst_seq=99)
    placeholders = ",".join("?" * len(Row._fields))
    insert = f"INSERT INTO ledger_row VALUES ({placeholders})"  # noqa: S608 - only question marks

    for invalid_row in (
        next_row._replace(key="a"),  # a key that is taken
        next_row._replace(src_seq=row.src_seq),  # an account's sequence number that is taken
        next_row._replace(dst_seq=row.dst_seq),
        next_row._replace(visit=row.visit),  # a visit that has already earned
        next_row._replace(visit=None, turn=None),  # an earning without a visit
        next_row._replace(minutes=0),
        next_row._replace(minutes=-5),
        next_row._replace(dst=next_row.src),
        next_row._replace(dst=None),
        next_row._replace(number=next_row.number + 1),  # a gap in the journal
        next_row._replace(kind="reversal"),  # a reversal that names no row to reverse
    ):
        with pytest.raises(sqlite3.IntegrityError):
            store.connection.execute(insert, invalid_row)
