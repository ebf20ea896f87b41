"""Dates, rooms, helpers, rolls, hours and certificates.

A `Class` is announced on its `day`, by default today, and meets daily from three days later, from 9 to 11.
Its default title is 手机课, and `order` is the number of one of its dates, from 1. `world.li` is 李志强.

A helper's shift becomes a `Help`, a claim for hours in the time bank, once somebody confirms it. `signed=True` says
that the activity's leader signed the attendance list, which confirms every shift except the leader's own.
"""

from __future__ import annotations

import pytest
from django.http import Http404
from django.urls import reverse

from mulin.apps.culture.actions import attendance, dates, planning, sign_ups
from mulin.apps.culture.actions.planning import ActivityDescription, OccasionPlan
from mulin.apps.culture.models import Occasion, Presence
from mulin.apps.culture.queries import calendar
from mulin.apps.timebank.actions import claims
from mulin.apps.timebank.models import Help
from mulin.core.access.actions import create_staff_login, grant_role
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Office
from mulin.core.meetings import actions as meetings
from mulin.core.notifications.models import Notification
from mulin.core.people import certificates
from mulin.core.places import bookings
from mulin.core.publications import news
from mulin.core.records import checks, figures
from mulin.core.records.tasks import list_open_tasks
from mulin.core.refusals import Refusal
from tests.apps.culture.activity_setup import Class, add_neighbours, at_day_hour, build_card_viewer, get_or_create_room
from tests.browsers import signed_in
from tests.open_tasks import list_tasks_starting_with
from tests.world import NOON, build_world


@pytest.fixture
def world(db):
    yield build_world()
    assert list(checks.run_integrity_checks()) == []


def on_day(days):
    """Return the date that many days from today."""
    return to_local_date(at_day_hour(days))


def list_task_kinds(viewer, now):
    return [task.kind.name for task in list_tasks_starting_with("culture.", viewer, now=now)]


def test_helper_on_the_attendance_list_is_credited_two_hours(world):
    teacher, pupil, stranger = add_neighbours(world.door, 3)
    course = Class(world.gh, by=world.worker, helpers=1, leader=teacher)

    assert list_task_kinds(world.worker, at_day_hour(1)) == []

    course.sign_up(pupil)
    sign_ups.sign_up_helpers(order=1, people=[world.li], **course.build_arguments(by=build_card_viewer(world.li)))
    # Once the first date is over, its attendance (the roll) is to be taken.
    assert list_task_kinds(world.worker, at_day_hour(3, 12)) == ["culture.roll"]

    occasion = course.record_attendance([pupil, world.li, stranger, stranger, "路过的人"], guests=2, signed=True)
    assert occasion.came == 6  # four different people and two guests

    approved_help = claims.approve_help(row=Help.objects.get(), by=world.colleague, now=at_day_hour(4))
    assert approved_help.state == "credited"
    assert list(Help.objects.values_list("helper", "served", "service", "minutes")) == [
        (world.li.pk, None, "activity", 120)
    ]
    assert not list_task_kinds(world.colleague, at_day_hour(4))

    # The attendance reaches the figures and the news.
    attendance_figure = figures.find_quotable_figure("came")
    assert attendance_figure.ask("BG/", on_day(0), on_day(3)) == 6

    stories = news.collect_stories(news.NewsPeriod("BG/GH/", at_day_hour(0), at_day_hour(5)))
    (story,) = (candidate for candidate in stories if candidate.number == course.number)
    assert story.title == "手机课：到场6人"

    course.record_attendance([pupil])  # corrected attendance: the helper was not there after all
    assert Help.objects.get().objected_at


def test_corrected_attendance_is_not_shown_as_a_recipients_objection(world):
    course = Class(world.gh, by=world.worker, helpers=1, leader=world.wang)
    sign_ups.sign_up_helpers(order=1, people=[world.li], **course.build_arguments())
    course.record_attendance([world.wang, world.li], signed=True)
    course.record_attendance([world.wang])
    shift = Help.objects.get()

    page = signed_in("gh-worker", "worker", world.gh).get(reverse("timebank:help", args=[shift.uuid])).text

    assert "点名册已更正" in page
    assert "服务对象提出异议" not in page
    assert shift.status_label == "点名册已更正，核查中"


