"""The counts above a table. Each toggles its own filter, and obeys all the others."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import filterfalse, islice
from typing import Any

from django.db.models import Count, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.desk.facets import BLANK, UNREADABLE, Facet
from mulin.apps.rounds.desk.table_query import CONTACT, DOOR, HANDLER, NAME, STATE_LABELS, TableQuery
from mulin.apps.rounds.desk.totals import describe_left_out, format_total
from mulin.apps.rounds.models import Row
from mulin.apps.rounds.queries.numbers import Total
from mulin.apps.rounds.queries.rows import DONE, PENDING, PURPOSE
from mulin.apps.rounds.rules.column_types import CHOICE_TYPES, DATE, MONEY
from mulin.apps.rounds.rules.columns import DECLINED, MOST_COLUMNS, Column
from mulin.apps.rounds.rules.formula_results import FAILED
from mulin.core.access.grid_workers import get_grid_worker_names
from mulin.core.dates import to_local_date
from mulin.core.people.access_log import log_person_access
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.places.grids import NO_GRID, get_grid_title
from mulin.core.workbench.action_pages import Text

COUNTED_BY = "by"  # the parameter that names a column, or one of these two
BY_STATE = "row_state"
BY_GRID = "row_grid"
MOST_VALUES = 20  # of a column without options, the commonest are listed
MOST_MONTHS = 60
MOST_UNFOLDED = 6
MOST_SHOWN_SUMS = 3
OTHERS = ""  # the value of the group of all that are not listed


@dataclass(frozen=True)
class RowCount:
    """The number of rows with a value. `url` toggles its filter, and is empty if there must be none.

    A group with `sums` shows the main one as its `figure`, and its rows and the other sums as `details`.
    """

    value: str
    label: Text
    number: int
    url: str = ""
    is_ticked: bool = False
    tone: str = ""
    sums: Mapping[str, Total] = field(default_factory=dict)
    figure: str = ""
    details: Sequence[str] = ()


@dataclass(frozen=True)
class AreaProgress:
    """How far one grid has come. They stand in their own order, and are never ranked."""

    title: str
    done: int
    total: int
    url: str = ""
    is_current: bool = False


def choose_tone(column: Column, value: str) -> str:
    """Return the colour that a value has from its column's ticks, or ""."""
    options = set(column.list_chosen_options(value))
    if options & {*column.urgent, *column.reported}:
        return "warm"
    return ""


def choose_main_column(table_query: TableQuery) -> Column | None:
    """Return the summed column that says most: the last computed one, else the first of amounts, else the first."""
    columns = table_query.summed_columns
    computed_columns = [column for column in reversed(columns) if column.formula]
    amount_columns = [column for column in columns if column.kind == MONEY]
    return next(iter([*computed_columns, *amount_columns, *columns]), None)


def choose_shown_sums(table_query: TableQuery, most: int) -> list[Column]:
    """Return the main column and the first other summed ones, in the table's order."""
    main_column = choose_main_column(table_query)
    other_columns = [column for column in table_query.summed_columns if column != main_column]
    return [column for column in table_query.summed_columns if column not in other_columns[most - 1 :]]


def _build_count(
    table_query: TableQuery, parameter: str, value: str, label: Text, number: int, *, tone: str = ""
) -> RowCount:
    if value == DECLINED:
        return RowCount(value, label, number)

    ticked = table_query.request.GET.getlist(parameter)
    toggled = [other for other in ticked if other != value] if value in ticked else [*ticked, value]
    return RowCount(value, label, number, table_query.build_url({parameter: toggled}), value in ticked, tone)


def list_value_counts(table_query: TableQuery, facet: Facet) -> list[RowCount]:
    """Count a column's values under the other filters."""
    numbers = Counter[str]()
    for (_table_id, value), number in facet.count_rows(table_query.filter_rows(but=facet.filter)).items():
        numbers[value] += number
    return _list_counts(table_query, facet, numbers)


