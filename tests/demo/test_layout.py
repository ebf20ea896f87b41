"""The generated layout of the sub-district is consistent."""

from __future__ import annotations

import json
from itertools import pairwise

import pytest

from mulin.demo import layout, neighbourhood
from mulin.demo.layout import CommunityLayout, Ring, Spot


def list_edges(ring: Ring) -> list[tuple[Spot, Spot]]:
    """Pair each corner with the next, and the last with the first."""
    return list(pairwise((*ring, ring[0])))


def is_left_of_edge(spot: Spot, edge: tuple[Spot, Spot]) -> bool:
    """Return whether the spot lies strictly left of the edge, which is the inner side in an anticlockwise outline."""
    x, y = spot
    (start_x, start_y), (end_x, end_y) = edge
    cross_product = (end_x - start_x) * (y - start_y) - (end_y - start_y) * (x - start_x)
    return cross_product > 0


def is_inside(spot: Spot, ring: Ring) -> bool:
    """Return whether a convex, anticlockwise outline contains the spot."""
    return all(is_left_of_edge(spot, edge) for edge in list_edges(ring))


def are_disjoint(first: Ring, second: Ring) -> bool:
    """Whether an edge of one of two convex outlines has the other wholly on its far side."""
    for ring, other_ring in ((first, second), (second, first)):
        for edge in list_edges(ring):
            if not any(is_left_of_edge(corner, edge) for corner in other_ring):
                return True
    return False


@pytest.mark.parametrize("seed", range(12))
def test_communities_do_not_overlap_and_hold_their_buildings(seed: int) -> None:
    town = layout.generate_town_layout(seed)
    areas = town.areas
    for index, area in enumerate(areas):
        for other in areas[index + 1 :]:
            assert are_disjoint(area.outline, other.outline), (area.plan.code, other.plan.code)
        for part in area.parts:
            assert all(is_inside(house.at, part.outline) for house in part.buildings), part.name
            assert all(is_inside(corner, area.outline) for corner in part.outline)


def test_geometry_helpers_detect_overlap() -> None:
    square = ((0, 0), (10, 0), (10, 10), (0, 10))
    assert not are_disjoint(square, ((9, 9), (20, 9), (20, 20), (9, 20)))
    assert not is_inside((11, 5), square)


def test_town_has_the_expected_size() -> None:
    town = layout.generate_town_layout(1)
    assert len(town.areas) == 15
    assert 550 <= sum(len(part.buildings) for area in town.areas for part in area.parts) <= 650
    assert len(town.bridges) == 4
    assert {area.plan.kind for area in town.areas} == {"city", "mixed", "estate", "village"}


def test_numbers_of_buildings_are_unique_in_a_community() -> None:
    for area in layout.generate_town_layout(1).areas:
        numbers = [house.number for part in area.parts for house in part.buildings]
        assert numbers == list(range(1, len(numbers) + 1))


def test_the_same_seed_draws_the_same_town() -> None:
    assert layout.generate_town_layout(7) == layout.generate_town_layout(7)
    assert layout.generate_town_layout(7) != layout.generate_town_layout(8)


def test_coordinates_are_whole_and_the_outline_is_closed() -> None:
    area: CommunityLayout = layout.generate_town_layout(1).get_community_layout("GH")
    polygon = json.loads(neighbourhood.format_geojson_polygon(area.outline))
    ring = polygon["coordinates"][0]

    assert ring[0] == ring[-1]

    longitude, latitude = ring[0]
    assert round(longitude * 10**7) == layout.compute_longitude_e7(area.outline[0])
    assert round(latitude * 10**7) == layout.compute_latitude_e7(area.outline[0])
