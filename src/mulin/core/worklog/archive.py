"""The job that packs the records of a period into one ZIP file with an index."""

from __future__ import annotations

import tempfile
import zipfile
from collections.abc import Mapping, Sequence
from datetime import date, datetime
from typing import Any

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import jobs, storage
from mulin.core.access.job_viewer import get_job_viewer
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job
from mulin.core.jobs.work import JobRun
from mulin.core.refusals import require
from mulin.core.worklog import queries
from mulin.core.worklog.documents import format_file_stem, render_event_record, render_index
from mulin.core.worklog.files import store_temporary_file
from mulin.core.worklog.models import TemporaryFile
from mulin.core.worklog.periods import Period, build_period
from mulin.core.worklog.sources import Event

JOB = "worklog.archive"
MAX_EVENTS = 1000


def request_archive(*, events: Sequence[Event], period: Period, by: Viewer, now: datetime, key: str = "") -> Job:
    """Queue the job that packs some events, which the caller has read through the gate."""
    require(events, _("没有符合条件的记录。"))
    require(len(events) <= MAX_EVENTS, _("每次最多打包 %(n)s 场，请缩短时间范围或按社区筛选。") % {"n": MAX_EVENTS})

    facts = {"events": [event.key for event in events], **period.query}
    job_key = f"{JOB}:{key}" if key else ""
    return jobs.enqueue_job(JOB, by=by, now=now, facts=facts, key=job_key)


def get_archive_period(facts: Mapping[str, Any]) -> Period:
    """Return the period of an archive job."""
    return build_period(date.fromisoformat(facts["from"]), date.fromisoformat(facts["to"]))


def _add_event(archive: zipfile.ZipFile, position: int, event: Event, viewer: Viewer) -> None:
    """Add an event's Word file and, beside it, the signed sheets that are PDFs and so cannot stand inside it."""
    stem = f"{position:03} {format_file_stem(event)}"
    archive.writestr(f"{stem}.docx", render_event_record(event, viewer))

    pdf_sheets = [sheet for sheet in event.sheets if sheet.content_type == "application/pdf"]
    for number, sheet in enumerate(pdf_sheets, 1):
        if content := storage.read_file(sheet.path):
            archive.writestr(f"{stem} 签到表{number}.pdf", content)


def _run_archive_job(work: JobRun) -> None:
    """Write the ZIP to a local file and store it at the end, so that a killed job simply begins again."""
    viewer = get_job_viewer(work)
    latest_first = queries.list_events_by_key(set(work.facts["events"]), viewer, with_read_only=True)
    events = list(reversed(latest_first))

    with tempfile.TemporaryFile() as zip_file:
        with zipfile.ZipFile(zip_file, "w") as archive:
            archive.writestr("000 目录.docx", render_index(events, get_archive_period(work.facts)))
            for position, event in enumerate(events, 1):
                _add_event(archive, position, event, viewer)
                with work.step(done=position, size=len(events)):
                    work.report_counters(events=position)

        file = TemporaryFile(
            owner=viewer.ref, token=str(work.job.uuid), role="zip", content_type="application/zip", stored_at=work.now()
        )
        zip_file.seek(0)
        with work.keep_lease_alive():
            store_temporary_file(file, zip_file)


def _build_download_link(job: Job) -> tuple[str, str]:
    return reverse("worklog:archive", args=[job.uuid]), _("下载压缩包")


def register_archive_job() -> None:
    jobs.register(
        JOB,
        _run_archive_job,
        title=gettext_lazy("打包工作台账"),
        tells={"events": gettext_lazy("场次")},
        leads_to=_build_download_link,
    )
