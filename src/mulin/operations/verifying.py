"""The `mulin verify` command, which recomputes the whole register and prints its findings."""

from __future__ import annotations

import sys

from django.utils import timezone

from mulin.core.indicators import compute
from mulin.core.records import checks, days, file_checks
from mulin.core.records.queries import verify_day_checksum_in_register

PROGRESS_BAR_WIDTH = 30


def print_progress_bar(name: str, done: int, size: int) -> None:
    """Print a progress bar to stderr if it is a terminal."""
    if not sys.stderr.isatty():
        return

    filled = min(PROGRESS_BAR_WIDTH, PROGRESS_BAR_WIDTH * done // size) if size else PROGRESS_BAR_WIDTH
    bar = ("█" * filled).ljust(PROGRESS_BAR_WIDTH)
    sys.stderr.write(f"\r{name:10} [{bar}] {done}/{size} ")
    sys.stderr.flush()


def run_register_verification(code: str = "") -> int:
    """Run all register checks, and compare a printed daily code if given; return 0 if clean, else 1."""
    problem_count = 0
    for finding in checks.run_integrity_checks(print_progress_bar):
        problem_count += 1
        print(f"\n✗ {finding.where}:{finding.what}")  # noqa: T201

    if sys.stderr.isatty():
        sys.stderr.write("\n")

    for check in checks.list_integrity_checks():
        print(f"  {check.name}:{check.size()}")  # noqa: T201

    notes = (
        *compute.list_indicators_changed_by_recount(timezone.now()),
        *checks.list_check_notes(),
        *file_checks.verify_attachment_files(),
    )
    for note in notes:
        print(f"· {note.where}:{note.what}")  # noqa: T201

    if code:
        day = days.find_day_by_checksum(code)
        if day is None:
            problem_count += 1
            print(f"✗ 未查到校验码 {code}")  # noqa: T201
        elif not verify_day_checksum_in_register(day).whole:
            problem_count += 1
            print(f"✗ {day.date} 的校验码与当前台账不一致")  # noqa: T201
        else:
            print(f"✓ {day.date} 的校验码 {day.code} 核验通过")  # noqa: T201

    summary = (
        f"✗ {problem_count} 处异常 · {problem_count} findings" if problem_count else "✓ 未发现问题 · no problems found"
    )
    print(summary)  # noqa: T201
    return 1 if problem_count else 0
