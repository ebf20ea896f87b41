"""Typing paper questionnaires one after another, with the keyboard alone."""

from __future__ import annotations

import uuid
from datetime import timedelta

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.surveys.actions import answers
from mulin.apps.surveys.answer_form import AnswerForm
from mulin.apps.surveys.desk.record import get_staff_survey_or_404
from mulin.apps.surveys.models import Survey, SurveyAnswer
from mulin.apps.surveys.paper import parse_questionnaire_qr
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.voice.desk.attention import warn_of_new_danger
from mulin.core.gate import Viewer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

ROWS = 30
STACK_RESUME_WINDOW = timedelta(hours=18)  # a stack begun in the afternoon and finished the next morning


def find_recent_questionnaire_batch(viewer: Viewer, survey: Survey) -> uuid.UUID | None:
    """Return the id of the stack of paper questionnaires that the viewer was recently entering, or None."""
    last_answer = survey_queries.find_latest_paper_batch_answer(
        viewer, survey, since=timezone.now() - STACK_RESUME_WINDOW
    )
    return last_answer.stack if last_answer else None


def redirect_scanned_questionnaire(request: Request, text: str) -> HttpResponse | None:
    """Redirect a scanned questionnaire to the current stack's entry page, with its code filled in."""
    number, code = parse_questionnaire_qr(text)
    if not number:
        return None

    viewer = request.viewer
    survey = get_staff_survey_or_404(request, number)
    stack = find_recent_questionnaire_batch(viewer, survey) or uuid.uuid4()
    url = reverse("surveys:stack", kwargs={"number": number, "stack": stack})
    return redirect(f"{url}#{code}")


@declare_page_access(verb="voice.record", post=True)
def start_paper_questionnaire_batch(request: Request, number: str) -> HttpResponse:
    """Start a new stack of paper questionnaires to type in."""
    survey = get_staff_survey_or_404(request, number)
    if request.method == "POST":
        return redirect("surveys:stack", number=survey.thread.number, stack=uuid.uuid4())
    return redirect("surveys:desk", number=survey.thread.number)


def _report_saved_answer(request: Request, number: str, answer: SurveyAnswer | None) -> None:
    voice_number = survey_queries.get_answer_voice_number(answer)
    message = _("已保存。")
    if voice_number:
        message = _("已保存。留言已登记为诉求，编号 %(number)s；点击编号可打印回执。") % {"number": voice_number}

    messages.success(request, message, extra_tags=f"draft-survey-stack-{number}")
    if answer and not answer.invitation_id:
        messages.info(request, _("本份没有问卷码，计入样本外答卷。"))
    if voice_number:
        warn_of_new_danger(request, voice_number)
    elif warning := survey_queries.describe_danger_in_answer(answer):
        messages.warning(request, warning)


def _record_typed_answer(request: Request, number: str, stack: uuid.UUID, form: AnswerForm) -> SurveyAnswer | None:
    values = form.cleaned_data
    channel = values["door"]
    return answers.record_survey_answer(
        number=number,
        code=values["code"],
        filled=form.to_filled_form(),
        door=channel,
        by=request.viewer,
        now=timezone.now(),
        # A paper form was filled in by the respondent; at the counter or by phone a worker does it for them.
        proxy=channel != "paper",
        instead=values.get("instead", False),  # the checkbox to replace an earlier answer with the same code
        stack=stack,
        key=values["key"],
    )


@declare_page_access(verb="voice.record", post=True)
def enter_paper_questionnaires(request: Request, number: str, stack: uuid.UUID) -> HttpResponse:
    """Type in questionnaires one after another by keyboard; the channel carries over to the next."""
    viewer = request.viewer
    survey = get_staff_survey_or_404(request, number)
    stack_answers = survey_queries.list_paper_batch_answers(viewer, survey, stack)
    last_answer = stack_answers.first()
    initial = {"door": last_answer.door if last_answer else "paper"}  # an answer's `door` is its channel
    form = AnswerForm(
        request.POST or None,
        survey=survey,
        questions=survey_queries.list_localized_questions(survey),
        typed=True,  # the variant of the form for entry by keyboard alone
        communities=survey_queries.list_fieldwork_communities(viewer, survey),
        initial=initial,
    )

    if request.method == "POST":
        if form.is_valid():
            with refusal_as_form_error(form, "code") as attempt:
                answer = _record_typed_answer(request, number, stack, form)
                _report_saved_answer(request, number, answer)
                return redirect(request.path)

            # Reached only if the answer was refused; the block above has then added the reason to the form.
            is_code_already_used = isinstance(attempt.refusal, answers.Answered)
            if is_code_already_used:
                form.add_replace_checkbox()

        form.focus_first_error()

    page = Paginator(stack_answers.prefetch_related("words"), ROWS).get_page(request.GET.get("page"))
    past_last_day = survey.state == Survey.State.OPEN and survey.closes_on < timezone.localdate()
    context = {"survey": survey, "form": form, "page": page, "past_last_day": past_last_day}
    return render(request, "surveys/stack.html", context, status=get_form_status_code(request))
