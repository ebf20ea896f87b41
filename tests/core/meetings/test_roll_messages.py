"""Notifications to the people on a meeting's roll, including guests and those who are taken off it.

`world.wang` is 王桂芳, who lives at 3-201 and has a telephone. A worker's call list has everybody who is still to be
called or visited. Whoever has neither a telephone nor a door is also an "unreachable" task, one for each person.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from mulin.apps.nearby.actions.facilities import close_facility
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions
from mulin.core.meetings.models import Listed
from mulin.core.notifications import arrangement_checks, following
from mulin.core.notifications.models import Notification
from mulin.core.people.actions.merging import merge_people
from mulin.core.people.changes.erasure import erase_person
from mulin.core.records import checks, tasks
from tests.apps.culture.activity_setup import at_day_hour, get_or_create_room
from tests.browsers import signed_in
from tests.pending_notifications import (
    deliver_all_notifications,
    deliver_pending_notifications,
    list_pending_texts,
    read_call_list,
)
from tests.world import build_world

UNINVITED_TEXT = "开会通知有误：您已不在“停车”的参会名单中，无需到会。"


@pytest.fixture
def world(db):
    return build_world()


@pytest.fixture
def meeting_args(world):
    arguments = {"by": SYSTEM, "now": at_day_hour(0, 9)}
    meeting = actions.create_meeting(title="停车", place=world.gh, kind="talk", **arguments)
    arguments["number"] = meeting.thread.number
    actions.add_agenda_item(title="划车位", **arguments)
    actions.call_meeting(starts_at=at_day_hour(9, 14), room="活动室", **arguments)
    return arguments


def enlist(meeting_args, *people):
    return actions.add_to_meeting_roll(
        lines=[actions.NewRollLine("resident", person) for person in people], **meeting_args
    )


def test_pasted_guest_with_a_door_gets_the_telephone_alone(world, meeting_args):
    worker = signed_in("gh-colleague", "secretary", world.gh)
    names = "马兰 5-101 138 0000 1234 不在册\n王桂芳 3-201 13800001234"

    response = worker.post(f"/desk/meetings/{meeting_args['number']}/roll/", {"names": names, "capacity": "resident"})

    assert response.status_code == 302
    guest, resident = (line.person for line in Listed.objects.order_by("pk"))
    assert (guest.name, guest.phone) == ("马兰", "138 0000 1234")
    assert resident == world.wang


def test_somebody_unregistered_is_a_guest_who_hears_of_another_room(world, meeting_args):
    worker = signed_in("gh-colleague", "secretary", world.gh)
    roll_url = f"/desk/meetings/{meeting_args['number']}/roll/"
    # 不在册 after a name says that the person is not the registered resident of that name.
    form_data = {"names": "马兰 138 0000 1234 不在册\n王桂芳 不在册\n王桂芳 3-201", "capacity": "resident"}

    first_response = worker.post(roll_url, form_data)
    repeated_response = worker.post(roll_url, form_data)
    respelled_response = worker.post(roll_url, form_data | {"names": "马兰（不在册） 13800001234"})

    assert first_response.status_code == 302
    # The later posts are refused, because everybody in them is on the roll already.
    assert repeated_response.status_code == 422
    assert respelled_response.status_code == 422

    guest, namesake, resident = (line.person for line in Listed.objects.order_by("pk"))
    assert [(person.name, person.guest) for person in (guest, namesake)] == [("马兰", True), ("王桂芳", True)]
    assert resident == world.wang

    delivered_texts = deliver_pending_notifications(guest, at_day_hour(0, 10))
    assert "在活动室召开" in delivered_texts[0]

    actions.call_meeting(starts_at=at_day_hour(9, 14), room="食堂", **meeting_args)
    delivered_texts = deliver_pending_notifications(guest, at_day_hour(0, 11))
    assert "在食堂召开" in delivered_texts[0]
    # The task is for the unregistered 王桂芳, who has no telephone.
    assert len(tasks.list_open_tasks(world.worker, now=at_day_hour(0, 11), only="notifications.unreachable")) == 1
    assert list(checks.run_integrity_checks()) == []


def test_person_taken_off_the_roll_is_uninvited_only_if_already_told(world, meeting_args):
    lines = enlist(meeting_args, world.wang, world.li)
    deliver_pending_notifications(world.wang, at_day_hour(0, 9))
    for line in lines:
        actions.remove_from_meeting_roll(listed=line.uuid, **meeting_args)

    assert list_pending_texts(world.wang, at_day_hour(1, 9)) == [UNINVITED_TEXT]
    assert list_pending_texts(world.li, at_day_hour(1, 9)) == []
    assert list_pending_texts(world.wang, at_day_hour(9, 14)) == []  # the meeting has begun

    enlist(meeting_args, world.wang, world.li)
    for person in (world.wang, world.li):
        [text] = list_pending_texts(person, at_day_hour(1, 9))
        assert text.endswith("请您参加。")


def test_whoever_moves_or_cancels_a_meeting_is_not_notified_of_it(world, meeting_args):
    enlist(meeting_args, world.wang, world.li)
    deliver_pending_notifications(world.li, at_day_hour(0, 9))  # the call to 王桂芳 is still pending
    as_wang = meeting_args | {"by": replace(world.clerk, person=str(world.wang.uuid))}

    actions.call_meeting(starts_at=at_day_hour(9, 14), room="食堂", **as_wang)
    [text] = deliver_pending_notifications(world.li, at_day_hour(0, 10))
    assert "在食堂召开" in text
    assert list_pending_texts(world.wang, at_day_hour(0, 10)) == []

    actions.cancel_meeting(reason="台风", **as_wang)
    [text] = list_pending_texts(world.li, at_day_hour(0, 11))
    assert "台风" in text
    assert list_pending_texts(world.wang, at_day_hour(0, 11)) == []


def test_somebody_who_said_that_she_comes_keeps_her_call(world, meeting_args):
    (line,) = enlist(meeting_args, world.wang)
    following.follow_thread(
        thread=line.meeting.thread, person=world.wang, comes=True, by=world.worker, now=at_day_hour(0, 9)
    )
    actions.remove_from_meeting_roll(listed=line.uuid, **meeting_args)

    [text] = list_pending_texts(world.wang, at_day_hour(1, 9))
    assert text.endswith("请您参加。")


def test_removing_a_duplicate_record_from_the_roll_does_not_uninvite_the_person(world, meeting_args):
    _kept_line, duplicate_line = enlist(meeting_args, world.wang, world.li)
    for person in (world.wang, world.li):
        deliver_pending_notifications(person, at_day_hour(0, 9))
    actions.remove_from_meeting_roll(listed=duplicate_line.uuid, **meeting_args)
    merge_people(keep=world.wang, other=world.li, by=SYSTEM, now=at_day_hour(0, 10))

    assert list_pending_texts(world.wang, at_day_hour(0, 11)) == []


def enlist_name(meeting_args, name="马兰"):
    return actions.add_to_meeting_roll(lines=[actions.NewRollLine("resident", name=name)], **meeting_args)[0]


def test_a_bare_name_is_a_task_for_the_call_and_for_each_change(world, meeting_args):
    enlist_name(meeting_args)
    worker = signed_in("gh-colleague", "worker", world.gh)
    number = Notification.objects.get().number

    assert "马兰" in worker.get("/desk/told/?reach=no").text

    response = worker.post(f"/desk/told/{number}/", {"outcome": "told"})
    assert response.status_code == 302

    enlist(meeting_args, world.wang)
    assert [name for name, _words in read_call_list(world.worker, at_day_hour(0, 10))] == ["王桂芳"]

    actions.call_meeting(starts_at=at_day_hour(9, 14), room="食堂", **meeting_args)
    words_by_name = dict(read_call_list(world.worker, at_day_hour(0, 10)))
    assert "在食堂召开" in words_by_name["马兰"]
    # Both are on the call list now, but only 马兰, a bare name, is unreachable.
    assert len(tasks.list_open_tasks(world.worker, now=at_day_hour(0, 10), only="notifications.unreachable")) == 1

    actions.cancel_meeting(reason="停电", **meeting_args)
    words_by_name = dict(read_call_list(world.worker, at_day_hour(0, 10)))
    assert "停电" in words_by_name["马兰"]
    assert list(checks.run_integrity_checks()) == []


def test_a_bare_name_that_is_struck_off_is_named_only_if_she_was_called(world, meeting_args):
    called_line = enlist_name(meeting_args)
    deliver_all_notifications(at_day_hour(0, 9))
    uncalled_line = enlist_name(meeting_args, "周青")
    for line in (called_line, uncalled_line):
        actions.remove_from_meeting_roll(listed=line.uuid, **meeting_args)

    assert read_call_list(world.worker, at_day_hour(0, 10)) == [
        ("已移出名单的人员", "开会通知有误：请转告马兰，“停车”的参会名单已调整，本人无需到会。")
    ]

    enlist_name(meeting_args)
    [(name, words)] = read_call_list(world.worker, at_day_hour(0, 10))
    assert name == "马兰"
    assert words.endswith("请您参加。")


def test_an_erased_line_is_told_nothing(world, meeting_args):
    enlist(meeting_args, world.wang)
    erase_person(person=world.wang, by=SYSTEM, now=at_day_hour(0, 9))
    actions.call_meeting(starts_at=at_day_hour(9, 14), room="食堂", **meeting_args)

    assert not Notification.objects.exists()


def test_a_bare_name_is_warned_of_a_closed_room(world, meeting_args):
    hall = get_or_create_room("议事厅", None)
    actions.call_meeting(starts_at=at_day_hour(9, 14), room="议事厅", **meeting_args)
    enlist_name(meeting_args)
    deliver_all_notifications(at_day_hour(0, 9))
    close_facility(facility=hall, by=SYSTEM, now=at_day_hour(0, 10))
    for _tick in range(2):
        arrangement_checks.check_arrangements(now=at_day_hour(0, 10))

    warning = "“停车”原定的议事厅已停用，请暂勿前往，新地点确定后另行通知。"

    assert read_call_list(world.worker, at_day_hour(0, 10)) == [("马兰", warning)]
    assert Notification.objects.filter(text=warning).count() == 1
