"""Handling of quantities in cells merged across rows, which count once and are never given to each row."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence

from django.utils.translation import gettext as _

from mulin.project.imports.quantities import list_quantity_columns
from mulin.project.imports.questions import ImportDraft
from mulin.project.spreadsheet import SheetRow

MAX_SPANS_SHOWN = 10


def find_merged_row_groups(lines: Iterable[SheetRow], column: int) -> list[list[SheetRow]]:
    """Return the groups of two or more rows that share a merged cell in a column."""
    groups: dict[int, list[SheetRow]] = defaultdict(list)
    for line in lines:
        if line.cells[column].group:
            groups[line.cells[column].group].append(line)
    return [group for group in groups.values() if len(group) > 1]


def resolve_quantities_in_merged_cells(draft: ImportDraft) -> None:
    """Join rows that share a merged rent cell into one contract; reject rows that share any other quantity."""
    kept, joined = {line.number for line in draft.sheet.lines}, list[list[SheetRow]]()
    for code, column, _measure in list_quantity_columns(draft):
        for group in find_merged_row_groups(draft.all_lines, column):
            if not draft.get_row_text(group[0], code):
                continue
            if code == "yearly" and all(line.number in kept for line in group) and _are_rows_one_contract(draft, group):
                joined.append(group)
                continue
            said = _(
                "第 %(first)s 至 %(last)s 行合用一格“%(text)s”，这是几行一共的数。请拆开合并的格子，每一行写自己的数。"
            )
            why = said % {"first": group[0].number, "last": group[-1].number, "text": group[0].cells[column].text[:20]}
            for line in group:
                draft.reject_row(line.number, code, why)
    if joined:
        _join_contract_rows(draft, joined)


def _are_rows_one_contract(draft: ImportDraft, group: Sequence[SheetRow]) -> bool:
    """Return whether rows differ only in their assets; later rows may leave the terms empty."""
    first, assets = group[0], draft.mapped["assets"]
    terms = [code for code in draft.mapped if code != "assets"]
    return all(
        line.cells[assets].text
        and not line.cells[assets].fault
        and draft.get_row_text(line, "ended") == draft.get_row_text(first, "ended")
        and all(draft.get_row_text(line, code) in {"", draft.get_row_text(first, code)} for code in terms)
        for line in group
    )


def _join_contract_rows(draft: ImportDraft, groups: Sequence[Sequence[SheetRow]]) -> None:
    for group in groups:
        for code in ("assets", "asset_names"):
            draft.set_text(group[0].number, code, "\n".join(draft.get_row_text(line, code) for line in group))
    draft.skip_rows(line.number for group in groups for line in group[1:])
    spans = [f"{group[0].number}–{group[-1].number}" for group in groups[:MAX_SPANS_SHOWN]]
    said = _("第 %(lines)s 行合用一格租金，算一份合同，租的是这几行的资产。")
    draft.add_note(said % {"lines": _("、").join(spans) + ("…" if groups[MAX_SPANS_SHOWN:] else "")})
