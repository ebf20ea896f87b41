"""Rows that no wording marks as a subtotal or an example: arithmetic points at them, and the user leaves them out."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence
from dataclasses import replace
from decimal import Decimal

from django.utils.translation import gettext as _

from mulin.apps.rounds.rules.imported_cells import clean_row_label
from mulin.core.refusals import Refusal, require
from mulin.core.spreadsheet import Sheet, SheetRow
from mulin.core.spreadsheet.data_rows import join_first_rows

LONGEST_LINE_LIST = 200
_LINE_RANGE = re.compile(r"(\d{1,9})(?:-(\d{1,9}))?")
_FIGURE = re.compile(r"[¥￥]?(-?\d{1,10}(?:\.\d{1,20})?) ?[^\d万千亿%]{0,3}")  # too short for a telephone
_ROUNDING = Decimal("0.05")
_MOST_NAMED_ROWS = 20


def _describe_row(line: SheetRow) -> str:
    texts = [cell.text for cell in line.cells if cell.text]
    return _("第 %(line)s 行“%(text)s”") % {"line": line.number, "text": clean_row_label(" ".join(texts[:2]))}


def leave_out_lines(sheet: Sheet, typed_lines: str) -> Sheet:
    """Return a sheet without the lines that the user has typed, as in 3、8-10, or raise `Refusal`."""
    hint = _("“不导入的行”请填写 Excel 左侧的行号，如 3、8-10。")
    require(len(typed_lines) <= LONGEST_LINE_LIST, hint)

    numbers: set[int] = set()
    for part in re.findall(r"[^\s,、;]+", unicodedata.normalize("NFKC", typed_lines)):
        bounds = _LINE_RANGE.fullmatch(part)
        if bounds is None:
            raise Refusal(hint)
        span = range(int(bounds[1]), int(bounds[2] or bounds[1]) + 1)
        named_numbers = {line.number for line in sheet.lines if line.number in span}
        require(named_numbers, _("第 %(line)s 行不在要导入的内容中，请核对“不导入的行”。") % {"line": part})
        numbers |= named_numbers
    if not numbers:
        return sheet

    lines = tuple(line for line in sheet.lines if line.number not in numbers)
    require(lines, _("请至少保留一行。"))

    names = join_first_rows([_describe_row(line) for line in sheet.lines if line.number in numbers], _MOST_NAMED_ROWS)
    return replace(sheet, lines=lines, told=(*sheet.told, _("按您的选择不导入：%(lines)s。") % {"lines": names}))


def _list_figures(lines: Sequence[SheetRow], column: int) -> list[Decimal]:
    """Return a column's figures, that of a merged cell once."""
    figures = []
    counted_merges = set()
    for cell in (line.cells[column] for line in lines if column < len(line.cells)):
        figure = _FIGURE.fullmatch(cell.text.replace(",", ""))
        if figure and cell.group not in counted_merges:
            figures.append(Decimal(figure[1]))
        if cell.group:
            counted_merges.add(cell.group)
    return figures


def _compare_with_totals(sheet: Sheet, column: int) -> str:
    totals = _list_figures(sheet.totals, column)
    figures = _list_figures(sheet.lines, column) if totals else []
    if not figures:
        return ""

    # A row of totals may also hold the closing balance, or count the entries.
    column_sum = sum(figures, Decimal())
    is_sum = any(abs(total - column_sum) <= _ROUNDING for total in (*totals, sum(totals, Decimal())))
    is_balance = totals[-1] == figures[-1]
    if is_sum or is_balance or totals[-1] == len(sheet.lines):
        return ""

    notice = _("“%(column)s”各行相加为 %(sum)s，与原表的合计不符。如混有小计等行，请填入“不导入的行”。")
    return notice % {"column": clean_row_label(sheet.head[column]), "sum": column_sum}


def _point_at_total(line: SheetRow, others: Sequence[SheetRow]) -> str:
    """Return a notice if each of a row's figures is the sum of the others in its column."""
    summed_count = 0
    for column in range(1, len(line.cells)):  # the first may number the rows
        for figure in _list_figures([line], column):
            figures = _list_figures(others, column)
            if figure != sum(figures):
                return ""
            summed_count += sum(map(bool, figures))

    if summed_count < max(3, len(others)):  # 10, 10 and 20 is mere chance
        return ""
    return _("%(row)s等于其余各行之和。如为合计，请填入“不导入的行”。") % {"row": _describe_row(line)}


def check_sums(sheet: Sheet) -> Sheet:
    """Tell where a sheet's rows contradict its own totals, or where the first or last row may be one."""
    notices = [_compare_with_totals(sheet, column) for column in range(len(sheet.head))]
    if len(sheet.lines) > 2:
        notices.append(_point_at_total(sheet.lines[0], sheet.lines[1:]))
        notices.append(_point_at_total(sheet.lines[-1], sheet.lines[:-1]))
    return replace(sheet, told=(*sheet.told, *filter(None, notices)))
