"""The time to answer for a place that came free, kept places that stay empty, and the end of signing up.

The time to answer starts when a worker tells the person of the offer, as `deliver_pending_notifications` does. It ends
on the next working day at 17:00, or at the hour of the call if that is later. It never outlasts the start of the
activity's last date. Every date here begins at 08:00.
"""

from __future__ import annotations

import pytest

from mulin.apps.culture.actions import dates, lottery, planning, sign_up_deadline, sign_ups
from mulin.apps.culture.actions.planning import ActivityDescription, OccasionPlan, PlaceSettings
from mulin.apps.culture.actions.waiting_list_offers import record_seat_offer_notified
from mulin.apps.culture.models import Activity, SignUp
from mulin.core.gate import SYSTEM
from mulin.core.notifications.actions import encode_shown_message_ids, record_contact_attempt
from mulin.core.notifications.models import Notification
from mulin.core.records import checks, tasks
from mulin.core.refusals import Refusal
from mulin.operations.tick import run_minute_tick
from tests.apps.culture.activity_setup import add_neighbours
from tests.boundary_values import moment
from tests.pending_notifications import (
    deliver_pending_notifications,
    list_pending_texts,
    send_and_lose_pending_notifications,
)


class Outing:
    """An outing with one place. Sign-up ended on Monday 1 March 2027; one person has the place and two wait."""

    def __init__(self, world, *days: str, kept: int = 0) -> None:
        self.world = world
        holder, self.first_in_line, self.second_in_line, _bystander = add_neighbours(world.door, 4)
        self.number = planning.announce_activity(
            kind="outing",
            words=ActivityDescription("看梅花"),
            place=world.gh,
            when=[self.when(day) for day in days],
            seats=PlaceSettings(places=1 + kept, kept=kept, closes_at=moment("2027-03-01 17:00")),
            by=SYSTEM,
            now=moment("2027-02-25 09:00"),
        ).number

        self.holder_code = sign_ups.sign_up_party(party=[holder], **self.build_arguments("2027-02-26 09:00"))
        after_closing = self.build_arguments("2027-03-02 09:00")
        self.first_code = sign_ups.sign_up_party(party=[self.first_in_line], **after_closing)
        self.second_code = sign_ups.sign_up_party(party=[self.second_in_line], **after_closing)

    @staticmethod
    def when(day: str) -> OccasionPlan:
        return OccasionPlan(moment(f"{day} 08:00"), moment(f"{day} 12:00"), spot="东门")

    def build_arguments(self, when: str) -> dict:
        return {"number": self.number, "by": self.world.worker, "now": moment(when)}

    def free_seat(self, when: str) -> Outing:
        sign_ups.cancel_sign_up(code=self.holder_code, **self.build_arguments(when))
        return self

    def list_states(self, when: str) -> list[str]:
        """Run the minute's tasks at that moment; return the states of the two who waited."""
        run_minute_tick(moment(when))
        return [SignUp.objects.filter(code=code).earliest("pk").state for code in (self.first_code, self.second_code)]

    def list_task_texts(self, when: str) -> list[str]:
        return [task.text for task in tasks.list_open_tasks(self.world.worker, now=moment(when), only="culture.offer")]


@pytest.mark.time_machine("2027-03-01T09:00+08:00")
def test_time_to_answer_starts_with_the_phone_call_and_skips_the_weekend(world):
    outing = Outing(world, "2027-03-25").free_seat("2027-03-05 17:30")

    assert outing.list_states("2027-03-12 08:00") == ["offered", "waiting"]
    assert outing.list_task_texts("2027-03-12 08:00") == ["看梅花"]
    assert Notification.objects.filter(person=outing.first_in_line).count() == 1

    delivered_texts = deliver_pending_notifications(outing.first_in_line, moment("2027-03-12 09:20"))  # a Friday
    assert delivered_texts == [
        "“看梅花”：有名额空出，已轮到您。如参加，请在3月15日（星期一）下午5点前致电社区或到窗口确认。"
    ]
    assert outing.list_task_texts("2027-03-12 09:30") == []
    assert outing.list_states("2027-03-15 16:59") == ["offered", "waiting"]

    with pytest.raises(Refusal, match="已超过确认时间"):
        sign_ups.accept_offered_seat(code=outing.first_code, **outing.build_arguments("2027-03-15 17:00"))
    assert outing.list_states("2027-03-15 17:00") == ["lapsed", "offered"]
    assert "3月16日（星期二）下午5点" in list_pending_texts(outing.second_in_line, moment("2027-03-15 17:00"))[0]


