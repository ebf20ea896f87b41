"""Detection of a sheet's heading rows and of each column's name."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import takewhile

from django.utils.translation import gettext as _

from mulin.core.spreadsheet.column_owners import HIDDEN_SUFFIX, heading_may_mean_other_person
from mulin.core.spreadsheet.fields import get_known_headings
from mulin.core.spreadsheet.grid import RawGrid, format_column_letters
from mulin.core.spreadsheet.shape import TableShape
from mulin.core.spreadsheet.table import BadTable, NoHeadings, SheetRow
from mulin.core.spreadsheet.vocabulary import normalize_heading, strip_heading_hint
from mulin.engines.workbook import Area
from mulin.engines.workbook.headers import extend_header, find_heading_row
from mulin.engines.workbook.hints import remove_spaces_nfkc
from mulin.engines.workbook.row_kinds import UNIT, is_column_number_row, is_hint_row

HEADING_SEARCH_ROWS = 30  # rows in which the heads are looked for
LONGEST_HEAD = 100  # with its advice in brackets
_DATA_VALUE = re.compile(r"\d{7}|\d{4}[-/.年]\d|\d+-\d++(?!周?岁)")  # a telephone, a date, a door, but no age group


def count_known_headings(line: SheetRow, known: Collection[str]) -> int:
    """Count the distinct known column headings in a row."""
    texts = (cell.text for cell in line.cells if 0 < len(strip_heading_hint(cell.text)) < LONGEST_HEAD)
    keys = {normalize_heading(text) for text in texts}
    return sum(key in known for key in keys)


def list_filled_columns(line: SheetRow) -> list[int]:
    """List the indexes of a row's non-empty cells."""
    return [index for index, cell in enumerate(line.cells) if cell.text]


def iter_compact_texts(line: SheetRow) -> Iterator[str]:
    """Yield a row's texts as `row_kinds` expects them."""
    return (remove_spaces_nfkc(cell.text) for cell in line.cells if cell.text)


class _FirstRows:
    """The top of a sheet as the `TextGrid` in which headers are searched. Borders are not read."""

    def __init__(self, grid: RawGrid, lines: Sequence[SheetRow]) -> None:
        self._hidden = grid.hidden
        self._texts: dict[int, dict[Area, str]] = {}
        first_merges = [area for area in grid.merged if area.top <= lines[-1].number]
        texts_above: dict[Area, str] = {}
        for row, cells in lines:
            texts = {area: text for area, text in texts_above.items() if area.bottom >= row}
            merges = [area for area in first_merges if area.top <= row <= area.bottom]
            for column, cell in enumerate(cells):
                merge = next((area for area in merges if area.contains_cell(row, column)), None)
                if text := strip_heading_hint(cell.text)[:LONGEST_HEAD]:
                    texts.setdefault(merge or Area(row, column, row, column), text)
            self._texts[row] = texts_above = dict(sorted(texts.items(), key=lambda item: item[0].left))

    def list_texts(self, row: int) -> dict[Area, str]:
        return self._texts.get(row, {})

    def is_ruled(self, _row: int, _columns: Iterable[int]) -> bool:
        return False

    def is_hidden(self, row: int) -> bool:
        return row in self._hidden


def find_heading_rows(grid: RawGrid, known: Collection[str], shape: TableShape) -> tuple[int, int]:
    """Return the indexes in `grid.lines` of the first heading row and of the first row below the headings.

    Raises
    ------
    NoHeadings
        The list has no heading row, but starts straight with its data.
    """

    def is_known(heading: str) -> bool:
        return normalize_heading(heading) in known

    heading_line, last_line = shape.head_rows or (shape.label_column, shape.label_column)
    lines = [line for line in grid.lines if line.number >= heading_line][:HEADING_SEARCH_ROWS]
    if not lines:
        raise BadTable(_("第 %(line)s 行及以下没有内容，请核对列名所在行。") % {"line": heading_line})

    if last_line:
        start = grid.lines.index(lines[0])
        return start, start + max(1, sum(line.number <= last_line for line in lines))

    view = _FirstRows(grid, lines)
    if heading_line:
        row = lines[0].number
    else:
        # Without borders, only known headings tell a header from an entry that consists of words.
        known_rows = [line.number for line in lines if count_known_headings(line, known) >= 2]
        row = find_heading_row(view, known_rows, is_known) or min(known_rows or [_find_first_wide_row(lines, known)])

    top, bottom = extend_header(view, row, is_known, start=lines[0].number)
    heads = [line for line in lines if top <= line.number <= bottom]
    while heads[-1].number > row and not _names_columns(grid, heads):
        heads.pop()

    next_line = next((line for line in lines if line.number == heads[-1].number + 1), None)
    if next_line and all(map(UNIT.fullmatch, iter_compact_texts(next_line))):
        heads.append(next_line)

    # A row that the user has called something else ends the headings.
    heads = [heads[0], *takewhile(lambda line: line.number not in shape.roles, heads[1:])]
    start = grid.lines.index(heads[0])
    return start, start + len(heads)


