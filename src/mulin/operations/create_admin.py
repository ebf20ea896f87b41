"""The `mulin steward` command, which creates the first administrator or recovers a locked-out one."""

from __future__ import annotations

import argparse
import os
import sys
from datetime import datetime
from typing import TYPE_CHECKING, Any

from mulin.operations import address_parsing
from mulin.operations.django_setup import prepare

if TYPE_CHECKING:
    from mulin.core.places.models import Place

LOGIN = "steward"
ROLE = "steward"


def add_create_admin_parser(commands: Any) -> None:
    parser: argparse.ArgumentParser = commands.add_parser(
        "steward", help="issue a one-time password for an administrator"
    )
    parser.add_argument("name", help="the administrator's name, as shown to colleagues")
    parser.add_argument("--login", default=LOGIN, metavar="LOGIN", help=f"login name (default: {LOGIN})")
    parser.add_argument(
        "--street", default="", metavar="NAME", help="name of the sub-district (empty installations only)"
    )
    parser.add_argument(
        "--code",
        default="",
        metavar="CODE",
        help="sub-district code, 2 to 8 capital letters (empty installations only)",
    )
    parser.set_defaults(run=run_create_admin_command)


def run_create_admin_command(args: argparse.Namespace) -> int:
    """Create or reset an administrator and print the one-time password; return 0, or 2 on refusal."""
    prepare()
    from django.conf import settings
    from django.utils import timezone

    from mulin.core.refusals import Refusal
    from mulin.operations.serving.preflight import count_pending_migrations

    if count_pending_migrations():
        sys.stderr.write("请先运行 mulin migrate。 Run `mulin migrate` first.\n")
        return 2
    try:
        login, password = create_or_reset_admin(
            name=args.name, username=args.login, street_name=args.street, code=args.code, now=timezone.now()
        )
    except Refusal as refusal:
        sys.stderr.write(f"{refusal}\n")
        return 2

    origin = address_parsing.build_site_origin(os.environ.get("MULIN_HOSTS", ""), https=settings.HTTPS)
    sys.stdout.write(
        f"登录名 login     {login}\n初始密码 first password  {password}\n"
        f"请在七天内打开 {origin}/in/staff/ ，修改密码并设置两步验证。该密码仅显示一次。\n"
        "Sign in at this address within seven days, choose your own password, then set up two-step verification. "
        "This password is shown only once.\n"
    )
    return 0


def create_or_reset_admin(*, name: str, username: str, street_name: str, code: str, now: datetime) -> tuple[str, str]:
    """Create or reset an administrator's account; return its username and initial password.

    On an empty installation the sub-district is created first. An existing administrator gets a new initial
    password, may set up the second factor again, and is signed out everywhere. Every step is recorded in
    the register as done by the system.
    """
    from django.db import transaction
    from django.utils.translation import gettext as _

    from mulin.core import events
    from mulin.core.access import actions
    from mulin.core.access.models import Login
    from mulin.core.dates import to_local_date
    from mulin.core.gate import SYSTEM
    from mulin.core.refusals import Refusal

    with transaction.atomic():
        street = get_or_create_street(street_name, code, now)
        if not Login.objects.exists():
            events.publish_event(events.FirstAdminCreated(now))

        login = Login.objects.filter(username=username).first()
        if login is None:
            login = actions.create_staff_login(username=username, display_name=name, place=street, by=SYSTEM, now=now)
            actions.grant_role(login, role=ROLE, place=street, by=SYSTEM, now=now)
        elif not login.role_grants.current(to_local_date(now)).filter(role=ROLE).exists():
            raise Refusal(_("登录名“%(name)s”已被占用，请用 --login 另行指定。") % {"name": username})
        else:
            actions.enable_login(login, by=SYSTEM, now=now)
            actions.reset_second_factor(login, by=SYSTEM, now=now)
        return login.username, actions.issue_initial_password(login, by=SYSTEM, now=now)


def get_or_create_street(name: str, code: str, now: datetime) -> Place:
    """Return the sub-district, creating it on an empty installation."""
    from django.utils.translation import gettext as _

    from mulin.core.access.models import Login
    from mulin.core.gate import SYSTEM
    from mulin.core.places.actions import add_place
    from mulin.core.places.models import Kind
    from mulin.core.places.queries import find_subdistrict
    from mulin.core.practices.actions import disable_optional_features
    from mulin.core.practices.state import load_feature_switches
    from mulin.core.refusals import Refusal

    existing_street = find_subdistrict()
    if existing_street is not None:
        # A sub-district that was made by an import, and that nobody has used yet, starts like a new one.
        is_in_use = Login.objects.exists() or load_feature_switches().settings
        if not is_in_use:
            disable_optional_features(street=existing_street, now=now)
        return existing_street

    if not (name and code):
        raise Refusal(_("尚未创建街道。请运行：mulin steward 姓名 --street 某某街道 --code BG"))
    street = add_place(parent=None, kind=Kind.STREET, code=code, name=name, by=SYSTEM, now=now)
    disable_optional_features(street=street, now=now)
    return street
