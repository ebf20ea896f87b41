"""Finding the table of a form, in the shapes that offices give it.

Forms are drawn as text: `|` parts the cells, `#` begins a ruled row and `!` a red one, and `<` and `^` merge a cell
with the one to its left or above. Rows and columns count from 1. A row's `open` lists the columns left to fill, and
a layout's `doubts` name what the reader had to guess.
"""

from __future__ import annotations

from datetime import date
from typing import Any, NamedTuple

import pytest
from openpyxl.comments import Comment
from openpyxl.styles import Font
from openpyxl.worksheet.datavalidation import DataValidation

from mulin.engines.workbook import BadWorkbookError, Layout, read_form
from mulin.engines.workbook.hints import find_form_as_of_date, find_nothing_to_report_symbol, infer_date_pattern
from tests.engines.workbook.forms import draw_document, draw_sheet, draw_workbook, read_layout


def join_column_heads(layout: Layout) -> str:
    return " ".join("/".join(column.heads) for column in layout.columns)


class Shape(NamedTuple):
    """The lines of a blank form, and what must be found in it."""

    lines: list[str]
    head_rows: tuple[int, int]  # the first and the last
    heads: str
    free_rows: tuple[int, ...]


SHAPES = {
    "attachment number, title and labels without colons above": Shape(
        lines=[
            "附件2",
            "残疾人两项补贴花名册|<|<|<",
            "填报单位|桂花社区|填报人|王芳",
            "#序号|姓  名|残疾\n类别|金额（元）",
            "#|||",
            "#|||",
        ],
        head_rows=(4, 4),
        heads="序号 姓名 残疾类别 金额",
        free_rows=(5, 6),
    ),
    "three rows of heads and a row of column numbers": Shape(
        lines=[
            "#序号|本人|<|<|监护人|<",
            "#^|姓名|住址|<|姓名|电话",
            "#^|^|小区|门牌|^|^",
            "#(1)|(2)|(3)|(4)|(5)|(6)",
            "#|||||",
        ],
        head_rows=(1, 4),
        heads="序号 本人/姓名 本人/住址/小区 本人/住址/门牌 监护人/姓名 监护人/电话",
        free_rows=(5,),
    ),
    "groups above every heading": Shape(
        lines=["走访表|<|<|<", "#基本信息|<|联系方式|<", "#姓名|性别|电话|住址", "#|||"],
        head_rows=(2, 3),
        heads="基本信息/姓名 基本信息/性别 联系方式/电话 联系方式/住址",
        free_rows=(4,),
    ),
    "two rows of heads without merges": Shape(
        lines=["#序号|姓名|紧急联系人||备注", "#||姓名|电话|", "#||||"],
        head_rows=(1, 2),
        heads="序号 姓名 紧急联系人/姓名 紧急联系人/电话 备注",
        free_rows=(3,),
    ),
    "a table that begins in B4": Shape(
        lines=["", "|名单", "", "|姓名|性别|电话"],
        head_rows=(4, 4),
        heads="姓名 性别 电话",
        free_rows=(),
    ),
    "keys for a program above, explanations below": Shape(
        lines=["xm|sfzh|csrq", "姓名|证件号码|出生日期", "必填|必填，18位|格式：1950-01-31"],
        head_rows=(2, 3),
        heads="姓名 证件号码 出生日期",
        free_rows=(),
    ),
    "instructions above the heads": Shape(
        lines=["填写说明：\n1.带*的必填；\n2.不要改表头。|<|<", "*姓名|*性别|手机号"],
        head_rows=(2, 2),
        heads="姓名 性别 手机号",
        free_rows=(),
    ),
    "instructions below the heads": Shape(
        lines=["#姓名|性别|电话", "#一人一行，从下一行开始填写。|<|<", "#||", "#||"],
        head_rows=(1, 1),
        heads="姓名 性别 电话",
        free_rows=(3, 4),
    ),
    "a column two cells wide": Shape(
        lines=["#姓名|住址|<|电话", "#||<|", "#||<|"],
        head_rows=(1, 1),
        heads="姓名 住址 电话",
        free_rows=(2, 3),
    ),
    "printed numbers and dots": Shape(
        lines=["#序号|姓名|电话", "#1||", "#2||", "#……||", "#合计||"],
        head_rows=(1, 1),
        heads="序号 姓名 电话",
        free_rows=(2, 3, 4),
    ),
    "no lines at all, and a line to sign": Shape(
        lines=["签到表", "序号|姓名|电话", "1", "2", "", "负责人：||填表人："],
        head_rows=(2, 2),
        heads="序号 姓名 电话",
        free_rows=(3, 4, 5),
    ),
    "notes inside the frame": Shape(
        lines=["#序号|姓名|电话", "#||", "#备注：一式两份|<|<", "#社区意见|<|<"],
        head_rows=(1, 1),
        heads="序号 姓名 电话",
        free_rows=(2,),
    ),
    "two printed pages": Shape(
        lines=[
            "名册|<|<",
            "#序号|姓名|电话",
            "#1||",
            "#2||",
            "填表人：",
            "名册|<|<",
            "#序号|姓名|电话",
            "#3||",
            "填表人：",
        ],
        head_rows=(2, 2),
        heads="序号 姓名 电话",
        free_rows=(3, 4, 8),
    ),
    "the street's name in every row": Shape(
        lines=["#序号|街道|姓名|电话", "#1|百果街道||", "#2|百果街道||"],
        head_rows=(1, 1),
        heads="序号 街道 姓名 电话",
        free_rows=(2, 3),
    ),
    "the street's name in the first row": Shape(
        lines=["#街道|姓名|电话", "#百果街道||", "#||"],
        head_rows=(1, 1),
        heads="街道 姓名 电话",
        free_rows=(2, 3),
    ),
    "opinions inside the frame": Shape(
        lines=["#序号|姓名|电话|住址", "#|||", "#社区意见：|<|街道意见：|<"],
        head_rows=(1, 1),
        heads="序号 姓名 电话 住址",
        free_rows=(2,),
    ),
    "an example that only a note points to": Shape(
        lines=["#姓名|电话", "#王小明|13800000000", "#|", "注：第一行为示例。|<"],
        head_rows=(1, 1),
        heads="姓名 电话",
        free_rows=(3,),
    ),
    "a total without a word": Shape(
        lines=["#姓名|电话|金额", "#||", "#||", "#||=SUM(C2:C3)"],
        head_rows=(1, 1),
        heads="姓名 电话 金额",
        free_rows=(2, 3),
    ),
    "each person two rows high": Shape(
        lines=["#姓名|电话", "#|", "#^|^", "#|", "#^|^"],
        head_rows=(1, 1),
        heads="姓名 电话",
        free_rows=(2, 4),
    ),
}


