"""Correction of the date on which an audit was submitted to the authority."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.privacy.models import Sheet
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.records.day_corrections import CorrectableDateSource, list_column_dates, register
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import require


def _apply_date_correction(row: Sheet, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    approved = to_local_date(row.decided_at or writer.now)
    require(row.filed_on and approved <= row.filed_on, _("报送日期须在批准日期至今天之间。"))
    row.save(update_fields=["filed_on"])


register(
    Sheet,
    CorrectableDateSource(
        may_correct=lambda row, by: gate.has_permission(by, "read", row),
        list_days=lambda row: list_column_dates(row, filed_on=_("报送日期")),
        follow=_apply_date_correction,
    ),
)
