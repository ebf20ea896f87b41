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
from django.db.models.functions import Coalesce
from django.http import QueryDict
from django.urls import reverse
from django.utils import timezone

from mulin.apps.rounds.models import Attempt, Channel, Round, Stop
from mulin.apps.rounds.queries.stops import (
    RELATED,
    RUNNING,
    UNREACHED,
    WAY,
    select_counted_stops,
)
from mulin.apps.rounds.rules.chosen_rows import ChosenRows, parse_chosen_rows
from mulin.apps.rounds.tasks import list_own_stop_ids
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_typed_date, parse_uuid
from mulin.core.places.grids import GridMap
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.refusals import catch_refusal

WAITING = "waiting"
MISSED = "missed"
DONE = "done"
MINE = "mine"
EVERYBODYS = "all"
DIALLED_FROM = "dialled_from"  # the parameter with the query of the table in which 拨打 was pressed
_PARAMETERS = ("grid", "round", "rows", "state", "day", "how")
# The second part of `Stop.door_key`.
_DOORLESS_ID = Case(
    When(person__place__kind=Kind.DOOR, then=None),
    When(typed_name="", typed_door="", then="person"),
    default=-F("pk"),
    output_field=BigIntegerField(),
)


class DoorStop(NamedTuple):
    """What the list of doors needs of a stop."""

    pk: int
    uuid: UUID
    round_id: int
    is_missed: bool
    is_open: bool
    due_on: date | None


@dataclass
class Door:
    """A door, shop or building with its stops; `person_id` sets apart a target without one (`Stop.door_key`)."""

    path: str
    person_id: int | None
    stops: list[DoorStop] = field(default_factory=list)

    @property
    def open_stops(self) -> list[DoorStop]:
        """The stops at which something is still to be done."""
        return [stop for stop in self.stops if stop.is_open]

    @property
    def state(self) -> str:
        """Whether the door waits for a first knock, was knocked on in vain, or is done."""
        if not self.open_stops:
            return DONE
        return MISSED if all(stop.is_missed for stop in self.open_stops) else WAITING

    @property
    def first_stop(self) -> DoorStop:
        """The stop whose uuid stands for the door in URLs."""
        stops = self.open_stops or self.stops
        return stops[0]

    @property
    def walking_key(self) -> tuple[list[str], int]:
        """The door's position on the way."""
        return build_natural_sort_key(self.path), abs(self.person_id or 0)


def _get_walking_key(stop: Stop) -> tuple[list[str], int]:
    """Return the position of a stop's door on the way."""
    _door_id, doorless_person_id = stop.door_key
    return Door(stop.home.path, doorless_person_id).walking_key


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


