"""Cards and links in the browser."""

from __future__ import annotations

import base64
import re
import zlib
from datetime import timedelta

import pytest
from django.contrib.sessions.models import Session
from django.test import Client
from django.utils import timezone

from mulin.core.access import actions, tokens
from mulin.core.access.models import Card, Login, OneTimeLink
from tests.core.access.sign_in_steps import sign_in

pytestmark = pytest.mark.django_db


@pytest.fixture
def issued(town):
    return actions.issue_neighbour_card(town.wang, by=town.at_counter, now=timezone.now())


@pytest.fixture
def unit_link(town):
    return actions.create_unit_sign_in_link(town.unit, by=town.at_counter, now=timezone.now())


def read_stored_sessions() -> str:
    """Everything in the session table, unpacked."""
    texts = []
    for session_data in Session.objects.values_list("session_data", flat=True):
        signed_payload, _timestamp, _signature = session_data.rsplit(":", 2)
        encoded = signed_payload.lstrip(".")
        padding = "=" * (-len(encoded) % 4)
        content = base64.urlsafe_b64decode(encoded + padding)
        if signed_payload.startswith("."):  # Django's mark for a compressed payload
            content = zlib.decompress(content)
        texts.append(content.decode())
    return " ".join(texts)


@pytest.mark.main_path("basics")
def test_the_qr_code_moves_into_the_session_and_the_pin_opens(client, issued):
    response = client.get("/card/", {"t": issued.token, "next": "/in/looks/"})

    assert response.url == "/card/?next=%2Fin%2Flooks%2F"

    text = client.get(response.url).content.decode()
    assert issued.token not in text
    first_form = re.search("<form(.*?)</form>", text, re.DOTALL).group(1)
    assert "卡号" not in first_form
    assert issued.token not in read_stored_sessions()
    assert tokens.compute_mac("card", issued.token) in read_stored_sessions()

    response = client.post("/card/", {"pin": issued.pin, "next": "/in/looks/"})
    assert response.url == "/in/looks/"
    assert client.get("/in/looks/").status_code == 200
    assert issued.pin not in read_stored_sessions()


def test_the_number_may_be_typed(client, issued):
    number = tokens.format_code_in_groups(issued.card.number)
    response = client.post("/card/", {"number": number, "pin": issued.pin})
    assert response.url == "/"
    assert client.get("/in/looks/").status_code == 200


def test_another_card_may_be_taken(client, issued):
    client.get("/card/", {"t": issued.token})
    assert client.get("/card/", {"t": ""}).url == "/card/"
    assert "卡号" in client.get("/card/").content.decode()


def test_the_fifth_wrong_pin_locks_here_too(client, issued):
    wrong_pin = "472905" if issued.pin != "472905" else "472906"
    client.get("/card/", {"t": issued.token})

    for _ in range(4):
        response = client.post("/card/", {"pin": wrong_pin})
        assert "已锁定。请带卡" not in response.content.decode()

    response = client.post("/card/", {"pin": wrong_pin})
    assert "已锁定。请带卡" in response.content.decode()

    response = client.post("/card/", {"pin": issued.pin})
    assert response.status_code == 422
    assert client.get("/in/looks/").status_code == 302


def test_an_unknown_card_and_a_wrong_pin_look_alike(client, issued):
    for token, pin in ((issued.token, "000000"), ("x" * 22, issued.pin)):
        client.get("/card/", {"t": token})
        response = client.post("/card/", {"pin": pin})

        assert response.status_code == 422
        assert "卡号或密码错误" in response.content.decode()


def test_one_address_has_thirty_tries_in_ten_minutes(client, issued):
    for _ in range(30):
        client.post("/card/", {"number": "00000000", "pin": "1"})
    response = client.post("/card/", {"number": "00000000", "pin": "1"})
    assert "尝试次数过多" in response.content.decode()


def test_a_revoked_card_ends_the_session(client, issued, town):
    client.post("/card/", {"number": issued.card.number, "pin": issued.pin})
    assert client.get("/in/looks/").status_code == 200

    actions.revoke_card(issued.card, by=town.at_counter, now=timezone.now())
    assert client.get("/in/looks/").status_code == 302


def test_worker_who_signs_in_by_card_is_only_a_resident(client, town):
    """No second factor was asked for, so no role counts."""
    login = actions.create_staff_login(
        username="wang", display_name="王", place=town.here, person=town.wang, by=town.by, now=timezone.now()
    )
    actions.grant_role(login, role="worker", place=town.here, by=town.by, now=timezone.now())
    new_card = actions.issue_neighbour_card(town.wang, by=town.at_counter, now=timezone.now())
    client.post("/card/", {"number": new_card.card.number, "pin": new_card.pin})

    assert client.get("/in/looks/").status_code == 200
    assert client.get(f"/desk/cards/{town.wang.uuid}/").status_code == 404


def test_a_preview_does_not_burn_the_link(client, unit_link, town):
    assert client.get("/in/link/", {"t": unit_link.token}).url == "/in/link/"
    assert client.head("/in/link/").status_code == 200
    assert town.unit.name in client.get("/in/link/").content.decode()
    assert OneTimeLink.objects.get().used_at is None
    assert unit_link.token not in read_stored_sessions()

    response = client.post("/in/link/")
    assert response.url == "/"
    assert OneTimeLink.objects.get().used_at is not None
    assert client.get("/in/").content.decode().count(town.unit.name) >= 1


