"""A district installation, and streets for it to read."""

from __future__ import annotations

import pytest

from tests.browsers import signed_in
from tests.district.mock_streets import mock_streets
from tests.world import build_world


@pytest.fixture
def world(db):
    return build_world()


@pytest.fixture
def start(world, settings):
    settings.MULIN_DISTRICT = True
    with mock_streets() as start_street:
        yield start_street


@pytest.fixture
def office(world):
    return signed_in("office-1", "office", world.street)
