"""The staff list of mandatory reports, which shows no names."""

from __future__ import annotations

from django.db.models import F, Q, QuerySet
from django.db.models.functions import Coalesce, TruncDate
from django.http import HttpResponse
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.reporting.models import Report, ReportKind
from mulin.apps.reporting.policies import CARE_WORK_PERMISSION
from mulin.apps.reporting.rules import PROVISIONS
from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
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
    build_any_choice_filter,
    serve_list,
)

TITLE = _("强制报告")
STATES = {
    "open": (_("待报告"), Q(closed_at=None)),
    "reported": (_("已报告"), ~Q(authority="")),
    "dismissed": (_("已撤销"), Q(authority="", closed_at__isnull=False)),
}


def _get_state_filter(state: str) -> Q:
    _label, condition = STATES[state]
    return condition


def list_visible_reports(viewer: Viewer) -> QuerySet[Report]:
    """Return the mandatory reports that the viewer may list, open ones first."""
    reports = gate.filter_visible(Report.objects.select_related("place"), viewer, "list")
    return reports.order_by(F("closed_at").desc(nulls_first=True), "pk")


def build_report_status_cell(report: Report) -> Cell:
    """Build the table cell that shows a mandatory report as open, reported or dismissed."""
    if not report.closed_at:
        state = "open"
        style = "tag tag--urgent"
    elif report.authority:
        state = "reported"
        style = "state state--done"
    else:
        state = "dismissed"
        style = ""

    label, _rule = STATES[state]
    return Cell(label, style=style)


@declare_page_access(verb=CARE_WORK_PERMISSION)
def list_mandatory_reports(request: Request) -> HttpResponse:
    """List the mandatory reports of the viewer's communities."""
    reports = list_visible_reports(request.viewer)
    counts = {"open": reports.filter(closed_at=None).count()}
    listing = Listing(
        title=TITLE,
        rows=reports.annotate(day=Coalesce("seen_on", TruncDate("noted_at"))),
        views=[
            ListTab(_("全部")),
            *(ListTab(label, f"?state={state}", counts.get(state)) for state, (label, _rule) in STATES.items()),
        ],
        filters=[
            ChoiceFilter(
                "state",
                _("状态"),
                [(state, label) for state, (label, _rule) in STATES.items()],
                apply=build_any_choice_filter(_get_state_filter),
            ),
            ChoiceFilter("kind", _("类别"), ReportKind.choices),
            *build_exact_place_filters(request.viewer, CARE_WORK_PERMISSION, "place__path"),
            DateFilter(_("发现日期"), "day"),
        ],
        columns=[
            Column(
                _("情况类别"),
                lambda report: Cell(report.get_kind_display(), href=reverse("reporting:report", args=[report.uuid])),
                sort="kind",
            ),
            Column(_("状态"), build_report_status_cell),
            Column(_("社区"), lambda report: report.place.title, sort="place__path"),
            Column(_("登记时间"), "noted_at", sort="noted_at"),
            Column(_("接报部门"), lambda report: report.get_authority_display()),
            Column(_("报告时间"), "reported_at", sort="reported_at"),
            Column(_("发现日期"), "seen_on", sort="day"),
        ],
        urgent=lambda report: not report.closed_at,
        primary=Link(_("登记强制报告"), reverse("reporting:new"), "plus"),
        export=Export(NOBODY),
    )
    return serve_list(request, listing, "reporting/desk.html", {"provisions": PROVISIONS})
