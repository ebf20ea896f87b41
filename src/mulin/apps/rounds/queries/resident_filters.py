"""Tables as filters of the residents' list, and so of superiors' forms: who has a row, and what it answers.

A table's key is shared by all tables that the office gave out together, so a selection holds in every community.
An answer is written `<table>:<column>:<option>`. Answers of one column are alternatives; each column must be met.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import datetime
from functools import partial, reduce
from operator import or_
from typing import NamedTuple
from urllib.parse import quote, unquote

from django.db.models import Exists, IntegerField, OuterRef, Q, QuerySet
from django.db.models.functions import Coalesce
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.models import Answer, Row, Table
from mulin.apps.rounds.queries.rows import build_former_family_filter, select_counted_rows
from mulin.apps.rounds.rules.column_types import PHOTO
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE, Column, tells_ethnic_group, translate_wording
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import facts
from mulin.core.people.facts import Condition, ConditionMatch, Criterion, FactContext, Selection, SelectionCount
from mulin.core.people.facts.catalogue import ListTicked, build_filter_fact
from mulin.core.people.facts.selection import ANSWER, TABLE
from mulin.core.people.models import Person
from mulin.core.people.population import AREA_KEYS
from mulin.core.places.grids import GridMap
from mulin.core.refusals import require

_FILLED = "(filled)"
_BLANK = "(blank)"
_MOST_OFFERED_TABLES = 40
_AND = "|"  # between the answers of one condition, which are matched together


class _TableAnswer(NamedTuple):
    table_key: str
    column: Column
    option: str  # or `_FILLED` or `_BLANK`


def _group_visible_tables(context: FactContext) -> dict[str, list[Table]]:
    tables_by_key = defaultdict(list)
    for table in gate.filter_visible(Table.objects.order_by("-pk"), context.viewer, "list"):
        tables_by_key[str(table.series or table.uuid)].append(table)
    return dict(tables_by_key)


def _list_tables(key: str, context: FactContext) -> list[Table]:
    return context.load_once(_group_visible_tables).get(key, [])


def _list_filterable_columns(key: str, context: FactContext) -> dict[str, Column]:
    columns = (column for table in _list_tables(key, context) for column in table.columns)
    return {
        column.key: column
        for column in columns
        if not (column.fact or column.secret or column.formula or column.kind == PHOTO or tells_ethnic_group(column))
    }


def _parse_answer(value: str, context: FactContext) -> _TableAnswer | None:
    """Return None unless the viewer sees the column and it has that option, perhaps under a new name."""
    table_key, _colon, rest = value.partition(":")
    column_key, _colon, quoted_option = rest.partition(":")
    column = _list_filterable_columns(table_key, context).get(column_key)
    if column is None:
        return None

    option = unquote(quoted_option)
    if option not in column.options:
        option = dict(column.former_options).get(option, option)
    return _TableAnswer(table_key, column, option) if option in {*column.options, _FILLED, _BLANK} else None


def _describe_table(key: str, context: FactContext) -> str:
    tables = _list_tables(key, context)
    if not tables:
        return ""
    year = to_local_date(tables[0].made_at).year  # tells it from last year's of the same name
    return _("%(subject)s（%(n)s）") % {"subject": tables[0].full_title, "n": year}


def _describe_answer(value: str, context: FactContext) -> str:
    answer = _parse_answer(value, context)
    if answer is None:
        return ""
    option = {_FILLED: _("已填写"), _BLANK: _("未填写")}.get(answer.option) or translate_wording(answer.option)
    return _("%(act)s：%(subject)s") % {"act": answer.column.title, "subject": option}


def _offer_tables(context: FactContext, _list_ticked: ListTicked) -> list[str]:
    tables_by_key = context.load_once(_group_visible_tables)
    keys = [key for key, tables in tables_by_key.items() if tables[0].target not in Table.IMPERSONAL_TARGETS]
    return keys[:_MOST_OFFERED_TABLES]


def _offer_answers(context: FactContext, list_ticked: ListTicked) -> Iterator[str]:
    """Yield the answers of the tables that are ticked."""
    for table_key in list_ticked(TABLE):
        for column in _list_filterable_columns(table_key, context).values():
            options = [quote(option, safe="") for option in column.options] or [_FILLED]
            yield from (f"{table_key}:{column.key}:{option}" for option in (*options, _BLANK))


def _build_cell_filter(answer: _TableAnswer, context: FactContext) -> Q:
    """Return a `Q` for the rows that give an answer."""
    column = answer.column
    cells = Answer.objects.filter(shown_in__table__in=_list_tables(answer.table_key, context), column=column.key)
    cells = cells.exclude(value="")
    if answer.option == _BLANK:
        return ~Q(pk__in=cells.values("shown_in"))
    if answer.option == _FILLED:
        return Q(pk__in=cells.exclude(value__in=DECLINED_OR_UNSURE).values("shown_in"))

    texts = cells.order_by().values_list("value", flat=True).distinct()  # a cell may hold several options
    fitting_texts = [text for text in texts if answer.option in column.list_chosen_options(text)]
    return Q(pk__in=cells.filter(value__in=fitting_texts).values("shown_in"))


def _list_answers(values: Sequence[str], context: FactContext) -> list[_TableAnswer]:
    return [answer for value in values if (answer := _parse_answer(value, context))]


def _select_rows(key: str, answers: Sequence[_TableAnswer], context: FactContext) -> QuerySet[Row]:
    filters_by_column = defaultdict[str, Q](Q)
    for answer in answers:
        if answer.table_key == key:
            filters_by_column[answer.column.key] |= _build_cell_filter(answer, context)
    return select_counted_rows(context.viewer).filter(*filters_by_column.values(), table__in=_list_tables(key, context))


def _build_people_filter(key: str, answers: Sequence[_TableAnswer], context: FactContext) -> Q:
    """Return a `Q` for the residents whose own row, or whose household's or flat's, gives the answers."""
    matched_rows = _select_rows(key, answers, context).filter(typed_name="", typed_door="")
    rows = Row.objects.filter(pk__in=matched_rows.exclude(build_former_family_filter()).values("pk"))
    target = _list_tables(key, context)[0].target
    if target == Table.Target.PEOPLE:
        return Q(pk__in=rows.exclude(person=None).values("person"))

    people = Person.objects.filter(place__in=rows.values("place"))
    if target == Table.Target.HOUSEHOLDS:  # those without a household belong to the row without one
        rows = rows.alias(family=Coalesce("household", 0, output_field=IntegerField()))
        own_family = Coalesce(OuterRef("household"), 0, output_field=IntegerField())
        people = people.filter(Exists(rows.filter(place=OuterRef("place"), family=own_family)))
    return Q(pk__in=people.values("pk"))


def _match_table(key: str, context: FactContext) -> ConditionMatch:
    return ConditionMatch(_build_people_filter(key, (), context))


def _match_answers(joined_values: str, context: FactContext) -> ConditionMatch:
    answers = _list_answers(joined_values.split(_AND), context)
    table_keys = dict.fromkeys(answer.table_key for answer in answers)
    return ConditionMatch(Q(*(_build_people_filter(key, answers, context) for key in table_keys)))


def _build_table_url(tables: Sequence[Table], answers: Sequence[_TableAnswer], areas: Sequence[Condition]) -> str:
    query = [(f"is.{answer.column.key}", answer.option) for answer in answers]
    query += [("grid", value) for value in Selection(tuple(areas)).list_values("grid")]
    if len(tables) > 1:
        query.append(("joined", "1"))
    return reverse("rounds:round", args=[tables[0].uuid], query=query)


def _build_area_filter(area: Condition) -> Q:
    if area.key == "grid":
        return reduce(or_, map(partial(GridMap().build_condition, column="path"), area.values))
    return reduce(or_, (Q(path__startswith=path) for path in area.values))


class RowCounter:
    """A counter of the rows of a viewer's tables, whatever they stand for, such as shops or fire extinguishers."""

    def __init__(self, viewer: Viewer, now: datetime) -> None:
        self._context = FactContext(viewer, now)

    def list_tables(self) -> list[tuple[str, str]]:
        """Return the key and the name of each table, the newest first."""
        return [(key, _describe_table(key, self._context)) for key in self._context.load_once(_group_visible_tables)]

    def get_tables(self, key: str) -> list[Table]:
        """Return the visible tables that share a key, the newest first."""
        return _list_tables(key, self._context)

    def count(self, key: str, conditions: Sequence[Condition]) -> SelectionCount:
        """Count the rows that `select_rows` returns."""
        rows, url = self.select_rows(key, conditions)
        return SelectionCount(rows.count(), 0, url, url)

    def select_rows(self, key: str, conditions: Sequence[Condition]) -> tuple[QuerySet[Row], str]:
        """Return a table's rows in an area that give some answers, and their address; refuse any other condition."""
        context = self._context
        areas = [condition for condition in conditions if condition.key in AREA_KEYS]
        values = Selection(tuple(conditions)).list_values(ANSWER)
        answers = [answer for answer in _list_answers(values, context) if answer.table_key == key]
        has_other_conditions = any(condition.key not in {*AREA_KEYS, ANSWER} for condition in conditions)
        require(not has_other_conditions, _("登记表的行只能按范围和登记内容筛选"))

        communities = tuple(Selection(tuple(areas)).list_values("community")) or ("",)
        tables = [table for table in _list_tables(key, context) if table.place_path.startswith(communities)]
        require(tables and len(answers) == len(values), _("没有权限，或此项已停用"))
        is_unplaced = tables[0].target == Table.Target.FREE and any(area.key != "community" for area in areas)
        require(not is_unplaced, _("该登记表的行没有地址，只能按社区筛选"))

        rows = _select_rows(key, answers, context)
        for area in areas:
            rows = rows.filter(_build_area_filter(area))
        return rows, _build_table_url(tables, answers, areas)


def register_resident_filters() -> None:
    in_table = Criterion(_match_table, _describe_table, offer=_offer_tables)
    answers = Criterion(
        _match_answers, _describe_answer, offer=_offer_answers, join=lambda values, _context: [_AND.join(values)]
    )
    facts.register(
        build_filter_fact(TABLE, gettext_lazy("登记表"), in_table, logged_as="dealings"),
        build_filter_fact(ANSWER, gettext_lazy("登记内容"), answers, logged_as="dealings"),
    )
