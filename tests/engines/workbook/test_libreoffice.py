"""Filled files open in LibreOffice, which computes them anew and shows what was written.

A form is drawn as one text for each row, with bars between the cells; "#" rules the row and "!" also makes it a red
example. A row to fill in maps column numbers to values. A value that begins with "=" must stay a text.

`test_filling.ALLOWANCE` is this list:

    rows 1, 2   the title, and a line for the sender and the date
    row 3       the heads: A 序号, B 姓名, C 身份证号码, D 出生年月, E 年龄, F 月标准
    rows 4, 5   empty, except for a formula in F that pays 200 from the age of 90, and 100 below it
    row 6       合计, with the sum of F
    row 7       a note that asks for dates of birth in the form 1940.03
"""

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

pytestmark = pytest.mark.full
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
    # The label of the total is followed by the number of people from the age of 90. Only a spreadsheet computes this.
    sheet["A6"] = '="合计"&COUNTIF(E4:E5,">=90")'


def test_filled_sheets_open(tmp_path: Path) -> None:
    """The three sheets share a test, because LibreOffice is slow to start and converts them in one run."""
    # The allowance list grows from two rows to three.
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

    first_row_to_total = grown_lines[3:7]  # rows 4 to 7
    assert first_row_to_total == [
        "1,=1+1,990101194010120516,1940.10,91,200",
        "2,=1+1,990101194010120516,1940.10,85,100",
        "3,=1+1,990101194010120516,1940.10,93,200",
        "合计2,,,,,500",  # two people are over 90, and 200 + 100 + 200 = 500
    ]
    # The other two lists have one row of heads. 字数 is the length of the name.
    assert second_copy_lines[1:] == ["1,周德明,3", "2,,0"]
    assert continued_lines[1:] == ["甲,2026/6/3", "乙,2026/6/3", "丙,2026/6/3"]


def test_a_filled_word_form_opens(tmp_path: Path) -> None:
    # In this form, 出生日期 is printed as "年 月 日", and 有关情况 as the boxes "□独居   □低保   □残疾".
    application_form = draw_document(*test_documents.APPLICATION)
    values = {
        "社区": "桂花",
        "姓名": "=沈桂英",
        "出生日期": date(1935, 3, 8),
        "有关情况": ["独居", "低保"],
        "民族": None,
    }
    document = test_documents.fill_by_heads(application_form, values).files[0]
    (lines,) = convert_with_libreoffice(tmp_path, {"form.docx": document}, "txt:Text (encoded):UTF8")

    cell_texts = {cell.strip() for line in lines for cell in line.split("\t")}
    assert {"=沈桂英", "1935年3月8日", "☑独居   ☑低保   □残疾"} <= cell_texts
