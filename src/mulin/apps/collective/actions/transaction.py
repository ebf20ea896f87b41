"""The transaction of every action: the permission, the lock on the books, the form's token, and the entry."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from mulin.apps.collective.models import Books, Entered
from mulin.apps.collective.policies import VERB
from mulin.core.gate import Viewer
from mulin.core.places.permission import need_at
from mulin.core.records import idempotency
from mulin.core.records.days import local_day
from mulin.core.records.models import Thread
from mulin.core.records.writing import Writer, writing


@dataclass
class Held:
    """Books locked by the running transaction. `again` is what came of the form's token before, if it was used."""

    writer: Writer
    books: Books
    again: str | None = None
    made: str = ""

    @property
    def today(self) -> date:
        """The day of the action."""
        return local_day(self.writer.now)

    def open(self, kind: str, title: str, state: str) -> Thread:
        """A public thread of the group."""
        return self.open_many(kind, [(title, state)])[0]

    def open_many(self, kind: str, faces: Iterable[tuple[str, str]]) -> list[Thread]:
        """One for each title and state."""
        group = self.books.group
        alike = {"kind": kind, "place_path": group.place_path, "holder": group.name, "holder_ref": str(group.uuid)}
        threads = [Thread(title=title[:200], state=state, public=True, **alike) for title, state in faces]
        if threads:
            self.writer.open_many(threads, place_code=group.place_path.split("/")[1], year=self.today.year)
            self.made = threads[-1].number
        return threads

    def enter(
        self, thread: Thread, verb: str, rows: Iterable[Entered], gone: Iterable[Entered] = (), **more: Any
    ) -> None:
        """Put the hashes of rows that were saved into the register; one that is `gone` has none."""
        hashes = {str(row.uuid): row.digest() for row in rows} | {str(row.uuid): "" for row in gone}
        self.writer.entry(thread, verb, {"rows": hashes, **more})

    def save(self, row: Any, verb: str, **more: Any) -> None:
        """Save a row that has a thread of its own, and enter it."""
        row.save()
        self.enter(row.thread, verb, [row], **more)
        self.writer.face(row.thread, state=getattr(row, "state", row.thread.state))


@contextmanager
def keeping(books: Books, *rows: Entered, by: Viewer, now: datetime, key: str = "") -> Iterator[Held]:
    """One action at a time on these books; they and `rows` are read again behind the lock."""
    need_at(by, VERB, books.place_path)
    with writing(by=by, now=now) as writer:
        books.refresh_from_db(fields=["months", "next_on"], from_queryset=Books.objects.select_for_update(no_key=True))
        for row in rows:
            row.refresh_from_db()
        held = Held(writer, books, idempotency.claim(key, now=now))
        yield held
        if held.again is None:
            idempotency.settle(key, held.made)
