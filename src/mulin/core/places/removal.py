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
    now: datetime,
    but: Collection[str] = (),
) -> dict[int, str]:
    """Delete the places that nothing refers to, children before parents.

    Returns those that stay, by primary key, with the label of the model that uses them; `but` names
    models that do not count.
    """
    users_by_place_id: dict[int, str] = {}
    with transaction.atomic():
        lowest_first = sorted(places, key=_get_place_level, reverse=True)
        for _level, level_group in groupby(lowest_first, key=_get_place_level):
            level_places = list(level_group)
            for place in level_places:
                is_home = place.kind not in {Kind.STREET, *queries.COMMUNITIES}
                if not (is_home and by.can("people.edit", place.path)):
                    require_permission_at(by, "places.edit", place.path)

            # A place's link to a grid and its changes are deleted with it, so they are no reason to keep the place.
            users_by_place_id |= find_referenced_rows(
                level_places, but=[*but, "places.GridPlace", "places.PlaceChange"]
            )
            users_by_place_id |= _find_places_referenced_by_path(level_places, but)
            unused_ids = [place.pk for place in level_places if place.pk not in users_by_place_id]
            Place.objects.filter(pk__in=unused_ids).delete()

        Place.objects.relabel_around(places)
        queries.NAMES.invalidate_cache()
        if any(place.lat_e7 is not None for place in places):
            walking_network.invalidate_walking_map()

    return users_by_place_id


def _get_place_level(place: Place) -> int:
    return LEVEL[Kind(place.kind)]


def _find_places_referenced_by_path(places: Sequence[Place], but: Collection[str]) -> dict[int, str]:
    """Return the places to which some model refers by `place_path` rather than by foreign key."""
    ids_by_path = {place.path: place.pk for place in places}
    users_by_place_id = dict[int, str]()
    for model in apps.get_models():
        options = model._meta
        if options.label in but or not any(field.name == "place_path" for field in options.concrete_fields):
            continue

        used_paths = model._base_manager.filter(place_path__in=ids_by_path).values_list("place_path", flat=True)
        for path in used_paths.distinct():
            users_by_place_id.setdefault(ids_by_path[path], options.label)
    return users_by_place_id
