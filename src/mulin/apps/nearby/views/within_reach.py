"""Public pages on what is within walking distance of a resident's home (走路能到什么), in words and on a map.

A need is a kind of everyday service, such as a pharmacy. Its boolean `counts` says whether every home should have it
within a ten-minute walk. Only such needs are in a building's score, which is "reached" out of "counted".
"""

from __future__ import annotations

from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.utils import timezone
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby import map_svg, paper
from mulin.apps.nearby.forms.residents import AddressForm
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries import home_services, walking_times
from mulin.apps.nearby.queries.facilities_by_need import group_facilities_by_service_type, list_community_facilities
from mulin.apps.nearby.queries.study import attach_siting_study_titles
from mulin.apps.nearby.queries.walking_times import NearestFacility, WalkingTimes
from mulin.apps.nearby.rules.directions import describe_route_steps
from mulin.apps.nearby.rules.paces import OLD, PACES, get_paces
from mulin.apps.nearby.views import estimates
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, render_printout
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.people.models import Person
from mulin.core.places.drawn_map import is_estimated, is_near_edge, is_published
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import (
    find_latest_successor,
    format_full_address,
    get_community_path,
    get_current_community_code,
    get_duty_phone,
    list_communities,
    list_path_prefixes,
    resolve_address,
)
from mulin.core.places.walking_network import WalkingMap, has_walking_network, load_walking_map
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_form_error

HOUSES_PER_PAGE = 60
MAX_STUDIES = 5
_HOME_SERVICES_ON_POSTER = 5
NO_MAP = gettext_lazy("地图尚未导入，暂时无法显示步行时间。")
NOT_PUBLISHED = gettext_lazy("社区尚未公布步行时间。")


class WalkOptions(NamedTuple):
    """The query options of a page: the walking pace, and whether to show only what is open now."""

    pace: str
    only_open_now: bool

    @property
    def query(self) -> str:
        """Return the options as a query string for links to other pages."""
        open_parameter = "&open=1" if self.only_open_now else ""
        return f"?pace={self.pace}{open_parameter}"


def parse_walk_options(request: Request, walking_map: WalkingMap | None) -> WalkOptions:
    """Read the pace and the open-now flag from the query string; the default is an older person's pace."""
    pace = request.GET.get("pace", "")
    if pace not in get_paces(estimated=walking_map is not None and walking_map.is_drawn):
        pace = OLD
    return WalkOptions(pace=pace, only_open_now=request.GET.get("open") == "1")


def _build_facility_list_context(community: Place) -> dict[str, object]:
    now = timezone.now()
    return {
        "home": community,
        "offers": list_community_facilities(community.path, now),
        "why": NO_MAP if is_published(community) else NOT_PUBLISHED,
        "coming": home_services.list_home_services(community.path, to_local_date(now)),  # services that visit homes
    }


@declare_page_access(everybody=True)
def choose_home_building(request: Request) -> HttpResponse:
    """Let a resident find their building by its number or in a community's list."""
    estimated = is_estimated()
    has_map = has_walking_network()
    if estimated:
        has_map = is_published("")  # by any community
    query = {**request.GET.dict(), "community": get_current_community_code(request.GET.get("community"))}
    form = AddressForm(query if "community" in request.GET else None, communities=list_communities())
    if not has_map:
        form.fields["door"].help_text = _("如 3幢")

    # `viewer.home` is the path of a resident's community, such as "BG/GH/", and is empty for anybody else.
    *_enclosing_codes, home_code = request.viewer.home.strip("/").split("/")
    form.initial["community"] = home_code
    houses = None
    facility_context = dict[str, object]()
    if form.is_valid():
        community = form.cleaned_data["community"]
        has_map = has_map and is_published(community)
        door = form.cleaned_data["door"]
        if door:
            with refusal_as_form_error(form, "door"):
                building, _address = resolve_address(community.path, door)
                return redirect("nearby:building", building.uuid)

        buildings = Place.objects.standing().filter(
            kind=Kind.BUILDING, path__startswith=community.path, lat_e7__isnull=False
        )
        paginator = Paginator(buildings.select_related("parent").order_by("parent__path", "pk"), HOUSES_PER_PAGE)
        building_page = paginator.get_page(request.GET.get("page"))
        if has_map and building_page:
            houses = building_page
        else:  # without a map or any building on it, list the community's facilities instead
            facility_context = _build_facility_list_context(community)

    public_studies = (
        Study.objects.filter(thread__public=True).select_related("thread", "place").defer("proof", "answer")
    )
    context = {
        "form": form,
        "houses": houses,
        "estimated": estimated,
        "known": has_map,  # whether walking times can be shown
        "studies": attach_siting_study_titles(public_studies.order_by("-found_at")[:MAX_STUDIES]),
        **facility_context,
        "hers": _find_viewer_building(request) if has_map else None,  # for the shortcut "start from my home"
    }
    return render(request, "nearby/where.html", context)


