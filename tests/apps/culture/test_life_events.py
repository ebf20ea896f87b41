"""Places, turns, shifts, leaders and certificates when somebody leaves, never left, or is merged.

A `Class` is an activity called 手机课 that is announced on day 0 and meets daily from day 3. If it has `seats`,
`close()` ends sign-up at 17:00 on day 1, and `draw()` draws lots just after midnight on day 2. `at_day_hour(1, 18)`
is 18:00 on day 1. By default a departure is recorded at 9:00 on day 2, and undone at 10:00.

A sign-up is "entered" before the draw, and "in" or "waiting" after it. It is "offered" if a seat was freed for it,
and "gone" if it was cancelled. `rank` is its position in the draw, and `lost` says that it lost the draw and has not
got a seat since.
"""

from __future__ import annotations

import pytest
from django.test import Client

from mulin.apps.culture.actions import associations, attendance, dates, planning, sign_ups
from mulin.apps.culture.actions.associations import AssociationProfile
from mulin.apps.culture.actions.planning import ActivityDescription
from mulin.apps.culture.models import SignUp
from mulin.core.notifications import private_notices
from mulin.core.notifications.models import Notification
from mulin.core.people.actions import merge_people, move_person, record_departure, undo_departure, unmerge_people
from mulin.core.people.models import Merge, Proof
from mulin.core.records import checks, tasks
from tests.apps.culture.activity_setup import Class, add_neighbours, at_day_hour
from tests.browsers import signed_in


@pytest.fixture
def people(world):
    return add_neighbours(world.door, 6)


@pytest.fixture(autouse=True)
def integrity_check(world):
    yield
    assert not list(checks.run_integrity_checks())


def mark_departed(world, person, now=None):
    record_departure(person=person, by=world.worker, now=now or at_day_hour(2, 9))


def undo_mark_departed(world, person, now=None):
    """Undo the departure and return what is reported to the worker."""
    messages = []
    undo_departure(person=person, by=world.worker, now=now or at_day_hour(2, 10), report=messages.append)
    return messages


def list_sign_up_rows(course):
    return list(course.row.sign_ups.order_by("pk").values_list("person", "state", "rank", "lost", "code"))


def read_pending_notices(person):
    return " ".join(Notification.objects.filter(person=person, done_at=None).values_list("text", flat=True))


def mark_all_notices_told(world, now):
    notice_subjects = list(Notification.objects.values_list("about", flat=True))
    private_notices.mark_notifications_told_in_person(notice_subjects, by=world.worker, now=now)


def list_vacancy_tasks(world):
    return [task.text for task in tasks.list_open_tasks(world.worker, now=at_day_hour(2, 12), only="people.vacancy")]


def create_drawn_course(world, people):
    course = Class(world.gh, seats=2, dates=2)
    course.sign_up(*people[:4])
    return course.draw()


@pytest.mark.parametrize(("state", "offer_count"), [("in", 1), ("waiting", 0)])
def test_undone_departure_restores_the_list_and_its_notices(world, people, state, offer_count):
    course = create_drawn_course(world, people)
    leaver = course.list_sign_ups(state)[0].person
    rows_before = list_sign_up_rows(course)
    leavers_notices_before = read_pending_notices(leaver)

    mark_departed(world, leaver)
    assert len(course.list_sign_ups("offered")) == offer_count

    messages = undo_mark_departed(world, leaver)
    assert messages == []
    assert list_sign_up_rows(course) == rows_before
    assert "轮到" not in " ".join(read_pending_notices(person) for person in people)
    assert read_pending_notices(leaver) == leavers_notices_before


def test_person_told_of_the_free_place_is_notified_when_the_departure_is_undone(world, people):
    course = create_drawn_course(world, people)
    leaver = course.list_sign_ups("in")[0].person
    next_in_line = course.list_sign_ups("waiting")[0].person
    mark_departed(world, leaver)
    mark_all_notices_told(world, at_day_hour(2, 9.5))
    undo_mark_departed(world, leaver)

    assert course.list_sign_ups("waiting")[0].person == next_in_line
    assert "登记有误" in read_pending_notices(next_in_line)


def test_accepted_place_stays_given_and_the_returner_is_first_in_line(world, people):
    course = create_drawn_course(world, people)
    leaver_sign_up, other_sign_up = course.list_sign_ups("in")
    mark_departed(world, leaver_sign_up.person)
    (offered_sign_up,) = course.list_sign_ups("offered")
    sign_ups.accept_offered_seat(code=offered_sign_up.code, **course.build_arguments(days=2, hour=9.5))

    messages = undo_mark_departed(world, leaver_sign_up.person)

    assert messages == ["“手机课”的名额已转给他人。该居民现排在候补第一位，会收到通知。您也可以增加名额。"]
    assert "候补第一位" in read_pending_notices(leaver_sign_up.person)
    assert not list(checks.run_integrity_checks())

    sign_ups.cancel_sign_up(code=other_sign_up.code, **course.build_arguments(days=2, hour=11))
    assert course.list_sign_ups("offered") == [leaver_sign_up]

    # `integrity_check` verifies the list once she has taken the place.
    sign_ups.accept_offered_seat(code=leaver_sign_up.code, **course.build_arguments(days=2, hour=12))


