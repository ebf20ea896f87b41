"""Changing one answer in the table, taking an attempt back, and settling an answer that differs from the roll.

A round's table has a row for each stop (a target to visit) and a cell for each question. Every answer belongs to an
attempt, which is one knock or call at the stop. Some questions ask for a fact, a field of the roll (the register of
residents). An answer can be in one of these states:

- APPLIED: it was written to the roll. Its `edit` is that act in the roll's journal.
- CONFLICT: it was not written, because the roll may have a newer value. Its `sealed` has the value that was given.
- KEPT: it was in conflict and a worker chose to keep the roll's value, or the resident had moved on.
- REFUSED: Mulin could not take it, for example because it was invalid, and nobody was there to correct it.
- "" (empty): it needed none of this, as when the roll already had the value.

CONFLICT and REFUSED are the `UNRESOLVED` states, which wait for a worker.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date, datetime
from uuid import uuid4

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerInput, AnswerWriter
from mulin.apps.rounds.actions.attempts import VisitTime, lock_stops
from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.actions.roll_updates import RollField, read_given_text
from mulin.apps.rounds.models import Answer, Attempt, Channel, Photo, Stop
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.queries.stops import load_progress
from mulin.apps.rounds.rules.column_types import PHOTO
from mulin.apps.rounds.rules.progress import UNRESOLVED, StopProgress, require_running
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes.fact_editing import mask_fact_text
from mulin.core.refusals import Refusal, catch_refusal, require


def lock_stop(stop: Stop, by: Viewer) -> Stop:
    """Lock and reload a stop at which the viewer may record answers."""
    locked_stop = lock_stops([stop.uuid], by).get(stop.uuid)
    if locked_stop is None:
        raise Refusal(_("该行已删除。"))
    return locked_stop


def require_editable_cell(stop: Stop, question: RoundQuestion) -> None:
    """Refuse to change a cell of a locked stop if its table has ended, or its row or column is no longer the same."""
    require_running(stop.round)
    require(stop.deleted_at is None, _("该行已删除。"))
    require(question in stop.round.questions, _("此列刚被修改，请刷新页面。"))


def find_roll_field(stop: Stop, key: str, by: Viewer, now: datetime) -> RollField | None:
    """Return the roll's field that a stop's question asks for, or None if its answers stay with the round."""
    questions = [question for question in stop.round.questions if question.key == key]
    facts = get_asked_facts(questions)
    if not facts:
        return None

    question = questions[0]
    return RollField(stop, question, facts[question.fact], by, now)


def describe_kept_reports(answers: Iterable[Answer]) -> list[str]:
    """Return a remark for each report that was made from an answer, and stays when that is taken back."""
    remark = _("诉求 %(number)s 仍保留，如不需要，请到该诉求中撤回。")
    return [remark % {"number": answer.report_number} for answer in answers if answer.report_number]


def _withdraw_answers(stop: Stop, answers: Sequence[Answer], by: Viewer, now: datetime) -> list[str]:
    """Take answers out of the roll again, the latest first; return what could not be undone."""
    remarks = []
    for answer in reversed(answers):
        if answer.state == Answer.State.APPLIED:
            roll = find_roll_field(stop, answer.question, by, now)
            if roll and (remark := roll.revert(answer)):
                remarks.append(remark)
    return [*remarks, *describe_kept_reports(answers)]


def withdraw_attempt(*, attempt: Attempt, by: Viewer, now: datetime) -> list[str]:
    """Take back an attempt with its answers, its contact and its alarm; return what could not be undone."""
    with transaction.atomic():
        stop = lock_stop(attempt.stop, by)
        require_running(stop.round)
        answers = list(Answer.objects.filter(attempt=attempt.pk).order_by("pk"))
        remarks = _withdraw_answers(stop, answers, by, now)

        Attempt.objects.filter(pk=attempt.pk).delete()
        refresh_stops([stop.pk], now, [attempt.visit])
    return remarks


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


def _get_or_create_attempt(progress: StopProgress, day: date | None, by: Viewer, now: datetime) -> Attempt:
    """Return the attempt to which an answer typed into the table belongs, creating one if none fits.

    That is the stop's latest attempt that reached somebody. If `day` is given, it must be of that day. A new one
    is no contact, since a cell does not say who gave the answer.
    """
    for attempt in reversed(progress.attempts):
        is_on_day = day is None or day == to_local_date(attempt.at)
        if attempt.outcome == Attempt.Outcome.REACHED and is_on_day and not attempt.is_imported:
            attempt.stop = progress.stop  # already loaded with its related rows, which saves querying them again
            return attempt

    return Attempt.objects.create(
        stop=progress.stop,
        visit=uuid4(),
        at=VisitTime.from_day(day, now).at,
        channel=Channel.NOTED,
        outcome=Attempt.Outcome.REACHED,
        recorded_by=by.ref,
        from_table=True,
    )


def _undo_answer(stop: Stop, answer: Answer, by: Viewer, now: datetime) -> list[str]:
    """Take an answer out of the roll and delete it, as if it had never been given; return what could not be undone."""
    remarks = _withdraw_answers(stop, [answer], by, now)
    Answer.objects.filter(pk=answer.pk).delete()
    return remarks


def _mark_answers_replaced(answers: Sequence[Answer]) -> None:
    """Keep answers as history that no longer counts."""
    Answer.objects.filter(pk__in=[answer.pk for answer in answers]).update(replaced=True)


def _list_superseded_answers(earlier_answers: Sequence[Answer], *, is_fact: bool) -> Sequence[Answer]:
    """Return the earlier answers that a new answer to the same question replaces.

    A fact's earlier answers stay in force, so that each change to the roll can be undone in turn. Only those that
    still wait for a worker's decision are replaced.
    """
    if is_fact:
        return [answer for answer in earlier_answers if answer.state in UNRESOLVED]
    return earlier_answers


def set_answer(
    *,
    stop: Stop,
    question: RoundQuestion,
    value: str | AnswerInput,
    by: Viewer,
    now: datetime,
    day: date | None = None,
) -> list[str]:
    """Store what a worker typed into a cell of the table, and return the remarks to show.

    There are three cases:

    - In a fact's cell, the text that it showed before the latest answer undoes that answer.
    - Otherwise, an empty `value` takes all the question's answers back. This is refused for a fact.
    - Any other value is a new answer.

    `day` is the day of the visit if the worker is copying from a paper sheet, and None for today.
    """
    given = AnswerInput(value) if isinstance(value, str) else value
    visit_time = VisitTime.from_day(day, now)
    with transaction.atomic():
        stop = lock_stop(stop, by)
        require_editable_cell(stop, question)
        progress = load_progress([stop])[stop.pk]
        earlier_answers = [answer for answer in progress.answers if answer.question == question.key]
        roll = find_roll_field(stop, question.key, by, now)
        is_fact = roll is not None
        # Each visit has entries in the residents' contact record, which `refresh_stops` computes again below.
        visit_uuids = {attempt.visit for attempt in progress.attempts}

        is_undo = bool(earlier_answers) and _is_undo_of_answer(roll, earlier_answers[-1], given.value)
        if is_undo:
            remarks = _undo_answer(stop, earlier_answers[-1], by, now)
        elif not given.value:
            require(not is_fact, _("如需清空档案中的该项，请填写“没有”，或到居民档案中修改。"))
            remarks = _withdraw_answers(stop, earlier_answers, by, now)
            _mark_answers_replaced(earlier_answers)
        else:
            _mark_answers_replaced(_list_superseded_answers(earlier_answers, is_fact=is_fact))
            attempt = _get_or_create_attempt(progress, day, by, now)
            writer = AnswerWriter(
                attempt,
                stop.uuid,
                facts=get_asked_facts([question]),
                known_at=visit_time.known_at,  # a colleague's later change to the roll is not overwritten
                by=by,
                now=now,
                strict=True,  # an invalid value is refused, as the worker is there to correct it
            )
            # The new answer is never dated before those it follows.
            answered_at = max([visit_time.at, *(answer.at for answer in earlier_answers)])
            writer.store(question, given, answered_at)
            remarks = writer.remarks
            visit_uuids.add(attempt.visit)

        if question.kind == PHOTO:
            Photo.objects.filter(answer__in=earlier_answers).delete()
        delete_emptied_table_attempts(stop)
        refresh_stops([stop.pk], now, visit_uuids)
    return remarks


def delete_emptied_table_attempts(stop: Stop) -> None:
    """Delete the attempts that were made only to hold answers typed into the table, and hold none any more."""
    answered_attempts = Answer.objects.filter(attempt__stop=stop, replaced=False).values("attempt")
    stop.attempts.filter(from_table=True).exclude(pk__in=answered_attempts).delete()


def _accept_answer(roll: RollField, answer: Answer) -> None:
    given_text = read_given_text(answer)
    if roll.is_same(given_text, roll.read()):
        # The roll has the value already, for example from another round's answer. The empty state says that this
        # answer changed nothing, so there is nothing to undo and its sealed value is no longer needed.
        answer.state = ""
        answer.sealed = b""
    else:
        roll.apply(answer, given_text)


def resolve_answer(*, answer: Answer, accept: bool, by: Viewer, now: datetime) -> None:
    """Settle an unresolved answer.

    An answer in CONFLICT is written to the roll if `accept` is true; otherwise the roll's value is kept. A REFUSED
    answer has no value that could be written, so it is dismissed whatever `accept` says.
    """
    with transaction.atomic():
        stop = lock_stop(answer.attempt.stop, by)
        stored_answer = Answer.objects.filter(pk=answer.pk, state__in=UNRESOLVED, replaced=False).first()
        if stored_answer is None:
            raise Refusal(_("该记录已被处理，请刷新页面。"))

        roll = find_roll_field(stop, stored_answer.question, by, now)
        if stored_answer.state == Answer.State.REFUSED:
            stored_answer.replaced = True
        elif accept and roll:
            _accept_answer(roll, stored_answer)
        else:
            stored_answer.state = Answer.State.KEPT
            stored_answer.sealed = b""
        stored_answer.save()
        refresh_stops([stop.pk], now)