@pytest.mark.both_databases
def test_hours_are_confirmed_by_neither_the_helper_nor_the_attendance_taker(world):
    course = Class(world.gh, by=world.worker, helpers=1, leader=world.li)
    sign_ups.sign_up_helpers(order=1, people=[world.li], **course.build_arguments())
    # Li is the leader, so the signature does not confirm Li's own shift.
    course.record_attendance([world.li], signed=True)
    for by in (world.worker, build_card_viewer(world.li)):
        with pytest.raises(Refusal, match="以外的人"):
            attendance.confirm_helper_shifts(order=1, **course.build_arguments(days=4, by=by))

    assert Help.objects.count() == 0
    assert list_task_kinds(world.worker, at_day_hour(4)) == []
    assert list_task_kinds(world.colleague, at_day_hour(4)) == ["culture.hours"]

    for _press in range(2):
        attendance.confirm_helper_shifts(order=1, **course.build_arguments(days=4, by=world.colleague))
    assert Help.objects.count() == 1


def test_the_colleague_who_confirms_a_shift_also_credits_it(world):
    login = create_staff_login(username="fang", display_name="王芳", place=world.gh, by=SYSTEM, now=NOON)
    grant_role(login, role="worker", place=world.gh, by=SYSTEM, now=NOON)
    colleague = build_login_viewer(login, today=NOON.date())
    course = Class(world.gh, by=world.worker, helpers=1)
    sign_ups.sign_up_helpers(order=1, people=[world.li], **course.build_arguments())
    course.record_attendance([world.li])

    attendance.confirm_helper_shifts(order=1, approves_hours=True, **course.build_arguments(days=4, by=colleague))

    assert Help.objects.values_list("state", "minutes").get() == ("credited", 120)


def test_a_cancelled_day_earns_no_hours_and_a_day_with_a_roll_is_not_cancelled(world):
    course = Class(world.gh, dates=2, helpers=1)
    sign_ups.sign_up_helpers(order=1, people=[world.li], **course.build_arguments())
    dates.cancel_activity_occasion(order=1, why="停电", **course.build_arguments(days=1))

    assert "已取消" in Notification.objects.get(person=world.li).text

    with pytest.raises(Refusal, match="不能点名或登记服务时长"):
        course.record_attendance([world.li])

    course.record_attendance([world.wang], order=2)
    with pytest.raises(Refusal, match="不能取消"):
        dates.cancel_activity_occasion(order=2, why="停电", **course.build_arguments(days=5))


def test_moving_one_date_touches_no_other_tells_everybody_and_frees_a_helper_who_is_busy(world):
    course = Class(world.gh, dates=2, helpers=1)
    shift = Class(world.gh, day=5, kind="shift", helpers=1)  # on day 8 from 9 to 11, where the course will move
    course.sign_up(world.wang)
    for activity in (course, shift):
        sign_ups.sign_up_helpers(order=1, people=[world.li], **activity.build_arguments())

    second_before = list(Occasion.objects.filter(activity=course.row, order=2).values())
    dates.reschedule_activity_occasion(
        order=1,
        to=OccasionPlan(at_day_hour(8, 10), at_day_hour(8, 12), spot="三楼", helpers=1),
        why="老师有事",
        **course.build_arguments(days=1),
    )

    assert list(Occasion.objects.filter(activity=course.row, order=2).values()) == second_before
    assert "上午10点到中午12点，三楼。老师有事" in Notification.objects.get(person=world.wang).text
    assert "另有安排" in Notification.objects.get(person=world.li).text

    with pytest.raises(Refusal, match=r"李志强.*已有服务安排"):
        sign_ups.sign_up_helpers(order=1, people=[world.li], **course.build_arguments(days=1))


def test_a_room_that_is_taken_says_who_has_it_and_what_is_free(world):
    hall = get_or_create_room("礼堂", seats=50)
    games_room = get_or_create_room("棋牌室", seats=60)

    # Taken by another course.
    Class(world.gh, room=hall, words=ActivityDescription("书法课"))
    with pytest.raises(Refusal, match=r"礼堂.*已有安排：书法课.*空闲的场地：棋牌室"):
        Class(world.gh, room=hall)

    with pytest.raises(Refusal, match="只能容纳 50 人"):
        Class(world.gh, day=1, room=hall, seats=51)

    # Taken by a meeting on the fifth day, when a course announced on the second would meet.
    meeting = meetings.create_meeting(kind="talk", title="停车", place=world.gh, by=world.clerk, now=at_day_hour(0))
    meetings.call_meeting(
        number=meeting.thread.number, starts_at=at_day_hour(5, 10), room="棋牌室", by=world.clerk, now=at_day_hour(0)
    )
    with pytest.raises(Refusal, match=r"已有安排：会议“停车”.*空闲的场地：礼堂"):
        Class(world.gh, day=2, room=games_room, seats=20)

    # A shift books no room.
    Class(world.gh, kind="shift", room=hall)
    bookings_by_room = bookings.group_bookings_by_room([hall.pk], at_day_hour(0), at_day_hour(9))
    assert len(bookings_by_room[hall.pk]) == 1


