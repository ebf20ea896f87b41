"""Writing to the register: entries are collected in one transaction and appended last, under the chain's lock."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from functools import cache
from itertools import groupby
from operator import itemgetter
from typing import Any

from django.db import transaction
from django.db.models import QuerySet

from mulin import canon
from mulin.core.gate import Viewer
from mulin.core.records.models import SHOWN_PAYLOAD, Chain, Entry, Thread
from mulin.core.records.numbering import allocate_register_number, allocate_register_numbers

REGISTER = "register"
DAY_CORRECTED = "day_corrected"

# Every action runs these queries, so they are built once; each use filters a copy.
_HEAD = Chain.objects.filter(name=REGISTER)
_LOCKED_HEAD = _HEAD.select_for_update().values_list("seq", "head")


@dataclass(frozen=True)
class EntryData:
    """A register entry as plain values, as the pure rules read it; `verb` is its event type, such as "accepted"."""

    verb: str
    actor: str
    on_behalf_of: str
    at: datetime
    payload: dict[str, Any]


def apply_date_corrections(lines: list[EntryData]) -> list[EntryData]:
    """Return the entries with corrected dates in place and the correction entries left out.

    A correction identifies its entry by the type and by how many entries of that type the thread had
    before it ("nth"); "set" holds the values to put into its payload, and "typed_at" its own time if the clock was
    wrong. See `records.day_corrections` and `records.misdating`.
    """
    if all(entry.verb != DAY_CORRECTED for entry in lines):
        return lines

    entries = [entry for entry in lines if entry.verb != DAY_CORRECTED]
    corrections = [entry.payload for entry in lines if entry.verb == DAY_CORRECTED and "set" in entry.payload]
    for correction in corrections:
        positions = [index for index, entry in enumerate(entries) if entry.verb == correction["verb"]]
        if 0 <= correction["nth"] < len(positions):  # there may be no such entry
            index = positions[correction["nth"]]
            entry = entries[index]
            at = datetime.fromisoformat(correction["typed_at"]) if "typed_at" in correction else entry.at
            entries[index] = replace(entry, at=at, payload=entry.payload | correction["set"])
    return entries


def format_chain_timestamp(at: datetime) -> str:
    """Format a datetime as the hash chains store it: UTC, with microseconds.

    >>> format_chain_timestamp(datetime(2026, 11, 24, 8, 5, tzinfo=UTC))
    '2026-11-24T08:05:00.000000Z'
    """
    return at.astimezone(UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def build_entry_hash_input(
    *, seq: int, number: str, verb: str, actor: str, on_behalf_of: str, at: datetime, payload: str
) -> str:
    """Return the canonical text that an entry's hash covers; the writer has already validated its parts."""
    return canon.encode_json_unchecked(
        {
            "seq": seq,
            "number": number,
            "verb": verb,
            "actor": actor,
            "for": on_behalf_of,
            "at": format_chain_timestamp(at),
            "payload": payload,
        }
    )


class RegisterWriter:
    """The collector of one action's register entries; `on_behalf_of` is the uuid of a person whom `by` acts for."""

    def __init__(self, *, by: Viewer, now: datetime, on_behalf_of: str = "") -> None:
        self.by = by
        self.now = now
        self.on_behalf_of = on_behalf_of
        self.pending: list[tuple[Thread, EntryData]] = []

    def open_thread(self, *, kind: str, place_code: str, place_path: str, state: str, year: int, **face: Any) -> Thread:
        """Create a thread under the place's next register number; further keywords are fields of `Thread`."""
        thread = Thread(
            number=allocate_register_number(place_code, year),
            kind=kind,
            place_path=place_path,
            state=state,
            opened_at=self.now,
            changed_at=self.now,
            **face,
        )
        thread.save()
        return thread

    def open_threads(self, threads: list[Thread], *, place_code: str, year: int) -> list[Thread]:
        """Number and save many new threads in bulk."""
        for thread, number in zip(threads, allocate_register_numbers(place_code, year, len(threads)), strict=True):
            thread.number = number
            thread.opened_at = self.now
            thread.changed_at = self.now
        return Thread.objects.bulk_create(threads, batch_size=200)

    def lock_thread(self, number: str) -> Thread:
        """Return the thread with this number, locked until the transaction ends."""
        return Thread.objects.select_for_update().get(number=number)

    def build_entry(self, verb: str, payload: dict[str, Any], *, on_behalf_of: str | None = None) -> EntryData:
        """Return an entry as the register would hold it, without queuing it."""
        represented = self.on_behalf_of if on_behalf_of is None else on_behalf_of
        return EntryData(verb, self.by.ref or "passer-by", represented, self.now, payload)

    def add_entry(
        self, thread: Thread, verb: str, payload: dict[str, Any], *, on_behalf_of: str | None = None
    ) -> EntryData:
        """Queue a register entry on a thread, to be appended when the transaction ends."""
        entry = self.build_entry(verb, payload, on_behalf_of=on_behalf_of)
        # Encoded only to validate it, so that a bad payload fails in the action that made it and not in `append`.
        canon.to_canonical_json([entry.verb, entry.actor, entry.on_behalf_of, payload])
        self.pending.append((thread, entry))
        return entry

    def update_thread(self, thread: Thread, **changes: Any) -> None:
        """Update a thread's summary fields, such as its title, state or due date."""
        for name, value in changes.items():
            setattr(thread, name, value)
        thread.changed_at = self.now
        thread.save(update_fields=[*changes, "changed_at"])

    def list_thread_entries(self, thread: Thread) -> list[EntryData]:
        """Return all entries of a thread, including those queued in this transaction."""
        queued_entries = [entry for entry_thread, entry in self.pending if entry_thread.pk == thread.pk]
        return apply_date_corrections(load_thread_entries(thread) + queued_entries)

    def append(self) -> None:
        """Append the queued entries to the hash chain."""
        if not self.pending:
            return

        seq, head = _lock_last_register_hash()
        rows = []
        for thread, entry in self.pending:
            seq += 1
            payload = canon.to_canonical_json(entry.payload)
            hash_input = build_entry_hash_input(
                seq=seq,
                number=thread.number,
                verb=entry.verb,
                actor=entry.actor,
                on_behalf_of=entry.on_behalf_of,
                at=entry.at,
                payload=payload,
            )
            previous = head
            head = canon.compute_chain_hash(head, hash_input)
            rows.append(
                Entry(
                    seq=seq,
                    thread=thread,
                    verb=entry.verb,
                    actor=entry.actor,
                    on_behalf_of=entry.on_behalf_of,
                    at=entry.at,
                    payload=payload,
                    previous=previous,
                    hash=head,
                )
            )

        Entry.objects.bulk_create(rows)
        _HEAD.update(seq=seq, head=head)
        self.pending.clear()


