"""What a study rests on, stored with its answer: whom it leaves out, and whether it was made on a drawing.

The keys are "uncounted", the fields of `population.Uncounted`, and on a drawing "estimated", "near_edge" and
"drawing", a digest of the marks.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Mapping
from datetime import datetime
from typing import Any

import numpy as np
from numpy.typing import NDArray

from mulin.apps.nearby.queries.gaps import count_buildings_near_edge
from mulin.apps.nearby.queries.population import count_uncounted_residents
from mulin.apps.nearby.rules.points import Point
from mulin.core.places.picture_frames import has_invented_position
from mulin.core.places.queries import get_community_path
from mulin.core.places.walking_network import WalkingMap


def _digest_drawing(walking_map: WalkingMap, place_path: str) -> str:
    """Return a text that changes with a place's buildings, and with the walls and gates of its communities."""
    marks = [
        (mark.kind, mark.points)
        for mark in walking_map.marks
        if mark.place_path.startswith(place_path) or place_path.startswith(get_community_path(mark.place_path))
    ]
    doors = zip(walking_map.buildings, walking_map.doors.lon7.tolist(), walking_map.doors.lat7.tolist(), strict=True)
    positions = [(lon, lat) for path, lon, lat in doors if path.startswith(place_path)]
    return hashlib.sha256(repr((sorted(marks), sorted(positions))).encode()).hexdigest()


def has_drawing_changed(answer: Mapping[str, Any], walking_map: WalkingMap | None, place_path: str) -> bool:
    """Return whether the drawing on which a study was made now has other walls, gates or buildings."""
    if "drawing" not in answer or walking_map is None or not walking_map.is_drawn:
        return False
    return bool(answer["drawing"] != _digest_drawing(walking_map, place_path))


def build_study_basis(
    walking_map: WalkingMap,
    place_path: str,
    now: datetime,
    *,
    age_groups: Collection[int],
    is_counted: NDArray[np.bool_],
) -> dict[str, Any]:
    """Build the keys of a new study's answer."""
    uncounted = count_uncounted_residents(walking_map, [place_path], now, age_groups=age_groups, is_counted=is_counted)
    basis: dict[str, Any] = {"uncounted": uncounted._asdict()}
    if walking_map.is_drawn:
        basis["estimated"] = True
        basis["drawing"] = _digest_drawing(walking_map, place_path)
        basis["near_edge"] = count_buildings_near_edge(walking_map, [place_path])
    return basis


def is_on_todays_map(site: Point, walking_map: WalkingMap) -> bool:
    """Return whether a study's site can still be shown; its figures stay when its map is replaced."""
    if walking_map.is_drawn:
        return any(frame.contains(site) for frame in walking_map.frames)
    return not has_invented_position(*site)


def build_basis_context(answer: Mapping[str, Any]) -> dict[str, Any]:
    """Build the context of `uncounted.html`; an older study knows only how many people were not connected."""
    return {
        "estimated": answer.get("estimated", False),
        "uncounted": answer.get("uncounted") or {"people": answer.get("left_out", 0)},
        "near_edge": answer.get("near_edge", 0),
    }
