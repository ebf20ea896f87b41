"""The work summary's sentences on volunteers' hours: only approved ones count."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Count, Q, Sum

from mulin.apps.timebank.models import Help
from mulin.apps.timebank.rules.participants import get_actor_ledger_id
from mulin.core.publications import work_summary
from mulin.core.publications.work_summary import SummaryPart, SummaryScope, SummaryTopic, join_counted_clauses

PENDING_STATES = (Help.State.GIVEN, Help.State.CONFIRMED, Help.State.HELD)


def _list_summary_parts(scope: SummaryScope) -> Iterator[SummaryPart]:
    recorded_by_viewer = Q(recorder=get_actor_ledger_id(scope.viewer))
    helps = Help.objects.filter(scope.build_filter(at="began", path="place_path", actor=recorded_by_viewer))

    credited_help = helps.filter(state=Help.State.CREDITED)
    totals = credited_help.aggregate(total=Sum("minutes", default=0), helpers=Count("helper", distinct=True))
    hours = f"{round(totals['total'] / 60, 1):.1f}".removesuffix(".0")
    clause = "{}" + f"名志愿者经审核计入服务时长{hours}小时"  # the count of helpers takes the place of {}
    sentences = join_counted_clauses((totals["helpers"], clause))

    pending_count = helps.filter(state__in=PENDING_STATES).count()
    problems = join_counted_clauses((pending_count, "志愿服务时长有{}人次尚待确认或审核"))
    yield SummaryPart(SummaryTopic.ACTIVITIES, sentences, problems)


def register_summary() -> None:
    work_summary.register("timebank", _list_summary_parts)
