"""Writing a fill's planned values into the form's file, which the engine verifies by reading it back."""

from __future__ import annotations

import io
import zipfile
from dataclasses import dataclass, replace
from pathlib import PurePosixPath
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.form_loading import REFUSALS, OpenForm
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.rules.setup import SERIAL
from mulin.core.refusals import Refusal
from mulin.engines.workbook import (
    BadWorkbookError,
    CellRefusedError,
    Filled,
    ReadBackError,
    fill_document,
    fill_sheet,
)

TYPES = {
    ".xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
    ".docx": "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
    ".zip": "application/zip",
}


@dataclass(frozen=True)
class Download:
    """A file to download: its name, content type and bytes."""

    name: str
    content_type: str
    data: bytes


def write_filled_file(opened: OpenForm, plan: FillPlan) -> Filled:
    """Return the filled file; raise `Refusal` if it cannot be written or does not read back correctly."""
    try:
        return _fill_workbook_or_document(opened, plan)
    except ReadBackError as error:
        raise Refusal(_("填好后重新读了一遍，内容对不上，所以不能下载。请用 Excel 或 WPS 另存一份再上传。")) from error
    except CellRefusedError as error:
        said = _("表格在 %(cell)s 处不能填写或加行。请先撤销工作表保护，再上传。")
        raise Refusal(said % {"cell": error.cell}) from error
    except BadWorkbookError as error:
        raise Refusal(str(REFUSALS[error.reason])) from error


def _fill_workbook_or_document(opened: OpenForm, plan: FillPlan) -> Filled:
    blanks: dict[str, Any] = {
        slot.blank.key: plan.blanks[slot.key]
        for slot in opened.slots
        if slot.blank and plan.blanks.get(slot.key) is not None
    }
    layout = opened.layout
    if layout is None:
        return fill_document(opened.data, blanks)
    numbers = {slot.key: slot.column.number for slot in opened.slots if slot.column}
    counted = {numbers[slot.key] for slot in opened.slots if slot.column and opened.setup.get(slot).source == SERIAL}
    layout = replace(layout, columns=tuple(replace(one, serial=one.number in counted) for one in layout.columns))
    rows: list[dict[int, Any]] = []
    cells: dict[tuple[int, int], Any] = {}
    for line in plan.lines:
        values = {numbers[key]: value for key, value in line.cells.items() if value is not None and key in numbers}
        if line.row:
            cells |= {(line.row, number): value for number, value in values.items()}
        else:
            rows.append(values)
    replacing = opened.setup.replace_rows and opened.came_filled
    parts = [line.part for line in plan.lines if layout.parts and not line.row]
    return fill_sheet(opened.data, layout, rows=rows, parts=parts, cells=cells, blanks=blanks, replace=replacing)


def build_file_download(opened: OpenForm, filled: Filled, file_name: str) -> Download:
    """Wrap a filled file as a download; several copies of a protected form go into one ZIP archive."""
    ending = ".xlsx" if opened.form.sheet else ".docx"
    stem = PurePosixPath(file_name).stem or "form"
    if len(filled.files) == 1:
        return Download(stem + ending, TYPES[ending], filled.files[0])
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w") as archive:
        for number, data in enumerate(filled.files, 1):
            archive.writestr(f"{stem}-{number}{ending}", data)
    return Download(f"{stem}.zip", TYPES[".zip"], out.getvalue())
