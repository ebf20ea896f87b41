"""Benchmark of the ledger against plain Django ORM code and pgbench, plus concurrent SQLite writers and crashes."""

from __future__ import annotations

import os
import random
import sqlite3
import statistics
import subprocess
import sys
import tempfile
import time
import zlib
from collections.abc import Iterator
from contextlib import nullcontext
from datetime import date
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import unquote

from mulin.bench import Figure, Missing, Options
from mulin.bench.cluster import TemporaryPostgres
from mulin.engines import ledger

TITLE = "Ledger: single posts, batches, the hot pool, eight writers on SQLite, crashes under load"

POLICIES = (ledger.Policy("bench", date(2020, 1, 1), relatives=frozenset({"parent"})),)
ACCOUNTS = 2_000
FIRST = 1_000
POOL = 3
AT = 1_780_000_000
BATCH = 1_000

# The peers: a transfer, two legs, two balances, written the way a Django tutorial would, and the same in one function.
PEER_TABLES = """
CREATE TABLE peer_account (id bigint PRIMARY KEY, posted bigint NOT NULL CHECK (posted >= -1000000000));
CREATE TABLE peer_transfer (id bigserial PRIMARY KEY, key text NOT NULL UNIQUE, minutes bigint NOT NULL);
CREATE TABLE peer_leg (id bigserial PRIMARY KEY, transfer_id bigint NOT NULL REFERENCES peer_transfer,
 account_id bigint NOT NULL REFERENCES peer_account, minutes bigint NOT NULL, after bigint NOT NULL);
CREATE INDEX ON peer_leg (account_id); CREATE INDEX ON peer_leg (transfer_id);
CREATE TABLE func_account (id bigint PRIMARY KEY, seq bigint NOT NULL, posted bigint NOT NULL
 CHECK (posted >= -1000000000)) WITH (fillfactor = 70);
CREATE TABLE func_transfer (id bigserial PRIMARY KEY, key text NOT NULL UNIQUE, src bigint NOT NULL,
 dst bigint NOT NULL, minutes bigint NOT NULL CHECK (minutes > 0), src_seq bigint, dst_seq bigint, src_after bigint,
 dst_after bigint, CHECK (src <> dst), UNIQUE (src, src_seq), UNIQUE (dst, dst_seq));
CREATE FUNCTION func_post(k text, a bigint, b bigint, m bigint) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE t func_transfer; s1 bigint; p1 bigint; s2 bigint; p2 bigint; r bigint;
 sign int := CASE WHEN a < b THEN 1 ELSE -1 END;
BEGIN
 SELECT * INTO t FROM func_transfer WHERE key = k;
 IF FOUND AND (t.src, t.dst, t.minutes) = (a, b, m) THEN RETURN t.id; END IF;
 UPDATE func_account SET seq = seq + 1, posted = posted - sign * m WHERE id = least(a, b)
  RETURNING seq, posted INTO STRICT s1, p1;
 UPDATE func_account SET seq = seq + 1, posted = posted + sign * m WHERE id = greatest(a, b)
  RETURNING seq, posted INTO STRICT s2, p2;
 IF a > b THEN SELECT s1, p1, s2, p2 INTO s2, p2, s1, p1; END IF;
 INSERT INTO func_transfer (key, src, dst, minutes, src_seq, dst_seq, src_after, dst_after)
  VALUES (k, a, b, m, s1, s2, p1, p2) RETURNING id INTO r;
 RETURN r;
END $$;
"""
PEER_ROWS = f"""  -- own figures only
CREATE TEMP TABLE n AS SELECT generate_series({FIRST}, {FIRST + ACCOUNTS - 1}) AS id UNION SELECT {POOL};
INSERT INTO peer_account SELECT id, 0 FROM n; INSERT INTO func_account SELECT id, 0, 0 FROM n; ANALYZE;
"""  # noqa: S608
PGBENCH = f"""\\set a random({FIRST}, {FIRST + ACCOUNTS - 1})
\\set b {FIRST} + (:a - {FIRST} + random(1, {ACCOUNTS - 1})) % {ACCOUNTS}
SELECT func_post(gen_random_uuid()::text, :a, :b, 5);
"""


