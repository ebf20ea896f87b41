"""Every test of the mission begins on a new installation, and ends with a register that verifies."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

import pytest
from django.core.cache import cache
from time_machine import TimeMachineFixture

from mulin.core.dates import ZONE
from tests.mission.installation import Installation, set_up_installation, set_up_small_installation
from tests.new_street import list_verify_findings


@pytest.fixture
def site(db: None, time_machine: TimeMachineFixture) -> Iterator[Installation]:
    """The installation on Tuesday, 1 December 2026."""
    time_machine.move_to(datetime(2026, 12, 1, 9, tzinfo=ZONE), tick=True)
    cache.clear()
    set_up_installation()

    yield Installation()

    assert list_verify_findings() == []


@pytest.fixture
def small_site(db: None, time_machine: TimeMachineFixture) -> Iterator[Installation]:
    """One community with only a secretary and one worker, on the same day."""
    time_machine.move_to(datetime(2026, 12, 1, 9, tzinfo=ZONE), tick=True)
    cache.clear()
    set_up_small_installation()

    yield Installation()

    assert list_verify_findings() == []
