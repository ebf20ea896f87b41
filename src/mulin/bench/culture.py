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
WORDS = "活到老学到老"  # the draw is seeded with these words and a day's code
DAY = "MGSW-HEM3-20E7"


def run(options: Options) -> Iterator[Figure]:
    """Measure the lottery script, then saving attendance rolls and the desk page during film streaming.

    The database is temporary, unless PostgreSQL is chosen and DATABASE_URL is set.
    """
    rounds = 3 if options.quick else 9
    yield from bench_lottery_script(rounds)
    with ExitStack() as stack:
        url = stack.enter_context(provide_database_url(options, os.environ.get("DATABASE_URL", "")))
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="mulin-bench-")))
        town.set_up_django_in_folder(folder, url)
        stack.callback(town.close_database_connections)
        # These modules import models, so they can only be loaded once Django is set up.
        from mulin.bench.pages import activities, streaming_load

        migrate_database()
        yield from activities.bench_saving_attendance_list(3 * rounds)
        yield from streaming_load.bench_film_streaming(rounds // 3)


def bench_lottery_script(rounds: int) -> Iterator[Figure]:
    """Time the published lottery script in its own process, start-up included, and compare its result."""
    rng = random.Random(0)
    tickets = [
        sample.Ticket(str(code), people=rng.choice((1, 1, 1, 2, 4)), slips=rng.choice((1, 1, 2, 3)))
        for code in rng.sample(range(100_000, 1_000_000), CODES)
    ]
    lots = sample.draw_lots(tickets, PLACES, f"{WORDS}\n{DAY}")
    expected_hash_line = f"list {sample.list_hash(tickets)}"
    expected_results = [f"{ticket.code} in" if won else f"{ticket.code} waits" for ticket, won in lots]

    cpu_times = []
    script_output = ""
    with tempfile.TemporaryDirectory(prefix="mulin-bench-") as folder:
        Path(folder, "draw.py").write_text(SCRIPT, "utf-8")
        Path(folder, "draw.txt").write_text(f"{WORDS}\n{DAY}\n{PLACES}\n{sample.list_text(tickets)}\n", "utf-8")
        for _ in range(rounds):
            cpu_start = measure_child_cpu_seconds()
            script_output = subprocess.check_output(
                [sys.executable, "-I", "draw.py", "draw.txt"], cwd=folder, text=True
            )
            cpu_times.append(measure_child_cpu_seconds() - cpu_start)

    note = f"{sum(ticket.slips for ticket in tickets):,} slips"
    yield Figure("draw10000.script_cpu_s", round(statistics.median(cpu_times), 3), "s", rounds, target=0.2, note=note)

    _hash_line, *printed_results = script_output.splitlines()
    same_count = sum(expected == printed for expected, printed in zip(expected_results, printed_results, strict=True))
    is_same_list = script_output.startswith(expected_hash_line)
    yield Figure("draw10000.equal", same_count if is_same_list else 0, target=CODES, at_most=False)
