"""The district overview (全区概览): matter figures and the "four distances" indicators of all sub-districts."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import pgettext, pgettext_lazy

from mulin.apps.reports.desk.overview import PAGE_SPAN, SPANS
from mulin.apps.reports.overview_panels import TREND, format_rate
from mulin.apps.reports.queries.overview import TREND_MONTHS, Period
from mulin.apps.voice.queries.rates import get_minimum_sample_size
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.list_download import build_spreadsheet_response
from mulin.core.i18n.begun_periods import format_so_far, mark_begun_month
from mulin.core.i18n.date_formats import format_month
from mulin.core.records.indicator_definitions import DISTANCES
from mulin.core.records.rates import Rate
from mulin.core.web.charts import render_sparkline, render_trend_chart
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Cell
from mulin.district.desk.cells import UNKNOWN, build_indicator_cell, build_nightly_job_cell
from mulin.district.models import Alarm, Street
from mulin.district.policies import ADMIN_PERMISSION, VIEW_PERMISSION, require_district_access
from mulin.district.queries import list_active_streets
from mulin.district.totals import (
    DistrictIndicator,
    DistrictTotals,
    StreetFigures,
    combine_resident_closeness_indicators,
    sum_street_figures,
)

TITLE = pgettext_lazy("menu", "全区概览")
CATEGORIES_SHOWN = 9  # about as high as the chart beside them; the others are folded
EXPORT_HEADINGS = {
    "opened": "受理",
    "running": "在办",
    "late": "逾期",
    "due": "应办结",
    "on_time": "按时办结",
    "judged": "有评价",
    "solved": "居民确认解决",
    "unjudged": "未评价",
    "answer_due": "应答复",
    "answered": "按时答复",
    "rated": "有满意度评价",
    "satisfied": "满意",
}
# The released headings of the indicators whose title on pages has changed since; spreadsheets refer to them.
EXPORT_INDICATOR_HEADINGS = {
    "helped": "有人结对的最要紧的人家",
    "visited": "走访没有晚的人家",
    "walk": "帮扶人走到门口要几分钟",
    "contact": "有人管、一天内回话的人家",
    "contact-asked": "自己找过、一天内得到回话的人家",
    "nearby": "十分钟里有活动的人家",
    "came": "来过活动的人",
    "came-old": "来过活动的高龄老人",
    "places": "报了名、得到名额的人",
    "recognition": "觉得自己是这里的人",
    "participation": "觉得说得上话的人",
    "respect": "觉得受尊重的人",
    "happiness": "觉得过得幸福的人",
    "not-asked": "抽到了、没有问到的人家",
    "answered": "按时有了答复的事",
    "solved": "反映人说解决了的事",
    "closed-at-once": "没有立成事项的话",
    "left-waiting": "搁着没有人理的话",
    "took-part": "一年里参加过的人",
}


def _build_matter_statistics_cells(counts: Counter[str] | None, min_sample_size: int) -> list[Cell]:
    if counts is None:
        return [Cell(UNKNOWN, style="soft")] * 5  # three counts and two rates

    cells = [
        Cell(counts["opened"]),
        Cell(counts["running"]),
        Cell(counts["late"], style="late" if counts["late"] else ""),
    ]
    for numerator, denominator in (("on_time", "due"), ("solved", "judged")):
        rate = Rate(counts[numerator], counts[denominator], least=min_sample_size)
        cells.append(Cell(format_rate(rate), note=f"{counts[numerator]}/{counts[denominator]}"))
    return cells


def _render_monthly_sparkline(figures: StreetFigures, year: Period, today: date) -> str:
    """Render a sub-district's monthly matters as a sparkline, or a dash if a missing month would misalign it."""
    if any(month.text not in figures.months for month in year.months):
        return UNKNOWN
    opened_counts = [figures.months[month.text]["opened"] for month in year.months]
    says = ", ".join(map(str, opened_counts))
    return render_sparkline(figures.street.title, opened_counts, says=says, so_far=format_so_far(today))


def _build_trend_context(totals: DistrictTotals, year: Period, today: date) -> dict[str, Any]:
    """Build the monthly trend chart and table; a month that no sub-district sent is omitted, not drawn as zero."""
    months = [month for month in year.months if totals.sum_month(month.text, "opened") is not None]
    if not months:
        return {}

    opened, delivered, solved = ([totals.sum_month(month.text, name) or 0 for month in months] for name in TREND)
    labels = [format_month(month.first) for month in months]
    description = _("每月受理、办结、解决的数量；数字见下方数据表")
    so_far = format_so_far(today) if months[-1] == year.months[-1] else ""
    chart = render_trend_chart(description, labels, bars=opened, dashed=delivered, solid=solved, so_far=so_far)

    table_rows = []
    for index, month in enumerate(months):
        counts = (opened[index], delivered[index], solved[index])
        missing_streets = [row.street.title for row in totals.rows if month.text not in row.months]
        table_rows.append((mark_begun_month(month.text, month.first, today), counts, missing_streets))
    return {"chart": chart, "rows": table_rows}


