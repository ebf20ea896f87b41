"""Finding the targets of a new table: people, households, doors, shops or buildings."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import reduce
from operator import or_
from typing import Any, NamedTuple

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import TABLE_PERMISSION, Row, Table
from mulin.apps.rounds.queries.rows import LISTED
from mulin.apps.rounds.rules.columns import require_no_ethnic_group
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.facts import Selection, SelectionResult
from mulin.core.people.facts.marks import PREFIX
from mulin.core.people.models import Person
from mulin.core.people.queries import list_current_residents
from mulin.core.people.queries.mark_kinds import BUILTIN_KINDS, get_resident_mark_kinds_by_code
from mulin.core.people.rules.choices import DoorUse
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import find_latest_successor
from mulin.core.refusals import Refusal, require

RESIDENT_TARGETS = (Table.Target.PEOPLE, Table.Target.HOUSEHOLDS)  # those that conditions on residents choose


class Target(NamedTuple):
    """A target that is about to become a row; `prefilled` are the keys of the columns that it need not be asked.

    One with neither a person nor a place is a free row, or a typed line that matched nothing.
    """

    path: str
    person_id: int | None = None
    place_id: int | None = None
    household_id: int | None = None
    prefilled: str = ""
    typed_name: str = ""
    typed_door: str = ""


@dataclass(frozen=True)
class RowRule:
    """The rule that chooses a table's rows within some places, or within all.

    For people and households, `selection` is a query string of conditions on residents, such as "mark=alone". For
    places, it is the code of a dwelling's use, or "" for any use.
    """

    target: str
    selection: str
    areas: Sequence[str] = ()
    matches_any: bool = False


@dataclass(frozen=True)
class TargetList:
    """The targets of a new table, and how they were chosen; see `Table`."""

    target: str
    targets: Sequence[Target]
    selection: str | None = None
    areas: Sequence[str] = ()
    matches_any: bool = False
    communities: Sequence[str] = ()  # the paths of those that get a table even if they have no target
    keeps_order: bool = False  # the targets are not sorted by their addresses


def require_permitted_selection(selection: Selection) -> None:
    """Refuse a selection by 民族, also through a community's own tag."""
    keys = {condition.key for condition in selection.conditions}
    require("ethnicity" not in keys, _("登记表不得按民族筛选对象。"))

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
    return viewer.build_scope_filter(TABLE_PERMISSION, column) & within_areas


def _run_alternatives(rule: RowRule, viewer: Viewer, now: datetime) -> list[SelectionResult]:
    """Evaluate the selections of which a resident must meet at least one."""
    conditions = Selection.from_query(rule.selection).conditions  # a day that the query names does not count
    require_permitted_selection(Selection(conditions))
    residents = list_current_residents().filter(_build_area_filter(viewer, rule.areas, "place_path"))

    alternatives = [conditions]
    if rule.matches_any and conditions:
        alternatives = [(condition,) for condition in conditions]
    return [Selection(alternative).run(viewer, now, among=residents) for alternative in alternatives]


def _select_people(rule: RowRule, viewer: Viewer, now: datetime, *, logged: bool) -> QuerySet[Person]:
    results = _run_alternatives(rule, viewer, now)
    return reduce(or_, (result.people if logged else result.unlogged_people for result in results))


def count_undecided_people(rule: RowRule, viewer: Viewer, now: datetime) -> int:
    """Count those whom a rule leaves out only because their records lack something, such as a date of birth."""
    if rule.target != Table.Target.PEOPLE:
        return 0

    results = _run_alternatives(rule, viewer, now)
    chosen_people = reduce(or_, (result.unlogged_people for result in results))
    undecided_people = reduce(or_, (result.unlogged_uncounted for result in results))
    return undecided_people.exclude(pk__in=chosen_people.values("pk")).count()


def _select_places(target: str, use: str, areas: Sequence[str], viewer: Viewer) -> QuerySet[Place]:
    kind = Kind.BUILDING if target == Table.Target.BUILDINGS else Kind.DOOR
    places = Place.objects.standing().filter(_build_area_filter(viewer, areas, "path"), kind=kind)
    if use:
        places = places.filter(dwelling__use=use)
    return gate.filter_visible(places, viewer, "list")


def _select_households(people: QuerySet[Person]) -> QuerySet[Any, Any]:
    """Return the door's path, the door's id and the household's id for each household of these people."""
    people_at_doors = people.filter(place__kind=Kind.DOOR).order_by()
    return people_at_doors.values_list("place_path", "place", "household").distinct()


