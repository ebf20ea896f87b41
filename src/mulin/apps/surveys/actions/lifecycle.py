"""The life cycle of a survey: created, opened, closed and published.

Each step writes a register entry under the survey's number. In a draft, questions and dates may change
without one, because nobody has been asked anything yet.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from typing import Any

from django.db import transaction
from django.db.models import Exists, OuterRef
from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.surveys.models import CountingUnit, Invitation, Survey, SurveyAnswer
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.surveys.rules import questions as rules
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.places.models import Place
from mulin.core.questions import BUDGET, Question, require_valid_question
from mulin.core.records import idempotency, undo_window
from mulin.core.records.locking import lock_row
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import CONFIRMATION_PREFIX, Refusal, Unconfirmed, require

RUN_SURVEY_PERMISSION = "survey.run"
KIND = "survey"
MAX_SURVEY_DAYS = 366
_PAST_SURVEY = f"{CONFIRMATION_PREFIX}past-survey"


@dataclass(frozen=True)
class SurveyPlan:
    """The settings of a survey that are fixed before it opens: subject, place, dates and respondents."""

    title: str
    purpose: str
    place: Place
    opens_on: date
    closes_on: date
    youngest: int = 18
    oldest: int = 120
    counting: str = CountingUnit.HOUSEHOLD
    named: bool = False
    open_door: bool = False


def lock_survey(number: str, by: Viewer, *, verb: str = RUN_SURVEY_PERMISSION) -> Survey:
    """Lock and return a survey by its number, raising 404 unless the viewer has the permission."""
    survey = lock_row(Survey, "thread", "place", thread__number=number)
    if survey is None or not by.can(verb, survey.place_path):
        raise Http404
    return survey


def require_survey_state(survey: Survey, *states: str) -> None:
    """Refuse unless a survey is in one of the given states."""
    if survey.state not in states:
        raise Refusal(_("问卷当前状态为“%(state)s”，不能执行此操作。") % {"state": survey.get_state_display()})


def require_editable_questions(survey: Survey) -> None:
    """Refuse to edit the yearly survey's questions, which are fixed so that years can be compared."""
    require(not survey.yearly, _("一年一问的题目固定，不能修改，以便逐年比较。如需询问其他内容，请新建问卷。"))


def require_draft_questions(survey: Survey) -> None:
    """Refuse to add, move or remove a question of a survey that has begun, or of the yearly one."""
    require_survey_state(survey, Survey.State.DRAFT)
    require_editable_questions(survey)


def require_valid_survey_plan(plan: SurveyPlan) -> None:
    """Refuse a survey plan without title or purpose, or with invalid dates, ages or counting unit."""
    if not plan.title.strip() or not plan.purpose.strip():
        raise Refusal(_("请填写标题和调查目的。"))
    if not plan.opens_on <= plan.closes_on:
        raise Refusal(_("截止日期不能早于开始日期。"))
    if (plan.closes_on - plan.opens_on).days > MAX_SURVEY_DAYS:
        raise Refusal(_("调查期最长一年。"))
    if not rules.list_age_groups(plan.youngest, plan.oldest) or plan.youngest > plan.oldest:
        raise Refusal(_("请核对作答人的年龄范围。"))
    if plan.counting not in CountingUnit.values:
        raise Refusal(_("请选择统计单位。"))


def create_survey(
    *, plan: SurveyPlan, by: Viewer, now: datetime, key: str = "", questions: Sequence[Question] = ()
) -> Survey:
    """Create a draft survey with a register number that is not public yet."""
    if not by.can(RUN_SURVEY_PERMISSION, plan.place.path):
        raise Http404

    require_valid_survey_plan(plan)
    with write_to_register(by=by, now=now) as writer:
        earlier_number = idempotency.claim_form_token(key, now=now)
        if earlier_number is not None:
            return Survey.objects.select_related("thread", "place").get(thread__number=earlier_number)

        street_code, *lower_codes = plan.place.path.strip("/").split("/")
        place_code = lower_codes[0] if lower_codes else street_code  # the community's, if there is one
        thread = writer.open_thread(
            kind=KIND,
            place_code=place_code,
            place_path=plan.place.path,
            state=Survey.State.DRAFT,
            year=to_local_date(now).year,
            title=plan.title.strip(),
        )
        survey = Survey.objects.create(
            thread=thread,
            title=plan.title.strip(),
            purpose=plan.purpose.strip(),
            place=plan.place,
            place_path=plan.place.path,
            youngest=plan.youngest,
            oldest=plan.oldest,
            counting=plan.counting,
            opens_on=plan.opens_on,
            closes_on=plan.closes_on,
            named=plan.named,
            open_door=plan.open_door,
            made_at=now,
        )
        save_survey_questions(survey, list(questions))
        writer.add_entry(thread, "survey_made", {})
        idempotency.store_form_token_result(key, thread.number)

    return survey


