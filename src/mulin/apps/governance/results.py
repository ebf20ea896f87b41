"""Self-government in the summary: appraisals of the committee, and the meetings that residents have demanded."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace

from django.db.models import Exists, OuterRef

from mulin.apps.governance.models import Demand, Review
from mulin.apps.governance.queries import list_demanded_meetings
from mulin.core.dates import to_local_date
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.publications import results
from mulin.core.publications.result_states import ResultState
from mulin.core.publications.results import (
    PEOPLE_PER_WEIGHT,
    Heading,
    Result,
    ResultKind,
    ResultScope,
)
from mulin.core.publications.summary_titles import quote_title
from mulin.core.publications.work_summary import join_counted_clauses


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.public or scope.own_work:
        return

    reviews = Review.objects.filter(scope.match_period("meeting__starts_at"), place__path__below=scope.path)
    for review in reviews.select_related("thread", "meeting__thread").prefetch_related("ratings").order_by("pk"):
        day = to_local_date(review.meeting.starts_at or scope.now)
        outcomes = Counter(str(rating.result) for rating in review.ratings.all())
        clauses = [(count, f"{{}}人{outcome}") for outcome, count in outcomes.items()]
        opening = f"{scope.format_day(day)}，{review.present}人参加对居（村）委会成员的民主评议，结果为"
        sentences = join_counted_clauses(*clauses, opening=opening)
        result = results.build_record_result(review.thread, Heading.PARTY, sentences, "民主评议", "governance:rating")
        yield replace(
            result, day=day, weight=review.present // PEOPLE_PER_WEIGHT, covers=[review.meeting.thread.number]
        )

    demands = Demand.objects.filter(
        state=Demand.State.REACHED, place__path__below=scope.path, thread__opened_at__lt=scope.end
    )
    meetings = list_demanded_meetings(OuterRef("thread__number"), OuterRef("body"))
    demands = demands.exclude(Exists(meetings.filter(state__in=HELD_STATES)))
    for demand in demands.select_related("thread").order_by("pk"):
        deadline = f"于{scope.format_day(demand.due_on)}前" if demand.due_on else ""
        sentence = f"根据居民联名提议，应{deadline}召开{demand.get_body_display()}，商议{quote_title(demand.topic)}。"
        result = results.build_record_result(demand.thread, Heading.PARTY, [sentence], "联名提议", "governance:demand")
        yield replace(result, kind=ResultKind.NEXT_STEP, state=ResultState.PROPOSED, day=demand.due_on, weight=1)


def register_results() -> None:
    results.register("governance", _list_results)
