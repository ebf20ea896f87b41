"""The room programme of a community centre: which rooms, how large, and who uses them when.

Rooms of one group share walls: in one time slot the area is a reading room, in the next a choir rehearses there. An
exact mixed-integer programme (HiGHS) serves as many people as possible, weighted by the residents' priorities.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import product

import numpy as np
import scipy
from numpy.typing import NDArray

from mulin.engines.siting.errors import BadCosts, Impossible, TooLittleRoom

ConstraintRow = dict[int, float]  # a variable's column -> its coefficient
OfferedAreas = dict[tuple[str, str, str], int]  # (site, room, slot) -> square metres
_TENTHS_PER_M2 = 10  # the unit of `Room.dm2_per_person`


@dataclass(frozen=True)
class Room:
    """A kind of room that a community centre could offer.

    Parameters
    ----------
    code, name
        Key and Chinese name.
    share
        Kinds with the same key may use the same area in different slots.
    least_m2, most_m2
        Area in a slot in which it is offered.
    dm2_per_person
        Tenths of a square metre per person (10 = 1 square metre each).
    sessions
        In how many slots (over all sites) it must be offered.
    priority
        What one served person counts, from the residents' votes.

    """

    code: str
    name: str
    share: str
    least_m2: int
    most_m2: int
    dm2_per_person: int
    sessions: int = 0
    priority: int = 1


@dataclass(frozen=True)
class Wish:
    """The demand of one group of residents for one kind of room in one time slot."""

    who: str
    room: str
    slot: str
    people: int


@dataclass(frozen=True)
class Programme:
    """A floor-area plan: the room areas built and offered at each site, and the people served.

    Parameters
    ----------
    sites
        Sites that are used.
    area
        (site, share) -> square metres built, no more than the fullest slot needs.
    offered
        (site, room, slot) -> square metres in use, no more than its guests need.
    served
        (wish number, site) -> people.
    unmet
        Priority-weighted people who are not served.
    lower_bound
        HiGHS's bound on it; `check_programme` recomputes everything else without a solver.
    proven
        Whether HiGHS says that no programme serves more.

    """

    sites: tuple[str, ...]
    area: Mapping[tuple[str, str], int]
    offered: Mapping[tuple[str, str, str], int]
    served: Mapping[tuple[int, str], int]
    unmet: int
    lower_bound: int
    proven: bool


def programme(
    sites: Mapping[str, int],
    rooms: Sequence[Room],
    wishes: Sequence[Wish],
    *,
    p: int | None = None,
    reach: Mapping[str, Iterable[str]] | None = None,
    time_s: float = 60.0,
) -> Programme:
    """Divide the area of one or more sites among rooms and time slots.

    Parameters
    ----------
    sites
        Code -> square metres.
    rooms, wishes
        What could be offered, and who wants what when.
    p
        How many sites may be used; None = all.
    reach
        Who can walk to which sites; None = everybody to all.
    time_s
        Longest time for HiGHS; the plan is then the best so far, with an honest bound.

    Raises
    ------
    BadCosts
        A figure is impossible, or a wish names an unknown room.
    TooLittleRoom
        The least areas of the rooms that must be offered do not fit.
    Impossible
        No programme meets the conditions.

    Examples
    --------
    >>> rooms = [Room("read", "阅览室", "quiet", 20, 100, 20), Room("choir", "合唱", "quiet", 40, 80, 10)]
    >>> wishes = [Wish("老人", "read", "上午", 40), Wish("老人", "choir", "下午", 60)]
    >>> plan = programme({"centre": 80}, rooms, wishes)
    >>> plan.area, plan.unmet, plan.proven
    ({('centre', 'quiet'): 80}, 0, True)

    """
    max_sites = len(sites) if p is None else p
    model = _ProgrammeModel(sites, rooms, wishes, max_sites, reach)
    constraints = scipy.optimize.LinearConstraint(
        model.build_constraint_matrix(), np.array(model.row_lows), np.array(model.row_highs)
    )
    solution = scipy.optimize.milp(
        model.objective,
        constraints=constraints,
        bounds=scipy.optimize.Bounds(0, np.array(model.upper_bounds, float)),
        integrality=np.ones(len(model.upper_bounds)),  # every variable is a whole number
        options={"time_limit": time_s, "mip_rel_gap": 0.0},
    )
    if solution.x is None:
        raise Impossible("没有方案能同时满足各房间的最小面积和必开场次要求")

    return model.build_programme(np.rint(solution.x).astype(np.int64), solution.mip_dual_bound)


@dataclass
class _ProgrammeModel:
    """The mixed-integer programme that allocates floor area to rooms and time slots.

    Creating it builds the variables, the constraints and the objective. A variable is known by its column. A constraint
    is a row of coefficients, whose weighted sum of variables must lie between a low and a high limit. So `a <= 5 * b`
    is written as `a - 5 * b <= 0`: the row `{column of a: 1, column of b: -5}` with `high=0`.
    """

    sites: Mapping[str, int]
    rooms: Sequence[Room]
    wishes: Sequence[Wish]
    max_sites: int
    reach: Mapping[str, Iterable[str]] | None
    upper_bounds: list[float] = field(default_factory=list)  # of each variable
    rows: list[ConstraintRow] = field(default_factory=list)
    row_lows: list[float] = field(default_factory=list)
    row_highs: list[float] = field(default_factory=list)

    def __post_init__(self) -> None:
        _validate_room_planning_input(self.sites, self.rooms, self.wishes, self.max_sites)
        self.slots = sorted({wish.slot for wish in self.wishes})
        self.shares = sorted({room.share for room in self.rooms})  # the groups of rooms that use the same area
        self.reachable_sites = {wish.who: self._find_reachable_sites(wish.who) for wish in self.wishes}

        self._add_all_variables()
        self._add_all_constraints()

        # The solver minimises, so each person served counts as minus the room's priority.
        priority = {room.code: room.priority for room in self.rooms}
        self.objective = np.zeros(len(self.upper_bounds))
        for (wish_number, _site), column in self.served_columns.items():
            self.objective[column] = -priority[self.wishes[wish_number].room]

        self.wanted_score = sum(wish.people * priority[wish.room] for wish in self.wishes)  # if everybody is served

    def _find_reachable_sites(self, who: str) -> set[str]:
        if self.reach is None:
            return set(self.sites)
        return set(self.reach.get(who, ())) & set(self.sites)

    def _add_all_variables(self) -> None:
        """Set five dicts, each with the columns of one kind of variable."""
        self.site_open_columns = {site: self._add_variable(upper_bound=1) for site in self.sites}
        self.built_area_columns = {
            (site, share): self._add_variable(upper_bound=self.sites[site])
            for site, share in product(self.sites, self.shares)
        }

        sessions = list(product(self.sites, [room.code for room in self.rooms], self.slots))
        largest_area = max(self.sites.values())
        self.offered_columns = {session: self._add_variable(upper_bound=1) for session in sessions}
        self.used_area_columns = {session: self._add_variable(upper_bound=largest_area) for session in sessions}

        self.served_columns: dict[tuple[int, str], int] = {}
        for wish_number, wish in enumerate(self.wishes):
            for site in sorted(self.reachable_sites[wish.who]):
                self.served_columns[wish_number, site] = self._add_variable(upper_bound=wish.people)

    def _add_variable(self, upper_bound: float) -> int:
        """Add a variable that runs from 0 to `upper_bound`, and return its column."""
        self.upper_bounds.append(upper_bound)
        return len(self.upper_bounds) - 1

    def _add_constraint(self, row: ConstraintRow, *, low: float = -np.inf, high: float = np.inf) -> None:
        self.rows.append(row)
        self.row_lows.append(low)
        self.row_highs.append(high)

    def _add_all_constraints(self) -> None:
        for site in self.sites:
            self._add_site_constraints(site)

        # No more people are served than wish to come.
        for wish_number, wish in enumerate(self.wishes):
            row = {self.served_columns[wish_number, site]: 1.0 for site in self.reachable_sites[wish.who]}
            if row:
                self._add_constraint(row, low=0, high=wish.people)

        # A room is offered at least as often as it must be.
        for room in self.rooms:
            if room.sessions:
                session_row: ConstraintRow = {
                    column: 1 for (_site, code, _slot), column in self.offered_columns.items() if code == room.code
                }
                self._add_constraint(session_row, low=room.sessions)

        open_sites = dict.fromkeys(self.site_open_columns.values(), 1.0)
        self._add_constraint(open_sites, low=0, high=self.max_sites)

    def _add_site_constraints(self, site: str) -> None:
        # sum of built areas <= the site's area * is_open, so nothing is built at a site that is not open
        built_areas = {self.built_area_columns[site, share]: 1.0 for share in self.shares}
        self._add_constraint(built_areas | {self.site_open_columns[site]: -self.sites[site]}, high=0)

        for slot in self.slots:
            for share in self.shares:
                # sum of the areas that a group's rooms use in this slot <= the area built for the group
                used_areas = {
                    self.used_area_columns[site, room.code, slot]: 1.0 for room in self.rooms if room.share == share
                }
                self._add_constraint(used_areas | {self.built_area_columns[site, share]: -1}, high=0)

            for room in self.rooms:
                self._add_room_constraints(site, room, slot)

    def _add_room_constraints(self, site: str, room: Room, slot: str) -> None:
        """Keep an offered room within its least and most area, at an open site, and large enough for its guests."""
        session = site, room.code, slot
        area = self.used_area_columns[session]
        is_offered = self.offered_columns[session]
        self._add_constraint({area: 1, is_offered: -room.most_m2}, high=0)  # area <= most_m2 * is_offered
        self._add_constraint({area: 1, is_offered: -room.least_m2}, low=0)  # area >= least_m2 * is_offered
        self._add_constraint({is_offered: 1, self.site_open_columns[site]: -1}, high=0)  # only at an open site

        # guests * dm2_per_person <= area, both in tenths of a square metre
        guests: ConstraintRow = {}
        for (wish_number, guest_site), column in self.served_columns.items():
            wish = self.wishes[wish_number]
            if (guest_site, wish.room, wish.slot) == session:
                guests[column] = room.dm2_per_person
        self._add_constraint(guests | {area: -_TENTHS_PER_M2}, high=0)

    def build_constraint_matrix(self) -> scipy.sparse.csr_array:
        """Return the constraints as a sparse matrix."""
        entries = [(number, column, value) for number, row in enumerate(self.rows) for column, value in row.items()]
        rows, columns, values = zip(*entries, strict=True)
        return scipy.sparse.csr_array((values, (rows, columns)), shape=(len(self.rows), len(self.upper_bounds)))

    def build_programme(self, solution: NDArray[np.int64], dual_bound: float) -> Programme:
        """Convert the solver's value for each column, and its bound on the objective, into a `Programme`."""
        served = {key: int(solution[column]) for key, column in self.served_columns.items() if solution[column]}
        priority = {room.code: room.priority for room in self.rooms}
        served_score = sum(people * priority[self.wishes[number].room] for (number, _site), people in served.items())
        unmet = self.wanted_score - served_score
        least_unmet = self._compute_least_unmet(dual_bound)

        sessions = {session for session, column in self.offered_columns.items() if solution[column]}
        offered = self._compute_open_room_areas(served, sessions)
        return Programme(
            sites=tuple(site for site, column in self.site_open_columns.items() if solution[column]),
            area=self._compute_floor_areas_to_build(offered),
            offered=offered,
            served=served,
            unmet=unmet,
            lower_bound=min(unmet, max(least_unmet, 0)),  # kept between 0 and what this plan achieves
            proven=least_unmet >= unmet,
        )

    def _compute_least_unmet(self, dual_bound: float) -> int:
        """Return the score that stays unmet in every possible plan, according to the solver.

        The objective is minus the served score, and `dual_bound` is the lowest that it can be. For example, -92.5 means
        that at most 92.5 can be served. Scores are whole numbers, so of 100 wanted at least 8 are unmet.
        """
        most_served_score = -dual_bound
        # HiGHS computes in floating point, and 8.0000001 must not be rounded up to 9.
        tolerance = 1e-6 * max(1.0, self.wanted_score)
        return int(np.ceil(self.wanted_score - most_served_score - tolerance))

    def _compute_open_room_areas(
        self, served: Mapping[tuple[int, str], int], sessions: set[tuple[str, str, str]]
    ) -> OfferedAreas:
        """Return the area of every open room, as large as its users need and no larger.

        The objective counts only the people served, so the solver may make rooms larger than needed and open empty
        ones. The areas are therefore computed from the guests, not read from `used_area_columns`.
        """
        guests = dict.fromkeys(sessions, 0)
        for (wish_number, site), people in served.items():
            wish = self.wishes[wish_number]
            guests[site, wish.room, wish.slot] += people

        # An empty session is kept only if the room would otherwise have fewer than its required `room.sessions`. The
        # sessions with guests come first, so they have all been counted when an empty one is reached.
        rooms_by_code = {room.code: room for room in self.rooms}
        session_counts: dict[str, int] = dict.fromkeys(rooms_by_code, 0)
        offered: OfferedAreas = {}
        for session in sorted(guests, key=lambda session: (-guests[session], session)):
            _site, code, _slot = session
            room = rooms_by_code[code]
            lacks_required_sessions = session_counts[code] < room.sessions
            if guests[session] or lacks_required_sessions:
                session_counts[code] += 1
                needed_tenths = guests[session] * room.dm2_per_person
                offered[session] = max(room.least_m2, math.ceil(needed_tenths / _TENTHS_PER_M2))

        return offered

    def _compute_floor_areas_to_build(self, offered: OfferedAreas) -> dict[tuple[str, str], int]:
        """Return the area to build for each group of rooms at each site: that of its fullest time slot."""
        share_of = {room.code: room.share for room in self.rooms}
        area: dict[tuple[str, str], int] = {}
        for site in self.sites:
            for slot in self.slots:
                area_by_group: dict[str, int] = {}
                for (room_site, code, room_slot), used_m2 in offered.items():
                    if (room_site, room_slot) == (site, slot):
                        area_by_group[share_of[code]] = area_by_group.get(share_of[code], 0) + used_m2
                for group, used_m2 in area_by_group.items():
                    area[site, group] = max(area.get((site, group), 0), used_m2)

        return area


