"""The task of closing a survey and publishing its results."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.surveys.models import Survey
from mulin.apps.surveys.queries.surveys import build_enough_answers_filter
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks


def _list_surveys_to_publish(viewer: Viewer, now: datetime) -> QuerySet[Survey]:
    """Return the viewer's overdue open surveys, and the closed ones with enough answers to publish."""
    is_overdue = Q(state=Survey.State.OPEN, closes_on__lt=to_local_date(now))
    is_ready_to_publish = Q(build_enough_answers_filter(), state=Survey.State.CLOSED)
    return Survey.objects.filter(viewer.build_scope_filter("survey.run"), is_overdue | is_ready_to_publish)


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="voice.survey",
            title=_("公布问卷结果"),
            verb="survey.run",
            rows=_list_surveys_to_publish,
            day="closes_on",
            due=lambda day: day + timedelta(days=7),
            text="title",
            icon="clipboard-list",
            key="thread__number",
            url=lambda number: reverse("surveys:preview", args=[number]),  # or the record, until there are results
            covers=("surveys.Survey.closes_on",),
            suggestion=True,
        ),
    )
