"""The changes of a proposal, grouped into chains of helpers who replace each other."""

from __future__ import annotations

from collections.abc import Mapping

HelperChange = tuple[str, str, str]  # household, the helper it leaves, the one it joins; empty is nobody


def group_helper_changes_into_chains(before: Mapping[str, str], after: Mapping[str, str]) -> list[list[HelperChange]]:
    """Group helper changes into chains, in which each household takes the helper that the next one gives up.

    >>> group_helper_changes_into_chains({"a": "wang", "b": "li"}, {"a": "li", "b": "zhang"})
    [[('a', 'wang', 'li'), ('b', 'li', 'zhang')]]
    >>> group_helper_changes_into_chains({"a": "wang"}, {"a": "wang", "c": "li"})
    [[('c', '', 'li')]]
    """
    moves = {
        home: (home, before.get(home, ""), after.get(home, ""))
        for home in dict.fromkeys((*before, *after))
        if before.get(home) != after.get(home)
    }
    makes_room: dict[str, list[str]] = {}
    for home, left, _joins in moves.values():
        if left:
            makes_room.setdefault(left, []).append(home)
    joined = {joins for _home, _left, joins in moves.values() if joins}
    found = []
    # a chain begins with who takes a place that nobody moves into
    for home in sorted(moves, key=lambda home: (moves[home][1] in joined, home)):
        chain: list[HelperChange] = []
        here: str | None = home
        while here is not None and here in moves:
            move = moves.pop(here)
            chain.append(move)
            waiting = [one for one in makes_room.get(move[2], ()) if one in moves]
            here = waiting[0] if waiting else None
        if chain:
            found.append(chain)
    return found
