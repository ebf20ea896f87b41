"""Guests on sign-up lists and as teachers, and residents whom a relative signed up.

A guest is a `Person` who is not a resident. `world.wang` (王桂芳) and `world.li` (李志强) are residents; 马兰 is not.
A `Class` is an activity that is announced today and first meets on day 3. Its `dates` are numbered by `order` from 1.
`build_arguments(days=1, hour=18)` gives an action the activity's number, an actor and the time 18:00 tomorrow.
"""

from __future__ import annotations

import pytest
from django.urls import reverse
from django.utils import timezone

from mulin.apps.culture.actions import attendance, dates, sign_ups
from mulin.apps.culture.models import Activity, Presence, SignUp
from mulin.core.gate import SYSTEM
from mulin.core.notifications.actions import set_notification_preference
from mulin.core.notifications.models import Channel, Notification, Pace
from mulin.core.people import guests
from mulin.core.people.actions import add_person, merge_people, record_departure, unmerge_people
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import Merge, Person
from mulin.core.records import checks, retention, tasks
from mulin.operations.tick import run_minute_tick
from tests.apps.culture.activity_setup import Class, add_neighbours, at_day_hour
from tests.apps.sharing.station_setup import sign_in_with_card
from tests.browsers import signed_in
from tests.engines.typeset.pdf_text import extract_pdf_text

PHONE = "13800001234"


@pytest.fixture
def desk(world):
    return signed_in("gh-worker", "worker", world.gh)


@pytest.fixture
def course(world):
    return Class(world.gh)


def post_sign_up(client, course, **form_values):
    return client.post(f"/activities/{course.number}/", {"do": "come", **form_values}, follow=True)


def list_admitted(course):
    return [(sign_up.who, sign_up.person.guest, sign_up.person.phone) for sign_up in course.list_sign_ups("in")]


def list_guest_task_urls(world):
    return [task.url for task in tasks.list_open_tasks(world.worker, now=timezone.now(), only="people.guest")]


@pytest.mark.parametrize(
    "typed",
    [
        {"who": "马兰", "phone": PHONE},
        {"who": "马兰 不在册", "phone": PHONE},
        {"who": f"马兰 {PHONE}"},
        {"who": f"马兰，{PHONE}"},
        {"who": f"马兰（不在册）{PHONE}"},
    ],
)
def test_a_name_with_a_telephone_is_a_guest_who_is_known_the_next_time(world, desk, course, typed):
    response = post_sign_up(desk, course, **typed)
    assert response.status_code == 200
    assert list_admitted(course) == [("马兰", True, PHONE)]

    second_course = Class(world.gh)
    post_sign_up(desk, second_course, who="马兰")
    assert second_course.list_sign_ups("in")[0].person == guests.list_guests().get()

    repeated_response = post_sign_up(desk, course, **typed)
    assert "已在名单中" in repeated_response.text


def test_guest_is_notified_of_an_offered_place_and_of_a_cancelled_date(world, desk):
    course = Class(world.gh, seats=1, dates=2)
    (wangs_code,) = course.sign_up(world.wang)
    course.close()  # sign-up closes at 17:00 tomorrow, and Wang gets the only seat

    # Whoever signs up after that joins the waiting list, so the guest is offered the seat when Wang cancels.
    sign_ups.sign_up_party(party=[GuestDetails("冶阿依莎", PHONE)], **course.build_arguments(days=1, hour=18))
    sign_ups.cancel_sign_up(code=wangs_code, **course.build_arguments(days=1, hour=19))
    dates.cancel_activity_occasion(order=2, why="停电", **course.build_arguments(days=1, hour=20))
    guest_notices = " ".join(Notification.objects.filter(person__guest=True, way="call").values_list("text", flat=True))

    assert "轮到" in guest_notices
    assert "已取消" in guest_notices


def test_a_guests_offer_reaches_the_matched_resident_who_asked_for_no_news(world):
    course = Class(world.gh, seats=1, dates=2)
    (wangs_code,) = course.sign_up(world.wang)
    course.close()
    sign_ups.sign_up_party(party=[GuestDetails("李志强", PHONE)], **course.build_arguments(days=1, hour=18))
    sign_ups.cancel_sign_up(code=wangs_code, **course.build_arguments(days=1, hour=19))
    set_notification_preference(
        person=world.li, way=Channel.NONE, address="", pace=Pace.ONCE, by=world.worker, now=at_day_hour(1, 19)
    )

    sign_ups.sign_up_party(party=[world.li], same=True, **course.build_arguments(days=1, hour=20))

    offer = Notification.objects.get(text__contains="已轮到您")
    assert (offer.person, offer.done_at) == (world.li, None)
    assert offer.way == "call"


