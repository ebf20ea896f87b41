"""When each task after a meeting is due. The meeting is on Tuesday, 24 November 2026."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.apps.deliberation import actions
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.records import tasks
from mulin.core.refusals import Refusal
from tests.apps.governance.meeting_setup import Sitting
from tests.core.street_setup import NOW, build, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    return build()


@pytest.fixture
def sitting(town):
    assembly = Sitting(town.gh, "assembly", "resident", listed=2)
    meetings.classify_agenda_item(order=1, subject="everyday", **assembly.how)
    return assembly.open()


def list_due_dates(town, kind, days=0):
    return [task.due for task in tasks.list_open_tasks(town.secretary, now=later(days=days), only=kind)]


def as_system_after(days):
    return {"by": SYSTEM, "now": later(days=days)}


def test_requested_meeting_must_be_scheduled_within_a_week(town):
    meetings.create_meeting(title="晾衣架", place=town.gh, procedure="council", by=SYSTEM, now=NOW)
    assert list_due_dates(town, "meetings.call") == [date(2026, 12, 1)]


def test_minutes_and_posting_are_due_in_a_week_and_signatures_a_week_after_the_minutes(town, sitting):
    sitting.resolve()
    sitting.close()

    assert list_due_dates(town, "meetings.minutes") == list_due_dates(town, "resolutions.post") == [date(2026, 12, 1)]

    meetings.post_minutes(number=sitting.number, text="议定了。", **as_system_after(2))
    assert list_due_dates(town, "meetings.confirm", days=2) == [date(2026, 12, 3)]


def test_due_dates_of_posting_objections_and_duties(town, sitting):
    target = {"number": sitting.resolve()}
    sitting.close()
    with pytest.raises(Refusal, match="公示最早于12月9日期满"):
        actions.add_resolution_duty(
            owner=town.property, what="装灯", due=date(2026, 12, 8), **target, **as_system_after(1)
        )

    for duty_text, day in (("装灯", 9), ("补漆", 14), ("立牌子", 20)):
        actions.add_resolution_duty(
            owner=town.property, what=duty_text, due=date(2026, 12, day), **target, **as_system_after(1)
        )

    resolution = actions.post_resolution(where="北门", posted_at=later(days=2), **target, **as_system_after(3))

    assert list_due_dates(town, "resolutions.force", days=3) == [date(2026, 12, 11)]
    assert list_due_dates(town, "resolutions.slips", days=17) == [date(2026, 12, 11)]
    assert list_due_dates(town, "resolutions.slips", days=18) == []

    # Objections are answered within five working days, here from a Friday.
    actions.object_to_resolution(text="太贵", channel="paper", name="老周", **target, **as_system_after(3))
    assert list_due_dates(town, "resolutions.objections", days=3) == [date(2026, 12, 4)]

    actions.answer_objections(orders=[1], upheld=False, reason="比过价了", **target, **as_system_after(4))
    actions.put_resolution_in_force(**target, **as_system_after(26))

    # In force on 20 December: a duty due earlier keeps the days it had after the posting ended on the 11th.
    assert {duty.what: duty.due_on.day for duty in resolution.duties.all()} == {"装灯": 20, "补漆": 23, "立牌子": 20}
