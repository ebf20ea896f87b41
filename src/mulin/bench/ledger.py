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
from collections.abc import Callable, Iterator
from contextlib import nullcontext
from datetime import date
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import unquote

from mulin.bench import Figure, Missing, Options
from mulin.bench.cluster import TemporaryPostgres
from mulin.engines import ledger

TITLE = "Ledger: single posts, batches, the hot pool, eight writers on SQLite, crashes under load"

POLICIES = (ledger.Policy("bench", date(2020, 1, 1), relatives=frozenset({"parent"})),)
ACCOUNTS = 2_000
FIRST = 1_000  # the number of the first personal account
POOL = 3  # the number of the pool's account
AT = 1_780_000_000  # the time of every command
BATCH = 1_000  # transfers in one batch
_OVERDRAFT_FLOOR = -1_000_000_000  # so low that no transfer is refused
_TRANSFER_MINUTES = 5
# The modes of a writer process, with how many processes run each on PostgreSQL.
_WORKERS_BY_MODE = {
    "post": 4,  # the ledger, one transfer at a time
    "orm": 4,  # plain Django ORM code
    "function": 4,  # one SQL function
    "batch": 1,  # the ledger, in batches
    "hot_orm": 4,  # the ORM code, with every transfer leaving the pool's account
    "hot": 1,  # the ledger in batches, with every transfer leaving the pool's account
}
# Three more modes have their own numbers of processes: "sqlite", "sqlite_batch" and "crash".
_CRASH_WRITERS = 8

# The baselines that the ledger is compared with. The `peer_` tables serve the ORM code, which stores a transfer, two
# legs and two balances as a Django tutorial would. The `func_` tables serve `func_post`, which does it in one call.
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
CREATE FUNCTION func_post(new_key text, giver bigint, receiver bigint, amount bigint) RETURNS bigint
LANGUAGE plpgsql AS $$
DECLARE earlier func_transfer; new_id bigint;
 first_seq bigint; first_balance bigint; second_seq bigint; second_balance bigint;
 sign int := CASE WHEN giver < receiver THEN 1 ELSE -1 END;  -- 1 if the account with the lower id gives
BEGIN
 -- A retry returns the transfer that is already there.
 SELECT * INTO earlier FROM func_transfer WHERE key = new_key;
 IF FOUND AND (earlier.src, earlier.dst, earlier.minutes) = (giver, receiver, amount) THEN RETURN earlier.id; END IF;

 -- The account with the lower id is always updated, and so locked, first. Two transfers therefore cannot deadlock.
 UPDATE func_account SET seq = seq + 1, posted = posted - sign * amount WHERE id = least(giver, receiver)
  RETURNING seq, posted INTO STRICT first_seq, first_balance;
 UPDATE func_account SET seq = seq + 1, posted = posted + sign * amount WHERE id = greatest(giver, receiver)
  RETURNING seq, posted INTO STRICT second_seq, second_balance;

 -- The transfer stores the values of the giver first, so they are swapped if the giver was updated second.
 IF giver > receiver THEN
  SELECT first_seq, first_balance, second_seq, second_balance
   INTO second_seq, second_balance, first_seq, first_balance;
 END IF;
 INSERT INTO func_transfer (key, src, dst, minutes, src_seq, dst_seq, src_after, dst_after)
  VALUES (new_key, giver, receiver, amount, first_seq, second_seq, first_balance, second_balance)
  RETURNING id INTO new_id;
 RETURN new_id;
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
        yield from _bench_crash_recovery(server, Path(folder), crashes=2 if options.quick else 10)


