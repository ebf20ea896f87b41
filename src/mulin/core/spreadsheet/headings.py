"""Detection of a sheet's heading rows and of each column's name."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence

from django.utils.translation import gettext as _

from mulin.core.spreadsheet.column_owners import HIDDEN_SUFFIX, heading_may_mean_other_person
from mulin.core.spreadsheet.form_rows import is_column_legend_row
from mulin.core.spreadsheet.grid import RawGrid, format_column_letters
from mulin.core.spreadsheet.table import NoHeadings, SheetRow
from mulin.core.spreadsheet.vocabulary import normalize_heading, strip_heading_hint

HEADING_SEARCH_ROWS = 30  # rows in which the heads are looked for
LONGEST_HEAD = 100  # with its advice in brackets
_DATA_VALUE = re.compile(r"\d{7}|\d{4}[-/.年]\d|\d+-\d++(?!周?岁)")  # a telephone, a date, a door, but no age group
# 元, （万元）, 单位：亩; the group is the unit alone
_UNIT = re.compile(r"[(（]?(?:单位[:：])?([万千亿]?元(?:/[年月])?|万?(?:亩|平方米)|㎡|m[2²]|公顷|[股册本%])[)）]?")


def count_known_headings(line: SheetRow, known: Collection[str]) -> int:
    """Count the distinct known column headings in a row."""
    texts = (cell.text for cell in line.cells if 0 < len(strip_heading_hint(cell.text)) < LONGEST_HEAD)
    keys = {normalize_heading(text) for text in texts}
    return sum(key in known for key in keys)


def list_filled_columns(line: SheetRow) -> list[int]:
    """List the indexes of a row's non-empty cells."""
    return [index for index, cell in enumerate(line.cells) if cell.text]


def find_heading_rows(grid: RawGrid, known: Collection[str], heading_line: int = 0) -> tuple[int, int]:
    """Return the indexes in `grid.lines` of the first heading row and of the first row below the headings.

    They are where known names of columns stand, else in the first row that looks like heads.

    Raises
    ------
    NoHeadings
        The list has no heading row, but starts straight with its data.
    """
    first_lines = grid.lines[:HEADING_SEARCH_ROWS]
    known_counts = [count_known_headings(line, known) for line in first_lines]
    # The first row with at least two known headings, and at least half as many as the best row has.
    required_count = max(2, max(known_counts) / 2)
    heading_index = next((index for index, count in enumerate(known_counts) if count >= required_count), None)

    if heading_line:
        heading_index = next((index for index, line in enumerate(first_lines) if line.number >= heading_line), None)
    if heading_index is None:
        heading_index = _find_first_wide_row(first_lines, known)
        if not known_counts[heading_index] and not _could_be_heading_row(first_lines[heading_index]):
            raise NoHeadings(
                _("第 %(line)s 行应为列名，但疑似名单数据。请在上方添加一行列名，例如“姓名”“门牌”“电话”。")
                % {"line": first_lines[heading_index].number}
            )

    top = heading_index
    below = heading_index + 1
    while top and not heading_line and _is_upper_heading_row(first_lines[top - 1], first_lines[top]):
        top -= 1

    while below < len(first_lines) and _is_lower_heading_row(grid, first_lines[top:below], first_lines[below], known):
        below += 1

    return top, below


def _find_first_wide_row(lines: Sequence[SheetRow], known: Collection[str]) -> int:
    """Return the index of the first row that is more than half as wide as the widest, or is a lone known heading.

    In a CSV file of one column, an entry with unquoted commas is split into several cells. The heading in the first
    line then has one cell and would be passed over as too narrow, so it is accepted separately.
    """
    widths = [len(list_filled_columns(line)) for line in lines]
    greatest_width = max(widths)
    return next(
        index
        for index, line in enumerate(lines)
        if 2 * widths[index] > greatest_width or _is_single_column_heading(line, known)
    )


def _is_single_column_heading(line: SheetRow, known: Collection[str]) -> bool:
    return len(line.cells) == 1 and line.cells[0].text in known and line.number == 1


def _could_be_heading_row(line: SheetRow) -> bool:
    """Return whether a row holds only words, with no numbers, dates or other data values."""
    return not any(cell.number or cell.date or _DATA_VALUE.search(cell.text) for cell in line.cells)


def _is_upper_heading_row(line_above: SheetRow, line: SheetRow) -> bool:
    """Return whether the row above also holds headings: group names, or headings spanning both rows."""
    text_above = "".join(cell.text for cell in line_above.cells)
    has_label_with_colon = "：" in text_above  # a line such as "填报单位：…  日期：…" belongs to the title
    return (
        line_above.number == line.number - 1
        and len(list_filled_columns(line_above)) > 1
        and _could_be_heading_row(line_above)
        and not has_label_with_colon
    )


def _is_lower_heading_row(
    grid: RawGrid, heading_lines: Sequence[SheetRow], line: SheetRow, known: Collection[str]
) -> bool:
    """Return whether the headings found so far continue in the next row, `line`."""
    last_heading_row = heading_lines[-1].number
    if line.number != last_heading_row + 1:
        return False

    # A heading is merged down into this row, as when 姓名 spans rows 2 and 3.
    heading_rows = range(heading_lines[0].number, last_heading_row + 1)
    is_merged_into = any(area.top in heading_rows and area.bottom >= line.number for area in grid.merged)
    if not _could_be_heading_row(line) or is_column_legend_row(line):
        # Figures are headings only within a group, as 1 to 12 under 月份.
        groups = find_merged_groups(grid, [heading_lines[-1], line])
        return is_merged_into and all(column in groups for column in list_filled_columns(line))
    if is_merged_into:
        return True

    # The row holds only units for the headings above it, as （万元） under 原值.
    filled_columns = list_filled_columns(line)
    columns_above = {index for heading_line in heading_lines for index in list_filled_columns(heading_line)}
    if all(index in columns_above and _UNIT.fullmatch(line.cells[index].text) for index in filled_columns):
        return True

    # The row names the columns of a group, as 姓名 | 电话 under 户主. A group's name stands only over its first column,
    # so the others have nothing above them.
    is_mostly_known = 2 * count_known_headings(line, known) >= len(filled_columns)
    names_further_column = any(index not in columns_above for index in filled_columns)
    return is_mostly_known and names_further_column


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
    unit_match = _UNIT.fullmatch(lowest_text)
    if unit_match and len(texts) > 1:
        text_above = texts[-2]
        return f"{text_above}（{unit_match[1]}）"
    return lowest_text


def _list_group_headings(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return the group heading above each column, continuing it across the blank cells of a merge."""
    group_headings = []
    name = ""
    for top_heading, own_heading in zip(rows[0], rows[-1], strict=True):
        name = top_heading or name
        group_headings.append(name if own_heading else "")
    return group_headings
