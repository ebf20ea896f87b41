"""Tasks for the notifications that a worker has to deliver by telephone or at the door."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import Exists, F, OuterRef, Q, QuerySet, Value
from django.db.models.functions import Coalesce, Greatest, Least
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core.gate import Viewer
from mulin.core.notifications import rules
from mulin.core.notifications.actions import LISTED
from mulin.core.notifications.models import HERE, Notification
from mulin.core.notifications.policies import worked_by
from mulin.core.notifications.queries import NOWHERE
from mulin.core.records import owed

VERB = "people.edit"
A_DAY = timedelta(days=1)


def _listed(viewer: Viewer) -> QuerySet[Notification]:
    return Notification.objects.filter(HERE, worked_by(viewer), done_at=None, way__in=LISTED)


def _most_pressing(viewer: Viewer, _now: datetime) -> QuerySet[Notification]:
    """Return only the most urgent notification, which stands for the whole call list as one task.

    A call is due the next day, or sooner if the message would go stale.
    """
    next_day = F("ready_at") + A_DAY
    due_at = Greatest("ready_at", Least(next_day, Coalesce(F("stale_at") - A_DAY, next_day)))
    first = _listed(viewer).annotate(due_at=due_at).order_by("due_at", "pk").values("pk")[:1]
    return Notification.objects.filter(pk__in=first).annotate(due_at=due_at)


def _unreachable(viewer: Viewer, now: datetime) -> QuerySet[Notification]:
    """Return one message for each person who has no telephone or address, or was tried repeatedly in vain."""
    rows = _listed(viewer).filter(NOWHERE | Q(tries__gte=rules.UNANSWERED)).exclude(stale_at__lte=now)
    earlier = rows.filter(Q(person=OuterRef("person")) | Q(number=OuterRef("number")), pk__lt=OuterRef("pk"))
    return rows.exclude(Exists(earlier))


def register() -> None:
    owed.register(
        owed.Kind(
            name="notifications.tell",
            title=_("通知居民"),
            verb=VERB,
            rows=_most_pressing,
            day="due_at",
            text=Value(""),
            key="uuid",
            icon="megaphone",
            url=lambda _key: reverse("notifications:waiting"),
        )
    )
    owed.register(
        owed.Kind(
            name="notifications.unreachable",
            title=_("另想办法通知联系不上的居民"),
            verb=VERB,
            rows=_unreachable,
            day="ready_at",
            text=Value(""),
            key="uuid",
            person="person__uuid",
            icon="megaphone",
            url=lambda _key: reverse("notifications:waiting", query={"reach": "no"}),
            pile_url=lambda: reverse("notifications:waiting", query={"reach": "no"}),
        )
    )