def _bench_ledger_transfer_throughput(server: TemporaryPostgres, rounds: int, seconds: float) -> Iterator[Figure]:
    """Measure the transfers per second of each implementation in alternation, then audit the ledger."""
    rates = {mode: list[float]() for mode in (*_WORKERS_BY_MODE, "pgbench")}
    cpu_costs = {mode: list[float]() for mode in _WORKERS_BY_MODE}
    for round_number in range(rounds):
        for mode, workers in _WORKERS_BY_MODE.items():
            totals = _run_ledger_writer_processes(mode, server.url, workers, seconds, name=f"{mode}{round_number}")
            rates[mode].append(totals.rate)
            cpu_costs[mode].append(totals.cpu_us)
        rates["pgbench"].append(server.run_pgbench(PGBENCH, seconds))

    median_rates = {mode: statistics.median(values) for mode, values in rates.items()}
    orm_label = "Django ORM, 4 processes"
    notes = {"function": "one bare function through Django, no chain, no rules: what a single post could reach"}
    for mode, peer_mode in (("post", "orm"), ("function", "orm"), ("batch", "orm"), ("hot", "hot_orm")):
        rate = median_rates[mode]
        peer_rate = median_rates[peer_mode]
        yield Figure(f"{mode}.per_s", rate, "1/s", rounds, peer=orm_label, peer_value=peer_rate)
        yield Figure(f"{mode}.ratio_orm", rate / peer_rate, "x", rounds, note=notes.get(mode, ""))
        yield Figure(
            f"{mode}.cpu_us",
            statistics.median(cpu_costs[mode]),
            "us",
            rounds,
            peer=orm_label,
            peer_value=statistics.median(cpu_costs[peer_mode]),
            note="a transfer, writer and server together",
        )

    pgbench_rate = median_rates["pgbench"]
    yield Figure("pgbench.per_s", pgbench_rate, "1/s", rounds, note="8 clients, one function, no chain, no rules")
    yield Figure("batch.ratio_pgbench", median_rates["batch"] / pgbench_rate, "x", rounds, target=0.4, at_most=False)

    store = ledger.PostgresStore(_connect_postgres(server.url), POLICIES)
    findings = ledger.audit(store.rows(), store.accounts(), store.head())
    row_count, _hash = store.head()
    yield Figure("audit.findings", float(len(findings)), "", target=0, note=f"{row_count:,} rows replayed")


def _bench_sqlite_writers(folder: Path, seconds: float) -> Iterator[Figure]:
    path = folder / "ledger.db"
    store = ledger.SqliteStore(_connect_sqlite(path), POLICIES)
    store.create()
    _open_ledger_accounts(store)

    one_writer = _run_ledger_writer_processes("sqlite", str(path), workers=1, seconds=seconds, name="s1")
    eight_writers = _run_ledger_writer_processes("sqlite", str(path), workers=8, seconds=seconds, name="s8")
    batch_writer = _run_ledger_writer_processes("sqlite_batch", str(path), workers=1, seconds=seconds, name="sb")
    findings = ledger.audit(store.rows(), store.accounts(), store.head())

    yield Figure("sqlite8.errors", float(eight_writers.errors + len(findings)), "", target=0)
    yield Figure("sqlite8.worst_wait_s", eight_writers.worst, "s", target=1)
    yield Figure(
        "sqlite8.per_s",
        eight_writers.rate,
        "1/s",
        peer="one writer",
        peer_value=one_writer.rate,
        note="synchronous=FULL",
    )
    yield Figure("sqlite_batch.per_s", batch_writer.rate, "1/s", peer="single posts", peer_value=one_writer.rate)


def _crash_server_under_load(server: TemporaryPostgres, folder: Path, crash: int, rng: random.Random) -> list[Path]:
    """Start the writers, crash the server at a random moment, and return the writers' log files."""
    log_files = [folder / f"ack-{crash}-{writer_number}" for writer_number in range(_CRASH_WRITERS)]
    writers = [
        _spawn_ledger_writer_process("crash", server.url, f"c{crash}-{number}", seconds=60, log_file=log_file)
        for number, log_file in enumerate(log_files)
    ]
    _start_writer_processes_together(writers)
    time.sleep(0.2 + rng.random() * 0.6)
    server.crash()
    for writer in writers:
        writer.communicate()
    return log_files


