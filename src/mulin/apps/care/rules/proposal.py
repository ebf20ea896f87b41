"""The stored form of a pairing proposal, which holds only references and figures.

A household, or "home", is referred to by its assessment's uuid, and a helper by the helper's uuid.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, field
from typing import Any

from mulin import canon

DISPLACES_OTHERS = -1  # instead of seconds: that helper's household would need somebody else


@dataclass(frozen=True)
class ProposedPair:
    """A household's proposed helper and walking time, with the next best helper and that one's extra walk.

    `guessed` means that one of the two buildings is not on the map, so `walk` is an estimate.
    """

    home: str
    helper: str
    risk: int
    walk: int
    stays: bool  # the household has this helper already
    other: str = ""  # the next best helper
    more: int = 0  # the extra walking seconds with that helper
    guessed: bool = False


@dataclass(frozen=True)
class UnpairedHousehold:
    """A household for which no helper was found, with the reason and how many helpers each rule excluded."""

    home: str
    risk: int
    reason: str
    counts: dict[str, int] = field(default_factory=dict)


@dataclass(frozen=True)
class PairingProposal:
    """The complete result of a pairing run, for a worker to review.

    A proposal compares three pairings: the proposed one, the present one, and "nearest first". The last is what
    pairing by hand would give: each household, highest risk first, gets the nearest helper who still has room.
    `guessed` means that some buildings are not on the map, so the plan is optimal only for estimated walks.
    """

    lines: tuple[ProposedPair, ...]
    alone: tuple[UnpairedHousehold, ...]
    # One row for each risk level: (risk, households, proposed, present, nearest first). For example, (4, 10, 9, 6, 8)
    # says that of 10 households of risk 4, 9 have a helper in the proposal, 6 have one now, and 8 would by hand.
    cover: tuple[tuple[int, ...], ...]
    walks: tuple[int, ...]  # the mean walk in seconds: (proposed, present, nearest first)
    # A change is (home, old helper, new helper), with "" for no helper. A chain is a series of changes in which each
    # household takes the helper that the next one gives up.
    chains: tuple[tuple[tuple[str, str, str], ...], ...]
    proven: bool  # the engine's check proved that no plan is better
    gap: int  # the most by which another plan could be cheaper, in the engine's cost of seconds; 0 if `proven`
    refused: dict[str, int]  # how many helpers were left out altogether, by reason, such as {"untrained": 2}
    wanted: tuple[tuple[str, int], ...]  # where one more helper would save most walking: (building path, seconds saved)
    guessed: bool = False

    @property
    def is_best(self) -> bool:
        """Return whether it is proven that no other pairing has shorter real walking times."""
        return self.proven and not self.guessed

    @property
    def text(self) -> str:
        """Return the proposal as the JSON text that is stored."""
        return json.dumps(asdict(self), ensure_ascii=False)


def parse_pairing_proposal(stored: dict[str, Any]) -> PairingProposal:
    """Build a pairing proposal from its stored JSON data."""
    fields = {name: canon.convert_lists_to_tuples(value) for name, value in stored.items()}
    fields["lines"] = tuple(ProposedPair(**line) for line in stored["lines"])
    fields["alone"] = tuple(UnpairedHousehold(**household) for household in stored["alone"])
    return PairingProposal(**fields)