def test_a_teacher_from_outside_leads_a_course(world, desk):
    plan = {
        "kind": "course",
        "title": "学剪纸",
        "place": "BG/GH/",
        "day": str(at_day_hour(9, 12).date()),
        "spot": "东门",
    }
    desk.post("/desk/activities/new/", plan | {"starts": "09:00", "ends": "10:00", "leader": f"方老师 {PHONE}"})
    activity = Activity.objects.get()

    assert (activity.leader.name, activity.leader.guest) == ("方老师", True)

    call_response = desk.post(f"/desk/people/{activity.leader.uuid}/call/")
    assert PHONE in call_response.text

    dates.cancel_activity_occasion(number=activity.number, order=1, why="下雨", by=world.worker, now=at_day_hour(1))
    assert Notification.objects.get().person == activity.leader


def test_resident_named_by_a_neighbour_is_signed_up_and_notified(world, desk, course):
    (neighbour,) = add_neighbours(world.gh, 1)
    page = post_sign_up(sign_in_with_card(world.wang), course, others=f"{neighbour.name}\n马兰，{PHONE}").text

    assert [sign_up.person for sign_up in course.list_sign_ups("in")] == [
        world.wang,
        neighbour,
        guests.list_guests().get(),
    ]
    assert neighbour.name in page
    assert "马兰" in page
    assert "（无居民档案）" not in page
    assert "已为您报名" in Notification.objects.get(person=neighbour).text

    repeated_response = post_sign_up(desk, course, who=neighbour.name)
    assert "已在名单中" in repeated_response.text


def test_a_neighbour_gets_one_answer_for_the_living_the_dead_and_strangers(world, course):
    acting = {"by": SYSTEM, "now": at_day_hour(-9)}
    add_person(name="陈秀英", phone=PHONE, place=world.gh, **acting)
    record_departure(person=add_person(name="周阿娣", phone=PHONE, place=world.gh, **acting), died=True, **acting)
    browser = sign_in_with_card(world.wang)

    for name in ("陈秀英", "周阿娣", "马兰花"):
        for line in (name, f"{name} {PHONE}"):
            page = post_sign_up(browser, course, others=f"{line}\n{line}").text
            assert f"名单中已有{name}。如为同名的另一人，请到窗口说明。" in page


@pytest.mark.parametrize("phone", ["", PHONE])
def test_companions_are_shown_as_typed_whether_or_not_they_are_residents(world, desk, course, phone):
    neighbour = add_person(name="陈秀英", phone=PHONE, place=world.gh, by=SYSTEM, now=at_day_hour(-9))

    page = post_sign_up(sign_in_with_card(world.wang), course, others=f"陈.秀英 {phone}\n马.兰 {phone}").text

    _wang, companion, _guest = course.list_sign_ups("in")
    assert companion.person == neighbour
    assert "王桂芳、陈.秀英、马.兰" in page
    assert "陈秀英" not in page
    assert "王桂芳、陈秀英、马.兰" in desk.get(f"/activities/{course.number}/", {"code": companion.code}).text


def test_the_printed_slip_names_a_companion_as_typed(world, course):
    add_person(name="陈秀英", place=world.gh, by=SYSTEM, now=at_day_hour(-9))
    (code,) = course.sign_up([world.wang, "陈.秀英"])

    slip = sign_in_with_card(world.wang).get(reverse("culture:paper", args=[course.number, "slip"]), {"code": code})

    assert "王桂芳、陈.秀英" in extract_pdf_text(slip.content)


def add_two_namesakes(world):
    """Add one 陈秀英 at the world's door and one without a door; return the first."""
    namesake_at_door = add_person(name="陈秀英", place=world.door, by=SYSTEM, now=at_day_hour(-9))
    add_person(name="陈秀英", place=world.gh, by=SYSTEM, now=at_day_hour(-9))
    return namesake_at_door


def test_a_door_tells_namesakes_apart_and_without_one_a_worker_is_asked(world, desk, course):
    namesake_at_door = add_two_namesakes(world)
    # Otherwise she would be found as a member of Wang's household.
    Person.objects.filter(pk=namesake_at_door.pk).update(household=None)
    other_course = Class(world.gh)
    phone = sign_in_with_card(world.wang)
    post_sign_up(phone, other_course, others=f"陈秀英 {world.door.name}")

    _wang, companion = other_course.list_sign_ups("in")
    assert companion.person == namesake_at_door

    # Without the door she is taken as a guest, and a worker gets a task to say who she is.
    response = post_sign_up(phone, course, others="陈秀英")
    assert response.status_code == 200

    guest = guests.list_guests().get()
    guest_url = f"/desk/people/{guest.uuid}/"
    assert list_guest_task_urls(world) == [guest_url]
    assert f"/desk/people/{namesake_at_door.uuid}/same/?other={guest.uuid}" in desk.get(guest_url).text

    response = desk.post(f"/desk/people/{guest.uuid}/same/", {"other": namesake_at_door.uuid})
    assert response["Location"] == f"/desk/people/{namesake_at_door.uuid}/"
    _wang, companion = course.list_sign_ups("in")
    assert companion.person == namesake_at_door
    assert list_guest_task_urls(world) == []