def save_survey_questions(survey: Survey, questions: list[Question]) -> None:
    survey.questions = canon.to_canonical_json([question.to_stored_dict() for question in questions])
    survey.save(update_fields=["questions"])


def add_survey_question(*, number: str, asked: Question, by: Viewer) -> Survey:
    """Append a question to a draft survey and assign its key."""
    with transaction.atomic():
        survey = lock_survey(number, by)
        require_draft_questions(survey)

        questions = survey_queries.list_survey_questions(survey)
        require_valid_question(asked, questions)
        last_number = max((int(question.key.removeprefix("q")) for question in questions), default=0)
        save_survey_questions(survey, [*questions, replace(asked, key=f"q{last_number + 1}")])

    return survey


def remove_survey_question(*, number: str, question: str, by: Viewer) -> Survey:
    """Remove a question from a draft survey, with the questions conditional on it."""
    with transaction.atomic():
        survey = lock_survey(number, by)
        require_draft_questions(survey)

        questions = survey_queries.list_survey_questions(survey)
        # `when` is the key of the question on which another one is conditional.
        remaining_questions = [other for other in questions if question not in {other.key, other.when}]
        save_survey_questions(survey, remaining_questions)
    return survey


def compute_text_sha256(text: str) -> str:
    """Return the SHA-256 of a text, as register entries record it."""
    return hashlib.sha256(text.encode()).hexdigest()


def require_survey_openable(survey: Survey) -> None:
    """Refuse to open a survey that is no draft, has no questions, or is the yearly one and has no sample yet."""
    require_survey_state(survey, Survey.State.DRAFT)
    require(survey_queries.list_survey_questions(survey), _("暂无题目。"))
    require(survey.frame_counts or not survey.yearly, _("一年一问只调查样本户，请先抽样。"))


def open_survey(*, number: str, by: Viewer, now: datetime) -> Survey:
    """Open a survey for answers, which fixes its questions."""
    with write_to_register(by=by, now=now) as writer:
        survey = lock_survey(number, by)
        require_survey_openable(survey)
        questions = survey_queries.list_survey_questions(survey)

        has_sample = bool(survey.frame_counts)  # empty until the sample is drawn
        if not has_sample and any(question.kind == BUDGET for question in questions):
            raise Refusal(
                _("问卷含预算分配题，只统计样本户，请先抽样。如需调查所有住户，请在“抽样”中选择“调查全部住户”。")
            )

        if survey.closes_on < to_local_date(now) and _PAST_SURVEY not in by.confirmations:
            raise Unconfirmed(
                _("截止日期已过，开始后只能补录纸质问卷。如仍需居民作答，请先修改日期。"), (_PAST_SURVEY,)
            )

        survey.state = Survey.State.OPEN
        survey.opened_at = now
        survey.save(update_fields=["state", "opened_at"])
        payload = {
            "questions": len(questions),
            "digest": compute_text_sha256(survey.questions),
            "closes": str(survey.closes_on),
        }
        writer.add_entry(survey.thread, "survey_opened", payload)
        writer.update_thread(survey.thread, state=survey.state, public=True, due=end_of_day(survey.closes_on))

    return survey


def _stop_collecting_answers(survey: Survey, writer: RegisterWriter, *, publishes: bool = False) -> None:
    """Mark a survey closed and record its response counts in the register."""
    response_counts = survey_queries.count_survey_responses(survey)
    survey.state = Survey.State.CLOSED
    survey.closed_at = writer.now
    survey.save(update_fields=["state", "closed_at"])
    payload: dict[str, Any] = {
        "answers": response_counts.by_door,
        "asked": response_counts.invited,
        "refused": response_counts.refused,
    }
    if publishes:
        survey_queries.require_enough_answers(response_counts)
        payload["publishes"] = True

    writer.add_entry(survey.thread, "survey_closed", payload, on_behalf_of="")
    writer.update_thread(survey.thread, state=survey.state, due=None)


def _unlink_answers_from_households(survey: Survey) -> None:
    """Destroy a survey's codes, its replaced answers and the links between answers and households."""
    SurveyAnswer.objects.filter(survey=survey, replaced_at__isnull=False).delete()
    SurveyAnswer.objects.filter(survey=survey).update(invitation=None)
    Invitation.objects.filter(survey=survey).update(salt="", code_mac=None)


