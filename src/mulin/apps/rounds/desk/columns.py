"""The columns of a round's table: the target, an editable cell for each question, the state and the buttons.

Each row is a stop, which is one person or place to visit. A question's `fact` is the field of the roll (the register of
residents) that it asks for. It is empty if the answers stay with the round.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import date
from decimal import Decimal
from functools import cached_property, partial
from itertools import chain
from typing import NamedTuple
from urllib.parse import quote
from uuid import UUID

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, ngettext

from mulin.apps.rounds.actions.locks import lock_people_at
from mulin.apps.rounds.desk.cell_store import TableCellStore
from mulin.apps.rounds.desk.counts import choose_tone
from mulin.apps.rounds.desk.table_query import CONTACT, DOOR, HANDLER, MENU, NAME, SUMMED_TYPES, TableQuery
from mulin.apps.rounds.models import Answer, Attempt, Round, Stop
from mulin.apps.rounds.queries.departures import load_row_people
from mulin.apps.rounds.queries.doors import DIALLED_FROM
from mulin.apps.rounds.queries.roll_values import RollValues, load_roll_values
from mulin.apps.rounds.queries.row_cells import is_contact
from mulin.apps.rounds.queries.stops import (
    load_progress,
    locate_visits,
    log_round_access,
)
from mulin.apps.rounds.rules.answer_parsing import LONGEST_ANSWER
from mulin.apps.rounds.rules.column_types import DATE, HAS_PHOTO, PHOTO, YES_NO, compute_number, format_number
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.rules.progress import StopProgress
from mulin.apps.rounds.rules.questions import DECLINED, UNSURE, RoundQuestion, translate_wording
from mulin.apps.rounds.tasks import load_handler_names
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.changes.fact_editing import is_editable_fact, list_fact_choices
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.people.models import Person
from mulin.core.people.profile import load_alarm_results
from mulin.core.people.queries.absences import describe_absences
from mulin.core.questions import ONE
from mulin.core.workbench import Cell, CellEditor, Column, Export, HeadMenu, Link
from mulin.core.workbench.action_pages import Text

Outcome = Attempt.Outcome
MOST_NAMES = 3
_UNDO = ""  # posted in place of an outcome, it makes the round's view withdraw the stop's last attempt
MET = "met"  # posted in place of an outcome, it states that the resident was reached in person
_STYLES = {Stop.Outcome.REACHED: "tag tag--brand", Stop.Outcome.SKIPPED: "tag"}


def name_outcomes(round_: Round, way: str = "") -> dict[str, Text]:
    """Return the results that can be noted without answers, in the words of a round or of a row's `way`."""
    if round_.kind == Round.Kind.PAIRING:
        return {Outcome.SKIPPED: _("不需要")}
    if (way or round_.way) == Round.Way.CALL:
        outcomes = {Outcome.REACHED: _("联系上本人"), Outcome.MISSED: _("未联系上"), Outcome.SKIPPED: _("无需致电")}
    elif round_.questions:
        outcomes = {Outcome.REACHED: _("无变化"), Outcome.MISSED: round_.missed_label, Outcome.SKIPPED: _("无需上门")}
    else:
        outcomes = {Outcome.REACHED: _("联系上本人"), Outcome.MISSED: _("未联系上"), Outcome.SKIPPED: _("无需上门")}

    # In a round with questions, REACHED without answers says that nothing has changed (无变化). That is a complete
    # result only if every question is an optional check of what the roll already says.
    needs_answers = any(not (question.fact and question.optional) for question in round_.questions)
    if needs_answers:
        del outcomes[Outcome.REACHED]
    return {str(outcome): label for outcome, label in outcomes.items()}


def iter_named_people(stops: QuerySet[Stop]) -> Iterator[UUID]:
    """Yield the residents whom some rows are about, and those whom their cells name."""
    for row_people in load_row_people(list(stops.prefetch_related("round"))).values():
        yield from (person.uuid for person in row_people.people)

    answers = Answer.objects.filter(shown_in__in=stops.order_by().values("pk"), person__isnull=False)
    yield from filter(None, answers.values_list("person__uuid", flat=True))


ROW_EXPORT = Export(lambda stops: Disclosure(iter_named_people(stops), "dealings", gettext_noop("导出走访或电话名单")))


def _to_exported_value(question: RoundQuestion, value: str) -> object:
    """Return what an export has in place of a cell's text, or None for the text itself."""
    if value == DECLINED:  # otherwise the file could be filtered for those who declined
        return ""
    number = compute_number(question, value)
    if number is None:
        return None
    return date.fromordinal(number) if question.kind == DATE else Decimal(value)


