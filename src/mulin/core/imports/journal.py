"""The journal of database rows that an import creates and changes, kept so that it can be undone.

    journal.track_changes(Person, keys)  # before these rows are changed
    ...
    journal.track_created(people)        # after these rows were created

The journal reads the rows itself, before and after, so an importer need not name any columns.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import date
from itertools import islice
from typing import Any
from zlib import crc32

from django.db.models import Model
from django.db.models.functions import Coalesce

from mulin.core.access.models import Login, RoleGrant
from mulin.core.people.models import Household, Person
from mulin.core.people.residence_models import Dwelling
from mulin.core.places.models import GridPlace

BATCH = 500
# Field name → lookup of the row's place path.
PATHS = {"place_path": "place_path", "path": "path", "person": "person__place_path"}
OWN_PATHS: dict[type[Model], Any] = {
    Login: Coalesce("place__path", "group__place_path"),
    RoleGrant: "place__path",
    GridPlace: "place__path",
    Dwelling: "door__path",
    Household: "door__path",
}
Values = dict[str, Any]


@dataclass(frozen=True)
class WrittenRow:
    """A row that an import created or changed, with its place path and the person it is about.

    `old` and `new` hold the changed columns before and after. A created row has no `old`; its `check`
    shows later whether somebody has changed it.
    """

    model: type[Model]
    pk: int
    path: str
    check: str
    person: int | None = None
    old: Values | None = None
    new: Values | None = None


def list_tracked_columns(model: type[Model]) -> list[str]:
    """List the model columns that the journal tracks: all but the primary key and the uuid."""
    return [one.attname for one in model._meta.concrete_fields if not one.primary_key and one.name != "uuid"]  # noqa: SLF001 - Django's documented options


def compute_row_checksum(values: Iterable[Any]) -> str:
    """Return a four-digit hex checksum that detects a changed row but is too short to reveal its content."""
    return f"{crc32(repr(list(map(to_json_value, values))).encode()) & 0xFFFF:04x}"


def to_json_value(value: Any) -> Any:
    """Convert a column value to a string, integer or None for JSON."""
    if value is None or isinstance(value, (str, int)):
        return value
    return value.isoformat() if isinstance(value, date) else str(value)


def fetch_current_rows(model: type[Model], keys: Iterable[int]) -> Iterator[tuple[int, str, tuple[Any, ...]]]:
    """Yield the primary key, place path and current values of the rows with the given keys."""
    rest = iter(keys)
    names = list_tracked_columns(model)
    known = {one.name for one in model._meta.concrete_fields}  # noqa: SLF001
    where = OWN_PATHS.get(model) or next(path for name, path in PATHS.items() if name in known)
    while some := list(islice(rest, BATCH)):
        for pk, path, *values in model._default_manager.filter(pk__in=some).values_list("pk", where, *names):  # noqa: SLF001
            yield pk, str(path), tuple(values)


class ImportJournal:
    """A recorder of the rows that an import creates and changes."""

    def __init__(self) -> None:
        self._before: dict[type[Model], dict[int, tuple[Any, ...]]] = {}
        self._made: dict[type[Model], dict[int, None]] = {}

    def track_changes(self, model: type[Model], keys: Iterable[int]) -> None:
        """Remember the current values of rows that are about to be changed."""
        known = self._before.setdefault(model, {})
        known.update(
            (pk, values) for pk, _path, values in fetch_current_rows(model, [key for key in keys if key not in known])
        )

    def track_created(self, rows: Iterable[Model]) -> None:
        """Record rows as newly created, except those already tracked as changing."""
        for row in rows:
            if row.pk not in self._before.get(type(row), {}):
                self._made.setdefault(type(row), {})[row.pk] = None

    def list_written_rows(self) -> Iterator[WrittenRow]:
        """Yield every created or changed row in its current state; call it after all writes."""
        for model, keys in self._made.items():
            for pk, path, values in fetch_current_rows(model, keys):
                yield WrittenRow(model, pk, path, compute_row_checksum(values))

        for model, rows in self._before.items():
            names = list_tracked_columns(model)
            whose = names.index("person_id") if "person_id" in names else None
            for pk, path, values in fetch_current_rows(model, rows):
                changed = [n for n, old in enumerate(rows[pk]) if old != values[n]]
                if changed:
                    old, new = ({names[n]: to_json_value(side[n]) for n in changed} for side in (rows[pk], values))
                    person = pk if model is Person else None if whose is None else values[whose]
                    yield WrittenRow(model, pk, path, compute_row_checksum(values), person, old, new)
