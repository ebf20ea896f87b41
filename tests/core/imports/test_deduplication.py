"""Telling duplicate rows of hotline lists from distinct ones: no voice is lost or imported twice.

Two rows are the same call if they have the same ticket number (工单编号) and day. Without two tickets to compare, they
are the same if the same caller said the same words in the same minute.
"""

from __future__ import annotations

import hashlib
from datetime import datetime, timedelta
from typing import NamedTuple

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
    """Import a list in parts of `size` rows (0: all at once) and return the summed plan.

    `leave_out` writes the valid rows even if others are refused. `whole` gives each part's import the entire list.
    """
    sheet = read_spreadsheet(text.encode())
    total = ImportPlan()
    mapping = guess_column_mapping(VOICES, sheet.head)

    part_size = size or len(sheet.lines)
    for start in range(0, len(sheet.lines), part_size):
        part = sheet.slice_rows(start, start + part_size)
        plan = import_list(
            IMPORT_TYPES["voices"], part, mapping, by=SYSTEM, now=NOON, community=place, leave_out=True, whole=sheet
        )
        total.new += plan.new
        total.same += plan.same
        total.problems += plan.problems

    return total


class Outcomes(NamedTuple):
    new: int = 0
    same: int = 0
    refused: int = 0


def count_outcomes(plan: ImportPlan) -> Outcomes:
    """Return the numbers of new, unchanged and refused rows."""
    return Outcomes(plan.new, plan.same, len(plan.problems))


def test_the_second_month_of_a_list_that_numbers_its_rows_comes_in(world: World) -> None:
    head = "序号,时间,反映人,内容\n"
    october = "1,2025/10/3 9:05,王女士,灯坏了\n2,2025/10/4 9:05,李先生,垃圾没人收\n"
    november = "1,2025/11/3 9:05,赵先生,井盖翘起来了\n2,2025/11/4 9:05,王女士,灯坏了\n"

    october_plan = import_voices(head + october, world.gh)
    november_plan = import_voices(head + november, world.gh)
    combined_plan = import_voices(head + october + november, world.gh)

    assert count_outcomes(october_plan) == Outcomes(new=2)
    assert count_outcomes(november_plan) == Outcomes(new=2)
    assert count_outcomes(combined_plan) == Outcomes(same=4)


def test_the_same_words_on_another_day_are_another_voice(world: World) -> None:
    text = "时间,内容\n2025/11/3 9:05,路灯不亮\n2025/11/9 20:05,路灯不亮\n2025/11/20 21:00,路灯不亮\n"
    first_plan = import_voices(text, world.gh, size=1)
    second_plan = import_voices(text, world.gh)

    assert count_outcomes(first_plan) == Outcomes(new=3)
    assert count_outcomes(second_plan) == Outcomes(same=3)


@pytest.mark.parametrize("size", [0, 1, 2])
def test_calls_that_only_their_order_tells_apart_are_all_kept(world: World, size: int) -> None:
    text = "时间,内容\n2025/11/3,停水了\n2025/11/3,停水了\n2025/11/3,停水了\n"
    first_plan = import_voices(text, world.gh, size=size)
    second_plan = import_voices(text, world.gh, size=size)
    longer_list_plan = import_voices(text + "2025/11/3,停水了\n", world.gh, size=size)
    other_community_plan = import_voices(text, world.yx, size=size)

    assert count_outcomes(first_plan) == Outcomes(new=3)
    assert count_outcomes(second_plan) == Outcomes(same=3)
    assert count_outcomes(longer_list_plan) == Outcomes(new=1, same=3)
    assert count_outcomes(other_community_plan) == Outcomes(new=3)


def test_without_a_day_the_number_of_the_row_counts(world: World) -> None:
    first_plan = import_voices("编号,内容\n1,停水了\n2,停水了\n", world.gh)
    second_plan = import_voices("编号,内容\n2,停水了\n3,停水了\n", world.gh)

    assert count_outcomes(first_plan) == Outcomes(new=2)
    assert count_outcomes(second_plan) == Outcomes(new=1, same=1)


def test_a_row_that_an_export_repeats_is_one_message(world: World) -> None:
    rows_with_name = "时间,反映人,内容\n" + "2025/11/3 9:05,王女士,停水了\n" * 2
    rows_with_seconds = "时间,内容\n" + "2025/11/3 9:05:41,停水了\n" * 2 + "2025/11/3 9:05:52,停水了\n"
    rows_with_ticket = HOTLINE + "2025110011,王女士,2025/11/4 9:05,停水了\n" * 2

    name_plan = import_voices(rows_with_name, world.gh)
    seconds_plan = import_voices(rows_with_seconds, world.gh)
    ticket_plan = import_voices(rows_with_ticket, world.gh)

    assert count_outcomes(name_plan) == Outcomes(new=1, same=1)
    assert count_outcomes(seconds_plan) == Outcomes(new=2, same=1)
    assert count_outcomes(ticket_plan) == Outcomes(new=1, same=1)


def test_two_tickets_are_two_voices_whatever_they_say(world: World) -> None:
    first_row = "2025110011,,2025/11/3 9:05,停水了\n"
    second_row = "2025110012,,2025/11/3 9:05,停水了"

    first_plan = import_voices(f"{HOTLINE}{first_row}{second_row}\n", world.gh)
    second_plan = import_voices(HOTLINE + second_row, world.gh)

    assert count_outcomes(first_plan) == Outcomes(new=2)
    assert count_outcomes(second_plan) == Outcomes(same=1)
    assert set(Voice.objects.values_list("ticket", flat=True)) == {"2025110011", "2025110012"}


