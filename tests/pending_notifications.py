"""A resident's pending notifications, and a worker who passes them on."""

from __future__ import annotations

from datetime import datetime

from mulin.core.gate import Viewer
from mulin.core.notifications import delivery_records, kinds, queries
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Person


def waiting_for(person: Person, now: datetime) -> list[str]:
    """Return a person's pending notifications as they would be read out at that moment."""
    return [
        row.text
        for row in kinds.refresh_notification_wording(
            Notification.objects.filter(person=person, done_at=None).order_by("pk"), now
        )
    ]


def ring(person: Person, now: datetime) -> list[str]:
    """Mark a person's pending notifications as told, and return their texts."""
    texts = waiting_for(person, now)
    delivery_records.mark_pending_as_delivered(
        Notification.objects.filter(person=person), outcome="told", by_ref="login:worker", now=now
    )
    return texts


def ring_everybody(now: datetime) -> None:
    delivery_records.mark_pending_as_delivered(
        Notification.objects.all(), outcome="told", by_ref="login:worker", now=now
    )


def read_call_list(worker: Viewer, now: datetime) -> list[tuple[str, str]]:
    """The names and words on a worker's list, sorted."""
    return sorted(
        (line.contact.name, line.words)
        for line in queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(worker)), worker, now)
    )
