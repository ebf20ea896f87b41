"""Interpretation of a typed site address: whether it uses HTTPS, and where the server listens."""

from __future__ import annotations

import unicodedata
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv6Address, ip_address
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

    ip = _parse_ip_address(host)
    has_known_scheme = parts.scheme in {"", "http", "https"}
    has_user_name = "@" in text
    if _is_host_mistyped(host, ip) or port == 0 or not has_known_scheme or has_user_name:
        raise _build_address_error(typed)

    is_local = address_parsing.is_private_host(host)
    defaults_to_https = not parts.scheme and not is_local
    if parts.scheme == "https" or defaults_to_https:
        port_suffix = "" if port in {None, 443} else f":{port}"
        backend_port = PORT + 1 if port == PORT else PORT  # the proxy needs the typed port for itself
        return SiteAddress(
            origin=f"https://{host}{port_suffix}", bind=f"127.0.0.1:{backend_port}", private=is_local or ip is not None
        )

    port = port or PORT
    return SiteAddress(origin=f"http://{host}:{port}", bind=f"{_choose_listen_host(host, ip)}:{port}", private=is_local)


def _parse_ip_address(host: str) -> IPv4Address | IPv6Address | None:
    """Return the host as an IP address, or None if it is a name."""
    try:
        return ip_address(host.strip("[]"))
    except ValueError:
        return None


def _is_host_mistyped(host: str, ip: IPv4Address | IPv6Address | None) -> bool:
    """Return whether nobody could open the host: 0.0.0.0, a broken IP address such as 192.168.1, or a wildcard."""
    if ip:
        return ip.is_unspecified
    is_broken_ip = host.replace(".", "").isdecimal()
    return is_broken_ip or host.startswith(("*", "."))


def _choose_listen_host(host: str, ip: IPv4Address | IPv6Address | None) -> str:
    if ip:
        return host
    if host == "localhost":
        return "127.0.0.1"
    return "0.0.0.0"  # noqa: S104 - a name of the network


def _build_address_error(typed: str) -> NotReady:
    return NotReady(
        f"网址“{typed}”格式有误，应如 mulin.example.cn 或 192.168.1.20:8000。\n"
        "Enter an address such as mulin.example.cn or 192.168.1.20:8000."
    )
