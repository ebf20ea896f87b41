"""The `mulin init` command: settings, tables, the sub-district and its first administrator; safe to rerun."""

from __future__ import annotations

import argparse
import os
import secrets
import subprocess
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

from mulin import operating_system
from mulin.operations import address_parsing, create_admin, settings_file
from mulin.operations.django_setup import NotReady, prepare
from mulin.operations.installing.address import THIS_COMPUTER, SiteAddress, parse_site_address
from mulin.operations.installing.service_files import write_service_files

if TYPE_CHECKING:
    from mulin.core.places.models import Place

UNSAVED_VARIABLES = ("MULIN_SETTINGS", "MULIN_TRACEBACK", "MULIN_SOAK", "MULIN_TEST", "MULIN_DESKTOP")
NO_NAME = """请填写街道或社区的名称：mulin init --street 百果街道 --address mulin.example.cn
Specify the name of the sub-district or community with --street, as shown above."""
NO_KEY = """此处已安装睦邻，但找不到密钥。请放回原来的 mulin.env，或设置 MULIN_SECRET_KEY。
Mulin is installed here, but its key is missing. Put its mulin.env back, or set MULIN_SECRET_KEY."""


def add_init_parser(commands: Any) -> None:
    parser: argparse.ArgumentParser = commands.add_parser("init", help="set up a new installation for live use")
    parser.add_argument(
        "--street", default="", metavar="NAME", help="name of the sub-district, or of a standalone community"
    )
    parser.add_argument(
        "--address", default="", metavar="URL", help=f"web address of the site (default: {THIS_COMPUTER})"
    )
    parser.add_argument("--code", default="", help="2 to 8 capital letters (default: the initials of the name)")
    parser.add_argument(
        "--home", type=Path, metavar="DIR", help="where to store the data (default: the user's data folder)"
    )
    parser.add_argument(
        "--settings", type=Path, metavar="FILE", help="settings file (default: mulin.env in the user's settings folder)"
    )
    parser.add_argument(
        "--bind", default="", metavar="HOST:PORT", help="address to listen on (default: derived from --address)"
    )
    parser.add_argument("--service", action="store_true", help="also write the files for systemd and Caddy")
    parser.set_defaults(run=run_init_command)


def run_init_command(args: argparse.Namespace) -> int:
    """Set up whatever is still missing; the settings are written only after the database has been checked."""
    path = (args.settings or settings_file.get_settings_path()).resolve()
    if args.service and operating_system.IS_WINDOWS:
        raise NotReady("--service 只用于 Linux 服务器。 --service is for Linux servers only.")

    # Two runs at once would each generate a secret key.
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    with operating_system.lock_file(path.with_name(f".{path.name}.lock")):
        _set_up_installation(args, path)
    return 0


def _ask_for_missing_options(args: argparse.Namespace) -> None:
    """Fill in `street`, `address` and `service` of `args` from the operator's answers."""
    args.street = args.street or _prompt_operator("街道或社区的名称 Name of the sub-district or community: ")
    args.address = args.address or _prompt_operator(f"访问网址 Web address [{THIS_COMPUTER}]: ")
    if not args.service and parse_site_address(args.address or THIS_COMPUTER).https:
        answer = _prompt_operator("是否生成 systemd 和 Caddy 配置文件 Write the systemd and Caddy files? [Y/n] ")
        args.service = answer.casefold() in {"", "y", "yes", "是", "好", "要"}


def _set_up_installation(args: argparse.Namespace, path: Path) -> None:
    stored_settings = settings_file.read_settings_file(path)
    if not stored_settings and sys.stdin.isatty():
        _ask_for_missing_options(args)

    values = _merge_settings(args, path, stored_settings)
    had_key = bool(values.get("MULIN_SECRET_KEY"))
    if not had_key:
        values["MULIN_SECRET_KEY"] = secrets.token_urlsafe(64)

    os.environ.update(values)
    prepare()  # sets up Django from the environment
    name, code = _check_database(args, had_key=had_key)

    # A value that the file already has stays, unless it is one of those that the options decide.
    overwritten_keys = {"MULIN_HOSTS", "MULIN_HTTPS", "MULIN_BIND"} if args.address else {"MULIN_BIND"}
    changes = {key: text for key, text in values.items() if key in overwritten_keys or not stored_settings.get(key)}
    settings_file.update_settings_file(path, changes)

    _create_tables()
    _finish_installation(args, path, name, code)


