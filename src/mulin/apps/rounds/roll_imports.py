"""The columns of tables as targets of an import of residents."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from functools import cache

from django.db.models import Model
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.imports import update_table
from mulin.apps.rounds.actions.locks import lock_rows, lock_running_table, lock_table
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.actions.tables import require_room
from mulin.apps.rounds.models import TABLE_PERMISSION, Attempt, Row, Table
from mulin.apps.rounds.queries.form_columns import ColumnReader, group_table_columns
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.named_people import find_named_people
from mulin.apps.rounds.queries.rows import GONE_HOUSEHOLD, LISTED
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.queries.update_plan import get_target_key, load_cell_values
from mulin.apps.rounds.rules.column_types import PERSON
from mulin.apps.rounds.rules.imported_cells import read_column
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.imports.undo import handlers
from mulin.core.people.queries import list_current_residents
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import require
from mulin.core.spreadsheet import SheetCell


class _TableRows:
    """A table's rows and cells, and the target under which each of its community's residents belongs there."""

    def __init__(self, table: Table) -> None:
        rows = table.rows.exclude(GONE_HOUSEHOLD).order_by("pk")
        self.rows = {get_target_key(row): row for row in rows}
        self.values = load_cell_values(table)
        self.count = table.rows.filter(LISTED).count()

        self.targets: dict[int | None, Target] = {}
        residents = list_current_residents().filter(place_path__startswith=table.place_path)
        for pk, path, door_id, household_id in residents.values_list("pk", "place_path", "place", "household"):
            is_shared = table.target == Table.Target.DOORS
            home = Target(path, place_id=door_id, household_id=None if is_shared else household_id)
            self.targets[pk] = Target(path, pk) if table.target == Table.Target.PEOPLE else home
        self.targets_by_door = {target.path: target for target in self.targets.values()}


class _ColumnWriter:
    """A `form_gaps.ColumnWriter` for one column, in a table or in all that the office gave out together."""

    def __init__(self, reader: ColumnReader) -> None:
        self.label = reader.label
        self.options = reader.column.options
        self._column = reader.column
        self._by = reader.viewer
        self._tables = {table.place_path: table for table in reader.tables}
        self._load_rows = cache(_TableRows)
        self._home_values: dict[tuple[str, str], str] = {}

    def read_cells(self, cells: Mapping[int, SheetCell]) -> tuple[dict[int, str | None], dict[str, list[int]]]:
        content = read_column(self._column, list(cells.values()), list(cells))
        values = [None if value in content.misfits else value for value in content.values]
        return dict(zip(cells, values, strict=True)) | dict.fromkeys(content.overlong_lines), content.warnings

    def plan_cell(self, person_id: int | None, path: str, household: str | None, value: str) -> str:
        names = {"column": self.label}
        require(get_community_path(path) in self._tables, _("%(column)s不属于该居民所在的社区。") % names)
        table = self._tables[get_community_path(path)]
        table_rows = self._load_rows(table)
        target = table_rows.targets.get(person_id)
        is_first_line = True
        if table.target != Table.Target.PEOPLE:
            require(household is not None, _("请填写门牌。"))
            home = (path, household or "") if table.target == Table.Target.HOUSEHOLDS else (path, "")
            is_first_line = home not in self._home_values
            is_same = self._home_values.setdefault(home, value) == value
            require(is_same, _("%(column)s每户只有一格，本行与同户前面的行不一致。") % names)
            if target is None or target.path != path:  # she is new at this door, which may have its row already
                target = table_rows.targets_by_door.get(path) if not home[1] else None

        row = table_rows.rows.get(get_target_key(target)) if target else None
        if row is None:
            require_room(table_rows.count + is_first_line)
            table_rows.count += is_first_line
            return ""

        require(row.deleted_at is None, _("%(column)s中的这一行已删除，请先在登记表中恢复。") % names)
        return table_rows.values[row.pk].get(self._column.key, "")

    def write_cells(self, values: Mapping[int, str], now: datetime) -> tuple[list[Model], list[Model]]:
        new_rows: list[Model] = []
        new_attempts: list[Model] = []
        for table in self._tables.values():
            table_rows = _TableRows(lock_running_table(table, self._by))
            old_row_ids = set(table.rows.values_list("pk", flat=True))
            names = list(values.values()) if self._column.kind == PERSON else []
            named_people = find_named_people(table, names, self._by, to_local_date(now))
            person_ids = {text: cell.person.pk for text, cell in named_people.items() if cell.person}

            changes = []
            for target, value in {
                table_rows.targets[pk]: values[pk] for pk in values if pk in table_rows.targets
            }.items():
                row = table_rows.rows.get(get_target_key(target))
                row_id = row.pk if row else None
                old_value = table_rows.values[row_id].get(self._column.key, "")
                cell = CellChange(self._column, value, person_ids.get(value), old_value)
                changes.append(RowChange(target, [cell], row_id))

            attempts = update_table(table=table, columns=(), rows=changes, by=self._by, now=now)
            new_rows += [Row(pk=attempt.row_id) for attempt in attempts if attempt.row_id not in old_row_ids]
            new_attempts += attempts
        return new_rows, new_attempts


def open_column_writers(place_path: str, by: Viewer) -> dict[str, _ColumnWriter]:
    """Return the columns of the running tables that the user may fill; the command may fill all."""
    viewer = Viewer(ref=by.ref, grants=(Grant(TABLE_PERMISSION), Grant("people.read"))) if by.ref == SYSTEM.ref else by
    tables = Table.objects.filter(place_path__startswith=place_path, closed_at=None)
    return {key: _ColumnWriter(reader) for key, reader in group_table_columns(tables, viewer).items()}


def _remove_attempts(rows: Sequence[Attempt], by: Viewer, now: datetime) -> dict[int, str]:
    attempts = Attempt.objects.filter(pk__in=[attempt.pk for attempt in rows])
    for table in Table.objects.filter(pk__in=attempts.values("row__table")).order_by("pk"):
        lock_table(table, by)

    attempts.filter(row__table__closed_at=None).delete()
    refresh_rows({attempt.row_id for attempt in rows}, now)
    return dict.fromkeys(attempts.values_list("pk", flat=True), _("登记表已结束"))


def _remove_rows(imported_rows: Sequence[Row], by: Viewer, _now: datetime) -> dict[int, str]:
    lock_rows((row.uuid for row in imported_rows), by)
    rows = Row.objects.filter(pk__in=[row.pk for row in imported_rows])
    rows.filter(attempts=None, replies=None, asked_since=None).delete()
    return dict.fromkeys(rows.values_list("pk", flat=True), _("登记表中的这一行仍有内容"))


def register_undo() -> None:
    """Register how an import's cells, and the rows that it added for them, are taken back."""
    handlers.register("rounds.Attempt", handlers.UndoHandler(_remove_attempts, checks_itself=True))
    handlers.register("rounds.Row", handlers.UndoHandler(_remove_rows, checks_itself=True))
