"""Several writers at once, and writers that are killed: nothing lost, nothing doubled, no drift."""

from __future__ import annotations

import random
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

import psycopg
import pytest

from mulin.engines.ledger import Exists, Posted, PostgresStore, SqliteStore, audit, post
from tests.engines.ledger import sample_ledger, stores
from tests.engines.ledger.writer import PEOPLE, Bank, Job, generate_commands

WRITERS = 3


def start_writer(bank: Bank, job: Job) -> subprocess.Popen:
    """A writer in a process of its own; it notes each key it was answered for."""
    arguments = [str(value) for value in (*bank, *job)]
    return subprocess.Popen(
        [sys.executable, str(Path(__file__).with_name("writer.py")), *arguments],
    )


def populate_store(store: SqliteStore | PostgresStore) -> None:
    sample_ledger.open_accounts(store)
    openings = [sample_ledger.build_opening(100 + index, floor=-10_000_000) for index in range(PEOPLE)]
    post(store, openings)


def read_acknowledged_keys(files: list[Path]) -> list[str]:
    """Whole lines only: the last one may be torn."""
    return [line for file in files if file.exists() for line in file.read_text().split("\n")[:-1]]


def assert_nothing_lost_or_doubled(
    store: SqliteStore | PostgresStore, files: list[Path], resend: Callable[[], None]
) -> None:
    lost_keys = set(read_acknowledged_keys(files)) - store.find(read_acknowledged_keys(files)).keys()

    assert lost_keys == set()

    resend()
    rows = list(store.rows())
    assert len({row.key for row in rows}) == len(rows)
    assert audit(rows, store.accounts(), store.head()) == []


def run_writers_together(bank: Bank, folder: Path, count: int) -> list[Path]:
    files = [folder / f"ack{index}" for index in range(WRITERS)]
    writers = [start_writer(bank, Job(index, 7, count, file)) for index, file in enumerate(files)]

    assert [writer.wait(60) for writer in writers] == [0] * WRITERS

    return files


def test_writers_together_on_sqlite(tmp_path: Path) -> None:
    store = stores.open_sqlite(tmp_path / "l.db")
    populate_store(store)
    files = run_writers_together(Bank("sqlite", str(tmp_path / "l.db")), tmp_path, 40)

    assert len(read_acknowledged_keys(files)) == 40 * WRITERS

    assert_nothing_lost_or_doubled(store, files, lambda: None)


def test_writers_together_on_postgres(postgres_url: str, tmp_path: Path) -> None:
    with stores.create_temporary_schema(postgres_url) as schema_name:
        store = stores.open_postgres(postgres_url, schema_name, create=True)
        populate_store(store)
        files = run_writers_together(Bank("postgres", postgres_url, schema_name), tmp_path, 40)
        assert len(read_acknowledged_keys(files)) == 40 * WRITERS
        assert_nothing_lost_or_doubled(store, files, lambda: None)
        store.connection.close()


def kill_writers(bank: Bank, folder: Path, seed: int, kills: int) -> list[Path]:
    """Writers under load, each killed at a moment drawn from the seed, a new one in its place."""
    rng = random.Random(seed)
    files = []
    kills_left = kills
    running_writers: list[subprocess.Popen] = []
    while kills_left or running_writers:
        while kills_left and len(running_writers) < 2:
            files.append(folder / f"ack{seed}-{kills_left}")
            running_writers.append(start_writer(bank, Job(kills_left, seed, 10_000, files[-1])))
            kills_left -= 1

        writer = running_writers.pop(0)
        file = files[len(files) - len(running_writers) - 1]
        deadline = time.monotonic() + 30
        while (
            not read_acknowledged_keys([file]) and time.monotonic() < deadline
        ):  # killed under load, not while starting
            time.sleep(0.002)

        time.sleep(rng.random() * 0.08)
        writer.send_signal(signal.SIGKILL)

        assert writer.wait(30) == -signal.SIGKILL

    return files


def resend_commands(store: SqliteStore | PostgresStore, folder: Path, seed: int, kills: int) -> None:
    """Everybody asks again for all that was answered and for what was not, twice, with the same keys."""
    for _ in range(2):
        for writer in range(1, kills + 1):
            sent_count = len(read_acknowledged_keys([folder / f"ack{seed}-{writer}"])) + 1
            answers = post(store, list(generate_commands(seed, writer, sent_count)))
            assert all(isinstance(answer, Exists) for answer in answers[:-1])
            assert isinstance(answers[-1], Exists | Posted)


def run_kills(bank: Bank, folder: Path, *, seed: int, kills: int) -> None:
    store = bank.store()
    files = kill_writers(bank, folder, seed, kills)

    assert all(read_acknowledged_keys([file]) for file in files)

    assert_nothing_lost_or_doubled(store, files, lambda: resend_commands(store, folder, seed, kills))
    store.connection.close()


def test_killed_writers_on_sqlite(tmp_path: Path) -> None:
    populate_store(stores.open_sqlite(tmp_path / "l.db"))
    run_kills(Bank("sqlite", str(tmp_path / "l.db")), tmp_path, seed=3, kills=2)


def test_killed_writers_on_postgres(postgres_url: str, tmp_path: Path) -> None:
    with stores.create_temporary_schema(postgres_url) as schema_name:
        populate_store(stores.open_postgres(postgres_url, schema_name, create=True))
        run_kills(Bank("postgres", postgres_url, schema_name), tmp_path, seed=4, kills=2)


@pytest.mark.soak
def test_five_hundred_kills_on_sqlite(tmp_path: Path) -> None:
    for seed in range(50):
        folder = tmp_path / str(seed)
        folder.mkdir()
        populate_store(stores.open_sqlite(folder / "l.db"))
        run_kills(Bank("sqlite", str(folder / "l.db")), folder, seed=seed, kills=10)


@pytest.mark.soak
def test_five_hundred_kills_on_postgres(postgres_url: str, tmp_path: Path) -> None:
    for seed in range(50):
        folder = tmp_path / str(seed)
        folder.mkdir()
        with stores.create_temporary_schema(postgres_url) as schema_name:
            populate_store(stores.open_postgres(postgres_url, schema_name, create=True))
            run_kills(Bank("postgres", postgres_url, schema_name), folder, seed=seed, kills=10)


@pytest.mark.soak
def test_terminated_backend_leaves_nothing_of_its_post(postgres_url: str) -> None:
    with stores.create_temporary_schema(postgres_url) as schema_name:
        keeper = stores.open_postgres(postgres_url, schema_name, create=True)
        populate_store(keeper)
        for attempt in range(100):
            store = stores.open_postgres(postgres_url, schema_name)
            store.connection.execute("BEGIN")
            post(
                store,
                [sample_ledger.build_transfer(f"t{attempt}", "donate", 100 + attempt % PEOPLE, sample_ledger.POOL, 5)],
            )
            keeper.connection.execute("SELECT pg_terminate_backend(%s, 2000)", (store.connection.info.backend_pid,))
            with pytest.raises(psycopg.OperationalError):
                store.connection.execute("COMMIT")
            assert keeper.find([f"t{attempt}"]) == {}

        assert audit(keeper.rows(), keeper.accounts(), keeper.head()) == []

        keeper.connection.close()
