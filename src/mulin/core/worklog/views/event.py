"""The page of one event in the work log."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.records.models import Thread
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_record
from mulin.core.workbench.action_pages import Link, get_requested_action
from mulin.core.workbench.record_pages import Record
from mulin.core.worklog import actions, queries
from mulin.core.worklog.forms import EventFilesForm
from mulin.core.worklog.models import Note
from mulin.core.worklog.periods import MONTH, get_period_of_day
from mulin.core.worklog.sources import Event, build_registered_actions
from mulin.core.worklog.views.restoring import offer_restoring
from mulin.core.worklog.views.writeup import TITLE, hold_posted_uploads, serve_writeup_form


def _build_month_url(event: Event) -> str:
    month = get_period_of_day(event.day, MONTH)
    is_current_month = month.first <= timezone.localdate() <= month.last
    query = {} if is_current_month else month.query
    return reverse("worklog:list", query=query)


def _list_notes_with_reports(event: Event) -> list[tuple[Note, Thread | None]]:
    notes = queries.list_notes(event)
    reports = Thread.objects.in_bulk([note.report_number for note in notes], field_name="number")
    return [(note, reports.get(note.report_number)) for note in notes]


def _build_event_context(event: Event, viewer: Viewer) -> dict[str, Any]:
    details = queries.load_event_details(event)
    members = queries.list_expected_members(event, details, viewer)
    notes = _list_notes_with_reports(event)
    return {
        "event": event,
        "details": details,
        "notes": notes,
        "report_numbers": [report.number for _note, report in notes if report],
        "absentees": queries.list_absentees(event, details, members),
        "unnamed": event.headcount - len(details.attendees),
        "recorder": queries.get_recorder_name(event),
        "edits": queries.list_edits(event),
    }


def _build_files_action(request: Request, event: Event) -> Action:
    def save_files(form: EventFilesForm) -> None:
        cleaned_data = form.cleaned_data
        actions.update_event_files(
            event_key=event.key,
            removed=cleaned_data["removed"],
            needs_photos=not cleaned_data["no_photos"],
            needs_sheet=not cleaned_data["no_sheet"],
            key=cleaned_data["key"],
            by=request.viewer,
            now=timezone.now(),
        )

    return Action(
        _("照片和签到表"),
        save_files,
        partial(EventFilesForm, event=event, viewer=request.viewer),
        note=_("照片和签到表不公开。"),
        button=_("保存"),
        icon="camera",
        fields="worklog/files_fields.html",
    )


def _build_delete_action(request: Request, event: Event) -> Action:
    def delete_event(_form: object) -> str:
        actions.delete_recorded_event(event_key=event.key, by=request.viewer, now=timezone.now())
        return _build_month_url(event)

    return Action(
        _("删除"),
        delete_event,
        guard=partial(actions.require_event_unplanned, event),
        note=_("将删除该记录及其参加人员名单、照片和签到表，30 天内可在工作台账中恢复。由该记录转成的诉求不受影响。"),
        success=_("已删除。"),
        button=_("确认删除"),
        icon="trash-2",
    )


def _list_event_links(event: Event) -> list[Link]:
    links = [
        Link(_("编辑"), f"{event.url}?do=edit", "pencil-line", frequent=True),
        Link(_("复制新建"), reverse("worklog:new", query={"like": event.key}), "plus"),
        Link(_("发到群里"), f"{event.url}?show=post", "send", frequent=True),
    ]
    if event.own_url:
        links.append(Link(_("查看安排和办理过程"), event.own_url, "history"))
    return links


@declare_page_access(verb=queries.PERMISSION, post=True)
def show_event(request: Request, number: str, order: int) -> HttpResponse:
    """Show an event with its write-up and files; one that is only planned so far shows the form that finishes it."""
    viewer = request.viewer
    try:
        event = queries.get_event_or_404(f"{number}/{order}", viewer)
    except Http404:
        successor = queries.find_unannounced_event(number, viewer)
        if successor is None:
            return offer_restoring(request, number)
        if successor.thread.number == number:
            raise
        messages.info(request, _("该记录的编号已改为 %(number)s。") % {"number": successor.thread.number})
        # 307 sends a form on, so that nothing typed under the old number is lost.
        url = request.get_full_path().replace(request.path, successor.url, 1)
        return redirect(url, preserve_request=True)

    parent = Link(TITLE, _build_month_url(event))
    action_name = get_requested_action(request)

    if action_name == "edit" or not event.is_held:
        if hasattr(request, "menu_viewer"):  # a handed meeting must not open another group's member list
            event.fixed |= {"group"}
        url = event.url if event.is_held else event.own_url
        subject = ActionSubject(title=event.title, url=url, parent=parent)
        return serve_writeup_form(request, subject, name="edit", event=event)

    if request.GET.get("show") == "post":
        text = queries.compose_group_post(event) + "感谢大家的支持！"
        return render(request, "worklog/group_post.html", {"event": event, "text": text})

    if action_name == "files":
        # A browser cannot fill a file input again if the form comes back with an error. The uploads are therefore
        # stored at once under the form's token (`key`), from where `update_event_files` attaches them.
        hold_posted_uploads(request)

    # Other apps add actions and links to an event's page.
    registered_entries = build_registered_actions(request, event)
    record = Record(
        title=event.title,
        url=event.url,
        parent=parent,
        template="worklog/event.html",
        context=partial(_build_event_context, event, viewer),
    )

    registered_actions = {name: entry for name, entry in registered_entries.items() if isinstance(entry, Action)}
    page_actions = {
        "files": _build_files_action(request, event),
        **registered_actions,
        "delete": _build_delete_action(request, event),
    }

    registered_links = [entry for entry in registered_entries.values() if isinstance(entry, Link)]
    links = [*_list_event_links(event), *registered_links]
    download_link = Link(_("下载台账"), reverse("worklog:record", args=[number, order]), "download")
    return serve_record(request, record, page_actions, next_step=download_link, links=links)
