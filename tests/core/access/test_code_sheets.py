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
    """Sign in with the password, and return where that leads."""
    return browser.post("/in/staff/", {"username": "zhoumin", "password": PASSWORD})["Location"]


def read_codes(response) -> list[str]:
    return lxml.html.fromstring(response.text).xpath("//ol/li/text()")


def try_code(typed: str, browser: Client | None = None, **more: str) -> str:
    """Return where a sign-in with this code leads; empty if it is refused."""
    browser = browser or Client()
    type_password(browser)
    response = browser.post("/in/second/", {"code": typed, **more})
    return response.get("Location", "")


def print_first_sheet(browser: Client) -> list[str]:
    type_password(browser)
    return read_codes(browser.post("/in/second/", {"do": "print"}, follow=True))


@pytest.fixture
def codes(login, client) -> list[str]:
    """A sheet whose first code has signed `client` in."""
    codes = print_first_sheet(client)
    response = client.post("/in/second/?paper=1", {"code": codes[0]})
    assert response["Location"] == "/desk/"
    return codes


def test_each_code_works_once_and_only_in_its_turn(codes):
    assert len(set(codes)) == 60

    used_code_target = try_code(codes[0])
    early_code_target = try_code(codes[2])
    due_code_target = try_code(codes[1])
    repeated_code_target = try_code(codes[1])
    next_code_target = try_code(codes[2])

    assert used_code_target == ""
    assert early_code_target == ""
    assert due_code_target == "/desk/"
    assert repeated_code_target == ""
    assert next_code_target == "/desk/"


def test_the_password_alone_neither_shows_nor_replaces_the_sheet(codes):
    thief_browser = Client()
    printed_codes = print_first_sheet(thief_browser)

    assert printed_codes == []
    assert read_codes(thief_browser.get("/in/second/?paper=1")) == []
    assert thief_browser.get("/in/verification/").status_code == 302


def test_the_way_that_was_not_chosen_opens_nothing(login, client):
    # The sheet is chosen, so the app's code is refused.
    codes = print_first_sheet(client)
    app_factor = SecondFactor.objects.get()
    client.post("/in/second/", {"code": codes[0]})
    app_code_target = try_code(generate_totp_code(app_factor))
    assert app_code_target == ""

    # After a reset the app is chosen, so the codes of both sheets are refused.
    actions.reset_second_factor(login, by=SYSTEM, now=timezone.now())
    unused_codes = print_first_sheet(client)
    response = client.post("/in/second/", {"code": generate_totp_code(SecondFactor.objects.get())})
    assert response.status_code == 302
    for printed_code in (unused_codes[0], codes[1]):
        target = try_code(printed_code)
        assert target == ""


def test_a_sheet_printed_at_leisure_still_works(login, time_machine):
    codes = print_first_sheet(Client())
    time_machine.move_to(timezone.now() + timedelta(hours=1))

    target = try_code(codes[0])

    assert target == "/desk/"


def test_the_old_sheet_holds_until_the_new_one_is_used(codes, client):
    response = client.post("/in/verification/", {"password": "wrong"})
    assert response.status_code == 422

    response = client.post("/in/verification/", {"password": PASSWORD}, follow=True)
    new_codes = read_codes(response)
    old_code_target = try_code(codes[1])
    assert old_code_target == "/desk/"

    client.post("/in/verification/sheet/", {"code": new_codes[0]})
    old_code_target = try_code(codes[2])
    new_code_target = try_code(new_codes[1])

    assert old_code_target == ""
    assert new_code_target == "/desk/"
    assert read_codes(client.get("/in/verification/sheet/", follow=True)) == []


def test_user_is_led_to_print_a_new_sheet_ten_codes_before_the_end(codes):
    CodeSheet.objects.update(used=48)

    target_with_eleven_left = try_code(codes[48])
    target_with_ten_left = try_code(codes[49])

    assert target_with_eleven_left == "/desk/"
    assert target_with_ten_left == "/in/verification/"


def test_a_remembered_computer_needs_only_the_password_for_thirty_days(codes, time_machine):
    office = Client()
    try_code(codes[1], office, remember="on")
    office.post("/in/out/")
    time_machine.move_to(timezone.now() + timedelta(days=29))

    office_target = type_password(office)
    assert office_target == "/desk/"
    assert office.get("/desk/people/").status_code == 200

    other_computer_target = type_password(Client())
    assert other_computer_target == "/in/second/"

    time_machine.shift(timedelta(days=2))
    office_target = type_password(office)
    assert office_target == "/in/second/"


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
    office_target = type_password(office)
    assert office_target == "/in/second/"
