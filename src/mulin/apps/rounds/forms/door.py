"""The form of one door: a section for each of its rows, and when and how the visit took place.

A row is one target of one table. The roll is the residents' records. A column with a `fact` asks for one of their
attributes, such as a telephone number.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any
from uuid import UUID, uuid4

from django import forms
from django.http import QueryDict
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.attempts import DoorVisit, Outcome, RowInput, VisitTime
from mulin.apps.rounds.forms.answers import ANSWERED_BY_OTHER, MET, AnswersForm, AnswerSheet
from mulin.apps.rounds.models import Channel, Row, Table
from mulin.apps.rounds.queries.roll_values import RollValues, compute_value_digest, get_asked_facts
from mulin.apps.rounds.queries.rows import RELATED
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.progress import RowProgress
from mulin.core.forms.fields import DayField
from mulin.core.parsing import parse_uuid
from mulin.core.people.facts import FactType
from mulin.core.refusals import require

NOBODY_HOME = "missed"
ALL_UNCHANGED = "unchanged"
MOST_SECTIONS = 100
CHANNELS = [(Channel.VISIT.value, gettext_lazy("上门")), (Channel.CALL.value, gettext_lazy("电话"))]


class VisitForm(forms.Form):
    """When and how a door was visited; `uuid` makes a second sending harmless."""

    uuid = forms.UUIDField(required=False, initial=uuid4, widget=forms.HiddenInput)
    how = forms.ChoiceField(label=gettext_lazy("方式"), choices=CHANNELS, required=False, widget=forms.RadioSelect)
    day = DayField(label=gettext_lazy("日期"), required=False, help_text=gettext_lazy("当天的可留空。"))


@dataclass(frozen=True)
class DoorSection:
    """One row on a door's page, with its form."""

    row: Row
    form: AnswersForm

    @property
    def was_met_presumed(self) -> bool:
        """Whether the page came with 联系上本人 ticked; its hand-out may have ended since."""
        return _presumes_met(self.row) or bool(self.form.read_text("met-presumed"))


def _get_target(row: Row) -> tuple[int | None, int | None]:
    """Return what tells the targets at one door apart: a person, a household, or neither for the door itself."""
    return row.person_id, row.household_id


def _presumes_met(row: Row) -> bool:
    """Return whether a row's page offers 联系上本人 ticked, because its columns ask the resident how she is."""
    return row.checks_safety and row.person_id is not None


def _choose_rows_asking_contact(rows: Sequence[Row]) -> list[Row]:
    """Return the one row of each target that asks who answered.

    A row that presumes the answer is taken only if there is no other: its tick says nothing about other tables.
    """
    rows_with_columns = [row for row in rows if row.asked_columns and row.table.visits_residents]
    presuming_first = sorted(rows_with_columns, key=_presumes_met, reverse=True)
    last_row_by_target = {_get_target(row): row for row in presuming_first}
    return list(last_row_by_target.values())


def is_one_press_door(rows: Sequence[Row]) -> bool:
    """Return whether one press of the submit button can complete a door, because no column needs an answer.

    A column that checks a fact only invites a correction of the roll's value, and may be left blank. A row
    without asked columns asks whether its target was met, which a button can say only if it says nothing else.
    """
    if any(not row.asked_columns for row in rows):
        has_columns = any(row.asked_columns for row in rows)
        return not has_columns and len(set(map(_get_target, rows))) == 1
    return all(column.is_check for row in rows for column in row.asked_columns)


def build_answer_sheet(row: Row, roll: RollValues, columns: Sequence[Column]) -> AnswerSheet:
    """Return a row's columns with the roll's values, which the page lists to be confirmed.

    A yes-or-no fact, such as the tag "lives alone", may have no value. If its column is a check, it is listed all
    the same, as "not recorded". Each digest goes into the form and comes back with the answer, which reveals whether
    the roll's value has changed since the page was shown.
    """
    roll_texts = {}
    roll_digests = {}
    for column in columns:
        fact = roll.facts.get(column.fact)
        if fact is None:
            continue

        roll_digests[column.key] = compute_value_digest(fact.key, roll.get_text(row, column))
        if text := roll.get_masked_text(row, column):
            roll_texts[column.key] = roll.describe(column, text)
        elif column.is_check and fact.type is FactType.YES_NO:
            roll_texts[column.key] = _("未登记")
    return AnswerSheet(
        columns=columns,
        facts=roll.facts,
        roll_texts=roll_texts,
        roll_digests=roll_digests,
        is_of_building=row.table.target == Table.Target.BUILDINGS,
    )


