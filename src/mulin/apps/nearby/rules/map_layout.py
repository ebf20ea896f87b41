"""Map layout in whole drawing units: the positions of lines, street names and numbered markers.

Metres come in and `SIZE` units go out, so one drawing serves the screen, the poster and the newspaper.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import partial
from itertools import pairwise
from math import atan2, degrees, hypot
from typing import NamedTuple

SIZE = 1000  # the drawing's width and height
LABEL_FONT_SIZE = 26  # of street names
RADIUS = 30  # of a marker
# The least and greatest distance from the door to the edge of the drawing.
LEAST_M = 220
MOST_M = 900
_MARKER_OFFSETS = (0, 1, -1, 2, -2, 3, -3)

Metres = tuple[float, float]
Spot = tuple[int, int]


class Frame(NamedTuple):
    """The area a map shows: its centre and the distance from there to each edge."""

    x: float
    y: float
    half_width: float

    def to_drawing_units(self, at: Metres) -> Spot:
        """Convert local metres to a position on the drawing; north is up."""
        x, y = at
        scale = SIZE / (2 * self.half_width)
        return round((x - self.x + self.half_width) * scale), round((self.y + self.half_width - y) * scale)

    def to_local_metres(self, spot: Spot) -> Metres:
        """Convert a position on the drawing to local metres."""
        x, y = spot
        scale = 2 * self.half_width / SIZE
        return x * scale + self.x - self.half_width, self.y + self.half_width - y * scale

    def contains_point(self, point: Metres, beyond: float = 1.0) -> bool:
        """Return whether a point lies inside the frame, scaled by the factor `beyond`."""
        x, y = point
        limit = self.half_width * beyond
        return abs(x - self.x) <= limit and abs(y - self.y) <= limit

    @staticmethod
    def around_door(door: Metres, others: Iterable[Metres]) -> Frame:
        """Return a frame around a door that includes the nearby points, but never a whole town.

        >>> Frame.around_door((0, 0), [(300, 40), (5000, 0)])
        Frame(x=0, y=0, half_width=345.0)
        """
        door_x, door_y = door
        distances = [max(abs(x - door_x), abs(y - door_y)) for x, y in others]
        near_distances = [distance for distance in distances if distance <= MOST_M]
        half_width = max([LEAST_M, *near_distances]) * 1.15  # with a margin
        return Frame(door_x, door_y, half_width)

    @staticmethod
    def around_points(points: Sequence[Metres]) -> Frame:
        """Return a frame wide enough for all the points."""
        xs = [x for x, _y in points]
        ys = [y for _x, y in points]
        extent = max(max(xs) - min(xs), max(ys) - min(ys), LEAST_M)
        half_width = extent * 0.6  # a little over half, for a margin
        return Frame((max(xs) + min(xs)) / 2, (max(ys) + min(ys)) / 2, half_width)


class StreetLabel(NamedTuple):
    """A street name positioned and rotated along its street."""

    text: str
    x: int
    y: int
    angle: int


def place_street_labels(frame: Frame, streets: Iterable[tuple[str, Sequence[Metres]]]) -> list[StreetLabel]:
    """Position each street name once, on the street's longest straight segment that has room for it."""
    longest_segments: dict[str, tuple[float, Spot, Spot]] = {}
    for text, course in streets:
        spots = [frame.to_drawing_units(point) for point in course if frame.contains_point(point)]
        for (x1, y1), (x2, y2) in pairwise(spots):
            length_to_beat: float = LABEL_FONT_SIZE * (len(text) + 1)  # at first, the room that the name needs
            if text in longest_segments:
                length_to_beat, _start, _end = longest_segments[text]

            length = hypot(x2 - x1, y2 - y1)
            if length > length_to_beat:
                longest_segments[text] = (length, (x1, y1), (x2, y2))

    labels = []
    for text, (_length, (x1, y1), (x2, y2)) in longest_segments.items():
        angle = round(degrees(atan2(y2 - y1, x2 - x1)))
        # Turn the label by 180 degrees where it would otherwise be upside down.
        if angle > 90:
            angle -= 180
        elif angle <= -90:
            angle += 180
        labels.append(StreetLabel(text, (x1 + x2) // 2, (y1 + y2) // 2, angle))

    return labels


class MapMarker(NamedTuple):
    """A numbered map marker and the point it refers to; they differ where markers would overlap."""

    number: int
    x: int
    y: int
    target: Spot


def _keep_marker_inside(coordinate: int) -> int:
    """Clamp a coordinate so that a marker there lies wholly within the drawing."""
    margin = RADIUS + 2
    return min(max(coordinate, margin), SIZE - margin)


def _measure_distance(spot: Spot, other: Spot) -> float:
    x, y = spot
    other_x, other_y = other
    return hypot(x - other_x, y - other_y)


def place_map_markers(
    frame: Frame, places: Iterable[tuple[int, Metres]], taken: Sequence[Spot] = ()
) -> list[MapMarker]:
    """Position a marker for each place in the frame, shifted aside until it overlaps no other."""
    markers: list[MapMarker] = []
    occupied_spots = list(taken)
    step = 2 * RADIUS + 4
    min_distance = step - 3

    for number, point in places:
        if not frame.contains_point(point):
            continue

        x, y = frame.to_drawing_units(point)
        spots = [
            (_keep_marker_inside(x + step * across), _keep_marker_inside(y + step * up))
            for up in _MARKER_OFFSETS
            for across in _MARKER_OFFSETS
        ]
        spots.sort(key=partial(_measure_distance, (x, y)))

        free_spots = (
            spot for spot in spots if all(_measure_distance(spot, other) >= min_distance for other in occupied_spots)
        )
        chosen_spot = next(free_spots, spots[0])
        occupied_spots.append(chosen_spot)
        markers.append(MapMarker(number, *chosen_spot, target=(x, y)))

    return markers
