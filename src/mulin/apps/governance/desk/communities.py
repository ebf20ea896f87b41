"""Staff lists of regular meetings and of demands, and the record of one community's self-government."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from functools import reduce
from operator import or_
from typing import Any, NamedTuple

from django.db.models import Q, QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.governance import queries
from mulin.apps.governance.desk.page_variants import STAFF_PERMISSIONS, build_public_page_link
from mulin.apps.governance.models import Demand, Registered
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.groups.models import Group
from mulin.core.laws import Provision
from mulin.core.meetings.views.history import Heading, build_thread_timeline
from mulin.core.places.form_mixins import describe_community_choice
from mulin.core.places.models import Place
from mulin.core.places.queries import list_communities
from mulin.core.web.pages import Request
from mulin.core.workbench import (
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    build_due_cell,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import Text

TITLE = _("联名与例会")
DEMAND_STATUS: dict[str, tuple[Text, str]] = {
    Demand.State.OPEN: (_("联名中"), "state state--doing"),
    Demand.State.REACHED: (_("已达法定人数"), "state state--done"),
    Demand.State.CLOSED: (_("已停止"), "state"),
}
HEADINGS: dict[str, Heading] = {
    "demand_started": (pgettext_lazy("history", "发起联名"), "flag"),
    "demand_signed": (_("新增签名"), "pencil-line"),
    "demand_withdrawn": (_("撤回签名"), "undo-2"),
    "demand_reached": (_("已达法定人数"), "circle-check"),
    "demand_stopped": (pgettext_lazy("history", "停止联名"), "circle-x"),
    "mandate_given": (pgettext_lazy("history", "登记授权"), "scale"),
    "mandate_ended": (pgettext_lazy("history", "终止授权"), "undo-2"),
    "committee_rated": (pgettext_lazy("history", "民主评议计票"), "vote"),
}


class RegularMeetingRow(NamedTuple):
    """One community's recurring statutory meeting, with its last date and next deadline."""

    place: Place
    name: str
    months: int
    last: date | None
    due: date


class _RegularMeetingStatus(NamedTuple):
    """A regular meeting as a community's staff page shows it; `number_under_way` is "" if none is planned."""

    meeting: queries.RegularMeeting
    due_cell: Cell
    number_under_way: str


def build_community_link(place: Place) -> Link:
    """Return the link to a community's self-government page."""
    return Link(place.title, reverse("governance:community", args=[place.code]))


def build_community_action_page_header(place: Place, provisions: Sequence[Provision] = ()) -> ActionSubject:
    """Return the title and links that head an action page about a community's self-government."""
    return ActionSubject(
        title=place.title,
        url=build_community_link(place).href,
        number=place.title,
        parent=Link(TITLE, reverse("governance:overview")),
        facts="governance/grounds.html" if provisions else "",
        context=lambda: {"provisions": provisions},
    )


def build_governance_record_page(
    request: Request, row: Registered, title: Text, name: str, context: Mapping[str, Any], *, default_post: str = ""
) -> Record:
    """Return the staff page of a demand, mandate or appraisal; `name` is the prefix of its two templates."""
    return Record(
        title=title,
        url=request.path,
        number=row.thread.number,
        parent=build_community_link(row.place),
        template=f"governance/{name}_record.html",
        facts=f"governance/{name}_facts.html",
        context=lambda: {**context, "history": build_thread_timeline(row.thread, HEADINGS)},
        default_post=default_post,
    )


def build_demand_status_cell(demand: Demand) -> Cell:
    """Build the table cell that shows a demand's state."""
    text, style = DEMAND_STATUS[demand.state]
    return Cell(text, style=style)


def _build_signature_count_cell(demand: Demand) -> Cell:
    """Build the cell with a demand's signatures, by the counting method that is closest to its threshold."""
    nearest_support = min(demand.support, key=lambda support: support.missing, default=None)
    if nearest_support is None:
        return Cell()
    return Cell(
        _("已签 %(signed)s，需 %(needed)s") % {"signed": nearest_support.signed, "needed": nearest_support.needed},
        note=nearest_support.title,
    )


def _build_regular_meetings_listing(places: QuerySet[Place], today: date) -> dict[str, Any]:
    rows = [
        RegularMeetingRow(place, meeting.procedure.name, meeting.procedure.every_months, meeting.last, meeting.due)
        for place, regular_meetings in queries.list_regular_meetings(places, today)
        for meeting in regular_meetings
    ]
    return {
        "rows": sorted(rows, key=lambda row: row.due),
        "filters": [SearchFilter(_("会议或社区"), ["name", "place__name"], storable=True)],
        "columns": [
            Column(_("例会"), lambda row: Cell(row.name, href=build_community_link(row.place).href), sort="name"),
            Column(_("社区"), lambda row: row.place.title, sort="place__path"),
            Column(_("周期"), lambda row: _("每 %(n)s 个月至少一次") % {"n": row.months}),
            Column(_("上次召开"), lambda row: row.last or Cell(_("暂无记录"), style="soft", value=""), sort="last"),
            Column(_("下次时限"), lambda row: build_due_cell(row.due, today), sort="due"),
        ],
    }


def _build_demand_cell(demand: Demand) -> Cell:
    number = demand.thread.number
    return Cell(demand.topic or number, href=reverse("governance:demand", args=[number]), note=number)


