"""The effect of a map correction on walking coverage, computed before it is saved."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

import numpy as np
from django.utils.translation import gettext as _

from mulin.apps.nearby.queries.gaps import NeedShortfall, count_unserved_people_per_service
from mulin.apps.nearby.queries.population import count_residents_by_building
from mulin.apps.nearby.queries.walking_times import compute_walking_times
from mulin.core.places.models import WayEdit
from mulin.core.places.walking_network import WalkingMap, convert_map_edit_for_engine, preview_walking_map_edit
from mulin.core.refusals import Refusal
from mulin.engines import reach


@dataclass(frozen=True)
class CorrectionEffect:
    """The path that roadworks would close, and the people unserved before and after a map correction."""

    way: str
    metres: int
    changes: list[tuple[NeedShortfall, NeedShortfall]]


def preview_map_correction(known: WalkingMap, mark: WayEdit, *, now: datetime) -> CorrectionEffect:
    """Simulate an unsaved map correction: a ramp for wheelchairs, others for older walkers, timed gates shut."""
    edit = convert_map_edit_for_engine(mark)
    is_ramp = isinstance(edit, reach.Ramp)
    edited_map = preview_walking_map_edit(known, edit)
    if not edited_map.net.outcomes[-1].applied:
        raise Refusal(
            _("所选位置附近没有台阶，请点选台阶所在位置。") if is_ramp else _("所选位置离道路太远，请靠近道路点选。")
        )

    # Walking times without a moment ignore opening hours, so a gate with hours is previewed as shut.
    if isinstance(edit, reach.Gate) and edit.hours:
        edited_map = preview_walking_map_edit(known, reach.Gate(edit.at, shut=True))

    people = count_residents_by_building(known, now)
    pace = "wheelchair" if is_ramp else "old"
    pairs = zip(
        *(
            count_unserved_people_per_service(compute_walking_times(ground, pace), people, [""])
            for ground in (known, edited_map)
        ),
        strict=True,
    )
    changes = [(old, new) for old, new in pairs if old.people != new.people]
    if not isinstance(edit, reach.Closed):
        return CorrectionEffect("", 0, changes)

    before = _get_closed_path_segments(known.net)
    pieces = [piece for ends, piece in _get_closed_path_segments(edited_map.net).items() if ends not in before]
    return CorrectionEffect(pieces[0][0] if pieces else "", sum(mm for _name, mm in pieces) // 1000, changes)


def _get_closed_path_segments(net: reach.Network) -> dict[frozenset[int], tuple[str, int]]:
    """Return the name and length in millimetres of each closed segment, keyed by its two end points."""
    raw = net.raw
    return {
        frozenset((net.seg_a[at], net.seg_b[at])): (raw.names[raw.name[net.seg_way[at]]], int(net.length_mm[at]))
        for at in np.flatnonzero(raw.flags[net.seg_way] & reach.Way.CLOSED)
    }
