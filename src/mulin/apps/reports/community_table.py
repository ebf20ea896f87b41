"""The table 各社区: communities by practice for a period, in the order of the places."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from itertools import groupby
from typing import NamedTuple
from urllib.parse import urlencode

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.reports.rules.map_drawing import shorten_community_name
from mulin.core.places.models import Place
from mulin.core.places.queries import is_community_alone
from mulin.core.practices.state import get_feature_switches
from mulin.core.publications.community_figures import CommunityFigure, FigureCounts, FigureGroup, list_figures
from mulin.core.publications.results import ResultScope
from mulin.core.worklog.periods import Period
from mulin.rounding import divide_half_up

SWITCHED_OFF = "—"
_TENTH_OF_HOUR = 6  # minutes


class FigureCell(NamedTuple):
    """A cell of the table. `n` is None where the practice is off or the figure cannot be known."""

    figure: CommunityFigure
    n: int | None
    is_off: bool = False
    href: str = ""

    @property
    def value(self) -> int | Decimal | str:
        """The number in its column's unit, or what stands in its place."""
        if self.n is None:
            return SWITCHED_OFF if self.is_off else pgettext("figure", "不详")
        return to_shown_number(self.figure, self.n)

    @property
    def text(self) -> str:
        """The value, with its thousands set apart."""
        value = self.value
        return value if isinstance(value, str) else f"{value:,}"


class TableRow(NamedTuple):
    """A community's row, or that of the whole sub-district."""

    name: str
    href: str
    cells: list[FigureCell]


class ColumnGroup(NamedTuple):
    """A heading, and the figures under it."""

    label: str
    figures: list[CommunityFigure]


@dataclass(frozen=True)
class CommunityTable:
    """The table's columns and rows; it has a `total` only if it covers the whole sub-district."""

    figures: Sequence[CommunityFigure]
    rows: Sequence[TableRow]
    total: TableRow | None

    @property
    def groups(self) -> list[ColumnGroup]:
        """The columns under their headings."""
        grouped_figures = groupby(self.figures, key=lambda figure: figure.group)
        return [ColumnGroup(str(group.label), list(figures)) for group, figures in grouped_figures]

    @property
    def all_rows(self) -> list[TableRow]:
        """The communities' rows, and then the total."""
        return [*self.rows, self.total] if self.total else [*self.rows]

    def list_notes(self) -> Iterator[str]:
        """Yield a sentence on each thing in this table that is not a plain number or sum."""
        cells = [cell for row in self.rows for cell in row.cells]
        if any(cell.is_off for cell in cells):
            yield _("“—”为未启用该功能。")
        if any(cell.n is None and not cell.is_off for cell in cells):
            yield _("“不详”为当时尚未建立居民档案，人数无法得知。")

        differences = self._compare_total_with_rows()
        if any(difference > 0 for difference in differences):
            yield _("全街道的数字另含街道本级等未列出的记录。")
        if any(difference < 0 for difference in differences):
            yield _("同一件下发，全街道只计一次。")

    def _compare_total_with_rows(self) -> list[int]:
        """Return by how much each column's total exceeds the sum of its rows."""
        if self.total is None:
            return []
        sums = [sum(row.cells[index].n or 0 for row in self.rows) for index in range(len(self.figures))]
        return [(cell.n or 0) - row_sum for cell, row_sum in zip(self.total.cells, sums, strict=True)]


def to_shown_number(figure: CommunityFigure, count: int) -> int | Decimal:
    """Return a count in its column's unit: minutes as hours to a tenth, which never make some minutes 0."""
    if not figure.in_minutes or not count:
        return count
    return Decimal(max(1, divide_half_up(count, _TENTH_OF_HOUR))) / 10


class _RowBuilder:
    """The counts of a period, from which the rows are read."""

    def __init__(self, scope: ResultScope, period: Period, places: Sequence[Place]) -> None:
        self.scope = scope
        self.switches = get_feature_switches()
        self.figures = [figure for figure in list_figures() if any(self._is_on(figure, place) for place in places)]
        self.counts: Mapping[str, FigureCounts] = {figure.name: figure.count(scope) for figure in self.figures}

        self._period_query = period.query
        self._overview_url = reverse("reports:community")
        self._rows_urls = {
            figure.name: reverse("reports:communities_rows", args=[figure.name]) for figure in self.figures
        }

    def _is_on(self, figure: CommunityFigure, place: Place) -> bool:
        if figure.group == FigureGroup.OFFICE:
            return not is_community_alone()
        return not figure.practice or self.switches.is_on(figure.practice, place.path)

    def _build_cell(self, figure: CommunityFigure, count: int | None, query: str) -> FigureCell:
        return FigureCell(figure, count, href=f"{self._rows_urls[figure.name]}?{query}" if count else "")

    def has_figures(self, place: Place) -> bool:
        return any(counts.by_community[place.path] for counts in self.counts.values())

    def build_row(self, place: Place) -> TableRow:
        query = urlencode({"place": place.path, **self._period_query})
        cells = [
            self._build_cell(figure, self.counts[figure.name].find_count(place.path), query)
            if self._is_on(figure, place)
            else FigureCell(figure, None, is_off=True)
            for figure in self.figures
        ]
        return TableRow(shorten_community_name(place.title), f"{self._overview_url}?{query}", cells)

    def build_total(self) -> TableRow:
        query = urlencode({"place": self.scope.path, **self._period_query})
        cells = [self._build_cell(figure, self.counts[figure.name].find_total(), query) for figure in self.figures]
        return TableRow(pgettext("overview", "全街道"), "", cells)


def build_community_table(
    scope: ResultScope, period: Period, places: Sequence[Place], *, with_total: bool = False
) -> CommunityTable:
    """Count the table of some communities in the scope; a merged one is left out once it has nothing to show."""
    standing_places = [place for place in places if place.ended_on is None or place.ended_on > period.first]
    builder = _RowBuilder(scope, period, standing_places or places)

    shown_places = [place for place in places if place in standing_places or builder.has_figures(place)]
    rows = [builder.build_row(place) for place in shown_places or places]
    return CommunityTable(builder.figures, rows, builder.build_total() if with_total else None)


def list_table_export_rows(table: CommunityTable, period_name: str) -> Iterator[list[object]]:
    """Yield the table as a spreadsheet's headings and rows."""
    yield ["社区 / 村", "统计期间", *(f"{figure.label}（{figure.unit}）" for figure in table.figures)]
    for row in table.all_rows:
        yield [row.name, period_name, *(cell.value for cell in row.cells)]
