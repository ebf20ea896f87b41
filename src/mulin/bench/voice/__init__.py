"""Benchmark of recording, listing, searching and grouping voices, and of how each grows with their number.

The base is a small demo, seeded by the real actions. `bulk_voices` adds voices to it in bulk, and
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
    sizes: tuple[int, ...] = SIZES
    if options.quick:
        sizes = QUICK
    elif options.million:
        sizes = (*SIZES, MILLION)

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
    from django.utils import timezone

    from mulin.apps.voice.models import Voice
    from mulin.bench.voice.bulk_voices import VoiceGenerator
    from mulin.core.records import checks
    from mulin.demo import build

    migrate_database()
    now = timezone.now()
    build.seed_database(build.DemoOptions(seed=SEED, residents=400, communities=("GH",)))

    generator = VoiceGenerator(seed=SEED, now=now)
    costs_by_subject: dict[str, list[tuple[int, float]]] = {}  # (size, cost), from the smallest size up
    for size in sizes:
        cpu_start = get_cpu_seconds()
        for added_count in generator.add_voices(size - Voice.objects.count()):
            town.print_progress(f"{added_count} 条")
        town.update_planner_statistics()
        yield Figure(
            f"build.cpu_s@{format_voice_count_label(size)}",
            round(get_cpu_seconds() - cpu_start, 1),
            "s",
            note=f"{Voice.objects.count()} voices",
        )

        findings = [f"{finding.where}: {finding.what}" for finding in checks.run_integrity_checks()]
        if findings:
            raise Missing("；".join(findings[:5]))

        for figure in bench_voices_at_current_size(size, options):
            yield figure
            # A figure is named like "topics_refresh.cpu_s@1e5".
            base_name, _at, _size_label = figure.name.partition("@")
            if figure.value and base_name.endswith(("p95_ms", "cpu_s")):
                subject, _dot, _measure = base_name.rpartition(".")
                costs_by_subject.setdefault(subject, []).append((size, figure.value))

    for subject, costs in costs_by_subject.items():
        yield _compute_growth_exponent(subject, costs)


def _compute_growth_exponent(subject: str, costs: list[tuple[int, float]]) -> Figure:
    """Return the slope of cost against size on a log-log scale: 0 is constant cost, 1 is linear growth."""
    smallest_size, first_cost = costs[0]
    largest_size, last_cost = costs[-1]
    slope = math.log(last_cost / first_cost) / math.log(largest_size / smallest_size)
    return Figure(
        f"growth_exponent.{subject}",
        round(slope, 2),
        note=f"{format_voice_count_label(smallest_size)} to {format_voice_count_label(largest_size)}; 1 is linear",
    )


def bench_voices_at_current_size(size: int, options: Options) -> Iterator[Figure]:
    """Measure search, intake, lists, suggestions and topic grouping at the town's current size."""
    from mulin.apps.voice.models import Voice
    from mulin.bench.voice import counter_work, search_queries

    size_label = format_voice_count_label(size)
    query_count = 10 if options.quick else 40
    texts = dict(Voice.objects.values_list("pk", "words__text"))
    queries = search_queries.generate_search_queries(list(texts.values()), query_count)

    yield from search_queries.bench_search_speed(queries, size_label, SEARCH_MS[options.database])
    step = 2 if size <= MILLION // 10 else 20  # each of these queries scans every text
    yield from search_queries.bench_search_accuracy(queries[::step], texts, size_label)
    intake_count = 60 if options.quick else 300
    yield counter_work.bench_voice_intake(size_label, intake_count)
    page_count = 3 if options.quick else 10
    yield counter_work.bench_list_pages(size_label, page_count)
    yield from counter_work.bench_similar_voice_search(size_label, query_count)

    cpu_start = time.process_time()
    topic_count = counter_work.count_voice_topics()
    cpu_s = time.process_time() - cpu_start
    yield Figure(f"topics_refresh.cpu_s@{size_label}", round(cpu_s, 2), "s", note=f"{topic_count} topics")
