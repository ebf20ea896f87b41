"""Which imported columns get a total (合计): those that the file summed, or else the amounts that add up."""

from __future__ import annotations

import re

from mulin.apps.rounds.rules.column_types import MONEY, NUMBER_TYPES
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.formulas import is_running
from mulin.core.imports.steps.totals import read_figures
from mulin.core.spreadsheet import Sheet

_RATE_OR_BALANCE = re.compile("标准|单价|价格|基数|每|人均|户均|平均|率|元 ?[/／]|余额|结余|结存|累计")
_SUM = re.compile(r"SUM\(|SUBTOTAL\((?:9|109),")
_OTHER_SUMMARY = re.compile("AVERAGE|COUNT|MIN|MAX")


def find_written_total(sheet: Sheet, index: int) -> int | None:
    """Return the last figure that the file's total rows have under a column, in hundredths."""
    figures = read_figures(sheet.totals, index)
    return figures[max(figures)] if figures else None


def _was_summed(sheet: Sheet, index: int, *, is_balance: bool = False) -> bool:
    formulas = " ".join(line.cells[index].extras.formula for line in sheet.totals if index < len(line.cells))
    if _SUM.search(formulas):
        return True

    total = find_written_total(sheet, index)
    if total is None or _OTHER_SUMMARY.search(formulas):
        return False

    # A closing balance or a rate may be repeated there. The total of a computed balance is the closing one.
    figures = list(read_figures(sheet.lines, index).values())
    return is_balance or total == sum(figures) or [total] != figures[-1:]


def has_summed_columns(sheet: Sheet) -> bool:
    """Return whether the file says itself which columns add up."""
    return bool(sheet.totals) and any(_was_summed(sheet, index) for index in range(1, len(sheet.head)))


def needs_total(column: Column, sheet: Sheet, index: int) -> bool:
    """Return whether a new column, which has this index in the sheet, gets a total."""
    if column.kind not in NUMBER_TYPES:
        return False
    if has_summed_columns(sheet):
        return _was_summed(sheet, index, is_balance=is_running(column))
    return column.kind == MONEY and not is_running(column) and not _RATE_OR_BALANCE.search(column.label)
