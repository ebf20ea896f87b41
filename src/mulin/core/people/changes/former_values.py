"""The former values of residents' records, which keep an older list from undoing a newer correction."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from django.utils.crypto import salted_hmac

from mulin.core.people import facts
from mulin.core.people.models import Person
from mulin.core.people.models.residence import FormerValue
from mulin.core.people.rules.phone import extract_phone_digits

NAME = "name"
HOME = "place_path"
YEAR = "birth_year"
BIRTH = "birth"  # the date, or the year if no date is known; so a corrected year also outdates a listed date
HOUSEHOLD = "household"
# Kept readable, because a resident is still found by them. Of a removed telephone number nothing readable may stay.
READABLE_FIELDS = (NAME, HOME, YEAR)


def get_mark_field(kind: str) -> str:
    """Return the field name under which changes to a kind of mark are recorded."""
    return f"mark.{kind}"


def encode_former_value(field: str, value: object) -> str:
    """Return a value as `FormerValue` stores it."""
    text = str(value or "")
    if field in READABLE_FIELDS or not text:
        return text
    return salted_hmac("people.former_values", f"{field} {text}", algorithm="sha256").hexdigest()[:16]


def read_tracked_values(person: Person) -> dict[str, object]:
    """Return the values of a record whose replacement is remembered; call it before changing the person."""
    details = {column: getattr(person, column) for column in facts.list_detail_columns() if column != "birth_date"}
    return {
        NAME: person.name_key,
        HOME: person.place_path,
        "phone": extract_phone_digits(person.phone),
        YEAR: person.birth_year,
        BIRTH: person.birth_date or person.birth_year,
        **details,
    }


def build_former_values(
    person: Person, before: Mapping[str, object], *, now: datetime, by_hand: bool
) -> list[FormerValue]:
    """Build a row for each value that differs from `before`; a gap that an import filled needs none."""
    after = read_tracked_values(person)
    return [
        FormerValue(
            person=person, field=field, value=encode_former_value(field, value), replaced_at=now, by_hand=by_hand
        )
        for field, value in before.items()
        if value != after[field] and (value or by_hand)
    ]


def record_corrections(person: Person, before: Mapping[str, object], now: datetime) -> None:
    """Remember which values of a record a worker has changed since `read_tracked_values`."""
    FormerValue.objects.bulk_create(build_former_values(person, before, now=now, by_hand=True))


def record_corrected_field(person_id: int, field: str, now: datetime) -> None:
    """Remember that a worker has changed something that is no column of the record, such as a mark."""
    FormerValue.objects.filter(person=person_id, field=field).delete()
    FormerValue.objects.create(person_id=person_id, field=field, replaced_at=now, by_hand=True)


def is_outdated_value(history: Sequence[FormerValue], field: str, value: object) -> bool:
    """Return whether a listed value that differs from the record's is probably older; `history` is oldest first."""
    changes = [row for row in history if row.field == field]
    if not changes:
        return False
    return changes[-1].by_hand or encode_former_value(field, value) in {row.value for row in changes}
