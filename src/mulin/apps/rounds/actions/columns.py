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
from mulin.apps.rounds.actions.locks import lock_row_ids, lock_running_table, lock_table
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.actions.reminders import follow_changed_column
from mulin.apps.rounds.actions.secret_columns import seal_column, unseal_column
from mulin.apps.rounds.models import TABLE_PERMISSION, Answer, Attempt, Row, Table
from mulin.apps.rounds.queries.column_use import find_column, list_column_facts, list_tables_sharing_column
from mulin.apps.rounds.queries.named_people import find_named_people
from mulin.apps.rounds.rules.column_changes import (
    compute_column_version,
    convert_value,
    keeps_imported_options,
    list_former_options,
)
from mulin.apps.rounds.rules.column_types import CHOICE_TYPES, PERSON, PHOTO, compute_number
from mulin.apps.rounds.rules.columns import MOST_COLUMNS, Column, dump_columns, tick_secret_by_heading, validate_column
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.rules.deleted_columns import DELETED_PREFIX, DeletedColumn, build_typed_key, dump_deleted_columns
from mulin.apps.rounds.rules.formulas import rename_compared_options, require_sound_formulas, require_unused_column
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.permission import require_permission_at
from mulin.core.questions import LONGEST_LABEL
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

    column: Column
    moves: Mapping[str, str] = field(default_factory=dict)
    position: int | None = None
    version: str = ""
    reports_filled_rows: bool = False


def _lock_tables_sharing_column(table: Table, key: str, by: Viewer) -> list[Table]:
    require_permission_at(by, TABLE_PERMISSION, table.place_path)
    tables = list_tables_sharing_column(table, key)
    may_change_all = all(by.can(TABLE_PERMISSION, shared_table.place_path) for shared_table in tables)
    require(may_change_all, _("此列由街道统一下发，只能由街道修改。您可以隐藏此列，或另加一列。"))

    locked_tables = [lock_running_table(shared_table, by) for shared_table in tables]
    lock_row_ids(Row.objects.filter(table__in=tables))  # an answer that is being written must not slip past
    return locked_tables


def _get_column(table: Table, key: str) -> Column:
    column = find_column(table, key)
    if column is None:
        raise Refusal(_("该列已删除。"))
    return column


def _list_other_columns(table: Table, key: str) -> list[Column]:
    return [column for column in table.columns if column.key != key]


def _select_answers(table: Table, key: str) -> QuerySet[Answer]:
    return Answer.objects.filter(attempt__row__table=table, column=key)


def _store_columns(table: Table, columns: Sequence[Column]) -> None:
    require(len(columns) <= MOST_COLUMNS, _("每张登记表最多 %(n)s 列。") % {"n": MOST_COLUMNS})
    require_sound_formulas(columns)
    Table.objects.filter(pk=table.pk).update(stored_columns=dump_columns(columns))


def _refresh_rows(table: Table, now: datetime) -> None:
    """Work out again which rows are done; one whose only cell is gone counts as untouched."""
    emptied_attempts = Attempt.objects.filter(row__table=table, from_table=True).exclude(answers__replaced=False)
    visits = set(emptied_attempts.values_list("visit", flat=True))
    emptied_attempts.delete()
    refresh_rows(table.rows.exclude(outcome="", attempts=None).values_list("pk", flat=True), now, visits)


def _clean_column(table: Table, column: Column, by: Viewer) -> Column:
    other_columns = _list_other_columns(table, column.key)
    validate_column(column, other_columns, of_residents=table.visits_residents)
    if not column.fact:
        return column

    stored_column = find_column(table, column.key)
    if stored_column is None or stored_column.fact != column.fact:
        require(any(fact.key == column.fact for fact in list_column_facts(table, by)), _("请从列表中选择。"))
        require(all(other.fact != column.fact for other in other_columns), _("表中已有这项档案信息。"))
    return column


def add_column(*, table: Table, change: ColumnChange, by: Viewer, now: datetime) -> None:
    """Add a column, by default as the last; a running hand-out does not ask it."""
    with transaction.atomic():
        locked_table = lock_running_table(table, by)
        require(find_column(locked_table, change.column.key) is None, _("已有同名的列。"))
        column = _clean_column(locked_table, tick_secret_by_heading(change.column), by)

        columns = list(locked_table.columns)
        columns.insert(len(columns) if change.position is None else change.position, column)
        _store_columns(locked_table, columns)


def _require_converted_cells(answers: Sequence[Answer], new_values: Mapping[str, str | None]) -> None:
    misfits = [answer.value for answer in answers if answer.shown_in_id and new_values[answer.value] is None]
    examples = _("；").join(list(dict.fromkeys(misfits))[:_MOST_QUOTED_VALUES])
    message = _("有 %(n)s 行的内容不符合新的类型或选项，如：%(values)s。请先在表中修改。")
    require(not misfits, message % {"n": len(misfits), "values": examples})


