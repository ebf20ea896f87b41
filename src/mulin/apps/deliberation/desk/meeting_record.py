"""Deliberation's part of a meeting's staff page: minutes, votes, opinions, follow-up meeting and printouts.

A `MeetingFollowUp` (`follow_up`) is not another meeting. It holds this meeting's state and what is left to do after it.
"""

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
from mulin.core.meetings.rules.ending import require_minutes_confirmed, require_minutes_unconfirmed
from mulin.core.meetings.views.history import Heading
from mulin.core.meetings.views.page_context import get_managed_meeting_or_404
from mulin.core.meetings.views.record import MeetingNextStep, MeetingRecordExtension, build_meeting_subject
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, serve_action
from mulin.core.workbench.handing_over import find_step_side
from mulin.core.worklog.queries import list_rating_totals

# A subject usually passes through three meetings: it is discussed at a talk or a hearing, decided at a council, and
# the outcome is rated at an appraisal.
NEXT_MEETING_KIND = {"talk": "council", "hearing": "council", "council": "appraisal"}
NEXT_MEETING_NAME = {"talk": "恳谈会", "council": "议事会", "appraisal": "评议会"}
MEETING_NAME = re.compile("恳谈会|听证会|议事会|评议会")
_MOTION_LABEL_LENGTH = 120
HEADINGS: dict[str, Heading] = {
    "motion_moved": ("", "megaphone"),
    "motion_withdrawn": (pgettext_lazy("history", "撤回动议"), "undo-2"),
    "counted": ("", "vote"),
    "count_corrected": ("", "pencil-line"),
    "motion_reopened": (pgettext_lazy("history", "重新审议动议"), "rotate-ccw"),
    "opinion_answered": ("", "send"),
    "opinion_answer_corrected": ("", "pencil-line"),
    "opinion_struck": ("", "undo-2"),
    "appraisal_corrected": ("", "pencil-line"),
    "remark_noted": (gettext_lazy("会上登记诉求"), "inbox"),
}


def _build_minutes_actions(follow_up: MeetingFollowUp, by: Viewer) -> dict[str, Action]:
    number = follow_up.meeting.thread.number
    version = follow_up.minutes.version if follow_up.minutes else 0
    group = _("会议纪要")
    require_unconfirmed = partial(require_minutes_unconfirmed, follow_up.state)

    def build_form(data: Any = None, files: Any = None) -> MinutesForm:
        text = follow_up.text()
        if data is not None and not follow_up.minutes:
            # A sent form takes its initial text as public already. Of a draft, that holds only for the head, which
            # names the office holders and the staff.
            text, _heading, _items = text.partition("\n一、")
        return MinutesForm(data, files, initial={"text": text, "based_on": version})

    def build_confirmation_form(*form_args: Any) -> ConfirmMinutesForm:
        attended_seats = [seat for seat in follow_up.seats if str(seat.uuid) in follow_up.state.attendees]
        return ConfirmMinutesForm(*form_args, seats=attended_seats, initial={"version": version})

    def save_confirmation(form: ConfirmMinutesForm) -> None:
        data = form.cleaned_data
        for field in ("signed", "refused"):
            data[field] = [UUID(seat_uuid) for seat_uuid in data[field]]
        meetings.confirm_minutes(number=number, by=by, now=follow_up.now, **data)

    def record_objection(form: MinutesObjectionForm) -> None:
        data: dict[str, Any] = form.cleaned_data | {"seat": UUID(form.cleaned_data["seat"])}
        meetings.object_to_minutes(number=number, by=by, now=follow_up.now, **data)

    build_post_action = partial(
        Action,
        run=lambda form: meetings.post_minutes(number=number, by=by, now=follow_up.now, **form.cleaned_data),
        form=build_form,
        success=_("纪要已公布。"),
        group=group,
        intro="deliberation/minutes_intro.html",
        draft=f"minutes-{number}",
        edits=True,
    )
    return {
        "minutes": build_post_action(
            _("公布纪要"),
            offered=follow_up.minutes is None,
            note=_("纪要会公开。到会人员签字确认以前，仍可修改。"),
            paper=_("签到表"),
            icon="file-text",
        ),
        "confirm": Action(
            _("确认纪要"),
            save_confirmation,
            build_confirmation_form,
            guard=require_unconfirmed,
            note=_("请先打印纪要，由到会人员签字。确认后不能再修改，只能补充说明。"),
            paper=_("表决票、评议票和对纪要的异议"),
            success=_("纪要已确认。"),
            icon="shield-check",
            group=group,
        ),
        "correct": build_post_action(
            _("修改纪要"),
            guard=require_unconfirmed,
            note=_("新稿会立即公开，此前各稿保留在公开台账中。"),
            button=_("公布纪要"),
            icon="pencil-line",
        ),
        "objection": Action(
            _("登记纪要异议"),
            record_objection,
            lambda *form_args: MinutesObjectionForm(*form_args, seats=follow_up.seats),
            guard=require_unconfirmed,
            note=_("异议内容随纪要公开，不显示提出人。"),
            icon="triangle-alert",
            group=group,
        ),
        "annotate": Action(
            _("补充说明"),
            lambda form: meetings.annotate_minutes(number=number, by=by, now=follow_up.now, **form.cleaned_data),
            AnnotateMinutesForm,
            guard=partial(require_minutes_confirmed, follow_up.state),
            note=_("说明附在纪要后面公开，不能撤回。"),
            icon="pencil-line",
            group=group,
        ),
    }


