"""A filled file is checked for plausibility before download, and the worker is asked about what is not understood.

On the day that the note `JUNE` names, the community has 10 residents: 5 men and 5 women, and 5 aged 80 or more. Two
live alone (独居), both named 沈桂英. Four get the allowance 低保: 2 men and 2 women, and 3 aged 80 or more. The only
disabled resident is 吴月娥, who gets 低保 and lives in a household of three, whose head is 周德明.

In rows, _ is an empty cell. 其中 means "of whom". `build_sheet` puts the title in row 1 and the given rows from row 2,
and adds `free` empty rows for Mulin to fill, four by default.

`worker.do("columns")` says what fills a column or a row. Its fields are labelled with the column's letter or the row's
number, and the heading. `worker.download()` also ticks the box that confirms the page's questions.
"""

from __future__ import annotations

import io

import openpyxl
import pytest
from openpyxl.workbook.defined_name import DefinedName
from openpyxl.worksheet.datavalidation import DataValidation

from mulin.apps.sheets.rules.parts import find_sums
from mulin.apps.sheets.rules.setup import Slot
from tests.apps.sheets.form_filling import build_sheet, read_rows, read_text
from tests.apps.sheets.test_count_tables import JUNE


@pytest.mark.parametrize(
    ("rows", "merges", "figures"),
    [
        (["社区 低保人数 其中：女 其中：80岁以上 独居人数"], [], "桂花新村社区 4 2 3 2"),
        (["社区 低保人数 其中：男 女 独居人数"], [], "桂花新村社区 4 2 2 2"),
        (["社区 总人口 男 女 低保人数 男 女"], [], "桂花新村社区 10 5 5 4 2 2"),
        # A heading of two rows: 社区 and 低保人数 span both, and 其中 spans the two columns 男 and 女 below it.
        (["社区 低保人数 其中 _", "_ _ 男 女"], ["A2:A3", "B2:B3", "C2:D2"], "桂花新村社区 4 2 2"),
        (["社区 空巢老人数 其中：女 低保人数"], [], "桂花新村社区 _ _ 4"),  # the records do not know who is 空巢
        (["社区 低保人数 女"], [], "桂花新村社区 4 _"),  # without 其中 or a 男 beside it, 女 is not read as a part
    ],
)
def test_a_part_is_counted_within_its_whole_or_stays_empty(worker, rows, merges, figures):
    """`rows` are the headings, and `figures` is the one row below them: the community's name and a count a column."""
    page = worker.upload(build_sheet("社区基本情况统计表", *rows, free=1, merges=merges, note=JUNE))

    assert read_rows(worker.download())[-1] == figures
    names_unknown_columns = "无法识别统计内容，已留空" in page
    has_empty_cell = "_" in figures
    assert names_unknown_columns == has_empty_cell


def test_the_preview_says_whom_each_column_counts(worker):
    page = worker.upload(build_sheet("社区基本情况统计表", "社区 低保人数 其中：女", free=1, note=JUNE))

    assert "其中:女 2 全社区6月末的低保、女性人数" in page


def test_a_row_inherits_the_bracket_that_was_not_understood_and_the_answer_about_it(worker):
    rows = ("项目 数量", "低保人数（不含单人保） _", "其中：女 _")
    page = worker.upload(build_sheet("社区基本情况统计表", *rows, free=0, note=JUNE))
    assert (
        "3 低保人数 我自己填 无法识别统计内容，已留空：低保人数（不含单人保）" in page
    )  # left empty, because the bracket is not understood

    # The worker says that row 3 counts the residents who get 低保. Row 4 then counts the women among them.
    worker.count("row:低保人数", mark="dibao")
    assert read_rows(worker.download()) == ["低保人数（不含单人保） 4", "其中：女 2"]


def test_parts_that_do_not_add_up_to_their_total_are_a_question(worker):
    worker.upload(build_sheet("社区基本情况统计表", "社区 老年人总数 男 女", free=1, note=JUNE))

    assert "“男、女”相加为 10，与“桂花新村社区 · 老年人总数”的 7 不符" in worker.read("?do=download")


