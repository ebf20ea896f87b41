"""The room programme of a community centre: which rooms, how large, and who uses them when.

Rooms of one group share walls: in one time slot the area is a reading room, in the next a choir rehearses there. An
exact mixed-integer programme (HiGHS) serves as many people as possible, weighted by the residents' priorities.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

import numpy as np
import scipy
from numpy.typing import NDArray

from mulin.engines.siting.errors import BadCosts, Impossible, TooLittleRoom

ConstraintRow = dict[int, float]
OfferedAreas = dict[tuple[str, str, str], int]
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
    solution = scipy.optimize.milp(
        model.objective,
        constraints=scipy.optimize.LinearConstraint(
            model.build_constraint_matrix(), np.array(model.low), np.array(model.high)
        ),
        bounds=scipy.optimize.Bounds(0, np.array(model.upper_bounds, float)),
        integrality=np.ones(len(model.upper_bounds)),
        options={"time_limit": time_s, "mip_rel_gap": 0.0},
    )
    if solution.x is None:
        raise Impossible("没有一种安排能同时满足这些房间的最小面积和必须开放的场次")

    return model.build_programme(np.rint(solution.x).astype(np.int64), solution.mip_dual_bound)


@dataclass
class _ProgrammeModel:
    """The mixed-integer programme that allocates floor area to rooms and time slots."""

    sites: Mapping[str, int]
    rooms: Sequence[Room]
    wishes: Sequence[Wish]
    p: int
    reach: Mapping[str, Iterable[str]] | None
    upper_bounds: list[float] = field(default_factory=list)  # of each variable
    rows: list[ConstraintRow] = field(default_factory=list)
    low: list[float] = field(default_factory=list)
    high: list[float] = field(default_factory=list)

    def __post_init__(self) -> None:
        _validate_room_planning_input(self.sites, self.rooms, self.wishes, self.p)
        self.slots = sorted({wish.slot for wish in self.wishes})
        self.near: dict[str, set[str]] = {}
        for wish in self.wishes:
            if self.reach is None:
                self.near[wish.who] = set(self.sites)
            else:
                self.near[wish.who] = set(self.reach.get(wish.who, ())) & set(self.sites)

        # Each of these dicts holds the columns of one kind of variable: whether a site is `open`, the area `built`
        # for a group, whether a room is `on` in a slot, the area `used` by it, and the `people` served at a site.
        largest_area = max(self.sites.values())
        self.open = {site: self._add_variable(1) for site in self.sites}
        shares = sorted({room.share for room in self.rooms})
        self.built = {(site, share): self._add_variable(self.sites[site]) for site in self.sites for share in shares}
        keys = [(site, room.code, slot) for site in self.sites for room in self.rooms for slot in self.slots]
        self.on = {key: self._add_variable(1) for key in keys}
        self.used = {key: self._add_variable(largest_area) for key in keys}
        self.people = {
            (number, site): self._add_variable(wish.people)
            for number, wish in enumerate(self.wishes)
            for site in sorted(self.near[wish.who])
        }

        self._add_all_constraints(shares)
        priority = {room.code: room.priority for room in self.rooms}
        self.objective = np.zeros(len(self.upper_bounds))
        for (number, _), column in self.people.items():
            self.objective[column] = -priority[self.wishes[number].room]

        self.wanted = sum(wish.people * priority[wish.room] for wish in self.wishes)

    def _add_variable(self, upper_bound: float) -> int:
        self.upper_bounds.append(upper_bound)
        return len(self.upper_bounds) - 1

    def _add_constraint(self, row: ConstraintRow, *, low: float = -np.inf, high: float = np.inf) -> None:
        self.rows.append(row)
        self.low.append(low)
        self.high.append(high)

    def _add_all_constraints(self, shares: list[str]) -> None:
        for site, area in self.sites.items():
            # What is built fits into the site, if that is open.
            built_areas = {self.built[site, share]: 1.0 for share in shares}
            self._add_constraint(built_areas | {self.open[site]: -area}, high=0)
            for slot in self.slots:
                for share in shares:
                    # The rooms of a group fit into what is built for it.
                    shared_rooms = {self.used[site, room.code, slot]: 1.0 for room in self.rooms if room.share == share}
                    self._add_constraint(shared_rooms | {self.built[site, share]: -1}, high=0)

                for room in self.rooms:
                    self._add_room_constraints(site, room, slot)

        # No more people are served than wish to come.
        for number, wish in enumerate(self.wishes):
            row = {self.people[number, site]: 1.0 for site in self.near[wish.who]}
            if row:
                self._add_constraint(row, low=0, high=wish.people)

        for room in self.rooms:
            if room.sessions:
                session_row: ConstraintRow = {
                    column: 1 for (_site, code, _slot), column in self.on.items() if code == room.code
                }
                self._add_constraint(session_row, low=room.sessions)

        open_sites = dict.fromkeys(self.open.values(), 1.0)
        self._add_constraint(open_sites, low=0, high=self.p)

    def _add_room_constraints(self, site: str, room: Room, slot: str) -> None:
        """Keep a room that is on within its least and most area, at an open site, and large enough for its guests."""
        key = site, room.code, slot
        self._add_constraint({self.used[key]: 1, self.on[key]: -room.most_m2}, high=0)
        self._add_constraint({self.used[key]: 1, self.on[key]: -room.least_m2}, low=0)
        self._add_constraint({self.on[key]: 1, self.open[site]: -1}, high=0)

        guests: ConstraintRow = {}
        for (number, guest_site), column in self.people.items():
            wish = self.wishes[number]
            if (guest_site, wish.room, wish.slot) == key:
                guests[column] = room.dm2_per_person
        self._add_constraint(guests | {self.used[key]: -_TENTHS_PER_M2}, high=0)

    def build_constraint_matrix(self) -> scipy.sparse.csr_array:
        """Return the constraints as a sparse matrix."""
        entries = [(number, column, value) for number, row in enumerate(self.rows) for column, value in row.items()]
        rows, columns, values = zip(*entries, strict=True)
        return scipy.sparse.csr_array((values, (rows, columns)), shape=(len(self.rows), len(self.upper_bounds)))

    def build_programme(self, x: NDArray[np.int64], dual_bound: float) -> Programme:
        """Convert the solver's solution vector into a `Programme`."""
        served = {key: int(x[column]) for key, column in self.people.items() if x[column]}
        priority = {room.code: room.priority for room in self.rooms}
        unmet = self.wanted - sum(count * priority[self.wishes[number].room] for (number, _), count in served.items())

        # HiGHS computes in floating point: a bound a hair above a whole number is that number.
        bound = int(np.ceil(self.wanted + dual_bound - 1e-6 * max(1.0, self.wanted)))
        offered = self._compute_open_room_areas(served, {key for key, column in self.on.items() if x[column]})
        return Programme(
            sites=tuple(site for site, column in self.open.items() if x[column]),
            area=self._compute_floor_areas_to_build(offered),
            offered=offered,
            served=served,
            unmet=unmet,
            lower_bound=min(unmet, max(bound, 0)),
            proven=bound >= unmet,
        )

    def _compute_open_room_areas(
        self, served: Mapping[tuple[int, str], int], on: set[tuple[str, str, str]]
    ) -> OfferedAreas:
        """Return the area of every open room, as large as its users need and no larger."""
        guests: OfferedAreas = dict.fromkeys(on, 0)
        for (number, site), people in served.items():
            guests[site, self.wishes[number].room, self.wishes[number].slot] += people

        rooms_by_code = {room.code: room for room in self.rooms}
        # A room nobody comes to stays shut, but for the sessions it must have.
        session_counts: dict[str, int] = dict.fromkeys(rooms_by_code, 0)
        offered: OfferedAreas = {}
        for key in sorted(guests, key=lambda key: (-guests[key], key)):
            _site, code, _slot = key
            room = rooms_by_code[code]
            if guests[key] or session_counts[code] < room.sessions:
                session_counts[code] += 1
                needed_m2 = -(-guests[key] * room.dm2_per_person // _TENTHS_PER_M2)  # rounded up
                offered[key] = max(room.least_m2, needed_m2)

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
    kinds = {room.code: room for room in rooms}
    max_sites = len(sites) if p is None else p
    violations = []
    if len(plan.sites) > max_sites:
        violations.append("用的地点比允许的多")
    violations += _list_floor_area_violations(sites, kinds, plan)
    violations += _list_room_attendance_violations(kinds, wishes, plan, reach)

    for room in rooms:
        session_count = sum(code == room.code for _site, code, _slot in plan.offered)
        if session_count < room.sessions:
            violations.append(f"{room.name}开放的场次少于 {room.sessions}")

    wanted_score = sum(wish.people * kinds[wish.room].priority for wish in wishes)
    served_score = sum(people * kinds[wishes[number].room].priority for (number, _), people in plan.served.items())
    if plan.unmet != wanted_score - served_score:
        violations.append("没有满足的人数算错了")
    return violations


def _list_floor_area_violations(sites: Mapping[str, int], kinds: Mapping[str, Room], plan: Programme) -> list[str]:
    violations = []
    for site in {site for site, *_rest in (*plan.area, *plan.offered)}:
        built_m2 = sum(area for (area_site, _), area in plan.area.items() if area_site == site)
        if site not in plan.sites or built_m2 > sites[site]:
            violations.append(f"{site} 的面积不够或没有启用")

    for (site, code, slot), area in plan.offered.items():
        if not kinds[code].least_m2 <= area <= kinds[code].most_m2:
            violations.append(f"{slot} {kinds[code].name} 的面积 {area} 平方米不在允许的范围内")

        share = kinds[code].share
        group_m2 = sum(
            other_area
            for (other_site, other_code, other_slot), other_area in plan.offered.items()
            if (other_site, other_slot) == (site, slot) and kinds[other_code].share == share
        )
        if group_m2 > plan.area.get((site, share), 0):
            violations.append(f"{slot} {site} 的 {share} 用了 {group_m2} 平方米，比建的多")

    return violations


def _list_room_attendance_violations(
    kinds: Mapping[str, Room], wishes: Sequence[Wish], plan: Programme, reach: Mapping[str, Iterable[str]] | None
) -> list[str]:
    violations = []
    guests: dict[tuple[str, str, str], int] = {}
    for (number, site), people in plan.served.items():
        wish = wishes[number]
        if reach is not None and site not in set(reach.get(wish.who, ())):
            violations.append(f"{wish.who}走不到 {site}")
        key = site, wish.room, wish.slot
        guests[key] = guests.get(key, 0) + people

    for (site, code, slot), people in guests.items():
        if people * kinds[code].dm2_per_person > plan.offered.get((site, code, slot), 0) * _TENTHS_PER_M2:
            violations.append(f"{slot} {kinds[code].name} 坐不下 {people} 人")

    for number, wish in enumerate(wishes):
        served_count = sum(people for (wish_number, _), people in plan.served.items() if wish_number == number)
        if served_count > wish.people:
            violations.append(f"{wish.who}的 {kinds[wish.room].name} 排的人比要来的多")

    return violations


def _validate_room_planning_input(
    sites: Mapping[str, int], rooms: Sequence[Room], wishes: Sequence[Wish], p: int
) -> None:
    if not sites or not rooms or not wishes or p < 1:
        raise BadCosts("至少要有一个地点、一种房间和一项需求")
    if min(sites.values()) < 1:
        raise BadCosts("有的地点没有面积")

    codes = {room.code for room in rooms}
    if len(codes) != len(rooms):
        raise BadCosts("有两种房间的编号一样")

    for wish in wishes:
        if wish.room not in codes:
            raise BadCosts(f"需求里的房间 {wish.room} 不存在")
        if wish.people < 0:
            raise BadCosts(f"{wish.who}的人数是负数")

    _validate_room_definitions(sites, rooms, len({wish.slot for wish in wishes}), p)


def _validate_room_definitions(sites: Mapping[str, int], rooms: Sequence[Room], slot_count: int, p: int) -> None:
    for room in rooms:
        are_areas_valid = 0 < room.least_m2 <= room.most_m2 and room.dm2_per_person >= 1
        if not are_areas_valid or room.sessions < 0 or room.priority < 0:
            raise BadCosts(f"{room.name}的面积、人均面积、场次或优先程度不对")
        if room.sessions > slot_count * len(sites):
            raise Impossible(f"{room.name}要开放 {room.sessions} 场，时段和地点只够 {slot_count * len(sites)} 场")

    # Kinds of one group may take turns; different groups stand side by side.
    min_area_by_group: dict[str, int] = {}
    for room in rooms:
        if room.sessions:
            min_area_by_group[room.share] = max(min_area_by_group.get(room.share, 0), room.least_m2)

    available_m2 = sum(sorted(sites.values())[-p:])  # of the p largest sites
    if sum(min_area_by_group.values()) > available_m2:
        raise TooLittleRoom(
            f"必须开放的房间至少要 {sum(min_area_by_group.values())} 平方米，地点一共只有 {available_m2} 平方米"
        )
