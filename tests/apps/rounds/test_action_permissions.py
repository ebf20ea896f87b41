"""Who may call each action of tables.

The assertions are made by `who_may`, whose table names the permission that each action needs. `s.do(action, by=viewer)`
first tries the call as people who lack it and rolls that back, and then makes it for real as `by`. The test fails if
anybody else is accepted, or if an action of the table is never called.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta
from functools import partial

from mulin.apps.rounds.actions import (
    attempts,
    cell_undo,
    cells,
    columns,
    corrections,
    hand_outs,
    imports,
    matching,
    periods,
    reminders,
    replies,
    row_editing,
    row_rules,
    tables,
)
from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.attempts import DoorVisit, RowInput, VisitTime
from mulin.apps.rounds.actions.tables import TableTerms
from mulin.apps.rounds.models import Answer, Attempt, Reply, Table
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.targets import Target, TargetList
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.places.queries import get_community_path
from tests.actions.scenarios import Scene, who_may

WORKER = "care.work"


def build_terms(s: Scene, columns: Sequence[Column] = ()) -> TableTerms:
    return TableTerms(
        title="高温探访", purpose="高温关爱", columns=columns, hand_out=hand_outs.HandOutTerms("visit", s.today)
    )


def build_target(s: Scene) -> Target:
    return Target(path=s.world.wang.place_path, person_id=s.world.wang.pk)


def start_round(s: Scene, kind: str) -> Table:
    terms = build_terms(s, TEMPLATES[kind].columns)
    targets = TargetList(Table.Target.PEOPLE, [build_target(s)])
    (table,) = tables.create_tables(kind=kind, terms=terms, targets=targets, by=s.worker, now=s.now)
    return table


@who_may({tables.mark_table_seen: "marks.approve"})
def test_seeing_a_new_table(s: Scene) -> None:
    s.do(tables.mark_table_seen, table=start_round(s, "welfare"), by=s.secretary)


@who_may(
    {
        tables.create_tables: WORKER,
        tables.update_table_terms: WORKER,
        tables.add_target_row: WORKER,
        row_rules.set_table_rule: WORKER,
        tables.set_table_closed: WORKER,
        tables.delete_table: WORKER,
    }
)
def test_planning(s: Scene) -> None:
    targets = TargetList(Table.Target.PEOPLE, [build_target(s)])
    (table,) = s.do(tables.create_tables, kind="call", terms=build_terms(s), targets=targets, by=s.worker)

    do = partial(s.do, table=table, by=s.worker)
    do(tables.update_table_terms, terms=build_terms(s))
    do(tables.add_target_row, target=build_target(s))
    do(row_rules.set_table_rule, rule=None)

    do(tables.set_table_closed, closed=True)
    do(tables.delete_table)


@who_may(
    {
        hand_outs.hand_out_rows: WORKER,
        hand_outs.update_hand_out: WORKER,
        hand_outs.withdraw_hand_out: WORKER,
        hand_outs.end_hand_out: WORKER,
        hand_outs.resume_hand_out: WORKER,
    }
)
def test_handing_out(s: Scene) -> None:
    table = start_round(s, "visit")
    do = partial(s.do, by=s.worker)
    terms = hand_outs.HandOutTerms("call", s.today)
    later = s.now + timedelta(seconds=1)
    calls = do(hand_outs.hand_out_rows, table=table, row_ids=[table.rows.get().pk], terms=terms, now=later)
    do(hand_outs.update_hand_out, hand_out=calls, terms=terms)
    do(hand_outs.withdraw_hand_out, hand_out=calls)
    do(hand_outs.end_hand_out, hand_out=table.hand_outs.get())
    do(hand_outs.resume_hand_out, hand_out=table.hand_outs.get())


@who_may(
    {
        attempts.record_door_visit: WORKER,
        attempts.record_row_outcomes: WORKER,
        attempts.record_row_met: WORKER,
        cells.set_answers: WORKER,
        cell_undo.restore_cells: WORKER,
        corrections.resolve_answer: WORKER,
        corrections.withdraw_attempt: WORKER,
    }
)
def test_answering(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    table = start_round(s, "check")
    row = table.rows.get()
    do(attempts.record_row_outcomes, rows=[row], outcome="missed")
    do(corrections.withdraw_attempt, attempt=Attempt.objects.get())

    # `shown_digest` stands for the value in the resident's record that the form showed. As it does not match the
    # record, the answer is not copied there but is held as a conflict, which gives `resolve_answer` something to do.
    stale_input = RowInput(row.uuid, answers={"contact": AnswerInput("王小明", shown_digest="an older value")})
    visit = DoorVisit(time=VisitTime(at=s.now, known_at=s.now), rows=[stale_input])
    do(attempts.record_door_visit, visit=visit)
    do(corrections.resolve_answer, answer=Answer.objects.get(), accept=False)

    position = (row, table.columns[0])
    (before,) = cell_undo.take_cell_snapshots([position])
    do(cells.set_answers, cells=[cells.TypedCell(*position, AnswerInput("不愿回答"))])
    (after,) = cell_undo.take_cell_snapshots([position])
    do(cell_undo.restore_cells, cells=[cell_undo.EditedCell(*position, before, after)])

    do(cells.set_answers, cells=[cells.TypedCell(*position, AnswerInput("不愿回答"))])
    do(attempts.record_row_met, row=row)


@who_may(
    {
        imports.import_table: WORKER,
        imports.update_table: WORKER,
        imports.undo_update: WORKER,
        matching.match_rows: WORKER,
    }
)
def test_importing(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    target = build_target(s)
    path = get_community_path(target.path)
    table = do(imports.import_table, community_path=path, target_kind="people", terms=build_terms(s), rows=[])
    do(imports.update_table, table=table, columns=[], rows=[RowChange(target, [])])
    do(matching.match_rows, table=table, targets={table.rows.get(): target})

    column = Column("remark", "text", "备注")
    rows = [RowChange(target, [CellChange(column, "少盐")], table.rows.get().pk)]
    later = table.made_at + timedelta(seconds=1)
    do(imports.update_table, table=table, columns=[column], rows=rows, now=later)
    do(imports.undo_update, table=table, updated_at=later)


@who_may(
    {
        columns.add_column: WORKER,
        columns.update_column: WORKER,
        columns.set_column_hidden: WORKER,
        columns.delete_column: WORKER,
        columns.restore_column: WORKER,
        columns.wipe_column: WORKER,
        row_editing.add_row: WORKER,
        row_editing.add_free_rows: WORKER,
        row_editing.add_named_row: WORKER,
        row_editing.remove_untouched_row: WORKER,
        row_editing.update_row: WORKER,
        row_editing.set_row_deleted: WORKER,
    }
)
def test_editing_columns_and_rows(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    table = start_round(s, "visit")
    row = table.rows.get()
    change = columns.ColumnChange(Column("remark", "text", "备注"))

    do(columns.add_column, table=table, change=change)
    do(columns.update_column, table=table, change=change)
    do(columns.set_column_hidden, table=table, key="remark", hidden=True)
    do(row_editing.add_row, table=table, target=Target(table.place_path, typed_name="路人"), answers={})
    do(row_editing.add_free_rows, table=table, count=1)
    named_row = do(row_editing.add_named_row, table=table, target=Target(table.place_path, typed_name="访客"))
    do(row_editing.remove_untouched_row, row=named_row)
    do(row_editing.update_row, row=row, answers={"remark": AnswerInput("都好")})
    do(row_editing.set_row_deleted, row=row, deleted=True)
    for action in (columns.restore_column, columns.wipe_column):
        do(columns.delete_column, table=table, key="remark")
        (key,) = Table.objects.get(pk=table.pk).deleted_columns
        do(action, table=table, key=key)


@who_may(
    {
        tables.set_opened_columns: WORKER,
        tables.set_table_link: WORKER,
        replies.assign_reply: WORKER,
        replies.confirm_reply: WORKER,
        replies.discard_reply: WORKER,
    }
)
def test_replying(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    table = start_round(s, "welfare")
    do(tables.set_opened_columns, table=table, digests=[column.wording_digest for column in table.columns])
    do(tables.set_table_link, table=table, enabled=True)
    table.refresh_from_db()

    for name, heating in ((s.world.wang.name, "需要帮助"), ("路人", "正常")):
        replies.receive_reply(table=table, name=name, door="", answers={"heating": AnswerInput(heating)}, now=s.now)
    do(replies.assign_reply, reply=Reply.objects.get(needs_help=True), target=build_target(s))
    # Confirming turns Wang's reply into answers and deletes it, which leaves only the passer-by's.
    do(replies.confirm_reply, reply=Reply.objects.get(needs_help=True))
    do(replies.discard_reply, reply=Reply.objects.get())


@who_may({reminders.set_reminder: WORKER})
def test_reminding(s: Scene) -> None:
    table = start_round(s, "table")
    columns.add_column(
        table=table, change=columns.ColumnChange(Column("until", "date", "有效期至")), by=s.worker, now=s.now
    )
    s.do(reminders.set_reminder, table=table, key="until", terms=reminders.ReminderTerms(7), by=s.worker)


@who_may({periods.open_next_period: WORKER, periods.rename_period: WORKER})
def test_periods(s: Scene) -> None:
    terms = periods.PeriodTerms("4月", present_name="3月")
    period = s.do(periods.open_next_period, table=start_round(s, "table"), terms=terms, by=s.worker)
    s.do(periods.rename_period, table=period, name="四月", by=s.worker)
