"""Queries about places; none of them opens a transaction."""

from __future__ import annotations

import sys
from collections.abc import Collection
from datetime import date
from itertools import product
from typing import NamedTuple

from django.core.cache import cache
from django.db import connection
from django.db.models import F, Q, QuerySet
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.i18n.language import NameTranslator, choose_localized_name
from mulin.core.parsing import normalize_input
from mulin.core.places import address
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.models import Facility, Kind, Place
from mulin.core.places.naming import join_place_names
from mulin.core.places.normalization import build_name_key
from mulin.core.places.paths import get_community_path as get_community_path  # noqa: PLC0414
from mulin.core.places.paths import get_parent_path
from mulin.core.places.paths import list_path_prefixes as list_path_prefixes  # noqa: PLC0414
from mulin.core.refusals import Refusal

HOTLINE = "12345"  # the fallback while the sub-district has entered no number
COMMUNITIES = (Kind.COMMUNITY, Kind.VILLAGE)
NAMES = NameTranslator("mulin.places-in-english", lambda: Place.objects.exclude(kind__in=[Kind.BUILDING, Kind.DOOR]))
FACILITY_NAMES = NameTranslator("mulin.facilities-in-english", Facility.objects.all)
COMMUNITY_CACHE_KEY = "mulin.community-rows"
COMMUNITY_CACHE_SECONDS = 60
DUTY_KEY = "mulin.duty"
_MAX_PATH_LENGTH = 120  # of `Place.path`


def choose_duty_phone(*places: Place | None) -> str:
    """Return the first telephone number among the places, or else the national service hotline 12345."""
    return next((place.phone for place in places if place and place.phone), HOTLINE)


def get_duty_phone(place: Place | None) -> str:
    """Return the place's telephone number, else the sub-district's, else the national service hotline."""
    if place and place.phone:
        return place.phone
    return choose_duty_phone(find_subdistrict())


def find_subdistrict() -> Place | None:
    """Return the sub-district, of which a database holds one, or None before setup."""
    return Place.objects.filter(kind=Kind.STREET).order_by("pk").first()


def list_communities(*, ended: bool = False) -> QuerySet[Place]:
    """Return all communities, then all villages, each in the order of their codes.

    With `ended`, those that were merged into another are among them: records and figures of the past need them.
    """
    places = Place.objects.all() if ended else Place.objects.standing()
    return places.filter(kind__in=COMMUNITIES).order_by("kind", "path")


def list_permitted_places(viewer: Viewer, verb: str, *, ended: bool = False) -> QuerySet[Place]:
    """Return the sub-district, communities and villages where the viewer holds the permission, by path.

    With `ended`, those that were merged into another follow at the end.
    """
    kinds = COMMUNITIES if is_community_alone() else (Kind.STREET, *COMMUNITIES)
    places = Place.objects.all() if ended else Place.objects.standing()
    permitted_places = places.filter(viewer.build_scope_filter(verb, "path"), kind__in=kinds)
    return permitted_places.order_by(F("ended_on").asc(nulls_first=True), "path")


def list_permitted_communities(viewer: Viewer, verb: str, *, ended: bool = False) -> QuerySet[Place]:
    """Return the communities and villages where the viewer holds the permission; for `ended` see `list_communities`."""
    return list_communities(ended=ended).filter(viewer.build_scope_filter(verb, "path"))


def clean_public_place_path(text: str) -> str:
    """Return the place path requested for a public list; 404 below community level, so nobody can probe homes."""
    path = text.replace("\x00", "")[:_MAX_PATH_LENGTH]
    depth = len(path.strip("/").split("/"))
    community_depth = len(get_community_path(path).strip("/").split("/"))
    if depth > community_depth:
        raise Http404
    return path


def find_community_of_path(path: str) -> Place | None:
    """Return the community or village in which a path lies, or the sub-district for its own path."""
    return Place.objects.filter(path=get_community_path(path)).first()


class _CachedCommunity(NamedTuple):
    name: str
    name_en: str
    phone: str
    successor_code: str | None


