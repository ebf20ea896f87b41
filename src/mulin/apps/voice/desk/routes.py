"""Staff pages for the routing table (分工表): which unit is responsible for what and where, and the gaps."""

from __future__ import annotations

import uuid
from functools import partial

from django.http import HttpResponse
from django.shortcuts import get_object_or_404
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions.routes import add_assignment_route, end_assignment_route
from mulin.apps.voice.forms.rules import RouteForm
from mulin.apps.voice.models import Route
from mulin.apps.voice.queries import categories as category_queries
from mulin.apps.voice.queries import routes
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.groups.queries import list_responsible_units
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import is_community_alone
from mulin.core.records.calendar import VERB
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    SearchFilter,
    serve_action,
    serve_list,
)

KINDS = (Kind.STREET, Kind.COMMUNITY, Kind.VILLAGE, Kind.COMPOUND, Kind.HAMLET)


def _build_responsible_unit_cell(route: Route) -> Cell:
    has_stopped = route.unit.ended_on or not route.unit.answers  # `answers`: matters can be assigned to it
    tags = ((_("已停止承接"), "warm"),) if has_stopped else ()
    return Cell(route.unit.title, tags=tags)


def _build_end_date_cell(route: Route) -> Cell:
    if route.ends_on:
        return Cell(_("%(last)s 止") % {"last": format_short_date(route.ends_on)})
    return Cell(_("停用"), href=reverse("voice:route_end", args=[route.uuid]), style="button", value="")


def _format_assignment_route_category(route: Route) -> str:
    return category_queries.get_category_name(route.category) if route.category else _("全部类别")


@declare_page_access(verb=VERB, post=True)
def list_assignment_routes(request: Request) -> HttpResponse:
    """List current and future rules for routing matters to units, with their gaps and the form for adding one."""
    now = timezone.now()
    today = to_local_date(now)
    by = request.viewer

    places = (
        Place.objects.standing().filter(kind__in=KINDS).filter(by.build_scope_filter(VERB, "path")).order_by("path")
    )
    note = _("优先使用小区的分工，其次是社区、街道的分工。都未设置时，由街道办承办。")
    if is_community_alone():
        places = places.exclude(kind=Kind.STREET)
        note = _("优先使用小区的分工，其次是社区的分工。都未设置时，由居（村）委会承办。")

    units = list_responsible_units().order_by("place_path", "name")
    current_routes = Route.objects.exclude(ends_on__lt=today).select_related("place", "unit")
    add_action = Action(
        _("新增分工"),
        lambda form: add_assignment_route(by=by, now=now, **form.cleaned_data),
        partial(RouteForm, places=places, units=units, initial={"starts_on": today}),
        note=note,
        button=_("保存"),
        icon="plus",
    )

    listing = Listing(
        title=_("派单分工表"),
        subtitle=_("受理时据此推荐承办单位"),
        parent=Link(_("规则设置"), reverse("voice:rules")),
        rows=current_routes.order_by("place_path", "category", "pk"),
        columns=[
            Column(gettext_lazy("适用范围"), "place__title", sort="place_path"),
            Column(gettext_lazy("类别"), _format_assignment_route_category, sort="category"),
            Column(gettext_lazy("承办单位"), _build_responsible_unit_cell, sort="unit__name"),
            Column(gettext_lazy("依据"), lambda route: _(route.source)),
            Column(gettext_lazy("生效日期"), "starts_on", sort="starts_on"),
            Column(gettext_lazy("停用"), _build_end_date_cell),
        ],
        filters=[
            SearchFilter(_("区域或单位"), ["place__name", "unit__name"], storable=True),
            ChoiceFilter("category", _("类别"), category_queries.get_current_category_names().items()),
        ],
        actions={"add": add_action},
        primary="add",
        default_post="add",
        export=Export(NOBODY),
        empty=_("暂无派单分工"),
    )

    gaps = routes.find_categories_lacking_unit(category_queries.get_current_category_names().items(), day=today)
    return serve_list(request, listing, "voice/routes.html", {"gaps": gaps})


@declare_page_access(verb=VERB, post=True)
def confirm_ending_assignment_route(request: Request, route: uuid.UUID) -> HttpResponse:
    """Ask for confirmation, then end a rule that routes matters to a unit."""
    ending_route = get_object_or_404(Route, uuid=route)
    names = {
        "place": ending_route.place.title,
        "category": _format_assignment_route_category(ending_route),
        "unit": ending_route.unit.title,
    }
    action = Action(
        _("停用分工"),
        lambda _form: end_assignment_route(route=ending_route, by=request.viewer, now=timezone.now()),
        note=_("%(place)s的“%(category)s”将不再推荐%(unit)s承办。已派单的事项不变。") % names,
        success=_("已停用。"),
    )
    return serve_action(request, ActionSubject(title=_("派单分工表"), url=reverse("voice:routes")), action)
