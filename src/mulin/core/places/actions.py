"""Actions that change the tree of places.

Only a new name writes a register entry: a place is reference data, and what happens at a place is recorded under the
register numbers that carry its code. Ending, moving and merging touch every app, and are in `portal.places`.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import date, datetime

from django.db import IntegrityError, transaction
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.parsing import normalize_input
from mulin.core.places import address, geometry, queries, walking_network
from mulin.core.places.change_log import log_place_change
from mulin.core.places.codes import choose_free_code, strip_code_suffix
from mulin.core.places.door_names import derive_door_name, parse_door_number
from mulin.core.places.gazetteer import AddressMatch, list_doors_at_address, load_gazetteer
from mulin.core.places.models import LEVEL, Kind, Place, PlaceChange
from mulin.core.places.normalization import build_name_key, clean_typed_name, collapse_whitespace
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.past_addresses import match_past_address, require_same_home
from mulin.core.places.permission import require_permission_at
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Changed, Refusal, require

NUMBERING_CODE = re.compile(r"[A-Z]{2,8}")  # streets and communities: their code begins register numbers
CODE = re.compile(r"[0-9A-Z]+(?:-[0-9A-Z]+)*")
_NUMBER_AFFIXES = re.compile(r"^第|(?:号楼|幢|栋|楼|组|队|室|号|户|房|#)$")
LONGEST_NAME = 80
LONGEST_PATH = 120
LONGEST_CODE = 20
_LONGEST_ENGLISH_NAME = 120
_LONGEST_PHONE = 40
EDITED = ("name", "name_en", "phone", "lat_e7", "lon_e7", "shape", "estate")
TOP_KINDS = (Kind.STREET, *queries.COMMUNITIES)


def clean_place_name(name: str, longest: int = LONGEST_NAME) -> str:
    """Normalise a place name for storing, refusing an empty or overlong one."""
    clean_name = clean_typed_name(name)
    if not build_name_key(clean_name):
        raise Refusal(_("请填写名称。"))
    if len(clean_name) > longest:
        raise Refusal(_("名称最多 %(most)s 个字，当前为 %(now)s 个。") % {"most": longest, "now": len(clean_name)})
    return clean_name


def clean_place_code(kind: str, code: str) -> str:
    """Normalise and validate a place's code: 45幢 becomes 45, and 3单元201室 becomes 3-201."""
    typed_code = normalize_input(code).upper()
    clean_code = typed_code if kind in TOP_KINDS else strip_code_suffix(typed_code)
    suffix = typed_code.removeprefix(clean_code)  # an exported list has it
    if kind in {Kind.BUILDING, Kind.DOOR}:
        parts = _NUMBER_AFFIXES.sub("", clean_code.replace("单元", "-")).split("-")
        if all(parts):
            clean_code = "-".join(map(address.normalize_address_number, parts))

    if kind in {Kind.STREET, *queries.COMMUNITIES}:
        if not NUMBERING_CODE.fullmatch(clean_code):
            raise Refusal(_("街道和社区的代号用作编号前缀，须为 2 至 8 个大写字母，如 GH。"))
    elif not CODE.fullmatch(clean_code) or len(clean_code + suffix) > LONGEST_CODE:
        raise Refusal(_("代号只能包含数字和大写字母，最多 20 位，如 3 或 3A。"))

    return clean_code + suffix


def validate_place_level(parent_kind: str | None, kind: str) -> None:
    """Refuse a kind of place that cannot stand under the given kind of parent (None: no parent)."""
    if kind not in Kind.values:
        raise Refusal(_("地点类别无效。"))

    if kind == Kind.STREET:
        if parent_kind is not None:
            raise Refusal(_("街道为最高层级，不能设置上级。"))
        return

    if parent_kind is None:
        raise Refusal(_("请选择上级地点。"))
    if LEVEL[Kind(parent_kind)] >= LEVEL[Kind(kind)]:
        raise Refusal(
            _("%(kind)s不能设在%(above)s之下。") % {"kind": Kind(kind).label, "above": Kind(parent_kind).label}
        )
    if kind == Kind.DOOR and parent_kind != Kind.BUILDING:
        raise Refusal(_("户的上级须为楼栋（村为组）。"))
    if parent_kind == Kind.STREET and kind not in queries.COMMUNITIES:
        raise Refusal(_("街道的下级只能是社区或村。"))


