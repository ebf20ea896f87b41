"""The village of these tests."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from django.test import Client

from mulin.core.records import checks
from tests.apps.collective.cooperative import Cooperative
from tests.apps.collective.village import Village
from tests.browsers import signed_in
from tests.world import World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture
def village(world: World) -> Village:
    return Village()


@pytest.fixture
def coop(world: World) -> Cooperative:
    return Cooperative(world.gh)


@pytest.fixture
def keeper(village: Village) -> Client:
    return signed_in("gh-colleague", "secretary", village.place)


@pytest.fixture
def _verified(village: Village) -> Iterator[None]:
    yield
    own_checks = (check for check in checks.list_integrity_checks() if check.name in {"集体资产", "收支", "台账链"})
    outcomes = [outcome for check in own_checks for outcome in check.run()]
    assert [outcome for outcome in outcomes if isinstance(outcome, checks.Finding)] == []
