"""The task of making a mandatory report, due the day the incident was noted."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.reporting.models import Report
from mulin.apps.reporting.policies import CARE_WORK_PERMISSION
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.records import tasks


def _list_open_reports(viewer: Viewer, _now: datetime) -> QuerySet[Report]:
    return gate.filter_visible(Report.objects.filter(closed_at=None), viewer, "list")


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="reporting.report",
            title=_("立即报告并登记"),
            verb=CARE_WORK_PERMISSION,
            rows=_list_open_reports,
            day="noted_at",
            text="place__name",
            key="uuid",
            url=lambda key: reverse("reporting:report", args=[UUID(key)]) + "?do=report",
            urgent=True,
            by="noted_by",
            place="place__path",
        )
    )
