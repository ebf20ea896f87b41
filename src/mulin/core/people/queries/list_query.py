"""Parsing the query string of the residents' list into its filters, its rows and the people who lack data."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime
from functools import cached_property, reduce
from operator import or_
from typing import Any

from django import forms
from django.db.models import F, Q, QuerySet
from django.http import QueryDict
from django.utils.translation import gettext as _

from mulin.core.dates import end_of_day, to_local_date
from mulin.core.forms.fields import DayField, WholeNumberField
from mulin.core.people import facts, queries
from mulin.core.people.facts import Condition, FactContext, Selection, SelectionResult
from mulin.core.people.facts.ages import OLDEST
from mulin.core.people.facts.criteria import describe_range
from mulin.core.people.facts.households import select_one_per_household
from mulin.core.people.facts.marks import DISABILITY_GRADE, load_visible_resident_mark_kinds
from mulin.core.people.facts.roll import adapt_to_day
from mulin.core.people.facts.selection import (
    AGE_FROM,
    AGE_TO,
    ALSO,
    ANSWER,
    DAY,
    DEPARTED,
    DEPARTED_FROM,
    DEPARTED_TO,
    PER_HOUSEHOLD,
    STATE,
    TABLE,
    UNCOUNTED,
    CheckedCondition,
    validate_resident_filter_condition,
)
from mulin.core.people.models import MarkKind, Person
from mulin.core.people.past.limits import list_limits_of_past_roll
from mulin.core.people.past.roll import HOME_PATH
from mulin.core.places.grid_filters import PARAMETER as GRID
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.list_filters import build_compound_filters
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key, build_natural_sort_key
from mulin.core.places.queries import list_permitted_communities
from mulin.core.places.table import COMPOUNDS
from mulin.core.refusals import Refusal, catch_refusal
from mulin.core.web.pages import Request
from mulin.core.workbench import ChoiceFilter, SearchFilter
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.filters import FieldsFilter, Filter, FilterForm

READ = "people.read"
MARK = "mark"
# The keys of the filters that are shown before and after the one for an exact age and day.
BEFORE_DAY = ("age",)
AFTER_DAY = (
    *("birthday", "sex", "hukou", "hukou_area", "party", MARK, DISABILITY_GRADE, TABLE, ANSWER),
    *("door_use", "arrived", "last_visit", "lacks", STATE, DEPARTED),
)


def _leave_rows_unfiltered(rows: QuerySet[Person], _ticked: list[str]) -> QuerySet[Person]:
    """Return the rows unchanged, because the residents' query has already applied this filter."""
    return rows


def _build_age_filter_fields() -> dict[str, forms.Field]:
    return {
        AGE_FROM: WholeNumberField(label=_("最小年龄"), min_value=0, max_value=OLDEST, required=False),
        AGE_TO: WholeNumberField(label=_("最大年龄"), min_value=0, max_value=OLDEST, required=False),
        DAY: DayField(label=_("计算截至"), required=False),
    }


def _build_departure_filter() -> Filter:
    def build_fields() -> dict[str, forms.Field]:
        return {
            DEPARTED_FROM: DayField(label=_("从"), required=False),
            DEPARTED_TO: DayField(label=_("到"), required=False),
        }

    def describe_days(values: dict[str, Any]) -> str:
        days = values[DEPARTED_FROM], values[DEPARTED_TO]
        return describe_range(days) if any(days) else ""

    return FieldsFilter(_("指定迁出或去世日期"), build_fields, describe_days, bounds=(DEPARTED_FROM, DEPARTED_TO))


