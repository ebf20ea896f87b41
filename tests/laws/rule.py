"""One line of the table of rules. Each subject has a file here that lists its lines and tries both cases of each."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

NOT_CHECKED = "not checked"
"""The source of a rule whose text could not be read."""


@dataclass(frozen=True)
class Rule:
    """A figure, its source, and the nearest case on each side of it.

    Attributes
    ----------
    figure
        The figure in the words that people are shown.
    source
        Law and article in the words that people are shown, or `NOT_CHECKED`.
    allows
        Asks the product about a case. It is given the case, then whatever `check` is given.
    """

    name: str
    figure: str
    source: str
    allows: Callable[..., bool]
    accepted: Any
    refused: Any

    def __str__(self) -> str:
        return self.name

    def check(self, *fixtures: Any) -> None:
        """The refused case runs first, because it leaves the database as it was."""
        assert not self.allows(self.refused, *fixtures), f"{self.name}: {self.refused} was accepted"
        assert self.allows(self.accepted, *fixtures), f"{self.name}: {self.accepted} was refused"

    def check_shown(self, text: str) -> None:
        """The page or sheet shows this figure, and this source where there is one."""
        assert self.figure in text, f"{self.name}: {self.figure} is not shown"
        if self.source != NOT_CHECKED:
            assert self.source in text, f"{self.name}: {self.source} is not shown"
