"""Filling lists and count tables; the results are read with openpyxl.

Forms are drawn as text: `|` parts the cells, `#` begins a ruled row and `!` a red one, and `<` and `^` merge a cell
with the one to its left or above. Rows and columns count from 1. A problem's `index` is that of the given row.
"""

from __future__ import annotations

import io
import re
import zipfile
from datetime import date, datetime
from typing import Any

import pytest
from openpyxl.comments import Comment
from openpyxl.worksheet.datavalidation import DataValidation
from openpyxl.worksheet.table import Table

from mulin.engines.workbook import Filled, ReadBackError, empty_form, fill_sheet
from mulin.engines.workbook.copies import CopiedRows
from tests.engines.workbook.forms import UNLOCKED, draw_sheet, draw_workbook, open_sheet, read_layout, read_sheet_lines

NAMES = ["沈桂英", "陆阿根", "周德明", "吴月娥", "蒋宝林"]
ALLOWANCE = (
    "高龄津贴花名册|<|<|<|<|<",
    "填报单位（盖章）：                填报日期：    年   月   日|<|<|<|<|<",
    "#序号|姓名|身份证号码|出生年月|年龄|月标准",
    '#|||||=IF(E4="","",IF(E4>=90,200,100))',
    '#|||||=IF(E5="","",IF(E5>=90,200,100))',
    "#合计|<|<|<|<|=SUM(F4:F5)",
    "出生年月写成1940.03的样子。|<|<|<|<|<",
)


def fill_form(data: bytes, rows: Any = (), **more: Any) -> Filled:
    """Fill a form; each of `rows` maps column numbers, and the keyword `cells` maps (row, column), to values."""
    return fill_sheet(data, read_layout(data), rows=rows, **more)


def build_name_rows(count: int, column: int = 2) -> list[dict[int, str]]:
    return [{column: name} for name in NAMES[:count]]


def unpack_workbook(form_file: bytes) -> str:
    with zipfile.ZipFile(io.BytesIO(form_file)) as file:
        return "".join(file.read(name).decode() for name in file.namelist())


def test_a_list_grows_and_keeps_texts_as_texts() -> None:
    form_file = draw_workbook(*ALLOWANCE)
    blanks = {blank.heading: blank.key for blank in read_layout(form_file).blanks}
    # The columns are 2 (B) the name, 3 (C) the identity number, 4 (D) the month of birth and 5 (E) the age.
    # These four entries go into the rows 4 to 7, and the total moves down to row 8.
    rows = [
        {2: "=沈桂英", 3: "990101193503080124", 4: date(1935, 3, 8), 5: 91},
        {2: "周德明", 3: 990101194010120516, 4: date(1940, 10, 12), 5: 85},
        {2: "=1+1 <&> _x0041_", 3: None, 4: date(1932, 11, 2), 5: 93},
        {2: "吴\x00月娥", 3: "007301"},
    ]
    blank_values = {blanks["填报单位"]: "桂花社区", blanks["填报日期"]: date(2026, 7, 1)}

    filled = fill_form(form_file, rows, blanks=blank_values)

    # "_x005F" escapes the underscore of "_x0041_", which a spreadsheet would otherwise show as "A".
    lines = [line.replace("_x005F", "") for line in read_sheet_lines(filled.files[0], first=2)]
    assert lines == [
        "填报单位（盖章）：桂花社区        填报日期：    2026年7月1日",
        "序号|姓名|身份证号码|出生年月|年龄|月标准",
        "1|=沈桂英|990101193503080124|1935.03|91|200",
        "2|周德明|990101194010120516|1940.10|85|100",
        "3|=1+1 <&> _x0041_||1932.11|93|200",
        "4|吴月娥|007301",
        "合计|||||500",
        "出生年月写成1940.03的样子。",
    ]

    sheet = open_sheet(filled.files[0], results=False)
    names_like_formulas = ("B4", "B6")
    texts_like_numbers = ("C5", "D5", "D6")  # an identity number and two months of birth
    assert {sheet[name].data_type for name in names_like_formulas + texts_like_numbers} == {"s"}  # strings
    assert sheet["F7"].value == '=IF(E7="","",IF(E7>=90,200,100))'
    assert sheet["F8"].value == "=SUM(F4:F7)"
    assert filled.added_rows == 2  # the form had two free rows
    assert filled.problems == []
    assert filled.uncomputed == []