def _convert_answers(table: Table, old: Column, new: Column, moves: Mapping[str, str]) -> None:
    """Give a column's answers its new type and options; a value that does not fit the type stays as typed."""
    answers = list(_select_answers(table, old.key).exclude(state=Answer.State.REFUSED).order_by("pk"))
    if old.fact or new.fact or PHOTO in {old.kind, new.kind}:
        is_empty = all(answer.replaced for answer in answers)
        require(is_empty, _("此列已有内容，照片和档案信息不能与其他类型互换。请另加一列。"))
        return

    new_values = {value: convert_value(value, old, new, moves) for value in {answer.value for answer in answers}}
    if old.kind in CHOICE_TYPES and new.kind in CHOICE_TYPES:  # she says where the cells of each option go
        chosen_answers = [answer for answer in answers if old.list_chosen_options(answer.value)]
        _require_converted_cells(chosen_answers, new_values)

    emptying_values = [value for value, new_value in new_values.items() if new_value == ""]
    emptied_rows = _select_answers(table, old.key).filter(value__in=emptying_values).values("shown_in")
    # Otherwise the answer of an earlier visit would take the emptied one's place.
    _select_answers(table, old.key).filter(attempt__row__in=emptied_rows).update(replaced=True)

    for answer in answers:
        answer.value = new_values[answer.value] or answer.value
        answer.number = compute_number(new, answer.value)
    bulk_save_locked_rows(answers, ["value", "number"])


def _link_residents(table: Table, key: str, by: Viewer, now: datetime) -> None:
    answers = list(_select_answers(table, key).filter(person=None).exclude(shown_in=None))
    named_people = find_named_people(table, (answer.value for answer in answers), by, to_local_date(now))
    for answer in answers:
        answer.person = named_people[answer.value].person
    bulk_save_locked_rows(answers, ["person"])


def _report_filled_rows(table: Table, column: Column, by: Viewer, now: datetime) -> int:
    cells = Answer.objects.filter(shown_in__table=table, shown_in__deleted_at=None, column=column.key)
    unreported_cells = cells.filter(report_number="").select_related("attempt__row__table").order_by("pk")
    answers = [answer for answer in unreported_cells if Consequence.FAULT in column.list_consequences(answer.value)]
    message = _("一次最多为已填的 %(most)s 行生成诉求，现有 %(n)s 行。")
    require(len(answers) <= MOST_LATE_REPORTS, message % {"most": MOST_LATE_REPORTS, "n": len(answers)})

    for answer in answers:
        attempt = answer.attempt
        writer = AnswerWriter(attempt, attempt.row.uuid, facts={}, known_at=now, by=by, now=now, strict=True)
        writer.report_stored_answer(column, answer)
    return len(answers)


def _draw_deleted_key() -> str:
    """Return a key for a deleted column; the tables of a series restore it together, and so share one."""
    return f"{DELETED_PREFIX}{uuid4().hex[:10]}"


def _set_cells_aside(table: Table, column: Column, deleted_key: str, former_key: str) -> None:
    """Move a column's cells to a deleted column, which can be restored under `former_key`."""
    position = [other.key for other in table.columns].index(column.key)
    deleted_column = DeletedColumn(replace(column, key=deleted_key), former_key, position)
    _select_answers(table, column.key).update(column=deleted_key, shown_in=None)
    _store_deleted_columns(table, [deleted_column, *table.deleted_columns.values()])


def _take_back_typed_cells(table: Table, column: Column, now: datetime) -> Column:
    """Give a column that loses its formula the cells that it had before, and return it as it was then."""
    for key, deleted in table.deleted_columns.items():
        if deleted.former_key == build_typed_key(column.key):
            _select_answers(table, key).update(column=column.key)
            _forget_deleted_column(table, key)
            _refresh_rows(table, now)
            return replace(deleted.column, key=column.key)
    return column


def _update_column_of_table(table: Table, change: ColumnChange, deleted_key: str, by: Viewer, now: datetime) -> None:
    old = _get_column(table, change.column.key)
    new = _clean_column(table, replace(change.column, form_column=old.form_column), by)
    new = replace(new, former_options=list_former_options(old, new, change.moves))
    if keeps_imported_options(old, new.options, change.moves):
        new = replace(new, has_imported_options=True)

    if old.secret and not new.secret:
        unseal_column(table, old, by, now)
    typed = _take_back_typed_cells(table, old, now) if old.formula and not new.formula else old
    hides_cells = bool(new.formula) and not old.formula and _select_answers(table, old.key).exists()
    if hides_cells:
        label = (_("%(column)s（手填）") % {"column": old.title})[:LONGEST_LABEL]
        _set_cells_aside(table, replace(old, label=label, secret=False), deleted_key, build_typed_key(old.key))

    changes_values = bool(change.moves) or (typed.kind, typed.fact, typed.options) != (new.kind, new.fact, new.options)
    if changes_values:
        _convert_answers(table, typed, replace(new, secret=False), change.moves)
    if new.secret and not old.secret:
        seal_column(table, new)
    if new.kind == PERSON and old.kind != PERSON:
        _link_residents(table, new.key, by, now)

    columns = [rename_compared_options(other, new.key, change.moves) for other in _list_other_columns(table, new.key)]
    columns.insert(table.columns.index(old) if change.position is None else change.position, new)
    _store_columns(table, columns)
    follow_changed_column(table, new, change.moves)

    empties_cells = hides_cells or "" in change.moves.values()
    if empties_cells:
        _refresh_rows(table, now)


