"""Retracting a wrong notification: unsent ones are dropped, and recipients get a correction."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import QuerySet

from mulin.core.notifications import actions, delivery_records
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
    got = rows.filter(outcome__in=DELIVERED_OUTCOMES).select_related("person").order_by("pk")
    heard = {row.person_id or row.number: row for row in got}
    for row in heard.values():
        draft = Addressee(row.number, row.person, row.place_path, phone=row.way in actions.REMOTE_CHANNELS)
        actions.queue_notifications(app=row.app, about=row.about, text=text, drafts=[draft], now=now)
    return len(heard)


def retitle_notifications(about: str, *, was: str, title: str) -> None:
    """Put a corrected title into the messages about a thread, so that nobody is read or shown the old one."""
    rows = list(Notification.objects.filter(about=about, text__contains=f"“{was}”"))
    for row in rows:
        row.text = row.text.replace(f"“{was}”", f"“{title}”")
        if row.short.get("title") == was:
            row.short["title"] = title
    Notification.objects.bulk_update(rows, ["text", "short"], batch_size=200)


def restore_lapsed_notifications(about: Sequence[str], at: datetime) -> None:
    """Requeue the earlier notifications that were made obsolete by the action taken at a given moment."""
    stopped = Notification.objects.filter(about__in=about, at__lt=at, done_at=at, outcome=Outcome.LAPSED)
    stopped.exclude(kind__startswith=DATE_KIND_PREFIX).update(done_at=None, outcome="")


def resend_to_corrected_phone(
    rows: Sequence[Notification], addressee: Addressee, *, by_text_message: bool, now: datetime
) -> list[Notification]:
    """Queue again what went, or was to go, to a wrong telephone number; return the new messages.

    What went there counts as never delivered, so no time to answer has started. Text messages use the number on
    the roll; where the right one is another (`by_text_message` is False), a worker calls instead.
    """
    by_phone = [row for row in rows if row.way in {Channel.CALL, Channel.SMS}]
    misdirected = [row for row in by_phone if row.outcome in {Outcome.TOLD, Outcome.SENT}]
    replaced = [*misdirected, *(row for row in rows if row.done_at is None)]
    Notification.objects.filter(pk__in=[row.pk for row in replaced]).update(done_at=now, outcome=Outcome.LAPSED)

    copies = [
        Notification(person=addressee.person, **{name: getattr(row, name) for name in _CONTENT_FIELDS})
        for row in sorted(replaced, key=lambda row: row.pk)
    ]
    actions.set_notification_channels_and_times([(addressee, row) for row in copies], now)
    for row in copies:
        if row.way == Channel.SMS and not by_text_message:
            row.way = Channel.CALL
            row.ready_at = now
    return Notification.objects.bulk_create(row for row in copies if row.way != Channel.NONE)
