"""The demo's rounds: a finished one to every household, and two under way that meet at the doors of the very old."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from mulin.apps.care.models import FollowUp
from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.attempts import DoorVisit, StopInput, VisitTime, record_door_visit, record_stop_outcomes
from mulin.apps.rounds.actions.rounds import RoundTerms, create_rounds, set_round_closed
from mulin.apps.rounds.models import Attempt, Round, Stop
from mulin.apps.rounds.queries.doors import group_stops_by_door
from mulin.apps.rounds.queries.stops import RELATED
from mulin.apps.rounds.queries.targets import find_targets
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.apps.rounds.rules.questions import DECLINED, UNCHANGED, UNSURE, RoundQuestion
from mulin.core.dates import start_of_day
from mulin.core.questions import ONE
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.schedule import YEAR, get_demo_date, get_demo_datetime

VERY_OLD = "age=80"
HOME_QUESTIONS = (
    RoundQuestion("alarm", ONE, "装燃气报警器了吗？", ("已装", "未装")),
    RoundQuestion("meals", ONE, "需要助餐吗？", ("需要", "不需要")),
)
HOME_ANSWERS = (("已装", "需要"), ("未装", "不需要"), ("已装", "不需要"), (UNSURE, "需要"), ("未装", DECLINED))
MINUTES_PER_DOOR = 6
OPEN_DOOR_INTERVAL = 5  # every fifth door is left for today
# The days of the demo's year are counted from 0, and day `YEAR` is today. The visits are on every eleventh day,
# beginning 118 days ago.
HOUSEHOLD_VISIT_DAYS = range(YEAR - 118, YEAR - 5, 11)


def _answer_stop(stop: Stop, turn: int) -> StopInput:
    if stop.round.kind == Round.Kind.CHECK:
        values = [UNCHANGED] * len(stop.round.questions)
    else:
        values = list(HOME_ANSWERS[turn % len(HOME_ANSWERS)])
    answers = {question.key: AnswerInput(value) for question, value in zip(stop.round.questions, values, strict=True)}
    return StopInput(stop.uuid, answers=answers, met=True)


def seed_door_rounds(stage: DemoContext, code: str) -> None:
    """Start both rounds in a community the day before, and answer most doors."""
    worker = stage.staff.get_worker(code, 0)
    yesterday = get_demo_datetime(YEAR - 1, hour=8)
    targets = find_targets(Round.Target.PEOPLE, VERY_OLD, [stage.places.communities[code].path], worker, yesterday)
    if not targets.targets:
        return

    check = TEMPLATES[Round.Kind.CHECK]
    # Each round's kind, title, purpose, questions, and the days until it is due.
    plans = (
        (Round.Kind.VISIT, "高龄老人居家情况", "居家养老服务", HOME_QUESTIONS, 6),
        (Round.Kind.CHECK, "高龄老人信息核对", check.purpose, check.questions[:3], 13),
    )
    rounds = []
    for kind, title, purpose, questions, days in plans:
        terms = RoundTerms(title=title, purpose=purpose, questions=questions, due_on=TODAY + timedelta(days=days))
        rounds += create_rounds(kind=kind, terms=terms, targets=targets, by=worker, now=yesterday)

    doors = group_stops_by_door(Stop.objects.filter(round__in=rounds).select_related(*RELATED))
    del doors[::OPEN_DOOR_INTERVAL]

    # Reaching a resident would close the follow-up that the worker is to find today.
    followed_person_ids = set(FollowUp.objects.filter(done_at=None).values_list("pair__person", flat=True))
    doors = [stops for stops in doors if followed_person_ids.isdisjoint(stop.person_id for stop in stops)]

    for turn, stops in enumerate(doors):
        visited_at = yesterday + timedelta(minutes=MINUTES_PER_DOOR * (turn + 1))
        visit_time = VisitTime(at=visited_at, known_at=visited_at)
        visit = DoorVisit(time=visit_time, stops=[_answer_stop(stop, turn) for stop in stops])
        record_door_visit(visit=visit, by=worker, now=visited_at)


def seed_household_round(stage: DemoContext, code: str) -> Iterator[datetime]:
    """Visit every household of a community in the last four months, and close the round.

    This is a timeline for the simulated clock of `year.seed_demo_year`. It yields the time of its next step, and the
    clock resumes it at that time, so that the steps of all timelines run in the order of their dates.
    """
    worker = stage.staff.get_worker(code, 0)
    evenings = [start_of_day(get_demo_date(day)) + timedelta(hours=17) for day in HOUSEHOLD_VISIT_DAYS]

    yield (now := evenings[0] - timedelta(days=1))
    targets = find_targets(Round.Target.HOUSEHOLDS, "", [stage.places.communities[code].path], worker, now)
    if not targets.targets:
        return

    terms = RoundTerms(title="入户大走访", purpose="认门认人，听取意见", due_on=evenings[-1].date())
    (round_,) = create_rounds(kind=Round.Kind.VISIT, terms=terms, targets=targets, by=worker, now=now)
    stops = list(Stop.objects.filter(round=round_).order_by("pk"))

    for turn, now in enumerate(evenings):
        yield now
        batch = stops[turn :: len(evenings)]  # the stops are dealt out to the evenings in turn
        if batch:
            visitor = stage.staff.get_worker(code, turn)
            record_stop_outcomes(stops=batch, outcome=Attempt.Outcome.REACHED, by=visitor, now=now)

    set_round_closed(round_=round_, closed=True, by=worker, now=now)
    # The tally of actions that the build reports: creating and closing the round, and one for each evening.
    stage.action_count += 2 + len(evenings)
