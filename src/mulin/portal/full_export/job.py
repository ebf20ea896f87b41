"""The job that makes a full export, and its file: encrypted, kept for a day, and deleted by any erasure."""

from __future__ import annotations

import json
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import IO, Any
from uuid import UUID

from django.conf import settings
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import jobs, storage
from mulin.core.access.actions.access_thread import open_access_register_transaction
from mulin.core.access.job_viewer import get_job_viewer
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job
from mulin.core.jobs.work import JobRun
from mulin.core.people import encryption
from mulin.core.people.changes.erasure import person_erased
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import Refusal, require
from mulin.core.worklog.files import LIFETIME, delete_temporary_files, list_temporary_files
from mulin.core.worklog.models import TemporaryFile
from mulin.portal.full_export.archive import PERMISSION, write_archive

JOB = "community.export"
ROLE = "full"
_LENGTH_BYTES = 4  # before each encrypted piece of the stored file


@dataclass(frozen=True)
class StoredExport:
    """A finished export: the ZIP's size, the people in it, and its content in pieces."""

    size: int
    people: list[UUID]
    chunks: Iterator[bytes]


def record_export(community: Place, *, viewer: Viewer, now: datetime) -> None:
    """Enter in the register that a community's data is exported."""
    with open_access_register_transaction(community.path, by=viewer, now=now) as entries:
        entries.add_entry("data.exported", place=str(community.uuid))


def request_full_export(*, community: Place, by: Viewer, now: datetime, key: str = "") -> Job:
    """Queue the export of all of a community's data, and enter it in the register."""
    require_permission_at(by, PERMISSION, community.path)

    job_key = f"{JOB}:{by.ref}:{key}" if key else ""
    with open_access_register_transaction(community.path, by=by, now=now):  # its lock lets one press in at a time
        earlier_job = Job.objects.filter(key=job_key).first() if key else None
        if earlier_job:  # the same button pressed twice
            return earlier_job

        job = jobs.enqueue_job(JOB, by=by, now=now, key=job_key, facts={"community": str(community.uuid)})
        record_export(community, viewer=by, now=now)
    return job


def _write_piece(target: IO[bytes], piece: bytes) -> None:
    encrypted = encryption.encrypt_file(piece)
    target.write(len(encrypted).to_bytes(_LENGTH_BYTES) + encrypted)


def _read_pieces(name: str) -> Iterator[bytes]:
    unread = b""
    for chunk in storage.read_file_chunks(name):
        unread += chunk
        while len(unread) >= (end := _LENGTH_BYTES + int.from_bytes(unread[:_LENGTH_BYTES])):
            yield encryption.decrypt_file(unread[_LENGTH_BYTES:end])
            unread = unread[end:]


def _store_encrypted(name: str, archive: IO[bytes], people: list[UUID]) -> None:
    """Store a ZIP in encrypted pieces, after one that describes it: no disk or backup may hold identity numbers."""
    head = {"size": archive.tell(), "people": [str(uuid) for uuid in people]}
    archive.seek(0)
    with tempfile.TemporaryFile(dir=settings.HOME) as encrypted:
        _write_piece(encrypted, json.dumps(head).encode())
        while piece := archive.read(storage.CHUNK):
            _write_piece(encrypted, piece)
        encrypted.seek(0)
        storage.save_file(name, encrypted)


def open_stored_export(job: Job, viewer: Viewer, now: datetime) -> StoredExport | None:
    """Return the export that a viewer's job has made, or None if it is gone or was encrypted under a lost key."""
    file = list_temporary_files(str(job.uuid), viewer).filter(stored_at__gte=now - LIFETIME).last()
    if file is None:
        return None

    pieces = _read_pieces(file.path)
    try:
        head = json.loads(next(pieces))
    except OSError:
        return None
    return StoredExport(head["size"], [UUID(uuid) for uuid in head["people"]], pieces)


def _run_export_job(work: JobRun) -> None:
    """Write the whole file and store it at the end, so that a killed job simply begins again."""
    viewer = get_job_viewer(work)
    community = Place.objects.filter(uuid=work.facts["community"]).first()
    if community is None or not viewer.can(PERMISSION, community.path):
        raise Refusal(_("您已无权导出该社区的数据。"))

    def report_progress(done: int, size: int) -> None:
        has_moved = 100 * done // size > 100 * work.job.done // max(work.job.size, 1)
        if has_moved or done < work.job.done:
            with work.step(done=done, size=size):
                pass

    # The row comes before the first read. An erasure deletes it, and so shows that what was read is out of date.
    file = TemporaryFile.objects.create(
        owner=viewer.ref, token=str(work.job.uuid), role=ROLE, content_type="application/zip", stored_at=work.now()
    )
    with work.keep_lease_alive(), tempfile.TemporaryFile(dir=settings.HOME) as archive:
        summary = write_archive(archive, community, viewer=viewer, now=work.now(), progress=report_progress)
        _store_encrypted(file.path, archive, summary.people)

    is_current = TemporaryFile.objects.filter(pk=file.pk).update(stored_at=work.now())
    if not is_current:
        storage.delete_file(file.path)
    require(is_current, _("导出期间有居民的资料被删除，请重新导出。"))
    work.report_counters(tables=len(summary.row_counts), files=summary.file_count)


def _on_person_erased(now: datetime, **_arguments: Any) -> None:
    """Delete the exports of all communities, since any of them may name the person in a text."""
    delete_temporary_files(TemporaryFile.objects.filter(role=ROLE), now)


def register_full_export() -> None:
    jobs.register(
        JOB,
        _run_export_job,
        title=gettext_lazy("导出全部数据"),
        tells={"tables": gettext_lazy("表格数"), "files": gettext_lazy("附件数")},
        leads_to=lambda job: (reverse("full_export_file", args=[job.uuid]), _("下载压缩包")),
    )
    person_erased.connect(_on_person_erased)
