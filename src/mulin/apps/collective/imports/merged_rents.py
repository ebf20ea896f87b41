"""Joining the rows of a list of contracts that share one merged rent cell."""

from __future__ import annotations

from collections.abc import Sequence

from django.utils.translation import gettext as _

from mulin.core.imports.quantities import RowGroups
from mulin.core.imports.questions import ImportDraft, join_first_names
from mulin.core.spreadsheet import SheetRow

MAX_SPANS_SHOWN = 10


def join_rows_sharing_rent(draft: ImportDraft, groups: RowGroups) -> RowGroups:
    """Join each group of rows that is one contract for several assets; return the other groups."""
    kept_numbers = {line.number for line in draft.sheet.lines}
    contracts: RowGroups = []
    other_groups: RowGroups = []
    for group in groups:
        if all(line.number in kept_numbers for line in group) and _are_rows_one_contract(draft, group):
            contracts.append(group)
        else:
            other_groups.append(group)

    if contracts:
        _join_contract_rows(draft, contracts)
    return other_groups


def _are_rows_one_contract(draft: ImportDraft, group: Sequence[SheetRow]) -> bool:
    """Return whether rows differ only in their assets.

    A later row may leave a term empty, which then means the same as in the first row. That does not hold for "ended",
    the row's status: there an empty text means that the contract is still running, so all rows must agree.
    """
    first_line = group[0]
    assets_column = draft.mapped["assets"]
    term_codes = [code for code in draft.mapped if code != "assets"]
    for line in group:
        assets_cell = line.cells[assets_column]
        if not assets_cell.text or assets_cell.fault:
            return False
        if draft.get_row_text(line, "ended") != draft.get_row_text(first_line, "ended"):
            return False
        if any(draft.get_row_text(line, code) not in {"", draft.get_row_text(first_line, code)} for code in term_codes):
            return False

    return True


def _join_contract_rows(draft: ImportDraft, groups: Sequence[Sequence[SheetRow]]) -> None:
    joined_numbers = []
    for group in groups:
        first_line, *later_lines = group
        for code in ("assets", "asset_names"):
            draft.set_text(first_line.number, code, "\n".join(draft.get_row_text(line, code) for line in group))
        joined_numbers += [line.number for line in later_lines]
    draft.skip_rows(joined_numbers)

    spans = [f"{group[0].number}–{group[-1].number}" for group in groups]
    template = _("第 %(lines)s 行共用一个租金单元格，将合并为一份合同，包含这几行的资产。")
    draft.add_note(template % {"lines": join_first_names(spans, MAX_SPANS_SHOWN)})
