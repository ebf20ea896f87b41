"""Doors are arranged by floor only as far as their numbers tell.

A number tells a floor if it is one or two digits for the floor and then two for the position on it, from 01 to 30.
An entrance may stand before a dash. For example, "1-1001" is door 01 on floor 10 of entrance 1, whereas "100" and "145"
would be doors 00 and 45, and so tell no floor. A wing is one table of the chart, at most six doors wide.
"""

import doctest

import pytest

from mulin.core.people.rules import floor_plan
from mulin.core.people.rules.floor_plan import FloorPlanWing, arrange_doors_by_floor


def test_floor_plan_doctests_pass():
    result = doctest.testmod(floor_plan)
    assert result.attempted
    assert not result.failed


def test_entrances_stand_side_by_side_and_the_top_floor_first():
    wings, odd_doors = arrange_doors_by_floor(["2-101", "1-1001", "1-101", "1-102", "10-101"], has_floors=True)

    entrances_with_widths = [("1", 2), ("2", 1), ("10", 1)]
    floors = [(10, ["1-1001", "", "", ""]), (1, ["1-101", "1-102", "2-101", "10-101"])]
    assert wings == [FloorPlanWing(units=entrances_with_widths, floors=floors)]
    assert odd_doors == []


def test_a_wide_building_is_cut_between_entrances():
    codes = [f"{unit}-10{door}" for unit in "123" for door in "1234"]
    wings, _odd_doors = arrange_doors_by_floor(codes, has_floors=True)
    assert [wing.units for wing in wings] == [[("1", 4)], [("2", 4)], [("3", 4)]]


def test_a_long_corridor_is_cut_and_loses_no_door():
    codes = [str(number) for number in range(201, 215)]  # fourteen doors on floor 2; at most six stand side by side
    wings, _odd_doors = arrange_doors_by_floor(codes, has_floors=True)
    assert [wing.floors for wing in wings] == [[(2, codes[:6])], [(2, codes[6:12])], [(2, codes[12:])]]


@pytest.mark.parametrize("odd", ["B1", "201A", "100", "145", "7", "201-1", "12345"])
def test_a_door_that_tells_no_floor_stands_apart(odd):
    _wings, odd_doors = arrange_doors_by_floor(["101", "201", odd], has_floors=True)
    assert odd_doors == [odd]


def test_houses_of_a_village_have_no_floors():
    wings, odd_doors = arrange_doors_by_floor(["102", "12-1", "101", "12"], has_floors=False)

    assert wings == []
    assert odd_doors == ["12", "12-1", "101", "102"]
