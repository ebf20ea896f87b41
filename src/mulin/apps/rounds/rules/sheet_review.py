"""Rows that no wording marks as a subtotal or an example: arithmetic points at them, and the user leaves them out."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from decimal import Decimal

from django.utils.translation import gettext as _

from mulin.apps.rounds.rules.imported_cells import clean_row_label
from mulin.core.imports.steps.totals import list_column_sums, read_figures
from mulin.core.spreadsheet import Sheet, SheetRow


def _describe_row(line: SheetRow) -> str:
    texts = [cell.text for cell in line.cells if cell.text]
    return _("第 %(line)s 行“%(text)s”") % {"line": line.number, "text": clean_row_label(" ".join(texts[:2]))}


def _compare_with_totals(sheet: Sheet, column: int) -> str:
    written_totals = read_figures(sheet.totals, column)
    figures = list(read_figures(sheet.lines, column).values()) if written_totals else []
    if not figures or figures[-1] == written_totals[max(written_totals)]:  # a closing balance
        return ""

    candidates = list_column_sums(sheet.lines, column, sheet.totals)
    totals = [total for total in sheet.totals if total.number in written_totals]
    if all(any(sums.matches_total(total, written_totals[total.number]) for sums in candidates) for total in totals):
        return ""

    notice = _("“%(column)s”各行相加为 %(sum)s，与原表的合计不符。如混有小计等行，请在“表头和数据行”中标出。")
    return notice % {"column": clean_row_label(sheet.head[column]), "sum": Decimal(sum(figures)) / 100}


def _point_at_total(line: SheetRow, others: Sequence[SheetRow]) -> str:
    """Return a notice if each of a row's figures is the sum of the others in its column."""
    summed_count = 0
    for column in range(1, len(line.cells)):  # the first may number the rows
        for figure in read_figures([line], column).values():
            figures = read_figures(others, column).values()
            if figure != sum(figures):
                return ""
            summed_count += sum(map(bool, figures))

    if summed_count < max(3, len(others)):  # 10, 10 and 20 is mere chance
        return ""
    return _("%(row)s等于其余各行之和。如为合计，请在“表头和数据行”中标出。") % {"row": _describe_row(line)}


def check_sums(sheet: Sheet) -> Sheet:
    """Tell where a sheet's rows contradict its own totals, or where the first or last row may be one."""
    notices = [_compare_with_totals(sheet, column) for column in range(len(sheet.head))]
    if len(sheet.lines) > 2:
        notices.append(_point_at_total(sheet.lines[0], sheet.lines[1:]))
        notices.append(_point_at_total(sheet.lines[-1], sheet.lines[:-1]))
    return replace(sheet, told=(*sheet.told, *filter(None, notices)))
