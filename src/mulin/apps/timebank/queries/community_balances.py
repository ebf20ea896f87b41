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
    minutes_given: int
    minutes_received: int
    minutes_settled: int

    @property
    def open(self) -> int:
        """Return the unsettled minutes: positive if others owe this community, negative if it owes them."""
        return self.minutes_given - self.minutes_received - self.minutes_settled


def compute_community_balances() -> list[CommunityBalance]:
    """Return every community's balance of hours with the others; the open minutes sum to 0."""
    communities = list(list_communities(ended=True))
    community_paths = {community.path for community in communities}

    minutes_given = defaultdict[str, int](int)
    minutes_received = defaultdict[str, int](int)
    credited_help = Help.objects.filter(state=Help.State.CREDITED).exclude(home_path="").order_by()
    # `home_path` is the helper's community, and `place_path` where the help was given.
    minutes_by_places = credited_help.values_list("home_path", "place_path").annotate(all=Sum("minutes"))
    for helper_community, place_path, minutes in minutes_by_places:
        served_community = get_community_path(place_path)
        # Help for the street itself is owed by nobody.
        are_both_communities = served_community in community_paths and helper_community in community_paths
        if are_both_communities and served_community != helper_community:
            minutes_given[helper_community] += minutes
            minutes_received[served_community] += minutes

    # Each community that has settled has a `partner` account, whose owner is "place:" and its path.
    accounts = Account.objects.filter(kind="partner").values_list("owner", "posted")
    minutes_settled = {owner.removeprefix("place:"): posted for owner, posted in accounts}
    return [
        CommunityBalance(
            path=community.path,
            title=community.title,
            minutes_given=minutes_given[community.path],
            minutes_received=minutes_received[community.path],
            minutes_settled=minutes_settled.get(community.path, 0),
        )
        for community in communities
    ]


def parse_settlement_lines(settlement: Clearing) -> dict[str, int]:
    """Return each community's minutes in a time-bank settlement, keyed by the community's place path."""
    lines: dict[str, int] = json.loads(settlement.lines)
    return lines


def list_settlement_debts(settlement: Clearing, titles: Mapping[str, str]) -> list[tuple[str, str, int]]:
    """Return who owes whom how many minutes in a settlement, using the communities' current names."""
    return [
        (titles.get(debtor, debtor), titles.get(creditor, creditor), minutes)
        for debtor, creditor, minutes in compute_debts_from_balances(parse_settlement_lines(settlement))
    ]


def compute_debts_from_balances(lines: Mapping[str, int]) -> list[tuple[str, str, int]]:
    """Return who owes whom how many minutes, matching the largest debtor with the largest creditor each time.

    >>> compute_debts_from_balances({"a": 90, "b": -60, "c": -30})
    [('b', 'a', 60), ('c', 'a', 30)]
    """
    open_minutes = dict(lines)
    debts = []
    while open_minutes:
        creditor = max(open_minutes, key=lambda path: (open_minutes[path], path))
        debtor = min(open_minutes, key=lambda path: (open_minutes[path], path))
        minutes = min(open_minutes[creditor], -open_minutes[debtor])
        if minutes <= 0:
            break
        debts.append((debtor, creditor, minutes))
        open_minutes[creditor] -= minutes
        open_minutes[debtor] += minutes

    return debts
