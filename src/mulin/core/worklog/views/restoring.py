"""Restoring a deleted write-up, from the list or for a form that was open while a colleague deleted it."""

from __future__ import annotations

from http import HTTPStatus

from django import forms
from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.web.pages import Request
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.core.workbench.action_pages import get_posted_action, render_action
from mulin.core.worklog import actions, deleted
from mulin.core.worklog.views.writeup import TITLE, hold_posted_uploads

_CONSENT = "restores"


def restore_and_report(request: Request, number: str) -> str:
    """Restore a deleted event, warn if its hours were refused, and return its address."""
    key, obstacle = actions.restore_deleted_event(number=number, by=request.viewer, now=timezone.now())
    if obstacle:
        messages.warning(request, _("服务时长未恢复，请“编辑”更正后保存：%(why)s") % {"why": obstacle})
    return reverse("worklog:event", args=key.split("/"))


def offer_restoring(request: Request, number: str) -> HttpResponse:
    """Keep a form that was sent for a deleted event, and send it on if the user has the event restored."""
    if get_posted_action(request) not in {"edit", "files"} or request.headers.get("HX-Request"):
        raise Http404
    if number not in {writeup.thread.number for writeup in deleted.list_deleted_writeups(request.viewer)}:
        raise Http404

    hold_posted_uploads(request)
    sent_fields = dict(request.POST.lists()) | {_CONSENT: ["on"], "csrfmiddlewaretoken": []}
    subject = ActionSubject(
        title=TITLE, url=reverse("worklog:list"), number=number, context=lambda: {"sent_fields": sent_fields.items()}
    )
    action = Action(
        _("恢复已删除的记录"),
        lambda _form: redirect(restore_and_report(request, number), preserve_request=True),
        success=_("已恢复。"),
        button=_("恢复并保存"),
        fields="worklog/restoring_fields.html",
    )
    if _CONSENT in request.POST:
        return serve_action(request, subject, action)

    response = render_action(request, subject, action, "", forms.Form())
    response.status_code = HTTPStatus.CONFLICT
    return response
