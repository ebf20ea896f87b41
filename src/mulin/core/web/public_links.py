"""Links for residents, which an installation on an office computer or a closed network cannot give."""

from __future__ import annotations

from urllib.parse import urlsplit

from django.conf import settings


def has_public_address() -> bool:
    """Return whether residents can open this installation's pages from their own phones."""
    return any(host not in settings.MULIN_PRIVATE_HOSTS for host in settings.ALLOWED_HOSTS)


def to_public_url(url: str) -> str:
    """Return one of this installation's URLs as residents can open it, or "" if they cannot."""
    parts = urlsplit(url)
    host = parts.hostname
    if host and ":" in host:
        host = f"[{host}]"  # IPv6 needs its brackets back
    if host not in settings.MULIN_PRIVATE_HOSTS:
        return url
    if not settings.MULIN_PUBLIC_ORIGIN:
        return ""
    return str(settings.MULIN_PUBLIC_ORIGIN) + url.removeprefix(f"{parts.scheme}://{parts.netloc}")
