"""The rows and columns of a table, or of the joined tables of a series, as one request filters and sorts them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from functools import cached_property, partial
from typing import Any, cast

from django.db.models import Count, Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.desk.facets import BLANK, Facet, hide_values
from mulin.apps.rounds.models import ROUND_PERMISSION, Attempt, Round, Stop
from mulin.apps.rounds.policies import PAPER, RESULTS
from mulin.apps.rounds.queries import row_cells
from mulin.apps.rounds.queries.cells import (
    MOST_COMPUTED_ROWS,
    RANGE_TYPES,
    ComputedCells,
    build_answer_cells,
    match_answer_words,
    require_computable,
    sum_answers,
)
from mulin.apps.rounds.queries.doors import read_day
from mulin.apps.rounds.queries.fact_cells import COLUMN_TYPES, FactReader
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.queries.stops import PENDING, WAITING, list_stops_left_since, select_stops
from mulin.apps.rounds.rules.column_types import DATE, HAS_PHOTO, MONEY, PHOTO
from mulin.apps.rounds.rules.questions import RoundQuestion, tells_ethnic_group, translate_wording
from mulin.apps.rounds.tasks import list_own_stop_ids, load_handler_names
from mulin.core import gate
from mulin.core.people.changes.fact_editing import list_fact_choices
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.models import Place
from mulin.core.questions import NUMBER
from mulin.core.web.pages import Request
from mulin.core.workbench import ChoiceFilter, SearchFilter, build_any_choice_filter
from mulin.core.workbench.filters import Filter, FilterForm
from mulin.core.workbench.list_request import build_list_query

# parameters of the address
JOINED = "joined"
MENU = "column"  # the column whose filter is being set
# keys of the columns that are no questions
NAME = "row_name"
DOOR = "row_door"
HANDLER = "row_handler"
CONTACT = "row_contact"

SUMMED_TYPES = (NUMBER, MONEY)
_MOST_WORDS = 5  # of a search; any further ones must stand in the same cell as the last
STATES = {
    "open": Q(is_open=True),
    "done": Q(is_open=False),
    "missed": Q(is_open=True, outcome__in=(Stop.Outcome.MISSED, Stop.Outcome.UNANSWERED)),
    "review": Q(has_conflict=True) | Q(receipt_count__gt=1),
    "unmatched": ~Q(typed_name="", typed_door=""),
    "waiting": WAITING,
}
STATE_LABELS = {
    "done": gettext_lazy("已完成"),
    "open": gettext_lazy("未完成"),
    "waiting": gettext_lazy("待联系"),
    "missed": gettext_lazy("未联系上"),
    "review": gettext_lazy("待核实"),
    "unmatched": gettext_lazy("未匹配"),
    "mine": gettext_lazy("待我联系"),
}


def count_states(stops: QuerySet[Stop]) -> dict[str, int]:
    """Count rows in one query: "all", those that were "tried", the "pending" ones, and those in each of `STATES`."""
    conditions = {**STATES, "all": Q(), "tried": ~Q(outcome=""), "pending": PENDING}
    return stops.aggregate(**{state: Count("pk", filter=condition or None) for state, condition in conditions.items()})


def _list_shared_questions(rounds: Sequence[Round]) -> Iterator[RoundQuestion]:
    """Yield the columns that mean the same in all tables, with the options of any; a community may change its own."""
    for question in rounds[0].questions:
        meaning = (question.key, question.kind, question.label, question.fact)
        versions = [
            version
            for round_ in rounds
            for version in round_.questions
            if (version.key, version.kind, version.label, version.fact) == meaning
        ]
        if len(versions) == len(rounds):
            options = dict.fromkeys(option for version in versions for option in version.options)
            yield replace(question, options=tuple(options), hidden=False)


class TableQuery:
    """What one request asks of a table. `stops` are all its rows."""

    def __init__(self, request: Request, round_: Round, now: datetime) -> None:
        self.request = request
        self.viewer = request.viewer
        self.round = round_
        self.now = now
        self.is_free = round_.target == Round.Target.FREE
        self.is_joined = bool(request.GET.get(JOINED) and round_.series)
        self.is_editable = not self.is_joined and round_.closed_at is None
        self.rounds = {table.pk: table for table in (self.series if self.is_joined else [round_])}
        self.questions = list(_list_shared_questions(self.series)) if self.is_joined else round_.questions
        self.facts = get_asked_facts(self.questions)
        # These columns can be filled in and exported, but no table picks people by their ethnic group.
        self.ethnic_keys = {question.key for question in self.questions if tells_ethnic_group(question)}

        # The sheet of an earlier day also has those who have died or left since; a sheet to print does not.
        self.paper_day = None if "print" in request.GET or self.is_joined else read_day(request.GET)
        self.left_since = list_stops_left_since(round_, self.paper_day) if self.paper_day else set[int]()
        purpose = PAPER if self.left_since else RESULTS
        self.stops = select_stops(self.viewer, purpose, left_since=self.left_since).filter(round__in=list(self.rounds))

    @cached_property
    def series(self) -> list[Round]:
        """The visible tables that were given out together with this one, itself included."""
        if self.round.series is None:
            return [self.round]
        rounds = Round.objects.filter(series=self.round.series).order_by("place_path", "pk")
        return list(gate.filter_visible(rounds, self.viewer, "read"))

    @cached_property
    def community_titles(self) -> dict[str, str]:
        """The names of the tables' communities by path."""
        paths = [round_.place_path for round_ in self.rounds.values()]
        return {place.path: place.title for place in Place.objects.filter(path__in=paths).defer("shape")}

    @cached_property
    def grids(self) -> GridListing:
        """The grids of the table's community."""
        grids = GridListing(self.request, ROUND_PERMISSION, "path")
        has_grids = not self.is_free and not self.is_joined
        grids.grids = [grid for grid in grids.grids if grid.place_path == self.round.place_path] if has_grids else []
        return grids

    def _build_question_facet(self, question: RoundQuestion, reader: FactReader) -> Facet:
        build_facet = partial(Facet, question.key, question.title, question=question)
        if fact := self.facts.get(question.fact):
            choices = dict(list_fact_choices(fact))
            kind = COLUMN_TYPES[fact.type]
            # A list of sensitive texts would show them without their rows, and so without an entry in the access log.
            lists_values = bool(choices) or not (fact.sensitive or kind in RANGE_TYPES)
            return build_facet(partial(reader.build_cells, question, fact), kind, choices, lists_values)

        options = (HAS_PHOTO,) if question.kind == PHOTO else question.options
        labels = {option: translate_wording(option) for option in options}
        lists_values = question.kind not in RANGE_TYPES
        return build_facet(partial(build_answer_cells, question), question.kind, labels, lists_values)

    def _list_row_facets(self) -> Iterator[Facet]:
        if self.round.target == Round.Target.PEOPLE:
            yield Facet(NAME, gettext_lazy("姓名"), row_cells.build_name_cells, lists_values=False)
        elif self.round.visits_residents:
            yield Facet(NAME, gettext_lazy("住户"), row_cells.build_resident_cells, lists_values=False)

        build_door_cells = partial(row_cells.build_door_cells, "" if self.is_joined else self.round.place_path)
        yield Facet(DOOR, gettext_lazy("门牌"), build_door_cells, lists_values=False)

    def _load_handlers(self) -> dict[int, str]:
        require_computable(self.stops)
        blanks = dict.fromkeys(self.stops.values_list("pk", flat=True), "")
        return blanks | load_handler_names(self.stops, self.viewer, self.now)

    @cached_property
    def facets(self) -> dict[str, Facet]:
        """The columns by key."""
        reader = FactReader(self.stops, self.rounds, self.viewer, self.now)
        facets = []
        for question in self.questions:
            facet = self._build_question_facet(question, reader)
            facets.append(hide_values(facet) if question.key in self.ethnic_keys else facet)

        if not self.is_free:
            outcomes = {
                Attempt.Outcome.REACHED.value: _("已联系"),
                Attempt.Outcome.MISSED.value: _("未联系上"),
                BLANK: _("尚未联系"),
            }
            facets = [
                *self._list_row_facets(),
                *facets,
                Facet(HANDLER, gettext_lazy("经办人"), partial(ComputedCells, self._load_handlers)),
                Facet(CONTACT, gettext_lazy("最近联系"), row_cells.build_contact_cells, choices=outcomes),
            ]
        return {facet.key: facet for facet in facets}

    @cached_property
    def _search_match(self) -> Q:
        """The rows that have each searched word in some visible column, or the whole text as their address."""
        text = self.form.cleaned_data["q"]
        questions = [
            question for question in self.questions if not question.hidden and question.key not in self.ethnic_keys
        ]
        answer_keys = [question.key for question in questions if question.fact not in self.facts]
        other_keys = {NAME, DOOR, *(question.key for question in questions)} - set(answer_keys)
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
        stop_ids = list(self.stops.filter(is_match).values_list("pk", flat=True))
        return Q(pk__in=stop_ids) if len(stop_ids) <= MOST_COMPUTED_ROWS else is_match

    @cached_property
    def _own_stop_ids(self) -> list[int]:
        return list(list_own_stop_ids(self.stops.filter(WAITING), self.viewer, self.now))

    @cached_property
    def state_filter(self) -> ChoiceFilter:
        """The filter by how far a row has come."""
        keep_rows = build_any_choice_filter(lambda state: STATES.get(state) or Q(pk__in=self._own_stop_ids))
        return ChoiceFilter("state", _("状态"), STATE_LABELS.items(), apply=keep_rows)

    @cached_property
    def area_filter(self) -> ChoiceFilter:
        """The filter by grid, or in joined tables by community."""
        if self.is_joined:
            return ChoiceFilter("community", _("社区"), self.community_titles.items(), "round__place_path")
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
        search = SearchFilter(_("在本表中查找"), apply=lambda stops, _text: stops.filter(self._search_match))
        return [search, self.state_filter, self.area_filter, *(facet.filter for facet in facets)]

    @cached_property
    def form(self) -> FilterForm:
        """The filters, bound to the address and validated."""
        form = FilterForm(self.request.GET, self.filters)
        form.full_clean()
        return form

    def filter_stops(self, but: Filter | None = None) -> QuerySet[Stop]:
        """Return the rows under all filters, or under all but one."""
        return cast("QuerySet[Stop]", self.form.filter_rows(self.stops, but=but))

    @cached_property
    def totals(self) -> dict[str, int]:
        """The whole table's `count_states`."""
        return count_states(self.stops)

    @cached_property
    def sums(self) -> dict[str, int]:
        """The sums of the filtered rows by column."""
        keys = [question.key for question in self.questions if question.kind in SUMMED_TYPES and not question.hidden]
        return sum_answers(self.filter_stops(), keys)

    def find_first_question(self, *kinds: str) -> RoundQuestion | None:
        """Return the first visible column of some types whose values stay in the table."""
        questions = (
            question for question in self.questions if question.kind in kinds and question.key not in self.ethnic_keys
        )
        return next((question for question in questions if not question.hidden and not question.fact), None)

    def order_stops(self) -> QuerySet[Stop]:
        """Return all rows in their default order, ready to be sorted as the address says.

        Dated free rows stand newest first on the screen, and oldest first on paper and in a file.
        """
        asked_sort = self.request.GET.get("sort", "").removeprefix("-")
        orders = {facet.sort: facet.cells.order for facet in self.facets.values() if facet.sort == asked_sort}
        stops = self.stops.alias(**orders)

        date_question = self.find_first_question(DATE)
        if not self.is_free or date_question is None:
            return stops.order_by("pk")

        day = self.facets[date_question.key].cells.order
        if "save" in self.request.GET or self.request.GET.get("do") == "print":
            return stops.order_by(day.asc(nulls_last=True), "pk")
        return stops.order_by(day.desc(nulls_last=True), "-pk")

    def build_url(self, changes: dict[str, Any]) -> str:
        """Return the address of the table's present view with some parameters set, each to a text or a list."""
        query = build_list_query(self.request, "id", MENU, *changes)
        for name, value in changes.items():
            query.setlist(name, [value] if isinstance(value, str) else value)
        return f"{self.request.path}?{query.urlencode()}".removesuffix("?")
