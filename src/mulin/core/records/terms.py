"""The search terms of a text as each database stores them: one line on SQLite, a `tsvector` on PostgreSQL."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Sequence
from typing import Any

from django.db import models

from mulin.engines.text.tokens import index_terms

OVERFLOW_TERM = "0long"  # PostgreSQL: positions ran out, so the text itself has to be searched too
MAX_POSITION = 16_383  # how far into a text PostgreSQL keeps positions
MAX_POSITIONS_PER_TERM = 255  # how many it keeps for one term


def encode_tag_as_term(tag: str) -> str:
    """Encode a tag as a search term that begins with a digit, so that no typed word can match it.

    Examples
    --------
    >>> encode_tag_as_term("login:1") == encode_tag_as_term("login:1") != encode_tag_as_term("login:2")
    True
    """
    return "0" + hashlib.blake2b(tag.encode("utf-8", "surrogatepass"), digest_size=10).hexdigest()


def build_search_terms(text: str, marks: Iterable[str] = ()) -> str:
    """Return the search terms of a text's tags and then of the text, separated by spaces."""
    return " ".join([*map(encode_tag_as_term, sorted(set(marks))), index_terms(text)]).strip()


def compute_term_positions(terms: Sequence[str]) -> dict[str, list[int]]:
    """Return the positions of each term, counted from 1."""
    positions: dict[str, list[int]] = {}
    for position, term in enumerate(terms, 1):
        positions.setdefault(term, []).append(position)
    return positions


def exceeds_tsvector_limits(terms: str) -> bool:
    """Return whether PostgreSQL could not store every position of these terms.

    Examples
    --------
    >>> exceeds_tsvector_limits(build_search_terms("灯" * 200)), exceeds_tsvector_limits(build_search_terms("灯" * 300))
    (False, True)
    """
    term_list = terms.split()
    if len(term_list) > MAX_POSITION:
        return True
    return any(len(positions) > MAX_POSITIONS_PER_TERM for positions in compute_term_positions(term_list).values())


def format_tsvector(terms: str) -> str:
    """Format search terms as a PostgreSQL `tsvector` literal; tag terms get no position.

    Examples
    --------
    >>> format_tsvector("0long ntbcbpqb bpqb")
    '0long ntbcbpqb:2 bpqb:3'
    """
    lexemes = []
    for term, positions in compute_term_positions(terms.split()).items():
        if term.startswith("0"):  # a tag, or `OVERFLOW_TERM`
            lexemes.append(term)
        else:
            stored = [str(position) for position in positions[:MAX_POSITIONS_PER_TERM] if position <= MAX_POSITION]
            # A term that occurs only after `MAX_POSITION` gets 1 as a placeholder. Its real position is not needed:
            # such a text has `OVERFLOW_TERM`, and is searched by a query that ignores positions.
            position_list = ",".join(stored) if stored else "1"
            lexemes.append(f"{term}:{position_list}")
    return " ".join(lexemes)


class TermsField(models.TextField):
    """A model field of search terms; PostgreSQL returns them in its own form, so compare them in SQL."""

    def db_type(self, connection: Any) -> str | None:
        """Return the column type: `tsvector` on PostgreSQL, text elsewhere."""
        return "tsvector" if connection.vendor == "postgresql" else super().db_type(connection)

    def get_db_prep_save(self, value: Any, connection: Any) -> Any:
        """Convert the search terms to a `tsvector` literal on PostgreSQL."""
        prepared = super().get_db_prep_save(value, connection)
        if connection.vendor == "postgresql" and isinstance(prepared, str):
            return format_tsvector(prepared)
        return prepared
