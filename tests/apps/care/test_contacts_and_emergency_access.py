"""The named contacts of a door, whether they get in touch, and emergency access to a resident's record.

王桂芳 (`world.wang`) lives at door 3-201 and has the telephone 00000001001; 李志强 (`world.li`) is her neighbour.
`world.clerk` is the login "office-1". Emergency access is also called "breaking the glass", hence the URL "care:glass".
`NOON` is 12:00 on 2 March 2026, and `later` counts from it. A contact has one day to get in touch when asked.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from io import BytesIO
from typing import Any

import pytest
from django.core.cache import cache
from django.http import Http404
from django.test import Client
from django.urls import reverse
from django.utils import timezone
from PIL import Image

from mulin.apps.care import entry_text
from mulin.apps.care.actions import contacts as actions
from mulin.apps.care.actions import emergency, notices
from mulin.apps.care.models import Contact, Emergency, Helper
from mulin.apps.care.queries import contacts
from mulin.core import gate
from mulin.core.access.models import Look
from mulin.core.notifications import queries as notifications
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records import checks
from mulin.core.records.models import Thread
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Refusal
from tests.apps.care.town import (
    add_neighbour,
    build_card_viewer,
    enlist_as_helper,
    pair_everybody,
    record_need,
    sign_in_by_card,
)
from tests.browsers import signed_in
from tests.media_folder import get_media_folder
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def world() -> World:
    cache.clear()
    return build_world()


def appoint_named_contact(world: World, place: Place, name: str, role: str = "grid") -> actions.Contact:
    return actions.appoint_contact(place=place, role=role, name=name, phone="000-1", by=world.worker, now=NOON)


def test_door_gets_the_nearest_contact_of_each_role(world: World) -> None:
    appoint_named_contact(world, world.gh, "小桂", "worker")
    appoint_named_contact(world, world.gh, "网格老李")
    building = Place.objects.get(path="BG/GH/3/")
    appoint_named_contact(world, building, "网格小王")

    assert [contact.name for contact in contacts.list_nearest_contacts(world.wang.place_path)] == ["小桂", "网格小王"]

    appoint_named_contact(world, building, "网格小赵")
    assert [contact.name for contact in contacts.list_nearest_contacts(world.wang.place_path)] == ["小桂", "网格小赵"]

    with pytest.raises(Http404):
        actions.appoint_contact(place=world.gh, role="grid", name="x", phone="1", by=world.stranger, now=NOON)


def test_resident_sees_the_contacts_of_their_own_community_by_default(world: World) -> None:
    appoint_named_contact(world, world.gh, "小桂", "worker")
    address = reverse("care:near")

    assert "小桂" in sign_in_by_card(world.wang).get(address).content.decode()
    assert "小桂" not in Client().get(address).content.decode()
    assert "小桂" in Client().get(address, {"community": "GH"}).content.decode()


def test_requester_sees_by_when_the_contact_will_get_in_touch(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    contact = appoint_named_contact(world, world.gh, "小桂", "worker")
    monkeypatch.setattr(timezone, "now", lambda: NOON)
    resident_client = sign_in_by_card(world.wang)
    address = reverse("care:mine")

    assert "请联系我" in resident_client.get(address).content.decode()

    page = resident_client.post(reverse("care:ask", args=[contact.uuid]), follow=True).content.decode()
    assert "3月3日 12:00 前联系您" in page
    assert "请联系我" not in page

    monkeypatch.setattr(timezone, "now", lambda: later(days=1.1))
    assert "超过一天仍未联系您" in resident_client.get(address).content.decode()


def test_doors_count_when_their_contact_answers_within_a_day_every_time(world: World) -> None:
    for number in range(12):
        add_neighbour(world, f"邻居{number}")
    contact = appoint_named_contact(world, world.gh, "小桂", "worker")

    def count_covered_doors(days: float) -> dict[str, int | None]:
        """Count the doors that have a contact, and those whose contact answers promptly; there are 14 in all."""
        (coverage,) = contacts.compute_contact_coverage([world.gh], later(days=days))
        return {"with_contact": coverage.with_contact, "with_prompt_contact": coverage.with_prompt_contact}

    assert count_covered_doors(days=0) == {"with_contact": 14, "with_prompt_contact": 0}, "nobody has asked yet"

    request = actions.create_contact_request(
        contact=contact, person=world.wang, by=build_card_viewer(world.wang), now=NOON
    )
    repeated_request = actions.create_contact_request(
        contact=contact, person=world.wang, by=world.worker, now=later(hours=1)
    )
    assert repeated_request == request
    assert count_covered_doors(days=0.5) == {"with_contact": 14, "with_prompt_contact": 0}

    actions.mark_contact_request_answered(asked=request, by=world.worker, now=later(hours=20))
    assert count_covered_doors(days=1) == {"with_contact": 14, "with_prompt_contact": 14}

    actions.create_contact_request(contact=contact, person=world.li, by=world.worker, now=later(days=1))
    assert count_covered_doors(days=1.5) == {"with_contact": 14, "with_prompt_contact": 14}, "there is still time"
    assert count_covered_doors(days=2.1) == {"with_contact": 14, "with_prompt_contact": 0}

    (other_coverage,) = contacts.compute_contact_coverage([world.yx], NOON)
    assert (other_coverage.with_contact, other_coverage.with_prompt_contact) == (0, 0)


def test_coverage_of_very_few_doors_is_withheld(world: World) -> None:
    appoint_named_contact(world, Place.objects.get(path="BG/GH/3/"), "小桂", "stair")
    (coverage,) = contacts.compute_contact_coverage([world.gh], NOON)
    assert (coverage.households, coverage.with_contact) == (2, None)


def test_resident_of_another_community_cannot_ask_a_contact(world: World) -> None:
    contact = appoint_named_contact(world, world.gh, "小桂")
    stranger = Person.objects.get(pk=add_neighbour(world, "远方客", community="YX").pk)
    with pytest.raises(Refusal):
        actions.create_contact_request(contact=contact, person=stranger, by=build_card_viewer(stranger), now=NOON)


def test_emergency_access_opens_one_record_for_a_day_and_is_reviewed_by_another(world: World) -> None:
    record_need(world.wang, world.worker, expires_on=NOON.date() + timedelta(days=360))
    enlist_as_helper(world.li, world.worker)
    pair = pair_everybody(world)[0]  # 李志强 becomes the helper of 王桂芳
    # Both are told of their new pair now, so that those messages are not in the list of calls that is checked below.
    notices.record_pair_notified_in_person(pair, world.worker, NOON)
    outside_worker = signed_in("yx-worker", "worker", world.yx)
    signed_in("office-1", "office", world.street)  # stores the clerk's role, by which the reviewers are found
    form_data = {"community": world.gh.pk, "door": "3-201", "name": "王桂芳", "reason": "silent"}

    # A worker of another community opens the record, but only with the exact name.
    refused_response = outside_worker.post(reverse("care:glass"), {**form_data, "name": "王桂"})
    assert refused_response.status_code == 422
    assert not Emergency.objects.exists()

    response = outside_worker.post(reverse("care:glass"), form_data)
    page = outside_worker.get(response.url).content.decode()
    assert "00000001001" in page
    assert "李志强" in page  # the record names her helper, with his telephone number

    logged_looks = Look.objects.filter(purpose="紧急查看").values_list("subject", "field")
    assert set(logged_looks) == {(world.wang.uuid, "care"), (world.li.uuid, "phone")}

    emergency_access = Emergency.objects.get()
    last_entry = load_thread_entries(Thread.objects.get(kind="care"))[-1]
    sentence, _detail = entry_text.describe_care_entry(last_entry)
    assert sentence == "紧急调阅了一户居民的资料：上门、电话均未联系上"

    # The office is told and reviews it; a worker may not.
    with pytest.raises(Http404):
        emergency.review_emergency_access(emergency=emergency_access, by=world.worker, now=timezone.now())
    assert contacts.select_emergency_accesses_to_review(world.clerk).get() == emergency_access

    # The clerk is the reviewer and has to be told by telephone. The message therefore appears in the list of calls
    # to be made in the street, which is read here as the clerk.
    recipients = list(notifications.list_recipients_to_call_or_visit(world.clerk))
    (line,) = notifications.build_recipient_rows(recipients)
    assert "紧急调阅了一户" in line.texts[0].text
    assert (line.contact.name, line.contact.page) == (world.clerk.name, reverse("care:glass"))

    emergency.review_emergency_access(emergency=emergency_access, by=world.clerk, now=timezone.now())
    assert not contacts.select_emergency_accesses_to_review(world.clerk).exists()
    assert not notifications.list_recipients_to_call_or_visit(world.clerk).exists(), "the clerk needs no call any more"

    # When the day is over the record closes, but the office still sees that it was opened.
    Emergency.objects.update(until=timezone.now() - timedelta(seconds=1))
    assert outside_worker.get(response.url).status_code == 404
    assert gate.filter_visible(Emergency.objects.all(), world.clerk, "read").exists()


@pytest.mark.both_databases
def test_emergency_access_cannot_be_reviewed_by_its_opener(world: World) -> None:
    emergency_access = emergency.open_emergency_access(person=world.wang, reason="hurt", by=world.clerk, now=NOON)
    assert not contacts.select_emergency_accesses_to_review(world.clerk).exists()

    with pytest.raises(Refusal):
        emergency.review_emergency_access(emergency=emergency_access, by=world.clerk, now=NOON)


def build_portrait() -> bytes:
    buffer = BytesIO()
    Image.new("RGB", (600, 800), "tan").save(buffer, "JPEG")
    return buffer.getvalue()


def test_helpers_photo_is_shown_only_to_the_households_they_visit(
    world: World, django_capture_on_commit_callbacks: Callable[..., Any]
) -> None:
    record_need(world.wang, world.worker)
    desk = signed_in("gh-worker", "worker", world.gh)
    form_data = {
        "kind": "party",
        "capacity": 1,
        "skills": ["company"],
        "slots": ["weekend"],
        "trained_until": "2098-01-01",
    }
    enlist_url = reverse("care:enlist", args=[world.li.uuid])

    response = desk.post(enlist_url, {**form_data, "photo": BytesIO(build_portrait())})
    assert response.status_code == 422, "the helper has not agreed to the photo"
    assert not Helper.objects.exists()

    response = desk.post(enlist_url, {**form_data, "photo": BytesIO(build_portrait()), "agreed": "on"})
    assert response.status_code == 302

    photo_url = reverse("care:face", args=[Helper.objects.get().uuid])
    household_client = sign_in_by_card(world.wang)
    other_client = sign_in_by_card(add_neighbour(world, "周阿婆"))
    assert household_client.get(photo_url).status_code == 404, "not paired yet"

    (pair,) = pair_everybody(world)
    page = household_client.get("/help/").content.decode()
    assert photo_url in page
    assert "双休日" in page
    assert household_client.get(photo_url).status_code == 200
    assert other_client.get(photo_url).status_code == 404
    assert Client().get(photo_url).status_code == 302

    # The household's printed door card includes the helper's photo. This checks only that the card renders with it.
    assert desk.get(reverse("care:door", args=[world.wang.uuid])).content.startswith(b"%PDF-")

    # When the helper leaves, the photo is deleted.
    file = get_media_folder() / pair.helper.photo.path
    with django_capture_on_commit_callbacks(execute=True):
        desk.post(reverse("care:leave", args=[world.li.uuid]))
    assert household_client.get(photo_url).status_code == 404
    assert desk.get(photo_url).status_code == 404
    assert not file.exists()
    assert not list(checks.run_integrity_checks())


def test_contacts_photo_needs_consent_and_can_be_deleted(
    world: World, django_capture_on_commit_callbacks: Callable[..., Any]
) -> None:
    arguments = {"place": world.gh, "role": "worker", "name": "小桂", "phone": "000-1", "by": world.worker, "now": NOON}
    with pytest.raises(Refusal, match="本人同意"):
        actions.appoint_contact(**arguments, photo=build_portrait())

    with pytest.raises(Refusal):
        actions.appoint_contact(**arguments, photo=b"%PDF-1 %%EOF", agreed=True)
    assert not Contact.objects.exists()

    contact = actions.appoint_contact(**arguments, photo=build_portrait(), agreed=True)
    assert contact.photo

    file = get_media_folder() / contact.photo.path
    client = Client()
    address = reverse("photo", args=[contact.photo.uuid])
    assert address in client.get(reverse("care:near"), {"community": "GH"}).content.decode()
    assert client.get(address).status_code == 200

    desk = signed_in("gh-worker", "worker", world.gh)
    # A household's printed door card includes the contact's photo. This checks only that the card renders with it.
    assert desk.get(reverse("care:door", args=[world.wang.uuid])).content.startswith(b"%PDF-")

    with django_capture_on_commit_callbacks(execute=True):
        desk.post(reverse("care:end_contact", args=[contact.uuid]), {"only": "photo"})
    assert client.get(address).status_code == 404

    contact.refresh_from_db()
    assert (contact.photo, contact.ends_on) == (None, None)
    assert file.exists() is False
    assert not list(checks.run_integrity_checks())


def test_emergency_access_asks_which_of_two_namesakes_is_meant(world: World) -> None:
    resident = world.wang
    home = {"household": resident.household, "place": resident.place, "place_path": resident.place_path}
    namesake = Person.objects.create(
        name=resident.name, name_key=resident.name_key, birth_year=1990, added_at=NOON, **home
    )
    client = signed_in("office-1", "office", world.street)
    address = reverse("care:glass")
    form_data = {"community": world.gh.pk, "door": "3-201", "name": resident.name, "reason": "hurt"}
    response = client.post(address, form_data)

    assert response.status_code == 422
    assert Emergency.objects.count() == 0
    assert response.content.decode().count('<input type="radio" name="person"') == 2

    response = client.post(address, {**form_data, "person": str(namesake.uuid)})
    assert response.status_code == 302
    assert Emergency.objects.get().person == namesake
