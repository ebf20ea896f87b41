"""Benchmark of pages in a full-size sub-district: CPU time and queries per request, against a bare Django view.

The town has 50,000 residents and 20,000 matters: the demo's year, made by the real actions, then multiplied, and
verified as `mulin verify` does. It is kept in the system's temporary folder for the next run.
"""

from __future__ import annotations

import os
import time
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from dataclasses import replace

from mulin.bench import Figure, Missing, Options, get_peak_memory_mb, report
from mulin.bench.cluster import provide_database_url
from mulin.bench.pages import town
from mulin.bench.pages.town import FULL, QUICK, TownSize

TITLE = "pages: CPU and queries of a request at 50,000 residents and 20,000 matters, beside a bare Django view"


def run(options: Options) -> Iterator[Figure]:
    """Build or reuse the benchmark town, then measure its pages, or those that were named."""
    _require_known_pages(options.pages)

    size = QUICK if options.quick else FULL
    rounds, times = (3, 5) if options.quick else (5, 10)
    with _use_benchmark_town(size, options):
        yield from bench_pages(size, rounds=rounds, times=times, only=options.pages)

        if not options.pages or "twenty_staff" in options.pages:
            from mulin.bench.pages import twenty_staff

            yield from twenty_staff.bench_twenty_staff(rounds=1 if options.quick else 2)


def _require_known_pages(names: Collection[str]) -> None:
    """Refuse a mistyped name now, and not after the minutes in which the town is built."""
    known_names = report.list_labelled_subjects("pages")
    if unknown_names := [name for name in names if name not in known_names]:
        raise Missing(f"没有叫 {'、'.join(unknown_names)} 的页面；有：{'、'.join(known_names)}")


def bench_community_page(options: Options) -> Iterator[Figure]:
    """Measure the public page of a community in the small benchmark town."""
    with _use_benchmark_town(QUICK, options):
        from mulin.bench.pages import measuring, routes

        pages = {route.name: route for route in routes.list_benchmarked_pages(routes.format_today())}
        measurements = measuring.bench_page(pages["community"], yardstick=pages["matter_list"], rounds=5, times=10)
        figures = {figure.name: figure for figure in measurements}
        yield replace(figures["community.cpu_ms"], name="public_page.cpu_ms", target=15)
        yield replace(figures["community.anew_ms"], name="public_page.anew_ms")


def bench_drawn_circle(options: Options) -> Iterator[Figure]:
    """Measure the pages of the ten-minute circle in the small benchmark town, with a drawing for its map."""
    # The drawing replaces the town's street map, and only on SQLite is the town a copy that is thrown away.
    with _use_benchmark_town(QUICK, replace(options, database="sqlite")):
        from mulin.bench.pages import drawn_circle

        yield from drawn_circle.bench_drawn_circle()


@contextmanager
def _use_benchmark_town(size: TownSize, options: Options) -> Iterator[None]:
    """Set up Django on the benchmark town's database, building the town first if needed."""
    with provide_database_url(options, os.environ.get("DATABASE_URL", "")) as url:
        town.set_up_django_for_benchmark_town(size, url)
        town.build_benchmark_town(size)
        town.switch_to_database_copy(size)
        try:
            yield
        finally:
            town.close_database_connections()


def bench_pages(size: TownSize, *, rounds: int, times: int, only: Collection[str] = ()) -> Iterator[Figure]:
    """Measure the listed pages of the town that is in the database, or `only` those of these names.

    The large tables of all pages are added either way, as they weigh on other pages too, such as the office's 待办.
    """
    from mulin.apps.voice.models import Matter
    from mulin.bench.pages import baseline_views, elections, measuring, routes
    from mulin.core.people.models import Person

    yield Figure("town.residents", Person.objects.count(), note="" if size == FULL else "a small town, for a look")
    yield Figure("town.matters", Matter.objects.count())
    pages = {route.name: route for route in routes.list_benchmarked_pages(routes.format_today())}
    town.update_planner_statistics()  # listing the pages has added their large tables
    for route in pages.values():
        if not only or route.name in only:
            yield from measuring.bench_page(route, yardstick=pages[route.yardstick], rounds=rounds, times=times)

    if not only or "ballot_save" in only:
        yield from elections.bench_ballot_saving()
    if not only:
        yield _bench_monthly_indicators()

    baseline_views.delete_baseline_benchmark_voices()
    yield Figure("memory.peak_mb", round(get_peak_memory_mb(), 1), "MB", note=f"load {measuring.format_load_average()}")


def _bench_monthly_indicators() -> Figure:
    """Time computing all of last month's figures for the sub-district's performance indicators."""
    from django.utils import timezone

    from mulin.core.dates import shift_month
    from mulin.core.indicators import compute

    cpu_start = time.process_time()
    indicators = compute.compute_monthly_indicators(shift_month(timezone.localdate(), -1), "BG/")
    return Figure(
        "distances.month_cpu_s",
        round(time.process_time() - cpu_start, 2),
        "s",
        target=30,
        note=f"{len(indicators)} sums",
    )
