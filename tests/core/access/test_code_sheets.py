"""The second factor without an app: printed codes, and a remembered computer."""

from __future__ import annotations

from datetime import timedelta

import lxml.html
import pytest
from django.test import Client
from django.utils import timezone

from mulin.core.access import actions
from mulin.core.access.models import CodeSheet, Login, SecondFactor
from mulin.core.gate import SYSTEM
from tests.core.access.sign_in_steps import generate_totp_code
from tests.fast_hasher import use_quick_hasher
from tests.world import build_world

PASSWORD = "桂花开了满院香 2026"


@pytest.fixture
def login(db, settings) -> Login:
    use_quick_hasher(settings)
    settings.MULIN_LANDING = {"staff": "/desk/"}
    now = timezone.now()
    place = build_world().gh
    login = actions.create_staff_login(username="zhoumin", display_name="周敏", place=place, by=SYSTEM, now=now)
    actions.grant_role(login, role="worker", place=place, by=SYSTEM, now=now)
    actions.set_password(login, password=PASSWORD, by=SYSTEM)
    return login


def type_password(browser: Client) -> str:
    return browser.post("/in/staff/", {"username": "zhoumin", "password": PASSWORD})["Location"]


def read_codes(response) -> list[str]:
    return lxml.html.fromstring(response.text).xpath("//ol/li/text()")


def try_code(typed: str, browser: Client | None = None, **more: str) -> str:
    """Return where a sign-in with this code leads; empty if it is refused."""
    browser = browser or Client()
    type_password(browser)
    return browser.post("/in/second/", {"code": typed, **more}).get("Location", "")


def print_first_sheet(browser: Client) -> list[str]:
    type_password(browser)
    return read_codes(browser.post("/in/second/", {"do": "print"}, follow=True))


@pytest.fixture
def codes(login, client) -> list[str]:
    """A sheet whose first code has signed `client` in."""
    codes = print_first_sheet(client)
    assert client.post("/in/second/?paper=1", {"code": codes[0]})["Location"] == "/desk/"
    return codes


def test_each_code_works_once_and_only_in_its_turn(codes):
    assert len(set(codes)) == 60
    assert [try_code(codes[index]) for index in (0, 2, 1, 1, 2)] == ["", "", "/desk/", "", "/desk/"]


def test_the_password_alone_neither_shows_nor_replaces_the_sheet(codes):
    thief_browser = Client()

    assert print_first_sheet(thief_browser) == []
    assert read_codes(thief_browser.get("/in/second/?paper=1")) == []
    assert thief_browser.get("/in/verification/").status_code == 302


def test_the_way_that_was_not_chosen_opens_nothing(login, client):
    codes = print_first_sheet(client)
    app_factor = SecondFactor.objects.get()
    client.post("/in/second/", {"code": codes[0]})
    assert try_code(generate_totp_code(app_factor)) == ""

    actions.reset_second_factor(login, by=SYSTEM, now=timezone.now())
    unused_codes = print_first_sheet(client)
    assert client.post("/in/second/", {"code": generate_totp_code(SecondFactor.objects.get())}).status_code == 302
    assert [try_code(typed) for typed in (unused_codes[0], codes[1])] == ["", ""]


def test_a_sheet_printed_at_leisure_still_works(login, time_machine):
    codes = print_first_sheet(Client())
    time_machine.move_to(timezone.now() + timedelta(hours=1))

    assert try_code(codes[0]) == "/desk/"


def test_the_old_sheet_holds_until_the_new_one_is_used(codes, client):
    assert client.post("/in/verification/", {"password": "wrong"}).status_code == 422
    new_codes = read_codes(client.post("/in/verification/", {"password": PASSWORD}, follow=True))
    assert try_code(codes[1]) == "/desk/"

    client.post("/in/verification/sheet/", {"code": new_codes[0]})

    assert [try_code(codes[2]), try_code(new_codes[1])] == ["", "/desk/"]
    assert read_codes(client.get("/in/verification/sheet/", follow=True)) == []


def test_user_is_led_to_print_a_new_sheet_ten_codes_before_the_end(codes):
    CodeSheet.objects.update(used=48)

    assert [try_code(codes[48]), try_code(codes[49])] == ["/desk/", "/in/verification/"]


def test_a_remembered_computer_needs_only_the_password_for_thirty_days(codes, time_machine):
    office = Client()
    try_code(codes[1], office, remember="on")
    office.post("/in/out/")
    time_machine.move_to(timezone.now() + timedelta(days=29))
    assert type_password(office) == "/desk/"
    assert office.get("/desk/people/").status_code == 200
    assert type_password(Client()) == "/in/second/"

    time_machine.shift(timedelta(days=2))

    assert type_password(office) == "/in/second/"


@pytest.mark.parametrize("way", ["forget", "reset", "password"])
def test_a_remembered_computer_can_be_revoked(codes, login, client, way):
    office = Client()
    try_code(codes[1], office, remember="on")

    if way == "forget":
        response = client.post("/in/verification/", {"do": "forget"}, follow=True)
        assert response.request["PATH_INFO"] == "/in/verification/"
    elif way == "reset":
        actions.reset_second_factor(login, by=SYSTEM, now=timezone.now())
    else:
        actions.set_password(login, password=PASSWORD, by=SYSTEM)

    assert office.get("/desk/people/").status_code == 302
    assert type_password(office) == "/in/second/"
