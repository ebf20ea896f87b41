"""The summary's count of diary entries. They are private, so nothing else is told of them."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q
from django.urls import reverse

from mulin.apps.diary.models import DiaryEntry
from mulin.core.publications import results
from mulin.core.publications.results import Heading, Result, ResultScope, build_total
from mulin.core.publications.work_summary import join_counted_clauses


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.public:
        return

    in_scope = scope.build_filter(at="heard_at", path="place__path", actor=Q(author=scope.viewer.ref))
    entry_count = DiaryEntry.objects.filter(in_scope, is_shared=False).count()
    sentences = join_counted_clauses((entry_count, "记民情日记{}篇"))
    yield build_total("diary", Heading.SERVICES, sentences, "民情日记", reverse("diary:diary"))


def register_results() -> None:
    results.register("diary", _list_results)
