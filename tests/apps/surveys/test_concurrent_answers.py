"""A thousand answers at the same moment: none lost, none counted twice, and the page of the results no heavier."""

from __future__ import annotations

import json
import random
import threading
from collections import Counter
from contextlib import suppress
from typing import NamedTuple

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
from tests.world import build_world, later

pytestmark = pytest.mark.both_databases

THREAD_COUNT = 40


def count_queries(address: str) -> int:
    with CaptureQueriesContext(connection) as captured:
        assert Client().get(address).status_code == 200
    return len(captured)


def submit_answer(number: str, code: str, filled_form: FilledForm, key: str) -> str:
    """Press the button of one form, and again whenever the database was busy for twenty seconds."""
    while True:
        with suppress(OperationalError):
            try:
                answers.record_survey_answer(
                    number=number, code=code, filled=filled_form, door="web", by=ANONYMOUS, now=later(days=2), key=key
                )
            except Refusal:
                return "refused"
            return "kept"


class Answer(NamedTuple):
    code: str  # of the invitation
    age: str
    choice: int


def submit_concurrently(number: str, submissions: list[Answer]) -> Counter[str]:
    """Share the submissions among threads that start together, and count how many were "kept" and "refused"."""
    outcomes_by_thread: list[list[str]] = [[] for _ in range(THREAD_COUNT)]
    barrier = threading.Barrier(THREAD_COUNT)

    def submit_share(index: int) -> None:
        barrier.wait()
        for turn, answer in enumerate(submissions[index::THREAD_COUNT]):
            filled_form = FilledForm(answer.age, {"q1": [answer.choice]})
            outcome = submit_answer(number, answer.code, filled_form, key=f"form {index} {turn}")
            outcomes_by_thread[index].append(outcome)
        connections.close_all()

    threads = [threading.Thread(target=submit_share, args=(index,)) for index in range(THREAD_COUNT)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    return Counter(outcome for outcomes in outcomes_by_thread for outcome in outcomes)


def check_concurrent_answers(answer_count: int) -> None:
    world = build_world()
    duplicate_count = answer_count // 10
    surveys.create_households(answer_count // 2)  # in each of two communities
    survey = surveys.open_street_survey(world, answer_count)
    number = survey.thread.number
    ages = rules.list_age_groups(youngest=18, oldest=120)
    codes = surveys.list_invitation_codes(survey)
    assert len(set(codes)) == answer_count

    distinct_answers = [Answer(code, age=ages[turn % 4], choice=1 + turn % 3) for turn, code in enumerate(codes)]
    submissions = distinct_answers + distinct_answers[:duplicate_count]  # some are pressed by two people at once
    random.Random(5).shuffle(submissions)

    outcome_counts = submit_concurrently(number, submissions)

    # Every answer is stored once.
    assert outcome_counts == {"kept": answer_count, "refused": duplicate_count}
    assert SurveyAnswer.objects.values("invitation").distinct().count() == SurveyAnswer.objects.count() == answer_count

    answered_by_stratum = {row["stratum"]: row["answered"] for row in survey_queries.count_outcomes_by_stratum(survey)}
    assert answered_by_stratum == dict(Counter(survey.invitations.values_list("stratum", flat=True)))
    assert survey_queries.count_answers_by_age(survey) == Counter(answer.age for answer in distinct_answers)

    stored_choices = [json.loads(values)["q1"][0] for values in SurveyAnswer.objects.values_list("values", flat=True)]
    assert Counter(stored_choices) == Counter(answer.choice for answer in distinct_answers)

    # The published results count them all, and their page needs no more queries than a small survey's.
    lifecycle.close_survey(number=number, by=world.clerk, now=later(days=3))
    published_survey = lifecycle.publish_survey_results(number=number, by=world.clerk, now=later(days=4))
    first_question = published_survey.published_results["questions"][0]
    assert sum(row["count"] for row in first_question["rows"]) == answer_count

    small_survey = surveys.publish_small_survey(world.street, world.clerk)
    count_queries(f"/survey/{small_survey.thread.number}/")  # warm up: some queries run only once in a process
    large_survey_queries = count_queries(f"/survey/{number}/")
    assert count_queries(f"/survey/{small_survey.thread.number}/") == large_survey_queries


@pytest.mark.django_db(transaction=True)
def test_two_hundred_concurrent_answers_are_each_counted_once() -> None:
    check_concurrent_answers(200)


@pytest.mark.soak
@pytest.mark.django_db(transaction=True)
def test_a_thousand_concurrent_answers_are_each_counted_once() -> None:
    check_concurrent_answers(1000)
