"""The output and exit statuses of the backup commands."""

from __future__ import annotations

import sys

DONE = 0
WRONG = 1
REFUSED = 2


def print_line(text: str) -> None:
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()


def print_error(reason: object, status: int = REFUSED) -> int:
    """Print why a command failed, and return its exit status."""
    sys.stderr.write(f"✗ {reason}\n")
    return status