def _prompt_operator(question: str) -> str:
    try:
        return input(question).strip()
    except EOFError:
        return ""


def _merge_settings(args: argparse.Namespace, path: Path, stored_settings: dict[str, str]) -> dict[str, str]:
    """Merge the settings: command options override the environment, which overrides the file."""
    from_environment = {
        key: text for key, text in os.environ.items() if key.startswith(("MULIN_", "DATABASE_URL")) and text
    }
    merged = stored_settings | from_environment
    values = {key: text for key, text in merged.items() if not key.startswith(UNSAVED_VARIABLES)}
    values.setdefault("MULIN_MODE", "production")
    if values["MULIN_MODE"] != "production":
        raise NotReady("mulin init 用于正式安装，请先取消设置 MULIN_MODE。 Unset MULIN_MODE first.")

    data_folder = operating_system.get_data_folder()
    # An installation that is configured by environment variables keeps its settings file inside its data folder,
    # which is ./.mulin by default. Others keep the settings and the data in the user's standard folders.
    is_file_in_local_home = path.parent.name == ".mulin"
    default_home = path.parent if is_file_in_local_home else data_folder
    home = Path(args.home or values.get("MULIN_HOME") or default_home)
    stored_home = stored_settings.get("MULIN_HOME")
    if stored_home and Path(stored_home).resolve() != home.resolve():
        raise NotReady(
            f"{path} 是 {stored_home} 的设置文件。如需另行安装，请用 --settings 指定新文件。\n"
            "These settings belong to another folder. For a second installation, specify a new file with --settings."
        )

    values["MULIN_HOME"] = str(home.resolve())
    if args.address or not values.get("MULIN_HOSTS"):
        address = parse_site_address(args.address or THIS_COMPUTER)
        # The former hosts stay, so that printed addresses remain valid.
        hosts = [address.origin, *address_parsing.split_setting_list(values.get("MULIN_HOSTS", ""))]
        values["MULIN_HOSTS"] = ",".join(dict.fromkeys(hosts))
        values["MULIN_HTTPS"] = "1" if address.https else "0"
        # The address's own bind replaces a MULIN_BIND that came from the file, but not one from the environment.
        values["MULIN_BIND"] = os.environ.get("MULIN_BIND") or address.bind

    if args.bind:
        values["MULIN_BIND"] = args.bind
    return values


def _refuse_other_street(typed_street: str, existing_name: str) -> None:
    from mulin.core.groups.committees import parse_community_name
    from mulin.core.places.actions import clean_place_name

    typed_name = clean_place_name(typed_street)
    community_name, _kind = parse_community_name(typed_name)
    if existing_name not in {typed_name, community_name}:
        raise NotReady(
            f"此处已安装{existing_name}，未作改动。 "
            "Another sub-district is already installed here. Nothing was changed."
        )


def _check_database(args: argparse.Namespace, *, had_key: bool) -> tuple[str, str]:
    """Refuse a database that must not be touched; return the sub-district's name and code."""
    from django.conf import settings
    from django.db import connection

    from mulin.core.groups.committees import parse_community_name
    from mulin.core.places.actions import clean_place_code, clean_place_name
    from mulin.core.places.codes import suggest_place_code
    from mulin.core.places.models import Kind, Place
    from mulin.operations.backup import restore_marker
    from mulin.operations.serving import preflight

    if restore_marker.has_unfinished_restore(settings.HOME):
        raise NotReady(preflight.RESTORING)

    streets = Place.objects.filter(kind=Kind.STREET).values_list("name", "code")
    has_tables = "places_place" in connection.introspection.table_names()
    existing_street = streets.first() if has_tables else None
    if existing_street:
        if obstacle := preflight.find_startup_obstacle():
            raise NotReady(obstacle)
        if not had_key:
            raise NotReady(NO_KEY)

        existing_name, _code = existing_street
        if args.street:
            _refuse_other_street(args.street, existing_name)
        return existing_street

    if obstacle := preflight.check_unknown_migrations():
        raise NotReady(obstacle)
    if not args.street.strip():
        raise NotReady(NO_NAME)

    name = clean_place_name(args.street)
    community_name, _kind = parse_community_name(name)
    short_name = community_name.removesuffix("办事处")
    return name, clean_place_code(Kind.STREET, args.code or suggest_place_code(short_name))


