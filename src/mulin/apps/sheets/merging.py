"""The handling of filled lists when two records of one person are merged."""

from mulin.core.people import merging


def register_merging() -> None:
    """Register how filled forms' lists follow a merge of duplicate residents; a list naming both keeps both."""
    merging.register("sheets", merging.MergeRules(moves=("sheets.Listed.person",)))
