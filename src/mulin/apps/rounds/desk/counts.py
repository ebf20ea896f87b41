"""The counts above a table. Each toggles its own filter, and obeys all the others."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import filterfalse, islice
from typing import Any

from django.db.models import Count
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.desk.facets import BLANK, Facet
from mulin.apps.rounds.desk.table_query import DOOR, NAME, STATE_LABELS, TableQuery, count_states
from mulin.apps.rounds.queries.stops import PURPOSE
from mulin.apps.rounds.rules.column_types import CHOICE_TYPES
from mulin.apps.rounds.rules.questions import DECLINED, RoundQuestion
from mulin.core.access.grid_workers import get_grid_worker_names
from mulin.core.dates import to_local_date
from mulin.core.people.access_log import log_person_access
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.places.grids import NO_GRID, get_grid_title
from mulin.core.web.charts import render_meter
from mulin.core.workbench.action_pages import Text

COUNTED_BY = "by"  # the parameter that names a column, or one of these two
BY_STATE = "row_state"
BY_GRID = "row_grid"
MOST_VALUES = 20  # of a column without options, the commonest are listed


@dataclass(frozen=True)
class RowCount:
    """The number of rows with a value. `url` toggles its filter, and is empty if there must be none."""

    value: str
    label: Text
    number: int
    url: str = ""
    is_ticked: bool = False
    tone: str = ""


@dataclass(frozen=True)
class AreaProgress:
    """How far one grid or community has come. They stand in their own order, and are never ranked."""

    title: str
    done: int
    total: int
    url: str = ""
    is_current: bool = False
    numbers: Sequence[tuple[Text, int]] = ()  # of the counted column's values

    @property
    def percent(self) -> int:
        """The share that is done, rounded down."""
        return 100 * self.done // max(self.total, 1)

    @property
    def meter(self) -> str:
        """The bar of the share that is done."""
        return render_meter(self.percent)


def choose_tone(question: RoundQuestion, value: str) -> str:
    """Return the colour that a value has from its column's ticks, or ""."""
    options = set(question.list_chosen_options(value))
    if options & {*question.urgent, *question.reported}:
        return "warm"
    is_missing = value == BLANK and not question.optional
    return "gold" if is_missing or options & set(question.unfinished) else ""


def _build_count(
    table: TableQuery, parameter: str, value: str, label: Text, number: int, *, tone: str = ""
) -> RowCount:
    if value == DECLINED:
        return RowCount(value, label, number)

    ticked = table.request.GET.getlist(parameter)
    toggled = [other for other in ticked if other != value] if value in ticked else [*ticked, value]
    return RowCount(value, label, number, table.build_url({parameter: toggled}), value in ticked, tone)


def list_value_counts(table: TableQuery, facet: Facet) -> list[RowCount]:
    """Count a column's values under the other filters: its options in order, then the commonest others.

    A cell that names a forbidden topic is counted only under 其他, which is no filter.
    """
    numbers = Counter[str]()
    for (_round_id, value), number in facet.count_rows(table.filter_stops(but=facet.filter)).items():
        numbers[value] += number

    options = [value for value in facet.choices if numbers[value] or len(facet.choices) <= MOST_VALUES]
    typed_values = sorted(numbers.keys() - {*options, DECLINED, BLANK}, key=lambda value: (-numbers[value], value))
    listed_values = islice(filterfalse(find_forbidden_topic, typed_values), MOST_VALUES)
    last_values = [value for value in (DECLINED, BLANK) if numbers[value]]
    ticked = table.form.cleaned_data.get(facet.values_parameter, [])
    values = dict.fromkeys([*options, *listed_values, *last_values, *ticked])

    counts = []
    for value in values:
        tone = choose_tone(facet.question, value) if facet.question else ""
        label = facet.describe_value(value)
        counts.append(_build_count(table, facet.values_parameter, value, label, numbers[value], tone=tone))
    if unlisted_number := sum(numbers[value] for value in typed_values if value not in values):
        counts.append(RowCount("", _("其他"), unlisted_number))

    named_uuids = [facet.find_person_uuid(value) for value in values if numbers[value]]
    if subjects := set(filter(None, named_uuids)):
        log_person_access(subjects, field="dealings", purpose=PURPOSE, viewer=table.viewer, now=table.now)
    return counts