def test_the_example_gives_way_and_no_row_stays_red() -> None:
    form_file = draw_workbook(
        "#序号|姓名|独居（打√）|金额", "!例|张某某|√|100", "#1|||=LEN(B3)", "#2|||=LEN(B4)", "#3|||=LEN(B5)"
    )
    filled = fill_form(form_file, [{2: "沈桂英", 3: True}, {2: "陆阿", 3: False}]).files[0]

    # The example's row becomes the first row of the list, so the form has four rows, and they are numbered anew.
    # 金额 is the length of the name.
    assert read_sheet_lines(filled, first=2) == ["1|沈桂英|√|3", "2|陆阿||2", "3|||0", "4|||0"]
    former_example_row = open_sheet(filled)[2]
    assert "FF0000" not in str([cell.font.color.rgb for cell in former_example_row])
    assert "张某某" not in unpack_workbook(filled)


def test_an_example_that_is_the_only_row_is_the_model_but_not_red() -> None:
    form_file = draw_workbook("#姓名|电话", "!张三|13800000000", "填表人：")
    filled = fill_form(form_file, build_name_rows(2, column=1)).files[0]

    assert read_sheet_lines(filled, first=2) == ["沈桂英", "陆阿根", "填表人："]

    sheet = open_sheet(filled)
    for cell in (sheet["A2"], sheet["A3"]):
        assert cell.font.color is None
        assert cell.border.left.style == "thin"


@pytest.mark.parametrize(("end", "covered"), [(1000, "B2:B1000"), (3, "B2:B6")])
def test_a_template_without_lines_goes_on_and_its_drop_down_covers_every_row(end: int, covered: str) -> None:
    rule = DataValidation("list", formula1='"1-是,0-否"', sqref=f"B2:B{end}")
    form_file = draw_workbook("#姓名|是否独居", then=lambda sheet: sheet.add_data_validation(rule))
    filled = fill_form(form_file, [{1: name, 2: name == "沈桂英"} for name in NAMES]).files[0]

    assert read_sheet_lines(filled, first=2) == [
        "沈桂英|1-是",
        "陆阿根|0-否",
        "周德明|0-否",
        "吴月娥|0-否",
        "蒋宝林|0-否",
    ]

    sheet = open_sheet(filled)
    assert str(sheet.data_validations.dataValidation[0].sqref) == covered
    assert not sheet["A6"].has_style  # the heads were not its model


def test_an_excel_table_grows() -> None:
    table = Table(displayName="people", ref="A1:B2")
    form_file = draw_workbook("姓名|电话", "|", then=lambda sheet: sheet.add_table(table))
    filled = fill_form(form_file, build_name_rows(3, column=1)).files[0]

    assert open_sheet(filled).tables["people"].ref == "A1:B4"


def protect_sheet(sheet: Any) -> None:
    """Protect the sheet, and leave only B2 and B3 open."""
    sheet.protection.sheet = True
    for row in (2, 3):
        sheet.cell(row, 2).protection = UNLOCKED