def _get_cached_communities(path: str = "") -> dict[str, _CachedCommunity]:
    """Return the names and telephone of the sub-district and each community, merged ones too, by path.

    They are cached for a minute, and reloaded if `path` is not among them.
    """
    communities: dict[str, _CachedCommunity] = cache.get(COMMUNITY_CACHE_KEY) or {}
    is_new_path = bool(path) and path not in communities
    if not communities or is_new_path:
        places = Place.objects.filter(kind__in=(Kind.STREET, *COMMUNITIES)).order_by("kind", "path")
        rows = places.values_list("path", "name", "name_en", "phone", "successor__code")
        communities = {row[0]: _CachedCommunity(*row[1:]) for row in rows}
        cache.set(COMMUNITY_CACHE_KEY, communities, COMMUNITY_CACHE_SECONDS)
    return communities


def clear_community_cache() -> None:
    """Clear this process's cached names and telephones of the sub-district and its communities."""
    cache.delete_many([COMMUNITY_CACHE_KEY, DUTY_KEY])


def get_community_title(path: str) -> str:
    """Return the name of the community in which a path lies, cached for up to a minute."""
    community_path = get_community_path(path)
    community = _get_cached_communities(community_path)[community_path]
    return choose_localized_name(community.name, community.name_en)


def get_community_phone(path: str) -> str:
    """Return the telephone of the community in which a path lies, or ""; cached for up to a minute."""
    community_path = get_community_path(path)
    return _get_cached_communities(community_path)[community_path].phone


def map_merged_communities() -> dict[str, str]:
    """Return, by path, the community that each merged one is a part of today; cached for up to a minute."""
    successor_codes = {path: community.successor_code for path, community in _get_cached_communities().items()}
    successors = {path: f"{get_parent_path(path)}{code}/" for path, code in successor_codes.items() if code}

    def find_latest_path(path: str) -> str:
        return find_latest_path(successors[path]) if path in successors else path

    return {path: find_latest_path(path) for path in successors}


def get_current_community_path(path: str) -> str:
    """Return a community's path, or that of the one into which it was merged, where its residents are now."""
    return map_merged_communities().get(path, path)


def get_current_community_code(code: str | None) -> str:
    """Return the code in a link, or that of the community into which its community was merged since."""
    for old_path, new_path in map_merged_communities().items() if code else ():
        if old_path.endswith(f"/{code}/"):
            return new_path.rstrip("/").rpartition("/")[-1]
    return code or ""


class CommunitySummary(NamedTuple):
    """The path, code and name of a community or village."""

    path: str
    code: str
    title: str


def list_cached_communities(*, ended: bool = False) -> list[CommunitySummary]:
    """Return every community, then every village, cached for up to a minute; for `ended` see `list_communities`."""
    summaries = []
    for path, (name, name_en, _phone, successor_code) in _get_cached_communities().items():
        _subdistrict_code, *codes = path.rstrip("/").split("/")
        if codes and (ended or not successor_code):  # the sub-district has no further code
            summaries.append(CommunitySummary(path, codes[0], choose_localized_name(name, name_en)))
    return summaries


def is_community_alone() -> bool:
    """Return whether one community runs this installation by itself; the top of the tree then bears its name."""
    names = [community.name for community in _get_cached_communities().values()]
    return len(names) == 2 and names[0] == names[1]  # the one community and the sub-district


def get_community_or_404(code: str) -> CommunitySummary:
    """Return the cached summary of the community or village with this code, or raise Http404."""
    for _attempt in range(2):
        community = next((summary for summary in list_cached_communities(ended=True) if summary.code == code), None)
        if community:
            return community
        cache.delete(COMMUNITY_CACHE_KEY)  # it may be new
    raise Http404


def find_latest_successor(place: Place) -> Place:
    """Return what a place has become by moves and merges; without any, the place itself."""
    while place.successor:
        place = place.successor
    return place


def find_successor_on(place: Place, day: date) -> Place:
    """Return what a place had become by a day; before any move or merge, the place itself."""
    while place.successor and place.ended_on and place.ended_on <= day:
        place = place.successor
    return place


def describe_ended_place(place: Place) -> str:
    """Return the message for somebody who tries to use a place that was ended, moved or merged."""
    return _("%(place)s已停用。请核对；如属误登记，可在该地点的“变更登记”中撤销。") % {"place": place.title}


