"""Fixtures for the care tests: one resident and the resident's helper."""

from __future__ import annotations

import pytest

from mulin.apps.care.models import Pair
from tests.apps.care.town import enlist_as_helper, pair_everybody, record_need
from tests.browsers import signed_in
from tests.world import World, build_world


@pytest.fixture
def world() -> World:
    return build_world()


@pytest.fixture
def pair(world: World) -> Pair:
    """李志强 helps 王桂芳. Two workers hold a role in their community."""
    for name in ("gh-colleague", "gh-worker"):
        signed_in(name, "worker", world.gh)
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    return pair_everybody(world)[0]
