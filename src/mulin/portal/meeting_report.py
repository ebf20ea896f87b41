"""The yearly report on meetings by community; every figure links to its rows.

It lives in the portal because it combines the agendas of meetings with the outcomes of matters.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from datetime import date
from functools import partial
from typing import NamedTuple

from django.db.models import Count, F, Q, QuerySet, Sum
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.http import urlencode
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.deliberation.models import Remark, Resolution, ResolvedMatter
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.matter import Outcome, Phase
from mulin.apps.voice.table import iter_commitment_export_rows, iter_matter_export_rows
from mulin.core import gate
from mulin.core.dates import choose_default_year, start_of_day, to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.i18n.begun_periods import format_so_far
from mulin.core.meetings.models import AgendaItem, Attendance, Capacity, Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.meetings.views import listing as listing_of_meetings
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import get_community_path, list_permitted_places
from mulin.core.records.models import Thread
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Cell, Column, Export, Link, Listing, SearchFilter, serve_list
from mulin.core.worklog.queries import list_report_numbers

FIRST_YEAR = 2000
# These kinds of meeting hear views but decide nothing.
CONSULTATIVE_KINDS = frozenset({Meeting.Kind.TALK, Meeting.Kind.HEARING, Meeting.Kind.APPRAISAL})
HELD: str | Promise = _("召开会议")
MATTERS: dict[str, str | Promise] = {
    "raised": _("涉及事项"),
    "decided": _("会上议定"),
    "delivered": _("已办结"),
    "solved": _("已解决"),
}
OFFICIAL_CAPACITIES = frozenset({Capacity.OFFICE, Capacity.UNIT, Capacity.COMMITTEE, Capacity.SUPERVISOR})
OTHERS = frozenset({Capacity.WORKER, Capacity.GUEST})
PEOPLE: dict[str, tuple[str | Promise, frozenset[str]]] = {
    "residents": (_("居民（人次）"), frozenset(Capacity) - OFFICIAL_CAPACITIES - OTHERS),
    "power": (_("任职人员和单位（人次）"), OFFICIAL_CAPACITIES),
    "others": (_("工作人员和列席（人次）"), OTHERS),
}
UNNAMED = "residents"  # the figure of `PEOPLE` to which those who were only counted are added
# The heading of every figure, in the order of the report's columns.
TITLES: dict[str, str | Promise] = {
    "held": HELD,
    **{name: title for name, (title, _capacities) in PEOPLE.items()},
    **MATTERS,
}
MINOR_FIGURES = ("power", "others")  # the totals of officials and of staff and guests, shown below the table


@dataclass
class MeetingStatistics:
    """One place's meeting statistics; matters are stored by register number, so that none counts twice."""

    held: int = 0
    people: dict[str, int] = field(default_factory=lambda: dict.fromkeys(PEOPLE, 0))
    matters: dict[str, set[str]] = field(default_factory=lambda: {name: set() for name in MATTERS})

    def count_figures(self) -> dict[str, int]:
        """Return the value of each figure of `TITLES`."""
        matter_counts = {name: len(numbers) for name, numbers in self.matters.items()}
        return {"held": self.held, **self.people, **matter_counts}

    def add_statistics(self, other: MeetingStatistics) -> None:
        """Add another place's figures to these."""
        self.held += other.held
        for name, count in other.people.items():
            self.people[name] += count
        for name, numbers in other.matters.items():
            self.matters[name] |= numbers


class PlaceRow(NamedTuple):
    """One place's row in the yearly meeting report."""

    place: Place
    figures: dict[str, int]


class TotalLink(NamedTuple):
    """A figure's total over all places, with the link to its rows."""

    title: str | Promise
    value: int
    href: str


class DiscussedNumber(NamedTuple):
    """The register number of something that a place's meeting discussed."""

    place_path: str
    number: str
    is_decided: bool


class CountedMatter(NamedTuple):
    """A matter that counts in one of a place's figures of `MATTERS`."""

    place_path: str
    figure: str
    number: str


def list_meetings_held(viewer: Viewer, year: int, within: str = "") -> QuerySet[Meeting]:
    """List the meetings held in a year in the places where the viewer manages meetings."""
    year_start = start_of_day(date(year, 1, 1))
    next_year_start = start_of_day(date(year + 1, 1, 1))
    meetings = Meeting.objects.filter(state__in=HELD_STATES, starts_at__gte=year_start, starts_at__lt=next_year_start)
    meetings = meetings.filter(viewer.build_scope_filter("meeting.call"), place_path__startswith=within)
    return gate.filter_visible(meetings, viewer, "desk")


