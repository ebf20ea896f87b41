"""The page on which a helper reports an absence."""

from __future__ import annotations

from functools import partial

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.care.actions import absence
from mulin.apps.care.forms.visits import AbsenceForm
from mulin.apps.care.models import Helper
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.forms.concurrent_edits import bind_edit_form, get_form_snapshot
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error


def serve_absence_form(request: Request, helper: Helper, *, back: str) -> HttpResponse:
    """Show and process the form that records or cancels a helper's absence."""
    by = request.viewer
    now = timezone.now()
    if request.POST.get("do") == "back":
        absence.cancel_helper_absence(helper=helper, by=by, now=now)
        messages.success(request, _("已销假，结对已恢复。"))
        return redirect(back)

    initial = {"first_on": helper.away_from or to_local_date(now), "last_on": helper.away_until}
    form = bind_edit_form(partial(AbsenceForm, initial=initial), request)
    if form.is_valid():
        with refusal_as_form_error(form):
            absence.record_helper_absence(helper=helper, by=by, now=now, **form.cleaned_data)
            messages.success(request, _("已请假。社区会通知对方并安排替班。"))
            return redirect(back)

    context = {"helper": helper, "form": form, "snapshot": get_form_snapshot(form), "back": back}
    return render(request, "care/away.html", context, status=get_form_status_code(request))


@declare_page_access(signed_in=True, post=True)
def edit_own_absence(request: Request) -> HttpResponse:
    """Let the signed-in helper record or cancel an absence."""
    viewer = request.viewer

    if not viewer.person:
        raise Http404
    helper = gate.get_visible_or_404(
        Helper.objects.select_related("person"), viewer, "read", person__uuid=viewer.person
    )
    return serve_absence_form(request, helper, back=reverse("care:mine"))
