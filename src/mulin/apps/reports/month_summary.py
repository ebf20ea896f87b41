"""The executive summary of the monthly report: ten sentences and two bar charts, all from its figures."""

from __future__ import annotations

from typing import NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.reports.queries.month_report import MonthReport, ReportLine
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.rules.rates import Rate
from mulin.core.dates import to_local_date
from mulin.core.i18n.begun_periods import mark_begun_month
from mulin.core.i18n.date_formats import format_short_date, format_year_month
from mulin.core.places.queries import is_community_alone
from mulin.core.practices.state import get_feature_switches

MAX_NAMED_UNITS = 3


class ChartBar(NamedTuple):
    """One bar of a chart: the value of a report line in one month."""

    label: str
    n: int
    line: ReportLine
    month: Month


class BarChart(NamedTuple):
    """A bar chart with its title."""

    title: str
    bars: list[ChartBar]


def mark_report_month(name: str, report: MonthReport) -> str:
    """Return the name of something that covers a report's month, marked if that month has not ended."""
    return mark_begun_month(name, report.month.first, to_local_date(report.made_at))


def get_earlier_month_headings() -> tuple[str, str]:
    """Return the column headings for last month and the same month last year."""
    return _("上月"), _("去年同月")


def get_comparison_headings(report: MonthReport) -> tuple[str, str, str]:
    """Return the column headings for a report's month and for the two that it is compared with."""
    return mark_report_month(_("本月"), report), *get_earlier_month_headings()


def format_rate_for_table(rate: Rate) -> str:
    """Format a rate as a percentage, or say that there are too few matters for one."""
    if rate.enough:
        return f"{rate.percent}%"
    return _("样本过少") if rate.n else "—"


def build_rate_comparison_rows(report: MonthReport) -> list[tuple[str, list[str]]]:
    """Return each rate's name and its formatted value this month, last month and a year ago."""
    months = (report.rates, *report.compared_rates)
    return [
        (_("按时答复率"), [format_rate_for_table(rates.answered) for rates in months]),
        (_("解决率"), [format_rate_for_table(rates.solved) for rates in months]),
        (_("满意率"), [format_rate_for_table(rates.satisfied) for rates in months]),
    ]


def describe_office_follow_up(matter: Matter) -> str:
    """Describe how often the sub-district office has chased an overdue matter and whether it supervises it."""
    # `urged` and `watched` are annotations of the monthly report's query.
    reminder_count = getattr(matter, "urged", 0)
    is_supervised = getattr(matter, "watched", False)

    parts = []
    if reminder_count:
        parts.append(_("催办 %(n)s 次") % {"n": reminder_count})
    if is_supervised:
        parts.append(_("督办中"))
    return " · ".join(parts)


def _build_summary_sentence_values(line: ReportLine, with_unit: str) -> dict[str, object]:
    """Return a sentence's placeholders: the figure `n`, and `then`, the earlier months that have data, in brackets.

    `with_unit` formats an earlier month's figure with its measure word.
    """
    last_month, year_ago = line.compared_counts
    comparisons = []
    if last_month is not None:
        comparisons.append(_("上月%(figure)s") % {"figure": with_unit % {"n": last_month}})
    if year_ago is not None:
        comparisons.append(_("去年同月%(figure)s") % {"figure": with_unit % {"n": year_ago}})

    earlier = _("，").join(comparisons)
    in_brackets = _("（%(earlier)s）") % {"earlier": earlier} if earlier else ""
    return {"n": line.n, "then": in_brackets}


def _describe_top_category(report: MonthReport) -> str:
    # The figure "about" counts the voices in each category; its lines come largest first.
    category_lines = [line for _section, line in report.iter_lines() if line.figure_name == "about" and line.n]
    if not category_lines:
        return _("无诉求归入事项。")

    top_count = category_lines[0].n
    top_labels = [line.label for line in category_lines if line.n == top_count]
    placeholders = {"what": _("、").join(top_labels), "n": top_count}
    if len(top_labels) > 1:
        return _("反映最多的是%(what)s，各%(n)s条。") % placeholders
    return _("反映最多的是%(what)s，%(n)s条。") % placeholders


def _describe_timely_answers(rate: Rate) -> str:
    if not rate.n:
        return _("无到期应答复的事项。")
    share = _("，占%(share)s") % {"share": format_rate_for_table(rate)} if rate.enough else ""
    return _("应答复%(n)s件，按时答复%(good)s件%(share)s。") % {"n": rate.n, "good": rate.good, "share": share}


