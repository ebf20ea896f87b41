"""What a matter asks of workers stands on Today until it is done."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.apps.voice.actions import matters, unit_actions
from mulin.core.dates import to_deadline_day
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal
from tests.apps.voice.test_matter_workflow import open_sample_matter, promise_and_deliver, record_sample_voice
from tests.boundary_values import moment
from tests.open_tasks import list_tasks_starting_with
from tests.world import World, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def number(world: World) -> str:
    voice_number = record_sample_voice(world).voice.thread.number
    return open_sample_matter(world, voice_number).thread.number


def list_task_due_days(viewer: Viewer, days: int) -> dict[str, date]:
    """Return the due day of each of the viewer's tasks, so many days after 2 March."""
    voice_tasks = list_tasks_starting_with("voice.", viewer, now=later(days=days))
    return {task.kind.name: task.due for task in voice_tasks}


def test_a_promise_is_a_task_from_its_day(world: World, number: str) -> None:
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 5), by=world.unit, now=later(hours=2))

    assert list_task_due_days(world.worker, days=2) == {}
    assert list_task_due_days(world.stranger, days=3) == {}
    assert list_task_due_days(world.worker, days=3) == {"voice.promise_due": date(2026, 3, 5)}

    (task,) = list_tasks_starting_with("voice.", world.worker, now=later(days=3))
    assert task.text == "3 幢楼道灯不亮 · 换灯"


def test_a_delivered_matter_waits_for_its_judgement(world: World, number: str) -> None:
    matter = promise_and_deliver(world, number)
    last_day = to_deadline_day(matter.window_ends)

    assert list_task_due_days(world.callback, days=1) == {"voice.judgement": last_day}
    assert list_task_due_days(world.colleague, days=3) == {"voice.judgement": last_day}
    assert list_task_due_days(world.worker, days=3) == {}  # this worker recorded the report


@pytest.mark.both_databases
def test_worker_who_asked_for_an_extension_cannot_approve_it(world: World, number: str) -> None:
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 5), by=world.unit, now=later(hours=2))
    unit_actions.propose_commitment_date(
        number=number, due=date(2026, 3, 9), text="没到货", by=world.worker, now=later(hours=3)
    )
    with pytest.raises(Refusal, match="其他同事审核"):
        matters.decide_extension_request(number=number, agreed=True, by=world.worker, now=later(hours=4))
    assert list_task_due_days(world.colleague, days=1) == {"voice.later_day": date(2026, 3, 5)}

    matters.decide_extension_request(number=number, agreed=True, by=world.colleague, now=later(hours=4))
    assert list_task_due_days(world.colleague, days=4) == {"voice.dispatch_call": date(2026, 3, 2)}  # to tell the unit


@pytest.mark.both_databases
def test_an_extension_that_is_asked_for_late_does_not_arrive_overdue(world: World, number: str) -> None:
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 5), by=world.unit, now=later(hours=2))
    unit_actions.propose_commitment_date(
        number=number, due=date(2026, 3, 12), text="没到货", by=world.unit, now=later(days=7)
    )
    assert list_task_due_days(world.colleague, days=8)["voice.later_day"] == date(2026, 3, 9)


def test_a_week_of_holidays_does_not_use_up_the_time_to_judge(world: World, number: str) -> None:
    """The time to judge is 7 days or 5 working days, whichever ends later, and it ends at midnight."""
    matter = unit_actions.explain_why_matter_unsolvable(
        number=number, text="没有电源", ground="现场情况", by=world.unit, now=moment("2026-09-30 10:00")
    )
    # 1 to 7 October are holidays and Saturday the 10th is worked, so the five are the 8th, 9th, 10th, 12th and 13th.
    assert matter.window_ends == moment("2026-10-14 00:00")
