"""Deliberation's part of a meeting's staff page: minutes, votes, opinions, follow-up meeting and printouts."""

from __future__ import annotations

import re
from functools import partial
from typing import Any
from uuid import UUID

from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext, pgettext_lazy

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.actions.follow_ups import arrange_follow_up_meeting
from mulin.apps.deliberation.desk.paper_votes import build_paper_vote_action
from mulin.apps.deliberation.desk.ratings import build_ratings_action
from mulin.apps.deliberation.forms.post_meeting import (
    AnnotateMinutesForm,
    ConfirmMinutesForm,
    CreateResolutionForm,
    FollowUpMeetingForm,
    MinutesForm,
    MinutesObjectionForm,
)
from mulin.apps.deliberation.queries.post_meeting import MeetingFollowUp, load_meeting_follow_up
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.drafts import DRAFT_MEETING_KINDS
from mulin.core.meetings.forms.scheduling import group_procedure_choices
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.queries import list_procedures_in_force
from mulin.core.meetings.views.history import Heading
from mulin.core.meetings.views.page_context import get_managed_meeting_or_404
from mulin.core.meetings.views.record import MeetingNextStep, MeetingRecordExtension, build_meeting_subject
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, serve_action

NEXT_MEETING_KIND = {"talk": "council", "hearing": "council", "council": "appraisal"}
NEXT_MEETING_NAME = {"talk": "恳谈会", "council": "议事会", "appraisal": "评议会"}
MEETING_NAME = re.compile("恳谈会|听证会|议事会|评议会")
HEADINGS: dict[str, Heading] = {
    "motion_moved": ("", "megaphone"),
    "motion_withdrawn": (pgettext_lazy("history", "撤回动议"), "undo-2"),
    "counted": ("", "vote"),
    "count_corrected": ("", "pencil-line"),
    "motion_reopened": (pgettext_lazy("history", "重新审议动议"), "rotate-ccw"),
    "opinion_answered": ("", "send"),
    "remark_noted": (gettext_lazy("会上登记诉求"), "inbox"),
}


def _build_minutes_actions(held: MeetingFollowUp, by: Viewer) -> dict[str, Action]:
    number = held.meeting.thread.number
    version = held.minutes.version if held.minutes else 0
    group = _("会议纪要")
    unconfirmed = held.minutes is not None and not held.confirmed

    def build_form(data: Any = None, files: Any = None) -> MinutesForm:
        return MinutesForm(data, files, initial={"text": held.text() if data is None else "", "based_on": version})

    def save_confirmation(form: ConfirmMinutesForm) -> None:
        data = form.cleaned_data
        data |= {name: [UUID(one) for one in data[name]] for name in ("signed", "refused")}
        meetings.confirm_minutes(number=number, by=by, now=held.now, **data)

    def record_objection(form: MinutesObjectionForm) -> None:
        data = form.cleaned_data | {"seat": UUID(form.cleaned_data["seat"])}
        meetings.object_to_minutes(number=number, by=by, now=held.now, **data)

    post = partial(
        Action,
        run=lambda form: meetings.post_minutes(number=number, by=by, now=held.now, **form.cleaned_data),
        form=build_form,
        success=_("纪要已公布。"),
        group=group,
        intro="deliberation/minutes_intro.html",
        draft=f"minutes-{number}",
        edits=True,
    )
    return {
        "minutes": post(
            _("公布纪要"),
            offered=held.minutes is None,
            note=_("纪要会公开。到会人员签字确认以前，仍可修改。"),
            paper=_("签到表"),
            icon="file-text",
        ),
        "confirm": Action(
            _("确认纪要"),
            save_confirmation,
            lambda *sent: ConfirmMinutesForm(
                *sent,
                seats=[seat for seat in held.seats if str(seat.uuid) in held.state.attendees],
                initial={"version": version},
            ),
            offered=unconfirmed,
            note=_("请先打印纪要，由到会人员签字。确认后不能再修改，只能补充说明。"),
            paper=_("表决票、评议票和对纪要的异议"),
            success=_("纪要已确认。"),
            icon="shield-check",
            group=group,
        ),
        "correct": post(
            _("修改纪要"),
            offered=unconfirmed,
            note=_("新稿会立即公开，此前各稿保留在公开台账中。"),
            button=_("公布纪要"),
            icon="pencil-line",
        ),
        "objection": Action(
            _("登记纪要异议"),
            record_objection,
            lambda *sent: MinutesObjectionForm(*sent, seats=held.seats),
            offered=unconfirmed,
            note=_("异议内容随纪要公开，不显示提出人。"),
            icon="triangle-alert",
            group=group,
        ),
        "annotate": Action(
            _("补充说明"),
            lambda form: meetings.annotate_minutes(number=number, by=by, now=held.now, **form.cleaned_data),
            AnnotateMinutesForm,
            offered=held.confirmed,
            note=_("说明附在纪要后面公开，不能撤回。"),
            icon="pencil-line",
            group=group,
        ),
    }


