"""Storing what is typed into the cells of a table, one cell or a block at once."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime
from typing import NamedTuple
from uuid import uuid4

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerInput, AnswerRefusal, AnswerWriter, PreparedAnswer, store_answers
from mulin.apps.rounds.actions.attempts import VisitTime
from mulin.apps.rounds.actions.corrections import delete_emptied_table_attempts, withdraw_answers
from mulin.apps.rounds.actions.locks import lock_table_rows
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.actions.roll_updates import RollField
from mulin.apps.rounds.models import Answer, Attempt, Channel, Photo, Row
from mulin.apps.rounds.queries.named_people import find_named_people
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.queries.rows import load_progress
from mulin.apps.rounds.rules.answer_parsing import parse_answer
from mulin.apps.rounds.rules.column_types import PERSON, PHOTO
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.progress import UNRESOLVED, RowProgress, require_running
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes.fact_editing import mask_fact_text
from mulin.core.refusals import catch_refusal, require

MOST_RAISING_CELLS = 50  # each request or alarm is made by itself, while on SQLite other writers wait
_MOST_NAME_REMARKS = 3


class TypedCell(NamedTuple):
    """What was typed for one cell of a table."""

    row: Row
    column: Column
    given: AnswerInput


class BlockRefusal(AnswerRefusal):
    """Raised for the first refused answer of a block; `refusals` has them all, by the position of their cell."""

    def __init__(self, refusals: dict[int, AnswerRefusal]) -> None:
        first_refusal = refusals[min(refusals)]
        super().__init__(first_refusal.row_uuid, first_refusal.column, str(first_refusal))
        self.refusals = refusals


def require_editable_cell(row: Row, column: Column) -> None:
    """Refuse to change a cell of a locked row if its table has ended, or its row or column is no longer the same."""
    require_running(row.table)
    require(row.deleted_at is None, _("该行已删除。"))
    require(column in row.table.columns, _("此列刚被修改，请刷新页面。"))


def _read_text_before_answer(roll: RollField, answer: Answer) -> str:
    """Return what the roll's field would hold if an answer were taken back, or raise `Refusal`."""
    with transaction.atomic():
        if answer.state == Answer.State.APPLIED:
            roll.undo(answer)
        earlier_text = roll.read()
        transaction.set_rollback(True)
    return earlier_text


def _is_undo_of_answer(roll: RollField | None, answer: Answer, value: str) -> bool:
    """Return whether `value` is the text that a fact's cell showed before an answer, which takes that answer back."""
    if roll is None:
        return False

    with catch_refusal():
        earlier_text = _read_text_before_answer(roll, answer)
        return value == mask_fact_text(roll.fact, earlier_text)  # cells mask phone and identity numbers
    return False  # the answer cannot be taken out of the roll any more


def _choose_attempt(progress: RowProgress, day: date | None, by: Viewer, now: datetime) -> Attempt:
    """Return the attempt to which an answer typed into the table belongs, an unsaved one if none fits.

    That is the row's latest attempt that reached somebody. If `day` is given, it must be of that day. A new one
    is no contact, since a cell does not say who gave the answer.
    """
    for attempt in reversed(progress.attempts):
        is_on_day = day is None or day == to_local_date(attempt.at)
        if attempt.outcome == Attempt.Outcome.REACHED and is_on_day and not attempt.is_imported:
            attempt.row = progress.row  # already loaded with its related rows, which saves querying them again
            return attempt

    return Attempt(
        row=progress.row,
        visit=uuid4(),
        at=VisitTime.from_day(day, now).at,
        channel=Channel.NOTED,
        outcome=Attempt.Outcome.REACHED,
        recorded_by=by.ref,
        from_table=True,
    )


def _undo_answer(row: Row, answer: Answer, by: Viewer, now: datetime) -> list[str]:
    """Take an answer out of the roll and delete it, as if it had never been given; return what could not be undone."""
    remarks = withdraw_answers(row, [answer], by, now)
    Answer.objects.filter(pk=answer.pk).delete()
    return remarks


def _mark_answers_replaced(answers: Sequence[Answer]) -> None:
    """Keep answers as history that no longer counts."""
    Answer.objects.filter(pk__in=[answer.pk for answer in answers]).update(replaced=True, shown_in=None)


def _list_superseded_answers(earlier_answers: Sequence[Answer], *, is_fact: bool) -> Sequence[Answer]:
    """Return the earlier answers that a new answer to the same column replaces.

    A fact's earlier answers stay in force, so that each change to the roll can be undone in turn. Only those that
    still wait for a worker's decision are replaced.
    """
    if is_fact:
        return [answer for answer in earlier_answers if answer.state in UNRESOLVED]
    return earlier_answers


def _resolve_names(cells: Sequence[TypedCell], by: Viewer, day: date) -> list[TypedCell]:
    """Return the cells with whom their names mean, looked up at once."""
    texts = {}
    for position, (_row, column, given) in enumerate(cells):
        if column.kind == PERSON and given.value and given.named is None:
            with catch_refusal():  # the cell's writer deals with such a text
                texts[position] = parse_answer(column, given.value)

    resolved_cells = list(cells)
    people = find_named_people(cells[0].row.table, texts.values(), by, day) if texts else {}
    unlinked_count = sum(bool(named.remark) for named in people.values())
    for position, text in texts.items():
        named = people[text]
        if unlinked_count > _MOST_NAME_REMARKS:
            remark = _("%(n)s 个姓名按文字保存，未关联居民档案。如指居民，请填写全名和门牌。")
            named = replace(named, remark=remark % {"n": unlinked_count})
        resolved_cells[position] = cells[position]._replace(given=replace(cells[position].given, named=named))
    return resolved_cells


