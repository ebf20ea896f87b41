"""The task and the page of the second person who reads a table's doubtful words."""

from __future__ import annotations

from datetime import datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import Min, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.rounds.actions.doubts import settle_doubts
from mulin.apps.rounds.forms.doubts import DELETE, KEEP, DoubtsForm
from mulin.apps.rounds.models import ROUND_PERMISSION, Doubt, Round
from mulin.apps.rounds.queries.doubts import select_doubts_to_review
from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.core.workbench import Action

TITLE = _("复核登记内容")
DOUBTS_ON_A_PAGE = 50
TIME_TO_REVIEW = timedelta(days=3)


def build_review_action(round_: Round, viewer: Viewer, now: datetime) -> Action:
    """Return the review of what colleagues wrote in a table."""
    doubts = select_doubts_to_review(viewer).filter(round=round_)

    def save_verdicts(form: DoubtsForm) -> None:
        passed = form.list_doubts(KEEP)
        refused = form.list_doubts(DELETE)
        settle_doubts(round_=round_, passed=passed, refused=refused, names=form.read_names(), by=viewer, now=now)

    first_doubts = list(doubts.select_related("answer", "stop").order_by("pk")[:DOUBTS_ON_A_PAGE])
    return Action(
        TITLE,
        save_verdicts,
        partial(DoubtsForm, round_=round_, doubts=first_doubts),
        offered=bool(first_doubts),
        note=_("登记表不得记录个人的宗教信仰、疾病诊断、违法犯罪和信访情况。删除的文字不留副本。"),
        button=_("保存"),
    )


def _select_first_doubts(viewer: Viewer, _now: datetime) -> QuerySet[Doubt]:
    """Return one doubt of each table, so that a table is one task."""
    by_table: QuerySet[Any, Any] = select_doubts_to_review(viewer).values("round").annotate(first_pk=Min("pk"))
    return Doubt.objects.filter(pk__in=by_table.values("first_pk"))


def register_review_task() -> None:
    tasks.register(
        tasks.TaskType(
            "rounds.doubt",
            TITLE,
            ROUND_PERMISSION,
            _select_first_doubts,
            day="made_at",
            due=lambda day: day + TIME_TO_REVIEW,
            text="round__title",
            key="round__uuid",
            place="round__place_path",
            url=lambda key: reverse("rounds:round", args=[UUID(key)], query={"do": "review"}),
            icon="list-checks",
        )
    )