@pytest.mark.parametrize(
    ("headings", "expected"),
    [
        ("男 女 合计", ["合计=男+女"]),
        ("总人口 男性 女性 18岁以下 18-59岁 60岁以上", ["总人口=男性+女性", "总人口=18岁以下+18-59岁+60岁以上"]),
        ("总人口 60岁以上 60-80岁 80岁以上", ["60岁以上=60-80岁+80岁以上"]),
        ("总人口 60-79岁 80岁以上", []),  # the young are missing
        ("合计 60岁以上 80岁以上", []),  # the bands overlap
        ("增加/小计 增加/出生 增加/迁入 期末", ["小计=出生+迁入"]),
        ("合计 女 低保 独居", []),
    ],
)
def test_which_columns_have_to_add_up(headings, expected):
    slots = [Slot(heading, tuple(heading.split("/")), heading) for heading in headings.split()]

    sums = [f"{total.heading}={'+'.join(part.heading for part in parts)}" for total, parts in find_sums(slots)]

    assert sums == expected


def test_a_part_that_exceeds_a_typed_whole_is_left_out_and_asked_about(worker):
    worker.upload(build_sheet("社区基本情况统计表", "社区 低保人数 其中：女", free=1, note=JUNE))
    # The worker types 1 for the whole in column B, but the records have 2 women who get 低保.
    page = worker.do("columns", **{"B 低保人数": "typed", "B 低保人数：统一填写的内容": "1"})

    assert "为 2，大于“桂花新村社区 · 低保人数”的 1，未填写" in page

    unconfirmed_download = worker.post("download")
    assert unconfirmed_download.status_code == 422
    assert read_rows(worker.download()) == ["桂花新村社区 1 _"]


def test_a_title_that_is_not_understood_is_asked_about(worker):
    page = worker.upload(build_sheet("空巢家庭统计表", "社区 低保人数", free=1, note=JUNE))

    assert "无法从标题判断统计对象" in page

    worker.press("不限条件")
    assert read_rows(worker.download()) == ["桂花新村社区 4"]
    assert "无法从标题判断" in worker.upload(build_sheet("失独家庭统计表", "社区 低保人数", free=1, note=JUNE))


def test_a_month_of_birth_keeps_its_year(worker):
    book = openpyxl.load_workbook(io.BytesIO(build_sheet("残疾人名单", "姓名 出生年月", free=1)))
    book.active["B3"].number_format = 'm"月"d"日"'
    buffer = io.BytesIO()
    book.save(buffer)
    worker.upload(buffer.getvalue())
    assert read_rows(worker.download()) == ["吴月娥 1943年01月"]

    worker.upload(build_sheet("残疾人名单", "姓名 出生年 性别", "_ 月 _", merges=["A2:A3", "C2:C3"]))
    assert read_rows(worker.download(), first=4) == ["吴月娥 1943年01月 女"]


def test_a_value_that_its_drop_down_lacks_is_not_written(worker):
    page = worker.upload(build_sheet("独居老人名单", "姓名 家庭住址", lists={"B": "东区,西区"}, note=JUNE))

    assert "家庭住址：内容不在下拉选项中，未填写（沈桂英、沈桂英）" in page
    assert read_rows(worker.download()) == ["沈桂英 _", "沈桂英 _"]


def test_a_name_of_another_sheet_does_not_hide_the_drop_down(worker):
    book = openpyxl.load_workbook(io.BytesIO(build_sheet("独居老人名单", "姓名 性别", note=JUNE)))
    book.create_sheet("代码").append(["1-男", "2-女"])
    # The drop-down refers to the workbook-wide name 性别, which points at the two codes.
    book.defined_names["性别"] = DefinedName("性别", attr_text="代码!$A$1:$B$1")
    # A third sheet has a broken name of its own with the same spelling. It applies only on that sheet.
    book.create_sheet("说明").defined_names["性别"] = DefinedName("性别", attr_text="#REF!")
    book.worksheets[0].add_data_validation(DataValidation("list", formula1="性别", sqref="B3:B9"))
    buffer = io.BytesIO()
    book.save(buffer)

    worker.upload(buffer.getvalue())
    assert read_rows(worker.download()) == ["沈桂英 2-女", "沈桂英 2-女"]


def test_a_members_details_do_not_stand_beside_the_heads_name(worker):
    worker.upload(build_sheet("残疾人名单", "户主姓名 性别", note=JUNE))
    page = worker.do("layout", mode="people")  # a row stands for a person, not for a household

    assert "性别：该列紧邻户主姓名，填入其他成员的信息容易混淆，已留空（吴月娥）" in page
    assert read_rows(worker.download()) == ["周德明 _"]