def validate_coordinates(lat_e7: int | None, lon_e7: int | None) -> None:
    """Refuse coordinates that are out of range, or of which only one is given."""
    if (lat_e7 is None) != (lon_e7 is None):
        raise Refusal(_("经度和纬度须同时填写。"))
    if lat_e7 is not None and lon_e7 is not None:
        is_in_range = abs(lat_e7) <= 90 * geometry.E7 and abs(lon_e7) <= 180 * geometry.E7
        if not is_in_range:
            raise Refusal(_("经纬度超出范围：纬度应在 -90 至 90 之间，经度应在 -180 至 180 之间。"))


def add_place(
    *,
    parent: Place | None,
    kind: str,
    code: str,
    name: str,
    by: Viewer,
    now: datetime,
    name_en: str = "",
    phone: str = "",
    lat_e7: int | None = None,
    lon_e7: int | None = None,
    shape: str = "",
) -> Place:
    """Add a place under a parent; being reference data, it is not logged in the register."""
    parent_kind = parent.kind if parent else None
    parent_path = parent.path if parent else ""
    validate_place_level(parent_kind, kind)
    require_permission_at(by, "places.edit", parent_path)
    if parent:
        require_standing_place(parent)
    return _create_place(parent, kind, code, name, name_en=name_en, phone=phone, point=(lat_e7, lon_e7), shape=shape)


def require_standing_place(place: Place) -> None:
    """Refuse a place that was ended, moved or merged."""
    if place.ended_on:
        raise Refusal(queries.describe_ended_place(place))


def _reuse_freed_code(parent: Place, code: str, name: str) -> str:
    """Return a new place's code, with a suffix if a sibling has that code but has ended or was renumbered."""
    holder = parent.children.filter(code=code).first()
    if holder is None or holder.kind in TOP_KINDS:
        return code

    siblings = list(parent.children.defer("shape"))
    standing_siblings = [sibling for sibling in siblings if sibling.ended_on is None]
    if any(sibling.number == code or sibling.name == name for sibling in standing_siblings):
        return code
    return choose_free_code(code, {sibling.code for sibling in siblings})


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
    clean_name = clean_place_name(name)
    clean_code = clean_place_code(kind, code)
    if parent and kind == Kind.DOOR:
        clean_name = derive_door_name(clean_name, clean_code, parent.name, parent.number)
    if parent:
        clean_code = _reuse_freed_code(parent, clean_code, clean_name)

    lat_e7, lon_e7 = point
    validate_coordinates(lat_e7, lon_e7)

    parent_path = parent.path if parent else ""
    path = f"{parent_path}{clean_code}/"
    if len(path) > LONGEST_PATH:
        raise Refusal(_("地点层级过多。"))

    duplicate_refusal = Refusal(_("同一上级下已有代号 %(code)s，请更换。") % {"code": clean_code})
    if Place.objects.filter(path=path).exists():
        raise duplicate_refusal

    try:
        with transaction.atomic():
            communities_with_code = Place.objects.filter(kind__in=queries.COMMUNITIES, code=clean_code)
            if kind in queries.COMMUNITIES and communities_with_code.exists():
                raise Refusal(_("代号 %(code)s 已被其他社区使用。") % {"code": clean_code})

            queries.NAMES.invalidate_cache()
            if lat_e7 is not None:
                walking_network.invalidate_walking_map()

            return Place.objects.create(
                parent=parent,
                kind=kind,
                code=clean_code,
                path=path,
                name=clean_name,
                name_key=build_name_key(clean_name, LONGEST_NAME),
                name_en=collapse_whitespace(name_en)[:_LONGEST_ENGLISH_NAME],
                phone=collapse_whitespace(phone)[:_LONGEST_PHONE],
                lat_e7=lat_e7,
                lon_e7=lon_e7,
                shape=geometry.clean_geojson_outline(shape),
                ended_on=parent.ended_on if parent else None,  # a late entry may name a new door of an ended building
            )
    except IntegrityError as error:  # a concurrent request has just created it
        raise duplicate_refusal from error


def _require_address_match(community: Place, text: str, on: date | None, by: Viewer) -> AddressMatch:
    """Return the match of a typed address on a day; the refusal of one that had ended by then says so."""
    gazetteer = load_gazetteer(community.path, on=on)
    matches = gazetteer.match_label(text)
    if on and (past_match := match_past_address(community.path, [text], on)):
        if not matches:  # its number of today is that of a place that has ended
            return past_match
        if len(matches) == 1:
            require_same_home(past_match, matches[0], text, on, by)

    if not matches:
        for match in load_gazetteer(community.path, on=date.min).match_label(text):
            if match.building.ended_on:
                raise Refusal(queries.describe_ended_address(match.building))
    return gazetteer.require_match(text)


