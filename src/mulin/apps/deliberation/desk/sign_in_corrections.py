"""Correcting a sign-in that was recorded for the wrong person (记错人了)."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from uuid import UUID

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.access.views.wrong_person import serve_record_reassignment_page
from mulin.core.meetings import actions
from mulin.core.meetings.actions.corrections import require_sign_ins_unused
from mulin.core.meetings.models import Attendance
from mulin.core.meetings.queries import load_meeting_state
from mulin.core.meetings.rules.corrections import require_sign_in_removable
from mulin.core.meetings.views.record import build_meeting_subject
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, serve_action
from mulin.core.workbench.action_pages import get_requested_action


def _build_removal_action(request: Request, attendee: Attendance, number: str, now: datetime) -> Action:
    def require_removable() -> None:
        require_sign_ins_unused([attendee])
        require_sign_in_removable(load_meeting_state(attendee.meeting), str(attendee.uuid))

    return Action(
        _("删除签到"),
        lambda _form: actions.remove_sign_in(number=number, seat=attendee.uuid, by=request.viewer, now=now),
        note=_("到会人数将减少 1 人，其他人的签到号不变。已完成的表决将重新核算，如人数或票数不符，须重新表决。"),
        success=_("已删除%(name)s的签到。") % {"name": attendee.name},
        intro="deliberation/strike_seat_intro.html",
        guard=require_removable,
    )


def _serve_sign_in_removal(request: Request, attendee: Attendance, number: str, removal: Action) -> HttpResponse:
    subject = build_meeting_subject(attendee.meeting, lambda: {"seat": attendee})
    if attendee.meeting.thread.public:  # a meeting that was written up afterwards has no room
        subject = replace(subject, url=reverse("deliberation:room", args=[number]))
    return serve_action(request, subject, removal)


@declare_page_access(verb="meeting.call", post=True)
def correct_sign_in(request: Request, number: str, seat: UUID) -> HttpResponse:
    """Move a sign-in from a namesake to the right person, or delete the sign-in of somebody who never came."""
    viewer = request.viewer
    now = timezone.now()
    attendees = Attendance.objects.select_related("meeting", "person__place")
    attendee = gate.get_visible_or_404(attendees, viewer, "read", uuid=seat, meeting__thread__number=number)
    removal = _build_removal_action(request, attendee, number, now)

    # The link below asks for the removal with `?do=strike`. An earlier version of the page posted a field "strike".
    wants_removal = "strike" in request.POST or get_requested_action(request) == "strike"
    if wants_removal:
        return _serve_sign_in_removal(request, attendee, number, removal)

    signed_in_as = attendee.name
    if attendee.person and gate.has_permission(viewer, "read", attendee.person):  # she may have moved away since
        signed_in_as = f"{attendee.name} · {attendee.person.place.title}"

    subject = build_meeting_subject(attendee.meeting)
    removal_link = Link(_("删除签到"), "?do=strike", icon="trash-2", group=_("实际无人到会？"))
    # The page quotes the record (`what`), names who has it now (`was`) and lists the effects of the move (`then`).
    # `instead` is offered as another remedy, under the heading of its `group`.
    return serve_record_reassignment_page(
        request,
        subject,
        _("更正签到人"),
        what=attendee.meeting.title,
        was=signed_in_as,
        at=attendee.meeting.starts_at or now,
        then=[_("到会人数不变，该签到号下的发言和表决记录保留。")],
        move=lambda person, _form: actions.reassign_meeting_sign_in(
            number=number, seat=seat, person=person, by=viewer, now=now
        ),
        instead=removal_link if removal.is_offered else None,
    )
