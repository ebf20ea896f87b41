"""The building chart (楼盘表): a building's doors arranged by floor and entrance, as their numbers tell."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import groupby
from typing import NamedTuple

from mulin.core.places.normalization import build_natural_sort_key

WIDEST = 6  # doors side by side; a wider building gets several tables
MOST_ON_A_FLOOR = 30  # 145 is rather house 145 than door 45 of the first floor
# "1202" is door 02 of floor 12; in "3-501" the entrance is 3.
_FLAT = re.compile(r"(?:(?P<unit>[0-9A-Za-z]{1,2})-)?(?P<floor>[1-9][0-9]?)(?P<position>[0-9]{2})")


class Column(NamedTuple):
    """The doors that lie above each other: their entrance, and their position on the floor."""

    unit: str
    position: int


@dataclass(frozen=True)
class FloorPlanWing:
    """One table of a building's chart of flats; `units` are entrances with widths, "" is a gap in a floor."""

    units: list[tuple[str, int]]
    floors: list[tuple[int, list[str]]]


def _place_doors(codes: list[str]) -> dict[tuple[Column, int], str]:
    """Return the doors whose numbers tell a floor, by their column and floor."""
    placed = {}
    for code in codes:
        match = _FLAT.fullmatch(code)
        if match and 0 < int(match["position"]) <= MOST_ON_A_FLOOR:
            column = Column(unit=match["unit"] or "", position=int(match["position"]))
            placed[column, int(match["floor"])] = code
    return placed


def _build_wing(columns: list[Column], placed: dict[tuple[Column, int], str]) -> FloorPlanWing:
    """Return the table of some columns, top floor first."""
    entrance_widths = [
        (unit, len(list(unit_columns))) for unit, unit_columns in groupby(columns, key=lambda column: column.unit)
    ]
    floors = sorted({floor for column, floor in placed if column in columns}, reverse=True)
    rows = [(floor, [placed.get((column, floor), "") for column in columns]) for floor in floors]
    return FloorPlanWing(units=entrance_widths, floors=rows)


def arrange_doors_by_floor(codes: Iterable[str], *, has_floors: bool) -> tuple[list[FloorPlanWing], list[str]]:
    """Return a building's wings, top floor first, and a sorted list of the doors whose floor is unknown.

    No door is made up: a floor without a registered door is left out. Where most doors tell no floor, the rest are
    taken for house numbers too.

    >>> arrange_doors_by_floor(["101", "102", "202", "门卫"], has_floors=True)
    ([FloorPlanWing(units=[('', 2)], floors=[(2, ['', '202']), (1, ['101', '102'])])], ['门卫'])
    >>> arrange_doors_by_floor(["101", "9", "10"], has_floors=True)
    ([], ['9', '10', '101'])
    """
    ordered = sorted(codes, key=build_natural_sort_key)
    placed = _place_doors(ordered) if has_floors else {}
    if 2 * len(placed) < len(ordered):
        return [], ordered

    columns = sorted(
        {column for column, _floor in placed}, key=lambda column: (build_natural_sort_key(column.unit), column.position)
    )
    wings = [_build_wing(wing_columns, placed) for wing_columns in _split_floor_plan_into_tables(columns)]

    placed_codes = set(placed.values())
    return wings, [code for code in ordered if code not in placed_codes]


def _split_floor_plan_into_tables(columns: list[Column]) -> list[list[Column]]:
    """Split a building's columns into tables of limited width, between entrances where possible."""
    tables: list[list[Column]] = []
    for _unit, unit_columns in groupby(columns, key=lambda column: column.unit):
        entrance = list(unit_columns)
        if tables and len(tables[-1]) + len(entrance) <= WIDEST:
            tables[-1] += entrance
        else:
            tables += [entrance[start : start + WIDEST] for start in range(0, len(entrance), WIDEST)]
    return tables
