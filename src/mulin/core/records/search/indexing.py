"""Adding texts to the search index and removing them, in the transaction that changes the texts."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import islice

from django.db import connections
from django.db.utils import DEFAULT_DB_ALIAS

from mulin.core.records.models import Findable
from mulin.core.records.search.kinds import SearchText, compute_search_key_offset, get_search_kind
from mulin.core.records.terms import OVERFLOW_TERM, build_search_terms, exceeds_tsvector_limits
from mulin.engines.text.tokens import normal

BATCH = 500


def iter_batches[One](many: Iterable[One]) -> Iterator[list[One]]:
    """Yield the items in lists of at most `BATCH`."""
    iterator = iter(many)
    while batch := list(islice(iterator, BATCH)):
        yield batch


def build_index_row(kind: str, search_text: SearchText, vendor: str) -> Findable:
    """Build the unsaved search index row of a text."""
    key = compute_search_key_offset(kind) + search_text.pk
    terms = build_search_terms(search_text.text, search_text.marks)
    if vendor == "postgresql" and exceeds_tsvector_limits(terms):
        # PostgreSQL cannot keep all positions of these terms, so the row is flagged and its text is searched too.
        return Findable(id=key, terms=f"{OVERFLOW_TERM} {terms}", text=normal(search_text.text))
    return Findable(id=key, terms=terms, text="")


def index_search_texts(kind: str, texts: Iterable[SearchText], *, using: str = DEFAULT_DB_ALIAS) -> None:
    """Add many texts to the search index, replacing earlier versions."""
    vendor = connections[using].vendor
    rows = Findable.objects.using(using)
    for batch in iter_batches(texts):
        rows.bulk_create(
            [build_index_row(kind, text, vendor) for text in batch],
            update_conflicts=True,
            unique_fields=["id"],
            update_fields=["terms", "text"],
        )


def index_search_text(kind: str, pk: int, text: str, *, marks: Sequence[str] = ()) -> None:
    """Add one object's text to the search index, replacing an earlier version."""
    index_search_texts(kind, [SearchText(pk, text, marks)])


def remove_from_search_index(kind: str, pks: Iterable[int]) -> None:
    """Remove objects' texts from the search index."""
    for batch in iter_batches(pks):
        Findable.objects.filter(id__in=[compute_search_key_offset(kind) + pk for pk in batch]).delete()


def refresh_search_index(kind: str, pks: Sequence[int]) -> None:
    """Reindex some objects from their current texts, removing those that no longer have one."""
    for batch in iter_batches(pks):
        texts = list(get_search_kind(kind).texts(batch))
        index_search_texts(kind, texts)
        remove_from_search_index(kind, set(batch) - {text.pk for text in texts})
