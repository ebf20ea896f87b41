"""The walking network, buildings and facilities as the engine's arrays, built once per version of the map.

Code that changes ways, edits, needs, facilities or a building's location calls `invalidate_walking_map()` in the same
transaction. The ways are those of a street map, or else a lattice over the communities' pictures.
A page queries only the version, and finds everything else in its process's memory.
"""

from __future__ import annotations

import io
import json
import uuid
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, fields
from datetime import date, datetime
from functools import cached_property
from threading import RLock
from typing import Any

import numpy as np
from django.db.models import Q

from mulin.core.dates import to_local_date
from mulin.core.places import drawn_map
from mulin.core.places.geometry import Point
from mulin.core.places.models import EditKind, Facility, Kind, MapPicture, MapVersion, Need, Place, Survey, WayEdit
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.picture_frames import PictureFrame, has_invented_position
from mulin.core.places.queries import get_community_path
from mulin.engines import reach
from mulin.engines.reach._lattice import build_lattice

NAMES = "names"
HOURS = "hours"
MAX_CACHED_RESULTS = 24  # per version of the map, such as results for different paces and hours of the day
MAX_CACHED_DAYS = 6  # days in memory: today, and those it is compared with
MAX_CACHED_LATTICES = 3  # each takes some megabytes for a square kilometre
WALL_FLAGS = {EditKind.WALL.value: reach.Way.WALL, EditKind.RIVER.value: reach.Way.WATER}


def serialize_walking_network(raw: reach.RawWays) -> bytes:
    """Serialise a walking network's arrays for storing in a `Survey`."""
    hours = {str(point): slots for point, slots in (raw.hours or {}).items()}
    texts = {NAMES: list(raw.names), HOURS: hours}
    arrays = {
        array_field.name: getattr(raw, array_field.name)
        for array_field in fields(reach.RawWays)
        if array_field.name not in {NAMES, HOURS}
    }
    # Names and hours are no arrays, so they are stored as the bytes of a JSON text.
    arrays["texts"] = np.frombuffer(json.dumps(texts, ensure_ascii=False).encode(), np.uint8)
    buffer = io.BytesIO()
    np.savez_compressed(buffer, **arrays)
    return buffer.getvalue()


def deserialize_walking_network(content: bytes) -> reach.RawWays:
    """Load a walking network's arrays from the bytes of a `Survey`."""
    with np.load(io.BytesIO(content), allow_pickle=False) as arrays:
        arrays_by_name: dict[str, Any] = {name: arrays[name] for name in arrays.files}
    texts = json.loads(arrays_by_name.pop("texts").tobytes())
    hours = {int(point): tuple(map(tuple, slots)) for point, slots in texts[HOURS].items()}
    return reach.RawWays(**arrays_by_name, names=tuple(texts[NAMES]), hours=hours or None)


def build_in_force_filter(day: date) -> Q:
    """Return a Q for rows that are in force on a day, by `starts_on` and `ends_on`."""
    return Q(starts_on__lte=day) & (Q(ends_on=None) | Q(ends_on__gte=day))


def convert_map_edit_for_engine(edit: WayEdit) -> reach.Edit:
    """Convert a stored correction of the walking network to the engine's type."""
    points = tuple((lon, lat) for lon, lat in json.loads(edit.points))
    if edit.kind == EditKind.PATH:
        flags = reach.Way.FOOTPATH
        if edit.steps:
            flags |= reach.Way.STEPS
        return reach.Path(points, int(flags), edit.name)

    if edit.kind in WALL_FLAGS:
        return reach.Path(points, int(WALL_FLAGS[edit.kind]), edit.name)

    if edit.kind == EditKind.GATE:
        hours = parse_opening_hours(edit.hours)
        open_intervals = hours.week if hours else ()
        return reach.Gate(points[0], open_intervals)

    if edit.kind == EditKind.RAMP:
        return reach.Ramp(points[0])
    return reach.Closed(points[0])


@dataclass(frozen=True)
class WalkingNetwork:
    """The walking network, the paths of the mapped buildings, and where each joins the network."""

    net: reach.Network
    buildings: tuple[str, ...]
    doors: reach.Snap

    @cached_property
    def number(self) -> Mapping[str, int]:
        """Return each building's index in the `doors` arrays, by place path."""
        return {path: number for number, path in enumerate(self.buildings)}