def run(options: Options) -> Iterator[Figure]:
    """Measure ledger throughput on PostgreSQL and SQLite, and its consistency after server crashes."""
    rounds, seconds = (1, 2.0) if options.quick else (3, 4.0)
    with tempfile.TemporaryDirectory(prefix="mulin-bench-") as folder, TemporaryPostgres.run_temporarily() as server:
        _create_tables_and_accounts(server.url)
        yield from _bench_ledger_transfer_throughput(server, rounds, seconds)
        yield from _bench_sqlite_writers(Path(folder), seconds * 2)
        yield from _bench_crash_recovery(server, Path(folder), 2 if options.quick else 10)


def _bench_ledger_transfer_throughput(server: TemporaryPostgres, rounds: int, seconds: float) -> Iterator[Figure]:
    """Measure the transfers per second of each implementation in alternation, then audit the ledger."""
    contestants = {"post": 4, "orm": 4, "function": 4, "batch": 1, "hot_orm": 4, "hot": 1}  # processes
    rates = {name: list[float]() for name in (*contestants, "pgbench")}
    work = {name: list[float]() for name in contestants}
    for turn in range(rounds):
        for name, workers in contestants.items():
            told = _run_ledger_writer_processes(name, server.url, workers, seconds, f"{name}{turn}")
            rates[name].append(told.rate)
            work[name].append(told.cpu_us)
        rates["pgbench"].append(server.run_pgbench(PGBENCH, seconds))
    per = {name: statistics.median(values) for name, values in rates.items()}
    orm = "Django ORM, 4 processes"
    notes = {"function": "one bare function through Django, no chain, no rules: what a single post could reach"}
    for name, peer in (("post", "orm"), ("function", "orm"), ("batch", "orm"), ("hot", "hot_orm")):
        yield Figure(f"{name}.per_s", per[name], "1/s", rounds, orm, per[peer])
        yield Figure(f"{name}.ratio_orm", per[name] / per[peer], "x", rounds, note=notes.get(name, ""))
        mine = statistics.median(work[name])
        theirs = statistics.median(work[peer])
        yield Figure(f"{name}.cpu_us", mine, "us", rounds, orm, theirs, note="a transfer, writer and server together")
    yield Figure("pgbench.per_s", per["pgbench"], "1/s", rounds, note="8 clients, one function, no chain, no rules")
    yield Figure("batch.ratio_pgbench", per["batch"] / per["pgbench"], "x", rounds, target=0.4, at_most=False)
    store = ledger.PostgresStore(_connect_postgres(server.url), POLICIES)
    found = ledger.audit(store.rows(), store.accounts(), store.head())
    yield Figure("audit.findings", float(len(found)), "", target=0, note=f"{store.head()[0]:,} rows replayed")


def _bench_sqlite_writers(folder: Path, seconds: float) -> Iterator[Figure]:
    path = folder / "ledger.db"
    store = ledger.SqliteStore(_connect_sqlite(path), POLICIES)
    store.create()
    _open_ledger_accounts(store)
    single = _run_ledger_writer_processes("sqlite", str(path), 1, seconds, "s1")
    eight = _run_ledger_writer_processes("sqlite", str(path), 8, seconds, "s8")
    batch = _run_ledger_writer_processes("sqlite_batch", str(path), 1, seconds, "sb")
    found = ledger.audit(store.rows(), store.accounts(), store.head())
    yield Figure("sqlite8.errors", float(eight.errors + len(found)), "", target=0)
    yield Figure("sqlite8.worst_wait_s", eight.worst, "s", target=1)
    yield Figure("sqlite8.per_s", eight.rate, "1/s", peer="one writer", peer_value=single.rate, note="synchronous=FULL")
    yield Figure("sqlite_batch.per_s", batch.rate, "1/s", peer="single posts", peer_value=single.rate)


