"""Access policies for logins, role grants, cards, API keys, saved views and the access log."""

from __future__ import annotations

from uuid import UUID

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.models import ApiKey, Card, Login, Look, RoleGrant, SavedView
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid


class LoginPolicy:
    """Access to logins: their owner, and the administrators of the place they belong to."""

    def visible(self, rows: QuerySet[Login], viewer: Viewer, purpose: str) -> QuerySet[Login]:
        """Return the viewer's own and managed logins; for the purpose `name`, staff get all active colleagues."""
        if purpose == "name":
            return rows.filter(kind=Login.Kind.STAFF, is_active=True) if viewer.grants else rows.none()

        own_uuid = viewer.ref.removeprefix("login:") if viewer.ref.startswith("login:") else None
        own_login = Q(uuid=own_uuid) if own_uuid else Q(pk__in=[])
        staff = Q(kind=Login.Kind.STAFF) & viewer.build_scope_filter("access.manage", "place__path")
        units = Q(kind=Login.Kind.UNIT) & viewer.build_scope_filter("access.manage", "group__place_path")
        residents = Q(kind=Login.Kind.RESIDENT) & viewer.build_scope_filter("access.manage", "person__place_path")
        return rows.filter(own_login | staff | units | residents)

    def may(self, viewer: Viewer, verb: str, row: Login) -> bool:
        """Allow an administrator anything, and the login's owner only to read."""
        if viewer.can("access.manage", row.home):
            return True
        return verb == "read" and viewer.ref == f"login:{row.uuid}"


def list_viewer_person_and_login_uuids(viewer: Viewer) -> list[UUID]:
    """Return the uuids under which the access log knows the viewer: as a resident and as a login."""
    person_uuid = parse_uuid(viewer.person)
    login_uuids = parse_ref_uuids([viewer.ref], "login:")
    return [person_uuid, *login_uuids] if person_uuid else login_uuids


class AccessLogPolicy:
    """Access to the access log: the person concerned, and administrators of the whole sub-district."""

    def visible(self, rows: QuerySet[Look], viewer: Viewer, purpose: str) -> QuerySet[Look]:
        if _is_subdistrict_administrator(viewer):
            return rows
        return rows.filter(subject__in=list_viewer_person_and_login_uuids(viewer))

    def may(self, viewer: Viewer, verb: str, row: Look) -> bool:
        """Allow only reading: the access log is never changed."""
        if verb != "read":
            return False
        return row.subject in list_viewer_person_and_login_uuids(viewer) or _is_subdistrict_administrator(viewer)


class ApiKeyPolicy:
    """Access to API keys: administrators of the whole sub-district."""

    def visible(self, rows: QuerySet[ApiKey], viewer: Viewer, purpose: str) -> QuerySet[ApiKey]:
        return rows if _is_subdistrict_administrator(viewer) else rows.none()

    def may(self, viewer: Viewer, verb: str, row: ApiKey) -> bool:
        """Allow an administrator of the whole sub-district to read, create and revoke API keys."""
        return _is_subdistrict_administrator(viewer)


def _is_subdistrict_administrator(viewer: Viewer) -> bool:
    """Return whether the viewer manages access for the whole sub-district; access log rows have no place."""
    # A sub-district's path has one slash ("BG/"); every place inside it has more.
    return any(grant.verb == "access.manage" and grant.path.count("/") <= 1 for grant in viewer.grants)


class SavedViewPolicy:
    """Access to saved views: their owner, and with the purpose `erasure` whoever erases residents at her place."""

    def visible(self, rows: QuerySet[SavedView], viewer: Viewer, purpose: str) -> QuerySet[SavedView]:
        if purpose == "erasure":
            return rows.filter(viewer.build_scope_filter("people.erase", "login__place__path"))
        return rows.filter(login__uuid__in=parse_ref_uuids([viewer.ref], "login:"))

    def may(self, viewer: Viewer, verb: str, row: SavedView) -> bool:
        return self.visible(SavedView.objects.filter(pk=row.pk), viewer, "read").exists()


def register_policies() -> None:
    gate.register(Login, LoginPolicy())
    gate.register(RoleGrant, gate.PermissionPolicy("access.manage", "place__path"))
    gate.register(Card, gate.PermissionPolicy("card.issue", "person__place_path"))
    gate.register(Look, AccessLogPolicy())
    gate.register(ApiKey, ApiKeyPolicy())
    gate.register(SavedView, SavedViewPolicy())
