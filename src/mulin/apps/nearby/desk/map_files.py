"""Staff pages for map files: upload, preview, adoption and undoing it."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.nearby.actions import map_files
from mulin.apps.nearby.actions.map_files import SET_RULES_PERMISSION
from mulin.apps.nearby.forms.map_files import MapAreaForm, MapUploadForm, VersionForm
from mulin.apps.nearby.map_preview import build_map_preview
from mulin.apps.nearby.models import MapFile
from mulin.apps.nearby.queries.map_features import load_map_features
from mulin.apps.nearby.rules.points import parse_map_points
from mulin.core import gate, storage
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job
from mulin.core.places.coordinates import CoordinateSystem
from mulin.core.places.models import Survey
from mulin.core.places.queries import find_subdistrict
from mulin.core.web.pages import Request, allow_large_file, declare_page_access
from mulin.core.workbench import Action, Link, Record, serve_record

MAX_LISTED_FILES = 20


def _find_map_job(row: MapFile, viewer: Viewer) -> Job | None:
    return gate.filter_visible(Job.objects.filter(key=map_files.build_map_job_key(row)), viewer, "list").first()


def _get_map_job_progress_url(row: MapFile, viewer: Viewer) -> str:
    job = _find_map_job(row, viewer)
    return reverse("jobs:progress", args=[job.uuid]) if job else reverse("nearby:map_file", args=[row.uuid])


def _refuse_large_file(request: Request) -> HttpResponse:
    messages.error(request, str(map_files.TOO_LARGE))
    return redirect(f"{request.path}?do=upload")


@allow_large_file(map_files.MEGABYTES, _refuse_large_file)
@declare_page_access(verb=SET_RULES_PERMISSION, post=True)
def show_maps(request: Request) -> HttpResponse:
    """Show the map in use and the uploaded map files."""
    viewer = request.viewer
    whole = find_subdistrict()
    current = Survey.objects.defer("data").order_by("-pk").first()
    files = gate.filter_visible(
        MapFile.objects.defer("data", "settlements", "features").order_by("-pk"), viewer, "list"
    )
    actions = {}
    if whole and viewer.can(SET_RULES_PERMISSION, whole.path):
        how: dict[str, Any] = {"place": whole, "by": viewer, "now": timezone.now()}
        actions["upload"] = Action(
            _("上传地图"),
            lambda form: _get_map_job_progress_url(map_files.upload_map(**form.cleaned_data, **how), viewer),
            MapUploadForm,
            note=_("上传后可先预览，确认启用后生效。启用后可从地图导入设施和楼栋位置。"),
            success="",
            icon="upload",
            intro="nearby/map_sources.html",
        )
        actions["take_back"] = Action(
            _("撤销当前地图"),
            lambda form: map_files.revert_to_previous_map(survey=form.cleaned_data["seen"], **how),
            partial(VersionForm, initial={"seen": current.pk if current else 0}),
            offered=current is not None,
            note=_("将恢复为上一份地图；如没有上一份，将不再显示步行时间。楼栋和设施的位置不变，本地图可再次启用。"),
            success=_("已撤销。"),
            icon="rotate-ccw",
        )
    record = Record(
        title=pgettext("menu", "地图文件"),
        url=reverse("nearby:maps"),
        template="nearby/maps.html",
        context=lambda: {
            "current": current,
            "files": files[:MAX_LISTED_FILES],
            "places": viewer.can_somewhere("map.edit"),
        },
    )
    return serve_record(request, record, actions, next_step="upload")


@declare_page_access(verb=SET_RULES_PERMISSION, post=True)
def show_map_file(request: Request, uuid: UUID) -> HttpResponse:
    """Show the preview of an uploaded map, or what is wrong with it."""
    viewer = request.viewer
    listed = reverse("nearby:maps")
    row = gate.get_visible_or_404(MapFile.objects.all(), viewer, "read", uuid=uuid)
    how: dict[str, Any] = {"row": row, "by": viewer, "now": timezone.now()}
    unused = row.survey_id is None
    area = {"where": row.where, "radius_km": row.radius_km}
    area["coordinates"] = CoordinateSystem.WGS84 if parse_map_points(row.where) else ""

    def adopt_previewed_map(form: VersionForm) -> str:
        map_files.activate_uploaded_map(based_on=form.cleaned_data["seen"], **how)
        return listed

    def delete_previewed_map(_form: object) -> str:
        map_files.delete_map_file(**how)
        return listed

    actions = {
        "adopt": Action(
            _("启用地图"),
            adopt_previewed_map,
            partial(VersionForm, initial={"seen": row.readings}),
            offered=unused and row.state == MapFile.READY,
            note=_("所有步行时间将按该地图重新计算，并记入公开台账。启用后可撤销。"),
            success=_("已启用。请继续为楼栋和设施定位。"),
            icon="check",
        ),
        "clip": Action(
            _("调整范围"),
            lambda form: _get_map_job_progress_url(map_files.reclip_map_file(**form.cleaned_data, **how), viewer),
            partial(MapAreaForm, initial=area),
            offered=unused and row.state != MapFile.BROKEN and storage.get_file_size(row.stored_as) > 0,
            note=_("将按新的范围重新读取，无需再次上传。"),
            success="",
            icon="map-pin",
            edits=True,
        ),
        "delete": Action(
            _("删除地图"),
            delete_previewed_map,
            offered=unused,
            note=_("当前使用的地图不受影响。"),
            success=_("已删除。"),
            icon="trash-2",
        ),
    }
    record = Record(
        title=row.name,
        url=reverse("nearby:map_file", args=[uuid]),
        parent=Link(pgettext("menu", "地图文件"), listed),
        template="nearby/map_file.html",
        context=lambda: {
            "file": row,
            "preview": partial(build_map_preview, row) if row.state == MapFile.READY else None,
            "features": partial(load_map_features, row.features),
            "job": _find_map_job(row, viewer) if row.state == MapFile.READING else None,
        },
    )
    again = Link(_("重新上传"), f"{listed}?do=upload", "upload")
    waits = not unused or row.state == MapFile.READING
    next_step = "" if waits else next((name for name in ("adopt", "clip") if actions[name].offered), again)
    return serve_record(request, record, actions, next_step=next_step)
