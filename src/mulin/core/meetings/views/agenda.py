"""Action pages for a meeting's agenda, its material and its posted notice."""

from __future__ import annotations

from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.meetings import actions, queries
from mulin.core.meetings.actions.posting import NOTICE, format_agenda_attachment_role
from mulin.core.meetings.forms.preparation import MaterialForm, NoticePostedForm
from mulin.core.meetings.forms.scheduling import AgendaItemForm, RemoveAgendaItemForm
from mulin.core.meetings.views.page_context import build_preparation_guard, get_managed_meeting_or_404
from mulin.core.meetings.views.record import build_meeting_subject
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import get_requested_action

ITEM_INTRO = "meetings/item_intro.html"


@declare_page_access(verb="meeting.call", post=True)
def create_agenda_item(request: Request, number: str) -> HttpResponse:
    """Show and handle the form that adds an item to a meeting's agenda."""
    meeting = get_managed_meeting_or_404(request, number)
    action = Action(
        _("新增议题"),
        lambda form: actions.add_agenda_item(number=number, by=request.viewer, now=timezone.now(), **form.cleaned_data),
        partial(AgendaItemForm, procedure=bool(meeting.procedure)),
        guard=build_preparation_guard(meeting),
        note=_("议题会公开，请不要写居民姓名。通知张贴以后新增的议题只能讨论，不能表决。"),
        success=_("议题已新增。"),
    )
    return serve_action(request, build_meeting_subject(meeting), action)


@declare_page_access(verb="meeting.call", post=True)
def edit_agenda_item(request: Request, number: str, order: int) -> HttpResponse:
    """Change an agenda item, or with `?do=strike` take it off the agenda."""
    meeting = get_managed_meeting_or_404(request, number)
    by = request.viewer
    now = timezone.now()
    state = queries.load_meeting_state(meeting)
    posts_removal_form = "reason" in request.POST  # a field of `RemoveAgendaItemForm`
    is_removing = get_requested_action(request) == "strike" or posts_removal_form
    item = state.items.get(order)
    if item is None:
        if is_removing:  # the form was submitted twice
            return redirect("meetings:keep", number)
        raise Http404

    def save_agenda_item_change(form: forms.Form) -> None:
        change_item = actions.remove_agenda_item if is_removing else actions.correct_agenda_item
        change_item(number=number, order=order, by=by, now=now, **form.cleaned_data)
        if state.notices:
            messages.warning(request, _("已张贴的通知内容未更新，请重新打印张贴。"))

    if is_removing:
        note = _("删除原因会公开。仅因该议题受邀的人员将收到通知，无需再参会。")
        action = Action(
            _("删除议题"),
            save_agenda_item_change,
            RemoveAgendaItemForm,
            note=note,
            success=_("议题已删除。"),
            intro=ITEM_INTRO,
        )
    else:
        form_class = partial(AgendaItemForm, procedure=bool(meeting.procedure), initial=vars(item))
        note = _("修改前后的内容都会留在公开台账。")
        action = Action(
            _("修改议题"),
            save_agenda_item_change,
            form_class,
            note=note,
            button=_("保存"),
            intro=ITEM_INTRO,
            edits=True,
        )

    subject = build_meeting_subject(meeting, lambda: {"item": item, "striking": is_removing})
    return serve_action(request, subject, action)


@declare_page_access(verb="meeting.call", post=True)
def upload_agenda_item_material(request: Request, number: str, order: int) -> HttpResponse:
    """Show and handle the form that publishes an agenda item's reading material."""
    meeting = get_managed_meeting_or_404(request, number)
    by = request.viewer
    now = timezone.now()
    state = queries.load_meeting_state(meeting)
    if order not in state.items:
        raise Http404

    def save_agenda_material(form: MaterialForm) -> None:
        file = form.cleaned_data.pop("file")
        files = [file.read()] if file else []
        actions.publish_agenda_item_material(
            number=number, order=order, files=files, by=by, now=now, **form.cleaned_data
        )

    def build_material_page_context() -> dict[str, Any]:
        attachments = meeting.thread.attachments.filter(role=format_agenda_attachment_role(order))
        is_late = state.material_by is not None and to_local_date(now) > state.material_by
        return {
            "item": state.items[order],
            "late": is_late,
            "files": list(attachments.order_by("pk")),
        }

    action = Action(
        _("发送材料"),
        save_agenda_material,
        MaterialForm,
        guard=build_preparation_guard(meeting),
        note=_("说明和文件会在会议的公开页面上发布。"),
        success=_("材料已发布。"),
        intro="meetings/material_intro.html",
        draft=f"material-{number}-{order}",
    )
    subject = build_meeting_subject(meeting, build_material_page_context, facts="meetings/material_facts.html")
    return serve_action(request, subject, action)


@declare_page_access(verb="meeting.call", post=True)
def edit_meeting_notice_posting(request: Request, number: str) -> HttpResponse:
    """Show and handle the form that records when and where a meeting's notice was posted, with a photo."""
    meeting = get_managed_meeting_or_404(request, number)
    by = request.viewer
    now = timezone.now()

    def save_notice_posting(form: NoticePostedForm) -> None:
        photo = form.cleaned_data.pop("photo")
        photo_bytes = photo.read() if photo else None
        actions.record_notice_posted(number=number, photo=photo_bytes, by=by, now=now, **form.cleaned_data)

    def build_notice_page_context() -> dict[str, Any]:
        progress = queries.build_meeting_progress(meeting, now=now)
        notices = progress.state.notices
        photos_by_hash = {photo.sha256: photo for photo in meeting.thread.attachments.filter(role=NOTICE)}
        violations = [] if notices else queries.list_procedure_violations(progress.state, "notice", now)
        return {
            "plan": progress,
            "against": violations,
            "notices": [(notice, photos_by_hash.get(notice.photo)) for notice in notices],
        }

    action = Action(
        _("张贴通知"),
        save_notice_posting,
        partial(NoticePostedForm, initial={"posted_at": now}),
        guard=build_preparation_guard(meeting),
        note=_("张贴的时间、位置和照片会公开。通知期从张贴当天算起。"),
        success=_("已登记张贴。"),
        button=_("登记张贴"),
        intro="meetings/notice_intro.html",
    )
    subject = build_meeting_subject(meeting, build_notice_page_context, facts="meetings/notice_facts.html")
    return serve_action(request, subject, action)
