"""Links that are opened on another computer, for which the address in this browser may be useless."""

from __future__ import annotations

from urllib.parse import urlsplit

from django.conf import settings
from django.http import HttpRequest
from django.http.request import split_domain_port

from mulin.core.web.office_computer import LOOPBACK_HOSTS


def _is_loopback_origin(origin: str) -> bool:
    host, _port = split_domain_port(urlsplit(origin).netloc)
    return host in LOOPBACK_HOSTS


def build_colleague_url(request: HttpRequest, path: str) -> str:
    """Return the URL of a path that works at a colleague's desk, or "" if only this computer can open it."""
    own_url = request.build_absolute_uri(path)
    if not settings.PRODUCTION:  # the demo shows its links although it runs on this computer only
        return own_url

    find_shared_origin = getattr(request, "find_shared_origin", None)
    shared_origin: str = find_shared_origin() if find_shared_origin else ""
    if not _is_loopback_origin(own_url):
        # Not every computer of a network can look up a neighbour's name.
        is_by_computer_name = "." not in urlsplit(own_url).netloc
        return shared_origin + path if shared_origin and is_by_computer_name else own_url

    origin = shared_origin or settings.MULIN_PUBLIC_ORIGIN or settings.MULIN_ORIGIN
    return "" if _is_loopback_origin(origin) else f"{origin}{path}"


def build_colleague_or_own_url(request: HttpRequest, path: str) -> str:
    """Return a URL for what cannot go without one where nothing is shared, such as the code of a card or a form."""
    return build_colleague_url(request, path) or request.build_absolute_uri(path)
