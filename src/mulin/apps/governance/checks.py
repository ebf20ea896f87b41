"""Checks for `mulin verify`: each demand, mandate and appraisal matches its latest entry."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from mulin.apps.governance.models import Demand, Mandate, Review
from mulin.core.records import checks
from mulin.core.records.models import Thread
from mulin.core.records.writing import load_thread_entries

MODELS_BY_THREAD_KIND: dict[str, type[Demand | Mandate | Review]] = {
    "demand": Demand,
    "mandate": Mandate,
    "rating": Review,
}


def _omit_day(payload: dict[str, Any]) -> dict[str, Any]:
    """Return an entry's facts about its record, without the day of the step."""
    return {name: value for name, value in payload.items() if name != "on"}


def _verify_governance_records() -> Iterator[int | checks.Finding]:
    for thread in Thread.objects.filter(kind__in=MODELS_BY_THREAD_KIND):
        record = MODELS_BY_THREAD_KIND[thread.kind].objects.filter(thread=thread).first()
        entries = load_thread_entries(thread)
        if record is None or not entries or record.facts() != _omit_day(entries[-1].payload):
            yield checks.Finding(thread.number, f"{thread.title}与台账不一致")
        yield 1  # one more record checked


def register_checks() -> None:
    checks.register(
        checks.Check(
            "居民自治", Thread.objects.filter(kind__in=MODELS_BY_THREAD_KIND).count, _verify_governance_records
        )
    )
