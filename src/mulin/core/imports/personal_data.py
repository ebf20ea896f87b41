"""Pending uploads as personal data: one that names a person is listed in their export and erased with them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import jobs
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.imports import staging
from mulin.core.imports.staging import StagedUpload
from mulin.core.jobs.work import JobRun
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.normalization import build_name_key
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory
from mulin.core.spreadsheet import BadTable, read_all_sheets
from mulin.core.storage import StorageUnavailable

DROP_EARLIER = "imports.drop_earlier"


def list_pending_uploads() -> Iterator[StagedUpload]:
    """List all stored uploads, oldest first."""
    uploads = filter(None, staging.load_all_uploads().values())
    return iter(sorted(uploads, key=lambda upload: (upload.at, upload.uuid)))


def _is_person_in_upload(person: Person, upload: StagedUpload) -> bool:
    """Return whether any cell of an upload is the person's name or phone number."""
    name_key = build_name_key(person.name)
    phone_digits = extract_phone_digits(person.phone)
    try:
        lines = (line for _name, sheet_lines in read_all_sheets(upload.data) for line in sheet_lines)
        for text in (cell.text for line in lines for cell in line.cells if cell.text):
            if build_name_key(text) == name_key:
                return True
            if phone_digits and extract_phone_digits(text) == phone_digits:
                return True
    except BadTable, OSError:
        return False
    return False


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    for upload in list_pending_uploads():
        if _is_person_in_upload(person, upload):
            uploaded_at = datetime.fromisoformat(upload.at)
            yield PersonalDataRow(
                when=uploaded_at, what=_("待导入的名单中含有本人信息"), text=upload.name or upload.kind, where=_("导入")
            )


def _list_erasure_effects(person: Person) -> Iterator[ErasureOutcome]:
    try:
        is_listed = any(_is_person_in_upload(person, upload) for upload in list_pending_uploads())
    except StorageUnavailable:
        is_listed = True  # every upload will go, see `_erase_uploads_naming_person`
    yield ErasureOutcome(rows=is_listed)


def _erase_uploads_naming_person(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    """Delete every pending upload that names the person, as a whole; the uploader still has the original file."""
    try:
        uploads = [upload for upload in list_pending_uploads() if _is_person_in_upload(person, upload)]
        _delete_uploads(uploads, now)
        staging.delete_orphaned_upload_files(before=now)  # they are unreachable and may name the person
    except StorageUnavailable:
        # The uploads cannot be searched now. Nor can they be searched later, because this erasure removes the name and
        # phone number to search for. A job therefore deletes every upload made up to now, once the storage is back.
        jobs.enqueue_job(DROP_EARLIER, by=SYSTEM, now=now)
        return ErasureResult(0)

    return ErasureResult(len(uploads))


def _run_upload_deletion_job(work: JobRun) -> None:
    with work.keep_lease_alive():
        earlier_uploads = [
            upload for upload in list_pending_uploads() if datetime.fromisoformat(upload.at) <= work.job.asked_at
        ]
        _delete_uploads(earlier_uploads, work.now())
        staging.delete_orphaned_upload_files(before=work.job.asked_at)


def _list_expired_uploads(now: datetime, days: int) -> Sequence[StagedUpload]:
    return [
        upload for upload in list_pending_uploads() if datetime.fromisoformat(upload.at) < now - timedelta(days=days)
    ]


def _delete_uploads(rows: Sequence[StagedUpload], now: datetime) -> int:
    for upload in rows:
        staging.delete_staged_upload(upload.uuid)
    return len(rows)


def register_personal_data() -> None:
    """Register pending uploads as personal data, with their one-day retention and deletion job."""
    title = gettext_lazy("待导入的名单")
    personal_data.register(
        "imports",
        title,
        lines=_list_personal_data_rows,
        fates=_list_erasure_effects,
        erase=_erase_uploads_naming_person,
        covers=[],
        rank=30,
    )
    jobs.register(DROP_EARLIER, _run_upload_deletion_job, title=gettext_lazy("删除文件"))
    retention.register(
        RetentionCategory(
            name="imports.staged",
            title=title,
            days=1,
            source=gettext_lazy("仅保留一天，供确认是否导入"),
            due=_list_expired_uploads,
            remove=_delete_uploads,
            most=1,  # the most days that can be set
        )
    )
