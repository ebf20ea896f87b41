"""Benchmark of an office computer's backups to its USB disk: the cost of an hourly one, and the room for a month."""

from __future__ import annotations

import random
import statistics
import tempfile
import time
from datetime import datetime, timedelta
from pathlib import Path
from typing import TYPE_CHECKING
from uuid import UUID

from mulin.bench import Figure
from mulin.bench.pages import town

if TYPE_CHECKING:
    from mulin.operations.backup.status import BackupSettings

FULL_PHOTOS = 5000
PHOTO_BYTES = 250_000
PHOTOS_OF_REPORT = 2


def bench_backup_disk(photos: int, days: int, hours: int) -> list[Figure]:
    """Back up a copy of the small town once a day, and hourly on the last; this needs a process of its own."""
    town.set_up_django_for_benchmark_town(town.QUICK)
    town.build_benchmark_town(town.QUICK)
    town.switch_to_database_copy(town.QUICK)
    from django.conf import settings

    from mulin.operations.backup.backup_folder import BackupRetention
    from mulin.operations.backup.status import BackupSettings

    with tempfile.TemporaryDirectory(prefix="mulin-bench-") as folder:
        settings.HOME = Path(folder)
        settings.MEDIA_ROOT = Path(folder, "files")
        disk = Path(folder, "disk")
        disk.mkdir()
        plan = BackupSettings(
            on=True,
            root=Path(folder, "backups"),
            rule=BackupRetention(),
            recipient="",
            sets_copy=disk,
            keys_copy=disk,
            is_copy_removable=True,
            is_key_kept=True,
        )
        return [*_time_backups(plan, photos, days, hours), *_measure_room(disk, Path(folder, "files"), days)]


def _time_backups(plan: BackupSettings, photos: int, days: int, hours: int) -> list[Figure]:
    from django.utils import timezone

    from mulin.operations.backup import hourly

    generator = random.Random(town.SEED)
    _store_photos(generator, photos)
    first_morning = timezone.localtime().replace(hour=9) + timedelta(days=1)
    moments = [first_morning + timedelta(days=day) for day in range(days)]
    moments += [moments[-1] + timedelta(hours=hour + 1) for hour in range(hours)]

    durations = []
    for now in moments:
        _record_report(now)
        _store_photos(generator, PHOTOS_OF_REPORT)
        started = time.perf_counter()
        hourly.back_up_changes(plan, now)
        durations.append(time.perf_counter() - started)

    first_s = durations[0]
    hourly_s = statistics.median(durations[-hours:])
    first_note = f"{town.QUICK.residents} residents and {photos} photos, with the encrypted copy to a second folder"
    return [
        Figure("disk.first.s", round(first_s, 2), "s", note=first_note),
        Figure("disk.hourly.s", round(hourly_s, 2), "s", hours, note=f"after one report, on day {days}"),
        Figure(
            "disk.hourly.share",
            round(hourly_s / first_s, 3),
            target=0.1 if photos >= FULL_PHOTOS else None,
            note="of the first",
        ),
    ]


def _store_photos(generator: random.Random, count: int) -> None:
    """Store random bytes, which like a JPEG neither compress nor repeat."""
    from mulin.core.records.attachments import write_attachment_file

    for _ in range(count):
        write_attachment_file(UUID(bytes=generator.randbytes(16)), generator.randbytes(PHOTO_BYTES), ".jpg")


def _record_report(now: datetime) -> None:
    from mulin.apps.voice.actions import intake
    from mulin.core.gate import SYSTEM
    from mulin.core.places.models import Kind, Place

    community = Place.objects.filter(kind=Kind.COMMUNITY).earliest("pk")
    speaker = intake.Speaker(name="周敏")
    intake.record_voice(by=SYSTEM, now=now, words="楼下的路灯坏了", channel="counter", place=community, speaker=speaker)


def _measure_megabytes(folder: Path) -> float:
    return sum(path.stat().st_size for path in folder.rglob("*") if path.is_file()) / 1e6


def _measure_room(disk: Path, files: Path, days: int) -> list[Figure]:
    from mulin.operations.backup.backup_folder import BackupFolder

    sets = BackupFolder(disk).list_complete_sets()
    sets_mb = sum(map(_measure_megabytes, sets))
    files_mb = _measure_megabytes(files)
    note = f"after {days} days; the target is 1.5 × {files_mb:.0f} MB of photos + {sets_mb:.0f} MB in {len(sets)} sets"
    return [Figure("disk.mb", round(_measure_megabytes(disk)), "MB", target=round(1.5 * files_mb + sets_mb), note=note)]
