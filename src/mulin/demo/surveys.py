"""Two demo surveys: a published one on residents' needs, and one on a canteen that is still open."""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Iterator, Sequence
from datetime import datetime

from django.utils.translation import gettext_noop

from mulin.apps.surveys.actions import answers, lifecycle, population, sampling
from mulin.apps.surveys.actions.answers import FilledForm
from mulin.apps.surveys.actions.lifecycle import SurveyPlan
from mulin.apps.surveys.models import CountingUnit, Invitation, SurveyAnswer
from mulin.apps.surveys.queries.surveys import get_invitation_code
from mulin.apps.surveys.rules import questions as rules
from mulin.apps.surveys.rules.results import MIN_CELL_SIZE
from mulin.core import questions as question_types
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.people.models import Household, Person
from mulin.core.places.models import Place
from mulin.core.questions import SHARES, TICKS, Question
from mulin.demo.context import DemoContext
from mulin.demo.schedule import get_demo_date, get_demo_datetime

# The simulation in `year.py` runs all of the demo's seeders in time order. A seeder is a generator that yields the time
# of its next step, and takes that step when the simulation has reached that time and resumes it.
Timeline = Iterator[datetime]
Door = SurveyAnswer.Door  # the channel through which an answer comes in
# of a hundred households asked; most of the others are not at home
ANSWER_PERCENT = 67
REFUSAL_PERCENT = 10
# A question's key is left empty here; once added to a survey, the questions are "q1", "q2" and so on.
NEEDS_QUESTIONS = (
    Question("", "one", "家里现在最需要什么？", options=("做饭送饭", "看病拿药", "有人说说话", "带孩子", "修修补补")),
    Question("", "many", "哪些地方要近一点？", options=("菜场", "药店", "公园", "图书室", "公交站"), most=3),
    Question("", "scale", "办事方便吗？", ends=("很不方便", "很方便")),
    Question("", "number", "一星期自己做几顿饭？", unit="顿"),
    Question("", "rank", "明年先办哪一样？", options=("装电梯", "修路灯", "开食堂", "添停车位")),
    Question("", "one", "食堂多远您走得到？", options=("五分钟", "十分钟", "一刻钟"), when="q1", among=(1,)),
    Question("", "text", "还想说什么？"),
    Question(
        "",
        "budget",
        "服务中心的一楼，先放哪几间？",
        options=("老年食堂", "卫生站", "阅览室", "唱歌跳舞", "孩子放学后做功课", "小小孩照看"),
        costs=(30_000, 20_000, 15_000, 25_000, 12_000, 10_000),
        money=80_000,
        unit="m²",
        rule=SHARES,
    ),
    Question(
        "",
        "agree",
        "这几句话，您同意吗？",
        options=("楼道里不该停电瓶车", "广场舞八点半结束", "小区停车该收费", "绿地改成车位"),
    ),
)
# For each age group, the percentage who tick each option of a budget question.
TICKED = ((30, 40, 35, 10, 55, 50), (45, 55, 25, 20, 40, 15), (80, 70, 20, 55, 10, 5), (85, 80, 10, 20, 5, 5))
# For each statement, the percentages who say yes, say no and pass.
AGREED = ((88, 6, 6), (62, 18, 20), (45, 42, 13), (8, 86, 6))
# For each age group, the weights of the first five options of a single choice or a scale.
_OPTION_WEIGHTS = ((1, 2, 1, 6, 3), (3, 3, 1, 5, 3), (6, 5, 3, 1, 2), (7, 6, 4, 0, 1))
CANTEEN_QUESTIONS = (
    Question("", "one", "食堂几点开饭合适？", options=("十点半", "十一点", "十一点半")),
    Question("", "scale", "一顿十五块，您觉得价钱合适吗？", ends=("太贵了", "很合适")),
    Question("", "text", "想吃什么？"),
    Question(
        "",
        "budget",
        "开张的钱先添哪几样？",
        options=("带扶手的椅子", "保温送餐箱", "消毒柜", "空调"),
        costs=(360_000, 120_000, 280_000, 550_000),
        money=900_000,
        rule=TICKS,
    ),
    Question("", "agree", "这几句话，您同意吗？", options=("菜要少油少盐", "周末也要开")),
)
FREE_TEXT_ANSWERS = ("楼下有个食堂就好了", "想有人教教手机", "晚上路灯再亮一点", "孩子放学没人接", "药店周末也开就好了")


