"""Lives of a simulated community: fixed seeds for `make soak`, and new ones for `make simulate`.

CI lives none, because each changed page changes the walker's way.
"""

from __future__ import annotations

import os
import secrets
import time
from collections.abc import Iterator

import pytest
from django.db import connection

from tests.demo.fixed_demo import load_fixed_demo
from tests.project.test_url_access_by_role import ALL, get_page_access
from tests.simulation.faults import Fault
from tests.simulation.life import Simulation
from tests.simulation.shortening import describe_fault

POST_ROUTES = {route for route, pattern in ALL if "POST" in get_page_access(pattern).methods}


@pytest.mark.soak
@pytest.mark.parametrize("seed", [2, 3])  # a street, and a lone community
def test_a_life_keeps_every_promise(simulation: Simulation, seed: int) -> None:
    life = simulation.live(seed, 400)

    first_fault = next(iter(life.faults), None)
    assert first_fault is None, "\n".join([describe_fault(simulation, life, first_fault), *map(str, life.faults)])
    assert len(life.stored_routes) > 60


def _list_new_seeds(minutes: float) -> Iterator[int]:
    """Yield seeds until the time is over; `time.monotonic` does not travel with the simulated clock."""
    ends_at = time.monotonic() + 60 * minutes
    seed = secrets.randbelow(10**6)
    while time.monotonic() < ends_at:
        yield seed
        seed += 1


@pytest.mark.simulate
def test_new_seeds_keep_every_promise(simulation: Simulation, capsys: pytest.CaptureFixture[str]) -> None:
    def say(text: str) -> None:
        with capsys.disabled():
            print(text, flush=True)  # noqa: T201 - the command's output

    if os.environ.get("FROM") == "demo":
        assert connection.vendor == "sqlite", "FROM=demo cannot be combined with ON=postgres"
        simulation.start_from_demo(load_fixed_demo())

    chosen_seeds = [int(seed) for seed in os.environ.get("SEED", "").split()]
    length = int(os.environ.get("STEPS") or 1500)
    faults: set[Fault] = set()
    reached_routes: set[str] = set()

    for seed in chosen_seeds or _list_new_seeds(float(os.environ["MULIN_SIMULATE"])):
        life = simulation.live(seed, length)
        reached_routes.update(life.stored_routes)
        say(f"seed {seed}: {life.request_count} requests, {len(life.stored_routes)} routes, {len(life.faults)} faults")

        for fault in [fault for fault in life.faults if fault not in faults]:
            faults.add(fault)
            say(describe_fault(simulation, life, fault))

    say("Stored nothing: " + " ".join(sorted(POST_ROUTES - reached_routes)))
    share = len(reached_routes) / len(POST_ROUTES)
    say(f"{len(reached_routes)} of the {len(POST_ROUTES)} routes that take a form stored something: {share:.0%}")
    assert not faults
