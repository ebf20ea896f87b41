"""Preserving a form's photos and recordings when it has to be submitted again.

A file input cannot be filled in again, so the page of an outage carries small files in hidden fields, and the
middleware turns those back into uploads. No server has to keep them, and either server can take the second try.
"""

from __future__ import annotations

import base64
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import unquote

from django.conf import settings
from django.core.exceptions import BadRequest
from django.core.files.uploadedfile import SimpleUploadedFile, UploadedFile
from django.http import HttpRequest
from django.utils.deprecation import MiddlewareMixin

from mulin.core.forms.carried_uploads import PREFIX, encode_upload_as_base64

RECORDING = "recording"  # the name of every `RecordingField`
KEPT_RECORDING = f"{RECORDING}_kept"
SPARE = 2**16  # bytes of the next request that are left for its field names and boundaries


@dataclass
class PackedUploads:
    """A form's uploads on an error page: those carried in hidden fields, and those to be chosen again."""

    hidden: list[tuple[str, str]] = field(default_factory=list)
    kept: set[str] = field(default_factory=set)  # the fields whose files need not be chosen again
    # The fields whose files are too large or can no longer be read, and whether each held several files.
    to_choose: dict[str, bool] = field(default_factory=dict)


def is_encoded_upload_field(name: str) -> bool:
    """Return whether a form field with this name holds a file's bytes rather than typed text."""
    return name.startswith(PREFIX) or name == KEPT_RECORDING


def encode_uploads_for_resubmission(request: HttpRequest) -> PackedUploads:
    """Encode uploads as hidden form fields while they fit one request: smallest first, each field all or none."""
    packed = PackedUploads()
    if request.POST.get(KEPT_RECORDING):  # a recording that the form already carries as text
        packed.kept.add(RECORDING)

    text_bytes = sum(len(str(value).encode()) for _name, values in request.POST.lists() for value in values)
    free_bytes = settings.DATA_UPLOAD_MAX_MEMORY_SIZE - SPARE - text_bytes
    uploads = {name: request.FILES.getlist(name) for name in request.FILES}
    for name in sorted(uploads, key=lambda name: _estimate_base64_upload_size(uploads[name])):
        files = uploads[name]
        size = _estimate_base64_upload_size(files)
        encoded_files = None
        if size <= free_bytes:
            with suppress(OSError, ValueError):  # the view has closed or moved a file
                encoded_files = [encode_upload_as_base64(name, file) for file in files]

        if encoded_files:
            free_bytes -= size
            packed.kept.add(name)
            for encoded_file in encoded_files:
                packed.hidden.append((f"{PREFIX}{len(packed.hidden)}", encoded_file))
        else:  # too large or unreadable
            # Only `RECORDING` can be in `kept` already: an older recording is carried, but this new one is not.
            packed.kept.discard(name)
            packed.to_choose[name] = len(files) > 1

    return packed


def _estimate_base64_upload_size(files: list[UploadedFile[bytes]]) -> int:
    """Estimate the files' size in base64, with room for their names."""
    return sum((file.size or 0) * 4 // 3 + 4096 for file in files)


def restore_uploads_from_hidden_fields(request: HttpRequest) -> None:
    """Move files carried in hidden fields from the request's POST data back to its uploads."""
    names = [name for name in request.POST if name.startswith(PREFIX)]
    if not names:
        return
    if len(names) > settings.DATA_UPLOAD_MAX_NUMBER_FILES:
        raise BadRequest

    post = request.POST.copy()
    for name in names:
        try:
            field_name, file_name, content_type, encoded_content = str(post[name]).split(":")
            file = SimpleUploadedFile(
                unquote(file_name), base64.urlsafe_b64decode(encoded_content), unquote(content_type)
            )
        except ValueError as error:
            raise BadRequest from error
        request.FILES.appendlist(unquote(field_name), file)
        del post[name]

    request.POST = post  # type: ignore[assignment]


class UnsentFilesMiddleware(MiddlewareMixin):
    """Middleware that restores uploads from hidden fields; it follows the CSRF check, which reads the form."""

    def process_view(self, request: HttpRequest, view: Callable[..., Any], *_arguments: Any) -> None:
        """Restore uploads from hidden fields, except on endpoints for programs, which may read the body themselves."""
        admission = getattr(view, "admission", None)  # set by `declare_page_access`
        if request.method == "POST" and admission and not admission.program:
            restore_uploads_from_hidden_fields(request)
