"""Office holders and units that are invited to a meeting, and their answers."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from uuid import UUID

from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.meetings import actions, queries
from mulin.core.meetings.forms.preparation import MeetingInvitationForm, RelayedAnswerForm
from mulin.core.meetings.views.page_context import (
    build_preparation_guard,
    get_managed_meeting_or_404,
    list_groups_in_meeting_area,
)
from mulin.core.meetings.views.record import build_meeting_subject
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action


@declare_page_access(verb="meeting.call", post=True)
def add_meeting_invitation(request: Request, number: str) -> HttpResponse:
    """Show and handle the invitation form, beside those already invited; it reopens for the next invitee."""
    meeting = get_managed_meeting_or_404(request, number)
    by = request.viewer
    now = timezone.now()
    units = list_groups_in_meeting_area(meeting).filter(answers=True)  # those to which matters can be assigned

    def send_invitation(form: MeetingInvitationForm) -> str:
        """Invite the chosen office holder or unit, and return the URL to redirect to."""
        actions.invite_to_meeting(number=number, by=by, now=now, **form.cleaned_data)
        return reverse("meetings:invitations", args=[number])

    def build_sidebar_context() -> dict[str, object]:
        return {
            "guests": queries.list_meeting_invitees(meeting),
            "needed": queries.list_uninvited_responsible_units(meeting, units),
            # Show the meeting as not yet over: an invitee who has not arrived gets a link to record the answer,
            # instead of being marked absent.
            "running": True,
        }

    subject = build_meeting_subject(meeting, context=build_sidebar_context, facts="meetings/invitation_facts.html")
    action = Action(
        _("邀请参会"),
        send_invitation,
        partial(MeetingInvitationForm, offices=queries.list_offices_for_meeting(meeting, now), units=units),
        guard=build_preparation_guard(meeting),
        note=_("请邀请有决定权的人员。受邀方、答复和到会情况都会公开。"),
        success=_("已邀请。"),
        button=_("发出邀请"),
    )
    return serve_action(request, subject, action)


@declare_page_access(verb="meeting.call", post=True)
def record_invitation_answer(request: Request, number: str, invited: UUID) -> HttpResponse:
    """Show and handle the form that records an invitee's answer."""
    meeting = get_managed_meeting_or_404(request, number)
    by = request.viewer
    now = timezone.now()
    invitees = queries.list_meeting_invitees(meeting)
    invitee = next((candidate for candidate in invitees if candidate.row.uuid == invited), None)
    if invitee is None:
        raise Http404

    action = Action(
        _("登记答复"),
        lambda form: actions.answer_invitation(number=number, invited=invited, by=by, now=now, **form.cleaned_data),
        partial(RelayedAnswerForm, initial={"answer": invitee.row.answer, "words": invitee.words}),
        guard=build_preparation_guard(meeting),
        note=_("答复会显示在会议的公开页面上。"),
        success=_("答复已登记。"),
        edits=True,  # the form opens with the stored answer, and only the fields that the user changes are applied
    )
    # The page shows a subject's `number` as its subtitle, which here should say whose answer this is.
    subject = replace(build_meeting_subject(meeting), number=invitee.title)
    return serve_action(request, subject, action)
