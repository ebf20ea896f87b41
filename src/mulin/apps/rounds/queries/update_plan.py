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

from mulin.apps.rounds.models import Answer, Attempt, Round, Stop
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries import import_roles as roles
from mulin.apps.rounds.queries.import_plan import CellChange, ImportPlan, RowChange
from mulin.apps.rounds.queries.import_roles import FileColumn
from mulin.apps.rounds.queries.listed_rows import ListedRow, find_written_places
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.column_types import PHOTO, TYPE_LABELS
from mulin.apps.rounds.rules.questions import DECLINED, RoundQuestion
from mulin.apps.rounds.rules.row_pairing import PairedRow, pair_rows
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import Scope
from mulin.core.places.models import Kind, Place
from mulin.core.spreadsheet import Sheet

_EXISTING = "into:"  # with a question's key, the role of a column that the table has already


def load_cell_values(round_: Round) -> defaultdict[int | None, dict[str, str]]:
    """Return the values of a table's cells by stop and question."""
    values = defaultdict[int | None, dict[str, str]](dict)
    for stop_id, key, value in Answer.objects.filter(shown_in__round=round_).values_list(
        "shown_in", "question", "value"
    ):
        values[stop_id][key] = value
    return values


def find_last_update_time(round_: Round) -> datetime | None:
    """Return when a file last wrote cells into a table, not counting the one from which it was made."""
    attempts = Attempt.objects.filter(Attempt.IMPORTED, stop__round=round_, at__gt=round_.made_at)
    return attempts.order_by("-at").values_list("at", flat=True).first()


def get_target_key(row: Stop | Target) -> tuple[int | None, ...]:
    """Return what two rows share if they stand for the same person, household or place."""
    return row.person_id, None if row.household_id else row.place_id, row.household_id


