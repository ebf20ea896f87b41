"""Full-text search over the texts of any model.

Code that writes a text calls `index_search_text(kind, pk, text, marks=)` in the same transaction, and
`remove_from_search_index(kind, pks)` when it is deleted. `filter_by_search(rows, kind, words, marks=)` narrows rows
to those that contain every word, newest first; the gate still decides who may see them. A `SearchKind` is
registered once with `register` in `AppConfig.ready`: from then on `mulin verify` compares the index with the
texts, and `mulin reindex` rebuilds it.

A mark is an exact tag of a text (its owner, its community). `marks=` names tags of which a text must
bear at least one; other texts are not even examined.
"""

from mulin.core.records.search.columns import build_column_search_filter, contains_all_search_words
from mulin.core.records.search.filtering import filter_by_search
from mulin.core.records.search.indexing import (
    index_search_text,
    index_search_texts,
    refresh_search_index,
    remove_from_search_index,
)
from mulin.core.records.search.kinds import SearchKind, SearchText, list_search_kinds, register
from mulin.core.records.search.rebuilding import rebuild_search_index, verify_search_kind

__all__ = [
    "SearchKind",
    "SearchText",
    "build_column_search_filter",
    "contains_all_search_words",
    "filter_by_search",
    "index_search_text",
    "index_search_texts",
    "list_search_kinds",
    "rebuild_search_index",
    "refresh_search_index",
    "register",
    "remove_from_search_index",
    "verify_search_kind",
]
