"""A resident's pending notifications, and a worker who passes them on."""

from __future__ import annotations

from datetime import datetime

from mulin.core.gate import Viewer
from mulin.core.notifications import delivery_records, kinds, queries, receipts
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Person


def list_pending_texts(person: Person, now: datetime) -> list[str]:
    """Return a person's pending notifications as they would be read out at that moment."""
    pending = Notification.objects.filter(person=person, done_at=None).order_by("pk")
    return [notification.text for notification in kinds.refresh_notification_wording(pending, now)]


def deliver_pending_notifications(person: Person, now: datetime) -> list[str]:
    """Mark a person's pending notifications as told, and return their texts."""
    texts = list_pending_texts(person, now)
    delivery_records.mark_pending_as_delivered(
        Notification.objects.filter(person=person), outcome="told", by_ref="login:worker", now=now
    )
    return texts


def deliver_all_notifications(now: datetime) -> None:
    delivery_records.mark_pending_as_delivered(
        Notification.objects.all(), outcome="told", by_ref="login:worker", now=now
    )


def read_call_list(worker: Viewer, now: datetime) -> list[tuple[str, str]]:
    """The names and words on a worker's list, sorted."""
    recipients = list(queries.list_recipients_to_call_or_visit(worker))
    rows = queries.build_recipient_rows(recipients, worker, now)
    return sorted((row.contact.name, row.words) for row in rows)


def send_and_lose_pending_notifications(person: Person, now: datetime) -> None:
    """Let a gateway accept a person's pending notifications, and its receipt then say that they did not arrive."""
    pending = Notification.objects.filter(person=person, done_at=None)
    pending.update(way="wechat", receipt_id="7001")
    delivery_records.mark_pending_as_delivered(pending, outcome="sent", by_ref="system", now=now)
    receipts.record_undelivered_wechat_message(openid="o", receipt_id="7001", failure=Failure.BLOCKED, now=now)
