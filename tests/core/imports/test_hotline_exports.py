"""Hotline exports as cities write them: other headings, rounded ticket numbers, times such as "上午"."""

from __future__ import annotations

import pytest

from mulin.apps.voice.imports.columns import VOICES
from mulin.apps.voice.models import Voice
from mulin.core.dates import ZONE
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.imports.test_deduplication import count_outcomes, import_voices
from tests.world import World, build_world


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
    assert count_outcomes(import_voices(f"{head}\n{row}\n", world.gh)) == (1, 0, 0)

    voice = Voice.objects.select_related("words").get()
    heard_at = f"{voice.heard_at.astimezone(ZONE):%m-%d %H:%M}"
    assert (voice.ticket, heard_at, voice.speaker_name, voice.speaker_phone, voice.where, voice.words.text) == expected


@pytest.mark.parametrize("time", ["9:05", "下午3点", "上午", "11月3日 9:05"])
def test_a_time_without_a_day_is_sent_back(world: World, time: str) -> None:
    plan = import_voices(f"时间,内容\n{time},停水了\n", world.gh)
    assert count_outcomes(plan) == (0, 0, 1)
    assert time in plan.problems[0].what
    assert ("缺少具体日期" in plan.problems[0].what) == (time in {"9:05", "下午3点"})


@pytest.mark.parametrize(
    "time", ["2025/11/3 下午3:05", "2025年11月3日 下午3时5分", "2025-11-03 03:05:00 PM", "2025.11.3 15:05"]
)
def test_the_afternoon_is_read(world: World, time: str) -> None:
    assert count_outcomes(import_voices(f"受理时间,内容\n{time},停水了\n", world.gh)) == (1, 0, 0)
    assert Voice.objects.get().heard_at.isoformat() == "2025-11-03T07:05:00+00:00"


def test_morning_and_afternoon_are_two_calls(world: World) -> None:
    text = "日期,时间,内容\n2025-11-03,上午,停水了\n2025-11-03,下午,停水了\n"
    assert count_outcomes(import_voices(text, world.gh)) == (2, 0, 0)
    assert count_outcomes(import_voices(text, world.gh)) == (0, 2, 0)


@pytest.mark.parametrize("callers", [("王女士", "李先生"), ("匿名", "匿名"), ("热心市民", "热心市民")])
def test_two_callers_may_say_the_same_in_the_same_minute(world: World, callers: tuple[str, str]) -> None:
    rows = [f"2025/11/14 9:05,{name},停水了\n" for name in callers]
    text = "时间,来电人,内容\n" + "".join(rows)

    assert count_outcomes(import_voices(text, world.gh)) == (2, 0, 0)
    assert count_outcomes(import_voices(text, world.gh)) == (0, 2, 0)


@pytest.mark.parametrize(
    ("tickets", "left"),
    [
        (("2.02511E+13", "2.02511E+13"), {""}),
        (("2.02511e+13", "2.02511e+13"), {""}),
        (("202511030001230000", "202511030001240000"), {""}),
        (("202511030001230000", "202511030001240017"), {"202511030001230000", "202511030001240017"}),
        (("20251103000100", "20251103000200"), {"20251103000100", "20251103000200"}),
    ],
)
def test_only_tickets_that_a_spreadsheet_rounded_are_left_out_and_named(
    world: World, tickets: tuple[str, str], left: set[str]
) -> None:
    rows = "".join(f"{ticket},2025/11/3 9:0{index},第 {index} 盏灯不亮\n" for index, ticket in enumerate(tickets))
    text = f"工单编号,受理时间,诉求内容\n{rows}"
    sheet = read_spreadsheet(text.encode())

    remarks = IMPORT_TYPES["voices"].remarks(sheet, guess_column_mapping(VOICES, sheet.head))
    has_rounded_tickets = "" in left
    assert ["2 行" in remark for remark in remarks] == ([True] if has_rounded_tickets else [])

    assert count_outcomes(import_voices(text, world.gh, size=1)) == (2, 0, 0)
    assert set(Voice.objects.values_list("ticket", flat=True)) == left
    assert count_outcomes(import_voices(text, world.gh)) == (0, 2, 0)


@pytest.mark.parametrize("ticket", ["20251103001.0", '"20,251,103,001"', "２０２５１１０３００１", "'20251103001"])
def test_a_ticket_is_known_however_a_program_saved_it_again(world: World, ticket: str) -> None:
    text = "工单编号,受理时间,诉求内容\n{},2025/11/3 9:05,停水了\n"
    assert count_outcomes(import_voices(text.format("20251103001"), world.gh)) == (1, 0, 0)
    assert count_outcomes(import_voices(text.format(ticket), world.gh)) == (0, 1, 0)


def test_a_telephone_saved_as_a_decimal_gains_no_digit(world: World) -> None:
    import_voices("来电号码,诉求内容\n13800001234.0,停水了\n", world.gh)
    assert Voice.objects.get().speaker_phone == "13800001234"


def test_a_wrong_date_is_reported_in_its_own_column(world: World) -> None:
    plan = import_voices("日期,时间,内容\n3/10/2025,9:05,停水了\n前些天,,停电了\n2025-10-03,饭后,停气了\n", world.gh)
    assert [problem.column for problem in plan.problems] == ["哪一天", "哪一天", "什么时候说的"]


def test_the_category_of_the_hotline_is_kept(world: World) -> None:
    import_voices("问题类别,内容\n物业管理,没人管\n不认识的,停水了\n", world.gh)
    assert list(Voice.objects.order_by("pk").values_list("category", flat=True)) == ["property", ""]