def _bench_crash_recovery(server: TemporaryPostgres, folder: Path, crashes: int) -> Iterator[Figure]:
    """Crash PostgreSQL under eight writers, retry unanswered transfers, and count lost or doubled ones."""
    lost = doubled = drift = unanswered = acknowledged = 0
    draw = random.Random(7)  # noqa: S311 - seeded, so that a run can be repeated
    for crash in range(crashes):
        notes = [folder / f"ack-{crash}-{n}" for n in range(8)]
        writers = [_spawn_ledger_writer_process("crash", server.url, f"c{crash}-{n}", 60, notes[n]) for n in range(8)]
        _start_writer_processes_together(writers)
        time.sleep(0.2 + draw.random() * 0.6)
        server.crash()
        for writer in writers:
            writer.communicate()
        store = ledger.PostgresStore(_connect_postgres(server.url), POLICIES)
        asked = [line.split() for note in notes for line in note.read_text().splitlines()]
        answered = {key for word, key in asked if word == "done"}
        open_keys = [key for word, key in asked if word == "ask" and key not in answered]
        lost += len(answered - store.find(sorted(answered)).keys())
        acknowledged = acknowledged + len(answered)
        unanswered = unanswered + len(open_keys)
        # Retried twice on purpose: the second retry must not post anything again.
        for _ in range(2):
            ledger.post(store, [_build_ledger_transfer_command(key) for key in open_keys])
        rows = list(store.rows())
        doubled += len(rows) - len({row.key for row in rows}) + len(open_keys) - len(store.find(open_keys))
        drift += len(ledger.audit(rows, store.accounts(), store.head()))
        store.connection.close()
    note = f"{acknowledged:,} acknowledged, {unanswered} unanswered and asked again twice"
    yield Figure("crash.lost", float(lost), "", crashes, target=0, note=note)
    yield Figure("crash.doubled", float(doubled), "", crashes, target=0)
    yield Figure("crash.drift", float(drift), "", crashes, target=0, note="findings of the audit")


def _build_ledger_transfer_command(key: str, src: int | None = None) -> ledger.Command:
    """Build a transfer whose accounts follow from its key, so that a retry is the same command."""
    first, step = divmod(zlib.crc32(key.encode()), ACCOUNTS - 1)
    one = first % ACCOUNTS
    two = FIRST + (one + step + 1) % ACCOUNTS
    one = FIRST + one
    kind = "gift" if src is None else "grant"
    return ledger.Command(
        key, kind, one if src is None else src, two, 5, at=AT, made_by="w1", approved_by="w2", relation="parent"
    )


def _open_ledger_accounts(store: ledger.Store) -> None:
    opened = [(1, "issue", None), (2, "debt", None), (POOL, "pool", -1_000_000_000)]
    opened += [(FIRST + n, "person", -1_000_000_000) for n in range(ACCOUNTS)]
    blank = ledger.Command("", "open", at=AT, made_by="w1", approved_by="w2")
    commands = [
        blank._replace(key=f"open{account}", src=account, settings=ledger.Settings(kind, f"o{account}", floor))
        for account, kind, floor in opened
    ]
    ledger.post(store, commands)


def _connect_postgres(url: str) -> Any:
    import psycopg  # noqa: PLC0415 - only where PostgreSQL is measured

    return psycopg.connect(url, autocommit=True)


def _create_tables_and_accounts(url: str) -> None:
    connection = _connect_postgres(url)
    store = ledger.PostgresStore(connection, POLICIES)
    store.create()
    _open_ledger_accounts(store)
    connection.execute(PEER_TABLES + PEER_ROWS)


# Writers in processes of their own


class WriterTotals(NamedTuple):
    """The combined rate, errors, longest wait and CPU per transfer of a group of writer processes."""

    rate: float
    errors: int
    worst: float
    cpu_us: float