def test_changed_ticket_is_reported_and_not_duplicated(world: World) -> None:
    import_voices(HOTLINE + "2025110011,王女士,2025/11/3 9:05,灯不亮\n", world.gh)
    number = Voice.objects.get().thread.number

    # The same ticket and day make it the same call, so its different words are refused.
    second_plan = import_voices(HOTLINE + "2025110011,王女士,2025/11/3 9:05:20,灯不亮，三天了\n", world.gh)

    assert count_outcomes(second_plan) == Outcomes(refused=1)
    assert number in second_plan.problems[0].what

    # On another day, the same ticket number is another call.
    other_caller_plan = import_voices(HOTLINE + "2025110011,李先生,2025/12/3 9:05,井盖翘了\n", world.gh)
    assert count_outcomes(other_caller_plan) == Outcomes(new=1)


def test_a_file_saved_again_without_seconds_brings_nothing_in_twice(world: World) -> None:
    text = "时间,反映人,内容\n2025/11/3 9:05:41,王女士,灯　不亮\n2025/11/3 9:07:00,,井盖翘了\n"
    resaved_text = "时间,反映人,内容\n2025/11/3 9:05,王女士,灯 不亮\n2025/11/3 9:07,,井盖翘了\n"

    first_plan = import_voices(text, world.gh)
    second_plan = import_voices(resaved_text, world.gh)

    assert count_outcomes(first_plan) == Outcomes(new=2)
    assert count_outcomes(second_plan) == Outcomes(same=2)


@pytest.mark.parametrize(
    ("own_number", "new_under_other_ticket"),
    [
        pytest.param("1", 0, id="row_number_is_no_ticket"),
        pytest.param("2025110011", 1, id="long_number_is_a_ticket"),
        pytest.param("", 0, id="no_number"),
    ],
)
def test_rows_imported_by_an_earlier_version_are_recognized(
    world: World, own_number: str, new_under_other_ticket: int
) -> None:
    """That version had no field for the ticket. Its `source_key` held the row's own number, or else a digest."""
    heard_at = datetime(2025, 11, 3, 9, 5, 7, tzinfo=ZONE)
    words = "\u200b灯不亮"  # that version kept the zero-width space
    words_digest = hashlib.sha256(f"王女士\n{words}".encode()).hexdigest()[:24]
    intake.record_voice(
        by=SYSTEM, now=NOON, words=words, channel="import", place=world.street, speaker=Speaker(name="王女士"),
        heard_at=heard_at, with_slip=False, source_key=f"message:{own_number or words_digest}",
    )  # fmt: skip

    same_row_plan = import_voices(HOTLINE + f"{own_number},王女士,2025/11/3 9:05:07,灯不亮\n", world.gh)
    assert count_outcomes(same_row_plan) == Outcomes(same=1)

    # The same words and time under another ticket are a new call only if the stored voice has a ticket too.
    other_ticket = "序号,工单编号,来电人,时间,内容\n1,12345678,王女士,2025/11/3 9:05:07,灯不亮\n"
    other_ticket_plan = import_voices(other_ticket, world.gh)
    assert other_ticket_plan.new == new_under_other_ticket

    # A call on another day is new, even under the same ticket number.
    other_day_plan = import_voices(HOTLINE + f"{own_number},王女士,2025/12/3 9:05:07,灯不亮\n", world.gh)
    assert count_outcomes(other_day_plan) == Outcomes(new=1)


def test_what_was_undone_comes_in_again(world: World) -> None:
    text = HOTLINE + "2025110011,王女士,2025/11/3 9:05,灯不亮\n"
    import_voices(text, world.gh)
    voiding.void_mistaken_voice(number=Voice.objects.get().thread.number, by=SYSTEM, now=NOON)

    plan = import_voices(text, world.gh)
    assert count_outcomes(plan) == Outcomes(new=1)


def test_words_that_were_forgotten_do_not_come_back(world: World) -> None:
    text = "时间,反映人,内容\n2025/11/3 9:05,王女士,灯不亮\n"
    import_voices(text, world.gh)
    voice = Voice.objects.get()
    intake.withdraw_voice(number=voice.thread.number, by=world.worker, now=NOON + timedelta(days=1), forget=True)

    plan = import_voices(text, world.gh)
    assert count_outcomes(plan) == Outcomes(same=1)


def test_ticket_numbers_that_a_spreadsheet_rounded_are_named_and_not_used(world: World) -> None:
    rows = "2.02511E+17,王女士,2025/11/3 9:05,灯不亮\n2.02511E+17,李先生,2025/11/3 9:07,井盖翘了\n"
    sheet = read_spreadsheet((HOTLINE + rows).encode())
    [warning] = list_ticket_warnings(sheet, guess_column_mapping(VOICES, sheet.head))

    assert "2 行" in warning

    first_plan = import_voices(HOTLINE + rows, world.gh)
    second_plan = import_voices(HOTLINE + rows, world.gh)

    assert count_outcomes(first_plan) == Outcomes(new=2)
    assert count_outcomes(second_plan) == Outcomes(same=2)
    assert set(Voice.objects.values_list("ticket", flat=True)) == {""}
