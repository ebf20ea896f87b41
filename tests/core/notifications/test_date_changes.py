"""A message about a changed date is worded from what the person was last told and what holds now.

`at(15, day=10)` is 15:00 on 10 March 2026. Without `day` it is on 2 March, which is "today" in these tests.
"""

from __future__ import annotations

import re
from datetime import datetime, timedelta
from typing import Any

import pytest

from mulin.apps.care.actions import follow_up_outcomes, visits
from mulin.apps.culture.actions import dates, lottery, planning, sign_ups
from mulin.apps.culture.actions.dates import OccasionPlan
from mulin.apps.culture.actions.planning import ActivityDescription
from mulin.apps.mediation import actions as mediation
from mulin.apps.nearby.actions import facilities
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.notifications import actions, direct_recipients, following, queries
from mulin.core.notifications.models import Channel, Notification, Pace
from mulin.core.people.actions.moves import record_departure, undo_departure
from mulin.core.people.models import Person
from mulin.core.records import tasks as records_tasks
from mulin.core.refusals import Refusal
from tests.apps.care import town
from tests.apps.sharing.station_setup import create_facility
from tests.core.notifications.test_delivery import at, run_delivery
from tests.core.notifications.test_quiet_hours_and_digests import Recorder, gateway, set_preference  # noqa: F401 - a fixture
from tests.world import World, build_world

MARCH_10 = "3月10日（星期二）"


@pytest.fixture
def world(db: None) -> World:
    return build_world()


class Course:
    """Lessons from 15:00 to 16:00 at 东门 on these days of March, for which 王桂芳 has signed up."""

    def __init__(self, world: World, *days: int, **overrides: Any) -> None:
        self.world = world
        self.now = at(12)
        occasions = [OccasionPlan(at(15, day=day), at(16, day=day), spot="东门") for day in days]
        facts = {
            "kind": "course",
            "place": world.gh,
            "words": ActivityDescription("剪纸"),
            "when": occasions,
            **overrides,
        }
        self.number = planning.announce_activity(by=SYSTEM, now=self.now, **facts).number
        self.code = sign_ups.sign_up_party(party=[world.wang], **self.next_arguments())

    def next_arguments(self) -> dict[str, Any]:
        """Advance the clock by a minute and return the arguments that every action on the course takes."""
        self.now += timedelta(minutes=1)
        return {"number": self.number, "by": self.world.worker, "now": self.now}

    def move(self, starts: int, ends: int, spot: str = "东门", order: int = 1, day: int = 10) -> None:
        """Move the lesson of that `order` to these hours of that day of March; a cancelled one is reinstated."""
        dates.reschedule_activity_occasion(
            order=order,
            to=OccasionPlan(at(starts, day=day), at(ends, day=day), spot=spot),
            why="有事",
            **self.next_arguments(),
        )

    def cancel(self, *orders: int) -> None:
        """Cancel lessons by their order in the course, counted from 1."""
        for order in orders:
            dates.cancel_activity_occasion(order=order, why="停电", **self.next_arguments())

    def hear(self) -> str:
        """Return what a worker would read out to her now, and mark it as told."""
        return call_and_mark_told(self.world, self.now)


def list_call_rows(world: World, now: datetime) -> list[queries.RecipientRow]:
    recipients = list(queries.list_recipients_to_call_or_visit(world.worker))
    return queries.build_recipient_rows(recipients, world.worker, now)


def call_and_mark_told(world: World, now: datetime, person: Person | None = None) -> str:
    called_person = person or world.wang
    own_rows = [line for line in list_call_rows(world, now) if line.contact.subject == called_person.uuid]
    for line in own_rows:
        actions.record_contact_attempt(numbers=[line.number], reached=True, by=world.worker, now=now)
    return "".join(line.words for line in own_rows)


