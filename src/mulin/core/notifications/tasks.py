"""Tasks for the notifications that a worker has to deliver by telephone or at the door."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import Exists, F, OuterRef, Q, QuerySet, Value
from django.db.models.functions import Coalesce, Greatest, Least
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core.gate import Viewer
from mulin.core.notifications import rules
from mulin.core.notifications.actions import MANUAL_CHANNELS
from mulin.core.notifications.models import Notification, build_recipient_filter
from mulin.core.notifications.policies import build_worker_scope_filter
from mulin.core.notifications.queries import HAS_NO_ADDRESS
from mulin.core.records import tasks

PERMISSION = "people.edit"
A_DAY = timedelta(days=1)


def _list_pending_calls_and_visits(viewer: Viewer) -> QuerySet[Notification]:
    return Notification.objects.filter(
        build_recipient_filter(), build_worker_scope_filter(viewer), done_at=None, way__in=MANUAL_CHANNELS
    )


def _list_most_urgent_notification(viewer: Viewer, _now: datetime) -> QuerySet[Notification]:
    """Return only the most urgent notification, which stands for the whole call list as one task.

    A call is due the next day, or sooner if the message would go stale.
    """
    next_day = F("ready_at") + A_DAY
    day_before_expiry = Coalesce(F("stale_at") - A_DAY, next_day)  # not every message expires
    due_at = Greatest("ready_at", Least(next_day, day_before_expiry))  # but never before it is ready
    most_urgent_id = (
        _list_pending_calls_and_visits(viewer).annotate(due_at=due_at).order_by("due_at", "pk").values("pk")[:1]
    )
    return Notification.objects.filter(pk__in=most_urgent_id).annotate(due_at=due_at)


def _list_unreachable_recipients(viewer: Viewer, now: datetime) -> QuerySet[Notification]:
    """Return one message for each person who has no telephone or address, or was tried repeatedly in vain."""
    notifications = (
        _list_pending_calls_and_visits(viewer)
        .filter(HAS_NO_ADDRESS | Q(tries__gte=rules.MAX_FAILED_CONTACTS))
        .exclude(stale_at__lte=now)
    )
    earlier_notifications = notifications.filter(
        Q(person=OuterRef("person")) | Q(number=OuterRef("number")), pk__lt=OuterRef("pk")
    )
    return notifications.exclude(Exists(earlier_notifications))


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="notifications.tell",
            title=_("通知居民"),
            verb=PERMISSION,
            rows=_list_most_urgent_notification,
            day="due_at",
            text=Value(""),
            key="uuid",
            icon="megaphone",
            url=lambda _key: reverse("notifications:waiting"),
        )
    )
    tasks.register(
        tasks.TaskType(
            name="notifications.unreachable",
            title=_("改用其他方式通知联系不上的居民"),
            verb=PERMISSION,
            rows=_list_unreachable_recipients,
            day="ready_at",
            text=Value(""),
            key="uuid",
            person="person__uuid",
            icon="megaphone",
            url=lambda _key: reverse("notifications:waiting", query={"reach": "no"}),
            pile_url=lambda: reverse("notifications:waiting", query={"reach": "no"}),
        )
    )
