"""Which changes belong to one act, and whether they can still be undone."""

from __future__ import annotations

import json
from collections.abc import Iterable, Sequence

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.core.people.journal.order import PRESENCE_FIELDS
from mulin.core.people.models import Change, DwellingChange, Edit, Person

_BIRTH = ("birth_year", "birth_date")
_HOME = (Change.PLACE, Change.HOUSEHOLD)
# The fields whose later change leaves a field's old value without meaning, besides its own.
_LINKED_FIELDS = {
    **dict.fromkeys(_BIRTH, _BIRTH),
    **dict.fromkeys(_HOME, _HOME),
    **dict.fromkeys(PRESENCE_FIELDS, (*PRESENCE_FIELDS, Change.LATER_DEATH)),
    "relation": (Change.HOUSEHOLD,),
    Change.HOUSEHOLD_NUMBER: (Change.HOUSEHOLD,),
}


def select_changes_of_act(change: Change | DwellingChange) -> QuerySet[Change]:
    """Return the standing changes that were made together with one; of an import, those of the same resident."""
    changes = Change.objects.standing().filter(edit=change.edit_id).exclude(field=Change.REGISTRATION)
    if change.edit.source == Edit.Source.IMPORT:
        changes = changes.filter(person=change.person_id) if isinstance(change, Change) else changes.none()
    return changes.select_related("edit", "person", "old_place", "new_place").order_by("pk")


def select_dwelling_changes_of_act(change: Change | DwellingChange) -> QuerySet[DwellingChange]:
    """Return the standing changes of flats that were made together with one; of an import, those of the same flat."""
    changes = DwellingChange.objects.filter(edit=change.edit_id, undone=None)
    if change.edit.source == Edit.Source.IMPORT:
        changes = changes.none() if isinstance(change, Change) else changes.filter(dwelling=change.dwelling_id)
    return changes.select_related("edit", "dwelling__door", "old_owner", "new_owner").order_by("pk")


def find_standing_change(edit_id: int) -> Change | DwellingChange | None:
    """Return one of an act's changes, unless the act was undone."""
    of_resident = Change.objects.standing().filter(edit=edit_id).first()
    return of_resident or DwellingChange.objects.filter(edit=edit_id, undone=None).first()


def select_changes_of_households(changes: Sequence[Change]) -> QuerySet[Change]:
    """Return the standing changes that the same acts made to the same residents and to their housemates."""
    people = Person.records.filter(pk__in={change.person_id for change in changes})
    in_households = Q(person__in=people) | Q(person__household__in=people.values("household"))
    of_acts = Change.objects.standing().filter(in_households, edit__in={change.edit_id for change in changes})
    return of_acts.exclude(field=Change.REGISTRATION).select_related("edit", "person", "old_place").order_by("pk")


def is_undoable_kind(change: Change) -> bool:
    """Return whether a change kept its old value, and is not one that a merge or an undo wrote."""
    return bool(change.undo_values) and change.edit.source not in {Edit.Source.MERGE, Edit.Source.UNDO}


def has_day_of_its_mark(change: Change) -> bool:
    """Return whether a change's day is a tag's first day or follows its last, which is corrected on the tag."""
    mark = json.loads(change.new) if change.mark_kind and change.new else {}
    return bool(mark.get("starts_on") or mark.get("ends_on"))


def is_superseded(change: Change, others: Iterable[Change]) -> bool:
    """Return whether one of some changes was made to the same fact by a later act."""
    fields = {change.field, *_LINKED_FIELDS.get(change.field, ())}
    return any(
        other.person_id == change.person_id and other.field in fields
        for other in others
        if other.pk > change.pk and other.edit_id != change.edit_id and other.undone_id is None
    )


def find_lost_old_value(change: Change) -> str:
    """Return why a change's old value cannot be written back, or ""."""
    if not is_undoable_kind(change):
        return _("原值未保留，无法撤销，请直接修改。")
    if change.field == Change.PLACE and change.old_place is None:
        return _("原住址已不存在。")
    return ""


def find_undo_obstacle(changes: Sequence[Change]) -> str:
    """Return why some standing changes cannot be undone together, or ""."""
    person_ids = {change.person_id for change in changes}
    others = list(Change.objects.filter(person__in=person_ids).exclude(pk__in=[change.pk for change in changes]))
    for change in changes:
        if change.person.merged_into_id or is_superseded(change, others):
            return _("相关内容此后又被修改，无法恢复原值。")
        if obstacle := find_lost_old_value(change):
            return obstacle
    return ""


def is_dwelling_change_superseded(change: DwellingChange, others: Iterable[DwellingChange]) -> bool:
    """Return whether one of a flat's changes was made to the same fact by a later act."""
    return any(other.field == change.field and other.pk > change.pk and other.undone_id is None for other in others)


def _is_overwritten_outside_journal(change: DwellingChange) -> bool:
    """Return whether a flat lacks the value of a change without a day, which may be older than its history."""
    if change.on:
        return False
    if change.field == DwellingChange.USE:
        return change.dwelling.use != change.new
    return change.dwelling.owner_id != change.new_owner_id


def find_dwelling_obstacle(change: DwellingChange, others: Iterable[DwellingChange]) -> str:
    """Return why a flat's standing change cannot be undone, given its other changes, or ""."""
    if is_dwelling_change_superseded(change, others) or _is_overwritten_outside_journal(change):
        return _("相关内容此后又被修改，无法恢复原值。")
    if change.old == DwellingChange.SOMEBODY and change.old_owner_id is None:
        return _("原房东已被删除。")
    return ""
