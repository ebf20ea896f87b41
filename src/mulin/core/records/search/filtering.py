"""Filtering a queryset to the rows that contain every search word, newest first.

The index is scanned from its newest row and each row's object is looked up as it comes, so the first
page of a very common word costs no more than that of a rare one. What the caller adds (the gate,
filters, `[:20]`) is tested on each object on the way.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import chain
from typing import Any, NamedTuple

from django.db import connections
from django.db.models import BigIntegerField, BooleanField, Exists, Expression, F, Func, Model, OuterRef, QuerySet

from mulin.core.records.models import Findable
from mulin.core.records.search.columns import build_regex_filter
from mulin.core.records.search.kinds import KEYS_PER_KIND, compute_search_key_offset, get_search_columns
from mulin.core.records.terms import OVERFLOW_TERM, encode_tag_as_term
from mulin.engines.text.query_parsing import build_numbered_word_regex, parse_search_question
from mulin.engines.text.tokens import Query, build_query_from_spellings, query

ROWS = Findable._meta.db_table
FTS_TABLE = "records_found"  # SQLite's full-text table over it
LONGEST = 200  # characters of a search text; the rest is ignored


class _Sql(NamedTuple):
    """A piece of SQL, and the parameters for its placeholders in their order."""

    text: str
    parameters: list[Any]


class IndexMatch(Func):
    """The SQL condition that an object's index row contains the words; the index table must be in FROM.

    All kinds of object share the index: a row's id is its kind's offset plus the object's own `key`.
    `marks` are index tags, of which the row must have one.
    """

    output_field = BooleanField()
    conditional = True

    def __init__(self, key: Expression | F, kind: str, query: Query, marks: Sequence[str]) -> None:
        super().__init__(key)
        self.kind = kind
        self.search_query = query
        self.marks = tuple(sorted({encode_tag_as_term(tag) for tag in marks}))

    def as_sqlite(self, compiler: Any, connection: Any) -> tuple[str, Sequence[Any]]:  # type: ignore[override]
        """Compile the match for SQLite, so that the full-text table drives the join."""
        key_sql, key_parameters = compiler.compile(self.source_expressions[0])
        parts = [self.search_query.fts5] if self.search_query.fts5 else []
        if self.marks:
            any_mark = " OR ".join(f'"{term}"' for term in self.marks)
            parts.append(f"({any_mark})")

        fts_query = " AND ".join(parts)
        offset = compute_search_key_offset(self.kind)
        last_id = offset + KEYS_PER_KIND - 1
        return (
            f"({FTS_TABLE} MATCH %s AND {FTS_TABLE}.rowid BETWEEN %s AND %s AND {key_sql} = {FTS_TABLE}.rowid - %s)",
            (fts_query, offset, last_id, *key_parameters, offset),
        )

    def as_postgresql(self, compiler: Any, connection: Any) -> tuple[str, Sequence[Any]]:
        """Compile the match for PostgreSQL as a join with the index table."""
        key_sql, key_parameters = compiler.compile(self.source_expressions[0])
        condition, condition_parameters = self._build_tsquery_sql()
        offset = compute_search_key_offset(self.kind)
        return f"({key_sql} = {ROWS}.id - %s AND {condition})", (*key_parameters, offset, *condition_parameters)

    def _build_tsquery_sql(self) -> tuple[str, list[Any]]:
        """Return the SQL condition that an index row is of this kind and has the words, with its parameters."""
        first_id = compute_search_key_offset(self.kind)
        last_id = first_id + KEYS_PER_KIND - 1
        of_kind = _Sql(f"{ROWS}.id BETWEEN %s AND %s", [first_id, last_id])

        has_words = self._build_phrase_sql()
        searches_for_words = bool(self.search_query.spellings)  # one entry for each word; none if there are only marks
        if searches_for_words:
            long_text = self._build_overflow_sql()
            has_words = _Sql(f"{has_words.text} OR ({long_text.text})", has_words.parameters + long_text.parameters)

        return f"{of_kind.text} AND ({has_words.text})", of_kind.parameters + has_words.parameters

    def _build_phrase_sql(self) -> _Sql:
        """Return the condition that an index row has each word's character pairs one after another.

        The index holds a Chinese text as overlapping pairs, so 停车位 is found as 停车 directly followed by 车位.
        `search_query.tsquery` says that in the syntax of PostgreSQL's full-text search.
        """
        phrases = [self.search_query.tsquery] if self.search_query.tsquery else []
        return _Sql(f"{ROWS}.terms @@ %s::tsquery", [self._join_with_marks(phrases)])

    def _join_with_marks(self, parts: Sequence[str]) -> str:
        """Return a tsquery that needs all of `parts` and one of the marks, if any: `a & b & ('m1' | 'm2')`."""
        if not self.marks:
            return " & ".join(parts)
        any_mark = " | ".join(f"'{term}'" for term in self.marks)
        return " & ".join([*parts, f"({any_mark})"])

    def _build_overflow_sql(self) -> _Sql:
        """Return the condition that the row of a long text has the words.

        For a long text, PostgreSQL cannot tell which character pair follows which. Such a row has `OVERFLOW_TERM`. It
        is found by the pairs in any order, and then checked with LIKE.
        """
        pairs_in_any_order = self.search_query.tsquery_any_length
        overflow_query = self._join_with_marks([f"'{OVERFLOW_TERM}'", pairs_in_any_order])

        # Each word must occur in one of its spellings, and each spelling has a LIKE pattern. A word with two spellings
        # and a word with one give: (text LIKE %s OR text LIKE %s) AND (text LIKE %s)
        patterns_by_word = self.search_query.like_any
        word_conditions = [" OR ".join([f"{ROWS}.text LIKE %s"] * len(patterns)) for patterns in patterns_by_word]
        has_all_words = " AND ".join(f"({condition})" for condition in word_conditions)
        return _Sql(f"{ROWS}.terms @@ %s::tsquery AND {has_all_words}", [overflow_query, *chain(*patterns_by_word)])


class RareWordMatch(IndexMatch):
    """An index match for rare words, which collects the matching keys first.

    A word's frequency over all kinds tells PostgreSQL nothing about this kind, and it would scan every row.
    """

    def as_postgresql(self, compiler: Any, connection: Any) -> tuple[str, Sequence[Any]]:
        """Compile the match as membership in an array of the matching keys."""
        key_sql, key_parameters = compiler.compile(self.source_expressions[0])
        condition, condition_parameters = self._build_tsquery_sql()
        subquery = f"SELECT {ROWS}.id - %s FROM {ROWS} WHERE {condition}"  # noqa: S608 - the table's own name
        offset = compute_search_key_offset(self.kind)
        return f"({key_sql} = ANY(ARRAY({subquery})))", (*key_parameters, offset, *condition_parameters)


class IndexOrder(Func):
    """An ordering expression that follows the search index's own key order."""

    output_field = BigIntegerField()

    def as_sqlite(self, compiler: Any, connection: Any) -> tuple[str, Sequence[Any]]:  # type: ignore[override]
        """Order by the rowid of the full-text table."""
        return f"{FTS_TABLE}.rowid", ()

    def as_postgresql(self, compiler: Any, connection: Any) -> tuple[str, Sequence[Any]]:
        """Order by the key of the index table."""
        return f"{ROWS}.id", ()


