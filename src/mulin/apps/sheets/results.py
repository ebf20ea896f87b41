"""The summary's count of the forms that were filled in for superiors."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta

from django.db.models import Q
from django.urls import reverse

from mulin.apps.sheets.models import Fill
from mulin.core.dates import to_local_date
from mulin.core.publications import results
from mulin.core.publications.results import Heading, Result, ResultScope, build_total
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records import retention


def _are_fills_kept(scope: ResultScope) -> bool:
    """Return whether none of the period's fills can have been deleted for its age."""
    periods = retention.list_retention_periods(on=to_local_date(scope.now))
    kept_days = next(period.days for period in periods if period.kept.name == "sheets.fills")
    return scope.now - scope.start <= timedelta(days=kept_days)


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.public or not _are_fills_kept(scope):
        return

    in_scope = scope.build_filter(at="done_at", path="place_path", actor=Q(made_by=scope.viewer.ref))
    sentences = join_counted_clauses((Fill.objects.filter(in_scope).count(), "填写上级表格{}份"))
    yield build_total("fills", Heading.SERVICES, sentences, "填表", reverse("sheets:fills"))


def register_results() -> None:
    results.register("sheets", _list_results)