def test_a_used_link_opens_nothing(client, unit_link):
    for browser, status in ((client, 302), (Client(), 422)):
        browser.get("/in/link/", {"t": unit_link.token})
        response = browser.post("/in/link/")
        assert response.status_code == status
    text = Client().get("/in/link/", {"t": unit_link.token}, follow=True).content.decode()

    assert "链接无效" in text


def test_an_old_or_unknown_link_says_so(client, unit_link):
    OneTimeLink.objects.update(expires_at=timezone.now() - timedelta(seconds=1))
    for token in (unit_link.token, "x" * 22):
        client.get("/in/link/", {"t": token})
        assert "链接无效" in client.get("/in/link/").content.decode()


def test_the_counter_issues_a_card_and_shows_its_secrets_once(client, town):
    sign_in(client, town.worker)
    path = f"/desk/cards/{town.wang.uuid}/"
    key = "form-1"

    assert "暂无发卡记录" in client.get(f"/desk/people/{town.wang.uuid}/").content.decode()

    page = client.post(path, {"key": key, "pin": ""})
    text = page.content.decode()
    assert page.status_code == 200
    assert "no-store" in page.headers["Cache-Control"]

    new_card = page.context["issued"]
    assert page.context["pin"] in text

    repeated_response = client.post(path, {"key": key, "pin": ""})
    assert repeated_response.status_code == 422
    assert "该操作已完成" in repeated_response.content.decode()
    assert Card.objects.count() == 1

    later_pages = client.get(path).text + client.get(f"/desk/people/{town.wang.uuid}/").text
    assert tokens.format_code_in_groups(new_card.card.number) in later_pages
    assert new_card.token not in later_pages
    assert page.context["pin"] not in later_pages


def test_the_card_and_the_letter_are_printed_apart(client, town):
    sign_in(client, town.worker)
    page = client.post(f"/desk/cards/{town.wang.uuid}/", {"key": "k", "pin": "472905"})
    new_card = page.context["issued"]
    secrets = {"token": new_card.token, "pin": new_card.pin}
    for name in ("card", "letter"):
        path = f"/desk/card/{new_card.card.uuid}/{name}.pdf"
        response = client.post(path, secrets)
        assert response.status_code == 200, response.content[:200]
        assert response.content.startswith(b"%PDF")
        assert response.headers["Cache-Control"] == "no-store"

        response = client.post(path, {**secrets, "token": "other"})
        assert response.status_code == 404
        assert client.get(path).status_code == 405


def test_the_counter_revokes_and_unlocks(client, town, issued):
    sign_in(client, town.worker)
    Card.objects.update(failures=5, locked_at=timezone.now())

    assert "已锁定" in client.get(f"/desk/people/{town.wang.uuid}/").content.decode()

    client.post(f"/desk/card/{issued.card.uuid}/unlock/")
    assert Card.objects.get().locked_at is None

    client.post(f"/desk/card/{issued.card.uuid}/revoke/")
    assert Card.objects.get().revoked_at is not None
    assert "已停用" in client.get(f"/desk/people/{town.wang.uuid}/").content.decode()


def test_the_counter_makes_a_link(client, town):
    sign_in(client, town.worker)
    page = client.post(f"/desk/unit-link/{town.unit.uuid}/", {"key": "k"})

    assert page.context["address"] in page.content.decode()

    response = client.post(f"/desk/unit-link/{town.unit.uuid}/", {"key": "k"})
    assert response.status_code == 422
    assert OneTimeLink.objects.count() == 1


def test_people_and_units_of_another_community_are_not_found(client, town, issued):
    other_login = actions.create_staff_login(
        username="anders", display_name="某", place=town.there, by=town.by, now=timezone.now()
    )
    actions.grant_role(other_login, role="worker", place=town.there, by=town.by, now=timezone.now())
    sign_in(client, Login.objects.get(pk=other_login.pk))

    assert client.get(f"/desk/cards/{town.wang.uuid}/").status_code == 404
    assert client.get(f"/desk/unit-link/{town.unit.uuid}/").status_code == 404

    for path in ("revoke/", "unlock/", "card.pdf", "letter.pdf"):
        secrets = {"token": issued.token, "pin": issued.pin}
        response = client.post(f"/desk/card/{issued.card.uuid}/{path}", secrets)
        assert response.status_code == 404
    assert Card.objects.get().revoked_at is None


@pytest.mark.parametrize("language", ["zh-hans", "en"])
@pytest.mark.parametrize("file_name", ["card.pdf", "letter.pdf"])
def test_new_card_and_its_letter_are_printed(client, town, issued, file_name, language):
    sign_in(client, town.worker)
    client.cookies["language"] = language

    response = client.post(f"/desk/card/{issued.card.uuid}/{file_name}", {"token": issued.token, "pin": issued.pin})

    assert response.content.startswith(b"%PDF")


def test_resident_reads_who_looked_at_the_data(client, town, issued):
    now = timezone.now()
    for _ in range(25):
        with actions.log_access(
            subjects=[town.wang.uuid], field="电话", purpose="上门前打电话", by=town.at_counter, now=now
        ):
            pass

    client.post("/card/", {"number": issued.card.number, "pin": issued.pin})
    text = client.get("/in/looks/").content.decode()

    assert text.count("查看了电话，用途：上门前打电话") == 20
    assert "小李" in text
    assert client.get("/in/looks/?page=2").content.decode().count("查看了电话") == 5
