"""What is known of a row with a trace: whom it is about, where it belongs, and whether the viewer may read it."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field
from typing import Any

from django.apps import apps
from django.db import models
from django.db.models import Model

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.traces import catalogue
from mulin.core.people.traces.scanning import RowKey, group_pks_by_model
from mulin.core.places.models import Place
from mulin.core.records.models import Entry, Sealed, Thread

ERASE = "people.erase"
_SUBJECT_FIELDS = ("person", "speaker")  # other keys to a person name somebody who acted for the subject


@dataclass
class TracedRow:
    """A row with its `parents`: the rows that it cannot exist without, or for a sealed text those that hold it."""

    instance: Any
    passes_gate: bool | None  # None if its model has no policy
    parents: list[TracedRow] = field(default_factory=list)
    subject: TracedRow | None = None  # the person whom it is about

    @property
    def key(self) -> RowKey:
        """The row's model and primary key."""
        return type(self.instance), self.instance.pk

    @property
    def model_label(self) -> str:
        """The model's name as `app.Model`."""
        return str(self.instance._meta.label)

    def iter_lineage(self) -> Iterator[TracedRow]:
        """Yield the row and all that it belongs to."""
        yield self
        for parent in self.parents:
            yield from parent.iter_lineage()

    @property
    def person(self) -> Person | None:
        """The person whom the row, or one that it belongs to, is about."""
        if isinstance(self.instance, Person):
            return self.instance
        return next((row.subject.instance for row in self.iter_lineage() if row.subject), None)

    @property
    def thread(self) -> Thread | None:
        """The numbered record that the row is part of."""
        return next((row.instance for row in self.iter_lineage() if isinstance(row.instance, Thread)), None)

    @property
    def place_path(self) -> str:
        """The path of the row's place, or "" if it belongs to the whole installation."""
        for row in self.iter_lineage():
            column = "path" if isinstance(row.instance, Place) else "place_path"
            if path := getattr(row.instance, column, ""):
                return str(path)
        return ""

    @property
    def is_confidential(self) -> bool:
        """Whether even those who may open the row must not learn from a search whom it names."""
        return any(
            row.model_label in catalogue.CONFIDENTIAL or getattr(row.instance, "confidential", False)
            for row in self.iter_lineage()
        )

    @property
    def is_readable(self) -> bool:
        """Whether the gate shows the row; one without a policy is as readable as its parents."""
        if self.passes_gate is not None:
            return self.passes_gate
        return bool(self.parents) and all(parent.is_readable for parent in self.parents)

    def may_be_described(self, viewer: Viewer) -> bool:
        """Return whether an erasure may tell the viewer that this row names the person."""
        return self.is_readable and not self.is_confidential and viewer.can(ERASE, self.place_path)


def load_traced_rows(row_keys: Iterable[RowKey], viewer: Viewer) -> dict[RowKey, TracedRow]:
    """Load rows and all that they belong to, table by table."""
    rows: dict[RowKey, TracedRow] = {}
    for model, pks in group_pks_by_model(row_keys).items():
        _load_rows(model, pks, viewer, rows)
    return rows


def _load_rows(model: type[Model], pks: Collection[Any], viewer: Viewer, rows: dict[RowKey, TracedRow]) -> None:
    missing_pks = [pk for pk in pks if pk is not None and (model, pk) not in rows]
    if not missing_pks:
        return

    instances = model._base_manager.filter(pk__in=missing_pks)
    visible_pks = None
    if model in gate.get_registered_policies():
        purpose = catalogue.READING_PURPOSES.get(model._meta.label, "read")
        visible_pks = set(gate.filter_visible(instances, viewer, purpose).values_list("pk", flat=True))

    columns: list[Any] = list(model._meta.concrete_fields)
    new_rows = []
    for instance in instances.defer(*(column.name for column in columns if isinstance(column, models.BinaryField))):
        passes_gate = None if visible_pks is None else instance.pk in visible_pks
        new_rows.append(TracedRow(instance, passes_gate))
    rows.update((row.key, row) for row in new_rows)

    if model is Sealed:
        _link_holders(new_rows, viewer, rows)
    for column in columns:
        if column.is_relation and column.related_model is not Sealed:
            _link_related_rows(new_rows, column, viewer, rows)


def _link_related_rows(children: list[TracedRow], column: Any, viewer: Viewer, rows: dict[RowKey, TracedRow]) -> None:
    is_subject = column.related_model is Person and column.name in _SUBJECT_FIELDS
    if column.null and not is_subject:
        return

    _load_rows(column.related_model, {getattr(child.instance, column.attname) for child in children}, viewer, rows)
    for child in children:
        related_row = rows.get((column.related_model, getattr(child.instance, column.attname)))
        if is_subject:
            child.subject = related_row
        if related_row and not column.null:
            child.parents.append(related_row)


def _link_holders(texts: list[TracedRow], viewer: Viewer, rows: dict[RowKey, TracedRow]) -> None:
    """Give sealed texts the rows that hold them as parents."""
    text_pks = [text.instance.pk for text in texts]
    for model in apps.get_models():
        for column in model._meta.concrete_fields:
            if column.related_model is Sealed and model._meta.app_label != "records":
                holders = model._base_manager.filter(**{f"{column.name}__in": text_pks})
                _add_holders(model, list(holders.values_list("pk", column.name)), viewer, rows)

    # An answer to a request has no row of its own: only an entry of the request refers to it.
    pks_by_uuid = {str(text.instance.uuid): text.instance.pk for text in texts if not text.parents}
    if not pks_by_uuid:
        return

    requests = apps.get_model(catalogue.REQUEST)._base_manager
    entries = Entry.objects.filter(thread__in=requests.values("thread"), payload__contains='"sealed":"')
    thread_by_text = {
        text_pk: thread_pk
        for thread_pk, payload in entries.exclude(verb="said_again").values_list("thread", "payload").iterator()
        for uuid, text_pk in pks_by_uuid.items()
        if uuid in payload
    }
    request_by_thread = dict(requests.filter(thread__in=thread_by_text.values()).values_list("thread", "pk"))
    links = [(request_by_thread[thread_pk], text_pk) for text_pk, thread_pk in thread_by_text.items()]
    _add_holders(requests.model, links, viewer, rows)


def _add_holders(
    model: type[Model], links: Collection[tuple[Any, Any]], viewer: Viewer, rows: dict[RowKey, TracedRow]
) -> None:
    _load_rows(model, {holder_pk for holder_pk, _text_pk in links}, viewer, rows)
    for holder_pk, text_pk in links:
        if holder := rows.get((model, holder_pk)):
            rows[Sealed, text_pk].parents.append(holder)
