"""Writing rows so that the writes can be taken back."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import date
from typing import Any, NamedTuple

from django.db import IntegrityError, transaction
from django.db.models import Model

from mulin.apps.voice import search as voice_search
from mulin.apps.voice.models import Matter, Voice
from mulin.core.db.labels import get_model_by_stored_label, get_stored_label
from mulin.core.people import journal
from mulin.core.people.models import Person
from mulin.core.records.search.indexing import iter_batches, refresh_search_index

Values = dict[str, Any]

_SEARCH_KINDS: dict[type[Model], str] = {Voice: voice_search.VOICE, Matter: voice_search.MATTER}  # indexed by community


class Step(NamedTuple):
    """One row's values before and after, by column; `label` names its model."""

    label: str
    key: int
    old: Values
    new: Values


class RowWriter:
    """The writer of one change to places, inside `journal.record_edit`; `steps` can be stored as JSON."""

    def __init__(self) -> None:
        self.steps: list[Step] = []
        self.person_ids: set[int] = set()

    def update_rows(self, values_by_row: Mapping[Any, Values]) -> None:
        """Give rows of one model new values, by column; one that would break a constraint stays as it is."""
        steps = []
        for row, values in values_by_row.items():
            new = _to_json_values({column: value for column, value in values.items() if getattr(row, column) != value})
            if new:
                steps.append(Step(get_stored_label(type(row)), row.pk, _read_values(row, new), new))
        if not steps:
            return

        model = type(next(iter(values_by_row)))
        keys = [step.key for step in steps]
        if model is Person:
            journal.get_open_edit().watch(keys)
            self.person_ids.update(keys)

        self.steps += _write_steps(model, steps)
        if model in _SEARCH_KINDS:
            refresh_search_index(_SEARCH_KINDS[model], keys)

    def map_old_paths(self, model: type[Model]) -> dict[int, str]:
        """Return, by primary key, the earlier `place_path` of a model's rows that were given another."""
        label = get_stored_label(model)
        return {
            step.key: step.old["place_path"] for step in self.steps if step.label == label and "place_path" in step.old
        }

    def restore_rows(self, steps: Sequence[Step]) -> None:
        """Give rows their earlier values, unless they were deleted or have changed since."""
        steps_by_label = defaultdict(list)
        for step in reversed(steps):
            steps_by_label[step.label].append(step)

        for label, model_steps in steps_by_label.items():
            model = get_model_by_stored_label(label)
            for batch in iter_batches(model_steps):
                rows = model._base_manager.in_bulk([step.key for step in batch])
                old_values: dict[Model, Values] = defaultdict(dict)
                for _label, key, old, new in batch:
                    if key in rows and _read_values(rows[key], new) == new:
                        old_values[rows[key]] |= old
                self.update_rows(old_values)


def _to_json_values(values: Values) -> Values:
    return {column: value.isoformat() if isinstance(value, date) else value for column, value in values.items()}


def _read_values(row: Model, columns: Values) -> Values:
    return _to_json_values({column: getattr(row, column) for column in columns})


def _write_steps(model: type[Model], steps: Sequence[Step]) -> Sequence[Step]:
    """Write steps and return them, without rows of which the other place has its one already, such as a door's use."""
    keys_by_values = defaultdict(list)
    for step in steps:
        keys_by_values[tuple(step.new.items())].append(step.key)

    with suppress(IntegrityError), transaction.atomic():
        for values, keys in keys_by_values.items():
            for batch in iter_batches(keys):
                model._base_manager.filter(pk__in=batch).update(**dict(values))
        return steps

    written_steps = []
    for step in steps:
        with suppress(IntegrityError), transaction.atomic():
            model._base_manager.filter(pk=step.key).update(**step.new)
            written_steps.append(step)
    return written_steps