@dataclass(frozen=True)
class WalkingMap:
    """The walking network with its buildings and facilities, as of one day.

    `facilities` and `places` are parallel; `edits` are those whose outcomes are in `net.outcomes`.
    `unplaced` facilities have no coordinates on this map, so no walking time counts them.
    A drawn map has the `frames` of its pictures, and its walls, rivers and gates as `marks`.
    """

    version: str
    day: date
    credit: str
    source: str
    edits: tuple[WayEdit, ...]
    needs: tuple[Need, ...]
    ways: WalkingNetwork
    facilities: tuple[Facility, ...]
    places: reach.Snap
    unplaced: tuple[Facility, ...] = ()
    frames: tuple[PictureFrame, ...] = ()
    marks: tuple[WayEdit, ...] = ()
    _made: dict[Any, Any] = field(default_factory=dict, repr=False, compare=False)

    def memoize[T](self, key: Any, make: Callable[[], T]) -> T:
        """Compute a result for this map once per key, evicting the oldest when there are many."""
        with _lock:
            if key not in self._made:
                store_in_bounded_cache(self._made, key, make(), MAX_CACHED_RESULTS)
            value: T = self._made[key]
            return value

    @property
    def is_drawn(self) -> bool:
        """Return whether the ways are a lattice over pictures, so that walking times are estimates."""
        return bool(self.frames)

    @property
    def net(self) -> reach.Network:
        """Return the engine's walking network."""
        return self.ways.net

    @property
    def buildings(self) -> tuple[str, ...]:
        """Return the place paths of the mapped buildings."""
        return self.ways.buildings

    @property
    def doors(self) -> reach.Snap:
        """Return the points at which the buildings join the network."""
        return self.ways.doors

    @property
    def number(self) -> Mapping[str, int]:
        """Return each building's index in the `doors` arrays, by place path."""
        return self.ways.number

    def list_unmapped_facilities(self, path: str) -> list[Facility]:
        """Return the facilities of a place's community that lack coordinates; any of them may be the nearest."""
        community_path = get_community_path(path)
        return [facility for facility in self.unplaced if facility.place_path.startswith(community_path)]

    def is_connected(self, path: str) -> bool:
        """Return whether walks from a building can be measured: it is on the map, and a way passes near it."""
        if path not in self.number:
            return False
        nearest_edge = self.doors.edge[self.number[path]]  # negative if there is none
        return bool(nearest_edge >= 0)


_cached_maps: dict[tuple[str, date], WalkingMap | None] = {}
_cached_networks: dict[tuple[str, tuple[int, ...]], WalkingNetwork] = {}
_cached_lattices: dict[tuple[Any, ...], reach.Network] = {}
_lock = RLock()


def invalidate_walking_map() -> None:
    """Change the map's version, so that every process rebuilds its arrays."""
    token = str(uuid.uuid4())
    if not MapVersion.objects.update(token=token):
        MapVersion.objects.create(token=token)


def has_walking_network() -> bool:
    """Return whether a walking network has been imported or drawn; without one no walking time is known."""
    return Survey.objects.exists() or MapPicture.objects.exclude(metres_per_pixel=None).exists()


def load_walking_map(now: datetime, *, day: date | None = None) -> WalkingMap | None:
    """Return the walking map of today or `day`, or None without a network; one query if it is cached."""
    version = MapVersion.objects.values_list("token", flat=True).first() or ""
    key = (version, day or to_local_date(now))
    with _lock:  # concurrent requests build it only once
        if key not in _cached_maps:
            store_in_bounded_cache(_cached_maps, key, _build_walking_map(*key), MAX_CACHED_DAYS)
        return _cached_maps[key]


def store_in_bounded_cache[K, T](entries: dict[K, T], key: K, value: T, max_size: int) -> T:
    """Store a value in a dict cache of at most `max_size` items, evicting the oldest, and return the value."""
    while len(entries) >= max_size:
        entries.pop(next(iter(entries)))
    entries[key] = value
    return value


