"""The `mulin import` commands for lists: the same imports as in the browser, larger and with a progress bar."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterable
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING, Any
from uuid import UUID

from mulin.core.gc_tuning import reduce_garbage_collection
from mulin.core.spreadsheet import BadTable
from mulin.operations.django_setup import prepare
from mulin.operations.import_commands.sheet_options import add_sheet_options, explain_unreadable_file

if TYPE_CHECKING:
    from mulin.core.imports.models import Import
    from mulin.core.imports.plan import ImportPlan, RowProblem
    from mulin.core.imports.questions import ImportDraft
    from mulin.core.imports.registry import ImportType
    from mulin.core.places.models import Place
    from mulin.core.spreadsheet import Sheet

PROGRESS_BAR_WIDTH = 30
ROWS_PER_REDRAW = 100
MAX_PRINTED_PROBLEMS = 50
MAX_LISTED_IMPORTS = 20


def add_list_import_parsers(commands: Any) -> None:
    """Add a `mulin import` subcommand for each type of list, and `mulin import undo`."""
    descriptions = {
        "places": "places",
        "people": "residents",
        "units": "units, committees and bureaus",
        "logins": "workers and their roles",
        "assets": "collective assets",
        "contracts": "earlier contracts",
        "stakes": "members and their stakes",
        "facilities": "shops, clinics, canteens and other facilities",
        "books": "books",
    }
    for kind, description in descriptions.items():
        parser: argparse.ArgumentParser = commands.add_parser(
            kind, help=f"import {description} from Excel, CSV, Word or PDF"
        )
        parser.add_argument("file", type=Path, help="the list to read")
        parser.add_argument(
            "--community", default="", metavar="CODE", help="community to use where the list does not give one"
        )
        parser.add_argument("--map", action="append", default=[], metavar="WHAT=COLUMN", help="map a field to a column")
        add_answer_options(parser)
        add_sheet_options(parser, run_list_import_command)
        if kind in {"places", "facilities"}:
            systems = "wgs84 (GPS, Tianditu, OpenStreetMap), gcj02 (Amap, Tencent) or bd09 (Baidu)"
            parser.add_argument(
                "--coordinates", choices=["wgs84", "gcj02", "bd09"], help=f"coordinate system: {systems}"
            )

        if kind in {"assets", "contracts"}:
            units = ["元", "千元", "万元", "亿元", "平方米", "亩", "公顷"]
            parser.add_argument(
                "--unit",
                action="append",
                choices=units,
                help="unit for figures that have none; use once for money and once for area",
            )

        parser.add_argument("--dry-run", action="store_true", help="check the file without importing it")
        parser.add_argument("--good-rows", action="store_true", help="import the valid rows even if others have errors")
        parser.add_argument(
            "--errors", type=Path, help="CSV file for the errors or, with --good-rows, for the rows to be corrected"
        )
        parser.set_defaults(kind=kind, unit=[])

    undo_parser: argparse.ArgumentParser = commands.add_parser("undo", help="undo an import")
    undo_parser.add_argument("which", type=UUID, nargs="?", help="ID of the import; omit it to list recent imports")
    undo_parser.set_defaults(run=run_undo_import_command)


def add_answer_options(parser: argparse.ArgumentParser) -> None:
    """Add the `--answer` and `--afresh` options, which control the answers to an import's questions."""
    parser.add_argument(
        "--answer", action="append", default=[], metavar="KEY=VALUE", help="answer a question that the command printed"
    )
    parser.add_argument(
        "--afresh",
        action="store_true",
        help="ignore the column mapping and answers saved from the last list with these headings",
    )


def _print_progress_bar(done: int, total: int) -> None:
    if sys.stderr.isatty() and (done == total or done % ROWS_PER_REDRAW == 0):
        filled = PROGRESS_BAR_WIDTH * done // max(total, 1)
        sys.stderr.write(f"\r{'█' * filled}{'░' * (PROGRESS_BAR_WIDTH - filled)} {done}/{total} ")
        sys.stderr.flush()


def run_list_import_command(args: argparse.Namespace) -> int:
    """Validate a list from a file and import it if nothing is wrong; return the exit status.

    The status is 0 when every row is stored now or was already, 1 for mistakes or a list without a row to bring in, and
    2 when the file is not readable or a question is open.
    With mistakes nothing is written, or the good rows with `--good-rows`.
    """
    prepare()
    try:
        with reduce_garbage_collection():
            return _import_list_file(args)
    except BadTable as error:
        sys.stdout.write(f"{explain_unreadable_file(error)}\n")
        return 2


