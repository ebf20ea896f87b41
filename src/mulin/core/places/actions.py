"""Actions that change the tree of places.

None of these writes a register entry: a place is reference data with no thread of its own; what
happens at a place is recorded under the register numbers that carry its code.
"""

from __future__ import annotations

import re
from datetime import datetime

from django.db import IntegrityError, transaction
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.parsing import normalize_input
from mulin.core.places import address, geometry, queries, walking_network
from mulin.core.places.door_names import derive_door_name
from mulin.core.places.models import LEVEL, Kind, Place
from mulin.core.places.normalization import build_name_key, clean_typed_name, collapse_whitespace
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import Changed, Refusal

NUMBERING_CODE = re.compile(r"[A-Z]{2,8}")  # streets and communities: their code begins register numbers
CODE = re.compile(r"[0-9A-Z]+(?:-[0-9A-Z]+)*")
_NUMBER_AFFIXES = re.compile(r"^第|(?:号楼|幢|栋|楼|组|队|室|号|户|房|#)$")
LONGEST_NAME = 80
LONGEST_PATH = 120
LONGEST_CODE = 20
EDITED = ("name", "name_en", "phone", "lat_e7", "lon_e7", "shape", "estate")
TOP_KINDS = (Kind.STREET, *queries.COMMUNITIES)


def clean_place_name(name: str, longest: int = LONGEST_NAME) -> str:
    """Normalise a place name for storing, refusing an empty or overlong one."""
    kept = clean_typed_name(name)
    if not build_name_key(kept):
        raise Refusal(_("请填写名称。"))
    if len(kept) > longest:
        raise Refusal(_("名称最多 %(most)s 个字，当前为 %(now)s 个。") % {"most": longest, "now": len(kept)})
    return kept


def clean_place_code(kind: str, code: str) -> str:
    """Normalise and validate a place's code: 45幢 becomes 45, and 3单元201室 becomes 3-201."""
    kept = normalize_input(code).upper()
    if kind in {Kind.BUILDING, Kind.DOOR}:
        parts = _NUMBER_AFFIXES.sub("", kept.replace("单元", "-")).split("-")
        kept = "-".join(map(address.normalize_address_number, parts)) if all(parts) else kept
    if kind in {Kind.STREET, *queries.COMMUNITIES}:
        if not NUMBERING_CODE.fullmatch(kept):
            raise Refusal(_("街道和社区的代号用作编号前缀，须为 2 至 8 个大写字母，如 GH。"))
    elif not CODE.fullmatch(kept) or len(kept) > LONGEST_CODE:
        raise Refusal(_("代号只能包含数字和大写字母，最多 20 位，如 3 或 3A。"))
    return kept


def validate_place_level(above: str | None, kind: str) -> None:
    """Refuse a kind of place that cannot stand under the given kind of parent (None: no parent)."""
    if kind not in Kind.values:
        raise Refusal(_("地点类别无效。"))
    if kind == Kind.STREET:
        if above is not None:
            raise Refusal(_("街道为最高层级，不能设置上级。"))
        return
    if above is None:
        raise Refusal(_("请选择上级地点。"))
    if LEVEL[Kind(above)] >= LEVEL[Kind(kind)]:
        raise Refusal(_("%(kind)s不能设在%(above)s之下。") % {"kind": Kind(kind).label, "above": Kind(above).label})
    if kind == Kind.DOOR and above != Kind.BUILDING:
        raise Refusal(_("户的上级须为楼栋（村为组）。"))
    if above == Kind.STREET and kind not in queries.COMMUNITIES:
        raise Refusal(_("街道的下级只能是社区或村。"))