def _propose_follow_up(meeting: Meeting) -> dict[str, str]:
    """Return the next step of the three meetings, for residents or for a branch, on the same subject and room."""
    procedure = NEXT_MEETING_KIND.get(meeting.kind, "talk")
    is_party_work = meeting.procedure.startswith("party_") or (
        not meeting.procedure and meeting.convenor is not None and meeting.convenor.kind == GroupKind.BRANCH
    )
    title = MEETING_NAME.sub(NEXT_MEETING_NAME[procedure], meeting.title)
    return {"procedure": f"party_{procedure}" if is_party_work else procedure, "title": title, "room": meeting.room}


def _build_post_meeting_actions(held: MeetingFollowUp, by: Viewer) -> dict[str, Action]:
    meeting = held.meeting
    number = held.meeting.thread.number

    def create_resolution_from_form(form: CreateResolutionForm) -> str:
        data = form.cleaned_data | {"motion": UUID(form.cleaned_data["motion"])}
        made = actions.create_resolution(number=number, by=by, now=held.now, **data)
        return reverse("deliberation:resolution_desk", args=[made.thread.number])

    def create_follow_up_from_form(form: FollowUpMeetingForm) -> str:
        follow_up = arrange_follow_up_meeting(
            number=number, plan=form.build_plan(), by=by, now=held.now, key=form.cleaned_data["key"]
        )
        return reverse("meetings:keep", args=[follow_up.thread.number])

    return _build_minutes_actions(held, by) | {
        "resolve": Action(
            _("形成决议"),
            create_resolution_from_form,
            partial(CreateResolutionForm, motions=[(str(row.uuid), row.text[:120]) for row in held.open_motions]),
            offered=bool(held.open_motions),
            note=_("决议有自己的编号和公开页面。下一步明确承办单位和办理时限。"),
            success=_("已形成决议。"),
            icon="scale",
            group=_("会后办理"),
        ),
        "carry": Action(
            _("召开后续会议"),
            create_follow_up_from_form,
            lambda *sent: FollowUpMeetingForm(
                *sent,
                procedures=group_procedure_choices(list_procedures_in_force(held.today)),
                initial=_propose_follow_up(meeting),
            ),
            note=_("本次会议涉及的事项会列入新会议的议程。会议名称、时间和地点会公开。"),
            success=_("后续会议已新建。"),
            button=_("新建会议"),
            icon="calendar-days",
            group=_("会后办理"),
        ),
    }


