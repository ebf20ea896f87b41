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
    keys = []
    for file in files:
        if file.exists():
            *whole_lines, _torn_line = file.read_text().split("\n")
            keys += whole_lines
    return keys


def assert_nothing_lost_or_doubled(
    store: SqliteStore | PostgresStore, files: list[Path], resend: Callable[[], None]
) -> None:
    acknowledged_keys = read_acknowledged_keys(files)
    lost_keys = set(acknowledged_keys) - store.find(acknowledged_keys).keys()

    assert lost_keys == set()

    resend()
    rows = list(store.rows())
    assert len({row.key for row in rows}) == len(rows)
    assert audit(rows, store.accounts(), store.head()) == []


def run_writers_together(bank: Bank, folder: Path, count: int) -> list[Path]:
    files = [folder / f"ack{index}" for index in range(WRITERS)]
    jobs = [Job(writer=index, seed=7, count=count, acknowledged=file) for index, file in enumerate(files)]
    writers = [start_writer(bank, job) for job in jobs]

    exit_codes = [writer.wait(timeout=60) for writer in writers]
    assert exit_codes == [0] * WRITERS

    return files


def test_writers_together_on_sqlite(tmp_path: Path) -> None:
    store = stores.open_sqlite(tmp_path / "l.db")
    populate_store(store)
    files = run_writers_together(Bank("sqlite", str(tmp_path / "l.db")), tmp_path, count=40)

    assert len(read_acknowledged_keys(files)) == 40 * WRITERS

    assert_nothing_lost_or_doubled(store, files, resend=lambda: None)


def test_writers_together_on_postgres(postgres_url: str, tmp_path: Path) -> None:
    with stores.create_temporary_schema(postgres_url) as schema_name:
        store = stores.open_postgres(postgres_url, schema_name, create=True)
        populate_store(store)
        files = run_writers_together(Bank("postgres", postgres_url, schema_name), tmp_path, count=40)
        assert len(read_acknowledged_keys(files)) == 40 * WRITERS
        assert_nothing_lost_or_doubled(store, files, resend=lambda: None)
        store.connection.close()


def build_acknowledgements_path(folder: Path, seed: int, writer_id: int) -> Path:
    """The file in which a writer of `kill_writers` notes its answered keys, and from which they are sent again."""
    return folder / f"ack{seed}-{writer_id}"


def kill_writers(bank: Bank, folder: Path, seed: int, kills: int) -> list[Path]:
    """Writers under load, each killed at a moment drawn from the seed, a new one in its place.

    The writers have the ids 1 to `kills`. A writer's commands follow from the seed and its id alone.
    """
    rng = random.Random(seed)
    files = []
    unstarted_ids = list(range(1, kills + 1))
    running_writers: list[tuple[subprocess.Popen, Path]] = []
    while unstarted_ids or running_writers:
        while unstarted_ids and len(running_writers) < 2:
            writer_id = unstarted_ids.pop()
            file = build_acknowledgements_path(folder, seed, writer_id)
            files.append(file)
            job = Job(writer=writer_id, seed=seed, count=10_000, acknowledged=file)
            running_writers.append((start_writer(bank, job), file))

        # Wait for its first answer, so that it is killed under load and not while starting.
        writer, file = running_writers.pop(0)
        deadline = time.monotonic() + 30
        while not read_acknowledged_keys([file]) and time.monotonic() < deadline:
            time.sleep(0.002)

        time.sleep(rng.random() * 0.08)
        writer.send_signal(signal.SIGKILL)

        exit_code = writer.wait(timeout=30)
        assert exit_code == -signal.SIGKILL

    return files


def resend_commands(store: SqliteStore | PostgresStore, folder: Path, seed: int, kills: int) -> None:
    """Send each killed writer's answered commands again, and the one that it was killed over; do all that twice."""
    for _ in range(2):
        for writer_id in range(1, kills + 1):
            file = build_acknowledgements_path(folder, seed, writer_id)
            answered_count = len(read_acknowledged_keys([file]))
            commands = list(generate_commands(seed, writer_id, answered_count + 1))
            *repeated_answers, answer_to_unanswered = post(store, commands)
            assert all(isinstance(answer, Exists) for answer in repeated_answers)
            assert isinstance(answer_to_unanswered, Exists | Posted)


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
            donor = 100 + attempt % PEOPLE  # one of the accounts that `populate_store` opened
            post(store, [sample_ledger.build_transfer(f"t{attempt}", "donate", donor, sample_ledger.POOL, 5)])
            keeper.connection.execute("SELECT pg_terminate_backend(%s, 2000)", (store.connection.info.backend_pid,))
            with pytest.raises(psycopg.OperationalError):
                store.connection.execute("COMMIT")
            assert keeper.find([f"t{attempt}"]) == {}

        assert audit(keeper.rows(), keeper.accounts(), keeper.head()) == []

        keeper.connection.close()
