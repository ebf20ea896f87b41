"""The checklist's pages for backups: making one now, keeping the recovery key, and choosing a second place."""

from __future__ import annotations

import os
from functools import partial

from django import forms
from django.conf import settings
from django.contrib import messages
from django.db import transaction
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache
from django.views.decorators.debug import sensitive_post_parameters

from mulin import operating_system
from mulin.checklist.backup_forms import KeyCheckForm, SecondPlaceForm
from mulin.checklist.pages import build_checklist_page_context
from mulin.checklist.progress import get_managed_street_or_404, is_setup_in_progress
from mulin.checklist.steps import find_last_backup_time
from mulin.core import jobs
from mulin.core.access.forms import IdempotentForm
from mulin.core.exports.disclosure import NOBODY, render_printout
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job, State
from mulin.core.places.models import Place
from mulin.core.refusals import Refusal
from mulin.core.web.office_computer import is_at_office_computer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.core.workbench.action_pages import get_requested_action
from mulin.operations.backup import hourly, paper_key, recovery_key, second_place, status
from mulin.operations.backup.refusals import Unusable
from mulin.operations.backup.schedule import BACKUP
from mulin.operations.desktop import closing

RUN = "system.run"


def _get_operated_street_or_404(viewer: Viewer) -> Place:
    street = get_managed_street_or_404(viewer)
    if not viewer.can(RUN, street.path):
        raise Http404
    return street


def _queue_backup(by: Viewer, form: IdempotentForm) -> str:
    """Queue a backup unless the viewer already has one under way; return the URL of its progress page."""
    key = f"{BACKUP}:{form.cleaned_data['key']}"
    with transaction.atomic():
        unfinished_jobs = Job.objects.filter(kind=BACKUP, asked_by=by.ref).exclude(state__in=[State.DONE, State.FAILED])
        job = unfinished_jobs.first() or jobs.enqueue_job(BACKUP, by=by, now=timezone.now(), key=key)
    return reverse("jobs:progress", args=[job.uuid])


def _describe_places(plan: status.BackupSettings) -> dict[str, object]:
    last_backup = status.find_latest_backup(plan.root)
    is_behind = last_backup is not None and not status.is_backup_mirrored(plan, last_backup)
    return {
        "plan": plan,
        "last_copy": status.find_latest_backup(plan.sets_copy) if plan.sets_copy else None,
        "copy_problem": second_place.explain_missing_copy(plan) if is_behind else "",
        "key_request": paper_key.find_key_request(timezone.localdate()),
        "key_checked_on": status.find_key_check_day(),
    }


def _back_up_and_close(request: Request, context: dict[str, object]) -> HttpResponse:
    """Back up while she waits, and close Mulin only if that has worked."""
    plan = context.get("plan")
    if not (isinstance(plan, status.BackupSettings) and settings.MULIN_DESKTOP and is_at_office_computer(request)):
        return redirect("checklist:backup")

    def back_up(_form: forms.Form) -> HttpResponse:
        try:
            hourly.back_up_changes(plan, timezone.now())
        except Unusable as error:
            cause = _describe_places(plan)["copy_problem"] or error
            raise Refusal(_("备份未完成，睦邻没有关闭。%(why)s") % {"why": cause}) from error

        response = render_printout(request, "checklist/closed.html", context, discloses=NOBODY)
        closing.close_soon()
        return response

    action = Action(_("备份并关闭"), back_up, forms.Form, note=_("关闭后，其他电脑也将无法使用睦邻。"), success="")
    return serve_action(request, ActionSubject(title=_("待办"), url=reverse("desk")), action, "close")


@declare_page_access(verb=RUN, post=True)
def start_manual_backup(request: Request) -> HttpResponse:
    """Queue a backup job and redirect to its progress page."""
    _get_operated_street_or_404(request.viewer)
    context: dict[str, object] = {"last": find_last_backup_time()}
    try:
        context |= _describe_places(status.read_backup_settings())
    except Unusable as error:
        context["unreadable"] = str(error)

    if get_requested_action(request) == "close":
        return _back_up_and_close(request, context)

    action = Action(
        _("立即备份"),
        partial(_queue_backup, request.viewer),
        IdempotentForm,
        intro="checklist/backup.html",
        note=_("备份在后台进行，不影响正常使用。"),
        success="",
    )
    return serve_action(request, build_checklist_page_context("", **context), action)


