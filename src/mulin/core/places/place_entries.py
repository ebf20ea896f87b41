"""Register entries about a place as a whole, on one thread per place and kind, opened on first use."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from functools import cached_property
from typing import Any

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.records.models import Thread
from mulin.core.records.writing import RegisterWriter, write_to_register


class PlaceEntryWriter:
    """The writer of one transaction's register entries about a place."""

    def __init__(self, writer: RegisterWriter, place: Place, *, kind: str, title: str, public: bool) -> None:
        self.writer = writer
        self._place = place
        self._kind = kind
        self._title = title
        self._public = public

    @cached_property
    def thread(self) -> Thread:
        """The place's thread; it is opened only now, so that an action that changes nothing leaves no empty one."""
        place = self._place
        if thread := Thread.objects.filter(kind=self._kind, place_path=place.path).order_by("pk").first():
            return thread

        return self.writer.open_thread(
            kind=self._kind,
            place_code=place.code,
            place_path=place.path,
            state="open",
            year=to_local_date(self.writer.now).year,
            title=self._title,
            public=self._public,
        )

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
        yield PlaceEntryWriter(writer, place, kind=kind, title=title, public=public)
