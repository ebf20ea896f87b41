"""Every test of the mission begins on a new installation, and ends with a register that verifies."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

import pytest
from time_machine import TimeMachineFixture

from mulin.core.dates import ZONE
from tests.mission.installation import Installation, set_up_installation, set_up_small_installation
from tests.new_street import list_verify_findings
from tests.saved_rows import RowsSaver, SavedRows

NOW = datetime(2026, 12, 1, 9, tzinfo=ZONE)


@pytest.fixture(scope="session")
def site_rows(rows_saver: RowsSaver) -> SavedRows[None]:
    return rows_saver(set_up_installation, NOW)


@pytest.fixture(scope="session")
def small_site_rows(rows_saver: RowsSaver) -> SavedRows[None]:
    return rows_saver(set_up_small_installation, NOW)


@pytest.fixture
def site(db: None, site_rows: SavedRows[None], time_machine: TimeMachineFixture) -> Iterator[Installation]:
    """The installation on Tuesday, 1 December 2026."""
    site_rows.load(time_machine)

    yield Installation()

    assert list_verify_findings() == []


@pytest.fixture
def small_site(db: None, small_site_rows: SavedRows[None], time_machine: TimeMachineFixture) -> Iterator[Installation]:
    """One community with only a secretary and one worker, on the same day."""
    small_site_rows.load(time_machine)

    yield Installation()

    assert list_verify_findings() == []
