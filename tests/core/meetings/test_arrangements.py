"""A meeting whose room is closed, and an invitation that is answered too late.

`at_day_hour(9, 14)` is 14:00 nine days from today. That is when the `meeting` starts, and it has the default length of
two hours. A room is closed by giving its `Facility` an `ends_on`, and reopened by clearing that.
"""

from __future__ import annotations

import pytest
from django.template.loader import render_to_string
from icalendar import Calendar

from mulin.apps.nearby.actions.facilities import close_facility, reopen_facility
from mulin.apps.voice.actions import intake
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions
from mulin.core.meetings.models import Invitation
from mulin.core.meetings.queries.upcoming import list_announced_meetings
from mulin.core.notifications import arrangement_checks, delivery_records, following
from mulin.core.notifications.arrangements_desk import warn_of_broken_arrangements
from mulin.core.notifications.models import Notification, Setback
from mulin.core.people.actions import record_departure, undo_departure
from mulin.core.places.models import Facility, FormerHours
from mulin.core.publications.news import NewsPeriod, collect_stories
from mulin.core.records import tasks as records_tasks
from mulin.core.refusals import Refusal
from mulin.operations.serving.clock_jumps import record_date_confirmation
from tests.apps.culture.activity_setup import at_day_hour, get_or_create_room
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.browsers import signed_in
from tests.pending_notifications import deliver_all_notifications, deliver_pending_notifications, read_call_list
from tests.world import build_world


@pytest.fixture
def world(db):
    return build_world()


@pytest.fixture
def meeting(world):
    get_or_create_room("活动室", seats=None)
    talk = actions.create_meeting(title="停车", place=world.gh, kind="talk", by=SYSTEM, now=at_day_hour(0, 9))
    actions.add_agenda_item(number=talk.thread.number, title="划车位", by=SYSTEM, now=at_day_hour(0, 9))
    actions.call_meeting(
        number=talk.thread.number, starts_at=at_day_hour(9, 14), room="活动室", by=SYSTEM, now=at_day_hour(0, 9)
    )
    return talk


def test_attendees_are_told_when_the_room_closes_and_reopens(world, meeting):
    following.follow_thread(
        thread=meeting.thread, person=world.wang, by=world.worker, now=at_day_hour(0, 10), comes=True
    )
    Facility.objects.update(ends_on=at_day_hour(0, 12).date())
    arrangement_checks.check_arrangements(now=at_day_hour(1, 9))

    tasks = records_tasks.list_open_tasks(world.clerk, now=at_day_hour(1, 9), only="meetings.setback")
    assert [task.text for task in tasks] == ["停车 · 场地已停用"]
    assert deliver_pending_notifications(world.wang, at_day_hour(1, 9)) == [
        "“停车”原定的活动室已停用，请暂勿前往，新地点确定后另行通知。"
    ]

    Facility.objects.update(ends_on=None)
    arrangement_checks.check_arrangements(now=at_day_hour(2, 9))
    assert deliver_pending_notifications(world.wang, at_day_hour(2, 9)) == [
        "活动室已恢复使用，“停车”在原地点照常召开。"
    ]


def test_the_page_that_the_warning_links_to_names_no_closed_room(world, meeting, client, time_machine):
    url = f"/meetings/{meeting.thread.number}/"
    warning = "原定场地已停用，请暂勿前往。"

    Facility.objects.update(ends_on=at_day_hour(9, 14).date())  # the meeting is on the room's last day
    html = client.get(url).text
    assert "活动室" in html
    assert warning not in html

    Facility.objects.update(ends_on=at_day_hour(8, 14).date())
    html = client.get(url).text
    assert "活动室" not in html
    assert warning in html

    time_machine.move_to(at_day_hour(9, 15))
    assert warning not in client.get(url).text


@pytest.mark.parametrize(
    "url",
    [
        "/calendar/?month={month}",
        "/calendar.ics",
        "/meetings/{number}/event.ics",
        "/meetings/{number}/paper/notice/",
        "/meetings/{number}/paper/agenda/",
        "/post/{number}/",
    ],
)
def test_no_announcement_sends_people_to_a_closed_room(world, meeting, client, url):
    url = url.format(number=meeting.thread.number, month=f"{at_day_hour(9, 14):%Y-%m}")
    assert "活动室" in client.get(url).text

    close_facility(facility=Facility.objects.get(), by=SYSTEM, now=at_day_hour(1, 9))
    announcement = client.get(url).text
    assert "活动室" not in announcement
    assert "原定场地已停用，新地点待定" in announcement


