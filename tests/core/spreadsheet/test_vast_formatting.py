"""A small file with vast formatting is read and filled, or refused, in a process that has one gigabyte."""

from __future__ import annotations

import io
import os
import subprocess
import sys
import zipfile

import pytest

from mulin.apps.rounds.rules.sheet_layout import flatten_sheet
from mulin.core.spreadsheet import BadTable, read_spreadsheet
from mulin.engines.workbook import BadWorkbookError, fill_sheet, read_form
from mulin.engines.workbook.references import LAST_COLUMN, LAST_ROW, format_column_letters
from tests.engines.workbook.forms import draw_workbook, read_layout

CAPPED_RUN = f"""
import resource, django
resource.setrlimit(resource.RLIMIT_AS, (2**30, 2**30))
django.setup()
from {__name__} import check_all_files
check_all_files()
"""
# 注 is escaped, because one Chinese character would double the memory of a million rows.
FAR_NOTE = f'<row r="{LAST_ROW}"><c r="A{LAST_ROW}" t="inlineStr"><is><t>&#x6CE8;:</t></is></c></row>'


def build_form(rows: str, after_rows: str = "", *, frame: str = "#") -> bytes:
    """Return a list of one entry, followed by the XML of further rows. In a ruled one, style 1 has borders."""
    buffer = io.BytesIO()
    with (
        zipfile.ZipFile(io.BytesIO(draw_workbook(f"{frame}姓名|性别", f"{frame}贺敏|女"))) as plain,
        zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as package,
    ):
        ending = f"{rows}</sheetData>{after_rows}".encode()
        for name in plain.namelist():
            package.writestr(name, plain.read(name).replace(b"</sheetData>", ending))
    return buffer.getvalue()


def repeat_row(row: str, end: int = LAST_ROW) -> str:
    pieces = row.split("#")
    return "".join(str(number).join(pieces) for number in range(3, end))


def check_read_and_filled(form: bytes, notes: tuple[str, ...] = (), added_count: int = 1100) -> None:
    assert len(flatten_sheet(read_spreadsheet(form)).lines) == 1

    layout = read_layout(form)
    assert len(layout.free_rows) < 5100

    [filled] = fill_sheet(form, layout, rows=[{1: "高立群"}] * added_count).files
    sheet = read_spreadsheet(filled)
    assert [line.number for line in sheet.lines] == list(range(2, 3 + added_count))
    assert sheet.notes == notes


def check_all_files() -> None:
    check_read_and_filled(build_form(repeat_row('<row r="#" ht="20" customHeight="1"/>'), frame=""))

    ruled_rows = repeat_row('<row r="#"><c r="A#" s="1"/><c r="B#" s="1"/></row>')
    check_read_and_filled(build_form(ruled_rows + FAR_NOTE), notes=("注:",))

    cells = "".join(f'<c r="{format_column_letters(column)}#" s="1"/>' for column in range(1, LAST_COLUMN + 1))
    check_read_and_filled(build_form(repeat_row(f'<row r="#">{cells}</row>', end=60)), added_count=60)

    vast_ranges = (
        f'<mergeCells><mergeCell ref="D3:XFD{LAST_ROW}"/></mergeCells><dataValidations>'
        f'<dataValidation type="list" sqref="B2:XFD{LAST_ROW}"><formula1>$B:$B</formula1></dataValidation>'
        "</dataValidations>"
    )
    check_read_and_filled(build_form(FAR_NOTE, vast_ranges, frame=""), notes=("注:",))

    numbered_form = build_form(repeat_row('<row r="#"><c r="A#"><v>1</v></c></row>', end=501_000))
    with pytest.raises(BadWorkbookError, match="too-large"):
        read_form(numbered_form)
    with pytest.raises(BadTable, match="超过 1000000 个单元格"):
        read_spreadsheet(numbered_form)


@pytest.mark.full
def test_work_follows_the_cells_that_hold_something() -> None:
    environment = os.environ | {"OPENBLAS_NUM_THREADS": "1"}  # each thread reserves address space
    command = [sys.executable, "-c", CAPPED_RUN]

    process = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)

    assert process.returncode == 0, process.stderr
