"""The transaction around every action on the books: permission, lock, form token and register entry."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from mulin.apps.collective.models import Books, Decided, Entered
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.core.dates import to_local_date
from mulin.core.events import AdoptedDraftChanged, publish_event
from mulin.core.gate import Viewer
from mulin.core.places.permission import require_permission_at
from mulin.core.records.models import Thread
from mulin.core.records.transaction import ActionTransaction, action_transaction
from mulin.core.records.writing import RegisterWriter


@dataclass
class BooksTransaction(ActionTransaction):
    """An action's transaction on a group's locked account books.

    A repeated form submission gets the number of the last thread that the first one opened.
    """

    books: Books

    @property
    def today(self) -> date:
        """Return the local date of the action."""
        return to_local_date(self.writer.now)

    def open_thread(self, kind: str, title: str, state: str) -> Thread:
        """Open a public register thread (a numbered log) that belongs to the group whose books these are."""
        return self.open_threads(kind, [(title, state)])[0]

    def open_threads(self, kind: str, faces: Iterable[tuple[str, str]]) -> list[Thread]:
        """Open one public register thread (a numbered log) of the group for each (title, state) pair."""
        group = self.books.group
        shared_fields = {
            "kind": kind,
            "place_path": group.place_path,
            "holder": group.name,
            "holder_ref": str(group.uuid),
        }
        threads = [Thread(title=title[:200], state=state, public=True, **shared_fields) for title, state in faces]
        if threads:
            _subdistrict_code, community_code, *_rest = group.place_path.split("/")
            self.writer.open_threads(threads, place_code=community_code, year=self.today.year)
            self.store_result(threads[-1].number)
        return threads

    def record_row_hashes(
        self, thread: Thread, verb: str, rows: Iterable[Entered], deleted_rows: Iterable[Entered] = (), **facts: Any
    ) -> None:
        """Write a register entry with the hashes of saved rows; a deleted row (`deleted_rows`) gets an empty hash."""
        hashes = {str(row.uuid): row.compute_digest() for row in rows} | {str(row.uuid): "" for row in deleted_rows}
        self.writer.add_entry(thread, verb, {"rows": hashes, **facts})

    def save_with_entry(self, row: Any, verb: str, **facts: Any) -> None:
        """Save a row that has its own thread, record its hash in the register and update the thread's state."""
        row.save()
        self.record_row_hashes(row.thread, verb, [row], **facts)
        self.writer.update_thread(row.thread, state=getattr(row, "state", row.thread.state))
        if isinstance(row, Decided) and row.resolution:
            publish_event(AdoptedDraftChanged(row.resolution, self.writer.now))


@contextmanager
def books_transaction(
    books: Books, *rows: Entered, by: Viewer, now: datetime, key: str = ""
) -> Iterator[BooksTransaction]:
    """Open a transaction for a bookkeeper that locks the account books and brings them and `rows` up to date.

    `key` is the form's one-time token. If it has been used before, the yielded transaction has `is_replay` set, and
    `earlier_result` holds what the first submission stored: a thread's number, or "" if it stored nothing.
    """

    def lock_books(writer: RegisterWriter) -> BooksTransaction:
        # One query locks the row and reloads the only two fields that actions change after the books are opened.
        locking_queryset = Books.objects.select_for_update(no_key=True)
        books.refresh_from_db(fields=["months", "next_on"], from_queryset=locking_queryset)
        return BooksTransaction(writer, books)

    def require_bookkeeper(locked: BooksTransaction) -> None:
        require_permission_at(by, KEEPER_PERMISSION, locked.books.place_path)

    with action_transaction(lock_books, require_bookkeeper, by=by, now=now, key=key, default_result="") as locked:
        for row in rows:
            row.refresh_from_db()
        yield locked
