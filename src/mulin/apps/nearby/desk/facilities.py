"""Staff pages that list and add facilities, and the clickable map image used in forms."""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

from django import forms
from django.contrib import messages
from django.db.models import Exists, OuterRef, Q
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.actions import facilities
from mulin.apps.nearby.actions.facilities import MAP_EDIT_PERMISSION, FacilityDetails
from mulin.apps.nearby.desk.drawing.ground_image import HEADERS, draw_backdrop
from mulin.apps.nearby.desk.map_picker import MapPicker, build_map_picker, compute_map_centre
from mulin.apps.nearby.forms.desk import FacilityForm
from mulin.apps.nearby.models import Report
from mulin.apps.nearby.rules.map_layout import Frame
from mulin.apps.nearby.rules.points import parse_map_points
from mulin.apps.nearby.table import build_facility_export_rows
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.models import Facility, Need, Place, StepFree
from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import get_community_title, list_permitted_communities
from mulin.core.places.walking_network import WalkingMap, build_in_force_filter, has_walking_network, load_walking_map
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error
from mulin.core.workbench import Cell, ChoiceFilter, Column, Export, Link, Listing, ListTab, SearchFilter, serve_list

_MAX_HALF_WIDTH_METRES = 3000
RECHECK_AFTER = timedelta(days=365)


def build_unchecked_filter(today: date) -> Q:
    """Return the filter for facilities with unknown hours or step-free access, or not checked for a year."""
    return Q(hours="") | Q(step_free="") | Q(checked_on=None) | Q(checked_on__lt=today - RECHECK_AFTER)


def list_facility_category_choices() -> list[tuple[str, str]]:
    """Return today's categories of facility as form choices."""
    today = to_local_date(timezone.now())
    needs = Need.objects.filter(build_in_force_filter(today)).order_by("order")
    return [(need.code, need.title) for need in needs]


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def serve_clickable_map(request: Request) -> HttpResponse:
    """Serve a section of the map as the SVG image that forms use as a button."""
    walking_map = load_walking_map(timezone.now())
    centres = parse_map_points(request.GET.get("at", ""))
    half_width = request.GET.get("half", "")
    points = parse_map_points(request.GET.get("points", ""))
    if not centres or points is None:
        raise Http404
    if not half_width.isdecimal() or not 0 < int(half_width) <= _MAX_HALF_WIDTH_METRES:
        raise Http404
    if walking_map is None:
        return HttpResponse(map_svg.draw_map_placeholder(_("暂无地图")), content_type="image/svg+xml")

    x, y = map_svg.project_to_metres(walking_map, *centres[0])
    frame = Frame(x, y, half_width=int(half_width))
    backdrop = draw_backdrop(walking_map, frame, request.viewer)
    svg = map_svg.draw_picker_map(walking_map, frame, points, label=_("地图"), backdrop=backdrop)
    return HttpResponse(svg, content_type="image/svg+xml", headers=HEADERS)