def test_offer_ends_when_the_outing_starts_and_does_not_lapse_if_never_delivered(world):
    outing = Outing(world, "2027-03-10").free_seat("2027-03-09 18:00")

    assert "3月10日（星期三）上午8点前" in list_pending_texts(outing.first_in_line, moment("2027-03-09 18:05"))[0]
    assert list_pending_texts(outing.first_in_line, moment("2027-03-10 08:00")) == []

    with pytest.raises(Refusal, match="已开始、结束或取消"):
        sign_ups.accept_offered_seat(code=outing.first_code, **outing.build_arguments("2027-03-10 08:00"))
    assert outing.list_states("2027-03-10 08:00") == ["waiting", "waiting"]


def test_a_place_in_a_course_is_offered_beyond_its_next_lesson(world):
    outing = Outing(world, "2027-03-10", "2027-03-17").free_seat("2027-03-09 18:00")
    deliver_pending_notifications(outing.first_in_line, moment("2027-03-09 18:00"))
    # Told at 18:00, she has until 18:00 the next day. The first date has passed by then, but the second is to come.
    assert outing.list_states("2027-03-10 17:59") == ["offered", "waiting"]


def test_offer_cannot_be_accepted_while_cancelled_and_returns_after_rescheduling(world):
    outing = Outing(world, "2027-03-25").free_seat("2027-03-08 09:00")
    deliver_pending_notifications(outing.first_in_line, moment("2027-03-08 09:00"))
    dates.cancel_activity_occasion(order=1, why="下雨", **outing.build_arguments("2027-03-08 10:00"))
    with pytest.raises(Refusal, match="结束或取消"):
        sign_ups.accept_offered_seat(code=outing.first_code, **outing.build_arguments("2027-03-08 10:00"))
    assert outing.list_states("2027-03-08 10:01") == ["waiting", "waiting"]

    dates.reschedule_activity_occasion(
        order=1, to=outing.when("2027-03-26"), why="天晴了", **outing.build_arguments("2027-03-15 10:00")
    )
    assert outing.list_states("2027-03-15 10:01") == ["offered", "waiting"]


@pytest.mark.parametrize("recorded_on", ["call list", "activity page"])
def test_she_keeps_her_turn_if_the_last_date_is_cancelled_while_she_is_told(world, recorded_on):
    outing = Outing(world, "2027-03-10", "2027-03-17").free_seat("2027-03-11 09:00")
    offer = Notification.objects.get(person=outing.first_in_line, kind="culture.offer")
    dates.cancel_activity_occasion(order=2, why="下雨", **outing.build_arguments("2027-03-11 10:00"))

    if recorded_on == "call list":
        record_contact_attempt(
            numbers=[offer.number],
            said=encode_shown_message_ids([offer]),
            reached=True,
            by=world.worker,
            now=moment("2027-03-11 10:00"),
        )
    else:
        record_seat_offer_notified(code=outing.first_code, **outing.build_arguments("2027-03-11 10:00"))
    assert outing.list_states("2027-03-11 10:01") == ["waiting", "waiting"]

    dates.reschedule_activity_occasion(
        order=2, to=outing.when("2027-03-18"), why="天晴了", **outing.build_arguments("2027-03-12 10:00")
    )
    assert outing.list_states("2027-03-12 10:01") == ["offered", "waiting"]


def test_shorter_deadline_is_notified_when_the_outing_is_brought_forward(world):
    outing = Outing(world, "2027-03-25").free_seat("2027-03-05 09:00")
    deliver_pending_notifications(outing.first_in_line, moment("2027-03-05 09:00"))
    dates.reschedule_activity_occasion(
        order=1, to=outing.when("2027-03-06"), why="花开早了", **outing.build_arguments("2027-03-05 10:00")
    )
    run_minute_tick(moment("2027-03-05 10:01"))

    delivered_texts = deliver_pending_notifications(outing.first_in_line, moment("2027-03-05 11:00"))
    assert "3月6日（星期六）上午8点前致电社区或到窗口确认" in delivered_texts[-1]


def test_lost_offer_notification_is_created_again(world):
    outing = Outing(world, "2027-03-25").free_seat("2027-03-08 09:00")
    Notification.objects.all().delete()

    assert outing.list_states("2027-03-09 00:00") == ["offered", "waiting"]
    assert "已轮到您" in list_pending_texts(outing.first_in_line, moment("2027-03-09 09:00"))[0]