def count_targets(rule: RowRule, viewer: Viewer, now: datetime) -> int:
    """Count the targets of a rule; this names nobody, so no look is logged."""
    if rule.target not in RESIDENT_TARGETS:
        return _select_places(rule.target, rule.selection, rule.areas, viewer).count()

    people = _select_people(rule, viewer, now, logged=False)
    if rule.target == Table.Target.PEOPLE:
        return people.count()
    return _select_households(people).count()


def list_person_targets(people: QuerySet[Person]) -> list[Target]:
    """Return these people as targets."""
    return [Target(path, person_id) for path, person_id in people.values_list("place_path", "pk")]


def list_rule_targets(rule: RowRule, viewer: Viewer, now: datetime, *, logged: bool) -> list[Target]:
    """Return the targets that a rule gives today; `logged` records the look at what it selects by."""
    if rule.target not in RESIDENT_TARGETS:
        places = _select_places(rule.target, rule.selection, rule.areas, viewer).values_list("path", "pk")
        return [Target(path, place_id=place_id) for path, place_id in places]

    people = _select_people(rule, viewer, now, logged=logged)
    if rule.target == Table.Target.PEOPLE:
        return list_person_targets(people)
    households = _select_households(people)
    return [Target(path, place_id=door_id, household_id=household_id) for path, door_id, household_id in households]


def find_targets(
    target: str, selection: str, areas: Sequence[str], viewer: Viewer, now: datetime, *, matches_any: bool = False
) -> TargetList:
    """Find the targets that a selection of residents, or a use of doors, gives within some places, or within all."""
    targets = list_rule_targets(RowRule(target, selection, areas, matches_any), viewer, now, logged=True)
    return TargetList(target, targets, selection, areas, matches_any)


def find_rule_targets(table: Table, viewer: Viewer, now: datetime) -> list[Target]:
    """Find the targets that a table's rule gives today in its community, without logging a look.

    Raises a `Refusal` if a condition is no longer understood, such as a tag that was deleted.
    """
    if table.selection is None:
        return []

    areas = follow_places(table.areas.split()) or [table.place_path]
    rule = RowRule(table.target, table.selection, areas, table.matches_any)
    targets = list_rule_targets(rule, viewer, now, logged=False)
    return [target for target in targets if target.path.startswith(table.place_path)]


def describe_rule(table: Table, viewer: Viewer, now: datetime) -> str:
    """Return the conditions of a table's rule in words, or "" if it has none."""
    if not table.selection:
        return ""
    if table.target not in RESIDENT_TARGETS:
        return str(DoorUse(table.selection).label)

    conditions = Selection.from_query(table.selection).conditions
    try:
        texts = [Selection((condition,)).run(viewer, now).describe() for condition in conditions]
    except Refusal as refusal:
        return str(refusal)
    conjunction = _("或") if table.matches_any else _("且")
    return f" {conjunction} ".join(texts)


def follow_places(paths: Sequence[str]) -> list[str]:
    """Return the paths of what some places have become by moves and merges; one that has ended keeps its own."""
    places = Place.objects.filter(path__in=paths).defer("shape")
    new_paths = {place.path: find_latest_successor(place).path for place in places}
    return list(dict.fromkeys(new_paths.get(path, path) for path in paths))


def find_repeated_targets(earlier: Table, viewer: Viewer, now: datetime) -> TargetList:
    """Return an earlier table's hand-picked targets as far as they are still here, and its unmatched lines."""
    (community_path,) = follow_places([earlier.place_path])
    rows = list(earlier.rows.filter(LISTED).order_by("pk"))

    # A household is the same one wherever it lives now.
    def identify(subject: Row | Target) -> tuple[int | None, ...]:
        return subject.person_id, subject.household_id, None if subject.household_id else subject.place_id

    earlier_identities = set(map(identify, rows))
    candidates = list_rule_targets(RowRule(earlier.target, "", [community_path]), viewer, now, logged=False)
    targets = [target for target in candidates if identify(target) in earlier_identities]
    unmatched_targets = [
        Target(community_path, typed_name=row.typed_name, typed_door=row.typed_door) for row in rows if row.is_unmatched
    ]
    return TargetList(earlier.target, [*targets, *unmatched_targets])
