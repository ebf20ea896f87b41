"""The register: chained, append-only, and every change is found."""

from __future__ import annotations

from datetime import date

import pytest
from django.db import DatabaseError, connection, transaction

from mulin import canon
from mulin.core.gate import SYSTEM
from mulin.core.records import appendonly, checks, days, numbering
from mulin.core.records.models import Chain, Entry, Thread
from mulin.core.records.queries import verify_day_checksum_in_register
from mulin.core.records.sealed_texts import erase_sealed_text, store_sealed_text
from mulin.core.records.writing import build_entry_hash_input, write_to_register
from tests.world import NOON, later

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]


def write_entries(count: int = 3) -> Thread:
    with write_to_register(by=SYSTEM, now=NOON) as writer:
        thread = writer.open_thread(kind="test", place_code="GH", place_path="BG/GH/", state="open", year=2026)
        for index in range(count):
            writer.add_entry(thread, "said", {"n": index, "text": "话"})
    return thread


def list_finding_locations() -> list[str]:
    return [finding.where for finding in checks.run_integrity_checks()]


def list_locations_besides_triggers() -> list[str]:
    """Leave out the findings that only say that `unlocked` removed a trigger."""
    return [location for location in list_finding_locations() if location not in appendonly.list_missing_triggers()]


@pytest.fixture
def unlocked() -> None:
    """Remove the append-only triggers, as a tampering administrator would."""
    appendonly.remove_append_only_triggers()


def test_register_numbers_are_sequential_per_community_and_have_a_check_digit() -> None:
    assert numbering.compute_check_digit("GH-2026-000123") == numbering.format_register_number("GH", 2026, 123)[-1]

    first_number = numbering.allocate_register_number("GH", 2026)
    second_number = numbering.allocate_register_number("GH", 2026)
    other_community_number = numbering.allocate_register_number("YX", 2026)

    assert first_number == numbering.format_register_number("GH", 2026, 1)
    assert second_number == numbering.format_register_number("GH", 2026, 2)
    assert other_community_number == numbering.format_register_number("YX", 2026, 1)


@pytest.mark.parametrize("position", range(len("GH-"), len("GH-2026-000123")))
def test_one_wrong_digit_never_passes(position: int) -> None:
    number = numbering.format_register_number("GH", 2026, 123)
    if number[position] == "-":
        return
    for digit in "0123456789":
        mistyped_number = number[:position] + digit + number[position + 1 :]
        if mistyped_number != number:
            with pytest.raises(numbering.BadNumber):
                numbering.parse_register_number(mistyped_number)


def test_a_number_is_read_as_people_write_it() -> None:
    number = numbering.format_register_number("GH", 2026, 123)
    check_digit = number[-1]

    assert numbering.parse_register_number(" gh－２０２６-000123 -" + check_digit) == number


@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE records_entry SET verb = 'x'",
        "DELETE FROM records_entry",
        "INSERT OR REPLACE INTO records_entry SELECT * FROM records_entry",
        "TRUNCATE records_entry",
    ],
)
def test_database_refuses_changes_to_entries(statement: str) -> None:
    # SQLite has no TRUNCATE and PostgreSQL no INSERT OR REPLACE, so each gets a statement that it knows instead.
    if "TRUNCATE" in statement and connection.vendor == "sqlite":
        statement = "DELETE FROM records_entry WHERE 1 = 1"
    if "REPLACE" in statement and connection.vendor == "postgresql":
        statement = "UPDATE records_entry SET hash = hash"

    write_entries()
    # "only grows" is the message of the append-only triggers. The foreign key checks of the new entries are deferred
    # in the test's transaction, so PostgreSQL refuses TRUNCATE for "pending trigger events" before a trigger runs.
    with pytest.raises(DatabaseError, match=r"only grows|pending trigger events"), transaction.atomic():
        connection.cursor().execute(statement)
    assert Entry.objects.count() == 3
    assert list_finding_locations() == []


def test_missing_triggers_are_found() -> None:
    write_entries()
    appendonly.remove_append_only_triggers()

    assert any("records_entry" in location for location in list_finding_locations())

    appendonly.install_append_only_triggers()
    assert list_finding_locations() == []


@pytest.mark.usefixtures("unlocked")
@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE records_entry SET payload = '{\"n\":7}' WHERE seq = 2",
        "DELETE FROM records_entry WHERE seq = 2",
        "DELETE FROM records_entry WHERE seq = 3",
        "UPDATE records_entry SET actor = 'login:somebody' WHERE seq = 1",
        "UPDATE records_entry SET seq = 9 WHERE seq = 3",
    ],
)
def test_every_change_is_found(statement: str) -> None:
    write_entries()
    connection.cursor().execute(statement)
    assert list_locations_besides_triggers()


