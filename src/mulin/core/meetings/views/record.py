"""The staff record page of a meeting. Apps add their own panels and actions with `register`."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from functools import partial
from typing import Any, NamedTuple

from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.meetings import pre_meeting_input, queries, rules
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.rules.material import list_items_awaiting_material
from mulin.core.meetings.rules.preconditions import require_meeting_not_over
from mulin.core.meetings.rules.procedure_text import summarize_procedure
from mulin.core.meetings.views.history import MEETING_HEADINGS, Heading, build_thread_timeline
from mulin.core.meetings.views.listing import TITLE, build_meeting_status_cell
from mulin.core.meetings.views.page_context import get_managed_meeting_or_404
from mulin.core.refusals import find_refusal
from mulin.core.registry import Registry
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, Link, Record, build_due_cell, serve_record
from mulin.core.workbench.action_pages import get_requested_action

_WORK_LOG_ORDER = 0  # the work log addresses an event by its thread's number and an order, always 0 for a meeting


class _StepPage(NamedTuple):
    """A page of a meeting, as the menu of the meeting's record lists it under the heading `group`."""

    label: str
    url_name: str
    icon: str
    group: str
    is_offered: object  # any truthy value


@dataclass(frozen=True)
class MeetingNextStep:
    """The next step shown on a meeting's staff page: an action name or link, and the header's sentence.

    `waits` means that it is not due yet. An app's step comes after the meeting's own, unless it is `first`.
    """

    step: str | Link
    text: str
    waits: bool = False
    first: bool = False


@dataclass(frozen=True)
class MeetingRecordExtension:
    """An app's additions to a meeting's record; its `template` is rendered below the agenda with `context`."""

    actions: Mapping[str, Action] = field(default_factory=dict)
    links: Sequence[Link] = ()
    turn: MeetingNextStep | None = None
    template: str = ""
    context: Mapping[str, Any] = field(default_factory=dict)
    headings: Mapping[str, Heading] = field(default_factory=dict)


_extenders: Registry[str, Callable[[Request, Meeting], MeetingRecordExtension]] = Registry()


def register(name: str, extend: Callable[[Request, Meeting], MeetingRecordExtension]) -> None:
    """Register an app's function that adds to the staff record of every meeting."""
    _extenders.add(name, extend)


def build_meeting_link(meeting: Meeting) -> Link:
    """Return the link to a meeting's staff record."""
    return Link(translate_stored_text(meeting.title), reverse("meetings:keep", args=[meeting.thread.number]))


def _build_meeting_sidebar_context(meeting: Meeting, state: rules.MeetingState) -> dict[str, Any]:
    procedure = state.procedure
    return {
        "meeting": meeting,
        "state": state,
        "rules": procedure,
        "rules_said": summarize_procedure(procedure) if procedure else "",
    }


def build_meeting_subject(
    meeting: Meeting, context: Callable[[], Mapping[str, Any]] = dict, *, facts: str = ""
) -> ActionSubject:
    """Return the title and links that head an action page about a meeting; `facts` is the side template."""
    link = build_meeting_link(meeting)
    return ActionSubject(
        title=link.label,
        url=link.href,
        number=meeting.thread.number,
        parent=Link(TITLE, reverse("meetings:desk")),
        facts=facts or "meetings/facts.html",
        context=lambda: {**_build_meeting_sidebar_context(meeting, queries.load_meeting_state(meeting)), **context()},
    )


def _build_preparation_step_links(meeting: Meeting, progress: queries.MeetingProgress) -> dict[str, Link]:
    """Return links to the meeting's pages that can be opened now, keyed by preparation step."""
    number = meeting.thread.number
    procedure = progress.state.procedure
    is_active = _is_meeting_upcoming_or_open(progress)
    is_upcoming = is_active and meeting.state != Meeting.State.OPEN

    preparation = _("会前准备")
    other = _("其他")

    # `progress.step` is the step to do next. It is "call" (set a time) for a new meeting, and again for one that had
    # a time but lacked its quorum, which must be rescheduled.
    if progress.step != "call":
        call_label = _("修改时间地点")
    elif meeting.starts_at:
        call_label = _("改期")
    else:
        call_label = _("安排会议")

    is_scheduled = is_active and meeting.starts_at
    is_rating = procedure and procedure.supervisor_chairs  # only the committee's appraisal is chaired by a supervisor
    pages = {
        "call": _StepPage(call_label, "meetings:call", "calendar-days", preparation, is_offered=is_upcoming),
        "agenda": _StepPage(_("新增议题"), "meetings:item", "plus", preparation, is_offered=is_active),
        "roll": _StepPage(_("应到名单"), "meetings:roll", "list-checks", preparation, is_offered=progress.wants_roll),
        "invite": _StepPage(_("邀请参会"), "meetings:invitations", "send", preparation, is_offered=is_active),
        "posted": _StepPage(_("张贴通知"), "meetings:posted", "megaphone", preparation, is_offered=is_scheduled),
        "room": _StepPage(_("进入会场"), "deliberation:room", "door-open", other, is_offered=is_scheduled),
        "rate": _StepPage(_("民主评议计票"), "governance:rate", "vote", other, is_offered=is_rating),
        "public": _StepPage(_("预览公开页面"), "deliberation:meeting", "eye", other, is_offered=True),
        "cancel": _StepPage(_("取消会议"), "meetings:cancel", "circle-x", other, is_offered=is_upcoming),
    }
    return {
        step: Link(
            page.label,
            reverse(page.url_name, args=[number]),
            page.icon,
            page.group,
            frequent=step in {"call", "agenda"},
        )
        for step, page in pages.items()
        if page.is_offered
    }