def list_door_sheets(rows: Sequence[Row], roll: RollValues) -> list[AnswerSheet]:
    """Return the sheet of each row at a door; a fact that several tables want is asked in the first of them."""
    one_press = is_one_press_door(rows)
    rows_asking_contact = _choose_rows_asking_contact(rows)
    asked_facts = set[tuple[int | None, str]]()  # each with the id of the person whom it is about
    sheets = []
    for row in rows:
        columns = [column for column in row.asked_columns if (row.person_id, column.fact) not in asked_facts]
        asked_facts |= {(row.person_id, column.fact) for column in columns if column.fact}
        sheet = build_answer_sheet(row, roll, columns)
        met_label = row.table.met_label if row in rows_asking_contact else ""
        sheets.append(replace(sheet, one_press=one_press, met_label=met_label, presumes_met=_presumes_met(row)))
    return sheets


def build_sections(
    progress: Sequence[RowProgress], roll: RollValues, data: QueryDict | None = None
) -> list[DoorSection]:
    """Build the sections of a door's page, filled with `data` if the page is shown again."""
    sheets = list_door_sheets([row_progress.row for row_progress in progress], roll)
    sent_row_uuids = set(data.getlist("stop")) if data else set()

    sections = []
    for row_progress, sheet in zip(progress, sheets, strict=True):
        row = row_progress.row
        earlier_answers = {
            column.key: roll.describe(column, row_progress.latest_answers[column.key].value)
            for column in sheet.columns
            if column.key in row_progress.latest_answers
        }
        own_data = data if row.uuid.hex in sent_row_uuids else None
        form = AnswersForm(own_data, sheet=replace(sheet, earlier_answers=earlier_answers), prefix=row.uuid.hex)
        sections.append(DoorSection(row, form))
    return sections


