"""What a study rests on, stored with its answer: whom it leaves out, and whether it was made on a drawing.

The keys are "uncounted", the fields of `population.Uncounted`, and on a drawing "estimated" and "near_edge".
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from datetime import datetime
from typing import Any

import numpy as np
from numpy.typing import NDArray

from mulin.apps.nearby.queries.gaps import count_buildings_near_edge
from mulin.apps.nearby.queries.population import count_uncounted_residents
from mulin.apps.nearby.rules.points import Point
from mulin.core.places.picture_frames import has_invented_position
from mulin.core.places.walking_network import WalkingMap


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
