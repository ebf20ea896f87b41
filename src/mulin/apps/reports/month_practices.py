"""The monthly report's sections on all that is not requests: each practice's work, and the problems.

They are the work summary's lines, and so always Chinese.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from typing import NamedTuple

from mulin.apps.reports.queries.summary import SummarySubject
from mulin.apps.reports.result_order import find_practice, sort_by_practice
from mulin.apps.reports.work_summary import PROPOSED_RESULTS, build_summary_scope, word_for_subject
from mulin.apps.voice.rules.month import Month
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.publications.results import Heading, Result, ResultKind, list_results
from mulin.core.worklog.periods import MONTH, get_period_of_day

_TOLD_BY_FIGURES = ("reports", "late")  # the keys of results that the report's other sections give


class PracticeLine(NamedTuple):
    """Sentences, and the page of the records behind them."""

    text: str
    source: str
    link: str


def _choose_work(results: Sequence[Result]) -> Iterator[Result]:
    """Yield the totals, and the weightiest results of each optional practice that has none."""
    totals = [result for result in results if result.kind == ResultKind.COUNT]
    counted_categories = {total.category for total in totals}
    counted_practices = {find_practice(total) for total in totals}

    ranks = Counter[str]()
    for result in results:
        practice = find_practice(result)
        is_counted = result.category in counted_categories or practice in counted_practices
        if result.kind == ResultKind.COUNT:
            yield result
        elif result.kind == ResultKind.RESULT and practice and not practice.always and not is_counted:
            ranks[practice.code] += 1
            if ranks[practice.code] <= PROPOSED_RESULTS:
                yield result


def map_practice_lines(month: Month, place: Place, viewer: Viewer, now: datetime) -> dict[str, list[PracticeLine]]:
    """Return a month's lines by the code of their section."""
    subject = SummarySubject(place, get_period_of_day(month.first, MONTH))
    has_begun = month.first <= to_local_date(now)
    results = list_results(build_summary_scope(subject, viewer, now)) if has_begun else []
    results = sort_by_practice([result for result in results if result.heading != Heading.OPENING])

    def build_lines(chosen: Iterable[Result]) -> list[PracticeLine]:
        return [
            PracticeLine(word_for_subject(result.text, result, subject), result.source, result.link)
            for result in chosen
            if result.key not in _TOLD_BY_FIGURES
        ]

    problems = [result for result in results if result.kind == ResultKind.PROBLEM]
    return {"work": build_lines(_choose_work(results)), "problems": build_lines(problems)}