def test_message_after_two_moves_names_the_known_and_the_current_time(world: World) -> None:
    course = Course(world, 10)
    course.move(starts=9, ends=10)
    course.move(starts=9, ends=10, spot="西门")

    assert course.hear() == f"“剪纸”：原定{MARCH_10}下午3点的场次改在{MARCH_10}上午9点到10点，西门。有事。"

    course.move(starts=9, ends=10, spot="北门")
    assert course.hear() == f"“剪纸”：{MARCH_10}上午9点到10点的场次，地点改在北门。有事。"

    course.move(starts=9, ends=12, spot="北门")
    assert course.hear() == f"“剪纸”：原定{MARCH_10}上午9点到10点的场次改在{MARCH_10}上午9点到中午12点，北门。有事。"


def test_restored_date_is_announced_only_if_the_change_was_told(world: World) -> None:
    course = Course(world, 10)
    course.move(starts=9, ends=10)
    course.cancel(1)
    course.move(starts=15, ends=16)

    assert course.hear() == ""

    course.cancel(1)
    assert course.hear() == f"“剪纸”：{MARCH_10}下午3点的一场已取消，请勿前往。停电。"

    course.move(starts=15, ends=16)
    assert course.hear() == f"“剪纸”：{MARCH_10}下午3点到4点的一场照常举办，地点在东门。有事。"


def test_putting_one_date_back_leaves_the_others_cancelled(world: World) -> None:
    course = Course(world, 10, 11, 12)
    course.move(starts=9, ends=10, order=2, day=11)
    dates.move_or_cancel_activity_day(day=None, why="停电", **course.next_arguments())  # no day cancels all lessons
    course.move(starts=15, ends=16, order=1, day=10)  # reinstates the first at its original time

    assert course.hear() == "“剪纸”：3月11日（星期三）下午3点、3月12日（星期四）下午3点的2场已取消，请勿前往。停电。"


def test_a_whole_series_is_named_by_its_first_date(world: World) -> None:
    course = Course(world, 10, 11, 12, 13)
    dates.move_or_cancel_activity_day(day=None, why="停办", **course.next_arguments())
    assert course.hear() == f"“剪纸”：{MARCH_10}下午3点起的4场全部取消，请勿前往。停办。"


def test_dates_that_are_over_leave_the_message_and_then_the_list(world: World) -> None:
    course = Course(world, 10, 50)  # day 50 of March is 19 April
    course.cancel(1, 2)
    actions.expire_stale_notifications(now=at(12, day=40))  # older than a month, but the second date is still to come
    (line,) = list_call_rows(world, at(12, day=40))

    assert line.words == "“剪纸”：4月19日（星期日）下午3点的一场已取消，请勿前往。停电。"
    assert list_call_rows(world, at(16, day=50)) == []

    expired_count = actions.expire_stale_notifications(now=at(16, day=50))
    assert expired_count == 1


def test_the_news_of_a_place_names_the_date_that_holds_when_it_is_told(world: World) -> None:
    course = Course(world, 10, seats=planning.PlaceSettings(places=3, closes_at=at(17, day=3)))
    course.now = at(18, day=3)
    lottery.advance_due_lotteries(now=course.now)
    course.move(starts=9, ends=10, spot="西门")

    assert course.hear().startswith(f"“剪纸”：名额充足，无需抽签，您已报名成功。请{MARCH_10}上午9点到西门。")


def test_who_has_left_the_course_is_not_rung(world: World) -> None:
    course = Course(world, 10)
    course.move(starts=9, ends=10)
    sign_ups.cancel_sign_up(code=course.code, **course.next_arguments())

    assert "改在" not in course.hear()


