"""Handling of quantities in cells merged across rows, which count once and are never given to each row."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable

from django.utils.translation import gettext as _

from mulin.core.imports.quantities import get_quantity_fields, list_quantity_columns
from mulin.core.imports.questions import ImportDraft
from mulin.core.spreadsheet import SheetRow

_MAX_QUOTED_LENGTH = 20


def find_merged_row_groups(lines: Iterable[SheetRow], column: int) -> list[list[SheetRow]]:
    """Return the groups of two or more rows that share a merged cell in a column."""
    groups: dict[int, list[SheetRow]] = defaultdict(list)
    for line in lines:
        if line.cells[column].group:
            groups[line.cells[column].group].append(line)
    return [group for group in groups.values() if len(group) > 1]


def resolve_quantities_in_merged_cells(draft: ImportDraft) -> None:
    """Reject the rows that share a merged quantity, unless its field joins them into one."""
    fields = get_quantity_fields(draft)
    for code, column, _measure in list_quantity_columns(draft):
        merged_groups = [
            group for group in find_merged_row_groups(draft.all_lines, column) if draft.get_row_text(group[0], code)
        ]
        # A field's `join_rows` hook joins, in the draft, each group that is really one record, and returns the rest.
        join_rows = fields[code].join_rows
        unjoined_groups = join_rows(draft, merged_groups) if join_rows else merged_groups

        for group in unjoined_groups:
            message = _("第 %(first)s 至 %(last)s 行共用合并单元格“%(text)s”，该数值为多行合计。请取消合并，逐行填写。")
            quoted_text = group[0].cells[column].text[:_MAX_QUOTED_LENGTH]
            details = {"first": group[0].number, "last": group[-1].number, "text": quoted_text}
            for line in group:
                draft.reject_row(line.number, code, message % details)
