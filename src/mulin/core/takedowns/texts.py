"""Finding where the public texts of a thread are stored: in entries, in the rows of any app, and in quoted words.

A row belongs to a thread if its required foreign keys lead to it. It is public if its model's policy shows it to a
passer-by; a model without a policy is as public as the row that it belongs to.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from datetime import datetime
from functools import cache
from typing import Any

from django.apps import apps
from django.db import models
from django.db.models import Model, Q, QuerySet

from mulin.core import gate
from mulin.core.records import numbering
from mulin.core.records.models import Attachment, Entry, Sealed, Thread
from mulin.core.takedowns import registry
from mulin.core.takedowns.masking import iter_typed_texts
from mulin.core.takedowns.models import KIND

DEEPEST_PATH = 3  # foreign keys from a row to its thread


@dataclass(frozen=True)
class StoredText:
    """One column of one row that holds public text; for quoted words `owner` is the row that they belong to."""

    thread_id: int
    row: Model
    field: models.Field[Any, Any]
    owner: Model | None = None

    @property
    def value(self) -> Any:
        """Return the column's current value: a string, or JSON."""
        return getattr(self.row, self.field.name)

    @property
    def label(self) -> str:
        """Return the column's name as `app.Model.field`."""
        return f"{self.row._meta.label}.{self.field.name}"


@dataclass(frozen=True)
class ThreadTexts:
    """Everything that stores the public texts of some threads."""

    threads: Collection[Thread]
    entries: list[Entry]
    columns: list[StoredText]


@dataclass(frozen=True)
class PublicText:
    """One wording that is or was public; `at` is when an entry first held it.

    A quote is a resident's own words. A decision is a text such as a meeting's resolution, which may be hidden only in
    part.
    """

    text: str
    at: datetime | None = None
    entry: Entry | None = None
    is_quote: bool = False
    is_decision: bool = False


def _find_path_to_thread(model: type[Model], depth: int = DEEPEST_PATH) -> tuple[models.Field[Any, Any], ...] | None:
    """Return the shortest chain of required foreign keys from a model to `Thread`, or None."""
    if model is Thread:
        return ()

    if not depth:
        return None

    paths = []
    for field in model._meta.concrete_fields:
        if isinstance(field.related_model, type) and not field.null:  # a required foreign key
            remaining_path = _find_path_to_thread(field.related_model, depth - 1)
            if remaining_path is not None:
                paths.append((field, *remaining_path))

    return min(paths, key=len, default=None)


@cache
def _list_models_of_threads() -> list[tuple[type[Model], tuple[models.Field[Any, Any], ...]]]:
    """List the models whose rows belong to a thread, with the way there, in the order in which actions lock them."""
    paths = {}
    for model in apps.get_models():
        if model is Entry or model._meta.proxy:
            continue
        path = _find_path_to_thread(model)
        if path is not None:
            paths[model] = path

    # Nearest to the thread first, but `Thread` itself, whose path is empty, last.
    ordered_models = sorted(paths, key=lambda model: len(paths[model]) or DEEPEST_PATH + 1)
    return [(model, paths[model]) for model in ordered_models]


def _is_free_text_field(field: models.Field[Any, Any]) -> bool:
    """Return whether a field can hold typed text; one with choices holds a code, and a unique one a key."""
    is_text = isinstance(field, models.CharField | models.TextField | models.JSONField)
    return is_text and not field.choices and not field.unique


def _list_text_fields(model: type[Model], untouched: Collection[str]) -> list[models.Field[Any, Any]]:
    """List a model's text fields, without those that `untouched` names as `app.Model` or `app.Model.field`."""
    label = model._meta.label
    if label in untouched:
        return []

    return [
        field
        for field in model._meta.concrete_fields
        if _is_free_text_field(field) and f"{label}.{field.name}" not in untouched
    ]


def list_thread_column_labels() -> set[str]:
    """Return as `app.Model.field` the columns of threads' rows that a take-down can change."""
    untouched = registry.list_untouched_labels()
    return {
        f"{model._meta.label}.{field.name}"
        for model, _path in _list_models_of_threads()
        for field in _list_text_fields(model, untouched)
    }


