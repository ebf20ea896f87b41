"""Every short history of one matter keeps the six rules of `rules.py`. With -s, each search prints its size."""

from __future__ import annotations

import time

import pytest

from tests.apps.voice.histories.scene import Scene
from tests.apps.voice.histories.search import search_histories
from tests.apps.voice.histories.starts import STARTS

pytestmark = pytest.mark.full


def require_no_violation(scene: Scene, name: str, *, more_events: int) -> None:
    start = STARTS[name]
    began = time.process_time()
    findings = search_histories(scene, start.history, start.events, depth=start.depth + more_events)
    seconds = time.process_time() - began
    print(f"{name}: {len(findings.states)} states, {len(findings.tried)} transitions, {seconds:.0f} s")  # noqa: T201

    if findings.histories:
        pytest.fail(findings.describe(), pytrace=False)
    assert {start.history + rest for rest in start.examples} <= findings.tried


@pytest.mark.parametrize("name", STARTS)
def test_no_history_of_three_events_breaks_a_rule(scene: Scene, name: str) -> None:
    require_no_violation(scene, name, more_events=0)


@pytest.mark.soak
@pytest.mark.once  # up to an hour, and no rule depends on the database
@pytest.mark.parametrize("name", STARTS)
def test_no_history_of_four_events_breaks_a_rule(scene: Scene, name: str) -> None:
    require_no_violation(scene, name, more_events=1)
