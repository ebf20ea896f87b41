"""Adding, editing, deleting and restoring one row of a table. None of this is a visit."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from itertools import chain

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerInput, mark_emergency
from mulin.apps.rounds.actions.cells import TypedCell, set_answers
from mulin.apps.rounds.actions.corrections import describe_kept_reports
from mulin.apps.rounds.actions.locks import lock_row, lock_row_ids, lock_running_table, lock_table
from mulin.apps.rounds.actions.tables import add_target_row, build_row, require_room
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.queries.rows import LISTED
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.answer_parsing import parse_free_text
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.records import idempotency
from mulin.core.records.locking import bulk_save_locked_rows
from mulin.core.refusals import require


def _create_row(table: Table, target: Target, by: Viewer) -> Row:
    require_room(table.rows.filter(LISTED).count() + 1)
    if target.person_id or target.place_id:
        same_rows = table.rows.filter(person=target.person_id, place=target.place_id, household=target.household_id)
        # Its cells would be overwritten unseen.
        is_listed = same_rows.filter(deleted_at=None).exclude(change=Row.Change.UNFIT).exists()
        require(not is_listed, _("表中已有该对象，请直接修改那一行。"))
        return add_target_row(table=table, target=target, by=by)

    return Row.objects.create(
        table=table,
        hand_out=table.hand_out_for_newcomers,
        place=Place.objects.get(path=table.place_path),
        typed_name=parse_free_text(target.typed_name),
        typed_door=parse_free_text(target.typed_door),
    )


def _move_row_above(row: Row, other: Row) -> None:
    lock_row_ids(row.table.rows.all())
    rows = list(row.table.rows.exclude(pk=row.pk).order_by(*Row.ORDER).only("table", "position"))
    require(other in rows, _("该行已删除。"))
    rows.insert(rows.index(other), row)

    moved_rows = []
    for position, listed_row in enumerate(rows):
        if listed_row.position != position:
            listed_row.position = position
            moved_rows.append(listed_row)
    bulk_save_locked_rows(moved_rows, ["position"])


def add_row(
    *,
    table: Table,
    target: Target | None,
    answers: Mapping[str, AnswerInput],
    by: Viewer,
    now: datetime,
    above: Row | None = None,
    key: str = "",
) -> list[str]:
    """Add a row for a target, or without one a free row, at the end or `above` another; return the remarks to show."""
    with transaction.atomic():
        locked_table = lock_table(table, by)
        require(target or answers, _("请至少填写一项。"))
        if idempotency.claim_form_token(key, now=now) is not None:
            return [_("这份表单已提交过，未重复新增。")]

        require_running(locked_table)
        row = _create_row(locked_table, target or Target(locked_table.place_path), by)
        if above:
            _move_row_above(row, above)
        return update_row(row=row, answers=answers, by=by, now=now)


def add_free_rows(*, table: Table, count: int, by: Viewer) -> list[Row]:
    """Add empty free rows, which the caller fills in its transaction."""
    with transaction.atomic():
        locked_table = lock_running_table(table, by)
        require_room(locked_table.rows.filter(LISTED).count() + count)

        community = Place.objects.get(path=locked_table.place_path)
        target = Target(community.path, place_id=community.pk)
        return Row.objects.bulk_create([build_row(locked_table, target) for _row in range(count)])


def add_named_row(*, table: Table, target: Target, by: Viewer) -> Row:
    """Add an empty row for a target that the table lacks."""
    with transaction.atomic():
        return _create_row(lock_running_table(table, by), target, by)


def remove_untouched_row(*, row: Row, by: Viewer) -> None:
    """Take back the addition of a row, unless something has been entered into it."""
    with transaction.atomic():
        locked_row = lock_row(row, by)
        require_running(locked_row.table)
        require(not locked_row.attempts.exists(), _("该行已有内容。如需去掉，请用“删除此行”。"))
        locked_row.delete()


def update_row(*, row: Row, answers: Mapping[str, AnswerInput], by: Viewer, now: datetime) -> list[str]:
    """Store some cells of a row, all or none, and return the remarks to show. An empty value empties its cell."""
    with transaction.atomic():
        locked_row = lock_row(row, by)
        columns = [column for column in locked_row.table.columns if column.key in answers]
        marked_answers = mark_emergency(columns, answers)
        cells = [TypedCell(locked_row, column, marked_answers[column.key]) for column in columns]
        remarks_by_cell = set_answers(cells=cells, by=by, now=now)
    return list(dict.fromkeys(chain.from_iterable(remarks_by_cell)))


def set_row_deleted(*, row: Row, deleted: bool, by: Viewer, now: datetime) -> list[str]:
    """Take a row out of its table or put it back, with its cells; return the remarks to show."""
    with transaction.atomic():
        locked_row = lock_row(row, by)
        require_running(locked_row.table)
        if not deleted:
            require_room(locked_row.table.rows.filter(LISTED).count() + 1)
        Row.objects.filter(pk=locked_row.pk).update(deleted_at=now if deleted else None)
    return describe_kept_reports(locked_row.cells.all()) if deleted else []
