"""A library of full size: a list of 20,000 books comes in, then titles are found and books are lent and taken back."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

from mulin.project.bench import Figure, Options
from mulin.project.bench.cluster import database_url
from mulin.project.bench.pages import town

TITLE = "Sharing: importing 20,000 books; finding, lending and taking back with 50,000 residents"


def run(options: Options) -> Iterator[Figure]:
    """Measure in a database of its own, which goes afterwards."""
    with ExitStack() as stack:
        url = stack.enter_context(database_url(options, os.environ.get("DATABASE_URL", "")))
        town.at(Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="mulin-bench-"))), url)
        stack.callback(town.leave)
        from mulin.project.bench.pages import library  # noqa: PLC0415
        from mulin.project.demo import build  # noqa: PLC0415

        build.make_tables()
        yield from library.figures(*((1000, 2000) if options.quick else (20_000, 50_000)))
