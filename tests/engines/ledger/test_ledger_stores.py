"""Memory, SQLite and PostgreSQL answer alike to the byte; what a store refuses to hold it refuses."""

from __future__ import annotations

import sqlite3
import subprocess
import sys
from itertools import cycle, islice
from pathlib import Path
from typing import NamedTuple

import psycopg
import pytest

from mulin.engines.ledger import MemoryStore, PostgresStore, SqliteStore, audit, post
from mulin.engines.ledger.schema import build_create_triggers_sql, build_drop_triggers_sql
from tests.engines.ledger import sample_ledger
from tests.engines.ledger import stores as ledger_stores
from tests.engines.ledger.workload import Workload


class FedStore(NamedTuple):
    """What a store answered to a workload, and what it holds afterwards."""

    answers: list[object]
    head: tuple[int, str]
    accounts: list[object]
    rows: list[object]


def feed_workload(store: object, seed: int, batches: int) -> FedStore:
    """Post single commands, batches and chains drawn from one seed."""
    workload = Workload(seed)
    answers = [post(store, sample_ledger.build_account_openings())]
    # In turn: two single commands, a batch of seven, and three commands that are linked as one chain.
    shapes = cycle([(1, ()), (1, ()), (7, ()), (3, [(0, 3)])])
    for size, chains in islice(shapes, batches):
        answers.append(post(store, list(workload.stream(size)), linked=chains))
    return FedStore(answers, store.head(), store.accounts(), list(store.rows()))


def post_earning(store: object, key: str) -> str:
    """Post an earning of Anna's and return the code of its result."""
    (result,) = post(store, [sample_ledger.build_earning(key, sample_ledger.ANNA)])
    return sample_ledger.get_result_code(result)