def _bench_crash_recovery(server: TemporaryPostgres, folder: Path, crashes: int) -> Iterator[Figure]:
    """Crash PostgreSQL under eight writers, retry unanswered transfers, and count lost or doubled ones."""
    lost = not_posted_once = audit_findings = unanswered = acknowledged = 0
    rng = random.Random(7)
    for crash in range(crashes):
        log_files = _crash_server_under_load(server, folder, crash, rng)

        store = ledger.PostgresStore(_connect_postgres(server.url), POLICIES)
        # A writer logs "ask <key>" before each post and "done <key>" once it is acknowledged.
        log_lines = [line.split() for log_file in log_files for line in log_file.read_text().splitlines()]
        answered_keys = {key for word, key in log_lines if word == "done"}
        unanswered_keys = [key for word, key in log_lines if word == "ask" and key not in answered_keys]
        lost += len(answered_keys - store.find(sorted(answered_keys)).keys())
        acknowledged += len(answered_keys)
        unanswered += len(unanswered_keys)

        # Retried twice on purpose: the second retry must not post anything again.
        for _ in range(2):
            ledger.post(store, [_build_ledger_transfer_command(key) for key in unanswered_keys])

        rows = list(store.rows())
        duplicate_count = len(rows) - len({row.key for row in rows})
        unposted_count = len(unanswered_keys) - len(store.find(unanswered_keys))
        not_posted_once += duplicate_count + unposted_count
        audit_findings += len(ledger.audit(rows, store.accounts(), store.head()))
        store.connection.close()

    note = f"{acknowledged:,} acknowledged, {unanswered} unanswered and asked again twice"
    yield Figure("crash.lost", float(lost), "", crashes, target=0, note=note)
    yield Figure("crash.doubled", float(not_posted_once), "", crashes, target=0)
    yield Figure("crash.drift", float(audit_findings), "", crashes, target=0, note="findings of the audit")


def _pick_two_personal_accounts(key: str) -> tuple[int, int]:
    """Return the numbers of two different accounts, which look random but are always the same for a key."""
    checksum = zlib.crc32(key.encode())
    other_account_count = ACCOUNTS - 1
    quotient, accounts_skipped = divmod(checksum, other_account_count)

    # The second account comes after the first, wrapping round at the end. Too few are skipped to reach the first again.
    first_index = quotient % ACCOUNTS
    second_index = (first_index + 1 + accounts_skipped) % ACCOUNTS
    return FIRST + first_index, FIRST + second_index


def _build_ledger_transfer_command(key: str, src: int | None = None) -> ledger.Command:
    """Build a transfer whose accounts follow from its key, so that a retry is the same command.

    It is a gift between two people. With `src`, it is a grant from that account to the same receiver.
    """
    giver, receiver = _pick_two_personal_accounts(key)
    return ledger.Command(
        key,
        "gift" if src is None else "grant",
        src=giver if src is None else src,
        dst=receiver,
        minutes=_TRANSFER_MINUTES,
        at=AT,
        made_by="w1",  # "w1" and "w2" are two made-up workers
        approved_by="w2",
        relation="parent",  # gifts may go only to the relatives that `POLICIES` names
    )


def _open_ledger_accounts(store: ledger.Store) -> None:
    # Each account's number, kind and lowest balance.
    accounts = [(1, "issue", None), (2, "debt", None), (POOL, "pool", _OVERDRAFT_FLOOR)]
    accounts += [(FIRST + index, "person", _OVERDRAFT_FLOOR) for index in range(ACCOUNTS)]
    template = ledger.Command("", "open", at=AT, made_by="w1", approved_by="w2")
    commands = [
        template._replace(key=f"open{account}", src=account, settings=ledger.Settings(kind, f"o{account}", floor))
        for account, kind, floor in accounts
    ]
    ledger.post(store, commands)


def _connect_postgres(url: str) -> Any:
    import psycopg  # only where PostgreSQL is measured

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


class _WriterReport(NamedTuple):
    """The line that one writer process prints when it ends."""

    posted: int
    seconds: float
    errors: int
    worst_wait: float
    cpu_seconds: float


def _read_writer_report(writer: subprocess.Popen[str]) -> _WriterReport:
    output, _errors = writer.communicate()
    posted, seconds, errors, worst_wait, cpu_seconds = output.split()
    return _WriterReport(int(posted), float(seconds), int(errors), float(worst_wait), float(cpu_seconds))


def _spawn_ledger_writer_process(
    mode: str, database: str, name: str, seconds: float, log_file: Path | None = None
) -> subprocess.Popen[str]:
    arguments = [mode, database, name, str(seconds), str(log_file or "")]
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


