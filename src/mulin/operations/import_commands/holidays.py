"""The `mulin import holidays` command: one year's public holidays from a file of the holiday-cn data set."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path
from typing import Any

from mulin.operations.django_setup import prepare

ADDRESS = "https://raw.githubusercontent.com/NateScarlet/holiday-cn/master/YEAR.json"


def add_holidays_parser(commands: Any) -> None:
    parser: argparse.ArgumentParser = commands.add_parser(
        "holidays", help="import a year's public holidays from a holiday-cn JSON file"
    )
    parser.add_argument("file", help=f"a copy of {ADDRESS}, or - for standard input")
    parser.add_argument("--dry-run", action="store_true", help="check the file without importing it")
    parser.set_defaults(run=run_import_holidays_command)


def run_import_holidays_command(args: argparse.Namespace) -> int:
    """Import a year's holidays, keeping days set by staff; return 0, or 2 if the file is unreadable."""
    prepare()
    from django.utils import timezone

    from mulin.core.gate import SYSTEM
    from mulin.core.records import calendar, holiday_file
    from mulin.core.refusals import Refusal

    try:
        content = sys.stdin.buffer.read() if args.file == "-" else Path(args.file).read_bytes()
        year, days, source = holiday_file.parse_holiday_file(content)

        stored_days = {stored_day.day: stored_day for stored_day in calendar.list_calendar_days(year)}
        new_days = []
        days_set_by_staff = []  # staff have set these differently, and their choice stays
        for day in days:
            stored_day = stored_days.get(day.day)
            if stored_day and stored_day.works == day.works:  # `works` is true of a working day
                continue
            if stored_day and stored_day.set_by != SYSTEM.ref:
                days_set_by_staff.append(day)
            else:
                new_days.append(day)

        if new_days and not args.dry_run:
            calendar.record_calendar_days(year=year, days=new_days, source=source, by=SYSTEM, now=timezone.now())
    except (OSError, Refusal) as error:
        sys.stderr.write(f"无法读取：{error}\n")
        return 2

    working_count = sum(day.works for day in days)
    status_text = "试运行，未保存" if args.dry_run else "已保存"
    sys.stdout.write(
        f"{year} 年：放假 {len(days) - working_count} 天，调休上班 {working_count} 天，"
        f"其中新增 {len(new_days)} 天。{status_text}。\n"
    )
    sys.stdout.writelines(f"{day.day} 本地另有安排，未修改。\n" for day in days_set_by_staff)
    return 0