def list_groups(
    table_query: TableQuery, facet: Facet, rows: QuerySet[Row], columns: Sequence[Column]
) -> list[RowCount]:
    """Group some rows by a column's values, each group with the totals of these columns."""
    groups = facet.group_rows(rows)
    counts = _list_counts(table_query, facet, Counter({value: len(row_ids) for value, row_ids in groups.items()}))

    listed_groups = {count.value: groups.pop(count.value, []) for count in counts}
    listed_groups[OTHERS] = [row_id for row_ids in groups.values() for row_id in row_ids]
    sums = table_query.numbers.sum_groups(rows, columns, listed_groups)
    return [replace(count, sums=sums[count.value]) for count in counts]


def _list_counts(table_query: TableQuery, facet: Facet, numbers: Counter[str]) -> list[RowCount]:
    """List a column's options in order, then the commonest other values, or its latest months in order.

    A cell that names a forbidden topic is counted only under 其他, which is no filter.
    """
    options = [value for value in facet.choices if numbers[value] or len(facet.choices) <= MOST_VALUES]
    last_values = [value for value in (FAILED, UNREADABLE, DECLINED, BLANK) if numbers[value]]
    typed_values = sorted(numbers.keys() - {*options, *last_values}, key=lambda value: (-numbers[value], value))
    if facet.kind == DATE:
        listed_values = sorted(typed_values)[-MOST_MONTHS:]
    else:
        listed_values = list(islice(filterfalse(find_forbidden_topic, typed_values), MOST_VALUES))
    ticked = table_query.form.cleaned_data.get(facet.values_parameter, [])
    values = dict.fromkeys([*options, *listed_values, *last_values, *ticked])

    counts = []
    for value in values:
        tone = choose_tone(facet.column, value) if facet.column else ""
        label = facet.describe_value(value)
        counts.append(_build_count(table_query, facet.values_parameter, value, label, numbers[value], tone=tone))
    if unlisted_number := sum(numbers[value] for value in typed_values if value not in values):
        counts.append(RowCount(OTHERS, _("其他"), unlisted_number))

    named_uuids = [facet.find_person_uuid(value) for value in values if numbers[value]]
    if subjects := set(filter(None, named_uuids)):
        log_person_access(subjects, field="dealings", purpose=PURPOSE, viewer=table_query.viewer, now=table_query.now)
    return counts