def validate_coordinates(lat_e7: int | None, lon_e7: int | None) -> None:
    """Refuse coordinates that are out of range, or of which only one is given."""
    if (lat_e7 is None) != (lon_e7 is None):
        raise Refusal(_("经度和纬度须同时填写。"))
    if lat_e7 is not None and lon_e7 is not None:
        inside = abs(lat_e7) <= 90 * geometry.E7 and abs(lon_e7) <= 180 * geometry.E7
        if not inside:
            raise Refusal(_("经纬度超出范围：纬度应在 -90 至 90 之间，经度应在 -180 至 180 之间。"))


def add_place(
    *,
    parent: Place | None,
    kind: str,
    code: str,
    name: str,
    by: Viewer,
    now: datetime,  # noqa: ARG001 - every action takes the moment it happens
    name_en: str = "",
    phone: str = "",
    lat_e7: int | None = None,
    lon_e7: int | None = None,
    shape: str = "",
) -> Place:
    """Add a place under a parent; being reference data, it is not logged in the register."""
    validate_place_level(parent.kind if parent else None, kind)
    require_permission_at(by, "places.edit", parent.path if parent else "")
    return _create_place(parent, kind, code, name, name_en=name_en, phone=phone, point=(lat_e7, lon_e7), shape=shape)


def _create_place(
    parent: Place | None,
    kind: str,
    code: str,
    name: str,
    *,
    name_en: str = "",
    phone: str = "",
    point: tuple[int | None, int | None] = (None, None),
    shape: str = "",
) -> Place:
    kept = clean_place_name(name)
    short = clean_place_code(kind, code)
    if parent and kind == Kind.DOOR:
        kept = derive_door_name(kept, short, parent.name, parent.code)
    validate_coordinates(*point)
    path = f"{parent.path if parent else ''}{short}/"
    if len(path) > LONGEST_PATH:
        raise Refusal(_("地点层级过多。"))
    taken = Refusal(_("同一上级下已有代号 %(code)s，请更换。") % {"code": short})
    if Place.objects.filter(path=path).exists():
        raise taken
    try:
        with transaction.atomic():
            if kind in queries.COMMUNITIES and Place.objects.filter(kind__in=queries.COMMUNITIES, code=short).exists():
                raise Refusal(_("代号 %(code)s 已被其他社区使用。") % {"code": short})
            queries.NAMES.invalidate_cache()
            if point[0] is not None:
                walking_network.invalidate_walking_map()
            return Place.objects.create(
                parent=parent,
                kind=kind,
                code=short,
                path=path,
                name=kept,
                name_key=build_name_key(kept, LONGEST_NAME),
                name_en=collapse_whitespace(name_en)[:120],
                phone=collapse_whitespace(phone)[:40],
                lat_e7=point[0],
                lon_e7=point[1],
                shape=geometry.clean_geojson_outline(shape),
            )
    except IntegrityError as raced:  # somebody made it in this very moment
        raise taken from raced


def get_or_create_door(*, community: Place, text: str, by: Viewer, now: datetime) -> Place:  # noqa: ARG001
    """Return the door of a typed address, creating it if its building is known; a bare building is returned as is.

    Anybody who registers residents may do this. Writes no register entry (reference data, no thread).
    """
    require_permission_at(by, "people.edit", community.path)
    building, written = queries.resolve_address(community.path, text)
    if not written.door:
        return building
    with transaction.atomic():
        Place.objects.select_for_update(no_key=True).get(pk=building.pk)  # two counters, one new door
        found = queries.find_matching_doors(building, written)
        if len(found) > 1:
            raise Refusal(_("%(house)s有多个 %(door)s，请注明单元。") % {"house": building.name, "door": written.door})
        if found:
            return found[0]
        return _create_place(
            building, Kind.DOOR, written.code, format_door_name(building.name, written.unit, written.door)
        )


def format_door_name(building: str, unit: str, number: str) -> str:
    """Return a door's name within its community: `3幢201`, `3幢2单元201`, `6组1号`.

    >>> format_door_name("3幢", "2", "201"), format_door_name("6组", "", "1")
    ('3幢2单元201', '6组1号')
    """
    if not address.has_numbered_entrances(building):
        return f"{building}{f'{unit}-' if unit else ''}{number}号"
    return f"{building}{f'{unit}单元' if unit else ''}{number}"


