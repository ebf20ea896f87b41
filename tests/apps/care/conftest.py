"""Fixtures for the care tests: one resident and the resident's helper."""

from __future__ import annotations

import pytest

from mulin.apps.care.models import Pair
from tests.apps.care.town import helps, needs, paired
from tests.browsers import signed_in
from tests.prebuilt import prebuilt
from tests.world import World, build


@pytest.fixture
def world() -> World:
    return build()


@pytest.fixture
@prebuilt
def pair(world: World) -> Pair:
    """李志强 helps 王桂芳. Two workers hold a role in their community."""
    for name in ("gh-colleague", "gh-worker"):
        signed_in(name, "worker", world.gh)
    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    return paired(world)[0]
