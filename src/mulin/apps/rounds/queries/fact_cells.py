"""The cells of the columns that show a fact of the roll, with the values of `RollValues.get_cell_value`."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property, partial
from typing import Any

from django.db.models import Case, Exists, F, OuterRef, Q, QuerySet, Subquery, TextField, Value, When
from django.db.models.functions import Coalesce, NullIf
from django.db.models.lookups import In

from mulin.apps.rounds.models import Answer, Row, Table
from mulin.apps.rounds.queries.cells import (
    Cells,
    ComputedCells,
    StoredCells,
    blank_if_null,
    order_by_text,
    read_shown_answer,
    require_computable,
)
from mulin.apps.rounds.queries.roll_values import load_roll_values
from mulin.apps.rounds.rules.column_types import DATE, compute_number
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE, NOTHING, Column
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes.fact_editing import get_mark_code
from mulin.core.people.facts import NO, YES, Fact, FactType
from mulin.core.people.facts.dwellings import DOOR_USE
from mulin.core.people.models import Mark
from mulin.core.people.models.residence import Dwelling
from mulin.core.questions import NUMBER, ONE, TEXT

COLUMN_TYPES = {
    FactType.TEXT: TEXT,
    FactType.NUMBER: NUMBER,
    FactType.DAY: DATE,
    FactType.YES_NO: ONE,
    FactType.CHOICE: ONE,
}


@dataclass(frozen=True)
class FactReader:
    """The reader of facts for all `rows` of some `tables`. It logs nothing: the rows that are then shown do."""

    rows: QuerySet[Row]
    tables: dict[int, Table]
    viewer: Viewer
    now: datetime

    def build_cells(self, column: Column, fact: Fact) -> Cells:
        """Return a fact's cells: stored ones for a tag or a stored choice, and else computed ones."""
        stored_text = self._find_stored_text(fact)
        if stored_text is None:
            typed_column = replace(column, kind=COLUMN_TYPES[fact.type])
            return ComputedCells(partial(self._load_values, column), partial(compute_number, typed_column))

        if fact.verb and (is_permitted := self.viewer.build_scope_filter(fact.verb, "person__place_path")):
            stored_text = Case(When(is_permitted, then=stored_text), output_field=TextField())

        answer = read_shown_answer(column)
        has_moved_away = Q(person__isnull=False) & ~Q(person__place_path__startswith=F("table__place_path"))
        negative_answer = Case(When(In(answer, [NO, NOTHING]), then=answer))
        roll_text = NullIf(stored_text, Value(""), output_field=TextField())
        value = Case(
            When(Q(In(answer, DECLINED_OR_UNSURE)) | has_moved_away | ~Q(typed_name="", typed_door=""), then=answer),
            default=Coalesce(roll_text, negative_answer),
        )
        return StoredCells(blank_if_null(value), order_by_text(value))

    def _find_stored_text(self, fact: Fact) -> Any:
        if fact.key == DOOR_USE.key:
            door = Coalesce(OuterRef("person__place"), OuterRef("place"))
            return Subquery(Dwelling.objects.filter(door=door).values("use")[:1])
        if fact.column and fact.type is FactType.CHOICE:
            return F(f"person__{fact.column}")
        if not get_mark_code(fact) or fact.type is not FactType.YES_NO:
            return None

        today = to_local_date(self.now)
        marks = gate.filter_visible(Mark.objects.in_use(), self.viewer, "list")
        begun_marks = marks.filter(person=OuterRef("person"), kind=get_mark_code(fact)).exclude(starts_on__gt=today)
        return Case(
            When(Exists(begun_marks.exclude(ends_on__lt=today)), then=Value(YES)),
            When(Exists(begun_marks), then=Value(NO)),
        )

    @cached_property
    def _loaded_rows(self) -> list[Row]:
        require_computable(self.rows)
        rows = list(self.rows.select_related("person"))
        for row in rows:
            row.table = self.tables[row.table_id]
        return rows

    def _load_values(self, column: Column) -> dict[int, str]:
        rows = self._loaded_rows
        roll = load_roll_values(rows, self.viewer, self.now, log=False, columns=[column])
        shown_answers = Answer.objects.filter(shown_in__table__in=self.tables, column=column.key)
        answers = {answer.shown_in_id: answer for answer in shown_answers.only("shown_in", "value")}
        return {row.pk: roll.get_cell_value(row, column, answers.get(row.pk)) for row in rows}
