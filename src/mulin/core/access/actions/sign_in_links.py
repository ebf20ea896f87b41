"""One-time sign-in links for the staff of a unit."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime, timedelta

from django.contrib.auth.hashers import make_password
from django.utils.translation import gettext as _

from mulin.core.access import tokens
from mulin.core.access.actions.access_thread import open_access_register_transaction
from mulin.core.access.models import Login, OneTimeLink
from mulin.core.access.refusals import BadLogin, LinkSpent, ShownOnce
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.places.permission import require_permission_at
from mulin.core.records.idempotency import claim_form_token

LINK_LIFETIME = timedelta(hours=72)


@dataclass(frozen=True)
class IssuedLink:
    """A new one-time sign-in link with its token, which is shown once and not stored."""

    link: OneTimeLink
    token: str = field(repr=False)


def create_unit_sign_in_link(group: Group, *, by: Viewer, now: datetime, key: str = "") -> IssuedLink:
    """Create a link with which a unit's staff can sign in once within three days.

    Raises
    ------
    BadLogin
        The group is not a unit that handles matters, or it has ended.
    """
    require_permission_at(by, "card.issue", group.place_path)
    has_ended = group.ended_on is not None and group.ended_on < to_local_date(now)
    if not group.answers or has_ended:
        raise BadLogin(_("只能为承办事项的单位生成登录链接。"))

    token = tokens.generate_token()
    with open_access_register_transaction(group.place_path, by=by, now=now) as entries:
        if claim_form_token(key, now=now) is not None:
            raise ShownOnce
        link = OneTimeLink.objects.create(
            group=group, token_mac=tokens.compute_mac("link", token), made_at=now, expires_at=now + LINK_LIFETIME
        )
        entries.add_entry("link.made", link=str(link.uuid), group=str(group.uuid))

    return IssuedLink(link, token)


def redeem_unit_sign_in_link(link: OneTimeLink | None, *, now: datetime) -> Login:
    """Use up a one-time link and return the unit's login; only one concurrent use succeeds. Writes no entry.

    Raises
    ------
    LinkSpent
        Used, expired, unknown, or the unit's login is closed.

    """
    if link is None:
        raise LinkSpent
    # One conditional update checks and uses up the link, so only one of two concurrent requests wins.
    if not OneTimeLink.objects.filter(pk=link.pk, used_at=None, expires_at__gt=now).update(used_at=now):
        raise LinkSpent

    group = link.group
    login, _created = Login.objects.get_or_create(
        username=f"unit-{group.uuid}",
        defaults={
            "display_name": group.name,
            "kind": Login.Kind.UNIT,
            "group": group,
            "password": make_password(None),
            "created_at": now,
        },
    )
    if not login.is_active:
        raise LinkSpent

    return login
