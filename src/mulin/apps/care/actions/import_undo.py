"""Undoing an import of helpers, needs assessments or consents."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from typing import Any

from django.db import transaction

from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.models import Assessment, Helper, Pair
from mulin.core.gate import Viewer
from mulin.core.people.models import Consent
from mulin.core.places.permission import require_permission_at
from mulin.core.records.references import find_referenced_rows

ImportedRow = Helper | Assessment | Consent | Pair


def delete_imported_rows(
    *,
    rows: Sequence[ImportedRow],
    by: Viewer,
    now: datetime,
    but: Collection[str] = (),
) -> dict[int, str]:
    """Delete imported rows of one model that nothing uses; return the rows kept, with the model using each.

    References from the models named in `but` do not count as a use.
    """
    for path in {row.person.place_path for row in rows}:
        require_permission_at(by, CARE_PERMISSION, path)

    with transaction.atomic():
        kept_rows = find_referenced_rows(rows, but=but)
        unused_ids = [row.pk for row in rows if row.pk not in kept_rows]
        if unused_ids:
            model = type(rows[0])
            model._default_manager.filter(pk__in=unused_ids).delete()
    return kept_rows


def restore_imported_row(*, row: ImportedRow, values: Mapping[str, Any], by: Viewer, now: datetime) -> None:
    """Restore a row's columns to the values they had before an import."""
    require_permission_at(by, CARE_PERMISSION, row.person.place_path)
    for column, value in values.items():
        setattr(row, column, value)
    row.save(update_fields=list(values))