def get_or_create_door(*, community: Place, text: str, by: Viewer, now: datetime, on: date | None = None) -> Place:
    """Return the door of a typed address, creating it if its building is known; a bare building is returned as is.

    With the day of an act as `on`, the address may have ended since, and is asked about if it was renumbered.
    Anybody who registers residents may do this. Writes no register entry (reference data, no thread).
    """
    require_permission_at(by, "people.edit", community.path)
    building, parsed_address, _doors = _require_address_match(community, text, on, by)
    if not parsed_address.door:
        return building

    with transaction.atomic():
        # Lock the building, so that two concurrent requests do not both create the door.
        Place.objects.select_for_update(no_key=True).get(pk=building.pk)
        doors = list_doors_at_address(building, parsed_address, on=on)
        if len(doors) > 1:
            raise Refusal(
                _("%(house)s有多个 %(door)s，请注明单元。") % {"house": building.title, "door": parsed_address.door}
            )
        if doors:
            return doors[0]

        for ended_door in building.children.filter(code=parsed_address.code):
            if ended_door.ended_on:
                raise Refusal(queries.describe_ended_address(ended_door))

        name = format_door_name(building.name, parsed_address.unit, parsed_address.door)
        return _create_place(building, Kind.DOOR, parsed_address.code, name)


def format_door_name(building: str, unit: str, number: str) -> str:
    """Return a door's name within its community: `3幢201`, `3幢2单元201`, `6组1号`.

    A village group or a street has no entrances. There, `unit` is just the first half of a house number such as 12-1.

    >>> format_door_name("3幢", "2", "201"), format_door_name("6组", "", "1")
    ('3幢2单元201', '6组1号')
    >>> format_door_name("6组", "12", "1")
    '6组12-1号'
    """
    if not address.has_numbered_entrances(building):
        house_number = f"{unit}-{number}" if unit else number
        return f"{building}{house_number}号"

    entrance = f"{unit}单元" if unit else ""
    return f"{building}{entrance}{number}"


def compute_place_version(place: Place) -> str:
    """Return a hash of a place's editable fields, for detecting concurrent edits."""
    return compute_row_fingerprint(place, *EDITED)


def _lock_place_for_edit(place: Place, based_on: str) -> Place:
    locked_place = Place.objects.select_for_update(no_key=True).get(pk=place.pk)
    if based_on and compute_place_version(locked_place) != based_on:
        raise Changed(_("该地点已被他人修改。您填写的内容已保留，请核对最新内容后重新保存。"))
    return locked_place


def rename_place(
    *,
    place: Place,
    name: str,
    by: Viewer,
    now: datetime,
    name_en: str | None = None,
    phone: str | None = None,
    estate: str | None = None,
    former_names: Sequence[str] | None = None,
    on: date | None = None,
    undoes: PlaceChange | None = None,
    based_on: str = "",
) -> Place:
    """Rename or renumber a place, and update the other given fields.

    The code stays, because register numbers begin with it. The old name joins the former names, and a building's doors
    are renamed with it. `estate` is a compound's type of housing, such as "old"; it is ignored for other places.
    The new name holds from the day `on`, by default today. `undoes` is the mistaken renaming that this takes back.
    """
    require_permission_at(by, "places.edit", place.path)
    clean_name = clean_place_name(name)

    with write_to_register(by=by, now=now):
        locked_place = _lock_place_for_edit(place, based_on)
        is_whole_site = _is_whole_site(locked_place)  # asked now, as it compares the names before the change
        if locked_place.kind == Kind.DOOR and locked_place.parent:
            clean_name = _renumber_door(locked_place, locked_place.parent, clean_name)
        elif locked_place.kind == Kind.BUILDING and clean_name != locked_place.name:
            _rename_doors(locked_place, clean_name)

        if former_names is not None:
            locked_place.former_names = "\n".join(dict.fromkeys(map(clean_place_name, former_names)))
        if clean_name != locked_place.name:
            _keep_former_name(locked_place, clean_name)
            change = _void_renaming(undoes, now) if undoes else _create_renaming(locked_place, clean_name, on, now)
            log_place_change(change, by, now)

        locked_place.name = clean_name
        locked_place.name_key = build_name_key(clean_name, LONGEST_NAME)
        if name_en is not None:
            locked_place.name_en = collapse_whitespace(name_en)[:_LONGEST_ENGLISH_NAME]
        if phone is not None:
            locked_place.phone = collapse_whitespace(phone)[:_LONGEST_PHONE]
        if estate is not None and locked_place.kind == Kind.COMPOUND:
            locked_place.estate = estate

        locked_place.save(
            update_fields=["name", "name_key", "name_en", "phone", "estate", "former_names", "new_number"]
        )
        if is_whole_site:
            # A community that runs Mulin by itself has two top places: itself, and a sub-district of the same name.
            # Users see them as one, so both are updated.
            top_places = Place.objects.filter(kind__in=TOP_KINDS)
            top_places.update(
                name=locked_place.name,
                name_key=locked_place.name_key,
                name_en=locked_place.name_en,
                phone=locked_place.phone,
            )
            Place.objects.relabel()

        queries.NAMES.invalidate_cache()
        if locked_place.kind in TOP_KINDS:
            transaction.on_commit(queries.clear_community_cache)

    return locked_place


