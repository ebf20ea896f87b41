"""The staff lists of helpers, of visits, and of visits awaiting confirmation."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from django.contrib import messages
from django.db import transaction
from django.db.models import Count, Q, QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.care.actions import visits
from mulin.apps.care.desk.action_subjects import build_care_overview_link, build_phone_cell, build_row_access_logger
from mulin.apps.care.desk.new_helper import build_new_helper_action
from mulin.apps.care.desk.visit_sheet import build_visit_sheet_action, serve_released_visits
from mulin.apps.care.models import Helper, Pair, Visit
from mulin.apps.care.policies import MADE
from mulin.apps.care.queries import pairs
from mulin.apps.care.queries.pairs import select_current_helpers
from mulin.apps.care.rules.codes import OUTCOMES
from mulin.apps.care.table import export_helper_rows, export_visit_rows
from mulin.core import gate
from mulin.core.dates import drop_unknown_time, to_local_date, to_local_time
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.desk.calls import serve_released_call
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.list_filters import build_door_search, build_place_filter
from mulin.core.places.queries import list_cached_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import (
    Action,
    BulkAction,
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
from mulin.core.workbench.action_pages import get_requested_action
from mulin.core.workbench.handing_over import find_step_side

ROWS = 20
VISIT_STATES = {
    Visit.State.PLANNED: gettext_lazy("已安排"),
    Visit.State.BEGUN: gettext_lazy("走访中"),
    Visit.State.ENDED: gettext_lazy("待核实"),
    Visit.State.CONFIRMED: gettext_lazy("已核实"),
    Visit.State.DENIED: gettext_lazy("核实不属实"),
    Visit.State.CANCELLED: gettext_lazy("未完成"),
}


def describe_visit_state(visit: Visit) -> str:
    """Return the label that staff pages use for a visit's state."""
    return str(VISIT_STATES[Visit.State(visit.state)])


def build_place_filters(viewer: Viewer, column: str) -> list[ChoiceFilter]:
    """Build the community filter for a viewer who arranges care in more than one community."""
    communities = [
        community
        for community in list_cached_communities(ended=True)
        if viewer.can(pairs.CARE_PERMISSION, community.path)
    ]
    return [build_place_filter(communities, column)] if len(communities) > 1 else []


@declare_page_access(verb=pairs.CARE_PERMISSION, post=True)
def list_helpers(request: Request) -> HttpResponse:
    """List the current helpers for staff."""
    viewer = request.viewer
    today = to_local_date(timezone.now())
    helpers = select_current_helpers().select_related("person__place")
    helpers = helpers.annotate(households=Count("pairs", filter=Q(pairs__state=Pair.State.ACTIVE)))
    helpers = helpers.order_by("person__place_path", "pk")

    def build_name_cell(helper: Helper) -> Cell:
        tags = ((_("请假"), "gold"),) if helper.away_until else ()
        note = _("无居民档案") if helper.person.guest else ""
        return Cell(helper.person.name, href=reverse("care:person", args=[helper.person.uuid]), tags=tags, note=note)

    def build_training_cell(helper: Helper) -> Cell:
        if helper.trained_until is None:
            return Cell(_("不详"))
        style = "late" if helper.trained_until < today else ""
        return Cell(helper.trained_until, style=style)

    listing = Listing(
        title=gettext_lazy("帮扶人名单"),
        parent=build_care_overview_link(),
        rows=gate.filter_visible(
            helpers.filter(viewer.build_scope_filter(pairs.CARE_PERMISSION, "person__place_path")), viewer, "list"
        ),
        prepare=build_row_access_logger(lambda helper: helper.person, viewer),
        filters=[
            build_door_search(_("姓名或门牌"), ["person__name"], doors=["person__place"]),
            ChoiceFilter("kind", _("身份"), Helper.Kind.choices),
            DateFilter(_("培训有效期至"), "trained_until"),
            *build_place_filters(viewer, "person__place_path"),
            GridListing(request, pairs.CARE_PERMISSION, "person__place_path").build_filter(),
        ],
        columns=[
            Column(_("帮扶人"), build_name_cell, sort="person__name"),
            Column(_("门牌"), "person__place", sort="person__place_path"),
            Column(_("身份"), lambda helper: helper.get_kind_display()),
            Column(_("结对户数"), lambda helper: f"{helper.households} / {helper.capacity}", sort="households"),
            Column(_("培训有效期至"), build_training_cell, sort="trained_until"),
        ],
        export=Export(
            lambda exported_helpers: Disclosure(
                iter_column_uuids(exported_helpers, "person__uuid"),
                field="care",
                purpose=gettext_noop("导出帮扶人名单"),
            ),
            table=export_helper_rows,
            rows=gate.filter_visible(helpers, viewer, "export"),
        ),
        links=[
            Link(_("导入名单"), reverse("imports:helpers"), "upload"),
            Link(_("导入结对"), reverse("imports:pairs"), "upload"),
        ],
        actions={"new": build_new_helper_action(viewer)},
        primary="new",
    )
    return serve_list(request, listing)


