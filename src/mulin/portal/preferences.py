"""A visitor's text size and language, each stored in its own cookie.

Until the visitor chooses a language, the browser decides: English if it prefers that to Chinese, else
Chinese.
"""

from __future__ import annotations

from collections.abc import Callable

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils import translation
from django.utils.cache import patch_cache_control, patch_vary_headers
from django.utils.http import url_has_allowed_host_and_scheme
from django.views.decorators.cache import never_cache

from mulin.core.web.pages import declare_page_access

SIZES = ("m", "l", "xl")
LANGUAGES = tuple(code for code, _name in settings.LANGUAGES)
SIZE_COOKIE = "size"
LANGUAGE_COOKIE = "language"
VARY = ("Cookie", "Accept-Language")
COOKIE_MAX_AGE = 2 * 365 * 24 * 3600


def get_text_size(request: HttpRequest) -> str:
    """Return the visitor's text size from the cookie, by default `m`."""
    size = request.COOKIES.get(SIZE_COOKIE, "")
    return size if size in SIZES else SIZES[0]


def get_visitor_language(request: HttpRequest) -> str:
    """Return the language that the visitor chose, else the one the browser asks for."""
    code = request.COOKIES.get(LANGUAGE_COOKIE, "")
    return code if code in LANGUAGES else translation.get_language_from_request(request)


class PreferencesMiddleware:
    """Middleware that activates the visitor's language and makes HTML vary on cookies and language."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        code = get_visitor_language(request)
        with translation.override(code):
            request.LANGUAGE_CODE = code
            response = self.get_response(request)
        response.headers.setdefault("Content-Language", code)
        if response.headers.get("Content-Type", "").startswith("text/html"):
            patch_vary_headers(response, VARY)
        return response


def allow_public_caching(response: HttpResponse, seconds: int) -> HttpResponse:
    """Let clients and proxies cache a response for some seconds, one copy per language."""
    patch_cache_control(response, public=True, max_age=seconds)
    patch_vary_headers(response, VARY)
    return response


def _set_cookie_and_redirect(request: HttpRequest, cookie: str, value: str) -> HttpResponse:
    next_url = request.GET.get("next", "")
    is_safe = url_has_allowed_host_and_scheme(
        next_url, allowed_hosts={request.get_host()}, require_https=request.is_secure()
    )
    response = HttpResponseRedirect(next_url if is_safe else "/")
    response.set_cookie(
        cookie, value, max_age=COOKIE_MAX_AGE, secure=settings.SESSION_COOKIE_SECURE, httponly=True, samesite="Lax"
    )
    return response


@declare_page_access(everybody=True)
@never_cache
def set_text_size(request: HttpRequest, value: str) -> HttpResponse:
    """Store the text size in a cookie and redirect back."""
    return _set_cookie_and_redirect(request, SIZE_COOKIE, value)


@declare_page_access(everybody=True)
@never_cache
def set_language(request: HttpRequest, value: str) -> HttpResponse:
    """Store the language in a cookie and redirect back."""
    return _set_cookie_and_redirect(request, LANGUAGE_COOKIE, value)
