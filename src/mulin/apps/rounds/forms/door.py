"""The form of one door: a section for each of its stops, and when and how the visit took place.

A round is a list of targets with questions for them, and a stop is one target of one round. The roll is the
residents' records. A question with a `fact` asks for one of their attributes, such as a telephone number.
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
from mulin.apps.rounds.actions.attempts import DoorVisit, Outcome, StopInput, VisitTime
from mulin.apps.rounds.forms.answers import ANSWERED_BY_OTHER, MET, AnswersForm, AnswerSheet
from mulin.apps.rounds.models import Channel, Round, Stop
from mulin.apps.rounds.queries.roll_values import RollValues, compute_value_digest, get_asked_facts
from mulin.apps.rounds.queries.stops import RELATED
from mulin.apps.rounds.rules.progress import StopProgress
from mulin.apps.rounds.rules.questions import RoundQuestion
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
    """One stop on a door's page, with its form."""

    stop: Stop
    form: AnswersForm


def _get_target(stop: Stop) -> tuple[int | None, int | None]:
    """Return what tells the targets at one door apart: a person, a household, or neither for the door itself."""
    return stop.person_id, stop.household_id


def _presumes_met(stop: Stop) -> bool:
    """Return whether a stop's page offers 联系上本人 ticked, because its questions ask the resident how she is."""
    return stop.round.checks_safety and stop.person_id is not None


def _choose_stops_asking_contact(stops: Sequence[Stop]) -> list[Stop]:
    """Return the one stop of each target that asks who answered.

    A stop that presumes the answer is taken only if there is no other: its tick says nothing about other rounds.
    """
    stops_with_questions = [stop for stop in stops if stop.round.questions and stop.round.visits_residents]
    presuming_first = sorted(stops_with_questions, key=_presumes_met, reverse=True)
    last_stop_by_target = {_get_target(stop): stop for stop in presuming_first}
    return list(last_stop_by_target.values())


def is_one_press_door(stops: Sequence[Stop]) -> bool:
    """Return whether one press of the submit button can complete a door, because no question needs an answer.

    An optional question about a fact only invites a correction of the roll's value, and may be left blank. A stop
    without questions asks whether its target was met, which a button can say only if it says nothing else.
    """
    if any(not stop.round.questions for stop in stops):
        has_questions = any(stop.round.questions for stop in stops)
        return not has_questions and len(set(map(_get_target, stops))) == 1
    return all(question.fact and question.optional for stop in stops for question in stop.round.questions)


def build_answer_sheet(stop: Stop, roll: RollValues, questions: Sequence[RoundQuestion]) -> AnswerSheet:
    """Return a stop's questions with the roll's values, which the page lists to be confirmed.

    A yes-or-no fact, such as the tag "lives alone", may have no value. If its question is optional, it is listed all
    the same, as "not recorded". Each digest goes into the form and comes back with the answer, which reveals whether
    the roll's value has changed since the page was shown.
    """
    roll_texts = {}
    roll_digests = {}
    for question in questions:
        fact = roll.facts.get(question.fact)
        if fact is None:
            continue

        roll_digests[question.key] = compute_value_digest(fact.key, roll.get_text(stop, question))
        if text := roll.get_masked_text(stop, question):
            roll_texts[question.key] = roll.describe(question, text)
        elif question.optional and fact.type is FactType.YES_NO:
            roll_texts[question.key] = _("未登记")
    return AnswerSheet(
        questions=questions,
        facts=roll.facts,
        roll_texts=roll_texts,
        roll_digests=roll_digests,
        is_of_building=stop.round.target == Round.Target.BUILDINGS,
    )


def list_door_sheets(stops: Sequence[Stop], roll: RollValues) -> list[AnswerSheet]:
    """Return the sheet of each stop at a door; a fact that several rounds want is asked in the first of them."""
    one_press = is_one_press_door(stops)
    stops_asking_contact = _choose_stops_asking_contact(stops)
    asked_facts = set[tuple[int | None, str]]()  # each with the id of the person whom it is about
    sheets = []
    for stop in stops:
        questions = [
            question for question in stop.asked_questions if (stop.person_id, question.fact) not in asked_facts
        ]
        asked_facts |= {(stop.person_id, question.fact) for question in questions if question.fact}
        sheet = build_answer_sheet(stop, roll, questions)
        met_label = stop.round.met_label if stop in stops_asking_contact else ""
        sheets.append(replace(sheet, one_press=one_press, met_label=met_label, presumes_met=_presumes_met(stop)))
    return sheets


def build_sections(
    progress: Sequence[StopProgress], roll: RollValues, data: QueryDict | None = None
) -> list[DoorSection]:
    """Build the sections of a door's page, filled with `data` if the page is shown again."""
    sheets = list_door_sheets([stop_progress.stop for stop_progress in progress], roll)
    sent_stop_uuids = set(data.getlist("stop")) if data else set()

    sections = []
    for stop_progress, sheet in zip(progress, sheets, strict=True):
        stop = stop_progress.stop
        earlier_answers = {
            question.key: roll.describe(question, stop_progress.latest_answers[question.key].value)
            for question in sheet.questions
            if question.key in stop_progress.latest_answers
        }
        own_data = data if stop.uuid.hex in sent_stop_uuids else None
        form = AnswersForm(own_data, sheet=replace(sheet, earlier_answers=earlier_answers), prefix=stop.uuid.hex)
        sections.append(DoorSection(stop, form))
    return sections


