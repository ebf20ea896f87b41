"""Action pages that create a meeting, set its time and room, and cancel it."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.contrib import messages
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.groups.models import GroupKind
from mulin.core.meetings import actions, queries, rules
from mulin.core.meetings.actions.convening import find_applicable_procedure
from mulin.core.meetings.actions.invitations import enlist_branch_members
from mulin.core.meetings.actions.scheduling import ACCEPTING_ANSWERS, compute_meeting_version
from mulin.core.meetings.forms.scheduling import (
    CallMeetingForm,
    CancelMeetingForm,
    NewMeetingForm,
    get_procedure_choice,
)
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.queries.electorate import count_electorate
from mulin.core.meetings.rules.legal_limits import is_notice_period_statutory
from mulin.core.meetings.rules.procedure_text import list_procedure_rules_for_display
from mulin.core.meetings.rules.validity import describe_late_meeting_notice, describe_short_notice_period
from mulin.core.meetings.views.listing import TITLE
from mulin.core.meetings.views.page_context import (
    find_viewer_community,
    get_managed_meeting_or_404,
    list_groups_in_meeting_area,
)
from mulin.core.meetings.views.record import build_meeting_subject
from mulin.core.places import bookings
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import list_permitted_places
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action


@declare_page_access(verb="meeting.call", post=True)
def add_meeting(request: Request) -> HttpResponse:
    """Show and handle the form that creates a meeting directly, rather than for an escalated matter."""
    viewer = request.viewer
    now = timezone.now()
    places = list_permitted_places(viewer, "meeting.call", ended=True)
    own_community = find_viewer_community(viewer)
    procedure_code = request.GET.get("way", "")  # the form's field for the procedure is named "way"
    own_path = own_community.path if own_community else ""
    procedures = queries.list_procedures_in_force(to_local_date(now), own_path)
    chosen_procedure = next((procedure for procedure in procedures if procedure.code == procedure_code), None)

    def create_meeting_from_form(form: NewMeetingForm) -> str:
        meeting = actions.create_meeting(by=viewer, now=now, **form.cleaned_data)
        return reverse("meetings:call", args=[meeting.thread.number])

    subject = ActionSubject(
        title=TITLE,
        url=reverse("meetings:desk"),
        facts="meetings/new_facts.html",
        context=lambda: {
            "rules": chosen_procedure,
            "figures": list(list_procedure_rules_for_display(chosen_procedure)) if chosen_procedure else [],
        },
    )
    action = Action(
        _("新建会议"),
        create_meeting_from_form,
        lambda *form_args: NewMeetingForm(
            *form_args,
            places=places,
            procedures=procedures,
            shows_all="all" in request.GET,
            initial={"place": places.first(), "way": procedure_code},
        ),
        note=_("会议名称会公开，请不要写居民姓名。下一步确定时间和地点。"),
        success="",
    )
    return serve_action(request, subject, action)


def _require_statutory_notice_period(cleaned_data: dict[str, Any], state: rules.MeetingState, now: datetime) -> None:
    """Refuse a meeting date that leaves less than the legal notice period, since the date is published at once.

    Meetings in the past are entered from paper and are not checked. `state` is the meeting as it is stored. The form's
    `clean` has turned its field "way" into "procedure", and gathered the optional fields into "particulars".
    """
    starts_at = cleaned_data["starts_at"]
    procedure = find_applicable_procedure(state, cleaned_data["procedure"], starts_at) or rules.NO_PROCEDURE
    if starts_at <= now or not is_notice_period_statutory(procedure):
        return

    will_be_urgent = cleaned_data["particulars"].urgent
    if will_be_urgent:  # an urgent (临时) meeting needs no notice period
        return

    # The stored date was accepted when it was saved, unless the meeting was urgent then and so was never checked.
    was_urgent = state.urgent
    is_unchanged = starts_at == state.starts_at and procedure == state.procedure
    if is_unchanged and not was_urgent:
        return

    refusal_text = describe_short_notice_period(procedure, starts_at, now)
    require(not refusal_text, refusal_text)


def _build_schedule_form(
    meeting: Meeting, state: rules.MeetingState, now: datetime, *form_args: Any, shows_all: bool
) -> CallMeetingForm:
    convenor = meeting.convenor
    if convenor is None:
        kinds = (state.procedure or rules.NO_PROCEDURE).convenes
        kind = kinds[0] if kinds and GroupKind.COMMITTEE not in kinds else GroupKind.COMMITTEE
        groups = list_groups_in_meeting_area(meeting).filter(kind=kind, place_path=meeting.place_path)
        convenor = groups.first() if kind == GroupKind.COMMITTEE or len(groups) == 1 else None

    initial = {
        "way": get_procedure_choice(meeting),
        "title": meeting.title,
        "starts_at": meeting.starts_at,
        "room": meeting.room,
        "hours": meeting.hours,
        "convenor": convenor,
        "entitled": state.entitled or None,  # the number of people entitled to vote, for a meeting without a roll
        "notice": meeting.notice,
        # Only some procedures ask for these four.
        "urgent": state.urgent or None,  # the reason for calling the meeting at short notice
        "part": state.part or None,  # the path of the group, compound or building that meets
        "women": state.women or None,  # the number of women among the representatives
        "area": state.area or None,  # the total floor area of all owners
        "based_on": compute_meeting_version(meeting),
    }
    # The buildings of a merged community ended with it.
    places = Place.objects.filter(path__startswith=meeting.place_path, ended_on=meeting.place.ended_on)
    parts = places.exclude(kind=Kind.DOOR).order_by("path")
    # Without a path, these have the sub-district's figures. A community's own figures are applied on saving.
    procedures = queries.list_procedures_in_force(to_local_date(now))
    form = CallMeetingForm(
        *form_args,
        groups=list_groups_in_meeting_area(meeting),
        parts=parts,
        procedures=procedures,
        shows_all=shows_all,
        initial=initial,
    )

    procedure = form.chosen
    counts_residents = procedure.eligible in ("residents", "households")
    is_area_known = state.part or not procedure.of_part  # `of_part`: only a sub-area of the place meets
    if counts_residents and is_area_known:
        hint = _("居民档案中有成年人 %(adults)s 人，共 %(households)s 户。如已登记应到名单，以名单为准")
        day = to_local_date(min(meeting.starts_at or now, now))
        electorate = count_electorate(state.part or meeting.place_path, day)
        form.fields["entitled"].help_text = hint % electorate

    return form


def _check_notice_period_before_saving(
    cleaned_data: dict[str, Any], meeting: Meeting, state: rules.MeetingState, now: datetime
) -> None:
    """Refuse too short a notice period, unless the form is outdated; `call_meeting` then gives its own refusal."""
    is_outdated = cleaned_data["based_on"] not in ("", compute_meeting_version(meeting))
    if not is_outdated:
        _require_statutory_notice_period(cleaned_data, state, now)


def _describe_late_notice(meeting: Meeting, now: datetime) -> str:
    """Return a warning if it is too late to post the notice of a meeting that has just been saved, or ""."""
    saved_state = queries.load_meeting_state(meeting)
    procedure = saved_state.procedure or rules.NO_PROCEDURE  # with the community's own figures for the meeting's day
    is_posting_recorded = bool(saved_state.notices)
    if is_posting_recorded or not _requires_notice(procedure):
        return ""

    return describe_late_meeting_notice(procedure, saved_state, now)


def _requires_notice(procedure: rules.Procedure) -> bool:
    """Return whether a procedure has a notice period that cannot be waived, whether or not a law sets it."""
    # `is_binding` is true of a meeting that votes, holds a hearing or mediates, for example.
    return bool(procedure.notice_days and procedure.is_binding)


def _warn_of_small_room(request: Request, meeting: Meeting) -> None:
    room = meeting.facility
    if room is None or not room.capacity:
        return

    state = queries.load_meeting_state(meeting)
    expected_count = len(state.roll) or state.entitled
    if expected_count > room.capacity:
        warning = _("%(room)s只有 %(seats)s 个座位，本次会议应到 %(n)s 人，请考虑更换场地。")
        messages.warning(request, warning % {"room": room.title, "seats": room.capacity, "n": expected_count})


def _save_schedule(
    request: Request, meeting: Meeting, old_state: rules.MeetingState, now: datetime, form: CallMeetingForm
) -> None:
    """Save the schedule form and add the messages about it; `meeting` and `old_state` are from before the change."""
    number = meeting.thread.number
    cleaned_data = form.cleaned_data
    is_first_scheduling = meeting.starts_at is None
    # When the time changes, `call_meeting` clears the answers of those who had accepted. Counting before and after
    # shows whether it did.
    accepted_invitations = meeting.invitations.filter(answer__in=ACCEPTING_ANSWERS)
    accepted_count_before = accepted_invitations.count()

    # By ticking "posted", the user states that the paper notice went up in time and the meeting is only entered late.
    # That skips the check, but is not stored, and does not record a posting.
    # It is popped because the rest of `cleaned_data` is passed to `call_meeting`.
    was_posted_in_time = cleaned_data.pop("posted", False)
    if not was_posted_in_time:
        _check_notice_period_before_saving(cleaned_data, meeting, old_state, now)

    called_meeting = actions.call_meeting(number=number, by=request.viewer, now=now, **cleaned_data)
    if is_first_scheduling:
        enlist_branch_members(number=number, by=request.viewer, now=now)

    _warn_of_small_room(request, called_meeting)
    success_text = _("已保存。通知可以打印张贴。")
    if cleaned_data["starts_at"] <= now and called_meeting.kind != Meeting.Kind.MEDIATION:
        success_text = _("已保存。会议时间已过，请点击“补记”登记会议情况。")
    elif late_warning := _describe_late_notice(meeting, now):
        success_text = _("已保存。如果通知还没有张贴，会议需要改期。")
        messages.warning(request, late_warning)

    # The tag tells the browser to delete its draft of the form.
    messages.success(request, success_text, extra_tags=f"draft-meeting-{number}")
    if accepted_invitations.count() < accepted_count_before:
        messages.warning(request, _("会议时间已变更。请向已答复参加的人员重新确认，并在“邀请参会”中登记。"))


@declare_page_access(verb="meeting.call", post=True)
def edit_meeting_schedule(request: Request, number: str) -> HttpResponse:
    """Edit a meeting's time, room and notice; a colleague's concurrent edit is shown beside the input."""
    meeting = get_managed_meeting_or_404(request, number)
    now = timezone.now()
    state = queries.load_meeting_state(meeting)

    subject = build_meeting_subject(
        meeting,
        lambda: {
            "rooms": bookings.list_bookable_rooms(to_local_date(now)).filter(place_path__startswith=meeting.place_path),
            "earliest": queries.compute_earliest_meeting_day(state.procedure, now=now),
        },
    )
    action = Action(
        _("修改时间地点") if meeting.starts_at else _("安排会议"),
        lambda form: _save_schedule(request, meeting, state, now, form),
        lambda *form_args: _build_schedule_form(meeting, state, now, *form_args, shows_all="all" in request.GET),
        note=_("时间、地点和通知内容会立即公开，并通知相关居民。"),
        success="",
        button=_("保存并公布"),
        intro="meetings/call_intro.html",
        draft=f"meeting-{number}",
        edits=True,
    )
    return serve_action(request, subject, action)


@declare_page_access(verb="meeting.call", post=True)
def confirm_meeting_cancellation(request: Request, number: str) -> HttpResponse:
    """Show and handle the form that cancels a meeting."""
    subject = build_meeting_subject(get_managed_meeting_or_404(request, number))
    action = Action(
        _("取消会议"),
        lambda form: actions.cancel_meeting(number=number, by=request.viewer, now=timezone.now(), **form.cleaned_data),
        CancelMeetingForm,
        note=_("原因会公开，取消后不能恢复。仍需上会的事项会转入新的会议。"),
        success=_("会议已取消。"),
        button=_("确认取消会议"),
    )
    return serve_action(request, subject, action)
