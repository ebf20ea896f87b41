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
    changes = {
        home: (home, before.get(home, ""), after.get(home, ""))
        for home in dict.fromkeys((*before, *after))
        if before.get(home) != after.get(home)
    }
    homes_by_old_helper: dict[str, list[str]] = {}
    for home, old_helper, _new_helper in changes.values():
        if old_helper:
            homes_by_old_helper.setdefault(old_helper, []).append(home)

    taken_helpers = {new_helper for _home, _old_helper, new_helper in changes.values() if new_helper}
    chains = []

    def get_start_order(home: str) -> tuple[bool, str]:
        """Sort first the households whose helper nobody takes over, since a chain begins there."""
        _home, old_helper, _new_helper = changes[home]
        return old_helper in taken_helpers, home

    for home in sorted(changes, key=get_start_order):
        chain: list[HelperChange] = []
        current_home: str | None = home
        while current_home is not None and current_home in changes:
            change = changes.pop(current_home)
            chain.append(change)
            _home, _old_helper, new_helper = change
            next_homes = [next_home for next_home in homes_by_old_helper.get(new_helper, ()) if next_home in changes]
            current_home = next_homes[0] if next_homes else None

        if chain:
            chains.append(chain)

    return chains
