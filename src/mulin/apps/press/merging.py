"""Moving photos and praise when two records of one person are merged."""

from __future__ import annotations

from mulin.core.people import merging
from mulin.core.people.merging import MergeRules


def register_merging() -> None:
    """Register the foreign keys moved when duplicate residents are merged; a photo naming both keeps both."""
    merging.register("press", MergeRules(moves=("press.Photo_shown.person", "press.Praise.person")))
