"""The table that a sheet would become, given what the user has chosen in its preview."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from functools import cached_property
from typing import Any, NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries import import_roles as roles
from mulin.apps.rounds.queries.column_use import list_column_facts
from mulin.apps.rounds.queries.import_roles import FileColumn
from mulin.apps.rounds.queries.listed_rows import PLACE_TARGETS, ListedRow, match_listed_rows
from mulin.apps.rounds.queries.named_people import find_named_people
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.answer_parsing import LONGEST_ANSWER, asks_for_birth
from mulin.apps.rounds.rules.column_types import DATE, PERSON, PHOTO, TYPE_LABELS, YES_NO
from mulin.apps.rounds.rules.columns import MOST_COLUMNS, Column
from mulin.apps.rounds.rules.imported_cells import ColumnValues, list_options, read_column
from mulin.apps.rounds.rules.imported_formulas import FormulaReading, SourceColumn, read_formulas
from mulin.apps.rounds.rules.imported_totals import needs_total
from mulin.apps.rounds.rules.typed_texts import explain_refused_value
from mulin.apps.rounds.rules.yearless_days import YearSpan, list_year_spans, propose_year_span
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.gate import Viewer
from mulin.core.imports.choice_memory import ChoiceMemory, list_digests
from mulin.core.imports.column_preview import PreviewValue
from mulin.core.parsing.phones import extract_phone_digits
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.rules.choices import DoorUse
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key
from mulin.core.questions import ONE, TEXT
from mulin.core.spreadsheet import Sheet, SheetCell, vocabulary
from mulin.core.spreadsheet.cells import EMPTY
from mulin.core.spreadsheet.data_rows import join_first_rows
from mulin.core.spreadsheet.import_field import ImportField

# With a column's index, the names of the ticks that it may have in the preview.
ONLY_MATCHES = "only-matches"
IMPOSES_FORMULA = "imposes-formula"
_DOOR_FIELD = ImportField(roles.DOOR, "", (), numbered=True)
_ROWS_PER_REPEAT = 10  # with more repeats, a list is a log and not a list of people
_MOST_LINES_NAMED = 20
_MOST_VALUES_ASKED = 12


class CellChange(NamedTuple):
    """A cell's new value, which is empty to clear it, and the value that it replaces."""

    column: Column
    value: str
    person_id: int | None = None
    was: str = ""


class RowChange(NamedTuple):
    """The cells to write into the row `row_id`, or without one into a new row for `target`."""

    target: Target
    cells: Sequence[CellChange]
    row_id: int | None = None


@dataclass
class KeptColumn:
    """A file's column as the cells of a table's column; `person_ids` are the residents whom it names, by row."""

    column: Column
    content: ColumnValues
    person_ids: dict[int, int | None] = field(default_factory=dict)
    values: Sequence[PreviewValue] = ()
    formulas: FormulaReading | None = None


def describe_lines(line_numbers: Sequence[int]) -> str:
    """Name some lines of a file, or the first of many."""
    return join_first_rows(line_numbers, _MOST_LINES_NAMED, _("第 %(line)s 行"))


def _list_value_codes(text: str) -> list[str]:
    """Return the present code and the former ones for a cell's text, which must not itself be remembered."""
    return list_digests("value of a table", text, 12)


def _join_address(parts: Sequence[str]) -> str:
    address = ""
    for part in filter(None, parts):
        address += f"-{part}" if address[-1:].isdecimal() else part
    return address


def _compare_phone(row: ListedRow, cell: SheetCell) -> SheetCell:
    """Return a line's telephone unless the roll has the same, since the file's may be the newer one."""
    phone = row.match.record.phone if row.match else ""
    has_remark = any(map(str.isalpha, cell.text))
    is_same = phone and not has_remark and extract_phone_digits(phone) == extract_phone_digits(cell.text)
    return EMPTY if is_same else cell


def _are_all_shops(targets: list[Target]) -> bool:
    door_ids = {target.place_id for target in targets}
    shop_count = Dwelling.objects.filter(door__in=door_ids, use=DoorUse.SHOP).count()
    return bool(door_ids) and shop_count == len(door_ids)


