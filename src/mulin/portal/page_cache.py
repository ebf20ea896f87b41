"""Caching whole public pages, and answering 304 to a browser that has the current one.

A cached page lasts at most a minute, and only until the next register entry, so that withdrawn content
disappears at once.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from http import HTTPStatus
from typing import Any

from django.conf import settings
from django.core.cache import cache
from django.http import HttpRequest, HttpResponse
from django.utils.cache import get_conditional_response, set_response_etag

from mulin.core.access.phone_memory import PLACE_COOKIE, get_remembered_path
from mulin.core.practices.state import get_feature_switches
from mulin.core.records import fragment_cache
from mulin.core.records.queries import get_latest_register_hash, pin_latest_register_hash
from mulin.core.web.pages import View
from mulin.portal.preferences import LANGUAGE_COOKIE, SIZE_COOKIE, get_text_size, get_visitor_language

SECONDS = 60
# These cookies say nothing about who the visitor is.
ANONYMOUS_COOKIES = {SIZE_COOKIE, LANGUAGE_COOKIE, PLACE_COOKIE, settings.CSRF_COOKIE_NAME}


def get_cached_rows[Row](key: str, ask: Callable[[], list[Row]]) -> list[Row]:
    """Return rarely changing rows from the cache, querying at most once a minute."""
    rows: list[Row] = cache.get_or_set(f"mulin.kept.{key}", ask, SECONDS) or []
    return rows


def cache_public_page(view: View) -> View:
    """Decorate a view to cache its page for anonymous requests without a query string."""

    @wraps(view)
    def cached_view(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        has_personal_cookies = bool(request.COOKIES.keys() - ANONYMOUS_COOKIES)
        if request.GET or has_personal_cookies:
            return view(request, *args, **kwargs)

        register_hash = get_latest_register_hash()
        url = request.build_absolute_uri(request.path)
        language = get_visitor_language(request)
        size = get_text_size(request)
        place = get_remembered_path(request)
        # The key holds the register's head, so any new entry makes every cached page obsolete.
        key = f"mulin.page.{register_hash}.{get_feature_switches().seq}.{language}.{size}.{place}.{url}"
        cached_page: tuple[str, bytes] | None = cache.get(key)
        if cached_page is None:
            with pin_latest_register_hash(register_hash):
                response = view(request, *args, **kwargs)
            if response.status_code != HTTPStatus.OK:  # a redirect
                return response

            set_response_etag(response)
            cache.set(key, (response.headers["ETag"], response.content), fragment_cache.SECONDS)
            return response

        etag, page = cached_page
        not_modified = get_conditional_response(request, etag=etag)
        return not_modified or HttpResponse(page, headers={"ETag": etag})

    return cached_view
