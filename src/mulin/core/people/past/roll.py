"""The roll at the end of an earlier day.

A column's value on that day is the `old` of its first dated change after the day, or else the present one. Staff see
whoever lived in their place then, but of somebody who has since left it nothing that belongs to the present.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from copy import copy
from dataclasses import dataclass
from datetime import date
from typing import Any, NamedTuple

from django.db.models import Case, CharField, Exists, F, OuterRef, Q, QuerySet, Subquery, Value, When
from django.db.models.functions import Cast, Concat

from mulin.core import gate
from mulin.core.dates import end_of_day
from mulin.core.db.community_paths import select_community_path
from mulin.core.gate import Viewer
from mulin.core.people.models import Change, Household, Mark, Person
from mulin.core.people.queries.sensitive_reads import BATCH, get_present_path
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places.models import Place

DATED_DETAILS = ("relation", "hukou_kind", "hukou_area", "hukou_address")
HOME_PATH = "place_path_then"  # see `PastRoll.select_visible`
_PLACE_LOOKUPS = {"in", "exact"}  # on the key itself, rather than on a column of the place


class Home(NamedTuple):
    """Where a resident lives: the place's path, key and kind, and the household's key."""

    path: str
    place: int
    kind: str
    household: int | None


def list_dated_changes(*fields: str) -> QuerySet[Change]:
    """Return the changes that happened on a day and were not undone; a move from a deleted place says nothing."""
    changes = Change.objects.standing().filter(field__in=fields, on__isnull=False)
    return changes.exclude(field=Change.PLACE, old_place=None)


def build_absence_filter(day: date) -> Q:
    """Return a `Q` for the people who were away on a day and have come back since."""
    absences = list_dated_changes(Change.RETURN).filter(old__lte=day.isoformat(), on__gt=day)
    return Q(pk__in=absences.values("person"))


def annotate_entry_days(marks: QuerySet[Mark]) -> QuerySet[Any]:
    """Annotate marks with `entered_on`, the day of the change that added them; None if that was before the journal."""
    own_key = Concat(Value('{"id": '), Cast(OuterRef("pk"), CharField()), Value(","))  # how `Change.new` begins
    entries = Change.objects.standing().filter(person=OuterRef("person"), old="", new__startswith=own_key)
    return marks.annotate(entered_on=Subquery(entries.values("on")[:1]))


def is_out_of_sight(person: Person, viewer: Viewer) -> bool:
    """Return whether a copy from `PastRoll.rewind` is of somebody who now lives where the viewer reads no records."""
    present_path = get_present_path(person)
    return present_path != person.place_path and not viewer.can("people.read", present_path)


def _reads_whole_street(viewer: Viewer) -> bool:
    """Return whether every move is within the viewer's place; a sub-district's path has one slash, as in "BG/"."""
    return any(grant.verb == "people.read" and grant.path.count("/") <= 1 for grant in viewer.grants)


def _translate_lookup_to_place(lookup: str) -> str | None:
    """Return the lookup on `Place` that equals one on a person's home; None for a lookup on anything else."""
    column, *rest = lookup.split("__")
    if column == "place_path":
        return "__".join(["path", *rest])
    if column != "place":
        return None
    names_column_of_place = rest and rest[0] not in _PLACE_LOOKUPS
    return "__".join(rest if names_column_of_place else ["pk", *rest])


def _translate_to_place(condition: Any) -> Q | None:
    """Return a `Q` or one of its children as a `Q` on `Place`; None unless all of it is about the home."""
    if isinstance(condition, tuple):
        lookup, value = condition
        place_lookup = _translate_lookup_to_place(lookup)
        return Q((place_lookup, value)) if place_lookup else None
    if not isinstance(condition, Q) or not condition:
        return None

    children = [_translate_to_place(child) for child in condition.children]
    if None in children:
        return None
    return Q(*children, _connector=condition.connector, _negated=condition.negated)


