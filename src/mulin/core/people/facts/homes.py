"""Facts about where a resident lives: community, compound, building, door and grid."""

from __future__ import annotations

from collections.abc import Callable, Collection

from django.db.models import Q
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.people.facts import masks
from mulin.core.people.facts.catalogue import MOST_KEYS, ConditionMatch, Criterion, Fact, FactContext, FactType, Value
from mulin.core.places import grids, parent_areas
from mulin.core.places.models import Kind, Place, list_title_columns
from mulin.core.places.queries import COMMUNITIES, get_community_path, list_path_prefixes
from mulin.core.places.table import COMPOUNDS
from mulin.core.spreadsheet import vocabulary
from mulin.core.workbench.action_pages import Text


def _load_place_names(context: FactContext) -> dict[int, dict[str, str]]:
    """Return, for each person, the names of the places that contain their home, by kind of place."""
    home_paths = {person.place_path for person in context.people}
    prefixes_by_home = {home_path: list_path_prefixes(home_path) for home_path in home_paths}
    all_prefixes = {prefix for prefixes in prefixes_by_home.values() for prefix in prefixes}

    places = Place.objects.filter(path__in=all_prefixes) if len(all_prefixes) <= MOST_KEYS else Place.objects.all()
    kind_and_name_by_path = {path: (kind, name) for path, kind, name in places.values_list("path", "kind", "name")}

    names_by_home = {}
    for home_path, prefixes in prefixes_by_home.items():
        kinds_and_names = [kind_and_name_by_path[prefix] for prefix in prefixes if prefix in kind_and_name_by_path]
        names_by_home[home_path] = dict(kinds_and_names)
    return {person.pk: names_by_home[person.place_path] for person in context.people}


def _pick_place_name_by_kind(names: dict[str, str], kinds: Collection[str]) -> str:
    return next((names[kind] for kind in kinds if kind in names), "")


def _build_place_name_loader(*kinds: str) -> Callable[[FactContext], dict[int, Value]]:
    def load_names(context: FactContext) -> dict[int, Value]:
        homes = context.load_once(_load_place_names)
        return {pk: _pick_place_name_by_kind(names, kinds) or None for pk, names in homes.items()}

    return load_names


def _load_area_names(context: FactContext) -> dict[str, dict[str, str | None]]:
    """Return the names of the areas above each community, by its path."""
    top, *communities = Place.objects.filter(kind__in=(Kind.STREET, *COMMUNITIES)).order_by("path")
    is_alone = [community.name for community in communities] == [top.name]
    return {
        get_community_path(place.path): parent_areas.build_area_names(place, top, is_alone=is_alone)
        for place in (top, *communities)
    }


def _build_area_fact(key: str, label: Text, headings: tuple[str, ...]) -> Fact:
    def load_names(context: FactContext) -> dict[int, Value]:
        names = context.load_once(_load_area_names)
        return {person.pk: names[get_community_path(person.place_path)][key] for person in context.people}

    return Fact(key, label, FactType.TEXT, headings, load_names, of_household=True, on_walls=masks.show_value)


def _load_addresses(context: FactContext) -> dict[int, Value]:
    paths = {person.place_path for person in context.people}
    homes = Place.objects.filter(path__in=paths) if len(paths) <= MOST_KEYS else Place.objects.all()

    addresses_by_path = {}
    for home in homes.only("path", *list_title_columns()):
        addresses_by_path[home.path] = home.name if home.kind in COMPOUNDS else home.exported_address
    return {person.pk: addresses_by_path.get(person.place_path) or None for person in context.people}


def _load_door_numbers(context: FactContext) -> dict[int, Value]:
    numbers: dict[int, Value] = {}
    for pk, names in context.load_once(_load_place_names).items():
        if Kind.DOOR in names:
            without_building = names[Kind.DOOR].removeprefix(names.get(Kind.BUILDING, ""))
            numbers[pk] = without_building or names[Kind.DOOR]
    return numbers


def _load_entrances(context: FactContext) -> dict[int, Value]:
    entrances: dict[int, Value] = {}
    for pk, door in _load_door_numbers(context).items():
        entrance, separator, _room = str(door).partition("单元")
        if separator:
            entrances[pk] = entrance
    return entrances


def _load_grid_names(context: FactContext) -> dict[int, Value]:
    grid_map = grids.GridMap()
    return {person.pk: grid.name for person in context.people if (grid := grid_map.find_grid(person.place_path))}


def _load_visible_places(context: FactContext) -> dict[str, tuple[str, str]]:
    """Return the kind and title of each place above a door that the viewer may read, by path."""
    places = Place.objects.filter(context.viewer.build_scope_filter("people.read", "path")).exclude(kind=Kind.DOOR)
    return {place.path: (place.kind, place.title) for place in places.only("path", *list_title_columns())}


