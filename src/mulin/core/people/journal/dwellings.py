"""Reading flats for the journal, and turning two states of one into unsaved `DwellingChange` rows."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from datetime import date
from typing import NamedTuple

from mulin.core.people.journal import order
from mulin.core.people.models import Dwelling, DwellingChange
from mulin.core.places.models import Place


class DwellingState(NamedTuple):
    """A flat at one moment; it has no key while nothing is recorded about its door."""

    pk: int = 0
    use: str = ""
    owner: int | None = None
    corrected_by_hand: bool = False


def lock_and_read_dwellings(door_ids: Collection[int]) -> dict[int, DwellingState]:
    """Return the state at each door. The doors are locked, so that two workers cannot both create a flat's row."""
    doors = Place.objects.select_for_update(no_key=True).filter(pk__in=door_ids).order_by("pk")
    states = dict.fromkeys(doors.values_list("pk", flat=True), DwellingState())

    for door_id, *values in Dwelling.objects.filter(door__in=door_ids).values_list("door", *DwellingState._fields):
        states[door_id] = DwellingState(*values)
    return states


def list_dwelling_changes(before: DwellingState, after: DwellingState) -> Iterator[DwellingChange]:
    """Yield a change without a day for each fact that differs."""
    shared = {"dwelling_id": after.pk, "was_corrected_by_hand": before.corrected_by_hand}
    if before.use != after.use:
        yield DwellingChange(field=DwellingChange.USE, old=before.use, new=after.use, **shared)
    if before.owner != after.owner:
        yield DwellingChange(
            field=DwellingChange.OWNER,
            old=DwellingChange.SOMEBODY if before.owner else "",
            new=DwellingChange.SOMEBODY if after.owner else "",
            old_owner_id=before.owner,
            new_owner_id=after.owner,
            **shared,
        )


def write_old_value(change: DwellingChange) -> None:
    """Give a flat the value from which a change starts."""
    value = change.old if change.field == DwellingChange.USE else change.old_owner_id
    Dwelling.objects.filter(pk=change.dwelling_id).update(**{change.field: value})


def insert_late_change(change: DwellingChange, day: date) -> bool:
    """Fit an unsaved change of an earlier day into its history; return whether a later one keeps the flat as it was."""
    history = order.select_history(change)
    order.bound_undated_changes(history, day)
    successor = order.find_first_after(history, day)
    if successor is None:
        return False

    write_old_value(change)
    reverse = DwellingChange(old=change.new, old_owner_id=change.new_owner_id, was_corrected_by_hand=True)
    order.insert_before(change, reverse, successor)
    return True
