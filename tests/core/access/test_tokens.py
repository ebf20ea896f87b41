"""Generated tokens, PINs and card numbers, and the MACs stored in their place."""

from __future__ import annotations

import re

from hypothesis import given
from hypothesis import strategies as st

from mulin.core.access import tokens


def test_tokens_are_long_and_differ():
    drawn_tokens = {tokens.generate_token() for _ in range(200)}
    assert len(drawn_tokens) == 200
    assert all(len(token) == 22 for token in drawn_tokens)


def test_numbers_and_first_passwords_have_no_look_alikes():
    for _ in range(50):
        assert re.fullmatch(r"[0-9A-HJKMNP-TV-Z]{8}", tokens.generate_card_number())
        assert re.fullmatch(r"([0-9A-HJKMNP-TV-Z]{4}-){3}[0-9A-HJKMNP-TV-Z]{4}", tokens.generate_initial_password())


def test_the_mac_depends_on_the_purpose_and_on_the_secret_key(settings):
    old_mac = tokens.compute_mac("card", "x")

    assert old_mac != tokens.compute_mac("link", "x")

    old_secret_key = settings.SECRET_KEY
    settings.SECRET_KEY = "another" * 10
    assert old_mac not in tokens.compute_macs_for_all_keys("card", "x")

    settings.SECRET_KEY_FALLBACKS = [old_secret_key]
    _current_key_mac, fallback_key_mac = tokens.compute_macs_for_all_keys("card", "x")
    assert fallback_key_mac == old_mac
    assert tokens.compute_mac("card", "x") != old_mac


def test_generated_pins_are_never_guessable():
    for _ in range(300):
        pin = tokens.generate_pin()
        assert tokens.is_well_formed_pin(pin)
        assert not tokens.is_guessable_pin(pin)


@given(st.integers(0, 9), st.sampled_from([0, 1, 9]))  # a step of 9 counts down
def test_every_run_of_digits_is_guessable(first, step):
    pin = "".join(str((first + step * position) % 10) for position in range(6))
    assert tokens.is_guessable_pin(pin)


@given(st.dates())
def test_every_birthday_is_guessable(day):
    assert tokens.is_guessable_pin(day.strftime("%y%m%d"))


def test_typed_pins_are_normalized_and_checked():
    assert tokens.normalize_pin(" ４72 905 ") == "472905"
    assert not tokens.is_well_formed_pin("47290")
    assert not tokens.is_well_formed_pin("٤٧٢٩٠٥")