def test_a_protected_form_is_copied_when_its_rows_run_out() -> None:
    form_file = draw_workbook("#序号|姓名|字数", "#1||=LEN(B2)", "#2||=LEN(B3)", "填表人：", then=protect_sheet)
    rows = [*build_name_rows(4), {2: "蒋宝林", 3: 7}]  # the last also has a value for the locked third column

    filled = fill_form(form_file, rows)

    assert [read_sheet_lines(file, first=2) for file in filled.files] == [
        ["1|沈桂英|3", "2|陆阿根|3", "填表人："],
        ["1|周德明|3", "2|吴月娥|3", "填表人："],
        ["1|蒋宝林|3", "2||0", "填表人："],
    ]
    assert all(open_sheet(file).protection.sheet for file in filled.files)
    assert [(problem.reason, problem.cell, problem.index) for problem in filled.problems] == [("locked", "C2", 4)]


def test_further_copies_do_not_repeat_the_rows_that_the_form_came_with() -> None:
    form_file = draw_workbook("#序号|姓名", "#1|钱福生", "#2|孙阿娣", then=protect_sheet)
    filled = fill_form(form_file, build_name_rows(1))

    assert [read_sheet_lines(file, first=2) for file in filled.files] == [["1|钱福生", "2|孙阿娣"], ["1|沈桂英", "2"]]


def test_a_form_that_is_locked_all_over_takes_nobody_and_says_so() -> None:
    form_file = draw_workbook("#序号|姓名", "#|", then=lambda sheet: sheet.protection.enable())
    filled = fill_form(form_file, build_name_rows(2))

    assert [(problem.reason, problem.index) for problem in filled.problems] == [("locked", 0), ("locked", 1)]
    assert len(filled.files) == 1


def test_existing_rows_are_kept_and_new_ones_follow() -> None:
    form_file = draw_workbook("#序号|姓名|电话|人数", "#7|陆 阿根|13900000000|", "#8|沈桂英||", "#合计|||")
    # `cells` counts the rows of the form as it is given, before any row is inserted.
    cells = {
        (2, 2): "陆阿根",  # the same name but for a space
        (2, 3): "13800000002",  # the form has another number
        (3, 3): "13800000001",
        (4, 4): 3,  # the row of the total, which the new name then pushes down to row 5
    }
    filled = fill_form(form_file, [{2: "周德明"}], cells=cells)

    assert read_sheet_lines(filled.files[0], first=2) == [
        "7|陆 阿根|13900000000",
        "8|沈桂英|13800000001",
        "9|周德明",
        "合计|||3",
    ]
    assert [(problem.reason, problem.cell, problem.wanted, problem.found) for problem in filled.problems] == [
        ("differs", "C2", "13800000002", "13900000000")
    ]


LAST_MONTH = ("#序号|户主|姓名", "#1|钱福生|钱福生", "#2|^|孙阿娣", "#3|赵阿三|赵阿三", "填表人：")


def test_last_months_rows_are_replaced_and_leave_no_trace() -> None:
    rows = [{2: name, 3: name} for name in NAMES[:2]]
    filled = fill_form(draw_workbook(*LAST_MONTH), rows, replace=True).files[0]

    assert read_sheet_lines(filled, first=2) == ["1|沈桂英|沈桂英", "2|陆阿根|陆阿根", "", "填表人："]
    assert not re.search("钱福生|孙阿娣|赵阿三", unpack_workbook(filled))


def test_an_emptied_form_names_nobody() -> None:
    def annotate(sheet: Any) -> None:
        sheet["C3"].comment = Comment("孙阿娣住院了", "王芳")
        sheet.protection.enable()

    form_file = draw_workbook(*LAST_MONTH, then=annotate)
    emptied = empty_form(form_file, read_layout(form_file))

    assert emptied is not None
    assert read_layout(emptied).kind == "blank"
    assert re.findall("钱福生|孙阿娣|赵阿三", unpack_workbook(emptied)) == []


def test_a_form_with_names_on_another_sheet_cannot_be_emptied() -> None:
    def add_copy(sheet: Any) -> None:
        draw_sheet(sheet.parent.create_sheet("上月"), LAST_MONTH)

    form_file = draw_workbook(*LAST_MONTH, then=add_copy)

    assert empty_form(form_file, read_layout(form_file)) is None