def test_empty_kept_places_go_to_those_who_wait_on_the_last_working_day(world):
    """Kept places are reserved for people who cannot sign up themselves.

    Those still unused at noon on the last working day before the first date are offered to the waiting list.
    """
    outing = Outing(world, "2027-03-15", kept=3)  # a Monday, so the last working day before it is the 12th

    assert outing.list_states("2027-03-12 11:59") == ["waiting", "waiting"]
    assert outing.list_states("2027-03-12 12:00") == ["offered", "offered"]
    assert Activity.objects.get().kept == 1  # 3 kept places less the 2 that were offered

    # `kept=True` asks for a kept place, so Wang takes the last one.
    sign_ups.sign_up_party(party=[world.wang], kept=True, **outing.build_arguments("2027-03-12 13:00"))
    assert not list(checks.run_integrity_checks())


def test_place_reserved_at_the_last_moment_is_held_for_two_hours(world):
    outing = Outing(world, "2027-03-15")
    lottery.change_activity_seat_counts(places=2, kept=1, **outing.build_arguments("2027-03-13 09:00"))

    assert outing.list_states("2027-03-13 10:59") == ["waiting", "waiting"]
    assert outing.list_states("2027-03-13 11:00") == ["offered", "waiting"]


@pytest.fixture
def course(world):
    """The keyword arguments of an action on a course for which Wang has signed up."""
    activity = planning.announce_activity(
        kind="course",
        words=ActivityDescription("剪纸"),
        place=world.gh,
        when=[Outing.when("2027-04-20")],
        seats=PlaceSettings(places=8),
        by=SYSTEM,
        now=moment("2027-03-01 09:00"),
    )
    arguments = {"number": activity.number, "by": world.worker, "now": moment("2027-03-01 14:00")}
    sign_ups.sign_up_party(party=[world.wang], **arguments)
    return arguments


# The course was planned for 20 April, so signing up ends on 17 April at 17:00. It is now 14:00 on 1 March.
@pytest.mark.parametrize(
    ("day", "closes"),
    [
        ("2027-04-19", "2027-04-17 17:00"),  # the deadline still lies before the new date, so it stays
        ("2027-03-20", "2027-03-17 17:00"),  # it moves to three days before the new date
        # 17:00 on the day before is under six hours away. The deadline then falls back to 23:00 on the day before.
        ("2027-03-02", "2027-03-01 23:00"),
    ],
)
def test_signing_up_ends_earlier_when_the_first_date_is_brought_forward(course, day, closes):
    dates.reschedule_activity_occasion(order=1, to=Outing.when(day), why="月份写错了", **course)
    assert Activity.objects.get().closes_at == moment(closes)

    run_minute_tick(moment(closes))
    assert SignUp.objects.get().state == "in"
    assert not list(checks.run_integrity_checks())


@pytest.mark.time_machine("2027-03-01T09:00+08:00")
def test_a_worker_changes_the_end_of_signing_up_until_the_list_is_closed(world, course):
    for closes_at, message in (("2027-04-20 07:00", "前一天截止"), ("2027-03-01 14:30", "至少在一小时以后")):
        with pytest.raises(Refusal, match=message):
            sign_up_deadline.change_sign_up_deadline(closes_at=moment(closes_at), **course)

    sign_up_deadline.change_sign_up_deadline(closes_at=moment("2027-03-10 12:00"), **course)

    assert list_pending_texts(world.wang, course["now"]) == [
        "“剪纸”：报名改到3月10日（星期三）下午12点截止，次日早上公布结果。"
    ]

    with pytest.raises(Refusal, match="报名已截止"):
        sign_up_deadline.change_sign_up_deadline(
            closes_at=moment("2027-03-20 12:00"), **course | {"now": moment("2027-03-10 12:00")}
        )


def test_an_offer_does_not_lapse_if_its_message_was_lost(world):
    outing = Outing(world, "2027-03-25").free_seat("2027-03-08 09:00")
    send_and_lose_pending_notifications(outing.first_in_line, moment("2027-03-08 09:00"))

    assert outing.list_states("2027-03-12 08:00") == ["offered", "waiting"]
    assert outing.list_task_texts("2027-03-12 08:00") == ["看梅花"]
