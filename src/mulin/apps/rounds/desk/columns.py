"""The columns of a round's table: the target, an editable cell for each question, the state and the buttons.

Each row is a stop, which is one person or place to visit. A question's `fact` is the field of the roll (the register of
residents) that it asks for. It is empty if the answers stay with the round.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from datetime import datetime
from functools import partial
from typing import NamedTuple

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from mulin.apps.rounds.actions.cell_undo import CellSnapshot, restore_cell, take_cell_snapshot
from mulin.apps.rounds.actions.corrections import set_answer
from mulin.apps.rounds.models import Attempt, Round, Stop
from mulin.apps.rounds.queries.doors import read_day
from mulin.apps.rounds.queries.roll_values import RollValues, get_asked_facts, load_roll_values
from mulin.apps.rounds.queries.stops import (
    RELATED,
    SETTLED,
    load_people_at_stops,
    load_progress,
    locate_visits,
    log_round_access,
)
from mulin.apps.rounds.rules.answer_parsing import LONGEST_ANSWER
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.rules.progress import StopProgress
from mulin.apps.rounds.rules.questions import DECLINED, UNSURE, RoundQuestion, translate_wording
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.i18n.language import format_short_date
from mulin.core.people.changes.fact_editing import list_fact_choices
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.people.models import Person
from mulin.core.questions import ONE
from mulin.core.web.pages import Request
from mulin.core.workbench import Cell, CellEditor, Column
from mulin.core.workbench.action_pages import Text

Outcome = Attempt.Outcome
MOST_NAMES = 3
_UNDO = ""  # posted in place of an outcome, it makes the round's view withdraw the stop's last attempt
MET = "met"  # posted in place of an outcome, it states that the resident was reached in person
_STYLES = {Stop.Outcome.REACHED: "tag tag--brand", Stop.Outcome.SKIPPED: "tag"}


def name_outcomes(round_: Round) -> dict[str, Text]:
    """Return the results that can be noted without answers, in the words of a kind of round."""
    if round_.kind == Round.Kind.PAIRING:
        return {Outcome.SKIPPED: _("不需要")}
    if round_.kind == Round.Kind.CALL:
        outcomes = {Outcome.REACHED: _("已接通本人"), Outcome.MISSED: _("未接通"), Outcome.SKIPPED: _("无需致电")}
    elif round_.questions:
        outcomes = {Outcome.REACHED: _("无变化"), Outcome.MISSED: _("无人在家"), Outcome.SKIPPED: _("无需上门")}
    else:
        outcomes = {Outcome.REACHED: _("已见到"), Outcome.MISSED: _("未见到"), Outcome.SKIPPED: _("无需上门")}

    # In a round with questions, REACHED without answers says that nothing has changed (无变化). That is a complete
    # result only if every question is an optional check of what the roll already says.
    needs_answers = any(not (question.fact and question.optional) for question in round_.questions)
    if needs_answers:
        del outcomes[Outcome.REACHED]
    return {str(outcome): label for outcome, label in outcomes.items()}


class StopRow(NamedTuple):
    """A row of the table."""

    progress: StopProgress
    people: list[Person]
    roll: RollValues
    noted_by: str

    @property
    def stop(self) -> Stop:
        """The row's stop."""
        return self.progress.stop

    @property
    def is_open(self) -> bool:
        """Whether something is still to be done at the stop."""
        return bool(vars(self.stop)["is_open"])  # annotated by `select_stops`