def _lock_last_register_hash() -> tuple[int, str]:
    """Return the number and hash of the register's last entry, locked until the transaction ends."""
    if heads := list(_LOCKED_HEAD.all()):
        return heads[0]

    chain, _created = Chain.objects.select_for_update().get_or_create(name=REGISTER, defaults={"head": canon.GENESIS})
    return chain.seq, chain.head


_outer_writer: ContextVar[RegisterWriter | None] = ContextVar("mulin_writer", default=None)


@contextmanager
def write_to_register(
    *, by: Viewer, now: datetime, on_behalf_of: str = "", savepoint: bool = True
) -> Iterator[RegisterWriter]:
    """Open a transaction and yield a writer whose entries are appended to the register at its end.

    An action called inside another (an event handler, say) joins it: the entries keep the order in which
    they were added and are appended together, so that the chain's head is locked last and briefly. Without
    a `savepoint` the inner action's failure ends the whole transaction.
    """
    outer = _outer_writer.get()
    writer = RegisterWriter(by=by, now=now, on_behalf_of=on_behalf_of)
    if outer is not None:
        writer.pending = outer.pending  # one shared queue, which the outermost action appends
        count_before = len(outer.pending)
        try:
            with transaction.atomic(savepoint=savepoint):
                yield writer
        except BaseException:
            del outer.pending[count_before:]  # the inner action's entries are rolled back with it
            raise
        return

    token = _outer_writer.set(writer)
    try:
        with transaction.atomic():
            yield writer
            # Appended last, so that the chain's head, which every action needs, is locked only briefly.
            writer.append()
    finally:
        _outer_writer.reset(token)


def parse_entry_rows(entries: Iterable[Entry]) -> list[EntryData]:
    """Convert entry rows to plain values, without words that were taken down and without date corrections."""
    return [EntryData(row.verb, row.actor, row.on_behalf_of, row.at, json.loads(row.shown_payload)) for row in entries]


def group_entries_by_thread(entries: QuerySet[Entry]) -> Iterator[tuple[int, list[EntryData]]]:
    """Yield each thread's primary key and its corrected entries, oldest first, for replaying many threads."""
    rows = entries.order_by("thread_id", "seq").values_list(
        "thread_id", "verb", "actor", "on_behalf_of", "at", SHOWN_PAYLOAD
    )
    for thread_id, thread_rows in groupby(rows.iterator(chunk_size=2000), key=itemgetter(0)):
        thread_entries = [
            EntryData(event_type, actor, on_behalf_of, at, json.loads(payload))
            for _thread_id, event_type, actor, on_behalf_of, at, payload in thread_rows
        ]
        yield thread_id, apply_date_corrections(thread_entries)


@cache
def _get_entry_rows() -> QuerySet[Entry, tuple[str, str, str, datetime, str]]:
    """Return the query that every action runs, built once; not at import, since its join needs all models loaded."""
    return Entry.objects.order_by("seq").values_list("verb", "actor", "on_behalf_of", "at", SHOWN_PAYLOAD)


def load_thread_entries(thread: Thread) -> list[EntryData]:
    """Return all register entries of a thread, oldest first, with corrected dates in place."""
    rows = _get_entry_rows().filter(thread_id=thread.pk)
    return apply_date_corrections(
        [
            EntryData(event_type, actor, on_behalf_of, at, json.loads(payload))
            for event_type, actor, on_behalf_of, at, payload in rows
        ]
    )
