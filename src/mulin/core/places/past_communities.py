"""The communities in which rows lay before mergers took them along."""

from __future__ import annotations

import json
from datetime import date
from typing import NamedTuple

from django.db.models import Model

from mulin.core.db.labels import get_stored_label
from mulin.core.places.models import PlaceChange


class MergedRows(NamedTuple):
    """The primary keys of rows that lay in the community `path` before the day `on`."""

    on: date
    path: str
    keys: set[int]


def list_rows_merged_after(day: date, model: type[Model]) -> list[MergedRows]:
    """List the rows of a model with a `place_path` that each merger after a day took along, the earliest first."""
    label = get_stored_label(model)
    mergers = PlaceChange.objects.filter(kind=PlaceChange.Kind.MERGED, on__gt=day, undone_at=None)

    merged_rows = []
    for on, path, notes in mergers.order_by("on", "pk").values_list("on", "place__path", "steps"):
        steps = json.loads(notes)["rows"]
        keys = {key for step_label, key, old, _new in steps if step_label == label and "place_path" in old}
        merged_rows.append(MergedRows(on, path, keys))
    return merged_rows