def _spawn_ledger_writer_process(
    mode: str, where: str, name: str, seconds: float, notes: Path | None = None
) -> subprocess.Popen[str]:
    arguments = [mode, where, name, str(seconds), str(notes or "")]
    return subprocess.Popen(  # noqa: S603 - this very module
        [sys.executable, "-m", __name__, *arguments],
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True,
    )  # fmt: skip


def _start_writer_processes_together(writers: list[subprocess.Popen[str]]) -> None:
    """Wait until all writer processes are ready, then start them together."""
    for writer in writers:
        if writer.stdout is None or writer.stdout.readline() != "ready\n":
            raise Missing("a writer did not start")
    for writer in writers:
        print("go", file=writer.stdin, flush=True)


def _run_ledger_writer_processes(mode: str, where: str, workers: int, seconds: float, name: str) -> WriterTotals:
    writers = [_spawn_ledger_writer_process(mode, where, f"{name}-{n}", seconds) for n in range(workers)]
    _start_writer_processes_together(writers)
    told = [writer.communicate()[0].split() for writer in writers]
    return WriterTotals(
        sum(int(done) / float(took) for done, took, *_ in told),
        sum(int(errors) for _, _, errors, *_ in told),
        max(float(worst) for *_, worst, _ in told),
        sum(float(cpu) for *_, cpu in told) / max(1, sum(int(done) for done, *_ in told)) * 1e6,
    )


def _connect_sqlite(path: Path) -> sqlite3.Connection:
    connection = sqlite3.connect(path, isolation_level=None, timeout=30)
    connection.execute("PRAGMA journal_mode = WAL")
    connection.execute("PRAGMA synchronous = FULL")
    return connection


def _connect_django_to_bench_postgres(url: str) -> Any:
    """Configure Django for the benchmark's PostgreSQL cluster and return its connection."""
    from django.apps import apps  # noqa: PLC0415 - only in a writer's process
    from django.conf import settings  # noqa: PLC0415
    from django.db import connection  # noqa: PLC0415

    host = unquote(url.split("host=")[1])
    database = {"ENGINE": "django.db.backends.postgresql", "NAME": "postgres", "USER": "mulin", "HOST": host}
    settings.configure(DATABASES={"default": database}, INSTALLED_APPS=[], USE_TZ=True)
    apps.populate([])
    connection.ensure_connection()
    return connection


def _make_orm_transfer_function(url: str, *, hot: bool) -> Any:
    """Return a function that posts a transfer with plain Django ORM calls and sorted `select_for_update`."""
    _connect_django_to_bench_postgres(url)
    from django.db import models, transaction  # noqa: PLC0415

    def define_unmanaged_model(name: str, **columns: Any) -> Any:
        meta = type("Meta", (), {"app_label": "peer", "db_table": f"peer_{name}", "managed": False})
        return type(name.title(), (models.Model,), {"__module__": __name__, "Meta": meta, **columns})

    integer = models.BigIntegerField
    account = define_unmanaged_model("account", id=models.BigAutoField(primary_key=True), posted=integer())
    transfer = define_unmanaged_model(
        "transfer", id=models.BigAutoField(primary_key=True), key=models.TextField(unique=True), minutes=integer()
    )
    leg = define_unmanaged_model(
        "leg", id=models.BigAutoField(primary_key=True), minutes=integer(), after=integer(),
        transfer=models.ForeignKey(transfer, models.PROTECT), account=models.ForeignKey(account, models.PROTECT),
    )  # fmt: skip

    def post_transfer_with_orm(key: str) -> int:
        wanted = _build_ledger_transfer_command(key, POOL if hot else None)
        with transaction.atomic():
            if transfer.objects.filter(key=key).exists():
                return 0
            rows = account.objects.select_for_update().filter(id__in=[wanted.src, wanted.dst]).order_by("id")
            held = {row.id: row for row in rows}
            held[wanted.src].posted -= wanted.minutes
            held[wanted.dst].posted += wanted.minutes
            made = transfer.objects.create(key=key, minutes=wanted.minutes)
            account.objects.bulk_update(held.values(), ["posted"])
            signed = ((held[wanted.src], -wanted.minutes), (held[wanted.dst], wanted.minutes))
            leg.objects.bulk_create(
                [leg(transfer=made, account=row, minutes=minutes, after=row.posted) for row, minutes in signed]
            )
        return 1

    return post_transfer_with_orm


