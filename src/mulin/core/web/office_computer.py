"""Telling whether a request was made at the computer on which Mulin runs."""

from __future__ import annotations

from django.conf import settings
from django.http import HttpRequest
from django.http.request import split_domain_port

LOOPBACK_ADDRESSES = {"127.0.0.1", "::1"}
LOOPBACK_HOSTS = {"127.0.0.1", "[::1]", "localhost"}


def is_at_office_computer(request: HttpRequest) -> bool:
    """Return whether the visitor sits at this computer, which is required to see its keys and choose its folders.

    These privileges are for managing a real installation. The demo and test modes grant them to nobody, so there the
    answer is False even for a local visitor.
    """
    # Behind a proxy, every visitor may seem to come from the loopback address.
    is_proxied = settings.HTTPS or "X-Forwarded-For" in request.headers
    if not settings.PRODUCTION or is_proxied:
        return False

    host, _port = split_domain_port(request.get_host())
    return request.META.get("REMOTE_ADDR") in LOOPBACK_ADDRESSES and host in LOOPBACK_HOSTS
