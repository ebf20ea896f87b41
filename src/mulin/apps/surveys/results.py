"""Published surveys as results. Their findings need their margins of error, and so stay on their own page."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace

from django.db.models import Q

from mulin.core.dates import to_local_date
from mulin.core.publications import results
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
)
from mulin.core.publications.summary_titles import quote_title
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records.models import Entry


def _list_results(scope: ResultScope) -> Iterator[Result]:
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
