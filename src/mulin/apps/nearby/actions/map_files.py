"""Uploading a map file, clipping it in a background job, adopting it and undoing that."""

from __future__ import annotations

import json
from datetime import datetime
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import IO, Any, cast

from django.core.files import File
from django.db import transaction
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.apps.nearby.actions.path_network import require_no_unaligned_drawing
from mulin.apps.nearby.models import MapFile
from mulin.apps.nearby.queries.map_clipping import add_box_margin, clip_map_to_area, measure_map_extent
from mulin.apps.nearby.queries.map_features import extract_map_features
from mulin.core import jobs, storage
from mulin.core.gate import Viewer
from mulin.core.jobs.kinds import Text
from mulin.core.jobs.models import Job
from mulin.core.jobs.work import JobRun
from mulin.core.places import walking_network
from mulin.core.places.models import Place, Survey
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.attachments import BadFile
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import Refusal, require
from mulin.engines import reach
from mulin.engines.reach.extract import (
    READABLE_FORMATS,
    detect_map_file_format,
    read_town_and_village_names,
    unpack_osm_extract,
)

JOB = "nearby.map"
SET_RULES_PERMISSION = "rules.set"
CREDIT = "© OpenStreetMap contributors"
MEGABYTES = 200
STEPS = 4
TOO_LARGE = gettext_lazy("文件不能超过 200 MB，请只下载本地及周边区域。")
EXPIRED = gettext_lazy("上传的文件仅保留一天，现已删除，请重新上传。")
FILE_ERROR_MESSAGES: dict[str, Text] = {
    "empty": gettext_lazy("文件为空，可能未下载成功，请重新下载。"),
    "cut": gettext_lazy("文件不完整或已损坏，可能未下载完成。请重新下载。"),
    "zip": gettext_lazy("不支持压缩包、表格和 Shapefile（shp）。压缩包内如有 .osm 或 .pbf 文件，请解压后上传。"),
    "picture": gettext_lazy("图片和 PDF 不含道路数据，请下载 .osm 或 .osm.pbf 文件。"),
    "page": gettext_lazy("该文件是网页或网站的错误提示，不是地图。可能是框选范围过大，请缩小范围后重新下载。"),
    "other-map": gettext_lazy("不支持 GeoJSON、KML、GPX、Shapefile 等格式，下载时请选择 OSM 或 PBF 格式。"),
    "unknown": gettext_lazy("这不是 OpenStreetMap 的地图文件。请上传 .osm 或 .osm.pbf 文件。"),
}


def build_map_job_key(map_file: MapFile) -> str:
    """Return the key of the background job for the latest request to parse a map file."""
    return f"{JOB}:{map_file.uuid}:{map_file.readings}"


def _enqueue_map_file_parsing(map_file: MapFile, by: Viewer, now: datetime) -> None:
    map_file.state = MapFile.READING
    map_file.problem = ""
    map_file.data = b""
    map_file.readings = map_file.readings + 1  # numbers the requests, so that only the latest job's result counts
    map_file.save()
    jobs.enqueue_job(
        JOB,
        by=by,
        now=now,
        key=build_map_job_key(map_file),
        facts={"file": str(map_file.uuid), "reading": map_file.readings},
    )


def upload_map(
    *, file: File[bytes], place: Place, by: Viewer, now: datetime, where: str = "", radius_km: int = 3, key: str = ""
) -> MapFile:
    """Store a map file and queue the job that clips it; it is not used yet and gets no register entry."""
    require_permission_at(by, SET_RULES_PERMISSION, place.path)
    if file.size > MEGABYTES * 2**20:
        raise BadFile(str(TOO_LARGE))
    file_format = detect_map_file_format(cast("IO[bytes]", file))
    if file_format not in READABLE_FORMATS:
        raise BadFile(str(FILE_ERROR_MESSAGES[file_format]))

    name = f"OpenStreetMap，{collapse_whitespace(file.name or '')[:120]}"
    map_file = MapFile(place_path=place.path, name=name, where=where, radius_km=radius_km, credit=CREDIT, added_at=now)
    file.seek(0)
    # Stored before the transaction, which holds up other writers.
    storage.save_file(map_file.stored_as, cast("IO[bytes]", file))

    with transaction.atomic():
        if (earlier_uuid := idempotency.claim_form_token(key, now=now)) is not None:
            return MapFile.objects.get(uuid=earlier_uuid)
        _enqueue_map_file_parsing(map_file, by, now)
        idempotency.store_form_token_result(key, str(map_file.uuid))

    return map_file


def require_map_clippable(map_file: MapFile) -> None:
    """Refuse to clip a map whose upload is gone, or that is in use."""
    require(storage.get_file_size(map_file.stored_as), str(EXPIRED))
    require(map_file.survey_id is None, _("该地图已启用，请先撤销再调整范围。"))


def reclip_map_file(*, row: MapFile, where: str, radius_km: int, by: Viewer, now: datetime) -> MapFile:
    """Queue a new clipping of a map file with another centre or radius; writes no register entry."""
    require_permission_at(by, SET_RULES_PERMISSION, row.place_path)
    with transaction.atomic():
        locked_file = lock_row_or_404(MapFile, pk=row.pk)
        require_map_clippable(locked_file)
        locked_file.where = where
        locked_file.radius_km = radius_km
        _enqueue_map_file_parsing(locked_file, by, now)

    return locked_file


def require_map_read(map_file: MapFile) -> None:
    """Refuse to start using a map that has no preview."""
    require(map_file.state == MapFile.READY, _("该地图尚未读取成功，不能启用。"))


