"""The walls, rivers and gates of a drawn map in its local metres, which sketches show in place of the lattice."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from mulin.core.places.drawn_map import read_mark_points
from mulin.core.places.models import Place
from mulin.core.places.walking_network import WalkingMap


class SketchMark(NamedTuple):
    """A wall, river or gate; a wall round an estate that it is named after has that `estate`."""

    kind: str  # an `EditKind`
    name: str
    estate: Place | None
    points: list[tuple[float, float]]

    @property
    def title(self) -> str:
        """Return the mark's name, in the visitor's language if it is an estate's."""
        return self.estate.title if self.estate else self.name


def list_sketch_marks(walking_map: WalkingMap) -> list[SketchMark]:
    """Return the marks that are in force on a drawn map's day; they are loaded once for each map."""

    def load_marks() -> list[SketchMark]:
        marks = walking_map.marks
        places = {place.path: place for place in Place.objects.filter(path__in={mark.place_path for mark in marks})}

        sketch_marks = []
        for mark in marks:
            place = places.get(mark.place_path)
            estate = place if place and place.name == mark.name else None
            longitudes, latitudes = np.array(read_mark_points(mark), np.int64).T
            points = [(x, y) for x, y in walking_map.net.project(longitudes, latitudes).tolist()]
            sketch_marks.append(SketchMark(mark.kind, mark.name, estate, points))
        return sketch_marks

    return walking_map.memoize("sketch", load_marks)
