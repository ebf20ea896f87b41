"""The `mulin start` command."""

from __future__ import annotations

import argparse
from typing import Any


def add_start_parser(commands: Any) -> None:
    """Add the `start` subcommand."""
    parser = commands.add_parser(
        "start", help="on an office computer: set up, restore or upgrade, and open the browser"
    )
    parser.add_argument("--server-of", type=int, default=0, help=argparse.SUPPRESS)  # the server of that process
    parser.set_defaults(run=_run_start_command)


def _run_start_command(args: argparse.Namespace) -> int:
    from mulin.operations.desktop import server, startup  # other commands need not load them

    if args.server_of:
        return server.run_server(args.server_of)
    return startup.run_launcher()
