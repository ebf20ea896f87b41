"""The page on which a helper reports an absence."""

from __future__ import annotations

from dataclasses import replace

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.care.desk.absence import build_absence_actions
from mulin.apps.care.models import Helper
from mulin.core import gate
from mulin.core.forms.concurrent_edits import get_form_snapshot
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench import InlineForms


@declare_page_access(signed_in=True, post=True)
def edit_own_absence(request: Request) -> HttpResponse:
    """Let the signed-in helper record or cancel an absence."""
    viewer = request.viewer
    if not viewer.participant:
        raise Http404
    helper = gate.get_visible_or_404(
        Helper.objects.select_related("person"), viewer, "read", person__uuid=viewer.participant
    )

    actions = build_absence_actions(request, helper)
    actions["away"] = replace(actions["away"], success=_("已请假。社区会通知对方并安排替班。"))
    page_forms = InlineForms(request, actions, default_post="away")
    back_url = reverse("care:mine")
    if redirection := page_forms.submit(back_url):
        return redirection

    form = page_forms.get_form("away")
    context = {"helper": helper, "form": form, "snapshot": get_form_snapshot(form), "back": back_url}
    return render(request, "care/away.html", context, status=get_form_status_code(request))
