"""One neighbour with saved hours."""

from __future__ import annotations

import pytest

from mulin.apps.timebank.actions import (
    claims,
)
from mulin.apps.timebank.models import Holder
from tests.apps.timebank.test_earning import create_confirmed_help
from tests.world import World, build_world, later


@pytest.fixture
def world() -> World:
    return build_world()


@pytest.fixture
def card(world: World) -> Holder:
    """李志强 holds two hours."""
    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
    return Holder.objects.get(person=world.li)
