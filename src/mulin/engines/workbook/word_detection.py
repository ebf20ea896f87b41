"""Deciding whether a Word document's table is a list or a count table, or part of a form for one person."""

from __future__ import annotations

import re
from collections.abc import Iterable
from itertools import pairwise

from mulin.engines.workbook.hints import remove_spaces_nfkc
from mulin.engines.workbook.layout import Document, Layout
from mulin.engines.workbook.word_sheets import WordSheet

_LIST_TITLE = re.compile("名单|名册|汇总|统计|一览|明细|台账|清[单册]")
_NAME_LABEL = re.compile("(?:户主|申请人|本人)?姓名|申请人")
_DETAIL_LABEL = re.compile(r"姓名|性别|民族|出生.*|身份证.*|.*住址|.*(?:时间|地点|主题|编号)")
_ANSWER_HEADING = re.compile(".*(?:内容|情况|信息|填写|记录|意见|说明)|备注")
_MAX_ROWS_ABOVE_HEADINGS = 2
_MIN_LIST_COLUMNS = 3
_MAX_LABEL_LENGTH = 9  # characters


def asks_for_one_name(document: Document, sheets: Iterable[WordSheet]) -> bool:
    """Return whether a document has a blank for the name of one person, in its text or beside a label in a table."""
    text_blanks = (blank for blank in document.blanks if not blank.in_table and not blank.reserved)
    if any(_NAME_LABEL.fullmatch(blank.heading) for blank in text_blanks):
        return True

    for sheet in sheets:
        for row in sheet.table.rows:
            cells = [cell for cell in row.cells if not cell.continues]  # without the lower parts of merged cells
            texts = [remove_spaces_nfkc(cell.passage.text).rstrip(":") for cell in cells]
            if any(_NAME_LABEL.fullmatch(label) and not answer for label, answer in pairwise(texts)):
                return True
    return False


def _is_single_blank_row_a_list(layout: Layout, sheet: WordSheet, row_number: int) -> bool:
    """Return whether headings over one empty row are a list, and not labels over one person's answers.

    They are if nothing but totals follows that row in the table, and the table is marked as a list.
    """
    table_bottom = sheet.table_top + len(sheet.table.rows) - 1
    only_totals_follow = table_bottom - row_number == len(layout.total_rows)
    return only_totals_follow and _is_marked_as_list(layout)


def _is_marked_as_list(layout: Layout) -> bool:
    """Return whether a table has a column of serial numbers, or a title such as 名单 (list of names)."""
    return any(column.serial for column in layout.columns) or _LIST_TITLE.search(layout.title) is not None


def _has_headings_near_top(layout: Layout, sheet: WordSheet) -> bool:
    """Return whether the headings begin in one of the table's first three rows.

    The sheet's rows begin with the paragraphs above the table, so the table's first row is `sheet.table_top`.
    """
    first_head_row, _last_head_row = layout.head_rows
    rows_above_headings = first_head_row - sheet.table_top
    return 0 <= rows_above_headings <= _MAX_ROWS_ABOVE_HEADINGS


def is_table_of_rows(layout: Layout, sheet: WordSheet, *, has_own_name: bool) -> bool:
    """Return whether a table that was read as `layout` is one of like rows, and not part of one person's form.

    `has_own_name` says that the document asks for one person's name. A layout's kind is "counts" for a count table and
    "blank" for a list with no entries yet.
    """
    # Below the headings, a row is empty (`free_rows`), shows a sample entry (`example_rows`) or is filled in (`rows`).
    row_numbers = [*layout.free_rows, *layout.example_rows, *(row.number for row in layout.rows)]
    if not row_numbers or not _has_headings_near_top(layout, sheet):
        return False

    if layout.kind == "blank" and len(row_numbers) == 1:
        return _is_single_blank_row_a_list(layout, sheet, row_numbers[0])
    if has_own_name:
        return False
    if layout.kind == "counts":
        return _holds_figures(layout)
    return layout.kind == "blank" or _is_marked_as_list(layout) or _has_like_rows(layout, sheet)


def _holds_figures(layout: Layout) -> bool:
    """Return whether a table with labelled rows asks for figures, rather than one person's details or answers.

    A column's `heads` are its headings from the top, and `heading` is the lowest of them. A row's `heads` are its
    labels, outermost first.
    """
    figure_headings = [column.heading for column in layout.columns if column.number not in layout.label_columns]
    innermost_labels = [row.heads[-1] for row in layout.rows if row.heads]
    detail_labels = [label for label in innermost_labels if _DETAIL_LABEL.fullmatch(label)]
    asks_for_details = len(detail_labels) > 1  # one match may be chance: 出生人数 and 服务时间 are figures
    asks_only_for_answers = all(_ANSWER_HEADING.fullmatch(heading) for heading in figure_headings)

    # The first column holds the rows' labels and may have no heading.
    has_headings = all(column.heads for column in layout.columns[1:])
    return has_headings and not asks_for_details and not asks_only_for_answers


def _has_like_rows(layout: Layout, sheet: WordSheet) -> bool:
    """Return whether every entry has a cell under each of three or more headings, and none of them is a label."""
    if len(layout.columns) < _MIN_LIST_COLUMNS:
        return False

    texts = (str(value) for row in layout.rows for value in row.values.values())
    short_texts = (text for text in texts if len(text) <= _MAX_LABEL_LENGTH)
    if any(_DETAIL_LABEL.fullmatch("".join(text.split())) for text in short_texts):
        return False

    row_indexes = [row.number - sheet.table_top for row in layout.rows]
    table_rows = [sheet.table.rows[index] for index in row_indexes if index < len(sheet.table.rows)]
    return all(len(row.cells) == len(layout.columns) for row in table_rows)
