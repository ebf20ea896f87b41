"""The `mulin check` command: exit status 0 if all is well, 1 for warnings, 2 if unsafe or incomplete."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator
from datetime import datetime
from typing import TYPE_CHECKING, Any

from mulin.operations.django_setup import NotReady, prepare

if TYPE_CHECKING:
    from mulin.operations.checking.finding import Finding

UNSAFE = 2


def add_check_parser(commands: Any) -> None:
    parser: argparse.ArgumentParser = commands.add_parser(
        "check", help="check this installation for problems (exit status: 0 OK, 1 warnings, 2 unsafe)"
    )
    parser.set_defaults(run=run_check_command)


def run_check_command(args: argparse.Namespace) -> int:
    """Print every finding of `mulin check`; return the worst level as the exit status."""
    try:
        prepare()
    except NotReady as error:
        sys.stdout.write(f"✗ [settings] {error}\n")
        return UNSAFE
    from django.utils import timezone

    findings = list(run_deployment_checks(timezone.now()))
    for finding in findings:
        sys.stdout.write(f"{finding}\n")

    worst_level = max((finding.level for finding in findings), default=0)
    if not worst_level:
        sys.stdout.write("✓ 检查通过 · all checks passed\n")
    return worst_level


def run_deployment_checks(now: datetime) -> Iterator[Finding]:
    """Yield the findings of all environment, database and machine checks."""
    from mulin.operations.checking import database, environment, machine

    yield from environment.check_environment()
    yield from database.check_database(now)
    yield from machine.check_server_machine(now)
