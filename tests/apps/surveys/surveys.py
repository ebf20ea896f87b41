"""A made-up survey for tests: households of two communities, a drawn sample, codes to answer with."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta

from mulin.apps.surveys.actions import answers, lifecycle, population, sampling
from mulin.apps.surveys.actions.answers import FilledForm
from mulin.apps.surveys.actions.lifecycle import SurveyPlan
from mulin.apps.surveys.models import Invitation, Survey
from mulin.apps.surveys.queries.surveys import get_invitation_code
from mulin.apps.surveys.rules import questions as rules
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.people.models import Household
from mulin.core.places.models import Kind, Place
from mulin.core.questions import Question
from mulin.core.records.days import record_daily_checksum
from tests.world import NOON, World, later

# The keys are left empty here; a survey numbers its questions q1, q2 and so on as they are added.
QUESTIONS = (
    Question(key="", kind="one", label="家里最需要什么？", options=("吃饭", "看病", "有人说话")),
    Question(key="", kind="many", label="哪些要近一点？", options=("菜场", "药店", "公园", "学校"), most=2),
    Question(key="", kind="scale", label="走到车站方便吗？"),
    Question(key="", kind="number", label="一天做几顿饭？", unit="顿"),
    Question(key="", kind="rank", label="先办哪一样？", options=("电梯", "路灯", "停车")),
    # Asked only of those who chose the first option of q1.
    Question(key="", kind="one", label="食堂多远走得到？", options=("五分钟", "十分钟"), when="q1", among=(1,)),
    Question(key="", kind="text", label="还想说什么？"),
)
# Added behind `QUESTIONS`, these are q8 and q9.
LONG = (
    Question(
        key="",
        kind="budget",
        label="您希望优先办理哪些项目？",
        options=("长凳", "路灯", "坡道"),
        costs=(500, 400, 200),
        money=800,
        rule="ticks",
    ),
    Question(key="", kind="agree", label="您同意吗？", options=("楼道不停车", "停车该收费")),
)


def create_households(count: int) -> None:
    """Create `count` doors in each of the two communities, with a household behind every door."""
    for community in Place.objects.filter(path__in=["BG/GH/", "BG/YX/"]):
        building = Place.objects.create(
            kind=Kind.BUILDING,
            code="9",
            path=f"{community.path}9/",
            name="9 幢",
            name_key="9幢",
            parent=community,
        )

        doors = [
            Place(
                kind=Kind.DOOR,
                code=f"{number}",
                path=f"{building.path}{number}/",
                name=f"9 幢 {number}",
                name_key=f"9{number}",
                parent=building,
            )
            for number in range(1, count + 1)
        ]
        Place.objects.bulk_create(doors)
        Household.objects.bulk_create([Household(door=door) for door in doors])


def prepare_street_survey(world: World, **more: object) -> Survey:
    """A survey of the street with one question of each kind, in preparation."""
    return prepare_survey(world.street, world.clerk, **more)


def prepare_survey(place: Place, by: Viewer, questions: Sequence[Question] = QUESTIONS, **more: object) -> Survey:
    """A survey of a place, in preparation."""
    today = to_local_date(NOON)
    plan = SurveyPlan(
        title="您需要什么",
        purpose="定明年先办什么",
        place=place,
        opens_on=today,
        closes_on=today + timedelta(days=14),
        **more,
    )
    survey = lifecycle.create_survey(plan=plan, by=by, now=NOON)
    for question in questions:
        lifecycle.add_survey_question(number=survey.thread.number, asked=question, by=by)

    return survey


def open_street_survey(world: World, total: int, **more: object) -> Survey:
    """An open survey of the street, with a sample drawn on the second day."""
    return open_sampled_survey(world.street, world.clerk, total, **more)


def open_sampled_survey(place: Place, by: Viewer, total: int, **more: object) -> Survey:
    """An open survey of a place, with a sample drawn on the second day."""
    survey = prepare_survey(place, by, **more)
    number = survey.thread.number
    sampling.announce_sampling_method(number=number, seed="秋天的柿子", total=total, fixed=False, by=by, now=NOON)
    record_daily_checksum(to_local_date(NOON), now=later(days=1))  # the draw needs the code of the day before
    sampling.draw_survey_sample(number=number, by=by, now=later(days=1))
    return lifecycle.open_survey(number=number, by=by, now=later(days=1))


def list_invitation_codes(survey: Survey) -> list[str]:
    """The codes of its invitations, in the order they were drawn."""
    return [get_invitation_code(invitation) for invitation in Invitation.objects.filter(survey=survey).order_by("pk")]


def publish_small_survey(place: Place, by: Viewer) -> Survey:
    """Publish the survey of `close_small_survey`, whose conditions apply here too."""
    survey = close_small_survey(place, by)
    return lifecycle.publish_survey_results(number=survey.thread.number, by=by, now=later(days=4))


def close_small_survey(place: Place, by: Viewer) -> Survey:
    """A survey that twelve households answered, closed but not yet published.

    Call it after `create_households` and `open_sampled_survey`: its draw needs their households and daily checksum.
    """
    survey = prepare_survey(place, by)
    number = survey.thread.number
    sampling.announce_sampling_method(number=number, seed="又一句", total=12, fixed=False, by=by, now=NOON)
    sampling.draw_survey_sample(number=number, by=by, now=later(days=1))
    lifecycle.open_survey(number=number, by=by, now=later(days=1))

    for code in list_invitation_codes(survey):
        filled_form = FilledForm("60-74", {"q1": [1]})
        answers.record_survey_answer(
            number=number, code=code, filled=filled_form, door="web", by=ANONYMOUS, now=later(days=2)
        )

    return lifecycle.close_survey(number=number, by=by, now=later(days=3))


def _build_filled_form(turn: int, ages: Sequence[str]) -> FilledForm:
    """Answer `QUESTIONS` and `LONG`; answers to questions that a survey lacks are ignored when they are recorded.

    The remainders of `turn` only spread the answers, the same way in every run. Options are numbered from 1.
    """
    return FilledForm(
        age=ages[turn * turn % 4],
        values={
            "q1": [turn % 5 // 2 + 1],  # the chosen option
            "q2": [1, 2 + turn % 3],  # the ticked options
            "q3": [1 + turn % 5],  # a point on the scale from 1 to 5
            "q4": [turn % 4],  # the number of meals
            "q5": [1 + turn % 3],  # the option that is ranked first
            "q8": [1, 2] if turn % 3 else [2, 3],  # the ticked projects
            "q9": [1, 1 + turn % 2],  # for each statement, 1 agrees and 2 disagrees
        },
        words={"q7": "想有个食堂"} if turn < 3 else {},
        adults=1 + turn % 3,
        community=Place.objects.get(path="BG/GH/"),
    )


def publish_answered_survey(place: Place, by: Viewer, total: int, **more: object) -> Survey:
    """A survey that every drawn household and twelve passers-by answered, closed and published."""
    create_households(total)
    survey = open_sampled_survey(place, by, total, open_door=True, **more)
    number = survey.thread.number

    ages = rules.list_age_groups(youngest=18, oldest=120)
    figure_lines = []  # such as "GH 60-74 300" for an age group, and "GH 户 300" for the households
    for community_code, count in (("GH", 300), ("YX", 500)):
        figure_lines += [f"{community_code} {group} {count}" for group in [*ages, "户"]]
    population.set_population_figures(
        within=place.path, rows="\n".join(figure_lines), starts_on=to_local_date(NOON), source="普查", by=by, now=NOON
    )

    passer_by_codes = [""] * 12  # they have no invitation
    for turn, code in enumerate(list_invitation_codes(survey) + passer_by_codes):
        filled_form = _build_filled_form(turn, ages)
        door = "web" if code else "open"  # the way by which the answer came in
        answers.record_survey_answer(
            number=number, code=code, filled=filled_form, door=door, by=ANONYMOUS, now=later(days=2)
        )

    lifecycle.close_survey(number=number, by=by, now=later(days=3))
    return lifecycle.publish_survey_results(number=number, by=by, now=later(days=4))
