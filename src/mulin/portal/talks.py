"""The yearly report on meetings by community; every figure leads to its rows.

It stands in the portal because it asks meetings what was taken up and matters what became of it.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from datetime import date
from typing import Any

from django.core.paginator import Paginator
from django.db.models import Count, Q, QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.models import Remark, Resolution, ResolvedMatter
from mulin.apps.voice.desk.exporting import matters_saved
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.matter import Outcome, Phase
from mulin.core import gate
from mulin.core.exports import NOBODY
from mulin.core.gate import Viewer
from mulin.core.meetings.models import AgendaItem, Attendance, Capacity, Meeting
from mulin.core.meetings.queries import OVER
from mulin.core.meetings.table import meeting_table
from mulin.core.pages import Request, page
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import places_for
from mulin.core.records.days import local_day, midnight
from mulin.core.records.models import Thread
from mulin.core.saving import saved

ROWS = 20
FIRST_YEAR = 2000
ASKING = frozenset({Meeting.Kind.TALK, Meeting.Kind.HEARING, Meeting.Kind.APPRAISAL})  # these hear, they do not decide
HELD = _("开过的会")
MATTERS: dict[str, str | Promise] = {
    "raised": _("说到的事"),
    "decided": _("会上定了的"),
    "delivered": _("办完的"),
    "solved": _("反映人说解决了"),
}
POWER = frozenset({Capacity.OFFICE, Capacity.UNIT, Capacity.COMMITTEE, Capacity.SUPERVISOR})
OTHERS = frozenset({Capacity.WORKER, Capacity.GUEST})
PEOPLE: dict[str, tuple[str | Promise, frozenset[str]]] = {
    "residents": (_("居民（人次）"), frozenset(Capacity) - POWER - OTHERS),
    "power": (_("任职的人和单位（人次）"), POWER),
    "others": (_("工作人员和列席（人次）"), OTHERS),
}


@dataclass
class Counted:
    """The figures of one place; matters by their numbers, so that none counts twice."""

    held: int = 0
    people: dict[str, int] = field(default_factory=lambda: dict.fromkeys(PEOPLE, 0))
    matters: dict[str, set[str]] = field(default_factory=lambda: {name: set() for name in MATTERS})

    def cells(self) -> list[tuple[str, str | Promise, int]]:
        """Each figure with what it is called and the name of its rows."""
        return [
            ("held", HELD, self.held),
            *((name, PEOPLE[name][0], n) for name, n in self.people.items()),
            *((name, MATTERS[name], len(numbers)) for name, numbers in self.matters.items()),
        ]

    def add(self, other: Counted) -> None:
        """Take in another place."""
        self.held += other.held
        for name, n in other.people.items():
            self.people[name] += n
        for name, numbers in other.matters.items():
            self.matters[name] |= numbers


def held(viewer: Viewer, year: int, within: str = "") -> QuerySet[Meeting]:
    """The meetings of a year that were held where the viewer keeps them."""
    first, last = (midnight(date(each, 1, 1)) for each in (year, year + 1))
    rows = Meeting.objects.filter(state__in=OVER, starts_at__gte=first, starts_at__lt=last)
    rows = rows.filter(viewer.scope("meeting.call"), place_path__startswith=within)
    return gate.visible(rows, viewer, "list")


def _taken_up(meetings: QuerySet[Meeting]) -> Iterable[tuple[str, str, bool]]:
    """Where which number was taken up, and whether it was decided there."""
    items = AgendaItem.objects.filter(meeting__in=meetings).exclude(about="")
    for path, kind, number, said, postponed in items.values_list(
        "meeting__place_path", "meeting__kind", "about", "disposition", "postponed"
    ):
        yield path, number, bool(said) and not postponed and kind not in ASKING
    remarks = Remark.objects.filter(meeting__in=meetings)
    onward = dict(
        Thread.objects.filter(number__in=remarks.values("number"))
        .exclude(continues_in="")
        .values_list("number", "continues_in")
    )
    for path, number in remarks.values_list("meeting__place_path", "number"):
        yield path, onward.get(number, number), False
    resolved = ResolvedMatter.objects.filter(resolution__meeting__in=meetings)
    resolved = resolved.exclude(resolution__state=Resolution.State.REVOKED)
    for path, number in resolved.values_list("resolution__place_path", "number"):
        yield path, number, True


def _came_of(meetings: QuerySet[Meeting]) -> Iterator[tuple[str, str, str]]:
    """Where, in which figure, which matter counts."""
    taken = list(_taken_up(meetings))
    rows = Matter.objects.filter(thread__number__in={number for _path, number, _decided in taken})
    stands = {
        number: (phase, outcome)
        for number, phase, outcome in rows.values_list("thread__number", "phase", "outcome")
        if phase != Phase.MERGED
    }
    for path, number, decided in taken:
        if number not in stands:  # a voice that waits, or went into no matter
            continue
        phase, outcome = stands[number]
        over = phase == Phase.DONE or (phase == Phase.CLOSED and outcome != Outcome.EXPLAINED)
        is_so = {"raised": True, "decided": decided, "delivered": over, "solved": outcome == Outcome.SOLVED}
        yield from ((path, name, number) for name, holds in is_so.items() if holds)


def counted(meetings: QuerySet[Meeting]) -> dict[str, Counted]:
    """The figures by place path: seven queries however many meetings there were."""
    found: dict[str, Counted] = defaultdict(Counted)
    for path, n in meetings.order_by().values_list("place_path").annotate(n=Count("pk")):
        found[path].held = n
    seats = Attendance.objects.filter(meeting__in=meetings).order_by()
    for path, capacity, n in seats.values_list("meeting__place_path", "capacity").annotate(n=Count("pk")):
        name = next(name for name, (_title, capacities) in PEOPLE.items() if capacity in capacities)
        found[path].people[name] += n
    for path, name, number in _came_of(meetings):
        found[path].matters[name].add(number)
    return found


def _year(request: Request, today: date) -> int:
    asked = request.GET.get("year", "")
    year = int(asked) if asked.isascii() and asked.isdecimal() and len(asked) == 4 else today.year
    return min(max(year, FIRST_YEAR), today.year + 1)


def _places(viewer: Viewer) -> list[Place]:
    return list(places_for(viewer, "meeting.call"))


def _figures(table: list[tuple[Place, list[tuple[str, str | Promise, int]]]]) -> Iterator[tuple[object, ...]]:
    """The same as lines of a table."""
    yield "社区", *(title for _name, title, _n in Counted().cells())
    for place, cells in table:
        yield place.title, *(n for _name, _title, n in cells)


@page(verb="meeting.call")
def talks(request: Request) -> HttpResponse:
    """The figures of a year."""
    viewer, today = request.viewer, local_day(timezone.now())
    year = _year(request, today)
    found, whole = counted(held(viewer, year)), Counted()
    table = []
    for place in _places(viewer):
        if place.path in found or place.kind != Kind.STREET:
            one = found.get(place.path, Counted())
            whole.add(one)
            table.append((place, one.cells()))
    if file := saved(request, f"{year}年开会开出了什么", lambda: _figures(table), discloses=NOBODY):
        return file
    context = {"year": year, "today": today, "table": table, "whole": whole.cells()}
    return render(request, "portal/talks.html", context)


@page(verb="meeting.call")
def talk_rows(request: Request, what: str) -> HttpResponse:
    """The meetings or the matters behind a figure."""
    viewer, today = request.viewer, local_day(timezone.now())
    year, places = _year(request, today), _places(viewer)
    place = next((one for one in places if one.path == request.GET.get("place")), None)
    # the street's own meetings stand at the street, not all that lie below it
    meetings = held(viewer, year).filter(place_path=place.path) if place else held(viewer, year)
    context: dict[str, Any] = {"year": year, "place": place, "what": what}
    if what == "held" or what in PEOPLE:
        rows = meetings
        if what in PEOPLE:
            counts = Count("attendance", filter=Q(attendance__capacity__in=PEOPLE[what][1]))
            rows = meetings.annotate(n=counts).filter(n__gt=0)
        listed = rows.select_related("thread", "place").order_by("-starts_at", "-pk")
        title = PEOPLE[what][0] if what in PEOPLE else HELD
        if file := saved(request, HELD, lambda: meeting_table(listed), discloses=NOBODY):
            return file
        context |= {"title": title, "page": Paginator(listed, ROWS).get_page(request.GET.get("page"))}
        return render(request, "portal/talk_meetings.html", context)
    if what not in MATTERS:
        raise Http404
    numbers = {number for _path, name, number in _came_of(meetings) if name == what}
    matters = gate.visible(Matter.objects.filter(thread__number__in=numbers), viewer, "list")
    if file := matters_saved(request, MATTERS[what], matters):
        return file
    shown = Paginator(matters.select_related("thread", "holder").order_by("-opened_at", "-pk"), ROWS)
    context |= {"title": MATTERS[what], "page": shown.get_page(request.GET.get("page"))}
    return render(request, "portal/talk_matters.html", context)
