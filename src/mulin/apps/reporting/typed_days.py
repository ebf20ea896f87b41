"""Correction of the time at which a mandatory report was made to the authority."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.reporting.models import Report
from mulin.core import gate
from mulin.core.records.day_corrections import (
    CorrectableDateSource,
    list_column_dates,
    register,
)
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import require


def _apply_date_correction(report: Report, _was: Mapping[str, Any], _writer: RegisterWriter) -> None:
    """Check and save a corrected time; the correction action calls this after setting `reported_at` on the report."""
    is_too_early = report.reported_at is not None and report.reported_at.year < report.noted_at.year - 1
    require(not is_too_early, _("报告时间过早，请核对年份。"))
    report.save(update_fields=["seen_on", "reported_at"])


register(
    Report,
    CorrectableDateSource(
        may_correct=lambda report, by: gate.has_permission(by, "read", report),
        list_days=lambda report: list_column_dates(report, seen_on=_("发现日期"), reported_at=_("报告时间")),
        follow=_apply_date_correction,
    ),
)
