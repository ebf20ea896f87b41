"""One simulation for all its tests, because setting up an installation costs as much as a hundred steps."""

from __future__ import annotations

from typing import Any

import pytest
from time_machine import TimeMachineFixture

from tests.fast_hasher import use_quick_hasher
from tests.simulation.life import Simulation
from tests.snapshot import Snapshot


@pytest.fixture(scope="session")
def _session_simulation(django_db_setup: Snapshot, tmp_path_factory: pytest.TempPathFactory) -> Simulation:
    return Simulation(django_db_setup, tmp_path_factory.mktemp("simulation"))


@pytest.fixture
def simulation(
    _session_simulation: Simulation, transactional_db: None, time_machine: TimeMachineFixture, settings: Any
) -> Simulation:
    use_quick_hasher(settings)
    _session_simulation.clock = time_machine
    return _session_simulation
