"""A survey's results: published once, weighted, with small cells hidden and without names.

`publish_answered_survey` has all `total` sampled households answer, and 12 passers-by who were not drawn. In the
results, "n" and "questions" are about the sample; "apart" and "others" are the same for the passers-by. A row's share
("permille") and its interval ("low" to "high") are in thousandths, and "points" is its margin of error in percentage
points. Counts below 10 are hidden, and -1 stands for a hidden figure.

A stratum is a part of the population that is sampled separately. An answer's unseen part is the share of its stratum
that did not answer; where people are counted, it is an estimate. Weights and unseen parts are in millionths, and the
weights average 1,000,000.
"""

from __future__ import annotations

import json
from collections import Counter

import pytest
from django.test import Client

from mulin.apps.surveys.actions import lifecycle
from mulin.apps.surveys.actions.lifecycle import compute_text_sha256
from mulin.apps.surveys.models import Survey, SurveyAnswer
from mulin.apps.surveys.queries import results as result_queries
from mulin.apps.surveys.queries.surveys import list_population_figures, weight_sample_answers
from mulin.apps.surveys.rules import results as survey_results
from mulin.apps.surveys.rules.results import CountedAnswer
from mulin.core.questions import Question
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.surveys import surveys
from tests.world import World, later


@pytest.fixture
def published_survey(world: World) -> Survey:
    return surveys.publish_answered_survey(world.street, world.clerk, total=60)


def test_what_is_published_is_what_the_register_quotes(published_survey: Survey) -> None:
    quoted = json.loads(Entry.objects.get(verb="survey_published").payload)
    assert quoted["digest"] == compute_text_sha256(published_survey.results)
    assert quoted["n"] == published_survey.published_results["n"] == 60


def test_self_selected_answers_are_reported_separately_without_an_interval(published_survey: Survey) -> None:
    results = published_survey.published_results

    assert (results["n"], results["apart"]) == (60, 12)
    self_selected_rows = [row for question in results["others"] for row in question["rows"]]
    assert not any("points" in row for row in self_selected_rows)

    first_question = results["questions"][0]
    assert sum(row["count"] for row in first_question["rows"]) == 60
    assert all(row["low"] <= row["permille"] <= row["high"] for row in first_question["rows"])


def test_results_are_public_but_comments_are_not(published_survey: Survey) -> None:
    page = Client().get(f"/survey/{published_survey.thread.number}/").content.decode()
    assert "个百分点" in page  # "percentage points", of a margin of error
    assert "想有个食堂" not in page  # the comment that `publish_answered_survey` writes into three answers


def test_too_few_answers_are_not_worked_out(world: World) -> None:
    surveys.create_households(10)
    survey = surveys.open_street_survey(world, total=8)
    lifecycle.close_survey(number=survey.thread.number, by=world.clerk, now=later(days=3))
    with pytest.raises(Refusal, match="不足 10 份"):
        lifecycle.publish_survey_results(number=survey.thread.number, by=world.clerk, now=later(days=3))


@pytest.mark.parametrize(
    ("band", "expected"), [("≤5", "5 次及以下"), ("6-10", "6 到 10 次"), ("≥19", "19 次及以上"), ("0", "0 次")]
)
def test_number_band_is_formatted_in_everyday_words(band: str, expected: str) -> None:
    assert result_queries.format_number_band(band, "次") == expected


def test_margin_of_error_is_described_in_plain_words() -> None:
    reliable_row = {"label": "", "count": 99, "permille": 623, "points": 6, "low": 561, "high": 682, "sure": True}
    assert result_queries.describe_margin_of_error(reliable_row) == "误差 ±6 个百分点"

    # 2% ± 6 points would reach below zero, so the interval is given instead: 0.8% rounded down, and 5.1% rounded up.
    rare_row = reliable_row | {"permille": 20, "low": 8, "high": 51}
    assert result_queries.describe_margin_of_error(rare_row) == "在 0% 到 6% 之间"
    assert "仅供参考" in result_queries.describe_margin_of_error(reliable_row | {"sure": False})
    assert not result_queries.describe_margin_of_error({"label": "", "count": 99, "permille": 623})


def test_a_table_leaves_out_answers_and_groups_of_which_nothing_may_be_shown(published_survey: Survey) -> None:
    results = published_survey.published_results
    results["questions"][0]["by"] = {
        "age": {
            "groups": ["18-34", "35-59", "75+"],
            "n": [12, 30, 18],
            "labels": ["吃饭", "看病", "有人说话"],
            # Shares in thousandths, with a row for each label and a column for each group.
            "cells": [
                [-1, 610, 0],
                [-1, 390, -1],
                [-1, 0, -1],
            ],
        }
    }
    published_survey.results = json.dumps(results)
    cross = result_queries.list_question_results(published_survey)[0].cross_tables[0]

    # A label or a group is shown only if it has a share above zero. The table gives per cent.
    assert cross.heads == [("35 到 59 岁", 30)]
    assert cross.rows == [("吃饭", [(61, "35 到 59 岁")]), ("看病", [(39, "35 到 59 岁")])]
    assert cross.has_omissions


