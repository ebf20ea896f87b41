"""Models of places: the tree, the path network and facilities."""

from mulin.core.places.models.facilities import Facility, Need, StepFree
from mulin.core.places.models.tree import LEVEL, Estate, Kind, Place
from mulin.core.places.models.walking import EditKind, MapVersion, Survey, WayEdit

__all__ = [
    "LEVEL",
    "EditKind",
    "Estate",
    "Facility",
    "Kind",
    "MapVersion",
    "Need",
    "Place",
    "StepFree",
    "Survey",
    "WayEdit",
]
