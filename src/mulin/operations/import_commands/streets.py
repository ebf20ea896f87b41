"""The `mulin import streets` command: roads, facilities and buildings from an OpenStreetMap file.

If no sub-district is registered yet, one is created with a single community, so that the map is usable
at once. Buildings are imported only while none is registered; after that the local list is authoritative.
"""

from __future__ import annotations

import argparse
import sys
from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime
from pathlib import Path
from typing import Any

from mulin.operations.django_setup import prepare

CREDIT = "© OpenStreetMap contributors"
HOUSES = ("building",)


def add_streets_parser(commands: Any) -> None:
    parser: argparse.ArgumentParser = commands.add_parser(
        "streets", help="import roads, shops and buildings from a map (.osm.pbf)"
    )
    parser.add_argument("file", type=Path, help="the map to read")
    parser.add_argument("--name", default="", help="name of the sub-district, if none is registered yet")
    parser.add_argument("--code", default="JD", help="code of that sub-district, in capital letters")
    parser.add_argument("--dry-run", action="store_true", help="check the file without importing it")
    parser.set_defaults(run=run_import_streets_command)


def _print_progress(text: str) -> None:
    if sys.stderr.isatty():
        sys.stderr.write(f"\r{text}\033[K")
        sys.stderr.flush()


def run_import_streets_command(args: argparse.Namespace) -> int:
    """Import an OpenStreetMap file; return 0, or 2 if it is unreadable, in which case nothing is stored."""
    prepare()
    from django.utils import timezone

    from mulin.core.refusals import Refusal
    from mulin.engines import reach

    try:
        network = reach.read_osm(args.file, progress=lambda ways: _print_progress(f"已读取 {ways} 条道路"))
        features = list(_read_map_features(args.file))
        _print_progress("")
        if args.dry_run:
            sys.stdout.write(f"试运行，未导入任何数据：{len(network.flags)} 条道路，{len(features)} 处设施和楼栋\n")
            return 0
        ways, places, houses = import_map_data(network, features, args, now=timezone.now())
    except (reach.ReachError, Refusal) as error:
        _print_progress("")
        sys.stdout.write(f"无法读取：{error}\n")
        return 2
    sys.stdout.write(f"导入完成：{ways} 条道路，新增 {places} 处设施、{houses} 幢楼。可在 /nearby/ 查看。\n")
    return 0


def _read_map_features(path: Path) -> Iterable[Any]:
    from mulin.apps.nearby.rules import osm_tags
    from mulin.engines import reach

    for number, feature in enumerate(reach.read_features(path, (*osm_tags.KEYS, *HOUSES))):
        if number % 1000 == 0:
            _print_progress(f"已处理 {number} 处")
        if osm_tags.get_service_type_from_osm_tags(feature.tags) or osm_tags.is_residential_building(feature.tags):
            yield feature


def import_map_data(raw: Any, features: list[Any], args: argparse.Namespace, *, now: datetime) -> tuple[int, int, int]:
    """Import a map in one transaction; return the counts of roads, new facilities and new buildings."""
    from django.db import transaction

    from mulin.apps.nearby.actions.path_network import save_walking_network
    from mulin.core.gate import SYSTEM
    from mulin.core.places.queries import find_subdistrict

    source = f"OpenStreetMap，{args.file.name}"
    with transaction.atomic():
        place = find_subdistrict() or _create_initial_street(args, now)
        building_count = _import_buildings([feature for feature in features if "building" in feature.tags], now)
        survey = save_walking_network(raw=raw, source=source, credit=CREDIT, place=place, by=SYSTEM, now=now)
        facility_count = _import_facilities(features, source, now)
    return survey.ways, facility_count, building_count


