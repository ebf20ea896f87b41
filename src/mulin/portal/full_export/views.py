"""The page that starts a full export, and the download of its file."""

from __future__ import annotations

from functools import partial
from typing import Any, cast
from uuid import UUID

from django import forms
from django.contrib import messages
from django.db.models import QuerySet
from django.http import HttpResponse, StreamingHttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.cache import patch_cache_control
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.exports.disclosure import mark_as_download
from mulin.core.forms.fields import TokenForm
from mulin.core.jobs.models import Job
from mulin.core.places.models import Place
from mulin.core.places.queries import list_permitted_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import ActionSubject
from mulin.portal.full_export.archive import PERMISSION, build_disclosure, format_archive_name
from mulin.portal.full_export.job import JOB, open_stored_export, request_full_export


class FullExportForm(TokenForm):
    """Form for the community whose data is exported."""

    community = forms.ModelChoiceField(Place.objects.none(), label=gettext_lazy("社区或村"), to_field_name="code")

    def __init__(self, communities: QuerySet[Place], *args: Any) -> None:
        super().__init__(*args)
        field = cast("forms.ModelChoiceField[Place]", self.fields["community"])
        field.queryset = communities
        field.empty_label = None if len(communities) == 1 else _("请选择")


@declare_page_access(verb=PERMISSION, post=True)
def edit_full_export(request: Request) -> HttpResponse:
    """Say what a full export holds, and start one."""

    def start_export(form: FullExportForm) -> str:
        fields = form.cleaned_data
        job = request_full_export(
            community=fields["community"], by=request.viewer, now=timezone.now(), key=fields["key"]
        )
        return reverse("jobs:progress", args=[job.uuid])

    action = Action(
        _("导出全部数据"),
        start_export,
        partial(FullExportForm, list_permitted_communities(request.viewer, PERMISSION, ended=True)),
        intro="portal/full_export_intro.html",
        note=_("文件含完整的电话和身份证号，请妥善保管。导出将记入台账，居民可在查阅记录中看到。文件保留一天。"),
        button=_("开始导出"),
        success="",
    )
    return serve_action(request, ActionSubject(title=_("居民档案"), url=reverse("people:list")), action)


@declare_page_access(verb=PERMISSION)
def download_full_export(request: Request, job: UUID) -> HttpResponse:
    """Download the ZIP that a job of the viewer has made."""
    viewer = request.viewer
    export_job = gate.get_visible_or_404(Job.objects.filter(kind=JOB, asked_by=viewer.ref), viewer, "read", uuid=job)
    communities = list_permitted_communities(viewer, PERMISSION, ended=True)
    community = get_object_or_404(communities, uuid=export_job.asked["community"])
    if not export_job.is_over:
        return redirect("jobs:progress", job)

    export = open_stored_export(export_job, viewer, timezone.now())
    if export is None:
        messages.warning(request, _("文件已过期，请重新导出。"))
        return redirect("full_export")

    response = StreamingHttpResponse(export.chunks, content_type="application/zip")
    response["Content-Length"] = export.size
    patch_cache_control(response, private=True, no_store=True)
    file_name = format_archive_name(community, export_job.asked_at)
    return cast("HttpResponse", mark_as_download(response, file_name, discloses=build_disclosure(export.people)))
