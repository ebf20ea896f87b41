"""Writing a fill's planned values into the form's file, which the engine verifies by reading it back."""

from __future__ import annotations

import io
import re
import zipfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from pathlib import PurePosixPath
from typing import Any, cast

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.form_loading import REFUSALS, OpenForm
from mulin.apps.sheets.queries.other_sheets import PlannedSheet
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.queries.stale_figures import list_stale_figures
from mulin.apps.sheets.rules.setup import SERIAL
from mulin.apps.sheets.rules.value_formats import WrittenValue
from mulin.core.refusals import Refusal, require
from mulin.core.spreadsheet.libreoffice import convert_office_file
from mulin.engines.workbook import (
    BadWorkbookError,
    CellRefusedError,
    Filled,
    Layout,
    ListUpdate,
    ReadBackError,
    Workbook,
    fill_document,
    fill_sheet,
)

TYPES = {
    ".xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
    ".docx": "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
    ".xls": "application/vnd.ms-excel",
    ".doc": "application/msword",
    ".zip": "application/zip",
}
MOST_CONVERTED = 3
OLD_LAST_ROW = 65_536
_UNSAFE_IN_NAMES = re.compile(r'[\\/:*?"<>|]')


@dataclass(frozen=True)
class Download:
    """A file to download: its name, content type and bytes."""

    name: str
    content_type: str
    data: bytes


def write_filled_file(opened: OpenForm, plan: FillPlan, others: Sequence[PlannedSheet] = ()) -> Filled:
    """Return the filled file, with its further sheets; raise `Refusal` if it cannot be written or read back."""
    try:
        filled = _fill_sheet(opened, plan, opened.data) if opened.layout else _fill_copies(opened, plan)
        for sheet in others:
            if not sheet.plan.refusal:
                # Rows that do not fit a protected sheet go into further copies, which stay files of their own.
                main_file, *copies = _fill_sheet(sheet.opened, sheet.plan, filled.files[0]).files
                filled = replace(filled, files=[main_file, *filled.files[1:], *copies])
    except ReadBackError as error:
        raise Refusal(_("填写后的文件校验未通过，无法下载。请用 Excel 或 WPS 另存后重新上传。")) from error
    except CellRefusedError as error:
        message = _("表格的 %(cell)s 处无法填写或增加行，请撤销工作表保护后重新上传。")
        if error.reason == "picture":
            message = _("%(cell)s 所在行含有图片，名单变动后图片会错位。请先删除图片，或手工删除行。")
        raise Refusal(message % {"cell": error.cell}) from error
    except BadWorkbookError as error:
        raise Refusal(str(REFUSALS[error.reason])) from error

    return filled


def _map_values_to_blanks(opened: OpenForm, values: Mapping[str, WrittenValue]) -> dict[str, Any]:
    return {
        slot.blank.key: values[slot.key] for slot in opened.slots if slot.blank and values.get(slot.key) is not None
    }


def _fill_copies(opened: OpenForm, plan: FillPlan) -> Filled:
    copies = [fill_document(opened.data, _map_values_to_blanks(opened, planned_row.cells)) for planned_row in plan.rows]
    problems = [problem for copy in copies for problem in copy.problems]
    return Filled([copy.files[0] for copy in copies], problems, copies[0].uncomputed)


def _apply_setup_to_layout(opened: OpenForm) -> Layout:
    """Return the form's layout with the setup's serial number columns and date patterns."""
    layout = cast("Layout", opened.layout)
    serial_columns = {slot.column_number for slot in opened.slots if opened.setup.get(slot).source == SERIAL}
    own_columns = {slot.column.number: slot.column for slot in opened.slots if slot.column}
    columns = tuple(
        replace(own_columns.get(column.number, column), serial=column.number in serial_columns)
        for column in layout.columns
    )
    return replace(layout, columns=columns)


def _list_removed_row_numbers(plan: FillPlan) -> frozenset[int]:
    """Return the rows to take out of a list that is being brought up to date.

    A row is `moved` if its resident now belongs in another section of the list. It is taken out like a removed one,
    and the plan has a new row for it.
    """
    removed_rows = [*plan.update.removed, *plan.update.moved] if plan.update else []
    return frozenset(match.row.number for match in removed_rows)