@dataclass(frozen=True)
class PastRoll:
    """The roll at the end of `day`."""

    day: date

    def _list_later_changes(self, *fields: str) -> QuerySet[Change]:
        return list_dated_changes(*fields).filter(on__gt=self.day)

    def _build_changed_filter(self, field: str) -> Q:
        # A look-up for each resident, since a list of all who have changed would be the whole sub-district's.
        return Q(Exists(self._list_later_changes(field).filter(person=OuterRef("pk"))))

    def _build_changed_from_filter(self, field: str, old_value: Q, column: str = "pk") -> Q:
        """Return a `Q` for those whose field has changed since, from a value that meets a `Q` on `Change`."""
        changes = self._list_later_changes(field)
        is_earlier = Q(on__lt=OuterRef("on")) | Q(on=OuterRef("on"), pk__lt=OuterRef("pk"))
        is_first = ~Exists(changes.filter(is_earlier, person=OuterRef("person")))
        return Q((f"{column}__in", changes.filter(old_value).filter(is_first).values("person")))

    def _build_either_filter(self, field: str, present_value: Q, old_value: Q) -> Q:
        """Return a `Q` that tests the present value, and the old one of the few who have changed; both use indexes."""
        return (present_value & ~self._build_changed_filter(field)) | self._build_changed_from_filter(field, old_value)

    def rewrite(self, condition: Any) -> Any:
        """Return a `Q` on people, or one of its children, so that it tests the homes and details of the day."""
        if on_place := _translate_to_place(condition):
            from_there = Q(old_place__in=Place.objects.filter(on_place).values("pk"))
            return self._build_either_filter(Change.PLACE, Q(condition), from_there)
        if isinstance(condition, Q):
            children = map(self.rewrite, condition.children)
            return Q(*children, _connector=condition.connector, _negated=condition.negated)
        if not isinstance(condition, tuple):
            return condition

        lookup, value = condition
        column, *rest = lookup.split("__")
        if column not in DATED_DETAILS:
            return condition
        return self._build_either_filter(column, Q(condition), Q(("__".join(["old", *rest]), value)))

    def build_moved_from_filter(self, viewer: Viewer, verb: str, column: str = "pk") -> Q:
        """Return a `Q` for those who have moved since, from a home where the viewer holds a permission."""
        from_scope = viewer.build_scope_filter(verb, "old_place__path", lookup="below")
        return self._build_changed_from_filter(Change.PLACE, from_scope, column)

    def build_home_filter(self, place: Place) -> Q:
        """Return a `Q` for those who lived at a place on the day."""
        is_at_place: Q = self.rewrite(Q(place=place.pk))
        return is_at_place & self.build_resident_filter()

    def build_resident_filter(self) -> Q:
        """Return a `Q` for those who were on the roll on the day, or may have been."""
        has_arrived = Q(arrived_on=None) | Q(arrived_on__lte=self.day)
        return has_arrived & build_presence_filter(self.day) & ~build_absence_filter(self.day)

    def build_known_resident_filter(self) -> Q:
        """Return a `Q` for those known to have lived here on the day: they had been entered, or have an arrival day."""
        is_known_by_then = Q(added_at__lt=end_of_day(self.day)) | Q(arrived_on__isnull=False)
        return self.build_resident_filter() & is_known_by_then

    def select_people_of_area(self, path: str) -> QuerySet[Person]:
        """Return those whose home on the day lay at or below a path, even if they had left or not yet come."""
        return Person.with_guests.filter(self.rewrite(Q(place_path__below=path)))

    def _select_former_path(self) -> Subquery:
        own_moves = self._list_later_changes(Change.PLACE).filter(person=OuterRef("pk")).order_by("on", "pk")
        return Subquery(own_moves.values("old_place__path")[:1])

    def select_community(self) -> Case:
        """Return an expression for the community in which a person lived on the day."""
        has_moved = Q(pk__in=self._list_later_changes(Change.PLACE).values("person"))
        former_community = select_community_path(self._select_former_path())
        return Case(When(has_moved, then=former_community), default=select_community_path())

    def load_former_paths(self) -> dict[int, str]:
        """Return the homes of those who have moved since, by their keys."""
        moves = self._list_later_changes(Change.PLACE).order_by("-on", "-pk")  # so the earliest one stays
        return dict(moves.values_list("person", "old_place__path"))

    def select_visible(self, people: QuerySet[Person], viewer: Viewer) -> QuerySet[Person]:
        """Keep the people whose home on the day the viewer may read, with that home's path as the alias `HOME_PATH`."""
        has_moved = self._build_changed_filter(Change.PLACE)
        visible = gate.filter_visible(Person.records.all(), viewer, "search")
        if not _reads_whole_street(viewer):
            moved = Person.records.filter(self.build_moved_from_filter(viewer, "people.read"))
            # Those who moved come first, so that the dearer test for a second home is seldom reached.
            visible = moved | visible.filter(~has_moved)

        path = Case(When(has_moved, then=self._select_former_path()), default=F("place_path"), output_field=CharField())
        return (visible & people).alias(**{HOME_PATH: path})

    def _load_first_changes(self, fields: Iterable[str], person_ids: Collection[int]) -> dict[int, dict[str, Change]]:
        """Return by person and field the first change after the day."""
        changes = self._list_later_changes(*fields).select_related("old_place")
        if len(person_ids) <= BATCH:
            changes = changes.filter(person__in=person_ids)

        first_changes = defaultdict[int, dict[str, Change]](dict)
        for change in changes.order_by("on", "pk"):
            first_changes[change.person_id].setdefault(change.field, change)
        return dict(first_changes)

    def iter_homes(self, people: QuerySet[Person]) -> Iterator[tuple[int, Home]]:
        """Yield each person's key with their home on the day."""
        homes = load_present_homes(people)
        first_changes = self._load_first_changes([Change.PLACE, Change.HOUSEHOLD], homes.keys())
        for pk, present_home in homes.items():
            home = present_home
            changes = first_changes.get(pk, {})
            if place := _find_old_place(changes):
                home = home._replace(path=place.path, place=place.pk, kind=place.kind)
            if Change.HOUSEHOLD in changes:
                home = home._replace(household=_parse_household_key(changes[Change.HOUSEHOLD]))
            yield pk, home

    def count_households(self, people: QuerySet[Person]) -> int:
        """Count the recorded households to which these people belonged on the day."""
        has_changed = Q(pk__in=self._list_later_changes(Change.HOUSEHOLD).values("person"))
        unchanged = people.exclude(has_changed).order_by().values_list("household", flat=True).distinct()
        former = (home.household for _pk, home in self.iter_homes(people.filter(has_changed)))
        return len({*unchanged, *former} - {None})

    def rewind(self, people: Iterable[Person], viewer: Viewer) -> list[Person]:
        """Return people with the values of the day. Those who have changed are copies, which must not be saved."""
        originals = list(people)
        fields = [Change.PLACE, Change.HOUSEHOLD, Change.RETURN, *DATED_DETAILS]
        first_changes = self._load_first_changes(fields, [person.pk for person in originals])
        households = _load_old_households(first_changes.values())

        rewound = []
        for person in originals:
            changes = first_changes.get(person.pk)
            rewound.append(self._rewind_person(person, changes, households, viewer) if changes else person)
        return rewound

    def _rewind_person(
        self, person: Person, changes: dict[str, Change], households: dict[int, Household], viewer: Viewer
    ) -> Person:
        then: Any = copy(person)
        then.present_path = get_present_path(person)
        if place := _find_old_place(changes):
            then.place = place
            then.place_path = place.path
        if Change.HOUSEHOLD in changes:
            then.household = households.get(_parse_household_key(changes[Change.HOUSEHOLD]) or 0)
        for name in changes.keys() & DATED_DETAILS:
            setattr(then, name, changes[name].old)

        if is_out_of_sight(then, viewer):
            then.phone = ""
            then.source_key = ""
            if then.left_on and then.left_on > self.day:
                then.left_on = None

        absence = changes.get(Change.RETURN)
        if absence and absence.old <= self.day.isoformat():
            then.left_on = date.fromisoformat(absence.old)
            then.left_day_unknown = absence.new != Change.MOVED
            then.departure_died = False
        return then  # type: ignore[no-any-return]


def load_present_homes(people: QuerySet[Person]) -> dict[int, Home]:
    """Return the people's present homes by their keys."""
    rows = people.order_by().values_list("pk", "place_path", "place", "place__kind", "household")
    return {pk: Home(path, place, kind, household) for pk, path, place, kind, household in rows}


def _find_old_place(changes: dict[str, Change]) -> Place | None:
    return changes[Change.PLACE].old_place if Change.PLACE in changes else None


def _parse_household_key(change: Change) -> int | None:
    return int(change.old) if change.old else None


def _load_old_households(first_changes: Iterable[dict[str, Change]]) -> dict[int, Household]:
    """Return the households that people have left; one that was deleted since still groups its members."""
    changes = [changes[Change.HOUSEHOLD] for changes in first_changes if Change.HOUSEHOLD in changes]
    keys = {key for change in changes if (key := _parse_household_key(change))}
    return {key: Household(pk=key) for key in keys} | Household.objects.in_bulk(keys)
