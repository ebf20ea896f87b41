"""The journal of database rows that an import creates and changes, kept so that it can be undone.

    journal.track_changes(Asset, keys)  # before these rows are changed
    ...
    journal.track_created(assets)       # after these rows were created

The journal reads the rows itself, before and after, so an importer need not name any columns.
Changes to residents' records and flats are not tracked here, because the roll's journal has them (`people.journal`).
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Iterator
from datetime import date
from itertools import islice
from typing import Any
from zlib import crc32

from django.db.models import Model
from django.db.models.functions import Coalesce

from mulin.core.access.models import Login, RoleGrant
from mulin.core.imports.models import Changed, Import, Made
from mulin.core.people.models import Change, Delegation, Different, DwellingChange, Edit, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.places.models import GridPlace, Place
from mulin.core.places.naming import LabelParts

BATCH = 500  # rows that one step of an undo removes
# Field name → lookup of the row's place path; the first field that a model has decides.
PATHS = {
    "place_path": "place_path",
    "path": "path",
    "table": "table__place_path",
    "row": "row__table__place_path",
    "person": "person__place_path",
}
OWN_PATHS: dict[type[Model], Any] = {
    Login: Coalesce("place__path", "group__place_path"),
    RoleGrant: "place__path",
    GridPlace: "place__path",
    Dwelling: "door__path",
    DwellingChange: "dwelling__door__path",
    Delegation: "principal__place_path",
    Different: "one__place_path",
}
_UNTRACKED_COLUMNS: dict[type[Model], tuple[str, ...]] = {
    Place: LabelParts._fields,  # a label changes when a namesake is added elsewhere, which must not prevent an undo
    Person: ("arrival", "arrived_on"),  # the checksums of earlier imports do not cover them
}
Values = dict[str, Any]


def list_tracked_columns(model: type[Model]) -> list[str]:
    """List the model columns that the journal tracks: all but the primary key, the uuid and derived ones."""
    untracked = {"uuid", *_UNTRACKED_COLUMNS.get(model, ())}
    fields = model._meta.concrete_fields
    return [field.attname for field in fields if not field.primary_key and field.name not in untracked]


def compute_row_checksum(values: Iterable[Any]) -> str:
    """Return a four-digit hex checksum that detects a changed row but is too short to reveal its content."""
    text = repr([to_json_value(value) for value in values])
    return f"{crc32(text.encode()) & 0xFFFF:04x}"


def to_json_value(value: Any) -> Any:
    """Convert a column value to a string, integer or None for JSON."""
    if value is None or isinstance(value, (str, int)):
        return value
    return value.isoformat() if isinstance(value, date) else str(value)


def fetch_current_rows(model: type[Model], keys: Iterable[int]) -> Iterator[tuple[int, str, tuple[Any, ...]]]:
    """Yield the primary key, place path and current values of the rows with the given keys."""
    columns = list_tracked_columns(model)
    field_names = {field.name for field in model._meta.concrete_fields}
    path_lookup = OWN_PATHS.get(model)
    if path_lookup is None:
        path_lookup = next(lookup for name, lookup in PATHS.items() if name in field_names)

    remaining_keys = iter(keys)
    while batch := list(islice(remaining_keys, BATCH)):
        rows = model._base_manager.filter(pk__in=batch)  # the default manager of `Person` leaves out guests
        for pk, path, *values in rows.values_list("pk", path_lookup, *columns):
            yield pk, str(path), tuple(values)


class ImportJournal:
    """A recorder of the rows that an import creates and changes."""

    def __init__(self) -> None:
        self._before: dict[type[Model], dict[int, tuple[Any, ...]]] = {}
        self._made: dict[type[Model], dict[int, None]] = {}  # the inner dictionary is an ordered set of keys
        self._changes: list[Changed] = []
        self.paths: set[str] = set()  # of every written row, once the journal is saved
        self.after_roll_edit: Callable[[], None] = lambda: None  # writes what needs tables to have followed the roll

    def track_changes(self, model: type[Model], keys: Iterable[int]) -> None:
        """Remember the current values of rows that are about to be changed, except those that the import created."""
        values_by_pk = self._before.setdefault(model, {})
        created_keys = self._made.get(model, {})
        untracked_keys = [key for key in keys if key not in values_by_pk and key not in created_keys]
        for pk, _path, values in fetch_current_rows(model, untracked_keys):
            values_by_pk[pk] = values

    def track_created(self, rows: Iterable[Model]) -> None:
        """Record rows as newly created, except those already tracked as changing."""
        for row in rows:
            if row.pk not in self._before.get(type(row), {}):
                self._made.setdefault(type(row), {})[row.pk] = None

    def track_arrival(self, person: Person, day: date) -> None:
        """Record that a registered resident was given a day of arrival, which is no line of the roll's journal."""
        self._add_change(Person, person.pk, person.pk, {"arrived_on": None}, {"arrived_on": day})
        self.paths.add(person.place_path)

    def track_roll_edit(self, edit: Edit) -> None:
        """Record what the import changed in earlier records and flats; call it last, so that an undo begins there."""
        new_people = self._made.get(Person, {})
        changes = edit.changes.exclude(field=Change.REGISTRATION).order_by("pk").values_list("pk", "person")
        self._made[Change] = {pk: None for pk, person_id in changes if person_id not in new_people}

        new_dwellings = self._made.get(Dwelling, {})
        flat_changes = edit.dwelling_changes.order_by("pk").values_list("pk", "dwelling")
        self._made[DwellingChange] = {pk: None for pk, dwelling_id in flat_changes if dwelling_id not in new_dwellings}

    def _add_change(self, model: type[Model], pk: int, person_id: int | None, old: Values, new: Values) -> None:
        old_json, new_json = (
            json.dumps({name: to_json_value(values[name]) for name in old}, ensure_ascii=False) for values in (old, new)
        )
        self._changes.append(Changed(model=model._meta.label, key=pk, person_id=person_id, old=old_json, new=new_json))

    def _compare_tracked_rows(self, model: type[Model]) -> None:
        """Add a change for each row whose values differ from the remembered ones, with the columns that differ."""
        columns = list_tracked_columns(model)
        for pk, path, values in fetch_current_rows(model, self._before[model]):
            new = dict(zip(columns, values, strict=True))
            old_values = zip(columns, self._before[model][pk], strict=True)
            if old := {name: value for name, value in old_values if value != new[name]}:
                self._add_change(model, pk, new.get("person_id"), old, new)
                self.paths.add(path)

    def _list_created_batches(self, source: Import) -> Iterator[Made]:
        for model, keys in self._made.items():
            rows = fetch_current_rows(model, keys)
            while batch := list(islice(rows, BATCH)):
                self.paths.update(path for _pk, path, _values in batch)
                # The empty text is where an undo notes why the row could not be removed.
                checksums = {pk: [compute_row_checksum(values), ""] for pk, _path, values in batch}
                yield Made(source=source, model=model._meta.label, rows=json.dumps(checksums))

    def save(self, source: Import) -> None:
        """Store every created or changed row in its current state; call it after all writes."""
        Made.objects.bulk_create(self._list_created_batches(source))

        for model in self._before:
            self._compare_tracked_rows(model)
        for change in self._changes:
            change.source = source
        Changed.objects.bulk_create(self._changes, batch_size=BATCH)
