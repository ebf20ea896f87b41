"""Editing a survey after it was created.

In a draft everything but the place can change; once it is open, only typos and a later closing day.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.surveys.actions.lifecycle import (
    MAX_SURVEY_DAYS,
    SurveyPlan,
    compute_text_sha256,
    lock_survey,
    require_draft_questions,
    require_editable_questions,
    require_survey_state,
    require_valid_survey_plan,
    save_survey_questions,
)
from mulin.apps.surveys.models import Survey
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.surveys.rules import questions as rules
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require

PLAN_FIELDS = ("title", "purpose", "opens_on", "closes_on", "youngest", "oldest", "counting", "named", "open_door")


def update_survey_plan(*, number: str, plan: SurveyPlan, by: Viewer, now: datetime) -> Survey:
    """Update a draft survey's subject, respondents and dates; its place is fixed by its number."""
    with transaction.atomic():
        survey = lock_survey(number, by)
        require_survey_state(survey, Survey.State.DRAFT)
        require_valid_survey_plan(plan)
        other_fields = [name for name in PLAN_FIELDS if name not in {"opens_on", "closes_on"}]
        changes_only_dates = all(getattr(plan, name) == getattr(survey, name) for name in other_fields)
        require(changes_only_dates or not survey.yearly, _("一年一问只能修改日期。"))

        for name in PLAN_FIELDS:
            setattr(survey, name, getattr(plan, name))

        survey.title = plan.title.strip()
        survey.purpose = plan.purpose.strip()
        survey.save(update_fields=PLAN_FIELDS)
        if survey.thread.title != survey.title:
            survey.thread.title = survey.title
            survey.thread.changed_at = now
            survey.thread.save(update_fields=["title", "changed_at"])

    return survey


def move_question_up(*, number: str, question: str, by: Viewer) -> Survey:
    """Swap a survey question with the one before it."""
    with transaction.atomic():
        survey = lock_survey(number, by)
        require_draft_questions(survey)
        questions = survey_queries.list_survey_questions(survey)
        keys = [candidate.key for candidate in questions]
        if question not in keys or question == keys[0]:
            raise Http404

        index = keys.index(question)
        previous_question, moved_question = questions[index - 1 : index + 1]
        if moved_question.when == previous_question.key:  # `when`: the question whose answer decides if it is asked
            raise Refusal(_("本题是否显示取决于上一题的答案，不能上移。"))

        questions[index - 1 : index + 1] = [moved_question, previous_question]
        save_survey_questions(survey, questions)

    return survey


def require_survey_extendable(survey: Survey, now: datetime) -> None:
    """Refuse to extend a survey that is not open, or the yearly one after its deadline."""
    require_survey_state(survey, Survey.State.OPEN)
    require(to_local_date(now) <= survey.closes_on or not survey.yearly, _("一年一问已过截止日期，不能再延长。"))


def extend_survey_deadline(*, number: str, closes_on: date, by: Viewer, now: datetime) -> Survey:
    """Move an open survey's closing day later, recording both days in the register."""
    with write_to_register(by=by, now=now) as writer:
        survey = lock_survey(number, by)
        require_survey_extendable(survey, now)
        old_closes_on = survey.closes_on
        if closes_on <= old_closes_on:
            raise Refusal(
                _("新的截止日期须晚于原定的%(day)s。如需提前结束，请使用“结束回收”。")
                % {"day": format_short_date(old_closes_on)}
            )

        if (closes_on - survey.opens_on).days > MAX_SURVEY_DAYS:
            raise Refusal(_("调查期最长一年。"))

        survey.closes_on = closes_on
        survey.save(update_fields=["closes_on"])
        writer.add_entry(survey.thread, "survey_extended", {"was": str(old_closes_on), "now": str(closes_on)})
        writer.update_thread(survey.thread, due=end_of_day(closes_on))

    return survey


def require_typos_correctable(survey: Survey) -> None:
    """Refuse to correct the wording of a survey that is not open, or of the yearly one."""
    require_survey_state(survey, Survey.State.OPEN)
    require_editable_questions(survey)


def correct_question_typos(*, number: str, question: str, texts: Sequence[str], by: Viewer, now: datetime) -> Survey:
    """Correct typos in a question of an open survey, recording both wordings in the register.

    `texts` are the new wording of the question and its options, in order.
    """
    with write_to_register(by=by, now=now) as writer:
        survey = lock_survey(number, by)
        require_typos_correctable(survey)
        questions = survey_queries.list_survey_questions(survey)
        old_question = next((candidate for candidate in questions if candidate.key == question), None)
        if old_question is None or len(texts) != len(old_question.texts):
            raise Http404

        label, *options = (text.strip() for text in texts)
        changed_texts = [
            (old_text, text)
            for old_text, text in zip(old_question.texts, (label, *options), strict=True)
            if old_text != text
        ]
        if not changed_texts:
            raise Refusal(_("内容没有变化。"))
        has_duplicate_options = len(set(options)) < len(options)
        are_typos = all(rules.is_typo_correction(old_text, text) for old_text, text in changed_texts)
        if has_duplicate_options or not are_typos:
            raise Refusal(_("调查开始后只能更正少量错别字。如需修改题意，请新建问卷。"))

        if old_question.ends:  # a scale has words for its two ends in place of options
            new_question = replace(old_question, label=label, ends=tuple(options))
        else:
            new_question = replace(old_question, label=label, options=tuple(options))

        survey.wording += 1  # the version number of the wording
        survey.save(update_fields=["wording"])
        save_survey_questions(
            survey, [new_question if candidate.key == question else candidate for candidate in questions]
        )
        for old_text, text in changed_texts:
            payload = {
                "question": question,
                "was": old_text,
                "now": text,
                "digest": compute_text_sha256(survey.questions),
            }
            writer.add_entry(survey.thread, "survey_corrected", payload)

    return survey
