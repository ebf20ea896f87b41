"""Actions that grant and revoke roles."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.core.access.actions.access_thread import (
    open_access_register_transaction,
    require_permission_to_manage_login,
    require_remaining_administrator,
)
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.refusals import BadGrant
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records.idempotency import claim_form_token, store_form_token_result


def require_role_grantable(login: Login) -> None:
    """Refuse a role for a login that is no worker's, or is disabled."""
    if login.kind != Login.Kind.STAFF:
        raise BadGrant(_("只能为工作人员账号授予角色。"))
    if not Login.objects.filter(pk=login.pk, is_active=True).exists():
        raise BadGrant(_("该账号已停用。"))


def grant_role(
    login: Login,
    *,
    role: str,
    place: Place,
    by: Viewer,
    now: datetime,
    starts_on: date | None = None,
    ends_on: date | None = None,
    key: str = "",
) -> RoleGrant:
    """Grant a staff login a role for a place and all below it, by default from today and without an end."""
    require_permission_at(by, "access.manage", place.path)
    start = starts_on or to_local_date(now)
    if role not in ROLES:
        raise BadGrant(_("角色“%(role)s”不存在。") % {"role": role})
    if ends_on is not None and ends_on < start:
        raise BadGrant(_("结束日期不能早于开始日期。"))

    with open_access_register_transaction(place.path, by=by, now=now) as entries:
        earlier_uuid = claim_form_token(key, now=now)
        if earlier_uuid is not None:
            return RoleGrant.objects.get(uuid=UUID(earlier_uuid))
        require_role_grantable(login)

        held_grants = RoleGrant.objects.current(start).filter(login=login, role=role, place=place)
        if role == "steward" and ends_on is None:  # an interim administrator must be able to take over for good
            held_grants = held_grants.filter(ends_on=None)
        if held_grants.exists():
            raise BadGrant(_("该账号已有此角色。"))

        grant = RoleGrant.objects.create(login=login, role=role, place=place, starts_on=start, ends_on=ends_on)
        entries.add_entry("role.granted", **build_grant_payload(grant))
        store_form_token_result(key, str(grant.uuid))

    return grant


def build_grant_payload(grant: RoleGrant) -> dict[str, str]:
    """Return a role grant's register entry payload, which `mulin verify` compares with the table."""
    stand_in_fields = {"for": str(grant.stands_for.uuid)} if grant.stands_for else {}
    return {
        **stand_in_fields,
        "grant": str(grant.uuid),
        "login": str(grant.login.uuid),
        "role": grant.role,
        "place": str(grant.place.uuid),
        "from": grant.starts_on.isoformat(),
        "until": grant.ends_on.isoformat() if grant.ends_on else "",
    }


def revoke_role(grant: RoleGrant, *, by: Viewer, now: datetime) -> None:
    """Revoke a role grant from the next request on."""
    require_permission_at(by, "access.manage", grant.place.path)
    require_permission_to_manage_login(by, grant.login)
    with open_access_register_transaction(grant.place.path, by=by, now=now) as entries:
        open_grant = RoleGrant.objects.filter(pk=grant.pk, ended_at=None)
        require_remaining_administrator(open_grant, now=now)
        if open_grant.update(ended_at=now):
            grant.ended_at = now
            entries.add_entry("role.ended", grant=str(grant.uuid))


def renew_last_administrator(*, now: datetime) -> None:
    """Grant the last administrator her role again, without an end, if nobody would hold it tomorrow.

    No action leads there, but the data of an earlier release may, and nobody could manage logins any more.
    """
    tomorrow = to_local_date(now) + timedelta(days=1)
    admin_grants = RoleGrant.objects.filter(role="steward", ended_at=None, login__is_active=True)
    if admin_grants.current(tomorrow).exists():
        return

    last_grant = admin_grants.filter(ends_on__lt=tomorrow).order_by("ends_on", "pk").last()
    if last_grant is not None:
        grant_role(last_grant.login, role="steward", place=last_grant.place, by=SYSTEM, now=now)