def _list_discussed_register_numbers(meetings: QuerySet[Meeting]) -> Iterable[DiscussedNumber]:
    """Yield the place and register number of everything the meetings discussed, and whether it was decided."""
    agenda_items = AgendaItem.objects.filter(meeting__in=meetings).exclude(about="")
    agenda_rows = agenda_items.values_list("meeting__place_path", "meeting__kind", "about", "disposition", "postponed")
    for path, kind, number, disposition, postponed in agenda_rows:
        decided = bool(disposition) and not postponed and kind not in CONSULTATIVE_KINDS
        yield DiscussedNumber(path, number, is_decided=decided)

    # A resident's concern (a voice) is also recorded from a remark at a meeting, or from a worker's write-up of it.
    # Such a voice was raised there, but not decided.
    from_remarks = Q(number__in=Remark.objects.filter(meeting__in=meetings).values("number"))
    from_write_ups = Q(number__in=list_report_numbers(meetings.values("thread")))
    threads = Thread.objects.filter(from_remarks | from_write_ups)
    for path, number, continues_in in threads.values_list("place_path", "number", "continues_in"):
        # If the voice was merged into another matter, `continues_in` is that matter's number.
        yield DiscussedNumber(get_community_path(path), continues_in or number, is_decided=False)

    resolved_matters = ResolvedMatter.objects.filter(resolution__meeting__in=meetings)
    resolved_matters = resolved_matters.exclude(resolution__state=Resolution.State.REVOKED)
    for path, number in resolved_matters.values_list("resolution__place_path", "number"):
        yield DiscussedNumber(path, number, is_decided=True)


def _list_outcomes_of_discussed_matters(meetings: QuerySet[Meeting]) -> Iterator[CountedMatter]:
    """Yield each discussed matter once for every figure that it counts in."""
    discussed = list(_list_discussed_register_numbers(meetings))
    matters = Matter.objects.filter(thread__number__in={item.number for item in discussed})
    states_by_number = {
        number: (phase, outcome)
        for number, phase, outcome in matters.values_list("thread__number", "phase", "outcome")
        if phase != Phase.MERGED
    }

    for path, number, decided in discussed:
        if number not in states_by_number:  # a voice that is still waiting, or that became no matter
            continue

        phase, outcome = states_by_number[number]
        is_delivered = phase == Phase.DONE or outcome in {Outcome.SOLVED, Outcome.UNJUDGED}
        counts_in = {"raised": True, "decided": decided, "delivered": is_delivered, "solved": outcome == Outcome.SOLVED}
        yield from (CountedMatter(path, name, number) for name, applies in counts_in.items() if applies)


def compute_meeting_statistics(meetings: QuerySet[Meeting]) -> dict[str, MeetingStatistics]:
    """Compute the meeting figures by place path, in seven queries however many meetings there are."""
    statistics: dict[str, MeetingStatistics] = defaultdict(MeetingStatistics)
    totals = meetings.order_by().values_list("place_path").annotate(n=Count("pk"), unnamed_sum=Sum("unnamed"))
    for path, count, unnamed in totals:
        statistics[path].held = count
        statistics[path].people[UNNAMED] += unnamed

    attendances = Attendance.objects.filter(meeting__in=meetings).order_by()
    for path, capacity, count in attendances.values_list("meeting__place_path", "capacity").annotate(n=Count("pk")):
        name = next(figure for figure, (_title, capacities) in PEOPLE.items() if capacity in capacities)
        statistics[path].people[name] += count

    for counted in _list_outcomes_of_discussed_matters(meetings):
        statistics[counted.place_path].matters[counted.figure].add(counted.number)

    return statistics


def _get_requested_year(request: Request, today: date) -> int:
    text = request.GET.get("year", "")
    is_year = text.isascii() and text.isdecimal() and len(text) == 4
    if not is_year:
        return choose_default_year(today, lambda year: list_meetings_held(request.viewer, year).exists())
    return min(max(int(text), FIRST_YEAR), today.year + 1)


def _list_viewer_places(viewer: Viewer) -> list[Place]:
    return list(list_permitted_places(viewer, "meeting.call", ended=True))


def _build_statistic_drilldown_url(name: str, year: int, place: Place | None = None) -> str:
    query = {"year": str(year)}
    if place:
        query["place"] = place.path
    return reverse("talk-rows", args=[name]) + "?" + urlencode(query)


def _build_meeting_statistic_column(name: str, year: int) -> Column:
    def build_cell(row: PlaceRow) -> Cell:
        return Cell(row.figures[name], href=_build_statistic_drilldown_url(name, year, row.place))

    return Column(TITLES[name], build_cell, numeric=True)


