"""The staff list of care: pairs with overdue and due visits, open proposals, households without a helper."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any, NamedTuple

from django.db.models import QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.care.desk import lists
from mulin.apps.care.desk.action_subjects import log_care_access
from mulin.apps.care.desk.existing_pairs import build_existing_pair_action
from mulin.apps.care.desk.pasted_pairs import build_pasted_pairs_action
from mulin.apps.care.models import Assessment, Pair
from mulin.apps.care.queries import contacts, pairs, weekly_visits
from mulin.apps.care.queries.due import list_soon_overdue_reasons
from mulin.apps.care.rules.codes import RISK_LABELS
from mulin.apps.care.table import export_household_rows
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.gate import Viewer
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.list_filters import build_door_search
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    build_due_cell,
    serve_list,
)

ROWS = 20
LISTS = {
    pairs.ALL: gettext_lazy("结对中"),
    pairs.LATE: gettext_lazy("走访逾期"),
    pairs.LONG: gettext_lazy("逾期一周以上"),
    pairs.SOON: gettext_lazy("即将到期"),
    pairs.ALONE: gettext_lazy("未结对"),
    pairs.ASKED: gettext_lazy("待双方确认"),
    pairs.FOUND: gettext_lazy("走访有异常"),
    pairs.FAR: gettext_lazy("距离过远"),
}


class OverviewRow(NamedTuple):
    """A row of the care overview: a pair or a resident without a helper, with the current needs assessment."""

    row: Any  # a `Pair`; on the tab of unpaired residents, an `Assessment`
    assessment: Assessment | None


def _build_visit_due_cell(line: OverviewRow, tab: str, today: date) -> Cell:
    pair = line.row
    assessment = line.assessment
    if pair.state != Pair.State.ACTIVE:
        return Cell(_("待双方确认"))
    if assessment and assessment.paused_until:
        return Cell(_("暂停走访"), style="tag")

    due_cell = build_due_cell(pair.next_due, today)
    reasons = list_soon_overdue_reasons(pair, today) if tab == pairs.SOON else ()
    tags = tuple((reason, "gold") for reason in reasons)
    return Cell(due_cell.text, note=due_cell.note, style=due_cell.style, tags=tags)


def _build_overview_columns(tab: str, today: date, grids: GridListing) -> list[Column]:
    def build_name_cell(line: OverviewRow) -> Cell:
        if tab == pairs.ALONE:
            url = reverse("care:person", args=[line.row.person.uuid])
        else:
            url = reverse("care:pair", args=[line.row.uuid])
        return Cell(line.row.person.name, href=url)

    columns = [
        Column(_("帮扶对象"), build_name_cell, sort="person__name"),
        Column(_("门牌"), "row__person__place", sort="person__place_path"),
        grids.build_column(lambda line: line.row.person.place_path),
        Column(_("关注等级"), lambda line: line.assessment.risk_label if line.assessment else ""),
    ]
    if tab == pairs.ALONE:
        return [*columns, Column(_("评估日期"), "row__known_assessed_on", sort="assessed_on")]
    return [
        *columns,
        Column(_("帮扶人"), "row__helper__person__name", sort="helper__person__name"),
        Column(_("结对日期"), lambda line: line.row.start if line.row.began_at else ""),
        Column(_("走访时限"), lambda line: _build_visit_due_cell(line, tab, today), sort="next_due"),
    ]


def _filter_by_risk(rows: QuerySet[Any], risks: list[str]) -> QuerySet[Any]:
    assessments = Assessment.objects.filter(ended_at=None, risk__in=risks).exclude(expires_on=None)
    return rows.filter(person__in=assessments.values("person"))


def _build_export_disclosure(rows: QuerySet[Any]) -> Disclosure:
    columns = ("person__uuid", "helper__person__uuid") if rows.model is Pair else ("person__uuid",)
    return Disclosure(iter_column_uuids(rows, *columns), field="care", purpose=gettext_noop("导出帮扶登记表"))


def _list_work_queues(viewer: Viewer, counts: pairs.PairCounts, now: datetime) -> list[tuple[str, int, str]]:
    """Return the label, number of waiting items and URL of each queue of work."""
    unconfirmed_count, slip_count = weekly_visits.count_pending_visits(viewer, now)
    return [
        (_("待安排走访"), counts.unplanned, reverse("care:week")),
        (_("待录入回条"), slip_count, reverse("care:slips")),
        (_("待核实走访"), unconfirmed_count, reverse("care:confirming")),
        (_("待登记意见"), counts.proposed, reverse("care:answers")),
        (_("待回电"), contacts.select_open_contact_requests(viewer).count(), reverse("care:asks")),
    ]


def _build_overview_tabs(current_tab: str, counts: pairs.PairCounts) -> list[ListTab]:
    count_by_tab = {
        pairs.ALL: counts.active,
        pairs.LATE: counts.overdue,
        pairs.ASKED: counts.proposed,
        pairs.FOUND: counts.with_reported_problem,
        pairs.FAR: counts.living_far_apart,
    }
    hidden_when_empty = {pairs.FOUND, pairs.FAR} - {current_tab}

    tabs = []
    for name, label in LISTS.items():
        count = count_by_tab.get(name)
        if name in hidden_when_empty and not count:
            continue
        href = "?" if name == pairs.ALL else f"?show={name}"
        tabs.append(ListTab(label, href, count))
    return tabs


@declare_page_access(verb=pairs.CARE_PERMISSION, post=True)
def show_care_overview(request: Request) -> HttpResponse:
    """Show one of the staff lists of pairs, logging access to each listed resident's needs."""
    # These lists were exported from here before they had pages of their own.
    other_lists = {"helpers": lists.list_helpers, "visits": lists.list_visits}
    if list_view := other_lists.get(request.GET.get("list", "")):
        return list_view(request)

    viewer = request.viewer
    now = timezone.now()
    today = to_local_date(now)
    tab = request.GET.get("show", "")
    if tab not in LISTS:
        tab = pairs.ALL

    counts = pairs.count_managed_pairs(viewer, today)

    def build_overview_rows(rows: list[Any]) -> list[OverviewRow]:
        log_care_access((row.person for row in rows), viewer)
        assessments = pairs.load_current_assessments(row.person_id for row in rows)
        return [OverviewRow(row, assessments.get(row.person_id)) for row in rows]

    rows: QuerySet[Any]
    search_fields = ["person__name"]
    if tab == pairs.ALONE:
        rows = pairs.select_unpaired_assessments(viewer)
    else:
        rows = pairs.select_pairs_for_staff_list(viewer, tab, today)
        search_fields.append("helper__person__name")

    grids = GridListing(request, pairs.CARE_PERMISSION, "person__place_path")
    listing = Listing(
        title=gettext_lazy("结对帮扶"),
        rows=rows,
        prepare=build_overview_rows,
        views=_build_overview_tabs(tab, counts),
        filters=[
            build_door_search(_("姓名或门牌"), search_fields, doors=["person__place"]),
            ChoiceFilter("risk", _("关注等级"), RISK_LABELS.items(), apply=_filter_by_risk),
            *lists.build_place_filters(viewer, "person__place_path"),
            grids.build_filter(),
        ],
        columns=_build_overview_columns(tab, today, grids),
        export=Export(_build_export_disclosure, export_household_rows),
        links=[Link(_("帮扶人名单"), reverse("care:helpers")), Link(_("走访记录"), reverse("care:visits"))],
        actions={"pair": build_existing_pair_action(request), "pairs": build_pasted_pairs_action(request)},
        primary=Link(_("结对方案"), reverse("care:runs"), "hand-heart"),
        per_page=ROWS,
    )

    context = {
        "piles": _list_work_queues(viewer, counts, now),
        "opened": contacts.select_emergency_accesses_to_review(viewer).count(),
    }
    return serve_list(request, listing, "care/desk.html", context)