def _find_viewer_building(request: Request) -> Place | None:
    """Return the signed-in resident's building, if it is on the map."""
    if not request.viewer.person:
        return None
    door_path = Person.objects.filter(uuid=request.viewer.person).values_list("place_path", flat=True).first() or ""
    return Place.objects.filter(
        kind=Kind.BUILDING, path__in=list_path_prefixes(door_path), lat_e7__isnull=False
    ).first()


def _get_building_and_map(
    uuid: UUID, now: datetime, *, preview_by: Viewer = ANONYMOUS
) -> tuple[Place, WalkingMap | None]:
    """Return a building, and the map if walking times can be computed from that building and may be shown.

    Before 公布, a drawing's times are shown only if `preview_by` may edit it.
    """
    place = find_latest_successor(get_object_or_404(Place, uuid=uuid, kind=Kind.BUILDING))  # posters outlast a move
    walking_map = load_walking_map(now)
    if walking_map is None or not walking_map.is_connected(place.path):
        return place, None
    if not walking_map.is_drawn:
        return place, walking_map

    has_way_out = walking_times.select_connected_buildings(walking_map)[walking_map.number[place.path]]
    may_see = preview_by.can("map.edit", place.path) or is_published(place)
    return place, walking_map if has_way_out and may_see else None


def _build_no_walking_times_context(place: Place, now: datetime) -> dict[str, Any]:
    """Build the page context for a building without walking times, including the reason."""
    if not has_walking_network():
        reason = str(NO_MAP)
    elif not is_published(place):
        reason = str(NOT_PUBLISHED)
    elif place.lat_e7 is None:
        reason = _("本楼栋尚未在地图上标注，暂时无法显示步行时间。")
    elif is_estimated():
        reason = _("本楼栋周边尚未标注完整，暂时无法显示步行时间。")
    else:
        reason = _("本楼栋附近的道路尚未录入地图，暂时无法显示步行时间。")

    return {
        "place": place,
        "address": format_full_address(place),
        "why": reason,
        "offers": list_community_facilities(place.path, now),
        "coming": list(home_services.list_home_services(place.path, to_local_date(now))),
        "day": to_local_date(now),
    }


def _render_ended_building(request: Request, building: Place) -> HttpResponse:
    """Tell whoever scans an old poster that its building is gone, and what its community of today offers."""
    community = find_latest_successor(Place.objects.get(path=get_community_path(building.path)))
    context = {
        "place": building,
        "address": format_full_address(building),
        "phone": get_duty_phone(community),
        **_build_facility_list_context(community),
    }
    return render(request, "nearby/building_ended.html", context)


def _get_walking_times(walking_map: WalkingMap, options: WalkOptions, now: datetime) -> WalkingTimes:
    return walking_times.compute_walking_times(
        walking_map, options.pace, open_at=now if options.only_open_now else None
    )


def _draw_ten_minute_walk_map(
    times: WalkingTimes, building_number: int, nearest_facilities: list[NearestFacility]
) -> SafeString:
    markers = [
        map_svg.FacilityMarker(nearest.number, nearest.facility_index)
        for nearest in nearest_facilities
        if nearest.is_within_reach
    ]
    label = _("从家步行十分钟可达的设施，编号与列表一致")
    area = walking_times.compute_ten_minute_walking_area(times, building_number)
    return map_svg.draw_building_surroundings(times.walking_map, building_number, markers, area, label=label)


def _is_beyond_reach(nearest: NearestFacility) -> bool:
    """Return whether a need should be within a ten-minute walk, and is known not to be."""
    if nearest.is_within_reach or not nearest.need.counts:
        return False
    if nearest.facility:  # it is on the map, but too far away
        return True
    # A facility that is not on the map may be next door, so the need is only known to be unmet if there is none.
    return not nearest.unmapped_facility


@declare_page_access(everybody=True)
def show_nearby_facilities(request: Request, uuid: UUID) -> HttpResponse:
    """Show a building's walking time to each need, with a map."""
    now = timezone.now()
    place, walking_map = _get_building_and_map(uuid, now, preview_by=request.viewer)
    if place.ended_on:
        return _render_ended_building(request, place)
    if walking_map is None:
        return render(request, "nearby/building_unmeasured.html", _build_no_walking_times_context(place, now))

    unmapped_offers = []
    if unmapped_facilities := walking_map.list_unmapped_facilities(place.path):
        unmapped_offers = group_facilities_by_service_type(walking_map.needs, unmapped_facilities, now)

    context: dict[str, Any] = {
        "place": place,
        "address": format_full_address(place),
        "offers": unmapped_offers,
        "coming": home_services.list_home_services(place.path, walking_map.day),
    }
    if walking_map.is_drawn:
        context |= estimates.build_estimates_context(walking_map, place)
        return render(request, "nearby/building_estimated.html", context)

    options = parse_walk_options(request, walking_map)
    building_number = walking_map.number[place.path]
    times = _get_walking_times(walking_map, options, now)
    nearest_facilities = walking_times.list_nearest_facilities(times, building_number)
    within_reach = [nearest for nearest in nearest_facilities if nearest.is_within_reach]
    beyond_reach = [nearest for nearest in nearest_facilities if _is_beyond_reach(nearest)]

    context |= {
        "want": options,
        "paces": PACES.items(),
        "near": within_reach,
        "far": beyond_reach,
        "counted": sum(nearest.need.counts for nearest in nearest_facilities),
        "reached": sum(nearest.need.counts for nearest in within_reach),
        "map": _draw_ten_minute_walk_map(times, building_number, within_reach),
        "credit": walking_map.credit,
    }
    return render(request, "nearby/building.html", context)


