"""Hotline exports as cities write them: other headings, rounded ticket numbers, times such as "上午"."""

from __future__ import annotations

from typing import NamedTuple

import pytest

from mulin.apps.voice.imports.columns import VOICES
from mulin.apps.voice.models import Voice
from mulin.core.dates import ZONE
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.imports.test_deduplication import count_outcomes, import_voices
from tests.world import World, build_world


class Outcomes(NamedTuple):
    """The expected result of `count_outcomes`."""

    new: int
    same: int
    refused: int


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.mark.parametrize(
    ("head", "row", "expected"),
    [
        (
            "受理单号,受理时间,来电号码,诉求人,诉求类型,诉求标题,诉求内容,事发地点,承办单位,办结时间",
            "SZ20251103000123,2025-11-03 09:05:12,13800000001,王女士,市容,垃圾,垃圾没人收,小区南门,城管科,2025-11-05",
            ("SZ20251103000123", "11-03 09:05", "王女士", "13800000001", "小区南门", "垃圾没人收"),
        ),
        (
            "工单号,来电日期,来电时间,市民姓名,市民电话,问题描述,地址,回复内容",
            "20251103-0002,2025-11-03,下午3:05,周先生,无,窨井盖坏了,无,已转办",
            ("20251103-0002", "11-03 15:05", "周先生", "", "", "窨井盖坏了"),
        ),
        (
            "办件编号,受理日期,受理时间,来电人,来电电话,反映情况,事发详细地址",
            "BJ-110100,2025年11月3日,上午,匿名,,井盖响,小公园",
            ("BJ-110100", "11-03 00:00", "匿名", "", "小公园", "井盖响"),
        ),
    ],
)
def test_headings_of_other_cities_are_recognized(world: World, head: str, row: str, expected: tuple[str, ...]) -> None:
    plan = import_voices(f"{head}\n{row}\n", world.gh)
    assert count_outcomes(plan) == Outcomes(new=1, same=0, refused=0)

    voice = Voice.objects.select_related("words").get()
    heard_at = f"{voice.heard_at.astimezone(ZONE):%m-%d %H:%M}"
    assert (voice.ticket, heard_at, voice.speaker_name, voice.speaker_phone, voice.where, voice.words.text) == expected


@pytest.mark.parametrize(
    ("time", "day_is_asked_for"), [("9:05", True), ("下午3点", True), ("上午", False), ("11月3日 9:05", False)]
)
def test_a_time_without_a_day_is_sent_back(world: World, time: str, *, day_is_asked_for: bool) -> None:
    plan = import_voices(f"时间,内容\n{time},停水了\n", world.gh)

    assert count_outcomes(plan) == Outcomes(new=0, same=0, refused=1)
    message = plan.problems[0].what
    assert time in message
    assert ("缺少具体日期" in message) == day_is_asked_for


@pytest.mark.parametrize(
    "time", ["2025/11/3 下午3:05", "2025年11月3日 下午3时5分", "2025-11-03 03:05:00 PM", "2025.11.3 15:05"]
)
def test_the_afternoon_is_read(world: World, time: str) -> None:
    plan = import_voices(f"受理时间,内容\n{time},停水了\n", world.gh)

    assert count_outcomes(plan) == Outcomes(new=1, same=0, refused=0)
    assert Voice.objects.get().heard_at.isoformat() == "2025-11-03T07:05:00+00:00"  # 15:05 in China


def test_morning_and_afternoon_are_two_calls(world: World) -> None:
    text = "日期,时间,内容\n2025-11-03,上午,停水了\n2025-11-03,下午,停水了\n"

    first_plan = import_voices(text, world.gh)
    repeated_plan = import_voices(text, world.gh)

    assert count_outcomes(first_plan) == Outcomes(new=2, same=0, refused=0)
    assert count_outcomes(repeated_plan) == Outcomes(new=0, same=2, refused=0)


