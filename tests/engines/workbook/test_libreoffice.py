"""Filled files open in LibreOffice, which computes them anew and shows what was written."""

from __future__ import annotations

import shutil
import subprocess
from datetime import date
from pathlib import Path
from typing import Any

import pytest
from openpyxl.comments import Comment
from openpyxl.worksheet.datavalidation import DataValidation

from tests.engines.workbook import test_documents, test_filling
from tests.engines.workbook.forms import draw_document, draw_workbook

pytestmark = [pytest.mark.full, pytest.mark.once]
CSV = "csv:Text - txt - csv (StarCalc):44,34,76"  # commas, quotes, UTF-8


def convert_with_libreoffice(folder: Path, files: dict[str, bytes], target: str) -> list[list[str]]:
    """Convert the files to `target` ("extension:filter"), and return the lines of each."""
    program = shutil.which("soffice")
    if program is None:
        pytest.skip("needs libreoffice-calc and libreoffice-writer")

    for name, content in files.items():
        (folder / name).write_bytes(content)

    profile = f"-env:UserInstallation={(folder / 'profile').as_uri()}"
    command = [program, profile, "--headless", "--convert-to", target, *files]
    subprocess.run(command, cwd=folder, check=True, capture_output=True, timeout=240)

    extension = target.split(":", maxsplit=1)[0]
    lines_by_file = []
    for name in files:
        text = (folder / name).with_suffix(f".{extension}").read_text(encoding="utf-8-sig")
        lines_by_file.append([line.rstrip(",") for line in text.splitlines()])
    return lines_by_file


def decorate_sheet(sheet: Any) -> None:
    sheet.add_data_validation(DataValidation("list", formula1='"沈桂英,陆阿根"', sqref="B4:B5"))
    sheet["A7"].comment = Comment("请照此填写", "民政")
    sheet.print_area = "A1:F7"
    sheet["A6"] = '="合计"&COUNTIF(E4:E5,">=90")'  # only a spreadsheet computes this


def test_filled_sheets_and_a_filled_document_open(tmp_path: Path) -> None:
    # A form is drawn as one text for each row, with bars between the cells; "#" rules the row and "!" also makes it
    # a red example. A row to fill in maps column numbers to values.

    # A list with two empty rows grows to three. Its formula pays 200 from the age of 90, and 100 below it.
    allowance_form = draw_workbook(*test_filling.ALLOWANCE, then=decorate_sheet)
    allowance_rows = [{2: "=1+1", 3: "990101194010120516", 4: date(1940, 10, 12), 5: age} for age in (91, 85, 93)]
    grown_list = test_filling.fill_form(allowance_form, allowance_rows).files[0]

    # A protected list cannot grow, so the third name, 周德明, goes into a second copy.
    protected_form = draw_workbook("#序号|姓名|字数", "#1||=LEN(B2)", "#2||=LEN(B3)", then=test_filling.protect_sheet)
    second_copy = test_filling.fill_form(protected_form, test_filling.build_name_rows(3)).files[1]

    # A list without an end is written over its example and goes on below it.
    template = draw_workbook("姓名|办结日期", "!张三|2026/1/31")
    template_rows = [{1: name, 2: date(2026, 6, 3)} for name in "甲乙丙"]
    continued_list = test_filling.fill_form(template, template_rows).files[0]

    sheets = {"list.xlsx": grown_list, "copy.xlsx": second_copy, "open.xlsx": continued_list}
    grown_lines, second_copy_lines, continued_lines = convert_with_libreoffice(tmp_path, sheets, CSV)

    # The slices leave out the titles, heads and notes.
    assert grown_lines[3:7] == [
        "1,=1+1,990101194010120516,1940.10,91,200",
        "2,=1+1,990101194010120516,1940.10,85,100",
        "3,=1+1,990101194010120516,1940.10,93,200",
        "合计2,,,,,500",
    ]
    assert second_copy_lines[1:] == ["1,周德明,3", "2,,0"]
    assert continued_lines[1:] == ["甲,2026/6/3", "乙,2026/6/3", "丙,2026/6/3"]

    # A Word form is filled with the values of `test_documents`.
    application_form = draw_document(*test_documents.APPLICATION)
    document = test_documents.fill_by_heads(application_form, test_documents.VALUES).files[0]
    (lines,) = convert_with_libreoffice(tmp_path, {"form.docx": document}, "txt:Text (encoded):UTF8")

    cell_texts = {cell.strip() for line in lines for cell in line.split("\t")}
    assert {"=沈桂英", "1935年3月8日", "☑独居   ☑低保   □残疾"} <= cell_texts
