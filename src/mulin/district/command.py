"""The `mulin district` command: issuing and revoking a district's API key, and connecting a sub-district."""

from __future__ import annotations

import argparse
import getpass
import sys
import time
from typing import Any

from mulin.operations.django_setup import prepare

RETRY_SECONDS = 2  # seconds between two tries of `add --wait`


def add_district_parser(commands: Any) -> None:
    district_parser = commands.add_parser("district", help="connect sub-districts to a district overview")
    steps = district_parser.add_subparsers(dest="what", required=True)

    token_parser = steps.add_parser("token", help="on a sub-district server: print a new key for the district")
    token_parser.add_argument("--name", default="区级汇总", help="name of the key's holder")
    token_parser.set_defaults(run=run_district_command, step=_issue_district_api_key)

    revoke_parser = steps.add_parser("revoke", help="on a sub-district server: revoke all district keys")
    revoke_parser.set_defaults(run=run_district_command, step=_revoke_district_api_keys)

    add_parser = steps.add_parser(
        "add", help="on the district server: add a sub-district, reading its key from standard input"
    )
    add_parser.add_argument("address", metavar="URL", help="the address of the sub-district's installation")
    add_parser.add_argument(
        "--wait",
        type=int,
        default=0,
        metavar="SECONDS",
        help="how long to keep trying while the sub-district server starts",
    )
    add_parser.set_defaults(run=run_district_command, step=_connect_street_with_retry)


def run_district_command(args: argparse.Namespace) -> int:
    """Run a `mulin district` subcommand; return 0 on success and 2 on refusal."""
    prepare()
    from mulin.core.refusals import Refusal
    from mulin.operations.serving.preflight import count_pending_migrations

    if count_pending_migrations():
        sys.stderr.write("请先运行 mulin migrate。 Run `mulin migrate` first.\n")
        return 2

    try:
        sys.stdout.write(f"{args.step(args)}\n")
    except Refusal as refusal:
        sys.stderr.write(f"{refusal}\n")
        return 2
    return 0


def _issue_district_api_key(args: argparse.Namespace) -> str:
    from django.utils import timezone

    from mulin.core.access.actions import create_api_key
    from mulin.core.access.models import ApiKey
    from mulin.core.gate import SYSTEM
    from mulin.district.entry_text import get_top_place

    return create_api_key(
        get_top_place(), name=args.name, scope=ApiKey.Scope.DISTRICT, by=SYSTEM, now=timezone.now()
    ).token


def _revoke_district_api_keys(_args: argparse.Namespace) -> str:
    from django.utils import timezone

    from mulin.core.access.actions import revoke_api_key
    from mulin.core.access.models import ApiKey
    from mulin.core.gate import SYSTEM
    from mulin.district.entry_text import get_top_place

    keys = list(ApiKey.objects.filter(scope=ApiKey.Scope.DISTRICT, revoked_at=None))
    for key in keys:
        revoke_api_key(key, get_top_place(), by=SYSTEM, now=timezone.now())
    return f"已作废 {len(keys)} 个区级密钥。 District keys revoked: {len(keys)}."


def _connect_street_with_retry(args: argparse.Namespace) -> str:
    from django.utils import timezone

    from mulin.core.gate import SYSTEM
    from mulin.district import actions
    from mulin.district.models import Problem

    # The token is read from standard input, never from the command line.
    token = getpass.getpass("密钥 key: ") if sys.stdin.isatty() else sys.stdin.read(1000)

    deadline = time.monotonic() + args.wait
    startup_problems = {Problem.UNREACHABLE, Problem.BUSY, Problem.SLOW, Problem.CERTIFICATE}
    while True:
        try:
            street = actions.connect_street_server(address=args.address, token=token, by=SYSTEM, now=timezone.now())
        except actions.NoAnswer as error:
            if error.problem not in startup_problems or time.monotonic() >= deadline:
                raise
            time.sleep(RETRY_SECONDS)
        else:
            return f"已接入 added: {street.name} {street.address} {street.get_problem_display()}".rstrip()