def _list_streets_missing_an_indicator(
    streets: Sequence[Street], indicators: Sequence[DistrictIndicator]
) -> list[Street]:
    """Return the sub-districts that did not send an indicator which another one sent."""
    return [
        street
        for street in streets
        if any(indicator.figures_by_street and street not in indicator.figures_by_street for indicator in indicators)
    ]


def _build_indicator_tables(
    figures: Sequence[DistrictIndicator], streets: Sequence[Street], min_sample_size: int, now: datetime
) -> Iterator[dict[str, Any]]:
    """Yield a table for each of the four distances, with a column for each indicator and a row for each street."""

    def build_street_cell(indicator: DistrictIndicator, street: Street) -> Cell:
        sums = indicator.figures_by_street.get(
            street, {}
        )  # "kept" as first stored, "recounted" if a later count differed
        return build_indicator_cell(sums.get("kept"), sums.get("recounted"), min_sample_size)

    def build_total_cell(indicator: DistrictIndicator) -> Cell:
        total = indicator.compute_total()
        recounted_total = indicator.compute_total(recounted=True)
        return build_indicator_cell(total, recounted_total, min_sample_size, str(indicator.definition.silent))

    for heading, title in DISTANCES.items():
        indicators = [indicator for indicator in figures if indicator.definition.heading == heading]
        if not indicators:
            continue

        rows = [
            (street, street.is_stale(now), [build_street_cell(indicator, street) for indicator in indicators])
            for street in streets
        ]
        yield {
            "title": title,
            "heads": [indicator.title for indicator in indicators],
            "total": [build_total_cell(indicator) for indicator in indicators],
            "lacking": [street.title for street in _list_streets_missing_an_indicator(streets, indicators)],
            "rows": rows,
        }


def _get_total_counts(totals: DistrictTotals, streets: Sequence[Street]) -> Counter[str] | None:
    """Return the district's counts; if no sub-district has sent figures they are unknown (None), not zero."""
    return totals.counts if len(totals.missing_streets) < len(streets) else None


class _IndicatorColumn(NamedTuple):
    """A column of the export: one part of an indicator's sums."""

    indicator: DistrictIndicator
    part: str  # "good" (the numerator), "n" (the denominator) or "median"

    def format_heading(self, month: date | None) -> str:
        definition = self.indicator.definition
        title = EXPORT_INDICATOR_HEADINGS.get(definition.key, definition.title)
        part_label = {"good": "分子", "n": "分母", "median": "中位数"}[self.part]
        return f"{month:%Y-%m} {title}（{part_label}）"

    def get_street_value(self, street: Street) -> object:
        return self._get_part(self.indicator.figures_by_street.get(street, {}).get("kept"))

    def compute_total_value(self) -> object:
        return self._get_part(self.indicator.compute_total())

    def _get_part(self, sums: dict[str, Any] | None) -> object:
        value = sums[self.part] if sums else None
        return "" if value is None else value


def _list_indicator_columns(indicators: Sequence[DistrictIndicator]) -> list[_IndicatorColumn]:
    columns = []
    for indicator in indicators:
        is_median = indicator.definition.shape.name == "MEDIAN"
        columns.append(_IndicatorColumn(indicator, "median" if is_median else "good"))
        columns.append(_IndicatorColumn(indicator, "n"))
    return columns


def _list_matter_count_values(counts: Counter[str] | None) -> list[object]:
    return ["" if counts is None else counts[name] for name in EXPORT_HEADINGS]


def _describe_data_state(row: StreetFigures) -> str:
    if row.counts is None:
        return "没有数据"
    return "旧数据" if row.is_outdated else "最新"


def _describe_data_gaps(totals: DistrictTotals, streets_missing_an_indicator: Sequence[Street]) -> str:
    """Name the sub-districts whose figures are missing from the total or outdated, or say that it is complete."""
    gaps = {"缺": totals.missing_streets, "旧数据": totals.outdated_streets, "四个距离缺": streets_missing_an_indicator}
    parts = []
    for label, streets in gaps.items():
        if streets:
            names = "、".join(street.name for street in streets)
            parts.append(f"{label}：{names}")
    return "；".join(parts) or "齐全"


