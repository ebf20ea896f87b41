"""What a meeting asks of a unit: an answer to its invitation, a report on a duty. The keeper may write either."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.forms.after import ReportForm
from mulin.apps.deliberation.models import Duty
from mulin.core import gate
from mulin.core.meetings.actions import answer_invitation
from mulin.core.meetings.forms.preparing import AnswerForm
from mulin.core.meetings.models import Invitation
from mulin.core.meetings.views.asked import done
from mulin.core.pages import Request, page
from mulin.core.submit import status


@page(signed_in=True, post=True)
def invitation(request: Request, uuid: UUID) -> HttpResponse:
    """Comes, sends somebody, or does not come."""
    by, now = request.viewer, timezone.now()
    row = gate.get(Invitation.objects.select_related("meeting__thread", "unit", "office"), by, "answer", uuid=uuid)
    number, form = row.meeting.thread.number, AnswerForm(request.POST or None, initial={"answer": row.answer})
    when = row.meeting.starts_at.isoformat() if row.meeting.starts_at else ""
    if request.POST.get("when", when) != when:
        form.add_error(None, _("您打开以后，开会的时间改了。请看过新的时间再答复。"))
    if done(form, lambda data: answer_invitation(number=number, invited=uuid, by=by, now=now, **data)):
        messages.success(request, _("答复记下了。"))
        return redirect("deliberation:meeting", number)
    context = {"invitation": row, "meeting": row.meeting, "form": form, "when": when}
    return render(request, "deliberation/invitation.html", context, status=status(request))


@page(signed_in=True, post=True)
def duty(request: Request, uuid: UUID) -> HttpResponse:
    """A duty that belongs to no matter is done."""
    by, now = request.viewer, timezone.now()
    row = gate.get(Duty.objects.select_related("resolution__thread", "owner"), by, "report", uuid=uuid, number="")
    number, form = row.resolution.thread.number, ReportForm(request.POST or None)
    if done(form, lambda data: actions.finish_duty(number=number, duty=uuid, by=by, now=now, **data)):
        messages.success(request, _("记下了。"))
        return redirect("deliberation:resolution", number)
    return render(request, "deliberation/duty.html", {"duty": row, "form": form}, status=status(request))