def _run_ledger_writer_processes(mode: str, database: str, workers: int, seconds: float, name: str) -> WriterTotals:
    writers = [
        _spawn_ledger_writer_process(mode, database, f"{name}-{writer_number}", seconds)
        for writer_number in range(workers)
    ]
    _start_writer_processes_together(writers)
    reports = [_read_writer_report(writer) for writer in writers]

    total_posted = sum(report.posted for report in reports)
    total_cpu_seconds = sum(report.cpu_seconds for report in reports)
    return WriterTotals(
        rate=sum(report.posted / report.seconds for report in reports),
        errors=sum(report.errors for report in reports),
        worst=max(report.worst_wait for report in reports),
        cpu_us=total_cpu_seconds / max(1, total_posted) * 1e6,
    )


def _connect_sqlite(path: Path) -> sqlite3.Connection:
    connection = sqlite3.connect(path, isolation_level=None, timeout=30)
    connection.execute("PRAGMA journal_mode = WAL")
    connection.execute("PRAGMA synchronous = FULL")
    return connection


def _connect_django_to_bench_postgres(url: str) -> Any:
    """Configure Django for the benchmark's PostgreSQL cluster and return its connection."""
    from django.apps import apps  # only in a writer's process
    from django.conf import settings
    from django.db import connection

    _address, quoted_host = url.split("host=")
    host = unquote(quoted_host)
    database = {"ENGINE": "django.db.backends.postgresql", "NAME": "postgres", "USER": "mulin", "HOST": host}
    settings.configure(DATABASES={"default": database}, INSTALLED_APPS=[], USE_TZ=True)
    apps.populate([])
    connection.ensure_connection()
    return connection


def _make_orm_transfer_function(url: str, *, hot: bool) -> Any:
    """Return a function that posts a transfer with plain Django ORM calls and sorted `select_for_update`.

    Like every transfer function, it takes a key and returns how many transfers it posted.
    """
    _connect_django_to_bench_postgres(url)
    from django.db import models, transaction

    def define_unmanaged_model(name: str, **columns: Any) -> Any:
        meta = type("Meta", (), {"app_label": "peer", "db_table": f"peer_{name}", "managed": False})
        return type(name.title(), (models.Model,), {"__module__": __name__, "Meta": meta, **columns})

    integer = models.BigIntegerField
    account_model = define_unmanaged_model("account", id=models.BigAutoField(primary_key=True), posted=integer())
    transfer_model = define_unmanaged_model(
        "transfer", id=models.BigAutoField(primary_key=True), key=models.TextField(unique=True), minutes=integer()
    )
    leg_model = define_unmanaged_model(
        "leg",
        id=models.BigAutoField(primary_key=True),
        minutes=integer(),
        after=integer(),
        transfer=models.ForeignKey(transfer_model, models.PROTECT),
        account=models.ForeignKey(account_model, models.PROTECT),
    )

    def post_transfer_with_orm(key: str) -> int:
        command = _build_ledger_transfer_command(key, POOL if hot else None)
        with transaction.atomic():
            if transfer_model.objects.filter(key=key).exists():
                return 0

            locked_accounts = (
                account_model.objects.select_for_update().filter(id__in=[command.src, command.dst]).order_by("id")
            )
            accounts_by_id = {account.id: account for account in locked_accounts}
            src = accounts_by_id[command.src]
            dst = accounts_by_id[command.dst]
            src.posted -= command.minutes
            dst.posted += command.minutes

            new_transfer = transfer_model.objects.create(key=key, minutes=command.minutes)
            account_model.objects.bulk_update(accounts_by_id.values(), ["posted"])
            leg_model.objects.bulk_create(
                [
                    leg_model(transfer=new_transfer, account=src, minutes=-command.minutes, after=src.posted),
                    leg_model(transfer=new_transfer, account=dst, minutes=command.minutes, after=dst.posted),
                ]
            )

        return 1

    return post_transfer_with_orm


def _make_sql_transfer_function(url: str) -> Any:
    """Return a function that posts a transfer through Django with the SQL function that pgbench calls."""
    connection = _connect_django_to_bench_postgres(url)

    def post_transfer_with_sql(key: str) -> int:
        command = _build_ledger_transfer_command(key)
        with connection.cursor() as cursor:
            cursor.execute("SELECT func_post(%s, %s, %s, %s)", [key, command.src, command.dst, command.minutes])
        return 1

    return post_transfer_with_sql


