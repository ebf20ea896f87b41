"""The `mulin export` command, which writes all of one community's data to a ZIP file."""

from __future__ import annotations

import argparse
import os
import sys
from functools import partial
from pathlib import Path
from typing import Any

from mulin.operations.django_setup import prepare


def add_export_parser(commands: Any) -> None:
    parser = commands.add_parser("export", help="write all of one community's data to a ZIP file")
    parser.add_argument("community", metavar="CODE", help="the community's code, such as GH")
    parser.add_argument("file", type=Path, help="the ZIP file to create")
    parser.add_argument(
        "--as", dest="username", required=True, metavar="LOGIN", help="the secretary or office user who answers for it"
    )
    parser.set_defaults(run=run_export_command)


def _refuse(message: str) -> int:
    sys.stderr.write(f"{message}\n")
    return 2


def run_export_command(args: argparse.Namespace) -> int:
    """Export with a login's permissions, and log it under that login as the page does."""
    prepare()
    from django.db import transaction
    from django.utils import timezone

    from mulin.core.access.models import Login
    from mulin.core.access.viewers import build_login_viewer
    from mulin.core.dates import to_local_date
    from mulin.core.people.access_log import log_person_access
    from mulin.core.places.queries import list_communities
    from mulin.operations.verifying import print_progress_bar
    from mulin.portal.full_export import archive
    from mulin.portal.full_export.job import record_export

    now = timezone.now()
    community = list_communities().filter(code=args.community.upper()).first()
    if community is None:
        return _refuse(f"没有代号为 {args.community} 的社区。 No community has this code.")

    login = Login.objects.filter(username=args.username, is_active=True).first()
    viewer = build_login_viewer(login, today=to_local_date(now)) if login else None
    if viewer is None or not viewer.can(archive.PERMISSION, community.path):
        return _refuse("--as 须为该社区的社区书记或街道办的登录名。 --as must name its secretary or an office user.")

    try:
        descriptor = os.open(args.file, os.O_WRONLY | os.O_CREAT | os.O_EXCL | getattr(os, "O_BINARY", 0), 0o600)
    except OSError as error:
        return _refuse(f"无法新建 {args.file}，请换一个文件名或文件夹。 Cannot create the file: {error.strerror}.")

    try:
        progress = partial(print_progress_bar, "export")
        with os.fdopen(descriptor, "wb") as file:
            summary = archive.write_archive(file, community, viewer=viewer, now=now, progress=progress)

        logged_at = timezone.now()
        disclosure = archive.build_disclosure(summary.people)
        with transaction.atomic():
            log_person_access(
                summary.people, field=disclosure.field, purpose=disclosure.purpose, viewer=viewer, now=logged_at
            )
            record_export(community, viewer=viewer, now=logged_at)
    except BaseException:
        args.file.unlink()  # no data leaves without being logged
        raise

    tables = len(summary.row_counts)
    print(f"\n✓ 已导出 {tables} 张表、{summary.file_count} 个附件 · exported to {args.file}")  # noqa: T201 - what the command says
    for name in summary.missing_files:
        sys.stderr.write(f"找不到文件 · missing: {name}\n")
    return 0
