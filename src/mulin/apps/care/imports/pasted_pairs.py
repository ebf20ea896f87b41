"""Reading a typed or pasted list of pairs as the sheet that their import takes."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _

from mulin.apps.care.imports.pairs import FIELDS
from mulin.core.refusals import require
from mulin.core.spreadsheet.fields import guess_column_mapping
from mulin.core.spreadsheet.table import Sheet, SheetCell, SheetRow

MAX_LINES = 200
_DEFAULT_HEADINGS = ("帮扶人", "帮扶对象", "结对日期")
_ROW_NUMBER = re.compile(r"^\s*\d{1,3}[.、,，\s] *")
_LINK_BEFORE_NAME = re.compile(r" *[-—－–→:：]+ *(?=[^\W\d]{2})")  # and not the dash of a door or a date
_BLANK_IN_DATE = re.compile(r"(?<=\d) +(?=[年月日])|(?<=\d[年月]) +(?=\d)|(?<=\d [年月]) +(?=\d)")
_BLANK_BEFORE_YEAR = re.compile(r"(?<=[^\s,，、])\s+(?=\d{4}[-./年])")
_MAX_TITLE_LINES = 3


def _split_cells(line: str) -> tuple[str, ...]:
    """Split a line at its strongest separator, so that a door can stand beside a name."""
    if "\t" in line:
        return tuple(cell.strip() for cell in line.split("\t"))

    line = _LINK_BEFORE_NAME.sub("，", _BLANK_IN_DATE.sub("", line))
    if not re.search("[,，、]", line):
        return tuple(line.split())
    return tuple(cell.strip() for cell in re.split("[,，、]", _BLANK_BEFORE_YEAR.sub("，", line)))


def _count_title_lines(lines: list[tuple[int, str]]) -> int:
    """Count the lines of one cell each that stand above the headings."""
    for index, (_number, line) in enumerate(lines[: _MAX_TITLE_LINES + 1]):
        cells = tuple(filter(None, _split_cells(line)))
        if len(cells) > 1:
            return index if guess_column_mapping(FIELDS, cells) else 0
    return 0


def parse_pasted_pairs(text: str) -> Sheet:
    """Return a list as a sheet. Without headings in its first line, it gives helper, resident and perhaps a date."""
    lines = [(number, line) for number, line in enumerate(text.splitlines(), 1) if line.strip()]
    del lines[: _count_title_lines(lines)]
    head = _split_cells(lines[0][1]) if lines else ()
    if mapped := guess_column_mapping(FIELDS, head):
        require({"helper", "name"} <= mapped.keys(), _("第一行的列名须包含“帮扶人”和“帮扶对象”。"))
        del lines[0]
    else:
        head = _DEFAULT_HEADINGS
        lines = [(number, _ROW_NUMBER.sub("", line)) for number, line in lines]
    require(0 < len(lines) <= MAX_LINES, _("每次可登记 1 至 %(most)s 对，更多的请用“导入结对”。") % {"most": MAX_LINES})

    rows = []
    for number, line in lines:
        cells = _split_cells(line)
        message = _("第 %(line)s 行的内容多于 %(count)s 列。请用逗号分隔各列，或连同列名一起粘贴。")
        require(not any(cells[len(head) :]), message % {"line": number, "count": len(head)})

        padded_cells = (cells + ("",) * len(head))[: len(head)]
        rows.append(SheetRow(number, tuple(SheetCell(cell) for cell in padded_cells)))
    return Sheet(head=head, lines=tuple(rows))
