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
from tests.child_processes import nursery
from tests.world import NOON, build

# -
SOME = 10
ALL = 70


def the_list(first: int, last: int) -> str:
    """Only every third message has a ticket number, and only every second a caller."""
    rows = [
        f"{'' if n % 3 else 20251103000 + n},{'' if n % 2 else f'来电人{n}'},2025/11/3 9:{n % 60:02},第 {n} 盏灯不亮"
        for n in range(first, last)
    ]
    return "\n".join(["工单编号,来电人,受理时间,诉求内容", *rows, ""])


def words() -> list[str]:
    return sorted(Voice.objects.values_list("words__text", flat=True))


def every(last: int) -> list[str]:
    return sorted(f"第 {number} 盏灯不亮" for number in range(last))


def bring(path: Path) -> message_import.MessageImportResult:
    place = Place.objects.get(path="BG/GH/")
    return message_import.import_messages_file(path, place=place, by=SYSTEM, now=NOON, chosen={}, dry=False)


def child(word: str) -> None:
    """Import in a child process and report each batch before it commits.

    `word`: "command FILE" or "HOURS MEDIA_ROOT".
    """
    from django.conf import settings  # noqa: PLC0415

    original_write = VoicesImport.write

    def aloud(self: VoicesImport, journal: ImportJournal) -> None:
        original_write(self, journal)
        sys.stdout.write("in step\n")
        sys.stdout.flush()
        time.sleep(0.02)

    VoicesImport.write = aloud  # type: ignore[method-assign]
    message_import.BATCH = SOME
    registry.register(replace(IMPORT_TYPES["voices"], batch=SOME))

    hours, _, path = word.partition(" ")
    if hours == "command":
        bring(Path(path))
    else:
        settings.MEDIA_ROOT = path
        run_next_job(lambda: timezone.now() + timedelta(hours=int(hours)))


@pytest.mark.django_db(transaction=True)
@pytest.mark.full
def test_who_is_killed_in_the_middle_loses_nothing_and_doubles_nothing(tmp_path: Path, settings: Any) -> None:
    worker = signed_in("gh-worker", "worker", build().gh)
    path = tmp_path / "热线.csv"
    path.write_text(the_list(0, ALL // 2), encoding="utf-8")
    file = SimpleUploadedFile("热线.csv", the_list(ALL // 2 - SOME, ALL).encode())
    staged_url = worker.post("/desk/import/voices/", {"file": file})["Location"]
    columns = {"id": "0", "user": "1", "time": "2", "words": "3", "whose": "GH", "key": "1"}

    assert "/jobs/" in worker.post(staged_url, columns)["Location"]

    with nursery("core.imports.test_hotline_interrupted_import", "child", tmp_path) as cradle:
        for steps in (1, 3):
            assert cradle.killed_after(f"command {path}", steps)
        assert 0 < Voice.objects.count() < ALL // 2
        list(cradle.child(f"command {path}"))
        assert words() == every(ALL // 2)

        for hour in (1, 2, 3):
            assert cradle.killed_after(f"{hour} {settings.MEDIA_ROOT}", hour)
        list(cradle.child(f"4 {settings.MEDIA_ROOT}"))

    assert words() == every(ALL)
    assert sum(Import.objects.values_list("new", flat=True)) == ALL, "and every one can be undone"
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.django_db(transaction=True)
def test_two_who_bring_in_overlapping_months_at_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(message_import, "BATCH", SOME)
    build()
    barrier = threading.Barrier(2)

    def clerk(path: Path) -> None:
        barrier.wait()
        while True:
            with suppress(OperationalError):  # the database stayed busy for twenty seconds: try again
                bring(path)
                break
        connections.close_all()

    threads = []
    for first, last in ((0, 50), (20, ALL)):
        path = tmp_path / f"{first}.csv"
        path.write_text(the_list(first, last), encoding="utf-8")
        threads.append(threading.Thread(target=clerk, args=(path,)))

    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert words() == every(ALL)
