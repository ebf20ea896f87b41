"""Who may call each action of surveys.

`@who_may` gives each action the permission that it needs. `s.do(action, by=...)` first tries the call as several people
who lack that permission here, rolling each try back, and then makes it as `by`. The test fails if one of them is
accepted, or if an action of the table is never called. An action that is called without `do` only prepares the next.

"at street" needs the permission for the whole street, and "elsewhere" for the other community, `s.world.yx`.
`allowed=` replaces the table's entry for one call.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from functools import partial

from mulin.apps.surveys.actions import answers, batches, editing, lifecycle, population, sampling, yearly
from mulin.apps.surveys.models import SurveyWords
from mulin.apps.voice.actions.intake import ANONYMOUS
from mulin.core.questions import Question
from mulin.core.workbench.paper_sheet import PaperRow
from tests.actions.scenarios import Scene, who_may

RUNNER = "survey.run"
RECORDER = "voice.record"


def build_plan(s: Scene) -> lifecycle.SurveyPlan:
    return lifecycle.SurveyPlan(
        title="您需要什么",
        purpose="定明年先办什么",
        place=s.world.gh,
        opens_on=s.today,
        closes_on=s.today + timedelta(days=14),
    )


@who_may(
    {
        lifecycle.create_survey: RUNNER,
        editing.update_survey_plan: RUNNER,
        lifecycle.add_survey_question: RUNNER,
        lifecycle.remove_survey_question: RUNNER,
        editing.move_question_up: RUNNER,
        sampling.announce_sampling_method: RUNNER,
        sampling.draw_survey_sample: RUNNER,
        lifecycle.open_survey: RUNNER,
        editing.extend_survey_deadline: RUNNER,
        editing.correct_question_typos: RUNNER,
        sampling.issue_walk_in_survey_code: RECORDER,
        sampling.record_visit_outcome: RECORDER,
        answers.record_survey_answer: RECORDER,  # at the counter; on the web the invitation's code is the permission
        answers.convert_comment_to_voice: RECORDER,
        batches.record_answer_batch: RECORDER,
        batches.withdraw_answer_batch: "survey.run or typist and voice.record",
        lifecycle.close_survey: RUNNER,
        lifecycle.reopen_survey: RUNNER,
        lifecycle.finalize_survey_closing: RUNNER,
        lifecycle.publish_survey_results: RUNNER,
    }
)
def test_who_may_act_on_a_survey(s: Scene) -> None:
    number = s.do(lifecycle.create_survey, plan=build_plan(s), by=s.secretary).thread.number
    do = partial(s.do, number=number, by=s.secretary)
    do(editing.update_survey_plan, plan=replace(build_plan(s), title="您最需要什么"))

    for label in ("还想对社区说些什么？", "哪里不方便？"):
        lifecycle.add_survey_question(number=number, asked=Question("", "text", label), by=s.secretary)
    do(lifecycle.add_survey_question, asked=Question("", "text", "多余的一题"))
    do(lifecycle.remove_survey_question, question="q3")
    do(editing.move_question_up, question="q2")

    do(sampling.announce_sampling_method, seed="秋天的柿子", total=2, fixed=False)
    do(sampling.draw_survey_sample)
    do(lifecycle.open_survey)
    do(editing.extend_survey_deadline, closes_on=s.today + timedelta(days=20))
    do(editing.correct_question_typos, question="q1", texts=["还想对社区说点什么？"])

    invitation, code = do(sampling.issue_walk_in_survey_code, place=s.world.gh, by=s.worker)
    s.do(sampling.record_visit_outcome, pk=invitation.pk, outcome="refused", by=s.worker)
    filled_form = answers.FilledForm("60-74", {}, words={"q1": "想有个食堂"})
    do(answers.record_survey_answer, code=code, filled=filled_form, door="counter", by=s.worker)
    for _more in range(9):  # fewer than ten answers are never published
        _invitation, code = sampling.issue_walk_in_survey_code(number=number, place=s.world.gh, by=s.worker)
        answers.record_survey_answer(number=number, code=code, filled=filled_form, door="web", **s.system)

    paper = batches.PaperAnswer(PaperRow(1, {}), "", replace(filled_form, community=s.world.gh))
    batch = do(batches.record_answer_batch, papers=[paper], by=s.worker)
    s.party("typist", s.worker)
    do(batches.withdraw_answer_batch, stack=batch.answers[0].stack, by=s.worker)

    comment = SurveyWords.objects.earliest("pk")
    convert_comment = partial(s.do, answers.convert_comment_to_voice, pk=comment.pk, speaker=ANONYMOUS)
    convert_comment(place=s.world.gh, by=s.worker)
    SurveyWords.objects.update(voice="")  # so that it can be converted again
    # Turning the comment into a report in the other community needs the permission in both.
    convert_comment(place=s.world.yx, allowed="voice.record and voice.record elsewhere", by=s.clerk)

    do(lifecycle.close_survey)
    do(lifecycle.reopen_survey)
    lifecycle.close_survey(number=number, by=s.secretary, now=s.now)
    do(lifecycle.finalize_survey_closing)
    do(lifecycle.publish_survey_results)


@who_may(
    {
        sampling.invite_all_households: RUNNER,
        population.set_population_figures: RUNNER,
        yearly.prepare_yearly_survey: "survey.run at street",
    }
)
def test_who_may_invite_all_households_set_figures_and_prepare_the_yearly_survey(s: Scene) -> None:
    do = partial(s.do, by=s.secretary)
    number = lifecycle.create_survey(plan=build_plan(s), by=s.secretary, now=s.now).thread.number
    do(sampling.invite_all_households, number=number)
    do(population.set_population_figures, within=s.world.gh.path, rows="GH 户 300", starts_on=s.today, source="普查")
    for _new_then_known in range(2):
        do(yearly.prepare_yearly_survey, by=s.clerk)
