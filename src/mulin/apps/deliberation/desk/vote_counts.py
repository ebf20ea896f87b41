"""The staff page on which a motion's vote count is compared with attendance, corrected or voided."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from uuid import UUID, uuid4

from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.desk.submissions import Choices
from mulin.apps.deliberation.forms.room import COUNT_FIELD_LABELS, CountCorrectionForm
from mulin.apps.deliberation.models import Motion
from mulin.apps.deliberation.queries.meeting import MeetingRecord, load_meeting_record
from mulin.apps.deliberation.rules import vote_counts
from mulin.core import gate
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.meetings.views.page_context import get_managed_meeting_or_404
from mulin.core.meetings.views.record import build_meeting_subject
from mulin.core.records.writing import write_to_register
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import get_requested_action


def confirm_missing_votes(motion: Motion, answer: str) -> None:
    """Ask for confirmation if fewer votes were counted than voters present, unless `answer` confirms that gap.

    Raises
    ------
    Choices
        Votes are missing.
    """
    votes = sum(one.yes + one.no + one.abstain + one.invalid for one in motion.counts.all())
    facts = {"present": motion.counted, "votes": votes, "n": motion.counted - votes}
    key = f"missing:{facts['n']}"
    if facts["n"] and answer != key:
        said = _(
            "在场能投票的有 %(present)s 位，只数到 %(votes)s 票，还差 %(n)s 位。请再数一遍；有人走了，先记“走了”。"
        )
        raise Choices(said % facts, [(key, _("数过了，这 %(n)s 位没有表决") % facts, "")])


def _build_count_correction_action(request: Request, read: MeetingRecord, motion: UUID) -> Action:
    moved = read.said.motions[str(motion)]
    counts = moved.vote.counts if moved.vote else ()
    initial = {f"{one.channel}_{name}": getattr(one, name) for one in counts for name in COUNT_FIELD_LABELS}
    initial |= {name: sum(getattr(one, name) for one in counts) for name in ("area", "area_yes")}

    def save_correction(form: CountCorrectionForm) -> None:
        data, by, now = form.cleaned_data, request.viewer, timezone.now()
        facts = {name: data[name] for name in ("counts", "reason", "based_on", "act")}
        try:
            with write_to_register(by=by, now=now):
                row = actions.correct_vote_count(
                    number=read.meeting.thread.number, motion=motion, by=by, now=now, **facts
                )
                confirm_missing_votes(row, data["pick"])
        except Choices as question:
            form.choices = question.choices
            raise

    return Action(
        _("更正票数"),
        save_correction,
        partial(CountCorrectionForm, initial=initial, channels=vote_counts.get_meeting_procedure(read.held).channels),
        note=_("更正前后的票数都会公开。已公布的纪要和已张贴的结果，需要另行修改。"),
        success=_("票数已更正。"),
        intro="deliberation/count_intro.html",
        fields="deliberation/count_fields.html",
    )


@declare_page_access(verb="meeting.call", post=True)
def edit_vote_count(request: Request, number: str, motion: UUID) -> HttpResponse:
    """Correct a motion's vote figures or, with `?do=reopen`, reopen a motion whose vote was invalid."""
    meeting = get_managed_meeting_or_404(request, number)
    gate.get_visible_or_404(meeting.motions.all(), request.viewer, "read", uuid=motion)
    read = load_meeting_record(meeting)
    moved = read.said.motions[str(motion)]
    reopening = "reopen" in request.POST or get_requested_action(request) == "reopen"
    subject = build_meeting_subject(
        meeting,
        lambda: {
            "motion": moved,
            "account": vote_counts.describe_motion_result(read.held, moved),
            "doubt": vote_counts.find_vote_invalidity(read.held, moved),
            "reopening": reopening,
            "by_area": vote_counts.get_meeting_procedure(read.held).by_area,
            "act": uuid4(),
        },
    )
    if meeting.state not in HELD_STATES:
        subject = replace(subject, url=reverse("deliberation:room", args=[number]))
    if not moved.vote and request.method != "POST":
        return redirect(subject.url)
    reopen = Action(
        _("重新审议动议"),
        lambda _form: actions.reopen_motion(number=number, motion=motion, by=request.viewer, now=timezone.now()),
        note=_("这次表决作废，动议需要重新表决。原票数留在公开台账。"),
        success=_("这次表决不算，重新来议。"),
        intro="deliberation/count_intro.html",
    )
    return serve_action(
        request, subject, reopen if reopening else _build_count_correction_action(request, read, motion)
    )