def _list_printout_links(held: MeetingFollowUp) -> list[Link]:
    state = held.state
    before = not held.over and held.meeting.state != Meeting.State.CANCELLED and state.items
    votes = before and state.procedure and state.procedure.majority
    papers = (
        (before and state.starts_at, _("通知"), "notice", ""),
        (before and state.starts_at, _("大幅通知（A3）"), "notice", "?paper=A3"),
        (before, _("议程和材料"), "agenda", ""),
        (before, _("签到表"), "sign-in", ""),
        (before, _("发言条"), "slips", ""),
        (votes, _("表决票"), "ballots", ""),
        (votes, _("计票单"), "tally", ""),
        (held.minutes, _("会议纪要"), "minutes", ""),
        (held.over, _("会议结果"), "result", ""),
        (held.over, _("承诺落实情况"), "promises", ""),
    )
    number = held.meeting.thread.number
    return [
        Link(
            label,
            reverse("deliberation:paper_pdf", args=[number, name]) + query,
            "printer",
            _("打印"),
            frequent=name in {"sign-in", "minutes"},
        )
        for ready, label, name, query in papers
        if ready
    ]


def _find_post_meeting_step(held: MeetingFollowUp, opinions: Link) -> MeetingNextStep | None:
    """Return the next step to suggest after a meeting: minutes, answers, a resolution or confirmation."""
    if held.minutes is None and held.state.procedure:
        return MeetingNextStep("minutes", _("纪要初稿已按会场记录生成，请核对后公布。"))
    if n := held.unanswered:
        text = ngettext(
            "还有 %(n)s 条意见待答复，全部答复后决议才能公示。", "还有 %(n)s 条意见待答复，全部答复后决议才能公示。", n
        )
        return MeetingNextStep(opinions, text % {"n": n})
    if n := len(held.open_motions):
        text = ngettext("有 %(n)s 项通过的动议尚未形成决议。", "有 %(n)s 项通过的动议尚未形成决议。", n)
        return MeetingNextStep("resolve", text % {"n": n})
    if held.minutes and not held.confirmed:
        return MeetingNextStep(
            "confirm", _("第 %(n)s 稿纪要已公布，请到会人员签字确认。") % {"n": held.minutes.version}
        )
    return None


def build_meeting_page_additions(request: Request, meeting: Meeting) -> MeetingRecordExtension:
    """Return the actions, links and results that deliberation adds to a meeting's staff page."""
    held = load_meeting_follow_up(meeting, now=timezone.now())
    address = reverse("deliberation:opinions", args=[meeting.thread.number])
    opinions = Link(_("答复意见"), address, "send", _("会后办理"))
    found = build_paper_vote_action(meeting, held.state, request.viewer, held.now)
    turn = _find_post_meeting_step(held, opinions) if held.over else None
    decides_drafts = meeting.kind in DRAFT_MEETING_KINDS
    if decides_drafts and found and found["vote"].offered and not held.record.room_state.undecided:
        turn = MeetingNextStep("vote", _("会后按签到表和计票单登记表决结果，也可以进入会场实时记录。"), first=True)

    ratings = build_ratings_action(meeting, held.state, request.viewer, held.now)
    if ratings.offered and held.over and not held.record.room_state.appraisals:
        turn = MeetingNextStep("ratings", _("按评议票登记每人的评议意见。"))

    later_actions = _build_post_meeting_actions(held, request.viewer) if held.over else {}
    if not meeting.thread.public:  # minutes are published, and a record that was entered afterwards is not
        later_actions = {name: action for name, action in later_actions.items() if name == "carry"}

    return MeetingRecordExtension(
        actions={**found, "ratings": ratings, **later_actions},
        links=[*([opinions] if held.opinions else []), *_list_printout_links(held)],
        turn=turn,
        template="deliberation/results.html",
        context={"held": held},
        headings=HEADINGS,
    )


@declare_page_access(verb="meeting.call", post=True)
def serve_legacy_minutes_page(request: Request, number: str, what: str = "") -> HttpResponse:
    """Redirect the former post-meeting page to the meeting's record, while still accepting its forms."""
    held = load_meeting_follow_up(get_managed_meeting_or_404(request, number), now=timezone.now())
    if not (held.over and held.meeting.thread.public):
        raise Http404
    subject = build_meeting_subject(held.meeting)
    action = _build_post_meeting_actions(held, request.viewer).get(what)
    if request.method != "POST":
        return redirect(f"{subject.url}?do={what}" if action else subject.url)
    if action is None:
        raise Http404
    return serve_action(request, subject, action, what)