@pytest.mark.parametrize(
    ("starts", "ends", "hours_text"), [(15, 16, "下午3点到4点"), (13, 14, "下午1点到2点")], ids=["back", "elsewhere"]
)
def test_a_change_during_the_call_is_still_to_be_told(world: World, starts: int, ends: int, hours_text: str) -> None:
    course = Course(world, 10)
    course.move(starts=9, ends=10)
    (line,) = list_call_rows(world, course.now)

    # The lesson moves again while the worker reads out the first move. `said` holds the ids of the messages on her
    # page, and only those are marked as told.
    course.move(starts, ends)
    actions.record_contact_attempt(numbers=[line.number], reached=True, said=line.said, by=world.worker, now=course.now)

    assert course.hear() == f"“剪纸”：原定{MARCH_10}上午9点的场次改在{MARCH_10}{hours_text}，东门。有事。"


def test_a_text_that_may_have_arrived_is_put_right(world: World, gateway: type[Recorder]) -> None:  # noqa: F811
    set_preference(world, Channel.SMS)
    course = Course(world, 10)
    gateway.down = 1  # the next text fails
    course.move(starts=9, ends=10)
    run_delivery(course.now)
    course.move(starts=15, ends=16)
    run_delivery(course.now)
    ((_to, text, _key),) = gateway.sent

    assert f"原定{MARCH_10}上午9点的场次改在{MARCH_10}下午3点到4点" in text


def test_urgent_change_skips_the_digest_and_a_dead_gateway(world: World, gateway: type[Recorder]) -> None:  # noqa: F811
    set_preference(world, Channel.SMS, Pace.WEEK)
    course = Course(world, 3)
    gateway.down = 1  # the next text fails
    course.move(starts=9, ends=10, day=3)
    run_delivery(at(16))

    # The lesson is tomorrow and the text has failed, so a worker must tell her today, on the 2nd.
    first_task = next(iter(records_tasks.list_open_tasks(world.worker, now=at(16))))
    assert (first_task.kind.name, first_task.due.day) == ("notifications.tell", 2)

    told_words = call_and_mark_told(world, at(16))
    assert "改在3月3日（星期二）上午9点" in told_words


def test_who_was_entered_as_gone_hears_what_changed_meanwhile(world: World) -> None:
    course = Course(world, 10)
    record_departure(person=world.wang, by=world.worker, now=course.next_arguments()["now"])
    course.move(starts=9, ends=10)

    assert course.hear() == ""

    undo_departure(person=world.wang, by=world.worker, now=course.next_arguments()["now"])
    assert f"改在{MARCH_10}上午9点" in course.hear()


def test_a_meeting_is_called_once_for_its_last_date_and_not_after_it(world: World) -> None:
    by_and_now: dict[str, Any] = {"by": world.clerk, "now": at(12)}
    thread = meetings.create_meeting(kind="talk", title="停车", place=world.gh, **by_and_now).thread
    meetings.call_meeting(number=thread.number, starts_at=at(19, day=9), room="一楼", **by_and_now)
    following.follow_thread(thread=thread, person=world.wang, **by_and_now)
    for day, room in ((11, "二楼"), (10, "三楼")):
        meetings.call_meeting(number=thread.number, starts_at=at(19, day=day), room=room, **by_and_now)

    assert [line.words for line in list_call_rows(world, at(13))] == [
        f"开会通知：{MARCH_10}晚上7点，在三楼召开“停车”，请您参加。时间或地点有变，请重新回复是否参加。"
    ]
    assert list_call_rows(world, at(19, day=10)) == []


def test_nobody_is_called_to_a_room_that_is_closed(world: World) -> None:
    by_and_now: dict[str, Any] = {"by": world.clerk, "now": at(12)}
    facilities.close_facility(facility=create_facility("礼堂", world.gh, "activity"), by=SYSTEM, now=at(12))
    number = meetings.create_meeting(kind="talk", title="停车", place=world.gh, **by_and_now).thread.number
    with pytest.raises(Refusal, match="礼堂当天不可用"):
        meetings.call_meeting(number=number, starts_at=at(19, day=9), room="礼堂", **by_and_now)


