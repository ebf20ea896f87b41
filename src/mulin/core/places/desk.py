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
from mulin.core.places import actions, queries, renaming
from mulin.core.places.building_list import list_place_tabs
from mulin.core.places.forms import NewPlaceForm, PlaceForm
from mulin.core.places.list_filters import build_ended_filter, filter_standing_unless_asked
from mulin.core.places.models import Kind, Place
from mulin.core.places.parent_area_form import build_parent_areas_action
from mulin.core.places.parent_areas import get_area_names
from mulin.core.places.real_points import find_real_point, format_real_point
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
# The kinds of place whose page shows who lives there.
RESIDENT_PAGE_NAMES = {Kind.BUILDING: "people:building", Kind.DOOR: "people:household"}


def get_editable_place_or_404(request: Request, uuid: UUID) -> Place:
    """Return a place that the viewer may edit, or raise 404."""
    place = gate.get_visible_or_404(Place.objects.select_related("parent"), request.viewer, "read", uuid=uuid)
    gate.require_permission(request.viewer, "places.edit", place)
    return place


def get_place_url(place: Place) -> str:
    """Return the address of a place's staff page."""
    return reverse(RESIDENT_PAGE_NAMES.get(Kind(place.kind), "places:place"), args=[place.uuid])


def build_successor_link(place: Place, viewer: Viewer) -> Link | None:
    """Return the link to what a moved or merged place became; without an address if the viewer may not open it."""
    successor = place.successor
    if successor is None:
        return None

    may_open = viewer.can("people.read" if successor.is_house else "places.edit", successor.path)
    return Link(queries.format_full_address(successor), get_place_url(successor) if may_open else "")


def build_changes_link(place: Place) -> Link:
    """Return the link to the page on which a place is ended, moved or merged."""
    return Link(_("变更登记"), reverse("place-changes", args=[place.uuid]), "history")


@declare_page_access(verb="places.edit")
def list_places(request: Request) -> HttpResponse:
    """List the places above building level; a search or a filter by kind also finds buildings and doors."""
    viewer = request.viewer
    query = request.GET
    places = gate.filter_visible(Place.objects.filter(viewer.build_scope_filter("places.edit", "path")), viewer, "list")
    is_searching = query.get("q", "").strip() or query.get("kind")
    if not is_searching:
        places = places.exclude(kind__in=RESIDENT_PAGE_NAMES)

    listing = Listing(
        title=gettext_lazy("楼栋房屋"),
        rows=filter_standing_unless_asked(places, request).order_by("path"),
        views=list_place_tabs(viewer),
        filters=[
            SearchFilter(
                _("名称"),
                apply=lambda rows, text: rows.filter(pk__in=queries.search_places(text, viewer=viewer).values("pk")),
                storable=True,
            ),
            ChoiceFilter("kind", _("类别"), Kind.choices),
            build_ended_filter(),
        ],
        columns=[
            Column(_("名称"), lambda place: Cell(place.title, href=get_place_url(place)), sort="name"),
            Column(_("类别"), lambda place: place.get_kind_display(), sort="kind"),
            Column(_("代号"), "path", sort="path"),
            Column(_("电话"), "phone"),
            Column(_("地图"), lambda place: _("未定位") if place.lat_e7 is None else _("已定位")),
        ],
        links=[Link(pgettext("button", "导入"), reverse("imports:places"), "upload")],
        export=Export(NOBODY, build_place_table),
        per_page=ROWS,
    )
    return serve_list(request, listing)


def _build_place_detail_page(request: Request, place: Place) -> Record:
    def build_context() -> dict[str, Any]:
        children = gate.filter_visible(place.children.filter(ended_on=place.ended_on), request.viewer, "list").order_by(
            "kind", Length("code"), "code"
        )
        page = Paginator(children, ROWS).get_page(request.GET.get("page"))
        return {
            "place": place,
            "successor": build_successor_link(place, request.viewer),
            "point": format_real_point(place),
            "areas": get_area_names(place) if place.kind in actions.TOP_KINDS else {},
            "describe_former_names": partial(renaming.describe_former_names, place),
            "describe_names_of_others": partial(renaming.describe_names_of_others, place),
            "page": page,
            "below": [(child, get_place_url(child)) for child in page],
        }

    parent = Link(_("楼栋房屋"), reverse("places:list"))
    if place.parent and request.viewer.can("places.edit", place.parent.path):
        parent = Link(place.parent.title, get_place_url(place.parent))
    return Record(
        title=place.title,
        url=get_place_url(place),
        parent=parent,
        template="places/place.html",
        facts="places/place_facts.html",
        context=build_context,
        default_post="edit",  # the action that a POST runs if it names none
    )


