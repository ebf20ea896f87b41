"""The staff list of resolutions."""

from __future__ import annotations

from datetime import date, timedelta

from django.db.models import Q, QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.text import Truncator
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.models import Duty, Resolution
from mulin.apps.deliberation.queries import resolutions as queries
from mulin.apps.deliberation.table import list_resolution_export_rows
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.groups.models import Group
from mulin.core.meetings.views import listing as meetings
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
    build_due_cell,
    serve_list,
)
from mulin.core.workbench.action_pages import Text

State = Resolution.State
TITLE = _("决议落实")
STATUS: dict[str, tuple[Text, str]] = {
    State.PASSED: (_("待公示"), "state"),
    State.POSTED: (_("公示中"), "state state--waiting"),
    State.IN_FORCE: (_("办理中"), "state state--doing"),
    State.DELIVERED: (_("已办结，待评议"), "state state--done"),
    State.EVALUATED: (_("已评议"), "state state--done"),
    State.REVOKED: (_("已撤销"), "soft"),
}


def build_resolution_status_cell(resolution: Resolution) -> Cell:
    """Build the table cell that shows a resolution's state."""
    text, style = (resolution.state_label, "state") if resolution.has_failed else STATUS[resolution.state]
    return Cell(text, style=style)


def find_next_duty_deadline(resolution: Resolution) -> date | None:
    """Return the last day of a resolution's next duty, or None; the thread stores the midnight after that day."""
    return to_local_date(resolution.thread.due - timedelta(seconds=1)) if resolution.thread.due else None


def _build_title_cell(resolution: Resolution) -> Cell:
    url = reverse("deliberation:resolution_desk", args=[resolution.thread.number])
    return Cell(
        Truncator(resolution.text).chars(60),
        href=url,
        note=f"{resolution.thread.number} · {resolution.meeting.place.title}",
    )


def _build_responsible_units_cell(resolution: Resolution) -> Cell:
    owners = list(dict.fromkeys(duty.owner.title for duty in resolution.duties.all()))
    if not owners:
        return Cell("", note="")

    first_owner, *other_owners = owners
    note = _("另有 %(n)s 家") % {"n": len(other_owners)} if other_owners else ""
    return Cell(first_owner, note=note)


@declare_page_access(verb="meeting.call")
def list_resolutions(request: Request) -> HttpResponse:
    """List the resolutions of the places where the viewer runs meetings."""
    viewer = request.viewer
    now = timezone.now()
    resolutions = queries.list_visible_resolutions(viewer, now=now).filter(viewer.build_scope_filter("meeting.call"))
    late_ids = queries.list_visible_resolutions(viewer, now=now, state=queries.LATE).values("pk")

    def filter_by_states(rows: QuerySet[Resolution], states: list[str]) -> QuerySet[Resolution]:
        condition = Q(state__in=states)
        if queries.LATE in states:
            condition |= Q(pk__in=late_ids)
        return rows.filter(condition)

    def filter_by_units(rows: QuerySet[Resolution], units: list[str]) -> QuerySet[Resolution]:
        return rows.filter(pk__in=Duty.objects.filter(owner__uuid__in=units).values("resolution"))

    labels = {state: label for state, (label, _style) in STATUS.items()}
    running_states = (State.PASSED, State.POSTED, State.IN_FORCE, State.DELIVERED)
    running_tabs = [(labels[state], [state]) for state in running_states]
    units = Group.objects.filter(duties__resolution__in=resolutions).distinct().order_by("place_path", "pk")
    states = [(queries.LATE, _("逾期")), *labels.items()]
    listing = Listing(
        title=TITLE,
        parent=Link(meetings.TITLE, reverse("meetings:desk")),
        rows=resolutions.prefetch_related("duties__owner"),
        views=[
            *meetings.build_state_tabs(resolutions, running_tabs),
            ListTab(_("逾期"), f"?state={queries.LATE}", filter_by_states(resolutions, [queries.LATE]).count()),
        ],
        filters=[
            SearchFilter(_("内容或编号"), ["text", "thread__number"], storable=True),
            ChoiceFilter("state", _("状态"), states, apply=filter_by_states),
            ChoiceFilter("unit", _("承办单位"), [(unit.uuid, unit.title) for unit in units], apply=filter_by_units),
            *build_exact_place_filters(viewer, "meeting.call"),
            DateFilter(_("通过日期"), "passed_at__date"),
        ],
        columns=[
            Column(_("决议"), _build_title_cell),
            Column(_("状态"), build_resolution_status_cell, sort="state"),
            Column(_("承办单位"), _build_responsible_units_cell),
            Column(_("通过日期"), lambda resolution: to_local_date(resolution.passed_at), sort="passed_at"),
            Column(
                _("办理时限"),
                lambda resolution: build_due_cell(find_next_duty_deadline(resolution), to_local_date(now)),
                sort="thread__due",
            ),
        ],
        key="thread__number",
        export=Export(NOBODY, list_resolution_export_rows),
        empty=_("暂无决议"),
    )
    return serve_list(request, listing)