@declare_page_access(everybody=True)
def show_walking_route(request: Request, uuid: UUID, need: str) -> HttpResponse:
    """Show directions from a building to the nearest facility of one need.

    If no facility on the map can be reached, `way.facility` is None, and the page shows why in place of directions.
    """
    now = timezone.now()
    place, walking_map = _get_building_and_map(uuid, now)
    if walking_map is None or walking_map.is_drawn:  # a drawing has no paths to follow
        return redirect("nearby:building", uuid)

    options = parse_walk_options(request, walking_map)
    building_number = walking_map.number[place.path]
    times = _get_walking_times(walking_map, options, now)
    way = walking_times.find_route_to_nearest_facility(times, building_number, need)
    if way is None:  # the URL names an unknown need
        raise Http404
    if not way.facility:
        unmapped_facilities = walking_map.list_unmapped_facilities(place.path)
        if any(facility.need == need for facility in unmapped_facilities):  # the building's page lists these
            return redirect("nearby:building", uuid)

    route_map = ""
    if way.facility:
        label = _("从家出发的步行路线，文字说明见下方")
        route_map = map_svg.draw_walking_route(walking_map, building_number, way.route.points, label=label)

    context = {
        "place": place,
        "address": format_full_address(place),
        "want": options,
        "way": way,
        "steps": describe_route_steps(way.route.legs),
        "map": route_map,
        "credit": walking_map.credit,
    }
    return render(request, "nearby/way.html", context)


@declare_page_access(everybody=True)
def show_stairwell_poster(request: Request, uuid: UUID) -> HttpResponse:
    """Show a building's stairwell poster with its map, for printing from the browser."""
    now = timezone.now()
    place, walking_map = _get_building_and_map(uuid, now)
    if place.ended_on:
        return redirect("nearby:building", uuid)
    if walking_map is None:
        unmeasured_context = _build_no_walking_times_context(place, now)
        return render_printout(request, "nearby/sheet_unmeasured.html", unmeasured_context, discloses=NOBODY)

    if walking_map.is_drawn:
        nearest_facilities = estimates.list_estimated_walks(walking_map, place)
        map_image = estimates.draw_sketch(walking_map, place, nearest_facilities)
    else:
        building_number = walking_map.number[place.path]
        times = walking_times.compute_walking_times(walking_map, OLD)
        nearest_facilities = [
            nearest for nearest in walking_times.list_nearest_facilities(times, building_number) if nearest.need.counts
        ]
        map_image = _draw_ten_minute_walk_map(times, building_number, nearest_facilities)

    context = {
        "place": place,
        "address": format_full_address(place),
        "rows": [nearest for nearest in nearest_facilities if not nearest.is_unregistered],
        "unregistered": [nearest.need.title for nearest in nearest_facilities if nearest.is_unregistered],
        "coming": home_services.list_home_services(place.path, walking_map.day)[:_HOME_SERVICES_ON_POSTER],
        "map": map_image,
        "credit": _("示意图，只看大致方向") if walking_map.is_drawn else walking_map.credit,
        "estimated": walking_map.is_drawn,
        "near_edge": walking_map.is_drawn and is_near_edge(place),
        "day": walking_map.day,
    }
    return render_printout(request, "nearby/sheet.html", context, discloses=NOBODY)


@declare_page_access(everybody=True)
def download_stairwell_poster_pdf(request: Request, uuid: UUID) -> HttpResponse:
    """Serve a building's stairwell poster as a PDF, in the largest print that fits."""
    now = timezone.now()
    place, walking_map = _get_building_and_map(uuid, now)
    if place.ended_on:
        return redirect("nearby:building", uuid)

    services = list(home_services.list_home_services(place.path, to_local_date(now)))
    if walking_map is None:
        offers = list_community_facilities(place.path, now)
        return paper.render_facility_poster(request, place, offers, services, today=to_local_date(now))

    times = walking_times.compute_walking_times(walking_map, OLD)
    nearest_facilities = walking_times.list_nearest_facilities(times, walking_map.number[place.path])
    return paper.render_stairwell_poster(
        request,
        place,
        nearest_facilities,
        services,
        today=walking_map.day,
        estimated=walking_map.is_drawn,
        near_edge=walking_map.is_drawn and is_near_edge(place),
    )
