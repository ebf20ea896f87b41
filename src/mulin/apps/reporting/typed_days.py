"""Correction of a mandatory report's days: discovered, reported to the authority, or checked and dismissed."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.reporting.models import Report
from mulin.core import gate
from mulin.core.dates import to_act_moment
from mulin.core.records.act_days import require_day_since
from mulin.core.records.day_corrections import (
    CorrectableDateSource,
    list_column_dates,
    register,
)
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import require


def _apply_date_correction(report: Report, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Check and save a corrected time; the correction action calls this after setting `reported_at` on the report."""
    is_too_early = report.reported_at is not None and report.reported_at.year < report.noted_at.year - 1
    require(not is_too_early, _("报告时间过早，请核对年份。"))
    require_day_since(report.checked_on, to_act_moment(report.seen_on, report.noted_at), writer.now)
    report.save(update_fields=["seen_on", "checked_on", "reported_at"])


register(
    Report,
    CorrectableDateSource(
        may_correct=lambda report, by: gate.has_permission(by, "read", report),
        list_days=lambda report: list_column_dates(
            report, seen_on=_("发现日期"), reported_at=_("报告时间"), checked_on=_("核实日期")
        ),
        follow=_apply_date_correction,
    ),
)
