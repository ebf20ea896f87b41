"""Hiding an erased person's name and number in texts that the register covers: a take-down with no way back."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping
from dataclasses import replace
from datetime import datetime
from typing import Any

from django.db import transaction

from mulin.core.gate import Viewer
from mulin.core.people.traces import catalogue, signals
from mulin.core.people.traces.rows import TracedRow
from mulin.core.people.traces.scanning import RowKey, Trace
from mulin.core.people.traces.terms import SearchTerms
from mulin.core.places.place_entries import write_place_register_entries
from mulin.core.places.queries import get_community_path
from mulin.core.records.models import Entry, EntryMask, Sealed, Thread
from mulin.core.takedowns import actions, registry, texts
from mulin.core.takedowns.directories import lock_directory_columns
from mulin.core.takedowns.masking import Masker, iter_typed_texts
from mulin.core.takedowns.models import KIND

Rows = Mapping[RowKey, TracedRow]
Home = Thread | str  # a row's thread, or for a directory's row the path of its community


class _TraceMasker(Masker):
    """A masker of a person's names and numbers, in the chosen texts only."""

    def __init__(self, number: int, limits: Mapping[str, int], terms: SearchTerms, chosen_texts: set[str]) -> None:
        super().__init__(number, words=(), limits=limits)
        self._terms = terms
        self._chosen_texts = chosen_texts

    def find_spans(self, text: str) -> list[tuple[int, int]]:
        return self._terms.find_spans(text) if text in self._chosen_texts else []


def _list_directory_labels() -> set[str]:
    return {f"{directory.model}.{name}" for directory in registry.list_directories() for name in directory.fields}


def _get_home(row: TracedRow) -> Home:
    return row.thread or get_community_path(row.place_path)


def _group_row_texts(traces: Collection[Trace], rows: Rows) -> dict[Home, set[str]]:
    """Return those of the traces' texts that an entry may repeat."""
    directory_labels = _list_directory_labels()
    texts_by_home: dict[Home, set[str]] = {}
    for trace in traces:
        if trace.model in {Entry, Sealed} or catalogue.is_editable(trace.label):
            continue
        row = rows[trace.row_key]
        if row.thread or trace.label in directory_labels:
            texts_by_home.setdefault(_get_home(row), set()).update(trace.texts)
    return texts_by_home


def _list_repeatable_texts(texts_by_home: Mapping[Home, set[str]], thread: Thread) -> set[str]:
    """Return the texts of a thread's rows, and of the directories that it stands in for."""
    row_texts = set(texts_by_home.get(thread, ()))
    if thread.kind in {KIND, *(directory.thread_kind for directory in registry.list_directories())}:
        for home, directory_texts in texts_by_home.items():
            if isinstance(home, str) and home.startswith(get_community_path(thread.place_path)):
                row_texts |= directory_texts
    return row_texts


def _on_hideable_traces_wanted(traces: Collection[Trace], rows: Rows, **_: Any) -> list[Trace]:
    """Return the traces in typed texts of rows, and in public entries that do not just repeat a row."""
    labels = texts.list_thread_column_labels() | _list_directory_labels()
    row_texts = _group_row_texts(traces, rows)
    masks = EntryMask.objects.filter(entry__in=[trace.pk for trace in traces if trace.model is Entry])
    masked_payloads = dict(masks.values_list("entry", "payload"))

    hideable = []
    for trace in traces:
        row = rows[trace.row_key]
        if trace.label in labels:
            if set(trace.texts) <= set(iter_typed_texts(getattr(row.instance, trace.column))):
                hideable.append(trace)
        elif trace.model is Entry and row.thread and row.thread.public:
            payload = json.loads(masked_payloads.get(trace.pk, row.instance.payload))
            shown_texts = set(iter_typed_texts(payload, texts.get_fixed_keys(row.instance)))
            if shown_texts.intersection(trace.texts) - _list_repeatable_texts(row_texts, row.thread):
                hideable.append(trace)
    return hideable


def _on_traces_chosen(
    *,
    traces: Collection[Trace],
    spared: Collection[Trace],
    rows: Rows,
    terms: SearchTerms,
    by: Viewer,
    now: datetime,
    **_: Any,
) -> None:
    traces_by_home: dict[Home, list[Trace]] = {}
    for trace in traces:
        traces_by_home.setdefault(_get_home(rows[trace.row_key]), []).append(trace)

    spared_by_home = _group_row_texts(spared, rows)
    for home, home_traces in traces_by_home.items():
        with transaction.atomic():
            thread = _get_or_open_thread(home, by, now)
            spared_texts = _list_repeatable_texts(spared_by_home, thread)
            if not _hide_in_thread(thread, home_traces, spared_texts, terms, by=by, now=now):
                transaction.set_rollback(True)  # a thread that was opened for this must not stay without an entry


def _get_or_open_thread(home: Home, viewer: Viewer, now: datetime) -> Thread:
    if isinstance(home, Thread):
        return home
    with write_place_register_entries(home, kind=KIND, title=actions.TITLE, by=viewer, now=now) as entries:
        return entries.thread


def _hide_in_thread(
    thread: Thread, traces: list[Trace], spared_texts: set[str], terms: SearchTerms, *, by: Viewer, now: datetime
) -> bool:
    """Take the traces down under a thread; return whether any could be."""
    threads = texts.list_own_threads(thread) if thread.kind == KIND else [thread]
    stored = texts.load_thread_texts(threads, lock=True, private_too=True)
    chosen_columns = {(trace.label, trace.pk) for trace in traces}
    columns = [*stored.columns, *lock_directory_columns(threads)]
    columns = [column for column in columns if (column.label, column.row.pk) in chosen_columns]

    # A row and its entry must stay equal. So a text stays if an entry may hold it for a row that is spared.
    entry_texts = {text for entry in stored.entries for text in texts.iter_entry_texts(entry)}
    chosen_texts = {text for trace in traces for text in trace.texts} - (spared_texts & entry_texts)
    if chosen_texts:
        actions.take_down_for_good(
            thread,
            replace(stored, columns=columns),
            lambda number, limits: _TraceMasker(number, limits, terms, chosen_texts),
            by=by,
            now=now,
        )
    return bool(chosen_texts)


def connect_erasure_signals() -> None:
    signals.hideable_traces_wanted.connect(_on_hideable_traces_wanted)
    signals.traces_chosen.connect(_on_traces_chosen)
