"""Titles, headings, merged cells and totals: what surrounds the data rows in real files."""

import pytest

from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.spreadsheet import BadTable, read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping, list_unmapped_headings
from tests.core.spreadsheet.files import build_xlsx, find_ambiguous_fields, list_cell_texts

PEOPLE_ROWS = [["王秀兰", "3-201", "13800001234"], ["李建国", "3-202", "13900005678"]]


def make_cell_merger(*areas):
    def change(book):
        for area in areas:
            book.active.merge_cells(area)

    return change


def test_columns_are_guessed_from_their_heads():
    sheet = read_spreadsheet("序号,居民 姓名,手机号码（必填）,血型,*住\u3000址\n1,王,110,x,3-201\n".encode())
    mapped = guess_column_mapping(PEOPLE, sheet.head)

    assert mapped == {"name": 1, "phone": 2, "door": 4}
    assert list_unmapped_headings(sheet, mapped) == ["序号", "血型"]


def test_a_title_above_is_passed_over():
    rows = [["桂花新村居民名单"], [], ["姓名", "门牌", "电话"], *PEOPLE_ROWS]
    sheet = read_spreadsheet(build_xlsx(*rows, change=make_cell_merger("A1:C1")))

    assert sheet.head == ("姓名", "门牌", "电话")
    assert list_cell_texts(sheet) == PEOPLE_ROWS
    assert [line.number for line in sheet.lines] == [4, 5]
    assert sheet.told == ("列名位于第 3 行，已跳过上方的标题。",)


def test_headings_in_two_rows_are_combined():
    rows = [["姓名", "门牌", "联系方式", None], [None, None, "电话", "微信"], ["王秀兰", "3-201", "13800001234", "w"]]
    merge_headings = make_cell_merger("A1:A2", "B1:B2", "C1:D1")
    for data in (
        build_xlsx(*rows, change=merge_headings),
        "姓名,门牌,联系方式,\n,,电话,微信\n王秀兰,3-201,13800001234,w\n".encode(),
    ):
        sheet = read_spreadsheet(data)
        assert sheet.head == ("姓名", "门牌", "电话", "微信")
        assert list_cell_texts(sheet) == [["王秀兰", "3-201", "13800001234", "w"]]


def test_two_columns_called_alike_are_asked_about_only_where_they_are_wanted():
    sheet = read_spreadsheet("姓名,备注,备注,电话,电话\n王,a,b,1,2\n".encode())
    assert sheet.head == ("姓名", "备注（B 列）", "备注（C 列）", "电话（D 列）", "电话（E 列）")
    assert guess_column_mapping(PEOPLE, sheet.head) == {"name": 0}
    assert find_ambiguous_fields(PEOPLE, sheet.head) == {"phone": ("电话（D 列）", "电话（E 列）")}


def test_an_empty_column_competes_with_none():
    sheet = read_spreadsheet("姓名,电话,电话\n王,,2\n".encode())
    assert guess_column_mapping(PEOPLE, sheet.head) == {"name": 0, "phone": 2}


def test_group_headings_tell_equal_columns_apart():
    rows = [["户主", None, "紧急联系人", None], ["姓名", "电话", "姓名", "电话"], ["王", "1", "李", "2"]]
    sheet = read_spreadsheet(build_xlsx(*rows, change=make_cell_merger("A1:B1", "C1:D1")))

    assert sheet.head == ("姓名（户主）", "电话（户主）", "姓名（紧急联系人）", "电话（紧急联系人）")


def test_a_column_without_a_name_goes_by_its_letter():
    assert read_spreadsheet("姓名,,电话\n王,低保,1\n".encode()).head == ("姓名", "B 列", "电话")


def test_merged_cells_are_filled_downwards():
    data = build_xlsx(
        ["姓名", "门牌"], ["王", "3-201"], ["李"], ["赵"], ["钱", "3-202"], change=make_cell_merger("B2:B4")
    )
    assert list_cell_texts(read_spreadsheet(data)) == [
        ["王", "3-201"],
        ["李", "3-201"],
        ["赵", "3-201"],
        ["钱", "3-202"],
    ]


