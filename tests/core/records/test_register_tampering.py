"""Random tampering with the register: the integrity check names whatever is altered, deleted, swapped or cut off."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.db import connection, transaction
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.records import appendonly, checks, days
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import write_to_register
from tests.world import NOON

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]
LINES = 12
COLUMNS = ("verb", "actor", "on_behalf_of", "payload", "hash", "previous", "at", "thread_id")


@pytest.fixture
def register() -> None:
    """A dozen entries in two threads, with the append-only triggers removed."""
    with write_to_register(by=SYSTEM, now=NOON) as writer:
        threads = [
            writer.open_thread(kind="test", place_code="GH", place_path="BG/GH/", state="open", year=2026)
            for _thread in range(2)
        ]
        for index in range(LINES):
            writer.add_entry(threads[index % 2], "said", {"n": index, "text": "话"})
    appendonly.remove_append_only_triggers()


def list_finding_locations() -> set[str]:
    """Return the locations that the register's own checks report, apart from the missing triggers.

    A location is an entry, such as "#7", or "台账" for the end of the register.
    """
    locations = set()
    for check in checks.list_integrity_checks():
        if check.run.__module__ == checks.__name__:
            locations |= {step.where for step in check.run() if isinstance(step, checks.Finding)}
    return locations - set(appendonly.list_missing_triggers())


def alter_first_digit(digest: str) -> str:
    other_digit = "1" if digest.startswith("0") else "0"
    return other_digit + digest[1:]


def build_altered_value(column: str, row: Entry) -> object:
    """A value the column did not have."""
    altered_values = {
        "at": row.at + timedelta(microseconds=1),
        "payload": row.payload.replace("话", "画"),
        "thread_id": Thread.objects.exclude(pk=row.thread.pk).values_list("pk", flat=True).first(),
        "hash": alter_first_digit(row.hash),
        "previous": alter_first_digit(row.previous),
    }
    return altered_values.get(column, f"{getattr(row, column)}x")


def swap_entries(first: int, second: int) -> None:
    unused_seq = 999
    with connection.cursor() as cursor:
        for old, new in ((first, unused_seq), (second, first), (unused_seq, second)):
            cursor.execute("UPDATE records_entry SET seq = %s WHERE seq = %s", [new, old])


def slip_in_forged_entry(thread: Thread) -> None:
    """Append an entry that points to the last one, but has a false hash."""
    last_hash = Entry.objects.get(seq=LINES).hash
    content = {"verb": "said", "actor": "system", "at": NOON, "payload": "{}"}
    Entry.objects.create(seq=LINES + 1, thread=thread, previous=last_hash, hash="0" * 64, **content)


@settings(max_examples=60, deadline=None, derandomize=True, suppress_health_check=list(HealthCheck))
@given(st.data())
def test_one_change_anywhere_is_named(register: None, data: st.DataObject) -> None:
    seq = data.draw(st.integers(1, LINES))
    kind = data.draw(st.sampled_from(["alter", "delete", "swap", "cut off", "slip in"]))
    with transaction.atomic():
        entry = Entry.objects.get(seq=seq)
        if kind == "alter":
            column = data.draw(st.sampled_from(COLUMNS))
            Entry.objects.filter(seq=seq).update(**{column: build_altered_value(column, entry)})
            assert f"#{seq}" in list_finding_locations(), column
        elif kind == "delete":
            Entry.objects.filter(seq=seq).delete()
            assert list_finding_locations() & {f"#{seq}", "台账"}
        elif kind == "swap":
            other_seq = data.draw(st.integers(1, LINES).filter(lambda number: number != seq))
            swap_entries(seq, other_seq)
            assert f"#{min(seq, other_seq)}" in list_finding_locations()
        elif kind == "cut off":
            Entry.objects.filter(seq__gte=seq).delete()
            assert "台账" in list_finding_locations()
        else:
            slip_in_forged_entry(entry.thread)
            assert list_finding_locations() & {f"#{LINES + 1}", "台账"}

        transaction.set_rollback(True)  # Hypothesis runs every example on the same register
    assert list_finding_locations() == set()


@settings(max_examples=25, deadline=None, derandomize=True, suppress_health_check=list(HealthCheck))
@given(st.lists(st.sampled_from([-86400, -3600, -1, 0, 1, 3600, 86400]), min_size=1, max_size=12))
def test_a_clock_that_jumps_a_day_either_way_breaks_nothing(db: None, jumps: list[int]) -> None:
    """The chain is ordered by its numbers, never by its times; the days that can be sealed still are."""
    with transaction.atomic():
        now = NOON
        with write_to_register(by=SYSTEM, now=now) as writer:
            thread = writer.open_thread(kind="test", place_code="GH", place_path="BG/GH/", state="open", year=2026)
            writer.add_entry(thread, "said", {"n": 1})

        for number, jump_seconds in enumerate(jumps, start=2):
            now += timedelta(seconds=jump_seconds)
            with write_to_register(by=SYSTEM, now=now) as writer:
                writer.add_entry(thread, "said", {"n": number})
            days.record_missing_daily_checksums(to_local_date(now), now=now)

        stored_entries = list(Entry.objects.order_by("seq").values_list("seq", "payload"))

        # The entry that was written as the n-th has the number n.
        entry_count = 1 + len(jumps)
        expected_entries = [(seq, f'{{"n":{seq}}}') for seq in range(1, entry_count + 1)]
        assert stored_entries == expected_entries
        assert list_finding_locations() == set()

        transaction.set_rollback(True)
