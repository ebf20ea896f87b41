import io

import openpyxl
import pytest

from mulin.core.imports.plan import RowProblem
from mulin.core.imports.rejected_rows import build_rejected_rows_file, strip_error_column_and_example_rows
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
    problems = [RowProblem(2, "姓名", "重复了。"), RowProblem(2, "", "看不懂。"), RowProblem(3, "姓名", "重复了。")]
    file = build_rejected_rows_file(content, read_spreadsheet(content), problems)

    assert file.ending == "csv"

    text = file.data.decode("gb18030" if encoding == "gb18030" else "utf-8-sig")
    assert text.splitlines()[0] == separator.join(["编号", "姓名", "备注", "哪里不对"])

    reread_sheet = strip_error_column_and_example_rows(read_spreadsheet(file.data))
    assert reread_sheet.head == ("编号", "姓名", "备注")
    assert [cell.text for cell in reread_sheet.lines[0].cells][:2] == ["007", "王桂芳"]
    assert "姓名：重复了。；看不懂。" in text


def test_rejected_rows_of_a_workbook_keep_their_leading_zeros():
    content = build_workbook([["编号", "姓名", "户数"], ["007", "王桂芳", 3], ["008", "李建国", 4]])
    file = build_rejected_rows_file(
        content, read_spreadsheet(content), [RowProblem(2, "姓名", "重复了。")], more=["同一位"]
    )

    assert file.ending == "xlsx"

    rows = list(openpyxl.load_workbook(io.BytesIO(file.data)).active.iter_rows(values_only=True))
    assert rows == [("编号", "姓名", "户数", "同一位", "哪里不对"), ("007", "王桂芳", "3", None, "姓名：重复了。")]


def test_formula_in_a_rejected_row_is_written_as_text():
    content = build_workbook([["姓名", "备注"], ["王桂芳", "x"]])
    sheet = read_spreadsheet("姓名,备注\n王桂芳,=1+1\n".encode())

    file = build_rejected_rows_file(content, sheet, [RowProblem(2, "", "看不懂。")])
    book = openpyxl.load_workbook(io.BytesIO(file.data))

    assert book.active["B2"].data_type == "s"


def test_examples_of_an_office_are_not_read():
    sheet = strip_error_column_and_example_rows(
        read_spreadsheet("序号,姓名\n例,张三\n示例,李四\n,王五（样例）\n1,李建国\n".encode())
    )
    assert [line.cells[1].text for line in sheet.lines] == ["李建国"]


def test_examples_of_the_empty_list_are_not_read():
    sheet = strip_error_column_and_example_rows(
        read_spreadsheet("姓名,门牌\n例：王桂芳,3-201\n李建国,3-202\n".encode())
    )
    assert [line.cells[0].text for line in sheet.lines] == ["李建国"]
    assert sheet.told == ("第 2 行为示例，已跳过。",)
