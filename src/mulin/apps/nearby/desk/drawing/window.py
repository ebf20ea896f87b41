"""标注地图 without scripts: a square of the ground is the form's image button, and takes one point at a time."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.nearby.desk.drawing.ground import Ground
from mulin.apps.nearby.desk.drawing.scene import Query, Scene, Spot, format_spots, parse_spots
from mulin.apps.nearby.desk.drawing.step import Step
from mulin.apps.nearby.desk.map_picker import IMAGE_WIDTHS, MAX_HALF_WIDTH
from mulin.apps.nearby.rules.map_layout import SIZE
from mulin.core.workbench import Link

MIN_HALF_WIDTH = 20


@dataclass(frozen=True)
class Window:
    """The square of the ground that is in sight."""

    centre: Spot
    half_width: int

    @property
    def query(self) -> Query:
        """The window as part of an address."""
        return {"at": format_spots([self.centre]), "half": str(self.half_width)}

    def to_drawing_units(self, spot: Spot) -> tuple[int, int]:
        """Convert a spot of the ground to a position in the window."""
        scale = SIZE / (2 * self.half_width)
        x, y = (round(SIZE / 2 + (value - middle) * scale) for value, middle in zip(spot, self.centre, strict=True))
        return x, y

    def to_spot(self, position: tuple[int, int]) -> Spot:
        """Convert a position in the window to a spot of the ground."""
        scale = 2 * self.half_width / SIZE
        x, y = (middle + (value - SIZE / 2) * scale for value, middle in zip(position, self.centre, strict=True))
        return x, y

    def shift(self, right: int, down: int) -> Window:
        """Return the window a step further in one direction."""
        x, y = self.centre
        step = self.half_width / 2
        return Window((x + right * step, y + down * step), self.half_width)

    def zoom(self, factor: float) -> Window:
        """Return the window with its width multiplied."""
        return Window(self.centre, max(MIN_HALF_WIDTH, min(MAX_HALF_WIDTH, round(self.half_width * factor))))


def parse_window(query: Mapping[str, str]) -> Window | None:
    """Return the window that an address names, if it names one."""
    centres = parse_spots(query.get("at", ""))
    half_width = query.get("half", "")
    if not centres or not half_width.isdecimal() or len(half_width) > len(str(MAX_HALF_WIDTH)):
        return None
    return Window(centres[0], int(half_width)) if 0 < int(half_width) <= MAX_HALF_WIDTH else None


def choose_window(query: Mapping[str, str], ground: Ground) -> Window:
    """Return the window of an address, or else one round the whole community."""
    (left, top), (right, bottom) = ground.corners
    whole = Window(((left + right) / 2, (top + bottom) / 2), round(max(right - left, bottom - top) / 2))
    return parse_window(query) or whole.zoom(1)


def describe_window(window: Window, step: Step, scene: Scene) -> dict[str, Any]:
    """Return what `drawing_window.html` shows."""
    other_windows = {
        _("放大"): window.zoom(0.5),
        _("缩小"): window.zoom(2),
        _("向北移"): window.shift(0, -1),
        _("向南移"): window.shift(0, 1),
        _("向西移"): window.shift(-1, 0),
        _("向东移"): window.shift(1, 0),
    }
    strokes = []
    for stroke in scene.strokes:
        positions = map(window.to_drawing_units, stroke.spots)
        strokes.append((stroke.style, " ".join(f"{x},{y}" for x, y in positions)))

    centre_text = format_spots([window.centre])
    return {
        "images": zip(IMAGE_WIDTHS, ("phone", "desk"), strict=True),
        "image_url": f"{step.ground.url}&at={centre_text}&half={window.half_width}",
        "centre_text": centre_text,
        "strokes": strokes,
        "pins": [(*map(str, window.to_drawing_units(pin.spot)), pin.text) for pin in scene.pins],
        "links": [Link(label, step.build_url(step.query | other.query)) for label, other in other_windows.items()],
    }
