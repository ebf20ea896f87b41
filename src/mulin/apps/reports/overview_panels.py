"""The panels of the overview page: each figure with its label and link."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from django.urls import reverse
from django.utils.functional import Promise
from django.utils.http import urlencode
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext, pgettext, pgettext_lazy

from mulin.apps.reports.overview_links import OverviewLinks
from mulin.apps.reports.queries.overview import TOTAL, LateUnit, Overview, Period
from mulin.apps.voice.models import Channel
from mulin.apps.voice.queries.matters import to_last_second
from mulin.apps.voice.rules.rates import Rate
from mulin.core.dates import choose_default_month, to_local_date
from mulin.core.i18n.begun_periods import format_so_far, mark_begun_month
from mulin.core.i18n.date_formats import format_month, format_year_month
from mulin.core.i18n.language import choose_localized_name
from mulin.core.places.queries import is_community_alone
from mulin.core.practices.state import get_feature_switches
from mulin.core.web.charts import render_meter, render_sparkline, render_trend_chart

Text = str | Promise
NAMED_UNITS = 5
TREND = ("opened", "delivered", "solved")
STATE_NAMES: dict[str, Text] = {
    "late": pgettext_lazy("overview", "逾期"),
    "week": pgettext_lazy("overview", "本周到期"),
    "returned": pgettext_lazy("overview", "已退单，待派单"),
    "climbed": pgettext_lazy("overview", "提级办理"),
    "meeting": pgettext_lazy("overview", "待上会"),
    "proposals": pgettext_lazy("overview", "待审核延期"),
    "watched": pgettext_lazy("overview", "街道督办"),
    "running": pgettext_lazy("overview", "在办"),
    "solved": pgettext_lazy("overview", "已解决"),
    "unsolved": pgettext_lazy("overview", "未解决"),
}
PENDING = ("week", "returned", "proposals", "climbed", "meeting", "watched")
WAITING = gettext_lazy("待受理诉求")


class LinkedFigure(NamedTuple):
    """A figure with its link. `n` is the number of rows at `href`; `text`, if set, is shown instead."""

    label: Text
    n: int
    href: str
    text: str = ""
    note: Text = ""
    style: str = ""
    meter: str = ""


class GroupRow(NamedTuple):
    """A row of the overview's table of categories."""

    name: Text
    sparkline: SafeString
    numbers: list[LinkedFigure]


def format_rate(rate: Rate) -> str:
    """Format a rate as a percentage, or as two counts when there are too few matters."""
    if rate.enough:
        return f"{rate.percent}%"
    return f"{rate.good}/{rate.n}" if rate.n else "—"


def _build_rate_figure(label: Text, rate: Rate, href: str) -> LinkedFigure:
    style = "" if rate.enough else "soft"
    return LinkedFigure(label, rate.n, href, text=format_rate(rate), style=style)


def _list_rate_cells(rate: Rate) -> list[object]:
    """Return a rate's total, its good count, and the percentage if there are enough matters for one."""
    percentage = format_rate(rate) if rate.enough else ""
    return [rate.n, rate.good, percentage]


