"""Forms in several parts, and labels whose brackets change the answer, filled through the pages.

A form is drawn a line for each row, with bars between its cells. A line that begins with # is ruled; a cell < is
merged with the one to its left, a cell ^ with the one above. Rows that are read back have no trailing empty cells.

The worker's community, 桂花新村, has ten residents in two grids (网格). On 30 June 2026 its households are:

    grid 1  沈桂英 (woman, 91), who lives alone (独居) on the subsistence allowance (低保)
            陆阿根 (man, 80 that day, Party member 党员) and 顾秀珍 (woman, 79)
            周德明 (man, 85), his wife 吴月娥 (83, disabled 残疾) and 周建华 (man, 56), all on 低保
    grid 2  another 沈桂英 (woman, 68), who lives alone
            蒋宝林 (man, 93)
            杨小兰 (woman, 35) and 龙志强 (man, 37)

Lists are in this order. 河埠头 has one resident, aged 65, and 青石桥 has none. In a title or label, 高龄 means 80 or
older, and 老年人 60 or older.
"""

from __future__ import annotations

import io
import re

import openpyxl
import pytest

from mulin.core.people.models import Person
from tests.browsing import Page
from tests.engines.workbook.forms import draw_document, draw_sheet, draw_workbook, read_document_lines, read_sheet_lines

JUNE = "说明：统计到2026年6月30日。"


def fill_form(desk, *lines: str, first: int = 3) -> list[str]:
    """Return the rows from the sheet's row `first`, which is the one below the heads, up to the closing note."""
    desk.upload(draw_workbook(*lines, JUNE))
    return read_sheet_lines(desk.download(), first)[:-1]


@pytest.mark.parametrize(
    ("first_section", "second_section", "expected"),
    [
        (
            "一、80-90周岁",
            "二、90周岁以上",
            ["1|陆阿根", "2|周德明", "3|吴月娥", "二、90周岁以上", "1|沈桂英", "2|蒋宝林"],
        ),
        (
            "（一）第二网格",
            "（二）第一网格",
            ["1|蒋宝林", "（二）第一网格", "1|沈桂英", "2|陆阿根", "3|周德明", "4|吴月娥"],
        ),
        ("低保对象", "残疾人", ["1|沈桂英", "2|周德明", "3|吴月娥", "残疾人", "1|吴月娥"]),
    ],
    ids=["ages", "grids", "marks"],
)
def test_each_section_of_a_list_gets_its_own_people(worker, first_section, second_section, expected):
    """The title selects the five who are 80 or older, and each section lists those of them whom its heading describes.

    `expected` begins below the first section's heading: its numbered people, the second heading, and then its people.
    """
    rows = fill_form(
        worker,
        "高龄老人名册",
        "#序号|姓名|备注",
        f"#{first_section}|<|<",
        "#||",
        f"#{second_section}|<|<",
        "#||",
        first=4,
    )
    assert rows == expected


def test_people_in_no_section_are_named_and_an_unclear_section_is_refused(worker):
    def upload(second_section: str) -> str:
        return worker.upload(
            draw_workbook("高龄老人名册", "#序号|姓名", "#低保对象|<", "#|", f"#{second_section}|<", "#|", JUNE)
        )

    page = upload("残疾人")
    assert "2 人不属于表中任何部分，未填入：陆阿根、蒋宝林" in page

    page = upload("本月停发")
    assert "该表格分为多个部分（低保对象、本月停发）" in page
    assert "data-refusal>该表格分为多个部分" in worker.client.get(worker.url + "?do=download").text


def test_a_protected_section_that_runs_out_of_rows_is_refused(worker):
    def protect(sheet) -> None:
        sheet.protection.sheet = True
        for cell in (*sheet[4], *sheet[6]):  # the one free row of each section
            cell.protection = openpyxl.styles.Protection(locked=False)

    form = draw_workbook("高龄老人名册", "#序号|姓名", "#80-89岁|<", "#|", "#90岁以上|<", "#|", JUNE, then=protect)

    page = worker.upload(form)

    assert "请撤销工作表保护" in page


def test_two_lists_side_by_side_under_heads_of_their_own(worker):
    heads = ("高龄老人名册", "#90周岁以上|<|80-89周岁|<", "#序号|姓名|序号|姓名")
    assert fill_form(worker, *heads, "#|||", first=4) == ["1|沈桂英|1|陆阿根", "2|蒋宝林|2|周德明", "||3|吴月娥"]


