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
    cutoff = compute_retention_cutoff(now, days)
    return Follow.objects.filter(at__lt=cutoff, thread__changed_at__lt=cutoff, thread__due=None).order_by("pk")


def register_retention() -> None:
    retention.register(
        RetentionCategory(
            name="notifications",
            title=_("通知记录"),
            days=HALF_A_YEAR,
            source=_("通知后无需保留；本地设定为半年，便于核查有无漏通知"),
            due=_list_expired_notifications,
            remove=retention.delete_rows,
        )
    )
    retention.register(
        RetentionCategory(
            name="notifications.follows",
            title=_("关注记录"),
            days=A_YEAR,
            source=_("事项不再更新后无需保留；本地设定为一年"),
            due=_list_expired_thread_subscriptions,
            remove=retention.delete_rows,
        )
    )
