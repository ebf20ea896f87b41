"""The staff list of meetings."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django.db.models import Count, Q, QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils.http import urlencode
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.meetings import queries
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.table import build_meeting_export_rows
from mulin.core.places.list_filters import build_exact_place_filters
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    serve_list,
)
from mulin.core.workbench.action_pages import Text

State = Meeting.State
TITLE = pgettext_lazy("tab", "会议")
STATUS: dict[str, tuple[Text, str]] = {
    State.WANTED: (_("待安排"), "state"),
    State.NOTICED: (_("待召开"), "state state--waiting"),
    State.OPEN: (_("会议中"), "state state--doing"),
    State.INQUORATE: (_("人数不足，待改期"), "late"),
    State.HELD: (_("已召开"), "state state--done"),
    State.MINUTES: (_("纪要待确认"), "state state--waiting"),
    State.CONFIRMED: (_("纪要已确认"), "state state--done"),
    State.CANCELLED: (_("已取消"), "soft"),
}
VIEWS = (
    (_("待安排"), (State.WANTED, State.INQUORATE)),
    (_("待召开"), (State.NOTICED, State.OPEN)),
    (_("已召开"), (State.HELD, State.MINUTES, State.CONFIRMED)),
)
EXPORT = Export(NOBODY, build_meeting_export_rows)


def build_meeting_status_cell(meeting: Meeting) -> Cell:
    """Return the table cell that shows a meeting's state."""
    text, style = STATUS[meeting.state]
    return Cell(text, style=style)


def _build_meeting_title_cell(meeting: Meeting) -> Cell:
    return Cell(
        translate_stored_text(meeting.title),
        href=reverse("meetings:keep", args=[meeting.thread.number]),
        note=meeting.thread.number,
    )


def _build_time_cell(meeting: Meeting) -> Cell:
    """Return the cell of a meeting's time, or only its day, and its room."""
    if meeting.starts_at is None:
        return Cell("", note=meeting.room)

    when = meeting.starts_at if meeting.has_time else to_local_date(meeting.starts_at)
    return Cell(when, note=meeting.room)


COLUMNS = (
    Column(_("会议"), _build_meeting_title_cell, sort="title"),
    Column(_("状态"), build_meeting_status_cell, sort="state"),
    Column(_("类别"), lambda meeting: meeting.get_kind_display(), sort="kind"),
    Column(_("社区"), lambda meeting: meeting.place.title, sort="place_path"),
    Column(_("时间地点"), _build_time_cell, sort="starts_at"),
)


def build_state_tabs(
    rows: QuerySet[Any], views: Sequence[tuple[Text, Sequence[str]]], column: str = "state"
) -> list[ListTab]:
    """Return the list tab "All" (全部) and a tab with a row count for each set of states, in one query."""
    counts = dict(rows.order_by().values_list(column).annotate(n=Count("pk")))
    tabs = [ListTab(_("全部"))]
    for label, states in views:
        query_string = "?" + urlencode({"state": states}, doseq=True)
        tabs.append(ListTab(label, query_string, sum(counts.get(state, 0) for state in states)))
    return tabs


@declare_page_access(verb="meeting.call")
def list_meetings(request: Request) -> HttpResponse:
    """Show the staff list of the meetings in the viewer's places."""
    viewer = request.viewer
    meetings = queries.list_visible_meetings(viewer, purpose="desk").filter(viewer.build_scope_filter("meeting.call"))
    is_cancelled_and_not_public = Q(thread__public=False, state=State.CANCELLED)
    meetings = meetings.exclude(is_cancelled_and_not_public)

    listing = Listing(
        title=TITLE,
        rows=meetings,
        columns=COLUMNS,
        export=EXPORT,
        views=build_state_tabs(meetings, VIEWS),
        filters=[
            SearchFilter(_("名称或编号"), ["title", "thread__number"], storable=True),
            ChoiceFilter("state", _("状态"), [(state, label) for state, (label, _style) in STATUS.items()]),
            ChoiceFilter("kind", _("类别"), Meeting.Kind.choices),
            *build_exact_place_filters(viewer, "meeting.call"),
            DateFilter(_("会议日期"), "starts_at__date"),
        ],
        key="thread__number",
        primary=Link(_("新建会议"), reverse("meetings:new"), "plus"),
        links=[
            Link(_("补记"), reverse("worklog:new", query={"category": "talk"}), "pencil-line"),
            Link(_("决议落实"), reverse("deliberation:resolutions_desk"), "list-checks"),
            Link(_("年度统计"), reverse("talks"), "layout-list"),
            Link(_("议事规程"), reverse("meetings:procedures"), "book-open"),
        ],
        empty=_("暂无会议"),
    )
    return serve_list(request, listing)
