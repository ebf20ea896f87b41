"""The stored form of a pairing proposal, which holds only references and figures."""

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

    `cover` has, for each risk: all households, those covered by the proposal, those covered now, and those
    covered by pairing nearest-first by hand. `walks` are the mean walking seconds of the last three.
    `guessed` means that some buildings are not on the map, so the plan is optimal only for estimated walks.
    """

    lines: tuple[ProposedPair, ...]
    alone: tuple[UnpairedHousehold, ...]
    cover: tuple[tuple[int, ...], ...]
    walks: tuple[int, ...]
    chains: tuple[tuple[tuple[str, str, str], ...], ...]
    proven: bool
    gap: int
    refused: dict[str, int]
    wanted: tuple[tuple[str, int], ...]  # buildings where one more helper would do most, with seconds saved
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
