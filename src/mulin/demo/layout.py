"""The geometry of the demo town: outlines, canal, roads and buildings, in metres east and north of a corner.

Fifteen communities lie in three bands: villages in the west and south-west, old city compounds and two mixed quarters
round the canal, resettlement estates at the eastern edge. No town on earth has this plan; the corner is a round number.
"""

from __future__ import annotations

import math
import random
from collections.abc import Iterator
from dataclasses import dataclass, field

Spot = tuple[int, int]  # metres east, metres north
Ring = tuple[Spot, ...]

# The lines between the communities' blocks, in metres east and north.
COLUMNS = (0, 950, 1600, 2250, 2900, 3850)
ROWS = (0, 1050, 1800, 2650)
CANAL_HALF = 18  # half the canal's width, in metres
_CANAL_ROW = 1  # the canal runs along this line of ROWS
CORNER_LAT_E7 = 300_000_000
CORNER_LON_E7 = 1_200_000_000
# units of 1e-7 degree for a kilometre, at 30 degrees north
LAT_PER_KM = 89_832
LON_PER_KM = 103_728


@dataclass(frozen=True)
class CommunityPlan:
    """A community's code, kind and names, with `parts` listing its compounds or hamlets and building counts."""

    code: str
    kind: str
    name: str
    name_en: str
    parts: tuple[tuple[str, int], ...]

    @property
    def village(self) -> bool:
        """Whether the community is a village, whose buildings are groups (组) and whose doors count from 1."""
        return self.kind == "village"


def _build_urban_community_plan(code: str, name: str, name_en: str, *parts: str) -> CommunityPlan:
    building_counts = (16, 16, 12)
    return CommunityPlan(code, "city", name, name_en, tuple(zip(parts, building_counts, strict=True)))


GRID: tuple[tuple[CommunityPlan, ...], ...] = (
    (
        CommunityPlan("LJ", "village", "菱角村", "Lingjiao Village", (("北圩", 4), ("南圩", 4))),
        CommunityPlan("HT", "village", "荷塘村", "Hetang Village", (("大荷塘", 4), ("小荷塘", 4))),
        CommunityPlan(
            "HB", "mixed", "河埠头社区", "Hebutou Community", (("河埠老街", 24), ("船厂新村", 20), ("桥下弄", 16))
        ),
        CommunityPlan(
            "YQ", "mixed", "榆钱巷社区", "Yuqianxiang Community", (("榆钱巷", 24), ("织布里", 20), ("打铁桥", 16))
        ),
        CommunityPlan("LP", "estate", "柳浦家园社区", "Liupu Estate", (("柳浦东苑", 26), ("柳浦西苑", 24))),
    ),
    (
        CommunityPlan("CP", "village", "茶坡村", "Chapo Village", (("坡上", 4), ("坡下", 4))),
        _build_urban_community_plan("WT", "梧桐苑社区", "Wutongyuan Community", "梧桐苑", "凤栖里", "机床厂宿舍"),
        _build_urban_community_plan("ZT", "紫藤园社区", "Zitengyuan Community", "紫藤园", "藤花里", "邮电新村"),
        _build_urban_community_plan("PP", "枇杷弄社区", "Pipanong Community", "枇杷弄", "枇杷二弄", "粮站院"),
        CommunityPlan(
            "XZ", "estate", "香樟家园社区", "Xiangzhang Estate", (("香樟一期", 28), ("香樟二期", 28), ("香樟三期", 24))
        ),
    ),
    (
        CommunityPlan("ZW", "village", "竹湾村", "Zhuwan Village", (("上竹湾", 4), ("下竹湾", 4))),
        _build_urban_community_plan(
            "GH", "桂花新村社区", "Guihua Xincun Community", "桂花新村", "桂花北院", "丝厂宿舍"
        ),
        _build_urban_community_plan("YX", "银杏里社区", "Yinxingli Community", "银杏里", "银杏东里", "师范新村"),
        _build_urban_community_plan("SL", "石榴坊社区", "Shiliufang Community", "石榴坊", "石榴西坊", "酱园弄"),
        CommunityPlan("XS", "estate", "新桑家园社区", "Xinsang Estate", (("新桑南区", 26), ("新桑北区", 24))),
    ),
)
COMMUNITIES: tuple[CommunityPlan, ...] = tuple(plan for row in reversed(GRID) for plan in row)
PARTS_EN = {
    "北圩": "Beiwei",
    "南圩": "Nanwei",
    "大荷塘": "Greater Hetang",
    "小荷塘": "Lesser Hetang",
    "河埠老街": "Hebu Old Street",
    "船厂新村": "Shipyard Estate",
    "桥下弄": "Qiaoxia Lane",
    "榆钱巷": "Yuqian Lane",
    "织布里": "Zhibuli",
    "打铁桥": "Datieqiao",
    "柳浦东苑": "Liupu East",
    "柳浦西苑": "Liupu West",
    "坡上": "Poshang",
    "坡下": "Poxia",
    "梧桐苑": "Wutongyuan",
    "凤栖里": "Fengqili",
    "机床厂宿舍": "Machine Works Housing",
    "紫藤园": "Zitengyuan",
    "藤花里": "Tenghuali",
    "邮电新村": "Post Office Estate",
    "枇杷弄": "Pipa Lane",
    "枇杷二弄": "Second Pipa Lane",
    "粮站院": "Grain Depot Yard",
    "香樟一期": "Xiangzhang Phase 1",
    "香樟二期": "Xiangzhang Phase 2",
    "香樟三期": "Xiangzhang Phase 3",
    "上竹湾": "Upper Zhuwan",
    "下竹湾": "Lower Zhuwan",
    "桂花新村": "Guihua Xincun",
    "桂花北院": "Guihua North Yard",
    "丝厂宿舍": "Silk Mill Housing",
    "银杏里": "Yinxingli",
    "银杏东里": "Yinxing East",
    "师范新村": "Teachers’ College Estate",
    "石榴坊": "Shiliufang",
    "石榴西坊": "Shiliu West",
    "酱园弄": "Jiangyuan Lane",
    "新桑南区": "Xinsang South",
    "新桑北区": "Xinsang North",
}
ROADS_UP = ("西环路", "桂花路", "银杏路", "石榴路", "香樟路", "东环路")
ROADS_ACROSS = ("圩堤路", "沿河路", "百果大道", "北环路")