def _propose_follow_up(meeting: Meeting) -> dict[str, str]:
    """Return the initial data of the form for the next meeting on the same subject: procedure, title and room.

    For example, after 停车恳谈会 (a talk) it proposes 停车议事会 (a council). A Party branch has its own procedure for
    each kind of meeting, whose code begins with "party_".
    """
    next_kind = NEXT_MEETING_KIND.get(meeting.kind, "talk")
    if meeting.procedure:
        is_party_work = meeting.procedure.startswith("party_")
    else:
        is_party_work = meeting.convenor is not None and meeting.convenor.kind == GroupKind.BRANCH

    procedure = f"party_{next_kind}" if is_party_work else next_kind
    title = MEETING_NAME.sub(NEXT_MEETING_NAME[next_kind], meeting.title)
    return {"procedure": procedure, "title": title, "room": meeting.room}


def _build_post_meeting_actions(follow_up: MeetingFollowUp, by: Viewer) -> dict[str, Action]:
    meeting = follow_up.meeting
    number = follow_up.meeting.thread.number

    def create_resolution_from_form(form: CreateResolutionForm) -> str:
        data: dict[str, Any] = form.cleaned_data | {"motion": UUID(form.cleaned_data["motion"])}
        resolution = actions.create_resolution(number=number, by=by, now=follow_up.now, **data)
        return reverse("deliberation:resolution_desk", args=[resolution.thread.number])

    def create_follow_up_from_form(form: FollowUpMeetingForm) -> str:
        next_meeting = arrange_follow_up_meeting(
            number=number, plan=form.build_plan(), by=by, now=follow_up.now, key=form.cleaned_data["key"]
        )
        return reverse("meetings:keep", args=[next_meeting.thread.number])

    motion_choices = [(str(motion.uuid), motion.text[:_MOTION_LABEL_LENGTH]) for motion in follow_up.open_motions]
    return _build_minutes_actions(follow_up, by) | {
        "resolve": Action(
            _("形成决议"),
            create_resolution_from_form,
            partial(CreateResolutionForm, motions=motion_choices),
            offered=bool(follow_up.open_motions),
            note=_("决议有自己的编号和公开页面。下一步明确承办单位和办理时限。"),
            success=_("已形成决议。"),
            icon="scale",
            group=_("会后办理"),
        ),
        "carry": Action(
            _("召开后续会议"),
            create_follow_up_from_form,
            lambda *form_args: FollowUpMeetingForm(
                *form_args,
                procedures=group_procedure_choices(list_procedures_in_force(follow_up.today)),
                initial=_propose_follow_up(meeting),
            ),
            note=_("本次会议涉及的事项会列入新会议的议程。会议名称、时间和地点会公开。"),
            success=_("后续会议已新建。"),
            button=_("新建会议"),
            icon="calendar-days",
            group=_("会后办理"),
        ),
    }


def _list_printout_links(follow_up: MeetingFollowUp) -> list[Link]:
    state = follow_up.state
    is_upcoming = not follow_up.is_over and follow_up.meeting.state != Meeting.State.CANCELLED and bool(state.items)
    has_item_to_decide = any(item.purpose == "decide" for item in state.items.values())
    has_text_to_vote_on = has_item_to_decide or bool(follow_up.record.room_state.motions)
    will_vote = is_upcoming and has_text_to_vote_on and state.procedure and state.procedure.majority
    number = follow_up.meeting.thread.number

    def build_link(label: str, paper: str, *, query: str = "", frequent: bool = False) -> Link:
        url = reverse("deliberation:paper_pdf", args=[number, paper]) + query
        return Link(label, url, "printer", _("打印"), frequent=frequent)

    links = []
    if is_upcoming and state.starts_at:
        links.append(build_link(_("通知"), "notice"))
        links.append(build_link(_("大幅通知（A3）"), "notice", query="?paper=A3"))
    if is_upcoming:
        links.append(build_link(_("议程和材料"), "agenda"))
        links.append(build_link(_("签到表"), "sign-in", frequent=True))
        links.append(build_link(_("发言条"), "slips"))
    if will_vote:
        links.append(build_link(_("表决票"), "ballots"))
        links.append(build_link(_("计票单"), "tally"))
    if follow_up.minutes:
        links.append(build_link(_("会议纪要"), "minutes", frequent=True))
    if follow_up.is_over:
        links.append(build_link(_("会议结果"), "result"))
        links.append(build_link(_("承诺落实情况"), "promises"))
    return links


