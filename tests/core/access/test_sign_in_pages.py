"""The sign-in pages: passwords, second factors and sessions."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.contrib.sessions.models import Session
from django.http import Http404, HttpRequest
from django.test import Client
from django.utils import timezone

from mulin.core.access import actions, sessions
from mulin.core.access.models import Login, SecondFactor
from tests.core.access.sign_in_steps import generate_totp_code, sign_in

pytestmark = pytest.mark.django_db
GOOD_PASSWORD = "桂花开了满院香 2026"


@pytest.fixture
def worker(town):
    actions.set_password(town.worker, password=GOOD_PASSWORD, by=town.at_counter)
    return town.worker


@pytest.fixture
def clock(monkeypatch):
    """A function that moves `timezone.now()` forward; it takes the arguments of `timedelta`."""
    real_now = timezone.now
    offset = timedelta()
    monkeypatch.setattr(timezone, "now", lambda: real_now() + offset)

    def advance(**duration: float) -> None:
        nonlocal offset
        offset += timedelta(**duration)

    return advance


def post_password(client, password=GOOD_PASSWORD, **extra_fields):
    return client.post("/in/staff/", {"username": "xiaoli", "password": password, **extra_fields})


def post_current_code(client):
    """Send the code that the worker's phone shows now."""
    return client.post("/in/second/", {"code": generate_totp_code(SecondFactor.objects.get())})


def is_signed_in(client) -> bool:
    return client.get("/in/password/").status_code == 200


def test_sign_in_page_offers_card_staff_and_unit(client, town):
    text = client.get("/in/").content.decode()
    assert "我有邻里卡" in text
    assert "我是工作人员" in text
    assert "我是单位人员" in text


def test_protected_page_redirects_to_sign_in_and_keeps_next(client, worker):
    response = client.get("/in/password/")
    assert response.status_code == 302
    assert response.url == "/in/?next=/in/password/"
    assert "/in/staff/?next=%2Fin%2Fpassword%2F" in client.get(response.url).content.decode()


@pytest.mark.main_path("basics")
def test_worker_sets_up_a_second_factor_at_first_sign_in(client, worker):
    old_session_key = client.session.session_key

    response = post_password(client, next="/in/password/")
    assert response.url == "/in/second/"
    assert not is_signed_in(client)

    page = client.get("/in/second/")
    text = page.content.decode()
    svg = re.search(r"<svg class=\"qr\".*?</svg>", text, re.DOTALL)
    assert svg is not None
    assert "style" not in svg.group()

    phone = SecondFactor.objects.get()
    assert phone.written_key in text
    assert "no-store" in page.headers["Cache-Control"]

    response = client.post("/in/second/", {"code": "abc"})
    assert response.status_code == 422

    response = client.post("/in/second/", {"code": generate_totp_code(phone)})
    assert response.url == "/in/password/"
    assert is_signed_in(client)
    assert client.session.session_key != old_session_key


def test_later_sign_in_asks_for_a_code_without_showing_the_secret(client, worker):
    sign_in(client, worker)
    client.logout()
    post_password(client)
    text = client.get("/in/second/").content.decode()

    assert 'class="qr"' not in text
    phone = SecondFactor.objects.get()
    assert phone.written_key not in text

    next_code = generate_totp_code(phone, steps=1)
    response = client.post("/in/second/", {"code": next_code})
    assert response.url == "/"
    assert is_signed_in(client)


def test_the_session_key_changes_at_every_step(client, worker):
    # "slips" lists the receipts that a visitor has opened. Signing in drops them, because the computer may be shared.
    session = client.session
    session["slips"] = ["BG-2026-000001-1"]
    session.save()
    session_keys = [session.session_key]
    client.cookies["session"] = session.session_key

    post_password(client)
    session_keys.append(client.cookies["session"].value)

    post_current_code(client)
    session_keys.append(client.cookies["session"].value)

    assert len(set(session_keys)) == 3
    assert "slips" not in client.session
    assert Session.objects.count() == 1


def test_wrong_passwords_get_a_generic_message_and_are_limited(client, worker):
    responses = [post_password(client, "falsch") for _ in range(10)]

    assert {response.status_code for response in responses} == {422}
    assert all("登录名或密码错误" in response.content.decode() for response in responses)

    eleventh_response = post_password(client)
    assert eleventh_response.status_code == 422
    assert "尝试次数过多" in eleventh_response.content.decode()


@pytest.mark.parametrize("target", ["https://evil.example/", "//evil.example/x", "javascript:alert(1)", "\\\\evil"])
def test_external_next_url_is_ignored(client, worker, target):
    page = client.get("/in/", {"next": target})

    assert page.context["onward"] == ""
    assert 'href="/in/staff/"' in page.content.decode()

    post_password(client, next=target)
    response = post_current_code(client)
    assert response.url == "/"


