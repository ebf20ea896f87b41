"""The start page of the demo, and that none of it exists elsewhere."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.core.i18n.date_formats import format_short_date
from mulin.demo import build
from mulin.demo.staff import PASSWORD
from mulin.demo.start_page import ROLES, choose_story_for_demo_receipt, find_demo_card_and_pin, get_story_receipt


@pytest.fixture
def visitor(demo: build.DemoInfo, settings: object) -> Client:
    settings.MULIN_MODE = "demo"
    return Client()


@pytest.mark.parametrize("mode", ["test", "production"])
@pytest.mark.parametrize(
    "path", ["/demo/", "/tour/", "/tour/tamper/", "/tour/fill/", "/tour/table/", "/demo/step/worker/"]
)
def test_outside_the_demo_it_does_not_exist(demo: build.DemoInfo, settings: object, mode: str, path: str) -> None:
    settings.MULIN_MODE = mode
    client = Client()

    get_response = client.get(path)
    post_response = client.post(path)

    assert get_response.status_code == 404
    assert post_response.status_code in {404, 405}


def test_start_page_offers_every_role(visitor: Client) -> None:
    page = visitor.get("/demo/").content.decode()
    for role in ROLES:
        assert str(role.title) in page
        assert reverse("demo-step", args=[role.key]) in page
    assert PASSWORD in page


@pytest.mark.parametrize("role", ROLES, ids=lambda role: role.key)
def test_one_button_steps_into_a_role(visitor: Client, role: object) -> None:
    response = visitor.post(reverse("demo-step", args=[role.key]))
    assert response.status_code == 302
    assert visitor.get(response["Location"]).status_code == 200


def test_looking_at_a_role_does_not_step_into_it(visitor: Client) -> None:
    assert visitor.get("/demo/step/steward/")["Location"] == reverse("demo")
    assert "_auth_user_id" not in visitor.session


def test_switching_roles_ends_the_former_roles_access(visitor: Client) -> None:
    visitor.post("/demo/step/slip/")
    number, _secret = get_story_receipt(choose_story_for_demo_receipt())

    assert visitor.get(reverse("voice:slip", args=[number])).status_code == 200

    visitor.post("/demo/step/unit/")
    assert visitor.get(reverse("voice:slip", args=[number])).status_code == 404


def test_unknown_role_is_not_found(visitor: Client) -> None:
    response = visitor.post("/demo/step/mayor/")
    assert response.status_code == 404


def test_start_page_names_a_voter_list_date_that_allows_voting_today(visitor: Client) -> None:
    # By default, an election may be held no earlier than 20 days after its voter list was posted.
    list_date = timezone.localdate() - timedelta(days=20)
    assert f"选民名单的公布日期填 {format_short_date(list_date)}" in visitor.get(reverse("demo")).text


def test_the_slip_waits_to_be_judged(visitor: Client) -> None:
    # A slip is the receipt for a resident's report. The visitor gets that of the demo story "now-bench-slats" only if
    # its matter waits for the resident's evaluation, and otherwise that of another story.
    assert choose_story_for_demo_receipt() == "now-bench-slats"

    number, secret = get_story_receipt("now-bench-slats")
    response = visitor.post("/slip/", {"number": number, "secret": secret})
    assert response["Location"] == reverse("voice:slip", args=[number])


def test_the_card_is_one_that_a_resident_holds(visitor: Client) -> None:
    card_and_pin = find_demo_card_and_pin()
    assert card_and_pin is not None

    card, pin = card_and_pin
    assert card.person.place_path.startswith("BG/GH/")
    assert len(pin) == 6
