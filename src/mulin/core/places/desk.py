"""Staff pages of the tree of places: communities, compounds and villages, and editing any place."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db import transaction
from django.db.models.functions import Length
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.list_download import build_spreadsheet_response
from mulin.core.gate import Viewer
from mulin.core.places import actions, geometry, queries
from mulin.core.places.building_list import list_place_tabs
from mulin.core.places.forms import NewPlaceForm, PlaceForm
from mulin.core.places.models import Kind, Place
from mulin.core.places.table import build_place_table
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    Record,
    SearchFilter,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import get_requested_action

ROWS = 25
RESIDENT_PAGE_NAMES = {
    Kind.BUILDING: "people:building",
    Kind.DOOR: "people:household",
}  # their pages show who lives there


def _get_editable_place_or_404(request: Request, uuid: UUID) -> Place:
    place = gate.get_visible_or_404(Place.objects.select_related("parent"), request.viewer, "read", uuid=uuid)
    gate.require_permission(request.viewer, "places.edit", place)
    return place


def _get_place_url(place: Place) -> str:
    return reverse(RESIDENT_PAGE_NAMES.get(Kind(place.kind), "places:place"), args=[place.uuid])


@declare_page_access(verb="places.edit")
def list_places(request: Request) -> HttpResponse:
    """List the places above building level; a search or a filter by kind also finds buildings and doors."""
    viewer = request.viewer
    asked = request.GET
    rows = gate.filter_visible(Place.objects.filter(viewer.build_scope_filter("places.edit", "path")), viewer, "list")
    if not (asked.get("q", "").strip() or asked.get("kind")):
        rows = rows.exclude(kind__in=RESIDENT_PAGE_NAMES)
    listing = Listing(
        title=gettext_lazy("楼栋房屋"),
        rows=rows.order_by("path"),
        views=list_place_tabs(viewer),
        filters=[
            SearchFilter(
                _("名称"),
                apply=lambda found, text: found.filter(pk__in=queries.search_places(text, viewer=viewer).values("pk")),
                storable=True,
            ),
            ChoiceFilter("kind", _("类别"), Kind.choices),
        ],
        columns=[
            Column(_("名称"), lambda row: Cell(row.title, href=_get_place_url(row)), sort="name"),
            Column(_("类别"), lambda row: row.get_kind_display(), sort="kind"),
            Column(_("代号"), "path", sort="path"),
            Column(_("电话"), "phone"),
            Column(_("地图"), lambda row: _("未定位") if row.lat_e7 is None else _("已定位")),
        ],
        links=[Link(pgettext("button", "导入"), reverse("imports:places"), "upload")],
        export=Export(NOBODY, build_place_table),
        per_page=ROWS,
    )
    return serve_list(request, listing)


def _build_place_detail_page(request: Request, row: Place) -> Record:
    def build_context() -> dict[str, Any]:
        below = gate.filter_visible(row.children.all(), request.viewer, "list").order_by("kind", Length("code"), "code")
        shown = Paginator(below, ROWS).get_page(request.GET.get("page"))
        point = geometry.format_degrees(row.lat_e7), geometry.format_degrees(row.lon_e7)
        return {"place": row, "point": point, "page": shown, "below": [(one, _get_place_url(one)) for one in shown]}

    parent = Link(_("楼栋房屋"), reverse("places:list"))
    if row.parent and request.viewer.can("places.edit", row.parent.path):
        parent = Link(row.parent.title, _get_place_url(row.parent))
    return Record(
        title=row.title,
        url=_get_place_url(row),
        parent=parent,
        template="places/place.html",
        facts="places/place_facts.html",
        context=build_context,
        default_post="edit",
    )


@declare_page_access(verb="places.edit", post=True)
def show_place(request: Request, uuid: UUID) -> HttpResponse:
    """Show, export or edit a place with its children; a building or door redirects to its residents' page."""
    viewer = request.viewer
    row = _get_editable_place_or_404(request, uuid)
    below = Place.objects.filter(path__startswith=row.path).exclude(pk=row.pk).order_by("path")
    if file := build_spreadsheet_response(
        request, row.name, lambda: build_place_table(gate.filter_visible(below, viewer, "export")), discloses=NOBODY
    ):
        return file
    record = _build_place_detail_page(request, row)
    if row.kind in RESIDENT_PAGE_NAMES and not get_requested_action(request, record.default_post):
        return redirect(record.url)
    edit = Action(
        _("编辑名称和位置"),
        lambda form: _save_place_form(form.cleaned_data, row, viewer),
        partial(PlaceForm, initial=_build_place_form_initial(row)),
        note="" if row.kind == Kind.DOOR else _("名称、电话和位置将公开显示。"),
        button=_("保存"),
        icon="pencil-line",
        edits=True,
    )
    add_below = Link(_("新增下级"), reverse("places:add", args=[uuid]), "plus")
    links = [Link(pgettext("button", "导入"), reverse("imports:places"), "upload")]
    return serve_record(request, record, {"edit": edit}, next_step=add_below, links=links)


def _build_place_form_initial(row: Place) -> dict[str, Any]:
    return {
        "name": row.name,
        "name_en": row.name_en,
        "phone": row.phone,
        "lat": geometry.format_degrees(row.lat_e7),
        "lon": geometry.format_degrees(row.lon_e7),
        "shape": row.shape,
        "based_on": actions.compute_place_version(row),
    } | ({"estate": row.estate} if row.kind == Kind.COMPOUND else {})


def _save_place_form(data: dict[str, Any], row: Place, viewer: Viewer) -> None:
    now = timezone.now()
    with transaction.atomic():
        renamed = actions.rename_place(
            place=row,
            name=data["name"],
            name_en=data["name_en"],
            phone=data["phone"],
            estate=data.get("estate"),
            based_on=data["based_on"],
            by=viewer,
            now=now,
        )
        actions.set_place_location(
            place=renamed, lat_e7=data["lat"], lon_e7=data["lon"], shape=data["shape"], by=viewer, now=now
        )


@declare_page_access(verb="places.edit", post=True)
def add_child_place(request: Request, uuid: UUID) -> HttpResponse:
    """Add a place below another."""
    row = _get_editable_place_or_404(request, uuid)

    def add_place_from_form(form: NewPlaceForm) -> None:
        new = actions.add_place(parent=row, by=request.viewer, now=timezone.now(), **form.cleaned_data)
        messages.success(request, _("已新增：%(name)s。") % {"name": new.name})

    record = _build_place_detail_page(request, row)
    if row.kind == Kind.DOOR:
        return redirect(record.url)
    is_building = row.kind == Kind.BUILDING
    note = _("代号请填写门牌号，如 201；有单元的填写 2-201。") if is_building else _("代号保存后不能修改。")
    label = _("新增门牌") if is_building else _("新增下级")
    return serve_action(
        request, record, Action(label, add_place_from_form, partial(NewPlaceForm, parent=row), note=note, success="")
    )
