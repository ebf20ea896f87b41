"""The summary's totals of party work, meetings and activities, counted from the work log."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from urllib.parse import urlencode

from django.urls import reverse

from mulin.core.publications import news, results
from mulin.core.publications.result_text import join_recorded_texts
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
    build_total,
)
from mulin.core.publications.summary_titles import quote_title
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records.models import Entry
from mulin.core.worklog import queries
from mulin.core.worklog.models import PARTY_CATEGORIES, Category, PartyForm
from mulin.core.worklog.sources import PARTY_DAY, Event, EventQuery

_TOTALS = {
    Category.TALK: ("召开恳谈议事会{}场", Heading.SERVICES),
    Category.WORK: ("召开工作会议{}场", Heading.SERVICES),
    Category.ACTIVITY: ("举办社区活动{}场", Heading.CULTURE),
    Category.SERVICE: ("开展志愿服务活动{}场", Heading.CULTURE),
}


def map_logged_events(scope: ResultScope) -> dict[tuple[int, int], Event]:
    """Return the log's events by thread and order, loaded once for all sources. Residents do not read the log."""
    if scope.public:
        return {}
    if "events" not in scope.loaded:
        query = EventQuery(viewer=scope.viewer, first_day=scope.first_day, last_day=scope.last_day, path=scope.path)
        events = queries.list_events(query)
        scope.loaded["events"] = _filter_own_events(events, scope.viewer.ref) if scope.own_work else events
    return {(event.thread.pk, event.order): event for event in scope.loaded["events"]}


def list_events_of_category(category: Category, scope: ResultScope) -> list[Event]:
    return [event for event in map_logged_events(scope).values() if event.category == category]


def map_party_events(events: Iterable[Event]) -> defaultdict[str, list[Event]]:
    """Return events by each kind of party work that they count as."""
    events_by_code = defaultdict(list)
    for event in events:
        for code in event.counts_as:
            events_by_code[code].append(event)
    return events_by_code


def _is_party_work(event: Event) -> bool:
    return bool(event.counts_as) or event.category in PARTY_CATEGORIES


def describe_writeup(event: Event) -> list[str]:
    """Return what an event's write-up says was settled. Who said what stays in the log."""
    proceedings = event.proceedings
    agreed = join_recorded_texts([event.writeup.agreed]) if event.writeup else ""
    return [
        *describe_opinions([opinion.answer for opinion in proceedings.opinions]),
        *(f"表决{quote_title(vote.text)}：{vote.verdict.replace(' ', '')}" for vote in proceedings.votes),
        *([f"议定：{agreed}"] if agreed else []),
        *(totals.describe() for totals in proceedings.ratings),
    ]


def describe_opinions(answers: Sequence[str]) -> list[str]:
    """Return a sentence that counts opinions by their answers, or none."""
    return join_counted_clauses(
        (len(answers), "听取意见{}条"),
        (answers.count("adopted"), "采纳{}条"),
        (answers.count("partly"), "部分采纳{}条"),
    )


def file_as_logged(result: Result, event: Event | None) -> Result:
    """Return an event's result under the log's category. With a write-up, it is for staff and leads to the log."""
    if event is None:
        return result
    if event.writeup or not result.public:
        result = replace(result, public=False, link=event.url, source="工作台账")
    if _is_party_work(event):
        return replace(result, category="events:party", heading=Heading.PARTY)
    return replace(result, category=f"events:{event.category}")


def _filter_own_events(events: list[Event], worker_ref: str) -> list[Event]:
    """Keep a worker's events: an event belongs to whoever first closed it or took its roll, or else wrote it up."""
    entries = Entry.objects.filter(thread__in={event.thread for event in events}, verb__in=("closed", "roll_taken"))
    first_recorders = {}
    for thread_id, payload, actor in entries.order_by("-seq").values_list("thread", "payload", "actor"):
        order = json.loads(payload).get("order", 0)  # which of the thread's events
        first_recorders[thread_id, order] = actor  # latest first, so that the earliest stays

    def get_recorder(event: Event) -> str:
        if first_recorder := first_recorders.get((event.thread.pk, event.order)):
            return first_recorder
        return event.writeup.recorded_by if event.writeup else ""

    return [event for event in events if get_recorder(event) == worker_ref]


def _count_attendance(events: Sequence[Event]) -> int:
    return sum(event.headcount for event in events)


def _describe_party_work(events: Sequence[Event]) -> list[str]:
    events_by_code = map_party_events(events)
    meeting_forms = [form for form in PartyForm if events_by_code[form] and form != PartyForm.LECTURE]
    meetings = "、".join(f"{form.label}{len(events_by_code[form])}次" for form in meeting_forms)
    other_meeting_count = sum(not event.counts_as for event in events)

    # A clause appears unless its count is 0, and `{}` stands for the count.
    return join_counted_clauses(
        (len(events_by_code[PARTY_DAY]), "开展主题党日活动{}场"),
        (len(meeting_forms), f"召开{meetings}"),
        (len(events_by_code[PartyForm.LECTURE]), "讲党课{}次"),
        (other_meeting_count, "召开其他党内会议{}次"),
        (_count_attendance(events), "共{}人次参加"),
    )


def _link_log(scope: ResultScope, *categories: str) -> str:
    place = "" if scope.is_whole_street else scope.path  # choosing the sub-district lists only its own events
    filters = {"from": str(scope.first_day), "to": str(scope.last_day), "place": place, "category": categories}
    return f"{reverse('worklog:list')}?{urlencode(filters, doseq=True)}"


def _list_results(scope: ResultScope) -> Iterator[Result]:
    all_events = map_logged_events(scope).values()
    sentences = _describe_party_work([event for event in all_events if _is_party_work(event)])
    yield build_total("events:party", Heading.PARTY, sentences, "工作台账", _link_log(scope, *PARTY_CATEGORIES))

    for category, (clause, heading) in _TOTALS.items():
        events = list_events_of_category(category, scope)
        attendance = "{}人参加" if len(events) == 1 else "{}人次参加"
        sentences = join_counted_clauses((len(events), clause), (_count_attendance(events), attendance))
        if category == Category.TALK:
            report_count = queries.list_report_numbers([event.thread for event in events]).count()
            sentences += join_counted_clauses((report_count, "会上反映的{}个问题已登记为诉求"))
        yield build_total(f"events:{category}", heading, sentences, "工作台账", _link_log(scope, category))


def register_results() -> None:
    results.register("worklog", _list_results)
    news.register("results", results.list_result_stories)  # `publications` is no app, and so has no `ready`