def _create_tables() -> None:
    from django.db import connection

    from mulin.operations.installing.schema_dump import migrate_database
    from mulin.operations.serving.preflight import count_pending_migrations

    if not count_pending_migrations():
        return
    sys.stderr.write("正在建表…… Creating the tables.\n")
    if connection.vendor == "sqlite":
        migrate_database()
        return

    # On PostgreSQL the tables may belong to another role than the application's, given in MULIN_MIGRATE_URL.
    # `mulin migrate` switches to that role before it sets up Django, so it needs a process of its own.
    migration = subprocess.run([sys.executable, "-m", "mulin", "migrate"], check=False)
    if migration.returncode:
        raise NotReady(
            "建表失败，请排除问题后重新运行 mulin init。 "
            "The tables could not be created. Fix the problem, then run `mulin init` again."
        )


def _get_or_create_site(name: str, code: str) -> Place:
    """Return the sub-district; a new installation under the name of a community or village is that one's alone."""
    from django.utils import timezone

    from mulin.core.groups.committees import parse_community_name
    from mulin.core.places.queries import find_subdistrict
    from mulin.operations.installing.community_alone import create_community_alone

    community_name, kind = parse_community_name(name)
    if kind and find_subdistrict() is None:
        return create_community_alone(community_name, kind, code, timezone.now())
    return create_admin.get_or_create_street(name, code, timezone.now())


def _finish_installation(args: argparse.Namespace, path: Path, name: str, code: str) -> None:
    from django.conf import settings
    from django.db import transaction
    from django.urls import reverse
    from django.utils import timezone

    from mulin.core.access.actions.first_admin import create_first_admin_link

    with transaction.atomic():
        street = _get_or_create_site(name, code)
        token = create_first_admin_link(now=timezone.now())

    origin = settings.MULIN_ORIGIN
    lines = [f"{street.name}（{street.code}）", f"数据 data      {settings.HOME}", f"设置 settings  {path}"]
    lines.append("请按开通清单保存恢复密钥。 Save the recovery key as described in the checklist.")
    if not settings.HTTPS:
        lines.append(
            "未启用 HTTPS，仅适用于本机或封闭内网。 HTTPS is off. Use Mulin only on this computer or a closed network."
        )

    if args.service:
        bind = os.environ.get("MULIN_BIND", THIS_COMPUTER)
        address = SiteAddress(origin, bind=bind, private=parse_site_address(origin).private)
        commands = write_service_files(home=settings.HOME, settings=path, address=address)
        lines += ["\n以 root 身份运行 Run as root:", *(f"  {command}" for command in commands)]
    else:
        if settings.HTTPS:
            lines.append(
                "\nHTTPS 需由 Caddy 提供。 HTTPS requires Caddy. Generate its configuration with: mulin init --service"
            )
        settings_prefix = f"MULIN_SETTINGS={path} " if args.settings else ""
        lines.append(f"\n启动 Start:  {settings_prefix}mulin serve")

    if token:
        lines.append("\n请首位管理员在三天内打开此链接，仅可使用一次。如需新链接，请重新运行 mulin init。")
        lines.append(
            "The first administrator must open this single-use link within three days. "
            "For a new link, run `mulin init` again."
        )
        lines.append(f"  {origin}{reverse('first-steward')}?t={token}")
    else:
        lines.append(f"\n已有管理员，请登录 An administrator already exists. Sign in at: {origin}/in/staff/")
        lines.append("无法登录 Locked out: mulin steward 姓名 --login 登录名")
    sys.stdout.write("\n".join(lines) + "\n")
