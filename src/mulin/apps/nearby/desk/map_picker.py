"""Choosing a point on a map without JavaScript: the map is an image button of the form.

The points are also held in a form field, so that they can be typed, as degrees or as a door number,
and survive an error in another field.
"""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from dataclasses import dataclass
from urllib.parse import urlencode

import numpy as np
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.rules.map_layout import SIZE, Frame
from mulin.apps.nearby.rules.points import Point, format_map_points, parse_map_points
from mulin.core.places.models import Place
from mulin.core.places.picture_frames import has_invented_position, measure_offset
from mulin.core.places.queries import geocode_address
from mulin.core.places.walking_network import WalkingMap
from mulin.core.refusals import require

IMAGE_WIDTHS = (280, 560)  # pixels of the picture on a phone and on a desk: the browser sends pixels
# Metres from the centre of the map to its edge.
MIN_HALF_WIDTH = 60
MAX_HALF_WIDTH = 3000
DEFAULT_HALF_WIDTH = 250
_SAME_PICTURES_METRES = 10_000  # pictures that are not aligned lie much farther apart
# Finds degrees, as in "120.15" or "120,"; "3 12" is a door, though it could be read as degrees.
DEGREES = re.compile(r"\d\.\d|\d{3}\s*[,，]")


@dataclass
class MapPicker:
    """The state of a form's clickable map: visible area and clicked points; `many` allows a whole path."""

    walking_map: WalkingMap
    centre: Point
    half_width: int
    points: list[Point]
    many: bool = False

    @property
    def picture(self) -> str:
        """Return the URL of the map image."""
        view = {"at": self.centre_text, "half": self.half_width, "points": self.points_text}
        return f"{reverse('nearby:map')}?{urlencode(view)}"

    @property
    def points_text(self) -> str:
        """Return the clicked points as the text of the form field."""
        return format_map_points(self.points)

    @property
    def has_invented_points(self) -> bool:
        """Return whether a point lies on a picture whose coordinates are invented, and so must not be shown."""
        return any(has_invented_position(*point) for point in self.points)

    @property
    def centre_text(self) -> str:
        """Return the map's centre as the text of the form field."""
        return format_map_points([self.centre])

    @property
    def frame(self) -> Frame:
        """Return the visible area of the map."""
        return Frame(*map_svg.project_to_metres(self.walking_map, *self.centre), self.half_width)

    def resolve_typed_addresses(self, text: str, within: str) -> bool:
        """Set the points from text that includes door numbers, centring on the last; return whether it did."""
        parts = [part for part in re.split(r"[;；\n]", text) if part.strip()]
        if all(map(DEGREES.search, parts)):
            return False

        points = []
        for part in parts:
            degrees = parse_map_points(part) if DEGREES.search(part) else None
            points += degrees or [geocode_address(within, part)]

        require(self.many or len(points) == 1, _("只能填写一个位置。"))
        self.points = points
        self.centre = points[-1]
        return True

    def apply_map_input(self, data: Mapping[str, str]) -> bool:
        """Apply a click, zoom or undo on the map; return whether the form was sent by one of these."""
        if data.get("zoom") in {"in", "out"}:
            half_width = self.half_width // 2 if data["zoom"] == "in" else self.half_width * 2
            self.half_width = max(MIN_HALF_WIDTH, min(MAX_HALF_WIDTH, half_width))
            return True

        if data.get("zoom") == "same":  # the button that only shows the typed position
            return True
        if data.get("undo"):
            self.points = self.points[:-1]
            return True

        return self._apply_click(data)

    def _apply_click(self, data: Mapping[str, str]) -> bool:
        """Take the point clicked on the map image of either width; return whether that image sent the form."""
        if position := read_map_click(data):
            clicked_point = map_svg.unproject_from_metres(self.walking_map, self.frame.to_local_metres(position))
            self.points = [*self.points, clicked_point] if self.many else [clicked_point]
        return any(f"spot{image_width}.x" in data for image_width in IMAGE_WIDTHS)


