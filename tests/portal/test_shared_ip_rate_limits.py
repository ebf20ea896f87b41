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
    slip = record_voice(world, key="a")

    correct_statuses = {post_slip(slip) for _time in range(3 * MAX_TRIES_PER_NUMBER)}
    assert correct_statuses == {302}

    wrong_statuses = {post_slip(slip, "AAAA-AAAA") for _time in range(MAX_TRIES_PER_NUMBER)}
    assert wrong_statuses == {422}

    locked_slip_status = post_slip(slip)
    assert locked_slip_status == 422

    # Another slip from the same address still opens.
    other_slip_status = post_slip(record_voice(world, key="b"))
    assert other_slip_status == 302
    assert receipts.is_receipt_secret_valid(slip.voice, slip.secret)


def test_wrong_secrets_for_many_slips_lock_the_address(world: World) -> None:
    slips_to_pass_limit = MAX_TRIES_PER_IP // MAX_TRIES_PER_NUMBER + 1
    slips = [record_voice(world, key=str(number)) for number in range(slips_to_pass_limit)]
    for slip in slips:
        wrong_statuses = {post_slip(slip, "AAAA-AAAA") for _time in range(MAX_TRIES_PER_NUMBER)}
        assert wrong_statuses == {422}

    new_slip_status = post_slip(record_voice(world, key="new"))

    assert new_slip_status == 422


def test_correct_card_is_not_counted_and_wrong_pins_lock_it(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(token_sign_in, "TRIES", 3)
    issued = issue_neighbour_card(world.wang, by=SYSTEM, now=NOON, pin="", key="k")
    fields = {"number": issued.card.number, "pin": issued.pin}

    correct_statuses = {Client().post("/card/", fields).status_code for _time in range(9)}
    assert correct_statuses == {302}

    wrong_fields = {**fields, "pin": "000001"}
    wrong_statuses = {Client().post("/card/", wrong_fields).status_code for _time in range(3)}
    assert wrong_statuses == {422}

    locked_response = Client().post("/card/", fields)
    assert locked_response.status_code == 422