class OverviewPanels:
    """A builder of the overview template's panels."""

    def __init__(self, overview: Overview, place: str, now: datetime) -> None:
        self.overview = overview
        self.place = place
        self.now = now
        self.links = OverviewLinks(place)
        self.month = Period(overview.year.months[-1:])  # the current month, which is the last of the twelve
        self.today = to_local_date(now)
        self.table_month = self._choose_table_month()
        self.column_headings = [
            _("本月受理") if self.table_month == self.month else _("上月受理"),
            str(STATE_NAMES["running"]),
            str(STATE_NAMES["late"]),
            _("按时办结率"),
            _("解决率"),
        ]

    def _choose_table_month(self) -> Period:
        """Return the month whose new matters the table counts: this one if it was asked for, else the default."""
        if self.overview.period == self.month:
            return self.month

        months = {month.first: month for month in self.overview.year.months}

        def has_matters(first: date) -> bool:
            return self.overview.monthly["opened", TOTAL, months[first].number] > 0

        return Period((months[choose_default_month(self.today, has_matters)],))

    def _describe_longest_delay(self, units: Sequence[LateUnit]) -> str:
        # `unit.since` is the first moment of being overdue, so a matter due on 5 May has the midnight that begins
        # 6 May. Going back one second gives the day on which it was due, from which the days are counted.
        last_second_in_time = to_last_second(min((unit.since for unit in units), default=None))
        if last_second_in_time is None:
            return ""
        days = (self.today - to_local_date(last_second_in_time)).days
        if not days:
            return _("不到 1 天")
        return ngettext("最长 %(n)s 天", "最长 %(n)s 天", days) % {"n": days}

    def _build_matter_count_for_state(self, state: str, group: str = TOTAL, label: str = "") -> LinkedFigure:
        count = self.overview.counts[state, group]
        is_alarming = state == "late" and count != 0
        style = "late" if is_alarming else ""
        return LinkedFigure(label or STATE_NAMES[state], count, self.links.build_state_url(state, group), style=style)

    def _build_completion_and_solved_rates(self, group: str) -> list[LinkedFigure]:
        *_count_headings, completion_heading, solved_heading = self.column_headings
        completion = self.overview.get_completion_rate(group)
        solved = self.overview.get_solved_rate(group)
        due_url = self.links.build_figure_url("due", self.overview.period, group)
        judged_url = self.links.build_figure_url("judged", self.overview.period, group)

        solved_meter = render_meter(solved.percent) if solved.enough else ""
        return [
            _build_rate_figure(completion_heading, completion, due_url),
            _build_rate_figure(solved_heading, solved, judged_url)._replace(meter=solved_meter),
        ]

    def build_headline_figures(self) -> list[LinkedFigure]:
        """Return the five headline figures at the top of the overview."""
        overview = self.overview
        month_note = ""
        if overview.period != self.month:
            *_earlier_counts, last_month_count, this_month_count = overview.list_monthly_counts("opened")
            month_note = _("本月 %(n)s") % {"n": this_month_count}
            if self.table_month != self.month:
                month_note = _("上月 %(n)s") % {"n": last_month_count}

        opened_url = self.links.build_figure_url("opened", overview.period)
        completion, solved = self._build_completion_and_solved_rates(TOTAL)

        running = self._build_matter_count_for_state("running")
        late = self._build_matter_count_for_state("late")
        return [
            LinkedFigure(_("受理事项"), overview.sum_period("opened"), opened_url, note=month_note),
            running._replace(note=_("本周到期 %(n)s") % {"n": overview.counts["week", TOTAL]}),
            late._replace(note=self._describe_longest_delay(overview.late_units)),
            # `vars` gives a rate's `good` and `n` to the placeholders.
            completion._replace(note=_("单位办结 %(good)s/%(n)s") % vars(overview.get_completion_rate())),
            solved._replace(note=_("居民确认 %(good)s/%(n)s") % vars(overview.get_solved_rate())),
        ]

    def build_solved_count(self) -> LinkedFigure:
        """Return how many matters residents confirmed as solved in the month that the table shows."""
        (month,) = self.table_month.months
        label = _("本月已解决") if self.table_month == self.month else _("上月已解决")
        url = self.links.build_figure_url("solved", self.table_month)
        return LinkedFigure(label, self.overview.monthly["solved", TOTAL, month.number], url, note=_("经居民确认"))

    def build_trend_chart(self) -> dict[str, Any]:
        """Return the twelve-month trend chart with its data as table headings and rows."""
        months = self.overview.year.months
        series = [self.overview.list_monthly_counts(name) for name in TREND]
        labels = [format_month(month.first) for month in months]
        headings = [pgettext("overview", "受理"), _("单位办结"), _("居民确认解决")]
        rows = []
        for month, *counts in zip(months, *series, strict=True):
            links = [self.links.build_figure_url(name, Period((month,))) for name in TREND]
            figures = [
                LinkedFigure(heading, count, link) for heading, count, link in zip(headings, counts, links, strict=True)
            ]
            name = format_year_month(month.first)
            rows.append((mark_begun_month(name, month.first, self.today), figures))

        description = _("每月受理、办结、解决的数量；数字见下方数据表")
        opened, delivered, solved = series
        so_far = format_so_far(self.today)
        chart = render_trend_chart(description, labels, bars=opened, dashed=delivered, solid=solved, so_far=so_far)
        return {"chart": chart, "heads": headings, "rows": rows}

    def build_group_row(self, group: str, name: Text) -> GroupRow:
        """Return the table row of one category, or of the total."""
        opened = self.overview.list_monthly_counts("opened", group)
        opened_heading, running_heading, late_heading, *_rate_headings = self.column_headings
        month_count = self.overview.monthly["opened", group, self.table_month.months[0].number]
        numbers = [
            LinkedFigure(opened_heading, month_count, self.links.build_figure_url("opened", self.table_month, group)),
            self._build_matter_count_for_state("running", group, running_heading),
            self._build_matter_count_for_state("late", group, late_heading),
            *self._build_completion_and_solved_rates(group),
        ]
        sparkline = render_sparkline(name, opened, says=", ".join(map(str, opened)), so_far=format_so_far(self.today))
        return GroupRow(name, sparkline, numbers)

    def build_overdue_unit_rows(self) -> list[LinkedFigure]:
        """Return the responsible organisations with the most overdue matters; the rest share the last line."""
        units = self.overview.late_units
        # A single remaining organisation is named too, as it would take a line anyway.
        named_units = units if len(units) <= NAMED_UNITS + 1 else units[:NAMED_UNITS]
        unit_groups = [(choose_localized_name(unit.name, unit.name_en), [unit]) for unit in named_units]
        if other_units := units[len(named_units) :]:
            other_name = ngettext("其他 %(n)s 家", "其他 %(n)s 家", len(other_units)) % {"n": len(other_units)}
            unit_groups.append((other_name, other_units))

        counts = [sum(unit.n for unit in group_units) for _name, group_units in unit_groups]
        return [
            LinkedFigure(
                name,
                count,
                self.links.build_state_url("late", units=[unit.uuid for unit in group_units]),
                note=self._describe_longest_delay(group_units),
                meter=render_meter(100 * count // max(counts), "meter--wide meter--late"),
            )
            for (name, group_units), count in zip(unit_groups, counts, strict=True)
        ]

    def build_pending_counts(self) -> list[LinkedFigure]:
        """Return the counts of residents' reports (voices) and of matters that await a decision."""
        pile_url = reverse("voice:pile")
        if self.place:
            pile_url += f"?{urlencode({'place': self.place})}"

        states = list(PENDING)
        meeting_count = self.overview.counts["meeting", TOTAL]
        if not meeting_count and not get_feature_switches().is_on_within("meetings", self.place):
            states.remove("meeting")
        # "watched" counts the matters that the sub-district's office supervises. An installation that one community
        # runs by itself has no such office.
        if is_community_alone():
            states.remove("watched")

        return [
            LinkedFigure(WAITING, self.overview.counts["waiting", TOTAL], pile_url),
            self._build_matter_count_for_state("judging", label=_("待回访事项")),
            *map(self._build_matter_count_for_state, states),
        ]

    def build_channel_counts(self) -> list[LinkedFigure]:
        """Return this month's number of residents' reports (voices) for each intake channel."""
        rows_url = reverse("reports:month_rows", args=[self.month.months[0].text, "heard"])
        names = dict(Channel.choices)
        channel_counts = self.overview.count_channels()
        largest_count = max((count for _code, count in channel_counts), default=0)
        return [
            LinkedFigure(
                names.get(code, code),
                count,
                f"{rows_url}?{urlencode({'place': self.place, 'key': code})}",
                meter=render_meter(100 * count // largest_count, "meter--wide"),
            )
            for code, count in channel_counts
        ]


def list_overview_export_rows(
    overview: Overview, group_heading: Text, groups: Sequence[tuple[str, Text]], today: date
) -> Iterator[list[object]]:
    """Yield the overview's table as spreadsheet rows, each rate with the two counts behind it."""
    period = f"{overview.period.first_day}–{today}"  # its last month has only begun
    rate_headings = ("应办结", "按时办结", "按时办结率", "有评价", "居民确认解决", "解决率", "未评价")
    yield [
        str(group_heading),
        "统计期间",
        "受理",
        "在办",
        "逾期",
        *rate_headings,
        *(f"{month.text} 受理" for month in overview.year.months),
    ]

    for group, name in groups:
        completion = overview.get_completion_rate(group)
        solved = overview.get_solved_rate(group)
        yield [
            str(name),
            period,
            overview.sum_period("opened", group),
            overview.counts["running", group],
            overview.counts["late", group],
            *_list_rate_cells(completion),
            *_list_rate_cells(solved),
            solved.silent,
            *overview.list_monthly_counts("opened", group),
        ]
