"""Who may call each action of surveys."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from functools import partial

from mulin.apps.surveys.actions import answers, changes, population, running, sampling, yearly
from mulin.apps.surveys.models import SurveyWords
from mulin.apps.surveys.rules.questions import Question
from mulin.apps.voice.actions.intake import ANONYMOUS
from tests.actions.scene import Scene, who_may

RUNNER = "survey.run"
RECORDER = "voice.record"


def plan(s: Scene) -> running.Plan:
    return running.Plan("您需要什么", "定明年先办什么", s.world.gh, s.today, s.today + timedelta(days=14))


@who_may(
    {
        running.make: RUNNER,
        changes.replan: RUNNER,
        running.add_question: RUNNER,
        running.remove_question: RUNNER,
        changes.earlier: RUNNER,
        sampling.announce: RUNNER,
        sampling.draw: RUNNER,
        running.open_survey: RUNNER,
        changes.extend: RUNNER,
        changes.correct_wording: RUNNER,
        sampling.invite: RECORDER,
        sampling.visit: RECORDER,
        answers.answer: RECORDER,  # at the counter; on the web the invitation's code is the permission
        answers.carry_on: RECORDER,
        running.close: RUNNER,
        running.reopen: RUNNER,
        running.make_final: RUNNER,
        running.publish: RUNNER,
    }
)
def test_a_survey(s: Scene) -> None:
    number = s.do(running.make, plan=plan(s), by=s.secretary).thread.number
    do = partial(s.do, number=number, by=s.secretary)
    do(changes.replan, plan=replace(plan(s), title="您最需要什么"))
    for label in ("还想对社区说些什么？", "哪里不方便？"):
        running.add_question(number=number, asked=Question("", "text", label), by=s.secretary)
    do(running.add_question, asked=Question("", "text", "多余的一题"))
    do(running.remove_question, question="q3")
    do(changes.earlier, question="q2")
    do(sampling.announce, seed="秋天的柿子", total=2, fixed=False)
    do(sampling.draw)
    do(running.open_survey)
    do(changes.extend, closes_on=s.today + timedelta(days=20))
    do(changes.correct_wording, question="q1", texts=["还想对社区说点什么？"])

    invitation, code = do(sampling.invite, place=s.world.gh, by=s.worker)
    s.do(sampling.visit, pk=invitation.pk, outcome="refused", by=s.worker)
    filled = answers.Filled("60-74", {}, words={"q1": "想有个食堂"})
    do(answers.answer, code=code, filled=filled, door="counter", by=s.worker)
    for _more in range(9):  # fewer than ten answers are never published
        code = sampling.invite(number=number, place=s.world.gh, by=s.worker)[1]
        answers.answer(number=number, code=code, filled=filled, door="web", **s.system)
    carry_on = partial(s.do, answers.carry_on, pk=SurveyWords.objects.earliest("pk").pk, speaker=ANONYMOUS)
    carry_on(place=s.world.gh, by=s.worker)
    SurveyWords.objects.update(voice="")
    carry_on(place=s.world.yx, allowed="voice.record and voice.record elsewhere", by=s.clerk)
    do(running.close)
    do(running.reopen)
    running.close(number=number, by=s.secretary, now=s.now)
    do(running.make_final)
    do(running.publish)


@who_may({sampling.ask_all: RUNNER, population.set_figures: RUNNER, yearly.begin: "survey.run at street"})
def test_whole_populations(s: Scene) -> None:
    do = partial(s.do, by=s.secretary)
    do(sampling.ask_all, number=running.make(plan=plan(s), by=s.secretary, now=s.now).thread.number)
    do(population.set_figures, within=s.world.gh.path, rows="GH 户 300", starts_on=s.today, source="普查")
    for _new_then_known in range(2):
        do(yearly.begin, by=s.clerk)
