"""Places, turns, shifts, leaders and certificates when somebody leaves, never left, or is merged."""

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
from tests.apps.culture.activity_setup import Class, at, neighbours
from tests.browsers import signed_in


@pytest.fixture
def people(world):
    return neighbours(world.door, 6)


@pytest.fixture(autouse=True)
def verified(world):
    yield
    assert not list(checks.run_integrity_checks())


def leave(world, person, now=None):
    record_departure(person=person, by=world.worker, now=now or at(2, 9))


def undo(world, person, now=None):
    messages = []
    undo_departure(person=person, by=world.worker, now=now or at(2, 10), report=messages.append)
    return messages


def listed(course):
    return list(course.row.sign_ups.order_by("pk").values_list("person", "state", "rank", "lost", "code"))


def waiting_news(person):
    return " ".join(Notification.objects.filter(person=person, done_at=None).values_list("text", flat=True))


def hear_all(world, now):
    private_notices.mark_notifications_told_in_person(
        list(Notification.objects.values_list("about", flat=True)), by=world.worker, now=now
    )


def vacancies(world):
    return [task.text for task in tasks.list_open_tasks(world.worker, now=at(2, 12), only="people.vacancy")]


def drawn(world, people):
    course = Class(world.gh, seats=2, dates=2)
    course.sign(*people[:4])
    return course.draw()


@pytest.mark.parametrize("state", ["in", "waiting"])
def test_a_mistake_taken_back_leaves_the_list_and_its_news_as_they_were(world, people, state):
    course = drawn(world, people)
    rows_before = listed(course)
    notices_before = [waiting_news(person) for person in people]
    leaver = course.standing(state)[0].person
    leave(world, leaver)

    assert len(course.standing("offered")) == (state == "in")
    assert undo(world, leaver) == []
    assert listed(course) == rows_before
    assert "轮到" not in " ".join(waiting_news(person) for person in people)
    assert waiting_news(leaver) == notices_before[people.index(leaver)]


def test_whoever_has_heard_of_the_free_place_hears_that_it_was_a_mistake(world, people):
    course = drawn(world, people)
    leaver = course.standing("in")[0].person
    next_in_line = course.standing("waiting")[0].person
    leave(world, leaver)
    hear_all(world, at(2, 9.5))
    undo(world, leaver)

    assert course.standing("waiting")[0].person == next_in_line
    assert "登记有误" in waiting_news(next_in_line)


def test_an_accepted_place_stays_given_and_she_is_first_in_line(world, people):
    course = drawn(world, people)
    leaver_sign_up, other_sign_up = course.standing("in")
    leave(world, leaver_sign_up.person)
    sign_ups.accept_offered_seat(code=course.standing("offered")[0].code, **course.how(2, 9.5))

    assert undo(world, leaver_sign_up.person) == [
        "“手机课”的名额已给他人。该居民现排在候补第一位，将收到通知；也可以增加名额。"
    ]
    assert "候补第一位" in waiting_news(leaver_sign_up.person)
    assert not list(checks.run_integrity_checks())

    sign_ups.cancel_sign_up(code=other_sign_up.code, **course.how(2, 11))
    assert course.standing("offered") == [leaver_sign_up]

    sign_ups.accept_offered_seat(code=leaver_sign_up.code, **course.how(2, 12))


@pytest.mark.parametrize(("left", "back", "state"), [((0, 10), (0, 11), "entered"), ((0, 10), (2, 10), "waiting")])
def test_before_the_list_closes_she_is_entered_again_and_after_it_she_waits(world, people, left, back, state):
    course = Class(world.gh, seats=2)
    course.sign(*people[:4])
    leave(world, people[0], at(*left))
    if state == "waiting":
        course.draw()
    messages = undo(world, people[0], at(*back))

    assert SignUp.objects.get(person=people[0]).state == state
    assert ("未能参加抽签" in "".join(messages)) == (state == "waiting")


def test_her_lot_counts_if_the_draw_was_made_while_she_was_entered_as_gone(world, people):
    course = Class(world.gh, seats=2)
    course.sign(*people[:4])
    course.close()
    for person in people[:4]:
        leave(world, person, at(1, 18))

    course.draw()
    for person in people[:4]:
        undo(world, person)

    assert [sign_up.rank for sign_up in course.standing("in")] == [1, 2]
    assert [(sign_up.rank, sign_up.lost) for sign_up in course.standing("waiting")] == [(3, True), (4, True)]


def test_she_hears_of_a_date_that_was_cancelled_meanwhile(world, people):
    course = Class(world.gh, dates=2)
    course.sign(people[0])
    leave(world, people[0], at(1, 9))
    dates.cancel_activity_occasion(order=2, why="停电", **course.how(1, 10))
    undo(world, people[0])

    assert "已取消" in waiting_news(people[0])


