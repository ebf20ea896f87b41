"""The telephone of somebody who withdrew consent to calls is shown only where a life may be at risk.

In `pair`, 李志强 (`world.li`) is the helper who visits 王桂芳 (`world.wang`).
"""

from __future__ import annotations

import pytest
from django.http import HttpResponse
from django.test import Client
from django.urls import reverse

from mulin.apps.care import paper
from mulin.apps.care.models import Ask, Contact, FollowUp, Pair
from mulin.core.people.actions import record_consent, withdraw_consent
from mulin.core.people.models import Person, Purpose
from tests.apps.care.town import complete_visit, sign_in_by_card
from tests.browsers import signed_in
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def _distinct_numbers(world: World, pair: Pair) -> None:
    """Give the helper a number of his own, because everybody in `world` has the same."""
    world.li.phone = "00000001002"
    world.li.save(update_fields=["phone"])


def allow_calls(person: Person, world: World, days: int = 0) -> None:
    record_consent(person=person, purpose=Purpose.CONTACT, wording="可以打电话", by=world.worker, now=later(days=days))


def refuse_calls(person: Person, world: World) -> None:
    allow_calls(person, world)
    withdraw_consent(person=person, purpose=Purpose.CONTACT, by=world.worker, now=later(days=1))


def assert_phone_follows_consent(client: Client, path: str, person: Person, world: World) -> None:
    assert person.phone in client.get(path).text

    refuse_calls(person, world)
    page = client.get(path).text
    assert person.name in page
    assert person.phone not in page

    allow_calls(person, world, days=2)
    assert person.phone in client.get(path).text


@pytest.fixture
def desk(world: World, pair: Pair) -> Client:
    return signed_in("gh-colleague", "worker", world.gh)


def test_the_helpers_page(world: World, pair: Pair) -> None:
    assert_phone_follows_consent(sign_in_by_card(world.li), "/help/", world.wang, world)


@pytest.mark.parametrize("path", ["/help/", "/near-you/"])
def test_the_residents_pages(world: World, pair: Pair, path: str) -> None:
    assert_phone_follows_consent(sign_in_by_card(world.wang), path, world.li, world)


@pytest.mark.parametrize("side", ["wang", "li"])
def test_the_plan_of_the_week(world: World, desk: Client, side: str) -> None:
    assert_phone_follows_consent(desk, "/desk/care/week/", getattr(world, side), world)


def test_the_visits_to_confirm(world: World, pair: Pair, desk: Client) -> None:
    complete_visit(pair, world.worker)
    assert_phone_follows_consent(desk, "/desk/care/confirm/", world.wang, world)


def test_the_requests_for_contact(world: World, desk: Client) -> None:
    contact = Contact.objects.create(
        place=world.gh, place_path=world.gh.path, name="周敏", phone="00000009999", starts_on=NOON.date()
    )
    Ask.objects.create(contact=contact, person=world.wang, asked_at=NOON)
    assert_phone_follows_consent(desk, "/desk/care/asks/", world.wang, world)


@pytest.mark.parametrize("side", ["wang", "li"])
def test_a_follow_up_that_is_not_urgent(world: World, pair: Pair, desk: Client, side: str) -> None:
    complete_visit(pair, world.worker, outcome="danger")
    FollowUp.objects.update(kind=FollowUp.Kind.FOUND)
    path = reverse("care:follow_up", args=[FollowUp.objects.get().uuid])
    assert_phone_follows_consent(desk, path, getattr(world, side), world)


def test_a_danger_shows_both_numbers_all_the_same(world: World, pair: Pair, desk: Client) -> None:
    refuse_calls(world.wang, world)
    refuse_calls(world.li, world)
    complete_visit(pair, world.worker, outcome="danger")

    page = desk.get(reverse("care:follow_up", args=[FollowUp.objects.get().uuid])).text
    assert world.wang.phone in page
    assert world.li.phone in page


@pytest.mark.parametrize(("name", "side"), [("letters", "wang"), ("letters", "li"), ("door", "li")])
def test_the_letters_and_the_door_card(
    world: World, desk: Client, monkeypatch: pytest.MonkeyPatch, name: str, side: str
) -> None:
    monkeypatch.setattr(paper, "render_pdf_response", lambda *parts, **_options: HttpResponse(repr(parts)))
    subject = Pair.objects.get() if name == "letters" else world.wang
    assert_phone_follows_consent(desk, reverse(f"care:{name}", args=[subject.uuid]), getattr(world, side), world)
