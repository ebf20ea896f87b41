"""Uploaded photos and signed sheets: kept for a day under their form's token, then attached to the event."""

from __future__ import annotations

import hashlib
import uuid
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import IO

from django.core.files.uploadedfile import UploadedFile
from django.db import transaction
from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.core import storage
from mulin.core.gate import Viewer
from mulin.core.records import attachments, file_removal
from mulin.core.records.models import Attachment
from mulin.core.refusals import catch_refusal, require
from mulin.core.worklog.models import TemporaryFile, Writeup
from mulin.core.worklog.sources import PHOTO, SHEET, format_file_role

LIFETIME = timedelta(days=1)
MAX_FILES = 30  # photos and sheets of one event


def list_temporary_files(token: str, owner: Viewer) -> QuerySet[TemporaryFile]:
    """Return the files that a user has stored under a token."""
    return TemporaryFile.objects.filter(token=token, owner=owner.ref).order_by("pk")


def store_temporary_file(file: TemporaryFile, content: bytes | IO[bytes]) -> None:
    """Save a new temporary file; the row comes first, so that content is never left without one to expire it."""
    file.save()
    storage.save_file(file.path, content)


def _hold_upload(upload: UploadedFile[bytes], role: str, token: str, owner: Viewer, now: datetime) -> None:
    require(list_temporary_files(token, owner).count() < MAX_FILES, _("每场最多上传 %(n)s 个文件。") % {"n": MAX_FILES})

    data = upload.read(attachments.BYTES + 1)  # one byte over the limit is enough to refuse a larger file
    content, content_type, width, height = attachments.sanitize_upload(data)
    require(role == SHEET or content_type == "image/jpeg", _("只能上传照片。"))

    # Named by its content, so that a form that is sent twice, even at the same moment, keeps the file once.
    file_uuid = uuid.uuid5(uuid.NAMESPACE_OID, f"{owner.ref} {token} {role} {hashlib.sha256(content).hexdigest()}")
    details = {"content_type": content_type, "width": width, "height": height, "stored_at": now}
    file, _is_new = TemporaryFile.objects.get_or_create(
        uuid=file_uuid, owner=owner.ref, token=token, role=role, defaults=details
    )
    storage.save_file(file.path, content)


def hold_uploads(
    uploads: Mapping[str, Sequence[UploadedFile[bytes]]], token: str, owner: Viewer, now: datetime
) -> list[str]:
    """Store the usable uploads of each role under a form's token, and return a message for each of the others.

    A browser cannot fill a file input again, so the files must outlive a form that comes back with a question.
    """
    problems = []
    for role, files in uploads.items():
        for upload in files:
            with catch_refusal() as attempt:
                _hold_upload(upload, role, token, owner, now)
            if attempt.refusal:
                problems.append(_("“%(file)s”未保存：%(why)s") % {"file": upload.name, "why": attempt.why})
    return problems


def delete_temporary_files(files: Iterable[TemporaryFile], now: datetime) -> None:
    """Delete some temporary files; their content goes when the transaction commits."""
    for file in files:
        file_removal.delete_files_on_commit(file.path, now=now)
        file.delete()


def attach_held_uploads(writeup: Writeup, token: str, owner: Viewer, now: datetime) -> list[str]:
    """Attach a form's stored uploads to an event, skipping those it has already; return their SHA-256 hashes."""
    roles = [format_file_role(kind, writeup.order) for kind in (PHOTO, SHEET)]
    attached_files = set(Attachment.objects.filter(thread=writeup.thread, role__in=roles).values_list("role", "sha256"))
    held_files = list(list_temporary_files(token, owner))

    hashes = []
    for file in held_files:
        content = storage.read_file(file.path)
        # The file's `role` is PHOTO or SHEET. A thread can have several events, so an attachment's also says which.
        role = format_file_role(file.role, writeup.order)
        if content is None or (role, hashlib.sha256(content).hexdigest()) in attached_files:
            continue

        require(len(attached_files) < MAX_FILES, _("每场最多上传 %(n)s 个文件。") % {"n": MAX_FILES})
        upload = (content, file.content_type, file.width, file.height)
        # A signed sheet names people, and not every worker may see a Party branch's files. The general attachment pages
        # never serve the audience `WORDS`, so these files are reached only through the work log and its permissions.
        attachment = attachments.store_sanitized_upload(
            writeup.thread, upload, role=role, audience=Attachment.WORDS, now=now
        )
        attached_files.add((role, attachment.sha256))
        hashes.append(attachment.sha256)

    delete_temporary_files(held_files, now)
    return hashes


def delete_expired_temporary_files(*, now: datetime) -> None:
    """Delete the uploads of abandoned forms and the ZIP files that are older than a day."""
    expired_files = TemporaryFile.objects.filter(stored_at__lt=now - LIFETIME)
    if expired_files.exists():
        with transaction.atomic():
            delete_temporary_files(expired_files, now)
