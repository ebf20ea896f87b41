"""A column as something to sort, filter and count by, and its parameters in the table's address."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from decimal import Decimal
from functools import cached_property
from typing import Any
from uuid import UUID

from django import forms
from django.db.models import Case, Q, QuerySet, Value, When
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Row
from mulin.apps.rounds.queries.cells import PERSON_MARK, RANGE_TYPES, Cells, StoredCells, ValueCounts, order_by_text
from mulin.apps.rounds.rules.column_types import DATE, NUMBER_LIMIT, NUMBER_SCALE, PERSON, compute_number
from mulin.apps.rounds.rules.columns import DECLINED, DECLINED_OR_UNSURE, Column, translate_wording
from mulin.apps.rounds.rules.formula_results import FAILED
from mulin.core import parsing
from mulin.core.forms.fields import DayField
from mulin.core.i18n.date_formats import format_year_month
from mulin.core.people.facts.criteria import describe_range
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.questions import MANY, ONE, TEXT
from mulin.core.records.search import contains_all_search_words
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.filters import LONGEST_SEARCH, FieldsFilter

# in an address, in place of a value
BLANK = "(blank)"
FILLED = "(filled)"
UNREADABLE = "(unreadable)"  # a text in a column of numbers or dates
_MONTH = re.compile(r"([1-9][0-9]{3})-(0[1-9]|1[0-2])")


class _ValuesField(forms.MultipleChoiceField):
    """The values that a column is filtered by; a text column can hold any."""

    def __init__(self, *, former_options: Mapping[str, str], **arguments: Any) -> None:
        super().__init__(**arguments)
        self._former_options = former_options

    def to_python(self, value: Any) -> list[str]:
        """Return the ticked values; a saved view or a bookmark may have an option's earlier name."""
        return list(dict.fromkeys(self._former_options.get(text, text) for text in super().to_python(value) or ()))

    def valid_value(self, value: str) -> bool:
        """Accept an option or any text that a cell could hold, except a declined answer and a forbidden topic."""
        if value == DECLINED or "\x00" in value:
            return False
        return super().valid_value(value) or not find_forbidden_topic(value)


def _to_number(bound: date | Decimal | int) -> int:
    return bound.toordinal() if isinstance(bound, date) else int(bound * NUMBER_SCALE)


