"""Recording when a notification reached its recipient: sent in full, confirmed online or told by a worker."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from django.db import transaction
from django.db.models import QuerySet

from mulin.core.notifications import kinds
from mulin.core.notifications.models import DELIVERED_OUTCOMES, Notification


def list_delivered_notifications(about: Iterable[str], *, kind: str = "") -> QuerySet[Notification]:
    """Return the delivered notifications about these references, oldest first; `done_at` is the time."""
    notifications = Notification.objects.filter(about__in=list(about), outcome__in=DELIVERED_OUTCOMES)
    if kind:
        notifications = notifications.filter(kind=kind)
    return notifications.order_by("done_at", "pk")


def mark_notifications_delivered(
    notifications: Sequence[Notification], *, outcome: str, by_ref: str, now: datetime
) -> None:
    """Mark notifications as delivered and call their apps' hooks, once per row.

    A kind with a `reword` hook changes its text on the instances only. The caller has done that before passing them
    on, so their `text` and `short` are saved here as the record of what the recipient was told.
    """
    with transaction.atomic():
        requested_rows = Notification.objects.filter(pk__in=[notification.pk for notification in notifications])
        undelivered_rows = requested_rows.exclude(outcome__in=DELIVERED_OUTCOMES)
        old_outcomes = dict(undelivered_rows.order_by("pk").select_for_update().values_list("pk", "outcome"))
        newly_delivered = [notification for notification in notifications if notification.pk in old_outcomes]
        for notification in newly_delivered:
            notification.done_at = now
            notification.done_by = by_ref
            notification.outcome = outcome

        Notification.objects.filter(pk__in=list(old_outcomes)).update(done_at=now, done_by=by_ref, outcome=outcome)
        reworded_notifications = [
            notification for notification in newly_delivered if kinds.get_notification_kind(notification.kind).reword
        ]
        Notification.objects.bulk_update(reworded_notifications, ["text", "short"], batch_size=200)

        for notification in newly_delivered:
            kind = kinds.get_notification_kind(notification.kind)
            # Delivered rows were excluded above, so the only possible old outcome is "lapsed": the notification was
            # expired while a worker or a gateway was already passing it on.
            had_lapsed = bool(old_outcomes[notification.pk])
            hook = kind.on_told_late if had_lapsed else kind.on_told
            if hook:
                hook(notification, now)


def mark_pending_as_delivered(
    notifications: QuerySet[Notification], *, outcome: str, by_ref: str, now: datetime
) -> None:
    """Reword pending notifications as of now and mark them as delivered; stale ones lapse instead."""
    pending_notifications = list(notifications.filter(done_at=None).order_by("pk"))
    if not pending_notifications:
        return

    current_notifications = kinds.refresh_notification_wording(pending_notifications, now)
    expire_outdated_notifications(pending_notifications, current_notifications, now)
    mark_notifications_delivered(current_notifications, outcome=outcome, by_ref=by_ref, now=now)


def expire_pending_notifications(notifications: QuerySet[Notification], now: datetime) -> int:
    """Mark the given notifications as expired if they are still pending, and return how many were."""
    return notifications.filter(done_at=None).update(done_at=now, outcome=Notification.Outcome.LAPSED)


def expire_gateway_only_notifications(notifications: QuerySet[Notification], now: datetime) -> None:
    """Expire those of the given notifications that are not worth the call or visit that they are about to become."""
    expire_pending_notifications(notifications.filter(kind__in=kinds.list_gateway_only_kinds()), now)


def expire_outdated_notifications(
    notifications: Sequence[Notification], current: Sequence[Notification], now: datetime
) -> int:
    """Expire the pending notifications that are not among `current`, and return how many there were."""
    stale_ids = {notification.pk for notification in notifications} - {notification.pk for notification in current}
    if not stale_ids:
        return 0
    return expire_pending_notifications(Notification.objects.filter(pk__in=stale_ids), now)