@dataclass(frozen=True)
class Building:
    """A building or village group; `number` is unique in its community."""

    number: int
    at: Spot


@dataclass(frozen=True)
class CompoundLayout:
    """The outline and buildings of a compound or hamlet."""

    name: str
    outline: Ring
    buildings: tuple[Building, ...]


@dataclass(frozen=True)
class CommunityLayout:
    """A community's generated outline and compounds."""

    plan: CommunityPlan
    outline: Ring
    parts: tuple[CompoundLayout, ...]

    @property
    def middle(self) -> Spot:
        """The centre point of the community's outline."""
        return compute_centre(self.outline)


@dataclass(frozen=True)
class Town:
    """The generated layout of the demo town: communities, canal, roads and bridges."""

    areas: tuple[CommunityLayout, ...]
    canal: Ring
    roads: tuple[tuple[str, Ring], ...]
    bridges: tuple[tuple[str, Ring], ...]
    size: Spot = field(default=(COLUMNS[-1], ROWS[-1]))

    def get_community_layout(self, code: str) -> CommunityLayout:
        """Return the layout of the community with the given code."""
        return next(area for area in self.areas if area.plan.code == code)

    @property
    def outline(self) -> Ring:
        """The rectangle around the whole town."""
        width, height = self.size
        return ((0, 0), (width, 0), (width, height), (0, height))


def compute_latitude_e7(spot: Spot) -> int:
    """Return the latitude of a point of the demo town in units of 1e-7 degree."""
    _east, north = spot
    return CORNER_LAT_E7 + north * LAT_PER_KM // 1000


def compute_longitude_e7(spot: Spot) -> int:
    """Return the longitude of a point of the demo town in units of 1e-7 degree."""
    east, _north = spot
    return CORNER_LON_E7 + east * LON_PER_KM // 1000


def generate_town_layout(seed: int) -> Town:
    """Generate the demo town's layout; the same seed always gives the same town."""
    rng = random.Random(f"{seed} town")
    corners = {
        (column_index, row_index): _randomly_shift_block_corner(column_index, row_index, rng)
        for row_index in range(len(ROWS))
        for column_index in range(len(COLUMNS))
    }
    areas = []
    for row_index, row in enumerate(GRID):
        for column_index, plan in enumerate(row):
            quad = _build_block_outline(corners, column_index, row_index)
            areas.append(CommunityLayout(plan, quad, tuple(_generate_compounds(plan, quad, rng))))
    areas.sort(key=lambda area: COMMUNITIES.index(area.plan))

    canal_line = [corners[(column_index, _CANAL_ROW)] for column_index in range(len(COLUMNS))]
    south_bank = [(x, y - CANAL_HALF) for x, y in canal_line]
    north_bank = [(x, y + CANAL_HALF) for x, y in canal_line]

    # The roads that run north begin at the canal, and no road runs along it.
    roads = [
        (name, tuple(corners[(column_index, row_index)] for row_index in range(_CANAL_ROW, len(ROWS))))
        for column_index, name in enumerate(ROADS_UP)
    ]
    roads += [
        (name, tuple(corners[(column_index, row_index)] for column_index in range(len(COLUMNS))))
        for row_index, name in enumerate(ROADS_ACROSS)
        if row_index != _CANAL_ROW
    ]

    bridge_centres = {
        "荷塘桥": canal_line[1],
        "老石桥": _compute_midpoint(canal_line[2], canal_line[3]),
        "榆钱桥": _compute_midpoint(canal_line[3], canal_line[4]),
        "柳浦大桥": canal_line[4],
    }
    bridges = [(name, ((x, y - 60), (x, y + 60))) for name, (x, y) in bridge_centres.items()]  # from south to north
    return Town(tuple(areas), canal=(*south_bank, *reversed(north_bank)), roads=tuple(roads), bridges=tuple(bridges))


