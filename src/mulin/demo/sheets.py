"""Three saved form templates of the demo: an allowance list, a count table and a Word application form."""

from __future__ import annotations

import io
import re
import zipfile
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from mulin.apps.sheets.actions import fills, uploads
from mulin.apps.sheets.queries.fills import open_stored_form_file
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.rules.setup import FACT, SlotAssignment
from mulin.demo.context import DemoContext

ALLOWANCE = "80周岁以上老年人高龄津贴花名册"
SIGNATURES = "负责人：                填表人：                联系电话："
ALLOWANCE_HEADS = ("序号", "姓名", "性别", "身份证号码", "出生年月", "年龄", "家庭住址", "月标准（元）", "银行账号")
COUNT_HEADS = ("村（社区）", "总人口", "60周岁及以上", "80周岁及以上", "独居老人", "低保户数")
APPLICATION = (
    ("姓名", "", "性别", ""),
    ("出生日期", "    年  月  日", "民族", ""),
    ("身份证号", "", "联系电话", ""),
    ("现住址", "", "有关情况", "□独居 □低保 □残疾"),
    ("代办人姓名", "", "联系电话", ""),
    ("社区意见", "（盖章）", "街道意见", "（盖章）"),
)


def _save_document_with_fixed_timestamps(document: Any) -> bytes:
    """Return an Office document's bytes with fixed timestamps, so that every build gives the same file."""
    original = io.BytesIO()
    output = io.BytesIO()
    document.save(original)
    with zipfile.ZipFile(original) as source, zipfile.ZipFile(output, "w") as target:
        for name in source.namelist():
            content = re.sub(rb"\d{4}-\d\d-\d\dT[\d:]{8}Z", b"2026-01-01T00:00:00Z", source.read(name))
            target.writestr(zipfile.ZipInfo(name), content, zipfile.ZIP_DEFLATED)
    return output.getvalue()


def _build_workbook(title: str, rows: Sequence[Sequence[object]], note: str, widths: Sequence[int]) -> Any:
    import openpyxl  # loaded on first use
    from openpyxl.styles import Alignment, Border, Font, Side
    from openpyxl.utils import get_column_letter

    book = openpyxl.Workbook()
    thin = Side(style="thin")
    border = Border(left=thin, right=thin, top=thin, bottom=thin)
    centred = Alignment(horizontal="center", vertical="center")
    sheet = book.active

    # The table starts in row 3, with two merged lines of text above it and two below.
    last_row = len(rows) + 4
    for row_number, text in ((1, title), (2, "填报单位（盖章）："), (last_row - 1, note), (last_row, SIGNATURES)):
        sheet.cell(row_number, 1, text)
        sheet.merge_cells(start_row=row_number, end_row=row_number, start_column=1, end_column=len(widths))
    sheet["A1"].font = Font(size=16, bold=True)
    sheet["A1"].alignment = centred

    for column, width in enumerate(widths, 1):
        for row_number, row in enumerate(rows, 3):
            value = row[column - 1] if column <= len(row) else None
            cell = sheet.cell(row_number, column, value)
            cell.border = border
            cell.alignment = centred
        sheet.column_dimensions[get_column_letter(column)].width = width

    sheet.print_area = f"A1:{get_column_letter(len(widths))}{last_row}"
    sheet.page_setup.orientation = "landscape"
    return book


def build_old_age_allowance_spreadsheet() -> bytes:
    """Build the old-age allowance spreadsheet, with a drop-down, a formula in each row and a total."""
    from openpyxl.worksheet.datavalidation import DataValidation

    # Rows 4 to 8 are to be filled in; the allowance in column H follows from the age in column F.
    blank_rows = [(*[None] * 7, f'=IF(F{row}="","",IF(F{row}>=90,200,100))') for row in range(4, 9)]
    total_row = ("合计", *[None] * 6, "=SUM(H4:H8)")
    rows = [ALLOWANCE_HEADS, *blank_rows, total_row]
    book = _build_workbook(
        ALLOWANCE, rows, note="说明：出生年月写成1940.03的样子。", widths=(6, 10, 6, 22, 11, 6, 24, 14, 20)
    )
    sexes = ",".join("男女")
    book.active.add_data_validation(DataValidation(type="list", formula1=f'"{sexes}"', sqref="C4:C8"))
    return _save_document_with_fixed_timestamps(book)