@pytest.mark.parametrize("name", SHAPES)
def test_heads_and_prepared_rows_of_a_blank_list(name: str) -> None:
    shape = SHAPES[name]
    layout = read_layout(draw_workbook(*shape.lines))

    assert layout.head_rows == shape.head_rows
    assert join_column_heads(layout) == shape.heads
    assert layout.free_rows == shape.free_rows
    assert (layout.kind, layout.rows, layout.doubts) == ("blank", (), ())


class ExampleCase(NamedTuple):
    """The rows below the heads, which are rows 2 and 3 of the sheet, and what must be found in them."""

    rows: list[str]
    example_rows: tuple[int, ...]
    entry_rows: list[int]
    doubts: tuple[str, ...] = ()


EXAMPLE_CASES = {
    "red_and_called_example": ExampleCase(["!例|张某某|女"], example_rows=(2,), entry_rows=[]),
    "called_example_above_an_entry": ExampleCase(
        ["#示例|王桂花|女", "#1|沈桂英|女"], example_rows=(2,), entry_rows=[3]
    ),
    "example_in_brackets": ExampleCase(["#1|王桂花（示例）|女"], example_rows=(2,), entry_rows=[]),
    "red_placeholder_names": ExampleCase(["!1|张三|男", "!2|李四|女"], example_rows=(2, 3), entry_rows=[]),
    "black_placeholder_name": ExampleCase(["#1|张三|男"], example_rows=(2,), entry_rows=[], doubts=("example",)),
    "red_first_entry": ExampleCase(
        ["!1|沈桂英|女", "#2|陆阿根|男"], example_rows=(), entry_rows=[2, 3], doubts=("example",)
    ),
    "red_later_entry": ExampleCase(["#1|沈桂英|女", "!2|陆阿根|男"], example_rows=(), entry_rows=[2, 3]),
}


@pytest.mark.parametrize(
    ("rows", "example_rows", "entry_rows", "doubts"), EXAMPLE_CASES.values(), ids=list(EXAMPLE_CASES)
)
def test_example_rows_are_told_from_real_entries(
    rows: list[str], example_rows: tuple, entry_rows: list, doubts: tuple
) -> None:
    """A row is an example if it says so (例, 示例), or if it is red and also has a placeholder name (张三, 李四).

    With only one of these two hints it raises a doubt, and counts as an example only if no real entry follows.
    Rows below the first real entry are not examined.
    """
    layout = read_layout(draw_workbook("#序号|姓名|性别", *rows, "#||"))

    assert layout.example_rows == example_rows
    assert [row.number for row in layout.rows] == entry_rows
    assert layout.doubts == doubts


