"""The weekly visit rota: a time for each visit, without a helper in two places at once."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from mulin.engines.pairing.flow import MinCostFlow


@dataclass(frozen=True)
class Slot:
    """A weekly time slot: day 1 (Monday) to 7, with start and end in minutes after midnight."""

    id: str
    day: int
    begin: int
    end: int


@dataclass(frozen=True)
class Wish:
    """The weekly visits wanted for one helper-household pair.

    Parameters
    ----------
    helper, household : str
        References.
    visits : int
        How many in the week, on different days.
    slots : frozenset of str
        Times that suit both.
    risk : int
        1 to 4; higher goes first where times are short.
    usual : frozenset of str
        Times of last week; kept where possible.

    """

    helper: str
    household: str
    visits: int
    slots: frozenset[str]
    risk: int = 1
    usual: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Duty:
    """One visit of the rota."""

    helper: str
    household: str
    slot: str


@dataclass(frozen=True)
class Rota:
    """The week's scheduled visits, and how many visits of each pair could not be scheduled."""

    duties: tuple[Duty, ...]
    missing: tuple[tuple[str, str, int], ...] = ()


CHANGED_TIME = 1  # another time than last week
LEFT_OUT = 1_000_000  # times the risk: a visit that is not placed; above every sum of changed times


def _group_simultaneous_slots(slots: Sequence[Slot]) -> dict[str, int]:
    """Map each slot to a block number; slots at the same time share a block and exclude each other.

    Raises
    ------
    ValueError
        A slot ends before it begins, or overlaps in part (a helper's times must be the same or apart).

    """
    block_of: dict[str, int] = {}
    previous: Slot | None = None
    for slot in sorted(slots, key=lambda slot: (slot.day, slot.begin, slot.end)):
        if slot.end <= slot.begin:
            raise ValueError(f"slot {slot.id} ends before it begins")

        if previous is None or previous.day != slot.day or previous.end <= slot.begin:
            block_of[slot.id] = len(set(block_of.values()))  # a new block
        elif (previous.begin, previous.end) == (slot.begin, slot.end):
            block_of[slot.id] = max(block_of.values())  # the latest block
        else:
            raise ValueError(f"slot {slot.id} overlaps another in part")
        previous = slot

    return block_of


def rota(wishes: Sequence[Wish], slots: Sequence[Slot], *, away: Collection[tuple[str, str]] = ()) -> Rota:
    """Schedule the week's visits by minimum-cost flow, one helper at a time.

    Parameters
    ----------
    wishes : sequence of Wish
        One per pair.
    slots : sequence of Slot
        Times of the week; each the same as another or apart from it.
    away : collection of (str, str)
        Helper and slot in which that helper is not available.

    Returns
    -------
    Rota
        As many visits as can be, high risk first, times of last week kept; no helper twice at one time, no household
        twice a day by the same helper.

    Raises
    ------
    ValueError
        Slots overlap in part, or end before they begin.

    Examples
    --------
    >>> week = [Slot("mon", 1, 540, 600), Slot("tue", 2, 540, 600)]
    >>> both = frozenset({"mon", "tue"})
    >>> done = rota([Wish("h", "a", 2, both, risk=4), Wish("h", "b", 1, both)], week)
    >>> [(duty.household, duty.slot) for duty in done.duties], done.missing
    ([('a', 'mon'), ('a', 'tue')], (('h', 'b', 1),))

    """
    slots_by_id = {slot.id: slot for slot in slots}
    block_of = _group_simultaneous_slots(slots)
    duties: list[Duty] = []
    missing: list[tuple[str, str, int]] = []
    for helper in sorted({wish.helper for wish in wishes}):
        helper_wishes = sorted((wish for wish in wishes if wish.helper == helper), key=lambda wish: wish.household)
        free_slot_ids = {slot_id for slot_id in slots_by_id if (helper, slot_id) not in away}
        helper_duties, shortfalls = _schedule_helper_week(helper_wishes, slots_by_id, block_of, free_slot_ids)
        duties += helper_duties
        missing += shortfalls

    slot_starts = {slot.id: (slot.day, slot.begin) for slot in slots}
    duties.sort(key=lambda duty: (duty.helper, slot_starts[duty.slot], duty.household))
    return Rota(tuple(duties), tuple(missing))


