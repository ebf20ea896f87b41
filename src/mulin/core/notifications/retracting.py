"""Retracting a wrong notification: unsent ones are dropped, and recipients get a correction."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import QuerySet

from mulin.core.notifications import actions, delivery_records, kinds
from mulin.core.notifications.actions import Addressee
from mulin.core.notifications.models import DATE_KIND_PREFIX, DELIVERED_OUTCOMES, Channel, Notification

Outcome = Notification.Outcome
_CONTENT_FIELDS = ("app", "number", "about", "place_path", "text", "kind", "short", "dates", "link", "stale_at", "at")


def list_notifications_created_at(about: str, at: datetime) -> QuerySet[Notification]:
    """Return the notifications about a thread or arrangement that the action at a given moment created."""
    return Notification.objects.filter(about=about, at=at)


def retract_notifications(rows: QuerySet[Notification], *, text: str, now: datetime) -> int:
    """Cancel pending messages and send `text` to those who already got one; return how many they are."""
    delivery_records.expire_pending_notifications(rows, now)

    delivered_notifications = rows.filter(outcome__in=DELIVERED_OUTCOMES).select_related("person").order_by("pk")
    latest_by_recipient = {
        notification.person_id or notification.number: notification for notification in delivered_notifications
    }
    for notification in latest_by_recipient.values():
        draft = Addressee(
            notification.number,
            notification.person,
            notification.place_path,
            phone=notification.way in actions.REMOTE_CHANNELS,
            sms=notification.way == Channel.SMS,  # a call would wait, and later texts would overtake it
        )
        actions.queue_notifications(app=notification.app, about=notification.about, text=text, drafts=[draft], now=now)
    return len(latest_by_recipient)


def retitle_notifications(about: str, *, old_title: str, title: str) -> None:
    """Put a corrected title into the messages about a thread, so that nobody is read or shown the old one."""
    notifications = list(Notification.objects.filter(about=about, text__contains=f"“{old_title}”"))
    for notification in notifications:
        notification.text = notification.text.replace(f"“{old_title}”", f"“{title}”")
        if notification.short.get("title") == old_title:
            notification.short["title"] = title
    Notification.objects.bulk_update(notifications, ["text", "short"], batch_size=200)


def restore_lapsed_notifications(about: Sequence[str], at: datetime) -> None:
    """Requeue the earlier notifications that were made obsolete by the action taken at a given moment.

    Messages about dates (`DATE_KIND_PREFIX`) are not requeued. A person has one pending message about a subject's
    dates, which `appointments` composes anew at each change, so a caller that restores a date must announce it again.
    """
    lapsed_notifications = Notification.objects.filter(about__in=about, at__lt=at, done_at=at, outcome=Outcome.LAPSED)
    lapsed_notifications.exclude(kind__startswith=DATE_KIND_PREFIX).update(done_at=None, outcome="")


def resend_to_corrected_phone(
    notifications: Sequence[Notification], addressee: Addressee, *, by_text_message: bool, now: datetime
) -> list[Notification]:
    """Queue again what went, or was to go, to a wrong telephone number; return the new messages.

    What went there counts as never delivered, so no time to answer has started. `by_text_message` says whether a text
    message would go to the corrected number. If it would not, a worker calls instead.
    """
    misdirected = [
        notification
        for notification in notifications
        if notification.way in {Channel.CALL, Channel.SMS} and notification.outcome in {Outcome.TOLD, Outcome.SENT}
    ]
    pending = [notification for notification in notifications if notification.done_at is None]
    replaced = sorted([*misdirected, *pending], key=lambda notification: notification.pk)
    replaced_ids = [notification.pk for notification in replaced]
    Notification.objects.filter(pk__in=replaced_ids).update(done_at=now, outcome=Outcome.LAPSED)

    copies = []
    for notification in replaced:
        content = {name: getattr(notification, name) for name in _CONTENT_FIELDS}
        copies.append(Notification(person=addressee.person, **content))

    actions.set_notification_channels_and_times([(addressee, notification) for notification in copies], now)
    for notification in copies:
        if notification.way == Channel.SMS and not by_text_message:
            notification.way = Channel.CALL
            notification.ready_at = now
        if notification.way == Channel.CALL and kinds.get_notification_kind(notification.kind).is_gateway_only:
            notification.way = Channel.NONE
    return Notification.objects.bulk_create(notification for notification in copies if notification.way != Channel.NONE)
