"""Actions that save and undo imported identity numbers and marks in bulk. They write no register entry."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime

from mulin.core.gate import Viewer
from mulin.core.people import encryption, journal
from mulin.core.people.models import SENSITIVE, Edit, IdentityNumber, Mark, Person
from mulin.core.places.permission import require_permission_at

BATCH = 500
UPDATED_FIELDS = ["value", "starts_on", "ends_on", "checked_on", "checked_by", "check_due_on"]


def _require_sensitive_data_permission(person_ids: Iterable[int], by: Viewer) -> None:
    for path in Person.records.filter(pk__in=set(person_ids)).values_list("place_path", flat=True).distinct():
        require_permission_at(by, SENSITIVE, path)


def save_imported_id_numbers_and_marks(
    *, numbers: Mapping[int, str], marks: Sequence[Mark], by: Viewer, now: datetime
) -> list[IdentityNumber | Mark]:
    """Store imported identity numbers and new or changed marks; return the new rows."""
    _require_sensitive_data_permission([*numbers, *(mark.person_id for mark in marks)], by)

    identity_numbers = []
    for person_id, number in numbers.items():
        row = IdentityNumber(person_id=person_id, recorded_at=now, recorded_by=by.ref)
        identity_numbers.append(encryption.encrypt_identity_number(row, number))
    new_marks = [mark for mark in marks if mark.pk is None]
    changed_marks = [mark for mark in marks if mark.pk]

    with journal.record_edit(Edit.Source.IMPORT, by=by, now=now) as edit:
        edit.watch([*numbers, *(mark.person_id for mark in marks)])
        IdentityNumber.objects.filter(person__in=list(numbers)).delete()  # old ones whose encryption key is lost
        IdentityNumber.objects.bulk_create(identity_numbers, batch_size=BATCH)

        Mark.objects.bulk_update(changed_marks, UPDATED_FIELDS, batch_size=BATCH)
        Mark.objects.bulk_create(new_marks, batch_size=BATCH)
    return [*identity_numbers, *new_marks]


def delete_imported_id_numbers_and_marks(
    *,
    rows: Sequence[IdentityNumber] | Sequence[Mark],
    by: Viewer,
    now: datetime,
) -> None:
    """Delete the identity numbers, or the marks, that an import created."""
    _require_sensitive_data_permission((row.person_id for row in rows), by)
    if not rows:
        return

    with journal.record_edit(Edit.Source.UNDO, by=by, now=now) as edit:
        edit.watch(row.person_id for row in rows)
        model = type(rows[0])
        model.objects.filter(pk__in=[row.pk for row in rows]).delete()
