"""Measuring the CPU time and queries of one request, including the database server's CPU where there is one."""

from __future__ import annotations

import os
import statistics
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

from django.core.cache import cache
from django.db import connection
from django.test.utils import CaptureQueriesContext

from mulin.apps.voice.queries import cached_counts
from mulin.bench import Figure
from mulin.bench.pages.routes import BenchmarkedPage
from mulin.core.records import fragment_cache

WARM_UP_REQUESTS = 3
ROUND_SECONDS = 1  # long enough for a steady average


def get_database_cpu_seconds() -> float:
    """Return the CPU seconds of this connection's PostgreSQL process, or 0 if they cannot be read."""
    if connection.vendor != "postgresql":
        return 0.0
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_backend_pid()")
        (pid,) = cursor.fetchone()
    with suppress(OSError, ValueError):
        cpu_nanoseconds, *_others = Path(f"/proc/{pid}/schedstat").read_text(encoding="ascii").split()
        return int(cpu_nanoseconds) / 1e9
    return 0.0


class _RequestCost(NamedTuple):
    """The milliseconds that one request takes."""

    cpu_ms: float
    database_cpu_ms: float
    wall_ms: float

    @property
    def total_cpu_ms(self) -> float:
        """Return the CPU time of this process and of the database server together."""
        return self.cpu_ms + self.database_cpu_ms


def _compute_median_cost(costs: list[_RequestCost]) -> _RequestCost:
    return _RequestCost(
        statistics.median(cost.cpu_ms for cost in costs),
        statistics.median(cost.database_cpu_ms for cost in costs),
        statistics.median(cost.wall_ms for cost in costs),
    )


def _time_requests(send_request: Callable[[], bytes], times: int) -> _RequestCost:
    """Repeat a request `times` times, or until `ROUND_SECONDS` have passed, and return its average cost."""
    database_start = get_database_cpu_seconds()
    wall_start = time.perf_counter()
    cpu_start = time.process_time()
    count = 0
    while count < times:
        send_request()
        count += 1
        if time.perf_counter() - wall_start >= ROUND_SECONDS:
            break

    cpu_seconds = time.process_time() - cpu_start
    wall_seconds = time.perf_counter() - wall_start
    database_seconds = get_database_cpu_seconds() - database_start
    return _RequestCost(cpu_seconds / count * 1e3, database_seconds / count * 1e3, wall_seconds / count * 1e3)


def capture_sql_queries(send_request: Callable[[], bytes]) -> list[str]:
    """Run a request and return the SELECT, INSERT, UPDATE and DELETE statements it executes."""
    with CaptureQueriesContext(connection) as capture:
        send_request()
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


def _describe_wall_time(cost: _RequestCost) -> str:
    note = f"wall {cost.wall_ms:.1f} ms"
    if connection.vendor != "postgresql":
        return note
    if cost.database_cpu_ms:
        return f"{note}, of it {cost.database_cpu_ms:.1f} ms CPU in the server"
    return f"{note}, the server's share cannot be seen"


def bench_page(route: BenchmarkedPage, *, yardstick: BenchmarkedPage, rounds: int, times: int) -> Iterator[Figure]:
    """Measure one page: uncached against the `yardstick` page, then cached against its baseline view.

    A page's `ours` requests it from Mulin, and its `bare` from a bare Django view. Each round repeats a request up to
    `times` times, and the two sides take turns.
    """
    with disable_page_caches():
        for _ in range(WARM_UP_REQUESTS):
            route.ours()
            route.bare()
            yardstick.ours()
        query_count = len(capture_sql_queries(route.ours))
        bare_query_count = len(capture_sql_queries(route.bare))

        uncached_times = []
        yardstick_times = []
        for _ in range(rounds):
            uncached_times.append(_time_requests(route.ours, times).total_cpu_ms)
            yardstick_times.append(_time_requests(yardstick.ours, times).total_cpu_ms)
        uncached_ms = statistics.median(uncached_times)
        yardstick_ms = statistics.median(yardstick_times)

    costs = []
    bare_costs = []
    for _ in range(rounds):
        costs.append(_time_requests(route.ours, times))
        bare_costs.append(_time_requests(route.bare, times))
    cost = _compute_median_cost(costs)
    bare_cost = _compute_median_cost(bare_costs)

    yield Figure(
        f"{route.name}.cpu_ms",
        round(cost.total_cpu_ms, 2),
        "ms",
        rounds,
        peer="bare Django view",
        peer_value=round(bare_cost.total_cpu_ms, 2),
        note=_describe_wall_time(cost),
    )
    yield Figure(
        f"{route.name}.anew_ms", round(uncached_ms, 2), "ms", rounds, note="for the first who asks after a change"
    )
    if route is not yardstick:
        note = f"uncached; {yardstick.name} took {yardstick_ms:.1f} ms beside it"
        ratio = round(uncached_ms / yardstick_ms, 2)
        yield Figure(f"{route.name}.ratio_to_list", ratio, "×", rounds, target=route.most_ratio, note=note)

    yield Figure(f"{route.name}.queries", query_count, peer="bare Django view", peer_value=bare_query_count)
    yield Figure(f"{route.name}.ratio_to_bare", round(cost.total_cpu_ms / bare_cost.total_cpu_ms, 2), "×", rounds)


def format_load_average() -> str:
    """Return the machine's three load averages as text."""
    return " ".join(f"{load:.1f}" for load in os.getloadavg())