def _snap_rows_to_walking_network(net: reach.Network, rows: Sequence[Any]) -> reach.Snap:
    """Return where each of these buildings or facilities joins the network."""
    lon7 = np.array([row.lon_e7 for row in rows], np.int64)
    lat7 = np.array([row.lat_e7 for row in rows], np.int64)
    return reach.snap(net, lon7, lat7)


def _is_on_map(point: Point | None, frames: Sequence[PictureFrame]) -> bool:
    """Return whether a point lies on one of the pictures, or for a street map (no `frames`) on the real earth."""
    if point is None:
        return False
    return any(frame.contains(point) for frame in frames) if frames else not has_invented_position(*point)


def _attach_buildings(net: reach.Network, frames: Sequence[PictureFrame] = ()) -> WalkingNetwork:
    placed = Place.objects.standing().filter(kind=Kind.BUILDING, lat_e7__isnull=False).order_by("path")
    buildings = [
        building
        for building in placed.only("path", "lon_e7", "lat_e7")
        if _is_on_map((building.lon_e7 or 0, building.lat_e7 or 0), frames)
    ]
    doors = _snap_rows_to_walking_network(net, buildings)
    return WalkingNetwork(net, tuple(building.path for building in buildings), doors)


def _get_or_build_walking_network(version: str, survey_id: int, edits: tuple[WayEdit, ...]) -> WalkingNetwork:
    """Return the walking network with its buildings, cached apart from facilities for days with equal edits."""
    key = (version, tuple(edit.pk for edit in edits))
    if key in _cached_networks:
        return _cached_networks[key]

    survey_data = Survey.objects.values_list("data", flat=True).get(pk=survey_id)
    raw = deserialize_walking_network(bytes(survey_data))
    net = reach.build(raw, [convert_map_edit_for_engine(edit) for edit in edits])
    return store_in_bounded_cache(_cached_networks, key, _attach_buildings(net), MAX_CACHED_DAYS)


def _get_or_build_lattice(frames: tuple[PictureFrame, ...], marks: tuple[WayEdit, ...]) -> reach.Network:
    """Return the lattice, cached by all that it is made from, so that placing a building does not build it again."""
    edits = tuple(convert_map_edit_for_engine(mark) for mark in marks)
    key = (frames, edits)
    if key in _cached_lattices:
        return _cached_lattices[key]

    walls = [edit for edit in edits if isinstance(edit, reach.Path)]
    gates = [edit for edit in edits if isinstance(edit, reach.Gate)]
    net = build_lattice([frame.corners for frame in frames], walls, gates)
    return store_in_bounded_cache(_cached_lattices, key, net, MAX_CACHED_LATTICES)


def _build_walking_map(version: str, day: date) -> WalkingMap | None:
    edits: tuple[WayEdit, ...] = ()
    marks: tuple[WayEdit, ...] = ()
    frames: tuple[PictureFrame, ...] = ()
    if survey := Survey.objects.defer("data").order_by("-pk").first():
        edits = tuple(WayEdit.objects.filter(build_in_force_filter(day), picture=None).order_by("pk"))
        ways = _get_or_build_walking_network(version, survey.pk, edits)
    elif pictures := list(drawn_map.select_pictures_in_use()):
        marks = tuple(drawn_map.select_marks_in_force(pictures, day))
        frames = tuple(picture.frame for picture in pictures)
        ways = _attach_buildings(_get_or_build_lattice(frames, marks), frames)
    else:
        return None

    all_facilities = list(Facility.objects.filter(build_in_force_filter(day)).order_by("pk"))
    placed = tuple(facility for facility in all_facilities if _is_on_map(facility.point, frames))
    unplaced = tuple(facility for facility in all_facilities if not _is_on_map(facility.point, frames))
    places = _snap_rows_to_walking_network(ways.net, placed)

    needs = tuple(Need.objects.filter(build_in_force_filter(day)).order_by("order", "pk"))
    return WalkingMap(
        version=version,
        day=day,
        credit=survey.credit if survey else "",
        source=survey.source if survey else drawn_map.SOURCE,
        edits=edits,
        needs=needs,
        ways=ways,
        facilities=placed,
        places=places,
        unplaced=unplaced,
        frames=frames,
        marks=marks,
    )
