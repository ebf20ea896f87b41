"""A restore's last step: recording the lost hours, and skipping the numbers that may have been printed in them.

Nothing in a backup says how many those were, so the skip is generous and grows with the backup's age. A later restore
of the same backup therefore lands beyond an earlier one. A note beside the backups ensures that under any clock.
"""

from __future__ import annotations

import json
import math
from datetime import datetime, timedelta
from pathlib import Path

from django.db.models import Max

from mulin.core.dates import to_local_date, to_local_time
from mulin.core.records.models import Entry, Restore
from mulin.operating_system import replace_path, sync_to_disk
from mulin.operations.backup import opening

NOTE = "mulin-restored.json"
LEAST_SKIP = 10_000
SKIP_PER_ROOT_SECOND = 30  # a root, so that hours differ by hundreds and years still fit into six digits
LONGEST_AGE = timedelta(days=730)
UNKNOWN_AGE = timedelta(days=90)  # assumed if the clock is behind the backup
CLOCK_SLACK = timedelta(days=31)  # a clock that stopped in December hides that January's numbers were begun
MOST_NOTED = 7_000_000  # a note that says more is damaged


def _estimate_age(moment: datetime, now: datetime) -> timedelta:
    return now - moment if moment <= now else UNKNOWN_AGE


def compute_skip(since: datetime, now: datetime) -> int:
    """Return more numbers than one counter can have given out since a moment."""
    seconds = int(min(_estimate_age(since, now), LONGEST_AGE).total_seconds())
    return LEAST_SKIP + SKIP_PER_ROOT_SECOND * math.isqrt(seconds)


def locate_restore_note(source: Path, scratch: Path) -> Path:
    """Return the note's path: in the backup folder, however its set was named, or else beside a lone set or archive."""
    path = (opening.locate_backup_set_folder(source, scratch) if source.is_dir() else source).resolve()
    folder = path.parent.parent if path.parent.name == "sets" else path.parent
    return folder / NOTE


def _read_note(note: Path, now: datetime) -> tuple[int, int]:
    """Return the skip and the last year that get past the previous restore from these backups; noughts without one."""
    try:
        facts = json.loads(note.read_bytes())
        skipped = int(facts["skipped"]) + compute_skip(datetime.fromisoformat(facts["at"]), now)
        last_year = int(facts["last_year"])
    except OSError, ValueError, LookupError, TypeError:
        return 0, 0
    return (skipped, last_year) if skipped <= MOST_NOTED else (0, 0)


def _write_note(note: Path, restore: Restore) -> None:
    facts = {"at": restore.restored_at.isoformat(), "skipped": restore.skipped, "last_year": restore.last_year}
    draft = note.with_suffix(".part")
    try:
        draft.write_text(json.dumps(facts), encoding="utf-8")
        sync_to_disk(draft)
        replace_path(draft, note)
    except OSError:
        return  # a disk that is read-only or full must still restore; the backup's age then keeps restores apart


def record_restore(*, backed_up_at: datetime, now: datetime, note: Path, lost_entries: int = 0) -> Restore:
    """Record a restore in the restored database and in the note; `lost_entries` are known from a newer keys file."""
    earlier = Restore.objects.aggregate(skip=Max("skipped", default=0), year=Max("last_year", default=0))
    noted_skip, noted_year = _read_note(note, now)
    latest_end = backed_up_at + _estimate_age(backed_up_at, now) + CLOCK_SLACK

    restore = Restore.objects.create(
        backed_up_at=backed_up_at,
        restored_at=now,
        seq=Entry.objects.aggregate(last=Max("seq", default=0))["last"],
        skipped=max(earlier["skip"] + compute_skip(backed_up_at, now), noted_skip) + lost_entries,
        last_year=max(earlier["year"], noted_year, to_local_date(latest_end).year),
    )
    _write_note(note, restore)
    return restore


def describe_lost_hours(restore: Restore) -> str:
    """Tell the operator, in both languages, which hours are lost and what follows from that."""
    start = f"{to_local_time(restore.backed_up_at):%Y-%m-%d %H:%M}"
    end = f"{to_local_time(restore.restored_at):%Y-%m-%d %H:%M}"
    if restore.restored_at < restore.backed_up_at:
        lines = [
            f"{start} 之后录入的内容已丢失，如有请补录。本机时间（{end}）早于备份，请核对日期。",
            f"Anything entered after {start} is lost. This computer's clock ({end}) is behind the backup; check it.",
        ]
    else:
        lines = [
            f"{start} 至 {end} 录入的内容已丢失，如有请补录。",
            f"Anything entered between {start} and {end} is lost and must be entered again.",
        ]

    lines += [
        "新编号已跳过一段，不会与已打印的重复。补录方法见“待办”页。",
        "New numbers skip ahead of those already printed. The staff's task page says what to enter again.",
    ]
    return "\n".join(f"  {line}" for line in lines)
