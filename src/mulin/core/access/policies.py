"""Access policies for logins, role grants, cards, API keys and the access log."""

from __future__ import annotations

from uuid import UUID

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.access.models import ApiKey, Card, Login, Look, RoleGrant
from mulin.core.access.naming import uuids_of
from mulin.core.gate import Viewer
from mulin.core.typed import as_uuid


class LoginPolicy:
    """Access to logins: their owner, and the administrators of the place they belong to."""

    def visible(self, rows: QuerySet[Login], viewer: Viewer, purpose: str) -> QuerySet[Login]:
        """Return the viewer's own and managed logins; for the purpose `name`, staff get all active colleagues."""
        if purpose == "name":
            return rows.filter(kind=Login.Kind.STAFF, is_active=True) if viewer.grants else rows.none()
        own = viewer.ref.removeprefix("login:") if viewer.ref.startswith("login:") else None
        return rows.filter(
            (Q(uuid=own) if own else Q(pk__in=[]))
            | Q(kind=Login.Kind.STAFF) & viewer.build_scope_filter("access.manage", "place__path")
            | Q(kind=Login.Kind.UNIT) & viewer.build_scope_filter("access.manage", "group__place_path")
            | Q(kind=Login.Kind.RESIDENT) & viewer.build_scope_filter("access.manage", "person__place_path")
        )

    def may(self, viewer: Viewer, verb: str, row: Login) -> bool:
        """Allow an administrator anything, and the login's owner only to read."""
        return viewer.can("access.manage", row.home) or (verb == "read" and viewer.ref == f"login:{row.uuid}")


def own_subjects(viewer: Viewer) -> list[UUID]:
    """Return the uuids under which the access log knows the viewer: as a resident and as a login."""
    return [*filter(None, [as_uuid(viewer.person)]), *uuids_of([viewer.ref], "login:")]


class LookPolicy:
    """Access to the access log: the person concerned, and administrators of the whole street."""

    def visible(self, rows: QuerySet[Look], viewer: Viewer, purpose: str) -> QuerySet[Look]:  # noqa: ARG002
        if _whole(viewer):
            return rows
        return rows.filter(subject__in=own_subjects(viewer))

    def may(self, viewer: Viewer, verb: str, row: Look) -> bool:
        """Allow only reading: the access log is never changed."""
        return verb == "read" and (row.subject in own_subjects(viewer) or _whole(viewer))


class ApiKeyPolicy:
    """Access to API keys: administrators of the whole street."""

    def visible(self, rows: QuerySet[ApiKey], viewer: Viewer, purpose: str) -> QuerySet[ApiKey]:  # noqa: ARG002
        return rows if _whole(viewer) else rows.none()

    def may(self, viewer: Viewer, verb: str, row: ApiKey) -> bool:  # noqa: ARG002
        """Allow a street-wide administrator to read, create and revoke API keys."""
        return _whole(viewer)


def _whole(viewer: Viewer) -> bool:
    """Return whether the viewer manages access for the whole street; access log rows have no place."""
    return any(grant.verb == "access.manage" and grant.path.count("/") <= 1 for grant in viewer.grants)


def register() -> None:
    gate.register(Login, LoginPolicy())
    gate.register(RoleGrant, gate.Holders("access.manage", "place__path"))
    gate.register(Card, gate.Holders("card.issue", "person__place_path"))
    gate.register(Look, LookPolicy())
    gate.register(ApiKey, ApiKeyPolicy())