def describe_ended_address(place: Place) -> str:
    """Return the message for an act that is dated after the end of its address."""
    values = {"place": place.title, "day": place.ended_on}
    if place.successor:
        text = _("%(place)s自 %(day)s 起为%(address)s。请核对门牌和日期。")
        return text % {**values, "address": format_full_address(find_latest_successor(place))}
    return _("%(place)s已停用（自 %(day)s 起）。请核对门牌；补录此前的事，请填写当时的日期。") % values


def list_plate_paths(door_paths: Collection[str]) -> set[str]:
    """Return the ends of some doors' paths, such as `3/201/`, in each number that they and their buildings have had."""
    plate_paths = set()
    for door in Place.objects.filter(path__in=door_paths).select_related("parent"):
        building = coarsen_place_to_building(door)
        numbers = [{place.number, *place.list_former_numbers()} for place in (building, door)]
        plate_paths |= {f"{house}/{flat}/" for house, flat in product(*numbers)}
    return plate_paths


def coarsen_place_to_building(place: Place) -> Place:
    """Return a door's building, or any other place unchanged, so that the result may be shown publicly."""
    return place.parent if place.kind == Kind.DOOR and place.parent else place


def format_full_address(place: Place) -> str:
    """Return a place's label after its community and estate, for a reader who may be anywhere."""
    if place.path == get_community_path(place.path):
        return place.title

    local_title = place.title_with_area if place.is_in_estate else place.own_title
    return join_place_names(get_community_title(place.path), local_title, " ")


def search_places(text: str, *, viewer: Viewer, within: str = "") -> QuerySet[Place]:
    """Return the visible places whose normalised name contains the text, or which it names as an address."""
    key = build_name_key(text)
    if not key:
        return Place.objects.none()

    is_match = Q(name_key__contains=key) | Q(name_en__icontains=normalize_input(text))
    is_match |= Q(pk__in=[place.pk for place in load_gazetteer(within).find_places(text)])

    places = Place.objects.filter(is_match, path__startswith=within)
    return gate.filter_visible(places, viewer, "search").order_by("path")


def has_door_with_prefix(key: str) -> bool:
    """Return whether any flat's name begins with a prefix; SQLite gets a range, as `LIKE` uses no index in it."""
    doors = Place.objects.filter(kind=Kind.DOOR)
    if connection.vendor == "sqlite":
        return doors.filter(name_key__gte=key, name_key__lt=key + chr(sys.maxunicode)).exists()
    return doors.filter(name_key__startswith=key).exists()


def find_place_by_address(within: str, text: str, *, on: date | None = None) -> Place | None:
    """Return the building or door at a typed address (`3-201`, `3幢201`, `六组1号`) below a community's path.

    A compound or hamlet is found by its name. Returns None if the text is no address, if there is no such
    place, or if several match (the same number in two compounds or entrances): then more must be written.
    With the day of an act as `on`, a place that has ended since is found too.
    """
    return load_gazetteer(within, on=on).find_place(text) if text.strip() else None


def resolve_address(within: str, text: str) -> tuple[Place, address.Address]:
    """Return the building of a typed address and the parsed address, or raise a refusal that says what is wrong."""
    match = load_gazetteer(within).require_match(text)
    return match.building, match.address


def geocode_address(within: str, text: str) -> tuple[int, int]:
    """Return the longitude and latitude of a typed address's building, or raise a refusal."""
    building, _parsed_address = resolve_address(within, text)
    if building.lon_e7 is None or building.lat_e7 is None:
        raise Refusal(_("该楼栋尚未定位，请填写经度和纬度。"))
    return building.lon_e7, building.lat_e7


def build_village_filter(column: str) -> Q:
    """Return a Q for rows whose place path in the column lies in a village."""
    is_in_village = Q(pk__in=[])  # matches nothing, unlike an empty `Q()`
    for path in Place.objects.filter(kind=Kind.VILLAGE).values_list("path", flat=True):
        is_in_village |= Q((f"{column}__startswith", path))
    return is_in_village
