"""Reading a file with one questionnaire in each row.

The reader of lists is not used here: it would take the answers 1, 2, 3 for a row of column numbers.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence

from django.utils.translation import gettext as _

from mulin.core.refusals import require
from mulin.core.spreadsheet.data_rows import is_labelled_total
from mulin.core.spreadsheet.headings import HEADING_SEARCH_ROWS
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.spreadsheet.reading import WEB_ROWS, read_first_rows
from mulin.core.spreadsheet.table import SheetRow

_QUESTION_NUMBER = re.compile(r"(?:第|q|问?题)? ?(\d+(?:\.[1-9]\d?(?!\d))?)(?:\.0$)? ?题?")


def _split_heading(heading: str) -> tuple[str, str]:
    """Return a heading's question number, and its words without signs and bracketed remarks."""
    text = unicodedata.normalize("NFKC", heading).lower().strip("* \n")
    numbered = _QUESTION_NUMBER.match(text)
    words = re.sub(r"\(.*?\)|【.*?】|[\W_]", "", text[numbered.end() :] if numbered else text)
    return (numbered[1] if numbered else ""), words


def _find_field(heading: str, fields: dict[tuple[str, str], ImportField]) -> ImportField | None:
    """Find a column's field by its words; a number decides only alone, or between questions of equal words."""
    number, words = _split_heading(heading)
    if words:
        matches = [field for (_number, field_words), field in fields.items() if field_words == words]
    else:
        matches = [field for (field_number, _words), field in fields.items() if number and field_number == number]
    return matches[0] if len(matches) == 1 else fields.get((number, words))


def _find_headings(rows: Sequence[SheetRow], fields: Sequence[ImportField]) -> tuple[int, dict[int, ImportField]]:
    """Return the index of the heading row, and its fields by column."""
    by_heading = {_split_heading(str(head)): field for field in fields for head in (field.label, *field.heads)}
    for index, row in enumerate(rows[:HEADING_SEARCH_ROWS]):
        texts = {column: cell.text for column, cell in enumerate(row.cells) if cell.text}
        mapped = {column: field for column, text in texts.items() if (field := _find_field(text, by_heading))}
        # Bare numbers may just as well be the answers of a file without headings.
        if "序号" in texts.values() or any(not texts[column].replace(".", "").isdecimal() for column in mapped):
            return index, mapped
    return 0, {}


def _read_row(row: SheetRow, mapped: dict[int, ImportField], width: int) -> dict[str, str]:
    cells = {
        mapped[index].code: mapped[index].normalize_cell(cell)
        for index, cell in enumerate(row.cells)
        if index in mapped
    }
    faults = [cell.fault for cell in cells.values() if cell.fault]
    if any(cell.text for cell in row.cells[width:]):
        faults.append(_("内容多于列名。请补上列名；多选的答案请用顿号分隔。"))

    require(not faults, _("文件第 %(n)s 行：%(why)s") % {"n": row.number, "why": " ".join(faults)})
    return {code: " ".join(cell.text.split()) for code, cell in cells.items()}


def read_answer_file(content: bytes, fields: Sequence[ImportField]) -> tuple[list[dict[str, str]], list[str]]:
    """Return each questionnaire's texts by field code, and notices about what was not read."""
    rows = read_first_rows(content, sheet="", most_rows=WEB_ROWS).lines
    heading_index, mapped = _find_headings(rows, fields)
    require(mapped, _("未找到列名。请在第一行写上题目原文，或“第1题”“第2题”。"))
    require(len({field.code for field in mapped.values()}) == len(mapped), _("同一道题占了多列，请合并为一列。"))

    headings = {column: cell.text for column, cell in enumerate(rows[heading_index].cells) if cell.text}
    notices = []
    if unread := [heading for column, heading in headings.items() if column not in mapped]:
        notices.append(_("未读入的列：%(names)s。") % {"names": _("、").join(unread)})

    lines = []
    for row in rows[heading_index + 1 :]:
        texts = [cell.text for cell in row.cells if cell.text]
        if texts and (texts == list(headings.values()) or is_labelled_total(row)):
            notices.append(_("文件第 %(n)s 行是列名或合计，已跳过。") % {"n": row.number})
            continue

        line = _read_row(row, mapped, width=max(headings) + 1)
        if any(line.values()):
            lines.append(line)

    require(lines, _("文件内容为空。"))
    return lines, notices
