"""The voice bench on a handful of voices: its data passes the integrity checks, and every figure is measured."""

from __future__ import annotations

import pytest

from mulin.apps.voice.models import Matter, Voice
from mulin.bench import Options, contract, voice
from mulin.core.records import checks


@pytest.mark.soak
@pytest.mark.once
@pytest.mark.usefixtures("requests_inside")
def test_a_crowd_is_whole_and_everything_is_measured() -> None:
    figures = list(voice.bench_voices_at_growing_sizes((150, 400), Options(quick=True)))

    assert Voice.objects.count() > 400
    assert Matter.objects.count() > 30
    assert list(checks.run_integrity_checks()) == []

    names = {figure.name for figure in figures if figure.value is not None}
    bases = {name.partition("@")[0] for name in names}
    required_bases = {name.partition("@")[0] for name in contract.REQUIRED_FIGURES["voice"]}
    assert bases >= required_bases
    for base in ("search.recall", "search.precision"):
        assert {figure.value for figure in figures if figure.name.startswith(base)} == {1.0}