def test_a_namesake_at_the_counter_is_asked_whether_the_name_on_the_list_is_hers(world, desk, course):
    namesake_at_door = add_two_namesakes(world)
    course.sign_up([world.wang, "陈秀英"])

    response = post_sign_up(desk, course, who=f"陈秀英 {world.door.name}")
    assert "是同一人" in response.text

    post_sign_up(desk, course, who=f"陈秀英 {world.door.name}", same="on")
    assert [sign_up.person for sign_up in course.list_sign_ups("in")] == [world.wang, namesake_at_door]
    assert guests.list_guests().count() == 0


def test_a_bare_name_of_an_older_version_becomes_its_resident_or_a_guest(world, desk, course):
    # Older versions stored a companion as a name without a `person`. Wang gets two such companions: they share her
    # sign-up `code` and are not the `first` of the party.
    (code,) = course.sign_up(world.wang)
    legacy_fields = {"activity": course.row, "code": code, "first": False, "state": "in", "signed_at": at_day_hour(0)}
    SignUp.objects.bulk_create(SignUp(name=name, **legacy_fields) for name in ("李志强", "马兰"))

    # Signing up the resident Li at the desk links him to the row with his name, and adds no row.
    post_sign_up(desk, course, who="李志强")

    # The periodic job creates a guest for the remaining name, 马兰. Its second run must not create another.
    for _twice in range(2):
        run_minute_tick(at_day_hour(0, 12))

    assert [sign_up.person for sign_up in course.list_sign_ups("in")] == [
        world.wang,
        world.li,
        guests.list_guests().get(),
    ]


def test_a_guest_who_moves_in_takes_her_place_and_her_certificate_along(world, course):
    course.sign_up(GuestDetails("马兰", PHONE))
    guest = guests.list_guests().get()
    course.record_attendance(course.list_sign_ups("in"))
    (certificate,) = attendance.issue_course_certificates(**course.build_arguments(days=4))
    resident = add_person(name="马兰", place=world.door, by=world.worker, now=at_day_hour(5))

    # When a guest and a resident are merged, the resident's record survives, whichever is passed as `keep`.
    merged_person = merge_people(keep=guest, other=resident, by=world.worker, now=at_day_hour(5))
    certificate.refresh_from_db()

    assert merged_person == resident
    assert (merged_person.place, merged_person.phone) == (world.door, PHONE)
    assert certificate.person == resident
    assert not list(checks.run_integrity_checks())

    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=at_day_hour(6))
    assert guests.list_guests().get() == guest
    assert Presence.objects.get().person == guest
    assert not list(checks.run_integrity_checks())


def test_a_guest_is_forgotten_two_years_after_her_last_activity(world):
    Class(world.gh).sign_up(GuestDetails("马兰", PHONE))
    Class(world.gh, day=100).sign_up(GuestDetails("马兰", PHONE))

    # The later class meets on day 103, and a guest is kept for 731 days.
    deleted_early = dict(retention.delete_all_expired(now=at_day_hour(833)))
    assert deleted_early["people.guests"] == 0

    deleted_later = dict(retention.delete_all_expired(now=at_day_hour(836)))
    assert deleted_later["people.guests"] == 1
    assert not Person.records.filter(name="马兰").exists()
    assert list(SignUp.objects.values_list("person", "name")) == [(None, "")] * 2


def test_only_readers_of_the_roll_are_told_who_has_no_record(world, desk):
    course = Class(world.gh, day=-3, leader=world.li, dates=3)
    (code,) = course.sign_up([world.wang, "马兰"])
    leader = sign_in_with_card(world.li)
    page = f"/activities/{course.number}/"

    for url in (f"{page}?code={code}", f"/desk{page}1/", f"/desk{page}1/?do=roll", f"/desk{page}sign-ups/?code={code}"):
        assert "无居民档案" in desk.get(url).text
        leaders_page = leader.get(url).text
        assert "马兰" in leaders_page
        assert "无居民档案" not in leaders_page
