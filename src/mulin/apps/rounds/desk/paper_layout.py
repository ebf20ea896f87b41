"""The one layout in which a table is handed in, on paper or as a workbook.

Everybody who signs a paper reads the other lines, so the roll's sensitive facts are never printed.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.desk.columns import OUTCOME, ROW_NUMBER
from mulin.apps.rounds.desk.counts import CountStrip, list_groups
from mulin.apps.rounds.desk.shown_rows import ShownRow
from mulin.apps.rounds.desk.table_query import CONTACT, HANDLER, TableQuery
from mulin.apps.rounds.desk.totals import describe_left_out
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.rules.column_types import MONEY, format_number
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.formulas import format_formula
from mulin.core.i18n.capital_amounts import format_capital_amount
from mulin.core.people.changes.fact_editing import PHONE
from mulin.core.workbench import Cell
from mulin.core.workbench import Column as ListColumn
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.list_request import ListRequest

PARTS = "parts"  # the parameter that names what is ticked: columns, and these three
_TITLE = "sheet_title"
_GROUPS = "sheet_groups"
_SIGNATURE = "sheet_signature"
_LONGEST_CENTRED = 6  # characters; a column with longer texts is read from the left
_LONGEST_CENTRED_CODE = 11  # for texts of one length, such as dates and telephones
_MOST_UPRIGHT_COLUMNS = 9


@dataclass(frozen=True)
class PaperColumn:
    """A column with its cells. `column` is None for one that the table has without asking, such as the name."""

    label: str
    cells: Sequence[Cell]
    column: Column | None = None
    is_numeric: bool = False
    total: Decimal | None = None

    @property
    def is_money(self) -> bool:
        """Whether the column holds amounts."""
        return self.column is not None and self.column.kind == MONEY

    @cached_property
    def alignment(self) -> str:
        """Where the cells' texts stand: "left", "center" or "right"."""
        if self.is_numeric:
            return "right"
        lengths = {len(str(cell.text)) for cell in self.cells} - {0}
        longest_centred = _LONGEST_CENTRED if len(lengths) > 1 else _LONGEST_CENTRED_CODE
        return "left" if max(lengths, default=0) > longest_centred else "center"


class PaperGroup(NamedTuple):
    """The rows with one value, and a sum for each of `PaperLayout.summed_columns`."""

    label: str
    row_count: int
    sums: list[Decimal]


def _drop_withheld_text(cell: Cell) -> Cell:
    """Leave out what an export leaves out, such as a declined answer."""
    return Cell() if cell.value == "" else cell