def _describe_units_with_overdue_matters(report: MonthReport) -> str:
    if not report.overdue_units:
        return _("各承办单位均无逾期事项。")

    longest_overdue = report.overdue_matters[0]
    named_units = report.overdue_units[:MAX_NAMED_UNITS]
    unit_counts = (_("%(name)s%(n)s件") % {"name": unit.name, "n": unit.n} for unit in named_units)
    placeholders = {
        "whose": _("、").join(unit_counts),
        "title": longest_overdue.title,
        "day": format_short_date(to_local_date(longest_overdue.due_at or report.made_at), report.month.first),
    }
    if len(report.overdue_units) > MAX_NAMED_UNITS:
        return _("逾期较多的单位有%(whose)s；逾期最久的是“%(title)s”，自%(day)s起逾期。") % placeholders

    return _("其中%(whose)s；逾期最久的是“%(title)s”，自%(day)s起逾期。") % placeholders


def build_summary_sentences(report: MonthReport, place_name: str) -> list[str]:
    """Summarise a monthly report in ten self-contained sentences."""
    month = report.month
    month_name = mark_report_month(format_year_month(month.first), report)

    measure_words = {
        "heard": pgettext("earlier requests", "%(n)s条"),
        "delivered": pgettext("earlier commitments", "%(n)s项"),
        **dict.fromkeys(("opened", "late"), pgettext("earlier matters", "%(n)s件")),
    }

    def build_placeholders(figure_name: str) -> dict[str, object]:
        return _build_summary_sentence_values(report.get_total_line(figure_name), measure_words[figure_name])

    def get_totals(*names: str) -> dict[str, int]:
        return {what: report.get_total_line(what).n for what in names}

    heard_values = build_placeholders("heard") | {"when": month_name, "where": place_name}
    heard = _("%(when)s，%(where)s收到诉求%(n)s条%(then)s。") % heard_values
    if report.has_month_ended and not any(line.n for _section, line in report.iter_lines()):
        heard += _("本月无任何记录，0 仅表示未登记。")

    judged = _("居民确认解决%(solved)s件，未解决或无法办理%(not_solved)s件。") % get_totals("solved", "not_solved")
    if report.get_total_line("unjudged").n:
        judged += _("另有%(unjudged)s件未评价，不计入解决。") % get_totals("unjudged")
    if report.get_total_line("withdrawn").n:
        judged += _("%(withdrawn)s件因反映人撤回而结案，不计入解决和逾期。") % get_totals("withdrawn")

    if report.get_total_line("meetings").n or get_feature_switches().is_on_within("meetings", month.place):
        meetings = _("召开会议%(meetings)s次，%(decided)s个议题已有结果。") % get_totals("meetings", "decided")
    else:
        meetings = _("未启用会议功能，无会议统计数据。")

    late = _("截至月底逾期%(n)s件%(then)s。") if report.has_month_ended else _("截至今日逾期%(n)s件%(then)s。")
    steering = _("催办%(urged)s次。") if is_community_alone() else _("催办%(urged)s次，街道督办%(watched)s件。")
    return [
        heard,
        _describe_top_category(report),
        _("受理事项%(n)s件%(then)s。") % build_placeholders("opened"),
        _("单位承诺%(promised)s项；办结%(n)s项%(then)s。") % (build_placeholders("delivered") | get_totals("promised")),
        _describe_timely_answers(report.rates.answered),
        judged,
        meetings,
        late % build_placeholders("late"),
        _describe_units_with_overdue_matters(report),
        steering % get_totals("urged", "watched"),
    ]


def build_summary_charts(report: MonthReport) -> list[BarChart]:
    """Return two charts: this month against earlier ones, and residents' reports by community or by channel."""
    month = report.month
    names = {"heard": _("收到诉求"), "delivered": _("单位办结"), "late": _("逾期事项")}

    comparison_bars = []
    for what, name in names.items():
        total = report.get_total_line(what)
        periods = zip(
            get_comparison_headings(report), (month, *month.compared), (total.n, *total.compared_counts), strict=True
        )
        for heading, bar_month, count in periods:
            if count is not None:
                comparison_bars.append(ChartBar(f"{name} · {heading}", count, total, bar_month))

    if report.community_rows:  # the per-community table, in which the voices heard come first
        title = _("各社区诉求量")
        labelled_lines = [(name, heard_line) for name, (heard_line, *_other_lines) in report.community_rows]
    else:
        channel_lines = [line for _section, line in report.iter_lines() if line.breakdown == "channel"]
        title = _("诉求来源")
        labelled_lines = [(line.label, line) for line in channel_lines]

    source_bars = [ChartBar(name, line.n, line, month) for name, line in labelled_lines]
    source_bars.sort(key=lambda bar: -bar.n)
    charts = [BarChart(_("环比和同比"), comparison_bars), BarChart(title, source_bars)]
    return [chart for chart in charts if chart.bars]