def _build_work_log_url(meeting: Meeting) -> str:
    return reverse("worklog:event", kwargs={"number": meeting.thread.number, "order": _WORK_LOG_ORDER})


def _build_write_up_link(meeting: Meeting) -> Link:
    return Link(_("补记"), _build_work_log_url(meeting), "pencil-line", _("其他"), frequent=True)


def _list_work_log_links(meeting: Meeting, state: rules.MeetingState, now: datetime) -> list[Link]:
    """Return the link that finishes a meeting in one form or, once it is over, to its photos and record."""
    if meeting.kind == Meeting.Kind.MEDIATION:
        return []
    if state.phase in rules.HELD_PHASES:
        return [Link(_("照片和台账"), _build_work_log_url(meeting), "camera", _("其他"), frequent=True)]

    has_begun = (
        meeting.state in {Meeting.State.NOTICED, Meeting.State.OPEN} and meeting.starts_at and meeting.starts_at <= now
    )
    if has_begun:
        return [_build_write_up_link(meeting)]
    return []


def _is_meeting_upcoming_or_open(progress: queries.MeetingProgress) -> bool:
    return find_refusal(partial(require_meeting_not_over, progress.state)) is None


def _find_material_step(meeting: Meeting, state: rules.MeetingState) -> MeetingNextStep | None:
    """Find the step that sends the material of the first agenda item that still needs it."""
    orders = list_items_awaiting_material(state)
    if not orders:
        return None

    link = Link(_("发送材料"), reverse("meetings:material", args=[meeting.thread.number, orders[0]]), "send")
    title = translate_stored_text(state.items[orders[0]].title)
    return MeetingNextStep(link, _("发送“%(title)s”的材料，逾期将影响开会或表决。") % {"title": title})


def _find_next_meeting_step(
    meeting: Meeting, progress: queries.MeetingProgress, links: Mapping[str, Link], today: date
) -> MeetingNextStep | None:
    if progress.awaits_write_up:
        text = _("会议日期已过。如已召开，请补记；如未召开，请改期或取消。")
        return MeetingNextStep(_build_write_up_link(meeting), text)
    if progress.step not in links:
        return None

    link = links[progress.step]
    if meeting.state == Meeting.State.OPEN:
        return MeetingNextStep(link, _("会议正在进行，请在会场记录发言和表决。"))
    if meeting.state == Meeting.State.INQUORATE:
        return MeetingNextStep(link, _("上次到会人数不足，请另定时间，并重新张贴通知。"))
    if progress.step == "room" and meeting.starts_at:
        day = to_local_date(meeting.starts_at)
        if day > today:
            text = _("会前准备已完成，%(day)s开会。") % {"day": format_short_date(day)}
            return _find_material_step(meeting, progress.state) or MeetingNextStep(link, text, waits=True)

    texts = {
        "call": _("确定会议的时间和地点。"),
        "agenda": _("新增至少一项议题。"),
        "roll": _("登记应到名单，法定人数按名单计算。"),
        "posted": _("打印通知并张贴，再登记张贴的位置。"),
        "room": _("进入会场签到并召开会议；未能召开的，请改期或取消。"),
    }
    return MeetingNextStep(link, texts[progress.step])


