"""A table's rows on paper, below the ticks that choose its parts."""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal
from urllib.parse import parse_qsl

from django.http import HttpResponse

from mulin.apps.rounds.desk.paper_layout import PARTS, PaperColumn, PaperLayout
from mulin.apps.rounds.desk.printing import PRINTED
from mulin.apps.rounds.desk.shown_rows import iter_named_people
from mulin.core.exports.disclosure import Disclosure, render_printout
from mulin.core.workbench import Cell


def _format_figure(figure: Decimal | None) -> str:
    return "" if figure is None else f"{figure:,f}"


def _get_printed_cell(column: PaperColumn, index: int) -> Cell:
    cell = column.cells[index]
    return Cell(_format_figure(cell.value)) if column.is_money and isinstance(cell.value, Decimal) else cell


def _iter_lines(layout: PaperLayout) -> Iterator[tuple[str, list[tuple[Cell, str]]]]:
    """Yield each row's mark, such as 已去世, and its cells with their alignment."""
    for index, shown_row in enumerate(layout.shown_rows):
        yield shown_row.departure, [(_get_printed_cell(column, index), column.alignment) for column in layout.columns]


def render_printed_list(layout: PaperLayout) -> HttpResponse:
    """Render the page that is printed."""
    table_query = layout.table_query
    query = table_query.request.GET.copy()
    query.pop(PARTS, None)

    span = layout.total_span
    context = {
        "table_query": table_query,
        "layout": layout,
        "community": "、".join(table_query.community_titles.values()),
        "other_parameters": parse_qsl(query.urlencode()),
        "lines": _iter_lines(layout),
        "totals": [_format_figure(layout.columns[position].total) for position in span],
        "span_after_totals": len(layout.columns) + layout.has_signature - span.stop,
        "groups": [(group, list(map(_format_figure, group.sums))) for group in layout.groups],
        "group_totals": [_format_figure(column.total) for column in layout.summed_columns],
    }
    disclosure = Disclosure(iter_named_people(layout.rows), "dealings", PRINTED)
    return render_printout(table_query.request, "rounds/printed_list.html", context, discloses=disclosure)