class RoundColumns:
    """The builder of one round's rows and columns for a request."""

    def __init__(self, request: Request, round_: Round, now: datetime, left_since: Collection[int]) -> None:
        self.request = request
        self.viewer = request.viewer
        self.round = round_
        self.now = now
        self.day = read_day(request.GET)
        self.left_since = left_since
        self.outcomes = name_outcomes(round_)
        self.facts = get_asked_facts(round_.questions)
        passed_on = {name: request.GET[name] for name in ("grid", "day", "how") if request.GET.get(name)}
        self.door_query = {"grid": "all", **passed_on, "round": str(round_.uuid)}

    def build_rows(self, stops: list[Stop]) -> list[StopRow]:
        """Look up the answers, the roll's values and the residents of some stops at once."""
        for stop in stops:
            stop.round = self.round
        if self.day:
            # Somebody who has moved away is shown at the door of that day, never at her new address.
            untried_stops = [stop for stop in stops if stop.has_moved_away and not stop.noted_place_id]
            for stop, place in locate_visits(dict.fromkeys(untried_stops, self.day)).items():
                stop.noted_place = place

        progress = load_progress(stops)
        people = load_people_at_stops(stops, self.day)
        roll = load_roll_values(stops, self.viewer, self.now)
        names = get_public_actor_names(stop.noted_by for stop in stops)

        log_round_access((person for stop_people in people.values() for person in stop_people), self.viewer, self.now)
        return [StopRow(progress[stop.pk], people[stop.pk], roll, names.get(stop.noted_by, "")) for stop in stops]

    def _build_stop_url(self, stop: Stop) -> str:
        if stop.has_moved_away or (stop.pk in self.left_since and stop.outcome not in SETTLED):
            return ""
        if self.round.kind == Round.Kind.PAIRING and stop.person:
            return reverse("people:person", args=[stop.person.uuid])
        return reverse("rounds:door", args=[stop.uuid], query=self.door_query)

    def _list_target_columns(self) -> list[Column]:
        if self.round.target == Round.Target.PEOPLE:
            return [
                Column(
                    gettext_lazy("姓名"), lambda row: Cell(row.stop.person.name, href=self._build_stop_url(row.stop))
                ),
                Column(gettext_lazy("门牌"), "stop__home"),
            ]

        place = Column(gettext_lazy("门牌"), lambda row: Cell(row.stop.home, href=self._build_stop_url(row.stop)))
        if not self.round.visits_residents:
            return [place]
        residents = Column(gettext_lazy("住户"), lambda row: _("、").join(map(str, row.people[:MOST_NAMES])))
        return [place, residents]

    def _read_cell(self, question: RoundQuestion, edited_stop: Stop) -> str:
        """Return a cell's stored value; the cell editor calls this before and after it writes the cell."""
        # The editor passes the stop without the related rows that the lookups below use.
        stop = Stop.objects.select_related(*RELATED).get(pk=edited_stop.pk)
        answer = load_progress([stop])[stop.pk].latest_answers.get(question.key)
        return load_roll_values([stop], self.viewer, self.now, log=False).get_cell_value(stop, question, answer)

    def _write_cell(self, question: RoundQuestion, stop: Stop, value: str) -> str:
        remarks = set_answer(stop=stop, question=question, value=value, day=self.day, by=self.viewer, now=self.now)
        return "".join(remarks)

    def _restore_cell(
        self, question: RoundQuestion, stop: Stop, _value: str, before: CellSnapshot, after: CellSnapshot
    ) -> str:
        remarks = restore_cell(stop=stop, question=question, before=before, after=after, by=self.viewer, now=self.now)
        return "".join(remarks)

    def _list_cell_choices(self, question: RoundQuestion) -> list[tuple[str, Text]]:
        """Return a cell's options followed by "unsure" and "declined" where allowed, or [] if the cell is typed."""
        if question.fact in self.facts:
            choices = list_fact_choices(self.facts[question.fact])
            other_answers = [UNSURE, DECLINED]
        else:
            choices = [(option, translate_wording(option)) for option in question.options if question.kind == ONE]
            other_answers = question.other_answers
        if not choices:
            return []
        return [*choices, *((word, translate_wording(word)) for word in other_answers)]

    def _build_question_column(self, question: RoundQuestion) -> Column:
        def get_editable_stop(stop: Stop) -> Stop | None:
            # In a round that fills the gaps of a spreadsheet, `prefilled` has the keys of the questions that the sheet
            # already answers for this stop. Their cells are locked, except for facts, which can still be corrected.
            is_prefilled = not question.fact and question.key in stop.prefilled.split()
            was_elsewhere = stop.has_moved_away and stop.pk not in self.left_since
            return None if is_prefilled or was_elsewhere else stop

        editor = CellEditor(
            subject=get_editable_stop,
            read=partial(self._read_cell, question),
            write=partial(self._write_cell, question),
            choices=self._list_cell_choices(question),
            max_length=LONGEST_ANSWER,
            snapshot=lambda stop: take_cell_snapshot(stop, question),
            restore=partial(self._restore_cell, question),
        )

        def build_cell(row: StopRow) -> Cell:
            if not question.fact and question.key in row.stop.prefilled.split():
                return Cell(_("表中已有"), style="soft", value="")
            value = row.roll.get_cell_value(row.stop, question, row.progress.latest_answers.get(question.key))
            # A cell's `value` is exported in place of its text; with None the text itself is exported.
            # A declined answer is exported as empty; otherwise the file could be filtered for those who declined.
            exported_value = "" if value == DECLINED else None
            return Cell(editor.describe(value), value=exported_value)

        return Column(question.title, build_cell, name=question.key, editor=editor)

    def _build_note_cell(self, row: StopRow) -> Cell:
        answers = row.progress.latest_answers.values()
        notes = _("；").join(answer.note for answer in answers if answer.note)
        return Cell(notes, note=" ".join(answer.report_number for answer in answers if answer.report_number))

    def _describe_state(self, row: StopRow) -> tuple[Text, str]:
        """Return the label and the style of a row's state."""
        stop = row.stop
        if stop.outcome == Stop.Outcome.PARTIAL and row.is_open:
            count = len(row.progress.open_questions)
            return ngettext("还缺 %(n)s 项", "还缺 %(n)s 项", count) % {"n": count}, "tag tag--gold"
        if stop.person and stop.person.left_on:
            return _("已迁出或去世"), "tag"
        if not stop.outcome and self.round.kind == Round.Kind.PAIRING:
            return (_("待评估"), "soft") if row.is_open else (_("已评估"), "tag tag--brand")
        if not stop.outcome:
            return _("未登记"), "soft"

        style = _STYLES.get(Stop.Outcome(stop.outcome), "tag tag--gold")
        if stop.outcome == Stop.Outcome.REACHED and self.round.questions:
            return stop.get_outcome_display(), style  # a label such as 无变化 would not fit a stop with answers
        return self.outcomes.get(stop.outcome) or stop.get_outcome_display(), style

    def _build_state_cell(self, row: StopRow) -> Cell:
        stop = row.stop
        label, style = self._describe_state(row)
        tags = []
        if stop.receipt_count > 1:
            tags.append((_("已领 %(n)s 次") % {"n": stop.receipt_count}, "urgent"))
        if stop.has_conflict:
            tags.append((_("待核实"), "urgent"))

        note = ""
        if stop.noted_at:
            _unit_name, _separator, worker_name = row.noted_by.rpartition(" · ")  # "<unit> · <name>"
            note = f"{format_short_date(to_local_date(stop.noted_at))} {worker_name}"
        return Cell(label, style=style, tags=tuple(tags), note=note)

    def _build_button_cell(self, outcome: str, row: StopRow) -> Cell:
        """Return the button that notes an outcome; a finished row has only 撤回 (undo), in the first of these columns.

        An attempt is one recorded visit or call. The table offers to undo it only if the stop has no answers. Attempts
        with answers are withdrawn on the door's page.
        """
        if row.is_open:
            return self._build_post_cell(row, self.outcomes[outcome], outcome)

        is_first_column = outcome == next(iter(self.outcomes))
        can_undo = row.progress.attempts and not row.progress.answers
        if is_first_column and can_undo:
            return self._build_post_cell(row, _("撤回"), outcome=_UNDO)
        return Cell()

    def _build_post_cell(self, row: StopRow, label: Text, outcome: str) -> Cell:
        query = self.request.GET.copy()
        query["stop"] = str(row.stop.uuid)
        query["outcome"] = outcome
        return Cell(label, post=f"{self.request.path}?{query.urlencode()}")

    def _build_contact_cell(self, row: StopRow) -> Cell:
        return self._build_post_cell(row, self.round.met_label, MET) if row.progress.lacks_contact else Cell()

    def _build_assessment_cell(self, row: StopRow) -> Cell:
        if not row.is_open:
            return Cell()
        return Cell(_("登记帮扶需求"), href=f"{self.request.path}?assess={row.stop.uuid}", style="button")

    def _build_phone_cell(self, row: StopRow) -> Cell:
        person = row.stop.person
        return build_call_cell(person, self.viewer) if person and person.phone else Cell(_("未留电话"))

    def _list_button_columns(self) -> list[Column]:
        cells: list[tuple[Text, Callable[[StopRow], Cell]]] = []
        if self.round.kind == Round.Kind.PAIRING:
            cells.append((_("评估"), self._build_assessment_cell))
        elif not self.round.questions:
            cells.append((_("电话"), self._build_phone_cell))

        # A table with questions has no button for SKIPPED. It is noted on the door's page or by the bulk action.
        for outcome, label in self.outcomes.items():
            is_skip_with_questions = outcome == Outcome.SKIPPED and self.round.questions
            if not is_skip_with_questions:
                cells.append((label, partial(self._build_button_cell, outcome)))
        if self.round.questions and self.round.visits_residents:
            cells.append((self.round.met_label, self._build_contact_cell))
        return [Column(label, build_cell, exported=False) for label, build_cell in cells]

    def list_columns(self) -> list[Column]:
        """Return the table's columns."""
        # The door's page asks for a note only with an answer that calls for help or reports a fault.
        consequences = {consequence for question in self.round.questions for consequence in question.consequences}
        has_notes = bool(consequences & {Consequence.HELP, Consequence.FAULT})

        columns = self._list_target_columns()
        columns += [self._build_question_column(question) for question in self.round.questions]
        if has_notes:
            columns.append(Column(gettext_lazy("说明"), self._build_note_cell))
        columns.append(Column(gettext_lazy("结果"), self._build_state_cell))
        return columns + self._list_button_columns()
