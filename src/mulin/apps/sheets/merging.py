"""The handling of filled lists when two records of one person are merged."""

from mulin.core.people import merging


def register_merging() -> None:
    """Register the merge rule for filled lists; a list that names both records keeps both."""
    merging.register("sheets", merging.MergeRules(moves=("sheets.Listed.person",)))