def test_the_newspaper_and_a_receipt_name_no_closed_room(world, meeting):
    matter_number = record_sample_voice(world, place=world.gh).voice.thread.number
    open_sample_matter(world, matter_number)
    actions.add_agenda_item(
        number=meeting.thread.number, title="楼道灯", about=matter_number, by=SYSTEM, now=at_day_hour(0, 10)
    )
    close_facility(facility=Facility.objects.get(), by=SYSTEM, now=at_day_hour(1, 9))

    stories = collect_stories(NewsPeriod(world.gh.path, at_day_hour(0, 0), at_day_hour(2, 0)))
    [preview] = [story for story in stories if story.key == "coming"]
    assert preview.text[0].endswith("，原定场地已停用，新地点待定：停车，欢迎居民参加。")

    announced = list_announced_meetings([matter_number], today=at_day_hour(2, 0).date())
    assert "原定场地已停用，新地点待定" in render_to_string("meetings/announced.html", {"announced": announced})


def test_a_units_invitation_names_no_closed_room(world, meeting):
    invitation = actions.invite_to_meeting(
        number=meeting.thread.number, unit=world.property, by=SYSTEM, now=at_day_hour(0, 10)
    )
    unit = signed_in("unit-gh-property", None, world.gh)
    url = f"/unit/invitations/{invitation.uuid}/"
    assert "活动室" in unit.get(url).text

    close_facility(facility=Facility.objects.get(), by=SYSTEM, now=at_day_hour(1, 9))
    html = unit.get(url).text
    assert "活动室" not in html
    assert "原定场地已停用，新地点待定" in html


def test_a_subscribed_calendar_gets_a_new_revision_when_the_room_closes_and_reopens(world, meeting, client):
    def read_event():
        [event] = Calendar.from_ical(client.get(f"/meetings/{meeting.thread.number}/event.ics").text).events
        return event["location"], event["sequence"]

    _location, first_sequence = read_event()

    close_facility(facility=Facility.objects.get(), by=SYSTEM, now=at_day_hour(1, 9))
    assert read_event() == ("桂花新村社区 原定场地已停用，新地点待定", first_sequence + 1)

    reopen_facility(facility=Facility.objects.get(), by=SYSTEM, now=at_day_hour(2, 9))
    assert read_event() == ("桂花新村社区 活动室", first_sequence + 2)


def test_an_invitation_that_arrives_after_the_warning_is_followed_by_another_warning(world, meeting):
    following.follow_thread(thread=meeting.thread, person=world.wang, by=world.worker, now=at_day_hour(0, 10))
    actions.call_meeting(
        number=meeting.thread.number, starts_at=at_day_hour(10, 14), room="活动室", by=SYSTEM, now=at_day_hour(0, 11)
    )
    Facility.objects.update(ends_on=at_day_hour(0, 12).date())
    arrangement_checks.check_arrangements(now=at_day_hour(1, 9))

    warnings = Notification.objects.filter(text__contains="已停用")
    delivery_records.mark_pending_as_delivered(warnings, outcome="sent", by_ref="system", now=at_day_hour(1, 9))
    (invitation,) = deliver_pending_notifications(world.wang, at_day_hour(1, 18))
    assert "在活动室召开“停车”，请您参加" in invitation

    arrangement_checks.check_arrangements(now=at_day_hour(1, 19))
    assert deliver_pending_notifications(world.wang, at_day_hour(1, 19)) == [
        "“停车”原定的活动室已停用，请暂勿前往，新地点确定后另行通知。"
    ]

    arrangement_checks.check_arrangements(now=at_day_hour(1, 20))
    assert deliver_pending_notifications(world.wang, at_day_hour(1, 20)) == []


