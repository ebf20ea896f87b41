"""The registry and mechanics of merging two records of one person; each app handles its own rows.

References to the second record are pointed to the first. Each change is stored with the old value, so
that undoing the merge restores exactly that. A row that the database does not allow twice stays where
it was.

An app registers its rules in `AppConfig.ready`. A test walks every foreign key to a person and fails
for one that no app names.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from django.apps import apps
from django.db import IntegrityError, transaction
from django.db.models import Field, Model, QuerySet
from django.utils.functional import Promise

from mulin.core.db.labels import (
    get_current_field_name,
    get_model_by_stored_label,
    get_stored_field_name,
    get_stored_label,
)
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.registry import Registry

Text = str | Promise
# One update of one field: the model's label, the field's name, the new value, and for each old value the primary keys
# of the rows that had it. Values are held as text.
UndoStep = tuple[str, str, str | None, list[tuple[str | None, list[int]]]]


@dataclass
class MergeContext:
    """The state of a merge in progress, in which `other` is merged into `kept`."""

    kept: Person
    other: Person
    by: Viewer
    now: datetime
    steps: list[UndoStep] = field(default_factory=list)
    since: datetime | None = None  # when the merge was made; set only while it is undone
    said: list[str] = field(default_factory=list)  # warnings for the worker: what could not be restored
    spared: set[tuple[type[Model], int]] = field(default_factory=set)  # rows that stay with `other`

    def update_rows(self, rows: QuerySet[Any], **values: Any) -> None:
        """Update rows and record their old values; a row that the database refuses is left unchanged."""
        update_with_undo(self.steps, rows, values)

    def exclude_from_move(self, row: Model) -> None:
        """Keep a row attached to the duplicate person's record instead of moving it to the surviving one."""
        self.spared.add((type(row), row.pk))

    def dump_undo_steps(self) -> str:
        """Return the undo steps as JSON for storage."""
        return json.dumps(self.steps, ensure_ascii=False)


@dataclass(frozen=True)
class RecordFigure:
    """One labelled count or value of a person's record, shown when two records are compared."""

    title: Text
    value: Text | int


@dataclass(frozen=True)
class MergeRules:
    """One app's rules for merging two records of a person.

    `moves` and `stays` are foreign keys to a person (`app.Model.field`): those pointed to the kept record,
    and those left alone. `names` are fields that hold a person's uuid as text. `settle` runs before anything
    is moved: it refuses records that cannot be one person, and resolves rows that must be unique. `apart`
    undoes what the steps cannot, before they are restored. `joined` and `parted` run last, after a merge and
    an unmerge. `figures` summarises a record for the comparison page.
    """

    moves: tuple[str, ...] = ()
    stays: tuple[str, ...] = ()
    names: tuple[str, ...] = ()
    settle: Callable[[MergeContext], None] | None = None
    apart: Callable[[MergeContext], None] | None = None
    figures: Callable[[Person], Iterable[RecordFigure]] | None = None
    joined: Callable[[MergeContext], None] | None = None
    parted: Callable[[MergeContext], None] | None = None


_parts: Registry[str, MergeRules] = Registry()


def register(name: str, part: MergeRules) -> None:
    """Register an app's rules for merging two records of a person."""
    _parts.add(name, part)


def list_merge_rules() -> Collection[MergeRules]:
    """Return every app's merge rules in order of registration, core first."""
    return _parts.values()


def list_record_figures(person: Person) -> list[RecordFigure]:
    """Return every app's summary figures of a person's record, for comparing duplicates."""
    figures: list[RecordFigure] = []
    for rules in list_merge_rules():
        if rules.figures is not None:
            figures.extend(rules.figures(person))
    return figures


def update_with_undo(steps: list[UndoStep], rows: QuerySet[Any], values: Mapping[str, Any]) -> None:
    """Update fields of rows and append their old values to the list of undo steps."""
    model = rows.model
    keys = list(rows.order_by("pk").values_list("pk", flat=True))
    for field_name, value in values.items():
        model_field = _get_model_field(model, field_name)
        old_values = dict(_get_unfiltered_queryset(model).filter(pk__in=keys).values_list("pk", model_field.attname))
        updated_keys = _update_rows_skipping_conflicts(model, keys, field_name, value)
        # A row that the database refused gets no undo step, and none of the remaining fields.
        keys = [key for key in keys if key in updated_keys]

        keys_by_old_value: dict[str | None, list[int]] = defaultdict(list)
        for key in keys:
            keys_by_old_value[_serialize_value(old_values[key])].append(key)
        if keys_by_old_value:
            new_value = value.pk if isinstance(value, Model) else value
            new_text = _serialize_value(new_value)
            stored_name = get_stored_field_name(model._meta.label, field_name)
            steps.append((get_stored_label(model), stored_name, new_text, list(keys_by_old_value.items())))