def build_coverage_overview_link() -> Link:
    """Return the link to the staff overview of services within a ten-minute walk."""
    return Link(_("十分钟生活圈"), reverse("nearby:overview"))


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def list_staff_facilities(request: Request) -> HttpResponse:
    """List the facilities that are open, reported as wrong, to be checked, or closed."""
    viewer = request.viewer
    today = to_local_date(timezone.now())
    category_titles = dict(list_facility_category_choices())
    own_facilities = Facility.objects.filter(viewer.build_scope_filter(MAP_EDIT_PERMISSION))
    view = request.GET.get("view")
    own_facilities = own_facilities.annotate(
        reported=Exists(Report.objects.filter(facility=OuterRef("pk"), looked_at=None))
    )
    reported_facilities = own_facilities.filter(reported=True)

    if view == "reported":
        rows = reported_facilities
    elif view == "ask":
        rows = own_facilities.filter(build_in_force_filter(today), build_unchecked_filter(today))
    elif view == "closed":
        rows = own_facilities.filter(ends_on__lt=today)
    else:
        rows = own_facilities.filter(build_in_force_filter(today))

    has_map = has_walking_network()

    def build_name_cell(facility: Any) -> Cell:
        tags = []
        if facility.reported:
            tags.append((_("待核实"), "gold"))
        if has_map and not facility.point:
            tags.append((_("未定位"), ""))

        return Cell(
            facility.title,
            href=reverse("nearby:keep", args=[facility.uuid]),
            note=get_community_title(facility.place_path),
            tags=tuple(tags),
        )

    listing = Listing(
        title=gettext_lazy("设施"),
        parent=build_coverage_overview_link(),
        rows=rows.order_by("place_path", "need", "pk"),
        views=[
            ListTab(_("在用")),
            ListTab(_("居民报错"), "?view=reported", reported_facilities.count()),
            ListTab(_("设施待核实"), "?view=ask"),
            ListTab(_("已停用"), "?view=closed"),
        ],
        filters=[
            SearchFilter(_("名称"), ["name", "name_en"], storable=True),
            ChoiceFilter("need", _("类别"), category_titles.items()),
            build_community_filter(viewer, MAP_EDIT_PERMISSION),
            ChoiceFilter("step_free", _("无障碍"), [(value, label) for value, label in StepFree.choices if value]),
        ],
        columns=[
            Column(_("名称"), build_name_cell, sort="name"),
            Column(_("类别"), lambda facility: category_titles.get(facility.need, ""), sort="need"),
            Column(
                _("开放时间"),
                lambda facility: Cell(describe_opening_hours(parse_opening_hours(facility.hours)), style="wraps"),
            ),
            Column(_("无障碍"), lambda facility: facility.get_step_free_display()),
            Column(_("最近核实"), "checked_on", sort="checked_on"),
        ],
        export=Export(NOBODY, build_facility_export_rows),
        links=[Link(_("导入名单"), reverse("imports:facilities"), "upload")],
        primary=Link(_("新增设施"), reverse("nearby:new"), "plus"),
    )
    return serve_list(request, listing)


def build_facility_map_picker(
    request: Request, walking_map: WalkingMap | None, community: Place | None, facility: Facility | None
) -> MapPicker | None:
    """Build the map picker around a facility, or its community if it has no position; None without a map."""
    if walking_map is None:
        return None
    if facility and facility.point:
        return build_map_picker(walking_map, request.POST, start=facility.point, points=[facility.point])
    return build_map_picker(walking_map, request.POST, start=compute_map_centre(walking_map, community), points=[])


def parse_facility_form(data: dict[str, Any]) -> FacilityDetails:
    """Convert a facility form's cleaned data to `FacilityDetails`."""
    lon, lat = data["points"][0] if data["points"] else (None, None)
    return FacilityDetails(
        need=data["need"],
        name=data["name"],
        place_path=data["community"].path,
        lat_e7=lat,
        lon_e7=lon,
        source=data["source"],
        name_en=data["name_en"],
        phone=data["phone"],
        hours=data["hours"],
        capacity=data["capacity"],
        step_free=data["step_free"],
        checked_on=to_local_date(timezone.now()),
        opened_on=data["opened_on"],
    )


def _resolve_typed_addresses(form: Any, picker: MapPicker) -> str:
    """Replace the addresses typed into a form by map points, also in the picker; return the error message, or "".

    If an address is refused, the form keeps the typed text.
    """
    field_name = "community" if "community" in form.fields else "place"
    place_code = form.data.get(field_name, "").replace("\x00", "")
    place = form.fields[field_name].queryset.filter(code=place_code).first()
    if not place:
        return ""

    typed_points = form.data.get("points", "").replace("\x00", "")
    try:
        had_addresses = picker.resolve_typed_addresses(typed_points, place.path)
        if had_addresses:
            form.data["points"] = picker.points_text
    except Refusal as refusal:
        return str(refusal)

    return ""


