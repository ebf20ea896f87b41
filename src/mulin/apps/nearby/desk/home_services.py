"""Staff pages for home services."""

from __future__ import annotations

from functools import partial
from uuid import UUID

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby.actions import home_services as actions
from mulin.apps.nearby.actions.home_services import MAP_EDIT_PERMISSION
from mulin.apps.nearby.desk.facilities import build_coverage_overview_link, list_facility_category_choices
from mulin.apps.nearby.forms.desk import HomeServiceForm
from mulin.apps.nearby.models import HomeService
from mulin.apps.nearby.table import build_home_service_export_rows
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.queries import get_community_title, list_permitted_places
from mulin.core.places.walking_network import build_in_force_filter
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Listing,
    SearchFilter,
    serve_action,
    serve_list,
)


def _build_phone_cell(service: HomeService) -> Cell:
    digits = service.phone.replace(" ", "")
    href = f"tel:{digits}" if service.phone else ""
    return Cell(service.phone, href)


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def list_staff_home_services(request: Request) -> HttpResponse:
    """List the current home services; a submitted form adds one."""
    viewer = request.viewer
    now = timezone.now()
    category_choices = list_facility_category_choices()

    def add_home_service(form: HomeServiceForm) -> HomeService:
        community = form.cleaned_data.pop("community")  # the other fields are named like the action's parameters
        return actions.add_home_service(place=community, by=viewer, now=now, **form.cleaned_data)

    add_action = Action(
        _("新增上门服务"),
        add_home_service,
        partial(
            HomeServiceForm, communities=list_permitted_places(viewer, MAP_EDIT_PERMISSION), needs=category_choices
        ),
        note=_("名称、电话和收费将显示在服务范围内各楼栋的公开页面上。"),
        icon="plus",
    )
    if request.method == "POST":
        return serve_action(request, _build_home_services_page_header(), add_action)

    services = HomeService.objects.filter(viewer.build_scope_filter(MAP_EDIT_PERMISSION)).filter(
        build_in_force_filter(to_local_date(now))
    )
    listing = Listing(
        title=gettext_lazy("上门服务"),
        parent=build_coverage_overview_link(),
        rows=services.order_by("place_path", "need", "pk"),
        filters=[
            SearchFilter(_("服务内容或服务方"), ["name", "does", "name_en", "does_en"], storable=True),
            ChoiceFilter("need", _("类别"), category_choices),
            build_community_filter(viewer, MAP_EDIT_PERMISSION),
        ],
        columns=[
            Column(_("服务内容"), lambda service: Cell(service.work, note=service.title), sort="does"),
            Column(_("服务范围"), lambda service: get_community_title(service.place_path), sort="place_path"),
            Column(_("电话"), _build_phone_cell),
            Column(_("服务时间"), lambda service: Cell(service.when if service.hours else "", style="wraps")),
            Column(_("收费"), lambda service: Cell(service.fee, style="wraps")),
            Column(_("信息来源"), lambda service: Cell(service.source, style="wraps")),
            Column(
                _("操作"),
                lambda service: Cell(_("停用"), reverse("nearby:end_coming", args=[service.uuid]), style="link"),
            ),
        ],
        export=Export(NOBODY, build_home_service_export_rows),
        actions={"add": add_action},
        primary="add",
        empty=_("暂无上门服务"),
    )
    return serve_list(request, listing)


def _build_home_services_page_header() -> ActionSubject:
    return ActionSubject(title=_("上门服务"), url=reverse("nearby:coming"), parent=build_coverage_overview_link())


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def confirm_home_service_end(request: Request, uuid: UUID) -> HttpResponse:
    """Ask for confirmation, then end a home service."""
    service = gate.get_visible_or_404(HomeService.objects.all(), request.viewer, "read", uuid=uuid)
    gate.require_permission(request.viewer, "change", service)
    action = Action(
        _("停用上门服务"),
        lambda _form: actions.end_home_service(row=service, by=request.viewer, now=timezone.now()),
        note=_("%(name)s的“%(work)s”将不再向居民显示。如需恢复，须重新登记。")
        % {"name": service.title, "work": service.work},
    )
    return serve_action(request, _build_home_services_page_header(), action)
