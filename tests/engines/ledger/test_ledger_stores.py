"""Memory, SQLite and PostgreSQL answer alike to the byte; what a store refuses to hold it refuses."""

from __future__ import annotations

import sqlite3
import subprocess
import sys
from pathlib import Path

import psycopg
import pytest

from mulin.engines.ledger import MemoryStore, PostgresStore, SqliteStore, audit, post
from mulin.engines.ledger.schema import build_create_triggers_sql, build_drop_triggers_sql
from tests.engines.ledger import sample_ledger
from tests.engines.ledger import stores as ledger_stores
from tests.engines.ledger.workload import Workload


def feed(store: object, seed: int, batches: int) -> tuple[list[object], tuple[int, str], list[object], list[object]]:
    """Post single commands, batches and chains drawn from one seed."""
    workload = Workload(seed)
    answers = [post(store, sample_ledger.accounts())]
    for position in range(batches):
        size = (1, 1, 7, 3)[position % 4]
        answers.append(post(store, list(workload.stream(size)), [(0, 3)] if position % 4 == 3 else ()))
    return answers, store.head(), store.accounts(), list(store.rows())


def test_the_three_stores_answer_alike(tmp_path: Path, postgres_url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    expected = feed(MemoryStore(sample_ledger.POLICIES), 5, 200)
    monkeypatch.setattr(
        "mulin.engines.ledger.store.FLUSH_BATCH_ROWS", 2
    )  # a batch is written in parts, which nobody can tell

    assert feed(ledger_stores.sqlite(tmp_path / "l.db"), 5, 200) == expected

    with ledger_stores.schema(postgres_url) as schema_name:
        store = ledger_stores.postgres(postgres_url, schema_name, create=True)
        assert feed(store, 5, 200) == expected
        assert audit(store.rows(), store.accounts(), store.head()) == []
        store.connection.close()

    assert expected[1][0] > 140


@pytest.mark.parametrize("part", [1, 200])
def test_rare_characters_and_a_key_seen_twice(
    tmp_path: Path, postgres_url: str, part: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("mulin.engines.ledger.store.FLUSH_BATCH_ROWS", part)
    rare_text = "\u200b'\"\\%s{}\n\r\t\x01\x7f\u2028\\n,null\\"
    with ledger_stores.schema(postgres_url) as schema_name:
        stores = (
            MemoryStore(sample_ledger.POLICIES),
            ledger_stores.sqlite(tmp_path / "l.db"),
            ledger_stores.postgres(postgres_url, schema_name, create=True),
        )
        heads = set()
        for store in stores:
            sample_ledger.founded(store)
            command = sample_ledger.earning("钥-𠮷𪚥", sample_ledger.ANNA, served=rare_text)
            donation = sample_ledger.moving("null", "donate", sample_ledger.ANNA, sample_ledger.POOL, 30)
            answers = post(store, [command, command, donation])
            assert [sample_ledger.code(result) for result in answers] == ["Posted", "Exists", "Posted"]
            assert store.find(["钥-𠮷𪚥"])["钥-𠮷𪚥"].served == rare_text
            assert audit(store.rows(), store.accounts(), store.head()) == []
            heads.add(store.head())

        stores[2].connection.close()
    assert len(heads) == 1


def test_sqlite_journal_is_append_only(tmp_path: Path) -> None:
    store = sample_ledger.founded(ledger_stores.sqlite(tmp_path / "l.db"))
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

    for statement in build_drop_triggers_sql("sqlite"):
        execute(statement)

    execute("UPDATE ledger_row SET made_by = 'other' WHERE number = 3")

    assert [(finding.code, finding.number) for finding in audit(store.rows(), store.accounts(), store.head())] == [
        ("hash", 3)
    ]

    for statement in build_create_triggers_sql("sqlite"):
        execute(statement)

    with pytest.raises(sqlite3.IntegrityError):
        execute("DELETE FROM ledger_row")


def test_postgres_journal_is_append_only(postgres_url: str) -> None:
    with ledger_stores.schema(postgres_url) as schema_name:
        store = sample_ledger.founded(ledger_stores.postgres(postgres_url, schema_name, create=True))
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
    with ledger_stores.schema(postgres_url) as schema_name:
        for store in (
            ledger_stores.sqlite(tmp_path / "l.db"),
            ledger_stores.postgres(postgres_url, schema_name, create=True),
        ):
            sample_ledger.founded(store)
            head_before = store.head()
            store.connection.execute("BEGIN")
            assert sample_ledger.code(post(store, [sample_ledger.earning("a", sample_ledger.ANNA)])[0]) == "Posted"
            store.connection.execute("ROLLBACK")
            assert (store.head(), store.find(["a"])) == (head_before, {})
            store.connection.close()


def test_a_connection_that_does_not_commit_by_itself(postgres_url: str) -> None:
    with ledger_stores.schema(postgres_url) as schema_name:
        sample_ledger.founded(ledger_stores.postgres(postgres_url, schema_name, create=True))
        with psycopg.connect(postgres_url, options=f"-c search_path={schema_name}") as connection:
            store = PostgresStore(connection, sample_ledger.POLICIES)
            assert sample_ledger.code(post(store, [sample_ledger.earning("a", sample_ledger.ANNA)])[0]) == "Posted"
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
    sample_ledger.founded(ledger_stores.sqlite(tmp_path / "l.db"))
    reopened_store = ledger_stores.sqlite(tmp_path / "l.db")

    assert isinstance(reopened_store, SqliteStore)
    assert reopened_store.head()[0] == len(sample_ledger.accounts())
