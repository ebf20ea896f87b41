"""Correction of the day on which an issue's sample copy was sent."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.press.models import Issue
from mulin.core import gate
from mulin.core.records.act_days import require_day_since
from mulin.core.records.day_corrections import CorrectableDateSource, list_column_dates, register
from mulin.core.records.writing import RegisterWriter


def _may_correct_sample_day(issue: Issue, by: gate.Viewer) -> bool:
    return gate.filter_visible(Issue.objects.filter(pk=issue.pk), by, "desk").exists()


def _save_sample_day(issue: Issue, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    require_day_since(issue.sample_on, issue.printed_at or writer.now, writer.now)
    issue.save(update_fields=["sample_on"])


register(
    Issue,
    CorrectableDateSource(
        may_correct=_may_correct_sample_day,
        list_days=lambda issue: list_column_dates(issue, sample_on=_("送交样本")),
        follow=_save_sample_day,
    ),
)
