"""Pages for mandates and for classifying an agenda item."""

from __future__ import annotations

from functools import partial

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.governance import rules
from mulin.apps.governance.actions import mandates
from mulin.apps.governance.desk import communities
from mulin.apps.governance.desk.page_variants import build_public_page_link, wants_staff_page
from mulin.apps.governance.forms import MandateForm, ReasonForm, SubjectForm
from mulin.apps.governance.models import Mandate
from mulin.apps.governance.views.communities import get_community_or_404
from mulin.core import gate
from mulin.core.meetings import queries
from mulin.core.meetings.rules.powers import get_agenda_item_category
from mulin.core.meetings.views.page_context import get_managed_meeting_or_404
from mulin.core.meetings.views.record import build_meeting_subject
from mulin.core.places.permission import require_permission_at
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action, serve_record


@declare_page_access(verb="meeting.call", post=True)
def submit_new_mandate(request: Request, code: str) -> HttpResponse:
    """Show and process the form that records a mandate to the representatives."""
    place = get_community_or_404(request, code)
    require_permission_at(request.viewer, "meeting.call", place.path)
    action = Action(
        _("登记授权"),
        lambda form: mandates.record_mandate(place=place, by=request.viewer, now=timezone.now(), **form.cleaned_data),
        partial(MandateForm, place=place),
        note=_("授权的范围、期限和依据会公开。"),
    )
    return serve_action(
        request, communities.build_community_action_page_header(place, rules.MANDATES[place.kind]), action
    )


@declare_page_access(everybody=True, post=True)
def show_mandate(request: Request, number: str) -> HttpResponse:
    """Show one mandate; staff who call meetings in its place can end it."""
    by = request.viewer
    row = gate.get_visible_or_404(Mandate.objects.select_related("thread", "place"), by, "read", thread__number=number)
    context = {"mandate": row, "provisions": rules.MANDATES[row.place.kind]}
    if not wants_staff_page(request, row.place):
        if request.method == "POST":
            raise Http404
        return render(request, "governance/mandate.html", context)
    end = Action(
        _("收回授权"),
        lambda form: mandates.end_mandate(number=number, by=by, now=timezone.now(), **form.cleaned_data),
        ReasonForm,
        offered=not row.ended_why,
        note=_("理由会公开。收回后，这些事项须由居民（村民）会议决定。"),
        icon="undo-2",
    )
    context |= {"today": timezone.localdate()}
    record = communities.build_governance_record_page(
        request, row, _("给代表会议的授权"), "mandate", context, default_post="end"
    )
    found = {"end": end} if by.can("meeting.call", row.place.path) else {}
    return serve_record(request, record, found, links=[build_public_page_link(request)])


@declare_page_access(verb="meeting.call", post=True)
def edit_agenda_item_topic_category(request: Request, number: str, order: int) -> HttpResponse:
    """Show and process the form for an agenda item's subject and prior party discussion."""
    meeting, by = get_managed_meeting_or_404(request, number), request.viewer
    state = queries.load_meeting_state(meeting)
    if order not in state.items or state.procedure is None:
        raise Http404
    one = state.items[order]
    initial = {
        "subject": get_agenda_item_category(state.procedure, one),
        "party_on": one.party_on,
        "party_record": one.party_record,
    }
    action = Action(
        _("议题分类"),
        lambda form: mandates.set_agenda_item_topic_category(
            number=number, order=order, by=by, now=timezone.now(), **form.cleaned_data
        ),
        partial(SubjectForm, initial=initial),
        note=_("类别决定本次会议能否表决这项议题，会记入公开台账。"),
        button=_("保存"),
        intro="governance/item_intro.html",
    )
    context = {"item": one, "provisions": rules.MANDATES.get(meeting.place.kind)}
    return serve_action(
        request, build_meeting_subject(meeting, lambda: context, facts="governance/meeting_facts.html"), action
    )
