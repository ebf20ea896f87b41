"""The values that the journal knows to have been replaced, which keep an older list from undoing a newer correction."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any, NamedTuple

from django.db.models import QuerySet
from django.db.models.functions import Coalesce
from django.utils.crypto import salted_hmac

from mulin.core.people.models import Change, Edit
from mulin.core.returning_files import is_outdated

NAME = "name"
HOME = Change.PLACE
YEAR = "birth_year"
BIRTH = "birth_date"
HOUSEHOLD = Change.HOUSEHOLD
# Kept readable, because a resident is still found by them. Of a removed telephone number nothing readable may stay.
READABLE_FIELDS = (NAME, HOME, YEAR)
# A corrected year also outdates a listed date, and a corrected 户号 a listed household.
_OUTDATING_FIELDS = {BIRTH: (BIRTH, YEAR), HOUSEHOLD: (HOUSEHOLD, Change.HOUSEHOLD_NUMBER)}
_HASHED_NAMES = {BIRTH: "birth"}  # as in the hashes that earlier versions stored


class FormerValue(NamedTuple):
    """A replaced value as `encode_former_value` gives it; a home is its place's path."""

    person_id: int
    field: str
    key: str
    by_hand: bool


def get_mark_field(kind: str) -> str:
    """Return the field name under which changes to a kind of mark are recorded."""
    return f"{Change.MARK_PREFIX}{kind}"


def list_outdating_fields(field: str) -> tuple[str, ...]:
    """List the fields whose change makes an earlier statement about a field outdated."""
    return _OUTDATING_FIELDS.get(field, (field,))


def encode_former_value(field: str, value: object) -> str:
    """Return a value as `Change.old_key` stores it: readable, or as a keyed hash."""
    text = str(value or "")
    if field in READABLE_FIELDS or not text:
        return text
    message = f"{_HASHED_NAMES.get(field, field)} {text}"
    return salted_hmac("people.former_values", message, algorithm="sha256").hexdigest()[:16]


def select_replacing_changes() -> QuerySet[Any]:
    """Return the changes that replaced a value, each with the `record` that its person has since any merge."""
    changes = Change.objects.standing().filter(old_key__isnull=False)
    return changes.annotate(record=Coalesce("person__merged_into", "person"))


def select_renamed_ids(name_keys: Collection[str]) -> QuerySet[Any, Any]:
    """Return the keys of the people who had one of these normalised names before."""
    return select_replacing_changes().filter(field=NAME, old_key__in=name_keys).values("record")


def list_former_values(changes: QuerySet[Any]) -> list[FormerValue]:
    """List the values that some of `select_replacing_changes` replaced, oldest first."""
    rows = changes.order_by("pk").values_list("record", "field", "old_key", "old_place__path", "edit__source")
    return [
        FormerValue(person_id, field, old_path or old_key, by_hand=source != Edit.Source.IMPORT)
        for person_id, field, old_key, old_path, source in rows
    ]


def is_outdated_value(history: Sequence[FormerValue], field: str, value: object) -> bool:
    """Return whether a listed value that differs from the record's is probably older; `history` is oldest first."""
    changes = [row for row in history if row.field in list_outdating_fields(field)]
    if not changes:
        return False

    listed = encode_former_value(field, value)
    return is_outdated(listed, former_values={row.key for row in changes}, is_last_change_by_hand=changes[-1].by_hand)
