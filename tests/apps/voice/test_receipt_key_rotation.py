"""A slip on paper stays good when the server's key is changed and the former one is named."""

from __future__ import annotations

from typing import Any

import pytest

from mulin.apps.voice.actions import intake, receipts
from tests.world import NOON, World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def test_a_slip_of_the_former_key_still_opens_its_voice(world: World, settings: Any) -> None:
    fields = {"by": world.worker, "now": NOON, "words": "灯不亮", "channel": "counter", "place": world.door}
    old_slip = intake.record_voice(**fields)
    former_key = settings.SECRET_KEY
    settings.SECRET_KEY = "quite another key " * 4

    assert not receipts.is_receipt_secret_valid(old_slip.voice, old_slip.secret)

    settings.SECRET_KEY_FALLBACKS = ["one in between", former_key]
    assert receipts.is_receipt_secret_valid(old_slip.voice, old_slip.secret)
    other_secret = receipts.derive_receipt_secret("GH-2026-000001-1", "else")
    assert not receipts.is_receipt_secret_valid(old_slip.voice, other_secret)

    new_slip = intake.record_voice(**fields)
    settings.SECRET_KEY_FALLBACKS = []
    assert receipts.is_receipt_secret_valid(new_slip.voice, new_slip.secret)
