"""The doors that a worker has to go to, each once, in walking order."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import date
from functools import cached_property
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import BigIntegerField, BooleanField, Case, F, Q, QuerySet, When
from django.http import QueryDict
from django.urls import reverse
from django.utils import timezone

from mulin.apps.rounds.models import Channel, HandOut, Row, Table
from mulin.apps.rounds.queries.rows import (
    HANDED_OUT,
    RELATED,
    RUNNING,
    SETTLED,
    UNREACHED,
    match_any_indexed,
    select_counted_rows,
)
from mulin.apps.rounds.tasks import list_own_row_ids
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_typed_date, parse_uuid
from mulin.core.places.grids import GridMap
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.refusals import catch_refusal

WAITING = "waiting"
MISSED = "missed"
DONE = "done"
MINE = "mine"
EVERYBODYS = "all"
DIALLED_FROM = "dialled_from"  # the parameter with the query of the table in which 拨打 was pressed
_PARAMETERS = ("grid", "round", "state", "day", "how")
_MOST_ROWS_OF_SHORT_WALK = 200  # open ones, of all workers together
_HAS_NO_DOOR = Q(table__kind=Table.Kind.PAIRING) | Q(table__target=Table.Target.FREE)
_IS_MISSED = Q(turn_outcome=Row.Outcome.MISSED)
_UNSETTLED = [outcome for outcome in ("", *Row.Outcome.values) if outcome not in SETTLED]
# The second part of `Row.door_key`.
_DOORLESS_ID = Case(
    When(person__place__kind=Kind.DOOR, then=None),
    When(typed_name="", typed_door="", then="person"),
    default=-F("pk"),
    output_field=BigIntegerField(),
)


class DoorRow(NamedTuple):
    """What the list of doors needs of a row."""

    pk: int
    uuid: UUID
    table_id: int
    is_missed: bool
    is_open: bool
    due_on: date | None


@dataclass
class Door:
    """A door, shop or building with its rows; `person_id` sets apart a target without one (`Row.door_key`)."""

    path: str
    person_id: int | None
    rows: list[DoorRow] = field(default_factory=list)

    @property
    def open_rows(self) -> list[DoorRow]:
        """The rows at which something is still to be done."""
        return [row for row in self.rows if row.is_open]

    @property
    def state(self) -> str:
        """Whether the door waits for a first knock, was knocked on in vain, or is done."""
        if not self.open_rows:
            return DONE
        return MISSED if all(row.is_missed for row in self.open_rows) else WAITING

    @property
    def first_row(self) -> DoorRow:
        """The row whose uuid stands for the door in URLs."""
        rows = self.open_rows or self.rows
        return rows[0]

    @property
    def walking_key(self) -> tuple[list[str], int]:
        """The door's position on the way."""
        return build_natural_sort_key(self.path), abs(self.person_id or 0)


def _get_walking_key(row: Row) -> tuple[list[str], int]:
    """Return the position of a row's door on the way."""
    _door_id, doorless_person_id = row.door_key
    return Door(row.home.path, doorless_person_id).walking_key


def read_day(query: QueryDict) -> date | None:
    """Return the day of the paper that is being typed in, if a page's address names one."""
    if not query.get("day"):
        return None

    with catch_refusal():
        return parse_typed_date(query["day"])  # type: ignore[arg-type]
    return None  # the text is not a date


def read_channel(query: QueryDict) -> str:
    """Return whether the paper that is being typed in was filled in at doors or on the telephone."""
    return Channel.CALL if query.get("how") == Channel.CALL else Channel.VISIT


def _to_flag(condition: Q) -> Case:
    return Case(When(condition, then=True), default=False, output_field=BooleanField())


def _build_waiting_filter(way: str) -> Q:
    return RUNNING & UNREACHED & Q(hand_out__way=way)


def _build_building_filter(building: Place) -> Q:
    # Both start from the places, so that SQLite reads neither all residents nor all rows.
    places = Place.objects.filter(path__below=building.path)
    return match_any_indexed(Q(place__in=places), Q(person__in=places.values("people")))


def _get_building(row: Row) -> Place | None:
    """Return the building of a row's door, or in a village its group; None if the row has no door."""
    return row.home.parent if row.home.kind == Kind.DOOR else None


