"""The optimal order for a round of visits on foot."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass

MOST_STOPS = 12
# For a set of visited stops and the last of them: when that last visit ends, when it begins, and the stop before it.
# A set of stops is an integer in which bit n stands for stop n.
HeldKarpTable = dict[tuple[int, int], tuple[int, int, int]]
_ANY_TIME = (0, 2**62)  # the window of a visit that has none
_NO_STOP = -1  # stands before the first stop
_NOT_REACHED = (math.inf, 0, _NO_STOP)  # any entry of the table finishes earlier


@dataclass(frozen=True)
class Route:
    """A round of visits that starts and ends at the helper's home.

    Parameters
    ----------
    order : tuple of int
        Stops in order, from 0.
    arrivals : tuple of int
        When each visit begins, waiting included, seconds after the start.
    end : int
        When the helper is home again, seconds after the start.

    """

    order: tuple[int, ...]
    arrivals: tuple[int, ...]
    end: int


def route(
    stops: Sequence[int], walk: Sequence[Sequence[int]], windows: Sequence[tuple[int, int]] | None = None
) -> Route | None:
    """Return the order of visits that brings the helper home earliest.

    Parameters
    ----------
    stops : sequence of int
        Seconds each visit takes.
    walk : sequence of sequences of int, shape (n + 1, n + 1)
        Walking seconds, home last; negative is no way.
    windows : sequence of (int, int) or None
        Earliest and latest beginning of each visit, seconds after the start; who is early waits.

    Returns
    -------
    Route or None
        None when no order keeps the windows.

    Raises
    ------
    ValueError
        More than 12 stops, or shapes that do not fit.

    Notes
    -----
    Dynamic programme over sets of stops (Held and Karp 1962): for each set and last stop the earliest end of the
    visits. Arriving earlier is never worse because waiting is allowed, so it is exact with windows too.

    Examples
    --------
    >>> route([600, 600], [[0, 60, 300], [60, 0, 120], [300, 120, 0]])
    Route(order=(1, 0), arrivals=(120, 780), end=1680)

    """
    count = len(stops)
    if count > MOST_STOPS:
        raise ValueError(f"a round has at most {MOST_STOPS} stops")
    if len(walk) != count + 1 or any(len(row) != count + 1 for row in walk):
        raise ValueError("walk must have a row and a column for each stop and for home")
    if windows is not None and len(windows) != count:
        raise ValueError("windows must have one entry for each stop")
    if count == 0:
        return Route(order=(), arrivals=(), end=0)

    if windows is None:
        windows = [_ANY_TIME] * count
    table = _compute_earliest_finish_times(stops, walk, windows)
    all_stops = (1 << count) - 1
    home = count  # the last row and column of `walk`

    endings = []
    for last in range(count):
        walk_home = walk[last][home]
        if (all_stops, last) in table and walk_home >= 0:
            finish, _begin, _previous = table[all_stops, last]
            endings.append((finish + walk_home, last))
    if not endings:
        return None

    end, last = min(endings)
    return _trace_route(table, all_stops, end, last)


def _compute_earliest_finish_times(
    stops: Sequence[int], walk: Sequence[Sequence[int]], windows: Sequence[tuple[int, int]]
) -> HeldKarpTable:
    """Return the earliest finishing time for each set of stops and last stop."""
    stop_count = len(stops)
    home = stop_count  # the last row and column of `walk`
    table: HeldKarpTable = {}

    def try_next_stop(visited: int, leaves_at: int, start: int, stop: int) -> None:
        """Enter the walk from `start` to `stop` in the table, if it keeps the window and finishes earlier."""
        is_visited = (visited >> stop) & 1
        if is_visited or walk[start][stop] < 0:
            return

        earliest, latest = windows[stop]
        begin = max(leaves_at + walk[start][stop], earliest)
        finish = begin + stops[stop]
        key = (visited | (1 << stop), stop)
        best_finish, _begin, _previous = table.get(key, _NOT_REACHED)
        if begin <= latest and finish < best_finish:
            previous = _NO_STOP if start == home else start
            table[key] = (finish, begin, previous)

    for stop in range(stop_count):
        try_next_stop(visited=0, leaves_at=0, start=home, stop=stop)
    # Adding a stop makes a set's number larger, so each set is final by the time it is extended.
    for visited in range(1, 1 << stop_count):
        for last in range(stop_count):
            if (visited, last) in table:
                leaves_at, _begin, _previous = table[visited, last]
                for stop in range(stop_count):
                    try_next_stop(visited, leaves_at, last, stop)
    return table


def _trace_route(table: HeldKarpTable, visited: int, end: int, last: int) -> Route:
    order: list[int] = []
    arrivals: list[int] = []
    while last != _NO_STOP:
        _, begin, previous = table[visited, last]
        order.append(last)
        arrivals.append(begin)
        visited = visited & ~(1 << last)
        last = previous

    return Route(tuple(reversed(order)), tuple(reversed(arrivals)), end)