def test_the_three_stores_answer_alike(tmp_path: Path, postgres_url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    expected = feed_workload(MemoryStore(sample_ledger.POLICIES), seed=5, batches=200)
    # Writing a batch in parts must not change the result.
    monkeypatch.setattr("mulin.engines.ledger.store.FLUSH_BATCH_ROWS", 2)

    fed_sqlite = feed_workload(ledger_stores.open_sqlite(tmp_path / "l.db"), seed=5, batches=200)
    assert fed_sqlite == expected

    with ledger_stores.create_temporary_schema(postgres_url) as schema_name:
        store = ledger_stores.open_postgres(postgres_url, schema_name, create=True)
        fed_postgres = feed_workload(store, seed=5, batches=200)
        assert fed_postgres == expected
        assert audit(store.rows(), store.accounts(), store.head()) == []
        store.connection.close()

    row_count, _head_hash = expected.head
    assert row_count > 140


@pytest.mark.parametrize("batch_rows", [1, 200])
def test_every_store_keeps_rare_characters_and_posts_a_repeated_key_once(
    tmp_path: Path, postgres_url: str, batch_rows: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("mulin.engines.ledger.store.FLUSH_BATCH_ROWS", batch_rows)
    rare_text = "\u200b'\"\\%s{}\n\r\t\x01\x7f\u2028\\n,null\\"
    with ledger_stores.create_temporary_schema(postgres_url) as schema_name:
        sqlite_store = ledger_stores.open_sqlite(tmp_path / "l.db")
        postgres_store = ledger_stores.open_postgres(postgres_url, schema_name, create=True)
        heads = set()
        for store in (MemoryStore(sample_ledger.POLICIES), sqlite_store, postgres_store):
            sample_ledger.open_accounts(store)
            command = sample_ledger.build_earning("钥-𠮷𪚥", sample_ledger.ANNA, served=rare_text)
            donation = sample_ledger.build_transfer(
                "null", "donate", sample_ledger.ANNA, sample_ledger.POOL, minutes=30
            )
            answers = post(store, [command, command, donation])
            assert [sample_ledger.get_result_code(result) for result in answers] == ["Posted", "Exists", "Posted"]
            assert store.find(["钥-𠮷𪚥"])["钥-𠮷𪚥"].served == rare_text
            assert audit(store.rows(), store.accounts(), store.head()) == []
            heads.add(store.head())

        postgres_store.connection.close()
    assert len(heads) == 1


def test_sqlite_journal_is_append_only(tmp_path: Path) -> None:
    store = sample_ledger.open_accounts(ledger_stores.open_sqlite(tmp_path / "l.db"))
    execute = store.connection.execute
    for statement in (
        "UPDATE ledger_row SET minutes = 9 WHERE number = 1",
        "DELETE FROM ledger_row",
        "DELETE FROM ledger_account",
        "INSERT OR REPLACE INTO ledger_row SELECT * FROM ledger_row WHERE number = 3",
        "INSERT OR REPLACE INTO ledger_account SELECT * FROM ledger_account",
    ):
        with pytest.raises(sqlite3.IntegrityError):
            execute(statement)

    # Without the triggers a row can be changed, and the audit finds it.
    for statement in build_drop_triggers_sql("sqlite"):
        execute(statement)

    execute("UPDATE ledger_row SET made_by = 'other' WHERE number = 3")

    findings = audit(store.rows(), store.accounts(), store.head())
    assert [(finding.code, finding.number) for finding in findings] == [("hash", 3)]

    for statement in build_create_triggers_sql("sqlite"):
        execute(statement)

    with pytest.raises(sqlite3.IntegrityError):
        execute("DELETE FROM ledger_row")


def test_postgres_journal_is_append_only(postgres_url: str) -> None:
    with ledger_stores.create_temporary_schema(postgres_url) as schema_name:
        store = sample_ledger.open_accounts(ledger_stores.open_postgres(postgres_url, schema_name, create=True))
        for statement in (
            "UPDATE ledger_row SET minutes = 9 WHERE number = 1",
            "DELETE FROM ledger_row",
            "TRUNCATE ledger_row",
            "TRUNCATE ledger_account",
        ):
            with pytest.raises(psycopg.errors.RaiseException):
                store.connection.execute(statement)

        store.connection.close()


def test_a_post_joins_the_transaction_of_the_caller(tmp_path: Path, postgres_url: str) -> None:
    with ledger_stores.create_temporary_schema(postgres_url) as schema_name:
        for store in (
            ledger_stores.open_sqlite(tmp_path / "l.db"),
            ledger_stores.open_postgres(postgres_url, schema_name, create=True),
        ):
            sample_ledger.open_accounts(store)
            head_before = store.head()

            store.connection.execute("BEGIN")
            result_code = post_earning(store, key="a")
            store.connection.execute("ROLLBACK")

            assert result_code == "Posted"
            assert store.head() == head_before
            assert store.find(["a"]) == {}
            store.connection.close()


def test_post_commits_on_a_connection_without_autocommit(postgres_url: str) -> None:
    with ledger_stores.create_temporary_schema(postgres_url) as schema_name:
        sample_ledger.open_accounts(ledger_stores.open_postgres(postgres_url, schema_name, create=True))
        with psycopg.connect(postgres_url, options=f"-c search_path={schema_name}") as connection:
            store = PostgresStore(connection, sample_ledger.POLICIES)
            result_code = post_earning(store, key="a")
            assert result_code == "Posted"
            assert connection.info.transaction_status == psycopg.pq.TransactionStatus.IDLE
        with psycopg.connect(postgres_url, options=f"-c search_path={schema_name}") as connection:
            assert "a" in PostgresStore(connection, sample_ledger.POLICIES).find(["a"])


def test_the_engine_needs_no_driver() -> None:
    script = (
        "import sys; sys.modules['psycopg'] = None; import mulin.engines.ledger as l; print(l.PostgresStore.__name__)"
    )
    process = subprocess.run(
        [sys.executable, "-c", script], capture_output=True, text=True, check=True, env={"PYTHONPATH": "src"}
    )

    assert process.stdout == "PostgresStore\n"


def test_sqlite_needs_the_tables_only_once(tmp_path: Path) -> None:
    sample_ledger.open_accounts(ledger_stores.open_sqlite(tmp_path / "l.db"))
    reopened_store = ledger_stores.open_sqlite(tmp_path / "l.db")

    assert isinstance(reopened_store, SqliteStore)
    row_count, _head_hash = reopened_store.head()
    assert row_count == len(sample_ledger.build_account_openings())
