"""Who sees what somebody is told: herself, and those who register people at her place."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.notifications.models import Follow, Notification, Wish

_withheld: dict[str, Callable[[Viewer], Q]] = {}


def withhold(app: str, condition: Callable[[Viewer], Q]) -> None:
    """Name the news that a member of staff must not see, such as that of a complaint about her."""
    _withheld[app] = condition


def worked_by(viewer: Viewer) -> Q:
    """The news that the viewer passes on."""
    return Q(viewer.scope("people.edit"), not_withheld(viewer))


def not_withheld(viewer: Viewer) -> Q:
    """Everything but what an app keeps from this member of staff."""
    return Q(*(~condition(viewer) for condition in _withheld.values() if viewer.grants))


class NotificationPolicy:
    """Hers, and her workers'."""

    def visible(self, rows: QuerySet[Notification], viewer: Viewer, purpose: str) -> QuerySet[Notification]:  # noqa: ARG002
        """Rows for any purpose."""
        own = Q(person__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        return rows.filter(own | viewer.scope("people.edit")).filter(not_withheld(viewer))

    def may(self, viewer: Viewer, verb: str, row: Notification) -> bool:
        """Reading follows `visible`; telling is the workers'."""
        allowed = verb == "read" or viewer.can("people.edit", row.place_path)
        return allowed and self.visible(Notification.objects.filter(pk=row.pk), viewer, "read").exists()


class WishPolicy:
    """How she wants to be told, and of what: hers, and her workers'."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:  # noqa: ARG002
        """Rows for any purpose."""
        own = Q(person__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        return rows.filter(own | viewer.scope("people.edit", "person__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Wish | Follow) -> bool:  # noqa: ARG002
        """She sets it herself, or a worker for her."""
        return str(row.person.uuid) == viewer.person or viewer.can("people.edit", row.person.place_path)


def register() -> None:
    """Name the policies."""
    gate.register(Notification, NotificationPolicy())
    gate.register(Wish, WishPolicy())
    gate.register(Follow, WishPolicy())