def _get_community_code(path: str) -> str:
    _street, community, *_rest = path.split("/")
    return community


def _create_survey(
    stage: DemoContext,
    place: Place,
    *,
    by: Viewer,
    now: datetime,
    title: str,
    purpose: str,
    questions: Sequence[Question],
    days: tuple[int, int],
    counting: str = CountingUnit.HOUSEHOLD,
) -> str:
    """Create a survey that runs from the first to the second of `days` of the demo year; return its number."""
    first_day, last_day = (get_demo_date(day) for day in days)
    plan = SurveyPlan(title, purpose, place, first_day, last_day, counting=counting, open_door=True)
    number = lifecycle.create_survey(plan=plan, by=by, now=now).thread.number

    for question in questions:
        lifecycle.add_survey_question(number=number, asked=question, by=by)

    stage.action_count += 1 + len(questions)
    return number


def _seed_population_figures(stage: DemoContext, by: Viewer, now: datetime) -> None:
    """Record the demo's population by community and age group, and its number of households."""
    age_ranges = dict(zip(rules.list_age_groups(0, 120), rules.AGES, strict=True))
    counts: Counter[tuple[str, str]] = Counter()
    for path, birth_year in Person.objects.values_list("place_path", "birth_year"):
        community = _get_community_code(path)
        age = now.year - birth_year if birth_year else 40
        age_group = next((group for group, (low, high) in age_ranges.items() if low <= age <= high), "35-59")
        counts[community, age_group] += 1

    for door_path in Household.objects.values_list("door__path", flat=True):
        community = _get_community_code(door_path)
        counts[community, population.HOUSEHOLDS] += 1

    rows = "\n".join(f"{code} {group} {count}" for (code, group), count in sorted(counts.items()))
    population.set_population_figures(
        within=stage.places.street.path,
        rows=rows,
        starts_on=get_demo_date(0),
        source=gettext_noop("街道居民登记（演示）"),
        by=by,
        now=now,
    )
    stage.action_count += 1


def _generate_answers(questions: Sequence[Question], chance: random.Random, tick_chance: random.Random) -> FilledForm:
    """Generate one household's survey answers, with preferences that depend on age.

    Budget and agreement questions draw from `tick_chance`, and all else from `chance`. The generators are seeded, so
    keeping these draws apart means that such questions have no effect on who answers or on the other answers.
    """
    age_groups = rules.list_age_groups(18, 120)
    [age_index] = chance.choices(range(4), weights=(22, 38, 26, 14))
    option_weights = [*_OPTION_WEIGHTS[age_index], 1, 1]  # further options are rare

    values: dict[str, list[int]] = {}
    words: dict[str, str] = {}
    for number, question in enumerate(questions, 1):
        options = range(1, question.top + 1)  # options are numbered from 1 to `top`
        key = f"q{number}"
        match question.kind:
            case question_types.TEXT:
                if chance.random() < 0.12:
                    words[key] = chance.choice(FREE_TEXT_ANSWERS)
            case question_types.MANY:
                choice_count = chance.randint(1, question.most)
                values[key] = sorted(chance.sample(options, choice_count))
            case question_types.BUDGET:
                tick_percents = TICKED[age_index]
                values[key] = [option for option in options if tick_chance.randrange(100) < tick_percents[option - 1]]
            case question_types.AGREE:
                yes_no_pass = (1, 2, 3)
                values[key] = [tick_chance.choices(yes_no_pass, weights=odds)[0] for odds in AGREED[: question.top]]
            case question_types.RANK:
                values[key] = chance.sample(options, question.top)
            case question_types.NUMBER:
                values[key] = [chance.randint(2, 21)]
            case _:
                values[key] = chance.choices(options, weights=option_weights[: question.top])

    [adults] = chance.choices((1, 2, 3, 4), weights=(28, 46, 16, 10))
    return FilledForm(age_groups[age_index], values, words, adults=adults)


