"""The effect of a map correction on walking coverage, computed before it is saved."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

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


def preview_map_correction(walking_map: WalkingMap, correction: WayEdit, *, now: datetime) -> CorrectionEffect:
    """Simulate an unsaved map correction: a ramp for wheelchairs, others for older walkers, timed gates shut."""
    edit = convert_map_edit_for_engine(correction)
    is_ramp = isinstance(edit, reach.Ramp)
    edited_map = preview_walking_map_edit(walking_map, edit)
    edit_outcome = edited_map.net.outcomes[-1]  # the preview reports only this edit
    if not edit_outcome.applied:
        if is_ramp:
            raise Refusal(_("所选位置附近没有台阶，请点选台阶所在位置。"))
        raise Refusal(_("所选位置离道路太远，请靠近道路点选。"))

    # Walking times without a moment ignore opening hours, so a gate with hours is previewed as shut.
    if isinstance(edit, reach.Gate) and edit.hours:
        edited_map = preview_walking_map_edit(walking_map, reach.Gate(edit.at, shut=True))

    people = count_residents_by_building(walking_map, now)
    pace = "wheelchair" if is_ramp else "old"
    everywhere = [""]  # every path begins with it
    times_before = compute_walking_times(walking_map, pace)
    shortfalls_before = count_unserved_people_per_service(times_before, people, everywhere)
    times_after = compute_walking_times(edited_map, pace)
    shortfalls_after = count_unserved_people_per_service(times_after, people, everywhere)
    pairs = zip(shortfalls_before, shortfalls_after, strict=True)
    changes = [(old, new) for old, new in pairs if old.people != new.people]
    if not isinstance(edit, reach.Closed):
        return CorrectionEffect(way="", metres=0, changes=changes)

    closed_before = _get_closed_path_segments(walking_map.net)
    closed_after = _get_closed_path_segments(edited_map.net)
    newly_closed = [segment for ends, segment in closed_after.items() if ends not in closed_before]
    way_name = newly_closed[0].way_name if newly_closed else ""
    metres = sum(segment.length_mm for segment in newly_closed) // 1000
    return CorrectionEffect(way_name, metres, changes)


class _ClosedSegment(NamedTuple):
    way_name: str
    length_mm: int


def _get_closed_path_segments(net: reach.Network) -> dict[frozenset[int], _ClosedSegment]:
    """Return the closed segments of a network, keyed by their two end points."""
    raw = net.raw
    flags_by_segment = raw.flags[net.seg_way]  # a segment has the flags of its way
    segments: dict[frozenset[int], _ClosedSegment] = {}
    for segment in np.flatnonzero(flags_by_segment & reach.Way.CLOSED):
        ends = frozenset((net.seg_a[segment], net.seg_b[segment]))
        way = net.seg_way[segment]
        name_index = raw.name[way]
        segments[ends] = _ClosedSegment(raw.names[name_index], int(net.length_mm[segment]))

    return segments
