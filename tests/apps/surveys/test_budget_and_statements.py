"""Questions that spend a sum, and statements to agree with.

`BUDGET` (q1) has 800 fen to spend on three projects that cost 500, 400 and 200. Under the rule "ticks", projects are
chosen in the order of their ticks, each if it still fits. Under "shares", the Method of Equal Shares, every voter has
an equal part of the money, and a project is paid from the parts of those who ticked it.

`AGREE` (q2) has the statements 楼道不停车 and 停车该收费. Each is answered with a digit: 1 agrees, 2 disagrees, and 0
is no answer. On the web they are the fields `q2_1` and `q2_2`; from paper the digits are typed in a row.
"""

from __future__ import annotations

from dataclasses import replace

import pytest
from django.test import Client

from mulin.apps.surveys.actions import answers, lifecycle, population
from mulin.apps.surveys.answer_form import AnswerForm
from mulin.apps.surveys.forms import QuestionForm
from mulin.apps.surveys.models import Survey
from mulin.apps.surveys.queries import export
from mulin.apps.surveys.queries.surveys import list_survey_questions
from mulin.apps.surveys.rules import budget_results, results
from mulin.core.gate import ANONYMOUS
from mulin.core.people.models import Household
from mulin.core.publications import priorities
from mulin.core.questions import Question
from mulin.core.refusals import Refusal
from tests.apps.surveys.surveys import (
    LONG,
    create_households,
    list_invitation_codes,
    open_sampled_survey,
    prepare_survey,
)
from tests.browsers import signed_in
from tests.engines.typeset.pdf_text import extract_pdf_text
from tests.world import NOON, World, later

BUDGET, AGREE = (replace(question, key=f"q{number}") for number, question in enumerate(LONG, 1))


def submit_answer(survey: Survey, code: str, *, typed: bool, **fields: object) -> None:
    """Answer as on the web or, if `typed`, as from paper: a digit for each option ticked or each statement."""
    data = {"code": code, "age": "1", "door": "paper", **fields}
    form = AnswerForm(data, survey=survey, questions=list_survey_questions(survey), typed=typed)

    assert form.is_valid(), form.errors

    answers.record_survey_answer(
        number=survey.thread.number,
        code=code,
        filled=form.to_filled_form(),
        door="web",
        by=ANONYMOUS,
        now=later(days=2),
    )


def close_and_publish(survey: Survey, world: World) -> Survey:
    lifecycle.close_survey(number=survey.thread.number, by=world.clerk, now=later(days=3))
    return lifecycle.publish_survey_results(number=survey.thread.number, by=world.clerk, now=later(days=3))


def test_a_budget_is_typed_in_square_metres() -> None:
    fields = {
        "kind": "budget",
        "label": "房间",
        "options": "阅览室 150㎡\r\n卫生站 80",
        "money": "200平方米",
        "rule": "shares",
    }
    form = QuestionForm(fields, earlier_questions=[])

    assert form.is_valid()
    assert form.build_question().offered == ["阅览室（150 m²）", "卫生站（80 m²）"]


def test_statements_lose_the_numbers_they_were_pasted_with() -> None:
    form = QuestionForm(
        {"kind": "agree", "label": "同意吗", "options": "1. 晚上也开\n二、涨 1 元"}, earlier_questions=[]
    )
    assert form.is_valid()
    assert form.build_question().options == ("晚上也开", "涨 1 元")


def test_budget_survey_cannot_open_before_the_sample_is_drawn(world: World) -> None:
    survey = prepare_survey(world.street, world.clerk, LONG)

    with pytest.raises(Refusal, match="请先抽样"):
        lifecycle.open_survey(number=survey.thread.number, by=world.clerk, now=NOON)


def test_phone_and_paper_answers_reach_the_published_result(world: World) -> None:
    create_households(20)
    survey = open_sampled_survey(world.street, world.clerk, 40, questions=LONG)
    address = f"/survey/{survey.thread.number}/"

    assert "按票数从多到少确定" in Client().get(address).text
    assert "按票数从多到少确定" in Client().get(address + "answer/").text

    # 25 tick the first project and agree with both statements; 15 tick the other two and reject the second statement.
    for turn, code in enumerate(list_invitation_codes(survey)[:40]):
        if turn < 25:
            submit_answer(survey, code, typed=False, q1=["1"], q2_1="1", q2_2="1")
        else:
            submit_answer(survey, code, typed=True, q1="23", q2="1 2")

    assert priorities.list_budget_results(survey.thread.number, ANONYMOUS) == []

    survey = close_and_publish(survey, world)
    page = Client().get(address).text
    poster = Client().get(address + "results.pdf").content
    poster_text = "".join(extract_pdf_text(poster).split())
    # The first and third projects leave 800 - 500 - 200 = 100 fen, so the second lacks 300. With 15 + 11 ticks it would
    # have come before the first, which has 25.
    assert "再多 11 票即可入选。如用结余办理，还差 3 元" in page
    assert "再多11票" in poster_text

    for output in (page, poster_text):
        text = output.replace("“分歧较大”指", "")  # the note that explains the heading
        assert text.index("普遍同意") < text.index("楼道不停车") < text.index("分歧较大") < text.index("停车该收费")

    assert "按年龄" not in page

    # The first seven columns are part, question, by, group, answered, option and chose.
    csv_rows = [row[:7] for row in export.build_results_csv_rows(survey)]
    assert ["sample", "q2.2", "", "", "40", "no", "15"] in csv_rows

    budget = priorities.list_budget_results(survey.thread.number, ANONYMOUS)[0]
    assert [row.ticks for row in budget.rows] == [25, 15, 15]


