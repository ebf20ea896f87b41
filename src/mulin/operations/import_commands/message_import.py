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

from mulin.apps.voice.imports.columns import VOICES
from mulin.core.exports.spreadsheets import build_csv
from mulin.core.gate import Viewer
from mulin.core.imports import history, rejected_rows, remembered_choices
from mulin.core.imports.lists import import_list, prepare_import_draft
from mulin.core.imports.models import Import
from mulin.core.imports.plan import FIRST_ROWS, ImportPlan
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.value_descriptions import build_parsed_preview
from mulin.core.places.models import Place
from mulin.core.spreadsheet import ALL_BYTES, BadTable, Sheet, read_spreadsheet
from mulin.core.spreadsheet.fields import find_ambiguous_fields
from mulin.operations.import_commands import console

BATCH = 200
MAX_ROWS = 1_000_000


@dataclass
class MessageImportResult:
    """The result of a message import; `told` holds notes about the file and `unread` its ignored columns."""

    read: int = 0
    new: int = 0
    known: int = 0
    rejected: list[tuple[int, str, Mapping[str, str]]] = field(default_factory=list)
    unread: list[str] = field(default_factory=list)
    told: list[str] = field(default_factory=list)
    source: Import | None = None
    choices: dict[str, str] = field(default_factory=dict)  # what the rejects take along


def resolve_message_columns(
    head: tuple[str, ...], chosen: Mapping[str, str], last: remembered_choices.RememberedChoices | None = None
) -> dict[str, int]:
    """Map fields to columns: as chosen now or `last` time, or else guessed from the headings.

    Raises
    ------
    BadTable
        A chosen column is not there, or no column holds words, or several may.
    """
    known = {one.code for one in VOICES}
    there = "、".join(filter(None, head))
    names = [name.strip().lower() for name in head]
    found = (last or remembered_choices.RememberedChoices()).choose_columns(VOICES, head)
    for what, name in chosen.items():
        if what not in known:
            raise BadTable(f"字段“{what}”不存在，可选：{'、'.join(sorted(known))}")
        if not name:
            raise BadTable(f"请写上是哪一列：--map {what}=列名。文件中的列：{there}")
        if name.strip().lower() not in names:
            raise BadTable(f"未找到“{name}”列。文件中的列：{there}")
        column = names.index(name.strip().lower())
        found = {code: index for code, index in found.items() if index != column or code in chosen} | {what: column}
    for what, columns in find_ambiguous_fields(VOICES, head).items():
        if what not in found:
            raise BadTable(f"有几列都可能是“{what}”：{'、'.join(columns)}。请用 --map '{what}={columns[0]}' 指明。")
    if "words" not in found and "title" in found:
        found["words"] = found.pop("title")
    if "words" not in found:
        raise BadTable(f"无法识别反映内容所在的列。请用 --map words=列名 指明。文件中的列：{there}")
    return found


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

    `place` is where rows belong that name none. `answers` are the values of `--answer`, of which some may be for
    `other_sheets`.

    Raises
    ------
    BadTable
        The file as a whole cannot be read, or a question about it is open.
    """
    if not path.is_file():
        raise BadTable(f"文件不存在：{path}")
    data = path.read_bytes()
    found = read_spreadsheet(data, sheet=sheet, most_rows=MAX_ROWS, most_bytes=ALL_BYTES, longest=ALL_BYTES)
    found = found.slice_rows(0, limit) if limit else found
    found = (
        rejected_rows.strip_error_column_and_example_rows(found)
        if rejected_rows.CHOICES_PREFIX in found.title
        else found
    )
    kind = IMPORT_TYPES["voices"]
    last = remembered_choices.load_remembered_choices(kind.code, found.head, by)
    given = console.parse_answer_options(answers)
    last = (remembered_choices.RememberedChoices(last.headings) if afresh else last).with_returned_columns(found)
    mapped = resolve_message_columns(found.head, chosen, last)
    sys.stdout.writelines(f"{line}\n" for line in console.describe_remembered_columns(last, found.head))
    draft = prepare_import_draft(kind, found, mapped, by=by, community=place, given=given, remembered=last.answers)
    console.validate_given_answers(draft, given, other_sheets=other_sheets)
    sys.stdout.writelines(f"{line}\n" for line in console.describe_import_questions(draft))
    console.require_all_answered(draft)
    choices = last.with_latest_choices(found.head, mapped, draft)
    carried = rejected_rows.collect_choices_for_rejects_file(found.head, draft) if draft.answers else {}
    found = draft.sheet
    mapped = draft.mapped
    outcome = MessageImportResult(
        unread=draft.unread_columns, told=[*found.told, *kind.remarks(found, mapped)], choices=carried
    )
    first = found if dry else found.slice_rows(0, FIRST_ROWS)
    plan = kind.make(by=by, now=now, community=place).check(first, mapped)
    readings = build_parsed_preview(kind.code, draft, plan)
    outcome.told += console.describe_parsed_values(readings if dry else replace(readings, figures=[]))
    if dry:
        _add_batch_result(outcome, plan, found)
        return outcome
    source = history.create_import_record(
        kind=kind.code, name=path.name, data=data, by=by, now=now, sheet=sheet, memory=choices
    )
    history.mark_import_done(
        source
    )  # each batch is complete: what a run that was broken off brought in can be undone too
    outcome.source = source
    for start in range(0, len(found.lines), BATCH):
        part = found.slice_rows(start, start + BATCH)
        plan = import_list(
            kind, part, mapped, by=by, now=now, community=place, leave_out=True, source=source, whole=found
        )
        _add_batch_result(outcome, plan, part)
        _print_progress(outcome)
    return outcome


def _add_batch_result(outcome: MessageImportResult, plan: ImportPlan, part: Sheet) -> None:
    """Add a batch's counts to the result, and its invalid rows to the rejects."""
    outcome.read += plan.rows
    outcome.new += plan.new
    outcome.known += plan.same
    why: dict[int, list[str]] = {}
    for one in plan.problems:
        why.setdefault(one.line, []).append(f"{one.column}：{one.what}" if one.column else one.what)
    for line in part.lines:
        if line.number in why:
            cells = dict(zip(part.head, (cell.text for cell in line.cells), strict=False))
            outcome.rejected.append((line.number, "；".join(why[line.number]), cells))


def _print_progress(outcome: MessageImportResult) -> None:
    if sys.stderr.isatty():
        back = len(outcome.rejected)
        sys.stderr.write(f"\r已读取 {outcome.read} 条，新增 {outcome.new}，已有 {outcome.known}，退回 {back} ")
        sys.stderr.flush()


def write_rejects_file(path: Path, outcome: MessageImportResult) -> None:
    """Write the rejected rows with their reasons to a CSV file that can be corrected and imported again."""
    names = list(dict.fromkeys(name for _line, _why, cells in outcome.rejected for name in cells))
    rows = [[line, why, *(cells.get(name, "") for name in names)] for line, why, cells in outcome.rejected]
    above = [[rejected_rows.format_import_choices_line(outcome.choices)]] if outcome.choices else []
    path.write_bytes(build_csv([*above, ["行号", "退回的原因", *names], *rows]))