def _find_post_meeting_step(follow_up: MeetingFollowUp, opinions_link: Link) -> MeetingNextStep | None:
    """Return the next step to suggest after a meeting: minutes, answers, a resolution or confirmation."""
    lacks_minutes = follow_up.minutes is None and follow_up.state.procedure is not None
    if lacks_minutes and not follow_up.state.is_written_up:
        return MeetingNextStep("minutes", _("纪要初稿已按会场记录生成，请核对后公布。"))

    if count := follow_up.unanswered:
        text = ngettext(
            "还有 %(n)s 条意见待答复，全部答复后决议才能公示。",
            "还有 %(n)s 条意见待答复，全部答复后决议才能公示。",
            count,
        )
        return MeetingNextStep(opinions_link, text % {"n": count})

    if count := len(follow_up.open_motions):
        text = ngettext("有 %(n)s 项通过的动议尚未形成决议。", "有 %(n)s 项通过的动议尚未形成决议。", count)
        return MeetingNextStep("resolve", text % {"n": count})

    if follow_up.minutes and not follow_up.confirmed:
        return MeetingNextStep(
            "confirm", _("第 %(n)s 稿纪要已公布，请到会人员签字确认。") % {"n": follow_up.minutes.version}
        )

    if lacks_minutes:
        return MeetingNextStep("minutes", _("会议已补记。如需正式纪要，可核对初稿后公布。"), waits=True)
    return None


def build_meeting_page_additions(request: Request, meeting: Meeting) -> MeetingRecordExtension:
    """Return the actions, links and results that deliberation adds to a meeting's staff page."""
    follow_up = load_meeting_follow_up(meeting, now=timezone.now())
    opinions_url = reverse("deliberation:opinions", args=[meeting.thread.number])
    opinions_link = Link(_("答复意见"), opinions_url, "send", _("会后办理"))
    vote_actions = build_paper_vote_action(meeting, follow_up.state, request.viewer, follow_up.now)

    # Of the three suggestions for the next step, a later one replaces an earlier one.
    next_step = _find_post_meeting_step(follow_up, opinions_link) if follow_up.is_over else None

    # Some kinds of meeting vote only on prepared drafts, so entering the vote from paper is suggested, unless a motion
    # is still open in the live meeting room. `first` puts the suggestion before the meeting's own next step.
    decides_drafts = meeting.kind in DRAFT_MEETING_KINDS
    offers_vote = bool(vote_actions) and vote_actions["vote"].is_offered
    if decides_drafts and offers_vote and not follow_up.record.room_state.undecided:
        next_step = MeetingNextStep("vote", _("会后按签到表和计票单登记表决结果，也可以进入会场实时记录。"), first=True)

    ratings = build_ratings_action(meeting, follow_up.state, request.viewer, follow_up.now)
    lacks_ratings = ratings.is_offered and follow_up.is_over and not follow_up.record.room_state.appraisals
    if lacks_ratings and not list_rating_totals(meeting.thread):
        next_step = MeetingNextStep("ratings", _("按评议票登记每人的评议意见。"))

    later_actions = _build_post_meeting_actions(follow_up, request.viewer) if follow_up.is_over else {}
    if not meeting.thread.public:
        # A meeting that was recorded afterwards is not public. Minutes and resolutions are published, so such a
        # meeting keeps only "carry", the action that arranges the next meeting.
        later_actions = {name: action for name, action in later_actions.items() if name == "carry"}

    opinion_links = [opinions_link] if follow_up.opinions else []
    side = find_step_side(request)
    is_taker = side is not None and side.is_taker  # she may record the vote, but not print the staff's papers
    printout_links = [] if is_taker else _list_printout_links(follow_up)
    return MeetingRecordExtension(
        actions={**vote_actions, "ratings": ratings, **later_actions},
        links=opinion_links + printout_links,
        turn=next_step,
        template="deliberation/results.html",
        context={"held": follow_up},
        headings=HEADINGS,
    )


@declare_page_access(verb="meeting.call", post=True)
def serve_legacy_minutes_page(request: Request, number: str, what: str = "") -> HttpResponse:
    """Redirect the former post-meeting page to the meeting's record, while still accepting its forms."""
    follow_up = load_meeting_follow_up(get_managed_meeting_or_404(request, number), now=timezone.now())
    if not (follow_up.is_over and follow_up.meeting.thread.public):
        raise Http404

    subject = build_meeting_subject(follow_up.meeting)
    action = _build_post_meeting_actions(follow_up, request.viewer).get(what)
    if request.method != "POST":
        return redirect(f"{subject.url}?do={what}" if action else subject.url)
    if action is None:
        raise Http404

    return serve_action(request, subject, action, what)