def build_blank_population_spreadsheet(communities: Sequence[str]) -> bytes:
    """Build a blank population spreadsheet with a row for each community."""
    community_rows = [(name,) for name in communities]
    last_row = len(communities) + 3  # the first community is in row 4
    sums = [f"=SUM({letter}4:{letter}{last_row})" for letter in "BCDEF"]
    rows = [COUNT_HEADS, *community_rows, ("合计", *sums)]
    book = _build_workbook("人口情况统计表", rows, note="说明：没有数据的不填。", widths=(20, 10, 15, 15, 11, 11))
    return _save_document_with_fixed_timestamps(book)


def build_adaptation_survey() -> bytes:
    """Build a blank list of very old residents, with two columns that the records cannot fill."""
    rows = [("序号", "姓名", "性别", "年龄", "家庭住址", "是否需要改造", "改造项目"), *[()] * 5]
    book = _build_workbook("85周岁以上老年人名单", rows, note="说明：不用附照片。", widths=(6, 10, 6, 6, 24, 14, 24))
    return _save_document_with_fixed_timestamps(book)


def build_application_form() -> bytes:
    """Build a blank Word application form for one person's old-age allowance."""
    import docx  # loaded on first use

    document = docx.Document()
    document.add_heading("高龄津贴申请审批表", level=1)
    table = document.add_table(rows=len(APPLICATION), cols=4, style="Table Grid")
    for row, texts in zip(table.rows, APPLICATION, strict=True):
        for cell, text in zip(row.cells, texts, strict=True):
            cell.text = text
    document.add_paragraph("申请人签字：")
    return _save_document_with_fixed_timestamps(document)


def seed_form_templates(stage: DemoContext, now: datetime) -> None:
    """Save the three demo form templates, and record the allowance list as handed in three months ago.

    A template is saved from a fill, that is, from one occasion of filling in an uploaded form. Only the allowance
    list's fill is completed and kept; the other two are deleted once their templates exist.
    """
    home = stage.places.communities["GH"]
    worker = stage.staff.viewers["gh-worker"]
    names = [place.name for place in stage.places.communities.values()]
    forms = [
        ("高龄津贴申请审批表.docx", build_application_form(), 120),
        ("人口情况统计表.xlsx", build_blank_population_spreadsheet(names), 100),
        ("高龄津贴花名册.xlsx", build_old_age_allowance_spreadsheet(), 91),
    ]
    for name, content, days_ago in forms:
        filled_at = now - timedelta(days=days_ago)
        fill = uploads.start_form_fill(upload=uploads.Upload(name, content), place=home, by=worker, now=filled_at)
        form_file = open_stored_form_file(fill, worker, filled_at)
        assert form_file is not None  # noqa: S101 - it was made this moment

        is_about_allowance = "津贴" in name  # the application form and the allowance list
        is_allowance_list = fill.title == ALLOWANCE  # the title is read from the file's heading

        destination = {"recipient": "街道民政办", "purpose": "发放高龄津贴"}
        if is_about_allowance:
            setup = replace(form_file.setup, **destination)  # type: ignore[arg-type]
            form_file = replace(form_file, setup=setup)
        if is_allowance_list:
            slots = {**form_file.setup.slots, "出生年月": SlotAssignment(FACT + "birth_date", date_pattern="YYYY.MM")}
            form_file = replace(form_file, setup=replace(form_file.setup, slots=slots))  # as the form's note asks
            plan = compute_form_fill_values(form_file)
            form_file = replace(form_file, setup=fills.confirm_proposed_setup(form_file.setup, plan))
            fills.log_form_handover(form_file, plan, **destination)
            fills.mark_form_fill_done(fill, form_file, plan)

        fills.remember_form_setup(fill=fill, opened=form_file, by=worker, now=filled_at)
        if is_allowance_list:  # drop the uploaded file, as the nightly clean-up would have done by now
            fill.file = b""
            fill.file_name = ""
            fill.save(update_fields=["file", "file_name"])
        else:
            fill.delete()