def _build_home_place_filter(*kinds: str) -> Criterion:
    """Build a filter by place; a person registered only at an enclosing place counts as unknown."""

    def describe_place(path: str, context: FactContext) -> str:
        kind, title = context.load_once(_load_visible_places).get(path, ("", ""))
        return title if kind in kinds else ""

    def build_lives_in_place_condition(path: str, _context: FactContext) -> ConditionMatch:
        enclosing_paths = list_path_prefixes(path)[1:-1]  # without the sub-district and the place itself
        return ConditionMatch(yes=Q(place_path__below=path), unknown=Q(place_path__in=enclosing_paths))

    return Criterion(build_lives_in_place_condition, describe_place)


def load_grid_labels(reading: FactContext) -> dict[str, str]:
    """Return the names of the viewer's grids by their uuids."""
    return dict(grids.build_grid_choices(grids.list_grids(reading.viewer)))


def _describe_grid(value: str, context: FactContext) -> str:
    return _("未划入网格") if value == grids.NO_GRID else context.load_once(load_grid_labels).get(value, "")


def _load_grid_map(_context: FactContext) -> grids.GridMap:
    return grids.GridMap()


def _build_lives_in_grid_condition(value: str, context: FactContext) -> ConditionMatch:
    """Match a grid's residents; one who is registered only at a place that contains part of it is unknown."""
    grid_map = context.load_once(_load_grid_map)
    enclosing_paths: set[str] = set()
    for path in grid_map.list_assigned_paths(value):
        *ancestor_paths, _own_path = list_path_prefixes(path)
        enclosing_paths.update(ancestor_paths)
    return ConditionMatch(yes=grid_map.build_condition(value), unknown=Q(place_path__in=sorted(enclosing_paths)))


_ADDRESS = (*vocabulary.ADDRESS, *vocabulary.RESIDENCE, "联系地址", "门牌")
# `on_walls` says how a value is masked on a list that is posted in public.
FACTS = (
    Fact(
        "address",
        gettext_lazy("现住址"),
        FactType.TEXT,
        _ADDRESS,
        _load_addresses,
        of_household=True,
        on_walls=masks.mask_house_number,
        of_anybody=True,
        verbatim=True,
    ),
    _build_area_fact("province", gettext_lazy("所属省"), ("省", "省份", "所属省", "所在省")),
    _build_area_fact("city", gettext_lazy("所属市"), ("市", "地市", "市州", "所属市", "所在市")),
    _build_area_fact(
        "district", gettext_lazy("所属区县"), ("区县", "县区", "区", "县", "县市区", "所属区县", "所在区县")
    ),
    _build_area_fact(
        "street", gettext_lazy("街道"), ("街道", "所属街道", "所在街道", "乡镇", "镇街", "街道名称", "乡镇街道")
    ),
    Fact(
        "community",
        gettext_lazy("社区"),
        FactType.TEXT,
        vocabulary.COMMUNITY,
        _build_place_name_loader(*COMMUNITIES),
        _build_home_place_filter(*COMMUNITIES),
        of_household=True,
        on_walls=masks.show_value,
    ),
    Fact(
        "grid",
        gettext_lazy("网格"),
        FactType.TEXT,
        ("网格", "所属网格", "所在网格", "网格名称", "网格号", "责任网格"),
        _load_grid_names,
        Criterion(_build_lives_in_grid_condition, _describe_grid),
        of_household=True,
        on_walls=masks.show_value,
    ),
    Fact(
        "compound",
        gettext_lazy("小区或自然村"),
        FactType.TEXT,
        vocabulary.COMPOUND,
        _build_place_name_loader(*COMPOUNDS),
        _build_home_place_filter(*COMPOUNDS),
        of_household=True,
        on_walls=masks.show_value,
    ),
    Fact(
        "building",
        gettext_lazy("楼栋"),
        FactType.TEXT,
        (*vocabulary.BUILDING, "组别"),
        _build_place_name_loader(Kind.BUILDING),
        _build_home_place_filter(Kind.BUILDING),
        of_household=True,
        on_walls=masks.show_value,
    ),
    Fact(
        "entrance",
        gettext_lazy("单元"),
        FactType.TEXT,
        ("单元",),
        _load_entrances,
        of_household=True,
        on_walls=masks.show_value,
    ),
    Fact(
        "door",
        gettext_lazy("房号"),
        FactType.TEXT,
        (*vocabulary.ROOM, "门牌号"),
        _load_door_numbers,
        of_household=True,
        on_walls=masks.mask_house_number,
        verbatim=True,
    ),
)
