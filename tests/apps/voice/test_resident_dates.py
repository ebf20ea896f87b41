"""A speaker is told the deadline that her page shows and that it has passed, and is not rung for 已受理 alone."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

import pytest

from mulin.apps.voice.actions import finishing, intake, matter_corrections, matter_merging, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.overdue_notices import notify_of_overdue_matters
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import delivery
from mulin.core.notifications.models import Notification
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db


def open_matter(world: World, title: str = "楼道灯", phone: str = "13800000001", **options: Any) -> str:
    speaker = Speaker(name="周阿姨", phone=phone)
    receipt = intake.record_voice(
        words="灯不亮", channel="counter", place=world.gh, speaker=speaker, by=world.worker, now=NOON, **options
    )
    number = receipt.voice.thread.number
    wording = {"title": title, "description": "", "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=NOON, **wording)
    return number


def promise(world: World, number: str, day: int, now: datetime = NOON) -> None:
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, day), by=world.unit, now=now)


def ring(world: World, number: str) -> None:
    notifications.record_contact_attempt(numbers=[number], reached=True, by=world.worker, now=NOON)


def read_pending(number: str) -> list[str]:
    return list(Notification.objects.filter(number=number, done_at=None).order_by("pk").values_list("text", flat=True))


def test_acceptance_alone_is_texted_but_never_rung(world: World, settings: Any) -> None:
    settings.MULIN_SMS = "console"
    assert read_pending(open_matter(world)) == []

    number = open_matter(world, wants_sms=True)
    assert read_pending(number) == ["您反映的“楼道灯”，社区已受理。"]

    delivery.fall_back_to_call_or_visit(list(Notification.objects.all()), NOON)
    assert read_pending(number) == []


def test_a_step_that_names_the_day_needs_no_second_message(world: World) -> None:
    number = open_matter(world)
    promise(world, number, 3)

    assert read_pending(number) == ["您反映的“楼道灯”，桂花新村物业承诺3月3日前办好：换灯。"]


def test_a_day_that_she_never_heard_is_taken_back_in_silence(world: World) -> None:
    number = open_matter(world)
    promise(world, number, 3)
    matter_corrections.take_back_unit_answer(number=number, by=world.unit, now=later(minutes=1))

    assert read_pending(number) == []


def test_a_merge_that_moves_her_day_is_told_unless_it_is_undone_first(world: World) -> None:
    number = open_matter(world)
    other = open_matter(world, "楼梯灯", "13800000002")
    promise(world, number, 3)
    ring(world, number)

    matter_merging.merge_matters(number=number, into=other, reason="同一盏", by=world.worker, now=later(hours=1))
    assert (read_pending(number), read_pending(other)) == (["您反映的“楼梯灯”，办理期限改为3月9日。"], [])

    matter_merging.unmerge_matter(number=number, reason="不是一盏", by=world.worker, now=later(hours=2))
    assert read_pending(number) == ["您反映的“楼道灯”，已恢复单独办理，期限是3月3日：不是一盏。"]


def test_she_is_told_once_that_it_is_overdue_and_not_after_it_is_done(world: World) -> None:
    number = open_matter(world)
    notify_of_overdue_matters(now=later(days=7))
    assert read_pending(number) == []

    for days in (8, 9):
        notify_of_overdue_matters(now=later(days=days))
    assert read_pending(number) == ["您反映的“楼道灯”，应在3月9日前办好，现已逾期，仍由桂花新村物业负责。"]

    finishing.finish_matter(number=number, text="换了", photos=[], without_photo=True, by=world.unit, now=later(days=9))
    assert "逾期" not in "".join(read_pending(number))
