"""Elections in the work log, which lists and prints them but cannot change them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NoReturn

from django.http import Http404
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.election.models import Election
from mulin.apps.election.queries import count
from mulin.apps.election.queries.election_file import get_election_file_or_404, list_visible_elections
from mulin.core.gate import ANONYMOUS
from mulin.core.groups.models import GroupKind
from mulin.core.worklog import sources
from mulin.core.worklog.models import Category
from mulin.core.worklog.queries import PERMISSION
from mulin.core.worklog.sources import Event, EventDetails, EventMinutes, EventQuery, EventSource

SOURCE = "elections"
_COUNTED_PHASES = (Election.Phase.OPEN, Election.Phase.ELECTED, Election.Phase.DONE)


def _list_events(query: EventQuery) -> Iterator[Event]:
    if not query.with_read_only:
        return

    elections = list_visible_elections(query.viewer).filter(
        query.build_filter(number="thread__number", path="place__path", group="group"),
        query.viewer.build_scope_filter(PERMISSION, "place__path"),
        phase__in=_COUNTED_PHASES,
    )
    for election in elections.exclude(group__kind=GroupKind.BRANCH):  # a branch's is logged as its assembly
        yield Event(
            source=SOURCE,
            thread=election.thread,
            order=0,
            title=f"{election.group.name}换届选举",
            starts_at=election.starts_at,
            room=election.room,
            place=election.place,
            group=election.group,
            headcount=0,  # voters are not counted among those who came to meetings
            default_category=Category.WORK,
            own_url=reverse("election:election", args=[election.thread.number]),
            read_only_kind=_("换届选举"),
        )


def _describe_vote(report: count.VoteReport) -> list[str]:
    lines = [report.set_aside, report.papers, *report.notes]
    for post in report.posts:
        rows = [f"{row.name}{row.line.yes}票{'（当选）' if row.elected else ''}" for row in post.rows]
        lines.append(f"{post.title}：{'、'.join(rows)}。")
    return [line for line in lines if line]


def _load_minutes(event: Event) -> EventMinutes:
    file = get_election_file_or_404(event.thread.number, ANONYMOUS)
    sections = [(report.title, _describe_vote(report)) for report in count.list_vote_reports_valid_first(file)]
    if rulings := count.describe_result_objection_rulings(file):
        sections.append(("异议处理", rulings))
    return EventMinutes(facts=[("批准单位", file.state.approved_by)], sections=sections)


def _refuse_change(*_arguments: object) -> NoReturn:
    raise Http404


def register_work_log() -> None:
    sources.register(
        EventSource(
            name=SOURCE,
            categories=(),
            list_events=_list_events,
            load_details=lambda event: EventDetails(kind_name="换届选举", load_minutes=lambda: _load_minutes(event)),
            save=_refuse_change,
            withdraw=_refuse_change,
            list_attended=lambda _person: Election.objects.none().values("thread"),
        )
    )