class Walk:
    """The doors that a query string selects: the viewer's own, a grid's or everybody's, perhaps for one round.

    It has the rows that are to be visited, and never those that are to be rung. With `rows` it has exactly the rows
    that were chosen in a table, whatever was planned for them.
    """

    def __init__(self, viewer: Viewer, query: QueryDict) -> None:
        self.viewer = viewer
        self.query = query
        self.round_uuid = parse_uuid(query.get("round", ""))
        self.chosen = parse_chosen_rows(query.get("rows", "")) if query.get("rows") else None
        self.is_dialled = DIALLED_FROM in query
        requested_state = query.get("state", "")
        self.state = requested_state if requested_state in {MISSED, DONE} else WAITING

    @cached_property
    def _visible_stops(self) -> QuerySet[Stop]:
        """The stops that have a door's page. A pairing round is completed in the care app instead."""
        has_no_door = Q(round__kind=Round.Kind.PAIRING) | Q(round__target=Round.Target.FREE)
        return select_counted_stops(self.viewer).exclude(has_no_door).alias(planned_way=WAY)

    @cached_property
    def _is_on_walk(self) -> Q:
        if self.chosen:
            return RUNNING & Q(pk__in=self.chosen.stop_ids)
        if self.round_uuid:  # a table for which nothing is planned is walked when it is asked for
            return RUNNING & Q(round__uuid=self.round_uuid) & ~Q(planned_way=Round.Way.CALL)
        return RUNNING & Q(planned_way=Round.Way.VISIT)

    @cached_property
    def _is_open(self) -> Q:
        if self.chosen is None:
            return UNREACHED
        return ~Q(pk__in=_select_attempts_since(self.chosen).exclude(outcome=Attempt.Outcome.MISSED).values("stop"))

    @cached_property
    def _is_missed(self) -> Q:
        if self.chosen is None:  # the rows of earlier versions have only an `outcome`
            return Q(turn_outcome=Stop.Outcome.MISSED) | Q(hand_out=None, outcome=Stop.Outcome.MISSED)
        return Q(pk__in=_select_attempts_since(self.chosen).values("stop"))

    @cached_property
    def _everybodys_open_stops(self) -> QuerySet[Stop]:
        return self._visible_stops.filter(self._is_on_walk, self._is_open)

    @cached_property
    def _own_open_stop_ids(self) -> list[int]:
        return list_own_stop_ids(self._everybodys_open_stops, self.viewer, timezone.now())

    @cached_property
    def scope(self) -> str:
        """`MINE`, `EVERYBODYS` or a grid's value; the default is `MINE` if the viewer has any doors."""
        if chosen_scope := self.query.get("grid"):
            return chosen_scope
        return MINE if self.chosen is None and self._own_open_stop_ids else EVERYBODYS

    def _filter_by_grid(self, stops: QuerySet[Stop]) -> QuerySet[Stop]:
        return stops if self.scope == EVERYBODYS else stops.filter(GridMap().build_condition(self.scope, "path"))

    @cached_property
    def open_stops(self) -> QuerySet[Stop]:
        """The stops of this walk that are still to be visited."""
        if self.scope == MINE:
            return self._everybodys_open_stops.filter(pk__in=self._own_open_stop_ids)
        return self._filter_by_grid(self._everybodys_open_stops)

    def is_call(self, stop: Stop) -> bool:
        """Return whether a stop's page is for a call, and thus no part of the walk."""
        return self.is_dialled or (stop.way == Round.Way.CALL and self.chosen is None)

    def _build_asked_filter(self, way: str) -> Q:
        """Match the stops to ask about at a door: this walk's, and all others that wait to be contacted in a way."""
        is_waiting = RUNNING & UNREACHED & Q(planned_way=way)
        if self.chosen or self.round_uuid:
            return is_waiting | (self._is_on_walk & self._is_open)
        return is_waiting

    def select_asked_stops(self) -> QuerySet[Stop]:
        """Return the stops that a visit to their door serves, whoever handles them."""
        return self._visible_stops.filter(self._build_asked_filter(Round.Way.VISIT))

    def list_stops_at_door(self, stop: Stop) -> list[Stop]:
        """Return this stop and those of all running tables at its door, annotated with `is_asked`."""
        is_this_stop = Q(pk=stop.pk)
        stops = self._visible_stops.filter((build_door_filter(stop) & RUNNING) | is_this_stop)
        is_asked = self._build_asked_filter(Round.Way.CALL if self.is_call(stop) else Round.Way.VISIT)
        if self.is_dialled:  # her unanswered telephone says nothing about the others at her door
            is_asked &= Q(person=stop.person_id)
        is_asked |= is_this_stop & RUNNING  # the stop that was opened is asked again even if it is done
        return sort_stops_at_door(stops.annotate(is_asked=_to_flag(is_asked)).select_related(*RELATED))

    def list_doors(self) -> list[Door]:
        """Return the doors, open or done, of the rounds that are under way."""
        stops = self._visible_stops.filter(self._is_on_walk)
        if not (self.chosen or self.round_uuid):
            round_ids = self._everybodys_open_stops.values_list("round", flat=True).distinct()
            stops = stops.filter(round__in=list(round_ids))

        if self.query.get("grid", "") not in {"", MINE}:
            return self._load_doors(self._filter_by_grid(stops))

        own_stops = stops.filter(pk__in=list_own_stop_ids(stops, self.viewer, timezone.now()))
        # The open ones are among these, so `scope` need not look up the handlers again.
        self._own_open_stop_ids = list(own_stops.filter(self._is_open).values_list("pk", flat=True))
        return self._load_doors(own_stops if self.scope == MINE else stops)

    def list_open_doors(self) -> list[Door]:
        """Return the doors that are still to be visited."""
        return self._load_doors(self.open_stops)

    def _load_doors(self, stops: QuerySet[Stop]) -> list[Door]:
        flags = [_to_flag(self._is_missed), _to_flag(self._is_open)]
        due_on = Coalesce("hand_out__due_on", "round__due_on")
        columns: list[Any] = ["path", _DOORLESS_ID, "pk", "uuid", "round_id", *flags, due_on]

        doors: dict[tuple[str, int | None], Door] = {}
        for path, doorless_id, *stop_values in stops.order_by("pk").values_list(*columns):
            door = doors.setdefault((path, doorless_id), Door(path, doorless_id))
            door.stops.append(DoorStop(*stop_values))
        return sorted(doors.values(), key=lambda door: door.walking_key)

    def count_waiting_doors(self) -> int:
        """Count the doors that nobody has knocked on yet."""
        columns: list[Any] = ["path", _DOORLESS_ID]
        return self.open_stops.exclude(self._is_missed).values_list(*columns).distinct().count()

    def find_next_door(self, after: Stop) -> Door | None:
        """Return the next door on the way that is in the state being worked through."""
        position = _get_walking_key(after)
        state = MISSED if self.state == MISSED else WAITING  # a finished door leads on to a waiting one
        doors_ahead = (door for door in self.list_open_doors() if door.state == state and door.walking_key > position)
        return next(doors_ahead, None)

    def build_query(self, **changes: object) -> dict[str, str]:
        """Return the parameters that continue this walk; an empty change drops one."""
        parameters = {name: self.query.get(name, "") for name in _PARAMETERS} | {"grid": self.scope} | changes
        return {name: str(value) for name, value in parameters.items() if value}

    def build_list_url(self, **changes: object) -> str:
        """Return the address of this walk's list of doors."""
        return reverse("rounds:doors", query=self.build_query(**changes))

    def build_table_url(self, stop: Stop) -> str:
        """Return the address to which a call leads back: the view that it was made from, or the rows that wait."""
        table_query = QueryDict(self.query.get(DIALLED_FROM, f"state={WAITING}"))
        return reverse("rounds:round", args=[self.round_uuid or stop.round.uuid], query=table_query)

    def build_door_url(self, stop_uuid: UUID, **changes: object) -> str:
        """Return the address of a door on this walk."""
        return reverse("rounds:door", args=[stop_uuid], query=self.build_query(**changes))


