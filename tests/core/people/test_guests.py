"""A guest is found again by name and telephone, is nobody's resident, and can be corrected and erased."""

from __future__ import annotations

import pytest
from django.test import Client
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.people import actions, guests, queries
from mulin.core.people.models import DataRequest, Person
from mulin.core.people.rules.phone import split_off_phone
from mulin.core.records import checks, tasks
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import build_world

PHONE = "13800001234"


@pytest.fixture
def world(db):
    return build_world()


def get_or_create_guest(name="马兰", phone=PHONE, path="BG/GH/"):
    return guests.get_or_create_guest(name=name, phone=phone, place_path=path, now=timezone.now())


@pytest.mark.parametrize(
    ("typed", "name", "phone"),
    [
        ("王桂芳 3-201 13800001234", "王桂芳", "13800001234"),
        ("王桂芳 3-201 138 0000 1234", "王桂芳", "138 0000 1234"),
        ("王桂芳 12-3-1201 0571-88001234", "王桂芳", "0571-88001234"),
        ("王桂芳 3幢201 13800001234", "王桂芳", "13800001234"),
        ("王桂芳 13800001234 3-201", "王桂芳", "13800001234"),
        ("王桂芳 13800001234 3幢201", "王桂芳", "13800001234"),
        ("王桂芳 12-3-1201", "王桂芳 12-3-1201", ""),
        ("马兰 +86 138-0000-1234", "马兰", "+86 138-0000-1234"),
        ("马兰 86-138-0000-1234", "马兰", "86-138-0000-1234"),
        ("马兰 86-138 0000 1234", "马兰", "86-138 0000 1234"),
        ("马兰 +86 10-8800 1234", "马兰", "+86 10-8800 1234"),
        ("马兰 0086 21-6234 5678", "马兰", "0086 21-6234 5678"),
        ("马兰 3-201 0086 21-6234 5678", "马兰", "0086 21-6234 5678"),
        ("马兰 138 0000 0086 21-1201", "马兰", "138 0000 0086"),
        ("马兰 0571 8800-1234", "马兰", "0571 8800-1234"),
        ("李元138 0000 1234", "李元", "138 0000 1234"),
        # A mistyped number stays whole, so that it is refused.
        ("马兰 138 5712 345", "马兰", "138 5712 345"),
    ],
)
def test_door_is_not_taken_into_a_telephone_number(typed, name, phone):
    assert guests.split_name_and_phone(typed) == (name, phone)


@pytest.mark.parametrize("country_code", ["(+86) ", "(+86)", "（+86）", "(0086) "])
def test_area_code_after_a_country_code_in_brackets_is_not_taken_for_a_door(country_code):
    _name, phone = guests.split_name_and_phone(f"马兰 {country_code}21-6234 5678")

    assert phone == "21-6234 5678"


def test_door_stays_in_a_text_from_which_the_telephone_is_split_off():
    assert split_off_phone("韩冬 3-201 13800001234") == ("韩冬 3-201", "13800001234")


def test_guest_is_found_again_by_name_and_phone_but_not_by_name_alone(world):
    guest = get_or_create_guest(path=world.door.path)
    assert (guest.guest, guest.place, guest.household) == (True, world.gh, None)

    same_guest = get_or_create_guest(" 马 兰", "+86 138-0000-1234")
    assert same_guest == guest

    others = [
        get_or_create_guest(phone=""),
        get_or_create_guest(phone=""),
        get_or_create_guest(phone="13800005678"),
        get_or_create_guest("马军"),
        get_or_create_guest(path="BG/YX/"),
    ]
    assert len({guest, *others}) == 6


def test_a_resident_of_that_name_and_number_is_no_guest(world):
    Person.objects.filter(pk=world.wang.pk).update(phone=PHONE)
    found_person = get_or_create_guest("王桂芳", path="BG/YX/")
    assert found_person == world.wang

    guest = get_or_create_guest("李师傅", "13900001111")
    actions.merge_people(keep=world.li, other=guest, by=SYSTEM, now=timezone.now())
    found_person = get_or_create_guest("李师傅", "13900001111")
    assert found_person == world.li


@pytest.mark.parametrize(("name", "phone"), [(" ", PHONE), ("马兰", "12ab")])
def test_no_name_or_a_wrong_number_is_refused(world, name, phone):
    with pytest.raises(Refusal):
        get_or_create_guest(name, phone)


def test_guest_is_on_no_residents_list_and_has_no_resident_pages(world):
    guest = get_or_create_guest()
    desk = signed_in("gh-worker", "worker", world.gh)

    assert guest not in [*Person.objects.all(), *queries.list_current_residents(), *world.gh.people.all()]
    assert not queries.search_people("马兰", viewer=world.worker, include_departed=True)

    for url in ("/desk/people/", "/desk/people/?q=马", "/search/?q=马"):
        assert "马兰" not in desk.get(url).text
    for url in (f"/desk/people/{guest.uuid}/back/", f"/desk/people/{guest.uuid}/edit/"):
        assert desk.get(url).status_code == 404
    assert "迁往社区" not in desk.get(f"/desk/people/{guest.uuid}/left/").text, "only her death can be recorded"

    assert "马兰" in desk.get("/desk/people/guests/").text
    assert not list(checks.run_integrity_checks())


def test_a_guests_card_signs_her_in_without_a_residents_rights(world):
    guest = get_or_create_guest()
    record = Page(signed_in("gh-worker", "worker", world.gh), f"/desk/people/{guest.uuid}/")
    record.follow("发放或补办邻里卡").submit(pin="583920")
    phone = Page(Client(), "/card/").submit(number=guest.cards.get().number, pin="583920").client

    viewer = phone.get("/").wsgi_request.viewer
    assert (viewer.person, viewer.participant, viewer.home) == ("", str(guest.uuid), "")

    record.open(record.url).follow("停用邻里卡").submit()
    assert phone.get("/").wsgi_request.viewer.participant == ""


def test_guest_is_visible_only_to_her_community(world):
    guest = get_or_create_guest()
    desk = signed_in("yx-worker", "worker", world.yx)

    assert "马兰" not in desk.get("/desk/people/guests/").text
    assert desk.get(f"/desk/people/{guest.uuid}/").status_code == 404


def test_a_worker_adds_her_telephone_and_rules_out_a_namesake(world):
    guest = get_or_create_guest("王桂芳", phone="")
    desk = signed_in("gh-worker", "worker", world.gh)
    desk.post(f"/desk/people/guests/{guest.uuid}/edit/", {"name": "王桂芳", "phone": PHONE})

    same_guest = get_or_create_guest("王桂芳", phone=PHONE)
    assert same_guest == guest
    assert len(tasks.list_open_tasks(world.worker, now=timezone.now(), only="people.guest")) == 1

    page = desk.post(f"/desk/people/{guest.uuid}/different/?other={world.wang.uuid}", follow=True)
    assert "同名居民" not in page.text
    assert tasks.list_open_tasks(world.worker, now=timezone.now(), only="people.guest") == []


def test_she_is_erased_at_her_request(world):
    guest = get_or_create_guest()
    desk = signed_in("gh-worker", "worker", world.gh)
    form_data = {"kind": "erasure", "proof": "known", "channel": "counter", "key": "k" * 32}

    response = desk.post(f"/desk/people/{guest.uuid}/rights/", form_data, follow=True)
    assert response.status_code == 200

    actions.grant_erasure_request(request=DataRequest.objects.get(), by=world.clerk, now=timezone.now())
    assert not Person.records.filter(pk=guest.pk).exists()
