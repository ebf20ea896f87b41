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
    one: argparse.ArgumentParser = commands.add_parser("streets", help="ways, shops, buildings of a map (.osm.pbf)")
    one.add_argument("file", type=Path)
    one.add_argument("--name", default="", help="of the street, where none is registered yet")
    one.add_argument("--code", default="JD", help="of that street: capital letters")
    one.add_argument("--dry-run", action="store_true", help="read only")
    one.set_defaults(run=run_import_streets_command)


def _print_progress(text: str) -> None:
    if sys.stderr.isatty():
        sys.stderr.write(f"\r{text}\033[K")
        sys.stderr.flush()


def run_import_streets_command(args: argparse.Namespace) -> int:
    """Import an OpenStreetMap file; return 0, or 2 if it is unreadable, in which case nothing is stored."""
    prepare()
    from django.utils import timezone  # noqa: PLC0415

    from mulin.core.refusals import Refusal  # noqa: PLC0415
    from mulin.engines import reach  # noqa: PLC0415

    try:
        raw = reach.read_osm(args.file, progress=lambda ways: _print_progress(f"已读 {ways} 条路"))
        found = list(_read_map_features(args.file))
        _print_progress("")
        if args.dry_run:
            sys.stdout.write(f"试运行，未导入任何数据：{len(raw.flags)} 条路，{len(found)} 处设施和楼栋\n")
            return 0
        ways, places, houses = import_map_data(raw, found, args, now=timezone.now())
    except (reach.ReachError, Refusal) as bad:
        _print_progress("")
        sys.stdout.write(f"无法读取：{bad}\n")
        return 2
    sys.stdout.write(f"导入完成：{ways} 条路，新增 {places} 处设施、{houses} 幢楼。可在 /nearby/ 查看。\n")
    return 0


def _read_map_features(path: Path) -> Iterable[Any]:
    from mulin.apps.nearby.rules import osm_tags  # noqa: PLC0415
    from mulin.engines import reach  # noqa: PLC0415

    for number, one in enumerate(reach.read_features(path, (*osm_tags.KEYS, *HOUSES))):
        if number % 1000 == 0:
            _print_progress(f"已处理 {number} 处")
        if osm_tags.get_service_type_from_osm_tags(one.tags) or osm_tags.is_residential_building(one.tags):
            yield one


def import_map_data(raw: Any, found: list[Any], args: argparse.Namespace, *, now: datetime) -> tuple[int, int, int]:
    """Import a map in one transaction; return the counts of roads, new facilities and new buildings."""
    from django.db import transaction  # noqa: PLC0415

    from mulin.apps.nearby.actions.path_network import save_walking_network  # noqa: PLC0415
    from mulin.core.gate import SYSTEM  # noqa: PLC0415
    from mulin.core.places.queries import find_subdistrict  # noqa: PLC0415

    source = f"OpenStreetMap，{args.file.name}"
    with transaction.atomic():
        place = find_subdistrict() or _create_initial_street(args, now)
        houses = _import_buildings([one for one in found if "building" in one.tags], now)
        survey = save_walking_network(raw=raw, source=source, credit=CREDIT, place=place, by=SYSTEM, now=now)
        places = _import_facilities(found, source, now)
    return survey.ways, places, houses


def _create_initial_street(args: argparse.Namespace, now: datetime) -> Any:
    """Create a sub-district with one community, both named after the map, to start an installation."""
    from mulin.core.gate import SYSTEM  # noqa: PLC0415
    from mulin.core.places.actions import add_place  # noqa: PLC0415
    from mulin.core.places.models import Kind  # noqa: PLC0415
    from mulin.core.practices.actions import disable_optional_features, switch_feature  # noqa: PLC0415

    name = args.name or args.file.name.partition(".")[0]
    made = add_place(parent=None, kind=Kind.STREET, code=args.code, name=name, by=SYSTEM, now=now)
    add_place(parent=made, kind=Kind.COMMUNITY, code=f"{args.code}A", name=f"{name}社区", by=SYSTEM, now=now)
    disable_optional_features(street=made, now=now)
    switch_feature(code="nearby", place=made, on=True, by=SYSTEM, now=now)
    return made


def _find_nearest_community(homes: list[Any], lon7: int, lat7: int) -> Any:
    """Return the community nearest to a point, or the first one if none has a position."""
    known = [home for home in homes if home.lon_e7 is not None]
    far = lambda home: (home.lon_e7 - lon7) ** 2 + (home.lat_e7 - lat7) ** 2  # noqa: E731
    return min(known, key=far) if known else homes[0]


def _import_buildings(found: list[Any], now: datetime) -> int:
    from mulin.apps.nearby.rules import osm_tags  # noqa: PLC0415
    from mulin.core.gate import SYSTEM  # noqa: PLC0415
    from mulin.core.places.bulk import bulk_create_places  # noqa: PLC0415
    from mulin.core.places.models import Kind, Place  # noqa: PLC0415
    from mulin.core.places.queries import list_communities  # noqa: PLC0415

    if Place.objects.filter(kind=Kind.BUILDING).exists():
        return 0
    homes = list(list_communities())
    count = defaultdict[str, int](int)
    rows = []
    for one in found:
        if not osm_tags.is_residential_building(one.tags):
            continue
        home = _find_nearest_community(homes, one.lon7, one.lat7)
        count[home.path] += 1
        code = str(count[home.path])
        written = one.tags.get("name") or " ".join(
            filter(None, (one.tags.get("addr:street"), one.tags.get("addr:housenumber")))
        )
        rows.append(
            Place(
                kind=Kind.BUILDING, code=code, path=f"{home.path}{code}/", name=(written or f"{code}幢")[:80],
                lat_e7=one.lat7, lon_e7=one.lon7,
            )
        )  # fmt: skip
    bulk_create_places(rows=rows, by=SYSTEM, now=now)
    return len(rows)


def _import_facilities(found: list[Any], source: str, now: datetime) -> int:
    from mulin.apps.nearby.actions.facilities import import_facilities  # noqa: PLC0415
    from mulin.apps.nearby.rules import osm_tags  # noqa: PLC0415
    from mulin.core.dates import to_local_date  # noqa: PLC0415
    from mulin.core.gate import SYSTEM  # noqa: PLC0415
    from mulin.core.places.models import Facility, Need  # noqa: PLC0415
    from mulin.core.places.queries import list_communities  # noqa: PLC0415

    homes = list(list_communities())
    called = dict(Need.objects.order_by("starts_on").values_list("code", "name"))
    rows = defaultdict[str, list[Facility]](list)
    for one in found:
        need = osm_tags.get_service_type_from_osm_tags(one.tags)
        if need not in called:
            continue
        home = _find_nearest_community(homes, one.lon7, one.lat7)
        rows[home.path].append(
            Facility(
                need=need,
                name=(one.tags.get("name") or called[need])[:80],
                name_en=one.tags.get("name:en", "")[:120],
                place_path=home.path,
                lat_e7=one.lat7,
                lon_e7=one.lon7,
                phone=one.tags.get("phone", "")[:40],
                hours=osm_tags.get_hours_from_osm_tags(one.tags)[:200],
                step_free=osm_tags.get_wheelchair_access_from_osm(one.tags),
                key=f"osm:{one.kind}/{one.osm_id}",
                source=source[:200],
                starts_on=to_local_date(now),
            )
        )
    return sum(
        import_facilities(rows=some, source=source, place_path=path, by=SYSTEM, now=now) for path, some in rows.items()
    )
