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


def _apply_date_correction(sheet: Sheet, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    approved_on = to_local_date(sheet.decided_at or writer.now)
    require(sheet.filed_on and approved_on <= sheet.filed_on, _("报送日期须在批准日期至今天之间。"))
    sheet.save(update_fields=["filed_on"])


register(
    Sheet,
    CorrectableDateSource(
        may_correct=lambda sheet, by: gate.has_permission(by, "read", sheet),
        list_days=lambda sheet: list_column_dates(sheet, filed_on=_("报送日期")),
        follow=_apply_date_correction,
    ),
)