@pytest.mark.parametrize(
    ("missed_the_draw", "state"), [(False, "entered"), (True, "waiting")], ids=["back_in_time", "back_after_the_draw"]
)
def test_returner_is_entered_again_before_the_list_closes_and_waits_after_it(world, people, missed_the_draw, state):
    course = Class(world.gh, seats=2)
    course.sign_up(*people[:4])
    mark_departed(world, people[0], at_day_hour(0, 10))
    back_at = at_day_hour(0, 11)
    if missed_the_draw:
        course.draw()
        back_at = at_day_hour(2, 10)

    messages = undo_mark_departed(world, people[0], back_at)

    assert SignUp.objects.get(person=people[0]).state == state
    is_told_of_the_draw = "未能参加抽签" in "".join(messages)
    assert is_told_of_the_draw == missed_the_draw


def test_returner_who_missed_the_draw_and_is_offered_a_place_is_not_told_to_wait(world, people):
    course = Class(world.gh, seats=2)
    course.sign_up(*people[:4])
    mark_departed(world, people[0], at_day_hour(0, 10))
    course.draw()
    for person in people[1:4]:  # everybody else leaves, so places are free
        mark_departed(world, person)

    messages = undo_mark_departed(world, people[0])

    assert SignUp.objects.get(person=people[0]).state == "offered"
    assert "列入候补" not in read_pending_notices(people[0]) + "".join(messages)


def test_returner_keeps_their_rank_in_a_draw_held_while_they_were_marked_departed(world, people):
    course = Class(world.gh, seats=2)
    course.sign_up(*people[:4])
    course.close()

    # All four leave after the list has closed and before the draw, and come back after the draw.
    for person in people[:4]:
        mark_departed(world, person, at_day_hour(1, 18))

    course.draw()
    for person in people[:4]:
        undo_mark_departed(world, person)

    assert [sign_up.rank for sign_up in course.list_sign_ups("in")] == [1, 2]
    assert [(sign_up.rank, sign_up.lost) for sign_up in course.list_sign_ups("waiting")] == [(3, True), (4, True)]


def test_returner_is_notified_of_a_date_cancelled_meanwhile(world, people):
    course = Class(world.gh, dates=2)
    course.sign_up(people[0])
    mark_departed(world, people[0], at_day_hour(1, 9))
    dates.cancel_activity_occasion(order=2, why="停电", **course.build_arguments(days=1, hour=10))
    undo_mark_departed(world, people[0])

    assert "已取消" in read_pending_notices(people[0])


def test_moving_back_after_a_real_departure_does_not_restore_the_sign_up(world, people):
    course = create_drawn_course(world, people)
    leaver = course.list_sign_ups("in")[0].person
    mark_departed(world, leaver)
    move_person(person=leaver, to=world.door, by=world.worker, now=at_day_hour(2, 10))

    assert SignUp.objects.get(person=leaver).state == "gone"
    assert read_pending_notices(leaver) == ""


@pytest.mark.parametrize("told", [False, True])
def test_moving_back_does_not_retract_the_news_that_a_shift_is_open(world, people, told):
    course = Class(world.gh, helpers=1, leader=world.li)
    sign_ups.sign_up_helpers(order=1, people=[people[0]], **course.build_arguments())
    mark_departed(world, people[0])
    if told:
        mark_all_notices_told(world, at_day_hour(2, 9.5))

    move_person(person=people[0], to=world.door, by=world.worker, now=at_day_hour(2, 10))

    assert SignUp.objects.get(person=people[0]).state == "gone"
    assert "仍会参加" not in read_pending_notices(world.li)
    assert ("需安排替补" in read_pending_notices(world.li)) is not told


def test_news_that_a_shift_is_open_is_retracted_after_a_mistake(world, people):
    course = Class(world.gh, helpers=1, leader=world.li)
    sign_ups.sign_up_helpers(order=1, people=[people[0]], **course.build_arguments())
    mark_departed(world, people[0])
    mark_all_notices_told(world, at_day_hour(2, 9.5))

    undo_mark_departed(world, people[0])

    assert "该志愿者仍会参加" in read_pending_notices(world.li)


@pytest.mark.parametrize("filled", [False, True])
def test_returner_gets_the_shift_back_unless_it_was_filled(world, people, filled):
    returner, stand_in = people[:2]
    # The class wants one volunteer at each date, and `returner` takes that shift at the first date (`order=1`).
    course = Class(world.gh, helpers=1, leader=world.li)
    sign_ups.sign_up_helpers(order=1, people=[returner], **course.build_arguments())
    mark_departed(world, returner)

    assert "需安排替补" in read_pending_notices(world.li)

    if filled:
        sign_ups.sign_up_helpers(order=1, people=[stand_in], **course.build_arguments(days=2, hour=9.5))
    messages = undo_mark_departed(world, returner)

    helper = SignUp.objects.get(state="in").person
    if filled:
        assert len(messages) == 1  # the warning that the shift could not be restored
        assert helper == stand_in
    else:
        assert messages == []
        assert helper == returner
    # Either way, the undo withdraws the leader's notice to find a replacement, which had not been delivered yet.
    assert read_pending_notices(world.li) == ""


