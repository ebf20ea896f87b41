"""Error pages; each says what happened and what to do now, and gives back what the visitor typed."""

from __future__ import annotations

import errno
import json
import re
import sys
import uuid
from collections.abc import Callable
from urllib.parse import urlencode, urlsplit

from django.conf import settings
from django.core.exceptions import RequestDataTooBig, TooManyFieldsSent, TooManyFilesSent
from django.http import HttpRequest, HttpResponse
from django.middleware.csrf import CsrfViewMiddleware, get_token
from django.shortcuts import render
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.http import url_has_allowed_host_and_scheme
from django.utils.translation import get_language, override

from mulin.apps.voice.views.lost_receipts import render_lost_number
from mulin.core.forms.concurrent_edits import SNAPSHOT
from mulin.core.places.queries import HOTLINE
from mulin.core.records.locking import is_transient_error, iter_exception_chain
from mulin.core.web.pages import Request, SignedOut
from mulin.portal.context_processors import get_last_known_site_contact
from mulin.portal.date_question import DateQuestion
from mulin.portal.icp_numbers import list_website_licence_numbers
from mulin.portal.preferences import get_text_size, get_visitor_language
from mulin.portal.unsent_files import (
    RECORDING,
    encode_uploads_for_resubmission,
    is_encoded_upload_field,
    restore_uploads_from_hidden_fields,
)

SECRET_NAMES = re.compile(r"csrf|pass|pin|token|secret|otp|code|robot_url|aes_key|recovery_key", re.IGNORECASE)

# A choice, a date or the form's key: nothing that a visitor would want to read again.
TRIVIAL_VALUE = re.compile(r"[\x21-\x7e]{0,40}")
Facts = dict[str, object]

DISK_FULL_ERRNOS = {errno.ENOSPC, errno.EDQUOT, errno.EFBIG}
PG_NO_ROOM = "53100"  # the SQLSTATE of disk_full
# The PostgreSQL functions that extend a table; a full quota has no SQLSTATE of its own.
PG_GROWS = {"mdextend", "mdzeroextend"}


def list_submitted_texts(request: HttpRequest) -> list[str]:
    """List the texts that the visitor submitted, without secrets."""
    return [
        value
        for name, value in _list_submitted_fields(request)
        if name != "key" and value.strip() and not is_encoded_upload_field(name)  # `key` is the form's token
    ]


def _filter_form_values_worth_showing(fields: list[tuple[str, str]]) -> list[str]:
    """Return the submitted values worth showing again, without short codes or files."""
    return [
        value
        for name, value in fields
        if name != SNAPSHOT and not TRIVIAL_VALUE.fullmatch(value.strip()) and not is_encoded_upload_field(name)
    ]


def _list_submitted_fields(request: HttpRequest) -> list[tuple[str, str]]:
    """List the posted fields and their values, without secrets and uploaded files."""
    fields = []
    for name, values in request.POST.lists():
        if not SECRET_NAMES.search(name):
            fields += [(name, str(value)) for value in values]
    return fields


def _build_submitted_text_context(request: HttpRequest) -> Facts:
    return {"typed": list_submitted_texts(request)}


class _SilentCsrfCheck(CsrfViewMiddleware):
    """A CSRF check that logs nothing when it rejects a request."""

    def _reject(self, request: HttpRequest, reason: str) -> HttpResponse:
        return HttpResponse(status=403)


