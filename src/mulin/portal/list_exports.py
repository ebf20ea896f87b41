"""The job that writes a long staff list into an XLSX file, and the download of that file."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import urlencode
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse, QueryDict
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone, translation
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate, jobs, storage
from mulin.core.access.job_viewer import get_job_viewer
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure, mark_as_download
from mulin.core.exports.list_download import FILE_FORMATS
from mulin.core.exports.spreadsheets import build_xlsx
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job
from mulin.core.jobs.work import JobRun
from mulin.core.people.models import Person
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import list_export
from mulin.core.workbench.list_request import ListRequest
from mulin.core.worklog.files import list_temporary_files, store_temporary_file
from mulin.core.worklog.models import TemporaryFile

SHEET = "sheet"
PEOPLE = "people"  # a second file lists the people named in the first, for the access log
CONTENT_TYPE, _build_file = FILE_FORMATS["xlsx"]


def _build_list_request(facts: Mapping[str, Any], viewer: Viewer) -> ListRequest:
    request = Request()
    request.method = "GET"
    request.GET = QueryDict(urlencode(facts["query"], doseq=True))
    request.viewer = viewer
    return ListRequest(request, list_export.build_long_list(facts["list"], request))


def _report_progress(table: Iterable[Sequence[object]], size: int, work: JobRun) -> Iterator[Sequence[object]]:
    """Yield the table's rows, saving the job's progress after each batch and at the end."""
    for rows_done, row in enumerate(table):
        if rows_done % list_export.EXPORT_BATCH == 0 or rows_done == size:
            with work.step(done=rows_done, size=size):
                work.report_counters(rows=rows_done)
        yield row


def _run_export_job(work: JobRun) -> None:
    """Write the whole file and store it at the end, so that a killed job simply begins again."""
    viewer = get_job_viewer(work)
    with translation.override("zh-hans"):
        list_request = _build_list_request(work.facts, viewer)
        export = list_request.listing.export
        if export is None or not list_request.form.is_valid():
            raise Refusal(_("有筛选条件已失效，请清除后重新选择。"))

        rows = list_export.select_export_rows(list_request, export)
        disclosure = list_export.get_export_disclosure(export, rows)
        people = [str(uuid) for uuid in disclosure.people if uuid]
        with work.keep_lease_alive():
            table = list(list_export.build_export_table(list_request, export, rows))
        row_count = len(table) - 1  # without the headings
        content = build_xlsx(_report_progress(table, row_count, work))
        title = str(list_request.listing.title)

    metadata = {"title": title, "people": people, "field": disclosure.field, "purpose": disclosure.purpose}
    with work.keep_lease_alive():
        for role, file_content in ((PEOPLE, json.dumps(metadata).encode()), (SHEET, content)):
            file = TemporaryFile(
                owner=viewer.ref, token=str(work.job.uuid), role=role, content_type=CONTENT_TYPE, stored_at=work.now()
            )
            store_temporary_file(file, file_content)


def _read_job_file(job: Job, role: str, viewer: Viewer) -> bytes | None:
    file = list_temporary_files(str(job.uuid), viewer).filter(role=role).last()
    return storage.read_file(file.path) if file else None


def _are_all_readable(uuids: Sequence[str], viewer: Viewer) -> bool:
    readable = gate.filter_visible(Person.with_guests.all(), viewer, "list")
    return all(readable.filter(uuid__in=batch).count() == len(batch) for batch in split_into_batches(uuids))


@declare_page_access(signed_in=True)
def download_list_export(request: Request, job: UUID) -> HttpResponse:
    """Download the spreadsheet that a job of the viewer has made."""
    viewer = request.viewer
    own_jobs = Job.objects.filter(kind=list_export.JOB, asked_by=viewer.ref)
    export_job = gate.get_visible_or_404(own_jobs, viewer, "read", uuid=job)
    content = _read_job_file(export_job, SHEET, viewer)
    metadata = json.loads(_read_job_file(export_job, PEOPLE, viewer) or "{}")

    # An older file must not disclose somebody who has since been erased, or whom the viewer may no longer see.
    if not content or not metadata or not _are_all_readable(metadata["people"], viewer):
        messages.warning(request, _("文件已过期，请重新导出。"))
        return redirect("desk")

    disclosure = Disclosure(map(UUID, metadata["people"]), metadata["field"], metadata["purpose"])
    file_name = f"{metadata['title']}-{to_local_date(timezone.now())}.xlsx"
    return mark_as_download(HttpResponse(content, content_type=CONTENT_TYPE), file_name, discloses=disclosure)


def register_export_job() -> None:
    jobs.register(
        list_export.JOB,
        _run_export_job,
        title=gettext_lazy("导出名单"),
        tells={"rows": gettext_lazy("行数")},
        leads_to=lambda job: (reverse("list_export", args=[job.uuid]), _("下载表格")),
    )
