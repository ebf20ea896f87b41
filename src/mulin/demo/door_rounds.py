"""The demo's rounds: a finished one to every household, and two under way that meet at the doors of the very old."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from mulin.apps.care.models import FollowUp
from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.attempts import DoorVisit, RowInput, VisitTime, record_door_visit, record_row_outcomes
from mulin.apps.rounds.actions.hand_outs import HandOutTerms
from mulin.apps.rounds.actions.tables import TableTerms, create_tables, set_table_closed
from mulin.apps.rounds.models import Attempt, Row, Table
from mulin.apps.rounds.queries.doors import group_rows_by_door
from mulin.apps.rounds.queries.rows import RELATED
from mulin.apps.rounds.queries.targets import find_targets
from mulin.apps.rounds.rules.columns import DECLINED, UNCHANGED, UNSURE, Column
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.dates import start_of_day
from mulin.core.questions import ONE
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.schedule import YEAR, get_demo_date, get_demo_datetime

VERY_OLD = "age=80"
HOME_COLUMNS = (
    Column("alarm", ONE, "装燃气报警器了吗？", ("已装", "未装")),
    Column("meals", ONE, "需要助餐吗？", ("需要", "不需要")),
)
HOME_ANSWERS = (("已装", "需要"), ("未装", "不需要"), ("已装", "不需要"), (UNSURE, "需要"), ("未装", DECLINED))
MINUTES_PER_DOOR = 6
OPEN_DOOR_INTERVAL = 5  # every fifth door is left for today
# The days of the demo's year are counted from 0, and day `YEAR` is today. The visits are on every eleventh day,
# beginning 118 days ago.
HOUSEHOLD_VISIT_DAYS = range(YEAR - 118, YEAR - 5, 11)


def _answer_row(row: Row, turn: int) -> RowInput:
    if row.table.kind == Table.Kind.CHECK:
        values = [UNCHANGED] * len(row.table.columns)
    else:
        values = list(HOME_ANSWERS[turn % len(HOME_ANSWERS)])
    answers = {column.key: AnswerInput(value) for column, value in zip(row.table.columns, values, strict=True)}
    return RowInput(row.uuid, answers=answers, met=True)


def seed_door_rounds(stage: DemoContext, code: str) -> None:
    """Start both rounds in a community the day before, and answer most doors."""
    worker = stage.staff.get_worker(code, 0)
    yesterday = get_demo_datetime(YEAR - 1, hour=8)
    targets = find_targets(Table.Target.PEOPLE, VERY_OLD, [stage.places.communities[code].path], worker, yesterday)
    if not targets.targets:
        return

    check = TEMPLATES[Table.Kind.CHECK]
    # Each round's kind, title, purpose, columns, and the days until it is due.
    plans = (
        (Table.Kind.VISIT, "高龄老人居家情况", "居家养老服务", HOME_COLUMNS, 6),
        (Table.Kind.CHECK, "高龄老人信息核对", check.purpose, check.columns[:3], 13),
    )
    tables = []
    for kind, title, purpose, columns, days in plans:
        visits = HandOutTerms(Table.Way.VISIT, TODAY + timedelta(days=days))
        terms = TableTerms(title=title, purpose=purpose, columns=columns, hand_out=visits)
        tables += create_tables(kind=kind, terms=terms, targets=targets, by=worker, now=yesterday)

    doors = group_rows_by_door(Row.objects.filter(table__in=tables).select_related(*RELATED))
    del doors[::OPEN_DOOR_INTERVAL]

    # Reaching a resident would close the follow-up that the worker is to find today.
    followed_person_ids = set(FollowUp.objects.filter(done_at=None).values_list("pair__person", flat=True))
    doors = [rows for rows in doors if followed_person_ids.isdisjoint(row.person_id for row in rows)]

    for turn, rows in enumerate(doors):
        visited_at = yesterday + timedelta(minutes=MINUTES_PER_DOOR * (turn + 1))
        visit_time = VisitTime(at=visited_at, known_at=visited_at)
        visit = DoorVisit(time=visit_time, rows=[_answer_row(row, turn) for row in rows])
        record_door_visit(visit=visit, by=worker, now=visited_at)


def seed_household_round(stage: DemoContext, code: str) -> Iterator[datetime]:
    """Visit every household of a community in the last four months, and close the round.

    This is a timeline for the simulated clock of `year.seed_demo_year`. It yields the time of its next step, and the
    clock resumes it at that time, so that the steps of all timelines run in the order of their dates.
    """
    worker = stage.staff.get_worker(code, 0)
    evenings = [start_of_day(get_demo_date(day)) + timedelta(hours=17) for day in HOUSEHOLD_VISIT_DAYS]

    yield (now := evenings[0] - timedelta(days=1))
    targets = find_targets(Table.Target.HOUSEHOLDS, "", [stage.places.communities[code].path], worker, now)
    if not targets.targets:
        return

    visits = HandOutTerms(Table.Way.VISIT, evenings[-1].date())
    terms = TableTerms(title="入户大走访", purpose="认门认人，听取意见", hand_out=visits)
    (table,) = create_tables(kind=Table.Kind.VISIT, terms=terms, targets=targets, by=worker, now=now)
    rows = list(Row.objects.filter(table=table).order_by("pk"))

    for turn, now in enumerate(evenings):
        yield now
        batch = rows[turn :: len(evenings)]  # the rows are dealt out to the evenings in turn
        if batch:
            visitor = stage.staff.get_worker(code, turn)
            record_row_outcomes(rows=batch, outcome=Attempt.Outcome.REACHED, by=visitor, now=now)

    set_table_closed(table=table, closed=True, by=worker, now=now)
    # The tally of actions that the build reports: creating and closing the round, and one for each evening.
    stage.action_count += 2 + len(evenings)