def test_answers_override_what_was_found() -> None:
    form_file = draw_workbook("甲方|乙方", "#序号|姓名|性别", "#1|张三|男", "#||")

    without_examples = read_layout(form_file, example_rows=[])
    assert [row.values[2] for row in without_examples.rows] == ["张三"]  # column 2 is 姓名

    with_first_row_as_heads = read_layout(form_file, head_rows=(1, 1))
    assert join_column_heads(with_first_row_as_heads) == "甲方 乙方"


def test_heads_that_nothing_confirms_are_a_doubt_until_the_caller_knows_them() -> None:
    form_file = draw_workbook("称呼|门户|来由", "阿婆|东头|送米")
    assert read_layout(form_file).doubts == ("heads",)
    assert read_layout(form_file, knows=lambda heading: heading in {"称呼", "门户"}).doubts == ()


def test_existing_rows_are_read_with_gaps_and_merged_households() -> None:
    layout = read_layout(
        draw_workbook(
            "#户主|姓名|电话",
            "#第一网格|<|<",
            "#周德明|周德明|13800000004",
            "#^|吴月娥|",
            "#户主|姓名|电话",
            "#沈桂英|沈桂英|",
            "#||",
        )
    )

    assert (layout.kind, layout.free_rows) == ("rows", (7,))
    assert [(row.number, row.values, row.open) for row in layout.rows] == [
        (3, {1: "周德明", 2: "周德明", 3: "13800000004"}, ()),
        (4, {1: "周德明", 2: "吴月娥"}, (3,)),
        (6, {1: "沈桂英", 2: "沈桂英"}, (3,)),
    ]


def test_a_remark_about_a_sum_makes_no_total() -> None:
    layout = read_layout(draw_workbook("#序号|姓名|备注", "#1|沈桂英|两月合计", "#|合计|"))

    assert [row.number for row in layout.rows] == [2]
    assert [row.number for row in layout.total_rows] == [3]


def test_grids_and_years_may_be_bare_numbers() -> None:
    layout = read_layout(draw_workbook("#网格|2025|2026", "#1||", "#2||"))

    assert join_column_heads(layout) == "网格 2025 2026"
    assert [row.heads for row in layout.rows] == [("第1网格",), ("第2网格",)]


def test_labels_in_pairs_with_their_cells_are_no_heads() -> None:
    form = read_form(draw_workbook("#总户数||总人口|", "#党员数||低保户数|"))
    assert [blank.heading for blank in form.blanks] == ["总户数", "总人口", "党员数", "低保户数"]


def test_a_locked_line_is_not_offered() -> None:
    form_file = draw_workbook("填报单位：", "#序号|姓名", "#|", then=lambda sheet: sheet.protection.enable())
    assert [blank.reserved for blank in read_layout(form_file).blanks] == [True]


def test_a_second_list_below_is_a_doubt_and_can_be_chosen() -> None:
    form_file = draw_workbook("新增人员", "#序号|姓名|电话", "#||", "", "停发人员", "#序号|姓名|停发时间", "#||")

    first_list = read_layout(form_file)
    assert first_list.free_rows == (3,)
    assert first_list.doubts == ("second-table",)

    second_list = read_layout(form_file, head_rows=(6, 6))
    assert second_list.free_rows == (7,)


def test_the_table_is_found_behind_a_sheet_of_instructions_and_uses_its_codes() -> None:
    def add_sheets(sheet: Any) -> None:
        sheet.title = "填表说明"
        draw_sheet(sheet.parent.create_sheet("名单"), ["姓名|民族|出生日期"])
        draw_sheet(sheet.parent.create_sheet("代码表"), ["民族|学历", "01汉族|1小学", "03回族|2初中"])

    layout = read_layout(
        draw_workbook("项目|填写要求", "出生日期|格式为1950/1/31", "年龄|计算到2026年底", then=add_sheets)
    )

    assert (layout.sheet, layout.doubts, layout.day) == ("名单", (), date(2026, 12, 31))

    _name_column, ethnicity_column, birth_date_column = layout.columns
    assert ethnicity_column.choices == ("01汉族", "03回族")
    assert birth_date_column.date_pattern == "YYYY/M/D"


