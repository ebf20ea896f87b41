"""The yearly survey's questions, whose wording never changes so that years can be compared."""

from __future__ import annotations

from django.utils.translation import gettext_noop

from mulin.core.questions import ONE, Question

EDITION = 1  # other words are another edition, and another version of the figures
TITLE = gettext_noop("一年一问：住在这里怎么样")
PURPOSE = gettext_noop(
    "每年问同样的几句话，看日子有没有过得好一点。不记名，怎么答都没有奖罚；有人教您怎么答，请打电话告诉我们。"
)
YES_OR_NO = (gettext_noop("是"), gettext_noop("不是"), gettext_noop("说不好"))
OUTCOMES = {
    "recognition": Question("q1", ONE, gettext_noop("您觉得自己是这里的人吗？"), YES_OR_NO),
    "participation": Question("q2", ONE, gettext_noop("这里的事，您想说的时候说得上话吗？"), YES_OR_NO),
    "respect": Question("q3", ONE, gettext_noop("这一年找社区办事、和邻居来往，您觉得受尊重吗？"), YES_OR_NO),
    "happiness": Question("q4", ONE, gettext_noop("总的说来，您住在这里过得幸福吗？"), YES_OR_NO),
}
RESIDENCE_QUESTION = Question(
    "q5", ONE, gettext_noop("您在这里住了多久？"), (gettext_noop("不到五年"), gettext_noop("五年或者更久"))
)
LAND_QUESTION = Question(
    "q6",
    ONE,
    gettext_noop("您家的地被征用了吗？"),
    (gettext_noop("征用了，没有地了"), gettext_noop("还有地"), gettext_noop("本来就没有地")),
)
QUESTIONS = (*OUTCOMES.values(), RESIDENCE_QUESTION, LAND_QUESTION)