class UpdatePlan(ImportPlan):
    """A sheet as changes to a table. Rows and columns that the sheet lacks stay as they are."""

    def __init__(self, sheet: Sheet, round_: Round, viewer: Viewer, day: date, choices: Mapping[str, Any]) -> None:
        super().__init__(sheet, Place.objects.get(path=round_.place_path), viewer, day, choices)
        self.round = round_
        self.memory_purpose = round_.uuid.hex

        # Deleted and hidden rows are paired too, so that their lines do not come back as new rows.
        stops = round_.stops.select_related("person__place", "place", "noted_place").order_by("pk")
        self.stops = {stop.pk: stop for stop in stops}
        visible_ids = gate.filter_visible(round_.stops.filter(deleted_at=None), viewer, RESULTS).values_list(
            "pk", flat=True
        )
        self._writable_ids = {
            stop_id for stop_id in visible_ids if stop_id in self.stops and not self.stops[stop_id].has_moved_away
        }
        self._stored_values = load_cell_values(round_)
        self._questions_by_role = {
            _EXISTING + question.key: question
            for question in round_.questions
            if not question.fact and question.kind != PHOTO
        }

        listed_people = [stop.person for stop in stops if stop.person and stop.pk in self._writable_ids]
        self.scope = Scope(viewer, round_.place_path, preferred=listed_people)

    def _get_settled_target(self) -> str:
        return self.round.target

    def list_roles(self, column: FileColumn) -> dict[str, object]:
        """Return the roles that a column may be given: a column of the table, a new one, or a part in matching."""
        labels: dict[str, object] = {}
        if not column.refusal:
            labels |= {role: question.title for role, question in self._questions_by_role.items()}
        for role, label in super().list_roles(column).items():
            if role != roles.PHONE and not role.startswith(roles.FACT):
                labels[role] = _("新增列：%(type)s") % {"type": label} if role in TYPE_LABELS else label
        return labels

    def _find_role_by_heading(self, column: FileColumn) -> str:
        for role, question in self._questions_by_role.items():
            if column.heading == question.label and not column.refusal:
                return role
        return roles.SKIP

    def _propose_role(self, column: FileColumn) -> str:
        if column.role in roles.IDENTIFYING_ROLES:
            return column.role

        role = self._find_role_by_heading(column)
        column.is_sure = role != roles.SKIP or (column.is_sure and column.role == roles.SKIP)
        return role

    def _recall_role(self, column: FileColumn) -> str | None:
        role = super()._recall_role(column)
        return None if role in TYPE_LABELS else role  # the column that she added then is now the table's

    def _find_question(self, column: FileColumn) -> RoundQuestion | None:
        if column.role in {roles.NAME, roles.DOOR}:
            return self._questions_by_role.get(self._find_role_by_heading(column))

        new_question = super()._find_question(column)
        if new_question is None:
            return self._questions_by_role.get(column.role)

        # The key is new to the table, and the same in the preview as in the import.
        digest = hashlib.sha256(f"{self.round.stored_questions}{column.index}{column.heading}".encode()).hexdigest()
        return replace(new_question, key=f"c{digest[:10]}")

    @cached_property
    def new_questions(self) -> list[RoundQuestion]:
        """The columns that the table gains."""
        return [self.kept_columns[column.index].question for column in self.list_columns(*TYPE_LABELS)]

    def list_questions(self) -> list[RoundQuestion]:
        """Return the table's columns after the update."""
        return [*self.round.questions, *self.new_questions]

    @cached_property
    def shared_questions(self) -> list[RoundQuestion]:
        """The columns that both the table and the sheet have."""
        return [column.question for column in self.kept_columns.values() if column.question not in self.new_questions]

    @cached_property
    def _line_values(self) -> list[tuple[str, ...]]:
        columns = [column for column in self.kept_columns.values() if column.question in self.shared_questions]
        return [tuple(column.content.values[row] for column in columns) for row in range(len(self.line_numbers))]

    @cached_property
    def _stop_values(self) -> dict[int, tuple[str, ...]]:
        """The rows as an export has them, which leaves a declined answer blank."""
        rows = {}
        for stop_id in self.stops:
            values = [self._stored_values[stop_id].get(question.key, "") for question in self.shared_questions]
            rows[stop_id] = tuple("" if value == DECLINED else value for value in values)
        return rows

    @cached_property
    def key_positions(self) -> list[int]:
        """The positions in `shared_questions` of the columns by which a free row is recognised.

        The fewest leading columns that tell all rows apart are proposed, unless the sheet shares no row with the
        table: it may then be next month's log, which must overwrite nothing.
        """
        if self.choices:
            questions = enumerate(self.shared_questions)
            return [position for position, question in questions if self.choices.get(f"same-{question.key}")]

        both_sides = (set(self._line_values), {self._stop_values[stop_id] for stop_id in self._writable_ids})
        if not set.intersection(*both_sides):
            return []
        for count in range(1, len(self.shared_questions)):
            if all(len({values[:count] for values in rows}) == len(rows) for rows in both_sides):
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

        stored_rows = {stop_id: build_row(values) for stop_id, values in self._stop_values.items()}
        return self._pair_rows([build_row(values) for values in self._line_values], stored_rows)

    def _list_stop_keys(self, stop: Stop) -> Sequence[Hashable]:
        """Return what was typed for a stop, or else its target and each name and door by which a list may know it."""
        if stop.is_unmatched:
            return [f"{stop.typed_door} {stop.typed_name}".strip()]
        if stop.person is None:
            return [get_target_key(stop), ("", stop.home.name)]

        # An old list still has those who have died or moved, whom the resolver no longer takes for certain.
        homes = [stop.noted_place] if stop.has_moved_away else [stop.noted_place, stop.person.place]
        doors = {"", *(home.name for home in homes if home)}
        return [get_target_key(stop), *((stop.person.name, door) for door in doors)]

    @cached_property
    def _door_names(self) -> dict[str, str]:
        """The registered names of the doors that unmatched lines give."""
        mentions = [Mention(address=row.door) for row in self._answered_rows if not row.match]
        doors_by_address = find_written_places(mentions, Kind.DOOR, self.round.place_path)
        return {address: doors[0].name for address, doors in doors_by_address.items() if len(doors) == 1}

    def _list_line_keys(self, row: ListedRow) -> Sequence[Hashable]:
        is_person = self.target == Round.Target.PEOPLE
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
        """The ids of the stops that the sheet has, by their position in it."""
        if self.target == Round.Target.FREE:
            return self._pair_free_rows()

        line_keys = map(self._list_line_keys, self._answered_rows)
        lines = [PairedRow(keys, values) for keys, values in zip(line_keys, self._line_values, strict=True)]
        stored_rows = {
            pk: PairedRow(self._list_stop_keys(stop), self._stop_values[pk]) for pk, stop in self.stops.items()
        }
        return self._pair_rows(lines, stored_rows)

    def _list_new_rows(self) -> dict[int, ListedRow]:
        return {position: row for position, row in enumerate(self._answered_rows) if position not in self.pairs}

    def _list_taken_targets(self) -> set[Target]:
        stored_keys = set(map(get_target_key, self.stops.values()))
        targets = [row.match.target for row in self._answered_rows if row.match]
        return {target for target in targets if get_target_key(target) in stored_keys}

    @cached_property
    def _differences(self) -> dict[int, list[CellChange]]:
        differences = defaultdict(list)
        for index, column in self.kept_columns.items():
            for position, stop_id in self.pairs.items():
                value = column.content.values[position]
                was = self._stored_values[stop_id].get(column.question.key, "")
                if value == was or stop_id not in self._writable_ids:
                    continue

                # Neither a refused cell nor the blank that is exported for a declined answer clears anything.
                is_blanked = not self.sheet.lines[position].cells[index].text and was != DECLINED
                if value or is_blanked:
                    differences[position].append(
                        CellChange(column.question, value, column.person_ids.get(position), was)
                    )
        return differences

    @cached_property
    def changed_cells(self) -> dict[int, list[CellChange]]:
        """The changes to existing rows by their position in the sheet; a blank clears a cell only if she says so."""
        changes = {}
        for position, cells in sorted(self._differences.items()):
            if wanted_cells := [cell for cell in cells if cell.value or self.choices.get("clears")]:
                changes[position] = wanted_cells
        return changes

    @property
    def blanked_count(self) -> int:
        """How many cells are filled in the table and blank in the sheet."""
        return sum(not cell.value for cells in self._differences.values() for cell in cells)

    @property
    def absent_count(self) -> int:
        """How many of the table's rows the sheet lacks."""
        return len(self._writable_ids.difference(self.pairs.values()))

    @property
    def locked_lines(self) -> list[int]:
        """The lines whose row was deleted, or is that of somebody who now lives in another community."""
        return sorted(self.line_numbers[row] for row, pk in self.pairs.items() if pk not in self._writable_ids)

    def describe_row(self, position: int) -> str:
        """Return a line's name and door, or the first values of a free row."""
        if self.target != Round.Target.FREE:
            return self._answered_rows[position].label
        return " ".join([value for value in self._line_values[position] if value][:3])

    def list_changes(self) -> list[RowChange]:
        """Return what the update writes."""
        no_target = Target(self.round.place_path)
        updates = [RowChange(no_target, cells, self.pairs[position]) for position, cells in self.changed_cells.items()]
        return [*updates, *super().list_changes()]

    def list_problems(self) -> list[str]:
        """Return what the user must change before the table can be updated."""
        problems = super().list_problems()
        if len(set(self.shared_questions)) < len(self.shared_questions):
            problems.append(_("本表的每一列只能对应文件中的一列。"))
        needs_shared_column = self.stops or not self.new_questions
        if self.target == Round.Target.FREE and needs_shared_column and not self.shared_questions:
            problems.append(_("请至少指定一列对应本表已有的列。"))
        return problems

    def _list_reviewed_facts(self) -> list[object]:
        changes = [
            (change.stop_id, change.target, [(cell.question.key, cell.value, cell.was) for cell in change.cells])
            for change in self.list_changes()
        ]
        return [*super()._list_reviewed_facts(), self.new_questions, changes]