def test_rain_moves_or_cancels_a_whole_day_of_a_festival_with_its_parts(world):
    ground = get_or_create_room("小游园", seats=None)
    hall = get_or_create_room("礼堂", seats=50)
    festival = Class(world.gh, kind="festival", dates=2, room=ground)
    stalls = [Class(world.gh, kind="stall", dates=2, helpers=1, room=ground, parent=festival.row) for _ in range(2)]
    sign_ups.sign_up_helpers(order=1, people=[world.li], **stalls[0].build_arguments())
    with pytest.raises(Refusal, match="已有服务安排"):
        sign_ups.sign_up_helpers(order=1, people=[world.li], **stalls[1].build_arguments())

    dates.move_or_cancel_activity_day(day=on_day(3), room=hall, why="下雨", **festival.build_arguments(days=2))
    dates.move_or_cancel_activity_day(day=on_day(4), why="还下雨", **festival.build_arguments(days=2))

    # The first day has moved indoors and the second is cancelled, for the festival and its stalls alike.
    assert set(Occasion.objects.values_list("order", "room", "cancelled")) == {
        (1, hall.pk, False),
        (2, ground.pk, True),
    }
    assert "礼堂" in Notification.objects.get(person=world.li).text

    first_day, second_day = calendar.list_occasions_between(at_day_hour(0), at_day_hour(9), now=at_day_hour(0))
    assert not first_day.cancelled
    assert second_day.cancelled


def test_rain_at_noon_leaves_the_morning_and_sends_the_afternoon_to_another_day_of_the_festival(world):
    # The festival has the morning of day 3, and the afternoons of days 3 and 4.
    festival = Class(world.gh, kind="festival")
    afternoons = [OccasionPlan(at_day_hour(day, 12), at_day_hour(day, 17), spot="广场") for day in (3, 4)]
    dates.add_occasions_to_activity(when=afternoons, **festival.build_arguments())

    # On day 3 it has one show in the morning, and a film in the afternoon.
    morning = Class(world.gh, kind="show", parent=festival.row)
    film = Class(world.gh, kind="show", parent=festival.row)
    film_plan = OccasionPlan(at_day_hour(3, 15), at_day_hour(3, 16), spot="草坪")
    dates.reschedule_activity_occasion(order=1, to=film_plan, why="等天黑", **film.build_arguments())

    # At 11:30 the morning show is over, so it stays. The film moves to the same hour of day 4.
    before_noon = festival.build_arguments(days=3, hour=11.5)
    dates.move_or_cancel_activity_day(day=on_day(3), to=on_day(4), why="下雨", **before_noon)

    assert morning.row.occasions.get(cancelled=False).starts_at == at_day_hour(3, 9)
    assert film.row.occasions.get(cancelled=False).starts_at == at_day_hour(4, 15)

    # `day=None` means every date still to come, and without `to` or `room` they are cancelled instead of moved.
    # Cancelling all that is left of the film leaves the festival as it is.
    dates.move_or_cancel_activity_day(day=None, why="雨不停", **film.build_arguments(days=4))
    assert festival.row.thread.state == "planned"
    assert film.row.thread.state == "cancelled"


def test_an_office_holder_runs_what_her_group_runs_and_nothing_else(world):
    Office.objects.create(
        group=world.property, title="队长", person=world.wang, holder_name="王桂芳", starts_on=on_day(-9)
    )
    practice = Class(world.gh, kind="practice", by=build_card_viewer(world.wang), group=world.property, dates=40)
    practice.record_attendance([world.li])
    committee_course = Class(world.gh, group=world.committee)
    for attempt in (
        lambda: Class(world.gh, by=build_card_viewer(world.wang), group=world.committee),
        lambda: Class(world.yx, by=build_card_viewer(world.wang), group=world.property),
        lambda: committee_course.record_attendance([], by=build_card_viewer(world.wang)),
        lambda: practice.record_attendance([], by=build_card_viewer(world.li)),
        lambda: practice.record_attendance([], by=world.stranger),
    ):
        with pytest.raises(Http404):
            attempt()

    # The calendar lists the forty dates as one entry a month.
    calendar_entries = calendar.list_occasions_between(at_day_hour(0), at_day_hour(60), now=at_day_hour(0))
    practice_entries = [entry for entry in calendar_entries if entry.number == practice.number]
    months = {to_local_date(entry.starts).month for entry in practice_entries}

    assert sum(entry.times for entry in practice_entries) == 40
    assert len(practice_entries) == len(months)