def _list_meeting_deadlines(meeting: Meeting, progress: queries.MeetingProgress, today: date) -> list[tuple[str, Any]]:
    """Return a label and a cell for each deadline that is open: posting the notice, sending material, the minutes."""
    state = progress.state
    deadlines: list[tuple[str, date | None]] = []
    if state.phase is rules.MeetingPhase.NOTICED:
        if not state.notices and not progress.awaits_write_up:
            deadlines.append((_("张贴通知"), progress.post_by))
        # `meeting.prepare_by` is the earlier of the two deadlines, and is empty once nothing that is still unsent
        # would stop the meeting or a vote. So it only says whether to remind; the material's own day is `material_by`.
        has_preparation_left = meeting.prepare_by is not None
        if has_preparation_left and any(not item.material_at for item in state.items.values()):
            deadlines.append((_("发送材料"), state.material_by))
    elif state.phase is rules.MeetingPhase.HELD:
        deadlines.append((_("公布纪要"), state.minutes_by))

    return [(label, build_due_cell(day, today)) for label, day in deadlines if day]


def _build_agenda_rows(progress: queries.MeetingProgress, viewer: Viewer) -> list[tuple[Any, ...]]:
    """Return each agenda item with its order, the thread it is about and, if a vote is ahead, subject and obstacles."""
    items = progress.state.items
    threads = queries.get_visible_threads_by_number([item.about for item in items.values()], viewer)
    subjects = {}
    if _is_meeting_upcoming_or_open(progress):
        subjects = {order: (subject, obstacles) for order, _item, subject, obstacles in progress.subjects}
    return [(order, item, threads.get(item.about), subjects.get(order)) for order, item in sorted(items.items())]


def _build_meeting_record_context(
    request: Request,
    meeting: Meeting,
    progress: queries.MeetingProgress,
    extensions: Sequence[MeetingRecordExtension],
    next_step: MeetingNextStep | None,
) -> dict[str, Any]:
    viewer = request.viewer
    state = progress.state
    agenda = _build_agenda_rows(progress, viewer)

    headings = dict(MEETING_HEADINGS)
    extension_context: dict[str, Any] = {}
    for extension in extensions:
        headings.update(extension.headings)
        extension_context.update(extension.context)

    is_noticed = meeting.state == Meeting.State.NOTICED
    return {
        **extension_context,
        **_build_meeting_sidebar_context(meeting, state),
        "plan": progress,
        "turn": next_step,
        "status": build_meeting_status_cell(meeting),
        "deadlines": _list_meeting_deadlines(meeting, progress, to_local_date(timezone.now())),
        "running": _is_meeting_upcoming_or_open(progress),
        "items": agenda,
        "guests": queries.list_meeting_invitees(meeting),
        "coming": pre_meeting_input.summarize_expected_attendees(meeting, viewer) if is_noticed else None,
        "sent": pre_meeting_input.list_pre_meeting_input(meeting, viewer) if meeting.starts_at else [],
        "panels": [extension.template for extension in extensions if extension.template],
        "history": build_thread_timeline(meeting.thread, headings),
    }


@declare_page_access(verb="meeting.call", post=True)
def show_meeting(request: Request, number: str) -> HttpResponse:
    """Show a meeting's staff record: steps, agenda, invitees and history."""
    meeting = get_managed_meeting_or_404(request, number)
    # A meeting that was only written down afterwards is not public. There is nothing to prepare for it, so its page
    # is the one in the work log. Actions on it are still served here.
    if not meeting.thread.public and not get_requested_action(request):
        return redirect("worklog:event", number=number, order=_WORK_LOG_ORDER)

    now = timezone.now()
    progress = queries.build_meeting_progress(meeting, now=now)
    extensions = [extend(request, meeting) for extend in _extenders.values()]
    step_links = _build_preparation_step_links(meeting, progress)

    # An app offers its next step as `turn`, which is put before the meeting's own only if it is `first`.
    app_step = next((extension.turn for extension in extensions if extension.turn), None)
    next_step: MeetingNextStep | None
    if app_step and app_step.first:
        next_step = app_step
    else:
        next_step = _find_next_meeting_step(meeting, progress, step_links, to_local_date(now)) or app_step

    build_context = partial(_build_meeting_record_context, request, meeting, progress, extensions, next_step)
    subject = replace(build_meeting_subject(meeting), context=build_context)
    record = Record(
        **vars(subject),
        template="meetings/record.html",
        may_hand_over=meeting.starts_at is not None and meeting.state != Meeting.State.CANCELLED,
        dated=meeting,  # the row whose mistyped days can be corrected on this page
        group_post=number if meeting.thread.public else "",  # offers the button 发到群里 (post to the chat group)
    )
    app_actions = {name: action for extension in extensions for name, action in extension.actions.items()}
    app_links = [link for extension in extensions for link in extension.links]
    links = [*step_links.values(), *_list_work_log_links(meeting, progress.state, now), *app_links]
    return serve_record(request, record, app_actions, next_step=next_step.step if next_step else "", links=links)
