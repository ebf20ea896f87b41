"""Interpretation of a typed site address: whether it uses HTTPS, and where the server listens."""

from __future__ import annotations

import unicodedata
from dataclasses import dataclass
from ipaddress import ip_address
from urllib.parse import urlsplit

from django.core.exceptions import ImproperlyConfigured

from mulin.operations import address_parsing
from mulin.operations.django_setup import NotReady

PORT = 8000
THIS_COMPUTER = f"127.0.0.1:{PORT}"


@dataclass(frozen=True)
class SiteAddress:
    """A site's public origin and bind address; `private` means that no public authority would certify it."""

    origin: str
    bind: str
    private: bool

    @property
    def https(self) -> bool:
        """Return whether the site uses HTTPS and therefore needs a proxy in front."""
        return self.origin.startswith("https:")


def parse_site_address(typed: str) -> SiteAddress:
    """Parse a typed address: a public name gets HTTPS behind a proxy, and a local address is served directly."""
    text = unicodedata.normalize("NFKC", typed).replace("。", ".").strip()
    try:
        parts = urlsplit(text if "://" in text else f"//{text}")
        port = parts.port
        [host] = address_parsing.parse_allowed_hosts(text)
    except (ValueError, ImproperlyConfigured) as error:
        raise _build_address_error(typed) from error

    try:
        ip = ip_address(host.strip("[]"))
    except ValueError:
        ip = None

    if ip:
        is_mistyped = ip.is_unspecified
    else:
        is_broken_ip = host.replace(".", "").isdecimal()
        is_mistyped = is_broken_ip or host.startswith(("*", "."))
    if is_mistyped or port == 0 or parts.scheme not in {"", "http", "https"} or "@" in text:
        raise _build_address_error(typed)

    is_local = address_parsing.is_private_host(host)
    defaults_to_https = not parts.scheme and not is_local
    if parts.scheme == "https" or defaults_to_https:
        port_suffix = "" if port in {None, 443} else f":{port}"
        backend_port = PORT + 1 if port == PORT else PORT  # the proxy needs the typed port for itself
        return SiteAddress(
            origin=f"https://{host}{port_suffix}", bind=f"127.0.0.1:{backend_port}", private=is_local or ip is not None
        )

    if ip:
        listen_host = host
    elif host == "localhost":
        listen_host = "127.0.0.1"
    else:
        listen_host = "0.0.0.0"  # noqa: S104 - a name of the network
    port = port or PORT
    return SiteAddress(origin=f"http://{host}:{port}", bind=f"{listen_host}:{port}", private=is_local)


def _build_address_error(typed: str) -> NotReady:
    return NotReady(
        f"网址“{typed}”格式有误，应如 mulin.example.cn 或 192.168.1.20:8000。\n"
        "Write the address like mulin.example.cn or 192.168.1.20:8000."
    )
