"""Register entries about a place as a whole, on one thread per place and kind, opened on first use."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from typing import Any

from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.records.days import local_day
from mulin.core.records.models import Thread
from mulin.core.records.writing import Writer, writing


class Acts:
    """The writer of one transaction's register entries about a place."""

    def __init__(self, writer: Writer, thread: Thread) -> None:
        self.writer, self.thread = writer, thread

    def add_entry(self, verb: str, **facts: Any) -> None:
        """Add an entry to the place's thread; the facts must name no person."""
        self.writer.add_entry(self.thread, verb, facts)
        self.writer.update_thread(self.thread)


@contextmanager
def acts_of(path: str, *, kind: str, title: str, by: Viewer, now: datetime, public: bool = False) -> Iterator[Acts]:
    """Open a transaction for entries about the place at a path; such transactions run one at a time per place."""
    with writing(by=by, now=now) as writer:
        # The place's row is the lock, because the thread may not exist yet.
        place = Place.objects.select_for_update(no_key=True).get(path=path)
        thread = Thread.objects.filter(kind=kind, place_path=path).order_by("pk").first()
        if thread is None:
            thread = writer.open_thread(
                kind=kind,
                place_code=place.code,
                place_path=path,
                state="open",
                year=local_day(now).year,
                title=title,
                public=public,
            )
        yield Acts(writer, thread)
