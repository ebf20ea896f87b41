"""A guest is found again by name and telephone, is nobody's resident, and can be corrected and erased."""

from __future__ import annotations

import pytest
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.people import actions, guests, queries
from mulin.core.people.models import DataRequest, Person
from mulin.core.records import checks, tasks
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.world import build

PHONE = "13800001234"


@pytest.fixture
def world(db):
    return build()


def find(name="马兰", phone=PHONE, path="BG/GH/"):
    return guests.get_or_create_guest(name=name, phone=phone, place_path=path, now=timezone.now())


def test_name_and_number_find_her_again_and_a_name_alone_finds_nobody(world):
    guest = find(path=world.door.path)
    assert (guest.guest, guest.place, guest.household) == (True, world.gh, None)
    assert find(" 马 兰", "+86 138-0000-1234") == guest

    others = [find(phone=""), find(phone=""), find(phone="13800005678"), find("马军"), find(path="BG/YX/")]
    assert len({guest, *others}) == 6


def test_a_resident_of_that_name_and_number_is_no_guest(world):
    Person.objects.filter(pk=world.wang.pk).update(phone=PHONE)
    assert find("王桂芳", path="BG/YX/") == world.wang

    guest = find("李师傅", "13900001111")
    actions.merge_people(keep=world.li, other=guest, by=SYSTEM, now=timezone.now())
    assert find("李师傅", "13900001111") == world.li


@pytest.mark.parametrize(("name", "phone"), [(" ", PHONE), ("马兰", "12ab")])
def test_no_name_or_a_wrong_number_is_refused(world, name, phone):
    with pytest.raises(Refusal):
        find(name, phone)


def test_she_is_on_no_list_of_residents_and_gets_nothing_that_is_theirs(world):
    guest = find()
    desk = signed_in("gh-worker", "worker", world.gh)

    assert guest not in [*Person.objects.all(), *queries.list_current_residents(), *world.gh.people.all()]
    assert not queries.search_people("马兰", viewer=world.worker, gone=True)

    for url in ("/desk/people/", "/desk/people/?q=马", "/search/?q=马"):
        assert "马兰" not in desk.get(url).text
    for url in (f"/desk/cards/{guest.uuid}/", f"/desk/people/{guest.uuid}/left/", f"/desk/people/{guest.uuid}/edit/"):
        assert desk.get(url).status_code == 404

    assert "马兰" in desk.get("/desk/people/guests/").text
    assert not list(checks.run_integrity_checks())


def test_only_her_own_community_sees_her(world):
    guest = find()
    desk = signed_in("yx-worker", "worker", world.yx)

    assert "马兰" not in desk.get("/desk/people/guests/").text
    assert desk.get(f"/desk/people/{guest.uuid}/").status_code == 404


def test_a_worker_adds_her_telephone_and_rules_out_a_namesake(world):
    guest = find("王桂芳", "")
    desk = signed_in("gh-worker", "worker", world.gh)
    desk.post(f"/desk/people/guests/{guest.uuid}/edit/", {"name": "王桂芳", "phone": PHONE})

    assert find("王桂芳") == guest
    assert len(tasks.list_open_tasks(world.worker, now=timezone.now(), only="people.guest")) == 1

    page = desk.post(f"/desk/people/{guest.uuid}/different/?other={world.wang.uuid}", follow=True)
    assert "同名居民" not in page.text
    assert tasks.list_open_tasks(world.worker, now=timezone.now(), only="people.guest") == []


def test_she_is_erased_at_her_request(world):
    guest = find()
    desk = signed_in("gh-worker", "worker", world.gh)
    form_data = {"kind": "erasure", "proof": "known", "channel": "counter", "key": "k" * 32}

    assert desk.post(f"/desk/people/{guest.uuid}/rights/", form_data, follow=True).status_code == 200

    actions.grant_erasure_request(request=DataRequest.objects.get(), by=world.clerk, now=timezone.now())
    assert not Person.records.filter(pk=guest.pk).exists()