def apply_merge_rules(merging: MergeContext) -> None:
    """Apply every app's merge rules: resolve conflicts, move the references, then run the final hooks."""
    # Every app resolves its conflicts, or refuses, before any reference is moved.
    for rules in list_merge_rules():
        if rules.settle is not None:
            rules.settle(merging)

    for rules in list_merge_rules():
        for foreign_key in rules.moves:
            _move_foreign_key(merging, foreign_key)
        for uuid_field in rules.names:
            _replace_uuid_text(merging, uuid_field)

    for rules in list_merge_rules():
        if rules.joined is not None:
            rules.joined(merging)


def _move_foreign_key(merging: MergeContext, dotted_name: str) -> None:
    """Point a foreign key (`app.Model.field`) from the duplicate to the kept record, except in the spared rows."""
    model, field_name = _parse_model_and_field_name(dotted_name)
    spared_keys = [key for spared_model, key in merging.spared if spared_model is model]
    rows = _get_unfiltered_queryset(model).filter(**{field_name: merging.other.pk}).exclude(pk__in=spared_keys)
    merging.update_rows(rows, **{field_name: merging.kept})


def _replace_uuid_text(merging: MergeContext, dotted_name: str) -> None:
    """Replace the duplicate's uuid with the kept record's in a text field (`app.Model.field`)."""
    model, field_name = _parse_model_and_field_name(dotted_name)
    rows = _get_unfiltered_queryset(model).filter(**{field_name: merging.other.uuid})
    merging.update_rows(rows, **{field_name: str(merging.kept.uuid)})


def undo_stored_steps(text: str) -> None:
    """Undo a merge's steps, given as stored JSON."""
    undo_recorded_steps(json.loads(text))


def undo_recorded_steps(steps: list[UndoStep]) -> None:
    """Restore the old values of recorded steps, last first; values that changed again since are kept."""
    for label, stored_name, new_text, keys_by_old_text in reversed(steps):
        model = get_model_by_stored_label(label)
        field_name = get_current_field_name(model._meta.label, stored_name)
        model_field = _get_model_field(model, field_name)
        for old_text, keys in keys_by_old_text:
            new_value = _deserialize_value(model_field, new_text)
            unchanged_rows = _get_unfiltered_queryset(model).filter(pk__in=keys, **{field_name: new_value})
            unchanged_keys = list(unchanged_rows.values_list("pk", flat=True))

            old_value = _deserialize_value(model_field, old_text)
            _update_rows_skipping_conflicts(model, unchanged_keys, field_name, old_value)


def _update_rows_skipping_conflicts(model: type[Model], keys: list[int], name: str, value: Any) -> set[int]:
    """Set a field on rows and return the primary keys of those the database accepted."""
    try:
        with transaction.atomic():
            _get_unfiltered_queryset(model).filter(pk__in=keys).update(**{name: value})
    except IntegrityError:
        if len(keys) == 1:
            return set()
        # One conflicting row fails the whole update, so retry row by row.
        updated_keys: set[int] = set()
        for key in keys:
            updated_keys |= _update_rows_skipping_conflicts(model, [key], name, value)
        return updated_keys
    return set(keys)


def _get_unfiltered_queryset(model: type[Model]) -> QuerySet[Any]:
    rows: QuerySet[Any] = model._base_manager.all()
    return rows


def _get_model_field(model: type[Model], name: str) -> Field[Any, Any]:
    model_field: Field[Any, Any] = model._meta.get_field(name)  # type: ignore[assignment]
    return model_field


def _parse_model_and_field_name(dotted_name: str) -> tuple[type[Model], str]:
    label, _, field_name = dotted_name.rpartition(".")
    return apps.get_model(label), field_name


def _serialize_value(value: Any) -> str | None:
    return None if value is None else str(value)


def _deserialize_value(model_field: Field[Any, Any], text: str | None) -> Any:
    return None if text is None else model_field.to_python(text)
