"""The `mulin` command."""

from __future__ import annotations

import argparse
import io
import os
import sys
from collections.abc import Sequence
from typing import NoReturn

from django.db import Error as DatabaseError

from mulin import __version__, operating_system
from mulin.district import command as district
from mulin.operations import (
    command_errors,
    create_admin,
    exporting,
    gateway_check,
    migrating,
    reindexing,
    settings_file,
)
from mulin.operations.backup import command as backup
from mulin.operations.checking import command as checking
from mulin.operations.desktop import command as desktop
from mulin.operations.django_setup import NotReady, prepare
from mulin.operations.import_commands import parsers as import_parsers
from mulin.operations.installing import command as installing
from mulin.operations.moving import command as moving
from mulin.operations.serving import command as serving
from mulin.project import optional_commands

# The other commands check the database themselves.
COMMANDS_NEEDING_DATABASE = {"backup", "district", "export", "import", "move", "reindex", "steward", "verify"}


class RedactingParser(argparse.ArgumentParser):
    """An argument parser that hides passwords when it quotes an argument it does not understand."""

    def error(self, message: str) -> NoReturn:
        """Print the usage and the redacted error message, and exit with status 2."""
        super().error(f"{command_errors.redact_secrets(message)}\n命令格式有误，用法请见：{self.prog} --help")


def _run_verify_command(args: argparse.Namespace) -> int:
    prepare()
    from mulin.operations.verifying import run_register_verification

    return run_register_verification(args.head)


def parser() -> argparse.ArgumentParser:
    """Build the argument parser with every subcommand of `mulin`."""
    main_parser = RedactingParser(prog="mulin", description="睦邻 · Mulin")
    main_parser.add_argument("--version", action="version", version=f"mulin {__version__}")
    commands = main_parser.add_subparsers(dest="command", required=True)

    installing.add_init_parser(commands)
    desktop.add_start_parser(commands)
    optional_commands.add_bench_parser(commands)
    migrating.add_migrate_parser(commands)
    create_admin.add_create_admin_parser(commands)
    checking.add_check_parser(commands)
    gateway_check.add_send_test_parser(commands)

    verify_parser = commands.add_parser("verify", help="verify the entire register")
    verify_parser.add_argument(
        "--head", default="", metavar="CODE", help="a printed daily code to check against the register"
    )
    verify_parser.set_defaults(run=_run_verify_command)

    reindexing.add_reindex_parser(commands)
    backup.add_backup_parsers(commands)
    moving.add_move_parser(commands)
    district.add_district_parser(commands)
    optional_commands.add_demo_parser(commands)
    serving.add_serving_parsers(commands)
    import_parsers.add_import_parser(commands)
    exporting.add_export_parser(commands)
    return main_parser


def main(argv: Sequence[str] | None = None) -> int:
    """Run one `mulin` subcommand and return its exit status."""
    arguments = list(sys.argv[1:] if argv is None else argv)
    _make_output_fit_for_chinese()
    args = parser().parse_args(arguments)
    try:
        if args.command not in {"bench", "demo", "init", "start"}:  # these read no settings file, or their own way
            args.settings_path = settings_file.load_settings_file()
        if args.command == "move":
            # A move locks the append-only tables, which the application's role may not do. The role must be chosen
            # before the check of the database loads Django's settings.
            migrating.switch_to_owner_role()
        only_makes_key = bool(getattr(args, "new_key", None))  # `mulin backup --new-key`
        if args.command in COMMANDS_NEEDING_DATABASE and not only_makes_key:
            _require_compatible_database()
        status: int = args.run(args)
        sys.stdout.flush()
    except BrokenPipeError:  # the reader has seen enough, as in `mulin verify | head`
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())  # Python flushes once more at exit
        return operating_system.BROKEN_PIPE_STATUS
    except KeyboardInterrupt:
        sys.stderr.write("\n停下了。 Interrupted.\n")
        return 130  # 128 + SIGINT, as shells report it
    except Exception as fault:
        if os.environ.get("MULIN_TRACEBACK") == "1":
            raise
        return _report_fault(fault, arguments)
    return status


def _report_fault(fault: Exception, arguments: list[str]) -> int:
    """Print what went wrong, and return the exit status: 2 for a known error, 1 for an unexpected one."""
    explanation = command_errors.explain_known_error(fault)
    if not explanation and isinstance(fault, DatabaseError):
        from mulin.operations.serving import preflight  # Django is set up by now

        explanation = preflight.diagnose_database_error(fault)
    message = explanation or command_errors.describe_unexpected_error(fault)
    sys.stderr.write(f"{command_errors.redact_secrets(message, arguments)}\n")
    return 2 if explanation else 1  # systemd does not restart after status 2


def _can_encode(text: str, encoding: str) -> bool:
    return bool(text.encode(encoding, "ignore"))


def _make_output_fit_for_chinese() -> None:
    """Switch stdout and stderr to UTF-8 if they cannot write Chinese; GBK can, but lacks signs such as ✓."""
    for stream in (sys.stdout, sys.stderr):
        if not isinstance(stream, io.TextIOWrapper):
            continue
        if not _can_encode("睦邻", stream.encoding):
            stream.reconfigure(encoding="utf-8", errors=stream.errors)
        elif not _can_encode("✓", stream.encoding):
            stream.reconfigure(errors="replace")


def _require_compatible_database() -> None:
    prepare()
    from mulin.operations.serving.preflight import check_unknown_migrations

    if problem := check_unknown_migrations():
        raise NotReady(problem)