def test_small_counts_are_hidden_in_a_question() -> None:
    question = Question("q1", "one", "?", options=("甲", "乙", "丙"))
    choices = [1] * 40 + [2] * 12 + [3] * 3
    counted_answers = [
        CountedAnswer(place="A/", stratum="A", age="18-34", values={"q1": [choice]}, weight=1_000_000)
        for choice in choices
    ]
    tabulation = survey_results.tabulate_question(question, counted_answers, {}, weighted=True)

    # 3 is below 10. The 12 is hidden with it, or the 3 could be worked out as 55 - 40 - 12.
    assert [row["count"] for row in tabulation["rows"]] == [40, -1, -1]

    tabulation_of_nine = survey_results.tabulate_question(question, counted_answers[:9], {}, weighted=True)
    assert tabulation_of_nine["n"] == -1


def test_base_weights_follow_the_strata() -> None:
    counted_answers = [
        CountedAnswer(place="A/", stratum=stratum, age="18-34", values={})
        for stratum in ("big", "big", "small", "small")
    ]
    known_totals = survey_results.PopulationTotals(figures={}, households={"big": 300, "small": 100})

    weights, unseen = survey_results.compute_answer_weights(counted_answers, known_totals)

    assert weights.weights == (1_500_000, 1_500_000, 500_000, 500_000)  # 150 and 50 households, over their mean
    assert unseen == [993_334, 993_334, 980_000, 980_000]  # 298 of 300, and 98 of 100


def test_person_survey_weights_an_answer_by_the_households_adults() -> None:
    counted_answers = [
        CountedAnswer(place="A/", stratum="all", age="18-34", values={}, adults=adults) for adults in (1, 3)
    ]
    known_totals = survey_results.PopulationTotals(figures={}, households={"all": 4})

    weights, unseen = survey_results.compute_answer_weights(counted_answers, known_totals)

    assert weights.weights == (500_000, 1_500_000)  # 1 and 3 adults, over their mean of 2

    # Only the stratum's 4 households are known, not its people. Each answer therefore estimates them from its own
    # household: the first as 4 * 1 = 4 people, and the second as 4 * 3 = 12. Two people answered, which leaves
    # 2 of 4 unseen for the first, and 10 of 12 (rounded up) for the second.
    assert unseen == [500_000, 833_334]


@pytest.mark.parametrize(
    ("counting", "unit_note", "age_group_count"),
    [("household", "百分比均为户数占比", 0), ("person", "百分比均为人数占比", 4)],
)
def test_sample_weights_and_known_figures_are_in_the_unit_of_the_survey(
    world: World, counting: str, unit_note: str, age_group_count: int
) -> None:
    survey = surveys.publish_answered_survey(world.street, world.clerk, total=60, counting=counting)

    # The helper stores each community's number of households, which has no age group, and its number of people
    # aged 18-34, 35-59, 60-74 and 75+. A survey uses only the figures in its own unit.
    assert len({figure.age for figure in list_population_figures(survey) if figure.age}) == age_group_count
    assert {figure.counting for figure in list_population_figures(survey)} == {counting}

    counted_answers, _weights = weight_sample_answers(survey)
    weight_by_place: Counter[str] = Counter()
    for answer in counted_answers:
        weight_by_place[answer.place] += answer.weight

    population_by_place: Counter[str] = Counter()
    for figure in list_population_figures(survey):
        population_by_place[figure.place_path] += figure.count
    for place, count in population_by_place.items():
        weighted_share = weight_by_place[place] / sum(weight_by_place.values())
        population_share = count / sum(population_by_place.values())
        assert abs(weighted_share - population_share) < 1e-3

    has_answer_for_several_adults = max(answer.adults for answer in counted_answers) > 1
    assert has_answer_for_several_adults is (counting == "person")

    page = Client().get(f"/survey/{survey.thread.number}/").content.decode()
    assert unit_note in page
    assert f"名单共 {sum(survey.frame_counts.values())} 户" in page


def test_person_survey_asks_for_the_number_of_adults(world: World) -> None:
    surveys.create_households(20)
    survey = surveys.open_street_survey(world, total=24, counting="person")
    Survey.objects.filter(pk=survey.pk).update(closes_on="2099-01-01")
    address = f"/survey/{survey.thread.number}/answer/"
    code = surveys.list_invitation_codes(survey)[0]

    assert "下一个过生日的成员" in Client().get(address).content.decode()

    for typed in ("", "零", "21", "很多"):
        page = Client().post(address, {"code": code, "age": "2", "q1": "1", "adults": typed})
        assert page.status_code == 422

    page = Client().post(address, {"code": code, "age": "2", "q1": "1", "adults": "３位"})
    assert page.status_code == 302
    assert SurveyAnswer.objects.get().adults == 3
