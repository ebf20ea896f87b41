"""Passwords and second factors, without a browser.

`town.worker` is the login "xiaoli", and `town.at_counter` is that worker as the actor of an action. `town.by` is the
steward, who administers the logins. Ten wrong passwords from one address are the limit.
"""

from __future__ import annotations

import time
from datetime import timedelta
from importlib import import_module

import pytest
from django.contrib.auth.hashers import make_password
from django.http import Http404
from django_otp.oath import TOTP

from mulin.core.access import actions, refusals
from mulin.core.access.models import Login, SecondFactor

pytestmark = pytest.mark.django_db
GOOD_PASSWORD = "桂花开了满院香 2026"


@pytest.fixture
def worker(town):
    actions.set_password(town.worker, password=GOOD_PASSWORD, by=town.at_counter)
    return town.worker


def sign_in(password=GOOD_PASSWORD, username="xiaoli", address="203.0.113.9", *, now):
    return actions.sign_in_by_password(username=username, password=password, address=address, now=now)


def test_only_the_right_username_and_password_sign_in(worker, now):
    for spelling in ("xiaoli", " XiaoLi"):
        login = sign_in(username=spelling, now=now)
        assert login == worker

    for username, password in (("xiaoli", "falsch"), ("niemand", GOOD_PASSWORD), ("xiaoli", "")):
        with pytest.raises(refusals.WrongPassword):
            sign_in(password, username, now=now)


def test_the_real_hasher_is_argon2_as_django_ships_it():
    project_settings = import_module("mulin.project.settings")

    assert project_settings.PASSWORD_HASHERS[0] == "django.contrib.auth.hashers.Argon2PasswordHasher"


def test_passwords_are_argon2_and_old_hashes_are_renewed(worker, now):
    assert worker.password.startswith("argon2$argon2id$")

    Login.objects.update(password=make_password(GOOD_PASSWORD, hasher="pbkdf2_sha256"))
    sign_in(now=now)
    assert Login.objects.get(pk=worker.pk).password.startswith("argon2$argon2id$")


def test_eleventh_attempt_is_refused_only_from_the_same_address(worker, now):
    for _ in range(10):
        with pytest.raises(refusals.WrongPassword):
            sign_in("falsch", now=now)

    with pytest.raises(refusals.TooManyTries):
        sign_in(now=now)

    login_from_elsewhere = sign_in(address="203.0.113.10", now=now)
    login_after_waiting = sign_in(now=now + timedelta(minutes=15))

    assert login_from_elsewhere == worker
    assert login_after_waiting == worker


def test_a_full_width_spelling_of_the_name_gets_no_new_tries(worker, now):
    for _ in range(10):
        with pytest.raises(refusals.WrongPassword):
            sign_in("falsch", now=now)

    with pytest.raises(refusals.TooManyTries):
        sign_in(username="ｘiaoli", now=now)


def test_successful_sign_in_resets_the_attempt_count(worker, now):
    # Without the reset, these 3 * 5 = 15 wrong passwords would pass the limit and raise `TooManyTries`.
    for _ in range(3):
        for _ in range(5):
            with pytest.raises(refusals.WrongPassword):
                sign_in("falsch", now=now)
        login = sign_in(now=now)
        assert login == worker


def test_disabled_login_is_refused_as_a_wrong_password(worker, town, now):
    actions.disable_login(worker, by=town.by, now=now)

    with pytest.raises(refusals.WrongPassword):
        sign_in(now=now)


@pytest.mark.parametrize(
    "password", ["kurz", "password123", "1q2w3e4r5t", "一二三四五六七八九", "xiaoli2026", "x" * 513]
)
def test_weak_passwords_are_refused_with_a_reason(town, password):
    with pytest.raises(refusals.WeakPassword) as refused:
        actions.set_password(town.worker, password=password, by=town.at_counter)
    assert len(str(refused.value)) > 5
    assert not Login.objects.get(pk=town.worker.pk).has_usable_password()


@pytest.mark.parametrize(
    "password", ["院子里有三棵银杏树很好看", "correct horse battery staple " * 4, "𠮷野家门口的石狮子会说话"]
)
def test_long_and_chinese_passwords_are_accepted(town, now, password):
    actions.set_password(town.worker, password=password, by=town.at_counter)
    login = sign_in(password, now=now)

    assert login == town.worker