def _filter_public_rows(rows: QuerySet[Any], path: tuple[models.Field[Any, Any], ...]) -> QuerySet[Any]:
    """Keep the rows that a passer-by may read; without a policy, those whose parent on the `path` is public."""
    if rows.model in gate.get_registered_policies():
        return gate.filter_visible(rows, gate.ANONYMOUS, "read")

    parent_field = path[0]
    parent_model: Any = parent_field.related_model
    public_parents = _filter_public_rows(parent_model._default_manager.all(), path[1:])
    return rows.filter(**{f"{parent_field.name}__in": public_parents.values("pk")})


def get_fixed_keys(entry: Entry) -> set[str]:
    """Return the keys of an entry's payload that its app has declared untouchable."""
    prefix = f"{entry.verb}."
    return {label.removeprefix(prefix) for label in registry.list_untouched_labels() if label.startswith(prefix)}


def iter_entry_texts(entry: Entry) -> Iterator[str]:
    """Yield the typed texts of an entry as it is shown."""
    return iter_typed_texts(json.loads(entry.shown_payload), get_fixed_keys(entry))


def _list_directory_threads(place_path: str) -> QuerySet[Thread]:
    """Return the threads whose entries record the edits of a place's directories, such as its list of facilities."""
    kinds = {directory.thread_kind for directory in registry.list_directories()}
    return Thread.objects.filter(kind__in=kinds, place_path__startswith=place_path)


def list_own_threads(thread: Thread) -> list[Thread]:
    """Return `thread` and the other threads whose words are taken down together with its own.

    These are the threads that continue in `thread`, such as matters that were merged into it.
    """
    is_takedown_log = thread.kind == KIND  # the thread on which an office records its take-downs
    if is_takedown_log:
        # A directory's row, such as one facility, has no thread of its own, so it is taken down under this log.
        # The entries that recorded the row's edits repeat its words, and have to be masked too.
        return [thread, *_list_directory_threads(thread.place_path)]

    threads = [thread]
    numbers = {thread.number}
    while continuing_threads := list(Thread.objects.filter(continues_in__in=numbers).exclude(number__in=numbers)):
        threads += continuing_threads
        numbers |= {continuing_thread.number for continuing_thread in continuing_threads}
    return threads


def list_related_threads(threads: Collection[Thread]) -> list[Thread]:
    """Return the other threads that may repeat the words of `threads`.

    These are the threads whose number appears in an entry of `threads`, and those with an entry that has the number
    of a public one of `threads`.
    """
    payloads = Entry.objects.filter(thread__in=threads).values_list("payload", flat=True)
    named_numbers = {match[0] for payload in payloads for match in numbering.PATTERN.finditer(payload)}

    naming_filter = Q()
    for thread in threads:
        if thread.public:
            naming_filter |= Q(payload__contains=f'"{thread.number}"')
    if not naming_filter:
        naming_filter = Q(pk__in=[])  # an empty filter would match every entry
    naming_threads = Entry.objects.filter(naming_filter).values("thread")

    related_threads = Thread.objects.filter(Q(number__in=named_numbers) | Q(pk__in=naming_threads))
    return list(related_threads.exclude(pk__in=[thread.pk for thread in threads]).order_by("pk"))


def _load_columns(threads: Collection[Thread], *, lock: bool) -> tuple[list[StoredText], list[StoredText]]:
    """Return the text columns of all rows that belong to the threads: those of public rows, and the others."""
    thread_ids = [thread.pk for thread in threads]
    untouched = registry.list_untouched_labels()
    public_columns: list[StoredText] = []
    private_columns: list[StoredText] = []
    for model, path in _list_models_of_threads():
        fields = _list_text_fields(model, untouched)
        if not fields:
            continue

        thread_lookup = "__".join(field.name for field in path) or "pk"  # `Thread` itself has an empty path
        rows = model._default_manager.filter(**{f"{thread_lookup}__in": thread_ids})
        rows_to_load = rows.select_for_update(of=["self"], no_key=True) if lock else rows
        loaded_rows = list(rows_to_load.annotate(owning_thread=models.F(thread_lookup)).order_by("pk"))
        if not loaded_rows:
            continue

        public_ids = set(_filter_public_rows(rows, path).values_list("pk", flat=True))
        for row in loaded_rows:
            thread_id = vars(row)["owning_thread"]  # the type checker does not know the annotation
            row_columns = [StoredText(thread_id, row, field) for field in fields]
            if row.pk in public_ids:
                public_columns += row_columns
            else:
                private_columns += row_columns

    return public_columns, private_columns