def test_two_sheets_with_tables_are_a_doubt() -> None:
    def add_second_table(sheet: Any) -> None:
        draw_sheet(sheet.parent.create_sheet("停发"), ["姓名|停发时间"])

    form_file = draw_workbook("姓名|电话", then=add_second_table)

    guessed_layout = read_layout(form_file)
    assert (guessed_layout.sheet, guessed_layout.doubts) == ("Sheet", ("sheet",))

    chosen_layout = read_layout(form_file, sheet="停发")
    assert join_column_heads(chosen_layout) == "姓名 停发时间"
    assert chosen_layout.doubts == ()


def test_column_rules_are_read_from_heads_comments_and_notes() -> None:
    def annotate(sheet: Any) -> None:
        sheet["B1"].font = Font(color="FFFF0000")
        sheet["E1"].comment = Comment("必填。写成yyyy-mm-dd", "民政")
        sheet.add_data_validation(DataValidation("textLength", operator="lessThanOrEqual", formula1="50", sqref="H2"))

    layout = read_layout(
        draw_workbook(
            "#姓名*|电话|性别\n1.男 2.女|独居（是/否）|出生日期|入住时间|低保|情况（限80字）|户籍|本人签字",
            "#|||||||||",
            "说明：1.入住时间填写为2020.07，低保的打“√”。2.户籍：1-本地，2-外地。3.没有的项目划“—”。|<|<|<|<|<",
            then=annotate,
        )
    )
    by_name = {column.heading: column for column in layout.columns}
    # These are required by a star, by a red head and by a comment.
    assert [name for name, column in by_name.items() if column.required] == ["姓名", "电话", "出生日期"]
    assert {name: column.choices for name, column in by_name.items() if column.choices} == {
        "性别": ("男", "女"),
        "独居": ("是", "否"),
        "户籍": ("1-本地", "2-外地"),
    }
    assert by_name["性别"].codes == {"男": "1", "女": "2"}
    assert by_name["情况"].longest == 50  # the cell's validation, not the 80 of its head
    assert layout.nothing == "—"
    assert by_name["出生日期"].date_pattern == "YYYY-MM-DD"
    assert by_name["入住时间"].date_pattern == "YYYY.MM"
    assert [name for name, column in by_name.items() if column.tick] == ["低保"]
    assert [name for name, column in by_name.items() if not column.writable] == ["本人签字"]


@pytest.mark.parametrize(("sample", "pattern"), [("1950-07-01", ""), ("1950年7月1日", ""), ("19500701", "YYYYMMDD")])
def test_a_column_formatted_as_dates_takes_text_only_for_bare_digits(sample: str, pattern: str) -> None:
    """With a `date_pattern`, dates are written as text of that pattern. With "", they are written as real dates."""

    def format_as_date(sheet: Any) -> None:
        sheet["B2"].number_format = 'yyyy"年"m"月"d"日"'

    form_file = draw_workbook(f"#姓名|出生日期（如{sample}）", "#|", then=format_as_date)

    _name_column, birth_date_column = read_layout(form_file).columns

    assert birth_date_column.date_pattern == pattern


def test_a_count_table_with_a_row_for_each_community() -> None:
    layout = read_layout(
        draw_workbook(
            "#序号|村（社区）|网格员姓名|总人口|其中|<",  # rows 1 and 2 are the heads
            "#^|^|^|^|人数（男）|人数（女）",
            "#|||人|人|人",  # row 3 has the units
            "#甲|乙|丙|1=2+3|2|3",  # row 4 has the columns' codes
            "#|合  计||=SUM(D6:D7)||",  # row 5 is the total, with a formula in column 4
            "#1|河埠头|王芳|||",  # columns 4 to 6 are empty
            "#2|桂花新村|李明|—||",  # column 4 is struck out
        )
    )

    assert (layout.kind, layout.head_rows, layout.label_columns) == ("counts", (1, 4), (2,))
    assert join_column_heads(layout) == "序号 村(社区) 网格员姓名 总人口 其中/人数男 其中/人数女"
    # Every empty cell to the right of the label column is open. In the total, that includes column 3.
    assert [(row.heads, row.open) for row in layout.rows] == [(("河埠头",), (4, 5, 6)), (("桂花新村",), (5, 6))]
    assert [(row.number, row.open) for row in layout.total_rows] == [(5, (3, 5, 6))]


