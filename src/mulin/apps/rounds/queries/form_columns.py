"""The columns of tables as sources for a superior's form, so that what was collected once is not asked again."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from decimal import Decimal
from typing import Any
from uuid import UUID

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Table
from mulin.apps.rounds.queries.rows import build_former_family_filter, select_counted_rows
from mulin.apps.rounds.rules.column_types import DATE, PHOTO, YES_NO, YES_NO_OPTIONS, compute_number
from mulin.apps.rounds.rules.columns import DECLINED, UNSURE, Column
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.form_gaps import TableColumn, TableValue
from mulin.core.gate import Viewer
from mulin.core.people.models import Person

_ROW_KEY_FIELDS: dict[str, tuple[str, ...]] = {
    Table.Target.PEOPLE: ("shown_in__person",),
    Table.Target.HOUSEHOLDS: ("shown_in__place", "shown_in__household"),
    Table.Target.DOORS: ("shown_in__place",),
}


def is_no_answer(column: Column, text: str) -> bool:
    """Return whether an answer leaves a form's cell empty; 不清楚 does, unless it is one of the column's options."""
    return text == DECLINED or (text == UNSURE and text not in column.options)


def convert_cell(column: Column, text: str) -> TableValue | None:
    if is_no_answer(column, text):
        return None
    if column.kind == YES_NO and text in YES_NO_OPTIONS:
        return text == YES_NO_OPTIONS[0]

    number = compute_number(column, text)
    if number is None:
        return text or None
    return date.fromordinal(number) if column.kind == DATE else Decimal(text)


class ColumnReader:
    """The reader of one column, in a table or in all those that the office gave out together."""

    def __init__(self, column: Column, viewer: Viewer) -> None:
        self.column = column
        self.viewer = viewer
        self.tables: list[Table] = []

    @property
    def label(self) -> str:
        """The column's name with its table's; the year tells that from last year's of the same name."""
        table = self.tables[0]
        names = {"table": table.full_title, "year": to_local_date(table.made_at).year, "column": self.column.title}
        return _("%(column)s（登记表“%(table)s”，%(year)s）") % names

    def _load_cells(self, people: Sequence[Person], field: str) -> dict[int, Any]:
        """Return by resident a field of the answer in her own row, her household's or her flat's."""
        rows = select_counted_rows(self.viewer).filter(table__in=self.tables, typed_name="", typed_door="")
        rows = rows.exclude(build_former_family_filter())
        answers = Answer.objects.filter(shown_in__in=rows.values("pk"), column=self.column.key)

        target = self.tables[0].target
        cells = answers.order_by("at", "pk").values_list(field, *_ROW_KEY_FIELDS[target])
        values = {tuple(row_key): value for value, *row_key in cells}
        return {person.pk: values.get(_build_row_key(target, person)) for person in people}

    def load_values(self, people: Sequence[Person]) -> dict[int, TableValue | None]:
        return {pk: convert_cell(self.column, text or "") for pk, text in self._load_cells(people, "value").items()}

    def list_named_people(self, people: Sequence[Person]) -> set[UUID]:
        return set(filter(None, self._load_cells(people, "person__uuid").values()))


def _build_row_key(target: str, person: Person) -> tuple[int | None, ...]:
    if target == Table.Target.PEOPLE:
        return (person.pk,)
    return (person.place_id, person.household_id) if target == Table.Target.HOUSEHOLDS else (person.place_id,)


def group_table_columns(tables: QuerySet[Table], viewer: Viewer) -> dict[str, ColumnReader]:
    """Return the columns about residents or their homes, the newest table first; facts come from the roll instead."""
    resident_tables = tables.filter(target__in=list(_ROW_KEY_FIELDS)).order_by("-pk")
    readers: dict[str, ColumnReader] = {}
    for table in gate.filter_visible(resident_tables, viewer, "list"):
        for column in table.columns:
            if not column.fact and not column.secret and column.kind != PHOTO:
                key = f"{table.series or table.uuid}:{column.key}"
                readers.setdefault(key, ColumnReader(column, viewer)).tables.append(table)
    return readers


def list_table_columns(place_path: str, viewer: Viewer) -> list[TableColumn]:
    """Return the columns that can fill a form in a place."""
    readers = group_table_columns(Table.objects.filter(place_path__startswith=place_path), viewer)
    return [_describe_column(key, reader) for key, reader in readers.items()]


def _describe_column(key: str, reader: ColumnReader) -> TableColumn:
    return TableColumn(
        key=key,
        label=reader.label,
        options=reader.column.options,
        of_household=reader.tables[0].target != Table.Target.PEOPLE,
        load_values=reader.load_values,
        list_named_people=reader.list_named_people,
    )
