"""Retention periods of notifications and follows."""

from __future__ import annotations

from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core.notifications.models import Follow, Notification
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

HALF_A_YEAR = 183
A_YEAR = 365


def _list_expired_notifications(now: datetime, days: int) -> QuerySet[Notification]:
    return Notification.objects.filter(done_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_expired_thread_subscriptions(now: datetime, days: int) -> QuerySet[Follow]:
    since = compute_retention_cutoff(now, days)
    return Follow.objects.filter(at__lt=since, thread__changed_at__lt=since, thread__due=None).order_by("pk")


def register_retention() -> None:
    source = _("说到了就不再需要；半年是本地定的，好查有没有漏说")
    retention.register(
        RetentionCategory(
            "notifications", _("告诉过谁什么"), HALF_A_YEAR, source, _list_expired_notifications, retention.delete_rows
        )
    )
    source = _("事情没有动静以后就不再需要；一年是本地定的")
    retention.register(
        RetentionCategory(
            "notifications.follows",
            _("谁关注了什么"),
            A_YEAR,
            source,
            _list_expired_thread_subscriptions,
            retention.delete_rows,
        )
    )
