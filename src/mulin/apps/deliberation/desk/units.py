"""Pages on which a unit, or the meeting's organiser for it, answers an invitation or reports on a duty."""

from __future__ import annotations

from functools import partial
from uuid import UUID

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.forms.post_meeting import DutyReportForm
from mulin.apps.deliberation.models import Duty, Resolution
from mulin.core import gate
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.meetings.actions import answer_invitation
from mulin.core.meetings.forms.preparation import InvitationAnswerForm
from mulin.core.meetings.models import Invitation
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, Link, Record, serve_action, serve_record


@declare_page_access(signed_in=True, post=True)
def answer_meeting_invitation(request: Request, uuid: UUID) -> HttpResponse:
    """Record whether an invitee attends a meeting, sends somebody else or declines."""
    by = request.viewer
    now = timezone.now()
    invitation = gate.get_visible_or_404(
        Invitation.objects.select_related("meeting__thread", "unit", "office"), by, "answer", uuid=uuid
    )
    meeting = invitation.meeting
    number = invitation.meeting.thread.number
    start_time = meeting.starts_at.isoformat() if meeting.starts_at else ""

    def save_answer(form: InvitationAnswerForm) -> None:
        # The form carries the start time it showed, so nobody accepts a meeting that has since been moved.
        shown_start_time = request.POST.get("when", start_time)
        require(shown_start_time == start_time, _("会议时间已变更，请确认新的时间后再答复。"))
        answer_invitation(number=number, invited=uuid, by=by, now=now, **form.cleaned_data)

    page_name = "meetings:keep" if gate.has_permission(by, "keep", meeting) else "deliberation:meeting"
    subject = ActionSubject(
        title=translate_stored_text(meeting.title),
        url=reverse(page_name, args=[number]),
        number=number,
        facts="deliberation/invitation_facts.html",
        context=lambda: {"invitation": invitation, "meeting": meeting, "when": start_time},
    )
    action = Action(
        _("答复会议邀请"),
        save_answer,
        partial(InvitationAnswerForm, initial={"answer": invitation.answer}),
        note=_("答复会显示在会议的公开页面上。"),
        success=_("答复已登记。"),
        button=_("提交答复"),
        intro="deliberation/invitation_intro.html",
        edits=True,
    )
    return serve_action(request, subject, action)


@declare_page_access(signed_in=True, post=True)
def report_duty_done(request: Request, uuid: UUID) -> HttpResponse:
    """Report a duty that belongs to no matter as done; a duty that cannot be reported now is only shown."""
    by = request.viewer
    now = timezone.now()
    # A duty's `number` is that of its matter, so `number=""` finds only duties without one.
    duty = gate.get_visible_or_404(
        Duty.objects.select_related("resolution__thread", "owner"), by, "report", uuid=uuid, number=""
    )
    number = duty.resolution.thread.number

    is_organiser = gate.has_permission(by, "keep", duty.resolution)
    page_name = "deliberation:resolution_desk" if is_organiser else "deliberation:resolution"
    record = Record(
        title=duty.what,
        url=reverse(page_name, args=[number]),
        number=number,
        template="deliberation/duty_record.html",
        facts="deliberation/duty_facts.html",
        context=lambda: {"duty": duty},
    )

    can_be_reported = not duty.done_at and duty.resolution.state == Resolution.State.IN_FORCE
    if request.method != "POST" and not can_be_reported:
        return serve_record(request, record, next_step=Link(_("查看决议"), record.url))

    action = Action(
        _("办结"),
        lambda form: actions.record_duty_done(number=number, duty=uuid, by=by, now=now, **form.cleaned_data),
        DutyReportForm,
        note=_("办理情况会显示在决议的公开页面上，提交后不能修改。"),
        success=_("已办结。"),
    )
    return serve_action(request, record, action)
