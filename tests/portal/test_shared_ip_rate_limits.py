"""A hall's Wi-Fi gives everybody one address: only wrong tries are counted, never correct openings."""

from __future__ import annotations

import pytest
from django.test import Client

from mulin.apps.voice.actions import intake, receipts
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.views.receipts import MAX_TRIES_PER_IP, MAX_TRIES_PER_NUMBER
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.access.views import token_sign_in
from mulin.core.gate import SYSTEM
from tests.world import NOON, World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def record_voice(world: World, key: str) -> Receipt:
    return intake.record_voice(by=world.worker, now=NOON, words="灯不亮", channel="counter", place=world.door, key=key)


def post_slip(slip: Receipt, secret: str = "") -> int:
    fields = {"number": slip.voice.thread.number, "secret": secret or slip.secret}
    return Client().post("/slip/", fields).status_code


def test_correct_slip_is_not_counted_and_wrong_secrets_lock_its_number(world: World) -> None:
    slip = record_voice(world, "a")

    assert [post_slip(slip) for _time in range(3 * MAX_TRIES_PER_NUMBER)] == [302] * 3 * MAX_TRIES_PER_NUMBER
    assert [post_slip(slip, "AAAA-AAAA") for _time in range(MAX_TRIES_PER_NUMBER)] == [422] * MAX_TRIES_PER_NUMBER
    assert post_slip(slip) == 422  # too many wrong ones for this number
    assert post_slip(record_voice(world, "b")) == 302  # another slip from the same address still opens
    assert receipts.is_receipt_secret_valid(slip.voice, slip.secret)


def test_wrong_secrets_for_many_slips_lock_the_address(world: World) -> None:
    slips = [record_voice(world, str(number)) for number in range(MAX_TRIES_PER_IP // MAX_TRIES_PER_NUMBER + 1)]
    assert {post_slip(slip, "AAAA-AAAA") for slip in slips for _time in range(MAX_TRIES_PER_NUMBER)} == {422}
    assert post_slip(record_voice(world, "new")) == 422


def test_correct_card_is_not_counted_and_wrong_pins_lock_it(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(token_sign_in, "TRIES", 3)
    issued = issue_neighbour_card(world.wang, by=SYSTEM, now=NOON, pin="", key="k")
    fields = {"number": issued.card.number, "pin": issued.pin}

    assert {Client().post("/card/", fields).status_code for _time in range(9)} == {302}

    wrong_fields = {**fields, "pin": "000001"}
    assert {Client().post("/card/", wrong_fields).status_code for _time in range(3)} == {422}
    assert Client().post("/card/", fields).status_code == 422
