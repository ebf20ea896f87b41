"""Telling duplicate rows of hotline lists from distinct ones: no voice is lost or imported twice."""

from __future__ import annotations

import hashlib
from datetime import datetime, timedelta

import pytest

from mulin.apps.voice.actions import intake, voiding
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.imports.columns import VOICES
from mulin.apps.voice.imports.voices import list_ticket_warnings
from mulin.apps.voice.models import Voice
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM
from mulin.core.imports.lists import import_list
from mulin.core.imports.plan import ImportPlan
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.places.models import Place
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.world import NOON, World, build_world

HOTLINE = "工单编号,来电人,受理时间,诉求内容\n"


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def import_voices(text: str, place: Place, *, size: int = 0) -> ImportPlan:
    """Import a list in parts of `size` rows (0: all at once) and return the summed plan."""
    sheet = read_spreadsheet(text.encode())
    total = ImportPlan()
    mapping = guess_column_mapping(VOICES, sheet.head)

    part_size = size or len(sheet.lines)
    for start in range(0, len(sheet.lines), part_size):
        part = sheet.slice_rows(start, start + part_size)
        plan = import_list(
            IMPORT_TYPES["voices"], part, mapping, by=SYSTEM, now=NOON, community=place, leave_out=True, whole=sheet
        )
        total.new = total.new + plan.new
        total.same = total.same + plan.same
        total.problems += plan.problems

    return total


def count_outcomes(plan: ImportPlan) -> tuple[int, int, int]:
    """Return the numbers of new, unchanged and refused rows."""
    return plan.new, plan.same, len(plan.problems)


def test_the_second_month_of_a_list_that_numbers_its_rows_comes_in(world: World) -> None:
    october = "序号,时间,反映人,内容\n1,2025/10/3 9:05,王女士,灯坏了\n2,2025/10/4 9:05,李先生,垃圾没人收\n"
    november = "序号,时间,反映人,内容\n1,2025/11/3 9:05,赵先生,井盖翘起来了\n2,2025/11/4 9:05,王女士,灯坏了\n"

    assert count_outcomes(import_voices(october, world.gh)) == (2, 0, 0)
    assert count_outcomes(import_voices(november, world.gh)) == (2, 0, 0)
    assert count_outcomes(import_voices(october + november.partition("\n")[2], world.gh)) == (0, 4, 0)


def test_the_same_words_on_another_day_are_another_voice(world: World) -> None:
    text = "时间,内容\n2025/11/3 9:05,路灯不亮\n2025/11/9 20:05,路灯不亮\n2025/11/20 21:00,路灯不亮\n"
    assert count_outcomes(import_voices(text, world.gh, size=1)) == (3, 0, 0)
    assert count_outcomes(import_voices(text, world.gh)) == (0, 3, 0)


@pytest.mark.parametrize("size", [0, 1, 2])
def test_calls_that_only_their_order_tells_apart_are_all_kept(world: World, size: int) -> None:
    text = "时间,内容\n2025/11/3,停水了\n2025/11/3,停水了\n2025/11/3,停水了\n"
    assert count_outcomes(import_voices(text, world.gh, size=size)) == (3, 0, 0)
    assert count_outcomes(import_voices(text, world.gh, size=size)) == (0, 3, 0)
    assert count_outcomes(import_voices(text + "2025/11/3,停水了\n", world.gh, size=size)) == (1, 3, 0)
    assert count_outcomes(import_voices(text, world.yx, size=size)) == (3, 0, 0)


def test_without_a_day_the_number_of_the_row_counts(world: World) -> None:
    assert count_outcomes(import_voices("编号,内容\n1,停水了\n2,停水了\n", world.gh)) == (2, 0, 0)
    assert count_outcomes(import_voices("编号,内容\n2,停水了\n3,停水了\n", world.gh)) == (1, 1, 0)


def test_a_row_that_an_export_repeats_is_one_message(world: World) -> None:
    rows_with_name = "时间,反映人,内容\n" + "2025/11/3 9:05,王女士,停水了\n" * 2
    rows_with_seconds = "时间,内容\n" + "2025/11/3 9:05:41,停水了\n" * 2 + "2025/11/3 9:05:52,停水了\n"

    assert count_outcomes(import_voices(rows_with_name, world.gh)) == (1, 1, 0)
    assert count_outcomes(import_voices(rows_with_seconds, world.gh)) == (2, 1, 0)
    assert count_outcomes(import_voices(HOTLINE + "2025110011,王女士,2025/11/4 9:05,停水了\n" * 2, world.gh)) == (
        1,
        1,
        0,
    )


