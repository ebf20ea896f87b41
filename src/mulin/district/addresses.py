"""Parsing of a sub-district's URL and API token as typed or pasted."""

from __future__ import annotations

import re
from ipaddress import ip_address
from urllib.parse import urlsplit

from django.utils.translation import gettext as _

from mulin.core.parsing import normalize_input
from mulin.core.refusals import Refusal, require

DEFAULT_PORTS = {"https": 443, "http": 80}
MAX_ADDRESS_LENGTH = 200


def is_loopback(host: str) -> bool:
    """Return whether a host name or IP address refers to this machine."""
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def parse_street_url(typed: str) -> str:
    """Normalise a pasted URL to scheme, host and port, dropping its path and query.

    >>> parse_street_url(" HTTPS://Baiguo.example:443/desk/?x=1 "), parse_street_url("http://[::1]:8001")
    ('https://baiguo.example', 'http://[::1]:8001')
    """
    invalid_message = _("地址格式不正确。请从浏览器地址栏完整复制，以 https:// 开头。")
    try:
        parts = urlsplit(normalize_input(typed).strip())
        host = (parts.hostname or "").removesuffix(".").encode("idna").decode()
        port = parts.port
    except ValueError as error:
        raise Refusal(invalid_message) from error

    is_valid_host = re.fullmatch(r"[a-z0-9_.:-]+", host) is not None
    require(parts.scheme in DEFAULT_PORTS and is_valid_host and port != 0, invalid_message)
    require("@" not in parts.netloc, _("地址中不能包含账号和密码。"))
    require(parts.scheme == "https" or is_loopback(host), _("非本机的街道必须使用 https://，以免密钥在传输中泄露。"))

    url_host = f"[{host}]" if ":" in host else host  # an IPv6 address needs brackets
    address = f"{parts.scheme}://{url_host}"
    require(len(address) <= MAX_ADDRESS_LENGTH - len(":65535"), invalid_message)
    if port is None or port == DEFAULT_PORTS[parts.scheme]:
        return address
    return f"{address}:{port}"


def parse_api_token(typed: str) -> str:
    """Validate a pasted API token, removing any spaces and line breaks."""
    token = "".join(normalize_input(typed).split())
    require(re.fullmatch(r"[A-Za-z0-9_-]{16,200}", token), _("密钥格式不正确，请完整复制街道签发的密钥。"))
    return token
