"""Access to notifications: the recipient, and the staff who may edit people at the recipient's place."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.notifications.models import Follow, Notification, Wish
from mulin.core.registry import Registry

_withheld: Registry[str, Callable[[Viewer], Q]] = Registry()


def register_withheld_notifications(app: str, condition: Callable[[Viewer], Q]) -> None:
    """Register an app's filter for messages that a staff member must not see, such as complaints about them."""
    _withheld.add(app, condition)


def build_worker_scope_filter(viewer: Viewer) -> Q:
    """Return a filter for the notifications that the viewer delivers as a worker."""
    return Q(viewer.build_scope_filter("people.edit"), build_not_withheld_filter(viewer))


def build_not_withheld_filter(viewer: Viewer) -> Q:
    """Return a filter that excludes the notifications which an app hides from this staff member."""
    if not viewer.grants:
        return Q()
    return Q(*(~condition(viewer) for condition in _withheld.values()))


class NotificationPolicy:
    """Policy for notifications: visible to the recipient and to the workers of the recipient's place."""

    def visible(self, rows: QuerySet[Notification], viewer: Viewer, purpose: str) -> QuerySet[Notification]:
        is_own = Q(person__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        return rows.filter(is_own | viewer.build_scope_filter("people.edit")).filter(build_not_withheld_filter(viewer))

    def may(self, viewer: Viewer, verb: str, row: Notification) -> bool:
        """Allow reading any visible notification, and other actions only to the workers of its place."""
        is_allowed = verb == "read" or viewer.can("people.edit", row.place_path)
        return is_allowed and self.visible(Notification.objects.filter(pk=row.pk), viewer, "read").exists()


class NotificationPreferencePolicy:
    """Policy for preferences and follows: open to the resident and to the workers of the resident's place."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        is_own = Q(person__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        return rows.filter(is_own | viewer.build_scope_filter("people.edit", "person__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Wish | Follow) -> bool:
        """Allow the resident, or a worker of the resident's place, to do anything with the row."""
        return str(row.person.uuid) == viewer.person or viewer.can("people.edit", row.person.place_path)


def register_policies() -> None:
    gate.register(Notification, NotificationPolicy())
    gate.register(Wish, NotificationPreferencePolicy())
    gate.register(Follow, NotificationPreferencePolicy())
