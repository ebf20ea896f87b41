"""Request logging: in production one JSON object per line, with no personal data.

Log messages and exception texts may contain user input, so only a message's template and integers, and
an exception's class and stack frames, are written. An error page shows the visitor the request's id,
which appears in every log line about that request.
"""

from __future__ import annotations

import logging
import secrets
import time
from collections.abc import Callable

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.utils.functional import LazyObject

from mulin import canon
from mulin.core.gate import Viewer
from mulin.operations.log_format import request_number

REQUEST_ID_LENGTH = 10
_REQUEST_ID_GROUP_SIZE = 5
STATUSES_WITHOUT_PATH = (400, 404)
FIRST_ERROR_STATUS = 400
SECRET_PARAMETERS = frozenset({"code", "token"})  # a part of an address with such a name may open a page to anybody
log = logging.getLogger("mulin.request")


def classify_visitor(request: HttpRequest) -> str:
    """Return the visitor's category for the log if the viewer is already loaded; never query the database."""
    viewer: Viewer | None = getattr(request, "viewer", None)
    if isinstance(viewer, LazyObject):
        viewer = getattr(request, "found_viewer", None)  # set only once the lazy viewer has been loaded
    if viewer is None:
        return ""
    return _classify_viewer(viewer)


def _classify_viewer(viewer: Viewer) -> str:
    if viewer.grants:
        return "staff"
    if viewer.groups:
        return "unit"
    if viewer.person:
        return "resident"
    if viewer.ref:
        return "login"
    if viewer.slips:  # anonymous, but has entered a receipt's secret
        return "slip"
    return "passer-by"


def _get_loggable_path(request: HttpRequest, response: HttpResponse) -> str:
    """Return a request's path, or "" if it may hold a secret or personal data."""
    # An address that led to no page may hold anything: a name, a number pasted by mistake, a link without its slash.
    match = request.resolver_match
    if match is None or response.status_code in STATUSES_WITHOUT_PATH:
        return ""
    return request.path if SECRET_PARAMETERS.isdisjoint(match.kwargs) else ""


class RequestLogMiddleware:
    """Middleware that gives each request an id and logs one line about it."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        """Assign the request an id, get the response, and log one line."""
        start_time = time.perf_counter()
        number = canon.compute_check_code(secrets.token_hex(16), REQUEST_ID_LENGTH, _REQUEST_ID_GROUP_SIZE)
        request.number = number  # type: ignore[attr-defined]
        token = request_number.set(number)
        try:
            response = self.get_response(request)
            response["X-Request-ID"] = number

            route = ""
            if match := getattr(request, "resolver_match", None):
                route = match.view_name or match.route

            fields = {
                "event": "request",
                "method": request.method,
                "path": _get_loggable_path(request, response),
                "route": route,
                "status": response.status_code,
                "ms": round(1000 * (time.perf_counter() - start_time)),
                "viewer": classify_visitor(request),
            }
            is_success = response.status_code < FIRST_ERROR_STATUS
            is_served_static_file = is_success and request.path.startswith(settings.STATIC_URL)
            if not is_served_static_file:
                log.info("request", extra=fields)
        finally:
            request_number.reset(token)

        return response