class SentDoor:
    """What was sent from a door's page, read for the stops that the page had, whatever has happened to them since."""

    def __init__(self, data: QueryDict, files: Any) -> None:
        self.pressed_button = data.get("do", "")  # `NOBODY_HOME`, `ALL_UNCHANGED` or neither
        self.visit_form = VisitForm(data)
        sent_uuids = filter(None, map(parse_uuid, data.getlist("stop")))
        self.stop_uuids = list(dict.fromkeys(sent_uuids))[:MOST_SECTIONS]

        stops = list(Stop.objects.filter(uuid__in=self.stop_uuids).select_related(*RELATED).order_by("pk"))
        facts = get_asked_facts(question for stop in stops for question in stop.round.questions)
        self.sections = []
        for stop in stops:
            questions = [replace(question, key=key) for key, question in stop.round.columns_by_sent_key.items()]
            sheet = AnswerSheet(questions=questions, facts=facts)
            self.sections.append(DoorSection(stop, AnswersForm(data, files, sheet=sheet, prefix=stop.uuid.hex)))

    def is_valid(self) -> bool:
        """Return whether nothing that was sent needs correcting."""
        return self.visit_form.is_valid() and all(section.form.is_valid() for section in self.sections)

    def _read_answers(self) -> dict[int, dict[str, AnswerInput]]:
        """Return the answers by stop, with each fact given to every round that asks for it."""
        all_unchanged = self.pressed_button == ALL_UNCHANGED
        answers_by_stop = {
            section.stop.pk: section.form.read_answers(all_unchanged=all_unchanged) for section in self.sections
        }
        fact_questions = []
        for section in self.sections:
            fact_questions += [(section.stop, question) for question in section.stop.round.questions if question.fact]

        # Collect each person's answers about facts, then fill them in wherever the same fact has no answer.
        fact_answers = {}
        for stop, question in fact_questions:
            stop_answers = answers_by_stop[stop.pk]
            if question.key in stop_answers:
                fact_answers[stop.person_id, question.fact] = stop_answers[question.key]

        for stop, question in fact_questions:
            if shared_answer := fact_answers.get((stop.person_id, question.fact)):
                answers_by_stop[stop.pk].setdefault(question.key, shared_answer)
        return answers_by_stop

    def _denies_contact(self, stop: Stop) -> bool:
        """Return whether a section about a stop's person, or about her home, says that she was not met."""
        return any(
            section.form.read_text("answered-by") == ANSWERED_BY_OTHER
            or section.form.read_text("result") == Outcome.MISSED
            for section in self.sections
            if section.stop.person_id in {stop.person_id, None}
        )

    def _states_contact(self, section: DoorSection, *, has_answers: bool) -> bool:
        """Return whether the page says in a section that its target was reached in person."""
        stops = [other.stop for other in self.sections]
        if not section.stop.round.questions:
            if result := section.form.read_text("result"):
                return result == Outcome.REACHED
            return self.pressed_button == ALL_UNCHANGED and is_one_press_door(stops)

        # A tick that was there beforehand says nothing without answers, or against what the worker chose herself.
        is_said_to_be_out = self.pressed_button == NOBODY_HOME and len(set(map(_get_target, stops))) == 1
        is_contradicted = is_said_to_be_out or self._denies_contact(section.stop)
        if _presumes_met(section.stop) and (is_contradicted or not has_answers):
            return False
        return section.form.read_text("answered-by") == MET

    def _list_stop_inputs(self) -> list[StopInput]:
        """Return the outcome of each stop; a stop about which the page says nothing is left out."""
        answers = self._read_answers()
        stops = [section.stop for section in self.sections]
        # Two rounds that check safety share the question who answered.
        answered_kinds = {(_get_target(stop), stop.round.checks_safety) for stop in stops if answers[stop.pk]}
        met_targets = set()
        for section in self.sections:
            target = _get_target(section.stop)
            if self._states_contact(section, has_answers=(target, section.stop.round.checks_safety) in answered_kinds):
                met_targets.add(target)

        inputs = []
        for section in self.sections:
            stop = section.stop
            result = section.form.read_text("result")
            met = _get_target(stop) in met_targets
            # Meeting the person, which may be stated in another round, is enough where nothing new has to be said.
            is_reached_without_answers = met and (stop.needs_only_contact or not stop.round.questions)

            if answers[stop.pk]:
                inputs.append(StopInput(stop.uuid, Outcome.REACHED, answers[stop.pk], met=met))
            elif result in Outcome.values:
                inputs.append(StopInput(stop.uuid, result, met=met))
            elif is_reached_without_answers or self.pressed_button == ALL_UNCHANGED:
                inputs.append(StopInput(stop.uuid, Outcome.REACHED, met=met))
            elif self.pressed_button == NOBODY_HOME and not met:
                inputs.append(StopInput(stop.uuid, Outcome.MISSED))
        return inputs

    def build_visit(self, moment: datetime, uuid: UUID | None = None) -> DoorVisit:
        """Return the visit, which took place at `moment` unless the form names a day."""
        self.visit_form.is_valid()  # fills `cleaned_data`
        values = self.visit_form.cleaned_data

        # A stop may have been deleted since the page was shown. It is passed on by its uuid alone, so that
        # `record_door_visit` tells the worker that this part of the answers was not saved.
        existing_uuids = {section.stop.uuid for section in self.sections}
        deleted_inputs = [StopInput(stop_uuid) for stop_uuid in self.stop_uuids if stop_uuid not in existing_uuids]
        inputs = self._list_stop_inputs()
        require(inputs or deleted_inputs, _("尚未选择任何回答。如家中无人，请点击“未联系上”。"))

        return DoorVisit(
            uuid=uuid or values.get("uuid") or uuid4(),
            time=VisitTime.from_day(values.get("day"), moment),
            channel=values.get("how") or Channel.VISIT,
            stops=[*inputs, *deleted_inputs],
        )
