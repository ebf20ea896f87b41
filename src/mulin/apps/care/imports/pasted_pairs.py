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


def _split_cells(line: str) -> tuple[str, ...]:
    """Split a line at its strongest separator, so that a door can stand beside a name."""
    for separator in ("\t", "[,，、]"):
        if re.search(separator, line):
            return tuple(cell.strip() for cell in re.split(separator, line))
    return tuple(line.split())


def parse_pasted_pairs(text: str) -> Sheet:
    """Return a list as a sheet. Without headings in its first line, it gives helper, resident and perhaps a date."""
    lines = [(number, line) for number, line in enumerate(text.splitlines(), 1) if line.strip()]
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
