"""A table on paper: the printed sheet, and typing it into the table later.

`street` starts at `NOW`, 28 December 2026. 高立群 lives at door 101, 贺敏 at 102, 段建军 at 103, 程嘉敏 at 201,
陆文华 at 202 and 钱美芳 at 302. A "welfare" table asks two columns, "well" (身体还好) and "heating" (取暖). A "check"
table asks for the phone number, whether the resident lives alone (独居), and an emergency contact.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from time_machine import TimeMachineFixture

from mulin.apps.rounds.models import Attempt
from mulin.core.people.models import ContactRecord
from mulin.core.places.models import Place
from tests.contact_pages import list_urgent_tasks, mark_as_alone, read_last_visit
from tests.grids import add_grid
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import read_columns
from tests.round_pages import (
    answer_door,
    list_walk,
    open_row_door,
    press_row_button,
    read_table,
    start_round,
    type_cell,
)

__all__ = ["street"]


@pytest.mark.both_databases
def test_the_sheet_is_in_walking_order_and_reveals_neither_a_tables_title_nor_who_is_tagged(street: NewStreet) -> None:
    mark_as_alone("钱美芳")
    start_round(street, "check", "钱美芳", "贺敏", title="低保户核对")
    type_cell(start_round(street, "welfare", "钱美芳", "高立群"), "高立群", "well", "还好")

    sheet = street.open("/desk/rounds/doors/", "worker").follow("打印")
    lines = [" ".join(row.text_content().split()) for row in sheet.main.xpath(".//tbody/tr")]

    names = [name for _door, name, *_columns in map(str.split, lines)]
    assert names == ["高立群", "贺敏", "钱美芳"]

    welfare_line, *check_lines = lines
    # Only the column that 高立群 has not answered yet is printed.
    assert welfare_line == "3幢101 高立群 取暖、用水正常吗？ □ 正常 □ 需要帮助 □ 不愿回答 □ 联系上本人 □ 未联系上"
    # The column is blank for 钱美芳, who is tagged as living alone, just as for 贺敏, who is not.
    for line in check_lines:
        assert "独居 □ 是 □ 否 □ 不愿回答" in line
    assert "低保" not in sheet.text  # from the first table's title


def test_cells_stand_for_no_contact_and_can_be_emptied_again(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群")

    type_cell(table, "高立群", "well", "还好")
    assert "待办" in read_table(table)["高立群"]

    type_cell(table, "高立群", "heating", "需要帮助")
    assert list_walk(street) == ["101"]
    assert len(list_urgent_tasks(street)) == 1

    type_cell(table, "高立群", "heating", "", was="需要帮助")
    type_cell(table, "高立群", "well", "", was="还好")
    assert list_walk(street) == ["101"]
    assert list_urgent_tasks(street) == []
    assert Attempt.objects.count() == 0
    assert ContactRecord.objects.count() == 0


def test_a_cell_that_a_colleague_has_filled_is_not_overwritten(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群")
    answer_door(open_row_door(street, "高立群", "colleague"), {"身体还好": "不舒服"})

    result = type_cell(table, "高立群", "well", "还好")

    assert result["error"]
    assert "不舒服" in read_table(table)["高立群"]


def test_a_cell_updates_the_roll_and_its_undo_restores_it(street: NewStreet) -> None:
    table = start_round(street, "check", "高立群")

    type_cell(table, "高立群", "contact", "高小明")
    type_cell(table, "高立群", "contact", "高小红", was="高小明")
    assert read_columns("高立群") == {"contact": "高小红"}

    type_cell(table, "高立群", "contact", "高小明", was="高小红")
    type_cell(table, "高立群", "contact", "", was="高小明")
    assert read_columns("高立群") == {}
    assert Attempt.objects.count() == 0


def test_an_old_sheet_gets_its_day_and_does_not_undo_a_newer_correction(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    url = start_round(street, "check", "高立群", "贺敏").url
    time_machine.move_to(NOW + timedelta(days=2))
    street.sign_everybody_out()
    answer_door(open_row_door(street, "贺敏", "colleague"), {"紧急联系人": "贺军"})
    table = street.open(f"{url}?day=2026-12-28", "worker")

    type_cell(table, "高立群", "contact", "高小明")
    type_cell(table, "贺敏", "contact", "贺平", was="贺军")

    assert read_columns("高立群") == {"contact": "高小明"}
    assert read_columns("贺敏") == {"contact": "贺军"}
    assert "待核实" in read_table(table)["贺敏"]

    assert read_last_visit(street, "高立群") == "无走访记录"
    press_row_button(table, "高立群", "联系上本人")
    assert read_last_visit(street, "高立群") == "2 天前"


def test_the_table_counts_each_grid_and_each_state(street: NewStreet) -> None:
    doors = Place.objects.filter(code__in=("101", "102"))
    add_grid(street.community, "第1网格", *doors, worker=f"login:{street.logins['colleague'].uuid}")
    table = start_round(street, "check", "高立群", "贺敏", "段建军", "程嘉敏", "陆文华")
    open_row_door(street, "高立群").press("无变化")
    for name in ("段建军", "程嘉敏"):
        open_row_door(street, name).press("未联系上")

    text = table.follow("网格").text

    # The grid of the colleague, 李娜, has 高立群, who is done, and 贺敏. The other three are in no grid.
    assert "第1网格 · 李娜 1 / 2 未划入网格 0 / 3" in text
    # The two who were not reached (未联系上) are among the four that are left.
    assert "完成 1 / 5 还剩 4 人" in text
    assert "未联系上 2" in text
