"""Finding the targets of a new round: people, households, doors, shops or buildings."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import ROUND_PERMISSION, Round
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.facts import Selection
from mulin.core.people.facts.marks import PREFIX
from mulin.core.people.facts.selection import SelectionResult
from mulin.core.people.models import Person
from mulin.core.people.queries import list_current_residents
from mulin.core.people.queries.mark_kinds import BUILTIN_KINDS, get_resident_mark_kinds_by_code
from mulin.core.people.rules.choices import ETHNICITIES
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import find_latest_successor
from mulin.core.refusals import require

_ETHNIC_GROUP = re.compile("|".join(("民族", *ETHNICITIES)))


class Target(NamedTuple):
    """A target that is about to become a stop; `prefilled` are the keys of the questions that it need not be asked."""

    path: str
    person_id: int | None = None
    place_id: int | None = None
    household_id: int | None = None
    prefilled: str = ""


@dataclass(frozen=True)
class TargetList:
    """The targets of a new round, and how they were chosen; see `Round`."""

    target: str
    targets: Sequence[Target]
    selection: str | None = None
    areas: Sequence[str] = ()


def require_no_ethnic_group(*texts: str) -> None:
    """Refuse words that single out an ethnic group."""
    require(not any(map(_ETHNIC_GROUP.search, texts)), _("上门任务不得按民族筛选对象。"))


def require_permitted_selection(selection: Selection) -> None:
    """Refuse a selection by 民族, also through a community's own tag."""
    keys = {condition.key for condition in selection.conditions}
    require("ethnicity" not in keys, _("上门任务不得按民族筛选对象。"))

    # A condition names a kind of tag in its key (`mark.contact=…`) or in its values (`mark=alone`).
    codes = set()
    for condition in selection.conditions:
        prefix, *key_parts = condition.key.split(".")
        if prefix != PREFIX:
            continue
        if key_parts:
            codes.add(key_parts[0])
        else:
            codes.update(condition.values)

    # No built-in kind is named after an ethnic group, so the names are loaded only if some other kind is used.
    uses_local_kind = bool(codes - BUILTIN_KINDS.keys())
    if uses_local_kind:
        mark_kinds = get_resident_mark_kinds_by_code()
        mark_names = [kind.name for code, kind in mark_kinds.items() if code in codes]
        require_no_ethnic_group(*mark_names)


def _build_area_filter(viewer: Viewer, areas: Sequence[str], column: str) -> Q:
    within_areas = Q()
    for path in areas:
        within_areas |= Q(**{f"{column}__below": path})
    return viewer.build_scope_filter(ROUND_PERMISSION, column) & within_areas


def _run_selection(query: str, areas: Sequence[str], viewer: Viewer, now: datetime) -> SelectionResult:
    conditions = Selection.from_query(query).conditions
    selection = Selection(conditions)  # only the conditions count, not a day that the query names
    require_permitted_selection(selection)
    residents = list_current_residents().filter(_build_area_filter(viewer, areas, "place_path"))
    return selection.run(viewer, now, among=residents)


def _select_places(target: str, use: str, areas: Sequence[str], viewer: Viewer) -> QuerySet[Place]:
    kind = Kind.BUILDING if target == Round.Target.BUILDINGS else Kind.DOOR
    places = Place.objects.standing().filter(_build_area_filter(viewer, areas, "path"), kind=kind)
    if use:
        places = places.filter(dwelling__use=use)
    return gate.filter_visible(places, viewer, "list")


def _select_households(people: QuerySet[Person]) -> QuerySet[Any, Any]:
    """Return the door's path, the door's id and the household's id for each household of these people."""
    people_at_doors = people.filter(place__kind=Kind.DOOR).order_by()
    return people_at_doors.values_list("place_path", "place", "household").distinct()


def count_targets(target: str, selection: str, viewer: Viewer, now: datetime) -> int:
    """Count the targets in all of the viewer's places; this names nobody, so no look is logged.

    For people and households, `selection` is a query string of conditions on residents, such as "mark=alone". For
    places, it is the code of a dwelling's use, or "" for any use.
    """
    if target not in {Round.Target.PEOPLE, Round.Target.HOUSEHOLDS}:
        return _select_places(target, use=selection, areas=(), viewer=viewer).count()

    people = _run_selection(selection, areas=(), viewer=viewer, now=now).unlogged_people
    if target == Round.Target.PEOPLE:
        return people.count()
    return _select_households(people).count()


def list_person_targets(people: QuerySet[Person]) -> list[Target]:
    """Return these people as targets."""
    return [Target(path, person_id) for path, person_id in people.values_list("place_path", "pk")]


def find_targets(target: str, selection: str, areas: Sequence[str], viewer: Viewer, now: datetime) -> TargetList:
    """Find the targets that a selection of residents, or a use of doors, gives within some places, or within all."""
    if target == Round.Target.PEOPLE:
        targets = list_person_targets(_run_selection(selection, areas, viewer, now).people)
    elif target == Round.Target.HOUSEHOLDS:
        households = _select_households(_run_selection(selection, areas, viewer, now).people)
        targets = [
            Target(path, place_id=door_id, household_id=household_id) for path, door_id, household_id in households
        ]
    else:
        places = _select_places(target, selection, areas, viewer).values_list("path", "pk")
        targets = [Target(path, place_id=place_id) for path, place_id in places]

    return TargetList(target, targets, selection, areas)


def follow_places(paths: Sequence[str]) -> list[str]:
    """Return the paths of what some places have become by moves and merges; one that has ended keeps its own."""
    places = Place.objects.filter(path__in=paths).defer("shape")
    new_paths = {place.path: find_latest_successor(place).path for place in places}
    return list(dict.fromkeys(new_paths.get(path, path) for path in paths))


def find_repeated_targets(earlier: Round, viewer: Viewer, now: datetime) -> TargetList:
    """Choose an earlier round's targets again, so that newcomers join; hand-picked residents stay the same."""
    areas = follow_places(earlier.areas.split() or [earlier.place_path])
    if earlier.selection is not None:
        return find_targets(earlier.target, earlier.selection, areas, viewer, now)

    residents = list_current_residents().filter(_build_area_filter(viewer, areas, "place_path"))
    return TargetList(earlier.target, list_person_targets(residents.filter(pk__in=earlier.stops.values("person"))))
