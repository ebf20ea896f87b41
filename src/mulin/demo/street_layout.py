"""The walking network of the demo town, generated from its layout as a map would show it.

Every community is a block with a pavement round it. Blocks are joined by crossings, and across the canal
only by four bridges, one of them an old stone bridge with steps. Compounds have walls, so their lanes
end at gates. Details that no map shows (gates, their hours, a farmers' path) are added as manual edits
in `circle.py`.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from itertools import pairwise

from mulin.demo.layout import (
    GRID,
    ROADS_ACROSS,
    ROADS_UP,
    CommunityLayout,
    Spot,
    Town,
    compute_latitude_e7,
    compute_longitude_e7,
    interpolate_point,
)
from mulin.engines import reach
from mulin.engines.reach import Spot as Point
from mulin.engines.reach import Way

ALLEY = {"GH": "桂花弄", "YX": "银杏弄", "SL": "石榴弄", "WT": "梧桐弄", "ZT": "紫藤弄", "PP": "枇杷弄"}  # half-way up
WALL = 32  # thousandths inside the edge of a block
# thousandths from the edge of a block
PAVEMENT = 9
FAR = 991
LANE_OFFSET = 16  # thousandths between a row of houses and its lane
BRIDGES = ((1, PAVEMENT, 0), (2, 500, Way.STEPS), (3, 500, 0), (4, PAVEMENT, 0))  # column, how far across, steps
SOUTH_BANK = "运河南岸"
MAIN_GATE = {"XZ": (2, 0)}  # the estate with one gate: the part it is in, and the side (0 south, 1 north)
UNMAPPED = {("LJ", "南圩")}  # nobody has drawn the lane of this hamlet yet
HILL = "CP"


@dataclass
class NetworkBuilder:
    """A builder that collects the points and paths of the demo's walking network, merging duplicate points."""

    points: dict[Spot, int] = field(default_factory=dict)
    spots: dict[Spot, int] = field(default_factory=dict)
    heights: dict[Spot, int] = field(default_factory=dict)
    ways: list[dict[str, object]] = field(default_factory=list)

    def add_way(self, course: Sequence[Spot], name: str = "", flags: int = int(Way.FOOTPATH)) -> None:
        """Add a road or path through the given points to the walking network."""
        numbers = [self.points.setdefault(spot, len(self.points) + 1) for spot in course]
        self.ways.append({"id": len(self.ways) + 1, "points": numbers, "flags": flags, "name": name})

    def add_crossing(self, one: Spot, other: Spot, kind: Point) -> None:
        """Add a street crossing between two points, with a waiting point in the middle."""
        middle = ((one[0] + other[0]) // 2, (one[1] + other[1]) // 2)
        self.spots[middle] = int(kind)
        self.add_way([one, middle, other])


def build_walking_network(town: Town) -> reach.RawWays:
    """Build the demo town's walking network in the form that the walking-distance engine reads from maps."""
    network = NetworkBuilder()
    blocks = {area.plan.code: area for area in town.areas}
    for row_index, row in enumerate(GRID):
        for column_index, plan in enumerate(row):
            area = blocks[plan.code]
            _add_pavement(network, area, column_index, row_index)
            for course, flags in _generate_lanes(area):
                network.add_way(course, flags=int(flags))

            if plan.code in ALLEY:
                stops = (PAVEMENT, *(part.middle for part in _compute_house_rows(area)), FAR)
                network.add_way([_get_point_in_town_block(area, stop, 500) for stop in stops], ALLEY[plan.code])

            for wall in _generate_walls(area):
                network.add_way(wall, flags=int(Way.WALL))

            if column_index + 1 < len(row):
                _add_crossings_between_blocks(network, area, blocks[row[column_index + 1].code], east=True)
            if 0 < row_index < len(GRID) - 1:
                _add_crossings_between_blocks(network, area, blocks[GRID[row_index + 1][column_index].code], east=False)

    for (name, _line), (column, across, steps) in zip(town.bridges, BRIDGES, strict=True):
        south, north = (blocks[GRID[bank][column].code] for bank in (0, 1))
        network.add_way(
            [_get_point_in_town_block(south, across, FAR), _get_point_in_town_block(north, across, PAVEMENT)],
            name,
            int(Way.FOOTPATH | steps),
        )

    network.add_way([*town.canal, town.canal[0]], "运河", int(Way.WATER))
    return reach.from_tables(
        [
            {
                "id": number,
                "lon7": compute_longitude_e7(spot),
                "lat7": compute_latitude_e7(spot),
                "spot": network.spots.get(spot, 0),
                "height_cm": _compute_height_cm(blocks[HILL], spot),
            }
            for spot, number in network.points.items()
        ],
        network.ways,
    )


def _get_point_in_town_block(area: CommunityLayout, across: int, up: int) -> Spot:
    return interpolate_point(area.outline, across, up)


def _compute_height_cm(hill: CommunityLayout, spot: Spot) -> int:
    """Return a point's height above sea level in centimetres: flat except for one hill in the west."""
    (west, south), _, (east, north), _ = hill.outline
    if not (west <= spot[0] <= east and south <= spot[1] <= north):
        return 300
    return 300 + 2 * (min(spot[1] - south, north - spot[1], east - spot[0]))


def _list_gate_positions(area: CommunityLayout) -> Iterator[tuple[int, int]]:
    """Yield each compound gate's position across its block and its side (0 south, 1 north)."""
    for index, part in enumerate(_compute_house_rows(area)):
        for side in (0, 1):
            if MAIN_GATE.get(area.plan.code, (index, side)) == (index, side):
                yield part.middle, side


def list_compound_gates_closed_at_night(area: CommunityLayout) -> Iterator[tuple[str, Spot]]:
    """Yield the compound name and position of each city compound gate that closes at night."""
    if area.plan.kind == "city":
        for part, rows in zip(area.parts, _compute_house_rows(area), strict=True):
            yield part.name, _get_point_in_town_block(area, rows.middle, 1000 - WALL)


def _add_pavement(network: NetworkBuilder, area: CommunityLayout, column: int, row: int) -> None:
    """Add the pavement round a block, with a point wherever another way joins it."""
    village = area.plan.village
    flags = Way.ROUGH if village else Way.FOOTPATH
    across = {PAVEMENT, 500, FAR}
    south, north = (
        {*across, *(middle for middle, gate in _list_gate_positions(area) if gate == side)} for side in (0, 1)
    )
    names = ROADS_ACROSS[row], SOUTH_BANK if row == 0 else ROADS_ACROSS[row + 1]
    for up, stops, name in zip((PAVEMENT, FAR), (south, north), names, strict=True):
        network.add_way([_get_point_in_town_block(area, stop, up) for stop in sorted(stops)], name, int(flags))

    for over, name in ((PAVEMENT, ROADS_UP[column]), (FAR, ROADS_UP[column + 1])):
        network.add_way([_get_point_in_town_block(area, over, up) for up in sorted(across)], name, int(flags))


def _add_crossings_between_blocks(
    network: NetworkBuilder, block: CommunityLayout, next_block: CommunityLayout, *, east: bool
) -> None:
    """Add street crossings between two blocks: corner lights and a zebra, or unmarked ones beside a village."""
    beside_village = block.plan.village or next_block.plan.village
    for stop in (PAVEMENT, 500, FAR):
        kind = Point.UNMARKED if beside_village else Point.MARKED if stop == 500 else Point.SIGNALS
        ends = (
            (_get_point_in_town_block(block, FAR, stop), _get_point_in_town_block(next_block, PAVEMENT, stop))
            if east
            else (_get_point_in_town_block(block, stop, FAR), _get_point_in_town_block(next_block, stop, PAVEMENT))
        )
        network.add_crossing(*ends, kind)


@dataclass(frozen=True)
class HouseRows:
    """The rows of houses of a compound or hamlet, in thousandths of its block."""

    left: int
    right: int
    columns: int
    lanes: tuple[int, ...]

    @property
    def middle(self) -> int:
        """The position of the central lane that joins the other lanes and leads out of the compound."""
        return (self.left + self.right) // 2


def _compute_house_rows(area: CommunityLayout) -> Iterator[HouseRows]:
    """Yield each compound's rows of houses, dividing the block in the same way as `layout`."""
    width = 940 // len(area.plan.parts)
    village = area.plan.village
    low, high = (250, 750) if village else (60, 940)
    columns = 2 if village else 4

    for index, (_name, count) in enumerate(area.plan.parts):
        rows = -(-count // columns)  # rounded up
        lanes = tuple(high - (high - low) * (2 * row + 1) // (2 * rows) - LANE_OFFSET for row in reversed(range(rows)))
        yield HouseRows(40 + index * width, 30 + (index + 1) * width, columns, lanes)


def _generate_walls(area: CommunityLayout) -> Iterator[list[Spot]]:
    """Yield the wall segments round each city compound or a whole estate, with gaps at the gates."""
    found = list(_compute_house_rows(area))
    if area.plan.kind == "estate":
        found = [HouseRows(found[0].left, found[-1].right, 0, ())]

    gates = sorted(_list_gate_positions(area))
    for part in found if area.plan.kind in {"city", "estate"} else ():
        left = part.left - 4
        right = part.right + 2
        for side, up in ((0, WALL), (1, 1000 - WALL)):
            ends = [left, *(at + gap for at, on in gates if on == side and left < at < right for gap in (-6, 6)), right]
            for start, end in zip(ends[::2], ends[1::2], strict=True):
                yield [_get_point_in_town_block(area, start, up), _get_point_in_town_block(area, end, up)]

        for over in (left, right):
            ends = [WALL, *(494, 506) * (area.plan.code in ALLEY), 1000 - WALL]
            for start, end in zip(ends[::2], ends[1::2], strict=True):
                yield [_get_point_in_town_block(area, over, start), _get_point_in_town_block(area, over, end)]


def _generate_lanes(area: CommunityLayout) -> Iterator[tuple[list[Spot], int]]:
    """Yield a block's lanes: one per row of houses, a central one leading out, and connecting alleys."""
    plain = Way.FOOTPATH | (Way.ROUGH if area.plan.village else 0)
    found = list(_compute_house_rows(area))
    walls = area.plan.kind in {"city", "village"}
    for index, part in enumerate(found):
        if (area.plan.code, area.parts[index].name) in UNMAPPED:
            continue

        houses = {part.left + (part.right - part.left) * (2 * n + 1) // (2 * part.columns) for n in range(part.columns)}
        alleys = (
            set()
            if walls
            else {other.right + 5 for other in found[max(index - 1, 0) : index + 1]} - {found[-1].right + 5}
        )
        for up in part.lanes:
            yield (
                [_get_point_in_town_block(area, over, up) for over in sorted({*houses, *alleys, part.middle})],
                int(plain),
            )

        gates = {side for middle, side in _list_gate_positions(area) if middle == part.middle}
        alley = [500] * (area.plan.code in ALLEY)
        spine = [*[PAVEMENT] * (0 in gates), *sorted([*part.lanes, *alley]), *[FAR] * (1 in gates)]
        for number, ends in enumerate(pairwise(spine)):
            steps = area.plan.kind == "mixed" and index == 0 and number == 2
            yield (
                [_get_point_in_town_block(area, part.middle, up) for up in ends],
                int(plain | (Way.STEPS if steps else 0)),
            )

    for one, other in pairwise(found) if not walls else ():
        yield (
            [_get_point_in_town_block(area, one.right + 5, up) for up in sorted({*one.lanes, *other.lanes})],
            int(plain),
        )