def _make_transfer_function_for_mode(mode: str, database: str) -> Any:
    """Return the function with which a writer process posts transfers in the given benchmark mode."""
    makers: dict[str, Callable[[str], Any]] = {
        "orm": partial(_make_orm_transfer_function, hot=False),
        "hot_orm": partial(_make_orm_transfer_function, hot=True),
        "function": _make_sql_transfer_function,
        "post": _make_ledger_transfer_function,
        "crash": _make_ledger_transfer_function,  # as "post", but the parent crashes the server meanwhile
        "batch": partial(_make_ledger_transfer_function, batch_size=BATCH),
        "hot": partial(_make_ledger_transfer_function, batch_size=BATCH, src=POOL),
        "sqlite": partial(_make_ledger_transfer_function, on_sqlite=True),
        "sqlite_batch": partial(_make_ledger_transfer_function, on_sqlite=True, batch_size=BATCH),
    }
    return makers.get(mode, _make_ledger_transfer_function)(database)


def _make_ledger_transfer_function(
    database: str, *, on_sqlite: bool = False, batch_size: int = 1, src: int | None = None
) -> Any:
    """Return a function that posts `batch_size` transfers through the ledger; with `src`, all leave that account."""
    store: ledger.Store
    if on_sqlite:
        store = ledger.SqliteStore(_connect_sqlite(Path(database)), POLICIES)
        # SQLite admits one writer at a time but has no queue, so a writer can lose the race for seconds. The turnstile
        # is a file lock that makes the processes take turns.
        turnstile = ledger.Turnstile(Path(database))
    else:
        store = ledger.PostgresStore(_connect_django_to_bench_postgres(database).connection, POLICIES)
        turnstile = None

    def post_transfer_batch(key: str) -> int:
        if batch_size == 1:
            commands = [_build_ledger_transfer_command(key, src)]
        else:
            commands = [_build_ledger_transfer_command(f"{key}-{index}", src) for index in range(batch_size)]
        with turnstile.turn() if turnstile else nullcontext():
            results = ledger.post(store, commands)
        return sum(isinstance(result, ledger.Posted | ledger.Exists) for result in results)

    return post_transfer_batch


def _get_writer_cpu_seconds(mode: str) -> float:
    """Return the CPU seconds of this writer plus, on PostgreSQL, those of its server process."""
    if mode.startswith("sqlite"):
        return time.process_time()
    from django.db import connection  # only in a writer's process

    stat = Path(f"/proc/{connection.connection.info.backend_pid}/stat").read_text()
    _pid_and_command, _bracket, later_fields = stat.rpartition(")")
    user_ticks, system_ticks = later_fields.split()[11:13]  # `utime` and `stime` in proc(5)
    return time.process_time() + (int(user_ticks) + int(system_ticks)) / os.sysconf("SC_CLK_TCK")


def main(mode: str, database_location: str, name: str, seconds: float, log_path: str) -> None:
    """Run one writer process: post until time is up, then print count, duration, errors, longest wait and CPU."""
    post = _make_transfer_function_for_mode(mode, database_location)
    post(f"{name}-first")  # one post before the timing starts
    log = Path(log_path or os.devnull).open("w", buffering=1)  # noqa: SIM115 - open until the end of the process
    print("ready", flush=True)
    sys.stdin.readline()  # wait for the parent's "go"

    total_posted = errors = attempts = 0
    worst_wait = 0.0
    start = time.perf_counter()
    cpu_start = _get_writer_cpu_seconds(mode)
    while (post_start := time.perf_counter()) - start < seconds:
        key = f"{name}-{attempts}"
        attempts += 1
        # The key is logged before and after each post, so the crash test can tell which were acknowledged.
        log.write(f"ask {key}\n")
        try:
            posted = post(key)
        except sqlite3.Error:
            posted = 0
            errors += 1

        total_posted += posted
        worst_wait = max(worst_wait, time.perf_counter() - post_start)
        if posted:
            log.write(f"done {key}\n")

    elapsed = time.perf_counter() - start
    print(total_posted, elapsed, errors, worst_wait, _get_writer_cpu_seconds(mode) - cpu_start, flush=True)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], sys.argv[3], float(sys.argv[4]), sys.argv[5])