def test_a_count_table_whose_figures_run_downwards() -> None:
    layout = read_layout(
        draw_workbook(
            "#指标名称|<|代码|计量单位|第一网格|第二网格",
            "#一、人口|<|<|<|<|<",
            "#常住人口|<|101|人||",
            "#  其中：女性|<|102|人||",
            "#  党员|<|103|人||",
            "#二、保障|<|<|<|<|<",
            "#低保|户数|201|户||",
            "#^|人数|202|人||",
        )
    )

    assert [(row.heads, row.unit, row.open) for row in layout.rows] == [
        (("人口", "常住人口"), "人", (5, 6)),
        (("人口", "常住人口", "女性"), "人", (5, 6)),
        (("人口", "常住人口", "党员"), "人", (5, 6)),
        (("保障", "低保", "户数"), "户", (5, 6)),
        (("保障", "低保", "人数"), "人", (5, 6)),
    ]


@pytest.mark.parametrize("corner", ["", "      性别\n年龄段"])
def test_a_cross_table_with_an_empty_or_divided_corner(corner: str) -> None:
    layout = read_layout(draw_workbook(f"#{corner}|男|女|合计", "#60-69岁|||=B2+C2", "#70岁及以上|||=B3+C3"))
    assert [(row.heads, row.open) for row in layout.rows] == [(("60-69岁",), (2, 3)), (("70岁及以上",), (2, 3))]


@pytest.mark.parametrize(
    ("note", "day"),
    [
        ("年龄算到2026年6月30日。", date(2026, 6, 30)),
        ("数据截至：2026-03-31", date(2026, 3, 31)),
        ("统计时点为2028年2月底", date(2028, 2, 29)),
        ("报送截止2026年7月5日，统计至2026年6月30日", date(2026, 6, 30)),
        ("请于2026年7月5日前报送", None),
        ("截至2026年2月30日", None),
    ],
)
def test_as_of_date_is_read_from_a_note(note: str, day: date | None) -> None:
    assert find_form_as_of_date([note]) == day


@pytest.mark.parametrize(
    ("hint", "pattern"),
    [
        ("1950年07月", "YYYY年MM月"),
        ("如19500131", "YYYYMMDD"),
        ("××××年××月××日", "YYYY年MM月DD日"),
        ("1950.10", "YYYY.MM"),
        ("990101195001310011", ""),
    ],
)
def test_date_pattern_is_inferred_from_a_hint(hint: str, pattern: str) -> None:
    assert infer_date_pattern(hint) == pattern


def test_symbol_for_nothing_to_report_is_found_only_where_a_note_names_one() -> None:
    assert find_nothing_to_report_symbol(["没有的项目写“/”。"]) == "/"
    assert find_nothing_to_report_symbol(["没有身份证的写明原因"]) == ""


OLD_OFFICE_SIGNATURE = b"\xd0\xcf\x11\xe0"


@pytest.mark.parametrize(
    ("form_file", "reason"),
    [
        (OLD_OFFICE_SIGNATURE + "WordDocument".encode("utf-16-le"), "doc"),
        (OLD_OFFICE_SIGNATURE + "Workbook".encode("utf-16-le"), "xls"),
        (OLD_OFFICE_SIGNATURE + "EncryptedPackage".encode("utf-16-le"), "encrypted"),
        (b'<?xml version="1.0"?><?mso-application progid="Word.Document"?>', "doc"),
        (b"{\\rtf1\\ansi", "doc"),
        (b"<html><body><table><tr><td>", "xls"),
        (b"%PDF-1.7", "not-xlsx"),
        (b"", "not-xlsx"),
    ],
)
def test_another_kind_of_file_is_refused_by_its_name(form_file: bytes, reason: str) -> None:
    with pytest.raises(BadWorkbookError, match=f"^{reason}$"):
        read_form(form_file)


def test_a_notice_has_nothing_to_fill() -> None:
    for form_file in (
        draw_workbook(),
        draw_workbook("通知", "请各社区于月底前报送。"),
        draw_document("通知", "现通知如下：", "请于月底前报送。"),
    ):
        with pytest.raises(BadWorkbookError, match="no-table"):
            read_form(form_file)


@pytest.mark.parametrize(
    "lines",
    [
        ["#序号|姓名|性别", "#1|秦玉珠电话：13900000003|", "#2|王芳|", "#3|以下空白|"],
        ["#姓名|性别|年龄", "#秦玉珠 电话：13900000003||", "#王芳||", "#联系电话：13900000004||"],
        ["#姓名|性别|年龄", "#王芳||", "#秦玉珠（电话：13900000003）||", "贺敏 电话：13900000004"],
        ["姓名|性别|年龄", "王芳|女|", "秦玉珠 电话：13900000003||", "填表人 电话：13900000004"],
    ],
)
def test_a_name_with_a_labelled_telephone_is_no_footer(lines: list[str]) -> None:
    assert [row.number for row in read_layout(draw_workbook(*lines)).rows] == [2, 3]