def test_a_first_password_must_be_changed_before_the_phone(client, town, now):
    initial_password = actions.issue_initial_password(town.worker, by=town.by, now=timezone.now())

    response = post_password(client, initial_password)
    assert response.url == "/in/new-password/"
    assert client.get("/in/second/").status_code == 302

    unchanged_response = client.post("/in/new-password/", {"password": initial_password, "again": initial_password})
    assert unchanged_response.status_code == 422

    mistyped_response = client.post("/in/new-password/", {"password": GOOD_PASSWORD, "again": GOOD_PASSWORD + "x"})
    assert mistyped_response.status_code == 422

    response = client.post("/in/new-password/", {"password": GOOD_PASSWORD, "again": GOOD_PASSWORD})
    assert response.url == "/in/second/"

    response = post_current_code(client)
    assert response.url == "/"
    assert is_signed_in(client)


def test_unfinished_sign_in_expires_after_ten_minutes(client, worker, clock):
    post_password(client)
    clock(minutes=9)

    assert client.get("/in/second/").status_code == 200

    clock(minutes=1)
    assert client.get("/in/second/").url == "/in/"
    assert client.get("/in/new-password/").url == "/in/"


def test_password_change_cancels_an_unfinished_sign_in(client, worker, town):
    post_password(client)
    actions.set_password(Login.objects.get(pk=worker.pk), password=GOOD_PASSWORD + "!", by=town.at_counter)
    assert client.get("/in/second/").url == "/in/"


def test_without_the_second_factor_a_worker_has_no_powers(client, worker, settings):
    client.force_login(worker)

    assert client.get(f"/desk/unit-link/{worker.uuid}/").status_code == 404
    assert client.get("/desk/logins/").status_code == 404

    request = HttpRequest()
    request.session = client.session
    request.user = worker
    assert not sessions.is_privileged_session(request, worker)

    settings.MULIN_MODE = "demo"
    assert sessions.is_privileged_session(request, worker)


def test_steward_with_a_second_factor_has_powers(client, town):
    sign_in(client, town.steward)
    assert client.get("/desk/logins/").status_code == 200


def test_resetting_the_second_factor_ends_the_session(client, town, now):
    sign_in(client, town.worker)
    assert client.get("/in/looks/").status_code == 200

    actions.reset_second_factor(town.worker, by=town.by, now=now)
    assert client.get("/in/looks/").status_code == 302


def test_session_loses_its_powers_when_the_second_factor_row_is_deleted(client, town):
    sign_in(client, town.steward)
    SecondFactor.objects.all().delete()
    assert client.get("/desk/logins/").status_code == 404


@pytest.mark.parametrize("end", ["disable", "password", "out"])
def test_session_ends_on_disabling_password_change_or_sign_out(client, worker, town, now, end):
    sign_in(client, worker)

    assert is_signed_in(client)

    old_session_key = client.cookies["session"].value
    if end == "disable":
        actions.disable_login(worker, by=town.by, now=now)
        actions.enable_login(worker, by=town.by, now=now)
    elif end == "password":
        actions.set_password(Login.objects.get(pk=worker.pk), password=GOOD_PASSWORD + "!", by=town.at_counter)
    else:
        response = client.post("/in/out/")
        assert response.url == "/in/"

    client.cookies["session"] = old_session_key
    assert not is_signed_in(client)


def test_sign_in_page_carries_the_idle_limit_and_the_signed_in_login(client, worker):
    """`idle.js` requests the sign-in page to renew the session and reads from it whether that worked."""
    assert "data-idle" not in client.get("/in/").content.decode()

    page = sign_in(client, worker).get("/in/").content.decode()
    # The time of the last request may be recorded up to a minute late, so the page promises 30 - 1 = 29 minutes.
    assert 'data-idle="1740" data-door="/in/"' in page
    assert f'data-draft-owner="{worker.uuid}"' in page


def test_late_request_from_an_old_session_does_not_end_the_new_one(client, worker):
    """The browser checks for a newer service worker at any time; the response may arrive after the next sign-in.

    Django's own middleware would delete the unknown session's cookie in that response, and so sign the worker out.
    """
    old_session_key = sign_in(Client(), worker).cookies["session"].value
    Session.objects.all().delete()
    sign_in(client, worker)

    late_client = Client()
    late_client.cookies["session"] = old_session_key
    late_response = late_client.get("/desk/diary/worker.js")
    client.cookies.update(late_response.cookies)  # the signed-in browser receives it

    assert is_signed_in(client)

    # A request that itself ends the session does still delete the cookie.
    client.post("/in/out/")
    assert not client.cookies["session"].value


def test_an_ended_role_has_no_effect_from_the_next_request_on(client, town, now):
    actions.grant_role(town.worker, role="steward", place=town.here, by=town.by, now=timezone.now())
    sign_in(client, town.worker)

    assert client.get("/desk/logins/").status_code == 200

    actions.revoke_role(town.worker.role_grants.get(role="steward"), by=town.by, now=now)
    assert client.get("/desk/logins/").status_code == 404


