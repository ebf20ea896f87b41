"""The work summary's sentences on party work, meetings and activities, counted from the work log."""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from collections.abc import Sequence

from mulin.core.publications import work_summary
from mulin.core.publications.summary_titles import quote_title
from mulin.core.publications.work_summary import SummaryPart, SummaryScope, SummaryTopic, join_counted_clauses
from mulin.core.records.models import Entry
from mulin.core.worklog import queries
from mulin.core.worklog.models import PARTY_CATEGORIES, Category, PartyForm
from mulin.core.worklog.sources import PARTY_DAY, Event, EventQuery


def _list_summary_events(scope: SummaryScope) -> list[Event]:
    query = EventQuery(viewer=scope.viewer, first_day=scope.first_day, last_day=scope.last_day, path=scope.path)
    events = queries.list_events(query)
    return _filter_own_events(events, scope.viewer.ref) if scope.own_work else events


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


def _describe_events(events: Sequence[Event], verb: str, noun: str) -> list[str]:
    """Return a sentence that counts events and names the best attended one."""
    if not events:
        return []

    largest_event = max(events, key=lambda event: event.headcount)
    attendance = _count_attendance(events)
    if len(events) == 1:
        event_clause = f"{verb}{noun}1场，主题为{quote_title(largest_event.title)}"
        attendance_clause = f"{attendance}人参加"
    else:
        event_clause = f"{verb}{quote_title(largest_event.title)}等{noun}{len(events)}场"
        attendance_clause = f"{attendance}人次参加"

    clauses = [event_clause, attendance_clause] if attendance else [event_clause]
    return ["，".join(clauses) + "。"]


def _describe_party_work(events: Sequence[Event]) -> SummaryPart:
    # `counts_as` lists the kinds of party work that an event counts as.
    counts = Counter(code for event in events for code in event.counts_as)
    meeting_forms = [form for form in PartyForm if counts[form] and form != PartyForm.LECTURE]
    meetings = "、".join(f"{form.label}{counts[form]}次" for form in meeting_forms)
    other_meeting_count = sum(not event.counts_as for event in events)

    # A clause appears unless its count is 0, and `{}` stands for the count.
    sentences = join_counted_clauses(
        (counts[PARTY_DAY], "开展主题党日活动{}场"),
        (len(meeting_forms), f"召开{meetings}"),
        (counts[PartyForm.LECTURE], "讲党课{}次"),
        (other_meeting_count, "召开其他党内会议{}次"),
        (_count_attendance(events), "共{}人次参加"),
    )
    return SummaryPart(SummaryTopic.PARTY, sentences)


def _list_summary_parts(scope: SummaryScope) -> list[SummaryPart]:
    events_by_category = defaultdict(list)
    party_events = []
    for event in _list_summary_events(scope):
        if event.counts_as or event.category in PARTY_CATEGORIES:
            party_events.append(event)
        else:
            events_by_category[event.category].append(event)

    talks = events_by_category[Category.TALK]
    report_count = queries.list_report_numbers([event.thread for event in talks]).count()
    meetings = [
        *_describe_events(talks, "召开", "恳谈议事会"),
        *join_counted_clauses((report_count, "会上反映的{}个问题已登记为诉求")),
        *_describe_events(events_by_category[Category.WORK], "召开", "工作会议"),
    ]
    activities = [
        *_describe_events(events_by_category[Category.ACTIVITY], "举办", "社区活动"),
        *_describe_events(events_by_category[Category.SERVICE], "开展", "志愿服务活动"),
    ]
    return [
        _describe_party_work(party_events),
        SummaryPart(SummaryTopic.MEETINGS, meetings),
        SummaryPart(SummaryTopic.ACTIVITIES, activities),
    ]


def register_summary() -> None:
    work_summary.register("worklog", _list_summary_parts)