def _can_choose_second_place(request: Request) -> bool:
    return is_at_office_computer(request) and not os.environ.get(status.COPY_VARIABLE)


@declare_page_access(verb=RUN, post=True)
@sensitive_post_parameters("recovery_key")
@never_cache
def choose_second_place(request: Request) -> HttpResponse:
    """Take the recovery key from paper and the place to which each backup is copied; make a first copy at once."""
    street = _get_operated_street_or_404(request.viewer)
    if not _can_choose_second_place(request):
        return render(request, "checklist/on_server.html", {"title": _("第二备份位置"), "topic": "place"})

    today = timezone.localdate()
    asks_key = not paper_key.is_key_check_current(today)

    def save_second_place(form: SecondPlaceForm) -> str:
        if asks_key:
            paper_key.record_key_check(today)

        typed_folder = form.cleaned_data["folder"] or form.cleaned_data.get("disk")
        if not typed_folder:
            raise Refusal(_("请选择磁盘或输入文件夹路径。"))

        folder = second_place.create_second_place(typed_folder, street.code)
        if folder.stat().st_dev == settings.HOME.stat().st_dev:
            messages.warning(request, _("该文件夹与数据在同一块硬盘上，硬盘损坏时会同时丢失，建议改用 U 盘。"))
        return _queue_backup(request.viewer, form)

    action = Action(
        _("第二备份位置"),
        save_second_place,
        partial(SecondPlaceForm, disks=operating_system.list_other_disks(), asks_key=asks_key),
        intro="checklist/fetch_key.html" if asks_key else "",
        note=_("资料有变动时每小时备份到该位置，请让 U 盘一直插着。盘上的备份会加密，须凭恢复密钥才能恢复。"),
        button=_("保存并立即备份"),
        success="",
    )
    subject = build_checklist_page_context(key_request=paper_key.find_key_request(today), chooses_place=True)
    return serve_action(request, subject, action)


@declare_page_access(verb=RUN)
@never_cache
def show_recovery_key(request: Request) -> HttpResponse:
    """Show the recovery key for printing, at this computer only, and lead to a page on which it is typed back."""
    _get_operated_street_or_404(request.viewer)
    key = recovery_key.derive_recovery_key(settings.SECRET_KEY) if is_at_office_computer(request) else ""

    wants_place = request.GET.get("then") == "place" or status.find_place_apart_from_data() is None
    next_page = "checklist:second_place" if wants_place and _can_choose_second_place(request) else "checklist:check_key"
    context = {"key": key, "today": timezone.localdate(), "next_url": reverse(next_page)}
    return render_printout(request, "checklist/recovery_key.html", context, discloses=NOBODY)


def _is_disk_still_readable() -> bool:
    try:
        return paper_key.is_disk_readable(status.read_backup_settings())
    except Unusable:
        return False


@declare_page_access(verb=RUN, post=True)
@sensitive_post_parameters("recovery_key")
@never_cache
def check_recovery_key(request: Request) -> HttpResponse:
    """Take the whole recovery key from paper; a disk that is still readable is then encrypted at once."""
    _get_operated_street_or_404(request.viewer)
    title = _("核对恢复密钥")
    is_local = is_at_office_computer(request)
    if settings.MULIN_DESKTOP and not is_local:  # the office's network would carry the key unencrypted
        return render(request, "checklist/on_server.html", {"title": title, "topic": "key"})

    today = timezone.localdate()

    def save_key_check(form: KeyCheckForm) -> str:
        paper_key.record_key_check(today)
        if _is_disk_still_readable():
            return _queue_backup(request.viewer, form)
        return reverse("checklist:steps" if is_setup_in_progress() else "desk")

    action = Action(
        title,
        save_key_check,
        partial(KeyCheckForm, names_wrong_groups=is_local),
        intro="checklist/fetch_key.html",
        button=_("核对"),
        success=_("恢复密钥正确。请与备份分开保管，半年后将再次核对。"),
    )
    return serve_action(request, build_checklist_page_context(key_request=paper_key.find_key_request(today)), action)