def check_programme(
    sites: Mapping[str, int],
    rooms: Sequence[Room],
    wishes: Sequence[Wish],
    plan: Programme,
    *,
    p: int | None = None,
    reach: Mapping[str, Iterable[str]] | None = None,
) -> list[str]:
    """List the errors in a floor-area plan for rooms; empty if all constraints hold and its figures are right."""
    rooms_by_code = {room.code: room for room in rooms}
    max_sites = len(sites) if p is None else p
    violations = []
    if len(plan.sites) > max_sites:
        violations.append("使用的地点数量超过上限")
    violations += _list_floor_area_violations(sites, rooms_by_code, plan)
    violations += _list_room_attendance_violations(rooms_by_code, wishes, plan, reach)

    for room in rooms:
        session_count = sum(code == room.code for _site, code, _slot in plan.offered)
        if session_count < room.sessions:
            violations.append(f"{room.name}开放的场次少于 {room.sessions}")

    wanted_score = sum(wish.people * rooms_by_code[wish.room].priority for wish in wishes)
    served_score = sum(
        people * rooms_by_code[wishes[number].room].priority for (number, _), people in plan.served.items()
    )
    if plan.unmet != wanted_score - served_score:
        violations.append("需求未满足的人数计算有误")
    return violations


def _list_floor_area_violations(
    sites: Mapping[str, int], rooms_by_code: Mapping[str, Room], plan: Programme
) -> list[str]:
    violations = []
    for site in {site for site, *_rest in (*plan.area, *plan.offered)}:
        built_m2 = sum(area for (area_site, _), area in plan.area.items() if area_site == site)
        if site not in plan.sites or built_m2 > sites[site]:
            violations.append(f"{site} 面积不足或未启用")

    for (site, code, slot), area in plan.offered.items():
        if not rooms_by_code[code].least_m2 <= area <= rooms_by_code[code].most_m2:
            violations.append(f"{slot} {rooms_by_code[code].name} 的面积 {area} 平方米不在允许的范围内")

        share = rooms_by_code[code].share
        group_m2 = sum(
            other_area
            for (other_site, other_code, other_slot), other_area in plan.offered.items()
            if (other_site, other_slot) == (site, slot) and rooms_by_code[other_code].share == share
        )
        if group_m2 > plan.area.get((site, share), 0):
            violations.append(f"{slot} {site} 的 {share} 占用 {group_m2} 平方米，超过建设面积")

    return violations