def _seed_survey_responses(stage: DemoContext, number: str, questions: Sequence[Question], days: range) -> Timeline:
    """Work through a survey's invitations day by day, recording answers, refusals and absences."""
    chance = random.Random(f"survey {number}")
    tick_chance = random.Random(number)

    invitations = list(Invitation.objects.filter(survey__thread__number=number).order_by("pk"))
    chance.shuffle(invitations)
    visits_per_day = -(-len(invitations) // len(days))  # rounded up

    for turn, day in enumerate(days):
        now = get_demo_datetime(day, hour=10)
        yield now
        for invitation in invitations[turn * visits_per_day : (turn + 1) * visits_per_day]:
            worker = stage.staff.get_worker(_get_community_code(invitation.place_path), turn)
            roll = chance.randrange(100)
            stage.action_count += 1
            if roll >= ANSWER_PERCENT:
                has_refused = roll < ANSWER_PERCENT + REFUSAL_PERCENT
                outcome = Invitation.Outcome.REFUSED if has_refused else Invitation.Outcome.AWAY
                sampling.record_visit_outcome(pk=invitation.pk, outcome=outcome, by=worker, now=now)
                continue

            [door] = chance.choices((Door.WEB, Door.PAPER, Door.PHONE, Door.COUNTER), weights=(36, 44, 12, 8))
            answers.record_survey_answer(
                number=number,
                code=get_invitation_code(invitation),
                filled=_generate_answers(questions, chance, tick_chance),
                door=door,
                by=ANONYMOUS if door == Door.WEB else worker,
                now=now,
                proxy=door in {Door.PHONE, Door.COUNTER},
            )


def seed_needs_survey(stage: DemoContext) -> Timeline:
    """Seed the survey of residents' needs: a sample of 300 households, closed and published."""
    office = stage.staff.get_office_member(turn=0)
    street = stage.places.street
    now = get_demo_datetime(day=249, hour=9, minute=5)
    yield now
    _seed_population_figures(stage, office, now)

    number = _create_survey(
        stage,
        street,
        by=office,
        now=now,
        title="街坊们需要什么",
        purpose="定明年先办什么。结果公布，开会一件一件议。",
        questions=NEEDS_QUESTIONS,
        days=(250, 264),
    )
    sampling.announce_sampling_method(number=number, seed="桂花开了满街香", total=300, fixed=False, by=office, now=now)

    now = get_demo_datetime(day=250, hour=9, minute=1)
    yield now
    sampling.draw_survey_sample(number=number, by=office, now=now)
    lifecycle.open_survey(number=number, by=office, now=now)
    yield from _seed_survey_responses(stage, number, NEEDS_QUESTIONS, days=range(251, 263))

    now = get_demo_datetime(day=265, hour=9, minute=1)
    yield now
    stage.action_count += 5  # announcing, drawing, opening, closing and publishing
    lifecycle.close_survey(number=number, by=office, now=now)

    now = get_demo_datetime(day=265, hour=9, minute=30)
    yield now
    if SurveyAnswer.objects.filter(survey__thread__number=number).count() >= MIN_CELL_SIZE:
        lifecycle.publish_survey_results(number=number, by=office, now=now)


def seed_canteen_survey(stage: DemoContext) -> Timeline:
    """Seed an open survey on one community's canteen, with half of the sample visited so far."""
    office = stage.staff.get_office_member(turn=1)
    place = stage.places.communities["GH"]
    now = get_demo_datetime(day=358, hour=9, minute=10)
    yield now

    number = _create_survey(
        stage,
        place,
        by=office,
        now=now,
        title="食堂怎么开",
        purpose="食堂下个月开张，几点开饭、收多少钱，听大家的。",
        questions=CANTEEN_QUESTIONS,
        days=(359, 375),
        counting=CountingUnit.PERSON,
    )
    if not Person.objects.filter(place_path__startswith=place.path).exists():
        return

    sampling.announce_sampling_method(number=number, seed="一碗热汤", total=40, fixed=False, by=office, now=now)
    now = get_demo_datetime(day=359, hour=9, minute=1)
    yield now
    sampling.draw_survey_sample(number=number, by=office, now=now)
    lifecycle.open_survey(number=number, by=office, now=now)
    stage.action_count += 3  # announcing, drawing and opening

    responses = _seed_survey_responses(stage, number, CANTEEN_QUESTIONS, days=range(360, 370))
    for days_done, moment in enumerate(responses):
        # `responses` yields before each day's visits. Leaving it at its sixth yield therefore stops after five of the
        # ten days, so that the survey is half done today.
        if days_done == 5:
            return
        yield moment
