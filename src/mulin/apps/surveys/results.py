"""Published surveys as results. Their findings need their margins of error, and so stay on their own page."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace

from django.db.models import Q

from mulin.apps.surveys.models import Survey
from mulin.core.dates import to_local_date
from mulin.core.publications import results
from mulin.core.publications.result_states import ResultState
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
)
from mulin.core.publications.summary_titles import quote_title
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records.models import Entry


def _list_unpublished_surveys(scope: ResultScope) -> Iterator[Result]:
    """Yield the surveys that began in the period and had no published findings by its end."""
    surveys = Survey.objects.filter(scope.match_period("opened_at"), place_path__below=scope.path)
    for survey in surveys.exclude(published_at__lt=scope.end).select_related("thread").order_by("pk"):
        day = to_local_date(survey.opened_at or scope.now)
        sentence = f"{scope.format_day(day)}起，开展{quote_title(survey.title)}问卷调查，结果尚未公布。"
        result = results.build_record_result(survey.thread, Heading.SERVICES, [sentence], "问卷", "surveys:survey")
        yield replace(result, state=ResultState.UNDER_WAY, day=day, public=False)


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if not scope.public and not scope.own_work:
        yield from _list_unpublished_surveys(scope)

    in_scope = scope.build_filter(at="at", path="thread__place_path", actor=Q(actor=scope.viewer.ref))
    entries = Entry.objects.filter(in_scope, thread__kind="survey", verb="survey_published")
    for entry in entries.select_related("thread").order_by("seq"):
        day = to_local_date(entry.at)
        title = quote_title(entry.thread.title)
        answer_count = json.loads(entry.payload)["n"]
        opening = f"{scope.format_day(day)}，公布{title}问卷调查结果，"
        sentences = join_counted_clauses((answer_count, "共收回答卷{}份"), opening=opening)
        result = results.build_record_result(entry.thread, Heading.SERVICES, sentences, "问卷", "surveys:survey")
        yield replace(result, day=day, weight=1, headline=f"{title}收回{answer_count}份答卷", news_weight=3)


def register_results() -> None:
    results.register("surveys", _list_results)
