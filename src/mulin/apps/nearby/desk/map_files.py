"""Staff pages for map files: upload, preview, adoption and undoing it.

Adopting a map file creates a `Survey`, the walking network, and the latest survey is the map in use. A `VersionForm`
sends back in `seen` the version that the page showed, so that the action can tell if it has changed since.
"""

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
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job
from mulin.core.places.coordinates import CoordinateSystem
from mulin.core.places.models import Survey
from mulin.core.places.queries import find_subdistrict
from mulin.core.web.pages import Request, allow_large_file, declare_page_access
from mulin.core.workbench import Action, Link, Record, serve_record

MAX_LISTED_FILES = 20


def _find_map_job(map_file: MapFile, viewer: Viewer) -> Job | None:
    return gate.filter_visible(Job.objects.filter(key=map_files.build_map_job_key(map_file)), viewer, "list").first()


def _get_map_job_progress_url(map_file: MapFile, viewer: Viewer) -> str:
    job = _find_map_job(map_file, viewer)
    return reverse("jobs:progress", args=[job.uuid]) if job else reverse("nearby:map_file", args=[map_file.uuid])


def _refuse_large_file(request: Request) -> HttpResponse:
    messages.error(request, str(map_files.TOO_LARGE))
    return redirect(f"{request.path}?do=upload")


@allow_large_file(map_files.MEGABYTES, _refuse_large_file)
@declare_page_access(verb=SET_RULES_PERMISSION, post=True)
def show_maps(request: Request) -> HttpResponse:
    """Show the map in use and the uploaded map files."""
    viewer = request.viewer
    subdistrict = find_subdistrict()
    current_survey = Survey.objects.defer("data").order_by("-pk").first()
    files = gate.filter_visible(
        MapFile.objects.defer("data", "settlements", "features").order_by("-pk"), viewer, "list"
    )

    actions = {}
    if subdistrict and viewer.can(SET_RULES_PERMISSION, subdistrict.path):
        action_arguments: dict[str, Any] = {"place": subdistrict, "by": viewer, "now": timezone.now()}

        def upload_map(form: MapUploadForm) -> str:
            map_file = map_files.upload_map(**form.cleaned_data, **action_arguments)
            return _get_map_job_progress_url(map_file, viewer)

        actions["upload"] = Action(
            _("上传地图"),
            upload_map,
            MapUploadForm,
            note=_("上传后可先预览，确认启用后生效。启用后可从地图导入设施和楼栋位置。"),
            success="",
            icon="upload",
            intro="nearby/map_sources.html",
        )
        actions["take_back"] = Action(
            _("撤销当前地图"),
            lambda form: map_files.revert_to_previous_map(survey=form.cleaned_data["seen"], **action_arguments),
            partial(VersionForm, initial={"seen": current_survey.pk if current_survey else 0}),
            offered=current_survey is not None,
            note=_(
                "撤销后恢复使用上一份地图；如没有上一份，将不再显示步行时间。楼栋和设施的位置不变，撤销的地图可再次启用。"
            ),
            success=_("已撤销。"),
            icon="rotate-ccw",
        )

    record = Record(
        title=pgettext("menu", "地图文件"),
        url=reverse("nearby:maps"),
        template="nearby/maps.html",
        context=lambda: {
            "current": current_survey,
            "files": files[:MAX_LISTED_FILES],
            "places": viewer.can_somewhere("map.edit"),
        },
    )
    return serve_record(request, record, actions, next_step="upload")


@declare_page_access(verb=SET_RULES_PERMISSION, post=True)
def show_map_file(request: Request, uuid: UUID) -> HttpResponse:
    """Show the preview of an uploaded map, or what is wrong with it."""
    viewer = request.viewer
    list_url = reverse("nearby:maps")
    map_file = gate.get_visible_or_404(MapFile.objects.all(), viewer, "read", uuid=uuid)
    action_arguments: dict[str, Any] = {"row": map_file, "by": viewer, "now": timezone.now()}
    is_unused = map_file.survey_id is None  # it has not been adopted
    # `where` is a place name or a point. A point was converted to WGS-84 when it was saved, whatever system it was
    # typed in, so the form must offer it again in that system.
    is_point = bool(parse_map_points(map_file.where))
    area_initial = {"where": map_file.where, "radius_km": map_file.radius_km}
    area_initial["coordinates"] = CoordinateSystem.WGS84 if is_point else ""
    # The file is read again whenever its area is changed, so the number of readings identifies this preview.
    preview_version = map_file.readings

    def adopt_previewed_map(form: VersionForm) -> str:
        map_files.activate_uploaded_map(based_on=form.cleaned_data["seen"], **action_arguments)
        return list_url

    def reclip_previewed_map(form: MapAreaForm) -> str:
        reclipped_file = map_files.reclip_map_file(**form.cleaned_data, **action_arguments)
        return _get_map_job_progress_url(reclipped_file, viewer)

    def delete_previewed_map(_form: object) -> str:
        map_files.delete_map_file(**action_arguments)
        return list_url

    actions = {
        "adopt": Action(
            _("启用地图"),
            adopt_previewed_map,
            partial(VersionForm, initial={"seen": preview_version}),
            guard=partial(map_files.require_map_read, map_file),
            offered=is_unused,
            note=_("所有步行时间将按该地图重新计算，并记入公开台账。启用后可撤销。"),
            success=_("已启用。请继续为楼栋和设施定位。"),
            icon="check",
        ),
        "clip": Action(
            _("调整范围"),
            reclip_previewed_map,
            partial(MapAreaForm, initial=area_initial),
            guard=partial(map_files.require_map_clippable, map_file),
            offered=map_file.state != MapFile.BROKEN,
            note=_("将按新的范围重新读取，无需再次上传。"),
            success="",
            icon="map-pin",
            edits=True,
        ),
        "delete": Action(
            _("删除地图"),
            delete_previewed_map,
            guard=partial(map_files.require_map_deletable, map_file),
            note=_("当前使用的地图不受影响。"),
            success=_("已删除。"),
            icon="trash-2",
        ),
    }

    record = Record(
        title=map_file.name,
        url=reverse("nearby:map_file", args=[uuid]),
        parent=Link(pgettext("menu", "地图文件"), list_url),
        template="nearby/map_file.html",
        context=lambda: {
            "file": map_file,
            "preview": partial(build_map_preview, map_file) if map_file.state == MapFile.READY else None,
            "features": partial(load_map_features, map_file.features),
            "job": _find_map_job(map_file, viewer) if map_file.state == MapFile.READING else None,
        },
    )

    next_step: str | Link
    if not is_unused or map_file.state == MapFile.READING:
        next_step = ""
    elif actions["adopt"].is_offered:
        next_step = "adopt"
    elif actions["clip"].is_offered:
        next_step = "clip"
    else:
        next_step = Link(_("重新上传"), f"{list_url}?do=upload", "upload")
    return serve_record(request, record, actions, next_step=next_step)