def _build_overview_export(totals: DistrictTotals, period: Period, today: date) -> Iterator[list[object]]:
    """Yield the spreadsheet's rows: the headings, one row for each sub-district, and the total."""
    streets = [row.street for row in totals.rows]
    month, indicators = combine_resident_closeness_indicators(streets)
    columns = _list_indicator_columns(indicators)
    period_text = f"{period.first_day}–{today}"  # its last month has only begun

    yield [
        "街道",
        "统计期间",
        "数据情况",
        "最近应答",
        *EXPORT_HEADINGS.values(),
        "版本",
        "最近备份",
        "最近核对",
        *(column.format_heading(month) for column in columns),
    ]

    for row in totals.rows:
        street = row.street
        yield [
            street.name,
            period_text,
            _describe_data_state(row),
            street.answered_at or "",
            *_list_matter_count_values(row.counts),
            street.last_status.get("version", ""),
            build_nightly_job_cell(street, "backup").exported,
            build_nightly_job_cell(street, "verification").exported,
            *(column.get_street_value(street) for column in columns),
        ]

    yield [
        "合计",
        period_text,
        _describe_data_gaps(totals, _list_streets_missing_an_indicator(streets, indicators)),
        "",  # last answer
        *_list_matter_count_values(_get_total_counts(totals, streets)),
        "",  # version
        "",  # last backup
        "",  # last verification
        *(column.compute_total_value() for column in columns),
    ]


def _describe_responding_streets(streets: Sequence[Street], now: datetime) -> str:
    if not streets:
        return ""

    responding_count = sum(not street.is_stale(now) for street in streets)
    return _("共 %(n)s 个街道，%(fresh)s 个应答正常") % {"n": len(streets), "fresh": responding_count}


@declare_page_access(verb=VIEW_PERMISSION, or_verb=ADMIN_PERMISSION)
def show_district_overview(request: Request) -> HttpResponse:
    """Show every sub-district's figures in the fixed order, with the district totals."""
    require_district_access(request.viewer)
    now = timezone.now()
    today = to_local_date(now)
    streets = list(list_active_streets(request.viewer))
    span = next((span for span in SPANS if str(span) == request.GET.get("span")), PAGE_SPAN)
    period = Period.ending_this_month(now, span)
    min_sample_size = get_minimum_sample_size(today)

    totals = sum_street_figures(streets, [month.text for month in period.months], now)
    file = build_spreadsheet_response(
        request, TITLE, lambda: _build_overview_export(totals, period, today), discloses=NOBODY
    )
    if file:
        return file

    headings = [_("受理事项"), pgettext("overview", "在办"), pgettext("overview", "逾期"), _("按时办结率"), _("解决率")]
    total_cells = _build_matter_statistics_cells(_get_total_counts(totals, streets), min_sample_size)
    month, indicators = combine_resident_closeness_indicators(streets)
    alarms = gate.filter_visible(Alarm.objects.filter(acknowledged_at=None), request.viewer, "list")
    year = Period.ending_this_month(now, TREND_MONTHS)

    busiest_first = sorted(totals.categories, key=lambda name: (-totals.categories[name]["opened"], name))
    categories = [
        (name or UNKNOWN, _build_matter_statistics_cells(totals.categories[name], min_sample_size))
        for name in busiest_first
    ]

    street_rows = []
    for row in totals.rows:
        cells = [
            *_build_matter_statistics_cells(
                row.counts, min_sample_size=row.min_sample_size
            ),  # each sub-district sends its own
            Cell(row.street.last_status.get("version", UNKNOWN)),
            *(build_nightly_job_cell(row.street, name) for name in ("backup", "verification")),
        ]
        street_rows.append((row, _render_monthly_sparkline(row, year, today), cells))

    context = {
        "title": TITLE,
        "subtitle": _describe_responding_streets(streets, now),
        "span": span,
        "spans": SPANS,
        "totals": totals,
        "alarms": alarms.select_related("street").order_by("pk"),
        "heads": headings,
        "headline": list(zip(headings, total_cells, strict=True)),
        "total": total_cells,
        "trend": _build_trend_context(totals, year, today),
        "categories": categories[:CATEGORIES_SHOWN],
        "more_categories": categories[CATEGORIES_SHOWN:],
        "rows": street_rows,
        "month": month,
        "distances": list(_build_indicator_tables(indicators, streets, min_sample_size, now)),
    }
    return render(request, "district/overview.html", context)