def build_form_resubmit_context(request: HttpRequest) -> Facts:
    """Build the context with which an error page can resubmit the same form in one click.

    There is no button if the CSRF check fails: another site's form would pass for the visitor's own.

    "typed" holds the texts that the page shows again. Without a button it is the only key, and it keeps short values
    too, since the visitor has to enter them again. With a button, "fields" resubmits those, so "typed" omits them.
    """
    # The middleware's two steps are run by hand: `process_request` reads the CSRF cookie, and `process_view` checks
    # the posted token. The view that they are given is a placeholder and is never called.
    csrf_check = _SilentCsrfCheck(handle_server_error)
    csrf_check.process_request(request)
    if request.method != "POST":
        return _build_submitted_text_context(request)

    rejection = csrf_check.process_view(request, handle_server_error, (), {})
    if rejection is not None:
        return _build_submitted_text_context(request)

    fields = _list_submitted_fields(request)
    secret_names = {name for name in request.POST if SECRET_NAMES.search(name)} - {"csrfmiddlewaretoken"}
    return {
        "fields": fields,
        "typed": _filter_form_values_worth_showing(fields),
        "left_out": any(request.POST[name] for name in secret_names),  # a secret will have to be typed again
        "once": bool(request.POST.get("key")),  # the form has a token, so that sending it twice does no harm
        "csrf_token": get_token(request),
    }


def _build_resubmit_context_with_files(request: HttpRequest) -> Facts:
    """Build the context for resubmitting a form, with the photos and recording that the page can carry."""
    restore_uploads_from_hidden_fields(request)  # the fault may have come before the middleware did it
    context = build_form_resubmit_context(request)
    fields = context.get("fields")
    if not isinstance(fields, list):  # the form cannot be resubmitted
        return context

    uploads = encode_uploads_for_resubmission(request)
    return context | {
        "fields": fields + uploads.hidden,
        "recording_kept": RECORDING in uploads.kept,
        "files_kept": bool(uploads.kept - {RECORDING}),
        "to_choose": uploads.to_choose,
    }


