"""Vector outlines: lines and curves that can be rotated, moved, scaled and written as SVG path data."""

from __future__ import annotations

import math
import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Final

Point = tuple[float, float]
PATH_COMMAND: Final = re.compile(r"([MLQCZ])([^MLQCZ]*)")
NUMBER: Final = re.compile(r"-?\d*\.?\d+")
BEZIER_CIRCLE_RATIO: Final = 0.5523  # handles of a quarter circle, by its radius


def format_coordinate(value: float) -> str:
    """Format a coordinate with at most two decimals and never as negative zero.

    >>> format_coordinate(2.0), format_coordinate(-0.001), format_coordinate(1.256)
    ('2', '0', '1.26')
    """
    text = f"{value:.2f}".rstrip("0").rstrip(".")
    return "0" if text == "-0" else text


@dataclass(frozen=True)
class Outline:
    """A vector path of the commands M, L, Q, C and Z with their points; y grows downwards.

    Examples
    --------
    >>> parse_svg_path("M0 0L10 0").turned(90).moved(1, 1).data
    'M1 1L1 11'

    """

    pieces: tuple[tuple[str, tuple[Point, ...]], ...]

    def __add__(self, other: Outline) -> Outline:
        return Outline(self.pieces + other.pieces)

    def _transform_points(self, transform: Callable[[float, float], Point]) -> Outline:
        return Outline(tuple((kind, tuple(transform(x, y) for x, y in points)) for kind, points in self.pieces))

    def turned(self, degrees: float) -> Outline:
        """Return the outline rotated clockwise round the origin."""
        cos = math.cos(math.radians(degrees))
        sin = math.sin(math.radians(degrees))
        return self._transform_points(lambda x, y: (x * cos - y * sin, x * sin + y * cos))

    def moved(self, right: float, down: float) -> Outline:
        """Return the outline shifted right and down."""
        return self._transform_points(lambda x, y: (x + right, y + down))

    def scaled(self, wide: float, high: float | None = None) -> Outline:
        """Return the outline scaled from the origin; a factor of -1 mirrors it."""
        y_factor = wide if high is None else high
        return self._transform_points(lambda x, y: (x * wide, y * y_factor))

    @property
    def data(self) -> str:
        """Return the outline as the `d` attribute of an SVG path."""
        return "".join(
            kind + " ".join(f"{format_coordinate(x)} {format_coordinate(y)}" for x, y in points)
            for kind, points in self.pieces
        )


def parse_svg_path(data: str) -> Outline:
    """Parse SVG path data with absolute coordinates into an outline.

    >>> parse_svg_path("M0 0C1 2 3 4 5 6Z").pieces[1]
    ('C', ((1.0, 2.0), (3.0, 4.0), (5.0, 6.0)))
    """
    pieces = []
    for kind, arguments in PATH_COMMAND.findall(data):
        numbers = [float(number) for number in NUMBER.findall(arguments)]
        points = tuple(zip(numbers[::2], numbers[1::2], strict=True))  # the numbers are x, y, x, y, ...
        pieces.append((kind, points))
    return Outline(tuple(pieces))


def join_outlines(parts: Iterable[Outline]) -> Outline:
    """Combine several outlines into one."""
    return Outline(tuple(piece for part in parts for piece in part.pieces))


def build_circle(radius: float, x: float = 0, y: float = 0) -> Outline:
    """Build the outline of a circle."""
    k = BEZIER_CIRCLE_RATIO
    unit = parse_svg_path(f"M0 -1C{k} -1 1 -{k} 1 0C1 {k} {k} 1 0 1C-{k} 1 -1 {k} -1 0C-1 -{k} -{k} -1 0 -1Z")
    return unit.scaled(radius).moved(x, y)


def build_petal(long: float, wide: float, belly: float = 0.5) -> Outline:
    """Build a petal or leaf pointing up from the origin; `belly` (0 to 1) is how far up it is widest."""
    lower_handle = max(0.0, belly - 0.25) * long
    upper_handle = min(1.0, belly + 0.25) * long
    handle_offset = wide / 1.5  # each side's curve reaches three quarters of the way to its handles
    return parse_svg_path(
        f"M0 0C{handle_offset} {-lower_handle} {handle_offset} {-upper_handle} 0 {-long}"
        f"C{-handle_offset} {-upper_handle} {-handle_offset} {-lower_handle} 0 0Z"
    )


def build_rectangle(x: float, y: float, wide: float, high: float, corner: float = 0) -> Outline:
    """Build the outline of a rectangle whose corners are rounded by the radius `corner`."""
    right = x + wide
    bottom = y + high
    if not corner:
        return parse_svg_path(f"M{x} {y}L{right} {y}L{right} {bottom}L{x} {bottom}Z")

    r = corner
    k = corner * (1 - BEZIER_CIRCLE_RATIO)  # the distance from a corner to the Bézier handles beside it
    # Clockwise from the top: each line is one side and the corner after it.
    return parse_svg_path(
        f"M{x + r} {y}L{right - r} {y}C{right - k} {y} {right} {y + k} {right} {y + r}"
        f"L{right} {bottom - r}C{right} {bottom - k} {right - k} {bottom} {right - r} {bottom}"
        f"L{x + r} {bottom}C{x + k} {bottom} {x} {bottom - k} {x} {bottom - r}"
        f"L{x} {y + r}C{x} {y + k} {x + k} {y} {x + r} {y}Z"
    )


def repeat_around_origin(shape: Outline, count: int, first: float = 0) -> Outline:
    """Repeat a shape `count` times at equal angles round the origin."""
    return join_outlines(shape.turned(first + 360 * step / count) for step in range(count))