@pytest.mark.usefixtures("unlocked")
def test_a_chain_rebuilt_with_one_word_changed_is_caught_by_a_printed_head() -> None:
    """An administrator rewrites an entry and every later hash; only the printed daily checksum reveals it."""
    write_entries()
    printed_code = days.record_daily_checksum(date(2026, 3, 2), now=later(hours=13)).code
    head = canon.GENESIS
    for entry in Entry.objects.order_by("seq").select_related("thread"):
        if entry.seq == 2:
            entry.payload = entry.payload.replace("话", "画")

        text = build_entry_hash_input(
            seq=entry.seq,
            number=entry.thread.number,
            verb=entry.verb,
            actor=entry.actor,
            on_behalf_of=entry.on_behalf_of,
            at=entry.at,
            payload=entry.payload,
        )
        entry.previous = head
        entry.hash = canon.compute_chain_hash(head, text)
        head = entry.hash
        Entry.objects.filter(pk=entry.pk).update(payload=entry.payload, previous=entry.previous, hash=entry.hash)

    Chain.objects.update(head=head)

    assert list_locations_besides_triggers() == ["2026-03-02"]

    day = days.find_day_by_checksum(printed_code)
    assert day is not None
    assert not verify_day_checksum_in_register(day).whole


@pytest.mark.usefixtures("unlocked")
def test_a_day_with_altered_heads_is_reported_and_still_found_by_its_printed_code() -> None:
    """A day's `code` is a checksum over its `heads`, the last hash of each chain. Only `heads` is altered here."""
    write_entries()
    printed_code = days.record_daily_checksum(date(2026, 3, 2), now=later(hours=13)).code
    connection.cursor().execute('UPDATE records_day SET heads = \'{"register":{"head":"00","seq":1}}\'')

    assert "2026-03-02" in list_finding_locations()
    assert days.find_day_by_checksum(printed_code) is not None


def test_days_are_sealed_in_order_and_only_once() -> None:
    write_entries()
    with write_to_register(by=SYSTEM, now=later(days=2)) as writer:
        writer.add_entry(Thread.objects.get(), "said", {})
    sealed_days = days.record_missing_daily_checksums(date(2026, 3, 5), now=later(days=3))
    days_sealed_again = days.record_missing_daily_checksums(date(2026, 3, 5), now=later(days=3))

    assert [day.date.day for day in sealed_days] == [2, 3, 4]
    assert days_sealed_again == []
    assert len({day.code for day in sealed_days}) == 3
    assert list_finding_locations() == []


def test_erasing_a_sealed_text_without_a_redaction_entry_is_found() -> None:
    with write_to_register(by=SYSTEM, now=NOON) as writer:
        thread = writer.open_thread(kind="test", place_code="GH", place_path="BG/GH/", state="open", year=2026)
        sealed_text, reference = store_sealed_text("很私人的话")
        writer.add_entry(thread, "said", {"words": reference})
    assert list_finding_locations() == []

    erase_sealed_text(sealed_text, now=NOON)
    assert list_finding_locations() == [thread.number]

    with write_to_register(by=SYSTEM, now=NOON) as writer:
        writer.add_entry(thread, "redacted", {"sealed": [str(sealed_text.uuid)]})
    assert list_finding_locations() == []


def test_a_changed_private_word_is_found() -> None:
    with write_to_register(by=SYSTEM, now=NOON) as writer:
        thread = writer.open_thread(kind="test", place_code="GH", place_path="BG/GH/", state="open", year=2026)
        sealed_text, reference = store_sealed_text("原来的话")
        writer.add_entry(thread, "said", {"words": reference})
    sealed_text.text = "改过的话"
    sealed_text.save()

    assert list_finding_locations() == [thread.number]


def test_failed_write_leaves_no_thread_entry_or_number() -> None:
    with pytest.raises(ZeroDivisionError), write_to_register(by=SYSTEM, now=NOON) as writer:  # noqa: PT012 - the block is the subject
        thread = writer.open_thread(kind="test", place_code="GH", place_path="BG/GH/", state="open", year=2026)
        writer.add_entry(thread, "said", {"n": 1 // 0})
    assert Thread.objects.count() == 0
    assert Entry.objects.count() == 0

    next_number = numbering.allocate_register_number("GH", 2026)
    assert next_number.startswith("GH-2026-000001")


def test_an_inner_action_that_fails_leaves_nothing_of_itself() -> None:
    with write_to_register(by=SYSTEM, now=NOON) as writer:
        thread = writer.open_thread(kind="test", place_code="GH", place_path="BG/GH/", state="open", year=2026)
        writer.add_entry(thread, "said", {"n": 1})
        with pytest.raises(RuntimeError), write_to_register(by=SYSTEM, now=NOON) as inner:  # noqa: PT012 - the same
            inner.add_entry(thread, "said", {"n": 2})
            raise RuntimeError
        writer.add_entry(thread, "said", {"n": 3})
    assert list(Entry.objects.order_by("seq").values_list("payload", flat=True)) == ['{"n":1}', '{"n":3}']
    assert list_finding_locations() == []
