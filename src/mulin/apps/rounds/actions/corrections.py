"""Taking answers and attempts back, and settling an answer that differs from the roll.

A table has a row for each target and a cell for each column. Every answer belongs to an attempt, which is one knock or
call at the row. Some columns ask for a fact, a field of the roll (the register of residents). An answer can be in one
of these states:

- APPLIED: it was written to the roll. Its `edit` is that act in the roll's journal.
- CONFLICT: it was not written, because the roll may have a newer value. Its `sealed` has the value that was given.
- KEPT: it was in conflict and a worker chose to keep the roll's value, or the resident had moved on.
- REFUSED: Mulin could not take it, for example because it was invalid, and nobody was there to correct it.
- "" (empty): it needed none of this, as when the roll already had the value.

CONFLICT and REFUSED are the `UNRESOLVED` states, which wait for a worker.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.locks import lock_row
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.actions.roll_updates import RollField, read_given_text
from mulin.apps.rounds.models import Answer, Attempt, Row
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.rules.progress import UNRESOLVED, require_running
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal


def find_roll_field(row: Row, key: str, by: Viewer, now: datetime) -> RollField | None:
    """Return the roll's field that a row's column asks for, or None if its answers stay with the table."""
    columns = [column for column in row.table.columns if column.key == key]
    facts = get_asked_facts(columns)
    if not facts:
        return None

    column = columns[0]
    return RollField(row, column, facts[column.fact], by, now)


def describe_kept_reports(answers: Iterable[Answer]) -> list[str]:
    """Return a remark for each report that was made from an answer, and stays when that is taken back."""
    remark = _("诉求 %(number)s 仍保留，如不需要，请到该诉求中撤回。")
    return [remark % {"number": answer.report_number} for answer in answers if answer.report_number]


def withdraw_answers(row: Row, answers: Sequence[Answer], by: Viewer, now: datetime) -> list[str]:
    """Take answers out of the roll again, the latest first; return what could not be undone."""
    remarks = []
    for answer in reversed(answers):
        if answer.state == Answer.State.APPLIED:
            roll = find_roll_field(row, answer.column, by, now)
            if roll and (remark := roll.revert(answer)):
                remarks.append(remark)
    return [*remarks, *describe_kept_reports(answers)]


def withdraw_attempt(*, attempt: Attempt, by: Viewer, now: datetime) -> list[str]:
    """Take back an attempt with its answers, its contact and its alarm; return what could not be undone."""
    with transaction.atomic():
        row = lock_row(attempt.row, by)
        require_running(row.table)
        answers = list(Answer.objects.filter(attempt=attempt.pk).order_by("pk"))
        remarks = withdraw_answers(row, answers, by, now)
        if attempt.from_note:
            remarks.append(_("随手记中的联系结果仍保留，可从居民档案打开后更正。"))

        Attempt.objects.filter(pk=attempt.pk).delete()
        refresh_rows([row.pk], now, [attempt.visit])
    return remarks


def delete_emptied_table_attempts(*rows: Row) -> None:
    """Delete the attempts that were made only to hold answers typed into the table, and hold none any more."""
    answered_attempts = Answer.objects.filter(attempt__row__in=rows, replaced=False).values("attempt")
    Attempt.objects.filter(row__in=rows, from_table=True).exclude(pk__in=answered_attempts).delete()


def _accept_answer(roll: RollField, answer: Answer) -> None:
    given_text = read_given_text(answer)
    if roll.is_same(given_text, roll.read()):
        # The roll has the value already, for example from another table's answer. The empty state says that this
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
        row = lock_row(answer.attempt.row, by)
        stored_answer = Answer.objects.filter(pk=answer.pk, state__in=UNRESOLVED, replaced=False).first()
        if stored_answer is None:
            raise Refusal(_("该记录已被处理，请刷新页面。"))

        roll = find_roll_field(row, stored_answer.column, by, now)
        if stored_answer.state == Answer.State.REFUSED:
            stored_answer.replaced = True
        elif accept and roll:
            _accept_answer(roll, stored_answer)
        else:
            stored_answer.state = Answer.State.KEPT
            stored_answer.sealed = b""
        stored_answer.save()
        refresh_rows([row.pk], now)
