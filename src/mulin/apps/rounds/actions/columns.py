"""Adding, changing, hiding, deleting and restoring the columns of a table.

A column that the office gave to several communities changes in all their tables at once, so that they can be joined.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from uuid import uuid4

from django.db import transaction
from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerWriter
from mulin.apps.rounds.actions.locks import lock_running_table, lock_stop_ids, lock_table
from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.models import ROUND_PERMISSION, Answer, Attempt, Round, Stop
from mulin.apps.rounds.queries.column_use import find_column, list_column_facts, list_tables_sharing_column
from mulin.apps.rounds.queries.named_people import find_named_people
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.rules.column_changes import (
    compute_column_version,
    convert_value,
    keeps_imported_options,
    list_former_options,
)
from mulin.apps.rounds.rules.column_types import PERSON, PHOTO, compute_number
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.rules.deleted_columns import DELETED_PREFIX, DeletedColumn, dump_deleted_columns
from mulin.apps.rounds.rules.progress import require_running
from mulin.apps.rounds.rules.questions import MOST_COLUMNS, RoundQuestion, dump_questions, validate_question
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes.fact_editing import is_editable_fact
from mulin.core.places.permission import require_permission_at
from mulin.core.records.locking import bulk_save_locked_rows
from mulin.core.refusals import Changed, Refusal, require

MOST_LATE_REPORTS = 100
_MOST_QUOTED_VALUES = 3


@dataclass(frozen=True)
class ColumnChange:
    """A column as it is to be, and the `version` on which the change is based.

    `moves` has the option that each renamed or deleted option becomes, or "" to empty its cells. `position` counts from
    0. `reports_filled_rows` registers the requests of options that were chosen before they had that tick.
    """

    question: RoundQuestion
    moves: Mapping[str, str] = field(default_factory=dict)
    position: int | None = None
    version: str = ""
    reports_filled_rows: bool = False


def _lock_tables_sharing_column(round_: Round, key: str, by: Viewer) -> list[Round]:
    require_permission_at(by, ROUND_PERMISSION, round_.place_path)
    tables = list_tables_sharing_column(round_, key)
    may_change_all = all(by.can(ROUND_PERMISSION, table.place_path) for table in tables)
    require(may_change_all, _("此列由街道统一下发，只能由街道修改。您可以隐藏此列，或另加一列。"))

    locked_tables = [lock_running_table(table, by) for table in tables]
    lock_stop_ids(Stop.objects.filter(round__in=tables))  # an answer that is being written must not slip past
    return locked_tables


def _get_column(round_: Round, key: str) -> RoundQuestion:
    question = find_column(round_, key)
    if question is None:
        raise Refusal(_("该列已删除。"))
    return question


def _list_other_columns(round_: Round, key: str) -> list[RoundQuestion]:
    return [question for question in round_.questions if question.key != key]


def _select_answers(round_: Round, key: str) -> QuerySet[Answer]:
    return Answer.objects.filter(attempt__stop__round=round_, question=key)


def _store_columns(round_: Round, questions: Sequence[RoundQuestion]) -> None:
    require(len(questions) <= MOST_COLUMNS, _("每张登记表最多 %(n)s 列。") % {"n": MOST_COLUMNS})
    Round.objects.filter(pk=round_.pk).update(stored_questions=dump_questions(questions))


def _refresh_rows(round_: Round, now: datetime) -> None:
    """Work out again which rows are complete; one whose only cell is gone counts as untouched."""
    emptied_attempts = Attempt.objects.filter(stop__round=round_, from_table=True).exclude(answers__replaced=False)
    visits = set(emptied_attempts.values_list("visit", flat=True))
    emptied_attempts.delete()
    refresh_stops(round_.stops.exclude(outcome="", attempts=None).values_list("pk", flat=True), now, visits)


def _clean_column(round_: Round, question: RoundQuestion, by: Viewer) -> RoundQuestion:
    other_columns = _list_other_columns(round_, question.key)
    validate_question(question, other_columns, of_residents=round_.visits_residents)
    if not question.fact:
        return question

    stored_column = find_column(round_, question.key)
    if stored_column is None or stored_column.fact != question.fact:
        require(any(fact.key == question.fact for fact in list_column_facts(round_, by)), _("请从列表中选择。"))
        require(all(other.fact != question.fact for other in other_columns), _("表中已有这项档案信息。"))

    # Nobody can fill in a computed fact, such as the age, so no row may wait for it.
    is_editable = all(map(is_editable_fact, get_asked_facts([question]).values()))
    return question if is_editable else replace(question, optional=True)


def add_column(*, round_: Round, change: ColumnChange, by: Viewer, now: datetime) -> None:
    """Add a column, by default as the last; one that must be filled reopens the rows that were complete."""
    with transaction.atomic():
        table = lock_running_table(round_, by)
        require(find_column(table, change.question.key) is None, _("已有同名的列。"))
        question = _clean_column(table, change.question, by)

        questions = list(table.questions)
        questions.insert(len(questions) if change.position is None else change.position, question)
        _store_columns(table, questions)
        if not question.optional:
            _refresh_rows(table, now)


def _require_converted_cells(answers: Sequence[Answer], new_values: Mapping[str, str | None]) -> None:
    misfits = [answer.value for answer in answers if answer.shown_in_id and new_values[answer.value] is None]
    examples = _("；").join(list(dict.fromkeys(misfits))[:_MOST_QUOTED_VALUES])
    message = _("有 %(n)s 行的内容不符合新的类型或选项，如：%(values)s。请先在表中修改。")
    require(not misfits, message % {"n": len(misfits), "values": examples})


def _convert_answers(round_: Round, old: RoundQuestion, new: RoundQuestion, moves: Mapping[str, str]) -> None:
    """Give a column's answers its new type and options, or refuse if a cell would lose its value."""
    answers = list(_select_answers(round_, old.key).exclude(state=Answer.State.REFUSED).order_by("pk"))
    if old.fact or new.fact or PHOTO in {old.kind, new.kind}:
        is_empty = all(answer.replaced for answer in answers)
        require(is_empty, _("此列已有内容，照片和档案信息不能与其他类型互换。请另加一列。"))
        return

    new_values = {value: convert_value(value, old, new, moves) for value in {answer.value for answer in answers}}
    _require_converted_cells(answers, new_values)

    emptying_values = [value for value, new_value in new_values.items() if new_value == ""]
    emptied_stops = _select_answers(round_, old.key).filter(value__in=emptying_values).values("shown_in")
    # Otherwise the answer of an earlier visit would take the emptied one's place.
    _select_answers(round_, old.key).filter(attempt__stop__in=emptied_stops).update(replaced=True)

    for answer in answers:
        answer.value = new_values[answer.value] or answer.value
        answer.number = compute_number(new, answer.value)
    bulk_save_locked_rows(answers, ["value", "number"])