def build_budget_answer(ticks: list[int], weight: int = 0) -> results.CountedAnswer:
    return results.CountedAnswer(place="", stratum="", age="", values={"q1": ticks}, weight=weight)


@pytest.mark.parametrize(("rule", "chosen"), [("ticks", ("1", "2")), ("shares", ("1", "3"))])
def test_the_announced_rule_decides_and_weights_do_not(rule: str, chosen: tuple[str, ...]) -> None:
    """By ticks, the 18 get both their projects. By shares they have 18/30 of 800 = 480, and the 12 others have 320."""
    question = replace(BUDGET, costs=(400, 400, 300), rule=rule)
    light_answer = build_budget_answer([1, 2], weight=1)
    heavy_answer = build_budget_answer([3], weight=9)
    counted_answers = [light_answer] * 18 + [heavy_answer] * 12

    # `weighted=True` says that the answers are the sample's. Each still counts as one vote, whatever its weight.
    table = results.tabulate_question(question, counted_answers, groups={}, weighted=True)
    assert budget_results.parse_budget_outcome(question, table["budget"]).chosen == chosen
    # `weighted=False` says that they come from outside the sample. Such answers decide nothing about the money.
    assert "budget" not in results.tabulate_question(question, counted_answers, groups={}, weighted=False)


def test_a_loser_under_equal_shares_reads_that_the_rest_would_cover_it() -> None:
    """The 18 have 240 of the 400, enough for 甲 but not for 乙 too. The 12 have 160, enough for 丙 but not for 丁 too.

    That leaves 400 - 150 - 100 = 150, which would pay for 丁 but not for 乙.
    """
    question = replace(BUDGET, options=tuple("甲乙丙丁"), costs=(150, 200, 100, 150), money=400, rule="shares")
    counted_answers = [build_budget_answer([1, 2])] * 18 + [build_budget_answer([3, 4])] * 12
    table = results.tabulate_question(question, counted_answers, groups={}, weighted=True)
    outcome = budget_results.parse_budget_outcome(question, table["budget"])

    rows = priorities.build_budget_result("", question.options, outcome).rows
    assert [row.name for row in rows if "足够办理" in row.why] == ["丁"]


@pytest.mark.parametrize("rule", ["ticks", "shares"])
def test_rare_ticks_cannot_be_derived_from_the_results(rule: str) -> None:
    """A project's ticks are hidden if only one to nine people ticked it, or only one to nine did not."""
    question: Question = replace(BUDGET, rule=rule)
    common_ballots = [[1]] * 20 + [[1, 3]] * 14

    def tabulate(rare_ballots: list[list[int]]) -> dict:
        counted_answers = [build_budget_answer(ticks) for ticks in common_ballots + rare_ballots]
        return results.tabulate_question(question, counted_answers, groups={}, weighted=True)

    # Of 38 people, 3 or 4 tick the second project, and only they do not tick the first. Both counts are hidden, so
    # nothing in the results may tell the two cases apart.
    assert tabulate([[2], [2], [2], [1]]) == tabulate([[2], [2], [2], [2]])


def test_statements_answered_on_paper_at_a_talk_are_published_without_weights(world: World) -> None:
    population.set_population_figures(
        within="BG/", rows="GH 户 300", starts_on=NOON.date(), source="普查", by=world.clerk, now=NOON
    )
    survey = prepare_survey(world.gh, world.clerk, [AGREE])  # as the only question, it gets the key q1
    number = survey.thread.number
    survey = lifecycle.open_survey(number=number, by=world.clerk, now=NOON)
    office = signed_in("office-1", "office", world.street)
    # No sample is drawn. Each of the twelve (十二) forms printed for the counter is an invitation with its own code.
    sheets = office.post(f"/desk/survey/{number}/forms/", {"what": "counter", "place": "BG/GH/", "copies": "十二"})

    assert extract_pdf_text(sheets.content).count("停车该收费") == 12

    incomplete_form = AnswerForm({"q1": "1"}, survey=survey, questions=list_survey_questions(survey), typed=True)
    assert "共 2 条观点，已输入 1 位" in incomplete_form.errors["q1"][0]

    dissenter_code, *other_codes = list_invitation_codes(survey)
    submit_answer(survey, dissenter_code, typed=True, q1="21")  # disagrees with the first, agrees with the second
    for code in other_codes:
        submit_answer(survey, code, typed=True, q1="10")  # agrees with the first, skips the second

    close_and_publish(survey, world)
    poster_text = extract_pdf_text(Client().get(f"/survey/{number}/results.pdf").content)
    assert poster_text.index("普遍同意") < poster_text.index("楼道不停车") < poster_text.index("作答人数过少")
    assert "%" not in poster_text, "the one who disagreed is not given away"
    assert "普查" not in poster_text, "nothing was weighted"


def test_a_whole_community_is_asked_without_waiting_for_the_night(world: World) -> None:
    create_households(4)
    survey = prepare_survey(world.gh, world.clerk, LONG)
    signed_in("office-1", "office", world.street).post(f"/desk/survey/{survey.thread.number}/sample/", {"what": "all"})
    lifecycle.open_survey(number=survey.thread.number, by=world.clerk, now=NOON)

    household_count = Household.objects.filter(door__path__startswith=world.gh.path).count()
    assert household_count >= 4
    assert survey.invitations.count() == household_count