def _renumber_door(door: Place, building: Place, typed_name: str) -> str:
    """Return a door's new name, and give the door, unsaved, the number in it if that is another than before."""
    typed_number = parse_door_number(typed_name, building.name)
    name = derive_door_name(typed_name, typed_number or door.number, building.name, building.number)
    number = parse_door_number(name, building.name)
    if number and number != parse_door_number(door.name, building.name):
        door.new_number = number[:LONGEST_CODE]
    return name


def _keep_former_name(place: Place, name: str) -> None:
    """Add a place's name to its former names, unsaved, before it gets a new one."""
    former_names = place.list_former_names()
    takes_back_last_renaming = former_names[-1:] == [name]
    if not takes_back_last_renaming:
        former_names.append(place.name)
    place.former_names = "\n".join(former for former in dict.fromkeys(former_names) if former != name)


def _create_renaming(place: Place, name: str, on: date | None, now: datetime) -> PlaceChange:
    today = to_local_date(now)
    day = on or today
    require(day <= today, _("日期不能晚于今天。"))

    renamings = place.changes.filter(kind=PlaceChange.Kind.RENAMED, undone_at=None)
    if day < today and (later_renaming := renamings.filter(on__gt=day).last()):
        message = _("日期不能早于上次更名的日期（%(day)s）。如该日期有误，请先在“变更登记”中撤销上次更名。")
        raise Refusal(message % {"day": later_renaming.on.isoformat()})

    return place.changes.create(kind=PlaceChange.Kind.RENAMED, on=day, before=place.name, after=name, at=now)


def _void_renaming(change: PlaceChange, now: datetime) -> PlaceChange:
    change.refresh_from_db(fields=["undone_at"])
    require(change.undone_at is None, _("该变更已撤销。"))

    change.undone_at = now
    change.save(update_fields=["undone_at"])
    return change


def _is_whole_site(place: Place) -> bool:
    """Return whether a place stands for the whole installation.

    A community that runs Mulin by itself still has a sub-district at the top of the tree, which bears the community's
    name. These two are then the only top places, and either of them stands for the whole.
    """
    if place.kind not in TOP_KINDS:
        return False
    top_names = _list_top_place_names()
    return len(top_names) == 2 and all(name == place.name for name in top_names)


def _list_top_place_names() -> list[str]:
    """List the names of the sub-district and its communities as stored; the cached ones may be a minute old."""
    return list(Place.objects.filter(kind__in=TOP_KINDS).values_list("name", flat=True))


def _rename_doors(building: Place, name: str) -> None:
    doors = list(building.children.filter(kind=Kind.DOOR))
    for door in doors:
        door.name = derive_door_name(door.name, door.number, name, building.number, former=building.name)
        door.name_key = build_name_key(door.name, LONGEST_NAME)
    Place.objects.bulk_update(doors, ["name", "name_key"], batch_size=200)


def set_place_location(
    *,
    place: Place,
    lat_e7: int | None,
    lon_e7: int | None,
    by: Viewer,
    now: datetime,
    shape: str = "",
    based_on: str = "",
) -> Place:
    """Set or clear a place's coordinates and outline, without a register entry."""
    require_permission_at(by, "places.edit", place.path)
    validate_coordinates(lat_e7, lon_e7)
    outline = geometry.clean_geojson_outline(shape)

    with transaction.atomic():
        locked_place = _lock_place_for_edit(place, based_on)
        if (locked_place.lat_e7, locked_place.lon_e7) != (lat_e7, lon_e7):
            walking_network.invalidate_walking_map()

        locked_place.lat_e7 = lat_e7
        locked_place.lon_e7 = lon_e7
        locked_place.shape = outline
        locked_place.save(update_fields=["lat_e7", "lon_e7", "shape"])

    return locked_place
