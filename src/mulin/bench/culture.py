"""Benchmark of activities: verifying a large lottery draw, saving an attendance roll, and streaming films."""

from __future__ import annotations

import os
import random
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

from mulin.bench import Figure, Options
from mulin.bench.cluster import provide_database_url
from mulin.bench.pages import town
from mulin.engines import sample
from mulin.engines.sample.lottery import SCRIPT
from mulin.operating_system import measure_child_cpu_seconds
from mulin.operations.installing.schema_dump import migrate_database

TITLE = "Culture: a draw of 10,000 checked by the printed script; a roll of 40 written; thirty phones watching a film"
CODES = 10_000
PLACES = 4000
WORDS = "活到老学到老"
DAY = "MGSW-HEM3-20E7"


def run(options: Options) -> Iterator[Figure]:
    """Measure the lottery script, then saving attendance rolls and the desk page during film streaming.

    The database is temporary, unless PostgreSQL is chosen and DATABASE_URL is set.
    """
    rounds = 3 if options.quick else 9
    yield from bench_lottery_script(rounds)
    with ExitStack() as stack:
        url = stack.enter_context(provide_database_url(options, os.environ.get("DATABASE_URL", "")))
        town.set_up_django_in_folder(Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="mulin-bench-"))), url)
        stack.callback(town.close_database_connections)
        # These modules import models, so they can only be loaded once Django is set up.
        from mulin.bench.pages import activities, streaming_load  # noqa: PLC0415

        migrate_database()
        yield from activities.bench_saving_attendance_list(3 * rounds)
        yield from streaming_load.bench_film_streaming(rounds // 3)


def bench_lottery_script(rounds: int) -> Iterator[Figure]:
    """Time the published lottery script in its own process, start-up included, and compare its result."""
    chance = random.Random(0)  # noqa: S311
    tickets = [
        sample.Ticket(str(code), chance.choice((1, 1, 1, 2, 4)), chance.choice((1, 1, 2, 3)))
        for code in chance.sample(range(100_000, 1_000_000), CODES)
    ]
    lots = sample.draw_lots(tickets, PLACES, f"{WORDS}\n{DAY}")
    ours = [f"list {sample.list_hash(tickets)}", *(f"{one.code} {'in' if won else 'waits'}" for one, won in lots)]
    spent = []
    said = ""
    with tempfile.TemporaryDirectory(prefix="mulin-bench-") as folder:
        Path(folder, "draw.py").write_text(SCRIPT, "utf-8")
        Path(folder, "draw.txt").write_text(f"{WORDS}\n{DAY}\n{PLACES}\n{sample.list_text(tickets)}\n", "utf-8")
        for _ in range(rounds):
            before = measure_child_cpu_seconds()
            said = subprocess.check_output([sys.executable, "-I", "draw.py", "draw.txt"], cwd=folder, text=True)
            spent.append(measure_child_cpu_seconds() - before)
    note = f"{sum(one.slips for one in tickets):,} slips"
    yield Figure("draw10000.script_cpu_s", round(statistics.median(spent), 3), "s", rounds, target=0.2, note=note)
    same = sum(one == other for one, other in zip(ours[1:], said.splitlines()[1:], strict=True))
    yield Figure("draw10000.equal", same if said.startswith(ours[0]) else 0, target=CODES, at_most=False)