def test_signing_out_takes_a_post(client, worker):
    sign_in(client, worker)
    assert client.get("/in/out/").status_code == 405
    assert is_signed_in(client)


def test_every_form_requires_a_csrf_token(worker):
    strict_client = Client(enforce_csrf_checks=True)
    for path in ("/in/staff/", "/in/unit/", "/in/second/", "/in/new-password/", "/in/out/", "/card/", "/in/link/"):
        response = strict_client.post(path, {})
        assert response.status_code == 403, path


def test_changing_the_password_keeps_this_session_and_ends_the_others(client, worker):
    this_client = sign_in(client, worker)
    other_client = sign_in(Client(), worker)
    form_data = {"old": GOOD_PASSWORD, "password": "银杏叶子黄了一地 7", "again": "银杏叶子黄了一地 7"}

    wrong_old_response = this_client.post("/in/password/", {**form_data, "old": "falsch"})
    assert wrong_old_response.status_code == 422

    too_short_response = this_client.post("/in/password/", {**form_data, "password": "kurz", "again": "kurz"})
    assert too_short_response.status_code == 422

    response = this_client.post("/in/password/", form_data)
    assert response.status_code == 302
    assert is_signed_in(this_client)
    assert not is_signed_in(other_client)


def test_a_worker_is_signed_out_after_half_an_hour_without_a_request(client, worker, clock):
    sign_in(client, worker)
    clock(minutes=29)

    assert is_signed_in(client)

    clock(minutes=29)
    assert is_signed_in(client)

    clock(minutes=30)
    assert not is_signed_in(client)
    assert not Session.objects.exists()


def test_reading_does_not_write_to_the_session(client, worker, clock):
    sign_in(client, worker)
    session_data_before = Session.objects.get().session_data
    clock(minutes=20)
    is_signed_in(client)
    clock(minutes=20)
    is_signed_in(client)

    assert Session.objects.get().session_data == session_data_before


@pytest.mark.parametrize("forgery", ["another session's", "made up", "none"])
def test_a_foreign_or_forged_cookie_does_not_help(client, worker, clock, forgery):
    """The idle limit of 30 minutes is measured from the cookie "seen", which holds the time of the last request.

    It is signed and tied to its session, so `client`, idle for 31 minutes, cannot use any other value.
    """
    sign_in(client, worker)
    clock(minutes=29)
    other_client = sign_in(Client(), worker)
    clock(minutes=2)

    assert is_signed_in(other_client)

    forged_cookies = {"another session's": other_client.cookies["seen"].value, "made up": "9999999999.x:y", "none": ""}
    client.cookies["seen"] = forged_cookies[forgery]
    assert not is_signed_in(client)


def test_a_worker_is_signed_out_after_eight_hours_however_busy(client, worker, clock):
    sign_in(client, worker)
    for _ in range(23):  # up to 7 hours 40 minutes
        clock(minutes=20)
        assert is_signed_in(client)
    clock(minutes=20)

    assert not is_signed_in(client)


def test_session_limits_are_configurable(client, worker, clock, settings):
    settings.MULIN_SESSIONS = {"staff": (timedelta(hours=1), None)}  # the total limit, and no idle limit
    sign_in(client, worker)
    clock(minutes=59)

    assert is_signed_in(client)

    clock(minutes=1)
    assert not is_signed_in(client)


def test_a_unit_signs_in_with_a_password_and_without_a_phone(client, town, now):
    login = actions.create_unit_login(username="wuye", display_name="陈", group=town.unit, by=town.by, now=now)
    initial_password = actions.issue_initial_password(login, by=town.by, now=timezone.now())
    client.post("/in/unit/", {"username": "wuye", "password": initial_password})

    response = client.post("/in/new-password/", {"password": GOOD_PASSWORD, "again": GOOD_PASSWORD})

    assert response.url == "/"
    assert is_signed_in(client)


def test_demo_sign_in_works_only_in_demo_mode(client, worker, settings):
    request = HttpRequest()
    request.session = client.session
    with pytest.raises(Http404):
        actions.sign_in_as_demo_user(request, worker)

    settings.MULIN_MODE = "demo"
    actions.sign_in_as_demo_user(request, worker)

    assert request.session[sessions.SIGN_IN_METHOD_KEY] == sessions.DEMO


def test_expiry_warning_appears_on_the_last_day_of_a_session(client, worker, clock, settings):
    settings.MULIN_SESSIONS = {Login.Kind.STAFF: (timedelta(days=14), None)}  # the total limit, and no idle limit
    sign_in(client, worker)
    clock(days=12, hours=23)

    assert "届时需重新登录" not in client.get("/in/").text

    clock(hours=2)
    expiry_day = timezone.localdate(timezone.now() + timedelta(hours=23)).day
    announced_expiry = re.findall("登录将于 (.*) 过期", client.get("/in/").text)[0]
    assert f"{expiry_day}日" in announced_expiry
