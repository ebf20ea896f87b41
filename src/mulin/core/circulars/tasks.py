"""The two tasks of circulars: a community's answer, and the sender's look at what has come in."""

from __future__ import annotations

from datetime import date, datetime
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery
from django.db.models.functions import Coalesce
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core import gate
from mulin.core.access.models import RoleGrant
from mulin.core.circulars.models import Answer, Circular
from mulin.core.circulars.policies import ANSWER_PERMISSION, SEND_PERMISSION
from mulin.core.circulars.queries import MISSING, build_running_filter, keep_own_answers, select_owed_answers
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.core.records.calendar import get_cached_calendar

ANSWER_TASK = "circulars.answer"


def _select_secretary(today: date) -> Subquery:
    """Select the login of the secretary of an answer's community; one who also runs the system comes last."""
    grants = RoleGrant.objects.current(today)
    is_administrator = Exists(grants.filter(role="steward", login=OuterRef("login")))
    secretaries = grants.filter(role="secretary", place=OuterRef("place"), login__is_active=True)
    return Subquery(secretaries.order_by(is_administrator, "pk").values("login__uuid")[:1])


def _select_own_owed_answers(viewer: Viewer, now: datetime) -> QuerySet[Answer]:
    today = to_local_date(now)
    return keep_own_answers(select_owed_answers(today), viewer).alias(secretary=_select_secretary(today))


def _select_circulars_to_collect(viewer: Viewer, now: datetime) -> QuerySet[Circular]:
    today = to_local_date(now)
    is_complete = ~Exists(Answer.objects.filter(MISSING, circular=OuterRef("pk")))
    circulars = Circular.objects.filter(build_running_filter(today), is_complete | Q(due_on__lt=today))
    return gate.filter_visible(circulars.exclude(kind=Circular.Kind.NOTICE), viewer, "list")


def _build_answer_url(key: str) -> str:
    return reverse("circulars:answer", args=[UUID(key)])


def _build_circular_url(key: str) -> str:
    return reverse("circulars:circular", args=[UUID(key)])


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            ANSWER_TASK,
            _("街道下发"),
            ANSWER_PERMISSION,
            _select_own_owed_answers,
            day=Coalesce("due_on", "circular__last_day"),
            text="circular__title",
            key="uuid",
            url=_build_answer_url,
            subject_url=lambda key, _is_mine: _build_answer_url(key),
            by="secretary",
            icon="file-text",
            covers=("circulars.Answer.due_on",),
        ),
        tasks.TaskType(
            "circulars.collect",
            _("查看报送情况"),
            SEND_PERMISSION,
            _select_circulars_to_collect,
            day=Coalesce("due_on", "last_day"),
            due=lambda day: get_cached_calendar().add_working_days(day, 1),
            text="title",
            key="uuid",
            url=_build_circular_url,
            subject_url=lambda key, _is_mine: _build_circular_url(key),
            by="sent_by",
            icon="file-text",
            covers=("circulars.Circular.due_on",),
        ),
    )
