"""The `--sheet` and `--all-sheets` options of the import commands."""

from __future__ import annotations

import argparse
import re
import sys
from collections.abc import Callable
from copy import copy
from functools import partial

from mulin.core.spreadsheet import ALL_BYTES, BadTable, WhichSheet, list_importable_sheets
from mulin.operations.django_setup import prepare

CommandHandler = Callable[[argparse.Namespace], int]


def add_sheet_options(parser: argparse.ArgumentParser, run: CommandHandler) -> None:
    """Add the sheet options to a command, and have `run` called once for each chosen sheet."""
    group = parser.add_mutually_exclusive_group()
    group.add_argument(
        "--sheet", default="", metavar="NAME", help="sheet to import; required if several sheets contain a list"
    )
    group.add_argument(
        "--all-sheets",
        action="store_true",
        help="import every sheet that contains a list into the community it is named after",
    )
    parser.set_defaults(run=partial(_import_chosen_sheets, run))


def explain_unreadable_file(bad: Exception) -> str:
    """Explain why a file cannot be read, naming the sheet options if it has several sheets."""
    hint = "读取单个工作表请加 --sheet 名称；读取全部请加 --all-sheets。" if isinstance(bad, WhichSheet) else ""
    return f"无法读取：{bad}{hint}"


def _import_chosen_sheets(run: CommandHandler, args: argparse.Namespace) -> int:
    """Import the chosen sheets one after another; return the worst exit status."""
    has_sheet_option = args.sheet or args.all_sheets
    if not has_sheet_option or not args.file.is_file():
        return run(args)
    prepare()
    from mulin.core.imports.workbooks import find_community_by_worksheet_name

    if not args.sheet:
        return _import_all_sheets(run, args)

    # For one named sheet, `--community` wins over the sheet's name.
    place = None if args.community else find_community_by_worksheet_name(args.sheet)
    community = place.code if place else args.community
    return run(_build_sheet_args(args, args.sheet, community))


def _import_all_sheets(run: CommandHandler, args: argparse.Namespace) -> int:
    """Import each sheet for the community it is named after, else for `--community`; return the worst exit status."""
    from mulin.core.imports.workbooks import find_community_by_worksheet_name  # Django is set up by now

    try:
        names = list_importable_sheets(args.file.read_bytes(), most_bytes=ALL_BYTES)
    except BadTable as error:
        sys.stdout.write(f"{explain_unreadable_file(error)}\n")
        return 2

    statuses = {}
    for name in names:
        place = find_community_by_worksheet_name(name)
        place_note = f"，未填社区的行归入{place.name}" if place else ""
        sys.stdout.write(f"\n工作表“{name}”{place_note}：\n")
        community = place.code if place else args.community
        statuses[name] = run(_build_sheet_args(args, name, community))

    failed_names = "、".join(name for name, status in statuses.items() if status)
    failure_note = f"以下未导入或未全部导入：{failed_names}" if failed_names else ""
    sys.stdout.write(f"\n已读取 {len(names)} 个工作表。{failure_note}\n")
    return max(statuses.values())


def _build_sheet_args(args: argparse.Namespace, name: str, community: str) -> argparse.Namespace:
    """Copy the command's options for one sheet; with several sheets, each gets its own error file."""
    sheet_args = copy(args)
    sheet_args.sheet = name
    sheet_args.community = community
    if not args.all_sheets:
        return sheet_args

    safe_name = re.sub(r'[\\/:*?"<>|\x00-\x1f]', "_", name)  # the characters that a file name cannot hold
    for option in ("errors", "rejects"):  # the options that name an output file; a command need not have both
        if path := getattr(args, option, None):
            setattr(sheet_args, option, path.with_stem(f"{path.stem}-{safe_name}"))
    return sheet_args
