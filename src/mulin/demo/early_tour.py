"""The tour with the build's progress, which every address shows until the demo is built; it needs no database."""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass
from http import HTTPStatus

from django.http import HttpRequest, HttpResponse
from django.middleware.csrf import get_token
from django.template.loader import render_to_string
from django.urls import Resolver404, resolve
from django.utils.translation import get_language
from django.views.decorators.cache import never_cache
from django.views.decorators.csrf import ensure_csrf_cookie

from mulin.core.gate import ANONYMOUS
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import HOTLINE
from mulin.demo.tour import STOPS_CONTEXT
from mulin.portal.preferences import PreferencesMiddleware, get_text_size

BUILD_STATE = "mulin.demo.build"  # key of the WSGI environment
PREFERENCE_PAGES = {"set-language", "set-size"}
RETRY_SECONDS = 5

Application = Callable[..., Iterable[bytes]]


@dataclass
class BuildState:
    """How far the demo's build has come. The command writes it, and the server's threads read it."""

    stage: str = "准备 · starting"
    hundredths: int = 0
    failure: str = ""
    is_ready: bool = False

    @property
    def stage_title(self) -> str:
        """The stage in the active language."""
        chinese, _dot, english = self.stage.partition(" · ")
        return english if is_english_active() else chinese

    def wrap(self, application: Application) -> Application:
        """Return the WSGI application with this state in each request."""
        return lambda environment, start_response: application({**environment, BUILD_STATE: self}, start_response)

    def is_worth_logging(self, record: logging.LogRecord) -> bool:
        """Return False for Django's report of the tour's own status 503, which is no fault."""
        return self.is_ready or getattr(record, "status_code", None) != HTTPStatus.SERVICE_UNAVAILABLE


class EarlyTourMiddleware:
    """Middleware that answers in place of all that follows it while `mulin demo` builds."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response
        self.get_early_response = PreferencesMiddleware(_answer_without_database)

    def __call__(self, request: HttpRequest) -> HttpResponse:
        state: BuildState | None = request.META.get(BUILD_STATE)
        if state is None or state.is_ready:
            return self.get_response(request)

        request.get_host()  # refuses a host that is not allowed
        return self.get_early_response(request)


def _answer_without_database(request: HttpRequest) -> HttpResponse:
    with suppress(Resolver404):
        match = resolve(request.path_info)
        if match.view_name in PREFERENCE_PAGES:
            request.viewer = ANONYMOUS  # type: ignore[attr-defined]
            response: HttpResponse = match.func(request, **match.kwargs)
            return response

    return _show_early_tour(request)


@never_cache
@ensure_csrf_cookie
def _show_early_tour(request: HttpRequest) -> HttpResponse:
    """Show the tour with status 503, so that a script that waits for the demo goes on waiting."""
    context = {
        **STOPS_CONTEXT,
        "build": request.META[BUILD_STATE],
        "csrf_token": get_token(request),  # so that the buttons of this very page work once the demo is built
        "size": get_text_size(request),
        "language": get_language(),
        "here": request.get_full_path(),
        "phone": HOTLINE,
        "hotline": HOTLINE,
    }
    # Rendered without the request, so that no context processor runs and queries the database.
    page = render_to_string("demo/tour.html", context)
    return HttpResponse(page, status=HTTPStatus.SERVICE_UNAVAILABLE, headers={"Retry-After": str(RETRY_SECONDS)})
