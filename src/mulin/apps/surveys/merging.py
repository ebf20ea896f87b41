"""Moving survey answers when two records of one person are merged."""

from __future__ import annotations

from mulin.apps.surveys.models import Survey, SurveyAnswer
from mulin.core.people import merging
from mulin.core.people.merging import MergeContext, MergeRules


def _keep_latest_answer(work: MergeContext) -> None:
    """Count only a merged person's latest answer to each open survey, since one person answers once."""
    valid_answers = SurveyAnswer.objects.filter(replaced_at=None, survey__state=Survey.State.OPEN)
    seen_survey_ids = set[int]()
    for answer in valid_answers.filter(person__in=(work.kept, work.other)).order_by("-at", "-pk"):
        if answer.survey_id in seen_survey_ids:
            work.update_rows(SurveyAnswer.objects.filter(pk=answer.pk), replaced_at=work.now)
        seen_survey_ids.add(answer.survey_id)


def register_merging() -> None:
    merging.register("surveys", MergeRules(moves=("surveys.SurveyAnswer.person",), settle=_keep_latest_answer))