def load_thread_texts(threads: Collection[Thread], *, lock: bool = False, private_too: bool = False) -> ThreadTexts:
    """Load the entries, text columns and quoted words of threads; `lock` keeps actions on them waiting.

    The columns are those of public rows, and those of private rows whose text is also in an entry. `private_too` adds
    all other private columns, since their rows may have been public when words were hidden.
    """
    public_columns, private_columns = _load_columns(threads, lock=lock)

    # Read after the rows are locked, so that no entry is added unseen.
    thread_ids = [thread.pk for thread in threads]
    entries = list(Entry.objects.filter(thread__in=thread_ids).select_related("thread").order_by("seq"))

    # A private row may have the same text as an entry. It is loaded so that a take-down masks both alike.
    entry_texts = {text for entry in entries for text in iter_entry_texts(entry)}
    included_private_columns = []
    for column in private_columns:
        is_in_entry = isinstance(column.value, str) and column.value in entry_texts
        if private_too or is_in_entry:
            included_private_columns.append(column)

    return ThreadTexts(threads, entries, [*public_columns, *included_private_columns, *_list_quoted_words(threads)])


def build_quote_column(thread_id: int, words: Sealed, owner: Model | None) -> StoredText:
    return StoredText(thread_id, words, Sealed._meta.get_field("text"), owner)


def find_quote_owner(words: Sealed) -> Model | None:
    """Return the row of a thread, such as a report, whose own words these are."""
    for model, _path in _list_models_of_threads():
        for field in model._meta.concrete_fields:
            if field.related_model is not Sealed:
                continue
            owner = model._default_manager.filter(**{field.name: words}).first()
            if owner:
                return owner
    return None


def _list_quoted_words(threads: Collection[Thread]) -> list[StoredText]:
    finders = [declaration.quotes for declaration in registry.list_declarations() if declaration.quotes]
    columns = {}
    # In reverse, so that the first thread that shows the words overwrites the later ones.
    for thread in reversed(list(threads)):
        for find_quotes in finders:
            for owner, words in find_quotes(thread):
                columns[words.pk] = build_quote_column(thread.pk, words, owner)
    return list(columns.values())


def _iter_copied_texts(thread: Thread) -> Iterator[str]:
    """Yield the texts that apps keep outside a thread's rows but take down under it, such as printed newspapers."""
    for declaration in registry.list_declarations():
        if declaration.copies:
            yield from iter_typed_texts(list(declaration.copies(thread)))


def _iter_public_texts(stored: ThreadTexts, thread_ids: Collection[int]) -> Iterator[PublicText]:
    """Yield a wording for each place in which it stands: the entries in order, then rows, then the apps' copies."""
    decision_labels = registry.list_decision_labels()  # columns such as "deliberation.Resolution.text"
    decisions = {column.value for column in stored.columns if column.label in decision_labels}

    entries = [entry for entry in stored.entries if entry.thread_id in thread_ids]
    for entry in entries:
        for text in iter_entry_texts(entry):
            yield PublicText(text, entry.at, entry, is_decision=text in decisions)

    columns = [column for column in stored.columns if column.thread_id in thread_ids]
    for column in columns:
        for text in iter_typed_texts(column.value):
            yield PublicText(text, is_quote=isinstance(column.row, Sealed), is_decision=text in decisions)

    threads = [thread for thread in stored.threads if thread.pk in thread_ids]
    for thread in threads:
        for text in _iter_copied_texts(thread):
            yield PublicText(text)


def list_public_texts(stored: ThreadTexts, thread_ids: Collection[int]) -> list[PublicText]:
    """List each wording of some of the loaded threads once, as it is first found."""
    public_by_text: dict[str, PublicText] = {}
    for public in _iter_public_texts(stored, thread_ids):
        is_first_found = public.text not in public_by_text
        # A resident's own words are listed as a quote even if an entry has them too.
        if is_first_found or public.is_quote:
            public_by_text[public.text] = public
    return list(public_by_text.values())


def list_public_photos(threads: Collection[Thread]) -> QuerySet[Attachment]:
    """Return the photos and documents of threads that a passer-by can open."""
    return gate.filter_visible(Attachment.objects.filter(thread__in=threads), gate.ANONYMOUS, "read").order_by("pk")
