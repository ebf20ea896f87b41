"""Saving a batch of paper questionnaires at once, and taking a batch back."""

from __future__ import annotations

import json
import uuid
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from fractions import Fraction

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.surveys.actions.answers import RECORD_PERMISSION, Answered, FilledForm, record_survey_answer
from mulin.apps.surveys.actions.lifecycle import require_survey_state
from mulin.apps.surveys.models import Invitation, Survey, SurveyAnswer
from mulin.apps.surveys.queries.surveys import list_withdrawable_answers
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.records import idempotency
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require
from mulin.core.workbench.paper_sheet import PaperRow

_REPEATED_SHARE = Fraction(4, 5)  # of the smaller batch; a file may come again with a few cells corrected


@dataclass(frozen=True)
class PaperAnswer:
    """A row of the table as it was understood; `code` is empty if the paper has none."""

    row: PaperRow
    code: str
    filled: FilledForm


@dataclass
class SavedBatch:
    """The answers that were saved, and the numbers of the rows that had been entered before."""

    answers: list[SurveyAnswer] = field(default_factory=list)
    skipped_rows: list[int] = field(default_factory=list)


def _format_content(age: str, values: Mapping[str, list[int]], words: Mapping[str, str]) -> str:
    return canon.to_canonical_json({"age": age, **values, **words})


def find_repeated_rows(survey: Survey, papers: Sequence[PaperAnswer]) -> list[int]:
    """Return the numbers of the rows without a code that seem to repeat an earlier batch of their community.

    Two people may well answer alike, so only whole batches are compared, and the typist decides.
    """
    paths = {paper.filled.community.path for paper in papers if paper.filled.community}
    earlier_answers = survey.answers.filter(invitation=None, stack__isnull=False, place_path__in=paths)
    batches: dict[uuid.UUID | None, Counter[str]] = defaultdict(Counter)
    for answer in earlier_answers.prefetch_related("words"):
        words = {comment.question: comment.text for comment in answer.words.all()}
        batches[answer.stack][_format_content(answer.age, json.loads(answer.values), words)] += 1

    contents = {
        paper.row.number: _format_content(paper.filled.age, paper.filled.values, paper.filled.words)
        for paper in papers
        if not paper.code
    }
    repeats: Counter[str] = Counter()
    for batch in batches.values():
        shared = batch & Counter(contents.values())
        if shared.total() >= _REPEATED_SHARE * min(batch.total(), len(contents)):
            repeats += shared

    row_numbers = []
    for row_number, content in contents.items():
        if repeats[content]:
            repeats[content] -= 1
            row_numbers.append(row_number)
    return row_numbers


def _lock_open_survey(number: str, by: Viewer) -> Survey:
    visible_survey = gate.get_visible_or_404(Survey.objects.all(), by, "desk", thread__number=number)
    # `no_key` lets a resident answer meanwhile, who may hold the lock of a code in the batch.
    survey = Survey.objects.select_for_update(no_key=True).get(pk=visible_survey.pk)
    require_survey_state(survey, Survey.State.OPEN)
    return survey


def _record_paper(number: str, paper: PaperAnswer, stack: uuid.UUID, by: Viewer, now: datetime) -> SurveyAnswer | None:
    """Record one row, or return None if its code has been used."""
    with paper.row.blame_cell("code"):
        try:
            return record_survey_answer(
                number=number,
                code=paper.code,
                filled=paper.filled,
                door=SurveyAnswer.Door.PAPER,
                stack=stack,
                by=by,
                now=now,
            )
        except Answered:
            return None
        except Http404 as error:
            if not paper.code:
                raise
            raise Refusal(_("该问卷码属于其他社区，请交由该社区录入。")) from error


def record_answer_batch(
    *,
    number: str,
    papers: Sequence[PaperAnswer],
    by: Viewer,
    now: datetime,
    skips_repeats: bool | None = None,
    key: str = "",
) -> SavedBatch | None:
    """Record all the questionnaires or none; return None for a form that was sent before.

    `skips_repeats` must be given if `find_repeated_rows` finds any.
    """
    with write_to_register(by=by, now=now):  # a comment that wants a reply becomes a request
        survey = _lock_open_survey(number, by)
        if not by.can_somewhere(RECORD_PERMISSION):
            raise Http404
        if idempotency.claim_form_token(key, now=now) is not None:
            return None

        repeated_rows = find_repeated_rows(survey, papers)
        require(not repeated_rows or skips_repeats is not None, _("部分答卷可能已经录过，请选择是否跳过。"))

        batch = SavedBatch()
        stack = uuid.uuid4()
        for paper in papers:
            is_skipped = skips_repeats and paper.row.number in repeated_rows
            answer = None if is_skipped else _record_paper(number, paper, stack, by, now)
            if answer:
                batch.answers.append(answer)
            else:
                batch.skipped_rows.append(paper.row.number)

    return batch


@transaction.atomic
def withdraw_answer_batch(*, number: str, stack: uuid.UUID, by: Viewer) -> None:
    """Delete a batch. Its codes work again, and the answers that it replaced count again."""
    survey = _lock_open_survey(number, by)
    answers = list_withdrawable_answers(by, survey).filter(stack=stack)
    if not answers.exists():
        raise Http404

    invitation_ids = answers.filter(replaced_at=None).values("invitation")
    invitations = list(Invitation.objects.select_for_update().filter(pk__in=invitation_ids).order_by("pk"))
    answers.delete()

    for invitation in invitations:
        if earlier_answer := invitation.answers.order_by("pk").last():
            earlier_answer.replaced_at = None
            earlier_answer.save(update_fields=["replaced_at"])
        else:
            invitation.outcome = Invitation.Outcome.WAITING
            invitation.save(update_fields=["outcome"])
