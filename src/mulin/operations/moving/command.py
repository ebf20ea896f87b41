"""The `mulin move` command: copies an installation to another database, all or nothing; the source stays."""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

from django.conf import settings

from mulin.core import storage
from mulin.operations.command_errors import redact_secrets
from mulin.operations.django_setup import prepare
from mulin.operations.moving import schemas
from mulin.operations.moving.target import MoveProgress, NotMoved

PROGRESS_BAR_WIDTH = 30
MIGRATE = ("django", "migrate", "--settings", "mulin.project.settings", "--no-input", "--skip-checks")
VERIFY = ("mulin", "verify")


def add_move_parser(commands: Any) -> None:
    parser = commands.add_parser("move", help="move all data to another, empty database")
    targets = "postgresql://… or sqlite:///path/mulin.sqlite3; to move only the files: store (MULIN_S3_*) or home"
    parser.add_argument("--to", required=True, metavar="URL", help=targets)
    parser.add_argument("--schema", default="", metavar="NAME", help="PostgreSQL schema to move the data into")
    parser.set_defaults(run=run_move_command)


def run_move_command(args: argparse.Namespace) -> int:
    """Run `mulin move`: copy the database, or only the files, to a new location."""
    prepare()
    if args.to in {"store", "home"}:
        return _run_file_move(into_store=args.to == "store")

    files_location = "MULIN_HOME/files" if storage.is_storage_local() else storage.get_storage_backend().describe()
    try:
        row_count, url = move_database(args.to, args.schema, progress=_print_progress_bar)
    except (NotMoved, schemas.BadSchema) as error:
        sys.stderr.write(f"\n✗ {redact_secrets(str(error), [args.to])}\n")
        return 2

    sys.stdout.write(
        f"\n✓ 迁移完成，原数据库未改动 · moved: {row_count} 行 rows\n"
        f"{describe_switch_to_target(url, home=settings.HOME)}"
        f"  附件仍在 {files_location}。 Files stay in {files_location}.\n"
    )
    return 0


def describe_switch_to_target(url: str, *, home: Path) -> str:
    """Return the lines that tell the operator how to make the installation in `home` use the moved database."""
    if not url.startswith("sqlite:///"):
        return f"  今后使用 from now on: {redact_secrets(url)}\n"

    # No setting names an SQLite file: without DATABASE_URL, Mulin uses the one in its home.
    settings_step = (
        "  启动前请从设置中删去 DATABASE_URL 和 MULIN_MIGRATE_URL。\n"
        "  Remove DATABASE_URL and MULIN_MIGRATE_URL from the settings before you start.\n"
    )
    sqlite_file = Path(url.removeprefix("sqlite:///"))
    if sqlite_file.parent == home:
        return settings_step

    file_step = (
        f"  请先移走 {home} 中原有的 mulin.sqlite3*，再放入 {sqlite_file}。\n"
        f"  Move any old mulin.sqlite3* out of {home}, then put {sqlite_file} there.\n"
    )
    return file_step + settings_step


def _run_file_move(*, into_store: bool) -> int:
    from mulin.operations.moving.files import move_stored_files  # Django is set up by now

    try:
        count, source, target = move_stored_files(into_store=into_store, progress=_print_progress_bar)
    except NotMoved as error:
        sys.stderr.write(f"\n✗ {error}\n")
        return 2
    sys.stdout.write(
        f"\n✓ 迁移完成 · moved: {count} 个文件 files → {target}\n"
        f"  确认无误后请删除 {source}：今后的删除操作不会同步到该位置。\n"
        "  Once you have checked the move, delete the old location: erasures no longer apply to it.\n"
    )
    if not into_store:
        sys.stdout.write("  启动前请移除 MULIN_S3_* 设置。 Remove the MULIN_S3_* settings before you start.\n")
    return 0


def _print_progress_bar(name: str, done: int, size: int) -> None:
    if sys.stderr.isatty():
        filled = PROGRESS_BAR_WIDTH * done // size if size else PROGRESS_BAR_WIDTH
        bar = ("█" * filled).ljust(PROGRESS_BAR_WIDTH)
        sys.stderr.write(f"\r[{bar}] {done}/{size} {name:32}")
        sys.stderr.flush()


def move_database(url: str, schema: str, *, progress: MoveProgress) -> tuple[int, str]:
    """Copy the default database into a target; return the number of rows and the target's URL.

    Raises
    ------
    NotMoved
        The source is written to or not up to date, the target is not empty, or something arrived otherwise than it was.
    """
    from mulin.operations.moving import destinations  # Django is set up by now

    destination = destinations.build_move_destination(url, schema)
    with destinations.freeze_source_database() as is_source_unchanged:
        destination.prepare()
        try:
            _run_command_on_target_database(
                destination.working_url,
                MIGRATE,
                "目标数据库建表失败。 The tables could not be created in the target database.",
            )
            tables = destination.fill(progress)
            # A write to the source during the copy would be missing from the target.
            _require_unchanged_source_database(is_source_unchanged())
            _run_command_on_target_database(
                destination.working_url, VERIFY, "目标数据库未通过校验。 The target database failed verification."
            )
            destination.finish()
        except BaseException:
            destination.forget()
            raise
    return sum(table.rows for table in tables), destination.url


def _require_unchanged_source_database(is_unchanged: bool) -> None:  # noqa: FBT001 - one answer
    if not is_unchanged:
        raise NotMoved(
            "迁移期间原数据库有写入，请停止服务后重试。 "
            "The source database changed during the move. Stop the server and try again."
        )


def _run_command_on_target_database(url: str, command: tuple[str, ...], failure_message: str) -> None:
    """Run a command in a process that sees only the target, so data migrations cannot touch the source."""
    process = subprocess.run(  # noqa: S603 - our own commands
        [sys.executable, "-m", *command],
        env={**os.environ, **build_database_env(url)},
        capture_output=True,
        text=True,
        check=False,
    )
    if process.returncode:
        last_output = (process.stdout + process.stderr)[-800:]
        raise NotMoved(f"{failure_message}\n{last_output}")


def build_database_env(url: str) -> dict[str, str]:
    """Build the environment variables that point Mulin at a database URL."""
    if url.startswith("sqlite:///"):
        return {"DATABASE_URL": "", "MULIN_HOME": str(Path(url.removeprefix("sqlite:///")).parent)}
    return {"DATABASE_URL": url}
