"""Benchmark of recording, listing, searching and grouping voices, and of how each grows with their number.

The base is a small demo, seeded by the real actions. `crowd` adds voices to it in bulk, and
`mulin verify` is run over everything before anything is measured.
"""

from __future__ import annotations

import math
import os
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

from mulin.bench import Figure, Missing, Options, get_cpu_seconds
from mulin.bench.cluster import provide_database_url
from mulin.bench.pages import town
from mulin.operations.installing.schema_dump import migrate_database

TITLE = "voice: recording, listing, searching and grouping 10,000 and 100,000 voices, and how each grows"
SIZES = (10_000, 100_000)
QUICK = (1_000, 10_000)
MILLION = 1_000_000
SEARCH_MS = {"sqlite": 5.0, "postgresql": 10.0}
SEED = 1


def format_voice_count_label(size: int) -> str:
    """Format a number of residents' reports (voices) as it appears in the names of benchmark results.

    Examples
    --------
    >>> format_voice_count_label(100_000)
    '1e5'
    """
    return f"1e{round(math.log10(size))}"


def run(options: Options) -> Iterator[Figure]:
    """Grow a town in an empty database and measure voice handling at each size."""
    sizes = QUICK if options.quick else (*SIZES, MILLION) if options.million else SIZES
    with ExitStack() as stack:
        url = stack.enter_context(provide_database_url(options, os.environ.get("DATABASE_URL", "")))
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="mulin-bench-")))
        town.set_up_django_in_folder(folder, url)
        try:
            yield from bench_voices_at_growing_sizes(sizes, options)
        finally:
            town.close_database_connections()


def bench_voices_at_growing_sizes(sizes: tuple[int, ...], options: Options) -> Iterator[Figure]:
    """Grow the default database from size to size, measure at each, and yield the growth exponents."""
    from django.utils import timezone  # noqa: PLC0415

    from mulin.apps.voice.models import Voice  # noqa: PLC0415
    from mulin.bench.voice.bulk_voices import VoiceGenerator  # noqa: PLC0415
    from mulin.core.dates import to_local_date  # noqa: PLC0415
    from mulin.core.records import checks  # noqa: PLC0415
    from mulin.demo import build, year  # noqa: PLC0415

    migrate_database()
    now = timezone.now()
    build.seed_database(
        build.DemoOptions(to_local_date(year.compute_demo_end_time(now)), seed=SEED, residents=400, communities=("GH",))
    )
    crowd = VoiceGenerator(seed=SEED, now=now)
    grown: dict[str, list[tuple[int, float]]] = {}
    for size in sizes:
        began = get_cpu_seconds()
        for done in crowd.add_voices(size - Voice.objects.count()):
            town.print_progress(f"{done} 条")
        town.update_planner_statistics()
        yield Figure(
            f"build.cpu_s@{format_voice_count_label(size)}",
            round(get_cpu_seconds() - began, 1),
            "s",
            note=f"{Voice.objects.count()} voices",
        )
        wrong = [f"{one.where}: {one.what}" for one in checks.run_integrity_checks()]
        if wrong:
            raise Missing("；".join(wrong[:5]))
        for figure in bench_voices_at_current_size(size, options):
            yield figure
            base = figure.name.partition("@")[0]
            if figure.value and base.endswith(("p95_ms", "cpu_s")):
                grown.setdefault(base.rpartition(".")[0], []).append((size, figure.value))
    for name, points in grown.items():
        (few, first) = points[0]
        (many, last) = points[-1]
        # The slope on a log-log scale: 0 is constant cost, 1 is linear growth.
        slope = math.log(last / first) / math.log(many / few)
        yield Figure(
            f"growth_exponent.{name}",
            round(slope, 2),
            note=f"{format_voice_count_label(few)} to {format_voice_count_label(many)}; 1 is linear",
        )


def bench_voices_at_current_size(size: int, options: Options) -> Iterator[Figure]:
    """Measure search, intake, lists, suggestions and topic grouping at the town's current size."""
    from mulin.apps.voice.models import Voice  # noqa: PLC0415
    from mulin.bench.voice import counter_work, search_queries  # noqa: PLC0415

    at = format_voice_count_label(size)
    each = 10 if options.quick else 40
    texts = dict(Voice.objects.values_list("pk", "words__text"))
    asked = search_queries.generate_search_queries(list(texts.values()), each)
    yield from search_queries.bench_search_speed(asked, at, SEARCH_MS[options.database])
    yield from search_queries.bench_search_accuracy(asked[:: 2 if size <= MILLION // 10 else 20], texts, at)
    yield counter_work.bench_voice_intake(at, 60 if options.quick else 300)
    yield counter_work.bench_list_pages(at, 3 if options.quick else 10)
    yield from counter_work.bench_similar_voice_search(at, each)
    began = time.process_time()
    groups = counter_work.count_voice_topics()
    spent = time.process_time() - began
    yield Figure(f"topics_refresh.cpu_s@{at}", round(spent, 2), "s", note=f"{groups} topics")
