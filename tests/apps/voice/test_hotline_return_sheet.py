"""The hotline's return sheet, filled through the pages of 填表 (filling in forms).

A sheet is drawn as text, with a line for each row and bars between its cells. A leading "#" gives the row borders, "<"
merges a cell with the one to its left, and "^" with the one above. Lines that are read back omit trailing empty cells.
"""

from __future__ import annotations

from datetime import datetime

import pytest

from mulin.apps.voice.actions import tickets
from tests.apps.sheets.form_filling import Desk
from tests.apps.voice.test_tickets import (
    accept_ticket,
    build_march_time,
    deliver_repair,
    evaluate_by_slip,
    record_ticket,
)
from tests.browsers import signed_in
from tests.engines.workbook.forms import draw_workbook, open_sheet, read_sheet_lines
from tests.world import NOON, World

HEADS = (
    "12345热线工单办理情况回复表|<|<|<|<|<|<|<",
    "#序号|工单编号|办理期限|办结时间|办理情况（300字以内）|回访情况|<|经办人",
    "#^|^|^|^|^|是否解决|是否满意|^",
)
DONE = "3月2日受理。3月2日交桂花新村物业办理。3月3日办结：井盖已更换。"


@pytest.fixture
def desk(world: World) -> Desk:
    """Two tickets are accepted on 2 March. The first is repaired on 3 March ("井盖已更换。") and judged solved."""
    deadline = build_march_time(day=6)  # midnight at the start of 6 March, so the sheet shows the last day as 5 March
    first_number = accept_ticket(world, record_ticket(world, "0260302000100017", deadline))
    second_number = accept_ticket(world, record_ticket(world, "DH02", deadline))
    deliver_repair(world, first_number)
    evaluate_by_slip(first_number, solved=True, satisfied=5)
    tickets.save_ticket_reply(number=second_number, text="修" * 301, by=world.worker, now=NOON)
    return Desk(signed_in("gh-worker", "worker", world.gh))


def test_a_blank_sheet_gets_the_tickets_of_a_period_and_a_long_reply_is_reported(desk: Desk) -> None:
    desk.upload(draw_workbook(*HEADS, "#|||||||", "分管领导签字："))

    # The step "who" chooses the rows to fill in; here, the tickets of March.
    page = desk.do("who", first_day="2026-03-01", day="2026-03-31")
    assert "E5 的内容有 301 个字" in page  # the second ticket's reply, under a heading that allows 300 characters

    filled_file = desk.download()
    assert read_sheet_lines(filled_file, first=4) == [
        f"1|0260302000100017|2026-03-05 00:00:00|2026-03-03 00:00:00|{DONE}|是|满意|gh-worker",
        "2|DH02|2026-03-05 00:00:00||||未评价|gh-worker",
        "分管领导签字：",
    ]
    assert isinstance(open_sheet(filled_file)["C4"].value, datetime)


def test_the_hotlines_own_rows_are_filled_by_their_numbers(desk: Desk) -> None:
    page = desk.upload(draw_workbook(*HEADS, "#1|DH99||||||", "#2|0260302000100017||||||"))

    assert "DH99：未找到记录" in page
    assert read_sheet_lines(desk.download(), first=4) == [
        "1|DH99",
        f"2|0260302000100017|2026-03-05 00:00:00|2026-03-03 00:00:00|{DONE}|是|满意|gh-worker",
    ]


def test_other_headings_in_another_order_are_filled(desk: Desk) -> None:
    # The last three headings resemble known ones but ask for something else: a number of days, the unit's own view, and
    # a choice of two words. Their cells must stay empty.
    heads = "#市民是否满意|办理情况说明|12345工单号|办理时限（天）|是否解决（自评）|办理结果（已解决/未解决）"
    desk.upload(draw_workbook("工单反馈表", heads, "#||0260302000100017|||"))
    assert read_sheet_lines(desk.download(), first=3) == [f"满意|{DONE}|0260302000100017"]