def compute_place_version(place: Place) -> str:
    """Return a hash of a place's editable fields, for detecting concurrent edits."""
    return compute_row_fingerprint(place, *EDITED)


def _lock_place_for_edit(place: Place, based_on: str) -> Place:
    held = Place.objects.select_for_update(no_key=True).get(pk=place.pk)
    if based_on and compute_place_version(held) != based_on:
        raise Changed(_("该地点已被他人修改。您填写的内容已保留，请核对最新内容后重新保存。"))
    return held


def rename_place(
    *,
    place: Place,
    name: str,
    by: Viewer,
    now: datetime,  # noqa: ARG001
    name_en: str | None = None,
    phone: str | None = None,
    estate: str | None = None,
    based_on: str = "",
) -> Place:
    """Rename a place and update the other given fields (`estate` only for a compound), with no register entry.

    The code stays, because register numbers begin with it. A building's doors are renamed with it.
    """
    require_permission_at(by, "places.edit", place.path)
    kept = clean_place_name(name)
    with transaction.atomic():
        held = _lock_place_for_edit(place, based_on)
        is_whole_site = held.kind in TOP_KINDS and _list_top_place_names() == [held.name, held.name]
        if held.kind == Kind.DOOR and held.parent:
            kept = derive_door_name(kept, held.code, held.parent.name, held.parent.code)
        elif held.kind == Kind.BUILDING and kept != held.name:
            _rename_doors(held, kept)
        held.name = kept
        held.name_key = build_name_key(kept, LONGEST_NAME)
        if name_en is not None:
            held.name_en = collapse_whitespace(name_en)[:120]
        if phone is not None:
            held.phone = collapse_whitespace(phone)[:40]
        if estate is not None and held.kind == Kind.COMPOUND:
            held.estate = estate
        held.save(update_fields=["name", "name_key", "name_en", "phone", "estate"])
        if is_whole_site:  # the community and the top of the tree are one place to everybody
            both = Place.objects.filter(kind__in=TOP_KINDS)
            both.update(name=held.name, name_key=held.name_key, name_en=held.name_en, phone=held.phone)
        queries.NAMES.invalidate_cache()
        if held.kind in TOP_KINDS:
            transaction.on_commit(queries.clear_community_cache)
    return held


def _list_top_place_names() -> list[str]:
    """List the names of the sub-district and its communities as stored; the cached ones may be a minute old."""
    return list(Place.objects.filter(kind__in=TOP_KINDS).values_list("name", flat=True))


def _rename_doors(building: Place, name: str) -> None:
    doors = list(building.children.filter(kind=Kind.DOOR))
    for row in doors:
        row.name = derive_door_name(row.name, row.code, name, building.code, former=building.name)
        row.name_key = build_name_key(row.name, LONGEST_NAME)
    Place.objects.bulk_update(doors, ["name", "name_key"], batch_size=200)


def set_place_location(
    *,
    place: Place,
    lat_e7: int | None,
    lon_e7: int | None,
    by: Viewer,
    now: datetime,  # noqa: ARG001
    shape: str = "",
    based_on: str = "",
) -> Place:
    """Set or clear a place's coordinates and outline, without a register entry."""
    require_permission_at(by, "places.edit", place.path)
    validate_coordinates(lat_e7, lon_e7)
    outline = geometry.clean_geojson_outline(shape)
    with transaction.atomic():
        held = _lock_place_for_edit(place, based_on)
        if (held.lat_e7, held.lon_e7) != (lat_e7, lon_e7):
            walking_network.invalidate_walking_map()
        held.lat_e7 = lat_e7
        held.lon_e7 = lon_e7
        held.shape = outline
        held.save(update_fields=["lat_e7", "lon_e7", "shape"])
    return held
