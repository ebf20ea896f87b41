"""Models of places: the tree, grids, the path network and facilities."""

from mulin.core.places.models.changes import PlaceChange
from mulin.core.places.models.facilities import Facility, FormerHours, Need, StepFree
from mulin.core.places.models.grids import Grid, GridPlace
from mulin.core.places.models.pictures import DeclaredAbsence, MapPicture, PicturePin
from mulin.core.places.models.tree import LEVEL, Estate, Kind, Place, list_title_columns
from mulin.core.places.models.walking_network import EditKind, MapVersion, Survey, WayEdit

__all__ = [
    "LEVEL",
    "DeclaredAbsence",
    "EditKind",
    "Estate",
    "Facility",
    "FormerHours",
    "Grid",
    "GridPlace",
    "Kind",
    "MapPicture",
    "MapVersion",
    "Need",
    "PicturePin",
    "Place",
    "PlaceChange",
    "StepFree",
    "Survey",
    "WayEdit",
    "list_title_columns",
]
