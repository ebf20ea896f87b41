"""Detection of a sheet's heading rows and of each column's name."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence

from django.utils.translation import gettext as _

from mulin.project.spreadsheet.field import head_key, without_hint
from mulin.project.spreadsheet.form_rows import describes_columns
from mulin.project.spreadsheet.grid import Grid, letters
from mulin.project.spreadsheet.table import BadTable, Line
from mulin.project.spreadsheet.whose import HIDDEN, names_another

LOOKED_AT = 30  # rows in which the heads are looked for
LONGEST_HEAD = 100  # with its advice in brackets
_DATA = re.compile(r"\d{7}|\d{4}[-/.年]\d|\d+-\d+")  # a telephone, a date, a door: no head has them
_UNIT = re.compile(r"[(（]?(?:单位[:：])?([万千亿]?元(?:/[年月])?|万?(?:亩|平方米)|㎡|m[2²]|公顷|[股册本%])[)）]?")


def hits(line: Line, known: Collection[str]) -> int:
    """Count the distinct known column headings in a row."""
    words = (cell.text for cell in line.cells if 0 < len(without_hint(cell.text)) < LONGEST_HEAD)
    return len({key for text in words if (key := head_key(text)) in known})


def filled(line: Line) -> list[int]:
    """List the indexes of a row's non-empty cells."""
    return [index for index, cell in enumerate(line.cells) if cell.text]


def find(grid: Grid, known: Collection[str]) -> tuple[int, int]:
    """Return the indexes in `grid.lines` of the first heading row and of the first row below the headings.

    They are where known names of columns stand, else in the first row that looks like heads.

    Raises
    ------
    BadTable
        The list begins with its first entry.
    """
    start = grid.lines[:LOOKED_AT]
    found = [hits(line, known) for line in start]
    enough = max(2, max(found) / 2)
    best = next((index for index, number in enumerate(found) if number >= enough), -1)
    if best < 0:
        widest = max(len(filled(line)) for line in start)
        # A list of one column is narrower than its rows where these have commas in them.
        wide = (2 * len(filled(line)) > widest or _is_single_head(line, known) for line in start)
        best = next(index for index, fits in enumerate(wide) if fits)
        if not found[best] and not _is_words(start[best]):
            raise BadTable(
                _("第 %(line)s 行应该是列名，现在像是名单的内容。请在上面加一行列名，例如“姓名”“门牌”“电话”。")
                % {"line": start[best].number}
            )
    top, below = best, best + 1
    while top and _is_group(start[top - 1], start[top]):
        top -= 1
    while below < len(start) and _goes_on(grid, start[top:below], start[below], known):
        below += 1
    return top, below


def _is_single_head(line: Line, known: Collection[str]) -> bool:
    return len(line.cells) == 1 and line.cells[0].text in known and line.number == 1


def _is_words(line: Line) -> bool:
    """Return whether a row holds only words, with no numbers, dates or other data values."""
    return not any(cell.number or cell.date or _DATA.search(cell.text) for cell in line.cells)


def _is_group(above: Line, line: Line) -> bool:
    """Return whether the row above also holds headings: group names, or headings spanning both rows."""
    said = "".join(cell.text for cell in above.cells)
    return above.number == line.number - 1 and len(filled(above)) > 1 and _is_words(above) and "：" not in said


def _goes_on(grid: Grid, heads: Sequence[Line], line: Line, known: Collection[str]) -> bool:
    """Return whether the headings continue in the next row, by a merged cell, units or names below a group."""
    last = heads[-1].number
    if line.number != last + 1 or not _is_words(line) or describes_columns(line):
        return False
    if any(heads[0].number <= area.top <= last < area.bottom for area in grid.merged):
        return True
    here, above = filled(line), {index for head in heads for index in filled(head)}
    if all(index in above and _UNIT.fullmatch(line.cells[index].text) for index in here):
        return True
    return 2 * hits(line, known) >= len(here) and any(index not in above for index in here)


def names(heads: Sequence[Line], used: Collection[int], hidden: Collection[int]) -> list[str]:
    """Return each column's name in the file's own words; `used` are the columns that hold data.

    The lowest heading counts. Columns with equal names also get their group's name, or else their letter.
    A column also gets its group's name if that marks it as somebody else's: 电话（紧急联系人）. A hidden
    column's name says that it is hidden.
    """
    width = max([len(line.cells) for line in heads] + [column + 1 for column in used])
    rows = [
        [" ".join(without_hint(cell.text).split()) for cell in line.cells] + [""] * (width - len(line.cells))
        for line in heads
    ]
    own = [_own_name([row[column] for row in rows if row[column]]) for column in range(width)]
    own = [name + HIDDEN if name and column in hidden else name for column, name in enumerate(own)]
    groups = _groups(rows) if len(rows) > 1 else [""] * width
    found = []
    for column, name in enumerate(own):
        letter = _("%(letter)s 列") % {"letter": letters(column)}
        alike = [other for other in range(width) if name and own[other] == name and other in used]
        if column not in used:
            found.append("" if alike else name)
        elif len(alike) > 1:
            told = groups[column] and [groups[other] for other in alike].count(groups[column]) == 1
            found.append(f"{name}（{groups[column] if told else letter}）")
        elif names_another(groups[column]) and groups[column] != name:
            found.append(f"{name}（{groups[column]}）")
        else:
            found.append(name or letter)
    return found


def _own_name(texts: Sequence[str]) -> str:
    """Return a column's lowest heading; if that is only a unit, append it to the heading above."""
    if len(texts) > 1 and (unit := _UNIT.fullmatch(texts[-1])):
        return f"{texts[-2]}（{unit[1]}）"
    return texts[-1] if texts else ""


def _groups(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return the group heading above each column, continuing it across the blank cells of a merge."""
    found, name = [], ""
    for above, own in zip(rows[0], rows[-1], strict=True):
        name = above or name
        found.append(name if own else "")
    return found
