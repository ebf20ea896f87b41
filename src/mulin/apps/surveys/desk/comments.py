"""Staff pages for a survey's free-text comments, which become voices if their writers consent."""

from __future__ import annotations

from functools import partial

from django import forms
from django.contrib import messages
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.surveys.actions import answers
from mulin.apps.surveys.desk.record import build_survey_link, get_staff_survey_or_404
from mulin.apps.surveys.models import Survey, SurveyWords
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.desk.attention import warn_of_new_danger
from mulin.core.forms.fields import TokenForm
from mulin.core.places.queries import list_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    Listing,
    ListTab,
    SearchFilter,
    serve_action,
    serve_list,
)
from mulin.core.workbench.action_pages import get_requested_action

TITLE = _("居民留言")
CONVERT_LABEL = _("登记为诉求")
STATES = {"open": _("未登记"), "carried": _("已登记为诉求")}


class CommentConsentForm(TokenForm):
    """The form in which a worker confirms that a comment's writer has consented."""

    agreed = forms.BooleanField(
        label=_("已征得本人同意"), error_messages={"required": _("请先征得本人同意，再登记为诉求。")}
    )


def _submit_comment_as_voice(request: Request, row: SurveyWords, form: forms.Form) -> None:
    place = list_communities(ended=True).filter(path=row.answer.place_path).first()
    if place is None:
        raise Http404

    speaker = Speaker(person=row.answer.person, name=row.answer.name)
    receipt = answers.convert_comment_to_voice(
        pk=row.pk, place=place, speaker=speaker, by=request.viewer, now=timezone.now(), key=form.cleaned_data["key"]
    )
    messages.success(request, _("已登记为诉求，编号 %(number)s。") % {"number": receipt.voice.thread.number})
    warn_of_new_danger(request, receipt.voice.thread.number)


def _get_comment_or_404(request: Request, comments: QuerySet[SurveyWords]) -> SurveyWords:
    comment_id = request.POST.get("words") or request.GET.get("words", "")
    is_valid_id = comment_id.isascii() and comment_id.isdecimal() and len(comment_id) < 18  # fits a 64-bit column
    if not is_valid_id:
        raise Http404

    comment = comments.filter(pk=int(comment_id)).first()
    if comment is None:
        raise Http404
    return comment


def _build_voice_link_cell(comment: SurveyWords) -> Cell:
    if comment.voice:
        return Cell(comment.voice, reverse("voice:voice_desk", args=[comment.voice]))
    return Cell(CONVERT_LABEL, f"?do=carry&words={comment.pk}", style="button")


def _filter_comments_by_state(rows: QuerySet[SurveyWords], ticked: list[str]) -> QuerySet[SurveyWords]:
    if set(ticked) == set(STATES):
        return rows
    return rows.filter(voice="") if "open" in ticked else rows.exclude(voice="")


def _serve_comment_conversion(request: Request, survey: Survey, comment: SurveyWords) -> HttpResponse:
    """Show or submit the form that turns a comment into a voice; URLs call this action `carry`."""
    subject = ActionSubject(
        title=TITLE,
        url=request.path,
        parent=build_survey_link(survey),
        facts="surveys/comment.html",
        context=lambda: {"comment": comment},
    )
    action = Action(
        CONVERT_LABEL,
        partial(_submit_comment_as_voice, request, comment),
        CommentConsentForm,
        note=_("登记后有编号和办理时限，进入待受理诉求；原话不公开。"),
        success="",
    )
    return serve_action(request, subject, action, "carry")


@declare_page_access(verb="voice.read", post=True)
def list_survey_comments(request: Request, number: str) -> HttpResponse:
    """List a survey's comments or turn one into a voice; comments are private, so there is no export."""
    survey = get_staff_survey_or_404(request, number)
    comments = survey_queries.list_readable_comments(request.viewer, survey)
    if get_requested_action(request, default_post="carry") == "carry":
        return _serve_comment_conversion(request, survey, _get_comment_or_404(request, comments))

    listing = Listing(
        title=TITLE,
        parent=build_survey_link(survey),
        rows=comments,
        views=[ListTab(_("全部")), *(ListTab(label, f"?state={code}") for code, label in STATES.items())],
        filters=[
            SearchFilter(_("留言内容"), ["text"]),
            ChoiceFilter("state", _("状态"), STATES.items(), apply=_filter_comments_by_state),
        ],
        columns=[Column(_("留言内容"), "text"), Column(_("诉求"), _build_voice_link_cell)],
        export=None,
        empty=_("暂无留言"),
    )
    return serve_list(request, listing)