def test_details_that_are_asked_again_after_the_heads_name_are_the_heads(worker):
    worker.upload(build_sheet("残疾人名单", "姓名 性别 户主姓名 性别", note=JUNE))

    assert read_rows(worker.download()) == ["吴月娥 女 周德明 男"]


def test_a_sex_that_contradicts_the_identity_number_is_asked_about(worker, roll):
    page = worker.upload(build_sheet("核对表", "姓名 性别 身份证号 电话", f"陆阿根 女 {roll.numbers['lu']} _"))

    assert "性别或出生日期与身份证号不一致，请核对（陆阿根）" in page


def test_a_form_left_empty_is_not_called_filled(worker):
    page = worker.upload(build_sheet("百岁老人名单", "序号 姓名 性别", note=JUNE))

    assert "未填写任何单元格" in page
    assert "填好" not in page
    assert "已全部填写" not in page
    assert "已核对以上内容" in read_text(worker.client.get(f"{worker.url}?do=download"))


@pytest.mark.parametrize(
    ("headings", "row", "guess"),
    [
        # The records have no employer (工作单位), and what follows one is only a proposal.
        ("姓名 工作单位 家庭住址 性别", "吴月娥 _ 桂花北院2幢201 女", "家庭住址 → 现住址"),
        ("会员姓名 所属楼栋 行政村（社区）名称 是否享受低保待遇", "吴月娥 2幢 桂花新村社区 是", "会员姓名 → 姓名"),
        # Two kinds of people are named. The first is guessed to be the resident, and the second stays empty.
        ("残疾军人姓名 残疾军人性别 烈士姓名 烈士性别", "吴月娥 女 _ _", "残疾军人姓名 → 姓名"),
        # A column after those of another person (her sponsor, her mother) is only guessed to be the resident's.
        ("姓名 入党介绍人 手机号码", "吴月娥 _ 13800000005", "手机号码 → 电话"),
        ("姓名 母亲姓名 母亲电话 家庭住址", "吴月娥 _ _ 桂花北院2幢201", "家庭住址 → 现住址"),
        ("姓名 配偶姓名 学历 电话", "吴月娥 周德明 _ 13800000005", "；电话 → 电话"),
        ("姓名 配偶姓名 是否残疾", "吴月娥 周德明 是", "是否残疾 → 残疾"),
        # Vague headings are guessed to be the date of birth, and her marks.
        ("姓名 年龄 年 月 日", "吴月娥 83 1943 1 20", "年 → 出生日期"),
        ("姓名 人员类型", "吴月娥 低保、残疾", "人员类型 → 标签"),
        # Of the last three, only the size of the household is recognised.
        ("姓名 救助类别 家庭人口 60岁（含）以上", "吴月娥 _ 3 _", ""),
        # The person who is helped (帮扶对象) is somebody else.
        ("党员姓名 帮扶对象姓名 对象电话", "吴月娥 _ _", "党员姓名 → 姓名"),
    ],
)
def test_a_heading_is_read_by_its_core_word_and_a_guess_is_asked_about(worker, headings, row, guess):
    worker.upload(build_sheet("残疾人名单", headings, note=JUNE))
    page = worker.read("?do=download")

    assert read_rows(worker.download()) == [row]
    if guess:
        assert guess in page
    else:
        assert "系统推测" not in page
        assert "无法确定" not in page
    # `page` was read before the download. Downloading confirms the guesses, so the question is gone now.
    page_after_download = worker.read("?do=download")
    assert "系统推测" not in page_after_download
    assert "无法确定" not in page_after_download


@pytest.mark.parametrize(("title", "mapped"), [("紧急联系人名单", True), ("商铺名单", False)])
def test_a_contact_is_the_emergency_contact_only_where_the_title_says_so(worker, title, mapped):
    page = worker.upload(build_sheet(title, "房间号 姓名 联系人姓名 联系人固定电话 联系人手机"))

    is_read_as_emergency_contact = "C 联系人姓名 紧急联系人" in page and "E 联系人手机 紧急联系电话" in page
    assert "D 联系人固定电话 我自己填" in page
    assert is_read_as_emergency_contact is mapped
