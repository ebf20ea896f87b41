"""The use and the owner of flats, today or at the end of an earlier day. No permission is checked.

A flat goes along when its building is moved or merged, so on an earlier day it also belongs to the doors that it had.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import date

from django.db.models import OuterRef, Q, QuerySet, Subquery
from django.db.models.functions import Coalesce

from mulin.core.people.models import Dwelling, DwellingChange
from mulin.core.people.past.roll import PastRoll
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.places.models import Kind, Place


def _select_later_changes(day: date) -> QuerySet[DwellingChange]:
    return DwellingChange.objects.filter(undone=None, on__gt=day).order_by("on", "pk")


def _map_former_doors() -> dict[int, int]:
    """Return, for each door that has handed its flat on, the door that has it now."""
    former_doors = Place.objects.filter(kind=Kind.DOOR, successor__isnull=False, dwelling=None)
    successors = dict(former_doors.values_list("pk", "successor"))

    present_ids = {}
    for door_id in successors:
        present_id = door_id
        while successor_id := successors.get(present_id):
            present_id = successor_id
        present_ids[door_id] = present_id
    return present_ids


def _rewind_dwellings(dwellings: dict[int, Dwelling], day: date) -> None:
    changes = _select_later_changes(day).filter(dwelling__in=list(dwellings)).select_related("old_owner")
    for change in changes.reverse():  # so the earliest one stays
        if change.field == DwellingChange.USE:
            dwellings[change.dwelling_id].use = change.old
        else:
            dwellings[change.dwelling_id].owner = change.old_owner


def load_dwellings(door_ids: Collection[int], past: PastRoll | None) -> dict[int, Dwelling]:
    """Return the flats at some doors, by door and with their owners; those of an earlier day must not be saved."""
    former_doors = _map_former_doors() if past else {}
    present_ids = {door_id: former_doors.get(door_id, door_id) for door_id in door_ids}

    by_door: dict[int, Dwelling] = {}
    for batch in split_into_batches(list(present_ids.values())):
        dwellings = Dwelling.objects.filter(door__in=batch).select_related("owner").in_bulk()
        if past:
            _rewind_dwellings(dwellings, past.day)
        by_door |= {dwelling.door_id: dwelling for dwelling in dwellings.values()}
    return {door_id: by_door[present_id] for door_id, present_id in present_ids.items() if present_id in by_door}


def build_use_filter(uses: Collection[str], past: PastRoll | None) -> Q:
    """Return a `Q` for the people whose flat has, or had, one of some uses."""
    if past is None:
        return Q(place__in=Dwelling.objects.filter(use__in=uses).values("door"))

    own_changes = _select_later_changes(past.day).filter(dwelling=OuterRef("pk"), field=DwellingChange.USE)
    use_then = Coalesce(Subquery(own_changes.values("old")[:1]), "use")
    door_ids = Dwelling.objects.alias(use_then=use_then).filter(use_then__in=uses).values_list("door", flat=True)

    former_doors = _map_former_doors()
    matching_ids = set(door_ids.all()) if former_doors else set()
    former_ids = [door_id for door_id, present_id in former_doors.items() if present_id in matching_ids]
    return Q(place__in=door_ids) | Q(place__in=former_ids)
