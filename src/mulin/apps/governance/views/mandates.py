"""The page of a mandate."""

from __future__ import annotations

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.governance import rules
from mulin.apps.governance.actions import mandates
from mulin.apps.governance.desk import communities
from mulin.apps.governance.desk.page_variants import build_public_page_link, wants_staff_page
from mulin.apps.governance.forms import ReasonForm
from mulin.apps.governance.models import Mandate
from mulin.core import gate
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_record


@declare_page_access(everybody=True, post=True)
def show_mandate(request: Request, number: str) -> HttpResponse:
    """Show one mandate; staff who call meetings in its place can end it."""
    by = request.viewer
    mandate = gate.get_visible_or_404(
        Mandate.objects.select_related("thread", "place"), by, "read", thread__number=number
    )
    context = {"mandate": mandate, "provisions": rules.MANDATES[mandate.place.kind]}
    if not wants_staff_page(request, mandate.place):
        if request.method == "POST":
            raise Http404
        return render(request, "governance/mandate.html", context)

    end_action = Action(
        _("终止授权"),
        lambda form: mandates.end_mandate(number=number, by=by, now=timezone.now(), **form.cleaned_data),
        ReasonForm,
        offered=not mandate.ended_why,
        note=_("理由会公开。终止后，这些事项须由居民（村民）会议决定。"),
        icon="undo-2",
    )
    context |= {"today": timezone.localdate()}
    record = communities.build_governance_record_page(
        request, mandate, _("给代表会议的授权"), "mandate", context, default_post="end"
    )
    actions = {"end": end_action} if by.can("meeting.call", mandate.place.path) else {}
    return serve_record(request, record, actions, links=[build_public_page_link(request)])
