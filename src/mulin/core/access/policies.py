"""Who sees logins, cards and looks."""

from __future__ import annotations

from uuid import UUID

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.access.models import ApiKey, Card, Login, Look, RoleGrant
from mulin.core.access.naming import uuids_of
from mulin.core.gate import Viewer
from mulin.core.typed import as_uuid


class LoginPolicy:
    """Logins are the steward's of the place they belong to; everybody sees her own."""

    def visible(self, rows: QuerySet[Login], viewer: Viewer, purpose: str) -> QuerySet[Login]:
        """Rows for any purpose; for `name`, staff see what their colleagues are called."""
        if purpose == "name":
            return rows.filter(kind=Login.Kind.STAFF, is_active=True) if viewer.grants else rows.none()
        own = viewer.ref.removeprefix("login:") if viewer.ref.startswith("login:") else None
        return rows.filter(
            (Q(uuid=own) if own else Q(pk__in=[]))
            | Q(kind=Login.Kind.STAFF) & viewer.scope("access.manage", "place__path")
            | Q(kind=Login.Kind.UNIT) & viewer.scope("access.manage", "group__place_path")
            | Q(kind=Login.Kind.RESIDENT) & viewer.scope("access.manage", "person__place_path")
        )

    def may(self, viewer: Viewer, verb: str, row: Login) -> bool:
        """Her own to read, the steward's to change."""
        return viewer.can("access.manage", row.home) or (verb == "read" and viewer.ref == f"login:{row.uuid}")


def own_subjects(viewer: Viewer) -> list[UUID]:
    """The uuids under which the access log knows the viewer: as a resident, and as the holder of her login."""
    return [*filter(None, [as_uuid(viewer.person)]), *uuids_of([viewer.ref], "login:")]


class LookPolicy:
    """Who looked: readable by the person concerned, and by a steward of the whole street."""

    def visible(self, rows: QuerySet[Look], viewer: Viewer, purpose: str) -> QuerySet[Look]:  # noqa: ARG002
        """Rows for any purpose."""
        if _whole(viewer):
            return rows
        return rows.filter(subject__in=own_subjects(viewer))

    def may(self, viewer: Viewer, verb: str, row: Look) -> bool:
        """Only ever read."""
        return verb == "read" and (row.subject in own_subjects(viewer) or _whole(viewer))


class ApiKeyPolicy:
    """Keys of programs: a steward of the whole street."""

    def visible(self, rows: QuerySet[ApiKey], viewer: Viewer, purpose: str) -> QuerySet[ApiKey]:  # noqa: ARG002
        """Rows for any purpose."""
        return rows if _whole(viewer) else rows.none()

    def may(self, viewer: Viewer, verb: str, row: ApiKey) -> bool:  # noqa: ARG002
        """Reading, making and revoking go together."""
        return _whole(viewer)


def _whole(viewer: Viewer) -> bool:
    """Whether the viewer manages access in the whole street: a look names no place."""
    return any(grant.verb == "access.manage" and grant.path.count("/") <= 1 for grant in viewer.grants)


def register() -> None:
    """Name the policies."""
    gate.register(Login, LoginPolicy())
    gate.register(RoleGrant, gate.Holders("access.manage", "place__path"))
    gate.register(Card, gate.Holders("card.issue", "person__place_path"))
    gate.register(Look, LookPolicy())
    gate.register(ApiKey, ApiKeyPolicy())