class Walk:
    """The doors that a query string selects: the viewer's own, a grid's or everybody's, perhaps for one table.

    It has the rows that were handed out to be visited, and never those that are to be rung. With a `building`, its
    open rows are only those in it.
    """

    def __init__(self, viewer: Viewer, query: QueryDict, building: Place | None = None) -> None:
        self.viewer = viewer
        self.query = query
        self.building = building
        self.table_uuid = parse_uuid(query.get("round", ""))
        self.is_dialled = DIALLED_FROM in query
        requested_state = query.get("state", "")
        self.state = requested_state if requested_state in {MISSED, DONE} else WAITING

    @cached_property
    def _visible_rows(self) -> QuerySet[Row]:
        """The rows that have a door's page. A pairing table is completed in the care app instead."""
        return select_counted_rows(self.viewer).exclude(_HAS_NO_DOOR)

    @cached_property
    def _is_on_walk(self) -> Q:
        is_visited = RUNNING & Q(hand_out__way=Table.Way.VISIT)
        return is_visited & Q(table__uuid=self.table_uuid) if self.table_uuid else is_visited

    @cached_property
    def _unsettled_rows(self) -> QuerySet[Row]:
        """The rows that may be open. An index finds them, so neither finished ones nor other tables' are read."""
        tables = gate.filter_visible(Table.objects.filter(closed_at=None), self.viewer, "list")
        if self.table_uuid:
            tables = tables.filter(uuid=self.table_uuid)

        visits = HandOut.objects.filter(way=Table.Way.VISIT, table__in=tables).exclude(_HAS_NO_DOOR)
        return Row.objects.filter(hand_out__in=visits, turn_outcome__in=_UNSETTLED)

    @cached_property
    def _everybodys_open_rows(self) -> QuerySet[Row]:
        rows = self._visible_rows.filter(self._is_on_walk)
        if self.building:
            return rows.filter(_build_building_filter(self.building), UNREACHED)
        return rows.filter(pk__in=self._unsettled_rows.values("pk"))

    @cached_property
    def _own_open_row_ids(self) -> list[int]:
        return list_own_row_ids(self._everybodys_open_rows, self.viewer, timezone.now())

    @cached_property
    def scope(self) -> str:
        """`MINE`, `EVERYBODYS` or a grid's value; the default is `MINE` if the viewer has any doors."""
        if chosen_scope := self.query.get("grid"):
            return chosen_scope
        return MINE if self._own_open_row_ids else EVERYBODYS

    def _filter_by_grid(self, rows: QuerySet[Row]) -> QuerySet[Row]:
        return rows if self.scope == EVERYBODYS else rows.filter(GridMap().build_condition(self.scope, "path"))

    @cached_property
    def open_rows(self) -> QuerySet[Row]:
        """The rows of this walk that are still to be visited."""
        if self.scope == MINE:
            return self._everybodys_open_rows.filter(pk__in=self._own_open_row_ids)
        return self._filter_by_grid(self._everybodys_open_rows)

    def is_call(self, row: Row) -> bool:
        """Return whether a row's page is for a call, and thus no part of the walk."""
        return self.is_dialled or row.way == Table.Way.CALL

    def select_asked_rows(self) -> QuerySet[Row]:
        """Return the rows that a visit to their door serves, whoever handles them."""
        return self._visible_rows.filter(_build_waiting_filter(Table.Way.VISIT))

    def list_rows_at_door(self, row: Row) -> list[Row]:
        """Return this row and those of all running tables at its door, annotated with `is_asked`."""
        is_this_row = Q(pk=row.pk)
        rows = self._visible_rows.filter(
            match_any_indexed(is_this_row, *_list_door_filters(row)), RUNNING | is_this_row
        )
        is_asked = _build_waiting_filter(Table.Way.CALL if self.is_call(row) else Table.Way.VISIT)
        if self.is_dialled:  # her unanswered telephone says nothing about the others at her door
            is_asked &= Q(person=row.person_id)

        # The row that was opened is asked again even if it is done, and a plain one only on the telephone.
        is_asked |= is_this_row & RUNNING & (Q() if self.is_dialled else HANDED_OUT)
        return sort_rows_at_door(rows.annotate(is_asked=_to_flag(is_asked)).select_related(*RELATED))

    def list_doors(self) -> list[Door]:
        """Return the doors, open or done, of the tables that are under way."""
        rows = self._visible_rows.filter(self._is_on_walk)
        if not self.table_uuid:
            table_ids = self._everybodys_open_rows.values_list("table", flat=True).distinct()
            rows = rows.filter(table__in=list(table_ids))

        if self.query.get("grid", "") not in {"", MINE}:
            return self._load_doors(self._filter_by_grid(rows))

        own_rows = rows.filter(pk__in=list_own_row_ids(rows, self.viewer, timezone.now()))
        # The open ones are among these, so `scope` need not look up the handlers again.
        self._own_open_row_ids = list(own_rows.filter(UNREACHED).values_list("pk", flat=True))
        return self._load_doors(own_rows if self.scope == MINE else rows)

    def list_open_doors(self) -> list[Door]:
        """Return the doors that are still to be visited."""
        return self._load_doors(self.open_rows)

    def _load_doors(self, rows: QuerySet[Row]) -> list[Door]:
        flags = [_to_flag(_IS_MISSED), _to_flag(UNREACHED)]
        columns: list[Any] = ["path", _DOORLESS_ID, "pk", "uuid", "table_id", *flags, "hand_out__due_on"]

        doors: dict[tuple[str, int | None], Door] = {}
        for path, doorless_id, *row_values in rows.order_by("pk").values_list(*columns):
            door = doors.setdefault((path, doorless_id), Door(path, doorless_id))
            door.rows.append(DoorRow(*row_values))
        return sorted(doors.values(), key=lambda door: door.walking_key)

    def narrow_for_counting(self, row: Row) -> Walk | None:
        """Return what a row's page counts: a short walk whole, of a long one the row's building, or else nothing."""
        is_long = self._unsettled_rows[_MOST_ROWS_OF_SHORT_WALK:].exists()
        if not is_long:
            return self

        building = _get_building(row)
        return Walk(self.viewer, self.query, building) if building else None

    def count_waiting_doors(self) -> int:
        """Count the doors that nobody has knocked on yet."""
        columns: list[Any] = ["path", _DOORLESS_ID]
        return self.open_rows.exclude(_IS_MISSED).values_list(*columns).distinct().count()

    def find_next_door(self, after: Row) -> Door | None:
        """Return the next door on the way that is in the state being worked through."""
        # The doors of a building follow each other, so the whole walk is read only on leaving one.
        if self.building is None and (building := _get_building(after)):
            query = self.query.copy()
            query["grid"] = self.scope
            if door := Walk(self.viewer, query, building).find_next_door(after):
                return door

        position = _get_walking_key(after)
        state = MISSED if self.state == MISSED else WAITING  # a finished door leads on to a waiting one
        doors_ahead = (door for door in self.list_open_doors() if door.state == state and door.walking_key > position)
        return next(doors_ahead, None)

    def build_query(self, **changes: object) -> dict[str, str]:
        """Return the parameters that continue this walk; an empty change drops one."""
        parameters = {name: self.query.get(name, "") for name in _PARAMETERS} | changes
        if "grid" not in changes:  # the default scope takes reading all open rows
            parameters["grid"] = self.scope
        return {name: str(value) for name, value in parameters.items() if value}

    def build_list_url(self, **changes: object) -> str:
        """Return the address of this walk's list of doors."""
        return reverse("rounds:doors", query=self.build_query(**changes))

    def build_table_url(self, row: Row) -> str:
        """Return the address to which a call leads back: the view that it was made from, or the rows that wait."""
        table_query = QueryDict(self.query.get(DIALLED_FROM, f"state={WAITING}"))
        return reverse("rounds:round", args=[self.table_uuid or row.table.uuid], query=table_query)

    def build_door_url(self, row_uuid: UUID, **changes: object) -> str:
        """Return the address of a door on this walk."""
        return reverse("rounds:door", args=[row_uuid], query=self.build_query(**changes))


