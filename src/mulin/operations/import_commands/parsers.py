"""The subcommands of `mulin import`."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path
from typing import Any

from mulin.operations.django_setup import prepare
from mulin.operations.import_commands import command as list_imports
from mulin.operations.import_commands import holidays, sheet_options, streets

MAX_PRINTED_REJECTS = 20


def add_import_parser(commands: Any) -> None:
    """Add `mulin import` with all its subcommands."""
    imports = commands.add_parser("import", help="import data from files").add_subparsers(dest="what", required=True)
    list_imports.add_list_import_parsers(imports)
    streets.add_streets_parser(imports)
    holidays.add_holidays_parser(imports)
    _add_messages_parser(imports)


def _add_messages_parser(imports: Any) -> None:
    parser = imports.add_parser("messages", help="import residents' messages from XLSX, XLS or CSV")
    parser.add_argument("file", type=Path, help="the list to read")
    parser.add_argument(
        "--community",
        default="",
        metavar="CODE",
        help="community that the messages belong to (default: the sub-district)",
    )
    parser.add_argument(
        "--map",
        action="append",
        default=[],
        metavar="WHAT=COLUMN",
        help="map a field (words, title, day, time, user, phone, where, id ...) to a column",
    )
    sheet_options.add_sheet_options(parser, run_import_messages_command)
    parser.add_argument("--dry-run", action="store_true", help="check the file without importing it")
    parser.add_argument("--rejects", type=Path, help="file to write rejected rows to")
    parser.add_argument("--limit", type=int, default=0, metavar="N", help="read only the first N rows")
    list_imports.add_answer_options(parser)


def run_import_messages_command(args: argparse.Namespace) -> int:
    """Import a file of messages and print the result; return the exit status."""
    prepare()
    from django.utils import timezone

    from mulin.core import spreadsheet
    from mulin.core.gate import SYSTEM
    from mulin.core.places.queries import find_subdistrict, list_communities
    from mulin.operations.import_commands import message_import

    place = list_communities().filter(code=args.community).first() if args.community else find_subdistrict()
    if place is None:
        sys.stdout.write("社区不存在，请先创建街道和社区（mulin demo，或导入楼栋房屋）。\n")
        return 2

    chosen_columns = {}
    for option in args.map:
        field_code, _equals, column = option.partition("=")
        chosen_columns[field_code] = column

    try:
        outcome = message_import.import_messages_file(
            args.file,
            place=place,
            by=SYSTEM,
            now=timezone.now(),
            chosen=chosen_columns,
            dry=args.dry_run,
            limit=args.limit,
            sheet=args.sheet,
            answers=args.answer,
            afresh=args.afresh,
            other_sheets=args.all_sheets,
        )
    except (spreadsheet.BadTable, ValueError) as error:
        sys.stdout.write(f"{sheet_options.explain_unreadable_file(error)}\n")
        return 2

    heading = "试运行，未导入任何数据" if args.dry_run else f"已导入{place.name}"
    sys.stdout.write(
        f"\n{heading}：已读取 {outcome.read} 条，新增 {outcome.new}，已有 {outcome.known}，"
        f"退回 {len(outcome.rejected)}\n"
    )
    for note in outcome.notes:
        sys.stdout.write(f"{note}\n")
    for line, reason, _cells in outcome.rejected[:MAX_PRINTED_REJECTS]:
        sys.stdout.write(f"  第 {line} 行：{reason}\n")
    if outcome.rejected and args.rejects:
        message_import.write_rejects_file(args.rejects, outcome)
        sys.stdout.write(f"退回的行已保存到 {args.rejects}，修改后可重新导入。\n")
    if outcome.source and outcome.new:
        sys.stdout.write(f"如需撤销：mulin import undo {outcome.source.uuid}\n")
    return 0 if outcome.new or outcome.known else 1
