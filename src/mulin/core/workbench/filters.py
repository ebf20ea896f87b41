"""The filters of a staff list. Together they are one GET form; each narrows a queryset or a plain sequence."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from functools import reduce
from operator import or_
from typing import Any, ClassVar

from django import forms
from django.db.models import Q, QuerySet
from django.http import QueryDict
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.forms.fields import DayField
from mulin.core.records.search import build_column_search_filter, contains_all_search_words
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.columns import Rows, resolve_attribute_path

LONGEST_SEARCH = 120


@dataclass(frozen=True)
class SearchFilter:
    """A list's search box: every word must occur in one of the `lookups`, unless `apply(rows, text)` is given.

    A saved view keeps the words only if they are `storable`, which a search for residents is not.
    """

    label: Text
    lookups: Sequence[str] = ()
    apply: Callable[[Any, str], Rows] | None = None
    name: str = "q"
    storable: bool = False
    kind: ClassVar[str] = "search"

    def build_fields(self) -> dict[str, forms.Field]:
        """Return the form field of the search box."""
        return {self.name: forms.CharField(label=str(self.label), max_length=LONGEST_SEARCH, required=False)}

    def filter_rows(self, rows: Rows, values: dict[str, Any]) -> Rows:
        """Keep the rows that match the search text."""
        if self.apply:
            return self.apply(rows, values[self.name])

        text = values[self.name]
        if isinstance(rows, QuerySet):
            return rows.filter(build_column_search_filter(text, self.lookups))
        return [row for row in rows if contains_all_search_words(text, self._iter_searched_texts(row))]

    def _iter_searched_texts(self, row: object) -> Iterator[str]:
        for lookup in self.lookups:
            yield str(resolve_attribute_path(row, lookup) or "")

    def describe(self, values: dict[str, Any]) -> str:
        """Return the search text, or "" if there is none."""
        return str(values[self.name])


@dataclass(frozen=True)
class ChoiceFilter:
    """A list filter with checkboxes for the values of a `lookup`, or applied by `apply(rows, ticked)`.

    With `count`, which gives the number of some rows for each value, the list shows a row of counts.
    """

    name: str
    label: Text
    choices: Iterable[tuple[object, Text]]
    lookup: str = ""
    apply: Callable[[Any, list[str]], Rows] | None = None
    count: Callable[[Any], Mapping[str, int]] | None = None
    kind: ClassVar[str] = "choices"

    def __post_init__(self) -> None:
        object.__setattr__(self, "choices", [(str(value), label) for value, label in self.choices])

    def build_fields(self) -> dict[str, forms.Field]:
        """Return the filter's multiple-choice form field."""
        errors = {"invalid_choice": _("选项无效，请重新选择。")}
        field = forms.MultipleChoiceField(
            label=str(self.label), choices=list(self.choices), required=False, error_messages=errors
        )
        return {self.name: field}

    def filter_rows(self, rows: Rows, values: dict[str, Any]) -> Rows:
        """Keep the rows that have one of the selected values."""
        ticked = values[self.name]
        lookup = self.lookup or self.name
        if self.apply:
            return self.apply(rows, ticked)
        if isinstance(rows, QuerySet):
            return rows.filter(**{f"{lookup}__in": ticked})
        return [row for row in rows if str(resolve_attribute_path(row, lookup)) in ticked]

    def describe(self, values: dict[str, Any]) -> str:
        """Return the labels of the selected choices, or "" if there are none."""
        return _("、").join(str(label) for value, label in self.choices if value in values[self.name])


def build_any_choice_filter(match: Callable[[str], Q]) -> Callable[[Any, list[str]], Rows]:
    """Return a filter function for a `ChoiceFilter` that keeps the rows meeting any selected condition."""
    return lambda rows, ticked: rows.filter(reduce(or_, map(match, ticked)))