def update_column(*, table: Table, change: ColumnChange, by: Viewer, now: datetime) -> int:
    """Change a column together with its cells, and return how many requests were registered for filled rows."""
    key = change.column.key
    with transaction.atomic():
        tables = _lock_tables_sharing_column(table, key, by)
        own_table = tables[tables.index(table)]
        if change.version not in {"", compute_column_version(_get_column(own_table, key))}:
            raise Changed(_("同事刚修改过此列，您的修改未保存。请重新打开此列再改。"))

        deleted_key = _draw_deleted_key()
        for shared_table in tables:
            _update_column_of_table(shared_table, change, deleted_key, by, now)
        if not change.reports_filled_rows:
            return 0
        return sum(_report_filled_rows(shared_table, change.column, by, now) for shared_table in tables)


def set_column_hidden(*, table: Table, key: str, hidden: bool, by: Viewer) -> None:
    """Leave a column out of the table's page, or show it again; its cells stay."""
    with transaction.atomic():
        locked_table = lock_table(table, by)
        changed_column = replace(_get_column(locked_table, key), hidden=hidden)
        columns = [changed_column if column.key == key else column for column in locked_table.columns]
        Table.objects.filter(pk=locked_table.pk).update(stored_columns=dump_columns(columns))


def _store_deleted_columns(table: Table, columns: Sequence[DeletedColumn]) -> None:
    Table.objects.filter(pk=table.pk).update(stored_deleted_columns=dump_deleted_columns(columns))


def delete_column(*, table: Table, key: str, by: Viewer, now: datetime, with_cells: bool = False) -> None:
    """Delete a column so that it can be restored, or `with_cells` for good. What it wrote to the roll stays there."""
    deleted_key = _draw_deleted_key()
    with transaction.atomic():
        for shared_table in _lock_tables_sharing_column(table, key, by):
            column = _get_column(shared_table, key)
            require_unused_column(column, shared_table.columns)
            if with_cells:
                _select_answers(shared_table, key).delete()
                shared_table.reminders.filter(column=key).delete()
            else:
                _set_cells_aside(shared_table, column, deleted_key, key)

            _store_columns(shared_table, _list_other_columns(shared_table, key))
            _refresh_rows(shared_table, now)


def _lock_tables_with_deleted_column(table: Table, key: str, by: Viewer) -> list[Table]:
    require_permission_at(by, TABLE_PERMISSION, table.place_path)
    series = Table.objects.filter(series=table.series) if table.series else Table.objects.filter(pk=table.pk)
    tables = [
        shared_table
        for shared_table in series.order_by("pk").select_for_update()
        if key in shared_table.deleted_columns
    ]
    require(table in tables, _("该记录已被处理，请刷新页面。"))

    may_change_all = all(by.can(TABLE_PERMISSION, shared_table.place_path) for shared_table in tables)
    require(may_change_all, _("此列由街道统一下发，只能由街道恢复或彻底删除。"))
    lock_row_ids(Row.objects.filter(table__in=tables))
    return tables


def _forget_deleted_column(table: Table, key: str) -> None:
    _store_deleted_columns(table, [deleted for deleted in table.deleted_columns.values() if deleted.column.key != key])


def _restore_column_of_table(table: Table, key: str, now: datetime) -> None:
    column, former_key, position = table.deleted_columns[key]
    columns = list(table.columns)
    for other in columns:
        require(not other.fact or other.fact != column.fact, _("表中已有这项档案信息。"))
        require(other.label != column.label, _("表中已有同名的列，请先将其改名，再恢复此列。"))

    # Phones and saved views know the former key, but an import may have given it to another column.
    restored_key = key.replace(DELETED_PREFIX, "q") if find_column(table, former_key) else former_key
    _select_answers(table, key).update(column=restored_key)
    columns.insert(position, replace(column, key=restored_key))
    _store_columns(table, columns)
    _forget_deleted_column(table, key)
    _refresh_rows(table, now)


def restore_column(*, table: Table, key: str, by: Viewer, now: datetime) -> None:
    """Bring a deleted column back with its cells, which set off nothing anew."""
    with transaction.atomic():
        tables = _lock_tables_with_deleted_column(table, key, by)
        require_running(tables[tables.index(table)])
        for shared_table in tables:
            if shared_table.closed_at is None:
                _restore_column_of_table(shared_table, key, now)


def wipe_column(*, table: Table, key: str, by: Viewer, now: datetime) -> None:
    """Remove a deleted column and its cells for good, also from a table that has ended."""
    with transaction.atomic():
        for shared_table in _lock_tables_with_deleted_column(table, key, by):
            _select_answers(shared_table, key).delete()
            former_key = shared_table.deleted_columns[key].former_key
            if find_column(shared_table, former_key) is None:
                shared_table.reminders.filter(column=former_key).delete()
            _forget_deleted_column(shared_table, key)
            _refresh_rows(shared_table, now)
