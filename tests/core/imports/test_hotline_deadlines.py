"""A hotline's export brings its deadline, its time of hand-over and the caller's wish for secrecy."""

from __future__ import annotations

from datetime import datetime

import pytest

from mulin.apps.voice.imports.columns import VOICES
from mulin.apps.voice.models import Voice
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM
from mulin.core.imports.lists import import_list
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.imports import import_runner
from tests.core.imports.test_deduplication import count_outcomes, import_voices
from tests.world import NOON, World, build_world

LIST = "工单编号,交办时间,办理期限,诉求内容\nDH2603020001,2026-03-02 09:05,{},井盖响\n"


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def format_moment(moment: datetime) -> str:
    return f"{moment.astimezone(ZONE):%m-%d %H:%M}"


@pytest.mark.parametrize(
    ("written", "due", "waits_until"),
    [
        ("2026-03-02 17:30", "03-02 17:30", "03-02 17:30"),
        ("2026/3/2", "03-03 00:00", "03-03 00:00"),
        ("2026年3月6日前", "03-07 00:00", "03-03 12:00"),
        ("2026-03-06 23:59:59", "03-07 00:00", "03-03 12:00"),
        ("5个工作日", "03-10 00:00", "03-03 12:00"),
        ("24小时内", "03-03 09:05", "03-03 09:05"),
    ],
)
def test_ticket_deadline_is_read_and_applies_when_it_is_earlier(
    world: World, written: str, due: str, waits_until: str
) -> None:
    """`due` is the hotline's deadline, for a ticket that it handed over at 09:05 on Monday, 2 March.

    The import runs at noon that day, and any new voice must get a response within 24 hours, so by "03-03 12:00".
    `waits_until` is the earlier of the two deadlines.
    """
    plan = import_voices(LIST.format(written), world.gh)

    new_count, unchanged_count, refused_count = count_outcomes(plan)
    assert (new_count, unchanged_count, refused_count) == (1, 0, 0)

    voice = Voice.objects.get()
    assert format_moment(voice.heard_at) == "03-02 09:05"
    assert format_moment(voice.handed_at) == "03-02 09:05"
    assert format_moment(voice.ticket_due_at) == due
    assert format_moment(voice.due_at) == waits_until


def import_and_read_notes(world: World, text: str) -> str:
    sheet = read_spreadsheet(text.encode())
    mapping = guess_column_mapping(VOICES, sheet.head)
    plan = import_list(IMPORT_TYPES["voices"], sheet, mapping, by=SYSTEM, now=NOON, community=world.gh)
    return "".join(plan.notes)


def test_a_deadline_that_is_not_understood_or_has_changed_is_named(world: World) -> None:
    first_notes = import_and_read_notes(world, LIST.format("尽快"))
    assert "无法识别" in first_notes
    assert Voice.objects.get().ticket_due_at is None

    second_notes = import_and_read_notes(world, LIST.format("2026-03-06"))
    assert "与本次不同" in second_notes


@pytest.mark.parametrize(("answer", "phone"), [("keep", "13900001234"), ("secret", "")])
def test_secrecy_is_kept_with_or_without_the_telephone(world: World, answer: str, phone: str) -> None:
    """The import asks what to do about callers who want secrecy, under the key "secret:<column heading>".

    Both answers make the voice confidential. "keep" stores the telephone for the call back, and "secret" does not.
    """
    text = (
        "工单编号,诉求人,来电号码,是否保密,诉求内容,住址\nDH2603020001,甄女士,13900001234,是,甄女士说楼上搭建,3-201\n"
    )

    first_counts = import_runner.import_rows("voices", text, {"secret:是否保密": answer}, community=world.gh)
    second_counts = import_runner.import_rows("voices", text, {"secret:是否保密": answer}, community=world.gh)

    # New, changed and unchanged rows.
    assert first_counts == (1, 0, 0)
    assert second_counts == (0, 0, 1)

    voice = Voice.objects.get()
    assert voice.words.text == "***说楼上搭建"
    assert (voice.speaker_label, voice.telephone, voice.place, voice.address) == ("保密来电人", phone, world.gh, "")