class ImportPlan:
    """A sheet as a new table. `choices` holds the fields of the preview; what it lacks is proposed."""

    def __init__(self, sheet: Sheet, community: Place, viewer: Viewer, day: date, choices: Mapping[str, Any]) -> None:
        self.sheet = sheet
        self.community = community
        self.viewer = viewer
        self.scope = Scope(viewer, community.path)
        self.day = day
        self.choices = choices
        self.line_numbers = [line.number for line in sheet.lines]
        self._matches_by_kind: dict[str, list[ListedRow]] = {}
        self._stored_keys: set[str] = set()  # of the columns that the table has already
        self.memory_purpose = "table"

    @cached_property
    def _memory(self) -> ChoiceMemory:
        return ChoiceMemory(self.memory_purpose, self.community.path, self.sheet.head)

    def remember_choices(self, now: datetime) -> None:
        """Keep what she changed for the next file; a proposal that she accepted is made anew, but no longer asked."""
        choices: dict[tuple[str, ...], str] = {}
        for file_column in self.file_columns:
            choices[(file_column.heading,)] = "" if file_column.role == file_column.proposed_role else file_column.role
            choices[file_column.heading, file_column.role] = "accepted"
            if kept_column := self.kept_columns.get(file_column.index):
                choices |= {
                    (file_column.heading, file_column.role, value.text): value.choice for value in kept_column.values
                }
        self._memory.remember(choices, now=now)

    @cached_property
    def _fact_labels(self) -> dict[str, object]:
        facts = list_column_facts(Table(target=Table.Target.PEOPLE, place_path=self.community.path), self.viewer)
        return {roles.FACT + fact.key: fact.label for fact in facts if fact.key != roles.PHONE}

    def list_roles(self, file_column: FileColumn) -> dict[str, object]:
        """Return the roles that a column may be given, with their labels."""
        labels: dict[str, object] = {roles.SKIP: pgettext("column", "不导入")}
        if not file_column.refusal:
            labels |= {kind: label for kind, label in TYPE_LABELS.items() if kind != PHOTO}
            labels |= {roles.NAME: _("档案：姓名"), roles.DOOR: _("档案：门牌"), roles.PHONE: _("档案：电话")}
        return labels | {roles.IDENTITY: _("档案：身份证号")} | self._fact_labels

    def _propose_role(self, file_column: FileColumn) -> str:
        return file_column.role

    def _recall_role(self, file_column: FileColumn) -> str | None:
        return self._memory.recall(file_column.heading)

    def _choose_role(self, file_column: FileColumn) -> None:
        file_column.proposed_role = self._propose_role(file_column)
        offered_roles = self.list_roles(file_column)
        wishes = (self.choices.get(f"column-{file_column.index}"), self._recall_role(file_column))
        file_column.role = next((role for role in wishes if role in offered_roles), file_column.proposed_role)
        if file_column.role != file_column.proposed_role or self._memory.recall(file_column.heading, file_column.role):
            file_column.is_sure = True

    def _get_settled_target(self) -> str:
        """Return what a row stands for, or "" if that must be guessed from the columns."""
        target = self.choices.get("target")
        return str(target) if target in Table.Target.values else ""

    def _may_list_residents(self, columns: Sequence[FileColumn]) -> bool:
        if target := self._get_settled_target():
            return target not in Table.IMPERSONAL_TARGETS
        return any(file_column.role in roles.IDENTIFYING_ROLES for file_column in columns)

    @cached_property
    def file_columns(self) -> list[FileColumn]:
        """The sheet's columns with their chosen roles."""
        staff = list_grid_worker_candidates([self.community.path], self.day)[self.community.path]
        columns = roles.propose_columns(self.sheet, self.scope, set(staff.values()))
        if self._may_list_residents(columns):
            roles.refuse_forbidden_columns(columns)

        for file_column in columns:
            self._choose_role(file_column)
            if file_column.role == roles.DOOR:
                file_column.cells = [_DOOR_FIELD.normalize_cell(cell) for cell in file_column.cells]
        return columns

    def list_file_columns(self, *wanted_roles: str) -> list[FileColumn]:
        """Return the columns that have one of these roles."""
        return [file_column for file_column in self.file_columns if file_column.role in wanted_roles]

    @cached_property
    def _mentions(self) -> list[Mention]:
        names, doors, numbers = map(self.list_file_columns, roles.IDENTIFYING_ROLES)
        building = roles.find_titled_building(self.sheet, doors[0], self.community.path) if len(doors) == 1 else ""
        return [
            Mention(
                names[0].cells[row].text if names else "",
                address=roles.prefix_building(building, _join_address([door.cells[row].text for door in doors])),
                identity_number=numbers[0].cells[row].text if numbers and not numbers[0].cells[row].fault else "",
            )
            for row in range(len(self.line_numbers))
        ]

    def _match_rows(self, target_kind: str) -> list[ListedRow]:
        if target_kind == Table.Target.FREE:
            has_names = bool(self.list_file_columns(roles.NAME))
            return self._match_rows(Table.Target.PEOPLE) if has_names else [ListedRow()] * len(self.line_numbers)

        if target_kind not in self._matches_by_kind:
            mentions = self._mentions
            if target_kind == Table.Target.HOUSEHOLDS:
                mentions = [replace(mention, name=mention.name.partition("、")[0]) for mention in mentions]
            self._matches_by_kind[target_kind] = match_listed_rows(mentions, target_kind, self.scope, self.day)
        return self._matches_by_kind[target_kind]

    def _choose_target(self) -> str:
        if target := self._get_settled_target():
            return target

        # What begins with a day is a log, in which somebody may come up again.
        if next((file_column.role for file_column in self.file_columns if file_column.role != roles.SKIP), "") == DATE:
            return Table.Target.FREE

        kinds = [Table.Target.DOORS, Table.Target.BUILDINGS] if self.list_file_columns(roles.DOOR) else []
        if names := self.list_file_columns(roles.NAME) or self.list_file_columns(roles.IDENTITY):
            names_heads = vocabulary.normalize_heading(names[0].heading) in vocabulary.HEAD_NAME
            # An exported table of households has all who live at a door in one cell.
            names_families = bool(kinds) and any("、" in cell.text for cell in names[0].cells)
            kinds.insert(0, Table.Target.HOUSEHOLDS if names_heads or names_families else Table.Target.PEOPLE)

        for kind in kinds:
            rows = self._match_rows(kind)
            if any(row.match or row.candidates for row in rows):
                targets = [row.match.target for row in rows if row.match]
                repeat_count = len(targets) - len(set(targets))
                if repeat_count * _ROWS_PER_REPEAT > len(rows):
                    return Table.Target.FREE
                return Table.Target.SHOPS if kind == Table.Target.DOORS and _are_all_shops(targets) else kind
        return kinds[0] if names else Table.Target.FREE

    @cached_property
    def target(self) -> str:
        """What a row stands for."""
        return str(self._choose_target())

    @cached_property
    def _answered_rows(self) -> list[ListedRow]:
        rows = []
        for position, row in enumerate(self._match_rows(self.target)):
            match = row.match or row.find_candidate(self.choices.get(f"who-{position}", ""))
            if row.is_number_unchecked and self.choices.get("trusts_names"):
                match = row.candidates[0]
            rows.append(replace(row, match=match))
        return rows

    def _list_new_rows(self) -> dict[int, ListedRow]:
        return dict(enumerate(self._answered_rows))

    def _list_taken_targets(self) -> set[Target]:
        return set()

    @cached_property
    def new_rows(self) -> dict[int, ListedRow]:
        """The rows to add by their position in the sheet. A target has one row, so a second stays as written."""
        rows = self._list_new_rows()
        if self.target == Table.Target.FREE:
            return rows

        taken_targets = self._list_taken_targets()
        for position, row in rows.items():
            if row.match and row.match.target in taken_targets:
                rows[position] = replace(row, match=None, is_repeated=True)
            elif row.match:
                taken_targets.add(row.match.target)
        return rows

    @property
    def doubtful_rows(self) -> dict[int, ListedRow]:
        """The rows about which the user is asked, also those that she has answered."""
        rows = enumerate(self._answered_rows)
        return {position: row for position, row in rows if row.candidates and (row.match or position in self.new_rows)}

    def shows_roll_phone(self, file_column: FileColumn) -> bool:
        """Return whether a column is replaced by the roll's telephones, and kept only where it differs from them."""
        return file_column.role == roles.PHONE and self.target == Table.Target.PEOPLE

    def _find_type(self, file_column: FileColumn) -> str:
        """Return the type with which a column is kept, or "" if the row's target says the same."""
        if file_column.role in TYPE_LABELS:
            return file_column.role
        if file_column.role == roles.IDENTITY:
            return "" if file_column.refusal or self.choices.get(f"{ONLY_MATCHES}-{file_column.index}") else TEXT
        if self.target == Table.Target.FREE:
            return {roles.NAME: PERSON, roles.DOOR: TEXT, roles.PHONE: TEXT}.get(file_column.role, "")
        if file_column.role == roles.NAME and self.target != Table.Target.PEOPLE:
            return TEXT
        return TEXT if file_column.role == roles.PHONE else ""

    def _find_column(self, file_column: FileColumn) -> Column | None:
        kind = self._find_type(file_column)
        if not kind:
            return None

        label = f"{file_column.heading}（原表）" if self.shows_roll_phone(file_column) else file_column.heading
        options = list_options(kind, file_column.cells)
        key = f"c{file_column.index + 1}"
        is_secret = kind == TEXT and (file_column.is_secret or file_column.role == roles.IDENTITY)
        return Column(key, kind, label, options, secret=is_secret, has_imported_options=bool(options))

    def _link_residents(self, file_column: FileColumn, content: ColumnValues) -> dict[int, int | None]:
        if file_column.role == roles.NAME and self.target == Table.Target.FREE:
            rows = enumerate(self._answered_rows)
            return {position: row.match.target.person_id for position, row in rows if row.match}

        planned_table = Table(place_path=self.community.path)
        people_by_text = find_named_people(planned_table, content.values, self.viewer, self.day)
        cells = [people_by_text[text] for text in content.values]
        if lines := [line for line, cell in zip(self.line_numbers, cells, strict=True) if cell.is_doubtful]:
            content.warnings[_("无法确定是哪位居民，只保留姓名。")] = lines
        return {position: cell.person.pk for position, cell in enumerate(cells) if cell.person}

    @cached_property
    def _columns(self) -> dict[int, Column | None]:
        return {file_column.index: self._find_column(file_column) for file_column in self.file_columns}

    @cached_property
    def year_spans(self) -> dict[str, YearSpan]:
        """The years that may be chosen for days without one, by their keys."""
        return {span.key: span for span in list_year_spans(f"{self.sheet.title} {self.sheet.name}", self.day)}

    @cached_property
    def year_span(self) -> YearSpan | None:
        """The year of the days that are written without one, if there are any."""
        texts: list[str] = []
        for file_column in self.file_columns:
            column = self._columns[file_column.index]
            if column and column.kind == DATE and not asks_for_birth(column):
                texts += dict.fromkeys(cell.text for cell in file_column.cells)

        proposal = propose_year_span(texts, f"{self.sheet.title} {self.sheet.name}", self.day)
        return self.year_spans.get(self.choices.get("year", ""), proposal) if proposal else None

    def _list_values(self, file_column: FileColumn, column: Column, content: ColumnValues) -> list[PreviewValue]:
        """List a choice column's commonest texts, those that are no option first, each with the option it becomes."""
        counts = Counter(filter(None, content.values))
        texts = [text for text in counts if not find_forbidden_topic(text)]
        texts.sort(key=lambda text: (text not in content.misfits, -counts[text]))

        present_codes = {code: codes[0] for codes in map(_list_value_codes, column.options) for code in codes}
        values = []
        for text in texts[:_MOST_VALUES_ASKED]:
            name = f"value-{file_column.index}-{_list_value_codes(text)[0]}"
            labels = {"": _("按原文保留")} | {
                _list_value_codes(option)[0]: option for option in column.options if option != text
            }
            recalled_code = self._memory.recall(file_column.heading, file_column.role, text)
            wishes = (self.choices.get(name), recalled_code and present_codes.get(recalled_code))
            choice = next((wish for wish in wishes if wish in labels), None)
            is_sure = choice is not None or text not in content.misfits
            options = [("", list(labels.items()))]
            values.append(
                PreviewValue(
                    name=name, text=text, count=counts[text], options=options, choice=choice or "", is_sure=is_sure
                )
            )
        return values

    def _apply_value_choices(self, file_column: FileColumn, kept_column: KeptColumn) -> None:
        column = kept_column.column
        content = kept_column.content
        kept_column.values = self._list_values(file_column, column, content)
        options = {_list_value_codes(option)[0]: option for option in column.options}
        replacements = {value.text: options[value.choice] for value in kept_column.values if value.choice}

        content.values = [replacements.get(text, text) for text in content.values]
        for text in replacements:
            del content.misfits[text]
        if file_column.role == ONE:  # a new column has no option that was merged into another
            merged_options = replacements.keys() - replacements.values()
            kept_column.column = replace(
                column, options=tuple(option for option in column.options if option not in merged_options)
            )

    @cached_property
    def kept_columns(self) -> dict[int, KeptColumn]:
        """The columns whose cells are stored, by their index in the sheet."""
        kept_columns = {}
        for file_column in self.file_columns:
            column = self._columns[file_column.index]
            if column is None:
                continue

            cells = file_column.cells
            if self.shows_roll_phone(file_column):
                cells = list(map(_compare_phone, self.new_rows.values(), cells, strict=False))
            content = read_column(column, cells, self.line_numbers, self.year_span)
            person_ids = self._link_residents(file_column, content) if column.kind == PERSON else {}
            if any(content.values) or not self.shows_roll_phone(file_column):
                kept_columns[file_column.index] = KeptColumn(column, content, person_ids)
            if column.kind in {ONE, YES_NO}:
                self._apply_value_choices(file_column, kept_columns[file_column.index])

        self._carry_formulas(kept_columns)
        for index, kept_column in kept_columns.items():
            if kept_column.column.key not in self._stored_keys:
                kept_column.column = replace(
                    kept_column.column, has_total=needs_total(kept_column.column, self.sheet, index)
                )
        return kept_columns

    def _carry_formulas(self, kept_columns: Mapping[int, KeptColumn]) -> None:
        sources = [
            SourceColumn(kept.column, index, [line.cells[index] for line in self.sheet.lines], kept.content.values)
            for index, kept in kept_columns.items()
        ]
        imposed_keys = [
            source.column.key for source in sources if self.choices.get(f"{IMPOSES_FORMULA}-{source.place}")
        ]
        readings = read_formulas(sources, imposed_keys)

        for kept_column in kept_columns.values():
            kept_column.formulas = reading = readings.get(kept_column.column.key)
            if reading and reading.is_carried:
                kept_column.column = replace(kept_column.column, formula=reading.formula)
                kept_column.content = ColumnValues(reading.results)

    def list_columns(self) -> list[Column]:
        """Return the table's columns after the import."""
        columns = []
        for file_column in self.file_columns:
            if self.shows_roll_phone(file_column):
                columns.append(Column("phone", TEXT, file_column.heading, fact="phone"))
            if file_column.role in self._fact_labels:
                fact_key = file_column.role.removeprefix(roles.FACT)
                columns.append(Column(f"c{file_column.index + 1}", TEXT, file_column.heading, fact=fact_key))
            if file_column.index in self.kept_columns:
                columns.append(self.kept_columns[file_column.index].column)
        return columns

    def list_warnings(self, file_column: FileColumn) -> dict[str, list[int]]:
        """Return what is not kept as it stands in a column, each with its lines."""
        if file_column.index in self.kept_columns:
            return self.kept_columns[file_column.index].content.warnings
        if file_column.role == roles.SKIP or file_column.role in self._fact_labels:
            return {}

        warnings: dict[str, list[int]] = {}
        for line_number, cell, row in zip(self.line_numbers, file_column.cells, self._answered_rows, strict=True):
            if warning := self._explain_matching_cell(file_column.role, cell, row):
                warnings.setdefault(warning, []).append(line_number)
        return warnings

    def _explain_matching_cell(self, role: str, cell: SheetCell, row: ListedRow) -> str:
        if role == roles.IDENTITY:  # its fault would quote the number
            return _("号码已损坏，未用于匹配。") if cell.fault else ""
        if reason := cell.fault or explain_refused_value(cell.text):
            return reason

        if role != roles.NAME or self.target != Table.Target.PEOPLE or row.match is None or row.candidates:
            return ""
        is_same = build_name_key(cell.text) in {"", row.match.record.name_key}
        return "" if is_same else _("表中只显示档案中的姓名，不保留其他文字。")

    def _list_cells(self, position: int) -> list[CellChange]:
        return [
            CellChange(kept_column.column, kept_column.content.values[position], kept_column.person_ids.get(position))
            for kept_column in self.kept_columns.values()
            if not kept_column.column.formula
        ]

    def list_changes(self) -> list[RowChange]:
        """Return what the import writes."""
        free_target = Target(self.community.path, place_id=self.community.pk)
        changes = []
        for position, row in self.new_rows.items():
            target = free_target if self.target == Table.Target.FREE else row.build_target(self.community)
            changes.append(RowChange(target, [cell for cell in self._list_cells(position) if cell.value]))
        return changes

    def list_problems(self) -> list[str]:
        """Return what the user must change before the sheet can be imported."""
        problems = []
        needed_roles = [roles.DOOR] if self.target in PLACE_TARGETS else roles.IDENTIFYING_ROLES
        if self.target != Table.Target.FREE and not self.list_file_columns(*needed_roles):
            problems.append(_("请指定用于匹配的列：居民按姓名，房屋、商铺和楼栋按门牌。"))
        if any(len(self.list_file_columns(role)) > 1 for role in (roles.NAME, roles.IDENTITY, roles.PHONE)):
            problems.append(_("档案的姓名、电话和身份证号各只能对应一列。"))
        if self.target != Table.Target.PEOPLE and self.list_file_columns(*self._fact_labels):
            problems.append(_("每行对应一位居民时，才能显示档案中的内容。"))
        if any(len(self.list_file_columns(role)) > 1 for role in self._fact_labels):
            problems.append(_("档案中的每一项只能对应一列。"))
        if len(self.list_columns()) > MOST_COLUMNS:
            problems.append(_("每张登记表最多 %(n)s 列，请将多余的列设为“不导入”。") % {"n": MOST_COLUMNS})

        too_long = _("“%(column)s”%(lines)s超过 %(n)s 个字。请缩短后重新上传，或不导入该列。")
        for kept_column in self.kept_columns.values():
            if kept_column.content.overlong_lines:
                lines = describe_lines(kept_column.content.overlong_lines)
                problems.append(too_long % {"column": kept_column.column.title, "lines": lines, "n": LONGEST_ANSWER})
        return problems

    def _list_reviewed_facts(self) -> list[object]:
        matching_columns = [
            (file_column.index, file_column.role)
            for file_column in self.list_file_columns(*roles.IDENTIFYING_ROLES, *self._fact_labels)
        ]
        warned_lines = [
            lines for file_column in self.file_columns for lines in self.list_warnings(file_column).values()
        ]
        repeats = [position for position, row in self.new_rows.items() if row.is_repeated]
        # A type is enough to lose a formula, and she must not learn that afterwards.
        lost_formulas = [
            index
            for index, kept in self.kept_columns.items()
            if kept.formulas and (kept.formulas.obstacle or kept.formulas.differences)
        ]
        return [self.target, matching_columns, warned_lines, repeats, lost_formulas]

    def compute_digest(self) -> str:
        """Return a digest of what the user must have seen before she imports; a mere type needs no second look."""
        return hashlib.sha256(repr(self._list_reviewed_facts()).encode()).hexdigest()
