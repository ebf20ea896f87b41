"""Who may call each action of rounds.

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
    replies,
    rounds,
    row_editing,
    row_rules,
    saved_templates,
)
from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.attempts import DoorVisit, StopInput, VisitTime
from mulin.apps.rounds.actions.rounds import RoundTerms
from mulin.apps.rounds.models import Answer, Attempt, Reply, Round
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.targets import Target, TargetList
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.core.places.queries import get_community_path
from tests.actions.scenarios import Scene, who_may

WORKER = "care.work"


def build_terms(s: Scene, questions: Sequence[RoundQuestion] = ()) -> RoundTerms:
    return RoundTerms(title="高温探访", purpose="高温关爱", due_on=s.today, questions=questions)


def build_target(s: Scene) -> Target:
    return Target(path=s.world.wang.place_path, person_id=s.world.wang.pk)


def start_round(s: Scene, kind: str) -> Round:
    terms = build_terms(s, TEMPLATES[kind].questions)
    targets = TargetList(Round.Target.PEOPLE, [build_target(s)])
    (round_,) = rounds.create_rounds(kind=kind, terms=terms, targets=targets, by=s.worker, now=s.now)
    return round_


@who_may({rounds.mark_table_seen: "marks.approve"})
def test_seeing_a_new_table(s: Scene) -> None:
    s.do(rounds.mark_table_seen, round_=start_round(s, "welfare"), by=s.secretary)


@who_may(
    {
        rounds.create_rounds: WORKER,
        rounds.update_round: WORKER,
        rounds.turn_calls_into_visits: WORKER,
        rounds.add_stop: WORKER,
        row_rules.set_round_rule: WORKER,
        saved_templates.save_template: WORKER,
        saved_templates.update_template: WORKER,
        saved_templates.delete_template: WORKER,
        rounds.set_round_closed: WORKER,
        rounds.delete_round: WORKER,
    }
)
def test_planning(s: Scene) -> None:
    targets = TargetList(Round.Target.PEOPLE, [build_target(s)])
    (round_,) = s.do(rounds.create_rounds, kind="call", terms=build_terms(s), targets=targets, by=s.worker)

    do = partial(s.do, round_=round_, by=s.worker)
    do(rounds.update_round, terms=build_terms(s))
    do(rounds.turn_calls_into_visits, terms=build_terms(s))
    do(rounds.add_stop, target=build_target(s))
    do(row_rules.set_round_rule, rule=None)

    template = do(saved_templates.save_template, title="高温探访", is_shared=False)
    s.do(saved_templates.update_template, template=template, title="高温探访", is_shared=True, by=s.worker)
    s.do(saved_templates.delete_template, template=template, by=s.worker)

    do(rounds.set_round_closed, closed=True)
    do(rounds.delete_round)


@who_may({hand_outs.hand_out_rows: WORKER, hand_outs.withdraw_hand_out: WORKER})
def test_handing_out(s: Scene) -> None:
    round_ = start_round(s, "visit")
    do = partial(s.do, round_=round_, by=s.worker)
    do(hand_outs.hand_out_rows, stop_ids=[round_.stops.get().pk], terms=hand_outs.HandOutTerms("call", s.today))
    do(hand_outs.withdraw_hand_out, number=2)


@who_may(
    {
        attempts.record_door_visit: WORKER,
        attempts.record_stop_outcomes: WORKER,
        attempts.record_stop_met: WORKER,
        cells.set_answers: WORKER,
        cell_undo.restore_cells: WORKER,
        corrections.resolve_answer: WORKER,
        corrections.withdraw_attempt: WORKER,
    }
)
def test_answering(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    round_ = start_round(s, "check")
    stop = round_.stops.get()
    do(attempts.record_stop_outcomes, stops=[stop], outcome="missed")
    do(corrections.withdraw_attempt, attempt=Attempt.objects.get())

    # `shown_digest` stands for the value in the resident's record that the form showed. As it does not match the
    # record, the answer is not copied there but is held as a conflict, which gives `resolve_answer` something to do.
    stale_input = StopInput(stop.uuid, answers={"contact": AnswerInput("王小明", shown_digest="an older value")})
    visit = DoorVisit(time=VisitTime(at=s.now, known_at=s.now), stops=[stale_input])
    do(attempts.record_door_visit, visit=visit)
    do(corrections.resolve_answer, answer=Answer.objects.get(), accept=False)

    position = (stop, round_.questions[0])
    (before,) = cell_undo.take_cell_snapshots([position])
    do(cells.set_answers, cells=[cells.TypedCell(*position, AnswerInput("不愿回答"))])
    (after,) = cell_undo.take_cell_snapshots([position])
    do(cell_undo.restore_cells, cells=[cell_undo.EditedCell(*position, before, after)])

    do(cells.set_answers, cells=[cells.TypedCell(*position, AnswerInput("不愿回答"))])
    do(attempts.record_stop_met, stop=stop)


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
    round_ = do(imports.import_table, community_path=path, target_kind="people", terms=build_terms(s), rows=[])
    do(imports.update_table, round_=round_, questions=[], rows=[RowChange(target, [])])
    do(matching.match_rows, round_=round_, targets={round_.stops.get(): target})

    question = RoundQuestion("remark", "text", "备注")
    rows = [RowChange(target, [CellChange(question, "少盐")], round_.stops.get().pk)]
    later = round_.made_at + timedelta(seconds=1)
    do(imports.update_table, round_=round_, questions=[question], rows=rows, now=later)
    do(imports.undo_update, round_=round_, updated_at=later)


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
        row_editing.update_row: WORKER,
        row_editing.set_row_deleted: WORKER,
    }
)
def test_editing_columns_and_rows(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    round_ = start_round(s, "visit")
    stop = round_.stops.get()
    change = columns.ColumnChange(RoundQuestion("remark", "text", "备注"))

    do(columns.add_column, round_=round_, change=change)
    do(columns.update_column, round_=round_, change=change)
    do(columns.set_column_hidden, round_=round_, key="remark", hidden=True)
    do(row_editing.add_row, round_=round_, target=Target(round_.place_path, typed_name="路人"), answers={})
    do(row_editing.add_free_rows, round_=round_, count=1)
    do(row_editing.update_row, stop=stop, answers={"remark": AnswerInput("都好")})
    do(row_editing.set_row_deleted, stop=stop, deleted=True)
    for action in (columns.restore_column, columns.wipe_column):
        do(columns.delete_column, round_=round_, key="remark")
        (key,) = Round.objects.get(pk=round_.pk).deleted_columns
        do(action, round_=round_, key=key)


@who_may(
    {
        rounds.set_opened_columns: WORKER,
        rounds.set_round_link: WORKER,
        replies.assign_reply: WORKER,
        replies.confirm_reply: WORKER,
        replies.discard_reply: WORKER,
    }
)
def test_replying(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    round_ = start_round(s, "welfare")
    do(rounds.set_opened_columns, round_=round_, digests=[question.wording_digest for question in round_.questions])
    do(rounds.set_round_link, round_=round_, enabled=True)
    round_.refresh_from_db()

    for name, heating in ((s.world.wang.name, "需要帮助"), ("路人", "正常")):
        replies.receive_reply(round_=round_, name=name, door="", answers={"heating": AnswerInput(heating)}, now=s.now)
    do(replies.assign_reply, reply=Reply.objects.get(needs_help=True), target=build_target(s))
    # Confirming turns Wang's reply into answers and deletes it, which leaves only the passer-by's.
    do(replies.confirm_reply, reply=Reply.objects.get(needs_help=True))
    do(replies.discard_reply, reply=Reply.objects.get())
