"""The changes that a sheet would make to an existing table."""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Hashable, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime
from functools import cached_property
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Attempt, Row, Table
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries import import_roles as roles
from mulin.apps.rounds.queries.held_cells import HeldCells
from mulin.apps.rounds.queries.import_plan import CellChange, ImportPlan, KeptColumn, RowChange
from mulin.apps.rounds.queries.import_roles import FileColumn
from mulin.apps.rounds.queries.listed_rows import ListedRow, find_written_places
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.column_types import DATE, PHOTO, TYPE_LABELS
from mulin.apps.rounds.rules.columns import DECLINED, Column
from mulin.apps.rounds.rules.imported_cells import show_value
from mulin.apps.rounds.rules.row_pairing import PairedRow, pair_alike_rows, pair_rows
from mulin.apps.rounds.secret_cells import load_whole_values
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import Scope
from mulin.core.places.models import Kind, Place
from mulin.core.returning_files import is_outdated
from mulin.core.spreadsheet import Sheet

_EXISTING = "into:"  # with a column's key, the role of a file's column that the table has already


def load_cell_values(table: Table) -> defaultdict[int | None, dict[str, str]]:
    """Return the values of a table's cells by row and column, secret ones whole."""
    values = defaultdict[int | None, dict[str, str]](dict)
    for row_id, key, value in Answer.objects.filter(shown_in__table=table).values_list("shown_in", "column", "value"):
        values[row_id][key] = value
    for (row_id, key), whole_value in load_whole_values(table).items():
        values[row_id][key] = whole_value
    return values


def find_last_update_time(table: Table) -> datetime | None:
    """Return when a file last wrote cells into a table, not counting the one from which it was made."""
    attempts = Attempt.objects.filter(Attempt.IMPORTED, row__table=table, at__gt=table.made_at)
    return attempts.order_by("-at").values_list("at", flat=True).first()


def get_target_key(row: Row | Target) -> tuple[int | None, ...]:
    """Return what two rows share if they stand for the same person, household or place."""
    return row.person_id, None if row.household_id else row.place_id, row.household_id


