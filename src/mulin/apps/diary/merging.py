"""Merging two duplicate records of one person in the diary."""

from mulin.core.people import merging


def register_merging() -> None:
    """Register the diary for merges; an entry tagged with both records keeps both tags."""
    merging.register("diary", merging.MergeRules(moves=("diary.DiaryEntry_people.person",)))