@declare_page_access(verb="meeting.call")
def show_yearly_meeting_report(request: Request) -> HttpResponse:
    """Show a year's meeting figures by community."""
    viewer = request.viewer
    today = to_local_date(timezone.now())
    year = _get_requested_year(request, today)
    statistics_by_path = compute_meeting_statistics(list_meetings_held(viewer, year))

    total = MeetingStatistics()
    rows = []
    for place in _list_viewer_places(viewer):
        if place.kind == Kind.STREET and place.path not in statistics_by_path:
            continue  # the sub-district has a row only if it held meetings of its own

        place_statistics = statistics_by_path.get(place.path, MeetingStatistics())
        total.add_statistics(place_statistics)
        rows.append(PlaceRow(place, place_statistics.count_figures()))

    listing = Listing(
        title=_("%(year)s年会议统计") % {"year": year},
        subtitle=format_so_far(today) if year == today.year else "",
        parent=Link(listing_of_meetings.TITLE, reverse("meetings:desk")),
        rows=rows,
        columns=[
            Column(_("社区"), lambda row: row.place.title),
            *(_build_meeting_statistic_column(name, year) for name in TITLES),
        ],
        export=Export(NOBODY),
        links=[
            Link(str(other_year), f"?year={other_year}", icon)
            for other_year, icon in _list_previous_and_next_year(year, today)
        ],
    )

    total_links = {
        name: TotalLink(TITLES[name], value, _build_statistic_drilldown_url(name, year))
        for name, value in total.count_figures().items()
    }
    context = {
        "figures": [link for name, link in total_links.items() if name not in MINOR_FIGURES],
        "minor_figures": [total_links[name] for name in MINOR_FIGURES],
    }
    return serve_list(request, listing, "portal/talks.html", context)


def _list_previous_and_next_year(year: int, today: date) -> list[tuple[int, str]]:
    years = ((year - 1, "chevron-left"), (year + 1, "chevron-right"))
    return [(other_year, icon) for other_year, icon in years if FIRST_YEAR <= other_year <= today.year]


def _build_matter_link_cell(matter: Matter) -> Cell:
    return Cell(matter.title, href=reverse("voice:thread", args=[matter.thread.number]), note=matter.thread.number)


def _build_meeting_listing(build_listing: Callable[..., Listing], meetings: QuerySet[Meeting], what: str) -> Listing:
    """List the meetings held or, for a figure of `PEOPLE`, those that such people attended, with their number."""
    title = HELD
    columns = list(listing_of_meetings.COLUMNS)
    if what in PEOPLE:
        title, capacities = PEOPLE[what]
        attendance_count = Count("attendance", filter=Q(attendance__capacity__in=capacities))
        unnamed = F("unnamed") if what == UNNAMED else 0
        meetings = meetings.annotate(n=attendance_count + unnamed).filter(n__gt=0)
        columns.append(Column(_("人次"), "n", sort="n", numeric=True))

    rows = meetings.select_related("thread", "place").order_by("-starts_at", "-pk")
    return build_listing(title=title, rows=rows, columns=columns, export=listing_of_meetings.EXPORT)


@declare_page_access(verb="meeting.call")
def list_items_behind_meeting_statistic(request: Request, what: str) -> HttpResponse:
    """List the meetings or the matters behind the figure `what` of the yearly meeting report."""
    viewer = request.viewer
    today = to_local_date(timezone.now())
    year = _get_requested_year(request, today)
    places = _list_viewer_places(viewer)
    place = next((candidate for candidate in places if candidate.path == request.GET.get("place")), None)

    meetings = list_meetings_held(viewer, year)
    if place:
        # An exact match: the sub-district's row counts its own meetings, not those of its communities.
        meetings = meetings.filter(place_path=place.path)

    build_listing = partial(
        Listing,
        subtitle=place.title if place else "",
        parent=Link(_("%(year)s年会议统计") % {"year": year}, f"{reverse('talks')}?year={year}"),
        filters=[SearchFilter(_("名称或编号"), ["title", "thread__number"])],
    )

    if what == "held" or what in PEOPLE:
        return serve_list(request, _build_meeting_listing(build_listing, meetings, what))
    if what not in MATTERS:
        raise Http404

    numbers = {counted.number for counted in _list_outcomes_of_discussed_matters(meetings) if counted.figure == what}
    matters = gate.filter_visible(Matter.objects.filter(thread__number__in=numbers), viewer, "list")
    export_rows = iter_commitment_export_rows if request.GET.get("list") == "promises" else iter_matter_export_rows
    matter_listing = build_listing(
        title=MATTERS[what],
        rows=matters.select_related("thread", "holder").order_by("-opened_at", "-pk"),
        columns=[
            Column(pgettext_lazy("kind", "事项"), _build_matter_link_cell, sort="title"),
            Column(_("承办单位"), lambda matter: matter.holder.title, sort="holder__name"),
            Column(_("受理日期"), lambda matter: to_local_date(matter.opened_at), sort="opened_at"),
        ],
        export=Export(NOBODY, export_rows),
    )
    return serve_list(request, matter_listing)
