"""Deciding whether a Word document's table is a list or a count table, or part of a form for one person."""

from __future__ import annotations

import re
from collections.abc import Iterable
from itertools import pairwise

from mulin.engines.workbook.hints import remove_spaces_nfkc
from mulin.engines.workbook.layout import Document, Layout
from mulin.engines.workbook.word_sheets import WordSheet

_LIST_TITLE = re.compile("名单|名册|汇总|统计|一览|明细|台账|清[单册]")
_NAME = re.compile("(?:户主|申请人|本人)?姓名|申请人")
_DETAIL = re.compile(r"姓名|性别|民族|出生.*|身份证.*|.*住址|.*(?:时间|地点|主题|编号)")
_ANSWER_HEADING = re.compile(".*(?:内容|情况|信息|填写|记录|意见|说明)|备注")


def asks_for_one_name(document: Document, sheets: Iterable[WordSheet]) -> bool:
    """Return whether a document has a blank for the name of one person, in its text or beside a label in a table."""
    if any(_NAME.fullmatch(blank.heading) and not (blank.in_table or blank.reserved) for blank in document.blanks):
        return True

    for row in (row for sheet in sheets for row in sheet.table.rows):
        texts = [remove_spaces_nfkc(cell.passage.text).rstrip(":") for cell in row.cells if not cell.continues]
        if any(_NAME.fullmatch(label) and not answer for label, answer in pairwise(texts)):
            return True
    return False


def is_table_of_rows(layout: Layout, sheet: WordSheet, *, has_own_name: bool) -> bool:
    """Return whether a table that was read as `layout` is one of like rows, and not part of one person's form."""
    is_titled_list = _LIST_TITLE.search(layout.title) is not None
    is_numbered = any(column.serial for column in layout.columns)
    row_numbers = [*layout.free_rows, *layout.example_rows, *(row.number for row in layout.rows)]
    if not row_numbers or not 0 <= layout.head_rows[0] - sheet.table_top <= 2:
        return False

    if layout.kind == "counts":
        return not has_own_name and _holds_figures(layout)

    has_single_blank_row = layout.kind == "blank" and len(row_numbers) == 1
    if has_single_blank_row:
        is_whole_table = row_numbers[0] + len(layout.total_rows) == sheet.table_top + len(sheet.table.rows) - 1
        return is_whole_table and (is_numbered or is_titled_list)

    if layout.kind == "blank":
        return not has_own_name
    return not has_own_name and (is_numbered or is_titled_list or _has_like_rows(layout, sheet))


def _holds_figures(layout: Layout) -> bool:
    figure_headings = [column.heading for column in layout.columns if column.number not in layout.label_columns]
    labels = [row.heads[-1] for row in layout.rows if row.heads]
    asks_for_details = sum(bool(_DETAIL.fullmatch(label)) for label in labels) > 1
    has_like_rows = all(column.heads for column in layout.columns[1:])
    return has_like_rows and not asks_for_details and not all(map(_ANSWER_HEADING.fullmatch, figure_headings))


def _has_like_rows(layout: Layout, sheet: WordSheet) -> bool:
    """Return whether every entry has a cell under each of three or more headings, and none of them is a label."""
    rows = [
        sheet.table.rows[row.number - sheet.table_top]
        for row in layout.rows
        if row.number - sheet.table_top < len(sheet.table.rows)
    ]
    texts = (str(value) for row in layout.rows for value in row.values.values())
    has_labels = any(_DETAIL.fullmatch("".join(text.split())) for text in texts if len(text) < 10)
    return len(layout.columns) > 2 and not has_labels and all(len(row.cells) == len(layout.columns) for row in rows)
