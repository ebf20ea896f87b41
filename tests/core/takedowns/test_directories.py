"""Taking down words from public rows that have no register number."""

from __future__ import annotations

from dataclasses import dataclass
from uuid import uuid4

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.care.actions.contacts import appoint_contact
from mulin.apps.nearby.actions.facilities import FacilityDetails, add_facility
from mulin.apps.nearby.actions.map_thread import KIND as MAP_KIND
from mulin.apps.nearby.models import Errand
from mulin.apps.timebank.models import Skill
from mulin.core.gate import SYSTEM
from mulin.core.places.models import Facility, Place
from mulin.core.records import checks
from mulin.core.records.models import Thread
from mulin.core.takedowns import actions
from mulin.core.takedowns.models import Ground, Takedown
from tests.apps.sharing.station_setup import Town, town
from tests.browsers import signed_in

pytestmark = pytest.mark.django_db
NAME = "闻秀菊"
PAGE = "/desk/takedown/"


@dataclass
class Directories:
    town: Town
    facility: Facility
    addresses: list[str]


def add_shop(name: str, place: Place) -> Facility:
    details = FacilityDetails("market", name, place.path, lat_e7=None, lon_e7=None, source="去看过")
    return add_facility(said=details, by=SYSTEM, now=timezone.now())


@pytest.fixture
def directories() -> Directories:
    """One resident's name in a facility, its errand, a catalogue item, a skill and a contact."""
    lending = town()
    world = lending.world
    facility = add_shop(f"{NAME}家的菜摊", world.gh)
    Errand.objects.create(facility=facility, name="代收快递", papers=f"找{NAME}")
    book = lending.add_item(f"{NAME}的菜谱")
    skill = Skill.objects.create(
        person=world.li, called="老李", service="errands", words=f"别找{NAME}", agreed_at=lending.now
    )
    appoint_contact(place=world.gh, role="worker", name=NAME, phone="13800001234", by=SYSTEM, now=lending.now)
    addresses = [
        reverse("nearby:facility", args=[facility.uuid]),
        reverse("sharing:item", args=[book.item.uuid]),
        reverse("timebank:skill", args=[skill.uuid]),
        reverse("care:near") + "?community=GH",
    ]
    return Directories(lending, facility, addresses)


def post_words(client: Client, words: str, place: Place):
    return client.post(PAGE, {"words": words, "place": place.path, "ground": "personal_data", "key": uuid4().hex})


def test_a_name_goes_from_every_directory_and_comes_back(directories: Directories) -> None:
    world = directories.town.world
    worker = signed_in("gh-worker", "worker", world.gh)
    for address in directories.addresses:
        assert NAME in Client().get(address).text, address
        assert f'href="{PAGE}"' in worker.get(address).text, address

    response = post_words(worker, NAME, world.gh)

    assert response.status_code == 302
    for address in directories.addresses:
        page = Client().get(address).text
        assert NAME not in page, address
        assert "桂花新村社区隐去了部分文字：涉及个人信息" in page, address
        assert PAGE not in page
    assert NAME not in Client().get(reverse("register")).text
    assert "家的菜" not in Client().get(reverse("search"), {"q": NAME}).text
    assert list(checks.run_integrity_checks()) == []

    worker.post(PAGE, {"do": "restore", "takedown": Takedown.objects.get().pk})

    for address in directories.addresses:
        assert NAME in Client().get(address).text, address
    assert list(checks.run_integrity_checks()) == []


def test_a_hidden_telephone_is_not_offered_for_dialling(directories: Directories) -> None:
    world = directories.town.world
    contacts_page = directories.addresses[-1]
    assert 'href="tel:13800001234"' in Client().get(contacts_page).text

    post_words(signed_in("gh-worker", "worker", world.gh), "138 0000 1234", world.gh)

    page = Client().get(contacts_page).text
    assert "13800001234" not in page
    # Hidden words are replaced by a placeholder such as 〔已隐去17〕, which must not become a link to dial.
    assert "tel:〔" not in page


def test_a_worker_reaches_only_her_own_community(directories: Directories) -> None:
    world = directories.town.world
    other_communitys_shop = add_shop(f"{NAME}家的米店", world.yx)
    worker = signed_in("gh-worker", "worker", world.gh)

    at_other_community = post_words(worker, NAME, world.yx)
    assert at_other_community.status_code == 422

    with_words_only_found_there = post_words(worker, "家的米店", world.gh)
    assert with_words_only_found_there.status_code == 422

    at_own_community = post_words(worker, NAME, world.gh)
    assert at_own_community.status_code == 302

    other_communitys_shop.refresh_from_db()
    assert other_communitys_shop.name == f"{NAME}家的米店"


def test_the_office_reaches_every_community(directories: Directories) -> None:
    world = directories.town.world
    add_shop(f"{NAME}家的米店", world.yx)

    post_words(signed_in("office-1", "office", world.street), NAME, world.street)

    assert not Facility.objects.filter(name__contains=NAME).exists()
    assert list(checks.run_integrity_checks()) == []


def test_a_take_down_on_the_maps_thread_changes_the_facility_too(directories: Directories) -> None:
    number = Thread.objects.get(kind=MAP_KIND).number
    worker = directories.town.world.worker

    actions.take_down(number=number, ground=Ground.PERSONAL_DATA, words=[NAME], by=worker, now=timezone.now())

    facility_page = directories.addresses[0]
    assert NAME not in Client().get(facility_page).text
    assert list(checks.run_integrity_checks()) == []