class CountStrip:
    """The strip above a table; nothing is counted until its template asks. Its groups have up to `most_sums` sums."""

    def __init__(self, table_query: TableQuery, most_sums: int = MOST_COLUMNS) -> None:
        self.table_query = table_query
        self.main_column = choose_main_column(table_query)
        self.summed_columns = choose_shown_sums(table_query, most_sums)

    @cached_property
    def _labels(self) -> dict[str, Text]:
        facets = [facet for facet in self.table_query.facets.values() if not (facet.column and facet.column.hidden)]
        is_handed_out = self.table_query.is_handed_out
        left_out_keys = {NAME, DOOR} if is_handed_out else {NAME, DOOR, HANDLER, CONTACT}
        labels = {facet.key: facet.label for facet in facets if facet.key not in left_out_keys}
        if is_handed_out:
            labels[BY_STATE] = _("进展")
        if self.table_query.grids.grids:
            labels[BY_GRID] = _("网格")
        return labels

    @cached_property
    def key(self) -> str:
        """What is counted: by default the first column of options, else the progress; "" for nothing."""
        keys = [self.table_query.request.GET.get(COUNTED_BY, "")]
        if first_column := self.table_query.find_first_column(*CHOICE_TYPES):
            keys.append(first_column.key)
        if self.summed_columns and (date_column := self.table_query.find_first_column(DATE)):
            keys.append(date_column.key)
        return next((key for key in (*keys, BY_STATE) if key in self._labels), "")

    @property
    def label(self) -> Text:
        """The name of what is counted."""
        return self._labels.get(self.key, _("分类统计"))

    @property
    def alternatives(self) -> list[tuple[Text, str]]:
        """All that can be counted, each with its address."""
        return [(label, self.table_query.build_url({COUNTED_BY: key})) for key, label in self._labels.items()]

    @cached_property
    def _state_numbers(self) -> Counter[str]:
        """The rows in each state, whichever of the strip's own counts are ticked."""
        table_query = self.table_query
        facet = table_query.facets.get(self.key)
        own_filters = [table_query.state_filter, facet.filter] if facet else [table_query.state_filter]

        rows: Any = table_query.rows
        for control in table_query.form.controls:
            if control.setting and control.filter not in own_filters:
                rows = control.filter.filter_rows(rows, table_query.form.cleaned_data)
        return table_query.totals if rows is table_query.rows else table_query.count_states(rows)

    @property
    def row_count(self) -> int:
        """How many rows are counted."""
        return self._state_numbers["all"]

    def _list_state_counts(self) -> list[RowCount]:
        numbers = self._state_numbers
        return [
            _build_count(self.table_query, "state", state, STATE_LABELS[state], numbers[state])
            for state in ("done", "open", "missed")
        ]

    @cached_property
    def values(self) -> list[RowCount]:
        """The counts of the counted column."""
        if self.key == BY_STATE:
            return self._list_state_counts()
        facet = self.table_query.facets.get(self.key)
        if facet is None:
            return []
        if self.main_column is None:
            return list_value_counts(self.table_query, facet)

        rows = self.table_query.filter_rows(but=facet.filter)
        groups = list_groups(self.table_query, facet, rows, self.summed_columns)
        return [self._word_sums(group, self.main_column) for group in groups]

    def _word_sums(self, group: RowCount, main_column: Column) -> RowCount:
        details = [f"{group.number} {self.table_query.table.get_target_display()}"]
        other_columns = [column for column in self.summed_columns if column != main_column]
        details += [f"{column.title} {format_total(column, group.sums[column.key])}" for column in other_columns]
        if left_out := describe_left_out(Total(left_out=sum(total.left_out for total in group.sums.values()))):
            details.append(left_out)
        return replace(group, figure=format_total(main_column, group.sums[main_column.key]), details=details)

    @property
    def unfolded_values(self) -> list[RowCount]:
        """The first groups, which are always shown."""
        return self.values[:MOST_UNFOLDED]

    @property
    def folded_values(self) -> list[RowCount]:
        """The further groups."""
        return self.values[MOST_UNFOLDED:]

    @property
    def is_unfolded(self) -> bool:
        """Whether the further groups are shown too, because one of them filters the table."""
        return any(count.is_ticked for count in self.folded_values)

    def _count_areas(self, column: str) -> Any:
        columns: Any = (column, "is_open")
        rows = self.table_query.filter_rows(but=self.table_query.area_filter)
        if self.table_query.is_handed_out:
            rows = rows.filter(DONE | PENDING)
        return rows.values_list(*columns).annotate(row_count=Count("pk"))

    @cached_property
    def grids(self) -> list[AreaProgress]:
        """The progress of each grid that has rows, if grids are counted."""
        if self.key != BY_GRID:
            return []

        grids = self.table_query.grids
        workers = get_grid_worker_names(grids.grids, to_local_date(self.table_query.now))
        titles = {
            str(grid.uuid): " · ".join(filter(None, (get_grid_title(grid), workers.get(grid.pk))))
            for grid in grids.grids
        }
        titles[NO_GRID] = _("未划入网格")

        numbers = defaultdict[str, Counter[bool]](Counter)  # by grid and by whether the row is open
        for path, is_open, row_count in self._count_areas("path"):
            numbers[grids.map.get_filter_value(path)][is_open] += row_count

        progress = []
        for value, title in titles.items():
            if total := numbers[value].total():
                count = _build_count(self.table_query, "grid", value, title, total)
                progress.append(AreaProgress(title, numbers[value][False], total, count.url, count.is_ticked))
        return progress
