import io

import openpyxl
import pytest

from mulin.core.imports.plan import RowProblem
from mulin.core.imports.rejected_rows import build_rejected_rows_file, strip_error_column
from mulin.core.spreadsheet import read_spreadsheet

LIST = "编号,姓名,备注\n007,王桂芳,=1+1\n008,李建国,\n"


def build_workbook(rows):
    book = openpyxl.Workbook()
    buffer = io.BytesIO()
    for row in rows:
        book.active.append(row)
    book.save(buffer)
    return buffer.getvalue()


@pytest.mark.parametrize("encoding", ["gb18030", "utf-8", "utf-8-sig"])
@pytest.mark.parametrize("separator", [",", "\t"])
def test_rejected_rows_keep_the_encoding_and_separator_of_the_upload(encoding, separator):
    content = LIST.replace(",", separator).encode(encoding)
    problems = [
        RowProblem(line=2, column="姓名", what="重复了。"),
        RowProblem(line=2, column="", what="看不懂。"),
        RowProblem(line=3, column="姓名", what="重复了。"),
    ]
    file = build_rejected_rows_file(content, read_spreadsheet(content), problems)

    assert file.ending == "csv"

    expected_encoding = "gb18030" if encoding == "gb18030" else "utf-8-sig"
    text = file.data.decode(expected_encoding)
    assert text.splitlines()[0] == separator.join(["编号", "姓名", "备注", "哪里不对"])

    reread_sheet = strip_error_column(read_spreadsheet(file.data))
    assert reread_sheet.head == ("编号", "姓名", "备注")
    number_cell, name_cell, *_other_cells = reread_sheet.lines[0].cells
    assert (number_cell.text, name_cell.text) == ("007", "王桂芳")
    assert "姓名：重复了。；看不懂。" in text


def test_rejected_rows_of_a_workbook_keep_their_leading_zeros():
    content = build_workbook([["编号", "姓名", "户数"], ["007", "王桂芳", 3], ["008", "李建国", 4]])
    problem = RowProblem(line=2, column="姓名", what="重复了。")
    file = build_rejected_rows_file(content, read_spreadsheet(content), [problem], more=["同一位"])

    assert file.ending == "xlsx"

    book = openpyxl.load_workbook(io.BytesIO(file.data))
    rows = list(book.active.iter_rows(values_only=True))
    assert rows == [("编号", "姓名", "户数", "同一位", "哪里不对"), ("007", "王桂芳", "3", None, "姓名：重复了。")]


def test_formula_in_a_rejected_row_is_written_as_text():
    # `content` only decides that the result is a workbook; the rows come from `sheet`. That is read from CSV,
    # because openpyxl would store "=1+1" in a workbook as a formula and not as text.
    content = build_workbook([["姓名", "备注"], ["王桂芳", "x"]])
    sheet = read_spreadsheet("姓名,备注\n王桂芳,=1+1\n".encode())

    file = build_rejected_rows_file(content, sheet, [RowProblem(line=2, column="", what="看不懂。")])
    book = openpyxl.load_workbook(io.BytesIO(file.data))

    assert book.active["B2"].data_type == "s"  # a string, not a formula


def test_examples_of_an_office_are_not_read():
    uploaded_sheet = read_spreadsheet("序号,姓名\n例,张三\n示例,李四\n,王五（样例）\n1,李建国\n".encode())

    sheet = strip_error_column(uploaded_sheet)

    assert [line.cells[1].text for line in sheet.lines] == ["李建国"]


def test_examples_of_the_empty_list_are_not_read():
    uploaded_sheet = read_spreadsheet("姓名,门牌\n例：王桂芳,3-201\n李建国,3-202\n".encode())

    sheet = strip_error_column(uploaded_sheet)

    assert [line.cells[0].text for line in sheet.lines] == ["李建国"]
    assert sheet.told == ("已跳过示例：第 2 行“例：王桂芳”。",)
