"""Downloads of the work log: an event's Word file, its photos and sheets, and a period's ZIP."""

from __future__ import annotations

from collections.abc import Iterable
from typing import cast
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse, StreamingHttpResponse
from django.shortcuts import redirect
from django.utils.cache import patch_cache_control
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core import gate, storage
from mulin.core.exports.disclosure import Disclosure, mark_as_download
from mulin.core.exports.word import DOCX_CONTENT_TYPE
from mulin.core.jobs.models import Job
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.worklog import archive, queries
from mulin.core.worklog.documents import format_file_stem, render_event_record
from mulin.core.worklog.files import list_temporary_files
from mulin.core.worklog.sources import Event


def _disclose_attendees(events: Iterable[Event]) -> Disclosure:
    attendees = (attendee for event in events for attendee in queries.load_event_details(event).attendees)
    people = (attendee.person.uuid for attendee in attendees if attendee.person)
    return Disclosure(people, "name", gettext_noop("导出工作台账"))


@declare_page_access(verb=queries.PERMISSION)
def download_event_record(request: Request, number: str, order: int) -> HttpResponse:
    """Download an event's record as a Word file."""
    event = queries.get_event_or_404(f"{number}/{order}", request.viewer, with_read_only=True)
    if not event.is_held:
        raise Http404

    response = HttpResponse(render_event_record(event, request.viewer), content_type=DOCX_CONTENT_TYPE)
    return mark_as_download(response, f"{format_file_stem(event)}.docx", discloses=_disclose_attendees([event]))


@declare_page_access(verb=queries.PERMISSION)
def serve_event_file(request: Request, number: str, order: int, file: UUID) -> HttpResponse:
    """Serve one of an event's photos or signed sheets."""
    event = queries.get_event_or_404(f"{number}/{order}", request.viewer)
    attachment = next((candidate for candidate in event.files if candidate.uuid == file), None)
    if attachment is None:
        raise Http404

    content = storage.read_file(attachment.path)
    if content is None:
        raise Http404

    response = HttpResponse(content, content_type=attachment.content_type)
    patch_cache_control(response, private=True, no_store=True)
    if attachment.content_type == "image/jpeg":
        return response
    return mark_as_download(response, f"{format_file_stem(event)} 签到表.pdf", discloses=_disclose_attendees([event]))


@declare_page_access(verb=queries.PERMISSION)
def download_archive(request: Request, job: UUID) -> HttpResponse:
    """Download the ZIP that a job of the viewer has made."""
    viewer = request.viewer
    archive_job = gate.get_visible_or_404(
        Job.objects.filter(kind=archive.JOB, asked_by=viewer.ref), viewer, "read", uuid=job
    )
    event_keys = set(archive_job.asked["events"])
    events = queries.list_events_by_key(event_keys, viewer, with_read_only=True)
    file = list_temporary_files(str(job), viewer).last()
    size = storage.get_file_size(file.path) if file else 0

    # An event that was deleted since, or that the viewer may no longer see, must not leave in an older file.
    if file is None or not size or len(events) < len(event_keys):
        messages.warning(request, _("压缩包已过期，请重新打包。"))
        return redirect("worklog:list")

    response = StreamingHttpResponse(storage.read_file_chunks(file.path), content_type=file.content_type)
    response["Content-Length"] = size
    file_name = f"{archive.get_archive_period(archive_job.asked).name}工作台账.zip"
    return cast("HttpResponse", mark_as_download(response, file_name, discloses=_disclose_attendees(events)))
