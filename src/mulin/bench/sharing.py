"""Benchmark of a full-size library: importing 20,000 books, then searching, lending and returning them."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

from mulin.bench import Figure, Options
from mulin.bench.cluster import provide_database_url
from mulin.bench.pages import town
from mulin.operations.installing.schema_dump import migrate_database

TITLE = "Sharing: importing 20,000 books; finding, lending and taking back with 50,000 residents"


def run(options: Options) -> Iterator[Figure]:
    """Measure book import, search, lending and return in an empty database.

    The database is temporary, unless PostgreSQL is chosen and DATABASE_URL is set.
    """
    with ExitStack() as stack:
        url = stack.enter_context(provide_database_url(options, os.environ.get("DATABASE_URL", "")))
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="mulin-bench-")))
        town.set_up_django_in_folder(folder, url)
        stack.callback(town.close_database_connections)
        from mulin.bench.pages import library

        migrate_database()
        books, residents = (1000, 2000) if options.quick else (20_000, 50_000)
        yield from library.bench_library(books, residents)