class ResidentQuery:
    """The filters of one request to the residents' list; an invalid query has a `refusal` and no people.

    `selection` holds the conditions of the query string and `result` what they select. `reading` is the context in
    which residents' attributes are loaded. A page that stores a selection passes it as `parameters`.

    The list is narrowed in two stages. First `rows` applies the selection. Then `filters` apply the search text and
    the ticked grids (a grid is one worker's area). The grids come last because their menu counts the rows of every
    grid, ticked or not.

    A resident may lack the data that a condition needs, such as the birth year for an age. With the flag
    `selection.uncounted`, the list shows these people instead.
    """

    def __init__(self, request: Request, now: datetime, parameters: QueryDict | None = None) -> None:
        self.request = request
        self.parameters = request.GET if parameters is None else parameters
        self.viewer = request.viewer
        self.now = now

        self.selection = Selection()
        self.result = None
        with catch_refusal() as attempt:
            self.selection = Selection.from_query(self.parameters)
            self.result = self.selection.run(self.viewer, now)
        self.refusal = attempt.refusal
        self.reading = self.result.reading if self.result else FactContext(self.viewer, now)
        self.home_column = HOME_PATH if self.reading.past else "place_path"
        self.grids = GridListing(request, READ, self.home_column, self.parameters)

    @cached_property
    def rows(self) -> QuerySet[Person]:
        """The people whom the selection gives, before `filters` narrow them."""
        if self.result is None:
            return Person.objects.none()
        if self._shows_people_lacking_data:
            return self._select_people_lacking_data(self.result)
        return self._select_people_in_any_grid(self.result)

    def _select_people_lacking_data(self, result: SelectionResult) -> QuerySet[Person]:
        # The selection was run with its flag `uncounted`, so these are its `people`. Who they are depends on all the
        # conditions together, so the ticked grids are not left for later.
        return result.people

    def _select_people_in_any_grid(self, result: SelectionResult) -> QuerySet[Person]:
        """Return the people who meet every condition but that of the ticked grids, which `filters` apply later."""
        conditions = [condition for condition in result.conditions if not self._is_left_to_grid_filter(condition)]
        # `people` is computed from `conditions` on first access, so the copy builds a query of its own.
        return replace(result, conditions=conditions).people

    @property
    def _shows_people_lacking_data(self) -> bool:
        return self.selection.uncounted

    def _is_left_to_grid_filter(self, condition: CheckedCondition) -> bool:
        """Return whether a condition names exactly the ticked grids.

        The parameter `ALSO` can add a second grid condition, as in "?grid=A&also=grid:B". The grid filter knows only
        the ticked grid A, so the condition for B is not left to it.
        """
        return condition.fact.key == GRID and set(condition.values) == set(self.parameters.getlist(GRID))

    def _filter_by_search_text(self, rows: QuerySet[Person], text: str) -> QuerySet[Person]:
        includes_departed = self.selection.day is not None or self.selection.includes_departed
        matches = queries.search_people(text, viewer=self.viewer, include_departed=includes_departed)
        is_match = Q(pk__in=matches.order_by().values("pk"))
        if self.reading.past and (name_key := build_name_key(text)):  # the search knows nobody who has moved elsewhere
            is_match |= Q(name_key__contains=name_key)
        return rows.filter(is_match)

    def _filter_by_grids(self, rows: QuerySet[Person], ticked: list[str]) -> QuerySet[Person]:
        lives_in_grid = reduce(or_, map(self.grids.map.build_condition, ticked))
        return rows.filter(adapt_to_day(lives_in_grid, self.reading))

    def _filter_by_household(self, rows: QuerySet[Person], _ticked: list[str]) -> QuerySet[Person]:
        return select_one_per_household(rows, self.reading)

    def _count_by_grid(self, rows: QuerySet[Person]) -> Counter[str]:
        if self.reading.past:
            rows = rows.annotate(**{HOME_PATH: F(HOME_PATH)})  # an alias must be promoted to be read
        return self.grids.count_rows(rows)

    def _lists_community(self, path: str) -> bool:
        chosen = [condition.values for condition in self.selection.conditions if condition.key == "community"]
        return self.viewer.can(READ, path) and all(path.startswith(paths) for paths in chosen)

    def list_limits_of_day(self) -> list[str]:
        """Return sentences that say what the list of a past day cannot know."""
        if self.reading.past is None:
            return []

        day = self.reading.day
        sentences = []
        entered_later = self.select_people().filter(arrived_on=None, added_at__gte=end_of_day(day)).count()
        if entered_later:
            sentences.append(_("其中 %(n)s 人是此后补录的，迁入日期不详，按当时在住计入。") % {"n": entered_later})
        return sentences + list_limits_of_past_roll(day, to_local_date(self.now), self._lists_community)

    def select_people(self) -> QuerySet[Person]:
        """Return the people in the residents' list with all filters applied."""
        people: Any = FilterForm(self.parameters, self.filters).filter_rows(self.rows)
        return people  # type: ignore[no-any-return]

    def count_with_missing_data(self) -> int:
        """Count the people who fail no filter condition but lack the data to check at least one.

        The count is of those whom the list leaves out, so it is 0 if the list shows these very people.
        """
        result: SelectionResult | None = self.result
        if result is None or not FilterForm(self.parameters, self.filters).is_valid():
            return 0

        text = self.parameters.get("q", "").strip()
        left_out_people = result.uncounted
        if text:
            left_out_people = self._filter_by_search_text(left_out_people, text)
        return left_out_people.count()

    def _describe_filter_condition(self, condition: Condition) -> tuple[Text, str]:
        """Return a filter condition's label and the labels of its values as one text, such as ("性别", "男、女").

        The text is empty if the condition is invalid, has no values, or is not permitted to the viewer. Callers rely
        on that to leave such a condition out of a menu.
        """
        fact = self._facts.get(condition.key)
        try:
            checked = validate_resident_filter_condition(condition, fact, self.reading)
        except Refusal:
            return self._get_unchecked_label(condition.key), ""
        value_labels = checked.setting
        return checked.fact.label, value_labels

    def _get_unchecked_label(self, key: str) -> Text:
        """Return the label of a filter key without checking that the viewer may use it."""
        fact = self._facts.get(key)
        # A fact with a `place_path` is a column that one community added for itself. Anybody can put its key in the
        # URL, so its name is replaced by the general word "condition".
        if fact is None or fact.place_path:
            return self._own_columns.get(key) or _("条件")
        return fact.label

    @cached_property
    def _facts(self) -> dict[str, facts.Fact]:
        """The resident attributes (facts) that the list's filters or the URL name, by key."""
        also_keys = (Condition.from_text(text).key for text in self.parameters.getlist(ALSO))
        return facts.get_facts([*BEFORE_DAY, *AFTER_DAY, *self._own_columns, *self.parameters, *also_keys])

    @cached_property
    def _own_columns(self) -> dict[str, str]:
        """The names of the text columns that the viewer's communities have added, by the key of their fact."""
        kinds = self.reading.load_once(load_visible_resident_mark_kinds).values()
        # The columns of several communities together would be too many.
        home = self._community_paths[0] if len(self._community_paths) == 1 else ""
        return {
            f"{MARK}.{kind.code}": kind.title
            for kind in kinds
            if kind.type == MarkKind.Type.TEXT and not kind.is_shipped and home.startswith(kind.place_path)
        }

    @cached_property
    def _community_paths(self) -> list[str]:
        """The ticked communities, or else all of the viewer's. PostgreSQL does not accept NUL characters in text."""
        ticked_paths = [path for path in self.parameters.getlist("community") if path and "\0" not in path]
        return ticked_paths or [place.path for place in list_permitted_communities(self.viewer, READ)]

    def _build_choice_filter(self, key: str, offered: Iterable[str] = ()) -> ChoiceFilter:
        """Build a checkbox filter with the offered values and any other valid values in the URL."""
        choices = []
        for value in dict.fromkeys([*offered, *self.parameters.getlist(key)]):
            _label, description = self._describe_filter_condition(Condition(key, (value,)))
            if description:
                choices.append((value, description))

        return ChoiceFilter(key, self._get_unchecked_label(key), choices, apply=_leave_rows_unfiltered)

    def _build_filter_with_default_choices(self, key: str) -> ChoiceFilter:
        criterion = self._facts[key].criterion
        if key == MARK:
            return self._build_choice_filter(key, self._list_flag_codes())
        offered = [*criterion.offer(self.reading, self.selection.list_values), *criterion.offered] if criterion else []
        return self._build_choice_filter(key, offered)

    def _list_flag_codes(self) -> list[str]:
        kinds = self.reading.load_once(load_visible_resident_mark_kinds)
        return [code for code, kind in kinds.items() if kind.is_flag]

    def _build_and_also_filter(self) -> ChoiceFilter:
        """Build the "and also" (并且) filter, in which a resident must meet every ticked condition.

        In the ordinary filter for marks (tags on a resident), any one ticked mark suffices. To require a second mark,
        the user ticks it here, so the other marks are offered, as "mark:<code>", once a first one is ticked there.
        """
        ticked_codes = set(self.parameters.getlist(MARK)) - {""}
        other_codes = [code for code in self._list_flag_codes() if code not in ticked_codes]
        mark_conditions = [f"{MARK}:{code}" for code in other_codes] if ticked_codes else []
        condition_texts = dict.fromkeys([*mark_conditions, *self.parameters.getlist(ALSO)])

        choices = []
        for text in condition_texts:
            label, description = self._describe_filter_condition(Condition.from_text(text))
            if description:
                is_mark = text.startswith(f"{MARK}:")
                choices.append((text, description if is_mark else f"{label} {description}"))
        return ChoiceFilter(ALSO, _("并且"), choices, apply=_leave_rows_unfiltered)

    def _build_place_filter(self, key: str, label: str, kinds: Iterable[str]) -> ChoiceFilter:
        """Build a filter by building or estate: all of them if one community is in view, else only the chosen ones."""
        wanted = Q(path__in=[path for path in self.parameters.getlist(key) if "\0" not in path])
        if len(self._community_paths) == 1:
            wanted |= Q(path__startswith=self._community_paths[0], ended_on=None)
        visible_places = Place.objects.filter(self.viewer.build_scope_filter(READ, "path"), wanted, kind__in=kinds)

        places = sorted(visible_places, key=lambda place: build_natural_sort_key(place.path))
        has_several_parents = len({place.parent_id for place in places}) > 1
        choices = [(place.path, place.title_with_area if has_several_parents else place.title) for place in places]
        return ChoiceFilter(key, label, choices, apply=_leave_rows_unfiltered)

    def _describe_age_filter(self, values: dict[str, Any]) -> str:
        age_range = values[AGE_FROM], values[AGE_TO]
        parts = []
        if age_range != (None, None):
            _label, description = self._describe_filter_condition(Condition.between("age", *age_range))
            parts.append(description)
        if values[DAY]:
            parts.append(_("截至 %(day)s") % {"day": values[DAY]})
        return _("、").join(parts)

    def _build_grid_filter(self) -> Filter:
        grid_filter = self.grids.build_filter()
        if self._shows_people_lacking_data:  # `rows` has applied the grids already
            return replace(grid_filter, apply=_leave_rows_unfiltered, count=None)
        count = self._count_by_grid if grid_filter.count else None
        return replace(grid_filter, apply=self._filter_by_grids, count=count)

    def _build_compound_filters(self) -> list[Filter]:
        compound_filters = build_compound_filters(self.viewer, READ)
        if any(list_filter.name == "community" for list_filter in compound_filters):
            compound_filters.append(self._build_place_filter("compound", _("小区或自然村"), COMPOUNDS))
        return [replace(list_filter, apply=_leave_rows_unfiltered) for list_filter in compound_filters]

    def _build_attribute_filters(self) -> list[Filter]:
        """Build the filters for the residents' attributes that the list always offers, such as age and sex."""
        filters: list[Filter] = [self._build_filter_with_default_choices(key) for key in BEFORE_DAY]
        filters.append(FieldsFilter(_("指定年龄和日期"), _build_age_filter_fields, self._describe_age_filter))
        for key in AFTER_DAY:
            if key in self._facts:
                filters.append(self._build_filter_with_default_choices(key))
            if key == MARK:
                filters.append(self._build_and_also_filter())
                filters += map(self._build_filter_with_default_choices, self._own_columns)
        return [*filters, _build_departure_filter()]

    def _build_filters_for_other_parameters(self, usual_filters: list[Filter]) -> list[Filter]:
        """Build a filter for each condition in the URL that has no usual one, as when a count's link was followed."""
        field_names = {name for list_filter in usual_filters for name in list_filter.build_fields()}
        filters: list[Filter] = [
            self._build_choice_filter(key) for key in self.parameters if key in self._facts and key not in field_names
        ]
        if self._shows_people_lacking_data:
            filters.append(
                ChoiceFilter(UNCOUNTED, _("只看"), [("1", _("资料不全的居民"))], apply=_leave_rows_unfiltered)
            )
        if PER_HOUSEHOLD in self.parameters:
            filters.append(
                ChoiceFilter(PER_HOUSEHOLD, _("只看"), [("1", _("每户一人"))], apply=self._filter_by_household)
            )
        return filters

    @cached_property
    def filters(self) -> list[Filter]:
        """The list's filters, in the order in which they are shown.

        Only the search, the grids and 每户一人 narrow `rows`. All the others merely draw their menus, because
        `selection` has already read their parameters from the query string and applied them.
        """
        usual_filters: list[Filter] = [
            SearchFilter(_("姓名、首字母、门牌、电话或卡号"), apply=self._filter_by_search_text),
            *self._build_compound_filters(),
            self._build_grid_filter(),
            self._build_place_filter("building", _("楼栋"), [Kind.BUILDING]),
            *self._build_attribute_filters(),
        ]
        return [*usual_filters, *self._build_filters_for_other_parameters(usual_filters)]