def _list_days_and_blocks(
    wishes: Sequence[Wish], slots_by_id: dict[str, Slot], block_of: dict[str, int], free_slot_ids: set[str]
) -> tuple[list[tuple[int, int]], list[int]]:
    """Return each possible (wish's index, day) and each block of time that some wish can use, once each."""
    wish_days: list[tuple[int, int]] = []
    blocks: list[int] = []
    for index, wish in enumerate(wishes):
        for slot_id in sorted(wish.slots & free_slot_ids):
            wish_days.append((index, slots_by_id[slot_id].day))
            blocks.append(block_of[slot_id])
    return list(dict.fromkeys(wish_days)), list(dict.fromkeys(blocks))


def _schedule_helper_week(
    wishes: Sequence[Wish], slots_by_id: dict[str, Slot], block_of: dict[str, int], free_slot_ids: set[str]
) -> tuple[list[Duty], list[tuple[str, str, int]]]:
    """Schedule one helper's week; return the visits, and (helper, household, count) for those that found no time.

    Each visit is one unit of a flow from the source to the sink. The arcs' capacities enforce the rules:

        source -> wish               as many units as the wish has visits
        wish -> a day of that wish   one unit, so that the household is visited at most once a day
        that day -> block of time    one arc for each suitable slot; a unit on it is a visit in that slot
        block of time -> sink        one unit, so that the helper makes one visit at a time
        wish -> sink                 a costly bypass for the visits that find no time

    A block of time stands for all slots with the same day and hours. The wishes share the blocks, but not the days.
    """
    wish_days, blocks = _list_days_and_blocks(wishes, slots_by_id, block_of, free_slot_ids)

    # `MinCostFlow` knows nodes by number: source, sink, the wishes, each wish's days, then the blocks of time.
    source = 0
    sink = 1
    first_wish_node = 2
    first_day_node = first_wish_node + len(wishes)
    first_block_node = first_day_node + len(wish_days)
    day_nodes = {wish_day: node for node, wish_day in enumerate(wish_days, first_day_node)}
    block_nodes = {block: node for node, block in enumerate(blocks, first_block_node)}

    net = MinCostFlow(first_block_node + len(blocks))
    for node in block_nodes.values():
        net.add_arc(node, sink, capacity=1, cost=0)  # one visit at a time

    arcs: list[tuple[int, Duty]] = []  # each arc from a day to a block, with the visit that a flow through it means
    for index, wish in enumerate(wishes):
        wish_node = first_wish_node + index
        visits = max(0, wish.visits)
        net.add_arc(source, wish_node, capacity=visits, cost=0)
        # This costly bypass takes the visits that find no time, so that the lowest risks are left out first.
        net.add_arc(wish_node, sink, capacity=visits, cost=LEFT_OUT * wish.risk)

        suitable_slots = [slots_by_id[slot_id] for slot_id in wish.slots & free_slot_ids]
        for slot in sorted(suitable_slots, key=lambda slot: (slot.day, slot.begin, slot.id)):
            cost = 0 if slot.id in wish.usual else CHANGED_TIME
            day_node = day_nodes[index, slot.day]
            block_node = block_nodes[block_of[slot.id]]
            arc = net.add_arc(day_node, block_node, capacity=1, cost=cost)
            arcs.append((arc, Duty(wish.helper, wish.household, slot.id)))

        own_day_nodes = [node for (wish_index, _day), node in day_nodes.items() if wish_index == index]
        for day_node in own_day_nodes:
            net.add_arc(wish_node, day_node, capacity=1, cost=0)  # one visit a day

    net.send(source, sink, sum(max(0, wish.visits) for wish in wishes))
    duties = [duty for arc, duty in arcs if net.get_arc_flow(arc)]

    shortfalls = []
    for wish in wishes:
        scheduled_count = sum(duty.household == wish.household for duty in duties)
        missing_count = max(0, wish.visits) - scheduled_count
        if missing_count:
            shortfalls.append((wish.helper, wish.household, missing_count))
    return duties, shortfalls
