from __future__ import annotations

import pytest

from tests.apps.election.election_setup import Poll
from tests.world import World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture
def hall(world: World) -> Poll:
    """An election by representatives. `list_representatives` lists forty-one and signs them in; nobody stands yet."""
    return Poll(world.committee, by=world.clerk).list_representatives()


@pytest.fixture
def town(world: World) -> Poll:
    """Twelve voters are registered and their list is posted."""
    return Poll(world.committee, "residents", by=world.clerk).register()
