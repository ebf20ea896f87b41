"""The staff record of a resolution: its duties, posting, objections and history."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.text import Truncator
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext, pgettext_lazy

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.desk.resolution_list import TITLE, build_resolution_status_cell, find_next_duty_deadline
from mulin.apps.deliberation.forms.objections import ObjectionAnswerForm
from mulin.apps.deliberation.forms.post_meeting import (
    DeleteDutyForm,
    DutyDoneForm,
    DutyForm,
    PostResolutionForm,
    RevokeResolutionForm,
    TokenOnlyForm,
)
from mulin.apps.deliberation.models import Duty, Resolution
from mulin.apps.deliberation.queries import resolutions as queries
from mulin.apps.deliberation.queries.resolutions import ResolutionPage
from mulin.apps.deliberation.rules.resolution import (
    require_duties_editable,
    require_posting_over,
    require_resolution_in_force,
    require_resolution_postable,
    require_resolution_revocable,
)
from mulin.apps.deliberation.views.resolutions import get_resolution_or_404
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.groups.queries import list_units_for_place
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.meetings import drafts
from mulin.core.meetings.views.history import Heading, build_thread_timeline
from mulin.core.meetings.views.record import MeetingNextStep
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, build_due_cell, serve_record

State = Resolution.State
_MATTER_LABEL_LENGTH = 80
HEADINGS: dict[str, Heading] = {
    "resolution_passed": (pgettext_lazy("history", "形成决议"), "scale"),
    "duty_set": (pgettext_lazy("history", "新增分工"), "clipboard-list"),
    "duty_struck": (pgettext_lazy("history", "删除分工"), "trash-2"),
    "duty_put_off": ("", "hourglass"),
    "resolution_posted": (pgettext_lazy("history", "张贴公示"), "megaphone"),
    "objection_raised": ("", "triangle-alert"),
    "objection_recounted": ("", "calendar-days"),
    "objection_answered": ("", "send"),
    "resolution_in_force": (gettext_lazy("决议生效"), "flag"),
    "duty_done": (gettext_lazy("分工办结"), "check"),
    "duty_kept": (gettext_lazy("分工办结"), "check"),
    "duty_detached": (gettext_lazy("事项已不在办理中，分工单独跟进"), "split"),
    "duty_attached": ("", "clipboard-list"),
    "draft_progressed": ("", "piggy-bank"),
    "matter_delivered": (gettext_lazy("关联事项办结"), "check"),
    "matter_closed": (gettext_lazy("关联事项结案"), "circle-check"),
    "matter_verdict_undone": ("", "undo-2"),
    "matter_reopened": (gettext_lazy("关联事项未解决，重办"), "rotate-ccw"),
    "resolution_revoked": (pgettext_lazy("history", "撤销决议"), "circle-x"),
}


def _list_open_duties_without_matter(page: ResolutionPage) -> list[Duty]:
    """Return the open duties that belong to no matter; the others are reported on their matter."""
    return [progress.duty for progress in page.duties if not progress.duty.number and not progress.duty.done_at]


def _list_unanswered_objections(page: ResolutionPage) -> list[tuple[str, str]]:
    """Return unanswered objections as form choices, each with its text and its author."""
    choices = []
    for objection in page.objectors:
        if objection.answer:
            continue

        if objection.person:
            author = objection.person.name
        elif objection.name:
            author = objection.name
        else:
            author = _("匿名")
        choices.append((str(objection.order), f"{objection.order}. {objection.text.text} — {author}"))
    return choices


def _build_resolution_actions(page: ResolutionPage, by: Viewer) -> dict[str, Action]:
    resolution = page.resolution
    objection_choices = _list_unanswered_objections(page)
    reportable_duties = _list_open_duties_without_matter(page)
    arguments: dict[str, Any] = {"number": resolution.thread.number, "by": by, "now": timezone.now()}
    duties = [progress.duty for progress in page.duties]
    require_editable = partial(require_duties_editable, resolution.state)
    duty_choices = [
        (str(duty.uuid), f"{duty.what} · {duty.owner.title} · {format_short_date(duty.due_on)}") for duty in duties
    ]
    matter_choices = [
        (thread.number, f"{thread.number} {thread.title}"[:_MATTER_LABEL_LENGTH]) for thread in page.matters
    ]
    new_duty = {"matter": ""} if page.draft else {}  # the draft has its duty, so a further one is something else
    build_action = partial(Action, group=_("办理"))

    def save_posting(form: PostResolutionForm) -> None:
        photo = form.cleaned_data.pop("photo")
        photo_content = photo.read() if photo else None
        actions.post_resolution(photo=photo_content, **arguments, **form.cleaned_data)

    def save_duty_done(form: DutyDoneForm) -> None:
        data: dict[str, Any] = form.cleaned_data | {"duty": UUID(form.cleaned_data["duty"])}
        actions.record_duty_done(**arguments, **data)

    return {
        "duty": build_action(
            _("新增分工"),
            lambda form: actions.add_resolution_duty(**arguments, **form.cleaned_data),
            lambda *form_args: DutyForm(
                *form_args, units=list_units_for_place(resolution.place_path), matters=matter_choices, initial=new_duty
            ),
            guard=require_editable,
            note=_("分工会公开。张贴公示以后不能再修改。"),
            icon="plus",
        ),
        "strike": build_action(
            _("删除分工"),
            lambda form: actions.delete_resolution_duty(**arguments, **form.cleaned_data),
            partial(DeleteDutyForm, duties=duty_choices),
            guard=require_editable,
            offered=bool(duties),
            note=_("删除操作会记入公开台账。如需修改分工，请删除后重新添加。"),
            icon="trash-2",
        ),
        "post": build_action(
            _("张贴公示"),
            save_posting,
            PostResolutionForm,
            guard=partial(require_resolution_postable, resolution.state, duties),
            note=_("公示期从张贴当天算起，张贴后不能修改分工。张贴位置和照片会公开。"),
            success=_("已登记公示。"),
            button=_("登记张贴"),
            icon="megaphone",
        ),
        "answer": build_action(
            _("答复异议"),
            lambda form: actions.answer_objections(**arguments, **form.cleaned_data),
            partial(ObjectionAnswerForm, waiting=objection_choices),
            offered=bool(objection_choices),
            note=_("答复会公开，并通知提出人。如异议成立，决议将立即撤销。"),
            success=_("答复已公开。"),
            icon="send",
        ),
        "force": build_action(
            _("确认生效"),
            lambda form: actions.put_resolution_in_force(**arguments, **form.cleaned_data),
            TokenOnlyForm,
            guard=partial(
                require_posting_over,
                resolution.state,
                resolution.posted_until,
                len(objection_choices),
                timezone.localdate(),
            ),
            note=_("生效后不再接受异议，各项分工进入承办单位的待办。"),
            paper=_("公示期间收到的书面异议"),  # the page asks whether this paperwork has been typed in first
            success=_("决议已生效。"),
            icon="flag",
        ),
        "done": build_action(
            _("登记办结"),
            save_duty_done,
            partial(DutyDoneForm, duties=[(str(duty.uuid), duty.what) for duty in reportable_duties]),
            guard=partial(require_resolution_in_force, resolution.state),
            offered=bool(reportable_duties),
            note=_("办理情况会公开。如分工已关联事项，请到该事项中办结。"),
            icon="check",
        ),
        "revoke": Action(
            _("撤销决议"),
            lambda form: actions.revoke_resolution(**arguments, **form.cleaned_data),
            RevokeResolutionForm,
            guard=partial(require_resolution_revocable, resolution.state, page.draft),
            note=_("原因会公开，撤销后不能恢复。"),
            success=_("决议已撤销。"),
            icon="circle-x",
            group=_("其他"),
        ),
    }


def _list_resolution_links(resolution: Resolution) -> dict[str, Link]:
    number = resolution.thread.number
    meeting_number = resolution.meeting.thread.number
    links = {
        "print": Link(
            _("打印结果"), reverse("deliberation:paper_pdf", args=[meeting_number, "result"]), "printer", _("其他")
        ),
        "public": Link(_("预览公开页面"), reverse("deliberation:resolution", args=[number]), "eye", _("其他")),
    }
    if resolution.state == State.POSTED:
        slips_url = reverse("deliberation:paper", args=[meeting_number, "objections"])
        links["object"] = Link(_("登记异议"), reverse("deliberation:object", args=[number]), "inbox", _("办理"))
        links["slips"] = Link(_("打印异议条"), slips_url, "printer", _("其他"))

    return links


def _find_next_resolution_step(
    page: ResolutionPage, offered: set[str], links: dict[str, Link]
) -> MeetingNextStep | None:
    """Return what the page's header tells staff to do next, or None if nothing is left to do.

    The `step` becomes the page's main button. It is an action's name or a `Link`, or "" for no button.
    `waits=True` means that the step is not due yet. `offered` holds the names of the actions that are possible now.
    """
    resolution = page.resolution
    # By action name, in order of priority.
    hints = {
        "answer": _("答复公示期间收到的异议，全部答复后决议才能生效。"),
        "post": _("核对分工后打印张贴，并登记公示。"),
        "duty": _("明确承办单位、办理内容和时限。"),
        "force": _("公示期已满，请确认生效。"),
    }
    for name, hint in hints.items():
        if name in offered:
            return MeetingNextStep(step=name, text=hint)

    if resolution.state == State.POSTED and resolution.posted_until:
        text = _("公示至%(day)s，收到异议请及时登记。") % {"day": format_short_date(resolution.posted_until)}
        return MeetingNextStep(step=links["object"], text=text, waits=True)

    if resolution.state == State.IN_FORCE:
        # A resolution may have adopted a draft document, such as a contract. The document's app supplies its next step.
        draft_step = drafts.find_draft_next_step(resolution.meeting.kind, resolution.thread.number)
        if draft_step:
            return MeetingNextStep(step=Link(draft_step.label, draft_step.href, "check"), text=draft_step.text)

        owing_standings = {"now", "late", "again"}  # in progress, overdue, or reopened as unsolved
        owing_units = [progress.duty.owner.title for progress in page.duties if progress.standing in owing_standings]
        unit_names = _("、").join(dict.fromkeys(owing_units))  # each unit once, in order
        text = _("等待承办单位办结：%(units)s。") % {"units": unit_names}
        return MeetingNextStep(step="done", text=text, waits=True)

    if resolution.state == State.DELIVERED:
        return MeetingNextStep(step="", text=_("各项分工都已有结果，等待居民评议。"), waits=True)
    return None


def _build_resolution_context(page: ResolutionPage, turn: MeetingNextStep | None) -> dict[str, Any]:
    resolution = page.resolution
    today = timezone.localdate()
    step_names = (pgettext("history", "通过"), _("公示"), _("办理"), pgettext("history", "办结"), _("评议"))
    return {
        "page": page,
        "turn": turn,
        "status": build_resolution_status_cell(resolution),
        "steps": [step._replace(name=name) for step, name in zip(page.steps, step_names, strict=False)],
        "due": build_due_cell(find_next_duty_deadline(resolution), today),
        "duties": [(progress, build_due_cell(progress.duty.due_on, today)) for progress in page.duties],
        "history": build_thread_timeline(resolution.thread, HEADINGS),
    }


@declare_page_access(verb="meeting.call", post=True)
def manage_resolution(request: Request, number: str, what: str = "") -> HttpResponse:
    """Show a resolution's staff page and run its actions; `what` names an action in the page's former URL."""
    viewer = request.viewer
    resolution = get_resolution_or_404(request, number)
    gate.require_permission(viewer, "keep", resolution)
    page = queries.build_resolution_page(resolution, viewer, now=timezone.now())
    url = reverse("deliberation:resolution_desk", args=[number])
    page_actions = _build_resolution_actions(page, viewer)
    links = _list_resolution_links(resolution)
    # Links to an action's former URL lead to the record; forms posted there are still accepted.
    if what and request.method != "POST":
        return redirect(f"{url}?do={what}" if what in page_actions else url)

    offered_actions = {name for name, action in page_actions.items() if action.is_offered}
    next_step = _find_next_resolution_step(page, offered_actions, links)
    record = Record(
        title=Truncator(resolution.text).chars(40),
        url=url,
        number=number,
        parent=Link(TITLE, reverse("deliberation:resolutions_desk")),
        template="deliberation/resolution_record.html",
        may_hand_over="answer" in offered_actions,
        facts="deliberation/resolution_facts.html",
        context=partial(_build_resolution_context, page, next_step),
        default_post=what,
        dated=resolution,  # the row whose typed dates staff can correct on this page
        group_post=number,  # adds the button that shares this thread in a chat group
    )
    return serve_record(
        request, record, page_actions, next_step=next_step.step if next_step else "", links=links.values()
    )
