"""The check of matters that `mulin verify` and every restore run."""

from __future__ import annotations

import pytest

from mulin.apps.voice.models import Matter
from mulin.core.records import checks
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.world import World

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]


def open_matters(world: World, count: int) -> list[str]:
    numbers = [record_sample_voice(world).voice.thread.number for _ in range(count)]
    return [open_sample_matter(world, number).thread.number for number in numbers]


def test_a_changed_matter_is_found_in_every_batch(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("mulin.apps.voice.checks._MATTERS_PER_BATCH", 2)
    first, _second, third, _fourth, fifth = open_matters(world, 5)
    Matter.objects.filter(thread__number__in=[first, third, fifth]).update(holder=world.water)

    findings = [finding for finding in checks.run_integrity_checks() if "事项与台账不一致" in finding.what]

    assert {finding.where for finding in findings} == {first, third, fifth}
