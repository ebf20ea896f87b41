"""Public survey pages (问卷): the list, answering online with a paper's code, and the results."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import Q
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.surveys.actions import answers
from mulin.apps.surveys.answer_form import AnswerForm
from mulin.apps.surveys.models import Survey, SurveyAnswer
from mulin.apps.surveys.paper import render_results_poster
from mulin.apps.surveys.queries import results as result_queries
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.surveys.rules import budget_results
from mulin.apps.voice.views.receipt_session import remember_receipt_in_session
from mulin.core import gate
from mulin.core.access import rate_limits
from mulin.core.dates import to_local_date
from mulin.core.people.models import Person
from mulin.core.places.queries import list_communities
from mulin.core.questions import BUDGET
from mulin.core.records import idempotency
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

ROWS = 20
MAX_WRONG_CODES_PER_HOUR = 20  # codes that did not fit, from one address in an hour
MAX_OPEN_ANSWERS_PER_DAY = 30  # answers without a code from one address in a day


def _get_public_survey_or_404(request: Request, number: str) -> Survey:
    viewer = request.viewer
    return gate.get_visible_or_404(
        Survey.objects.select_related("thread", "place"), viewer, "read", thread__number=number
    )


@declare_page_access(everybody=True)
def list_public_surveys(request: Request) -> HttpResponse:
    """List the running surveys and the finished ones."""
    page = Paginator(survey_queries.list_visible_surveys(request.viewer), ROWS).get_page(request.GET.get("page"))
    return render(request, "surveys/list.html", {"page": page, "today": to_local_date(timezone.now())})


@declare_page_access(everybody=True)
def show_public_survey(request: Request, number: str) -> HttpResponse:
    """Show how to answer a running survey, or its results once published."""
    survey = _get_public_survey_or_404(request, number)
    today = to_local_date(timezone.now())
    is_running = survey.state == Survey.State.OPEN and survey.opens_on <= today <= survey.closes_on
    context: dict[str, Any] = {"survey": survey, "running": is_running}
    if survey.state == Survey.State.PUBLISHED:
        context |= result_queries.build_results_context(survey)
    else:
        context["budgets"] = [
            (question.label, budget_results.describe_budget_rule(question))
            for question in survey_queries.list_survey_questions(survey)
            if question.kind == BUDGET
        ]

    return render(request, "surveys/survey.html", context)


@declare_page_access(everybody=True)
def download_results_poster(request: Request, number: str) -> HttpResponse:
    """Serve a survey's published results as a PDF poster."""
    survey = _get_public_survey_or_404(request, number)
    if survey.state != Survey.State.PUBLISHED:
        raise Http404
    return render_results_poster(request, survey, today=to_local_date(timezone.now()))


def _enforce_rate_limit(request: Request, form: AnswerForm, *, coded: bool) -> bool:
    """Count an attempt and return whether it is allowed; if not, the form gets an error."""
    address = rate_limits.get_client_ip(request)
    now = timezone.now()
    if coded:
        is_allowed = rate_limits.consume_rate_limit_attempt(
            f"survey-code:{address}", limit=MAX_WRONG_CODES_PER_HOUR, window=timedelta(hours=1), now=now
        )
    else:
        is_allowed = rate_limits.consume_rate_limit_attempt(
            f"survey-open:{address}", limit=MAX_OPEN_ANSWERS_PER_DAY, window=timedelta(days=1), now=now
        )

    if not is_allowed:
        form.add_error(None, _("尝试次数过多，请稍后再试，或拨打值班电话，由我们代您填写。"))

    return is_allowed


def _release_code_rate_limit(request: Request, *, is_sent_again: bool) -> None:
    """Take back the tries at a code once an answer is accepted, since the limit is meant for wrong codes."""
    limit_key = f"survey-code:{rate_limits.get_client_ip(request)}"
    if is_sent_again:
        # A form sent again is answered without a look at its code, so it takes back only its own try.
        rate_limits.refund_rate_limit_attempt(limit_key)
    else:
        rate_limits.reset_rate_limit(limit_key)


def _redirect_after_answer(request: Request, number: str, answer: SurveyAnswer | None, form_key: str) -> HttpResponse:
    """Thank the respondent, and lead to the receipt if the answer made a report, otherwise back to the survey."""
    messages.success(request, _("已收到，谢谢您。"), extra_tags=f"draft-survey-{number}")
    voice_number = survey_queries.get_answer_voice_number(answer)
    if voice_number:
        remember_receipt_in_session(request, voice_number, key=answers.build_receipt_token(form_key))
        return redirect("voice:said", number=voice_number)

    if warning := survey_queries.describe_danger_in_answer(answer):
        messages.warning(request, warning)
    return redirect("surveys:survey", number=number)


@declare_page_access(everybody=True, post=True)
def answer_survey_online(request: Request, number: str, *, coded: bool = True) -> HttpResponse:
    """Show or submit a questionnaire, with a paper's code or, where allowed, without and counted apart."""
    survey = _get_public_survey_or_404(request, number)
    viewer = request.viewer
    is_asked = Q(ended_on=None) | Q(path=survey.place_path)  # its own community may have been merged since
    communities = list_communities(ended=True).filter(is_asked, path__startswith=survey.place_path)
    questions = survey_queries.list_localized_questions(survey)
    form = AnswerForm(request.POST or None, survey=survey, questions=questions, coded=coded, communities=communities)
    form.initial["community"] = viewer.home

    if form.is_valid() and _enforce_rate_limit(request, form, coded=coded):
        values = form.cleaned_data
        is_sent_again = idempotency.is_form_token_used(values["key"])
        error_field = "code" if coded else None
        channel = SurveyAnswer.Door.WEB if coded else SurveyAnswer.Door.OPEN

        with refusal_as_form_error(form, error_field):
            person = Person.objects.filter(uuid=viewer.person).first() if viewer.person else None
            answer = answers.record_survey_answer(
                number=number,
                code=values.get("code", ""),
                filled=form.to_filled_form(),
                door=channel,
                by=viewer,
                now=timezone.now(),
                person=person,
                key=values["key"],
            )
            if coded:
                _release_code_rate_limit(request, is_sent_again=is_sent_again)
            return _redirect_after_answer(request, number, answer, form_key=values["key"])

    context = {"survey": survey, "form": form, "coded": coded}
    return render(request, "surveys/answer.html", context, status=get_form_status_code(request))
