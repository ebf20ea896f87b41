"""The actions on a survey's staff page, for those who run the survey."""

from __future__ import annotations

from functools import cache, partial
from typing import Any

from django import forms
from django.http import Http404
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.surveys.actions import editing, lifecycle
from mulin.apps.surveys.actions.lifecycle import SurveyPlan
from mulin.apps.surveys.desk.record import build_survey_link
from mulin.apps.surveys.forms import ExtendDeadlineForm, QuestionForm, SurveyPlanForm, TypoCorrectionForm
from mulin.apps.surveys.models import Survey
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.core.dates import advance_year_in_title, compute_yearly_repeat
from mulin.core.places.models import Place
from mulin.core.places.queries import list_permitted_places
from mulin.core.web.pages import Request
from mulin.core.workbench import Action


def _build_question_actions(request: Request, survey: Survey) -> dict[str, Action]:
    number = survey.thread.number
    by = request.viewer
    require_editable = partial(lifecycle.require_draft_questions, survey)
    question_key = request.POST.get("question") or request.GET.get("question", "")
    chosen_question = next(
        (question for question in survey_queries.list_survey_questions(survey) if question.key == question_key), None
    )

    def add_question(form: QuestionForm) -> str:
        lifecycle.add_survey_question(number=number, asked=form.build_question(), by=by)
        return f"{build_survey_link(survey).href}?do=add"

    def correct_typos(form: TypoCorrectionForm) -> None:
        editing.correct_question_typos(
            number=number, question=question_key, texts=form.get_corrected_texts(), by=by, now=timezone.now()
        )

    def build_typo_correction_form(data: object = None, _files: object = None) -> TypoCorrectionForm:
        if chosen_question is None:
            raise Http404
        return TypoCorrectionForm(data, question=chosen_question)

    removal_note = ""
    if chosen_question:
        removal_note = _("将删除“%(question)s”及以其答案为显示条件的题目。") % {"question": chosen_question.label}

    return {
        "add": Action(
            _("添加题目"),
            add_question,
            partial(QuestionForm, earlier_questions=survey_queries.list_localized_questions(survey)),
            guard=require_editable,
            success=_("已添加，可以继续添加下一题。"),
            button=_("保存题目"),
            fields="surveys/question_fields.html",
            icon="plus",
        ),
        "earlier": Action(
            _("上移题目"),
            lambda _form: editing.move_question_up(number=number, question=question_key, by=by),
            guard=require_editable,
            offered=chosen_question is not None,
            in_menu=False,
        ),
        "remove": Action(
            _("删除题目"),
            lambda _form: lifecycle.remove_survey_question(number=number, question=question_key, by=by),
            guard=require_editable,
            offered=chosen_question is not None,
            note=removal_note,
            success=_("已删除。"),
            in_menu=False,
        ),
        "wording": Action(
            _("更正错别字"),
            correct_typos,
            build_typo_correction_form,
            guard=partial(editing.require_typos_correctable, survey),
            note=_("调查已开始，只能更正错别字。更正前后的文字均记入公开台账。"),
            in_menu=False,
            edits=True,
        ),
    }


def _build_survey_settings_actions(request: Request, survey: Survey) -> dict[str, Action]:
    number = survey.thread.number
    by = request.viewer
    initial = {name: getattr(survey, name) for name in editing.PLAN_FIELDS} | {"place": survey.place_path}

    def save_survey_settings(form: forms.Form) -> None:
        plan = SurveyPlan(**{name: value for name, value in form.cleaned_data.items() if name != "key"})
        editing.update_survey_plan(number=number, plan=plan, by=by, now=timezone.now())

    def create_copy(form: forms.Form) -> str:
        values = dict(form.cleaned_data)
        key = values.pop("key")
        copy = lifecycle.create_survey(
            plan=SurveyPlan(**values),
            questions=survey_queries.list_survey_questions(survey),
            by=by,
            now=timezone.now(),
            key=key,
        )
        return build_survey_link(copy).href

    def build_copy_form(*form_args: Any) -> SurveyPlanForm:
        opens_on = compute_yearly_repeat(survey.opens_on, timezone.localdate())
        changes = {
            "title": advance_year_in_title(survey.title, survey.opens_on, opens_on),
            "opens_on": opens_on,
            "closes_on": opens_on + (survey.closes_on - survey.opens_on),
        }
        places = list_permitted_places(by, lifecycle.RUN_SURVEY_PERMISSION)
        return SurveyPlanForm(*form_args, places=places, initial=initial | changes)

    return {
        "copy": Action(
            _("复制为新问卷"),
            create_copy,
            build_copy_form,
            offered=not survey.yearly,
            note=_("题目一并复制，保存后仍可修改。样本、答卷和结果不复制。"),
            button=_("保存草稿"),
            icon="plus",
        ),
        "edit": Action(
            _("编辑问卷"),
            save_survey_settings,
            partial(SurveyPlanForm, places=Place.objects.filter(pk=survey.place_id), initial=initial),
            guard=partial(lifecycle.require_survey_state, survey, Survey.State.DRAFT),
            button=_("保存"),
            icon="pencil-line",
            edits=True,
        ),
        "extend": Action(
            _("延长调查"),
            lambda form: editing.extend_survey_deadline(number=number, **form.cleaned_data, by=by, now=timezone.now()),
            partial(ExtendDeadlineForm, initial={"closes_on": survey.closes_on}),
            guard=partial(editing.require_survey_extendable, survey, timezone.now()),
            note=_("新旧截止日期都记入公开台账。"),
            icon="calendar-days",
        ),
    }