def _select_attempts_since(chosen: ChosenRows) -> QuerySet[Attempt]:
    return Attempt.objects.filter(pk__gt=chosen.last_attempt_id, from_table=False)


def build_door_filter(stop: Stop) -> Q:
    """Return a `Q` for the stops at the same door as this one."""
    if stop.is_unmatched:
        return Q(pk=stop.pk)

    place_id, doorless_person_id = stop.door_key
    if doorless_person_id:
        return Q(person=doorless_person_id)
    if stop.home.kind == Kind.DOOR:
        return Q(place=place_id) | Q(person__in=stop.home.people.values("pk"))
    return Q(place=place_id)  # a building


def sort_stops_at_door(stops: Iterable[Stop]) -> list[Stop]:
    """Sort one door's stops: the eldest person first, then the door itself, each by the round's deadline."""

    def get_position(stop: Stop) -> tuple[object, ...]:
        is_of_place = stop.person is None
        age_order: tuple[int, ...] = ()
        if stop.person:
            age_order = (stop.person.birth_year or date.max.year, stop.person.pk)  # an unknown year last
        return is_of_place, age_order, stop.due_on or date.max, stop.pk

    return sorted(stops, key=get_position)


def group_stops_by_door(stops: Iterable[Stop]) -> list[list[Stop]]:
    """Group stops by their door, in walking order."""
    stops_by_door = defaultdict[tuple[int, int | None], list[Stop]](list)
    for stop in sorted(stops, key=_get_walking_key):
        stops_by_door[stop.door_key].append(stop)
    return [sort_stops_at_door(door_stops) for door_stops in stops_by_door.values()]