def test_lists_for_age_bands_need_no_numbers_and_pairs_stay_one_list(worker):
    heads = ("高龄老人名册", "#90岁以上|<|80-89岁|<", "#姓名|年龄|姓名|年龄")
    assert fill_form(worker, *heads, "#|||", first=4) == ["沈桂英|91|陆阿根|80", "蒋宝林|93|周德明|85", "||吴月娥|83"]

    heads = ("党员名册", "#本人|<|联系人|<", "#姓名|性别|姓名|性别")
    assert fill_form(worker, *heads, "#|||", first=4) == ["陆阿根|男"]


def test_heads_repeated_for_each_age_band(worker):
    table = ("#序号|姓名", "#|")
    rows = fill_form(worker, "高龄老人名册", "一、90岁以上", *table, "二、80-89岁", *table, first=4)
    assert rows == ["1|沈桂英", "2|蒋宝林", "二、80-89岁", "序号|姓名", "1|陆阿根", "2|周德明", "3|吴月娥"]


def test_rows_without_lines_stay_above_their_total(worker):
    rows = fill_form(worker, "低保人员名单", "序号|姓名", "", "合计", "")
    assert rows == ["1|沈桂英", "2|周德明", "3|吴月娥", "4|周建华", "合计", ""]


def test_bare_bands_are_ages_in_a_table_about_ages(worker):
    table = ("#社区|60-79|80以上|90岁+", "#桂花新村|||")
    assert fill_form(worker, "老年人统计表", *table) == ["桂花新村|2|5|2"]
    assert fill_form(worker, "统计表", *table) == ["桂花新村|||2"]


HALVES = ("老年人数", "#社区|人数|社区|人数", "#河埠头||桂花新村|", "#青石桥||合计|")


def test_each_half_of_a_count_table_has_its_own_labels(office):
    assert fill_form(office, *HALVES) == ["河埠头|1|桂花新村|7", "青石桥||合计|8"]

    rows = ("#总户数||总人口|", "#党员||低保户数|", "#残疾人||楼栋数|")
    office.upload(draw_workbook("基本情况统计表", "#项目|数量|项目|数量", *rows, JUNE))
    lines = read_sheet_lines(office.download(), first=3)
    assert lines[1:3] == ["党员|1|低保户数|2", "残疾人|1|楼栋数"]  # buildings (楼栋) are no count of residents


@pytest.mark.parametrize(
    ("label", "expected"),
    [
        ("老年人（不含低保）", ""),  # a condition in brackets that is not understood leaves the cell empty
        ("残疾人（一、二级）", "1"),
        ("老年人（独居的）", "2"),
        ("独居老人数（人）", "2"),  # only a unit
        ("79岁以下（含79岁）", "5"),  # aged 35, 37, 56, 68 and 79
        ("79岁以下（不含79岁）", "4"),
        ("80岁以上（不含80岁）", "4"),  # aged 83, 85, 91 and 93
        ("60（含）-80（不含）周岁", "2"),
        ("党员（1=2+3）", "1"),  # only a formula for checking the columns
    ],
)
def test_brackets_narrow_a_count_or_leave_it_empty(worker, label, expected):
    with_label_as_head = fill_form(worker, "统计表", f"#社区|{label}|总人口", "#桂花新村||")
    assert with_label_as_head == [f"桂花新村|{expected}|10"]

    _population_row, label_row = fill_form(worker, "统计表", "#指标|数量", "#总人口|", f"#{label}|")
    assert label_row == f"{label}|{expected}".rstrip("|")


def test_a_count_table_whose_title_is_not_understood_asks(worker):
    table = ("#社区|人数|女", "#桂花新村||")
    page = worker.upload(draw_workbook("空巢老人统计表", *table, JUNE))
    assert "无法从标题判断统计对象" in page

    worker.do("who", mark="alone")
    assert read_sheet_lines(worker.download(), first=3)[0] == "桂花新村|2|2"
    assert fill_form(worker, "桂花新村社区人口统计表", *table) == ["桂花新村|10|5"]


def test_a_total_beside_the_titles_own_count_is_everybody(worker):
    assert fill_form(worker, "老年人统计表", "#社区|总人数|60岁以上人数", "#桂花新村||") == ["桂花新村|10|7"]


def test_two_labels_under_one_head(worker):
    """The head 类别 (category) spans two columns, so each row has a group and a label, as in 性别|男 (sex, male)."""
    rows = ("#性别|男||", "#^|女||", "#居住情况|独居||")

    # The figures count those aged 60 to 79, and then those of 80 or older.
    assert fill_form(worker, "老年人统计表", "#类别|<|60-79岁|80岁以上", *rows) == [
        "性别|男|0|3",  # the men are 80, 85 and 93
        "|女|2|2",  # the women are 68 and 79, and 83 and 91
        "居住情况|独居|1|1",  # those who live alone are 68 and 91
    ]