def build_survey_actions(request: Request, survey: Survey) -> dict[str, Action]:
    """Build all actions of a survey's page; the caller has checked that the viewer runs the survey."""
    number = survey.thread.number
    by = request.viewer
    now = timezone.now()
    count_responses = cache(partial(survey_queries.count_survey_responses, survey))
    too_few = survey.state != Survey.State.DRAFT and count_responses().too_few
    can_reopen = bool(survey_queries.find_reopen_deadline(survey, now))

    def require_publishable(state: Survey.State) -> None:
        lifecycle.require_survey_state(survey, state)
        survey_queries.require_enough_answers(count_responses())

    def finalize_closing(_form: object) -> str:
        lifecycle.finalize_survey_closing(number=number, by=by, now=now)
        return reverse("surveys:preview", args=[number])

    return {
        **_build_question_actions(request, survey),
        **_build_survey_settings_actions(request, survey),
        "open": Action(
            _("开始调查"),
            lambda _form: lifecycle.open_survey(number=number, by=by, now=now),
            guard=partial(lifecycle.require_survey_openable, survey),
            note=_("开始后问卷对外公开，不能撤回；题目不能再改，只能更正错别字。"),
            success=_("调查已开始。"),
            frequent=True,
            icon="send",
        ),
        "close": Action(
            _("结束回收"),
            lambda _form: lifecycle.close_survey(number=number, by=by, now=now),
            guard=partial(lifecycle.require_survey_state, survey, Survey.State.OPEN),
            note=_("结束后居民不能再作答，十分钟内可撤销。超过十分钟，问卷码作废，答卷不再关联样本户。"),
            paper=_("各社区的纸质问卷"),
            success=_("已结束回收。"),
            button=_("放弃结果并结束回收") if too_few else _("确认结束回收"),
            intro="surveys/too_few.html",
            icon="circle-check",
        ),
        "finish": Action(
            _("结束并公布结果"),
            lambda _form: lifecycle.close_survey(number=number, publishes=True, by=by, now=now),
            guard=partial(require_publishable, Survey.State.OPEN),
            note=_("十分钟内可撤销，之后结果自动对所有人公开，不能撤回。如需先看结果，请使用“结束回收”。"),
            paper=_("各社区的纸质问卷"),
            success=_("已结束回收。"),
            intro="surveys/too_few.html",
            icon="send",
        ),
        "back": Action(
            _("撤销，继续回收"),
            lambda _form: lifecycle.reopen_survey(number=number, by=by, now=now),
            guard=partial(lifecycle.require_survey_reopenable, survey, now),
            success=_("已撤销，继续回收。"),
            in_menu=False,
        ),
        "final": Action(
            _("立即查看结果"),
            finalize_closing,
            offered=can_reopen and not too_few,
            note=_("问卷码将立即作废，答卷与住户不再关联。此操作不可撤销。"),
            success=_("问卷码已作废。"),
        ),
        "publish": Action(
            _("公布结果"),
            lambda _form: lifecycle.publish_survey_results(number=number, by=by, now=now),
            guard=partial(require_publishable, Survey.State.CLOSED),
            offered=not can_reopen,
            note=_("公布后所有人可见，并记入公开台账，不能撤回。"),
            success=_("已公布。"),
            icon="send",
        ),
    }
