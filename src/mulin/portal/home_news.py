"""近期安排 and 最新动态 on a wide home page: coming events, latest results, and what is on display without one yet."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import NamedTuple
from urllib.parse import urlencode

from django.template.loader import render_to_string
from django.utils.html import escape
from django.utils.safestring import SafeString

from mulin.apps.voice.models import Matter
from mulin.core.dates import to_local_date
from mulin.core.publications.news import NewsPeriod
from mulin.core.publications.results import Result, build_public_scope, list_latest_headlines
from mulin.core.records.models import Thread
from mulin.portal.calendar import list_upcoming_events
from mulin.portal.public_pages import describe_thread_kind, get_thread_link

_MAX_AGE = timedelta(days=120)
_MAX_RESULTS = 5
_MATTERS_READ = 12  # many have only been promised
_SOURCES = ("voice", "deliberation", "election")
_DISPLAYED_KINDS = ("survey", "brief", "siting", "rooms", "method", "election", "statement", "payout")


class _NewsLine(NamedTuple):
    result: Result | None
    title: str
    link: str
    kind: str
    day: date


def _build_line(thread: Thread, result: Result | None = None) -> _NewsLine:
    day = result.day if result and result.day else to_local_date(thread.changed_at)
    return _NewsLine(result, thread.title, get_thread_link(thread), describe_thread_kind(thread), day)


def render_latest_news(path: str, examples: Sequence[Matter], now: datetime) -> SafeString:
    """Render the list, or nothing. The solved examples stand further up on the page, and are not told again."""
    example_numbers = {matter.thread.number for matter in examples}
    scope = build_public_scope(NewsPeriod(path, now - _MAX_AGE, now, past=True))
    scope = replace(scope, latest=_MATTERS_READ, told=example_numbers)

    results = list_latest_headlines(scope, _SOURCES, _MAX_RESULTS)
    threads = Thread.objects.in_bulk([result.number for result in results], field_name="number")
    lines = [_build_line(threads[result.number], result) for result in results]

    # The threads of these kinds are far fewer than those of a place, so the place's index is not offered.
    displayed = Thread.objects.filter(
        public=True, kind__in=_DISPLAYED_KINDS, place_path__startswith=path, changed_at__gte=scope.start
    )
    latest_by_kind = {thread.kind: thread for thread in displayed.exclude(number__in=scope.told).order_by("changed_at")}
    lines += [_build_line(thread) for thread in latest_by_kind.values()]

    lines = sorted((line for line in lines if line.link), key=lambda line: line.day, reverse=True)
    return render_to_string("portal/home_news.html", {"lines": lines}) if lines else escape("")


def render_coming_events(path: str, now: datetime, *, above: bool) -> SafeString:
    """Render a place's next events, or nothing; `above` adds the sub-district's own meetings."""
    events = list_upcoming_events(now, within=path, above=above)
    context = {"happenings": events, "filter": urlencode({"place": path}) if path else "", "today": to_local_date(now)}
    return render_to_string("portal/home_calendar.html", context) if events else escape("")
