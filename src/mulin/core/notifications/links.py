"""Signed links in notifications, which open the recipient's messages on one subject without signing in."""

from __future__ import annotations

from datetime import timedelta

from django.conf import settings
from django.core import signing
from django.urls import reverse

from mulin.core.notifications.models import Notification, build_recipient_filter
from mulin.core.web.public_links import to_public_url

SALT = "notifications.message"
LINK_LIFETIME = timedelta(days=30)


def build_message_path(notification: Notification) -> str:
    """Return the signed path of a notification's page, or "" if its recipient is not registered."""
    if notification.person is None:
        return ""
    token = signing.dumps([notification.uuid.hex, notification.person.uuid.hex], salt=SALT)
    return reverse("notifications:message", query={"t": token})


def build_message_url(row: Notification) -> str:
    """Return the absolute signed URL of a notification's page; for an unregistered recipient its own link, or ""."""
    path = build_message_path(row) if row.person_id else row.link
    return to_public_url(f"{settings.MULIN_ORIGIN}{path}") if path else ""


def find_message_by_token(token: str) -> Notification | None:
    """Return the notification of a valid link token, unless it has been reassigned to another person."""
    try:
        notification_uuid, person_uuid = signing.loads(token, salt=SALT, max_age=LINK_LIFETIME)
    except signing.BadSignature:
        return None

    notifications = Notification.objects.filter(
        build_recipient_filter(), uuid=notification_uuid, person__uuid=person_uuid
    )
    return notifications.select_related("person").first()
