"""Sorting, filtering and counting a table's rows by the cells of one column.

A blank cell's value is "". Whoever declined to answer is counted, but no search or order singles her out.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from django.db.models import Case, Count, Exists, IntegerField, OuterRef, Q, QuerySet, Subquery, TextField, Value, When
from django.db.models.functions import Cast, Coalesce, Concat, NullIf, StrIndex
from django.db.models.lookups import In, Range
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Row
from mulin.apps.rounds.rules.column_types import DATE, MONEY, PERSON, YES_NO
from mulin.apps.rounds.rules.columns import DECLINED, Column
from mulin.core.db.natural_order import build_text_sort_key
from mulin.core.questions import NUMBER, ONE
from mulin.core.records.search import contains_all_search_words
from mulin.core.records.search.columns import build_words_or_code_filter
from mulin.core.refusals import Refusal

NO_ROWS = Q(pk__in=[])
RANGE_TYPES = (NUMBER, MONEY, DATE)
MOST_COMPUTED_ROWS = 10_000  # only joined tables have more; SQLite limits the keys in a query
_KEYS_PER_PART = 1000
PERSON_MARK = "#"  # between a name and the resident's uuid, which keeps namesakes apart in a count

ValueCounts = Counter[tuple[int, str]]  # by the key of the table and the value


class TooManyRows(Refusal):
    """Raised when a column's cells would have to be computed for more than `MOST_COMPUTED_ROWS`."""


def require_computable(rows: QuerySet[Row]) -> None:
    """Refuse to compute a column for too many rows."""
    if rows.count() > MOST_COMPUTED_ROWS:
        message = _("汇总超过 %(n)s 行时，不能按年龄、电话、经办人等列查找、排序或统计。请打开各社区的表。")
        raise TooManyRows(message % {"n": MOST_COMPUTED_ROWS})


def blank_if_null(expression: Any) -> Coalesce:
    """Return an expression's text, with "" in place of NULL."""
    return Coalesce(expression, Value(""), output_field=TextField())


@dataclass(frozen=True)
class StoredCells:
    """Cells that the database can read: `value` and `order` are expressions on a row.

    The `order` of numbers, amounts and dates is their `Answer.number`.
    """

    value: Any
    order: Any
    match_words: Callable[[str], Q] = lambda _words: NO_ROWS

    def match_values(self, values: Collection[str]) -> Q:
        """Return a `Q` for the rows that hold one of these values."""
        return Q(In(self.value, list(values))) if values else NO_ROWS

    def match_range(self, low: int, high: int) -> Q:
        """Return a `Q` for the rows whose number lies between two others, or is one of them."""
        return Q(Range(self.order, (low, high)))

    def count_values(self, rows: QuerySet[Row]) -> ValueCounts:
        """Count the rows that hold each value."""
        groups = rows.order_by().values("table", counted=self.value).annotate(row_count=Count("pk"))
        return Counter({(group["table"], group["counted"]): group["row_count"] for group in groups})

    def list_values(self, rows: QuerySet[Row]) -> Iterable[tuple[int, str]]:
        """Return each row's key with its value."""
        return rows.order_by().values_list("pk", self.value)