class PaperLayout:
    """Some rows of a table with the parts that are ticked, or else with all that the page shows."""

    def __init__(
        self, table_query: TableQuery, list_request: ListRequest, rows: QuerySet[Row], *, is_file: bool
    ) -> None:
        self.table_query = table_query
        self.list_request = list_request
        self.rows = rows
        self.is_file = is_file
        self.shown_rows: Sequence[ShownRow] = list_request.listing.prepare(list(rows))
        self._strip = CountStrip(table_query)
        self._totals = table_query.sum_rows(rows)

        self._offered_columns = list(filter(self._is_offered, list_request.columns))
        self.parts = table_query.request.GET.getlist(PARTS) or self._list_default_parts()
        self._list_columns = [column for column in self._offered_columns if column.name in self.parts]
        self.has_signature = _SIGNATURE in self.parts

    def _is_offered(self, list_column: ListColumn) -> bool:
        table_query = self.table_query
        if not list_column.exported or list_column.name == ROW_NUMBER:
            return False
        if self.is_file:
            return True

        facet = table_query.facets.get(list_column.name)
        fact = table_query.facts.get(facet.column.fact) if facet and facet.column else None
        is_sensitive = fact is not None and fact.sensitive and fact.logged_as != PHONE  # cells mask telephones
        return bool(list_column.name) and not is_sensitive and list_column.name not in table_query.ethnic_keys

    def _list_default_parts(self) -> list[str]:
        is_work = self.table_query.is_handed_out or not self.table_query.columns
        left_out = set() if self.is_file and is_work else {OUTCOME, HANDLER, CONTACT}
        names = [column.name for column in self._offered_columns if column.name not in left_out]
        return [_TITLE, *names, _GROUPS]

    def list_choices(self) -> list[tuple[str, Text, bool]]:
        """Return each part's name and label, and whether it is ticked."""
        labels: dict[str, Text] = {_TITLE: _("标题")}
        labels |= {column.name: column.label for column in self._offered_columns}
        if self._strip.key in labels:
            labels[_GROUPS] = self.groups_title
        labels[_SIGNATURE] = _("签名")
        return [(name, label, name in self.parts) for name, label in labels.items()]

    @property
    def title(self) -> str:
        """The table's title, or "" if the worker keeps it from those who sign."""
        return self.table_query.table.full_title if _TITLE in self.parts else ""

    @property
    def unit(self) -> str:
        """The line that says whose table this is."""
        return _("单位：%(name)s") % {"name": _("、").join(self.table_query.community_titles.values())}

    @property
    def money_unit(self) -> str:
        """The line that says in what amounts are given, if there are any."""
        return _("金额单位：元") if any(column.is_money for column in self.columns) else ""

    @cached_property
    def selection(self) -> str:
        """The line that says which rows these are, unless they are all. It names no column that is left out."""
        row_count = self.table_query.rows.count()
        if len(self.shown_rows) == row_count:
            return ""

        left_out = {str(facet.label) for key, facet in self.table_query.facets.items() if not self._has_column(key)}
        settings = [
            _("%(act)s：%(subject)s") % {"act": label, "subject": setting}
            for label, setting, _url in self.list_request.chips
            if str(label) not in left_out
        ]
        share = _("全表 %(total)s 行中的 %(n)s 行") % {"total": row_count, "n": len(self.shown_rows)}
        return _("筛选：%(filters)s") % {"filters": _("；").join([*settings, share])}

    def _has_column(self, name: str) -> bool:
        return any(list_column.name == name for list_column in self._list_columns)

    @cached_property
    def columns(self) -> list[PaperColumn]:
        """The ticked columns, after one that numbers the lines."""
        table_columns = {column.key: column for column in self.table_query.columns}
        lines = [self.list_request.build_cells(self._list_columns, shown_row) for shown_row in self.shown_rows]

        columns = [PaperColumn(_("序号"), [Cell(number) for number in range(1, len(lines) + 1)])]
        for position, list_column in enumerate(self._list_columns):
            column = table_columns.get(list_column.name)
            total = self._totals.get(list_column.name)
            columns.append(
                PaperColumn(
                    label=str(list_column.label),
                    cells=[_drop_withheld_text(cells[position]) for cells in lines],
                    column=column,
                    is_numeric=list_column.numeric,
                    total=Decimal(format_number(column, total.number)) if column and total else None,
                )
            )
        return columns

    @property
    def is_wide(self) -> bool:
        """Whether the page must lie on its side."""
        return len(self.columns) + self.has_signature > _MOST_UPRIGHT_COLUMNS

    @cached_property
    def summed_columns(self) -> list[PaperColumn]:
        """The columns that have a total."""
        return [column for column in self.columns if column.total is not None]

    @property
    def total_span(self) -> range:
        """The positions from the first column with a total to the last; the label stands before them."""
        positions = [position for position, column in enumerate(self.columns) if column.total is not None]
        return range(positions[0], positions[-1] + 1) if positions else range(len(self.columns), len(self.columns))

    @property
    def total_label(self) -> str:
        """The label of the last line, with the number of rows."""
        table = self.table_query.table
        if table.target == Table.Target.PEOPLE:
            return _("合计（%(n)s 人）") % {"n": len(self.shown_rows)}
        if table.visits_residents:
            return _("合计（%(n)s 户）") % {"n": len(self.shown_rows)}
        return _("合计（%(n)s 行）") % {"n": len(self.shown_rows)}

    @cached_property
    def signed_column(self) -> PaperColumn | None:
        """The amount that is signed for: the last one with a total, as 实发 follows 应发 and 扣款."""
        amounts = [column for column in self.summed_columns if column.is_money]
        return amounts[-1] if amounts and self.has_signature else None

    @property
    def capitals(self) -> str:
        """The total of `signed_column` in capitals, or ""."""
        column = self.signed_column
        return format_capital_amount(int((column.total or 0) * 100)) if column else ""

    def iter_notes(self) -> Iterator[str]:
        """Yield what a reader needs to check the totals: the formulas, what was left out, and who has gone."""
        for paper_column in self.columns:
            column = paper_column.column
            if column and column.formula:
                formula = format_formula(column, self.table_query.columns).removeprefix("=")
                yield f"{paper_column.label} = {formula}"
            if column and column.key in self._totals and (left_out := describe_left_out(self._totals[column.key])):
                yield _("%(act)s：%(subject)s") % {"act": paper_column.label, "subject": left_out}

        if departed_count := sum(bool(shown_row.departure) for shown_row in self.shown_rows):
            yield _("合计含已迁出、去世的 %(n)s 行") % {"n": departed_count}
        if missing := self.table_query.describe_missing():
            yield missing

    @property
    def note(self) -> str:
        """The notes as one line."""
        return _("；").join(self.iter_notes())

    @property
    def groups_title(self) -> str:
        """The heading of the groups."""
        return _("按%(column)s汇总") % {"column": self._strip.label}

    @property
    def groups_label(self) -> str:
        """The name of what the groups go by."""
        return str(self._strip.label)

    @cached_property
    def groups(self) -> list[PaperGroup]:
        """The groups of the column that the page counts by, if both are ticked."""
        if _GROUPS not in self.parts or not self._has_column(self._strip.key):
            return []

        columns = [paper_column.column for paper_column in self.summed_columns if paper_column.column]
        groups = []
        for count in list_groups(self.table_query, self.table_query.facets[self._strip.key], self.rows, columns):
            if count.number:
                sums = [Decimal(format_number(column, count.sums[column.key].number)) for column in columns]
                groups.append(PaperGroup(str(count.label), count.number, sums))
        return groups

    @property
    def signatures(self) -> list[str]:
        """The places for those who answer for the table."""
        return [_("制表：%(name)s") % {"name": self.table_query.viewer.name}, _("审核："), _("负责人：")]