def test_counts_are_summed_and_unknown_stays_empty() -> None:
    form_file = draw_workbook("#社区|总人口|低保", "#合计|=SUM(B3:B4)|=SUMIF(C3:C4,1)", "#河埠头|9|9", "#青石桥|9|")
    filled = fill_form(form_file, cells={(3, 2): 1, (3, 3): 0, (4, 2): None}, replace=True)

    assert read_sheet_lines(filled.files[0], first=2) == ["合计|1", "河埠头|1|0", "青石桥"]
    assert filled.uncomputed == ["Sheet!C2"]  # the SUMIF, which is left for a spreadsheet to compute


def test_placeholder_zeros_are_cleared_even_where_the_figure_is_unknown() -> None:
    filled = fill_form(draw_workbook("#社区|人数", "#河埠头|0", "#青石桥|0"), cells={(2, 2): 7})

    assert read_sheet_lines(filled.files[0], first=2) == ["河埠头|7", "青石桥"]
    assert filled.problems == []


def test_a_list_in_two_halves_runs_down_the_left_first() -> None:
    form_file = draw_workbook("#序号|姓名|序号|姓名", "#1||3|", "#2||4|", "居委会（盖章）")
    filled = fill_form(form_file, build_name_rows(5)).files[0]

    assert read_sheet_lines(filled, first=2) == ["1|沈桂英|4|吴月娥", "2|陆阿根|5|蒋宝林", "3|周德明", "居委会（盖章）"]


def test_printed_words_and_boxes_are_in_new_rows_too() -> None:
    form_file = draw_workbook("#街道|姓名|独居|性别（1男 2女）", "#百果街道||□是 □否|", "#百果街道||□是 □否|")
    filled = fill_form(
        form_file, [{2: "沈桂英", 3: True, 4: "女"}, {2: "陆阿根"}, {1: "百果街道", 2: "周德明", 3: "否", 4: "男"}]
    )

    assert read_sheet_lines(filled.files[0], first=2) == [
        "百果街道|沈桂英|☑是 □否|2",
        "百果街道|陆阿根|□是 □否",
        "百果街道|周德明|□是 ☑否|1",
    ]
    assert filled.problems == []


def test_a_hidden_row_is_skipped_and_a_merge_of_empty_rows_is_undone() -> None:
    def hide(sheet: Any) -> None:
        sheet.row_dimensions[4].hidden = True

    # The form merges 户主 over rows 2 and 3, for a household of two. Left merged, it would hide the second name.
    form_file = draw_workbook("#户主|姓名", "#|", "#^|", "#|", "#|", then=hide)
    filled = fill_form(form_file, [{1: name, 2: name} for name in NAMES[:3]])

    assert read_sheet_lines(filled.files[0], first=2) == ["沈桂英|沈桂英", "陆阿根|陆阿根", "", "周德明|周德明"]


def test_rows_that_cannot_be_copied_give_further_files() -> None:
    # Every cell is merged over both rows, so they are one tall entry and not two entries of a household. A new row
    # would be a copy of the last row, which is only half of that entry, so this list cannot grow.
    form_file = draw_workbook("#姓名|电话", "#|", "#^|^", "填表人：")
    filled = fill_form(form_file, build_name_rows(2, column=1))

    assert [read_sheet_lines(file, first=2) for file in filled.files] == [
        ["沈桂英", "", "填表人："],
        ["陆阿根", "", "填表人："],
    ]


