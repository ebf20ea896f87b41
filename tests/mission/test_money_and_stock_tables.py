"""Ten further tasks of a worker, most about money or stock, each done with what a table has."""

from __future__ import annotations

import io

from openpyxl import load_workbook

from tests.browsing import Page
from tests.mission.installation import WORKER, Installation
from tests.mission.table_steps import (
    add_lines,
    build_file,
    find_key,
    import_table,
    print_lines,
    register_leaving,
    type_in,
)
from tests.round_pages import press_table_action


def add_formula(table: Page, label: str, formula: str, kind: str = "money") -> Page:
    return table.follow("新增列").submit(label=label, kind=kind, has_formula="on", formula=formula, has_total="on")


def test_flood_supplies_have_a_stock_for_each_article(small_site: Installation) -> None:
    table = import_table(small_site, "物资 入库 出库", "沙袋 200 _", "雨衣 30 _", "沙袋 _ 60")

    table = add_formula(table, "库存", "入库-出库", kind="number")
    add_lines(table, {"物资": "雨衣", "出库": "12"})

    assert print_lines(table.follow("物资"), f"by={find_key(table, '物资')}")[-3:] == [
        "沙袋 2 140",
        "雨衣 2 18",
        "合计 4 158",
    ]


def test_a_lifts_cost_is_shared_among_households_and_one_joins_late(small_site: Installation) -> None:
    table = import_table(small_site, "门牌 分摊比例 已缴金额", "1幢101室 12.5 60000", "1幢103室 37.5 100000")

    table = add_formula(table, "欠缴", "480000*分摊比例%-已缴金额")
    add_lines(table, {"门牌": "1幢105", "分摊比例": "50"})

    *_lines, late_line, total = print_lines(table)
    assert late_line.endswith("陆文华 50 240,000.00")
    assert total == "合计（3 户） 160,000.00 320,000.00"


def test_electricity_is_charged_by_the_meter_in_two_bands(small_site: Installation) -> None:
    table = import_table(small_site, "摊位 上月读数 本月读数", "早点摊 1200 1450", "修鞋摊 310 345")

    table = add_formula(table, "用量", "本月读数-上月读数", kind="number")
    table = add_formula(table, "电费", "MIN(用量,200)*0.538+MAX(用量-200,0)*0.588")

    assert print_lines(table)[1:] == [
        "1 早点摊 1200 1450 250 137.00",
        "2 修鞋摊 310 345 35 18.83",
        "合计（2 行） 285 155.83",
    ]


def test_petty_cash_goes_on_next_month_with_its_balance_brought_forward(small_site: Installation) -> None:
    table = import_table(small_site, "摘要 收入金额 支出金额", "领备用金 1000 _", "桶装水 _ 180")
    table = add_formula(table, "余额", "上一行+收入金额-支出金额")

    form = table.follow("下一期")
    assert "“余额”在下一期从 0 算起；如需结转本期的 820.00，请在下一期的第一行填入。" in form.text
    remark, income, expense = (find_key(table, heading) for heading in ("摘要", "收入金额", "支出金额"))
    january = form.submit(cleared_keys=[remark, income, expense])
    january = january.follow("新增一行").submit(**{f"cell_{remark}": "上月结转", f"cell_{income}": "820"})
    add_lines(january, {"摘要": "灯泡", "支出金额": "35.5"})

    assert "每期从 0 算起" in january.text
    assert print_lines(january)[1:3] == ["1 上月结转 820.00 820.00", "2 灯泡 35.50 784.50"]


def test_festival_money_is_signed_for_with_the_total_in_capitals(small_site: Installation) -> None:
    table = import_table(small_site, "姓名 慰问金额", "高立群 500", "贺敏 800")

    add_lines(table, {"姓名": "孙国平", "慰问金额": "=300+205"})

    paper = table.open("?do=print")
    parts = [*paper.main.xpath('.//input[@name="parts"][@checked]/@value'), "sheet_signature"]
    assert "壹仟捌佰零伍元整" in table.open("?do=print&parts=" + "&parts=".join(parts)).text


def test_a_stocktaking_of_two_stores_on_one_sheet_gives_the_loss(small_site: Installation) -> None:
    headings = "品名 账面数 实盘数 单价"
    table = import_table(small_site, headings, "折叠椅 40 37 45", "音箱 2 2 600", "_", headings, "帐篷 6 5 320")

    table = add_formula(table, "盘亏金额", "(账面数-实盘数)*单价")

    sheet = load_workbook(io.BytesIO(press_table_action(table, "导出").content), data_only=True).worksheets[0]
    assert [row[-1] for row in sheet.iter_rows(min_row=4, max_row=7, values_only=True)] == [135, 0, 320, 455]


def test_parking_fees_are_chased_and_the_same_answer_finishes_a_row(small_site: Installation) -> None:
    table = import_table(small_site, "姓名 缴费情况", "高立群 未缴", "贺敏 未缴", "段建军 已缴")
    key = find_key(table, "缴费情况")
    press_table_action(table.open(f"?is.{key}=未缴"), "分派").submit(asked=[key], way="call", due_on="2026-12-10")

    type_in(table, "高立群", "缴费情况", "未缴")

    waiting = table.open("?state=open").main.xpath(".//tbody/tr/th[1]")
    assert [cell.text_content().strip() for cell in waiting] == ["贺敏"]


def test_lent_wheelchairs_remind_until_they_are_back(small_site: Installation) -> None:
    table = import_table(
        small_site,
        "物品 借用人 应还日期 归还情况",
        "轮椅甲 高立群 2026-11-20 _",
        "轮椅乙 贺敏 2026-11-25 _",
        "拐杖 段建军 2026-11-01 已还",
    )
    form = table.open(f"column/?key={find_key(table, '应还日期')}")
    form.submit(**{"reminder-reminds": "on", "reminder-until": "“归还情况”"})

    type_in(table, "轮椅甲", "归还情况", "已还")

    assert "应还日期：1 行已过" in small_site.open("/desk/", WORKER).text


def test_the_hospitals_list_says_who_came_to_the_check_up(small_site: Installation) -> None:
    table = import_table(small_site, "姓名 体检情况", "高立群 未检", "贺敏 未检", "段建军 未检")

    preview = table.follow("用 Excel 更新本表").send(file=build_file("姓名 体检情况", "贺敏 已检", "赵春兰 已检"))
    preview.press("确认更新")

    assert print_lines(table, f"by={find_key(table, '体检情况')}")[-3:] == ["已检 2", "未检 2", "合计 4"]


def test_an_outing_counts_its_seats_for_each_coach(small_site: Installation) -> None:
    table = import_table(small_site, "姓名 车次 随行人数", "高立群 甲车 1", "贺敏 乙车 0")

    table = add_formula(table, "座位", "随行人数+1", kind="number")
    add_lines(table, {"姓名": "钱美芳", "车次": "甲车", "随行人数": "2"})
    register_leaving(small_site, "贺敏")

    assert print_lines(table, f"by={find_key(table, '车次')}")[-3:] == ["甲车 2 5", "乙车 1 1", "合计 3 6"]