def _fill_sheet(opened: OpenForm, plan: FillPlan, data: bytes) -> Filled:
    """Write a plan into one sheet: add the new rows, and complete, correct or remove those that the file came with."""
    layout = _apply_setup_to_layout(opened)
    column_numbers = {slot.key: slot.column.number for slot in opened.slots if slot.column}

    def map_values_to_columns(planned_row: PlannedRow) -> dict[int, Any]:
        return {number: planned_row.cells[key] for key, number in column_numbers.items() if key in planned_row.cells}

    new_rows = [planned_row for planned_row in plan.rows if not planned_row.row_number]
    existing_rows = [planned_row for planned_row in plan.rows if planned_row.row_number]

    # Both are keyed by (row number, column number).
    values_for_empty_cells: dict[tuple[int, int], Any] = {}
    overwriting_values: dict[tuple[int, int], Any] = {}
    for planned_row in existing_rows:
        for column_number, value in map_values_to_columns(planned_row).items():
            values_for_empty_cells[planned_row.row_number, column_number] = value
        for key, value in planned_row.changed_cells.items():
            overwriting_values[planned_row.row_number, column_numbers[key]] = value

    answers = {figure.key: opened.answers.get(key) for key, figure in list_stale_figures(opened, plan).items()}
    figures = {key: Decimal(answer) for key, answer in answers.items() if answer}

    # A list may be divided into sections (`layout.parts`); `planned_row.part` says into which of them a new row goes.
    parts_of_new_rows = [planned_row.part for planned_row in new_rows] if layout.parts else []
    return fill_sheet(
        data,
        layout,
        rows=[map_values_to_columns(planned_row) for planned_row in new_rows],
        parts=parts_of_new_rows,
        cells=values_for_empty_cells,
        blanks=_map_values_to_blanks(opened, plan.blanks) | figures,
        replace=opened.setup.replace_rows and opened.came_filled,
        update=ListUpdate(
            removed=_list_removed_row_numbers(plan),
            changed=overwriting_values,
            title=opened.setup.title,
            below={index: new_row.below_row for index, new_row in enumerate(new_rows) if new_row.below_row},
            days=plan.update.days if plan.update else {},
        ),
    )


def build_file_download(
    opened: OpenForm, filled: Filled, file_name: str, *, labels: Sequence[str] = (), in_old_format: bool = False
) -> Download:
    """Wrap a filled file as a download. Several files go into one ZIP archive, each with its label if it has one."""
    files = filled.files
    extension = f".{opened.parsed.extension}"
    if in_old_format and opened.setup.old_format:
        files = _convert_to_old_format(opened, files)
        extension = f".{opened.setup.old_format}"

    stem = PurePosixPath(file_name).stem or "form"
    suffixes = [""] * len(files)
    if labels:
        suffixes = [f"-{_UNSAFE_IN_NAMES.sub(' ', label)}" for label in labels]

    if len(files) == 1:
        return Download(stem + suffixes[0] + extension, TYPES[extension], files[0])

    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for number, (content, suffix) in enumerate(zip(files, suffixes, strict=True), 1):
            archive.writestr(f"{stem}-{number}{suffix}{extension}", content)
    return Download(f"{stem}.zip", TYPES[".zip"], buffer.getvalue())


def _convert_to_old_format(opened: OpenForm, files: Sequence[bytes]) -> list[bytes]:
    """Convert files while the worker waits, and not in a job, as a filled file is never stored."""
    require(len(files) <= MOST_CONVERTED, _("份数过多，无法一次转为旧格式，请选择新格式下载。"))
    if opened.parsed.extension == "xlsx":
        last_row = max(sheet.extent.bottom for data in files for sheet in Workbook(data).sheets)
        require(last_row <= OLD_LAST_ROW, _("行数超出旧格式的上限，请选择新格式下载。"))
    return [convert_office_file(data, opened.parsed.extension, opened.setup.old_format) for data in files]
