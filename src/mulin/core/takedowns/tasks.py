"""The task to check a thread's public texts after an erasure."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.core.takedowns.models import TextReview
from mulin.core.takedowns.policies import WORKER

TIME_TO_REVIEW = timedelta(days=3)


def _list_open_reviews(viewer: Viewer, _now: datetime) -> QuerySet[TextReview]:
    return gate.filter_visible(TextReview.objects.filter(done_at=None), viewer, "list")


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="takedown.review",
            title=_("居民已删除资料，核查公开内容"),
            verb=WORKER,
            rows=_list_open_reviews,
            day="asked_at",
            text="thread__title",
            key="thread__number",
            place="thread__place_path",
            url=lambda number: reverse("takedown", args=[number]),
            due=lambda day: day + TIME_TO_REVIEW,
            keeps_due=True,
            icon="eye-off",
        )
    )
