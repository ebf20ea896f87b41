"""`mulin import places|people|units|... FILE`: the same lists as in the browser, larger, with a progress bar."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any
from uuid import UUID

from mulin.project.collecting import seldom_collecting
from mulin.project.ready import prepare
from mulin.project.spreadsheet import BadTable

if TYPE_CHECKING:
    from mulin.project.imports.memory import Memory
    from mulin.project.imports.models import Import
    from mulin.project.imports.plan import Plan, Problem
    from mulin.project.imports.returned import File


def add_parser(commands: Any) -> None:
    """Add the kinds of lists to the kinds of `mulin import`."""
    kinds = {"places": "places", "people": "residents", "units": "units, committees, bureaus"}
    kinds["logins"] = "workers and their roles"
    kinds |= {"assets": "collective assets", "contracts": "earlier contracts", "stakes": "members and their stakes"}
    for kind, what in {**kinds, "facilities": "shops, clinics, canteens ...", "books": "books"}.items():
        one: argparse.ArgumentParser = commands.add_parser(kind, help=f"a list of {what}, XLSX, XLS or CSV")
        one.add_argument("file", type=Path)
        one.add_argument("--community", default="", metavar="CODE", help="whose they are when the list does not say")
        one.add_argument("--map", action="append", default=[], metavar="WHAT=COLUMN", help="which column holds what")
        add_answer_options(one)
        one.add_argument(
            "--sheet", default="", metavar="NAME", help="which sheet of a workbook; needed when several hold a list"
        )
        if kind in {"places", "facilities"}:
            names = "wgs84 (GPS, Tianditu, OpenStreetMap), gcj02 (Amap, Tencent) or bd09 (Baidu)"
            one.add_argument(
                "--coordinates", choices=["wgs84", "gcj02", "bd09"], help=f"whose points they are: {names}"
            )
        one.add_argument("--dry-run", action="store_true", help="check only")
        one.add_argument("--good-rows", action="store_true", help="bring the good rows in though others are wrong")
        one.add_argument(
            "--errors", type=Path, help="where to write the mistakes, as CSV; with --good-rows the rows to be mended"
        )
        one.set_defaults(run=run, kind=kind)
    back: argparse.ArgumentParser = commands.add_parser("undo", help="take back what a list brought in")
    back.add_argument("which", type=UUID, nargs="?", help="its number; without it the last ones are listed")
    back.set_defaults(run=undo)


def add_answer_options(parser: argparse.ArgumentParser) -> None:
    """Add the options for the questions about a list."""
    parser.add_argument(
        "--answer", action="append", default=[], metavar="KEY=VALUE", help="answer a question that the command printed"
    )
    parser.add_argument(
        "--afresh", action="store_true", help="ignore the columns and answers of the last list with these headings"
    )


def _bar(done: int, of: int) -> None:
    if sys.stderr.isatty() and (done == of or done % 100 == 0):
        filled = 30 * done // max(of, 1)
        sys.stderr.write(f"\r{'█' * filled}{'░' * (30 - filled)} {done}/{of} ")
        sys.stderr.flush()


def run(args: argparse.Namespace) -> int:
    """Check the list and write it when nothing is wrong: 0 done, 1 mistakes, 2 not readable.

    With mistakes nothing is written, or the good rows with `--good-rows`.
    """
    prepare()
    try:
        with seldom_collecting():
            return _run(args)
    except BadTable as bad:
        sys.stdout.write(f"读不了：{bad}\n")
        return 2


def _mapped(args: argparse.Namespace, fields: Any, head: tuple[str, ...], last: Memory) -> dict[str, int]:
    from mulin.project.imports.fields import doubted  # noqa: PLC0415

    mapped = last.choose_columns(fields, head)
    if last.columns:
        chosen = "，".join(f"{what}={'不读' if index is None else head[index]}" for what, index in last.columns.items())
        sys.stdout.write(f"照上次导入同样列名的表时选的：{chosen}。不照上次的，请加 --afresh。\n")
    known = {one.code for one in fields}
    for part in args.map:
        what, _equals, column = part.partition("=")
        if what not in known:
            raise BadTable(f"没有“{what}”这一项；可以写：{'、'.join(sorted(known))}")
        if column not in head:
            raise BadTable(f"没有叫“{column}”的列。文件里有：{'、'.join(filter(None, head))}")
        mapped[what] = head.index(column)
    for what, columns in doubted(fields, head).items():
        if what not in mapped and what not in last.columns:
            raise BadTable(f"有几列都可能是“{what}”：{'、'.join(columns)}。请用 --map '{what}={columns[0]}' 指明。")
    return mapped


def _located(args: argparse.Namespace, kind: Any, mapped: dict[str, int], heads: tuple[str, ...]) -> Any:
    from mulin.project.imports.lists import located  # noqa: PLC0415
    from mulin.project.imports.points import named  # noqa: PLC0415

    if not kind.points or "lat" not in mapped:
        return kind
    source = args.coordinates or named(heads)
    if not source:
        sys.stdout.write("经纬度按 GPS 读。从高德、腾讯抄来的请加 --coordinates gcj02，从百度抄来的加 bd09。\n")
    return located(kind, source)


def _run(args: argparse.Namespace) -> int:
    from django.db import transaction  # noqa: PLC0415
    from django.utils import timezone  # noqa: PLC0415

    from mulin.core.gate import SYSTEM  # noqa: PLC0415
    from mulin.core.places.queries import communities  # noqa: PLC0415
    from mulin.project.imports import console, history, memory, returned  # noqa: PLC0415
    from mulin.project.imports.fields import unused  # noqa: PLC0415
    from mulin.project.imports.lists import KINDS, ask_questions, bring_in  # noqa: PLC0415
    from mulin.project.imports.plan import missing  # noqa: PLC0415
    from mulin.project.spreadsheet import ALL_BYTES, ALL_ROWS, read  # noqa: PLC0415

    if not args.file.is_file():
        raise BadTable(f"没有这个文件：{args.file}")
    community = communities().filter(code=args.community).first() if args.community else None
    if args.community and community is None:
        raise BadTable(f"没有代号是 {args.community} 的社区（村）。")
    data = args.file.read_bytes()
    original = returned.without_reasons(read(data, sheet=args.sheet, most_rows=ALL_ROWS, most_bytes=ALL_BYTES))
    kind, now = KINDS[args.kind], timezone.now()
    last = memory.recall(kind.code, original.head, SYSTEM)
    last = memory.Memory(last.headings) if args.afresh else last
    columns, given = _mapped(args, kind.fields, original.head, last), console.parse_answers(args.answer)
    if absent := missing(kind.fields, columns):
        sys.stdout.writelines(f"{told}\n" for told in original.told)
        raise BadTable(f"看不出哪一列是：{'、'.join(absent)}。请用 --map 指明。")
    draft = ask_questions(kind, original, columns, by=SYSTEM, community=community, given=given, remembered=last.answers)
    console.check_answers(draft, given)
    sheet, mapped = draft.sheet, draft.mapped
    for told in (*sheet.told, *kind.remarks(sheet, mapped)):
        sys.stdout.write(f"{told}\n")
    if left := unused(sheet, mapped):
        sys.stdout.write(f"没有读的列：{'、'.join(left)}\n")
    sys.stdout.writelines(f"{line}\n" for line in console.describe_questions(draft))
    console.require_answers(draft)
    kind = _located(args, kind, mapped, sheet.head)
    if args.dry_run:
        plan, source = kind.make(by=SYSTEM, now=now, community=community).check(sheet, mapped, _bar), None
    else:
        with transaction.atomic():
            source = history.begin(
                kind=kind.code,
                name=args.file.name,
                data=data,
                by=SYSTEM,
                now=now,
                sheet=args.sheet,
                memory=last.updated(original.head, columns, draft),
            )
            plan = bring_in(
                kind,
                sheet,
                mapped,
                by=SYSTEM,
                now=now,
                community=community,
                progress=_bar,
                leave_out=args.good_rows,
                source=source,
            )
            if plan.problems and not (args.good_rows and plan.good):
                transaction.set_rollback(True)
                source = None
            else:
                history.finish(source)
    return _say(args, plan, source, partial(_write_errors, args, plan, partial(returned.build, data, original)))


def _say(args: argparse.Namespace, plan: Plan, source: Import | None, write_errors: Callable[[], None]) -> int:
    """What came of it, in words and as the exit status."""
    sys.stdout.writelines(f"{note}\n" for note in plan.notes)
    for one in plan.problems[:50]:
        sys.stdout.write(f"第 {one.line} 行 {one.column}：{one.what}\n")
    if plan.problems and args.errors:
        write_errors()
    if plan.problems and source is None:
        sys.stdout.write(f"有 {len(plan.problems)} 处要改，什么也没有存。\n")
        return 1
    said = "试读，什么也没有存" if args.dry_run else "存好了"
    sys.stdout.write(f"{said}：{plan.rows} 行，新 {plan.new}，改 {plan.changed}，没变 {plan.same}\n")
    if plan.problems:
        sys.stdout.write(f"有 {len({one.line for one in plan.problems})} 行没有存。\n")
    if source is not None and plan.new and args.kind == "logins":
        sys.stdout.write("初始密码请管理员在 /desk/logins/slips/ 印。\n")
    if source is not None and (plan.new or plan.changed):
        sys.stdout.write(f"选错了文件：mulin import undo {source.uuid}\n")
    return 1 if plan.problems else 0


def _write_errors(args: argparse.Namespace, plan: Plan, build: Callable[[list[Problem]], File]) -> None:
    """With the good rows in, the bad ones to be mended and brought in again; else every mistake by line."""
    from mulin.core.csv_export import as_csv  # noqa: PLC0415

    if args.good_rows:
        args.errors.write_bytes(build(plan.problems).data)
    else:
        rows = [("行", "列", "问题"), *((one.line, one.column, one.what) for one in plan.problems)]
        args.errors.write_bytes(as_csv(rows))


def undo(args: argparse.Namespace) -> int:
    """Undo an import, or say which there are: 0 done, 1 something stays, 2 there is none of that name."""
    prepare()
    from django.utils import timezone  # noqa: PLC0415

    from mulin.core.gate import SYSTEM  # noqa: PLC0415
    from mulin.core.refusals import Refusal  # noqa: PLC0415
    from mulin.project.imports import undoing  # noqa: PLC0415
    from mulin.project.imports.models import Import  # noqa: PLC0415

    if args.which is None:
        for one in Import.objects.order_by("-at")[:20]:
            at = timezone.localtime(one.at)
            figures = f"新 {one.new}，改 {one.changed}，{one.get_state_display()}"
            sys.stdout.write(f"{one.uuid}  {at:%Y-%m-%d %H:%M}  {one}：{figures}\n")
        return 0
    source = Import.objects.filter(uuid=args.which).first()
    if source is None:
        sys.stdout.write("没有这次导入。不写编号，就列出最近的二十次。\n")
        return 2
    try:
        source = undoing.undo(source, by=SYSTEM, now=timezone.now())
    except Refusal as refusal:
        sys.stdout.write(f"{refusal}\n")
        return 1
    for stays in undoing.stays(source):
        sys.stdout.write(f"留着 {stays.who}：{stays.why}\n")
    sys.stdout.write(f"{source.get_state_display()}\n")
    return 0 if source.state == Import.State.UNDONE else 1
