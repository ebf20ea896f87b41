"""The walking network of the demo town, generated from its layout as a map would show it.

Every community is a block with a pavement round it. Blocks are joined by crossings, and across the canal
only by four bridges, one of them an old stone bridge with steps. Compounds have walls, so their lanes
end at gates. Details that no map shows (gates, their hours, a farmers' path) are added as manual edits
in `circle.py`.

A position in a block is given in thousandths of it: `across` from the west, and `up` from the south.

A block is divided from west to east into compounds (in a village, hamlets), each with rows of houses. A lane runs from
west to east along each row, and a central lane from south to north joins them. `plan.kind` says what lies between:

- "city": each compound has its own wall.
- "estate": one wall surrounds all compounds, and passages join neighbouring ones.
- "mixed": an old quarter with such passages and no walls.
- "village" (also `plan.village`): hamlets with rough lanes, and neither walls nor passages.
"""

from __future__ import annotations

import math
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
from mulin.engines.reach import Spot as CrossingKind
from mulin.engines.reach import Way

# The name of the alley that runs through a block from west to east, half-way up.
ALLEY = {"GH": "桂花弄", "YX": "银杏弄", "SL": "石榴弄", "WT": "梧桐弄", "ZT": "紫藤弄", "PP": "枇杷弄"}
WALL = 32  # thousandths inside the edge of a block
_NORTH_WALL = 1000 - WALL
# From a compound's own edges out to its walls. Compounds are 10 apart, so neighbouring walls do not touch.
_WEST_WALL_OFFSET = 4
_EAST_WALL_OFFSET = 2
PAVEMENT = 9  # the position of the pavement on the west or south side
FAR = 991  # that of the pavement on the east or north side
MIDDLE = 500
LANE_OFFSET = 16  # thousandths between a row of houses and its lane
_HALF_GAP = 6  # half the width of a gap in a wall
_PASSAGE_OFFSET = 5  # from a compound's east edge to the passage between it and the next
BRIDGES = (  # column, how far across, steps
    (1, PAVEMENT, 0),
    (2, MIDDLE, Way.STEPS),
    (3, MIDDLE, 0),
    (4, PAVEMENT, 0),
)
SOUTH_BANK = "运河南岸"
# the sides of a block
SOUTH = 0
NORTH = 1
MAIN_GATE = {"XZ": (2, SOUTH)}  # the estate with one gate: the part it is in, and the side
FLAT_HEIGHT_CM = 300
UNMAPPED = {("LJ", "南圩")}  # nobody has drawn the lane of this hamlet yet
HILL = "CP"


