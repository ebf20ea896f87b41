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


def require_vote_shortfall_confirmed(motion: Motion, answer: str) -> None:
    """Ask for confirmation if fewer votes were counted than voters present, unless `answer` confirms that gap.

    Raises
    ------
    Choices
        Votes are missing.
    """
    votes = sum(count.yes + count.no + count.abstain + count.invalid for count in motion.counts.all())
    voters_present = motion.counted
    missing_votes = voters_present - votes
    params = {"present": voters_present, "votes": votes, "n": missing_votes}
    confirmation_key = f"missing:{missing_votes}"  # it holds the number, so that another gap is asked about again
    if missing_votes and answer != confirmation_key:
        question = _(
            "在场人员中有 %(present)s 人有表决权，票数合计 %(votes)s 票，相差 %(n)s 票，请重新清点。"
            "如有人离场，请先登记“离场”。"
        )
        label = _("已核对，%(n)s 人未表决") % params
        note = ""
        raise Choices(question % params, [(confirmation_key, label, note)])


def _build_count_correction_action(request: Request, record: MeetingRecord, motion: UUID) -> Action:
    motion_state = record.room_state.motions[str(motion)]
    counts = motion_state.vote.counts if motion_state.vote else ()
    initial = {}
    for count in counts:
        for name in COUNT_FIELD_LABELS:
            initial[f"{count.channel}_{name}"] = getattr(count, name)

    # An owners' meeting also counts floor area: `area` is that of all who voted, `area_yes` that of those in favour.
    initial["area"] = sum(count.area for count in counts)
    initial["area_yes"] = sum(count.area_yes for count in counts)
    initial["based_on"] = len(motion_state.earlier)  # lets the action notice a correction made meanwhile

    def save_correction(form: CountCorrectionForm) -> None:
        data = form.cleaned_data
        by = request.viewer
        now = timezone.now()
        fields = {name: data[name] for name in ("counts", "reason", "based_on", "act")}
        try:
            # One transaction around both calls: asking about missing votes raises, which rolls the correction back.
            with write_to_register(by=by, now=now):
                corrected = actions.correct_vote_count(
                    number=record.meeting.thread.number, motion=motion, by=by, now=now, **fields
                )
                # `pick` is empty at first. After the question about missing votes, it is the key of the user's answer.
                require_vote_shortfall_confirmed(corrected, answer=data["pick"])
        except Choices as question:
            form.choices = question.choices  # the page shows them with the refusal
            raise

    return Action(
        _("更正票数"),
        save_correction,
        partial(
            CountCorrectionForm,
            initial=initial,
            channels=vote_counts.get_meeting_procedure(record.meeting_state).channels,
        ),
        note=_("更正前后的票数都会公开。已公布的纪要和已张贴的结果，需要另行修改。"),
        success=_("票数已更正。"),
        intro="deliberation/count_intro.html",
        fields="deliberation/count_fields.html",
        edits=True,
    )


@declare_page_access(verb="meeting.call", post=True)
def edit_vote_count(request: Request, number: str, motion: UUID) -> HttpResponse:
    """Correct a motion's vote figures or, with `?do=reopen`, reopen a motion whose vote was invalid."""
    meeting = get_managed_meeting_or_404(request, number)
    gate.get_visible_or_404(meeting.motions.all(), request.viewer, "read", uuid=motion)  # only to refuse with a 404
    record = load_meeting_record(meeting)
    motion_state = record.room_state.motions[str(motion)]

    is_reopening = "reopen" in request.POST or get_requested_action(request) == "reopen"
    subject = build_meeting_subject(
        meeting,
        lambda: {
            "motion": motion_state,
            "account": vote_counts.describe_motion_result(record.meeting_state, motion_state),
            "doubt": vote_counts.find_reason_vote_is_invalid(record.meeting_state, motion_state),
            "reopening": is_reopening,
            "by_area": vote_counts.get_meeting_procedure(record.meeting_state).by_area,
            "act": uuid4(),
        },
    )
    if meeting.state not in HELD_STATES:
        subject = replace(subject, url=reverse("deliberation:room", args=[number]))
    if not motion_state.vote and request.method != "POST":
        return redirect(subject.url)

    reopen_action = Action(
        _("重新审议动议"),
        lambda _form: actions.reopen_motion(number=number, motion=motion, by=request.viewer, now=timezone.now()),
        note=_("本次表决作废，动议须重新表决。原票数保留在公开台账中。"),
        success=_("本次表决已作废，动议将重新审议。"),
        intro="deliberation/count_intro.html",
    )
    action = reopen_action if is_reopening else _build_count_correction_action(request, record, motion)
    return serve_action(request, subject, action)