def handle_bad_request(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Return a 400 page, or 413 for too large a request; a transient database failure gets the server error page."""
    if is_transient_error(exception):
        return handle_server_error(request)
    if isinstance(exception, RequestDataTooBig | TooManyFieldsSent | TooManyFilesSent):
        return render_too_large_page(request)
    return _render_error_page_without_database(request, "errors/400.html", 400)


def render_too_large_page(request: HttpRequest, **context: object) -> HttpResponse:
    """Return the 413 page, with the form's fields if they could be read."""
    response = render(request, "errors/413.html", context, status=413)
    response["Cache-Control"] = "private, no-store"
    return response


def render_wrong_date_page(request: Request, question: DateQuestion) -> HttpResponse:
    """Return the 503 page that holds a form until the clock is put right."""
    context = _build_resubmit_context_with_files(request)
    fields = context.get("fields")
    if isinstance(fields, list):  # a day that the form filled in from the wrong clock must not be sent again unseen
        wrong_today = re.compile(rf"({question.day}|{timezone.localdate()})(T[\d:]+)?")
        context["fields"] = [(name, "" if wrong_today.fullmatch(value) else value) for name, value in fields]

    context |= {"question": question, "is_staff": bool(request.viewer.grants)}
    return _render_error_page_without_database(request, "errors/wrong_date.html", 503, **context)


def render_unconfirmed_form_page(request: HttpRequest) -> HttpResponse:
    """Return the 503 page for a form whose first submission is still being served, or was cut off."""
    context = _build_resubmit_context_with_files(request)
    return _render_error_page_without_database(request, "errors/503.html", 503, **context)


def render_changed_form_page(request: HttpRequest) -> HttpResponse:
    """Return the 409 page for a saved form that came again with other content; it offers to save that separately."""
    context = _build_resubmit_context_with_files(request)
    fields = context.get("fields")
    if isinstance(fields, list):
        context["fields"] = [(name, uuid.uuid4().hex if name == "key" else value) for name, value in fields]

    return _render_error_page_without_database(request, "errors/changed_form.html", 409, **context)


def handle_csrf_failure(request: HttpRequest, reason: str = "") -> HttpResponse:
    """Return the 403 page for an expired form or disabled cookies, showing what the visitor typed."""
    context = {"typed": list_submitted_texts(request), "back": _get_safe_referer(request)}
    return render(request, "errors/csrf.html", context, status=403)


def _get_safe_referer(request: HttpRequest) -> str:
    """Return the referring URL if it is on this site, else the request's own path."""
    referer = request.headers.get("Referer", "")
    is_on_site = url_has_allowed_host_and_scheme(referer, {request.get_host()}, require_https=request.is_secure())
    return referer if is_on_site else request.path


def handle_forbidden(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Return the 403 page."""
    return render(request, "errors/403.html", status=403)


def handle_not_found(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Return the 404 page, the same for hidden and missing things, or the page for an expired session."""
    if isinstance(exception, SignedOut):
        return _render_signed_out_page(request)

    # The link on any paper from the hours that a restore lost ends here.
    number = request.resolver_match.kwargs.get("number", "") if request.resolver_match else ""
    return render_lost_number(request, str(number), status=404) or render(request, "errors/404.html", status=404)


def _render_signed_out_page(request: HttpRequest) -> HttpResponse:
    """Return the page for a session that expired mid-form; draft.js restores the input from the browser tab."""
    referer = urlsplit(_get_safe_referer(request))
    fields = _list_submitted_fields(request)
    next_url = f"{referer.path}?{referer.query}" if referer.query else referer.path
    context = {
        "typed": _filter_form_values_worth_showing(fields),
        "door": f"{settings.LOGIN_URL}?{urlencode({'next': next_url})}",
        "unsent": json.dumps({"action": request.path, "values": fields}),
        "files": bool(request.FILES),
    }

    response = render(request, "errors/signed_out.html", context, status=404)
    response["Cache-Control"] = "private, no-store"
    return response


def handle_server_error(request: HttpRequest) -> HttpResponse:
    """Return a 500 page without using the database: 507 if the disk is full, 503 if the database is down."""
    fault = sys.exception()
    if any(map(is_disk_full_error, iter_exception_chain(fault))):
        context = _build_error_context_or_empty(_build_resubmit_context_with_files, request)
        return _render_error_page_without_database(request, "errors/507.html", 507, **context)

    if fault is not None and is_transient_error(fault):
        # A session that cannot be saved fails outside PreferencesMiddleware, so the language is set here.
        with override(get_visitor_language(request)):
            context = _build_error_context_or_empty(_build_resubmit_context_with_files, request)
            response = _render_error_page_without_database(request, "errors/503.html", 503, **context)

        response["Retry-After"] = "60"
        return response

    context = _build_error_context_or_empty(_build_submitted_text_context, request)
    return _render_error_page_without_database(request, "errors/500.html", 500, **context)


def is_disk_full_error(fault: BaseException) -> bool:
    """Return whether an OS, SQLite or PostgreSQL error means that a disk or quota is full."""
    if isinstance(fault, OSError):
        return fault.errno in DISK_FULL_ERRNOS
    if getattr(fault, "sqlstate", "") == PG_NO_ROOM or _get_postgres_error_origin_function(fault) in PG_GROWS:
        return True
    return str(getattr(fault, "sqlite_errorname", "")).startswith(("SQLITE_FULL", "SQLITE_IOERR_WRITE"))


def _get_postgres_error_origin_function(fault: BaseException) -> str:
    diagnostics = getattr(fault, "diag", None)
    return str(getattr(diagnostics, "source_function", None) or "")


def _build_error_context_or_empty(build_context: Callable[[HttpRequest], Facts], request: HttpRequest) -> Facts:
    """Build an error page's context from the request, or return nothing if the request cannot be read."""
    try:
        return build_context(request)
    except Exception:  # noqa: BLE001 - one page for a fault must not become a second fault
        return {}


def _render_error_page_without_database(
    request: HttpRequest, template: str, status: int, **extra_context: object
) -> HttpResponse:
    street = get_last_known_site_contact()
    context = {
        "size": get_text_size(request),
        "language": get_language(),
        "community": street.title(),
        "phone": street.phone,
        "hotline": HOTLINE,
        "bare": True,
        "filings": list_website_licence_numbers(),
        "number": getattr(request, "number", ""),
        "address": request.get_full_path(),
        **extra_context,
    }
    # Rendered without the request, so that no context processor runs and queries the database.
    response = HttpResponse(render_to_string(template, context), status=status)
    response["Cache-Control"] = "private, no-store"  # it may show what was typed
    return response