@dataclass(frozen=True)
class DateFilter:
    """A list filter by date range, both ends included; for a datetime column the `lookup` ends in "__date"."""

    label: Text
    lookup: str
    first: str = "from"
    last: str = "to"
    kind: ClassVar[str] = "dates"

    def build_fields(self) -> dict[str, forms.Field]:
        """Return the form fields for the first and last date."""
        return {self.first: DayField(label=_("从"), required=False), self.last: DayField(label=_("到"), required=False)}

    def filter_rows(self, rows: Rows, values: dict[str, Any]) -> Rows:
        """Keep the rows within the date range."""
        first = values[self.first]
        last = values[self.last]
        if isinstance(rows, QuerySet):
            bounds = {f"{self.lookup}__gte": first, f"{self.lookup}__lte": last}
            return rows.filter(**{lookup: day for lookup, day in bounds.items() if day})

        kept_rows = []
        for row in rows:
            day = self._get_row_date(row)
            if day and (first or date.min) <= day <= (last or date.max):
                kept_rows.append(row)
        return kept_rows

    def _get_row_date(self, row: object) -> date | None:
        value: date | None = resolve_attribute_path(row, self.lookup.removesuffix("__date"))
        return to_local_date(value) if isinstance(value, datetime) else value

    def describe(self, values: dict[str, Any]) -> str:
        """Return the date range in words, or "" if neither date is given."""
        days = {"first": values[self.first], "last": values[self.last]}
        if all(days.values()):
            return _("%(first)s 至 %(last)s") % days
        if days["first"]:
            return _("%(first)s 起") % days
        if days["last"]:
            return _("%(last)s 止") % days
        return ""


@dataclass(frozen=True)
class FieldsFilter:
    """A menu of filter fields; `word(values)` describes their setting.

    Without `apply(rows, values)` the list's view applies them itself. `bounds` names the two fields of a range.
    """

    label: Text
    fields: Callable[[], dict[str, forms.Field]]
    word: Callable[[dict[str, Any]], str]
    apply: Callable[[Any, dict[str, Any]], Rows] | None = None
    bounds: tuple[str, str] | None = None
    kind: ClassVar[str] = "dates"

    def build_fields(self) -> dict[str, forms.Field]:
        """Return the filter's form fields."""
        return self.fields()

    def filter_rows(self, rows: Rows, values: dict[str, Any]) -> Rows:
        """Keep the rows that match, unless the view has already applied this filter."""
        return self.apply(rows, values) if self.apply else rows

    def describe(self, values: dict[str, Any]) -> str:
        """Return the filter's setting in words, or "" if nothing is typed."""
        return self.word(values)


Filter = SearchFilter | ChoiceFilter | DateFilter | FieldsFilter


class FilterForm(forms.Form):
    """The form of one list's filters, bound to the query string; an empty value counts as absent."""

    def __init__(self, query: QueryDict, filters: Sequence[Filter]) -> None:
        data = QueryDict(mutable=True)
        for name, values in query.lists():
            data.setlist(name, [value for value in values if value])
        super().__init__(data, auto_id="filter-%s")

        self.filters = [(list_filter, list_filter.build_fields()) for list_filter in filters]
        for _filter, fields in self.filters:
            self.fields.update(fields)

    def clean(self) -> dict[str, Any]:
        """Reject a range that ends before it begins."""
        for list_filter, _fields in self.filters:
            if isinstance(list_filter, DateFilter):
                self._check_range(list_filter.first, list_filter.last, _("结束日期不能早于开始日期。"))
            elif isinstance(list_filter, FieldsFilter) and list_filter.bounds:
                self._check_range(*list_filter.bounds, _("范围的终点不能小于起点。"))
        return self.cleaned_data

    def _check_range(self, low_name: str, high_name: str, message: str) -> None:
        low = self.cleaned_data.get(low_name)
        high = self.cleaned_data.get(high_name)
        if low is not None and high is not None and low > high:
            self.add_error(high_name, message)

    def filter_rows(self, rows: Rows, but: Filter | None = None) -> Rows:
        """Apply all filters except `but`.

        Invalid input gives no rows, so that nobody mistakes all rows for the result.
        """
        if not self.is_valid():
            return rows.none() if isinstance(rows, QuerySet) else []
        for list_filter, _fields in self.filters:
            if list_filter is but:
                continue
            is_set = list_filter.describe(self.cleaned_data)
            if is_set:
                rows = list_filter.filter_rows(rows, self.cleaned_data)
        return rows

    @property
    def controls(self) -> list[FilterControl]:
        """Return each filter with its bound fields, for the template."""
        controls = []
        for list_filter, fields in self.filters:
            bound_fields = [self[name] for name in fields]
            setting = list_filter.describe(self.cleaned_data) if self.is_valid() else ""
            controls.append(FilterControl(list_filter, bound_fields, setting))
        return controls


@dataclass(frozen=True)
class FilterControl:
    """A filter with its bound fields and its current setting in words."""

    filter: Filter
    fields: list[forms.BoundField]
    setting: str