def _exclude_partial_number_matches[Row: Model](
    rows: QuerySet[Row], search_query: Query, columns: Sequence[str]
) -> QuerySet[Row]:
    """Drop rows in which a searched number occurs only as the end of a longer one (7号楼 in 17号楼)."""
    same_row = rows.model._default_manager.filter(pk=OuterRef("pk"))
    if not columns:
        return rows

    for spellings in search_query.spellings:
        if whole_number_regex := build_numbered_word_regex(spellings):
            # The index searches normalised text, but the columns hold it as written. So the index may have matched
            # something that these patterns cannot see, such as a full-width ７号楼. Such a row is kept.
            shows_spelling = Exists(same_row.filter(build_regex_filter("|".join(spellings), columns)))
            shows_whole_number = Exists(same_row.filter(build_regex_filter(whole_number_regex, columns)))
            is_matched_only_by_index = ~shows_spelling
            rows = rows.filter(shows_whole_number | is_matched_only_by_index)
    return rows


def filter_by_search[Row: Model](
    queryset: QuerySet[Row], kind: str, words: str, *, marks: Sequence[str] = (), few: bool = False, exact: bool = False
) -> QuerySet[Row]:
    """Filter rows to those with every search word and, if given, one of the index tags `marks`; newest first.

    With no word and no mark it returns every row, newest first. `few` says that a search of this kind usually finds
    few rows, as a search for a name does. The words are parsed as people type them (`parse_search_question`);
    `exact` takes them literally.
    """
    text = words[:LONGEST]
    search_query = query(text) if exact else build_query_from_spellings(parse_search_question(text))
    if not search_query and not marks:
        return queryset.order_by("-pk")

    queryset = _exclude_partial_number_matches(queryset, search_query, get_search_columns(kind))
    is_sqlite = connections[queryset.db].vendor == "sqlite"
    if few and not is_sqlite:
        return queryset.filter(RareWordMatch(F("pk"), kind, search_query, marks)).order_by("-pk")

    rows = queryset.filter(IndexMatch(F("pk"), kind, search_query, marks))
    index_table = FTS_TABLE if is_sqlite else ROWS
    rows.query.extra_tables += (index_table,)  # `IndexMatch` needs it in FROM
    return rows.order_by(IndexOrder().desc())
