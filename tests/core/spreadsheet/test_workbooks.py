"""Cells and sheets of workbooks: values as people see them, and what the program did to them."""

import io
import zipfile
from datetime import date, datetime, time

import pytest
from openpyxl.styles import Font

from mulin.core.spreadsheet import BadTable, SheetCell, WhichSheet, read_spreadsheet
from tests.core.spreadsheet.files import build_xlsx, list_cell_texts


def read_cell(value, form="General"):
    """One value in that number format, read back."""

    def change(book):
        book.active["B2"].value = value
        book.active["B2"].number_format = form

    sheet = read_spreadsheet(build_xlsx(["姓名", "电话"], ["王"], change=change))
    _name_cell, phone_cell = sheet.lines[0].cells
    return phone_cell


@pytest.mark.parametrize(
    ("value", "form", "expected"),
    [
        ("013800001234", "@", SheetCell("013800001234")),
        # `number` marks a number that may have lost a leading zero, as a landline's. No mobile number (1…) has one.
        (13800001234, "General", SheetCell("13800001234")),
        (57188880001, "General", SheetCell("57188880001", number=True)),
        (57188880001, "000000000000", SheetCell("057188880001")),
        (7, "000", SheetCell("007")),
        (30.2741, "General", SheetCell("30.2741")),
        (0.1 + 0.2, "General", SheetCell("0.3")),
        (True, "General", SheetCell("是")),
        (date(1944, 5, 1), "yyyy-mm-dd", SheetCell("1944-05-01", date=True)),
        (datetime.fromisoformat("2025-03-01 09:05"), "yyyy/m/d h:mm", SheetCell("2025-03-01 09:05:00", date=True)),
        (45000, 'yyyy"年"m"月"d"日"', SheetCell("2023-03-15", date=True)),
        # Apache POI writes Excel's built-in format 31 (0x1F), a Chinese date, in this way.
        (45000, "reserved-0x1F", SheetCell("2023-03-15", date=True)),
        # A date shown without its year may be a text such as 3-12 that Excel misread. `typed` keeps that text.
        (date(2025, 3, 12), 'm"月"d"日"', SheetCell("2025-03-12", date=True, typed="3-12")),
        (time(9, 5), "h:mm", SheetCell("09:05")),
    ],
)
def test_values_are_read_as_the_spreadsheet_displays_them(value, form, expected):
    assert read_cell(value, form) == expected


@pytest.mark.parametrize(
    ("value", "fault"), [(330106194403051234, "末尾几位已丢失"), ("=A2&B2", "尚未计算"), ("#REF!", "公式有错误")]
)
def test_lost_or_uncomputed_value_is_a_fault(value, fault):
    assert fault in read_cell(value).fault


def replace_in_workbook(data, old, new):
    """The workbook with something else in its XML."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(data)) as source, zipfile.ZipFile(buffer, "w") as target:
        for name in source.namelist():
            target.writestr(name, source.read(name).replace(old, new))
    return buffer.getvalue()


def test_formulas_give_the_value_that_the_file_remembers():
    data = build_xlsx(["姓名", "门牌"], ["=A1&B1", "3-201"])
    # openpyxl stores no value for a formula: add one, and mark it as text.
    data = replace_in_workbook(data, b"<v></v>", "<v>王秀兰</v>".encode())
    data = replace_in_workbook(data, b'<c r="A2">', b'<c r="A2" t="str">')

    assert list_cell_texts(read_spreadsheet(data)) == [["王秀兰", "3-201"]]


def test_chinese_built_in_date_formats_are_recognized_by_number():
    """A workbook names a built-in format only by its number. 14 is the ordinary short date, and 57 a Chinese date."""
    data = build_xlsx(["姓名", "日"], ["王", date(2023, 3, 15)])
    data = replace_in_workbook(data, b'numFmtId="14"', b'numFmtId="57"')

    assert list_cell_texts(read_spreadsheet(data)) == [["王", "2023-03-15"]]


def test_a_sheet_that_lies_about_its_size_is_not_walked():
    data = replace_in_workbook(build_xlsx(["姓名"], ["王"]), b'ref="A1:A2"', b'ref="A1:XFD1048576"')
    assert list_cell_texts(read_spreadsheet(data)) == [["王"]]


def test_cell_far_to_the_right_is_left_out_with_a_note():
    """Only 200 columns are read, of which GR is the last. XFD is the last column that Excel has."""

    def change(book):
        book.active["XFD2"] = "x"

    sheet = read_spreadsheet(build_xlsx(["姓名"], ["王"], change=change))

    assert sheet.head == ("姓名",)
    assert "第 2 行在 GR 列右侧" in sheet.told[0]


ROLL = [["姓名", "门牌"], ["王", "3-201"]]


def make_sheet_hider(*names):
    def change(book):
        for name in names:
            book[name].sheet_state = "hidden"

    return change


def test_the_visible_sheet_with_a_list_is_read():
    data = build_xlsx(
        *ROLL,
        名单=[["姓名", "门牌"], ["李", "3-202"]],
        说明=[["请按格式填写"]],
        空的=[],
        change=make_sheet_hider("Sheet"),
    )
    sheet = read_spreadsheet(data)

    assert list_cell_texts(sheet) == [["李", "3-202"]]
    assert sheet.told == ("已读取工作表“名单”，未读取“Sheet”、“说明”、“空的”。",)


def test_workbook_with_several_lists_needs_a_sheet_choice():
    data = build_xlsx(*ROLL, 月季=[["姓名", "门牌"], ["李", "3-202"]], 空的=[])
    with pytest.raises(WhichSheet, match="2 个工作表") as refusal:
        read_spreadsheet(data)
    assert refusal.value.names == ("Sheet", "月季")
    assert list_cell_texts(read_spreadsheet(data, sheet="月季")) == [["李", "3-202"]]

    with pytest.raises(BadTable, match="未找到工作表“桂花”"):
        read_spreadsheet(data, sheet="桂花")


def test_a_list_on_a_hidden_sheet_only_is_named():
    with pytest.raises(BadTable, match="隐藏的工作表“旧的”"):
        read_spreadsheet(build_xlsx(旧的=ROLL, change=make_sheet_hider("旧的")))


def test_struck_through_cell_is_a_fault():
    def change(book):
        book.active["A2"].font = Font(strike=True)
        book.active["A3"].font = Font(strike=False, bold=True)

    sheet = read_spreadsheet(build_xlsx(["姓名", "电话"], ["王", "1"], ["李", "2"], change=change))

    struck_row, bold_row = sheet.lines
    assert ["带有删除线" in cell.fault for cell in struck_row.cells] == [True, False]
    assert ["带有删除线" in cell.fault for cell in bold_row.cells] == [False, False]