def _resolve_coordinate_system(args: argparse.Namespace, kind: ImportType, draft: ImportDraft) -> str:
    """Return the coordinate system of a list's points, if an option or the sheet indicates one."""
    from mulin.core.imports.coordinates import detect_coordinate_system
    from mulin.core.imports.rejected_rows import find_embedded_coordinate_system

    if not kind.points or "lat" not in draft.mapped:
        return ""
    coordinate_system = (
        args.coordinates or detect_coordinate_system(draft.sheet.head) or find_embedded_coordinate_system(draft.sheet)
    )
    if not coordinate_system:
        sys.stdout.write("经纬度默认按 GPS 坐标读取。取自高德、腾讯的请加 --coordinates gcj02，取自百度的加 bd09。\n")
    return coordinate_system


def _print_lines(lines: Iterable[str]) -> None:
    sys.stdout.writelines(f"{line}\n" for line in lines)


def _find_chosen_community(code: str) -> Place | None:
    """Return the community named by `--community`, or None if the option was not given."""
    from mulin.core.places.queries import list_communities

    if not code:
        return None
    community = list_communities().filter(code=code).first()
    if community is None:
        raise BadTable(f"未找到代号为 {code} 的社区（村）。")
    return community


def _store_list(
    args: argparse.Namespace, kind: ImportType, draft: ImportDraft, *, data: bytes, now: datetime
) -> tuple[ImportPlan, Import | None]:
    """Import a list in one transaction; return its plan and its record, which is None if nothing was stored."""
    from django.db import transaction

    from mulin.core.gate import SYSTEM
    from mulin.core.imports import history, remembered_choices
    from mulin.core.imports.lists import import_draft

    with transaction.atomic():
        import_record = history.create_import_record(
            kind=kind.code, name=args.file.name, data=data, by=SYSTEM, now=now, sheet=args.sheet
        )
        remembered_choices.remember_choices(draft, import_record)
        plan = import_draft(
            kind, draft, now=now, progress=_print_progress_bar, leave_out=args.good_rows, source=import_record
        )
        if not plan.good or (plan.problems and not args.good_rows):
            # Rolling back also removes the `Import` row created above, so a failed import leaves no record.
            transaction.set_rollback(True)
            return plan, None

        history.mark_import_done(import_record)
        return plan, import_record


def _import_list_file(args: argparse.Namespace) -> int:
    from django.utils import timezone

    from mulin.core.gate import SYSTEM
    from mulin.core.imports.lists import check_draft, with_coordinate_system
    from mulin.core.imports.registry import IMPORT_TYPES
    from mulin.core.imports.value_descriptions import build_parsed_preview
    from mulin.core.spreadsheet import ALL_BYTES, ALL_ROWS, convert_to_spreadsheet
    from mulin.operations.import_commands import console

    if not args.file.is_file():
        raise BadTable(f"文件不存在：{args.file}")
    community = _find_chosen_community(args.community)

    data = convert_to_spreadsheet(args.file.read_bytes(), most_bytes=ALL_BYTES)

    original_sheet = console.read_list(data, community, afresh=args.afresh, sheet=args.sheet, most_rows=ALL_ROWS)
    kind = IMPORT_TYPES[args.kind]
    now = timezone.now()
    if malformed := [option for option in args.map if "=" not in option]:
        raise BadTable(f"--map 的格式应为“字段=列名”，当前为“{malformed[0]}”。")
    draft = console.prepare_answered_draft(
        kind,
        original_sheet,
        by=SYSTEM,
        community=community,
        columns=dict(option.split("=", 1) for option in args.map),
        answers=args.answer,
        units=args.unit,
        afresh=args.afresh,
        other_sheets=args.all_sheets,
    )
    coordinates = _resolve_coordinate_system(args, kind, draft)
    kind = with_coordinate_system(kind, coordinates)

    if args.dry_run:
        plan = check_draft(kind, draft, now, progress=_print_progress_bar)
        import_record = None
    else:
        plan, import_record = _store_list(args, kind, draft, data=data, now=now)

    _print_lines(console.describe_parsed_values(build_parsed_preview(kind.code, draft, plan)))
    _print_notes_and_problems(plan)
    if plan.problems and args.errors:
        if args.good_rows:
            errors_file = _build_rejects_file(data, original_sheet, draft, plan.problems, coordinates)
        else:
            errors_file = _build_problems_csv(plan.problems)
        args.errors.write_bytes(errors_file)
    return _print_import_result(args, plan, import_record)


