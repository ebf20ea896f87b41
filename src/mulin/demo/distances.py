"""Demo data for the four distance indicators: monthly snapshots, and the yearly survey early and late in the year.

In 桂花新村 residents feel more at home the second time. In 银杏里 nothing has changed, and one worker
there types forty forms in an hour.
"""

from __future__ import annotations

import random
from collections.abc import Iterator
from datetime import datetime, timedelta

from mulin import canon
from mulin.apps.surveys.actions import lifecycle, sampling, yearly
from mulin.apps.surveys.models import Invitation, Survey, SurveyAnswer
from mulin.apps.surveys.rules.questions import list_age_groups
from mulin.apps.surveys.rules.yearly import OUTCOMES
from mulin.core.dates import shift_month, start_of_day
from mulin.core.indicators import compute
from mulin.core.people.models import Household
from mulin.core.places import actions as places
from mulin.core.places.models import Estate, Kind, Place
from mulin.core.places.queries import get_community_path
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.schedule import get_demo_date

Door = SurveyAnswer.Door  # the channel by which an answer arrived: web, paper or telephone
BETTER = "GH"
SAME = "YX"
RESETTLED = ("XS", "LP")
OLD_ESTATE_SUFFIXES = ("宿舍", "新村", "弄", "巷", "老街")
DAYS = (2, 300)  # the surveys' first days; the second ends before the last stored month
MIN_HOUSEHOLDS = 600  # fewer households are not surveyed
ANSWERED = 72  # the response rate in percent
BURST = 40  # forms that one worker types in an hour
YES = (66, 52, 64, 60)  # the percentage of yes for each question
_BASE_MOOD = 3  # percentage points that every resident gets on top of `YES`


def _compute_mood(code: str, turn: int, *, is_newcomer: bool) -> int:
    """Return the percentage points by which a resident is more likely than `YES` to say yes in a survey.

    `turn` is 0 for the first survey and 1 for the second.
    """
    if code == BETTER:
        community_mood = 36 * turn - 24  # -24 in the first survey, +12 in the second
    elif code == SAME:
        community_mood = -6
    else:
        community_mood = 2 * turn

    newcomer_penalty = 16 if is_newcomer else 0
    return _BASE_MOOD + community_mood - newcomer_penalty


def _draw_answer_values(rng: random.Random, code: str, turn: int) -> dict[str, list[int]]:
    """Draw one resident's answers: for each question, the number of the chosen option, counted from 1."""
    is_newcomer = rng.randrange(100) < 22
    landless_percent = 70 if code in RESETTLED else 8
    is_landless = rng.randrange(100) < landless_percent
    mood = _compute_mood(code, turn, is_newcomer=is_newcomer)

    values = {}
    for question, yes_percent in zip(OUTCOMES.values(), YES, strict=True):
        says_yes = rng.randrange(100) < yes_percent + mood
        values[question.key] = [1 if says_yes else rng.choice((2, 2, 3))]  # yes, no, or hard to say
    values["q5"] = [1 if is_newcomer else 2]  # has lived here for under five years, or longer
    values["q6"] = [1 if is_landless else 3]  # the land was requisitioned, or there never was any
    return values


def _bulk_create_answers(stage: DemoContext, survey: Survey, turn: int, now: datetime) -> None:
    """Bulk-create a yearly survey's answers; a thousand single actions would be too slow for the demo."""
    rng = random.Random(f"yearly {turn}")
    answers = []
    answered_ids = []
    # Only the second survey contains the burst of hastily typed forms.
    rushed_forms_left = BURST if turn == 1 else 0
    for invitation_id, path, stratum in survey.invitations.order_by("pk").values_list("pk", "place_path", "stratum"):
        if rng.randrange(100) >= ANSWERED:
            continue

        _street_code, code, *_rest = path.split("/")
        values = _draw_answer_values(rng, code, turn)

        (channel,) = rng.choices((Door.WEB, Door.PAPER, Door.PHONE), weights=(40, 46, 14))
        answered_at = now + timedelta(days=rng.randrange(12), minutes=rng.randrange(480))
        if code == SAME and rushed_forms_left:
            channel = Door.PHONE
            answered_at = now + timedelta(minutes=rushed_forms_left)  # the countdown sets them one minute apart
            rushed_forms_left -= 1

        (age_group,) = rng.choices(list_age_groups(18, 120), weights=(22, 38, 26, 14))  # from young to old
        answered_ids.append(invitation_id)
        answers.append(
            SurveyAnswer(
                survey=survey,
                door=channel,
                place_path=get_community_path(path),
                stratum=stratum,
                age=age_group,
                adults=rng.choice((1, 2, 2, 2, 3)),
                values=canon.to_canonical_json(values),
                proxy=channel == Door.PHONE,
                by="" if channel == Door.WEB else stage.staff.get_worker(code, 0).ref,
                at=answered_at,
            )
        )

    SurveyAnswer.objects.bulk_create(answers)
    Invitation.objects.filter(pk__in=answered_ids).update(outcome=Invitation.Outcome.ANSWERED)


def seed_yearly_surveys(stage: DemoContext) -> Iterator[datetime]:
    """Seed both yearly surveys, unless the demo has too few households."""
    by = stage.staff.get_office_member(0)
    for turn, day in enumerate(DAYS):
        yield (now := start_of_day(get_demo_date(day)) + timedelta(hours=9))
        household_count = Household.objects.count()
        if household_count < MIN_HOUSEHOLDS:
            return

        survey = yearly.prepare_yearly_survey(by=by, now=now)
        number = survey.thread.number
        sampling.announce_sampling_method(
            number=number, seed="年年问一声", total=household_count * 2 // 5, fixed=False, by=by, now=now
        )
        yield (now := now + timedelta(days=1))
        sampling.draw_survey_sample(number=number, by=by, now=now)
        lifecycle.open_survey(number=number, by=by, now=now)
        yield (end := now + timedelta(days=22))
        _bulk_create_answers(stage, survey, turn, now)
        lifecycle.close_survey(number=number, by=by, now=end)
        lifecycle.publish_survey_results(number=number, by=by, now=end)
        stage.action_count += 7


def _classify_estates(stage: DemoContext, now: datetime) -> None:
    """Mark the compounds that are resettlement estates or old estates."""
    for compound in Place.objects.filter(kind=Kind.COMPOUND).order_by("path"):
        _street_code, community_code, *_rest = compound.path.split("/")
        if community_code in RESETTLED:
            estate = Estate.RESETTLED
        elif compound.name.endswith(OLD_ESTATE_SUFFIXES):
            estate = Estate.OLD
        else:
            continue
        places.rename_place(
            place=compound, name=compound.name, estate=estate, by=stage.staff.get_office_member(0), now=now
        )


def seed_monthly_indicators(stage: DemoContext) -> Iterator[datetime]:
    """Classify the housing estates, then store each month's indicators as the nightly job would, except the last's."""
    first_day = get_demo_date(0)
    yield (now := start_of_day(first_day) + timedelta(hours=9))
    _classify_estates(stage, now)

    month = shift_month(first_day, 1)
    while month < shift_month(TODAY, 0):
        yield (now := start_of_day(month) + timedelta(minutes=30))
        # Called directly, because no job worker runs while the demo is built.
        compute.store_monthly_indicators(now=now)
        stage.action_count += 1
        month = shift_month(month, 1)
