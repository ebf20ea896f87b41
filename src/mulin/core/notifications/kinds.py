"""The registry of notification kinds that are worded at delivery, or whose app is told of their delivery."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.registry import Registry


@dataclass(frozen=True)
class MessageWording:
    """A notification's full text and optional short form."""

    text: str
    short: ShortMessage | None = None


@dataclass(frozen=True)
class NotificationKind:
    """An app's hooks for the notifications that carry this `name`.

    `reword(rows, now)` returns, by primary key, each row's wording as of now, or None if it is stale; a row
    it leaves out keeps its text. It only reads, in a fixed number of queries: the call list uses it too.
    `on_told(row, now)` runs in the transaction that records the delivery. The app is waiting for that, so
    such a message is passed on at once, even to a person who asked for no notifications.
    `on_told_late(row, now)` runs when a message is delivered that had lapsed while being passed on.
    `on_taken_back(row, now)` undoes `on_told` when a provider's receipt says that the message did not arrive.
    With `at_once` the message does not wait for a digest.
    With `never_muted` it is passed on at once, even to a person who asked for no notifications, without any hook.
    With `is_gateway_only` it is not worth a call or a visit, and lapses where it would become one.
    """

    name: str
    reword: Callable[[Sequence[Notification], datetime], Mapping[int, MessageWording | None]] | None = None
    on_told: Callable[[Notification, datetime], None] | None = None
    on_told_late: Callable[[Notification, datetime], None] | None = None
    at_once: bool = False
    never_muted: bool = False
    on_taken_back: Callable[[Notification, datetime], None] | None = None
    is_gateway_only: bool = False


_kinds: Registry[str, NotificationKind] = Registry()


def register(kind: NotificationKind) -> None:
    """Register a notification kind, in `AppConfig.ready`."""
    _kinds.add(kind.name, kind)


def get_notification_kind(name: str) -> NotificationKind:
    """Return the notification kind with this name, or one without hooks if none is registered."""
    return _kinds.get(name) or NotificationKind(name)


def list_awaited_kinds() -> list[str]:
    """Return the names of the notification kinds whose app waits for their delivery."""
    return [kind.name for kind in _kinds.values() if kind.on_told]


def list_gateway_only_kinds() -> list[str]:
    """Return the names of the notification kinds that no worker passes on."""
    return [kind.name for kind in _kinds.values() if kind.is_gateway_only]


def list_reworded_kinds() -> list[str]:
    """Return the names of the notification kinds whose text is composed afresh at delivery time."""
    return [kind.name for kind in _kinds.values() if kind.reword]


def _reword_notifications(kind: NotificationKind, notifications: list[Notification], now: datetime) -> set[int]:
    """Give notifications of one kind their wording as of now, and return the ids of those that have become stale."""
    if kind.reword is None or not notifications:
        return set()

    notifications_by_id = {notification.pk: notification for notification in notifications}
    stale_ids = set()
    for notification_id, wording in kind.reword(list(notifications_by_id.values()), now).items():
        if wording is None:
            stale_ids.add(notification_id)
        else:
            notification = notifications_by_id[notification_id]
            notification.text = wording.text
            notification.short = wording.short.serialize_fields() if wording.short else {}
    return stale_ids


def refresh_notification_wording(rows: Iterable[Notification], now: datetime) -> list[Notification]:
    """Update each pending notification's text as of now, without saving; return those that are not stale."""
    rows = list(rows)
    pending_notifications = [notification for notification in rows if notification.done_at is None]
    stale_ids = {
        notification.pk
        for notification in pending_notifications
        if notification.stale_at and notification.stale_at <= now
    }

    for name in sorted({notification.kind for notification in pending_notifications}):
        current_of_kind = [
            notification
            for notification in pending_notifications
            if notification.kind == name and notification.pk not in stale_ids
        ]
        stale_ids |= _reword_notifications(get_notification_kind(name), current_of_kind, now)

    return [notification for notification in rows if notification.pk not in stale_ids]
