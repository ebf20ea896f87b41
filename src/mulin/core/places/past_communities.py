"""The communities in which rows lay before mergers and moves of places took them along."""

from __future__ import annotations

import json
from datetime import date
from typing import NamedTuple

from django.db.models import Model, Q

from mulin.core.db.labels import get_stored_label
from mulin.core.places.models import Kind, Place, PlaceChange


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


class LaterMoves:
    """The rows that moves and mergers have taken along since a day, read once for all models."""

    def __init__(self, day: date) -> None:
        kinds = (PlaceChange.Kind.MOVED, PlaceChange.Kind.MERGED)
        changes = PlaceChange.objects.filter(kind__in=kinds, on__gt=day, undone_at=None).order_by("on", "pk")
        self._steps = [step for notes in changes.values_list("steps", flat=True) for step in json.loads(notes)["rows"]]

    def map_former_paths(self, model: type[Model]) -> dict[int, str]:
        """Return by key the `place_path` that a model's rows had on the day, for those that were taken along."""
        label = get_stored_label(model)

        former_paths: dict[int, str] = {}
        for step_label, key, old, _new in self._steps:
            if step_label == label and "place_path" in old:
                former_paths.setdefault(key, old["place_path"])
        return former_paths

    def build_place_filter(self, model: type[Model], path: str) -> Q:
        """Return a `Q` for the rows of a model whose `place_path` lay at or below a path on the day."""
        former_paths = self.map_former_paths(model)
        keys_from_here = [key for key, former_path in former_paths.items() if former_path.startswith(path)]
        has_stayed_here = Q(place_path__below=path) & ~Q(pk__in=list(former_paths))
        return has_stayed_here | Q(pk__in=keys_from_here)


def map_present_buildings(day: date) -> dict[str, str]:
    """Return the present paths of the buildings that have been handed over since a day, by their paths then."""
    buildings = Place.objects.filter(kind=Kind.BUILDING, ended_on__gt=day, successor__isnull=False)

    present_paths: dict[str, str] = {}
    for path, successor_path in buildings.order_by("-ended_on", "-pk").values_list("path", "successor__path"):
        present_paths[path] = present_paths.get(successor_path, successor_path)
    return present_paths
