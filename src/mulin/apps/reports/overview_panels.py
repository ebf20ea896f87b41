"""The panels of the overview page: each figure with its label and link."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from django.urls import reverse
from django.utils import dateformat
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
from mulin.core.dates import to_local_date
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
    """A row of the overview's table of communities or categories."""

    name: Text
    href: str
    sparkline: SafeString
    numbers: list[LinkedFigure]


def format_rate(rate: Rate) -> str:
    """Format a rate as a percentage, or as two counts when there are too few matters."""
    if rate.enough:
        return f"{rate.percent}%"
    return f"{rate.good}/{rate.n}" if rate.n else "—"


class OverviewPanels:
    """A builder of the overview template's panels."""

    def __init__(self, overview: Overview, place: str, now: datetime) -> None:
        self.overview = overview
        self.place = place
        self.now = now
        self.links = OverviewLinks(place)
        self.month = Period(overview.year.months[-1:])
        self.heads = [
            _("本月受理"),
            str(STATE_NAMES["running"]),
            str(STATE_NAMES["late"]),
            _("按时办结率"),
            _("解决率"),
        ]

    def _describe_longest_delay(self, units: Sequence[LateUnit]) -> str:
        since = to_last_second(min((unit.since for unit in units), default=None))
        if since is None:
            return ""
        days = (to_local_date(self.now) - to_local_date(since)).days
        return ngettext("最长 %(n)s 天", "最长 %(n)s 天", days) % {"n": days} if days else _("不到 1 天")

    def _build_matter_count_for_state(self, state: str, group: str = TOTAL, label: str = "") -> LinkedFigure:
        count = self.overview.counts[state, group]
        style = "late" if count and state == "late" else ""
        return LinkedFigure(label or STATE_NAMES[state], count, self.links.build_state_url(state, group), style=style)

    def _build_completion_and_solved_rates(self, group: str) -> list[LinkedFigure]:
        completion = self.overview.get_completion_rate(group)
        solved = self.overview.get_solved_rate(group)
        due_url, judged_url = (
            self.links.build_figure_url(name, self.overview.period, group) for name in ("due", "judged")
        )
        return [
            LinkedFigure(
                self.heads[3], completion.n, due_url, format_rate(completion), style="" if completion.enough else "soft"
            ),
            LinkedFigure(
                self.heads[4],
                solved.n,
                judged_url,
                format_rate(solved),
                style="" if solved.enough else "soft",
                meter=render_meter(solved.percent) if solved.enough else "",
            ),
        ]

    def build_headline_figures(self) -> list[LinkedFigure]:
        """Return the five headline figures at the top of the overview."""
        overview = self.overview
        month_note = (
            _("本月 %(n)s") % {"n": overview.list_monthly_counts("opened")[-1]} if overview.period != self.month else ""
        )
        opened_url = self.links.build_figure_url("opened", overview.period)
        completion, solved = self._build_completion_and_solved_rates(TOTAL)

        return [
            LinkedFigure(_("受理事项"), overview.sum_period("opened"), opened_url, note=month_note),
            self._build_matter_count_for_state("running")._replace(
                note=_("本周到期 %(n)s") % {"n": overview.counts["week", TOTAL]}
            ),
            self._build_matter_count_for_state("late")._replace(note=self._describe_longest_delay(overview.late_units)),
            completion._replace(note=_("单位报告 %(good)s/%(n)s") % vars(overview.get_completion_rate())),
            solved._replace(note=_("居民确认 %(good)s/%(n)s") % vars(overview.get_solved_rate())),
        ]

    def build_trend_chart(self) -> dict[str, Any]:
        """Return the twelve-month trend chart with its data as table headings and rows."""
        months = self.overview.year.months
        series = [self.overview.list_monthly_counts(name) for name in TREND]
        labels = [dateformat.format(month.first, pgettext("month of a chart", "n月")) for month in months]
        headings = [pgettext("overview", "受理"), _("单位办结"), _("居民确认解决")]
        rows = []
        for month, *counts in zip(months, *series, strict=True):
            links = [self.links.build_figure_url(name, Period((month,))) for name in TREND]
            rows.append((dateformat.format(month.first, _("Y年n月")), [*map(LinkedFigure, headings, counts, links)]))

        description = _("每月受理、办结、解决的数量；数字见下方数据表")
        chart = render_trend_chart(description, labels, bars=series[0], dashed=series[1], solid=series[2])
        return {"chart": chart, "heads": headings, "rows": rows}

    def build_group_row(self, group: str, name: Text, href: str = "") -> GroupRow:
        """Return the table row of one community or category, or of the total."""
        opened = self.overview.list_monthly_counts("opened", group)
        numbers = [
            LinkedFigure(self.heads[0], opened[-1], self.links.build_figure_url("opened", self.month, group)),
            self._build_matter_count_for_state("running", group, self.heads[1]),
            self._build_matter_count_for_state("late", group, self.heads[2]),
            *self._build_completion_and_solved_rates(group),
        ]
        sparkline = render_sparkline(name, opened, says=", ".join(map(str, opened)))
        return GroupRow(name, href, sparkline, numbers)

    def build_overdue_unit_rows(self) -> list[LinkedFigure]:
        """Return the responsible organisations with the most overdue matters; the rest share the last line."""
        units = self.overview.late_units
        named_units = units if len(units) <= NAMED_UNITS + 1 else units[:NAMED_UNITS]
        unit_groups = [(choose_localized_name(unit.name, unit.name_en), [unit]) for unit in named_units]
        if other_units := units[len(named_units) :]:
            unit_groups.append(
                (ngettext("其他 %(n)s 家", "其他 %(n)s 家", len(other_units)) % {"n": len(other_units)}, other_units)
            )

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
        pile_url = reverse("voice:pile") + (f"?{urlencode({'place': self.place})}" if self.place else "")
        has_meetings = self.overview.counts["meeting", TOTAL] or get_feature_switches().is_on_within(
            "meetings", self.place
        )
        states = [state for state in PENDING if has_meetings or state != "meeting"]
        if is_community_alone():
            states.remove("watched")

        return [
            LinkedFigure(WAITING, self.overview.counts["waiting", TOTAL], pile_url),
            *map(self._build_matter_count_for_state, states),
        ]

    def build_channel_counts(self) -> list[LinkedFigure]:
        """Return this month's number of residents' reports (voices) for each intake channel."""
        rows_url = reverse("reports:month_rows", args=[self.month.months[0].text, "heard"])
        names = dict(Channel.choices)
        channel_counts = self.overview.count_channels()
        return [
            LinkedFigure(
                names.get(code, code),
                count,
                f"{rows_url}?{urlencode({'place': self.place, 'key': code})}",
                meter=render_meter(100 * count // channel_counts[0][1], "meter--wide"),
            )
            for code, count in channel_counts
        ]


def list_overview_export_rows(
    overview: Overview, group_heading: Text, groups: Sequence[tuple[str, Text]]
) -> Iterator[list[object]]:
    """Yield the overview's table as spreadsheet rows, each rate with the two counts behind it."""
    period = f"{overview.period.first_day}–{overview.period.last_day}"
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
        completion_cells, solved_cells = (
            (rate.n, rate.good, format_rate(rate) if rate.enough else "") for rate in (completion, solved)
        )
        counts = overview.sum_period("opened", group), overview.counts["running", group], overview.counts["late", group]
        yield [
            str(name),
            period,
            *counts,
            *completion_cells,
            *solved_cells,
            solved.silent,
            *overview.list_monthly_counts("opened", group),
        ]
