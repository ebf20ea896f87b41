"""How a way of the walking network is drawn, on the web's maps and on printed signs."""

from __future__ import annotations

from mulin.engines import reach
from mulin.engines.identity.maps import Course


def classify_map_line(flags: int) -> Course:
    """Return the kind of line that stands for a way with these `reach.Way` flags."""
    if flags & reach.Way.WATER:
        return "water"
    if flags & reach.Way.WALL:
        return "wall"
    if flags & reach.Way.STEPS:
        return "steps"
    return "path" if flags & reach.Way.FOOTPATH else "way"
