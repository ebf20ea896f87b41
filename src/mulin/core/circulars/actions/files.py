"""The files of circulars and answers. They are kept in the database and go with their circular, like a blank form."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime
from pathlib import PurePosixPath
from uuid import UUID

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.circulars.models import Answer, Circular, File
from mulin.core.gate import Viewer
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.records import attachments
from mulin.core.refusals import require

MOST_FILES = 10
DOCUMENTS = (".doc", ".docx", ".wps", ".xls", ".xlsx", ".et", ".csv", ".ppt", ".pptx", ".dps", ".ofd", ".txt", ".zip")
_PHOTOS_AND_PDF = (".jpg", ".jpeg", ".png", ".webp", ".heic", ".pdf")
_LONGEST_STEM = 110


def _clean_file(name: str, data: bytes) -> tuple[str, bytes]:
    """Return the name and content to store; a photo loses what is hidden in it, such as its location."""
    path = PurePosixPath(mask_identity_numbers_in_text(collapse_whitespace(name)))
    suffix = path.suffix.lower()
    require(suffix in DOCUMENTS + _PHOTOS_AND_PDF, _("附件仅支持办公文档、PDF、照片和 ZIP 压缩包。"))
    require(data, _("文件为空。"))
    require(len(data) <= attachments.BYTES, _("文件过大，不能超过 %(most)s MB。") % {"most": attachments.MEGABYTES})

    if suffix not in DOCUMENTS:
        data, content_type, _width, _height = attachments.sanitize_upload(data)
        suffix = ".pdf" if content_type == "application/pdf" else ".jpg"
    return path.stem[:_LONGEST_STEM] + suffix, data


def hold_file(name: str, data: bytes, viewer: Viewer, now: datetime) -> File:
    """Store an upload for its form, which may come back first; a browser cannot fill a file input again."""
    clean_name, content = _clean_file(name, data)
    return File.objects.create(name=clean_name, content=content, made_by=viewer.ref, made_at=now)


def select_usable_files(viewer: Viewer) -> QuerySet[File]:
    """Return the files that the viewer has uploaded for a form, or that belong to something she manages."""
    is_held = Q(circular=None, answer=None, made_by=viewer.ref)
    of_circular = Q(circular__in=gate.filter_visible(Circular.objects.all(), viewer, "read"))
    of_answer = Q(answer__in=gate.filter_visible(Answer.objects.all(), viewer, "read"))
    return File.objects.filter(is_held | of_circular | of_answer)


def set_files(owner: Circular | Answer, file_uuids: Collection[UUID], viewer: Viewer, now: datetime) -> bool:
    """Make these the files of a circular or an answer, and return whether that changed anything."""
    require(len(file_uuids) <= MOST_FILES, _("附件最多 %(n)s 个。") % {"n": MOST_FILES})
    deleted_count, _counts = owner.files.exclude(uuid__in=file_uuids).delete()

    files = select_usable_files(viewer).filter(uuid__in=file_uuids).exclude(pk__in=owner.files.values("pk"))
    new_files = list(files.order_by("pk"))
    for file in new_files:
        owner.files.create(name=file.name, content=file.content, made_by=viewer.ref, made_at=now)
        if file.circular_id is None and file.answer_id is None:
            file.delete()
    return bool(deleted_count or new_files)
