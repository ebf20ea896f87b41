"""The one-time link with which the first administrator creates a login."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core.access import tokens
from mulin.core.access.actions.logins import create_staff_login
from mulin.core.access.actions.passwords import set_password
from mulin.core.access.actions.roles import grant_role
from mulin.core.access.actions.sign_in_links import LINK_LIFETIME
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.refusals import BadLogin
from mulin.core.gate import SYSTEM
from mulin.core.places.queries import find_subdistrict, is_community_alone, list_communities
from mulin.core.records.models import Once

KEY = PURPOSE = "first steward"  # one row holds the MAC, so a new link replaces the last


def _has_administrator() -> bool:
    return RoleGrant.objects.filter(role="steward").exists()


def create_first_admin_link(*, now: datetime) -> str:
    """Create the one-time link for the first administrator and return its token; "" if there has been one."""
    if _has_administrator():
        return ""
    token = tokens.generate_token()
    Once.objects.update_or_create(key=KEY, defaults={"result": tokens.compute_mac(PURPOSE, token), "at": now})
    return token


def is_first_admin_link_valid(macs: Sequence[str], *, now: datetime) -> bool:
    """Return whether the first administrator's link, given by its MACs, can still be used."""
    unexpired_links = Once.objects.filter(key=KEY, result__in=macs, at__gt=now - LINK_LIFETIME)
    return unexpired_links.exists() and not _has_administrator()


def create_first_admin_login(macs: Sequence[str], *, name: str, username: str, password: str, now: datetime) -> Login:
    """Use the one-time link to create the first administrator's login.

    Of two concurrent uses only one succeeds. A refused name or password leaves the link unused.
    """
    with transaction.atomic():
        place = find_subdistrict()
        message = _("链接已使用、已过期或不完整。")
        if place is None or not is_first_admin_link_valid(macs, now=now):
            raise BadLogin(message)

        # Deleting the row uses the link up; of two concurrent requests, only one finds a row to delete.
        deleted_count, _counts_by_model = Once.objects.filter(key=KEY).delete()
        if not deleted_count:
            raise BadLogin(message)

        login = create_staff_login(username=username, display_name=name, place=place, by=SYSTEM, now=now)
        grant_role(login, role="steward", place=place, by=SYSTEM, now=now)
        if is_community_alone():  # whoever sets one community up also does its work
            grant_role(login, role="secretary", place=list_communities().get(), by=SYSTEM, now=now)

        set_password(login, password=password, by=SYSTEM)

    return login