class UpdatePlan(ImportPlan):
    """A sheet as changes to a table. Rows and columns that the sheet lacks stay as they are.

    `held` is what the file held at first, if it is the table's own export.
    """

    def __init__(
        self, sheet: Sheet, table: Table, viewer: Viewer, day: date, choices: Mapping[str, Any], *, held: HeldCells
    ) -> None:
        super().__init__(sheet, Place.objects.get(path=table.place_path), viewer, day, choices)
        self.table = table
        self.memory_purpose = table.uuid.hex

        # Deleted and hidden rows are paired too, so that their lines do not come back as new rows.
        rows = table.rows.select_related("person__place", "place", "noted_place").order_by("pk")
        self.rows = {row.pk: row for row in rows}
        visible_ids = gate.filter_visible(table.rows.filter(deleted_at=None), viewer, RESULTS).values_list(
            "pk", flat=True
        )
        self._writable_ids = {
            row_id for row_id in visible_ids if row_id in self.rows and not self.rows[row_id].has_moved_away
        }
        self._stored_values = load_cell_values(table)
        self._held_values = {row.pk: held[row.uuid.hex] for row in rows if row.uuid.hex in held}
        self._stored_keys = {column.key for column in table.columns}
        self._columns_by_role = {
            _EXISTING + column.key: column
            for column in table.columns
            if not (column.fact or column.formula or column.kind == PHOTO)
        }

        listed_people = [row.person for row in rows if row.person and row.pk in self._writable_ids]
        self.scope = Scope(viewer, table.place_path, preferred=listed_people)

    def _get_settled_target(self) -> str:
        return self.table.target

    def list_roles(self, file_column: FileColumn) -> dict[str, object]:
        """Return the roles that a column may be given: a column of the table, a new one, or a part in matching."""
        labels: dict[str, object] = {}
        if not file_column.refusal:
            labels |= {role: column.title for role, column in self._columns_by_role.items()}
        for role, label in super().list_roles(file_column).items():
            if role != roles.PHONE and not role.startswith(roles.FACT):
                labels[role] = _("新增列：%(type)s") % {"type": label} if role in TYPE_LABELS else label
        return labels

    def _find_role_by_heading(self, file_column: FileColumn) -> str:
        for role, column in self._columns_by_role.items():
            if file_column.heading == column.label and not file_column.refusal:
                return role
        return roles.SKIP

    def _propose_role(self, file_column: FileColumn) -> str:
        if file_column.role in roles.IDENTIFYING_ROLES:
            return file_column.role

        role = self._find_role_by_heading(file_column)
        file_column.is_sure = (
            role != roles.SKIP
            or self.is_computed(file_column)
            or (file_column.is_sure and file_column.role == roles.SKIP)
        )
        return role

    def is_computed(self, file_column: FileColumn) -> bool:
        """Return whether the table has a formula for a column, so that the file's figures are not needed."""
        return any(column.formula and column.label == file_column.heading for column in self.table.columns)

    def _carry_formulas(self, kept_columns: Mapping[int, KeptColumn]) -> None:
        """Carry none, since the file need not have all the rows that a formula would change."""

    def _recall_role(self, file_column: FileColumn) -> str | None:
        role = super()._recall_role(file_column)
        return None if role in TYPE_LABELS else role  # the column that she added then is now the table's

    def _find_column(self, file_column: FileColumn) -> Column | None:
        if file_column.role in roles.IDENTIFYING_ROLES:
            return self._columns_by_role.get(self._find_role_by_heading(file_column))

        new_column = super()._find_column(file_column)
        if new_column is None:
            return self._columns_by_role.get(file_column.role)

        # The key is new to the table, and the same in the preview as in the import.
        digest = hashlib.sha256(
            f"{self.table.stored_columns}{file_column.index}{file_column.heading}".encode()
        ).hexdigest()
        return replace(new_column, key=f"c{digest[:10]}")

    @cached_property
    def new_columns(self) -> list[Column]:
        """The columns that the table gains."""
        return [self.kept_columns[file_column.index].column for file_column in self.list_file_columns(*TYPE_LABELS)]

    def list_columns(self) -> list[Column]:
        """Return the table's columns after the update."""
        return [*self.table.columns, *self.new_columns]

    @cached_property
    def shared_columns(self) -> list[Column]:
        """The columns that both the table and the sheet have."""
        return [
            kept_column.column
            for kept_column in self.kept_columns.values()
            if kept_column.column not in self.new_columns
        ]

    @cached_property
    def _line_values(self) -> list[tuple[str, ...]]:
        columns = [
            kept_column for kept_column in self.kept_columns.values() if kept_column.column in self.shared_columns
        ]
        return [
            tuple(show_value(kept.column, kept.content.values[row]) for kept in columns)
            for row in range(len(self.line_numbers))
        ]

    @cached_property
    def _row_values(self) -> dict[int, tuple[str, ...]]:
        """The rows as the file's export had them, or as one would now; it leaves a declined answer blank."""
        rows = {}
        for row_id in self.rows:
            cells = self._held_values.get(row_id, self._stored_values[row_id])
            values = [show_value(column, cells.get(column.key, "")) for column in self.shared_columns]
            rows[row_id] = tuple("" if value == DECLINED else value for value in values)
        return rows

    @cached_property
    def key_positions(self) -> list[int]:
        """The positions in `shared_columns` of the columns by which a free row is recognised.

        The fewest leading columns that tell all rows apart are proposed, unless the sheet shares no row with the
        table: it may then be next month's log, which must overwrite nothing. A day alone tells no entry from another.
        """
        if self.choices:
            columns = enumerate(self.shared_columns)
            return [position for position, column in columns if self.choices.get(f"same-{column.key}")]

        both_sides = (set(self._line_values), {self._row_values[row_id] for row_id in self._writable_ids})
        if not self._held_values and not set.intersection(*both_sides):
            return []
        for count in range(1, len(self.shared_columns)):
            are_only_days = all(column.kind == DATE for column in self.shared_columns[:count])
            if not are_only_days and all(len({values[:count] for values in rows}) == len(rows) for rows in both_sides):
                return list(range(count))
        return []

    def _pair_rows(self, lines: Sequence[PairedRow], stored_rows: Mapping[int, PairedRow]) -> dict[int, int]:
        """Pair lines with the rows that can be written, and only the remaining lines with the others."""
        writable_rows = {pk: row for pk, row in stored_rows.items() if pk in self._writable_ids}
        pairs = pair_rows(lines, writable_rows)

        locked_rows = {pk: row for pk, row in stored_rows.items() if pk not in self._writable_ids}
        remaining_lines = [line._replace(keys=()) if row in pairs else line for row, line in enumerate(lines)]
        return pairs | pair_rows(remaining_lines, locked_rows)

    def _pair_free_rows(self) -> dict[int, int]:
        def build_row(values: tuple[str, ...]) -> PairedRow:
            key = tuple(values[position] for position in self.key_positions)
            return PairedRow([key if any(key) else values], values)

        stored_rows = {row_id: build_row(values) for row_id, values in self._row_values.items()}
        pairs = self._pair_rows([build_row(values) for values in self._line_values], stored_rows)

        # An exported row that the file no longer has as it was is probably the line that is most like it.
        other_lines = {position: values for position, values in enumerate(self._line_values) if position not in pairs}
        other_rows = {row_id: self._row_values[row_id] for row_id in self._held_values.keys() - pairs.values()}
        return pairs | pair_alike_rows(other_lines, other_rows)

    def _list_row_keys(self, row: Row) -> Sequence[Hashable]:
        """Return what was typed for a row, or else its target and each name and door by which a list may know it."""
        if row.is_unmatched:
            return [f"{row.typed_door} {row.typed_name}".strip()]
        if row.person is None:
            return [get_target_key(row), ("", row.home.name)]

        # An old list still has those who have died or moved, whom the resolver no longer takes for certain.
        homes = [row.noted_place] if row.has_moved_away else [row.noted_place, row.person.place]
        doors = {"", *(home.name for home in homes if home)}
        return [get_target_key(row), *((row.person.name, door) for door in doors)]

    @cached_property
    def _door_names(self) -> dict[str, str]:
        """The registered names of the doors that unmatched lines give."""
        mentions = [Mention(address=row.door) for row in self._answered_rows if not row.match]
        doors_by_address = find_written_places(mentions, Kind.DOOR, self.table.place_path)
        return {address: doors[0].name for address, doors in doors_by_address.items() if len(doors) == 1}

    def _list_line_keys(self, row: ListedRow) -> Sequence[Hashable]:
        is_person = self.target == Table.Target.PEOPLE
        keys: list[Hashable] = [f"{row.door} {row.name}".strip() or _("未填写姓名")]
        if not is_person:  # an export has such a row's typed name in the door's cell
            keys.append(row.door)

        if row.match:
            return [*keys, get_target_key(row.match.target)]
        if row.has_other_number:
            return keys
        return [*keys, (row.name if is_person else "", self._door_names.get(row.door, row.door))]

    @cached_property
    def pairs(self) -> dict[int, int]:
        """The ids of the rows that the sheet has, by their position in it."""
        if self.target == Table.Target.FREE:
            return self._pair_free_rows()

        line_keys = map(self._list_line_keys, self._answered_rows)
        lines = [PairedRow(keys, values) for keys, values in zip(line_keys, self._line_values, strict=True)]
        stored_rows = {pk: PairedRow(self._list_row_keys(row), self._row_values[pk]) for pk, row in self.rows.items()}
        return self._pair_rows(lines, stored_rows)

    def _list_new_rows(self) -> dict[int, ListedRow]:
        return {position: row for position, row in enumerate(self._answered_rows) if position not in self.pairs}

    def _list_taken_targets(self) -> set[Target]:
        stored_keys = set(map(get_target_key, self.rows.values()))
        targets = [row.match.target for row in self._answered_rows if row.match]
        return {target for target in targets if get_target_key(target) in stored_keys}

    @cached_property
    def _differences(self) -> dict[int, list[CellChange]]:
        differences = defaultdict(list)
        for index, kept_column in self.kept_columns.items():
            for position, row_id in self.pairs.items():
                value = kept_column.content.values[position]
                was = self._stored_values[row_id].get(kept_column.column.key, "")
                if value == was or row_id not in self._writable_ids:
                    continue

                # Neither a refused cell nor the blank that is exported for a declined answer clears anything.
                is_blanked = not self.sheet.lines[position].cells[index].text and was != DECLINED
                if value or is_blanked:
                    differences[position].append(
                        CellChange(kept_column.column, value, kept_column.person_ids.get(position), was)
                    )
        return differences

    @cached_property
    def _histories(self) -> tuple[defaultdict[tuple[int, str], set[str]], set[tuple[int, str]]]:
        """The values that the differing cells have had, and those of the cells that show something typed."""
        row_ids = {self.pairs[position] for position in self._differences}
        keys = {cell.column.key for cells in self._differences.values() for cell in cells}
        answers = Answer.objects.filter(attempt__row__table=self.table, column__in=keys)

        values = defaultdict[tuple[int, str], set[str]](set)
        for row_id, key, value in answers.values_list("attempt__row", "column", "value"):
            if row_id in row_ids:
                values[row_id, key].add(value)

        imports = Attempt.objects.filter(Attempt.IMPORTED, row__table=self.table)
        typed_answers = answers.exclude(shown_in=None).exclude(attempt__in=imports)
        return values, set(typed_answers.values_list("attempt__row", "column"))

    def _is_outdated(self, row_id: int, cell: CellChange) -> bool:
        """Return whether a cell was changed in the table in a way that the file may not know of."""
        key = cell.column.key
        values_by_cell, typed_cells = self._histories
        former_values = values_by_cell[row_id, key]
        is_by_hand = (row_id, key) in typed_cells

        if row_id in self._held_values:
            held_value = self._held_values[row_id].get(key, "")
            if dict(cell.column.former_options).get(held_value, held_value) == show_value(cell.column, cell.was):
                return False
            former_values = {*former_values, held_value}
            is_by_hand = is_by_hand or not cell.was  # somebody has cleared it
        return is_outdated(
            show_value(cell.column, cell.value), former_values=former_values, is_last_change_by_hand=is_by_hand
        )

    @cached_property
    def outdated_cells(self) -> dict[int, list[CellChange]]:
        """The differences that stay as the table has them unless she says otherwise, by their position in the sheet."""
        outdated_cells = {}
        for position, cells in sorted(self._differences.items()):
            row_id = self.pairs[position]
            # Any file may leave a cell blank; only an export is known to have been blank there before.
            comparable_cells = [cell for cell in cells if cell.value or row_id in self._held_values]
            if found_cells := [cell for cell in comparable_cells if self._is_outdated(row_id, cell)]:
                outdated_cells[position] = found_cells
        return outdated_cells

    def name_taking_choice(self, position: int, cell: CellChange) -> str:
        """Return the name of the tick with which an outdated cell of the file is taken after all."""
        return f"take-{self.line_numbers[position]}-{position}-{cell.column.key}"

    def _is_wanted(self, position: int, cell: CellChange) -> bool:
        if cell in self.outdated_cells.get(position, ()):
            takes_all = cell.value and self.choices.get("takes_file")
            return bool(takes_all or self.choices.get(self.name_taking_choice(position, cell)))
        return bool(cell.value or self.choices.get("clears"))

    @cached_property
    def changed_cells(self) -> dict[int, list[CellChange]]:
        """The changes to existing rows by their position in the sheet; a blank clears a cell only if she says so."""
        changes = {}
        for position, cells in sorted(self._differences.items()):
            if wanted_cells := [cell for cell in cells if self._is_wanted(position, cell)]:
                changes[position] = wanted_cells
        return changes

    @property
    def blanked_count(self) -> int:
        """How many cells are filled in the table and blank in the sheet."""
        return sum(
            not cell.value and cell not in self.outdated_cells.get(position, ())
            for position, cells in self._differences.items()
            for cell in cells
        )

    @cached_property
    def absent_rows(self) -> list[Row]:
        """The table's rows that the sheet lacks."""
        return [self.rows[row_id] for row_id in sorted(self._writable_ids.difference(self.pairs.values()))]

    def describe_stored_row(self, row: Row) -> str:
        """Return a row's name and door, or the first values of a free row."""
        if self.target == Table.Target.FREE:
            values = (
                show_value(column, self._stored_values[row.pk].get(column.key, "")) for column in self.table.columns
            )
            return " ".join(list(filter(None, values))[:3]) or _("（空）")
        if row.is_unmatched:
            return f"{row.typed_name} {row.typed_door}".strip()
        return f"{row.person or ''} {row.home.name}".strip()

    @property
    def locked_lines(self) -> list[int]:
        """The lines whose row was deleted, or is that of somebody who now lives in another community."""
        return sorted(self.line_numbers[row] for row, pk in self.pairs.items() if pk not in self._writable_ids)

    def describe_row(self, position: int) -> str:
        """Return a line's name and door, or the first values of a free row."""
        if self.target != Table.Target.FREE:
            return self._answered_rows[position].label
        return " ".join([value for value in self._line_values[position] if value][:3])

    def list_changes(self) -> list[RowChange]:
        """Return what the update writes."""
        no_target = Target(self.table.place_path)
        updates = [RowChange(no_target, cells, self.pairs[position]) for position, cells in self.changed_cells.items()]
        return [*updates, *super().list_changes()]

    def list_problems(self) -> list[str]:
        """Return what the user must change before the table can be updated."""
        problems = super().list_problems()
        if len(set(self.shared_columns)) < len(self.shared_columns):
            problems.append(_("本表的每一列只能对应文件中的一列。"))
        needs_shared_column = self.rows or not self.new_columns
        if self.target == Table.Target.FREE and needs_shared_column and not self.shared_columns:
            problems.append(_("请至少指定一列对应本表已有的列。"))
        return problems

    def _list_reviewed_facts(self) -> list[object]:
        changes = [
            (change.row_id, change.target, [(cell.column.key, cell.value, cell.was) for cell in change.cells])
            for change in self.list_changes()
        ]
        return [*super()._list_reviewed_facts(), self.new_columns, changes]
