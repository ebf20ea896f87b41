"""Reading the newspaper's stories and the summary's lines of one kind."""

from __future__ import annotations

from datetime import date

from mulin.core.dates import start_of_day
from mulin.core.gate import Grant, Viewer
from mulin.core.publications.news import NewsPeriod, Story
from mulin.core.publications.results import list_result_stories, list_results
from mulin.core.publications.work_summary import SummaryScope

READER = Viewer(ref="login:reader", name="读者", grants=(Grant("meeting.call", "BG/"), Grant("activity.run", "BG/")))


def list_stories(key_prefix: str, period: NewsPeriod) -> list[Story]:
    return [story for story in list_result_stories(period) if story.key.startswith(key_prefix)]


def build_scope(first: date, last: date) -> SummaryScope:
    return SummaryScope(
        viewer=READER, path="BG/", first_day=first, last_day=last, now=start_of_day(last), period_word="本期"
    )


def list_lines(key_prefix: str, first: date, last: date | None = None) -> list[str]:
    results = list_results(build_scope(first, last or first))
    return [result.text for result in results if result.key.startswith(key_prefix)]