class CountStrip:
    """The strip above a table; nothing is counted until its template asks."""

    def __init__(self, table: TableQuery) -> None:
        self.table = table

    @cached_property
    def _labels(self) -> dict[str, Text]:
        facets = [facet for facet in self.table.facets.values() if not (facet.question and facet.question.hidden)]
        labels = {facet.key: facet.label for facet in facets if facet.key not in {NAME, DOOR}}
        labels[BY_STATE] = _("状态")
        if self.table.grids.grids:
            labels[BY_GRID] = _("网格")
        return labels

    @cached_property
    def key(self) -> str:
        """What is counted: by default the first column of options, and before all one that leaves rows open."""
        keys = [self.table.request.GET.get(COUNTED_BY, "")]
        keys += [question.key for question in self.table.questions if question.unfinished]
        if first_question := self.table.find_first_question(*CHOICE_TYPES):
            keys.append(first_question.key)
        return next((key for key in keys if key in self._labels), BY_STATE)

    @property
    def label(self) -> Text:
        """The name of what is counted."""
        return self._labels[self.key]

    @property
    def alternatives(self) -> list[tuple[Text, str]]:
        """All that can be counted, each with its address."""
        return [(label, self.table.build_url({COUNTED_BY: key})) for key, label in self._labels.items()]

    @cached_property
    def _state_numbers(self) -> dict[str, int]:
        """The rows in each state, whichever of the strip's own counts are ticked."""
        table = self.table
        facet = table.facets.get(self.key)
        own_filters = [table.state_filter, facet.filter] if facet else [table.state_filter]

        stops: Any = table.stops
        for control in table.form.controls:
            if control.setting and control.filter not in own_filters:
                stops = control.filter.filter_rows(stops, table.form.cleaned_data)
        return table.totals if stops is table.stops else count_states(stops)

    @cached_property
    def progress(self) -> AreaProgress:
        """How many of the counted rows are complete."""
        return AreaProgress("", self._state_numbers["done"], self._state_numbers["all"])

    @cached_property
    def states(self) -> list[RowCount]:
        """The complete and incomplete rows, and those in any other state that occurs."""
        numbers = self._state_numbers
        if self.table.is_free and not numbers["open"] and self.key != BY_STATE:  # a log has no progress
            return []

        # These numbers disregard the counted column's filter, so their links drop it.
        facet = self.table.facets.get(self.key)
        dropped: dict[str, list[str]] = {name: [] for name in facet.parameters} if facet else {}
        ticked = self.table.request.GET.getlist("state")

        counts = []
        for state, label in STATE_LABELS.items():
            if state in {"done", "open"} or numbers.get(state):
                url = self.table.build_url({**dropped, "state": [] if state in ticked else [state]})
                counts.append(RowCount(state, label, numbers[state], url, is_ticked=state in ticked))
        return counts

    @cached_property
    def values(self) -> list[RowCount]:
        """The counts of the counted column."""
        facet = self.table.facets.get(self.key)
        return list_value_counts(self.table, facet) if facet else []

    def _count_areas(self, column: str) -> Any:
        columns: Any = (column, "is_open")
        stops = self.table.filter_stops(but=self.table.area_filter)
        return stops.values_list(*columns).annotate(row_count=Count("pk"))

    @cached_property
    def grids(self) -> list[AreaProgress]:
        """The progress of each grid that has rows, if grids are counted."""
        if self.key != BY_GRID:
            return []

        grids = self.table.grids
        workers = get_grid_worker_names(grids.grids, to_local_date(self.table.now))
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
                count = _build_count(self.table, "grid", value, title, total)
                progress.append(AreaProgress(title, numbers[value][False], total, count.url, count.is_ticked))
        return progress

    @property
    def listed_values(self) -> list[RowCount]:
        """The counts that are also given for each community."""
        return [count for count in self.values if count.value]

    @cached_property
    def communities(self) -> list[AreaProgress]:
        """The progress and the counts of each of the joined tables, under the filters."""
        table = self.table
        facet = table.facets.get(self.key)
        value_counts = facet.count_rows(table.filter_stops(but=table.area_filter)) if facet else Counter()
        numbers = Counter({(round_id, is_open): number for round_id, is_open, number in self._count_areas("round")})
        return [
            AreaProgress(
                title=table.community_titles[round_.place_path],
                done=numbers[round_id, False],
                total=numbers[round_id, False] + numbers[round_id, True],
                url=reverse("rounds:round", args=[round_.uuid]),
                numbers=[(count.label, value_counts[round_id, count.value]) for count in self.listed_values],
            )
            for round_id, round_ in table.rounds.items()
        ]