@declare_page_access(verb="places.edit", post=True)
def show_place(request: Request, uuid: UUID) -> HttpResponse:
    """Show, export or edit a place with its children; a building or door redirects to its residents' page."""
    viewer = request.viewer
    place = get_editable_place_or_404(request, uuid)
    descendants = Place.objects.standing().filter(path__startswith=place.path).exclude(pk=place.pk).order_by("path")
    # This is None unless the URL asks for a download, as with `?save=xlsx`.
    export_response = build_spreadsheet_response(
        request,
        place.name,
        lambda: build_place_table(gate.filter_visible(descendants, viewer, "export")),
        discloses=NOBODY,
    )
    if export_response:
        return export_response

    # A building or door is shown on its residents' page, so for those this view only serves the edit form.
    record = _build_place_detail_page(request, place)
    requested_action = get_requested_action(request, record.default_post)  # "" when just viewing the page
    if place.kind in RESIDENT_PAGE_NAMES and not requested_action:
        return redirect(record.url)

    edit_action = Action(
        _("编辑名称和位置"),
        lambda form: _save_place_form(request, form, place),
        partial(PlaceForm, initial=_build_place_form_initial(place)),
        note="" if place.kind == Kind.DOOR else _("名称、电话和位置将公开显示。"),
        button=_("保存"),
        icon="pencil-line",
        intro="places/renaming_preview.html" if place.parent else "",
        edits=True,  # the form opens with the stored values, and only the fields that the user changes are applied
    )
    add_link = Link(_("新增下级"), reverse("places:add", args=[uuid]), "plus")
    links = [Link(pgettext("button", "导入"), reverse("imports:places"), "upload")]
    if place.kind != Kind.STREET:
        links.append(build_changes_link(place))
    next_step = "" if place.ended_on else add_link
    page_actions = {"edit": edit_action}
    if place.kind in actions.TOP_KINDS:
        page_actions["areas"] = build_parent_areas_action(place, viewer)
    return serve_record(request, record, page_actions, next_step=next_step, links=links)


def _build_place_form_initial(place: Place) -> dict[str, Any]:
    lat, lon = format_real_point(place)
    initial = {
        "name": place.name,
        "former_names": place.former_names,
        "name_en": place.name_en,
        "phone": place.phone,
        "lat": lat,
        "lon": lon,
        "shape": place.shape,
        "based_on": actions.compute_place_version(place),
    }
    if place.kind == Kind.COMPOUND:
        initial["estate"] = place.estate
    return initial


def _save_place_form(request: Request, form: PlaceForm, place: Place) -> None:
    viewer = request.viewer
    cleaned_data = form.cleaned_data
    # Numbers that shift or are swapped pass through each other, so a name of another place is no mistake.
    warning = renaming.describe_taken_name(place, cleaned_data["name"])

    lat, lon = cleaned_data["lat"], cleaned_data["lon"]
    if lat is None and lon is None and find_real_point(place) is None:  # the form does not show a mark on a picture
        lat, lon = place.lat_e7, place.lon_e7

    now = timezone.now()
    with transaction.atomic():
        renamed_place = actions.rename_place(
            place=place,
            name=cleaned_data["name"],
            on=cleaned_data["on"],
            former_names=cleaned_data["former_names"],
            name_en=cleaned_data["name_en"],
            phone=cleaned_data["phone"],
            estate=cleaned_data.get("estate"),
            based_on=cleaned_data["based_on"],
            by=viewer,
            now=now,
        )
        actions.set_place_location(
            place=renamed_place,
            lat_e7=lat,
            lon_e7=lon,
            shape=cleaned_data["shape"],
            by=viewer,
            now=now,
        )
    if renamed_place.name == place.name and cleaned_data["on"] < timezone.localdate():
        warning = _("名称未变，更名日期未记录。如上次更名的日期有误，请在“变更登记”中撤销后重新登记。")
    if warning:
        messages.warning(request, warning)


@declare_page_access(verb="places.edit", post=True)
def add_child_place(request: Request, uuid: UUID) -> HttpResponse:
    """Add a place below another."""
    parent = get_editable_place_or_404(request, uuid)

    def add_place_from_form(form: NewPlaceForm) -> None:
        new_place = actions.add_place(parent=parent, by=request.viewer, now=timezone.now(), **form.cleaned_data)
        messages.success(request, _("已新增：%(name)s。") % {"name": new_place.name})

    record = _build_place_detail_page(request, parent)
    if parent.kind == Kind.DOOR:
        return redirect(record.url)

    is_building = parent.kind == Kind.BUILDING
    note = _("代号请填写门牌号，如 201；有单元的填写 2-201。") if is_building else _("代号保存后不能修改。")
    label = _("新增门牌") if is_building else _("新增下级")
    action = Action(label, add_place_from_form, partial(NewPlaceForm, parent=parent), note=note, success="")
    return serve_action(request, record, action)