def test_another_sheet_lists_other_people(worker):
    book = openpyxl.Workbook()
    book.remove(book.active)
    for name in ("80-89岁", "90岁以上"):
        draw_sheet(book.create_sheet(name), ["高龄津贴发放表", "#姓名|年龄", "#|", JUNE])

    buffer = io.BytesIO()
    book.save(buffer)

    # In the second month the form is known, and what was remembered of one sheet must not be applied to the other.
    for _month in range(2):
        # One fill covers one sheet, by default the first. `read_sheet_lines` too reads the first unless given a `name`.
        worker.upload(buffer.getvalue())
        with_first_sheet = worker.download()
        *people_rows, _note = read_sheet_lines(with_first_sheet, first=3)
        assert people_rows == ["陆阿根|80", "周德明|85", "吴月娥|83"]

        # To fill the second sheet, the worker uploads the half-filled file and chooses that sheet.
        worker.upload(with_first_sheet)
        worker.do("layout", sheet="90岁以上")
        with_both_sheets = worker.download()
        assert read_sheet_lines(with_both_sheets) == read_sheet_lines(with_first_sheet)  # the first sheet is unchanged
        *people_rows, _note = read_sheet_lines(with_both_sheets, first=3, name="90岁以上")
        assert people_rows == ["沈桂英|91", "蒋宝林|93"]


def test_divided_columns_get_ticks_and_date_parts(worker):
    """The only Party member, 陆阿根, was born on 30 June 1946 and has the telephone number 13800000002."""
    heads = ("#姓名|性别|<|出生|<|<|联系方式|<", "#^|男|女|年|月|日|本人|子女")
    assert fill_form(worker, "党员名册", *heads, "#|||||||", first=4) == ["陆阿根|√||1946|6|30|13800000002"]
    # With 公示 (public notice) in the title, the birthday is left out and the telephone number is masked.
    assert fill_form(worker, "党员公示名单", *heads, "#|||||||", first=4) == ["陆阿根|√||1946|||138****0002"]


def test_brackets_that_ask_for_another_value_or_a_code(worker):
    heads = "#姓名|年龄（虚岁）|身份证号（后六位）|是否独居（是填1，否填0）|性别（填1或2，1为男，2为女）"
    # The traditional age (虚岁) and the last six digits are not on offer, so they stay empty. The codes are filled in.
    assert fill_form(worker, "独居人员名单", heads, "#||||") == ["沈桂英|||1|2"] * 2


def test_a_wifes_disability_is_not_written_beside_the_head(worker):
    # 周德明 heads the household of 吴月娥, who is disabled. The third cell of his row stays empty.
    assert fill_form(worker, "低保家庭名册", "#户主姓名|性别|是否残疾", "#||") == ["沈桂英|女", "周德明|男"]


def test_printed_rows_without_names_are_refused_until_the_worker_replaces_them(worker):
    form = draw_workbook("党员名册", "#户号|姓名|与户主关系", "#1||户主", "#2||户主", JUNE)
    page = worker.upload(form)
    assert "已有内容，但没有姓名" in page

    worker.do("who", replace_rows="on")
    assert read_sheet_lines(worker.download(), first=3)[0] == "|陆阿根|户主"


def test_a_row_of_dots_becomes_like_the_others(worker):
    rows = ("#1|城东||□男 □女|", "#2|城东||□男 □女|", "#…||||")
    filled_rows = fill_form(worker, "低保人员名单", "#序号|片区|姓名|性别|备注", *rows)
    assert filled_rows[2] == "3|城东|吴月娥|□男 ☑女"


def test_blanks_in_sentences_are_filled(worker):
    lines = ("证明", "兹证明______，现居住于______。", "年龄：______  性别：□男 □女", "住址：____街道____社区______")
    worker.upload(draw_document(*lines), "证明.docx")
    worker.do("person", name="陆阿根")
    worker.do("who", day="2026-06-30")

    assert read_document_lines(worker.download())[1:] == [
        "兹证明陆阿根，现居住于桂花新村1幢102。",
        "年龄：80  性别：☑男 □女",
        "住址：百果街道桂花新村社区桂花新村1幢102",
    ]

    records = {person.name: f"/desk/people/{person.uuid}/" for person in Person.objects.all()}
    assert re.search(r"出具材料 \S+ 证明", Page(worker.client, records["陆阿根"]).text)
    assert "出具材料" not in Page(worker.client, records["顾秀珍"]).text