def test_two_tickets_are_two_voices_whatever_they_say(world: World) -> None:
    rows = "2025110011,,2025/11/3 9:05,停水了\n2025110012,,2025/11/3 9:05,停水了\n"
    assert count_outcomes(import_voices(HOTLINE + rows, world.gh)) == (2, 0, 0)
    assert count_outcomes(import_voices(HOTLINE + rows.splitlines()[1], world.gh)) == (0, 1, 0)
    assert set(Voice.objects.values_list("ticket", flat=True)) == {"2025110011", "2025110012"}


def test_changed_ticket_is_reported_and_not_duplicated(world: World) -> None:
    import_voices(HOTLINE + "2025110011,王女士,2025/11/3 9:05,灯不亮\n", world.gh)
    number = Voice.objects.get().thread.number
    second_plan = import_voices(HOTLINE + "2025110011,王女士,2025/11/3 9:05:20,灯不亮，三天了\n", world.gh)

    assert count_outcomes(second_plan) == (0, 0, 1)
    assert number in second_plan.problems[0].what

    other_caller_plan = import_voices(HOTLINE + "2025110011,李先生,2025/12/3 9:05,井盖翘了\n", world.gh)
    assert count_outcomes(other_caller_plan) == (1, 0, 0)


def test_a_file_saved_again_without_seconds_brings_nothing_in_twice(world: World) -> None:
    text = "时间,反映人,内容\n2025/11/3 9:05:41,王女士,灯　不亮\n2025/11/3 9:07:00,,井盖翘了\n"
    assert count_outcomes(import_voices(text, world.gh)) == (2, 0, 0)
    assert count_outcomes(import_voices(text.replace(":41", "").replace(":00,", ",").replace("　", " "), world.gh)) == (
        0,
        2,
        0,
    )


@pytest.mark.parametrize("own", ["1", "2025110011", ""])
def test_rows_imported_by_an_earlier_version_are_recognized(world: World, own: str) -> None:
    heard_at = datetime(2025, 11, 3, 9, 5, 7, tzinfo=ZONE)
    words = "\u200b灯不亮"  # that version kept the zero-width space
    words_digest = hashlib.sha256(f"王女士\n{words}".encode()).hexdigest()[:24]
    intake.record_voice(
        by=SYSTEM, now=NOON, words=words, channel="import", place=world.street, speaker=Speaker(name="王女士"),
        heard_at=heard_at, with_slip=False, source_key=f"message:{own or words_digest}",
    )  # fmt: skip

    assert count_outcomes(import_voices(HOTLINE + f"{own},王女士,2025/11/3 9:05:07,灯不亮\n", world.gh)) == (0, 1, 0)

    other_ticket = "序号,工单编号,来电人,时间,内容\n1,12345678,王女士,2025/11/3 9:05:07,灯不亮\n"
    assert import_voices(other_ticket, world.gh).new == (own == "2025110011")

    assert count_outcomes(import_voices(HOTLINE + f"{own},王女士,2025/12/3 9:05:07,灯不亮\n", world.gh)) == (1, 0, 0)


def test_what_was_undone_comes_in_again(world: World) -> None:
    text = HOTLINE + "2025110011,王女士,2025/11/3 9:05,灯不亮\n"
    import_voices(text, world.gh)
    voiding.void_mistaken_voice(number=Voice.objects.get().thread.number, by=SYSTEM, now=NOON)

    assert count_outcomes(import_voices(text, world.gh)) == (1, 0, 0)


def test_words_that_were_forgotten_do_not_come_back(world: World) -> None:
    text = "时间,反映人,内容\n2025/11/3 9:05,王女士,灯不亮\n"
    import_voices(text, world.gh)
    voice = Voice.objects.get()
    intake.withdraw_voice(number=voice.thread.number, by=world.worker, now=NOON + timedelta(days=1), forget=True)

    assert count_outcomes(import_voices(text, world.gh)) == (0, 1, 0)


def test_ticket_numbers_that_a_spreadsheet_rounded_are_named_and_not_used(world: World) -> None:
    rows = "2.02511E+17,王女士,2025/11/3 9:05,灯不亮\n2.02511E+17,李先生,2025/11/3 9:07,井盖翘了\n"
    sheet = read_spreadsheet((HOTLINE + rows).encode())
    [warning] = list_ticket_warnings(sheet, guess_column_mapping(VOICES, sheet.head))

    assert "2 行" in warning
    assert count_outcomes(import_voices(HOTLINE + rows, world.gh)) == (2, 0, 0)
    assert count_outcomes(import_voices(HOTLINE + rows, world.gh)) == (0, 2, 0)
    assert set(Voice.objects.values_list("ticket", flat=True)) == {""}
