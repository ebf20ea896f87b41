"""Register entries about a place as a whole, on one thread per place and kind, opened on first use."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from typing import Any

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.records.models import Thread
from mulin.core.records.writing import RegisterWriter, write_to_register


class PlaceEntryWriter:
    """The writer of one transaction's register entries about a place."""

    def __init__(self, writer: RegisterWriter, thread: Thread) -> None:
        self.writer = writer
        self.thread = thread

    def add_entry(self, verb: str, **facts: Any) -> None:
        """Add a register entry to the place's history (thread); its payload must name no person."""
        self.writer.add_entry(self.thread, verb, facts)
        self.writer.update_thread(self.thread)


@contextmanager
def write_place_register_entries(
    path: str, *, kind: str, title: str, by: Viewer, now: datetime, public: bool = False
) -> Iterator[PlaceEntryWriter]:
    """Open a transaction for entries about the place at a path; such transactions run one at a time per place."""
    with write_to_register(by=by, now=now) as writer:
        # The place's row is the lock, because the thread may not exist yet.
        place = Place.objects.select_for_update(no_key=True).get(path=path)
        thread = Thread.objects.filter(kind=kind, place_path=path).order_by("pk").first()
        if thread is None:
            thread = writer.open_thread(
                kind=kind,
                place_code=place.code,
                place_path=path,
                state="open",
                year=to_local_date(now).year,
                title=title,
                public=public,
            )

        yield PlaceEntryWriter(writer, thread)
