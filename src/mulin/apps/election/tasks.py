"""Election tasks: each next deadline from two weeks ahead; candidates are recused."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.models import Election
from mulin.apps.election.policies import RUN_PERMISSION, list_candidacies_forcing_recusal, list_elections_viewer_may_run
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks

TASK_LEAD_TIME = timedelta(days=14)


def _list_elections_due_soon(viewer: Viewer, now: datetime) -> QuerySet[Election]:
    return list_elections_viewer_may_run(viewer).filter(due_on__lte=to_local_date(now) + TASK_LEAD_TIME)


def register_tasks() -> None:
    """Register the election tasks, and withhold the tasks of an election's meeting from its candidates."""
    recusal = tasks.Recusal(
        verb="meeting.call", rows=list_candidacies_forcing_recusal, key="election__meeting__thread__number"
    )
    tasks.register_recusal("election", recusal)
    tasks.register(
        tasks.TaskType(
            name="election.next",
            title=_("推进换届选举"),
            verb=RUN_PERMISSION,
            icon="vote",
            rows=_list_elections_due_soon,
            day="due_on",
            text="thread__title",
            key="thread__number",
            url=lambda number: reverse("election:keep", args=[number]),
            covers=("election.Election.due_on",),
            place="place__path",
        ),
    )