def test_a_certificate_is_counted_from_presence_and_follows_a_correction(world):
    course = Class(world.gh, dates=2)
    course.record_attendance([world.wang, world.li])
    with pytest.raises(Refusal, match="还有课程未结束"):
        attendance.issue_course_certificates(**course.build_arguments(days=4))

    course.record_attendance([world.wang], order=2)
    wang_certificate, li_certificate = attendance.issue_course_certificates(**course.build_arguments(days=5))

    assert (wang_certificate.times, wang_certificate.minutes) == (2, 240)
    assert (li_certificate.times, li_certificate.minutes) == (1, 120)

    as_wang = course.build_arguments(days=6, by=build_card_viewer(world.wang))
    issued_again = attendance.issue_course_certificates(person=world.wang, **as_wang)
    assert issued_again == [wang_certificate]

    course.record_attendance([world.li], order=2)  # a correction: Wang missed the second date
    assert certificates.recount_certificate_minutes(wang_certificate) == 120


def test_targets_are_frozen_after_attendance_and_verify_detects_changed_attendance(db):
    world = build_world()
    course = Class(world.gh, words=ActivityDescription("手机课", hoped=30))
    course.record_attendance([world.wang, world.li])
    with pytest.raises(Refusal, match="不能再修改活动目标"):
        planning.update_activity(
            words=ActivityDescription("手机课", hoped=2), leader=None, **course.build_arguments(days=4, by=SYSTEM)
        )

    Presence.objects.filter(person=world.li).delete()

    assert [finding.what for finding in checks.run_integrity_checks()] == ["第 1 场点名册的人数与台账不一致"]


def test_a_stall_outside_its_festivals_hours_needs_the_room_and_its_changes_reach_the_leader(world):
    ground = get_or_create_room("小游园", seats=None)
    festival = Class(world.gh, kind="festival", room=ground, leader=world.li)
    stall = Class(world.gh, kind="stall", room=ground, parent=festival.row)
    Class(world.gh, day=1, room=ground)  # takes the ground on day 4, the day after the festival
    with pytest.raises(Refusal, match="已有安排"):
        dates.reschedule_activity_occasion(
            order=1,
            to=OccasionPlan(at_day_hour(4, 9), at_day_hour(4, 10), ground),
            why="晚一天",
            **stall.build_arguments(),
        )

    dates.cancel_activity_occasion(order=1, why="摊主病了", **stall.build_arguments())

    assert "摊主病了" in Notification.objects.get(person=world.li).text


@pytest.mark.both_databases
@pytest.mark.parametrize("uses_card", [True, False], ids=["leader's card", "leader's signature"])
def test_one_worker_cannot_credit_a_shift_in_the_leaders_name(world, uses_card):
    course = Class(world.gh, by=world.worker, helpers=1, leader=world.wang)
    sign_ups.sign_up_helpers(order=1, people=[world.li], **course.build_arguments())
    if uses_card:
        as_leader = course.build_arguments(days=4, by=build_card_viewer(world.wang))
        attendance.record_attendance(order=1, came=[world.li], **as_leader)
        attendance.confirm_helper_shifts(order=1, **course.build_arguments(days=4))
    else:
        course.record_attendance([world.li], signed=True)

    with pytest.raises(Refusal, match="其他同事"):
        claims.approve_help(row=Help.objects.get(), by=world.worker, now=at_day_hour(5))
    assert not list_open_tasks(world.worker, now=at_day_hour(5), only="hours.approve")
    assert claims.approve_help(row=Help.objects.get(), by=world.colleague, now=at_day_hour(5)).state == "credited"


def test_a_day_is_not_moved_to_where_it_already_is(world):
    hall = get_or_create_room("礼堂", seats=50)
    festival = Class(world.gh, kind="festival", dates=1, room=hall)

    with pytest.raises(Refusal, match="请填写新日期或选择其他场地"):
        dates.move_or_cancel_activity_day(day=on_day(3), room=hall, why="下雨", **festival.build_arguments(days=2))