def _list_door_filters(row: Row) -> list[Q]:
    """Return the conditions of which a row at the same door as this one meets one."""
    if row.is_unmatched:
        return [Q(pk=row.pk)]

    place_id, doorless_person_id = row.door_key
    if doorless_person_id:
        return [Q(person=doorless_person_id)]
    if row.home.kind == Kind.DOOR:
        return [Q(place=place_id), Q(person__in=row.home.people.values("pk"))]
    return [Q(place=place_id)]  # a building


def sort_rows_at_door(rows: Iterable[Row]) -> list[Row]:
    """Sort one door's rows: the eldest person first, then the door itself, each by its deadline."""

    def get_position(row: Row) -> tuple[object, ...]:
        is_of_place = row.person is None
        age_order: tuple[int, ...] = ()
        if row.person:
            age_order = (row.person.birth_year or date.max.year, row.person.pk)  # an unknown year last
        return is_of_place, age_order, row.due_on or date.max, row.pk

    return sorted(rows, key=get_position)


def group_rows_by_door(rows: Iterable[Row]) -> list[list[Row]]:
    """Group rows by their door, in walking order."""
    rows_by_door = defaultdict[tuple[int, int | None], list[Row]](list)
    for row in sorted(rows, key=_get_walking_key):
        rows_by_door[row.door_key].append(row)
    return [sort_rows_at_door(door_rows) for door_rows in rows_by_door.values()]
