"""Which tables have expired: each has a period of its own, and those of earlier versions keep the common one.

A plain table has no end from which its period could run, so its staff are asked each year about it.
"""

from __future__ import annotations

from datetime import datetime, timedelta
from uuid import UUID

from django.db.models import Case, Exists, OuterRef, Q, QuerySet, Value, When
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.rounds.models import TABLE_PERMISSION, Answer, HandOut, Table
from mulin.apps.rounds.queries.periods import select_latest_periods
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.core.records.retention import compute_retention_cutoff

REVIEW_NOTICE = timedelta(days=14)
IDLE_TIME = timedelta(days=366)  # a table that nobody has ended or reviewed stays while it is written in


def select_expired_tables(now: datetime, days: int) -> QuerySet[Table]:
    cutoff = to_local_date(compute_retention_cutoff(now, days))
    recent_answers = Answer.objects.filter(attempt__row__table=OuterRef("pk"), at__gte=now - IDLE_TIME)
    is_in_use = Q(review_due_on__isnull=False) & Exists(recent_answers)
    return Table.objects.filter(~is_in_use, keep_until__lte=cutoff).order_by("pk")


def select_expired_earlier_tables(now: datetime, days: int) -> QuerySet[Table]:
    cutoff = to_local_date(compute_retention_cutoff(now, days))
    hand_outs = HandOut.objects.filter(table=OuterRef("pk"))
    is_past = Exists(hand_outs.filter(due_on__lt=cutoff)) & ~Exists(hand_outs.filter(due_on__gte=cutoff))
    return Table.objects.filter(is_past, keep_until=None).order_by("pk")


def _select_tables_to_renew(viewer: Viewer, now: datetime) -> QuerySet[Table]:
    tables = Table.objects.filter(review_due_on__lte=to_local_date(now) + REVIEW_NOTICE)
    # A table that the office gave out is each community's to claim, and no task of its author.
    keeper = Case(When(series=None, then="made_by"), default=Value(""))
    return gate.filter_visible(select_latest_periods(tables).alias(keeper=keeper), viewer, "list")


def register_renewal_task() -> None:
    tasks.register(
        tasks.TaskType(
            "rounds.renewal",
            _("确认登记表是否继续使用"),
            TABLE_PERMISSION,
            _select_tables_to_renew,
            day="review_due_on",
            text="title",
            key="uuid",
            by="keeper",
            place="place_path",
            url=lambda key: reverse("rounds:round", args=[UUID(key)], query={"do": "renew"}),
            covers=("rounds.Table.review_due_on",),
            icon="hourglass",
        )
    )
