"""Walking coverage by community and age, at several paces, now and a year ago."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta

import numpy as np
from django.db.models import F, Min, Q, QuerySet
from numpy.typing import NDArray

from mulin.apps.nearby.queries import walking_times
from mulin.apps.nearby.queries.walking_times import WalkingTimes
from mulin.apps.nearby.rules.paces import OLD
from mulin.core.places.drawn_map import select_pictures_in_use
from mulin.core.places.models import Facility
from mulin.core.places.walk_time import compute_gap_limit, compute_sure_limit, format_range
from mulin.core.places.walking_network import load_walking_map

# Facilities that were imported as already closed, so that the day they closed is unknown. Only an import sets `key`.
LISTED_AS_CLOSED = Q(ends_on__isnull=False, ends_on=F("starts_on")) & ~Q(key="")
QUARTER = timedelta(days=91)
Ints = NDArray[np.int64]


@dataclass(frozen=True)
class Coverage:
    """The kinds of service within a ten-minute walk, summed over people, as two integers to avoid rounding.

    On a drawing, `needs` counts those that are likely within ten minutes, and `most_needs` also those about that far.
    """

    needs: int
    people: int
    most_needs: int | None = None

    @property
    def tenths(self) -> int:
        """Return the average number of kinds of service within walking reach per person, in tenths."""
        return 10 * self.needs // self.people if self.people else 0

    @property
    def text(self) -> str:
        """Return the average number of reachable services as text such as 5.4 or 5.4～7.0; a dash for nobody."""
        if not self.people:
            return "—"

        most_tenths = 10 * (self.most_needs or self.needs) // self.people
        return format_range(f"{self.tenths / 10:.1f}", f"{most_tenths / 10:.1f}")


def count_reachable_service_types(times: WalkingTimes) -> Ints:
    """Count, for each building, the scored kinds of service (needs) within a ten-minute walk.

    On a drawing the result has two rows: the counts at the top of each walk's range, and at the bottom.
    """
    scored_columns = [column for column, need in enumerate(times.walking_map.needs) if need.counts]
    door_seconds = times.nearest_by_building.seconds
    seconds = door_seconds[:, scored_columns]  # -1 where nothing can be reached
    estimated = times.walking_map.is_drawn

    def count_within(limit: int) -> Ints:
        service_counts: Ints = ((seconds >= 0) & (seconds <= limit)).sum(axis=1)
        return service_counts

    sure_counts = count_within(compute_sure_limit(estimated=estimated))
    return np.stack([sure_counts, count_within(compute_gap_limit(estimated=True))]) if estimated else sure_counts


def compute_walking_coverage(
    service_counts: Ints, people: Ints, building_mask: NDArray[np.bool_] | None = None
) -> Coverage:
    """Compute the walking coverage of the selected buildings, or of all."""
    counted_people = people if building_mask is None else people * building_mask
    reachable_needs = service_counts @ counted_people  # each building's count times its people, summed
    needs, most_needs = reachable_needs.tolist() if service_counts.ndim == 2 else (int(reachable_needs), None)
    return Coverage(needs, int(counted_people.sum()), most_needs)


def _cut_to_community_path(building_path: str) -> str:
    """Return a building's path up to its second slash: "BG/GH/" of "BG/GH/3/"."""
    first_slash = building_path.index("/")
    second_slash = building_path.index("/", first_slash + 1)
    return building_path[: second_slash + 1]


def compute_community_coverage(
    times: WalkingTimes, service_counts: Ints, people: Ints, paths: Sequence[str]
) -> dict[str, Coverage]:
    """Compute the walking coverage of each community."""
    building_communities = np.array([_cut_to_community_path(path) for path in times.walking_map.buildings], str)
    return {path: compute_walking_coverage(service_counts, people, building_communities == path) for path in paths}


@dataclass(frozen=True)
class CoverageSnapshot:
    """The walking coverage on one day, for today's residents, so that it reflects only map changes."""

    day: date
    overall: Coverage
    communities: dict[str, Coverage]


def _select_buildings_published_by(times: WalkingTimes, day: date) -> NDArray[np.bool_]:
    """Return a mask of the buildings whose drawing was published by a day; marking a facility does not make it new."""
    paths = tuple(select_pictures_in_use().filter(first_published_on__lte=day).values_list("place_path", flat=True))
    return np.array([path.startswith(paths) for path in times.walking_map.buildings], bool)


def compute_quarterly_coverage(
    times_today: WalkingTimes, people: Ints, paths: Sequence[str], now: datetime
) -> list[CoverageSnapshot]:
    """Compute coverage at an older pace for each quarter of the past year, blank before the first facility."""
    snapshots = []
    first_facility_day = Facility.objects.aggregate(day=Min("starts_on"))["day"]
    for quarters_ago in range(4, -1, -1):
        day = times_today.walking_map.day - quarters_ago * QUARTER
        walking_map = load_walking_map(now, day=day) if quarters_ago else times_today.walking_map
        if walking_map is None:
            continue

        times = walking_times.compute_walking_times(walking_map, OLD)
        service_counts = count_reachable_service_types(times)
        is_before_records = quarters_ago > 0 and (first_facility_day is None or day < first_facility_day)
        counted_people = people * 0 if is_before_records else people  # the coverage of nobody is shown as a dash

        if quarters_ago and walking_map.is_drawn:
            counted_people = counted_people * _select_buildings_published_by(times, day)

        is_everybody_counted = counted_people.sum() == people.sum()  # otherwise the quarters would not compare
        overall = compute_walking_coverage(service_counts, counted_people * is_everybody_counted)
        by_community = compute_community_coverage(times, service_counts, counted_people, paths)
        snapshots.append(CoverageSnapshot(day, overall, by_community))

    return snapshots


def list_facility_changes(since: date, until: date) -> QuerySet[Facility]:
    """Return the facilities added or closed between two days, newest first; imports do not count."""
    added = Q(starts_on__gt=since, starts_on__lte=until, key="")  # an imported facility has a `key`
    closed = Q(ends_on__gt=since, ends_on__lt=until)
    return Facility.objects.filter(added | closed).exclude(LISTED_AS_CLOSED).order_by("-starts_on", "-pk")