def close_survey(*, number: str, by: Viewer, now: datetime, publishes: bool = False) -> Survey:
    """Close a survey; its codes and household links are destroyed once closing can no longer be undone.

    With `publishes`, the results are published at that time too.
    """
    with write_to_register(by=by, now=now) as writer:
        survey = lock_survey(number, by)
        require_survey_state(survey, Survey.State.OPEN)
        _stop_collecting_answers(survey, writer, publishes=publishes)
    return survey


def require_survey_reopenable(survey: Survey, now: datetime) -> None:
    """Refuse to undo a closing after its time, or once the codes are destroyed."""
    require_survey_state(survey, Survey.State.CLOSED)
    undo_window.require_undo_window(survey.closed_at, now)
    has_destroyed_codes = survey.invitations.filter(code_mac=None).exists()
    require(survey_queries.find_reopen_deadline(survey, now) and not has_destroyed_codes, _("问卷码已作废，无法撤销。"))


def reopen_survey(*, number: str, by: Viewer, now: datetime) -> Survey:
    """Undo the closing of a survey: the codes work again and existing answers remain."""
    with write_to_register(by=by, now=now) as writer:
        survey = lock_survey(number, by)
        require_survey_reopenable(survey, now)

        survey.state = Survey.State.OPEN
        survey.closed_at = None
        survey.save(update_fields=["state", "closed_at"])
        writer.add_entry(survey.thread, "survey_reopened", {})
        writer.update_thread(survey.thread, state=survey.state, due=end_of_day(survey.closes_on))

    return survey


def finalize_survey_closing(*, number: str, by: Viewer, now: datetime) -> None:
    """Give up the option to reopen a closed survey, so that its results can be seen at once."""
    with write_to_register(by=by, now=now) as writer:
        survey = lock_survey(number, by)
        require_survey_state(survey, Survey.State.CLOSED)
        if survey_queries.find_reopen_deadline(survey, now):
            writer.add_entry(survey.thread, survey_queries.FINALIZED_EVENT, {})
            writer.update_thread(survey.thread)
        _unlink_answers_from_households(survey)


def _publish_results(survey: Survey, writer: RegisterWriter) -> None:
    _unlink_answers_from_households(survey)

    results = survey_queries.compute_survey_results(survey)
    survey.results = canon.to_canonical_json(results)
    survey.state = Survey.State.PUBLISHED
    survey.published_at = writer.now
    survey.save(update_fields=["results", "state", "published_at"])
    payload = {"n": results["n"], "digest": compute_text_sha256(survey.results)}
    writer.add_entry(survey.thread, "survey_published", payload)
    writer.update_thread(survey.thread, state=survey.state)


def _publish_awaited_results(now: datetime) -> None:
    due_surveys = Survey.objects.filter(
        survey_queries.build_enough_answers_filter(), state=Survey.State.CLOSED, closed_at__lte=now - undo_window.WINDOW
    )
    for survey in filter(survey_queries.awaits_publication, due_surveys.select_related("thread")):
        with write_to_register(by=SYSTEM, now=now) as writer:
            locked_survey = lock_row(Survey, "thread", "place", pk=survey.pk)
            if locked_survey and survey_queries.awaits_publication(locked_survey):  # unless a worker was quicker
                _publish_results(locked_survey, writer)


def finalize_closed_surveys(*, now: datetime) -> None:
    """Destroy the codes and household links of closed surveys after their undo period, and publish where asked."""
    _publish_awaited_results(now)

    coded_invitations = Invitation.objects.filter(survey=OuterRef("pk"), code_mac__isnull=False)
    due_surveys = Survey.objects.filter(
        Exists(coded_invitations), state=Survey.State.CLOSED, closed_at__lte=now - undo_window.WINDOW
    )
    for survey_id in list(due_surveys.values_list("pk", flat=True)):
        with transaction.atomic():
            # The filter is evaluated again under the lock, in case the survey was reopened meanwhile.
            survey = due_surveys.select_for_update().filter(pk=survey_id).first()
            if survey is not None:
                _unlink_answers_from_households(survey)


def publish_survey_results(*, number: str, by: Viewer, now: datetime) -> Survey:
    """Compute a survey's results, store them unchangeably and make them public."""
    with write_to_register(by=by, now=now) as writer:
        survey = lock_survey(number, by)
        require_survey_state(survey, Survey.State.CLOSED)
        _publish_results(survey, writer)

    return survey
