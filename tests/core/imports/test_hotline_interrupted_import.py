"""An interrupted or concurrent import of a hotline list still stores each message exactly once."""

from __future__ import annotations

import sys
import threading
import time
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import OperationalError, connections
from django.utils import timezone

from mulin.apps.voice.imports.voices import VoicesImport
from mulin.apps.voice.models import Voice
from mulin.core.gate import SYSTEM
from mulin.core.imports import registry
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.models import Import
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.jobs.running import run_next_job
from mulin.core.places.models import Place
from mulin.core.records import checks
from mulin.core.spreadsheet import file_formats  # noqa: F401 - loaded once, not by every child
from mulin.operations.import_commands import message_import
from tests.browsers import signed_in
from tests.child_processes import start_nursery
from tests.world import NOON, build_world

pytestmark = pytest.mark.both_databases

BATCH_SIZE = 10
TOTAL_ROWS = 70


def build_hotline_csv(first: int, last: int) -> str:
    """Only every third message has a ticket number, and only every second a caller."""
    rows = []
    for number in range(first, last):
        ticket = "" if number % 3 else str(20251103000 + number)
        caller = "" if number % 2 else f"来电人{number}"
        rows.append(f"{ticket},{caller},2025/11/3 9:{number % 60:02},第 {number} 盏灯不亮")
    return "\n".join(["工单编号,来电人,受理时间,诉求内容", *rows, ""])


def list_stored_words() -> list[str]:
    return sorted(Voice.objects.values_list("words__text", flat=True))


def list_expected_words(last: int) -> list[str]:
    return sorted(f"第 {number} 盏灯不亮" for number in range(last))


def import_file(path: Path) -> message_import.MessageImportResult:
    place = Place.objects.get(path="BG/GH/")
    return message_import.import_messages_file(path, place=place, by=SYSTEM, now=NOON, chosen={}, dry=False)


def child(word: str) -> None:
    """Import in a child process, and print a line for each batch before it commits.

    A child receives only one string. "command FILE" imports that CSV file as the command does. "job HOURS MEDIA_ROOT"
    runs the queued import job with the clock that many hours ahead, so that a killed run's lease on it has expired.
    """
    from django.conf import settings

    original_write = VoicesImport.write

    def write_and_report(self: VoicesImport, journal: ImportJournal) -> None:
        original_write(self, journal)
        sys.stdout.write("in step\n")
        sys.stdout.flush()
        time.sleep(0.02)

    VoicesImport.write = write_and_report  # type: ignore[method-assign]
    message_import.BATCH = BATCH_SIZE
    registry.register(replace(IMPORT_TYPES["voices"], batch=BATCH_SIZE))

    mode, _, arguments = word.partition(" ")
    if mode == "command":
        import_file(Path(arguments))
    else:
        hours_ahead, _, media_root = arguments.partition(" ")
        settings.MEDIA_ROOT = media_root
        clock_offset = timedelta(hours=int(hours_ahead))
        run_next_job(lambda: timezone.now() + clock_offset)


@pytest.mark.django_db(transaction=True)
@pytest.mark.full
def test_killed_import_loses_and_duplicates_nothing(tmp_path: Path, settings: Any) -> None:
    worker = signed_in("gh-worker", "worker", build_world().gh)
    # The command imports the first half; the uploaded file holds the second half and overlaps it by one batch.
    path = tmp_path / "热线.csv"
    path.write_text(build_hotline_csv(0, TOTAL_ROWS // 2), encoding="utf-8")
    file = SimpleUploadedFile("热线.csv", build_hotline_csv(TOTAL_ROWS // 2 - BATCH_SIZE, TOTAL_ROWS).encode())
    staged_url = worker.post("/desk/import/voices/", {"file": file})["Location"]
    column_indexes = {"id": "0", "user": "1", "time": "2", "words": "3"}

    # "whose" is the community of the rows, and "key" the form's one-time token.
    response = worker.post(staged_url, {**column_indexes, "whose": "GH", "key": "1"})
    assert "/jobs/" in response["Location"]

    # The nursery is a process that forks a run of `child` on demand. `killed_after` kills that run with SIGKILL once it
    # has printed so many lines, and so has written that many batches.
    with start_nursery("core.imports.test_hotline_interrupted_import", "child", tmp_path) as nursery:
        # The command is killed twice, then runs to its end.
        for batch_count in (1, 3):
            printed_lines = nursery.killed_after(f"command {path}", lines=batch_count)
            assert printed_lines
        assert 0 < Voice.objects.count() < TOTAL_ROWS // 2
        list(nursery.child(f"command {path}"))
        assert list_stored_words() == list_expected_words(TOTAL_ROWS // 2)

        # The job is killed three times, each run an hour after the last, then runs to its end.
        for hours_ahead, batch_count in ((1, 1), (2, 2), (3, 3)):
            printed_lines = nursery.killed_after(f"job {hours_ahead} {settings.MEDIA_ROOT}", lines=batch_count)
            assert printed_lines
        list(nursery.child(f"job 4 {settings.MEDIA_ROOT}"))

    assert list_stored_words() == list_expected_words(TOTAL_ROWS)
    assert sum(Import.objects.values_list("new", flat=True)) == TOTAL_ROWS, "and every one can be undone"
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.django_db(transaction=True)
def test_concurrent_imports_of_overlapping_lists_store_each_message_once(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(message_import, "BATCH", BATCH_SIZE)
    build_world()
    barrier = threading.Barrier(2)

    def import_until_done(path: Path) -> None:
        barrier.wait()
        while True:
            with suppress(OperationalError):  # the database stayed busy for twenty seconds: try again
                import_file(path)
                break
        connections.close_all()

    threads = []
    for first, last in ((0, 50), (20, TOTAL_ROWS)):
        path = tmp_path / f"{first}.csv"
        path.write_text(build_hotline_csv(first, last), encoding="utf-8")
        threads.append(threading.Thread(target=import_until_done, args=(path,)))

    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert list_stored_words() == list_expected_words(TOTAL_ROWS)