def _find_first_wide_row(lines: Sequence[SheetRow], known: Collection[str]) -> int:
    """Return the number of the first row that is more than half as wide as the widest, unless it holds data."""
    # In a CSV file of one column, an entry with unquoted commas is wider than the heading.
    if lines[0].number == 1 and len(lines[0].cells) == 1 and lines[0].cells[0].text in known:
        return 1

    greatest_width = max(len(list_filled_columns(line)) for line in lines)
    line = next(line for line in lines if 2 * len(list_filled_columns(line)) > greatest_width)
    # A list that runs sideways must reach the preview, where the user says so.
    first_column = SheetRow(0, tuple(next((cell for cell in row.cells if cell.text), row.cells[0]) for row in lines))
    may_run_sideways = count_known_headings(first_column, known) > 1
    if _holds_data(line) and not count_known_headings(line, known) and not may_run_sideways:
        message = _("第 %(line)s 行应为列名，但疑似名单数据。请在上方添加一行列名，例如“姓名”“门牌”“电话”。")
        raise NoHeadings(message % {"line": line.number})
    return line.number


def _holds_data(line: SheetRow) -> bool:
    return any(cell.number or cell.date or _DATA_VALUE.search(cell.text) for cell in line.cells)


def _names_columns(grid: RawGrid, heads: Sequence[SheetRow]) -> bool:
    """Return whether a header's last row names columns. Figures do only within a group, as 1 to 12 under 月份."""
    texts = list(iter_compact_texts(heads[-1]))
    if _holds_data(heads[-1]) or is_column_number_row(texts) or is_hint_row(texts):
        return len(find_merged_groups(grid, heads[-2:])) == len(texts)
    return True


def find_merged_groups(grid: RawGrid, heads: Sequence[SheetRow]) -> dict[int, str]:
    """Return, by column, the nearest heading that is merged across it and others above its own."""
    groups: dict[int, str] = {}
    for line in heads[:-1]:
        for area in grid.merged:
            if area.top == line.number and area.left < area.right and area.left in list_filled_columns(line):
                columns = [column for column in list_filled_columns(heads[-1]) if area.left <= column <= area.right]
                groups |= dict.fromkeys(columns, " ".join(line.cells[area.left].text.split()))
    return groups


def build_column_names(heads: Sequence[SheetRow], used: Collection[int], hidden: Collection[int]) -> list[str]:
    """Return each column's name in the file's own words; `used` are the columns that hold data.

    The lowest heading counts. Columns with equal names also get their group's name, or else their letter.
    A column also gets its group's name if that marks it as somebody else's: 电话（紧急联系人）. A hidden
    column's name says that it is hidden.
    """
    width = max([len(line.cells) for line in heads] + [column + 1 for column in used])
    heading_rows = []
    for line in heads:
        texts = [" ".join(strip_heading_hint(cell.text).split()) for cell in line.cells]
        heading_rows.append(texts + [""] * (width - len(texts)))

    own_names = []
    for column in range(width):
        name = _pick_column_heading([row[column] for row in heading_rows if row[column]])
        if name and column in hidden:
            name += HIDDEN_SUFFIX
        own_names.append(name)

    groups = _list_group_headings(heading_rows) if len(heading_rows) > 1 else [""] * width
    return [_qualify_column_name(column, own_names, groups, used) for column in range(width)]


def _qualify_column_name(column: int, own_names: Sequence[str], groups: Sequence[str], used: Collection[int]) -> str:
    """Return a column's name, with its group or letter added where the name alone would mislead.

    A group is an upper heading that spans several columns. For example, two columns headed 电话 (phone), under the
    groups 户主 and 配偶, become 电话（户主） and 电话（配偶）. Without groups they get their letters: 电话（C 列）.
    """
    name = own_names[column]
    group = groups[column]
    # The columns that have data and this name. The column itself is among them if it has data.
    namesakes = [other for other, other_name in enumerate(own_names) if name and other_name == name and other in used]

    is_empty_column = column not in used
    if is_empty_column:
        return "" if namesakes else name  # if another 电话 column has data, this one gets no name

    if len(namesakes) > 1:
        return f"{name}（{_distinguish_column(column, namesakes, groups)}）"
    # Even the only 电话 gets its group's name if that is somebody else, such as 紧急联系人 (emergency contact).
    if heading_may_mean_other_person(group) and group != name:
        return f"{name}（{group}）"
    return name or _name_column_by_letter(column)


def _distinguish_column(column: int, namesakes: Sequence[int], groups: Sequence[str]) -> str:
    """Return a column's group if no other column of its name is in that group, or else its letter."""
    group = groups[column]
    namesake_groups = [groups[other] for other in namesakes]
    is_group_distinct = group and namesake_groups.count(group) == 1
    return group if is_group_distinct else _name_column_by_letter(column)


def _name_column_by_letter(column: int) -> str:
    return _("%(letter)s 列") % {"letter": format_column_letters(column)}


def _pick_column_heading(texts: Sequence[str]) -> str:
    """Return a column's lowest heading; if that is only a unit, append it to the heading above."""
    if not texts:
        return ""

    lowest_text = texts[-1]
    unit_match = UNIT.fullmatch(remove_spaces_nfkc(lowest_text))
    if unit_match and len(texts) > 1 and normalize_heading(lowest_text) not in get_known_headings():  # such as 幢
        return f"{texts[-2]}（{unit_match[1].replace('m2', '㎡')}）"
    return lowest_text


def _list_group_headings(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return the group heading above each column, continuing it across the blank cells of a merge."""
    group_headings = []
    name = ""
    for top_heading, own_heading in zip(rows[0], rows[-1], strict=True):
        name = top_heading or name
        group_headings.append(name if own_heading else "")
    return group_headings
