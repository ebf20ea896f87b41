"""Deleting places that were entered by mistake; reference data, so no register entry is written."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from itertools import groupby

from django.apps import apps
from django.db import transaction

from mulin.core.gate import Viewer
from mulin.core.places import queries, walking_network
from mulin.core.places.models import LEVEL, Kind, Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records.references import find_referenced_rows


def delete_unused_places(
    *,
    places: Sequence[Place],
    by: Viewer,
    now: datetime,  # noqa: ARG001
    but: Collection[str] = (),
) -> dict[int, str]:
    """Delete the places that nothing refers to, children before parents.

    Returns those that stay, by primary key, with the label of the model that uses them; `but` names
    models that do not count.
    """
    stay: dict[int, str] = {}
    with transaction.atomic():
        for _level, some in groupby(sorted(places, key=_get_place_level, reverse=True), key=_get_place_level):
            rows = list(some)
            for row in rows:
                if row.kind != Kind.DOOR or not by.can("people.edit", row.path):
                    require_permission_at(by, "places.edit", row.path)
            stay |= find_referenced_rows(rows, but=[*but, "places.GridPlace"]) | _find_places_referenced_by_path(
                rows, but
            )
            Place.objects.filter(pk__in=[row.pk for row in rows if row.pk not in stay]).delete()
        queries.NAMES.invalidate_cache()
        if any(row.lat_e7 is not None for row in places):
            walking_network.invalidate_walking_map()
    return stay


def _get_place_level(row: Place) -> int:
    return LEVEL[Kind(row.kind)]


def _find_places_referenced_by_path(rows: Sequence[Place], but: Collection[str]) -> dict[int, str]:
    """Return the places to which some model refers by `place_path` rather than by foreign key."""
    keys = {row.path: row.pk for row in rows}
    found = dict[int, str]()
    for model in apps.get_models():
        if model._meta.label not in but and any(one.name == "place_path" for one in model._meta.concrete_fields):  # noqa: SLF001 - Django's documented options
            there = model._base_manager.filter(place_path__in=keys).values_list("place_path", flat=True)  # noqa: SLF001
            for path in there.distinct():
                found.setdefault(keys[path], model._meta.label)  # noqa: SLF001
    return found
