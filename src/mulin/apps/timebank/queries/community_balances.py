"""The balances of hours between communities, and how much of them is settled."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass

from django.db.models import Sum

from mulin.apps.timebank.models import Account, Clearing, Help
from mulin.core.places.queries import get_community_path, list_communities


@dataclass(frozen=True)
class CommunityBalance:
    """A community's minutes given to other communities, received from them, and settled so far."""

    path: str
    title: str
    gave: int
    got: int
    settled: int

    @property
    def open(self) -> int:
        """Return the unsettled minutes: positive if others owe this community, negative if it owes them."""
        return self.gave - self.got - self.settled


def compute_community_balances() -> list[CommunityBalance]:
    """Return every community's balance of hours with the others; the open minutes sum to 0."""
    every = list(list_communities())
    known = {one.path for one in every}
    gave = defaultdict[str, int](int)
    got = defaultdict[str, int](int)
    rows = Help.objects.filter(state=Help.State.CREDITED).exclude(home_path="").order_by()
    for home, place, minutes in rows.values_list("home_path", "place_path").annotate(all=Sum("minutes")):
        there = get_community_path(place)
        if there != home and {there, home} <= known:  # help for the street itself is owed by nobody
            gave[home] += minutes
            got[there] += minutes
    accounts = Account.objects.filter(kind="partner").values_list("owner", "posted")
    settled = {owner.removeprefix("place:"): posted for owner, posted in accounts}
    return [
        CommunityBalance(one.path, one.title, gave[one.path], got[one.path], settled.get(one.path, 0)) for one in every
    ]


def parse_settlement_lines(row: Clearing) -> dict[str, int]:
    """Return each community's minutes in a time-bank settlement, keyed by the community's place path."""
    lines: dict[str, int] = json.loads(row.lines)
    return lines


def list_settlement_debts(row: Clearing, titles: Mapping[str, str]) -> list[tuple[str, str, int]]:
    """Return who owes whom how many minutes in a settlement, using the communities' current names."""
    return [
        (titles.get(who, who), titles.get(to, to), minutes)
        for who, to, minutes in compute_debts_from_balances(parse_settlement_lines(row))
    ]


def compute_debts_from_balances(lines: Mapping[str, int]) -> list[tuple[str, str, int]]:
    """Return who owes whom how many minutes, matching the largest debtor with the largest creditor each time.

    >>> compute_debts_from_balances({"a": 90, "b": -60, "c": -30})
    [('b', 'a', 60), ('c', 'a', 30)]
    """
    left = dict(lines)
    found = []
    while left:
        to = max(left, key=lambda path: (left[path], path))
        who = min(left, key=lambda path: (left[path], path))
        minutes = min(left[to], -left[who])
        if minutes <= 0:
            break
        found.append((who, to, minutes))
        left[to] -= minutes
        left[who] += minutes
    return found
