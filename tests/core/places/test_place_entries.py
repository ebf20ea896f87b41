"""A place's thread exists only once it has an entry, and one that an earlier release left empty is no fault."""

from __future__ import annotations

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.places.models import Place
from mulin.core.places.place_entries import write_place_register_entries
from mulin.core.records import checks
from mulin.core.records.models import Thread
from mulin.core.records.writing import write_to_register
from tests.world import NOON

pytestmark = pytest.mark.django_db


def test_a_thread_is_opened_by_its_first_entry() -> None:
    Place.objects.create(kind="street", code="BG", path="BG/", name="百果街道")
    threads = Thread.objects.filter(kind="channels")

    with write_place_register_entries("BG/", kind="channels", title="消息渠道", by=SYSTEM, now=NOON):
        pass
    assert not threads.exists()

    for _transaction in range(2):
        with write_place_register_entries("BG/", kind="channels", title="消息渠道", by=SYSTEM, now=NOON) as entries:
            entries.add_entry("said")
    assert threads.get().entries.count() == 2


@pytest.mark.parametrize(("kind", "finding_count"), [("channels", 0), ("meeting", 1)])
def test_only_a_places_thread_may_be_empty(kind: str, finding_count: int) -> None:
    with write_to_register(by=SYSTEM, now=NOON) as writer:
        writer.open_thread(kind=kind, place_code="BG", place_path="BG/", state="open", year=2026)

    [check] = [check for check in checks.list_integrity_checks() if check.run is checks._verify_threads_have_entries]

    assert sum(isinstance(step, checks.Finding) for step in check.run()) == finding_count
