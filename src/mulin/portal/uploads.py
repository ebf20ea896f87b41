"""The size limit for forms with files, enforced here because a proxy's limit would lose the typed text."""

from __future__ import annotations

from typing import Any, cast

from django.core.exceptions import RequestDataTooBig
from django.core.files.uploadhandler import FileUploadHandler
from django.http import HttpRequest, HttpResponse
from django.utils.deprecation import MiddlewareMixin

from mulin.core.records import attachments
from mulin.core.web.pages import Request, View
from mulin.portal import errors

FORM_BYTES = 4 * attachments.BYTES  # three of the largest photos, with room for the text
FIELD_BYTES = 2**16  # room for the text beside one large file
READ_BYTES = 10 * FORM_BYTES  # a video chosen by mistake is still read to its end, to reach the fields after it


class DiscardingUploadHandler(FileUploadHandler):
    """An upload handler that stores nothing and notes the field name of each file."""

    def __init__(self) -> None:
        super().__init__()
        self.fields: list[str] = []

    def receive_data_chunk(self, raw_data: bytes, start: int) -> None:
        """Discard a chunk of the upload."""

    def file_complete(self, file_size: int) -> None:
        """Note the name of the field whose file was discarded."""
        self.fields.append(self.field_name)


def _refuse_oversized_file(request: HttpRequest, length: int, max_bytes: int, refuse: View) -> HttpResponse | None:
    if length <= max_bytes + FIELD_BYTES:
        return None
    if length <= READ_BYTES:  # a browser shows an answer only once it has sent everything
        while request.read(FIELD_BYTES):
            pass
    return refuse(request)


class UploadLimitMiddleware(MiddlewareMixin):
    """Middleware that answers 413 to an oversized form; it precedes the CSRF check, which would store the files."""

    def process_view(self, request: HttpRequest, view: Any, *_arguments: Any) -> HttpResponse | None:
        """Return a 413 page that gives the typed text back, or None for a request within the limit."""
        length = str(request.META.get("CONTENT_LENGTH", ""))
        if not length.isdecimal() or int(length) <= FORM_BYTES:
            return None
        if hasattr(view, "large_file") and view.admission.admits(cast("Request", request).viewer):
            max_bytes, refuse = view.large_file  # set by `allow_large_file`
            return _refuse_oversized_file(request, int(length), max_bytes, refuse)
        if int(length) > READ_BYTES:
            raise RequestDataTooBig

        return _render_too_large_form(request)


def _render_too_large_form(request: HttpRequest) -> HttpResponse:
    """Read the form without its files, and return the page that gives its text back."""
    handler = DiscardingUploadHandler()
    request.upload_handlers = [handler]
    resubmit_context = errors.build_form_resubmit_context(request)  # reads the form, which fills `handler.fields`
    has_several_files = {name: handler.fields.count(name) > 1 for name in handler.fields}
    return errors.render_too_large_page(
        request,
        **resubmit_context,
        files=has_several_files,
        each=attachments.MEGABYTES,
        together=FORM_BYTES // 2**20,
    )
