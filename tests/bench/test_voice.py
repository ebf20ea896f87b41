"""The voice bench on a handful of voices: its data passes the integrity checks, and every figure is measured."""

from __future__ import annotations

from typing import Any

import pytest

from mulin.apps.voice.models import Matter, Voice
from mulin.bench import Options, contract, voice
from mulin.core.records import checks
from mulin.demo.clock import END


def strip_size(figure_name: str) -> str:
    """Return a figure's name without the "@" and the size at which it was measured."""
    base, _, _size = figure_name.partition("@")
    return base


@pytest.mark.soak
@pytest.mark.usefixtures("requests_inside")  # keeps the test's database connection open across the bench's requests
def test_a_crowd_is_whole_and_everything_is_measured(time_machine: Any) -> None:
    time_machine.move_to(END.timestamp())
    figures = list(voice.bench_voices_at_growing_sizes((150, 400), Options(quick=True)))

    assert Voice.objects.count() > 400
    assert Matter.objects.count() > 30  # a loose lower bound: every fourth generated voice opens a matter
    assert list(checks.run_integrity_checks()) == []

    measured_bases = {strip_size(figure.name) for figure in figures if figure.value is not None}
    required_bases = {strip_size(name) for name in contract.REQUIRED_FIGURES["voice"]}
    assert measured_bases >= required_bases
    for base in ("search.recall", "search.precision"):
        assert {figure.value for figure in figures if figure.name.startswith(base)} == {1.0}
