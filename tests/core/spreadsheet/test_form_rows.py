"""What printed forms bring with them: column numbers, instructions, numbered empty rows, advice in the heads."""

import pytest

from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.spreadsheet.files import build_xlsx, list_cell_texts

HEAD = "序号,社区,姓名,门牌,年龄\n"
WANG = "1,桂花新村,王秀兰,3-201,82\n"


@pytest.mark.parametrize(
    "row",
    [
        "(1),(2),(3),(4),(5)",
        ",（1）,（2）,（3）,（4）=（2）+（3）",
        "1,2,3,4,5",
        "①,②,③,④,⑤",
        "-1,-2,-3,-4,-5",
        "甲,乙,1,2,3",
        "栏次,1栏,2栏,3栏,4栏",
        ",必填,必填,必填，如 3-201,选填",
    ],
)
def test_row_of_column_numbers_or_instructions_is_skipped(row):
    sheet = read_spreadsheet(f"{HEAD}{row}\n{WANG}".encode())
    assert sheet.head == ("序号", "社区", "姓名", "门牌", "年龄")
    assert [line.number for line in sheet.lines] == [3]
    assert sheet.told[0].startswith("已跳过栏号或填写说明：第 2 行")


def test_column_numbers_below_a_merged_head_do_not_name_the_columns():
    rows = [["序号", "姓名", "门牌"], [None, "(1)", "(2)"], [1, "王秀兰", "3-201"]]
    sheet = read_spreadsheet(build_xlsx(*rows, change=lambda book: book.active.merge_cells("A1:A2")))

    assert sheet.head == ("序号", "姓名", "门牌")
    assert list_cell_texts(sheet) == [["1", "王秀兰", "3-201"]]


@pytest.mark.parametrize(
    "row", ["2,,,,", "2", "02.,,,,", "A002,,,,", "2,桂花新村,,,", "2,,,,0", "2,,,,#VALUE!", "2,,/,/,"]
)
def test_row_with_only_a_serial_number_is_skipped(row):
    """Zeros, formula errors and slashes count as empty, and so does a community that repeats the entry above."""
    sheet = read_spreadsheet(f"{HEAD}{WANG}{row}\n{row}\n".encode())

    assert len(sheet.lines) == 1
    assert sheet.told == ("已跳过只有序号的行：第 3 行、第 4 行。",)


@pytest.mark.parametrize(
    "text",
    [
        f"{HEAD}{WANG}2,,,3-202,\n",
        f"{HEAD}{WANG}2,银杏村,,,\n",  # not the community of the entry above, so it was not just copied down
        f"{HEAD}{WANG}2,3,,,\n",
        # A ticket number or a book's title is no serial number, even though it consists of digits.
        "工单编号,内容\n2025110011,停水了\n2025110012,\n",
        "书名,作者\n活着,余华\n1984,\n",
    ],
)
def test_a_row_that_says_anything_stays(text):
    assert len(read_spreadsheet(text.encode()).lines) == 2


def test_a_numbered_row_within_a_merged_entry_stays():
    """A merged name makes an entry of each row that it covers. A merged community does not: forms come with it."""
    rows = [["序号", "社区", "姓名"], [1, "桂花新村", "王秀兰"], [2], [3]]

    def merge(book):
        book.active.merge_cells("B2:B4")  # the community covers rows 2 to 4
        book.active.merge_cells("C2:C3")  # the name covers rows 2 and 3

    sheet = read_spreadsheet(build_xlsx(*rows, change=merge))

    assert [line.number for line in sheet.lines] == [2, 3]


@pytest.mark.parametrize(
    "heads",
    [
        "姓名 必填,门牌-必填,电话 选填",
        "1.您的姓名,2、您的住址,3. 请填写手机号",
        "*姓名（必填，请与身份证上的姓名保持一致，中间不要加空格，生僻字请不要用拼音代替，可以从别处复制）,门牌,电话",
    ],
)
def test_decorations_around_a_heading_are_ignored(heads):
    sheet = read_spreadsheet(f"登记表\n{heads}\n王秀兰,3-201,13800001234\n".encode())
    assert guess_column_mapping(PEOPLE, sheet.head) == {"name": 0, "door": 1, "phone": 2}