def _build_visits_disclosure(rows: QuerySet[Visit]) -> Disclosure:
    """Declare, for the access log, whose personal data an export of these visits contains."""
    people = iter_column_uuids(rows, "pair__person__uuid", "pair__helper__person__uuid")
    return Disclosure(people, field="care", purpose=gettext_noop("导出走访记录"))


@declare_page_access(verb=pairs.CARE_PERMISSION, post=True)
def list_visits(request: Request) -> HttpResponse:
    """List all visits for staff, latest first."""
    viewer = request.viewer
    today = to_local_date(timezone.now())
    all_visits = Visit.objects.select_related("place", "pair__person__place", "pair__helper__person")
    visits = gate.filter_visible(all_visits.order_by("-starts_at", "pk"), viewer, MADE)

    def build_name_cell(visit: Visit) -> Cell:
        person = visit.pair.person
        is_managed = viewer.can(pairs.CARE_PERMISSION, person.place_path)  # the pair follows a resident who moves
        url = reverse("care:pair", args=[visit.pair.uuid]) if is_managed else ""
        return Cell(person.name, href=url, note=visit.home)

    if "call" in {request.GET.get("do"), request.POST.get("do")}:
        return serve_released_call(request, None, request.path)
    if get_requested_action(request) == "past":
        return serve_released_visits(request)

    listing = Listing(
        title=gettext_lazy("走访记录"),
        parent=build_care_overview_link(),
        rows=visits,
        prepare=build_row_access_logger(lambda visit: visit.pair.person, viewer),
        views=[
            ListTab(_("全部")),
            ListTab(_("今天"), f"?from={today}&to={today}"),
            ListTab(_("本月"), f"?from={today.replace(day=1)}&to={today}"),
            ListTab(_("已安排"), "?state=planned"),
        ],
        filters=[
            build_door_search(
                _("姓名或门牌"),
                ["pair__person__name", "pair__helper__person__name"],
                doors=["place", "pair__person__place"],
            ),
            ChoiceFilter("state", _("状态"), VISIT_STATES.items()),
            ChoiceFilter("outcome", _("走访结果"), OUTCOMES.items()),
            DateFilter(_("日期"), "starts_at__date"),
            *build_place_filters(viewer, "home_path"),
            GridListing(request, pairs.CARE_PERMISSION, "home_path").build_filter(),
        ],
        columns=[
            Column(_("走访对象"), build_name_cell, sort="pair__person__name"),
            Column(_("帮扶人"), "pair__helper__person__name", sort="pair__helper__person__name"),
            Column(_("时间"), lambda visit: drop_unknown_time(visit.starts_at), sort="starts_at"),
            Column(_("服务项目"), lambda visit: visit.get_service_display()),
            Column(_("状态"), lambda visit: Cell(describe_visit_state(visit), note=visit.get_outcome_display())),
        ],
        export=Export(_build_visits_disclosure, table=export_visit_rows, rows=visits),
        actions={"sheet": build_visit_sheet_action(request)},
        primary=Link(_("安排下周走访"), reverse("care:week"), "calendar-days"),
    )
    return serve_list(request, listing)


def _build_visit_times_cell(visit: Visit) -> Cell:
    began = to_local_time(visit.began_at or visit.starts_at)
    ended = to_local_time(visit.ended_at or visit.ends_at)
    if visit.how == Visit.How.OWN and visit.minutes:  # the helper named a length, but no hour
        return Cell(began.date(), note=_("%(n)s 分钟") % {"n": visit.minutes})
    if began == ended:  # the visit was entered without its length
        return Cell(drop_unknown_time(began))
    return Cell(f"{format_short_date(began.date())} {began:%H:%M}–{ended:%H:%M}")


