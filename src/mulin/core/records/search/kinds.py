"""The registry of searchable kinds of object, and each kind's key range in the index.

A row's key in the index is the start of the kind's range plus the object's primary key: one integer
gives both, and within a range the keys are in order of creation.
"""

from __future__ import annotations

import zlib
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from django.utils.functional import Promise

from mulin.core.registry import Registry

# A key stays below 2**56. SQLite stores larger ones in nine bytes, which 3.40 (Debian 12) misreads when it walks its
# full-text index from the newest row: a search then silently skips rows.
KEYS_PER_KIND = 1 << 34
KINDS = 1 << 22


class SearchText(NamedTuple):
    """The searchable text of one object."""

    pk: int
    text: str
    marks: Sequence[str] = ()  # tags, indexed so that no typed word matches them


@dataclass(frozen=True)
class SearchKind:
    """A kind of object that full-text search can find.

    Attributes
    ----------
    name, title
        Its code, and what people call it.
    size
        How many objects there are.
    texts
        Their texts in ascending order of the primary key: of all (None), or of some.
    columns
        The lookups that hold those texts. The index finds 7号楼 in 17号楼 too; these tell the two apart.
    """

    name: str
    title: str | Promise
    size: Callable[[], int]
    texts: Callable[[Sequence[int] | None], Iterator[SearchText]]
    columns: Sequence[str] = ()


_kinds: Registry[str, SearchKind] = Registry()


def compute_search_key_offset(kind: str) -> int:
    """Return where an object type's keys start in the search index; an object's key is this plus its pk.

    Examples
    --------
    >>> start = compute_search_key_offset("voice")
    >>> start % KEYS_PER_KIND, start < 2**56, start != compute_search_key_offset("matter")
    (0, True, True)
    """
    range_number = zlib.crc32(kind.encode()) % KINDS
    return range_number * KEYS_PER_KIND


def register(kind: SearchKind) -> None:
    """Register a type of object for full-text search, replacing one of the same name.

    Raises
    ------
    ValueError
        Its range is already another's: it needs another name.
    """
    taken_offsets = {compute_search_key_offset(name) for name in _kinds if name != kind.name}
    if compute_search_key_offset(kind.name) in taken_offsets:
        raise ValueError(kind.name)
    _kinds.add(kind.name, kind)


def list_search_kinds() -> list[SearchKind]:
    return list(_kinds.values())


def get_search_columns(name: str) -> Sequence[str]:
    """Return the field lookups that hold a searchable object type's texts, if it declares any."""
    return _kinds[name].columns if name in _kinds else ()


def get_search_kind(name: str) -> SearchKind:
    """Return the searchable object type with this name."""
    return _kinds[name]