def read_map_click(data: Mapping[str, str]) -> tuple[int, int] | None:
    """Return where the map image of either width was clicked, in the map's units."""
    for image_width in IMAGE_WIDTHS:
        click = [data.get(f"spot{image_width}.{axis}", "") for axis in "xy"]
        # Enter on the map makes the browser send its corner, which is no click.
        if all(map(str.isdecimal, click)) and click != ["0", "0"]:
            x, y = (min(int(pixels), image_width) * SIZE // image_width for pixels in click)
            return x, y

    return None


def _find_nearest_door(walking_map: WalkingMap, point: Point) -> Point:
    """Return the building nearest to a point, which on a drawing may lie in the void between two pictures."""
    doors = walking_map.doors
    lon, lat = point
    index = np.hypot(doors.lon7 - lon, doors.lat7 - lat).argmin()
    return int(doors.lon7[index]), int(doors.lat7[index])


def compute_map_centre(walking_map: WalkingMap, place: Place | None) -> Point:
    """Return a place's own point, else the median of its placed buildings, else the network's origin."""
    if place and not walking_map.is_drawn and place.lon_e7 is not None and place.lat_e7 is not None:
        return place.lon_e7, place.lat_e7

    if place:
        building_indexes = [index for path, index in walking_map.number.items() if path.startswith(place.path)]
        if building_indexes:
            longitudes = walking_map.doors.lon7[building_indexes]
            latitudes = walking_map.doors.lat7[building_indexes]
            middle = int(np.median(longitudes)), int(np.median(latitudes))
            return _find_nearest_door(walking_map, middle) if walking_map.is_drawn else middle

    if walking_map.is_drawn and walking_map.buildings:
        return int(walking_map.doors.lon7[0]), int(walking_map.doors.lat7[0])
    return int(walking_map.net.origin[0]), int(walking_map.net.origin[1])


def build_map_picker(
    walking_map: WalkingMap, data: Mapping[str, str], *, start: Point, points: list[Point], many: bool = False
) -> MapPicker:
    """Build the map picker from submitted form data, or in its initial state."""
    centres = parse_map_points(data.get("at", "")) or [start]
    typed_half_width = data.get("half", "")
    is_valid_width = typed_half_width.isdecimal() and MIN_HALF_WIDTH <= int(typed_half_width) <= MAX_HALF_WIDTH
    half_width = int(typed_half_width) if is_valid_width else DEFAULT_HALF_WIDTH
    chosen_points = parse_map_points(data["points"]) if "points" in data else points
    return MapPicker(walking_map, centre=centres[0], half_width=half_width, points=chosen_points or [], many=many)


def build_drawn_map_picker(
    walking_map: WalkingMap, data: Mapping[str, str], place: Place | None, *, many: bool
) -> MapPicker:
    """Build a picker that shows all of a place's buildings on a drawing, so that one click chooses a site."""
    middle = compute_map_centre(walking_map, place)
    middle_x, middle_y = map_svg.project_to_metres(walking_map, *middle)
    in_place = [index for path, index in walking_map.number.items() if place and path.startswith(place.path)]
    doors = walking_map.net.project(walking_map.doors.lon7[in_place], walking_map.doors.lat7[in_place]).tolist()
    on_same_pictures = [(x, y) for x, y in doors if math.hypot(x - middle_x, y - middle_y) < _SAME_PICTURES_METRES]

    frame = Frame.around_points([(middle_x, middle_y), *on_same_pictures])
    start = map_svg.unproject_from_metres(walking_map, (frame.x, frame.y))
    half_width = min(round(frame.half_width) + DEFAULT_HALF_WIDTH // 2, MAX_HALF_WIDTH)  # with the ground next door
    picker = build_map_picker(walking_map, {"half": str(half_width), **data}, start=start, points=[], many=many)

    # She has chosen a place on another picture. A click on the picture shown before stays a click there.
    was_clicked = any(name.startswith("spot") for name in data)
    if not was_clicked and abs(measure_offset(start, picker.centre)) > _SAME_PICTURES_METRES:
        picker.centre = start
        picker.half_width = half_width
    return picker
