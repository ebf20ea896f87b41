"""Benchmark of the residents' list on an earlier day, of a month's population change, and of an import."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

from mulin.bench import Figure, Options
from mulin.bench.cluster import provide_database_url
from mulin.bench.pages import town
from mulin.operations.installing.schema_dump import migrate_database

TITLE = "Past: the list of 50,000 residents as of a year ago, beside today's; an import with and without the journal"


def run(options: Options) -> Iterator[Figure]:
    """Measure the pages in a temporary database."""
    with ExitStack() as stack:
        url = stack.enter_context(provide_database_url(options))
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="mulin-bench-")))
        town.set_up_django_in_folder(folder, url)
        stack.callback(town.close_database_connections)
        # These modules import models, so they can only be loaded once Django is set up.
        from mulin.bench.pages import imported_lists, past_lists

        migrate_database()
        residents, rounds = (5000, 1) if options.quick else (50_000, 5)
        yield from past_lists.bench_past_lists(residents, rounds)
        yield from imported_lists.bench_imported_lists(min(rounds, 3))
