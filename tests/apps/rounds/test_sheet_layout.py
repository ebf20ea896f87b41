"""A sheet that was laid out for paper gives its entries, all of them and nothing else."""

from __future__ import annotations

import io

import pytest
from openpyxl import Workbook

from mulin.apps.rounds.rules.sheet_layout import flatten_sheet, join_sheets
from mulin.core.spreadsheet import Sheet, read_spreadsheet

GIFTS = "序号|姓名|到场|捐款 1|贺敏|√|1000 2|高立群|√|2000"


def read_sheet(rows: str, merges: str = "") -> Sheet:
    workbook = Workbook()
    for row in rows.split():
        workbook.worksheets[0].append(row.split("|"))
    for area in merges.split():
        workbook.worksheets[0].merge_cells(area)

    buffer = io.BytesIO()
    workbook.save(buffer)
    return flatten_sheet(read_spreadsheet(buffer.getvalue()))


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


def test_sheets_are_joined_by_heading_without_their_summary() -> None:
    sheet = join_sheets([read_sheet(rows) for rows in ("楼|户数 甲|2", "姓名|费 贺敏|5", "费|姓名 6|高立群")])

    assert write_rows(sheet) == "工作表|姓名|费 Sheet|贺敏|5 Sheet|高立群|6"
    assert "列名不同，未导入" in "".join(sheet.told)
