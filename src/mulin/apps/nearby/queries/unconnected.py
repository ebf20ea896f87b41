"""What lies on the map but joins no way, with the engine's reason."""

from __future__ import annotations

from typing import NamedTuple

from mulin.core.places.models import Facility, WayEdit
from mulin.core.places.walking_network import WalkingMap


class Unconnected(NamedTuple):
    """A building (known by its `path` alone), a facility, or a correction that had no effect."""

    path: str
    reason: str
    row: Facility | WayEdit | None = None


def list_unconnected(walking_map: WalkingMap, within: tuple[str, ...]) -> list[Unconnected]:
    """Return the buildings, facilities and corrections of some places that lie too far from every way."""
    # `doors` and `places` are the buildings and the facilities as points on the network, in the same order.
    found = [Unconnected(walking_map.buildings[index], reason) for index, reason in walking_map.doors.report()]
    for index, reason in walking_map.places.report():
        facility = walking_map.facilities[index]
        found.append(Unconnected(facility.place_path, reason, facility))

    for correction, outcome in zip(walking_map.edits, walking_map.net.outcomes, strict=False):
        if not outcome.applied and correction.picture_id is None:
            found.append(Unconnected(correction.place_path, outcome.sentence, correction))

    return [item for item in found if item.path.startswith(within)]
