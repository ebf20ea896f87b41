"""Lists that run sideways: their headings stand in a column, and each column to the right of it is an entry."""

from __future__ import annotations

from collections import defaultdict

from django.utils.translation import gettext as _

from mulin.core.spreadsheet.grid import MAX_COLUMNS, RawGrid, format_column_letters
from mulin.core.spreadsheet.table import BadTable, SheetCell, SheetRow
from mulin.engines.workbook import Area


def turn_grid(grid: RawGrid, label_column: int) -> RawGrid:
    """Return a sheet whose rows are the columns of another, under their numbers; its titles become row 0.

    Raises
    ------
    BadTable
        The column, counted from 1, holds no headings, or not all of the sheet would be read.
    """
    filled_counts = [sum(bool(cell.text) for cell in line.cells) for line in grid.lines]
    title_count = next((index for index, count in enumerate(filled_counts) if count > 1), len(grid.lines))
    lines = grid.lines[title_count:]
    if len(lines) > MAX_COLUMNS or grid.first_too_wide_row:
        raise BadTable(_("横排的表格不能超过 %(n)s 行、%(n)s 列。") % {"n": MAX_COLUMNS})

    cells_by_number: dict[int, dict[int, SheetCell]] = defaultdict(dict)
    for position, line in enumerate(lines):
        for number, cell in enumerate(line.cells, start=1):
            cells_by_number[number][position] = cell
    if not any(cell.text for cell in cells_by_number[label_column].values()):
        raise BadTable(_("%(letter)s 列没有内容，请另选一列。") % {"letter": format_column_letters(label_column - 1)})

    turned = RawGrid(hides_formulas=grid.hides_formulas)
    if titles := [cell.text for line in grid.lines[:title_count] for cell in line.cells if cell.text]:
        turned.lines.append(SheetRow(0, (SheetCell(" ".join(titles)),)))
    for number, cells in sorted(cells_by_number.items()):
        turned.add_row(number, cells, hidden=number - 1 in grid.hidden_columns)

    positions = {line.number: position for position, line in enumerate(lines)}
    turned.hidden_columns = {positions[number] for number in grid.hidden if number in positions}
    turned.merged = [
        Area(area.left + 1, positions[area.top], area.right + 1, positions.get(area.bottom, positions[area.top]))
        for area in grid.merged
        if area.top in positions
    ]
    return turned


def describe_turning(label_column: int) -> str:
    """Return the notice that says how the rows of a turned sheet are numbered."""
    notice = _(
        "已按横排读取：%(head)s 列是表头，其右每列是一条记录。下文的“第 %(line)s 行”即 %(letter)s 列，依此类推。"
    )
    letters = {"head": format_column_letters(label_column - 1), "letter": format_column_letters(label_column)}
    return notice % {**letters, "line": label_column + 1}
