"""Moving objections to the surviving record when two records of a person are merged."""

from __future__ import annotations

from mulin.core.people import merging
from mulin.core.people.merging import Part


def register() -> None:
    merging.register("deliberation", Part(moves=("deliberation.ResolutionObjection.person",)))