def test_whoever_really_was_away_signs_up_anew(world, people):
    course = drawn(world, people)
    leaver = course.standing("in")[0].person
    leave(world, leaver)
    move_person(person=leaver, to=world.door, by=world.worker, now=at(2, 10))

    assert (SignUp.objects.get(person=leaver).state, waiting_news(leaver)) == ("gone", "")


@pytest.mark.parametrize("filled", [False, True])
def test_a_shift_is_hers_again_unless_it_was_filled(world, people, filled):
    course = Class(world.gh, helpers=1, leader=world.li)
    sign_ups.sign_up_helpers(order=1, people=[people[0]], **course.how())
    leave(world, people[0])

    assert "需要补人" in waiting_news(world.li)

    if filled:
        sign_ups.sign_up_helpers(order=1, people=[people[1]], **course.how(2, 9.5))
    assert len(undo(world, people[0])) == filled
    assert SignUp.objects.get(state="in").person == people[filled]
    assert waiting_news(world.li) == ""


@pytest.mark.parametrize("replaced", [False, True])
def test_a_class_hears_that_its_teacher_is_gone_and_a_worker_looks_for_another(world, people, replaced):
    course = Class(world.gh, leader=world.li)
    course.sign(people[0])
    leave(world, world.li)

    assert (course.row.leader, vacancies(world)) == (None, ["手机课 老师或带队人"])
    assert "正在找人接替" in waiting_news(people[0])

    hear_all(world, at(2, 9.2))
    if replaced:
        planning.update_activity(words=ActivityDescription("手机课"), leader=world.wang, **course.how(2, 9.5))
        assert vacancies(world) == []
    assert len(undo(world, world.li)) == replaced
    assert (course.row.leader, vacancies(world)) == (world.wang if replaced else world.li, [])
    assert ("未变" in waiting_news(people[0])) == (not replaced)


def test_an_association_stops_naming_its_leader_on_the_day_he_founded_it(world, people):
    profile = AssociationProfile("晚晴口琴队", "culture", "leisure", "吹口琴")
    now = at(0, 9)
    association = associations.found_association(
        about=profile, place=world.gh, leader=world.li, members=people[:1], by=world.worker, now=now
    )
    url = f"/associations/{association.number}/"

    assert "李志强" in Client().get(url).text

    leave(world, world.li, now)
    assert "李志强" not in Client().get(url).text
    assert "不能再担任" in waiting_news(people[0])

    (task,) = tasks.list_open_tasks(world.worker, now=now, only="people.vacancy")
    assert f"{url}keep/?do=lead" in signed_in("gh-worker", "worker", world.gh).get(task.url).text

    associations.change_association_leader(number=association.number, leader=people[0], by=world.worker, now=now)
    assert vacancies(world) == []


def test_a_merge_leaves_the_better_place_and_offers_the_other_on(world, people):
    course = drawn(world, people)
    rows_before = listed(course)
    kept_person, duplicate = (sign_up.person for sign_up in course.standing("in"))
    merge_people(keep=kept_person, other=duplicate, by=world.worker, now=at(2, 9))

    assert [len(course.standing(state)) for state in ("in", "offered", "waiting")] == [1, 1, 1]

    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=at(2, 10))
    assert listed(course) == rows_before


def test_a_merge_leaves_the_earlier_turn(world, people):
    course = drawn(world, people)
    first, last = course.standing("waiting")
    merge_people(keep=last.person, other=first.person, by=world.worker, now=at(2, 9))

    assert [(sign_up.person, sign_up.rank) for sign_up in course.standing("waiting")] == [(last.person, 3)]


def test_parting_two_records_never_gives_out_more_places_than_there_are(world, people):
    course = drawn(world, people)
    kept_person, duplicate = (sign_up.person for sign_up in course.standing("in"))
    merge_people(keep=kept_person, other=duplicate, by=world.worker, now=at(2, 9))
    sign_ups.accept_offered_seat(code=course.standing("offered")[0].code, **course.how(2, 9.5))
    messages = []
    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=at(2, 10), report=messages.append)

    assert [sign_up.rank for sign_up in course.standing("waiting")] == [0, 4]
    assert "候补第一位" in messages[0]


def test_a_merge_leaves_one_certificate_and_the_other_number_says_so(world, people):
    course = Class(world.gh, dates=2)
    course.roll(people[:2])
    course.roll(people[1:2], order=2)
    shorter_certificate, longer_certificate = attendance.issue_course_certificates(**course.how(5))
    merge_people(keep=people[0], other=people[1], by=world.worker, now=at(5, 10))

    assert list(Proof.objects.filter(person=people[0])) == [longer_certificate]
    assert attendance.issue_course_certificates(**course.how(5, 11)) == [longer_certificate]

    pages = [
        Client().get("/hours/proof/", {"number": certificate.number}).text
        for certificate in (shorter_certificate, longer_certificate)
    ]
    assert ["已作废" in pages[0], "真实有效" in pages[1]] == [True, True]

    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=at(5, 12))
    assert [Proof.objects.get(person=person) for person in people[:2]] == [shorter_certificate, longer_certificate]
