"""Actions that lend a worker's role to a colleague for the dates of an absence."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.access.actions.access_thread import open_access_register_transaction
from mulin.core.access.actions.roles import build_grant_payload
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.refusals import BadGrant
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer

MANAGE = "access.manage"  # a role with this permission cannot be lent, only granted
LONGEST = timedelta(days=60)


def can_lend_role(grant: RoleGrant) -> bool:
    """Return whether a role can be lent to a stand-in: it is not itself lent and does not manage access."""
    return grant.stands_for_id is None and grant.role in ROLES and MANAGE not in ROLES[grant.role].verbs


def _require_role_holder_or_admin(grant: RoleGrant, by: Viewer) -> None:
    if by.ref != f"login:{grant.login.uuid}" and not by.can(MANAGE, grant.place.path):
        raise Http404


def appoint_stand_in(
    *, grant: RoleGrant, login: Login, starts_on: date, ends_on: date, by: Viewer, now: datetime
) -> RoleGrant:
    """Lend a role to a colleague between two dates, both inclusive.

    Raises
    ------
    BadGrant
        The dates are invalid, the role cannot be lent, or the colleague already has it.
    """
    _require_role_holder_or_admin(grant, by)
    today = to_local_date(now)
    if not today <= starts_on <= ends_on < starts_on + LONGEST:
        raise BadGrant(_("请填写起止日期：不早于今天，最长 60 天。"))
    if grant.ends_on is not None and ends_on > grant.ends_on:
        raise BadGrant(_("您的角色有效期至 %(day)s，结束日期不能晚于该日。") % {"day": grant.ends_on.isoformat()})
    is_active_colleague = login.kind == Login.Kind.STAFF and login.is_active and login != grant.login
    if not can_lend_role(grant) or not is_active_colleague:
        raise BadGrant(_("该同事不能代行此角色，请另选他人。"))

    with open_access_register_transaction(grant.place.path, by=by, now=now) as entries:
        if not RoleGrant.objects.current(today).filter(pk=grant.pk).exists():
            raise BadGrant(_("该角色已被移除。"))

        colleagues_grants = RoleGrant.objects.filter(login=login, role=grant.role, place=grant.place, ended_at=None)
        started_grants = colleagues_grants.filter(starts_on__lte=ends_on)
        has_overlap = any(other.ends_on is None or other.ends_on >= starts_on for other in started_grants)
        if has_overlap:
            raise BadGrant(_("该同事在此期间已有此角色。"))

        lent_grant = RoleGrant.objects.create(
            login=login, role=grant.role, place=grant.place, starts_on=starts_on, ends_on=ends_on, stands_for=grant
        )
        entries.add_entry("role.granted", **build_grant_payload(lent_grant))

    return lent_grant


def end_stand_in(*, grant: RoleGrant, by: Viewer, now: datetime) -> None:
    """End a stand-in's borrowed role early, from the next request on."""
    if grant.stands_for is None:
        raise Http404
    _require_role_holder_or_admin(grant.stands_for, by)
    with open_access_register_transaction(grant.place.path, by=by, now=now) as entries:
        if RoleGrant.objects.filter(pk=grant.pk, ended_at=None).update(ended_at=now):
            entries.add_entry("role.ended", grant=str(grant.uuid))