def _build_visit_outcome_cell(visit: Visit) -> Cell:
    return Cell(visit.get_service_display(), note=visit.get_outcome_display())


def _save_visit_confirmation(request: Request, pending_visits: QuerySet[Visit], now: datetime) -> None:
    """Save the answer of the pressed button: `visit` names the visit, and `so` says whether it took place."""
    viewer = request.viewer
    params = request.POST if "visit" in request.POST else request.GET
    chosen_visit = next((visit for visit in pending_visits if str(visit.uuid) == params.get("visit")), None)
    if chosen_visit is None:
        return

    with refusal_as_message(request, messages.WARNING):
        visits.confirm_or_deny_visit(
            visit=chosen_visit, happened=params.get("so") == "yes", by=viewer, now=now, approves_hours=True
        )
        messages.success(request, _("已登记核实结果。"))


def _build_bulk_confirmation_action(viewer: Viewer, ticked: list[Visit]) -> Action:
    @transaction.atomic
    def confirm_visits(_form: object) -> None:
        for visit in ticked:
            visits.confirm_or_deny_visit(visit=visit, happened=True, by=viewer, now=timezone.now(), approves_hours=True)

    note = _("您将以本人名义确认所选走访属实。如您有权审核时长，时长一并入账。")
    return Action(_("批量确认属实"), confirm_visits, note=note, success=_("已登记核实结果。"))


@declare_page_access(verb=visits.CONFIRM_PERMISSION, post=True)
def list_visits_to_confirm(request: Request) -> HttpResponse:
    """List the visits to confirm by telephone, singly or together, except those the viewer made or recorded."""
    viewer = request.viewer
    now = timezone.now()
    side = find_step_side(request)
    stranded_visits = pairs.select_stranded_visits(viewer, to_local_date(now))
    pending_visits = pairs.select_visits_to_confirm(viewer)
    subtitle = _("请电话询问是否有人上门。走访人和记录人不能自行核实")
    if side and side.is_taker:
        pending_visits = pending_visits.filter(pk__in=stranded_visits)
    elif stranded_visits:
        subtitle = _("另有走访因同事均已经手而无法核实。%(who)s") % {
            "who": pairs.describe_confirmer(stranded_visits[0])
        }

    if request.method == "POST" and not get_requested_action(request):
        _save_visit_confirmation(request, pending_visits, now)
        return redirect("care:confirming")

    def build_resident_phone_cell(visit: Visit) -> Cell:
        resident = visit.pair.person
        if viewer.can(visits.CONFIRM_PERMISSION, resident.place_path):
            return build_phone_cell(resident)
        return Cell(_("档案已转出"), style="soft")

    def build_answer_column(label: str, answer: str) -> Column:
        return Column(label, lambda visit: Cell(label, post=f"{request.path}?visit={visit.uuid}&so={answer}"))

    listing = Listing(
        title=_("走访核实"),
        subtitle=subtitle,
        actions=side.adjust_actions({}, may_hand_over=bool(stranded_visits)) if side else {},
        rows=pending_visits.prefetch_related("pair__person__consents"),
        prepare=build_row_access_logger(
            lambda visit: visit.pair.person, viewer, field="phone", purpose=gettext_noop("核实走访")
        ),
        filters=[SearchFilter(_("姓名"), ["pair__person__name", "pair__helper__person__name"])],
        columns=[
            Column(_("走访对象"), lambda visit: Cell(visit.pair.person.name, note=visit.home)),
            Column(_("电话"), build_resident_phone_cell),
            Column(_("时间"), _build_visit_times_cell, sort="ended_at"),
            Column(_("帮扶人"), "pair__helper__person__name"),
            Column(_("走访结果"), _build_visit_outcome_cell, wraps=True),
            build_answer_column(_("属实"), "yes"),
            build_answer_column(_("未上门"), "no"),
        ],
        key="uuid",
        bulk={"confirm": BulkAction(_("批量确认属实"), partial(_build_bulk_confirmation_action, viewer), icon="check")},
        export=None,  # callers may not take a list of households away; 走访记录 has the export
        empty=_("暂无待核实的走访"),
        per_page=ROWS,
    )
    return serve_list(request, listing)
