"""A sheet that was laid out for paper gives its entries, all of them and nothing else."""

from __future__ import annotations

import io

import pytest
from openpyxl import Workbook

from mulin.apps.rounds.rules.sheet_layout import flatten_sheet, join_sheets
from mulin.apps.rounds.rules.sheet_review import check_sums
from mulin.core.spreadsheet import Sheet, read_spreadsheet
from mulin.core.spreadsheet.shape import RowRole, TableShape

GIFTS = "序号|姓名|到场|捐款 1|贺敏|√|1000 2|高立群|√|2000"


def read_sheet(rows: str, merges: str = "", shape: TableShape | None = None) -> Sheet:
    workbook = Workbook()
    for row in rows.split():
        workbook.worksheets[0].append(row.split("|"))
    for area in merges.split():
        workbook.worksheets[0].merge_cells(area)

    buffer = io.BytesIO()
    workbook.save(buffer)
    return flatten_sheet(read_spreadsheet(buffer.getvalue(), shape=shape))


def write_rows(sheet: Sheet) -> str:
    rows = [sheet.head, *([cell.text for cell in line.cells] for line in sheet.lines)]
    return " ".join("|".join(row) for row in rows)


@pytest.mark.parametrize(
    "foot",
    [
        "|本月合计||3000",
        "合计||已核对|3000",
        "合计人民币（大写）|叁仟元整||3000",
        "|||3000 |||桂花社区居委会 |||2026年11月3日",
        "|出勤人数|2",
        "支部书记签字：||保管人：|王芳",
        "经办人|王芳|审核人|李娜",
        "说明： 1、每户限领一份",
        "同意2户，不同意0户",
        "|以上合计人民币3000元",
    ],
)
def test_a_foot_is_left_out_and_named(foot: str) -> None:
    sheet = read_sheet(f"{GIFTS} {foot}")

    assert write_rows(sheet) == GIFTS
    assert "第 4 行" in "".join(sheet.told)


@pytest.mark.parametrize(
    "rows",
    [
        f"{GIFTS} |王小计||3000",
        f"{GIFTS} |段建军||",
        "物品|数量 米|10 油|10 面|20",
        "日期|值班人 2026-01-01|王芳 2026-01-02|",
        "日期|内容 2026-01-01|巡查 2026-01-02|通知：停水",
        "日期|内容 1月1日|巡查 2026-01-02|通知：停水",
        "指标|60-69岁|70-79岁 老年人数|35|20",
        "活动|日期 义诊|2026-11-01 讲座：防诈骗|2026-11-03 包饺子|2026-12-01",
        "事项|负责人|进度 入户|王芳|完成 汇总|李娜|未完成",
        "指标|数值|单位 车棚|12|个 总户数|300|户",
        "岗位|负责人|工作 入户|李娜|走访 统计|王芳|填表",
        "日期|金额 1月1日|10 |10 |20",
        "姓名|米 贺敏|√ 高立群|√ 许志远|2",
    ],
)
def test_an_entry_that_resembles_a_foot_stays(rows: str) -> None:
    assert write_rows(read_sheet(rows)) == rows


@pytest.mark.parametrize(
    ("rows", "merges", "plain_rows"),
    [
        ("序号|姓名|到|序号|姓名|到 1|贺敏|√|3|许志远 2|高立群||4", "", "序号|姓名|到 1|贺敏|√ 2|高立群| 3|许志远|"),
        ("姓名|物品 贺敏|米 高立群|同上 许志远|〃", "", "姓名|物品 贺敏|米 高立群|米 许志远|米"),
        ("摘要|收入 拨款|5 摘要|收入 利息|1", "", "摘要|收入 拨款|5 利息|1"),
        ("房号|费 1幢 101|5 2幢 101|6", "A2:B2 A4:B4", "楼栋|房号|费 1幢|101|5 2幢|101|6"),
        ("序号|姓名|5月 ||1|2|3 1|贺敏|√", "A1:A2 B1:B2 C1:E1", "序号|姓名|1（5月）|2（5月）|3（5月） 1|贺敏|√||"),
        ("店|水||电 |有|无|有|无 甲|√", "A1:A2 B1:C1 D1:E1", "店|有（水）|无（水）|有（电）|无（电） 甲|√|||"),
    ],
)
def test_a_layout_becomes_plain_rows(rows: str, merges: str, plain_rows: str) -> None:
    assert write_rows(read_sheet(rows, merges)) == plain_rows


@pytest.mark.parametrize(
    ("rows", "warning"),
    [
        ("项目|金额 布置|500 横幅|200 气球|300 合计|500", "“金额”各行相加为 1000"),
        ("楼栋|户数 桂花苑|90 东区|30 西区|36 南区|24", "第 2 行“桂花苑 90”等于其余各行之和"),
    ],
)
def test_an_unlabelled_total_is_pointed_at_until_she_leaves_it_out(rows: str, warning: str) -> None:
    sheet = read_sheet(rows)
    corrected_sheet = read_sheet(rows, shape=TableShape(roles={2: RowRole.NOTE}))

    assert warning in "".join(check_sums(sheet).told)
    assert check_sums(corrected_sheet).told == corrected_sheet.told


@pytest.mark.parametrize(
    ("rows", "merges"),
    [
        ("摘要|收入|余额 拨款|5|5 退款|-1|4 利息|2元|6 合计|6|6", ""),
        ("姓名|费 贺敏|5 高立群 许志远|3 合计|8", "B2:B3"),
        ("房号|费 1幢 101|5 小计|5 2幢 101|6 102|1 小计|7", "A2:B2 A5:B5"),
    ],
)
def test_sums_that_agree_raise_no_warning(rows: str, merges: str) -> None:
    sheet = read_sheet(rows, merges)
    assert check_sums(sheet).told == sheet.told


def test_an_entry_taken_for_the_headings_is_told() -> None:
    assert "列名中有数字" in "".join(read_sheet("指标|数值|单位 楼栋|12|幢 总户数|300|户").told)


def test_sheets_are_joined_by_heading_without_their_summary() -> None:
    sheet = join_sheets([read_sheet(rows) for rows in ("楼|户数 甲|2", "姓名|费 贺敏|5", "费|姓名 6|高立群")])

    assert write_rows(sheet) == "工作表|姓名|费 Sheet|贺敏|5 Sheet|高立群|6"
    assert "列名不同，未导入" in "".join(sheet.told)
