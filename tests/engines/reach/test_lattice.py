"""Walks on the lattice among walls that are drawn by hand, against distances worked out on paper.

The ground is 400 m square, and places are given in metres east and south of its top left corner. A walk along the
lattice's rows, columns and diagonals is as long as the straight line; every length counts 1.35 times.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from mulin.engines import reach
from mulin.engines.reach._lattice import build_lattice

Metres = tuple[float, float]
WALKER = replace(reach.walkers()["adult"], speed_mm_s=1000)  # so that a second is a metre
ESTATE = [(100, 100), (300, 100), (300, 300), (100, 300), (100, 100)]


def locate(spot: Metres) -> tuple[int, int]:
    """At 30° north a degree is 96,486 m wide and 110,852 m high."""
    return 1_200_000_000 + round(spot[0] / 96_486.3 * 1e7), 300_000_000 - round(spot[1] / 110_852.4 * 1e7)


def outline_square(west: float = 0) -> list[tuple[int, int]]:
    return [locate((west + x, y)) for x, y in ((0, 0), (400, 0), (400, 400), (0, 400))]


def draw(*walls: list[Metres], gates: tuple[Metres, ...] = (), hours=(), wests=(0,)) -> reach.Network:
    return build_lattice(
        [outline_square(west) for west in wests],
        [reach.Path(tuple(map(locate, wall)), int(reach.Way.WALL)) for wall in walls],
        [reach.Gate(locate(gate), hours) for gate in gates],
    )


def snap(net: reach.Network, spot: Metres) -> reach.Snap:
    lon7, lat7 = locate(spot)
    return reach.snap(net, [lon7], [lat7])


def walk(net: reach.Network, start: Metres, end: Metres, minute: int | None = None) -> float | None:
    answer = reach.nearest(reach.costs(net, WALKER, minute), {"goal": snap(net, end)}, 5000)
    metres = int(answer.seconds(snap(net, start))[0, 0])
    return None if metres < 0 else metres


def about(metres: float) -> object:
    """Seconds are rounded up."""
    return pytest.approx(metres, abs=1.5)


def test_open_ground_is_walked_in_rows_and_diagonals() -> None:
    net = draw()
    assert (net.size, len(net.u)) == (441, 1640)  # 21 x 21 points; 2 x 20 x 21 sides and 2 x 20 x 20 diagonals
    assert walk(net, (0, 200), (400, 200)) == about(540)  # 400 x 1.35
    assert walk(net, (100, 100), (300, 300)) == about(381.8)  # 282.8 x 1.35
    assert walk(net, (0, 0), (200, 100)) == about(325.9)  # (141.4 + 100) x 1.35


def test_a_river_is_crossed_only_at_its_bridge() -> None:
    river = [(200, 12), (200, 390)]  # clicked a little short of both edges
    assert walk(draw(river), (100, 200), (300, 200)) is None
    # Diagonally to the bridge and diagonally back: 2 x 141.4 x 1.35. The bridge was clicked 8 m beside the river.
    assert walk(draw(river, gates=((208, 100),)), (100, 200), (300, 200)) == about(381.8)


def test_a_walk_goes_round_the_end_of_an_open_wall() -> None:
    # Diagonally to (180, 120), 27.2 m to the corner beside the wall's end (198.5, 100), 3 m across, and
    # the same back: (2 x (113.1 + 27.2) + 3) x 1.35.
    assert walk(draw([(200, 101.5), (200, 400)]), (100, 200), (300, 200)) == about(382.9)


def test_an_estate_is_left_by_its_gate_while_that_is_open() -> None:
    net = draw(ESTATE, gates=((200, 100),), hours=((360, 1320),))
    assert walk(net, (200, 280), (200, 20)) == about(351)  # straight through the gate: 260 x 1.35
    assert walk(net, (200, 280), (300, 0)) == about(433.9)  # (180 + 141.4) x 1.35
    assert walk(net, (200, 280), (200, 20), minute=600) == about(351)
    assert walk(net, (200, 280), (200, 20), minute=60) is None


def test_a_new_passage_and_a_new_facility_can_be_tried() -> None:
    net = draw(ESTATE)
    door, shop = snap(net, (200, 280)), snap(net, (200, 320))
    cost = reach.costs(net, WALKER)
    today = reach.nearest(cost, {"shop": shop}, 5000)
    with_passage = reach.what_if(today, cost=reach.link(cost, door, shop)).reach()
    with_shop_inside = reach.what_if(today, add={"shop": snap(net, (200, 180))}).reach()
    metres = [int(answer.seconds(door)[0, 0]) for answer in (today, with_passage, with_shop_inside)]
    assert metres == [-1, about(40), about(135)]  # a passage is straight; 100 x 1.35


def test_a_door_beside_a_wall_stays_on_its_side() -> None:
    net = draw(ESTATE)
    inside, outside = snap(net, (210, 299.7)), snap(net, (210, 300.3))
    assert (inside.island.tolist(), inside.across.tolist()) == ([True], [False])
    assert (outside.island.tolist(), outside.across.tolist()) == ([False], [False])
    assert walk(net, (210, 299.7), (210, 300.3)) is None


def test_a_lane_of_six_metres_between_two_estates_stays_open() -> None:
    west = [(0, 100), (207, 100), (207, 300), (0, 300)]
    east = [(400, 100), (213, 100), (213, 300), (400, 300)]
    # From (200, 80) to the west estate's corner (208.5, 98.5) is 20.4 m, the lane 203 m, and as far again to the end.
    assert walk(draw(west, east), (200, 80), (200, 320)) == about(329)  # (2 x 20.4 + 203) x 1.35


def test_a_gate_opens_a_wall_that_two_estates_both_drew_but_not_the_one_across_a_lane() -> None:
    wall = [(200, 0), (200, 400)]
    assert walk(draw(wall, [(202, 0), (202, 400)], gates=((199, 200),)), (100, 200), (300, 200)) == about(270)
    assert walk(draw(wall, [(206, 0), (206, 400)], gates=((199, 200),)), (100, 200), (300, 200)) is None


def test_a_walk_crosses_between_areas_only_where_they_overlap() -> None:
    apart = draw(wests=(0, 410))
    assert walk(apart, (380, 200), (430, 200)) is None
    assert apart.defects() == []  # each is a main network
    assert walk(draw(wests=(0, 300)), (100, 200), (600, 200)) == about(675)  # 500 x 1.35