@dataclass(frozen=True)
class Facet:
    """A column of one of the column types (`kind`). Its cells are built only if a request uses them.

    Unless it `lists_values`, its count only tells filled cells from blank ones. Dates are counted by month.
    `choices` has labels by value.
    """

    key: str
    label: Text
    build_cells: Callable[[], Cells]
    kind: str = TEXT
    choices: Mapping[str, Text] = field(default_factory=dict)
    lists_values: bool = True
    column: Column | None = None

    @cached_property
    def cells(self) -> Cells:
        """The column's cells."""
        return self.build_cells()

    @property
    def sort(self) -> str:
        """The name of the column's order, in the address and in the query."""
        return "by_" + re.sub(r"[\W_]+", "_", self.key)

    @property
    def values_parameter(self) -> str:
        """The parameter that holds the ticked values."""
        return f"is.{self.key}"

    @property
    def parameters(self) -> list[str]:
        """All parameters of the column's filter."""
        return [f"{prefix}.{self.key}" for prefix in ("is", "has", "from", "to")]

    def find_person_uuid(self, value: str) -> UUID | None:
        """Return the resident whom a counted value names."""
        return parsing.parse_uuid(value.rpartition(PERSON_MARK)[2]) if self.kind == PERSON else None

    def describe_value(self, value: str) -> str:
        """Return a counted value in the reader's language."""
        labels = {BLANK: _("未填写"), FILLED: _("已填写"), UNREADABLE: _("格式不符"), **self.choices}
        if value in labels:
            return str(labels[value])
        if self.find_person_uuid(value):
            return value.rpartition(PERSON_MARK)[0]
        if self.kind == DATE and (month := _MONTH.fullmatch(value)):
            return format_year_month(date(int(month[1]), int(month[2]), 1))
        return translate_wording(value) if value in {*DECLINED_OR_UNSURE, FAILED} else value

    @property
    def _lists_numbers(self) -> bool:
        return self.kind in RANGE_TYPES and self.lists_values and not self.choices

    def _list_counted_values(self, value: str) -> Sequence[str]:
        """Return the values under which a cell is counted."""
        if not value:
            return [BLANK]
        if value in DECLINED_OR_UNSURE:
            return [value]
        if self.kind == MANY and self.column:
            return self.column.list_chosen_options(value) or [value]
        if self._lists_numbers and self.column and value != FAILED:
            if compute_number(self.column, value) is None:
                return [UNREADABLE]
            return [value.rpartition("-")[0] if self.kind == DATE else value]
        return [value if self.lists_values else FILLED]

    def group_rows(self, rows: QuerySet[Row]) -> dict[str, list[int]]:
        """Return the keys of the rows that are counted under each value."""
        row_ids_by_value = defaultdict(list)
        for row_id, value in self.cells.list_values(rows):
            row_ids_by_value[value].append(row_id)

        groups = defaultdict[str, list[int]](list)
        for value, row_ids in row_ids_by_value.items():
            for counted_value in self._list_counted_values(value):
                groups[counted_value] += row_ids
        return dict(groups)

    def count_rows(self, rows: QuerySet[Row]) -> ValueCounts:
        """Count rows by table and value; one with several options counts under each."""
        counts: ValueCounts = Counter()
        for (table_id, value), row_count in self.cells.count_values(rows).items():
            for counted_value in self._list_counted_values(value):
                counts[table_id, counted_value] += row_count
        return counts

    def match_words(self, words: str) -> Q:
        """Return a `Q` for the rows whose cell shows all these words."""
        if not self.choices:
            return self.cells.match_words(words)

        values = [value for value, label in self.choices.items() if contains_all_search_words(words, [str(label)])]
        return self.cells.match_values([value for value in values if value != DECLINED])

    def _match_ticked(self, rows: QuerySet[Row], ticked: list[str]) -> Q:
        values = {"" if value == BLANK else value for value in ticked}
        if self.kind == MANY or self._lists_numbers:
            stored_values = {value for _table_id, value in self.cells.count_values(rows)}
            values = {value for value in stored_values if set(ticked) & set(self._list_counted_values(value))}

        is_ticked = self.cells.match_values(values)
        if FILLED in ticked:
            is_ticked |= ~self.cells.match_values(["", *DECLINED_OR_UNSURE])
        return is_ticked

    def _build_bound_field(self, label: str) -> forms.Field:
        if self.kind == DATE:
            return DayField(label=label, required=False)
        return forms.DecimalField(
            label=label, required=False, min_value=-NUMBER_LIMIT, max_value=NUMBER_LIMIT, decimal_places=4
        )

    def _build_fields(self) -> dict[str, forms.Field]:
        values_name, words_name, low_name, high_name = self.parameters
        errors = {"invalid_choice": _("不能按此项筛选。")}
        former_options = dict(self.column.former_options) if self.column else {}
        values_field = _ValuesField(
            former_options=former_options, choices=list(self.choices.items()), required=False, error_messages=errors
        )
        fields: dict[str, forms.Field] = {values_name: values_field}
        if self.kind in RANGE_TYPES:
            fields[low_name] = self._build_bound_field(_("从"))
            fields[high_name] = self._build_bound_field(_("到"))
        elif not self.choices:
            fields[words_name] = forms.CharField(label=_("包含文字"), max_length=LONGEST_SEARCH, required=False)
        return fields

    def _filter_rows(self, rows: QuerySet[Row], settings: dict[str, Any]) -> QuerySet[Row]:
        ticked, words, low, high = map(settings.get, self.parameters)
        if ticked:
            rows = rows.filter(self._match_ticked(rows, ticked))
        if words:
            rows = rows.filter(self.match_words(words))
        if low is None and high is None:
            return rows

        lowest = _to_number(-NUMBER_LIMIT if low is None else low)
        highest = _to_number(NUMBER_LIMIT if high is None else high)
        return rows.filter(self.cells.match_range(lowest, highest))

    def _describe_settings(self, settings: dict[str, Any]) -> str:
        ticked, words, low, high = map(settings.get, self.parameters)
        parts = [_("、").join(map(self.describe_value, ticked or ())), words]
        if low is not None or high is not None:
            parts.append(describe_range((low, high)))
        return _("；").join(filter(None, parts))

    @cached_property
    def filter(self) -> FieldsFilter:
        """The column's filter: by values, and by words or a range."""
        *_others, low_name, high_name = self.parameters
        return FieldsFilter(
            self.label, self._build_fields, self._describe_settings, self._filter_rows, bounds=(low_name, high_name)
        )


def hide_values(facet: Facet) -> Facet:
    """Return a column by which rows are sorted, filtered and counted only as filled or blank."""

    def build_cells() -> StoredCells:
        value = Case(When(facet.cells.match_values([""]), then=Value("")), default=Value(FILLED))
        return StoredCells(value, order_by_text(value))

    return replace(facet, build_cells=build_cells, kind=ONE, choices={FILLED: _("已填写")}, lists_values=False)