class _CellBlock:
    """Cells of locked rows that are written together, each known by its position."""

    def __init__(self, cells: Sequence[TypedCell], day: date | None, by: Viewer, now: datetime) -> None:
        self.day = day
        self.by = by
        self.now = now
        self.time = VisitTime.from_day(day, now)
        self.cells = _resolve_names(cells, by, to_local_date(self.time.at))
        self.facts = get_asked_facts(cell.column for cell in cells)
        self.progress = load_progress(list({cell.row for cell in cells}))
        self.visits = {attempt.visit for progress in self.progress.values() for attempt in progress.attempts}
        self.remarks: list[list[str]] = [[] for _cell in cells]

    def _list_earlier_answers(self, row: Row, column: Column) -> list[Answer]:
        return [answer for answer in self.progress[row.pk].answers if answer.column == column.key]

    def retire_earlier_answers(self) -> list[int]:
        """Take back or replace what the cells held, and return the positions of those that get a new answer."""
        positions = []
        replaced_answers: list[Answer] = []
        for position, (row, column, given) in enumerate(self.cells):
            earlier_answers = self._list_earlier_answers(row, column)
            fact = self.facts.get(column.fact)
            roll = RollField(row, column, fact, self.by, self.now) if fact else None
            if column.kind == PHOTO:
                Photo.objects.filter(answer__in=earlier_answers).delete()

            if earlier_answers and _is_undo_of_answer(roll, earlier_answers[-1], given.value):
                self.remarks[position] = _undo_answer(row, earlier_answers[-1], self.by, self.now)
            elif given.value:
                replaced_answers += _list_superseded_answers(earlier_answers, is_fact=roll is not None)
                positions.append(position)
            elif roll:
                reason = _("如需清空档案中的该项，请填写“没有”，或到居民档案中修改。")
                raise BlockRefusal({position: AnswerRefusal(row.uuid, column.key, reason)})
            else:
                self.remarks[position] = withdraw_answers(row, earlier_answers, self.by, self.now)
                replaced_answers += earlier_answers

        _mark_answers_replaced(replaced_answers)
        return positions

    def _prepare_answer(self, position: int, attempt: Attempt) -> PreparedAnswer:
        row, column, given = self.cells[position]
        writer = AnswerWriter(
            attempt,
            row.uuid,
            facts=self.facts,
            known_at=self.time.known_at,  # a colleague's later change to the roll is not overwritten
            by=self.by,
            now=self.now,
            strict=True,  # an invalid value is refused, as the worker is there to correct it
            remarks=self.remarks[position],
        )
        # The new answer is never dated before those it follows.
        answered_at = max([self.time.at, *(answer.at for answer in self._list_earlier_answers(row, column))])
        prepared = writer.prepare(column, given, answered_at)
        prepared.answer.shown_in = row  # already, because a request quotes the other cells of its row
        return prepared

    def store_new_answers(self, positions: Sequence[int]) -> None:
        row_ids = dict.fromkeys(self.cells[position].row.pk for position in positions)
        attempts = {pk: _choose_attempt(self.progress[pk], self.day, self.by, self.now) for pk in row_ids}
        Attempt.objects.bulk_create(attempt for attempt in attempts.values() if not attempt.pk)

        prepared_answers = []
        refusals = {}
        for position in positions:
            try:
                prepared_answers.append(self._prepare_answer(position, attempts[self.cells[position].row.pk]))
            except AnswerRefusal as refusal:
                refusals[position] = refusal
        if refusals:
            raise BlockRefusal(refusals)

        raising_answers = [prepared.answer for prepared in prepared_answers if prepared.raises_something]
        message = _("其中 %(n)s 格会生成诉求或紧急提醒，一次最多 %(most)s 格，请分批操作。")
        counts = {"n": len(raising_answers), "most": MOST_RAISING_CELLS}
        require(len(raising_answers) <= MOST_RAISING_CELLS, message % counts)

        store_answers(prepared_answers)
        # A new attempt is in the contact record only if it calls for help.
        self.visits.update(answer.attempt.visit for answer in raising_answers)


def set_answers(*, cells: Sequence[TypedCell], by: Viewer, now: datetime, day: date | None = None) -> list[list[str]]:
    """Store what a worker typed into different cells of one table, all or none, and return the remarks on each.

    There are three cases:

    - In a fact's cell, the text that it showed before the latest answer undoes that answer.
    - Otherwise, an empty value takes all the column's answers back. This is refused for a fact.
    - Any other value is a new answer.

    `day` is the day of the visit if the worker is copying from a paper sheet, and None for today.
    """
    with transaction.atomic():
        rows = lock_table_rows((cell.row for cell in cells), by)
        locked_cells = [cell._replace(row=rows[cell.row.uuid]) for cell in cells]
        for cell in locked_cells:
            require_editable_cell(cell.row, cell.column)

        block = _CellBlock(locked_cells, day, by, now)
        block.store_new_answers(block.retire_earlier_answers())
        delete_emptied_table_attempts(*rows.values())
        refresh_rows(block.progress, now, block.visits)
    return block.remarks