def test_nobody_sets_the_password_of_another(town, now):
    with pytest.raises(Http404):
        actions.set_password(town.worker, password=GOOD_PASSWORD, by=town.by)


def test_residents_have_no_password(town, now):
    issued = actions.issue_neighbour_card(town.wang, by=town.at_counter, now=now)
    login = actions.sign_in_by_card(issued.card, pin=issued.pin, now=now)

    with pytest.raises(refusals.BadLogin):
        actions.set_password(login, password=GOOD_PASSWORD, by=town.viewer(login))
    with pytest.raises(refusals.BadLogin):
        actions.issue_initial_password(login, by=town.by, now=now)


def test_a_first_password_works_for_a_week_and_must_be_changed(town, now):
    initial_password = actions.issue_initial_password(town.worker, by=town.by, now=now, key="p")
    with pytest.raises(refusals.ShownOnce):
        actions.issue_initial_password(town.worker, by=town.by, now=now, key="p")

    login = sign_in(initial_password, now=now + timedelta(days=6))

    assert login.first_until is not None

    with pytest.raises(refusals.FirstPasswordExpired):
        sign_in(initial_password, now=now + timedelta(days=7))

    with pytest.raises(refusals.WeakPassword, match="不能与初始密码相同"):
        actions.set_password(login, password=initial_password, by=town.at_counter)

    actions.set_password(login, password=GOOD_PASSWORD, by=town.at_counter)
    login = sign_in(now=now + timedelta(days=8))
    assert login.first_until is None


def generate_code(phone: SecondFactor, steps: int = 0) -> str:
    """Return the code that the phone shows now, or some steps of 30 seconds from now."""
    totp = TOTP(phone.bin_key)
    totp.time = time.time() + 30 * steps
    return f"{totp.token():06d}"


def pick_wrong_code(phone: SecondFactor) -> str:
    valid_codes = {generate_code(phone, steps) for steps in range(-2, 3)}
    candidates = [f"{number:06d}" for number in range(len(valid_codes) + 1)]
    return next(code for code in candidates if code not in valid_codes)


def test_a_phone_is_set_up_and_its_codes_work_once(town, now):
    phone = actions.start_second_factor_setup(town.worker)

    assert not SecondFactor.objects.get().confirmed

    second_phone = actions.start_second_factor_setup(town.worker)
    assert second_phone.key != phone.key

    phone = SecondFactor.objects.get()
    with pytest.raises(refusals.WrongCode):
        actions.verify_second_factor_code(town.worker, code=pick_wrong_code(phone), now=now)

    valid_code = generate_code(phone)
    code_with_spaces = f" {valid_code[:3]} {valid_code[3:]}"
    verified_phone = actions.verify_second_factor_code(town.worker, code=code_with_spaces, now=now)
    assert verified_phone.confirmed

    further_setup = actions.start_second_factor_setup(town.worker)
    assert further_setup is None

    with pytest.raises(refusals.WrongCode):
        actions.verify_second_factor_code(town.worker, code=valid_code, now=now)


def test_code_attempts_are_limited(town, now):
    actions.start_second_factor_setup(town.worker)
    for _ in range(10):
        with pytest.raises(refusals.WrongCode):
            actions.verify_second_factor_code(town.worker, code="x", now=now)
    with pytest.raises(refusals.TooManyTries):
        actions.verify_second_factor_code(town.worker, code="x", now=now)


def test_without_a_phone_no_code_is_right(town, now):
    with pytest.raises(refusals.WrongCode):
        actions.verify_second_factor_code(town.worker, code="123456", now=now)


def test_stored_key_is_not_the_totp_secret(town):
    """A stolen database is not enough to generate second-factor codes."""
    phone = actions.start_second_factor_setup(town.worker)
    assert phone.bin_key != bytes.fromhex(phone.key)
    assert phone.bin_key.hex() not in phone.key
    assert len(phone.bin_key) == 20


def test_resetting_the_second_factor_deletes_it_and_ends_sessions(town, now):
    phone = actions.start_second_factor_setup(town.worker)
    actions.verify_second_factor_code(town.worker, code=generate_code(phone), now=now)
    epoch_before = town.worker.epoch

    actions.reset_second_factor(town.worker, by=town.by, now=now)

    assert not SecondFactor.objects.exists()
    assert Login.objects.get(pk=town.worker.pk).epoch == epoch_before + 1