@pytest.mark.parametrize("callers", [("王女士", "李先生"), ("匿名", "匿名"), ("热心市民", "热心市民")])
def test_two_callers_may_say_the_same_in_the_same_minute(world: World, callers: tuple[str, str]) -> None:
    rows = [f"2025/11/14 9:05,{name},停水了\n" for name in callers]
    text = "时间,来电人,内容\n" + "".join(rows)

    first_plan = import_voices(text, world.gh)
    repeated_plan = import_voices(text, world.gh)

    assert count_outcomes(first_plan) == Outcomes(new=2, same=0, refused=0)
    assert count_outcomes(repeated_plan) == Outcomes(new=0, same=2, refused=0)


@pytest.mark.parametrize(
    ("tickets", "stored_tickets"),
    [
        pytest.param(("2.02511E+13", "2.02511E+13"), {""}, id="exponent"),
        pytest.param(("2.02511e+13", "2.02511e+13"), {""}, id="lower-case-exponent"),
        pytest.param(("202511030001230000", "202511030001240000"), {""}, id="18-digits-all-ending-in-zeros"),
        pytest.param(
            ("202511030001230000", "202511030001240017"),
            {"202511030001230000", "202511030001240017"},
            id="18-digits-one-not-ending-in-zeros",
        ),
        pytest.param(("20251103000100", "20251103000200"), {"20251103000100", "20251103000200"}, id="14-digits"),
    ],
)
def test_only_tickets_that_a_spreadsheet_rounded_are_left_out_and_named(
    world: World, tickets: tuple[str, str], stored_tickets: set[str]
) -> None:
    """A spreadsheet keeps 15 digits of a number, and turns the rest into zeros or shows an exponent.

    If even one long number has other digits after the fifteenth, the column was never rounded and all zeros are real.
    A row whose ticket was rounded is stored with the ticket "".
    """
    rows = "".join(f"{ticket},2025/11/3 9:0{index},第 {index} 盏灯不亮\n" for index, ticket in enumerate(tickets))
    text = f"工单编号,受理时间,诉求内容\n{rows}"
    sheet = read_spreadsheet(text.encode())

    remarks = IMPORT_TYPES["voices"].remarks(sheet, guess_column_mapping(VOICES, sheet.head))
    has_rounded_tickets = "" in stored_tickets
    if has_rounded_tickets:
        (remark,) = remarks
        assert "2 行" in remark
    else:
        assert not remarks

    row_by_row_plan = import_voices(text, world.gh, size=1)
    assert count_outcomes(row_by_row_plan) == Outcomes(new=2, same=0, refused=0)
    assert set(Voice.objects.values_list("ticket", flat=True)) == stored_tickets

    repeated_plan = import_voices(text, world.gh)
    assert count_outcomes(repeated_plan) == Outcomes(new=0, same=2, refused=0)


@pytest.mark.parametrize("ticket", ["20251103001.0", '"20,251,103,001"', "２０２５１１０３００１", "'20251103001"])
def test_a_ticket_is_known_however_a_program_saved_it_again(world: World, ticket: str) -> None:
    text = "工单编号,受理时间,诉求内容\n{},2025/11/3 9:05,停水了\n"

    first_plan = import_voices(text.format("20251103001"), world.gh)
    resaved_plan = import_voices(text.format(ticket), world.gh)

    assert count_outcomes(first_plan) == Outcomes(new=1, same=0, refused=0)
    assert count_outcomes(resaved_plan) == Outcomes(new=0, same=1, refused=0)


def test_a_telephone_saved_as_a_decimal_gains_no_digit(world: World) -> None:
    import_voices("来电号码,诉求内容\n13800001234.0,停水了\n", world.gh)
    assert Voice.objects.get().speaker_phone == "13800001234"


def test_a_wrong_date_is_reported_in_its_own_column(world: World) -> None:
    plan = import_voices("日期,时间,内容\n3/10/2025,9:05,停水了\n前些天,,停电了\n2025-10-03,饭后,停气了\n", world.gh)
    assert [problem.column for problem in plan.problems] == ["反映日期", "反映日期", "反映时间"]


def test_the_category_of_the_hotline_is_kept(world: World) -> None:
    import_voices("问题类别,内容\n物业管理,没人管\n不认识的,停水了\n", world.gh)
    assert list(Voice.objects.order_by("pk").values_list("category", flat=True)) == ["property", ""]
