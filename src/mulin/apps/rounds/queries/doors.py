"""The doors that a worker has to go to, each once, in walking order."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import date
from functools import cached_property, partial
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import Q, QuerySet
from django.db.models.functions import Coalesce
from django.http import QueryDict
from django.urls import reverse
from django.utils import timezone

from mulin.apps.rounds.models import Channel, Round, Stop
from mulin.apps.rounds.queries.stops import RELATED, select_open_stops, select_stops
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
_PARAMETERS = ("grid", "round", "state", "day", "how")


class DoorStop(NamedTuple):
    """What the list of doors needs of a stop."""

    pk: int
    uuid: UUID
    round_id: int
    outcome: str
    is_open: bool


@dataclass
class Door:
    """A door, shop or building with its stops; `person_id` is set for a resident whose door is not known."""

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
        outcomes = {stop.outcome for stop in self.open_stops}
        if not outcomes:
            return DONE
        return MISSED if outcomes == {Stop.Outcome.MISSED} else WAITING

    @property
    def first_stop(self) -> DoorStop:
        """The stop whose uuid stands for the door in URLs."""
        stops = self.open_stops or self.stops
        return stops[0]

    @property
    def walking_key(self) -> tuple[list[str], int]:
        """The door's position on the way."""
        return build_natural_sort_key(self.path), self.person_id or 0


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


class Walk:
    """The doors that a query string selects: the viewer's own, a grid's or everybody's, perhaps for one round."""

    def __init__(self, viewer: Viewer, query: QueryDict) -> None:
        self.viewer = viewer
        self.query = query
        self.grid_map = GridMap()
        requested_state = query.get("state", "")
        self.state = requested_state if requested_state in {MISSED, DONE} else WAITING

    def _select_door_stops(self, stops: QuerySet[Stop]) -> QuerySet[Stop]:
        """Narrow the stops to the round that the query names, if any; pairing rounds have no door pages."""
        stops = stops.exclude(round__kind=Round.Kind.PAIRING)
        round_uuid = parse_uuid(self.query.get("round", ""))
        return stops.filter(round__uuid=round_uuid) if round_uuid else stops

    @cached_property
    def _open_stops(self) -> QuerySet[Stop]:
        return select_open_stops(self.viewer)

    def _list_running_round_ids(self) -> list[int]:
        return list(self._open_stops.order_by().values_list("round", flat=True).distinct())

    def _select_stops_of_rounds(self, round_ids: list[int], viewer: Viewer) -> QuerySet[Stop]:
        """Return the rounds' stops, open or done, as the viewer or a colleague sees them."""
        return self._select_door_stops(select_stops(viewer).filter(round__in=round_ids))

    @cached_property
    def _own_filter(self) -> Q:
        """The stops whose handler on 待办 is the viewer."""
        select = partial(self._select_stops_of_rounds, self._list_running_round_ids())
        return Q(pk__in=list_own_stop_ids(select, self.viewer, timezone.now()))

    @cached_property
    def scope(self) -> str:
        """`MINE`, `EVERYBODYS` or a grid's value; the default is `MINE` if the viewer has any doors."""
        if chosen_scope := self.query.get("grid"):
            return chosen_scope
        has_own_doors = self._select_door_stops(self._open_stops).filter(self._own_filter).exists()
        return MINE if has_own_doors else EVERYBODYS

    def filter_stops(self, stops: QuerySet[Stop]) -> QuerySet[Stop]:
        """Narrow the stops of `select_stops` to this walk."""
        stops = self._select_door_stops(stops)
        if self.scope == EVERYBODYS:
            return stops
        if self.scope == MINE:
            return stops.filter(self._own_filter)
        return stops.filter(self.grid_map.build_condition(self.scope, "path"))

    def list_doors(self) -> list[Door]:
        """Return the doors of the rounds that are under way."""
        stops = self.filter_stops(self._select_stops_of_rounds(self._list_running_round_ids(), self.viewer))
        home_kind = Coalesce("person__place__kind", "place__kind")
        columns: list[Any] = ["pk", "uuid", "round_id", "outcome", "is_open", "path", "person", home_kind]
        rows = stops.order_by("pk").values_list(*columns)

        doors: dict[tuple[str, int | None], Door] = {}
        for pk, uuid, round_id, outcome, is_open, path, person_id, place_kind in rows:
            doorless_person_id = None if place_kind == Kind.DOOR else person_id
            door = doors.setdefault((path, doorless_person_id), Door(path, doorless_person_id))
            door.stops.append(DoorStop(pk, uuid, round_id, outcome, is_open))
        return sorted(doors.values(), key=lambda door: door.walking_key)

    def count_waiting_doors(self) -> int:
        """Count the places that nobody has knocked on yet."""
        waiting_stops = self.filter_stops(self._open_stops).exclude(outcome=Stop.Outcome.MISSED)
        return waiting_stops.values("path").distinct().count()  # type: ignore[misc]

    def find_next_door(self, after: Stop) -> Door | None:
        """Return the next door on the way that is in the state being worked through."""
        position = _get_walking_key(after)
        state = MISSED if self.state == MISSED else WAITING  # a finished door leads on to a waiting one
        doors_ahead = (door for door in self.list_doors() if door.state == state and door.walking_key > position)
        return next(doors_ahead, None)

    def build_query(self, **changes: object) -> dict[str, str]:
        """Return the parameters that continue this walk; an empty change drops one."""
        parameters = {name: self.query.get(name, "") for name in _PARAMETERS} | {"grid": self.scope} | changes
        return {name: str(value) for name, value in parameters.items() if value}

    def build_list_url(self, **changes: object) -> str:
        """Return the address of this walk's list of doors."""
        return reverse("rounds:doors", query=self.build_query(**changes))

    def build_door_url(self, stop_uuid: UUID, **changes: object) -> str:
        """Return the address of a door on this walk."""
        return reverse("rounds:door", args=[stop_uuid], query=self.build_query(**changes))


def list_stops_at_door(stop: Stop, viewer: Viewer) -> list[Stop]:
    """Return the stops at the same door as this one, of all rounds that were not closed, and this one in any case."""
    place_id, doorless_person_id = stop.door_key
    if doorless_person_id:
        at_door = Q(person=doorless_person_id)
    elif stop.home.kind == Kind.DOOR:
        at_door = Q(place=place_id) | Q(person__in=stop.home.people.values("pk"))
    else:  # a building
        at_door = Q(place=place_id)

    stops = select_stops(viewer).filter((at_door & Q(round__closed_at=None)) | Q(pk=stop.pk))
    return sort_stops_at_door(stops.exclude(round__kind=Round.Kind.PAIRING).select_related(*RELATED))


def sort_stops_at_door(stops: Iterable[Stop]) -> list[Stop]:
    """Sort one door's stops: the eldest person first, then the door itself, each by the round's deadline."""

    def get_position(stop: Stop) -> tuple[object, ...]:
        is_of_place = stop.person is None
        age_order: tuple[int, ...] = ()
        if stop.person:
            age_order = (stop.person.birth_year or date.max.year, stop.person.pk)  # an unknown year last
        return is_of_place, age_order, stop.round.due_on, stop.pk

    return sorted(stops, key=get_position)


def group_stops_by_door(stops: Iterable[Stop]) -> list[list[Stop]]:
    """Group stops by their door, in walking order."""
    stops_by_door = defaultdict[tuple[int, int | None], list[Stop]](list)
    for stop in sorted(stops, key=_get_walking_key):
        stops_by_door[stop.door_key].append(stop)
    return [sort_stops_at_door(door_stops) for door_stops in stops_by_door.values()]