class SentDoor:
    """What was sent from a door's page, read for the rows that the page had, whatever has happened to them since."""

    def __init__(self, data: QueryDict, files: Any) -> None:
        self.pressed_button = data.get("do", "")  # `NOBODY_HOME`, `ALL_UNCHANGED` or neither
        self.visit_form = VisitForm(data)
        sent_uuids = filter(None, map(parse_uuid, data.getlist("stop")))
        self.row_uuids = list(dict.fromkeys(sent_uuids))[:MOST_SECTIONS]

        rows = list(Row.objects.filter(uuid__in=self.row_uuids).select_related(*RELATED).order_by("pk"))
        facts = get_asked_facts(column for row in rows for column in row.table.columns)
        self.sections = []
        for row in rows:
            columns = [replace(column, key=key) for key, column in row.table.columns_by_sent_key.items()]
            sheet = AnswerSheet(columns=columns, facts=facts)
            self.sections.append(DoorSection(row, AnswersForm(data, files, sheet=sheet, prefix=row.uuid.hex)))

    def is_valid(self) -> bool:
        """Return whether nothing that was sent needs correcting."""
        return self.visit_form.is_valid() and all(section.form.is_valid() for section in self.sections)

    def _read_answers(self) -> dict[int, dict[str, AnswerInput]]:
        """Return the answers by row, with each fact given to every table that asks for it."""
        all_unchanged = self.pressed_button == ALL_UNCHANGED
        answers_by_row = {
            section.row.pk: section.form.read_answers(all_unchanged=all_unchanged) for section in self.sections
        }
        fact_columns = []
        for section in self.sections:
            fact_columns += [(section.row, column) for column in section.row.asked_columns if column.fact]

        # Collect each person's answers about facts, then fill them in wherever the same fact has no answer.
        fact_answers = {}
        for row, column in fact_columns:
            row_answers = answers_by_row[row.pk]
            if column.key in row_answers:
                fact_answers[row.person_id, column.fact] = row_answers[column.key]

        for row, column in fact_columns:
            if shared_answer := fact_answers.get((row.person_id, column.fact)):
                answers_by_row[row.pk].setdefault(column.key, shared_answer)
        return answers_by_row

    def _denies_contact(self, row: Row) -> bool:
        """Return whether a section about a row's person, or about her home, says that she was not met."""
        return any(
            section.form.read_text("answered-by") == ANSWERED_BY_OTHER
            or section.form.read_text("result") == Outcome.MISSED
            for section in self.sections
            if section.row.person_id in {row.person_id, None}
        )

    def _states_contact(self, section: DoorSection, *, has_answers: bool) -> bool:
        """Return whether the page says in a section that its target was reached in person."""
        rows = [other.row for other in self.sections]
        if result := section.form.read_text("result"):
            return result == Outcome.REACHED
        if not section.row.asked_columns:
            return self.pressed_button == ALL_UNCHANGED and is_one_press_door(rows)

        # A tick that was there beforehand says nothing without answers, or against what the worker chose herself.
        is_said_to_be_out = self.pressed_button == NOBODY_HOME and len(set(map(_get_target, rows))) == 1
        is_contradicted = is_said_to_be_out or self._denies_contact(section.row)
        if section.was_met_presumed and (is_contradicted or not has_answers):
            return False
        return section.form.read_text("answered-by") == MET

    def _list_row_inputs(self) -> list[RowInput]:
        """Return the outcome of each row; a row about which the page says nothing is left out."""
        answers = self._read_answers()
        answered_sections = [section for section in self.sections if answers[section.row.pk]]
        answered_targets = {_get_target(section.row) for section in answered_sections}
        # Two tables that check safety share the question who answered.
        answered_kinds = {(_get_target(section.row), section.was_met_presumed) for section in answered_sections}
        met_targets = set()
        for section in self.sections:
            target = _get_target(section.row)
            if self._states_contact(section, has_answers=(target, section.was_met_presumed) in answered_kinds):
                met_targets.add(target)

        inputs = []
        for section in self.sections:
            row = section.row
            result = section.form.read_text("result")
            met = _get_target(row) in met_targets
            # Meeting the person, which may be stated in another table, is enough where nothing new has to be said.
            # A section that was passed over while another was answered goes on waiting.
            is_reached_without_answers = met and (row.needs_only_contact or _get_target(row) not in answered_targets)

            if answers[row.pk]:
                inputs.append(RowInput(row.uuid, Outcome.REACHED, answers[row.pk], met=met))
            elif result in Outcome.values:
                inputs.append(RowInput(row.uuid, result, met=met))
            elif is_reached_without_answers or self.pressed_button == ALL_UNCHANGED:
                inputs.append(RowInput(row.uuid, Outcome.REACHED, met=met))
            elif self.pressed_button == NOBODY_HOME and not met:
                inputs.append(RowInput(row.uuid, Outcome.MISSED))
        return inputs

    def build_visit(self, moment: datetime, uuid: UUID | None = None) -> DoorVisit:
        """Return the visit, which took place at `moment` unless the form names a day."""
        self.visit_form.is_valid()  # fills `cleaned_data`
        values = self.visit_form.cleaned_data

        # A row may have been deleted since the page was shown. It is passed on by its uuid alone, so that
        # `record_door_visit` tells the worker that this part of the answers was not saved.
        existing_uuids = {section.row.uuid for section in self.sections}
        deleted_inputs = [RowInput(row_uuid) for row_uuid in self.row_uuids if row_uuid not in existing_uuids]
        inputs = self._list_row_inputs()
        require(inputs or deleted_inputs, _("尚未选择任何回答。如家中无人，请点击“未联系上”。"))

        return DoorVisit(
            uuid=uuid or values.get("uuid") or uuid4(),
            time=VisitTime.from_day(values.get("day"), moment),
            channel=values.get("how") or Channel.VISIT,
            rows=[*inputs, *deleted_inputs],
        )