def _make_sql_transfer_function(url: str) -> Any:
    """Return a function that posts a transfer through Django with the SQL function that pgbench calls."""
    connection = _connect_django_to_bench_postgres(url)

    def post_transfer_with_sql(key: str) -> int:
        wanted = _build_ledger_transfer_command(key)
        with connection.cursor() as cursor:
            cursor.execute("SELECT func_post(%s, %s, %s, %s)", [key, wanted.src, wanted.dst, wanted.minutes])
        return 1

    return post_transfer_with_sql


def _make_transfer_function_for_mode(mode: str, where: str) -> Any:
    """Return the function with which a writer process posts ledger transfers in the given benchmark mode."""
    if mode in {"orm", "hot_orm"}:
        return _make_orm_transfer_function(where, hot=mode == "hot_orm")
    if mode == "function":
        return _make_sql_transfer_function(where)
    src = POOL if mode == "hot" else None
    size = BATCH if mode in {"batch", "hot", "sqlite_batch"} else 1
    store: ledger.Store
    if mode.startswith("sqlite"):
        store = ledger.SqliteStore(_connect_sqlite(Path(where)), POLICIES)
        queue = ledger.Turnstile(Path(where))
    else:
        store = ledger.PostgresStore(_connect_django_to_bench_postgres(where).connection, POLICIES)
        queue = None

    def post_transfer_batch(key: str) -> int:
        commands = [_build_ledger_transfer_command(f"{key}-{n}" if size > 1 else key, src) for n in range(size)]
        with queue.turn() if queue else nullcontext():
            results = ledger.post(store, commands)
        return sum(isinstance(result, ledger.Posted | ledger.Exists) for result in results)

    return post_transfer_batch


def _get_writer_cpu_seconds(mode: str) -> float:
    """Return the CPU seconds of this writer plus, on PostgreSQL, those of its server process."""
    if mode.startswith("sqlite"):
        return time.process_time()
    from django.db import connection  # noqa: PLC0415 - only in a writer's process

    stat = Path(f"/proc/{connection.connection.info.backend_pid}/stat").read_text()
    # The fields after the command name in /proc/PID/stat; 11 and 12 are user and system clock ticks.
    ticks = sum(int(part) for part in stat.rsplit(")", 1)[1].split()[11:13])
    return time.process_time() + ticks / os.sysconf("SC_CLK_TCK")


def main(mode: str, where: str, name: str, seconds: float, notes: str) -> None:
    """Run one writer process: post until time is up, then print count, duration, errors, longest wait and CPU."""
    post = _make_transfer_function_for_mode(mode, where)
    post(f"{name}-first")
    out = Path(notes or os.devnull).open("w", buffering=1)  # noqa: SIM115 - open until the end of the process
    print("ready", flush=True)
    sys.stdin.readline()
    done = errors = count = 0
    worst = 0.0
    start = time.perf_counter()
    cpu = _get_writer_cpu_seconds(mode)
    while (now := time.perf_counter()) - start < seconds:
        key = f"{name}-{count}"
        count = count + 1
        # The key is logged before and after each post, so the crash test can tell which were acknowledged.
        out.write(f"ask {key}\n")
        try:
            posted = post(key)
        except sqlite3.Error:
            posted = 0
            errors = errors + 1
        done += posted
        worst = max(worst, time.perf_counter() - now)
        if posted:
            out.write(f"done {key}\n")
    print(done, time.perf_counter() - start, errors, worst, _get_writer_cpu_seconds(mode) - cpu, flush=True)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], sys.argv[3], float(sys.argv[4]), sys.argv[5])
