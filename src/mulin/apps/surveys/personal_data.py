"""Personal data held by surveys: that a person's household was sampled, and answers given by name.

An anonymous answer cannot be traced to a person; while the survey runs it is linked to the household's code.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.surveys.models import Invitation, Survey, SurveyAnswer, SurveyWords
from mulin.apps.surveys.queries.surveys import build_enough_answers_filter
from mulin.core.gate import Viewer
from mulin.core.people.data_sections import DataSection
from mulin.core.people.merging import MergeContext, MergeRules
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import Link, PersonalModel, Retention, UnlistedModel
from mulin.core.records.retention import compute_retention_cutoff

A_YEAR = 365
THREE_YEARS = 1096
_GROUND = gettext_lazy("结果公布后不再需要保存（个人信息保护法第十九条），具体天数由本地设定")
SURVEYS = DataSection("surveys", gettext_lazy("问卷"), rank=21)


def _list_expired_invitations(now: datetime, days: int) -> QuerySet[Invitation]:
    """Return the invitations of closed surveys that are past their retention period.

    They stay while the results can still be published, because those count them. Afterwards their number is
    in the published results.
    """
    is_finished = Q(survey__state=Survey.State.PUBLISHED) | ~build_enough_answers_filter("survey")
    cutoff = compute_retention_cutoff(now, days)
    return Invitation.objects.filter(is_finished, survey__closed_at__lt=cutoff).order_by("pk")


@SURVEYS.declare
class InvitationData(PersonalModel[Invitation]):
    model = Invitation
    about = ("household__people",)
    kept_because = gettext_lazy("抽样按户进行，不针对个人。调查结束后，抽样记录不再关联答卷")
    retention = (
        Retention("survey.doors", gettext_lazy("问卷样本户名单"), A_YEAR, _GROUND, due=_list_expired_invitations),
    )

    def describe(self, rows: QuerySet[Invitation], person: Person) -> Iterator[PersonalDataRow]:
        for invitation in rows.select_related("survey__thread"):
            survey = invitation.survey
            yield PersonalDataRow(survey.made_at, _("本户被抽中参加问卷调查"), survey.title, survey.thread.number)


def _keep_latest_answer(work: MergeContext) -> None:
    """Count only a merged person's latest answer to each open survey, since one person answers once."""
    valid_answers = SurveyAnswer.objects.filter(replaced_at=None, survey__state=Survey.State.OPEN)
    seen_survey_ids = set[int]()
    for answer in valid_answers.filter(person__in=(work.kept, work.other)).order_by("-at", "-pk"):
        if answer.survey_id in seen_survey_ids:
            work.update_rows(SurveyAnswer.objects.filter(pk=answer.pk), replaced_at=work.now)
        seen_survey_ids.add(answer.survey_id)


@SURVEYS.declare
class SurveyAnswerData(PersonalModel[SurveyAnswer]):
    model = SurveyAnswer
    links = (Link("person", "she lived here when she answered"),)
    retention = (
        Retention("survey.answers", gettext_lazy("问卷原始答卷"), THREE_YEARS, _GROUND, since="survey__closed_at"),
    )
    on_merge = MergeRules(settle=_keep_latest_answer)

    def describe(self, rows: QuerySet[SurveyAnswer], person: Person) -> Iterator[PersonalDataRow]:
        for answer in rows.select_related("survey__thread").prefetch_related("words"):
            texts = "　".join(words.text for words in answer.words.all())
            text = f"{answer.survey.title}　{texts}".strip()
            yield PersonalDataRow(answer.at, _("实名答卷"), text, answer.survey.thread.number)

    def erase(self, rows: QuerySet[SurveyAnswer], person: Person, by: Viewer, now: datetime) -> None:
        rows.update(person=None, name="")  # the figures remain in the results until they expire


@SURVEYS.declare
class SurveyWordsData(UnlistedModel[SurveyWords]):
    model = SurveyWords
    about = ("answer__person",)
    retention = (
        Retention("survey.words", gettext_lazy("问卷留言"), A_YEAR, _GROUND, since="answer__survey__closed_at"),
    )