def test_the_parties_hear_of_a_public_sitting(world: World) -> None:
    by_and_now: dict[str, Any] = {"by": world.clerk, "now": at(12)}
    case = mediation.open_mediation_case(
        place=world.gh, first=world.wang, second=world.li, text="漏水", mediator="吴调解", **by_and_now
    )
    for party in (1, 2):
        mediation.record_party_consent(number=case.thread.number, party=party, answer="public", **by_and_now)

    mediation.open_public_mediation_meeting(number=case.thread.number, **by_and_now)
    case.refresh_from_db()
    for day in (9, 10):
        meetings.call_meeting(number=case.meeting.thread.number, starts_at=at(19, day=day), room="二楼", **by_and_now)

    told_words = call_and_mark_told(world, at(12), world.li)
    assert re.findall("开会通知：(.*?)，", told_words) == [f"{MARCH_10}晚上7点"]


def test_the_end_of_a_pause_does_not_swallow_the_cancelled_visit(world: World) -> None:
    town.record_need(world.wang, world.worker)
    town.enlist_as_helper(world.li, world.worker)
    (pair,) = town.pair_everybody(world)
    visits.plan_visit(pair=pair, starts_at=at(9, day=10), minutes=60, service="company", by=world.worker, now=at(12))

    told_words = call_and_mark_told(world, at(12), world.li)
    assert "3月10日 09:00 去王桂芳家" in told_words

    # A pause cancels all planned visits. `until` is not its end, but the day on which a worker asks if she is home.
    follow_up_outcomes.pause_visits(person=world.wang, until=at(9, day=9).date(), by=world.worker, now=at(13))
    follow_up_outcomes.resume_visits(person=world.wang, by=world.worker, now=at(14))
    told_words = call_and_mark_told(world, at(14), world.li)
    assert "3月10日 09:00 去王桂芳家的走访已取消" in told_words


def test_unreachable_person_becomes_a_task(world: World) -> None:
    def list_unreachable_uuids() -> set[str]:
        open_tasks = records_tasks.list_open_tasks(world.worker, now=at(13), only="notifications.unreachable")
        return {task.person.replace("-", "") for task in open_tasks}

    # Li has neither a telephone nor a door; Wang becomes unreachable after three missed calls.
    Person.objects.filter(pk=world.li.pk).update(phone="", place=world.gh, place_path=world.gh.path, household=None)
    addressees = [
        direct_recipients.build_person_addressee(person)
        for person in Person.objects.filter(pk__in=[world.wang.pk, world.li.pk])
    ]
    for text in ("书到了", "书又到了"):
        actions.queue_notifications(app=direct_recipients.APP, about="JY-1", text=text, drafts=addressees, now=at(12))

    wangs_number = direct_recipients.build_person_addressee(world.wang).number
    for _call in range(3):
        assert list_unreachable_uuids() == {world.li.uuid.hex}
        actions.record_contact_attempt(numbers=[wangs_number], reached=False, by=world.worker, now=at(12))
    assert list_unreachable_uuids() == {world.li.uuid.hex, world.wang.uuid.hex}
    # The call list has a row for each of the two, and `reach` is "no" for somebody who is unreachable.
    assert [line.reach for line in list_call_rows(world, at(13))] == ["no", "no"]

    actions.record_contact_attempt(numbers=[wangs_number], reached=True, by=world.worker, now=at(13))
    assert list_unreachable_uuids() == {world.li.uuid.hex}
    assert Notification.objects.filter(done_at=None).count() == 2  # Li's two messages


def test_the_time_to_find_another_way_starts_with_the_third_failed_try(world: World) -> None:
    addressee = direct_recipients.build_person_addressee(world.wang)
    actions.queue_notifications(app=direct_recipients.APP, about="JY-1", text="书到了", drafts=[addressee], now=at(12))
    for day in (9, 10, 11, 12):
        actions.record_contact_attempt(numbers=[addressee.number], reached=False, by=world.worker, now=at(12, day=day))

    [task] = records_tasks.list_open_tasks(world.worker, now=at(13, day=12), only="notifications.unreachable")
    assert task.due.isoformat() == "2026-03-11"