def handle_map_click(request: Request, form: Any, picker: MapPicker | None) -> bool:
    """Return whether a POST was only a click on the map; if so, update the points and clear form errors.

    The map is an image button, so a click on it (or on its zoom and undo buttons) submits the form. The caller must
    then show the form again instead of saving it. The `picker` holds the chosen points, and `form.data["points"]` is
    rewritten to match them.

    On any POST, addresses typed into the `points` field are replaced by their points or reported as its error. The
    field is hidden while it holds invented coordinates, which somebody would copy as real ones.
    """
    if picker is None:
        return False

    was_map_click = request.method == "POST" and _apply_posted_points(request, form, picker)
    if picker.has_invented_points:
        form.fields["points"].widget = forms.HiddenInput()
    return was_map_click


def _apply_posted_points(request: Request, form: Any, picker: MapPicker) -> bool:
    """Take typed addresses and a click into the form and the picker; return whether the POST was only a click."""
    form.data = form.data.copy()  # the request's own data cannot be changed
    address_error = _resolve_typed_addresses(form, picker) if form.is_bound else ""
    if address_error:
        return _handle_map_click_with_refused_address(request, form, picker, address_error)

    was_map_click = picker.apply_map_input(request.POST)
    if was_map_click:
        _discard_validation_results(form)
        form.data["points"] = picker.points_text
    return was_map_click


def _handle_map_click_with_refused_address(request: Request, form: Any, picker: MapPicker, address_error: str) -> bool:
    """Show the address's error, unless a point was clicked instead; return whether the POST was a click on the map."""
    picker.points = []
    was_map_click = picker.apply_map_input(request.POST)
    if not was_map_click:
        form.errors.pop("points", None)  # the address's error replaces the field's own
        form.add_error("points", address_error)
        return False

    _discard_validation_results(form)
    if picker.points:  # the user clicked a point, which replaces the address
        form.data["points"] = picker.points_text
    else:  # a button such as zoom or undo sets no point, so the address stays as it was typed
        form.add_error("points", address_error)
    return True


def _discard_validation_results(form: Any) -> None:
    """Prepare a form to be shown again as one that the user has not finished."""
    # Reading `errors` validates the form. Neither the errors nor the cleaned values of an unfinished form are wanted.
    form.errors.clear()
    form.cleaned_data = {}


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def show_new_facility_form(request: Request) -> HttpResponse:
    """Show the form for a new facility, with a map to click its position, and save it."""
    viewer = request.viewer
    now = timezone.now()
    communities = list_permitted_communities(viewer, MAP_EDIT_PERMISSION)
    community_code = request.POST.get("community") or request.GET.get("community", "")
    community = communities.filter(code=community_code.replace("\x00", "")).first() or communities.first()

    picker = build_facility_map_picker(request, load_walking_map(now), community, facility=None)
    initial = {"community": community.code if community else "", "need": request.GET.get("need", "")}
    form = FacilityForm(
        request.POST or None,
        communities=communities,
        needs=list_facility_category_choices(),
        mapped=bool(picker),
        initial=initial,
    )

    status = 200
    was_map_click = handle_map_click(request, form, picker)
    if request.method == "POST" and not was_map_click:
        status = INVALID_FORM_STATUS
        if form.is_valid():
            with refusal_as_form_error(form):
                facility = facilities.add_facility(
                    said=parse_facility_form(form.cleaned_data), by=viewer, now=now, key=form.cleaned_data["key"]
                )
                messages.success(request, _("已新增：%(name)s。") % {"name": facility.name})
                return redirect("nearby:keep", facility.uuid)

    context = {"form": form, "placing": picker, "title": _("新增设施"), "button": _("新增设施")}
    parent = Link(_("设施"), reverse("nearby:facilities"))
    return render(request, "nearby/facility_form.html", {**context, "parent": parent}, status=status)