@dataclass
class NetworkBuilder:
    """A builder that collects the points and paths of the demo's walking network, merging duplicate points.

    A `Spot` is a position, as (x, y).
    """

    point_ids: dict[Spot, int] = field(default_factory=dict)
    crossing_kinds: dict[Spot, int] = field(default_factory=dict)  # only of the points that are street crossings
    ways: list[dict[str, object]] = field(default_factory=list)

    def add_way(self, course: Sequence[Spot], name: str = "", flags: int = int(Way.FOOTPATH)) -> None:
        """Add a road or path through the given points to the walking network."""
        numbers = [self.point_ids.setdefault(spot, len(self.point_ids) + 1) for spot in course]
        self.ways.append({"id": len(self.ways) + 1, "points": numbers, "flags": flags, "name": name})

    def add_crossing(self, start: Spot, end: Spot, kind: CrossingKind) -> None:
        """Add a street crossing between two points, with a waiting point in the middle."""
        start_x, start_y = start
        end_x, end_y = end
        middle = ((start_x + end_x) // 2, (start_y + end_y) // 2)
        self.crossing_kinds[middle] = int(kind)
        self.add_way([start, middle, end])


def build_walking_network(town: Town) -> reach.RawWays:
    """Build the demo town's walking network in the form that the walking-distance engine reads from maps."""
    network = NetworkBuilder()
    blocks = {area.plan.code: area for area in town.areas}
    for row_index, row in enumerate(GRID):
        for column_index, plan in enumerate(row):
            area = blocks[plan.code]
            _add_pavement(network, area, column_index, row_index)
            _add_ways_inside_block(network, area)

            if column_index + 1 < len(row):
                _add_crossings_between_blocks(network, area, blocks[row[column_index + 1].code], east=True)
            if 0 < row_index < len(GRID) - 1:  # north of the first row lies the canal
                _add_crossings_between_blocks(network, area, blocks[GRID[row_index + 1][column_index].code], east=False)

    _add_bridges(network, town, blocks)
    network.add_way([*town.canal, town.canal[0]], "运河", int(Way.WATER))

    points = [
        {
            "id": number,
            "lon7": compute_longitude_e7(spot),
            "lat7": compute_latitude_e7(spot),
            "spot": network.crossing_kinds.get(spot, 0),  # the engine's name for a point's kind; 0 is a plain point
            "height_cm": _compute_height_cm(blocks[HILL], spot),
        }
        for spot, number in network.point_ids.items()
    ]
    return reach.from_tables(points, network.ways)


def _add_ways_inside_block(network: NetworkBuilder, area: CommunityLayout) -> None:
    for course, flags in _generate_lanes(area):
        network.add_way(course, flags=int(flags))

    if area.plan.code in ALLEY:
        stops = (PAVEMENT, *(part.middle for part in _compute_house_rows(area)), FAR)
        network.add_way([_get_point_in_town_block(area, stop, MIDDLE) for stop in stops], ALLEY[area.plan.code])

    for wall in _generate_walls(area):
        network.add_way(wall, flags=int(Way.WALL))


def _add_bridges(network: NetworkBuilder, town: Town, blocks: dict[str, CommunityLayout]) -> None:
    """Add the bridges over the canal, which runs between the first and the second row of blocks."""
    for (name, _line), (column, across, steps_flag) in zip(town.bridges, BRIDGES, strict=True):
        south_block = blocks[GRID[0][column].code]
        north_block = blocks[GRID[1][column].code]
        south_end = _get_point_in_town_block(south_block, across, FAR)
        north_end = _get_point_in_town_block(north_block, across, PAVEMENT)
        network.add_way([south_end, north_end], name, int(Way.FOOTPATH | steps_flag))


def _get_point_in_town_block(area: CommunityLayout, across: int, up: int) -> Spot:
    return interpolate_point(area.outline, across, up)


def _compute_height_cm(hill: CommunityLayout, spot: Spot) -> int:
    """Return a point's height above sea level in centimetres: flat except for one hill in the west."""
    (west, south), _, (east, north), _ = hill.outline
    x, y = spot
    if not (west <= x <= east and south <= y <= north):
        return FLAT_HEIGHT_CM
    # The hill rises by 2 cm a metre from its block's south, north and east edges.
    return FLAT_HEIGHT_CM + 2 * min(y - south, north - y, east - x)


def _list_gate_positions(area: CommunityLayout) -> Iterator[tuple[int, int]]:
    """Yield each compound gate's position across its block and its side, `SOUTH` or `NORTH`."""
    for index, part in enumerate(_compute_house_rows(area)):
        for side in (SOUTH, NORTH):
            main_gate = MAIN_GATE.get(area.plan.code)
            if main_gate is None or main_gate == (index, side):
                yield part.middle, side


def list_compound_gates_closed_at_night(area: CommunityLayout) -> Iterator[tuple[str, Spot]]:
    """Yield the name of each city compound and the position of its north gate, the one that closes at night."""
    if area.plan.kind == "city":
        for part, rows in zip(area.parts, _compute_house_rows(area), strict=True):
            yield part.name, _get_point_in_town_block(area, rows.middle, _NORTH_WALL)


def _add_pavement(network: NetworkBuilder, area: CommunityLayout, column: int, row: int) -> None:
    """Add the pavement round a block, with a point wherever another way joins it."""
    village = area.plan.village
    flags = Way.ROUGH if village else Way.FOOTPATH
    common_stops = {PAVEMENT, MIDDLE, FAR}

    gates = list(_list_gate_positions(area))
    south_stops = common_stops | {across for across, side in gates if side == SOUTH}
    north_stops = common_stops | {across for across, side in gates if side == NORTH}
    south_road = ROADS_ACROSS[row]
    north_road = SOUTH_BANK if row == 0 else ROADS_ACROSS[row + 1]
    for up, stops, name in ((PAVEMENT, south_stops, south_road), (FAR, north_stops, north_road)):
        network.add_way([_get_point_in_town_block(area, stop, up) for stop in sorted(stops)], name, int(flags))

    for across, name in ((PAVEMENT, ROADS_UP[column]), (FAR, ROADS_UP[column + 1])):
        network.add_way([_get_point_in_town_block(area, across, up) for up in sorted(common_stops)], name, int(flags))


def _add_crossings_between_blocks(
    network: NetworkBuilder, block: CommunityLayout, next_block: CommunityLayout, *, east: bool
) -> None:
    """Add street crossings between two blocks: corner lights and a zebra, or unmarked ones beside a village."""
    beside_village = block.plan.village or next_block.plan.village
    for stop in (PAVEMENT, MIDDLE, FAR):
        if beside_village:
            kind = CrossingKind.UNMARKED
        elif stop == MIDDLE:
            kind = CrossingKind.MARKED
        else:
            kind = CrossingKind.SIGNALS

        if east:
            start = _get_point_in_town_block(block, FAR, stop)
            end = _get_point_in_town_block(next_block, PAVEMENT, stop)
        else:
            start = _get_point_in_town_block(block, stop, FAR)
            end = _get_point_in_town_block(next_block, stop, PAVEMENT)
        network.add_crossing(start, end, kind)


@dataclass(frozen=True)
class HouseRows:
    """The rows of houses of a compound or hamlet, in thousandths of its block."""

    left: int
    right: int
    columns: int
    lanes: tuple[int, ...]  # how far up each row's lane runs, from south to north; a lane is just south of its row

    @property
    def middle(self) -> int:
        """The position of the central lane that joins the other lanes and leads out of the compound."""
        return (self.left + self.right) // 2


def _compute_house_rows(area: CommunityLayout) -> Iterator[HouseRows]:
    """Yield each compound's rows of houses, from west to east.

    The figures repeat those with which `layout._generate_compounds` places the buildings, so that the lanes pass them.
    For example, the two compounds of a block lie from 40 to 500 and from 510 to 970 across it.
    """
    # The compounds share 940 thousandths of the width, starting at 40; the last 10 of each share are a gap.
    width = 940 // len(area.plan.parts)
    village = area.plan.village
    south_edge, north_edge = (250, 750) if village else (60, 940)
    height = north_edge - south_edge
    columns = 2 if village else 4

    for index, (_name, building_count) in enumerate(area.plan.parts):
        rows = math.ceil(building_count / columns)
        # Each row lies in the middle of its share of the height, and row 0 is the northernmost.
        middles_from_north = [north_edge - height * (2 * row + 1) // (2 * rows) for row in range(rows)]
        lanes = tuple(row_middle - LANE_OFFSET for row_middle in reversed(middles_from_north))
        yield HouseRows(left=40 + index * width, right=30 + (index + 1) * width, columns=columns, lanes=lanes)


def _generate_walls(area: CommunityLayout) -> Iterator[list[Spot]]:
    """Yield the wall segments round each city compound or a whole estate, with gaps at the gates."""
    if area.plan.kind not in {"city", "estate"}:
        return

    compounds = list(_compute_house_rows(area))
    if area.plan.kind == "estate":
        enclosures = [(compounds[0].left, compounds[-1].right)]
    else:
        enclosures = [(compound.left, compound.right) for compound in compounds]

    gates = sorted(_list_gate_positions(area))
    alley_positions = [MIDDLE] if area.plan.code in ALLEY else []
    for west_edge, east_edge in enclosures:
        left = west_edge - _WEST_WALL_OFFSET
        right = east_edge + _EAST_WALL_OFFSET
        for side, up in ((SOUTH, WALL), (NORTH, _NORTH_WALL)):
            gate_positions = [across for across, gate_side in gates if gate_side == side and left < across < right]
            for start, end in _split_wall_at_gaps(left, right, gate_positions):
                yield [_get_point_in_town_block(area, start, up), _get_point_in_town_block(area, end, up)]

        for across in (left, right):
            for start, end in _split_wall_at_gaps(WALL, _NORTH_WALL, alley_positions):
                yield [_get_point_in_town_block(area, across, start), _get_point_in_town_block(area, across, end)]


def _split_wall_at_gaps(start: int, end: int, gap_positions: Sequence[int]) -> Iterator[tuple[int, int]]:
    """Yield the start and end of each stretch of a wall that has a gap at the given ascending positions."""
    stretch_start = start
    for position in gap_positions:
        yield stretch_start, position - _HALF_GAP
        stretch_start = position + _HALF_GAP
    yield stretch_start, end


def _list_central_lane_stops(area: CommunityLayout, compound: HouseRows) -> list[int]:
    """Return the positions, south to north, at which a compound's central lane meets another way."""
    stops = list(compound.lanes)
    if area.plan.code in ALLEY:
        stops.append(MIDDLE)
    stops.sort()

    gate_sides = {side for middle, side in _list_gate_positions(area) if middle == compound.middle}
    if SOUTH in gate_sides:
        stops.insert(0, PAVEMENT)
    if NORTH in gate_sides:
        stops.append(FAR)
    return stops


def _list_house_positions(compound: HouseRows) -> list[int]:
    """Return how far across each column of houses stands: in the middle of its share of the width."""
    width = compound.right - compound.left
    return [compound.left + width * (2 * column + 1) // (2 * compound.columns) for column in range(compound.columns)]


def _generate_lanes(area: CommunityLayout) -> Iterator[tuple[list[Spot], int]]:
    """Yield a block's lanes: one per row of houses, a central one leading out, and passages between compounds."""
    lane_flags = Way.FOOTPATH | (Way.ROUGH if area.plan.village else 0)
    compounds = list(_compute_house_rows(area))
    has_passages = area.plan.kind not in {"city", "village"}
    for index, compound in enumerate(compounds):
        if (area.plan.code, area.parts[index].name) in UNMAPPED:
            continue

        # A lane has a point (a stop) in front of each house, and one wherever another way joins it.
        # A passage runs from south to north in the gap between two compounds. The lanes of both are extended to it.
        stops = {*_list_house_positions(compound), compound.middle}
        if has_passages and index > 0:
            stops.add(compounds[index - 1].right + _PASSAGE_OFFSET)
        if has_passages and index < len(compounds) - 1:
            stops.add(compound.right + _PASSAGE_OFFSET)
        for up in compound.lanes:
            yield [_get_point_in_town_block(area, across, up) for across in sorted(stops)], int(lane_flags)

        for stretch, ends in enumerate(pairwise(_list_central_lane_stops(area, compound))):
            # A mixed quarter has one flight of steps, on the third stretch of its first compound's central lane.
            has_steps = area.plan.kind == "mixed" and index == 0 and stretch == 2
            flags = lane_flags | (Way.STEPS if has_steps else 0)
            yield [_get_point_in_town_block(area, compound.middle, up) for up in ends], int(flags)

    if has_passages:
        for course in _generate_passages(area, compounds):
            yield course, int(lane_flags)


def _generate_passages(area: CommunityLayout, compounds: Sequence[HouseRows]) -> Iterator[list[Spot]]:
    """Yield the passage between each two neighbouring compounds, which joins the lanes of both."""
    for west, east in pairwise(compounds):
        stops = sorted({*west.lanes, *east.lanes})
        yield [_get_point_in_town_block(area, west.right + _PASSAGE_OFFSET, up) for up in stops]
