"""Measuring the CPU time and queries of one request, including the database server's CPU where there is one."""

from __future__ import annotations

import os
import statistics
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from django.core.cache import cache
from django.db import connection
from django.test.utils import CaptureQueriesContext

from mulin.apps.voice.queries import cached_counts
from mulin.bench import Figure
from mulin.bench.pages.routes import BenchmarkedPage
from mulin.core.records import fragment_cache

WARM_UP_REQUESTS = 3


def get_database_cpu_seconds() -> float:
    """Return the CPU seconds of this connection's PostgreSQL process, or 0 if they cannot be read."""
    if connection.vendor != "postgresql":
        return 0.0
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_backend_pid()")
        pid = cursor.fetchone()[0]
    with suppress(OSError, ValueError):
        return int(Path(f"/proc/{pid}/schedstat").read_text(encoding="ascii").split()[0]) / 1e9
    return 0.0


def _time_requests(act: Callable[[], bytes], times: int) -> tuple[float, float, float]:
    """Return this process's CPU, the database server's CPU and wall time, in milliseconds per request."""
    served = get_database_cpu_seconds()
    wall = time.perf_counter()
    cpu = time.process_time()
    for _ in range(times):
        act()
    cpu = time.process_time() - cpu
    wall = time.perf_counter() - wall
    return cpu / times * 1e3, (get_database_cpu_seconds() - served) / times * 1e3, wall / times * 1e3


def capture_sql_queries(act: Callable[[], bytes]) -> list[str]:
    """Run a request and return the SELECT, INSERT, UPDATE and DELETE statements it executes."""
    with CaptureQueriesContext(connection) as capture:
        act()
    verbs = ("SELECT", "INSERT", "UPDATE", "DELETE")
    return [query["sql"] for query in capture.captured_queries if query["sql"].lstrip().upper().startswith(verbs)]


@contextmanager
def disable_page_caches() -> Iterator[None]:
    """Turn off fragment and count caching, so that pages cost what they do right after a write."""
    cache.clear()
    original_seconds = fragment_cache.SECONDS, cached_counts.CACHE_SECONDS, cached_counts.SETTLED_SECONDS
    fragment_cache.SECONDS = cached_counts.CACHE_SECONDS = cached_counts.SETTLED_SECONDS = 0
    try:
        yield
    finally:
        fragment_cache.SECONDS, cached_counts.CACHE_SECONDS, cached_counts.SETTLED_SECONDS = original_seconds


def bench_page(route: BenchmarkedPage, *, yardstick: BenchmarkedPage, rounds: int, times: int) -> Iterator[Figure]:
    """Measure one page: uncached against the public matter list, then cached against its baseline view."""
    with disable_page_caches():
        for _ in range(WARM_UP_REQUESTS):
            route.ours()
            route.bare()
            yardstick.ours()
        queries = len(capture_sql_queries(route.ours))
        plain = len(capture_sql_queries(route.bare))
        turns = [[sum(_time_requests(one.ours, times)[:2]) for one in (route, yardstick)] for _ in range(rounds)]
        anew, listed = (statistics.median(part) for part in zip(*turns, strict=True))

    ours = []
    bare = []
    for _ in range(rounds):
        ours.append(_time_requests(route.ours, times))
        bare.append(_time_requests(route.bare, times))

    cpu, served, wall = (statistics.median(part) for part in zip(*ours, strict=True))
    bare_cpu, bare_served, _wall = (statistics.median(part) for part in zip(*bare, strict=True))
    note = f"wall {wall:.1f} ms"
    if connection.vendor == "postgresql":
        note += f", of it {served:.1f} ms CPU in the server" if served else ", the server's share cannot be seen"

    yield Figure(
        f"{route.name}.cpu_ms",
        round(cpu + served, 2),
        "ms",
        rounds,
        "bare Django view",
        round(bare_cpu + bare_served, 2),
        note=note,
    )
    yield Figure(f"{route.name}.anew_ms", round(anew, 2), "ms", rounds, note="for the first who asks after a change")
    if route is not yardstick:
        note = f"uncached; the list took {listed:.1f} ms beside it"
        ratio = round(anew / listed, 2)
        yield Figure(f"{route.name}.ratio_to_list", ratio, "×", rounds, target=route.most_ratio, note=note)

    yield Figure(f"{route.name}.queries", queries, "", 1, "bare Django view", plain)
    yield Figure(f"{route.name}.ratio_to_bare", round((cpu + served) / (bare_cpu + bare_served), 2), "×", rounds)


def format_load_average() -> str:
    """Return the machine's three load averages as text."""
    return " ".join(f"{load:.1f}" for load in os.getloadavg())
