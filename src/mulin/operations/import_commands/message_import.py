"""The `mulin import messages` command: external reports become voices, parsed as in the browser.

Every message is imported only once, so an interrupted run can simply be restarted. Invalid rows are
skipped and written to a file of rejects.
"""

from __future__ import annotations

import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from pathlib import Path

from mulin.core.exports.spreadsheets import build_csv
from mulin.core.gate import Viewer
from mulin.core.imports import history, rejected_rows, remembered_choices
from mulin.core.imports.lists import check_draft, import_draft
from mulin.core.imports.models import Import
from mulin.core.imports.plan import FIRST_ROWS, ImportPlan
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.value_descriptions import build_parsed_preview
from mulin.core.places.models import Place
from mulin.core.spreadsheet import ALL_BYTES, BadTable, Sheet
from mulin.operations.import_commands import console

BATCH = 200
MAX_ROWS = 1_000_000


@dataclass
class MessageImportResult:
    """The result of a message import; `notes` holds notes about the file."""

    read: int = 0
    new: int = 0
    known: int = 0
    # Each rejected row's line number, its reasons, and its cells by heading.
    rejected: list[tuple[int, str, Mapping[str, str]]] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    source: Import | None = None
    choices: dict[str, str] = field(default_factory=dict)  # what the rejects take along


def import_messages_file(
    path: Path,
    *,
    place: Place,
    by: Viewer,
    now: datetime,
    chosen: Mapping[str, str],
    dry: bool,
    limit: int = 0,
    sheet: str = "",
    answers: Sequence[str] = (),
    afresh: bool = False,
    other_sheets: bool = False,
) -> MessageImportResult:
    """Import a file of messages as voices, one transaction per batch.

    `place` is where rows belong that name none. `chosen` holds the `--map` options, as a heading by field code.
    `answers` are the values of `--answer`, of which some may be for `other_sheets`. With `afresh`, the columns and
    answers of the last import with the same headings are not reused.

    Raises
    ------
    BadTable
        The file as a whole cannot be read, or a question about it is open.
    """
    if not path.is_file():
        raise BadTable(f"文件不存在：{path}")

    data = path.read_bytes()
    original_table = console.read_list(data, place, afresh=afresh, sheet=sheet, most_rows=MAX_ROWS, longest=ALL_BYTES)
    if limit:
        original_table = original_table.slice_rows(0, limit)

    # The draft is the table once its columns are mapped and the import's questions about it are answered.
    kind = IMPORT_TYPES["voices"]
    draft = console.prepare_answered_draft(
        kind,
        original_table,
        by=by,
        community=place,
        columns=chosen,
        answers=answers,
        afresh=afresh,
        other_sheets=other_sheets,
    )
    outcome = MessageImportResult(
        choices=rejected_rows.collect_choices_for_rejects_file(draft) if draft.answers else {}
    )
    plan = check_draft(kind, draft, now, None if dry else FIRST_ROWS)
    preview = build_parsed_preview(kind.code, draft, plan)
    # Totals of the first rows alone would mislead.
    outcome.notes += console.describe_parsed_values(preview if dry else replace(preview, figures=[]))
    if dry:
        _add_batch_result(outcome, plan, draft.sheet)
        return outcome

    import_record = history.create_import_record(kind=kind.code, name=path.name, data=data, by=by, now=now, sheet=sheet)
    remembered_choices.remember_choices(draft, import_record)
    # Marked done at once, so that the batches of an interrupted run can be undone too.
    history.mark_import_done(import_record)
    outcome.source = import_record

    for start in range(0, len(draft.sheet.lines), BATCH):
        batch = draft.sheet.slice_rows(start, start + BATCH)
        plan = import_draft(kind, draft, batch, now=now, leave_out=True, source=import_record)
        _add_batch_result(outcome, plan, batch)
        _print_progress(outcome)
    return outcome


def _add_batch_result(outcome: MessageImportResult, plan: ImportPlan, batch: Sheet) -> None:
    """Add a batch's counts to the result, and its invalid rows to the rejects."""
    outcome.read += plan.rows
    outcome.new += plan.new
    outcome.known += plan.same

    reasons_by_line = rejected_rows.group_reasons_by_line(batch, plan.problems, ())
    for line in batch.lines:
        if line.number in reasons_by_line:
            cells = dict(zip(batch.head, (cell.text for cell in line.cells), strict=False))
            outcome.rejected.append((line.number, "；".join(reasons_by_line[line.number]), cells))


def _print_progress(outcome: MessageImportResult) -> None:
    if sys.stderr.isatty():
        rejected_count = len(outcome.rejected)
        sys.stderr.write(
            f"\r已读取 {outcome.read} 条，新增 {outcome.new}，已有 {outcome.known}，退回 {rejected_count} "
        )
        sys.stderr.flush()


def write_rejects_file(path: Path, outcome: MessageImportResult) -> None:
    """Write the rejected rows with their reasons to a CSV file that can be corrected and imported again."""
    headings = list(dict.fromkeys(heading for _line, _why, cells in outcome.rejected for heading in cells))
    rows = [
        [line, reason, *(cells.get(heading, "") for heading in headings)] for line, reason, cells in outcome.rejected
    ]
    choices_rows = [[rejected_rows.format_import_choices_line(outcome.choices)]] if outcome.choices else []
    path.write_bytes(build_csv([*choices_rows, ["行号", "退回的原因", *headings], *rows]))