def test_an_invited_unit_and_a_speaker_known_only_by_telephone_hear_of_the_closed_room(world, meeting):
    meeting_args = {"number": meeting.thread.number, "by": SYSTEM, "now": at_day_hour(0, 10)}
    receipt = record_sample_voice(world, speaker=intake.Speaker(phone="00000007777"), place=world.gh)
    open_sample_matter(world, receipt.voice.thread.number)
    actions.add_agenda_item(title="楼道灯", about=receipt.voice.thread.number, **meeting_args)
    actions.invite_to_meeting(unit=world.property, **meeting_args)
    deliver_all_notifications(at_day_hour(0, 11))

    def check_and_assert_both_are_called_once(day, words):
        # The check runs periodically, and a second run must not repeat the message.
        for _tick in range(2):
            arrangement_checks.check_arrangements(now=at_day_hour(day, 9))
        assert read_call_list(world.worker, at_day_hour(day, 9)) == [("匿名", words), (world.property.name, words)]
        pending = Notification.objects.filter(done_at=None)
        assert list(pending.values_list("person", "way")) == [(None, "call"), (None, "call")]
        deliver_all_notifications(at_day_hour(day, 10))

    Facility.objects.update(ends_on=at_day_hour(0, 12).date())
    check_and_assert_both_are_called_once(day=1, words="“停车”原定的活动室已停用，请暂勿前往，新地点确定后另行通知。")

    Facility.objects.update(ends_on=None)
    check_and_assert_both_are_called_once(day=2, words="活动室已恢复使用，“停车”在原地点照常召开。")


def test_attendees_are_told_when_the_rooms_hours_change(world, meeting):
    following.follow_thread(
        thread=meeting.thread, person=world.wang, by=world.worker, now=at_day_hour(0, 10), comes=True
    )
    # A warning is sent only if the meeting was within the hours when it was called, and no longer is. Editing a room
    # keeps its old hours in a `FormerHours` row. Here it had none, which counts as open, and now it closes at noon.
    FormerHours.objects.create(facility=Facility.objects.get(), hours="", replaced_at=at_day_hour(0, 12))
    Facility.objects.update(hours="08:00-12:00")
    arrangement_checks.check_arrangements(now=at_day_hour(1, 9))

    assert deliver_pending_notifications(world.wang, at_day_hour(1, 9)) == [
        "“停车”：活动室的开放时间有调整，原定时间可能不开放。前往前请先致电社区。"
    ]


@pytest.mark.parametrize(
    ("capacity", "died", "task_texts"),
    [("resident", False, ["停车"]), ("owner", False, []), ("owner", True, ["停车"])],
    ids=["resident_moves", "owner_moves", "owner_dies"],
)
def test_the_convenor_is_asked_to_take_somebody_who_is_gone_off_the_roll(world, meeting, capacity, died, task_texts):
    def list_task_texts():
        open_tasks = records_tasks.list_open_tasks(world.clerk, now=at_day_hour(1, 9), only="meetings.gone")
        return [task.text for task in open_tasks]

    by_and_now = {"by": SYSTEM, "now": at_day_hour(0, 10)}
    lines = [actions.NewRollLine(capacity, person) for person in (world.wang, world.li)]
    wangs_line, _lis_line = actions.add_to_meeting_roll(number=meeting.thread.number, lines=lines, **by_and_now)

    record_departure(person=world.wang, died=died, **by_and_now)
    assert list_task_texts() == task_texts

    undo_departure(person=world.wang, **by_and_now)
    assert list_task_texts() == []

    record_departure(person=world.wang, died=died, **by_and_now)
    actions.remove_from_meeting_roll(number=meeting.thread.number, listed=wangs_line.uuid, **by_and_now)
    assert list_task_texts() == []


def test_a_unit_cannot_accept_an_invitation_after_the_hours_of_the_meeting(world, meeting):
    number = meeting.thread.number
    actions.invite_to_meeting(number=number, unit=world.property, by=SYSTEM, now=at_day_hour(0, 10))
    invitation_uuid = Invitation.objects.get(unit=world.property).uuid
    answer_args = {"number": number, "invited": invitation_uuid, "answer": "comes", "by": world.unit}

    actions.answer_invitation(now=at_day_hour(9, 15.9), **answer_args)
    with pytest.raises(Refusal, match="会议时间已过"):
        actions.answer_invitation(now=at_day_hour(9, 16), **answer_args)


@pytest.mark.usefixtures("meeting")
def test_a_change_under_a_doubted_date_does_not_take_the_meeting_for_over(rf, time_machine):
    Facility.objects.update(ends_on=at_day_hour(0, 12).date())
    arrangement_checks.check_arrangements(now=at_day_hour(1, 9))
    record_date_confirmation(SYSTEM.ref, at_day_hour(1, 9))
    time_machine.move_to(at_day_hour(366, 9))

    warn_of_broken_arrangements(rf.post("/"), [])

    assert Setback.objects.count() == 1