def _print_notes_and_problems(plan: ImportPlan) -> None:
    sys.stdout.writelines(f"{note}\n" for note in plan.notes)
    for problem in plan.problems[:MAX_PRINTED_PROBLEMS]:
        sys.stdout.write(f"第 {problem.line} 行 {problem.column}：{problem.what}\n")


def _print_import_result(args: argparse.Namespace, plan: ImportPlan, import_record: Import | None) -> int:
    """Print the result of an import and return the exit status."""
    if plan.problems and import_record is None:
        sys.stdout.write(f"有 {len(plan.problems)} 处需要修改，未导入任何数据。\n")
        return 1
    if not plan.good:
        sys.stdout.write("没有可导入的行，未导入任何数据。\n")
        return 1

    heading = "试运行，未导入任何数据" if args.dry_run else "导入完成"
    sys.stdout.write(f"{heading}：{plan.rows} 行，新增 {plan.new}，更新 {plan.changed}，无变化 {plan.same}\n")
    if plan.problems:
        sys.stdout.write(f"有 {len({problem.line for problem in plan.problems})} 行未导入。\n")
    if import_record is not None and plan.new and args.kind == "logins":
        sys.stdout.write("初始密码请管理员在 /desk/logins/slips/ 打印。\n")
    if import_record is not None and (plan.new or plan.changed):
        sys.stdout.write(f"如需撤销：mulin import undo {import_record.uuid}\n")

    return 1 if plan.problems else 0


def _build_rejects_file(
    data: bytes, original_sheet: Sheet, draft: ImportDraft, problems: list[RowProblem], coordinates: str
) -> bytes:
    """Return a file of the rejected rows, to be corrected and imported again.

    The rows are taken from `original_sheet`, as the user wrote them; `draft.sheet` has the answers applied.
    """
    from mulin.core.imports import rejected_rows
    from mulin.core.imports.quantities import list_quantity_columns

    # The chosen columns and the answers are written into the file, so that it is read in the same way once corrected.
    choices = rejected_rows.collect_choices_for_rejects_file(draft, coordinates)
    # Rows that share a merged amount in one of these columns are rejected together.
    quantity_columns = [column for _code, column, _measure in list_quantity_columns(draft)]
    rejects_file = rejected_rows.build_rejected_rows_file(
        data, original_sheet, problems, choices=choices, quantities=quantity_columns
    )
    return rejects_file.data


def _build_problems_csv(problems: list[RowProblem]) -> bytes:
    from mulin.core.exports.spreadsheets import build_csv

    return build_csv([("行", "列", "问题"), *((problem.line, problem.column, problem.what) for problem in problems)])


def run_undo_import_command(args: argparse.Namespace) -> int:
    """Undo an import or list recent ones; return 0 if done, 1 if some rows remain, 2 if no such import exists."""
    prepare()
    from django.utils import timezone

    from mulin.core.gate import SYSTEM
    from mulin.core.imports.models import Import
    from mulin.core.imports.undo import undoing
    from mulin.core.refusals import Refusal

    if args.which is None:
        for recent_import in Import.objects.order_by("-at")[:MAX_LISTED_IMPORTS]:
            local_time = timezone.localtime(recent_import.at)
            figures = f"新增 {recent_import.new}，更新 {recent_import.changed}，{recent_import.get_state_display()}"
            sys.stdout.write(f"{recent_import.uuid}  {local_time:%Y-%m-%d %H:%M}  {recent_import}：{figures}\n")
        return 0

    import_record = Import.objects.filter(uuid=args.which).first()
    if import_record is None:
        sys.stdout.write("未找到该次导入。不填编号可列出最近二十次。\n")
        return 2
    try:
        import_record = undoing.undo_whole_import(import_record, by=SYSTEM, now=timezone.now())
    except Refusal as refusal:
        sys.stdout.write(f"{refusal}\n")
        return 1

    for kept_row in undoing.list_unreverted_rows(import_record):
        sys.stdout.write(f"保留 {kept_row.who}：{kept_row.why}\n")
    sys.stdout.write(f"{import_record.get_state_display()}\n")
    return 0 if import_record.state == Import.State.UNDONE else 1