def _link_residents(round_: Round, key: str, by: Viewer, now: datetime) -> None:
    answers = list(_select_answers(round_, key).filter(person=None).exclude(shown_in=None))
    named_people = find_named_people(round_, (answer.value for answer in answers), by, to_local_date(now))
    for answer in answers:
        answer.person = named_people[answer.value].person
    bulk_save_locked_rows(answers, ["person"])


def _report_filled_rows(round_: Round, question: RoundQuestion, by: Viewer, now: datetime) -> int:
    cells = Answer.objects.filter(shown_in__round=round_, shown_in__deleted_at=None, question=question.key)
    unreported_cells = cells.filter(report_number="").select_related("attempt__stop__round").order_by("pk")
    answers = [answer for answer in unreported_cells if Consequence.FAULT in question.list_consequences(answer.value)]
    message = _("一次最多为已填的 %(most)s 行生成诉求，现有 %(n)s 行。")
    require(len(answers) <= MOST_LATE_REPORTS, message % {"most": MOST_LATE_REPORTS, "n": len(answers)})

    for answer in answers:
        attempt = answer.attempt
        writer = AnswerWriter(attempt, attempt.stop.uuid, facts={}, known_at=now, by=by, now=now, strict=True)
        writer.report_stored_answer(question, answer)
    return len(answers)


def _update_column_of_table(table: Round, change: ColumnChange, by: Viewer, now: datetime) -> None:
    old = _get_column(table, change.question.key)
    new = _clean_column(table, change.question, by)
    new = replace(new, column=old.column, former_options=list_former_options(old, new, change.moves))
    if keeps_imported_options(old, new.options, change.moves):
        new = replace(new, has_imported_options=True)

    changes_values = bool(change.moves) or (old.kind, old.fact, old.options) != (new.kind, new.fact, new.options)
    if changes_values:
        _convert_answers(table, old, new, change.moves)
    if new.kind == PERSON and old.kind != PERSON:
        _link_residents(table, new.key, by, now)

    questions = _list_other_columns(table, new.key)
    questions.insert(table.questions.index(old) if change.position is None else change.position, new)
    _store_columns(table, questions)

    empties_cells = "" in change.moves.values()
    regroups_cells = changes_values and bool(new.unfinished or new.receipts)
    changes_rules = (old.optional, old.unfinished, old.receipts) != (new.optional, new.unfinished, new.receipts)
    if empties_cells or regroups_cells or changes_rules:
        _refresh_rows(table, now)