def _choose_style(question: RoundQuestion, value: str) -> str:
    tone = choose_tone(question, value) if question.options else ""
    return f"tag tag--{tone}" if tone else ""


class StopRow(NamedTuple):
    """A row of the table."""

    progress: StopProgress
    people: list[Person]
    departure: str  # the mark of a resident or household that has gone
    roll: RollValues
    noted_by: str
    handler: str
    whereabouts: str

    def get_value(self, question: RoundQuestion) -> str:
        """Return the value of one of the row's cells."""
        return self.roll.get_cell_value(self.stop, question, self.progress.latest_answers.get(question.key))

    @property
    def names(self) -> str:
        """The first of the row's residents, or the name of an unmatched line."""
        return _("、").join(person.name for person in self.people[:MOST_NAMES]) or self.stop.typed_name

    @property
    def tags(self) -> tuple[tuple[Text, str], ...]:
        """What a worker must know about the row, each with its colour."""
        tags: list[tuple[Text, str]] = []
        if self.whereabouts:
            tags.append((self.whereabouts, "lake"))
        if self.stop.is_unmatched:
            tags.append((_("未匹配"), ""))
        if self.stop.receipt_count > 1:
            tags.append((_("已领 %(n)s 次") % {"n": self.stop.receipt_count}, "urgent"))
        if self.stop.has_conflict:
            tags.append((_("待核实"), "urgent"))
        return tuple(tags)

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

    def __init__(self, table: TableQuery) -> None:
        self.table = table
        self.request = table.request
        self.viewer = table.viewer
        self.round = table.round
        self.now = table.now
        self.day = table.paper_day
        self.left_since = table.left_since
        self.facts = table.facts
        self.store = TableCellStore(table)
        self.outcomes = name_outcomes(self.round)
        self._outcomes_by_way = {way: name_outcomes(self.round, way) for way in Round.Way.values}
        self._is_export = "save" in self.request.GET
        self.built_rows: list[StopRow] = []  # the latest, from which the page also makes its cards
        passed_on = {name: self.request.GET[name] for name in ("grid", "day", "how") if self.request.GET.get(name)}
        self.door_query = {"grid": "all", **passed_on}

    def build_rows(self, stops: list[Stop]) -> list[StopRow]:
        """Look up the answers, the roll's values and the residents of some stops at once."""
        for stop in stops:
            stop.round = self.table.rounds[stop.round_id]
        if self.day:
            # Somebody who has moved away is shown at the door of that day, never at her new address.
            untried_stops = [stop for stop in stops if stop.has_moved_away and not stop.noted_place_id]
            for stop, place in locate_visits(dict.fromkeys(untried_stops, self.day)).items():
                stop.noted_place = place

        progress = load_progress(stops)
        row_people = load_row_people(stops, self.day)
        present_people = {pk: people for pk, (people, departure) in row_people.items() if not departure}
        roll = load_roll_values(stops, self.viewer, self.now)
        names = get_public_actor_names(stop.noted_by for stop in stops)
        handlers = {}
        if self._has_contacts:
            handlers = load_handler_names(self.table.stops.filter(pk__in=progress), self.viewer, self.now)
        whereabouts = self._describe_settled_alarms(progress) | self._describe_absences(present_people)

        self.built_rows = [
            StopRow(
                progress[stop.pk],
                row_people[stop.pk].people,
                row_people[stop.pk].departure,
                roll,
                names.get(stop.noted_by, ""),
                handlers.get(stop.pk, ""),
                whereabouts.get(stop.pk, ""),
            )
            for stop in stops
        ]
        self._log_access(self.built_rows)
        return self.built_rows

    def _describe_settled_alarms(self, progress: dict[int, StopProgress]) -> dict[int, str]:
        """Return what became of the residents at whom the last attempt failed; that stays out of files."""
        stop_ids = {
            (row.attempts[-1].visit, row.stop.person_id): stop_id
            for stop_id, row in progress.items()
            if row.attempts and row.attempts[-1].outcome == Outcome.MISSED
        }
        if self._is_export or not stop_ids:
            return {}

        results = load_alarm_results([visit for visit, _person_id in stop_ids], self.viewer)
        return {stop_ids[key]: text for key, text in results.items() if key in stop_ids}

    def _describe_absences(self, people: dict[int, list[Person]]) -> dict[int, str]:
        """Return why nobody is at home, for the stops whose people are all away; that stays out of files."""
        if self._is_export or self.round.closed_at:
            return {}

        absences = describe_absences(chain.from_iterable(people.values()), self.viewer, self.now)
        return {
            stop_id: absences[residents[0].pk]
            for stop_id, residents in people.items()
            if residents and all(person.pk in absences for person in residents)
        }

    def _log_access(self, rows: list[StopRow]) -> None:
        named_ids = {answer.person_id for row in rows for answer in row.progress.latest_answers.values()} - {None}
        people = [person for row in rows for person in row.people]
        log_round_access([*people, *Person.objects.filter(pk__in=named_ids).only("uuid")], self.viewer, self.now)

    @property
    def _has_contacts(self) -> bool:
        return not self.table.is_free and self.round.kind != Round.Kind.PAIRING

    def _build_row_url(self, stop: Stop, **parameters: str) -> str:
        return reverse("rounds:row", args=[stop.round.uuid], query={"row": stop.uuid, **parameters})

    def build_stop_url(self, row: StopRow) -> str:
        """Return the address to which a row's name leads, or "" if it has no page any more."""
        stop = row.stop
        is_only_on_paper = stop.pk in self.left_since and not row.progress.attempts
        if stop.has_moved_away or is_only_on_paper:
            return ""
        has_no_door = self.table.is_free or (row.departure and self.table.is_editable and not self.day)
        if has_no_door and self.round.kind != Round.Kind.PAIRING:
            return self._build_row_url(stop)
        if self.round.kind == Round.Kind.PAIRING and stop.person:
            return reverse("people:person", args=[stop.person.uuid])
        return reverse("rounds:door", args=[stop.uuid], query={**self.door_query, "round": stop.round.uuid})

    @cached_property
    def _menu_url_start(self) -> str:
        return self.table.build_url({MENU: ""})

    def _build_column(self, key: str, build_cell: Callable[[StopRow], object]) -> Column:
        """Return a column whose heading sorts and filters."""
        facet = self.table.facets[key]
        context = {"url": self._menu_url_start + quote(key)}
        menu = HeadMenu("rounds/column_menu_link.html", context, self.table.is_filtered_by(facet))
        return Column(facet.label, build_cell, sort=facet.sort, name=key, menu=menu, numeric=facet.kind in SUMMED_TYPES)

    @cached_property
    def _row_numbers(self) -> dict[int, int]:
        stop_ids = Stop.objects.filter(round__in=self.table.rounds).order_by("pk").values_list("pk", flat=True)
        return {stop_id: number for number, stop_id in enumerate(stop_ids, start=1)}

    def _list_target_columns(self) -> list[Column]:
        def link_row(read_title: Callable[[Stop], object]) -> Callable[[StopRow], Cell]:
            def build_cell(row: StopRow) -> Cell:
                # A file has the mark under 结果, so that its names can be read again.
                tags = ((row.departure, ""),) if row.departure and not self._is_export else ()
                return Cell(read_title(row.stop), href=self.build_stop_url(row), tags=tags)

            return build_cell

        def read_door(stop: Stop) -> object:
            return stop.typed_door if stop.is_unmatched else stop.home

        if self.table.is_free:
            return [Column(gettext_lazy("序号"), link_row(lambda stop: self._row_numbers[stop.pk]), name="row_number")]
        if self.round.target == Round.Target.PEOPLE:
            name = self._build_column(NAME, link_row(lambda stop: stop.title))
            return [name, self._build_column(DOOR, lambda row: read_door(row.stop))]
        if self.round.visits_residents:
            door = self._build_column(DOOR, link_row(lambda stop: read_door(stop) or stop.typed_name))
            return [door, self._build_column(NAME, lambda row: row.names)]
        return [
            self._build_column(DOOR, link_row(lambda stop: f"{stop.typed_door} {stop.typed_name}".strip() or stop.home))
        ]

    def _list_cell_choices(self, question: RoundQuestion) -> list[tuple[str, Text]]:
        """Return a cell's options followed by "unsure" and "declined" where allowed, or [] if the cell is typed."""
        if question.fact in self.facts:
            choices = list_fact_choices(self.facts[question.fact])
            other_answers = [UNSURE, DECLINED]
        else:
            options = question.options if question.kind in {ONE, YES_NO} else ()
            choices = [(option, translate_wording(option)) for option in options]
            is_nobody_asked = self.round.target in {Round.Target.FREE, Round.Target.BUILDINGS}
            other_answers = [] if is_nobody_asked else question.other_answers
        if not choices:
            return []
        return [*choices, *((word, translate_wording(word)) for word in other_answers)]

    def _build_editor(self, question: RoundQuestion) -> CellEditor:
        def get_editable_stop(stop: Stop) -> Stop | None:
            stop.round = self.table.rounds[stop.round_id]  # spares a query for each row

            # In a round that fills the gaps of a spreadsheet, `prefilled` has the keys of the questions that the sheet
            # already answers for this stop. Their cells are locked, except for facts, which can still be corrected.
            is_prefilled = not question.fact and question.key in stop.prefilled.split()
            # What was entered here can be put right after a move, but her record is now another community's.
            is_elsewhere = question.fact and stop.has_moved_away and stop.pk not in self.left_since
            return None if is_prefilled or is_elsewhere else stop

        return CellEditor(
            subject=get_editable_stop,
            read=lambda stop: self.store.read_values([(stop, question.key)])[0],
            store=self.store,
            lock_first=lock_people_at,
            writes_through=bool(question.fact),
            choices=self._list_cell_choices(question),
            max_length=LONGEST_ANSWER,
            styles={option: _choose_style(question, option) for option in question.options},
        )

    def _build_sum_cell(self, question: RoundQuestion) -> Cell:
        total = Decimal(format_number(question, self.table.sums.get(question.key, 0)))
        return Cell(f"{total:,}", note=_("合计"))

    def _build_question_column(self, question: RoundQuestion) -> Column:
        editor = self._build_editor(question)
        fact = self.facts.get(question.fact)
        typed_question = replace(question, kind=self.table.facets[question.key].kind) if fact else question

        def build_cell(row: StopRow) -> Cell:
            if not question.fact and question.key in row.stop.prefilled.split():
                return Cell(_("表中已有"), style="soft", value="")

            value = row.get_value(question)
            if question.kind == PHOTO and value == HAS_PHOTO:
                return Cell(translate_wording(value), href=self._build_row_url(row.stop, photo=question.key))
            exported_value = _to_exported_value(typed_question, value)
            return Cell(editor.describe(value), style=_choose_style(question, value), value=exported_value)

        is_typed = is_editable_fact(fact) if fact else question.kind != PHOTO
        # A page that was opened before the table ended still sends its edits, and is told why they are refused.
        is_late_edit = self.request.method == "POST" and not self.table.is_joined
        is_summed = question.kind in SUMMED_TYPES and not fact
        return replace(
            self._build_column(question.key, build_cell),
            shown=not question.hidden,
            editor=editor if is_typed and (self.table.is_editable or is_late_edit) else None,
            footer=partial(self._build_sum_cell, question) if is_summed else None,
        )

    def _build_note_cell(self, row: StopRow) -> Cell:
        answers = row.progress.latest_answers.values()
        notes = _("；").join(answer.note for answer in answers if answer.note)
        return Cell(notes, note=" ".join(answer.report_number for answer in answers if answer.report_number))

    def _describe_state(self, row: StopRow) -> tuple[Text, str]:
        """Return the label and the style of a row's state."""
        stop = row.stop
        if stop.outcome == Stop.Outcome.PARTIAL and row.is_open:
            count = len(row.progress.open_questions)
            label = ngettext("还缺 %(n)s 项", "还缺 %(n)s 项", count) % {"n": count}
            # If nothing is missing, an option leaves the row open, and has the colour.
            return (label, "tag tag--gold") if count else (_("未完成"), "soft")
        if not stop.outcome and self.round.kind == Round.Kind.PAIRING:
            return (_("待评估"), "soft") if row.is_open else (_("已评估"), "tag tag--brand")
        if not stop.outcome:
            return _("未登记"), "soft"

        style = _STYLES.get(Stop.Outcome(stop.outcome), "tag tag--gold")
        if stop.outcome == Stop.Outcome.REACHED and self.round.questions:
            return stop.get_outcome_display(), style  # a label such as 无变化 would not fit a stop with answers
        return self._outcomes_by_way[stop.way].get(stop.outcome) or stop.get_outcome_display(), style

    def _build_state_cell(self, row: StopRow) -> Cell:
        stop = row.stop
        label, style = self._describe_state(row)
        if row.departure and self._is_export:
            label = _("%(name)s（%(title)s）") % {"name": label, "title": row.departure}

        note = ""
        has_room_for_note = not self._has_contacts or self._is_export  # on the page, 最近联系 has the day
        if stop.noted_at and has_room_for_note:
            _unit_name, _separator, worker_name = row.noted_by.rpartition(" · ")  # "<unit> · <name>"
            note = f"{format_short_date(to_local_date(stop.noted_at))} {worker_name}"
        return Cell(label, style=style, tags=row.tags, note=note)

    def _build_last_contact_cell(self, row: StopRow) -> Cell:
        attempt = next(filter(is_contact, reversed(row.progress.attempts)), None)
        if attempt is None:
            return Cell()
        tags = ((_("未联系上"), ""),) if attempt.outcome == Outcome.MISSED else ()
        return Cell(to_local_date(attempt.at), tags=tags, note=attempt.get_channel_display())

    def _build_button_cell(self, outcome: str, row: StopRow) -> Cell:
        """Return the button that notes an outcome; a finished row has only 撤回 (undo), in the first of these columns.

        An attempt is one recorded visit or call. The table offers to undo it only if the stop has no answers. Attempts
        with answers are withdrawn on the door's page.
        """
        if row.is_open:
            return self._build_post_cell(row, self._outcomes_by_way[row.stop.way][outcome], outcome)

        is_first_column = outcome == next(iter(self.outcomes))
        can_undo = row.progress.attempts and not row.progress.answers
        if is_first_column and can_undo:
            return self._build_post_cell(row, _("撤回"), outcome=_UNDO)
        return Cell()

    def _build_post_cell(self, row: StopRow, label: Text, outcome: str) -> Cell:
        can_be_contacted = not row.departure or row.stop.pk in self.left_since
        if outcome != _UNDO and not can_be_contacted:
            return Cell()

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
        if row.departure:
            return Cell()
        if not person or not person.phone:
            return Cell() if self.round.questions else Cell(_("未留电话"))

        cell = build_call_cell(person, self.viewer)
        takes_result = self.table.is_editable and self.round.kind != Round.Kind.PAIRING and not self.day
        if not cell.post or not takes_result:
            return cell

        # A result that is noted on her record would leave the row waiting.
        query = {"round": row.stop.round.uuid, DIALLED_FROM: self.request.GET.urlencode()}
        return Cell(cell.text, post=reverse("rounds:door", args=[row.stop.uuid], query=query), value="")

    def _build_edit_cell(self, row: StopRow) -> Cell:
        if row.stop.is_unmatched:
            return Cell(_("匹配"), href=self.table.build_url({"do": "match", "id": str(row.stop.uuid)}), style="button")
        if not self.build_stop_url(row):
            return Cell()
        return Cell(_("编辑"), href=self._build_row_url(row.stop), style="button")

    @property
    def _has_result_buttons(self) -> bool:
        """Whether results are noted in the rows: where contacts are the table's work, or paper is being typed in."""
        if self.round.kind == Round.Kind.PAIRING:
            return True
        return not self.table.is_free and (self.round.way != Round.Way.NONE or self.day is not None)

    def _list_button_columns(self) -> list[Column]:
        cells: list[tuple[Text, Callable[[StopRow], Cell]]] = []
        if self.round.kind == Round.Kind.PAIRING:
            cells.append((_("评估"), self._build_assessment_cell))
        elif self.round.target == Round.Target.PEOPLE:
            cells.append((_("电话"), self._build_phone_cell))

        # A table with questions has no button for SKIPPED. It is noted on the door's page or by the bulk action.
        for outcome, label in self.outcomes.items():
            is_skip_with_questions = outcome == Outcome.SKIPPED and self.round.questions
            if self._has_result_buttons and not is_skip_with_questions:
                cells.append((label, partial(self._build_button_cell, outcome)))
        if self._has_result_buttons and self.round.questions and self.round.visits_residents:
            cells.append((self.round.met_label, self._build_contact_cell))
        return [Column(label, build_cell, exported=False) for label, build_cell in cells]

    def list_columns(self) -> list[Column]:
        """Return the table's columns."""
        # The door's page asks for a note only with an answer that calls for help or reports a fault.
        consequences = {consequence for question in self.round.questions for consequence in question.consequences}
        has_notes = bool(consequences & {Consequence.HELP, Consequence.FAULT})

        columns = self._list_target_columns()
        if self.table.is_joined:
            titles = self.table.community_titles
            community = Column(
                gettext_lazy("社区"), lambda row: titles[row.stop.round.place_path], name="row_community"
            )
            columns.insert(1, replace(community, sort="round__place_path"))

        columns += [self._build_question_column(question) for question in self.table.questions]
        if has_notes:
            columns.append(Column(gettext_lazy("说明"), self._build_note_cell))
        if not self.table.is_free:
            columns.append(Column(gettext_lazy("结果"), self._build_state_cell, sort="outcome"))
        if self._has_contacts:
            columns.append(self._build_column(HANDLER, lambda row: row.handler))
            columns.append(self._build_column(CONTACT, self._build_last_contact_cell))
        if not self.table.is_editable:
            return columns

        columns += self._list_button_columns()
        if self.round.kind != Round.Kind.PAIRING:
            new_column = Link(_("新增列"), reverse("rounds:column", args=[self.round.uuid]), "plus")
            columns.append(Column(_("编辑"), self._build_edit_cell, exported=False, head_link=new_column))
        return columns