@pytest.mark.parametrize("replaced", [False, True])
def test_a_class_hears_that_its_teacher_is_gone_and_a_worker_looks_for_another(world, people, replaced):
    course = Class(world.gh, leader=world.li)
    course.sign_up(people[0])
    mark_departed(world, world.li)

    assert course.row.leader is None
    assert list_vacancy_tasks(world) == ["手机课 老师或带队人"]
    assert "正在安排接替人员" in read_pending_notices(people[0])

    mark_all_notices_told(world, at_day_hour(2, 9.2))
    if replaced:
        planning.update_activity(
            words=ActivityDescription("手机课"), leader=world.wang, **course.build_arguments(days=2, hour=9.5)
        )
        assert list_vacancy_tasks(world) == []

    messages = undo_mark_departed(world, world.li)

    assert list_vacancy_tasks(world) == []
    if replaced:
        assert len(messages) == 1
        assert course.row.leader == world.wang
        assert "未变" not in read_pending_notices(people[0])
    else:
        assert messages == []
        assert course.row.leader == world.li
        assert "未变" in read_pending_notices(people[0])


def test_association_stops_naming_a_leader_who_leaves_on_the_founding_day(world, people):
    profile = AssociationProfile("晚晴口琴队", "culture", "leisure", "吹口琴")
    now = at_day_hour(0, 9)
    association = associations.found_association(
        about=profile, place=world.gh, leader=world.li, members=people[:1], by=world.worker, now=now
    )
    url = f"/associations/{association.number}/"

    assert "李志强" in Client().get(url).text

    mark_departed(world, world.li, now)
    assert "李志强" not in Client().get(url).text
    assert "不能再担任" in read_pending_notices(people[0])

    (task,) = tasks.list_open_tasks(world.worker, now=now, only="people.vacancy")
    worker = signed_in("gh-worker", "worker", world.gh)
    assert f"{url}keep/?do=lead" in worker.get(task.url).text

    associations.change_association_leader(number=association.number, leader=people[0], by=world.worker, now=now)
    assert list_vacancy_tasks(world) == []


def test_a_merge_leaves_the_better_place_and_offers_the_other_on(world, people):
    course = create_drawn_course(world, people)
    rows_before = list_sign_up_rows(course)
    kept_person, duplicate = (sign_up.person for sign_up in course.list_sign_ups("in"))
    merge_people(keep=kept_person, other=duplicate, by=world.worker, now=at_day_hour(2, 9))

    assert len(course.list_sign_ups("in")) == 1
    assert len(course.list_sign_ups("offered")) == 1
    assert len(course.list_sign_ups("waiting")) == 1

    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=at_day_hour(2, 10))
    assert list_sign_up_rows(course) == rows_before


def test_merge_keeps_the_earlier_waiting_rank(world, people):
    course = create_drawn_course(world, people)
    first, last = course.list_sign_ups("waiting")
    merge_people(keep=last.person, other=first.person, by=world.worker, now=at_day_hour(2, 9))

    assert [(sign_up.person, sign_up.rank) for sign_up in course.list_sign_ups("waiting")] == [(last.person, 3)]


def test_unmerging_never_gives_out_more_places_than_there_are(world, people):
    course = create_drawn_course(world, people)
    kept_person, duplicate = (sign_up.person for sign_up in course.list_sign_ups("in"))
    merge_people(keep=kept_person, other=duplicate, by=world.worker, now=at_day_hour(2, 9))
    (offered_sign_up,) = course.list_sign_ups("offered")
    sign_ups.accept_offered_seat(code=offered_sign_up.code, **course.build_arguments(days=2, hour=9.5))
    messages = []
    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=at_day_hour(2, 10), report=messages.append)

    assert [sign_up.rank for sign_up in course.list_sign_ups("waiting")] == [0, 4]  # rank 0 is first in line
    assert "候补第一位" in messages[0]


def test_merge_keeps_one_certificate_and_voids_the_other(world, people):
    came_once, came_twice = people[:2]
    course = Class(world.gh, dates=2)
    course.record_attendance([came_once, came_twice])
    course.record_attendance([came_twice], order=2)
    shorter_certificate, longer_certificate = attendance.issue_course_certificates(**course.build_arguments(days=5))
    merge_people(keep=came_once, other=came_twice, by=world.worker, now=at_day_hour(5, 10))

    assert list(Proof.objects.filter(person=came_once)) == [longer_certificate]

    issued_again = attendance.issue_course_certificates(**course.build_arguments(days=5, hour=11))
    assert issued_again == [longer_certificate]
    assert "已作废" in Client().get("/hours/proof/", {"number": shorter_certificate.number}).text
    assert "真实有效" in Client().get("/hours/proof/", {"number": longer_certificate.number}).text

    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=at_day_hour(5, 12))
    assert Proof.objects.get(person=came_once) == shorter_certificate
    assert Proof.objects.get(person=came_twice) == longer_certificate