def test_hidden_rows_are_left_out_and_told():
    def hide(book):
        book.active.row_dimensions[2].hidden = True

    sheet = read_spreadsheet(build_xlsx(["姓名", "门牌", "电话"], *PEOPLE_ROWS, change=hide))
    assert list_cell_texts(sheet) == PEOPLE_ROWS[1:]
    assert "已跳过隐藏或被筛选掉的行：第 2 行。" in sheet.told[0]


OLD_AND_NEW = [["姓名", "电话", "手机"], ["王", "13800001234", "13900005678"]]


def _render_rows(row, cell, second_cell=""):
    """Render `OLD_AND_NEW` with format strings for a row, a cell and, if it differs, a cell of the second column."""
    forms = (cell, second_cell or cell, cell)
    rendered_rows = []
    for values in OLD_AND_NEW:
        cells = "".join(form.format(value) for form, value in zip(forms, values, strict=True))
        rendered_rows.append(row.format(cells))
    return "".join(rendered_rows)


HTML_ROWS = _render_rows("<tr>{}</tr>", "<td>{}</td>")
HTML_ROWS_WITH_HIDDEN_CELLS = _render_rows("<tr>{}</tr>", "<td>{}</td>", second_cell="<td style=display:none>{}</td>")
XML_ROWS = _render_rows("<Row>{}</Row>", "<Cell><Data>{}</Data></Cell>")


@pytest.mark.parametrize(
    "data",
    [
        build_xlsx(*OLD_AND_NEW, change=lambda book: book.active.column_dimensions.group("B", hidden=True)),
        f"<table>{HTML_ROWS_WITH_HIDDEN_CELLS}</table>".encode(),
        f"<table><col><col style='display:none'>{HTML_ROWS}</table>".encode(),
        (
            '<?xml version="1.0"?><Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet" '
            'xmlns:ss="urn:schemas-microsoft-com:office:spreadsheet"><Worksheet><Table>'
            f'<Column ss:Index="2" ss:Hidden="1"/>{XML_ROWS}'
            "</Table></Worksheet></Workbook>"
        ).encode(),
    ],
    ids=["xlsx", "html cells", "html columns", "xml"],
)
def test_a_hidden_column_is_told_and_gives_way_to_the_visible_one(data):
    sheet = read_spreadsheet(data)
    assert sheet.head == ("姓名", "电话（隐藏）", "手机")
    assert guess_column_mapping(PEOPLE, sheet.head) == {"name": 0, "phone": 2}
    assert "默认不导入：“电话（隐藏）”" in sheet.told[0]


def test_a_hidden_column_is_not_read_unasked_even_where_no_other_holds_the_same():
    def hide_all_but_first_column(book):
        book.active.column_dimensions.group("B", "XFD", hidden=True)

    sheet = read_spreadsheet(build_xlsx(["姓名", "门牌", "电话"], *PEOPLE_ROWS, change=hide_all_but_first_column))

    assert guess_column_mapping(PEOPLE, sheet.head) == {"name": 0}


@pytest.mark.parametrize(
    ("row", "told"),
    [
        ("合计,,", "第 4 行“合计”"),
        ("合 计,2人,", "第 4 行"),
        ("本页小计,2,", "第 4 行"),
        ("共计2户,,", "第 4 行"),
        ("汇总,2,", "第 4 行"),
        ("第二组,,", "小标题"),
        ("注：电话为空的没有装,,", "说明"),
        ("填表人：王芳,审核人：李明,2025年1月", "说明"),
        ("以下空白,,", "说明"),
        ("姓名,门牌,电话", "重复的列名"),
    ],
)
def test_totals_subheadings_and_notes_are_skipped_and_reported(row, told):
    sheet = read_spreadsheet(f"姓名,门牌,电话\n王,3-201,13800001234\n李,3-202,\n{row}\n".encode())
    assert len(sheet.lines) == 2
    assert told in sheet.told[0]