def update_column(*, round_: Round, change: ColumnChange, by: Viewer, now: datetime) -> int:
    """Change a column together with its cells, and return how many requests were registered for filled rows."""
    key = change.question.key
    with transaction.atomic():
        tables = _lock_tables_sharing_column(round_, key, by)
        own_table = tables[tables.index(round_)]
        if change.version not in {"", compute_column_version(_get_column(own_table, key))}:
            raise Changed(_("同事刚修改过此列，您的修改未保存。请重新打开此列再改。"))

        for table in tables:
            _update_column_of_table(table, change, by, now)
        if not change.reports_filled_rows:
            return 0
        return sum(_report_filled_rows(table, change.question, by, now) for table in tables)


def set_column_hidden(*, round_: Round, key: str, hidden: bool, by: Viewer) -> None:
    """Leave a column out of the table's page, or show it again; its cells stay."""
    with transaction.atomic():
        table = lock_table(round_, by)
        column = replace(_get_column(table, key), hidden=hidden)
        questions = [column if question.key == key else question for question in table.questions]
        Round.objects.filter(pk=table.pk).update(stored_questions=dump_questions(questions))


def _store_deleted_columns(round_: Round, columns: Sequence[DeletedColumn]) -> None:
    Round.objects.filter(pk=round_.pk).update(stored_deleted_columns=dump_deleted_columns(columns))


def delete_column(*, round_: Round, key: str, by: Viewer, now: datetime, with_cells: bool = False) -> None:
    """Delete a column so that it can be restored, or `with_cells` for good. What it wrote to the roll stays there."""
    deleted_key = f"{DELETED_PREFIX}{uuid4().hex[:10]}"
    with transaction.atomic():
        for table in _lock_tables_sharing_column(round_, key, by):
            question = _get_column(table, key)
            if with_cells:
                _select_answers(table, key).delete()
            else:
                _select_answers(table, key).update(question=deleted_key, shown_in=None)
                column = DeletedColumn(replace(question, key=deleted_key), key, table.questions.index(question))
                _store_deleted_columns(table, [column, *table.deleted_columns.values()])

            _store_columns(table, _list_other_columns(table, key))
            _refresh_rows(table, now)


def _lock_tables_with_deleted_column(round_: Round, key: str, by: Viewer) -> list[Round]:
    require_permission_at(by, ROUND_PERMISSION, round_.place_path)
    series = Round.objects.filter(series=round_.series) if round_.series else Round.objects.filter(pk=round_.pk)
    tables = [table for table in series.order_by("pk").select_for_update() if key in table.deleted_columns]
    require(round_ in tables, _("该记录已被处理，请刷新页面。"))

    may_change_all = all(by.can(ROUND_PERMISSION, table.place_path) for table in tables)
    require(may_change_all, _("此列由街道统一下发，只能由街道恢复或彻底删除。"))
    lock_stop_ids(Stop.objects.filter(round__in=tables))
    return tables


def _forget_deleted_column(table: Round, key: str) -> None:
    _store_deleted_columns(table, [column for column in table.deleted_columns.values() if column.question.key != key])


def _restore_column_of_table(table: Round, key: str, now: datetime) -> None:
    question, former_key, position = table.deleted_columns[key]
    questions = list(table.questions)
    for other in questions:
        require(not other.fact or other.fact != question.fact, _("表中已有这项档案信息。"))
        require(other.label != question.label, _("表中已有同名的列，请先将其改名，再恢复此列。"))

    # Phones and saved views know the former key, but an import may have given it to another column.
    restored_key = key.replace(DELETED_PREFIX, "q") if find_column(table, former_key) else former_key
    _select_answers(table, key).update(question=restored_key)
    questions.insert(position, replace(question, key=restored_key))
    _store_columns(table, questions)
    _forget_deleted_column(table, key)
    _refresh_rows(table, now)


def restore_column(*, round_: Round, key: str, by: Viewer, now: datetime) -> None:
    """Bring a deleted column back with its cells, which set off nothing anew."""
    with transaction.atomic():
        tables = _lock_tables_with_deleted_column(round_, key, by)
        require_running(tables[tables.index(round_)])
        for table in tables:
            if table.closed_at is None:
                _restore_column_of_table(table, key, now)


def wipe_column(*, round_: Round, key: str, by: Viewer, now: datetime) -> None:
    """Remove a deleted column and its cells for good, also from a table that has ended."""
    with transaction.atomic():
        for table in _lock_tables_with_deleted_column(round_, key, by):
            _select_answers(table, key).delete()
            _forget_deleted_column(table, key)
            _refresh_rows(table, now)
