"""A small made-up street for tests: one office, two communities, a property unit each, workers, residents."""

from __future__ import annotations

import io
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from PIL import Image

from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login
from mulin.core.gate import Grant, Viewer
from mulin.core.groups.models import EscalationLevel, Group, GroupKind
from mulin.core.people import search
from mulin.core.people.models import Household, Person
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key

NOON = datetime(2026, 3, 2, 4, 0, tzinfo=UTC)  # a Monday, 12:00 in Shanghai


def _create_place(kind: str, code: str, name: str, parent: Place | None, **more: object) -> Place:
    parent_path = parent.path if parent else ""
    return Place.objects.create(
        kind=kind,
        code=code,
        path=f"{parent_path}{code}/",
        name=name,
        name_key=build_name_key(name),
        parent=parent,
        **more,
    )


def _create_group(key: str, kind: str, name: str, place: Place, level: int) -> Group:
    return Group.objects.create(
        key=key,
        kind=kind,
        name=name,
        name_key=build_name_key(name),
        place=place,
        place_path=place.path,
        answers=True,
        level=level,
    )


@dataclass
class World:
    """The places, groups, residents and viewers of the test street."""

    street: Place
    gh: Place
    yx: Place
    door: Place
    office: Group
    committee: Group
    property: Group
    water: Group
    wang: Person
    li: Person
    worker: Viewer
    colleague: Viewer
    stranger: Viewer
    callback: Viewer
    clerk: Viewer
    unit: Viewer
    water_unit: Viewer


def _create_viewer(name: str, role: str | None, place: Place, group: Group | None) -> Viewer:
    """Create a member of staff with the role or, without a role, a unit's login."""
    login = Login.objects.create(
        username=name,
        display_name=name,
        kind=Login.Kind.STAFF if role else Login.Kind.UNIT,
        group=group,
        created_at=NOON,
        password="!",
    )
    groups = {str(group.uuid)} if group else set()
    verbs = ROLES[role].verbs if role else ()
    return Viewer(
        ref=f"login:{login.uuid}",
        name=name,
        groups=frozenset(groups),
        grants=tuple(Grant(verb, place.path) for verb in verbs),
    )


def _create_person(name: str, door: Place, year: int) -> Person:
    household = Household.objects.create(door=door)
    person = Person.objects.create(
        name=name,
        name_key=build_name_key(name),
        household=household,
        place=door,
        place_path=door.path,
        phone="00000001001",
        birth_year=year,
        added_at=NOON,
    )
    search.index_person(person)
    return person


def build_world() -> World:
    """Create the test street."""
    street = _create_place(PlaceKind.STREET, "BG", "百果街道", None, phone="000-12345678")
    gh = _create_place(PlaceKind.COMMUNITY, "GH", "桂花新村社区", street)
    yx = _create_place(PlaceKind.COMMUNITY, "YX", "银杏里社区", street)
    building = _create_place(PlaceKind.BUILDING, "3", "3 幢", gh)
    door = _create_place(PlaceKind.DOOR, "201", "3 幢 201", building)
    other_door = _create_place(PlaceKind.DOOR, "202", "3 幢 202", building)

    office = _create_group("street:office", GroupKind.OFFICE, "街道办事处", street, EscalationLevel.STREET)
    committee = _create_group("GH:committee", GroupKind.COMMITTEE, "桂花新村居委会", gh, EscalationLevel.COMMUNITY)
    _create_group("YX:committee", GroupKind.COMMITTEE, "银杏里居委会", yx, EscalationLevel.COMMUNITY)
    property_unit = _create_group("GH:property", GroupKind.PROPERTY, "桂花新村物业", gh, EscalationLevel.UNIT)
    water = _create_group("street:water", GroupKind.UNIT, "自来水营业所", street, EscalationLevel.UNIT)

    return World(
        street=street,
        gh=gh,
        yx=yx,
        door=door,
        office=office,
        committee=committee,
        property=property_unit,
        water=water,
        wang=_create_person("王桂芳", door, 1944),
        li=_create_person("李志强", other_door, 1970),
        worker=_create_viewer("gh-worker", "worker", gh, committee),
        colleague=_create_viewer("gh-colleague", "worker", gh, committee),
        stranger=_create_viewer("yx-worker", "worker", yx, None),
        callback=_create_viewer("callback", "callback", street, None),
        clerk=_create_viewer("office-1", "office", street, office),
        unit=_create_viewer("unit-gh-property", None, gh, property_unit),
        water_unit=_create_viewer("unit-water", None, street, water),
    )


def build_jpeg(colour: str = "olive", size: tuple[int, int] = (40, 30)) -> bytes:
    """A small JPEG."""
    buffer = io.BytesIO()
    Image.new("RGB", size, colour).save(buffer, "JPEG")
    return buffer.getvalue()


def later(**span: float) -> datetime:
    """A moment after noon of the first day."""
    return NOON + timedelta(**span)