@pytest.mark.parametrize(
    "row",
    [
        pytest.param("合计,3-203,", id="a-door-is-no-count"),
        pytest.param("小计,,13700002222", id="a-telephone-number-is-no-count"),
        pytest.param("王小计,,", id="a-name-that-ends-like-a-label"),
        pytest.param("注,3-203,", id="the-word-for-a-note-with-a-door"),
        pytest.param("共计,3-203,1", id="a-door-beside-a-count"),
    ],
)
def test_data_row_that_resembles_a_total_is_kept(row):
    """A row is a total only if it has a label such as 合计 (total), and every cell after that could be a total.

    A short count such as 2人 could. A number as long as a telephone number could only if it is the sum of its column.
    """
    sheet = read_spreadsheet(f"姓名,门牌,电话\n王,3-201,13800001234\n{row}\n".encode())
    assert list_cell_texts(sheet)[1] == row.split(",")
    assert sheet.told == ()


# 4050200023 is 2025100011 + 2025100012: a spreadsheet's AutoSum adds up ticket numbers too.
@pytest.mark.parametrize("last", ["合计,—,2", "合计,,4050200023", "------,---,---", "```"])
def test_a_sum_or_a_rule_below_the_list_is_left_out(last):
    sheet = read_spreadsheet(f"内容,反映人,工单号\n灯坏了,王,2025100011\n漏水,李,2025100012\n{last}\n".encode())
    assert len(sheet.lines) == 2
    assert "第 4 行" in sheet.told[0]


def test_a_year_of_birth_is_no_total():
    sheet = read_spreadsheet("姓名,出生年份\n王,1944\n合计,1951\n".encode())
    assert len(sheet.lines) == 2


def test_a_second_list_below_is_refused():
    with pytest.raises(BadTable, match="第 3 行再次出现列名"):
        read_spreadsheet("姓名,门牌\n王,3-201\n名称,类别,电话\n物业,单位,1\n".encode())


@pytest.mark.parametrize(
    "total",
    ['合计,,"1,234,567.50",12册', "3,合计,1234567.5,12", "一组,小计,,12", "合计（万元）,,1.5,",
     "共3种12册,,,", "合计,男2人 女1人,,", "合计,人民币壹万贰仟元整,,"],
)  # fmt: skip
def test_totals_of_any_kind_of_list_are_no_entries(total):
    sheet = read_spreadsheet(f"序号,书名,定价,册数\n1,甲,10,5\n2,乙,20,7\n{total}\n".encode())
    assert [line.number for line in sheet.lines] == [2, 3]
    assert [line.number for line in sheet.totals] == [4]


@pytest.mark.parametrize("note", ["金额单位：万元", "2.本表金额以万元计。", "（单位：万元）", "注：原值按万元填写"])
def test_a_note_on_the_unit_is_kept_as_a_note(note):
    sheet = read_spreadsheet(f"名称,类别,原值\n厂房,房屋,90\n{note},,\n".encode())
    assert len(sheet.lines) == 1
    assert sheet.notes == (note,)


def test_a_row_of_units_belongs_to_the_heads():
    sheet = read_spreadsheet("名称,类别,面积,原值\n,,亩,（万元）\n厂房,房屋,2,90\n".encode())
    assert sheet.head == ("名称", "类别", "面积（亩）", "原值（万元）")
    assert len(sheet.lines) == 1


def test_cells_keep_their_merging_and_what_their_format_shows():
    def change(book):
        book.active.merge_cells("B2:B3")
        for cell, form in (("B2", '0.00"万元"'), ("C2", "0%"), ("C3", "0.0%"), ("B4", "#,##0.00"), ("C4", '0"%"')):
            book.active[cell].number_format = form

    sheet = read_spreadsheet(
        build_xlsx(["名称", "原值", "递增"], ["甲", 1.5, 0.07], ["乙", None, 0.025], ["丙", 9, 5], change=change)
    )
    assert list_cell_texts(sheet) == [["甲", "1.5", "7%"], ["乙", "1.5", "2.5%"], ["丙", "9", "5"]]

    value_cells = [line.cells[1] for line in sheet.lines]
    # `group` is the row in which a merged cell begins (B2), and 0 for a cell that is not merged.
    assert [cell.group for cell in value_cells] == [2, 2, 0]
    # A format is kept only if it shows a unit or shifts the decimal point. That of B4 does neither.
    assert [cell.format for cell in value_cells] == ['0.00"万元"', '0.00"万元"', ""]
