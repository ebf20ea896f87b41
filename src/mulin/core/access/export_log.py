"""The middleware that writes every export of personal data to the access log."""

from __future__ import annotations

from collections.abc import Callable
from http import HTTPStatus

from django.core.exceptions import ImproperlyConfigured
from django.http.response import HttpResponseBase
from django.utils import timezone

from mulin.core.access.actions.access_log import write_access_log_rows
from mulin.core.exports.disclosure import NOBODY, find_disclosure
from mulin.core.web.pages import Request

DOCUMENTS = ("application/pdf", "application/zip", "application/vnd.", "text/csv")  # beginnings of content types


def _is_download(response: HttpResponseBase) -> bool:
    return "Content-Disposition" in response or response.get("Content-Type", "").startswith(DOCUMENTS)


class ExportLogMiddleware:
    """Middleware that logs the people named in an export; it blocks the file if that fails or is undeclared."""

    def __init__(self, get_response: Callable[[Request], HttpResponseBase]) -> None:
        self.get_response = get_response

    def __call__(self, request: Request) -> HttpResponseBase:
        """Get the response, then log the personal data it declares."""
        response = self.get_response(request)
        if response.status_code != HTTPStatus.OK:
            return response

        disclosure = find_disclosure(response)
        if disclosure is None:
            if _is_download(response):
                raise ImproperlyConfigured("A download must declare whom it names; see mulin.core.exports.")
            return response

        # An anonymous visitor gets personal data only with a receipt, and so only their own.
        if disclosure is not NOBODY and request.method != "HEAD" and request.viewer.ref:
            unique_subjects = dict.fromkeys(filter(None, disclosure.people))
            write_access_log_rows(
                subjects=unique_subjects,
                field=disclosure.field,
                purpose=disclosure.purpose,
                by=request.viewer,
                now=timezone.now(),
            )

        return response
