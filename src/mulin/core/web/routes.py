"""Which view serves an address, for pages that decide about many links.

Django tries up to a thousand patterns in turn for each address, and most links stand on many pages.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import lru_cache
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from django.conf import settings
from django.urls import get_urlconf, resolve

_CACHE_SIZE = 2048


class Route(NamedTuple):
    """The view of an address, with its URL name and the arguments in the path."""

    view: Callable[..., Any]
    view_name: str
    arguments: Mapping[str, Any]


def resolve_route(url: str) -> Route:
    """Return the route of a local URL, or raise `Resolver404`."""
    return _resolve_path(urlsplit(url).path, get_urlconf() or settings.ROOT_URLCONF)


@lru_cache(_CACHE_SIZE)
def _resolve_path(path: str, urlconf: str) -> Route:
    # The match itself is not kept, because it lists every pattern that was tried.
    match = resolve(path, urlconf)
    return Route(match.func, match.view_name, match.kwargs)
