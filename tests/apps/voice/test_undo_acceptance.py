"""A unit's yes is taken back by a new entry."""

from __future__ import annotations

import pytest

from mulin.apps.voice.actions import intake, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Channel, Matter
from mulin.core.notifications import actions as notifications
from mulin.core.notifications.models import Notification
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.world import NOON, World, later


@pytest.fixture
def number(world: World) -> str:
    arguments = {"by": world.worker, "now": NOON}
    receipt = intake.record_voice(
        words="楼道灯坏了", channel=Channel.COUNTER, place=world.door, speaker=Speaker(person=world.wang), **arguments
    )
    number = receipt.voice.thread.number
    matters.open_matter(
        number=number, title="灯坏了", description="楼道", category="other", klass="ordinary", **arguments
    )
    matters.assign_matter_to_unit(number=number, unit=world.property, **arguments)
    return number


def read_pending_notifications() -> str:
    return "".join(Notification.objects.filter(done_at=None).values_list("text", flat=True))


@pytest.mark.parametrize(("heard", "expected_corrections"), [(False, 0), (True, 1)])
def test_undoing_an_acceptance_returns_the_matter_to_asked(
    world: World, number: str, *, heard: bool, expected_corrections: int
) -> None:
    due = unit_actions.accept_matter(number=number, by=world.worker, now=later(minutes=1)).due_at
    if heard:
        notifications.record_contact_attempt(numbers=[number], reached=True, by=world.worker, now=later(minutes=2))

    corrected_count = unit_actions.undo_matter_acceptance(number=number, by=world.colleague, now=later(minutes=10))

    assert corrected_count == expected_corrections
    assert Matter.objects.values_list("phase", "due_at").get() == ("asked", due)
    assert "已接单" not in read_pending_notifications()
    assert ("上一条通知有误" in read_pending_notifications()) == heard
    assert not list(checks.run_integrity_checks())


def test_undo_is_refused_when_late_by_others_or_after_work_began(world: World, number: str) -> None:
    unit_actions.accept_matter(number=number, by=world.unit, now=NOON)
    with pytest.raises(Refusal, match="十分钟"):
        unit_actions.undo_matter_acceptance(number=number, by=world.unit, now=later(minutes=10))
    with pytest.raises(Refusal, match="须由该单位撤回"):
        unit_actions.undo_matter_acceptance(number=number, by=world.worker, now=NOON)

    unit_actions.report_matter_progress(number=number, text="灯泡买了", by=world.unit, now=NOON)
    with pytest.raises(Refusal, match="已有后续操作"):
        unit_actions.undo_matter_acceptance(number=number, by=world.unit, now=NOON)


def test_a_handover_returns_to_who_offered_it(world: World, number: str) -> None:
    unit_actions.accept_matter(number=number, by=world.unit, now=NOON)
    unit_actions.propose_matter_handover(number=number, unit=world.water, text="", by=world.unit, now=NOON)
    unit_actions.accept_or_refuse_handover(number=number, agreed=True, text="", by=world.water_unit, now=later(days=1))
    unit_actions.undo_matter_acceptance(number=number, by=world.water_unit, now=later(days=1))
    matter = Matter.objects.get()

    assert (matter.holder, matter.handover) == (world.property, str(world.water.uuid))
    assert not list(checks.run_integrity_checks())