def _build_block_outline(corners: dict[tuple[int, int], Spot], column: int, row: int) -> Ring:
    """Return the four corners of a community's block, anticlockwise from the south-west."""
    outline = []
    for right, up in ((0, 0), (1, 0), (1, 1), (0, 1)):
        corner = corners[(column + right, row + up)]
        outline.append(_move_corner_to_canal_bank(corner, row + up, above=row >= _CANAL_ROW))
    return tuple(outline)


def _randomly_shift_block_corner(column: int, row: int, rng: random.Random) -> Spot:
    x = COLUMNS[column]
    y = ROWS[row]
    across = rng.randint(-70, 70)
    up = rng.randint(-70, 70)

    # Corners on the town's border move only along it, so the outline stays a rectangle.
    if 0 < column < len(COLUMNS) - 1:
        x += across
    if 0 < row < len(ROWS) - 1:
        y += up
    return x, y


def _move_corner_to_canal_bank(spot: Spot, row: int, *, above: bool) -> Spot:
    """Move a corner of a demo town block that lies on the canal back to the bank."""
    if row != _CANAL_ROW:
        return spot
    x, y = spot
    return x, y + (CANAL_HALF if above else -CANAL_HALF)


def _compute_midpoint(start: Spot, end: Spot) -> Spot:
    (start_x, start_y), (end_x, end_y) = start, end
    return (start_x + end_x) // 2, (start_y + end_y) // 2


def compute_centre(ring: Ring) -> Spot:
    return sum(x for x, _ in ring) // len(ring), sum(y for _, y in ring) // len(ring)


def interpolate_point(quad: Ring, across: int, up: int) -> Spot:
    """Return the point at `across` and `up` thousandths of a quadrilateral, by bilinear interpolation."""
    south_west, south_east, north_east, north_west = quad
    south_west_x, south_west_y = south_west
    south_east_x, south_east_y = south_east
    north_east_x, north_east_y = north_east
    north_west_x, north_west_y = north_west

    # Go across on the lower and on the upper edge, then up between these two points.
    low_x = south_west_x * (1000 - across) + south_east_x * across
    low_y = south_west_y * (1000 - across) + south_east_y * across
    high_x = north_west_x * (1000 - across) + north_east_x * across
    high_y = north_west_y * (1000 - across) + north_east_y * across
    return (
        (low_x * (1000 - up) + high_x * up) // 1_000_000,
        (low_y * (1000 - up) + high_y * up) // 1_000_000,
    )


def _generate_compounds(plan: CommunityPlan, quad: Ring, rng: random.Random) -> Iterator[CompoundLayout]:
    """Yield a community's compounds side by side; positions are thousandths of its outline's width and height."""
    building_number = 0
    width = 940 // len(plan.parts)
    for index, (name, building_count) in enumerate(plan.parts):
        left = 40 + index * width
        right = 30 + (index + 1) * width  # which leaves a gap of 10 before the next compound
        low, high = (250, 750) if plan.village else (60, 940)
        outline = tuple(
            interpolate_point(quad, across, up)
            for across, up in ((left, low), (right, low), (right, high), (left, high))
        )

        column_count = 2 if plan.village else 4
        row_count = math.ceil(building_count / column_count)
        buildings = []
        for position in range(building_count):
            building_number += 1
            # The building stands in the middle of its cell.
            row, column = divmod(position, column_count)
            x = left + (right - left) * (2 * column + 1) // (2 * column_count)
            y = high - (high - low) * (2 * row + 1) // (2 * row_count)
            east, north = interpolate_point(quad, x, y)
            jitter = 25 if plan.village else 5
            spot = (east + rng.randint(-jitter, jitter), north + rng.randint(-jitter, jitter))
            buildings.append(Building(building_number, spot))

        yield CompoundLayout(name, outline, tuple(buildings))