def activate_uploaded_map(*, row: MapFile, by: Viewer, now: datetime, based_on: int | None = None) -> None:
    """Start using a previewed map, unless it is in use already; `based_on` identifies the preview seen."""
    require_permission_at(by, SET_RULES_PERMISSION, row.place_path)
    with map_transaction(row.place_path, by=by, now=now) as entry_writer:
        locked_file = lock_row_or_404(MapFile, pk=row.pk)
        if locked_file.survey_id is not None:
            return

        require_map_read(locked_file)
        require_no_unaligned_drawing()
        require(based_on in {None, locked_file.readings}, _("范围已被他人修改，请查看最新预览后再启用。"))

        network = walking_network.deserialize_walking_network(bytes(locked_file.data))
        way_count = len(network.flags)  # one for each way
        locked_file.survey = Survey.objects.create(
            source=locked_file.name,
            credit=locked_file.credit,
            ways=way_count,
            data=locked_file.data,
            added_by=by.ref,
            added_at=now,
        )
        locked_file.save(update_fields=["survey"])
        entry_writer.add_entry("ways_read_in", ways=way_count, source=locked_file.name)


def revert_to_previous_map(*, survey: int, place: Place, by: Viewer, now: datetime) -> None:
    """Return to the previous map, or to none; the newest remains as a file that can be adopted again.

    A `Survey` is an adopted map, and the newest is in use. `survey` is the primary key of the one that the user saw.
    """
    require_permission_at(by, SET_RULES_PERMISSION, place.path)
    with map_transaction(place.path, by=by, now=now) as entry_writer:
        newest_survey = Survey.objects.order_by("-pk").first()
        if newest_survey is None or newest_survey.pk != survey:
            raise Refusal(_("该地图已被撤销或替换，请刷新页面。"))

        file_fields = {
            "name": newest_survey.source,
            "credit": newest_survey.credit,
            "data": newest_survey.data,
            "added_at": newest_survey.added_at,
        }
        # A network saved without an upload has no file row; create one, so that it can be adopted again.
        MapFile.objects.get_or_create(
            survey=newest_survey, defaults={"place_path": place.path, "state": MapFile.READY, **file_fields}
        )
        newest_survey.delete()
        entry_writer.add_entry("ways_taken_back", source=newest_survey.source)


def require_map_deletable(map_file: MapFile) -> None:
    """Refuse to delete a map that is in use."""
    require(map_file.survey_id is None, _("该地图已启用，请先撤销再删除。"))


def delete_map_file(*, row: MapFile, by: Viewer, now: datetime) -> None:
    """Delete a map that is not in use. Writes no register entry."""
    require_permission_at(by, SET_RULES_PERMISSION, row.place_path)
    with transaction.atomic():
        locked_file = lock_row_or_404(MapFile, pk=row.pk)
        require_map_deletable(locked_file)
        locked_file.delete()
    storage.delete_file(row.stored_as)


def _read_map_file(work: JobRun, map_file: MapFile, folder: Path) -> dict[str, Any]:
    """Read and clip an uploaded map, and return the field values that record the outcome."""
    if not storage.get_file_size(map_file.stored_as):
        return {"state": MapFile.BROKEN, "problem": str(EXPIRED)}

    try:
        with work.keep_lease_alive():
            work.update_job_row(done=0, size=STEPS)
            storage.copy_to_local_path(map_file.stored_as, folder / "upload")
            with (folder / "upload").open("rb") as file:
                path = unpack_osm_extract(file, folder)

            work.update_job_row(done=1)
            settlements = read_town_and_village_names(path)
            work.update_job_row(done=2)
            raw_ways = clip_map_to_area(path, settlements, location=map_file.where, radius_km=map_file.radius_km)
            work.update_job_row(done=3)
            features = extract_map_features(path, add_box_margin(measure_map_extent(raw_ways)))
    except reach.BadExtract:
        return {"state": MapFile.BROKEN, "problem": str(FILE_ERROR_MESSAGES["cut"])}
    except Refusal as question:
        return {"state": MapFile.ASKING, "problem": str(question)[:300]}

    west, south, east, north = measure_map_extent(raw_ways)
    settlements_inside = [
        settlement
        for settlement in settlements
        if west <= settlement.lon7 <= east and south <= settlement.lat7 <= north
    ]
    settlements_json = json.dumps(settlements_inside, ensure_ascii=False)
    return {
        "state": MapFile.READY,
        "data": walking_network.serialize_walking_network(raw_ways),
        "settlements": settlements_json,
        "features": features,
    }


def _run_map_parsing_job(work: JobRun) -> None:
    # A job whose reading was superseded by a later request matches no row and changes nothing.
    pending_files = MapFile.objects.filter(
        uuid=work.facts["file"], readings=work.facts["reading"], state=MapFile.READING
    )
    map_file = pending_files.first()
    if map_file is None:
        return

    with TemporaryDirectory(prefix="mulin-map-") as folder:
        field_values = _read_map_file(work, map_file, Path(folder))

    is_ready = field_values["state"] == MapFile.READY
    with work.step(done=STEPS if is_ready else 0, size=STEPS):
        pending_files.update(**field_values)

    if not is_ready:
        raise Refusal(field_values["problem"])


def _link_to_map_file(job: Job) -> tuple[str, Text] | None:
    if not MapFile.objects.filter(uuid=job.asked["file"]).exists():
        return None
    return reverse("nearby:map_file", args=[job.asked["file"]]), gettext_lazy("查看地图")


def register_map_job() -> None:
    jobs.register(JOB, _run_map_parsing_job, title=gettext_lazy("读取地图文件"), leads_to=_link_to_map_file)
