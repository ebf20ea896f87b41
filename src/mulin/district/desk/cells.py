"""Table cells that show a sub-district's connection status, nightly jobs and indicators."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.reports.overview_panels import format_rate
from mulin.core.records.rates import Rate
from mulin.core.workbench import Cell
from mulin.district.models import Street
from mulin.operations.upkeep.alarms import NIGHTLY_INTERVAL

UNKNOWN = "—"


def build_connection_status_cell(street: Street, now: datetime) -> Cell:
    """Build a table cell that says whether a sub-district is responding, silent or removed."""
    if street.removed_at:
        return Cell(_("已移除"), style="soft")
    if street.is_stale(now):
        return Cell(_("未应答"), style="tag tag--gold", note=street.get_problem_display())
    return Cell(_("应答正常"))


def build_nightly_job_cell(street: Street, name: str) -> Cell:
    """Build a table cell with a sub-district's last backup or verification time, flagged if overdue or failed."""
    last_run = street.last_status.get(name)
    if not last_run:
        if not street.last_status:
            return Cell(UNKNOWN)
        never_text = _("暂无备份") if name == "backup" else _("尚未校验")
        return Cell(never_text, style="late")

    ran_at = datetime.fromisoformat(last_run["at"])
    if last_run.get("findings"):
        return Cell(ran_at, note=_("%(n)s 处异常") % {"n": last_run["findings"]}, style="late")

    reported_at = datetime.fromisoformat(street.last_status["made_at"])
    if reported_at - ran_at > NIGHTLY_INTERVAL:
        return Cell(ran_at, note=_("已超过一天"), style="late")
    return Cell(ran_at)


def build_indicator_cell(
    sums: dict[str, Any] | None, recounted_sums: dict[str, Any] | None, least: int, silent: str = ""
) -> Cell:
    """Build a table cell with an indicator's rate or median, its counts, those left out, and any recount.

    `sums` holds the counts `good` and `n` of the rate, and a `median` or None. `least` is the smallest sample for which
    a rate is shown. `silent` is the wording of a note on the cases with an unknown outcome, which `%(n)s` counts.
    """
    if sums is None:
        return Cell(UNKNOWN, note=_("无可比数据"), style="soft")

    def format_value(figures: dict[str, Any]) -> str:
        if figures["median"] is not None:
            return _("%(n)s 分钟") % {"n": figures["median"]}
        return format_rate(Rate(figures["good"], figures["n"], least=least))

    basis = f"{sums['good']}/{sums['n']}" if sums["median"] is None else str(sums["n"])
    notes = [basis]
    unknown_outcome_count = sums["silent"] if silent else 0
    if unknown_outcome_count:
        notes.append(silent % {"n": unknown_outcome_count})
    if recounted_sums and format_value(recounted_sums) != format_value(sums):
        notes.append(_("重新统计后 %(n)s") % {"n": format_value(recounted_sums)})
    return Cell(format_value(sums), note=" · ".join(notes))