def _list_room_attendance_violations(
    rooms_by_code: Mapping[str, Room],
    wishes: Sequence[Wish],
    plan: Programme,
    reach: Mapping[str, Iterable[str]] | None,
) -> list[str]:
    violations = []
    guests: dict[tuple[str, str, str], int] = {}
    for (number, site), people in plan.served.items():
        wish = wishes[number]
        if reach is not None and site not in set(reach.get(wish.who, ())):
            violations.append(f"{wish.who}无法步行到达 {site}")
        key = site, wish.room, wish.slot
        guests[key] = guests.get(key, 0) + people

    for (site, code, slot), people in guests.items():
        if people * rooms_by_code[code].dm2_per_person > plan.offered.get((site, code, slot), 0) * _TENTHS_PER_M2:
            violations.append(f"{slot} {rooms_by_code[code].name} 无法容纳 {people} 人")

    for number, wish in enumerate(wishes):
        served_count = sum(people for (wish_number, _), people in plan.served.items() if wish_number == number)
        if served_count > wish.people:
            violations.append(f"{wish.who}的 {rooms_by_code[wish.room].name} 安排人数超过需求人数")

    return violations


def _validate_room_planning_input(
    sites: Mapping[str, int], rooms: Sequence[Room], wishes: Sequence[Wish], max_sites: int
) -> None:
    if not sites or not rooms or not wishes or max_sites < 1:
        raise BadCosts("至少需要一个地点、一种房间和一项需求")
    if min(sites.values()) < 1:
        raise BadCosts("部分地点缺少面积")

    codes = {room.code for room in rooms}
    if len(codes) != len(rooms):
        raise BadCosts("房间编号重复")

    for wish in wishes:
        if wish.room not in codes:
            raise BadCosts(f"需求中的房间 {wish.room} 不存在")
        if wish.people < 0:
            raise BadCosts(f"{wish.who}的人数不能为负数")

    _validate_room_definitions(sites, rooms, len({wish.slot for wish in wishes}), max_sites)


def _validate_room_definitions(
    sites: Mapping[str, int], rooms: Sequence[Room], slot_count: int, max_sites: int
) -> None:
    for room in rooms:
        are_areas_valid = 0 < room.least_m2 <= room.most_m2 and room.dm2_per_person >= 1
        if not are_areas_valid or room.sessions < 0 or room.priority < 0:
            raise BadCosts(f"{room.name}的面积、人均面积、场次或优先级有误")
        if room.sessions > slot_count * len(sites):
            raise Impossible(
                f"{room.name}需开放 {room.sessions} 场，现有时段和地点最多可安排 {slot_count * len(sites)} 场"
            )

    # Kinds of one group may take turns; different groups stand side by side.
    min_area_by_group: dict[str, int] = {}
    for room in rooms:
        if room.sessions:
            min_area_by_group[room.share] = max(min_area_by_group.get(room.share, 0), room.least_m2)

    available_m2 = sum(sorted(sites.values())[-max_sites:])  # of the largest sites that may be used
    if sum(min_area_by_group.values()) > available_m2:
        raise TooLittleRoom(
            f"必须开放的房间至少需要 {sum(min_area_by_group.values())} 平方米，各地点合计仅有 {available_m2} 平方米"
        )
