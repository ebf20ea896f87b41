"""A meeting whose room is closed, and an invitation that is answered too late."""

from __future__ import annotations

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions
from mulin.core.meetings.models import Invitation
from mulin.core.notifications import arrangement_checks, following
from mulin.core.people.actions import record_departure, undo_departure
from mulin.core.places.models import Facility, FormerHours
from mulin.core.records import tasks as records_tasks
from mulin.core.refusals import Refusal
from tests.apps.culture.activity_setup import at, room
from tests.pending_notifications import ring
from tests.world import build


@pytest.fixture
def world(db):
    return build()


@pytest.fixture
def meeting(world):
    room("活动室", None)
    made = actions.create_meeting(title="停车", place=world.gh, kind="talk", by=SYSTEM, now=at(0, 9))
    actions.add_agenda_item(number=made.thread.number, title="划车位", by=SYSTEM, now=at(0, 9))
    actions.call_meeting(number=made.thread.number, starts_at=at(9, 14), room="活动室", by=SYSTEM, now=at(0, 9))
    return made


def test_who_comes_hears_that_the_room_is_closed_and_that_it_is_open_again(world, meeting):
    following.follow_thread(thread=meeting.thread, person=world.wang, by=world.worker, now=at(0, 10), comes=True)
    Facility.objects.update(ends_on=at(0, 12).date())
    arrangement_checks.check_arrangements(now=at(1, 9))
    assert [
        task.text for task in records_tasks.list_open_tasks(world.clerk, now=at(1, 9), only="meetings.setback")
    ] == ["停车 · 场地已停用"]
    assert ring(world.wang, at(1, 9)) == ["“停车”原定的活动室停用了。请先别去，社区定好地方再通知您。"]
    Facility.objects.update(ends_on=None)
    arrangement_checks.check_arrangements(now=at(2, 9))
    assert ring(world.wang, at(2, 9)) == ["活动室又能用了，“停车”照常在那里开。"]


def test_who_comes_hears_that_the_room_is_no_longer_open_at_that_time(world, meeting):
    following.follow_thread(thread=meeting.thread, person=world.wang, by=world.worker, now=at(0, 10), comes=True)
    FormerHours.objects.create(facility=Facility.objects.get(), hours="", replaced_at=at(0, 12))
    Facility.objects.update(hours="08:00-12:00")
    arrangement_checks.check_arrangements(now=at(1, 9))
    assert ring(world.wang, at(1, 9)) == [
        "“停车”：活动室的开放时间改了，原定的时间可能不开门。去以前请先打电话问社区。"
    ]


@pytest.mark.parametrize(
    ("capacity", "died", "asked"), [("resident", False, True), ("owner", False, False), ("owner", True, True)]
)
def test_the_convenor_is_asked_to_take_somebody_who_is_gone_off_the_roll(world, meeting, capacity, died, asked):
    def tasks():
        return [task.text for task in records_tasks.list_open_tasks(world.clerk, now=at(1, 9), only="meetings.gone")]

    how = {"by": SYSTEM, "now": at(0, 10)}
    lines = [actions.NewRollLine(capacity, one) for one in (world.wang, world.li)]
    hers, _other = actions.add_to_roll(number=meeting.thread.number, lines=lines, **how)
    record_departure(person=world.wang, died=died, **how)
    assert tasks() == ["停车"] * asked
    undo_departure(person=world.wang, **how)
    assert tasks() == []
    record_departure(person=world.wang, died=died, **how)
    actions.remove_from_roll(number=meeting.thread.number, listed=hers.uuid, **how)
    assert tasks() == []


def test_a_unit_cannot_accept_an_invitation_after_the_hours_of_the_meeting(world, meeting):
    number = meeting.thread.number
    actions.invite_to_meeting(number=number, unit=world.property, by=SYSTEM, now=at(0, 10))
    invited = Invitation.objects.get(unit=world.property).uuid
    how = {"number": number, "invited": invited, "answer": "comes", "by": world.unit}
    actions.answer_invitation(now=at(9, 15.9), **how)
    with pytest.raises(Refusal, match="开会的时间已经过了"):
        actions.answer_invitation(now=at(9, 16), **how)
