"""What she clicks on: a community's picture, or the imported streets. The page knows only spots, never coordinates."""

from __future__ import annotations

import math
from dataclasses import dataclass
from datetime import datetime
from urllib.parse import urlencode

from django.urls import reverse

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.actions import drawing, positions
from mulin.apps.nearby.actions.facilities import FacilityDetails, add_facility
from mulin.apps.nearby.desk.drawing.scene import Spot
from mulin.apps.nearby.desk.map_picker import compute_map_centre
from mulin.apps.nearby.queries.drawing import find_pixel, get_point
from mulin.apps.nearby.rules.points import Point
from mulin.core.gate import Viewer
from mulin.core.places.models import Facility, MapPicture, Need, Place
from mulin.core.places.picture_frames import has_invented_position
from mulin.core.places.walking_network import WalkingMap

STREET_SOURCE = "地图标注"  # of a mark on imported streets, until she names another
FIRST_HALF_WIDTH = 350  # metres


@dataclass(frozen=True)
class PictureGround:
    """One of a community's pictures; a spot is a pixel."""

    picture: MapPicture
    all_pictures: list[MapPicture]
    credit = ""

    @property
    def key(self) -> str:
        """What changes when the page must show the ground anew."""
        return self.url

    @property
    def url(self) -> str:
        """The address of the image."""
        return f"{reverse('nearby:ground')}?{urlencode({'picture': self.picture.uuid, 'file': self.picture.file_id})}"

    @property
    def size(self) -> Spot | None:
        """The width and height."""
        return self.picture.width, self.picture.height

    @property
    def corners(self) -> tuple[Spot, Spot]:
        """The top left and bottom right of what is shown first."""
        return (0, 0), (self.picture.width, self.picture.height)

    def to_spot(self, point: Point) -> Spot:
        """Convert coordinates to a spot."""
        return self.picture.frame.convert_to_pixel(point)

    def find_spot(self, row: Place | Facility) -> Spot | None:
        """Return where a building or facility is on this ground, if it is."""
        return find_pixel(row, self.picture)

    def is_placed(self, row: Place | Facility) -> bool:
        """Return whether a building or facility is on any of the community's pictures."""
        return any(find_pixel(row, picture) for picture in self.all_pictures if picture.has_scale)

    def put(self, row: Place | Facility, spot: Spot | None, viewer: Viewer, now: datetime) -> None:
        """Put a building or facility at a spot, or take it off."""
        if isinstance(row, Place):
            drawing.place_building(picture=self.picture, building=row, pixel=spot, by=viewer, now=now)
        else:
            drawing.place_facility(picture=self.picture, facility=row, pixel=spot, by=viewer, now=now)

    def put_new_facility(self, need: Need, spot: Spot, viewer: Viewer, now: datetime) -> Facility:
        """List a facility at a spot, named after its need."""
        return drawing.add_facility_on_picture(picture=self.picture, need=need.code, pixel=spot, by=viewer, now=now)


@dataclass(frozen=True)
class StreetGround:
    """The imported streets round a community; a spot is metres east and south of the map's origin."""

    walking_map: WalkingMap
    community: Place
    size = None

    @property
    def credit(self) -> str:
        """The attribution of the map's source."""
        return self.walking_map.credit

    @property
    def key(self) -> str:
        """What changes when the page must show the ground anew."""
        return self.community.path

    @property
    def url(self) -> str:
        """The address of the image, to which a window is added; it changes with the map."""
        return f"{reverse('nearby:ground')}?{urlencode({'version': self.walking_map.version})}"

    @property
    def corners(self) -> tuple[Spot, Spot]:
        """The top left and bottom right of what is shown first."""
        centre = self.to_spot(compute_map_centre(self.walking_map, self.community))
        doors = self.walking_map.doors
        houses = [
            self.to_spot((int(doors.lon7[index]), int(doors.lat7[index])))
            for path, index in self.walking_map.number.items()
            if path.startswith(self.community.path) and self.walking_map.is_connected(path)
        ]

        # The middle of a scattered village may be an empty field, and so may a mistyped position.
        x, y = min(houses or self._list_street_spots(), key=lambda spot: math.dist(spot, centre))
        return (x - FIRST_HALF_WIDTH, y - FIRST_HALF_WIDTH), (x + FIRST_HALF_WIDTH, y + FIRST_HALF_WIDTH)

    def _list_street_spots(self) -> list[Spot]:
        return [(east, -north) for east, north in self.walking_map.net.xy.tolist()]

    def to_spot(self, point: Point) -> Spot:
        """Convert coordinates to a spot."""
        east, north = map_svg.project_to_metres(self.walking_map, *point)
        return round(east, 2), round(-north, 2)

    def to_point(self, spot: Spot) -> Point:
        """Convert a spot to coordinates."""
        return map_svg.unproject_from_metres(self.walking_map, (spot[0], -spot[1]))

    def find_spot(self, row: Place | Facility) -> Spot | None:
        """Return where a building or facility is on this ground, if it is."""
        point = get_point(row)
        return self.to_spot(point) if point and self.is_placed(row) else None

    def is_placed(self, row: Place | Facility) -> bool:
        """Return whether a building or facility has real coordinates."""
        return get_point(row) is not None and not has_invented_position(row.lon_e7, row.lat_e7)

    def put(self, row: Place | Facility, spot: Spot | None, viewer: Viewer, now: datetime) -> None:
        """Put a building or facility at a spot, or take it off."""
        point = self.to_point(spot) if spot else None
        if isinstance(row, Place):
            positions.set_building_position(building=row, point=point, by=viewer, now=now)
        else:
            positions.set_facility_position(facility=row, point=point, by=viewer, now=now)

    def put_new_facility(self, need: Need, spot: Spot, viewer: Viewer, now: datetime) -> Facility:
        """List a facility at a spot, named after its need."""
        lon, lat = self.to_point(spot)
        details = FacilityDetails(need.code, need.name, self.community.path, lat, lon, source=STREET_SOURCE)
        return add_facility(said=details, by=viewer, now=now)


Ground = PictureGround | StreetGround