@dataclass(frozen=True)
class ComputedCells:
    """Cells that are computed, decrypted or masked before they are shown; the database gets the keys of their rows.

    `load` returns the whole table's values by row, in a fixed number of queries.
    """

    load: Callable[[], Mapping[int, str]]
    compute_number: Callable[[str], int | None] = lambda _value: None

    @cached_property
    def _values(self) -> Mapping[int, str]:
        return self.load()

    @cached_property
    def _numbers_by_value(self) -> dict[str, int | None]:
        return {value: self.compute_number(value) for value in set(self._values.values())}

    def _match(self, is_wanted: Callable[[str], bool]) -> Q:
        wanted_values = set(filter(is_wanted, set(self._values.values())))
        wanted_ids = {row_id for row_id, value in self._values.items() if value in wanted_values}
        other_ids = self._values.keys() - wanted_ids
        return Q(pk__in=sorted(wanted_ids)) if len(wanted_ids) <= len(other_ids) else ~Q(pk__in=sorted(other_ids))

    @property
    def order(self) -> Case:
        """A row's place in the text of the sorted keys, which is far cheaper than a `When` for each row."""
        values = set(self._values.values()) - {"", DECLINED}
        ranks = {value: (self._numbers_by_value[value] or 0, build_text_sort_key(value)) for value in values}
        row_ids = sorted(row_id for row_id, value in self._values.items() if value in ranks)
        row_ids.sort(key=lambda row_id: ranks[self._values[row_id]])

        # The text is searched once for each row, so it is cut into parts.
        own_key = Concat(Value("("), Cast("pk", TextField()), Value(")"), output_field=TextField())
        parts = []
        offset = 0
        for start in range(0, len(row_ids), _KEYS_PER_PART):
            part_ids = row_ids[start : start + _KEYS_PER_PART]
            sorted_keys = "".join(f"({row_id})" for row_id in part_ids)
            parts.append(When(pk__in=part_ids, then=StrIndex(Value(sorted_keys), own_key) + offset))
            offset += len(sorted_keys)
        return Case(*parts, default=Cast(Value(None), IntegerField()))  # PostgreSQL does not order by a bare NULL

    def match_words(self, words: str) -> Q:
        """Return a `Q` for the rows whose value has all these words."""
        return self._match(lambda value: value != DECLINED and contains_all_search_words(words, [value]))

    def match_values(self, values: Collection[str]) -> Q:
        """Return a `Q` for the rows that hold one of these values."""
        return self._match(lambda value: value in values)

    def match_range(self, low: int, high: int) -> Q:
        """Return a `Q` for the rows whose number lies between two others, or is one of them."""

        def is_in_range(value: str) -> bool:
            number = self._numbers_by_value[value]
            return number is not None and low <= number <= high

        return self._match(is_in_range)

    def count_values(self, rows: QuerySet[Row]) -> ValueCounts:
        """Count the rows that hold each value."""
        keys = rows.order_by().values_list("table", "pk")
        return Counter((table_id, self._values.get(row_id, "")) for table_id, row_id in keys)

    def list_values(self, rows: QuerySet[Row]) -> Iterable[tuple[int, str]]:
        """Return each row's key with its value."""
        return [(row_id, self._values.get(row_id, "")) for row_id in rows.order_by().values_list("pk", flat=True)]


Cells = StoredCells | ComputedCells


def read_shown_answer(column: Column, field: Any = "value") -> Subquery:
    """Return an expression for a field of the answer that a row's cell shows."""
    return Subquery(Answer.objects.filter(shown_in=OuterRef("pk"), column=column.key).values_list(field)[:1])


def match_answer_words(keys: Collection[str], words: str) -> Q:
    """Return a `Q` for the rows in which the answer to one of these columns has all the words."""
    answers = Answer.objects.filter(shown_in=OuterRef("pk"), column__in=keys).exclude(value=DECLINED)
    return Q(Exists(answers.filter(build_words_or_code_filter(words, ["value", "note"]))))


def order_by_text(value: Any) -> NullIf:
    """Return the order of a text, in which declined answers stand among the blanks."""
    filled_value = NullIf(value, Value(""), output_field=TextField())
    return NullIf(filled_value, Value(DECLINED), output_field=TextField())


def build_answer_cells(column: Column) -> StoredCells:
    """Return the cells of a column whose values stay in the table."""
    value = read_shown_answer(column)
    order: Any = order_by_text(value)
    if column.kind in RANGE_TYPES:
        order = read_shown_answer(column, "number")
    elif column.kind in {ONE, YES_NO}:
        ranks = [When(value=option, then=rank) for rank, option in enumerate(column.options) if option != DECLINED]
        order = read_shown_answer(column, Case(*ranks)) if ranks else order
    elif column.kind == PERSON:
        marked_name = Concat("value", Value(PERSON_MARK), Cast("person__uuid", TextField()), output_field=TextField())
        value = read_shown_answer(column, Case(When(person=None, then="value"), default=marked_name))
    return StoredCells(blank_if_null(value), order, lambda words: match_answer_words([column.key], words))
