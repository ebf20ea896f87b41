"""Personal data held by surveys: that a person's household was sampled, and answers given by name.

An anonymous answer cannot be traced to a person; while the survey runs it is linked to the household's code.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.surveys.models import Invitation, Survey, SurveyAnswer, SurveyWords
from mulin.apps.surveys.queries.surveys import build_enough_answers_filter
from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

A_YEAR = 365
THREE_YEARS = 1096


def _list_person_survey_answers(person: Person) -> QuerySet[SurveyAnswer]:
    answers = SurveyAnswer.objects.filter(person=person).select_related("survey__thread").prefetch_related("words")
    return answers.order_by("pk")


def _explain_why_invitation_not_erased() -> str:
    return _("抽样按户进行，不针对个人。调查结束后，抽样记录不再关联答卷")


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    retention_reason = _explain_why_invitation_not_erased()
    if person.household_id:
        invitations = Invitation.objects.filter(household=person.household_id).select_related("survey__thread")
        for invitation in invitations.order_by("pk"):
            yield PersonalDataRow(
                when=invitation.survey.made_at,
                what=_("本户被抽中参加问卷调查"),
                text=invitation.survey.title,
                where=invitation.survey.thread.number,
                stays=retention_reason,
            )

    for answer in _list_person_survey_answers(person):
        texts = "　".join(words.text for words in answer.words.all())
        text = f"{answer.survey.title}　{texts}".strip()
        yield PersonalDataRow(when=answer.at, what=_("实名答卷"), text=text, where=answer.survey.thread.number)


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    if person.household_id:
        yield ErasureOutcome(
            Invitation.objects.filter(household=person.household_id), _explain_why_invitation_not_erased()
        )
    yield ErasureOutcome(SurveyAnswer.objects.filter(person=person))


def _erase_personal_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    """Anonymise a person's named answers and delete their free text; the figures remain in the results."""
    retention_reasons = [row.stays for row in _list_personal_data_rows(person) if row.stays]
    with transaction.atomic():
        answer_ids = list(_list_person_survey_answers(person).values_list("pk", flat=True))
        SurveyWords.objects.filter(answer__in=answer_ids).delete()
        SurveyAnswer.objects.filter(pk__in=answer_ids).update(person=None, name="")
    return ErasureResult(len(answer_ids), tuple(personal_data.count_retention_reasons(retention_reasons)))


def _list_expired_comments(now: datetime, days: int) -> QuerySet[SurveyWords]:
    return SurveyWords.objects.filter(answer__survey__closed_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_expired_answers(now: datetime, days: int) -> QuerySet[SurveyAnswer]:
    return SurveyAnswer.objects.filter(survey__closed_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_expired_invitations(now: datetime, days: int) -> QuerySet[Invitation]:
    """Return the invitations of closed surveys that are past their retention period.

    They stay while the results can still be published, because those count them. Afterwards their number is
    in the published results.
    """
    is_finished = Q(survey__state=Survey.State.PUBLISHED) | ~build_enough_answers_filter("survey")
    cutoff = compute_retention_cutoff(now, days)
    return Invitation.objects.filter(is_finished, survey__closed_at__lt=cutoff).order_by("pk")


def register_personal_data() -> None:
    """Register the surveys' personal data and its retention periods."""
    personal_data.register(
        "surveys",
        gettext_lazy("问卷"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_erase_personal_data,
        covers=["surveys.Invitation", "surveys.SurveyAnswer", "surveys.SurveyWords"],
        rank=21,
    )
    ground = gettext_lazy("结果公布后不再需要保存（个人信息保护法第十九条），具体天数由本地设定")
    for name, title, days, list_expired in (
        ("survey.words", gettext_lazy("问卷留言"), A_YEAR, _list_expired_comments),
        ("survey.doors", gettext_lazy("问卷样本户名单"), A_YEAR, _list_expired_invitations),
        ("survey.answers", gettext_lazy("问卷原始答卷"), THREE_YEARS, _list_expired_answers),
    ):
        category = RetentionCategory(
            name=name, title=title, days=days, source=ground, due=list_expired, remove=retention.delete_rows
        )
        retention.register(category)
