"""Handing a place over to its successor: the one mechanism behind a move and both kinds of merge.

Paths never change. The old places end and keep what happened there; what lives on is pointed to their successors.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Any

from django.db.models import Model
from django.utils.translation import gettext as _

from mulin.core.people.changes.households import build_household
from mulin.core.people.models import Household
from mulin.core.places.actions import LONGEST_NAME, LONGEST_PATH
from mulin.core.places.codes import choose_free_code, suggest_place_code
from mulin.core.places.door_names import derive_door_name
from mulin.core.places.grids import normalize_grid_name
from mulin.core.places.models import LEVEL, Grid, GridPlace, Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.paths import get_community_path
from mulin.core.records.models import Thread
from mulin.core.records.search.indexing import iter_batches
from mulin.core.refusals import require
from mulin.portal.places.columns import FOLLOWING, Following, Scope
from mulin.portal.places.saved_filters import repoint_saved_filters
from mulin.portal.places.steps import RowWriter, Values

COPIED = ("name", "name_key", "name_en", "former_names", "new_number", "phone", "lat_e7", "lon_e7", "shape", "estate")
_LONGEST_GRID_NAME = 40


def list_grids_inside(path: str) -> list[Grid]:
    """List the grids that lie wholly in a place; an empty grid lies in its community."""
    grids = Grid.objects.filter(place_path=get_community_path(path))
    if path == get_community_path(path):
        return list(grids)

    links = GridPlace.objects.filter(grid__in=grids, place__ended_on=None)
    inside_ids = links.filter(place__path__below=path).values("grid")
    outside_ids = links.exclude(place__path__startswith=path).values("grid")
    return list(grids.filter(pk__in=inside_ids).exclude(pk__in=outside_ids))


def _get_identity(place: Place) -> tuple[int, str]:
    """Return what makes two children of different parents the same place."""
    return LEVEL[Kind(place.kind)], place.number if place.kind == Kind.DOOR else place.name_key


class Succession:
    """The handing over of one place with all that lies in it.

    `successors` maps each old place to the one in which it goes on; `created` are those that had to be made for it.
    `known_successors` pairs places in advance, whatever they are called.
    """

    def __init__(self, scope: Scope, writer: RowWriter, known_successors: Mapping[Place, Place] | None = None) -> None:
        self.successors: dict[Place, Place] = {}
        self.created: list[Place] = []
        self._scope = scope
        self._writer = writer
        self._known_successors = known_successors or {}
        self._children: dict[int | None, list[Place]] = defaultdict(list)
        places = Place.objects.standing().filter(path__below=scope.path).order_by("path")
        self._places: dict[int | None, Place] = {place.pk: place for place in places}
        for place in places:
            self._children[place.parent_id].append(place)

    def move_place(self, place: Place, parent: Place) -> None:
        """Hand a place over to a copy of itself under another parent."""
        self._pair_places([place], parent)
        self._hand_over()

    def merge_place(self, place: Place, into: Place) -> None:
        """Hand a place over to one that exists."""
        self.successors[place] = into
        children = self._children[place.pk]

        buildings = [child for child in children if child.kind == Kind.BUILDING]
        taken_names = set(into.children.filter(ended_on=None).values_list("name_key", flat=True))
        is_community = place.path == get_community_path(place.path)
        if is_community and any(building.name_key in taken_names for building in buildings):
            self._pair_places(buildings, self._create_area_of_former_community(place, into))
            children = [child for child in children if child.kind != Kind.BUILDING]

        self._pair_places(children, into)
        self._hand_over()

    def _create_area_of_former_community(self, community: Place, into: Place) -> Place:
        """Create an estate that tells a merged community's 3幢 from the other's."""
        name = f"原{community.name}"[:LONGEST_NAME]
        code = suggest_place_code(community.name, set(into.children.values_list("code", flat=True)))
        area = Place.objects.create(
            parent=into,
            kind=Kind.HAMLET if community.kind == Kind.VILLAGE else Kind.COMPOUND,
            code=code,
            path=f"{into.path}{code}/",
            name=name,
            name_key=build_name_key(name),
            former_names=community.name,
            began_on=self._scope.on,
        )
        self.created.append(area)
        return area

    def _pair_places(self, places: Sequence[Place], parent: Place) -> None:
        """Find or create under a parent the successors of some places, and of all below them."""
        if not places:
            return

        siblings = list(parent.children.all())
        taken_codes = {sibling.code for sibling in siblings}
        namesakes = {_get_identity(sibling): sibling for sibling in siblings if sibling.ended_on is None}
        copies = []
        for place in places:
            successor = self._known_successors.get(place) or namesakes.get(_get_identity(place))
            if successor is None:
                successor = self._build_copy(place, parent, choose_free_code(place.code, taken_codes))
                taken_codes.add(successor.code)
                copies.append(successor)
            else:
                # An estate that two communities shared becomes one. Two buildings of one name may well be two.
                message = _("%(area)s已有%(name)s。请先为其中一个更名，再办理。")
                names = {"area": parent.title, "name": successor.own_title}
                require(self._scope.is_double or not place.is_house, message % names)
            self.successors[place] = successor

        self.created += Place.objects.bulk_create(copies)
        for place in places:
            self._pair_places(self._children[place.pk], self.successors[place])

    def _build_copy(self, place: Place, parent: Place, code: str) -> Place:
        path = f"{parent.path}{code}/"
        require(len(path) <= LONGEST_PATH, _("地点层级过多。"))

        copied_values = {column: getattr(place, column) for column in COPIED}
        copy = Place(parent=parent, kind=place.kind, code=code, path=path, began_on=self._scope.on, **copied_values)
        building = self._places.get(place.parent_id) if place.kind == Kind.DOOR else None
        if building and building.name != parent.name:  # a double may have been called otherwise
            copy.name = derive_door_name(place.name, place.number, parent.name, building.number, former=building.name)
            copy.name_key = build_name_key(copy.name, LONGEST_NAME)
        return copy

    def _hand_over(self) -> None:
        # One model's condition may look at another's rows, so all are read before any is written.
        rows_by_model = [(following, list(following.select_rows(self._scope))) for following in FOLLOWING]
        for following, rows in rows_by_model:
            self._repoint_rows(following, rows)

        moved_grids = self._move_grids()
        repoint_saved_filters(self.successors, moved_grids, self._writer)
        self._pass_on_names()
        ending = {"ended_on": self._scope.on}
        self._writer.update_rows({old: {**ending, "successor_id": new.pk} for old, new in self.successors.items()})

    def _repoint_rows(self, following: Following, rows: Sequence[Model]) -> None:
        replacements: dict[Any, Any] = {}
        for old, new in self.successors.items():
            replacements |= {old.pk: new.pk, old.path: new.path}

        columns = [field.attname for field in following.list_columns(self._scope)]
        values_by_row: dict[Any, Values] = {}
        for row in rows:
            old_values = {column: getattr(row, column) for column in columns}
            values = {column: replacements[old] for column, old in old_values.items() if old in replacements}
            if values:
                values_by_row[row] = values

        if following.model is Household:
            _relabel_households(values_by_row)
        self._repoint_threads(values_by_row, replacements)
        self._writer.update_rows(values_by_row)

    def _repoint_threads(self, values_by_row: Mapping[Any, Values], replacements: Mapping[Any, Any]) -> None:
        """Take the threads of rows along; a thread may name only the community of its row."""
        new_paths = {
            row.thread_id: values.get("place_path") or replacements[self._places[row.place_id].path]
            for row, values in values_by_row.items()
            if values.keys() & {"place_path", "place_id"} and hasattr(row, "thread_id")
        }
        for thread_ids in iter_batches(new_paths):
            values_by_thread = {}
            for thread in Thread.objects.filter(pk__in=thread_ids):
                if thread.place_path in replacements:
                    values_by_thread[thread] = {"place_path": replacements[thread.place_path]}
                elif thread.place_path == get_community_path(self._scope.path):
                    values_by_thread[thread] = {"place_path": get_community_path(new_paths[thread.pk])}
            self._writer.update_rows(values_by_thread)

    def _move_grids(self) -> list[Grid]:
        """Take along and return the grids that lie wholly in the place; a part of another stays in it if it can."""
        old_top, new_top = next(iter(self.successors.items()))
        old_community, new_community = (
            Place.objects.get(path=get_community_path(place.path)) for place in (old_top, new_top)
        )
        moved_grids = list_grids_inside(self._scope.path) if new_community != old_community else []
        for grid in moved_grids:
            name = grid.name
            if new_community.grids.filter(name_key=grid.name_key).exists():
                name = f"{old_community.name}{name}"[-_LONGEST_GRID_NAME:]
            values = {"community_id": new_community.pk, "place_path": new_community.path}
            self._writer.update_rows({grid: {**values, "name": name, "name_key": normalize_grid_name(name)}})

        links = GridPlace.objects.filter(place__path__below=self._scope.path, grid__community=new_community)
        self._writer.update_rows(
            {
                link: {"place_id": self.successors[link.place].pk}
                for link in links.select_related("place")
                if link.place in self.successors
            }
        )
        return moved_grids

    def _pass_on_names(self) -> None:
        """Make the name of a merged place a former name of its successor, so that it is still understood."""
        values_by_place = {}
        for old, new in self.successors.items():
            is_door_of_another_building = old.kind == Kind.DOOR and old.parent_id != new.parent_id
            if old.name != new.name and not is_door_of_another_building and old not in self._known_successors:
                names = dict.fromkeys([*old.list_former_names(), old.name, *new.list_former_names()])
                values_by_place[new] = {"former_names": "\n".join(name for name in names if name != new.name)}
        self._writer.update_rows(values_by_place)


def _relabel_households(values_by_household: Mapping[Household, Values]) -> None:
    """Add a new label to the values of each household whose own is taken at its new door."""
    labels_by_door = defaultdict(set)
    for door_ids in iter_batches({values["door_id"] for values in values_by_household.values()}):
        for door_id, label in Household.objects.filter(door__in=door_ids).values_list("door", "label"):
            labels_by_door[door_id].add(label)

    for household, values in values_by_household.items():
        taken_labels = labels_by_door[values["door_id"]]
        if household.label in taken_labels:
            values["label"] = build_household(household.door, taken_labels).label
        taken_labels.add(values.get("label", household.label))
