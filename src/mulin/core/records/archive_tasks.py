"""Staff tasks for archives: listing expired records for disposal, and deciding on a colleague's list."""

from __future__ import annotations

from datetime import datetime, timedelta
from uuid import UUID

from django.db.models import Case, F, QuerySet, Value, When
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core.gate import Viewer
from mulin.core.records import retention, tasks
from mulin.core.records.archive_disposal import VERB
from mulin.core.records.models import Appraisal, ArchivesDue

TASK_DEADLINE = timedelta(days=30)  # a local custom: the archive rules set no deadline


def _build_archive_title_expression() -> Case:
    titles = [
        When(kind=category.name, then=Value(str(category.title)))
        for category in retention.list_data_categories()
        if category.archive
    ]
    return Case(*titles, default=F("kind"))


def _list_archives_due_for_disposal(_viewer: Viewer, _now: datetime) -> QuerySet[ArchivesDue]:
    return ArchivesDue.objects.annotate(title=_build_archive_title_expression())


def _list_undecided_archive_disposals(viewer: Viewer, _now: datetime) -> QuerySet[Appraisal]:
    return (
        Appraisal.objects.filter(agreed=None)
        .exclude(asked_by=viewer.ref)
        .annotate(title=_build_archive_title_expression())
    )


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="records.appraise",
            title=_("鉴定到期档案"),
            verb=VERB,
            rows=_list_archives_due_for_disposal,
            day="since",
            text="title",
            key="kind",
            url=lambda key: reverse("archives-class", args=[key]),
            due=lambda day: day + TASK_DEADLINE,
            suggestion=True,
        ),
        tasks.TaskType(
            name="records.approve",
            title=_("审批档案销毁清单"),
            verb=VERB,
            rows=_list_undecided_archive_disposals,
            day="until",
            text="title",
            key="uuid",
            url=lambda key: reverse("archives-list", args=[UUID(key)]),
            due=lambda day: day + TASK_DEADLINE,
        ),
    )
