"""Staff pages for recording a mandate and for classifying an agenda item."""

from __future__ import annotations

from functools import partial

from django.http import Http404, HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.governance import rules
from mulin.apps.governance.actions import mandates
from mulin.apps.governance.desk import communities
from mulin.apps.governance.forms import MandateForm, SubjectForm
from mulin.apps.governance.views.communities import get_community_or_404
from mulin.core.meetings import queries
from mulin.core.meetings.rules.powers import get_agenda_item_category
from mulin.core.meetings.views.page_context import get_managed_meeting_or_404
from mulin.core.meetings.views.record import build_meeting_subject
from mulin.core.places.permission import require_permission_at
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action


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
    subject = communities.build_community_action_page_header(place, rules.MANDATES[place.kind])
    return serve_action(request, subject, action)


@declare_page_access(verb="meeting.call", post=True)
def edit_agenda_item_topic_category(request: Request, number: str, order: int) -> HttpResponse:
    """Show and process the form for an agenda item's subject and prior party discussion."""
    meeting = get_managed_meeting_or_404(request, number)
    by = request.viewer
    state = queries.load_meeting_state(meeting)
    if order not in state.items or state.procedure is None:
        raise Http404

    agenda_item = state.items[order]
    initial = {
        "subject": get_agenda_item_category(state.procedure, agenda_item),
        "party_on": agenda_item.party_on,
        "party_record": agenda_item.party_record,
    }
    action = Action(
        _("议题分类"),
        lambda form: mandates.set_agenda_item_topic_category(
            number=number, order=order, by=by, now=timezone.now(), **form.cleaned_data
        ),
        partial(SubjectForm, initial=initial),
        note=_("本次会议能否表决该议题，取决于所选类别。类别将记入公开台账。"),
        button=_("保存"),
        intro="governance/item_intro.html",
        edits=True,
    )

    context = {"item": agenda_item, "provisions": rules.MANDATES.get(meeting.place.kind)}
    subject = build_meeting_subject(meeting, lambda: context, facts="governance/meeting_facts.html")
    return serve_action(request, subject, action)