def _build_demands_listing(demands: QuerySet[Demand]) -> dict[str, Any]:
    return {
        "rows": demands.select_related("thread", "place").order_by("-pk"),
        "filters": [
            SearchFilter(_("议题或编号"), ["topic", "thread__number"], storable=True),
            ChoiceFilter("state", _("状态"), [(state, label) for state, (label, _style) in DEMAND_STATUS.items()]),
        ],
        "columns": [
            Column(_("议题"), _build_demand_cell),
            Column(_("编号"), "thread__number", shown=False),
            Column(_("状态"), build_demand_status_cell, sort="state"),
            Column(_("签名数"), _build_signature_count_cell),
            Column(_("会议类别"), lambda demand: demand.get_body_display(), sort="body"),
            Column(_("社区"), lambda demand: demand.place.title, sort="place__path"),
            Column(_("发起日期"), lambda demand: to_local_date(demand.thread.opened_at), sort="thread__opened_at"),
        ],
    }


def serve_governance_staff_overview(request: Request) -> HttpResponse:
    """List the regular meetings of the viewer's communities, or with `?list=demands` their demands.

    The caller has checked that the viewer holds one of the `STAFF_PERMISSIONS` somewhere, so `paths` is not empty.
    """
    viewer = request.viewer
    # Communities are public, so the gate lets all of them through. Only those where the viewer works are listed.
    paths = {grant.path for grant in viewer.grants if grant.verb in STAFF_PERMISSIONS}
    in_own_scope = reduce(or_, (Q(path__startswith=path) for path in paths))
    places_of_any_day = gate.filter_visible(list_communities(ended=True), viewer, "list").filter(in_own_scope)
    places = places_of_any_day.filter(ended_on=None)
    # A demand with neither topic nor reason was closed because it lost its last signature.
    listed_demands = Demand.objects.filter(place__in=places_of_any_day).exclude(topic="", reason="")
    demands = gate.filter_visible(listed_demands, viewer, "list")

    if request.GET.get("list") == "demands":
        listing_options = _build_demands_listing(demands)
    else:
        listing_options = _build_regular_meetings_listing(places, timezone.localdate())

    only_place = places[0] if len(places) == 1 else None
    start_link: Link | str = ""
    links = []
    if only_place is None:
        choices = [(place.path, describe_community_choice(place)) for place in places_of_any_day]
        listing_options["filters"].append(ChoiceFilter("place", _("社区"), choices, "place__path"))
    else:
        links.append(Link(_("授权与评议"), build_community_link(only_place).href, "scale"))
        if viewer.can("voice.record", only_place.path):
            start_link = _build_start_demand_link(only_place)

    merged_places = places_of_any_day.exclude(ended_on=None)  # these have no rows, but keep their appraisals
    links += [Link(describe_community_choice(place), build_community_link(place).href) for place in merged_places]

    listing = Listing(
        title=TITLE,
        views=[ListTab(_("例会")), ListTab(_("联名"), "?list=demands", demands.count())],
        primary=start_link,
        links=links,
        export=Export(discloses=NOBODY),  # the exported rows hold no personal data
        **listing_options,
    )
    return serve_list(request, listing)


def _build_start_demand_link(place: Place) -> Link:
    return Link(_("登记联名"), reverse("governance:start", args=[place.code]), "plus")


def serve_community_staff_page(request: Request, place: Place, context: Mapping[str, Any]) -> HttpResponse:
    """Show a community's regular meetings, demands, mandates and appraisals to staff.

    `context` is that of the public page. The staff template gets all of it, with a status added to each regular
    meeting and each demand.
    """
    groups_by_kind: Mapping[str, Group] = context["bodies"]
    regular_meetings: Iterable[queries.RegularMeeting] = context["regular"]
    page_of_demands: Iterable[Demand] = context["page"]
    today: date = context["today"]

    viewer = request.viewer
    links = [build_public_page_link(request)]
    may_call = viewer.can("meeting.call", place.path)
    if may_call:
        links.append(Link(_("登记授权"), reverse("governance:grant", args=[place.code]), "scale"))
        for kind, label in (("delegates", _("登记代表")), ("supervisors", _("登记监督委员会"))):
            group = groups_by_kind.get(kind)
            url = reverse("group", args=[group.uuid]) if group else reverse("group-new")
            links.append(Link(label, url, "users-round"))

    def list_regular_meeting_statuses() -> list[_RegularMeetingStatus]:
        numbers_under_way = queries.find_meetings_under_way(place) if may_call else {}
        return [
            _RegularMeetingStatus(
                meeting=meeting,
                due_cell=build_due_cell(meeting.due, today),
                number_under_way=numbers_under_way.get(meeting.procedure.code, ""),
            )
            for meeting in regular_meetings
        ]

    record = Record(
        title=place.title,
        url=request.path,
        parent=Link(TITLE, reverse("governance:overview")),
        template="governance/community_record.html",
        context=lambda: {
            **context,
            "may_call": may_call,
            "regular": list_regular_meeting_statuses(),
            "demands": [(demand, build_demand_status_cell(demand)) for demand in page_of_demands],
        },
    )
    start_link = _build_start_demand_link(place) if viewer.can("voice.record", place.path) else ""
    return serve_record(request, record, next_step=start_link, links=links)