def _create_initial_street(args: argparse.Namespace, now: datetime) -> Any:
    """Create a sub-district with one community, both named after the map, to start an installation."""
    from mulin.core.gate import SYSTEM
    from mulin.core.places.actions import add_place
    from mulin.core.places.models import Kind
    from mulin.core.practices.actions import disable_optional_features, switch_feature

    file_stem, _dot, _extensions = args.file.name.partition(".")
    name = args.name or file_stem
    street = add_place(parent=None, kind=Kind.STREET, code=args.code, name=name, by=SYSTEM, now=now)
    add_place(parent=street, kind=Kind.COMMUNITY, code=f"{args.code}A", name=f"{name}社区", by=SYSTEM, now=now)
    disable_optional_features(street=street, now=now)
    switch_feature(code="nearby", place=street, on=True, by=SYSTEM, now=now)
    return street


def _find_nearest_community(communities: list[Any], lon7: int, lat7: int) -> Any:
    """Return the community nearest to a point, or the first one if none has a position."""

    def measure_squared_distance(community: Any) -> Any:
        return (community.lon_e7 - lon7) ** 2 + (community.lat_e7 - lat7) ** 2

    located_communities = [community for community in communities if community.lon_e7 is not None]
    return min(located_communities, key=measure_squared_distance) if located_communities else communities[0]


def _import_buildings(features: list[Any], now: datetime) -> int:
    from mulin.apps.nearby.rules import osm_tags
    from mulin.core.gate import SYSTEM
    from mulin.core.places.bulk import bulk_create_places
    from mulin.core.places.models import Kind, Place
    from mulin.core.places.queries import list_communities

    if Place.objects.filter(kind=Kind.BUILDING).exists():
        return 0

    communities = list(list_communities())
    building_counts = defaultdict[str, int](int)
    buildings = []
    for feature in features:
        if not osm_tags.is_residential_building(feature.tags):
            continue

        community = _find_nearest_community(communities, feature.lon7, feature.lat7)
        building_counts[community.path] += 1
        code = str(building_counts[community.path])
        address = " ".join(filter(None, (feature.tags.get("addr:street"), feature.tags.get("addr:housenumber"))))
        name = feature.tags.get("name") or address or f"{code}幢"
        buildings.append(
            Place(
                kind=Kind.BUILDING,
                code=code,
                path=f"{community.path}{code}/",
                name=name[:80],  # the column's length
                lat_e7=feature.lat7,
                lon_e7=feature.lon7,
            )
        )

    bulk_create_places(rows=buildings, by=SYSTEM, now=now)
    return len(buildings)


def _import_facilities(features: list[Any], source: str, now: datetime) -> int:
    from mulin.apps.nearby.actions.facilities import import_facilities
    from mulin.apps.nearby.rules import osm_tags
    from mulin.core.dates import to_local_date
    from mulin.core.gate import SYSTEM
    from mulin.core.places.models import Facility, Need
    from mulin.core.places.queries import list_communities

    communities = list(list_communities())
    need_names = dict(Need.objects.order_by("starts_on").values_list("code", "name"))
    facilities_by_path = defaultdict[str, list[Facility]](list)
    for feature in features:
        need = osm_tags.get_service_type_from_osm_tags(feature.tags)
        if need not in need_names:
            continue

        community = _find_nearest_community(communities, feature.lon7, feature.lat7)
        # Texts from the map are cut to the lengths of their columns.
        facilities_by_path[community.path].append(
            Facility(
                need=need,
                name=(feature.tags.get("name") or need_names[need])[:80],
                name_en=feature.tags.get("name:en", "")[:120],
                place_path=community.path,
                lat_e7=feature.lat7,
                lon_e7=feature.lon7,
                phone=feature.tags.get("phone", "")[:40],
                hours=osm_tags.get_hours_from_osm_tags(feature.tags)[:200],
                step_free=osm_tags.get_wheelchair_access_from_osm(feature.tags),
                key=f"osm:{feature.kind}/{feature.osm_id}",
                source=source[:200],
                starts_on=to_local_date(now),
            )
        )

    return sum(
        import_facilities(rows=facilities, source=source, place_path=path, by=SYSTEM, now=now)
        for path, facilities in facilities_by_path.items()
    )
