"""Gaps name doors and people; where a wall is the reason, a gate is tried out for everybody."""

from __future__ import annotations

import numpy as np
import pytest
from django.core.cache import cache

from mulin.apps.nearby.queries import population, walking_times, wall_gates
from mulin.apps.nearby.queries.coverage import (
    compute_community_coverage,
    compute_walking_coverage,
    count_reachable_service_types,
)
from mulin.apps.nearby.queries.gaps import count_unserved_people_per_service, find_service_gaps
from mulin.apps.nearby.queries.walking_times import WalkingTimes
from mulin.core.people.models import Person
from mulin.core.places import walking_network
from mulin.core.places.models import Place
from mulin.core.places.walking_network import load_walking_map
from tests import street_map
from tests.world import NOON, build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def times() -> WalkingTimes:
    """Walking times by wheelchair. Building 3 has the only two residents, of whom one is over 60.

    Of their needs, only the market is within ten minutes. The pharmacy is 125 m away in a straight line, but up some
    stairs. The clinic is 1,000 m along the road.
    """
    cache.clear()
    street_map.build_street_map(build_world().gh)
    walking_map = load_walking_map(NOON)

    assert walking_map

    return walking_times.compute_walking_times(walking_map, "wheelchair")


def test_everybody_is_counted_once(times: WalkingTimes) -> None:
    residents = population.count_residents_by_building(times.walking_map, NOON)

    assert residents.sum() == 2

    unserved = {
        lack.need.code: (lack.people, lack.total)
        for lack in count_unserved_people_per_service(times, residents, ["BG/GH/"])
    }
    assert unserved["market"] == (0, 2)
    assert unserved["pharmacy"] == unserved["clinic"] == (2, 2)
    assert {lack.total for lack in count_unserved_people_per_service(times, residents, ["BG/YX/"])} == {0}


def test_a_way_round_the_stairs_would_help_both(times: WalkingTimes) -> None:
    residents = population.count_residents_by_building(times.walking_map, NOON)
    (gap,) = find_service_gaps(times, residents, ["BG/GH/"], "pharmacy")

    assert gap.compound_path == "BG/GH/"
    assert gap.people == 2
    assert gap.old == 1
    assert gap.nearest is None  # no minutes, because a wheelchair has no way there
    assert gap.straight_m == 125

    # A "gate" is any new straight passage to a facility. It is proposed only up to 250 m, so not for the clinic.
    gate = wall_gates.simulate_new_wall_gate(times, residents, gap, "pharmacy")
    assert gate
    assert gate.people == 2
    assert gate.person_needs_gained == 2  # 2 people gain 1 need each

    (clinic_gap,) = find_service_gaps(times, residents, ["BG/GH/"], "clinic")
    assert wall_gates.simulate_new_wall_gate(times, residents, clinic_gap, "clinic") is None


def test_simulated_gate_agrees_with_the_map_once_the_path_is_drawn(times: WalkingTimes) -> None:
    """The simulation says that the passage brings the pharmacy within ten minutes. Drawn on the map, it does."""
    residents = population.count_residents_by_building(times.walking_map, NOON)
    (gap,) = find_service_gaps(times, residents, ["BG/GH/"], "pharmacy")
    gate = wall_gates.simulate_new_wall_gate(times, residents, gap, "pharmacy")

    assert gate

    # `take` selects rows of the map's doors and facilities; the path runs from the one to the other.
    door = times.walking_map.doors.take([gate.building_index])
    pharmacy = times.walking_map.places.take([gate.facility_index])
    course = [[int(end.lon7[0]), int(end.lat7[0])] for end in (door, pharmacy)]
    walking_network.WayEdit.objects.create(
        kind="path", place_path="BG/GH/", points=str(course), source="试", starts_on=NOON.date(), set_at=NOON
    )
    walking_network.invalidate_walking_map()
    updated_map = load_walking_map(NOON)
    assert updated_map

    updated_times = walking_times.compute_walking_times(updated_map, "wheelchair")
    seconds = updated_times.nearest_by_building.seconds  # a row for each building and a column for each need
    building_index = updated_map.number["BG/GH/3/"]
    pharmacy_index = [need.code for need in updated_map.needs].index("pharmacy")
    ten_minutes = 600
    assert 0 < seconds[building_index, pharmacy_index] <= ten_minutes


def test_coverage_is_kept_as_whole_numbers_of_needs_and_people(times: WalkingTimes) -> None:
    residents_by_building_and_age = population.count_residents_by_building(times.walking_map, NOON)
    residents = residents_by_building_and_age.sum(axis=1)
    served_counts = count_reachable_service_types(times)
    coverage = compute_walking_coverage(served_counts, residents)

    assert coverage.needs == 2  # summed over people: each of the two reaches the market
    assert coverage.people == 2
    assert coverage.text == "1.0"  # needs per person
    coverage_by_community = compute_community_coverage(times, served_counts, residents, ["BG/GH/", "BG/YX/"])
    assert coverage_by_community["BG/YX/"].text == "—"
    assert np.array_equal(served_counts[residents > 0], [1])


def test_people_in_an_unconnected_building_are_named_and_not_counted_as_unserved(times: WalkingTimes) -> None:
    unconnected = Place.objects.get(path="BG/GH/88/")
    Person.objects.filter(pk=Person.objects.earliest("pk").pk).update(place=unconnected, place_path=unconnected.path)
    residents = population.count_residents_by_building(times.walking_map, NOON)
    shortfalls = count_unserved_people_per_service(times, residents, ["BG/GH/"])

    assert [(lack.people, lack.total) for lack in shortfalls if lack.need.code == "market"] == [(0, 1)]
    assert find_service_gaps(times, residents, ["BG/GH/"], "market") == []
    assert population.count_uncounted_residents(times.walking_map, ["BG/GH/"], NOON) == (1, 1, 0)

    cache.clear()
    Person.objects.filter(place=unconnected).update(place=unconnected.parent, place_path="BG/GH/")
    assert population.count_uncounted_residents(times.walking_map, ["BG/GH/"], NOON) == (0, 0, 1)
