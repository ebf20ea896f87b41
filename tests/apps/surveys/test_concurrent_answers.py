"""A thousand answers at the same moment: none lost, none counted twice, and the page of the results no heavier."""

from __future__ import annotations

import json
import random
import threading
from collections import Counter
from contextlib import suppress

import pytest
from django.db import OperationalError, connection, connections
from django.test import Client
from django.test.utils import CaptureQueriesContext

from mulin.apps.surveys.actions import answers, lifecycle
from mulin.apps.surveys.actions.answers import FilledForm
from mulin.apps.surveys.models import SurveyAnswer
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.surveys.rules import questions as rules
from mulin.core.gate import ANONYMOUS
from mulin.core.refusals import Refusal
from tests.apps.surveys import surveys
from tests.world import build, later

HANDS = 40


def queries(address: str) -> int:
    with CaptureQueriesContext(connection) as captured:
        assert Client().get(address).status_code == 200
    return len(captured)


def press(number: str, code: str, filled: FilledForm, key: str) -> str:
    """Press the button of one form, and again whenever the database was busy for twenty seconds."""
    while True:
        with suppress(OperationalError):
            try:
                answers.record_survey_answer(
                    number=number, code=code, filled=filled, door="web", by=ANONYMOUS, now=later(days=2), key=key
                )
            except Refusal:
                return "refused"
            return "kept"


def at_once(many: int) -> None:
    world = build()
    duplicate_count = many // 10
    surveys.homes(many // 2)
    survey = surveys.drawn(world, many)
    number = survey.thread.number
    ages = rules.list_age_groups(18, 120)
    codes = surveys.codes(survey)
    assert len(set(codes)) == many

    distinct_answers = [(code, ages[turn % 4], 1 + turn % 3) for turn, code in enumerate(codes)]
    submissions = distinct_answers + distinct_answers[:duplicate_count]  # some are pressed by two people at once
    random.Random(5).shuffle(submissions)  # noqa: S311 - repeatable
    outcomes_by_thread: list[list[str]] = [[] for _ in range(HANDS)]
    barrier = threading.Barrier(HANDS)

    def hand(which: int) -> None:
        barrier.wait()
        for turn, (code, age, choice) in enumerate(submissions[which::HANDS]):
            outcomes_by_thread[which].append(
                press(number, code, FilledForm(age, {"q1": [choice]}), f"form {which} {turn}")
            )
        connections.close_all()

    threads = [threading.Thread(target=hand, args=(which,)) for which in range(HANDS)]
    for one in threads:
        one.start()
    for one in threads:
        one.join()

    assert Counter(one for each in outcomes_by_thread for one in each) == {"kept": many, "refused": duplicate_count}
    assert SurveyAnswer.objects.values("invitation").distinct().count() == SurveyAnswer.objects.count() == many

    assert {row["stratum"]: row["answered"] for row in survey_queries.count_outcomes_by_stratum(survey)} == dict(
        Counter(survey.invitations.values_list("stratum", flat=True))
    )
    assert survey_queries.count_answers_by_age(survey) == Counter(age for _code, age, _choice in distinct_answers)

    stored_choices = [json.loads(values)["q1"][0] for values in SurveyAnswer.objects.values_list("values", flat=True)]
    assert Counter(stored_choices) == Counter(choice for _code, _age, choice in distinct_answers)

    lifecycle.close_survey(number=number, by=world.clerk, now=later(days=3))
    published_survey = lifecycle.publish_survey_results(number=number, by=world.clerk, now=later(days=4))
    first_question = published_survey.published_results["questions"][0]
    assert sum(row["count"] for row in first_question["rows"]) == many

    small_survey = surveys.few(world.street, world.clerk)
    queries(f"/survey/{small_survey.thread.number}/")  # warm up: some queries run only once in a process
    large_survey_queries = queries(f"/survey/{number}/")
    assert queries(f"/survey/{small_survey.thread.number}/") == large_survey_queries


@pytest.mark.django_db(transaction=True)
def test_two_hundred_answers_by_forty_hands_are_two_hundred() -> None:
    at_once(200)


@pytest.mark.soak
@pytest.mark.django_db(transaction=True)
def test_a_thousand_answers_by_forty_hands_are_a_thousand() -> None:
    at_once(1000)
