"""The rows and columns of a table, or of the joined tables of a series, as one request filters and sorts them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from functools import cached_property, partial
from typing import Any, cast

from django.db.models import Count, F, Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.desk.due_rows import DueRows
from mulin.apps.rounds.desk.facets import BLANK, Facet, hide_values
from mulin.apps.rounds.models import TABLE_PERMISSION, Attempt, HandOut, Row, Table
from mulin.apps.rounds.policies import PAPER, RESULTS
from mulin.apps.rounds.queries import row_cells
from mulin.apps.rounds.queries.cells import (
    MOST_COMPUTED_ROWS,
    RANGE_TYPES,
    ComputedCells,
    build_answer_cells,
    match_answer_words,
    require_computable,
)
from mulin.apps.rounds.queries.circulars import build_unfilled_filter, find_circular, list_submitted_paths
from mulin.apps.rounds.queries.doors import read_day
from mulin.apps.rounds.queries.fact_cells import COLUMN_TYPES, FactReader
from mulin.apps.rounds.queries.numbers import TableNumbers, Total
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.queries.rows import DONE, HANDED_OUT, PENDING, WAITING, list_rows_left_since, select_rows
from mulin.apps.rounds.reminder_tasks import DUE
from mulin.apps.rounds.rules.column_types import HAS_PHOTO, PHOTO, compute_number
from mulin.apps.rounds.rules.columns import Column, tells_ethnic_group, translate_wording
from mulin.apps.rounds.tasks import list_own_row_ids, load_handler_names
from mulin.core import gate
from mulin.core.circulars.models import Circular
from mulin.core.circulars.queries import describe_missing_communities
from mulin.core.dates import to_local_date
from mulin.core.people.changes.fact_editing import list_fact_choices
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.models import Place
from mulin.core.web.pages import Request
from mulin.core.workbench import ChoiceFilter, SearchFilter, build_any_choice_filter
from mulin.core.workbench.filters import Filter, FilterForm
from mulin.core.workbench.list_request import build_list_query

# parameters of the address
JOINED = "joined"
SUBMITTED = "submitted"  # as its value, only the tables of the communities that have answered the circular
UNFILLED = "unfilled"  # a state
MENU = "column"  # the column whose filter is being set
BY_COMMUNITY = "round__place_path"  # an order of the joined rows, as addresses and saved views name it
# keys of the columns that hold no answers
NAME = "row_name"
DOOR = "row_door"
HANDLER = "row_handler"
CONTACT = "row_contact"

_MOST_WORDS = 5  # of a search; any further ones must stand in the same cell as the last
_WORK_STATES = {  # no row of a plain table is in any of these
    "handed": HANDED_OUT,
    "open": PENDING,
    "done": DONE,
    "missed": PENDING & Q(turn_outcome__in=(Row.Outcome.MISSED, Row.Outcome.UNANSWERED)),
    "waiting": WAITING,
}
_MARKED_STATES = {
    "review": Q(has_conflict=True) | Q(receipt_count__gt=1),
    "unmatched": ~Q(typed_name="", typed_door=""),
    "changed": ~Q(change=""),
}
STATES = _WORK_STATES | _MARKED_STATES
STATE_LABELS = {
    "handed": gettext_lazy("已分派"),
    "done": gettext_lazy("已完成"),
    "open": gettext_lazy("未完成"),
    "waiting": gettext_lazy("待办"),
    "missed": gettext_lazy("未联系上"),
    "review": gettext_lazy("待核实"),
    "unmatched": gettext_lazy("未匹配"),
    "changed": gettext_lazy("名单变动"),
    "mine": gettext_lazy("我的待办"),
    UNFILLED: gettext_lazy("没填"),
}


def _list_shared_columns(tables: Sequence[Table]) -> Iterator[Column]:
    """Yield the columns that mean the same in all tables, with the options of any; a community may change its own."""
    for column in tables[0].columns:
        meaning = (column.key, column.kind, column.label, column.fact, column.formula)
        versions = [
            version
            for table in tables
            for version in table.columns
            if (version.key, version.kind, version.label, version.fact, version.formula) == meaning
        ]
        if len(versions) == len(tables):
            options = dict.fromkeys(option for version in versions for option in version.options)
            yield replace(column, options=tuple(options), hidden=False)


class TableQuery:
    """What one request asks of a table; `rows` holds all its rows, unfiltered."""

    def __init__(self, request: Request, table: Table, now: datetime) -> None:
        self.request = request
        self.viewer = request.viewer
        self.table = table
        self.now = now
        self.is_free = table.target == Table.Target.FREE
        self.is_joined = bool(request.GET.get(JOINED) and table.series)
        self.is_editable = not self.is_joined and table.closed_at is None
        self.tables = {joined_table.pk: joined_table for joined_table in (self.series if self.is_joined else [table])}
        self.columns = list(_list_shared_columns(self.series or [table])) if self.is_joined else table.columns
        self.due_rows = DueRows(table, to_local_date(now))
        self.facts = get_asked_facts(self.columns)
        self.numbers = TableNumbers(self.tables.values())
        self.summed_columns = [column for column in self.columns if column.has_total and not column.hidden]
        # These columns can be filled in and exported, but no table picks people by their ethnic group.
        self.ethnic_keys = {column.key for column in self.columns if tells_ethnic_group(column)}

        # The sheet of an earlier day also has those who have died or left since; a sheet to print does not.
        self.paper_day = None if "print" in request.GET or self.is_joined else read_day(request.GET)
        self.left_since = list_rows_left_since(table, self.paper_day) if self.paper_day else set[int]()
        purpose = PAPER if self.left_since else RESULTS
        has_pairing = any(read_table.kind == Table.Kind.PAIRING for read_table in self.tables.values())
        rows = select_rows(self.viewer, purpose, left_since=self.left_since, with_pairing=has_pairing)
        self.rows = rows.filter(table__in=list(self.tables))

    @cached_property
    def series(self) -> list[Table]:
        """The visible tables that were sent together with this one, or those of them that were submitted."""
        if self.table.series is None:
            return [self.table]
        tables = Table.objects.filter(series=self.table.series).order_by("place_path", "pk")
        if self._submitting_circular:
            tables = tables.filter(place_path__in=list_submitted_paths(self._submitting_circular))
        return list(gate.filter_visible(tables, self.viewer, "read"))

    @cached_property
    def circular(self) -> Circular | None:
        """The circular by which the office sent the table."""
        return find_circular(self.table)

    @property
    def _submitting_circular(self) -> Circular | None:
        return self.circular if self.request.GET.get(JOINED) == SUBMITTED else None

    def describe_missing(self) -> str:
        """Return which communities the submitted rows lack, or ""; only the office is told."""
        circular = self._submitting_circular
        is_office = circular is not None and gate.has_permission(self.viewer, "read", circular)
        return describe_missing_communities(circular) if circular and is_office else ""

    @cached_property
    def hand_outs(self) -> list[HandOut]:
        """The running hand-outs of the table, or of all joined ones."""
        if self.is_joined:
            return list(HandOut.objects.filter(table__in=list(self.tables), ended_at=None).order_by("pk"))
        return self.table.running_hand_outs

    @property
    def is_handed_out(self) -> bool:
        """Whether rows have a handler and a progress."""
        return bool(self.hand_outs)

    @cached_property
    def community_titles(self) -> dict[str, str]:
        """The names of the tables' communities by path."""
        paths = [table.place_path for table in self.tables.values()]
        return {place.path: place.title for place in Place.objects.filter(path__in=paths).defer("shape")}

    @cached_property
    def grids(self) -> GridListing:
        """The grids of the table's community."""
        grids = GridListing(self.request, TABLE_PERMISSION, "path")
        has_grids = not self.is_free and not self.is_joined
        grids.grids = [grid for grid in grids.grids if grid.place_path == self.table.place_path] if has_grids else []
        return grids

    def _build_column_facet(self, column: Column, reader: FactReader) -> Facet:
        build_facet = partial(Facet, column.key, column.title, column=column)
        if fact := self.facts.get(column.fact):
            choices = dict(list_fact_choices(fact))
            kind = COLUMN_TYPES[fact.type]
            # A list of sensitive texts would show them without their rows, and so without an entry in the access log.
            lists_values = bool(choices) or not (fact.sensitive or kind in RANGE_TYPES)
            return build_facet(partial(reader.build_cells, column, fact), kind, choices, lists_values)

        if column.formula:
            load = partial(self._load_computed_values, column)
            return build_facet(partial(ComputedCells, load, partial(compute_number, column)), column.kind)

        options = (HAS_PHOTO,) if column.kind == PHOTO else column.options
        labels = {option: translate_wording(option) for option in options}
        return build_facet(partial(build_answer_cells, column), column.kind, labels)

    def _load_computed_values(self, column: Column) -> dict[int, str]:
        if self.is_joined:
            require_computable(self.rows)
        return self.numbers.map_values(column)

    def _list_row_facets(self) -> Iterator[Facet]:
        if self.table.target == Table.Target.PEOPLE:
            yield Facet(NAME, gettext_lazy("姓名"), row_cells.build_name_cells, lists_values=False)
        elif self.table.visits_residents:
            yield Facet(NAME, gettext_lazy("住户"), row_cells.build_resident_cells, lists_values=False)

        build_door_cells = partial(row_cells.build_door_cells, "" if self.is_joined else self.table.place_path)
        yield Facet(DOOR, gettext_lazy("门牌"), build_door_cells, lists_values=False)

    def _load_handlers(self) -> dict[int, str]:
        require_computable(self.rows)
        blanks = dict.fromkeys(self.rows.values_list("pk", flat=True), "")
        return blanks | load_handler_names(self.rows, self.viewer, self.now)

    @cached_property
    def facets(self) -> dict[str, Facet]:
        """The columns by key."""
        reader = FactReader(self.rows, self.tables, self.viewer, self.now)
        facets = []
        for column in self.columns:
            facet = self._build_column_facet(column, reader)
            facets.append(hide_values(facet) if column.key in self.ethnic_keys else facet)

        if not self.is_free:
            outcomes = {
                Attempt.Outcome.REACHED.value: _("已联系"),
                Attempt.Outcome.MISSED.value: _("未联系上"),
                BLANK: _("尚未联系"),
            }
            facets = [
                *self._list_row_facets(),
                *facets,
                Facet(CONTACT, gettext_lazy("最近联系"), row_cells.build_contact_cells, choices=outcomes),
            ]
        facets.append(Facet(HANDLER, gettext_lazy("分派给"), partial(ComputedCells, self._load_handlers)))
        return {facet.key: facet for facet in facets}

    @cached_property
    def _search_match(self) -> Q:
        """The rows that have each searched word in some visible column, or the whole text as their address."""
        text = self.form.cleaned_data["q"]
        columns = [column for column in self.columns if not column.hidden and column.key not in self.ethnic_keys]
        answer_keys = [column.key for column in columns if column.fact not in self.facts and not column.formula]
        other_keys = {NAME, DOOR, *(column.key for column in columns)} - set(answer_keys)
        words = text.split(maxsplit=_MOST_WORDS - 1)

        is_match = Q()
        for word in words:
            has_word = match_answer_words(answer_keys, word)
            for key in sorted(other_keys & self.facets.keys()):
                has_word |= self.facets[key].match_words(word)
            is_match &= has_word

        if len(words) > 1 and DOOR in self.facets and not any(map(str.isalpha, words)):
            is_match |= self.facets[DOOR].match_words(text)

        # A search reads every cell, so it runs once and not again for each count and sum.
        row_ids = list(self.rows.filter(is_match).values_list("pk", flat=True))
        return Q(pk__in=row_ids) if len(row_ids) <= MOST_COMPUTED_ROWS else is_match

    @cached_property
    def _own_row_ids(self) -> list[int]:
        return list(list_own_row_ids(self.rows.filter(WAITING), self.viewer, self.now))

    def _build_state_condition(self, state: str) -> Q:
        if state == UNFILLED:
            return build_unfilled_filter(self.columns)
        return STATES.get(state) or Q(pk__in=self._own_row_ids)

    @cached_property
    def state_filter(self) -> ChoiceFilter:
        """The filter by how far a row has come."""
        keep_rows = build_any_choice_filter(self._build_state_condition)
        return ChoiceFilter("state", _("状态"), STATE_LABELS.items(), apply=keep_rows)

    @cached_property
    def area_filter(self) -> ChoiceFilter:
        """The filter by grid, or in joined tables by community."""
        if self.is_joined:
            return ChoiceFilter("community", _("社区"), self.community_titles.items(), "table__place_path")
        return self.grids.build_filter(counts=False)

    def is_filtered_by(self, facet: Facet) -> bool:
        """Return whether the address sets a column's filter."""
        return any(any(self.request.GET.getlist(name)) for name in facet.parameters)

    @property
    def is_storable(self) -> bool:
        """Whether the filters may be saved as a view; typed words may name somebody."""
        filtered_facets = filter(self.is_filtered_by, self.facets.values())
        return all(facet.choices or facet.kind in RANGE_TYPES for facet in filtered_facets)

    @cached_property
    def filters(self) -> list[Filter]:
        """The table's filters; of its up to forty columns, only those in use have one."""
        menu_key = self.request.GET.get(MENU)
        facets = [facet for facet in self.facets.values() if facet.key == menu_key or self.is_filtered_by(facet)]
        search = SearchFilter(_("在本表中查找"), apply=lambda rows, _text: rows.filter(self._search_match))
        due_filters = [self.due_rows.filter] if DUE in self.request.GET else []
        return [search, self.state_filter, self.area_filter, *due_filters, *(facet.filter for facet in facets)]

    @cached_property
    def form(self) -> FilterForm:
        """The filters, bound to the address and validated."""
        form = FilterForm(self.request.GET, self.filters)
        form.full_clean()
        return form

    def filter_rows(self, but: Filter | None = None) -> QuerySet[Row]:
        """Return the rows under all filters, or under all but one."""
        return cast("QuerySet[Row]", self.form.filter_rows(self.rows, but=but))

    def count_states(self, rows: QuerySet[Row]) -> Counter[str]:
        """Count some of the rows in one query: "all", those that were "tried", and those in each of `STATES`."""
        states = STATES if self.is_handed_out else _MARKED_STATES
        conditions = {**states, "all": Q(), "tried": ~Q(outcome="")}
        counts = {state: Count("pk", filter=condition or None) for state, condition in conditions.items()}
        return Counter(rows.aggregate(**counts))

    @cached_property
    def totals(self) -> Counter[str]:
        """The whole table's `count_states`."""
        return self.count_states(self.rows)

    def sum_rows(self, rows: QuerySet[Row]) -> dict[str, Total]:
        """Return the totals of some rows for the visible columns that have one."""
        return self.numbers.sum_rows(rows, self.summed_columns)

    @cached_property
    def sums(self) -> dict[str, Total]:
        """The totals of the filtered rows by column."""
        return self.sum_rows(self.filter_rows())

    def find_first_column(self, *kinds: str) -> Column | None:
        """Return the first visible column of some types whose values stay in the table."""
        columns = (column for column in self.columns if column.kind in kinds and column.key not in self.ethnic_keys)
        return next((column for column in columns if not column.hidden and not column.fact), None)

    def order_rows(self) -> QuerySet[Row]:
        """Return all rows in their own order, ready to be sorted as the address says."""
        asked_sort = self.request.GET.get("sort", "").removeprefix("-")
        orders = {facet.sort: facet.cells.order for facet in self.facets.values() if facet.sort == asked_sort}
        if asked_sort == BY_COMMUNITY:
            orders[BY_COMMUNITY] = F("table__place_path")
        own_order = ("table", *Row.ORDER) if self.is_joined else Row.ORDER
        return self.rows.alias(**orders).order_by(*own_order)

    def build_url(self, changes: dict[str, Any]) -> str:
        """Return the address of the table's present view with some parameters set, each to a text or a list."""
        query = build_list_query(self.request, "id", MENU, *changes)
        for name, value in changes.items():
            query.setlist(name, [value] if isinstance(value, str) else value)
        return f"{self.request.path}?{query.urlencode()}".removesuffix("?")
