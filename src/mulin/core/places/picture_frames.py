"""Where a picture of a neighbourhood lies on the ground, and the invented positions of one that has no known point.

A pixel is (x, y) from the picture's top left corner, with y downwards. Metres on the ground are complex numbers,
east + north * 1j, so that one multiplication both scales and turns them.
"""

from __future__ import annotations

import cmath
import math
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np
from django.db.models import Q

from mulin.core.events import MapPictureMoved
from mulin.core.places.geometry import E7, Point
from mulin.engines.reach.ways import metres_per_degree

Pixel = tuple[float, float]

# Invented positions lie in the open North Pacific, at about the latitude of China, where no real place can be.
INVENTED_LONGITUDES = (-176 * E7, -126 * E7)
INVENTED_LATITUDES = (30 * E7, 36 * E7)
_ORIGINS_IN_A_ROW = 96
_ROWS = 9
_ORIGIN_SPACING = E7 // 2  # about 50 km


def has_invented_position(lon_e7: int | None, lat_e7: int | None) -> bool:
    """Return whether a point was clicked on a picture whose place on earth is unknown; it must not leave Mulin.

    >>> has_invented_position(*invent_origin(1)), has_invented_position(1200000000, 310000000)
    (True, False)
    """
    if lon_e7 is None or lat_e7 is None:
        return False
    west, east = INVENTED_LONGITUDES
    south, north = INVENTED_LATITUDES
    return west <= lon_e7 <= east and south <= lat_e7 <= north


def match_invented_position(prefix: str = "") -> Q:
    """Return the filter for rows with an invented position; `prefix` is a lookup such as "place__"."""
    return Q((f"{prefix}lon_e7__range", INVENTED_LONGITUDES), (f"{prefix}lat_e7__range", INVENTED_LATITUDES))


def invent_origin(number: int) -> Point:
    """Return an origin for the picture of this number, far from those of the others."""
    row, column = divmod(number % (_ORIGINS_IN_A_ROW * _ROWS), _ORIGINS_IN_A_ROW)
    return INVENTED_LONGITUDES[0] + E7 + column * _ORIGIN_SPACING, INVENTED_LATITUDES[0] + E7 + row * _ORIGIN_SPACING


def _measure_unit(lat_e7: int) -> tuple[float, float]:
    """Return the metres in 1e-7 degree of longitude and of latitude."""
    east, north = metres_per_degree(np.array(lat_e7 / E7))
    return float(east) / E7, float(north) / E7


def measure_offset(start: Point, end: Point) -> complex:
    """Return the metres from one point to another nearby, as east + north * 1j."""
    east, north = _measure_unit(start[1])
    return complex((end[0] - start[0]) * east, (end[1] - start[1]) * north)


@dataclass(frozen=True)
class PictureFrame:
    """A picture's size in pixels, the point at its top left corner, its scale, and its anticlockwise turn in radians.

    >>> frame = PictureFrame(1000, 800, (1200000000, 300000000), metres_per_pixel=2)
    >>> frame.convert_to_point((500, 0)), frame.convert_to_pixel((1200103642, 300000000))
    ((1200103642, 300000000), (500.0, 0.0))
    """

    width: int
    height: int
    origin: Point
    metres_per_pixel: float
    rotation: float = 0.0

    @cached_property
    def _unit(self) -> tuple[float, float]:
        return _measure_unit(self.origin[1])

    @property
    def _step(self) -> complex:
        """The metres from a pixel to the one on its right."""
        return cmath.rect(self.metres_per_pixel, self.rotation)

    @property
    def corners(self) -> tuple[Point, ...]:
        """The points at the picture's four corners."""
        pixels = ((0, 0), (self.width, 0), (self.width, self.height), (0, self.height))
        return tuple(self.convert_to_point(pixel) for pixel in pixels)

    def convert_to_point(self, pixel: Pixel) -> Point:
        """Return the longitude and latitude of a pixel."""
        metres = complex(pixel[0], -pixel[1]) * self._step
        east, north = self._unit
        return self.origin[0] + round(metres.real / east), self.origin[1] + round(metres.imag / north)

    def convert_to_pixel(self, point: Point) -> Pixel:
        """Return the pixel of a point, to a hundredth; it may lie outside the picture."""
        east, north = self._unit
        metres = complex((point[0] - self.origin[0]) * east, (point[1] - self.origin[1]) * north)
        pixels = metres / self._step
        return round(pixels.real, 2) + 0.0, round(-pixels.imag, 2) + 0.0  # adding zero drops the sign of -0.0

    def contains(self, point: Point) -> bool:
        """Return whether a point lies on the picture; half a pixel beyond it is rounding."""
        x, y = self.convert_to_pixel(point)
        return -0.5 <= x <= self.width + 0.5 and -0.5 <= y <= self.height + 0.5

    def fit(self, pixels: tuple[Pixel, Pixel], points: tuple[Point, Point]) -> PictureFrame:
        """Return the frame in which two different pixels lie at two known points."""
        first, second = (complex(x, -y) for x, y in pixels)
        step = measure_offset(*points) / (second - first)
        at_first_point = replace(self, origin=points[0], metres_per_pixel=abs(step), rotation=cmath.phase(step))
        return replace(at_first_point, origin=at_first_point.convert_to_point((-pixels[0][0], -pixels[0][1])))


@dataclass(frozen=True)
class PictureMove:
    """The move of a picture from the first of `old_frames` to `new_frame`; the others are those aligned to it."""

    old_frames: tuple[PictureFrame, ...]
    new_frame: PictureFrame

    @classmethod
    def from_event(cls, event: MapPictureMoved) -> PictureMove:
        """Return the move that an event reports."""
        return cls(tuple(PictureFrame(*fields) for fields in event.old_frames), PictureFrame(*event.new_frame))

    @property
    def clockwise_degrees(self) -> float:
        """How far the move turns the picture."""
        return math.degrees(self.old_frames[0].rotation - self.new_frame.rotation)

    def carries(self, point: Point) -> bool:
        """Return whether a point lies on one of the pictures that move."""
        return any(frame.contains(point) for frame in self.old_frames)

    def move_point(self, point: Point) -> Point:
        """Return the point that has the same pixel after the move."""
        return self.new_frame.convert_to_point(self.old_frames[0].convert_to_pixel(point))

    def carry_point(self, point: Point) -> Point:
        """Move a point if it lies on one of the pictures, and else return it as it is."""
        return self.move_point(point) if self.carries(point) else point
