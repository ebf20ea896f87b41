"""The `mulin import holidays` command: one year's public holidays from a file of the holiday-cn data set."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path
from typing import Any

from mulin.operations.django_setup import prepare

ADDRESS = "https://raw.githubusercontent.com/NateScarlet/holiday-cn/master/YEAR.json"


def add_holidays_parser(commands: Any) -> None:
    one: argparse.ArgumentParser = commands.add_parser("holidays", help="a year's days off (JSON of holiday-cn)")
    one.add_argument("file", help=f"a copy of {ADDRESS}, or - for standard input")
    one.add_argument("--dry-run", action="store_true", help="read only")
    one.set_defaults(run=run_import_holidays_command)


def run_import_holidays_command(args: argparse.Namespace) -> int:
    """Import a year's holidays, keeping days set by staff; return 0, or 2 if the file is unreadable."""
    prepare()
    from django.utils import timezone  # noqa: PLC0415

    from mulin.core.gate import SYSTEM  # noqa: PLC0415
    from mulin.core.records import calendar, holiday_file  # noqa: PLC0415
    from mulin.core.refusals import Refusal  # noqa: PLC0415

    try:
        year, days, source = holiday_file.parse_holiday_file(
            sys.stdin.buffer.read() if args.file == "-" else Path(args.file).read_bytes()
        )
        known = {row.day: row for row in calendar.list_calendar_days(year)}
        different = [one for one in days if one.day not in known or known[one.day].works != one.works]
        local = [one for one in different if one.day in known and known[one.day].set_by != SYSTEM.ref]
        new = [one for one in different if one not in local]
        if new and not args.dry_run:
            calendar.record_calendar_days(year=year, days=new, source=source, by=SYSTEM, now=timezone.now())
    except (OSError, Refusal) as fault:
        sys.stderr.write(f"无法读取：{fault}\n")
        return 2
    worked = sum(one.works for one in days)
    done = "试运行，未保存" if args.dry_run else "已保存"
    sys.stdout.write(
        f"{year} 年：放假 {len(days) - worked} 天，调休上班 {worked} 天，其中新增 {len(new)} 天。{done}。\n"
    )
    sys.stdout.writelines(f"{one.day} 本地另有安排，未修改。\n" for one in local)
    return 0
