"""Moving objections to the surviving record when two records of a person are merged."""

from __future__ import annotations

from mulin.core.people import merging
from mulin.core.people.merging import MergeRules


def register_merging() -> None:
    merging.register("deliberation", MergeRules(moves=("deliberation.ResolutionObjection.person",)))
