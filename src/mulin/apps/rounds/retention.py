"""Which rounds have expired: each has a period of its own, and those of earlier versions keep the common one.

A table without a deadline has no end from which its period could run, so its staff are asked each year about it.
"""

from __future__ import annotations

from datetime import datetime, timedelta
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.rounds.models import ROUND_PERMISSION, Answer, Round
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.core.records.retention import compute_retention_cutoff

REVIEW_NOTICE = timedelta(days=14)
IDLE_TIME = timedelta(days=366)  # a table that nobody has ended or reviewed stays while it is written in


def select_expired_rounds(now: datetime, days: int) -> QuerySet[Round]:
    cutoff = to_local_date(compute_retention_cutoff(now, days))
    recent_answers = Answer.objects.filter(attempt__stop__round=OuterRef("pk"), at__gte=now - IDLE_TIME)
    is_in_use = Q(review_due_on__isnull=False) & Exists(recent_answers)
    return Round.objects.filter(~is_in_use, keep_until__lte=cutoff).order_by("pk")


def select_expired_earlier_rounds(now: datetime, days: int) -> QuerySet[Round]:
    cutoff = to_local_date(compute_retention_cutoff(now, days))
    return Round.objects.filter(keep_until=None, due_on__lt=cutoff).order_by("pk")


def _select_rounds_to_renew(viewer: Viewer, now: datetime) -> QuerySet[Round]:
    rounds = Round.objects.filter(review_due_on__lte=to_local_date(now) + REVIEW_NOTICE)
    return gate.filter_visible(rounds, viewer, "list")


def register_renewal_task() -> None:
    tasks.register(
        tasks.TaskType(
            "rounds.renewal",
            _("确认登记表是否继续使用"),
            ROUND_PERMISSION,
            _select_rounds_to_renew,
            day="review_due_on",
            text="title",
            key="uuid",
            by="handler",
            place="place_path",
            url=lambda key: reverse("rounds:round", args=[UUID(key)], query={"do": "renew"}),
            covers=("rounds.Round.review_due_on",),
            icon="hourglass",
        )
    )