def test_a_long_text_is_reported_or_given_room_and_never_cut() -> None:
    def fix_heights(sheet: Any) -> None:
        sheet.row_dimensions[2].height = 20
        sheet.column_dimensions["B"].width = 20.5
        sheet.add_data_validation(DataValidation("list", formula1='"是,否"', sqref="D2"))

    form_file = draw_workbook("#工单编号|办理情况（50字以内）|办结时间|是否解决", "#|||", then=fix_heights)
    filled = fill_form(form_file, [{2: "修" * 51, 4: "不详"}, {2: "修" * 50, 3: date(2026, 6, 30)}])

    assert [(problem.reason, problem.cell, problem.index) for problem in filled.problems] == [
        ("too-long", "B2", 0),
        ("not-a-choice", "D2", 0),
    ]

    sheet = open_sheet(filled.files[0])
    assert sheet["B2"].value is None
    assert sheet.row_dimensions[2].height == 20

    assert sheet["B3"].value == "修" * 50
    assert sheet["B3"].alignment.wrap_text is True
    # Ten characters fit in a line, so there are five lines. A line takes 1.35 times the font's 11 points, and the row 4
    # points of padding: 5 * 11 * 1.35 + 4 = 78.25, which is rounded up.
    assert sheet.row_dimensions[3].height == 79
    assert sheet["C3"].value == datetime.fromisoformat("2026-06-30")


def add_namespace_prefix(form_file: bytes) -> bytes:
    """Return the workbook with "x:" before the name in every opening and closing tag of its first sheet."""
    output = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(form_file)) as file, zipfile.ZipFile(output, "w") as copy:
        for name in file.namelist():
            text = file.read(name).decode()
            if name.endswith("sheet1.xml"):
                text = re.sub(r"<(/?)(?=\w)", r"<\1x:", text).replace("xmlns=", "xmlns:x=")
            copy.writestr(name, text)
    return output.getvalue()


def test_a_sheet_whose_elements_have_a_prefix_is_filled() -> None:
    form_file = add_namespace_prefix(draw_workbook(*ALLOWANCE))

    filled = fill_form(form_file, build_name_rows(3)).files[0]

    assert read_sheet_lines(filled, first=6)[0] == "3|周德明"


@pytest.mark.parametrize(
    ("old", "new"),
    [("周德明", "周明"), ('r="B6"', 'r="G6"'), ('<row r="6"', '<row r="5"'), ("</row>", "</row")],
    ids=["wrong_text", "wrong_column", "wrong_row", "broken_xml"],
)
def test_a_file_that_does_not_show_what_was_written_is_not_handed_out(monkeypatch, old: str, new: str) -> None:
    serialize = CopiedRows.serialize
    monkeypatch.setattr(CopiedRows, "serialize", lambda copies: serialize(copies).replace(old, new))
    with pytest.raises(ReadBackError):
        fill_form(draw_workbook(*ALLOWANCE), build_name_rows(3))


def test_a_merge_that_would_hide_somebody_is_noticed(monkeypatch) -> None:
    # Break the writer: the merge of "填表人" stays in row 3, where the second name goes.
    monkeypatch.setattr("mulin.engines.workbook.insertion._shift_merged_areas", lambda _sheet, _insertion: None)
    monkeypatch.setattr("mulin.engines.workbook.sheet.Sheet.find_merge", lambda _sheet, _row, _column: None)
    with pytest.raises(ReadBackError, match="B3"):
        fill_form(draw_workbook("#序号|姓名", "#|", "填表人：|<"), build_name_rows(2))


# From twelve digits on, a spreadsheet would show a number as 1E+11.
@pytest.mark.parametrize(
    ("value", "stored_value"),
    [(-99_999_999_999, -99_999_999_999), (-(10**11), "-100000000000"), (10**11, "100000000000")],
)
def test_a_long_number_in_a_labelled_cell_is_a_text_whatever_its_sign(value: int, stored_value: object) -> None:
    form_file = draw_workbook("收支情况表|<|<|<", "#填报单位||本年结余|", "#负责人||联系电话|")
    (blank,) = (candidate for candidate in read_layout(form_file).blanks if candidate.heading == "本年结余")
    filled = fill_form(form_file, blanks={blank.key: value}).files[0]

    assert open_sheet(filled)["D2"].value == stored_value
