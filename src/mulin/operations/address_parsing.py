"""Lenient parsing of the host names and the database URL that operators type into the settings."""

from __future__ import annotations

import re
import unicodedata
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import IPv6Address, ip_address
from urllib.parse import parse_qsl, unquote, urlsplit

from django.core.exceptions import ImproperlyConfigured

LOCAL_ENDINGS = (".lan", ".local", ".localhost", ".internal", ".home.arpa")
# The start of an entry that names a port, such as "http://mulin.lan:8080/" or "[::1]:8080". The group is ":8080".
_ENTRY_WITH_PORT = re.compile(r"(?:\w+://)?(?:\[.*\]|[^:/]+)(:\d+)(?:/|$)")


def split_setting_list(text: str) -> list[str]:
    """Split a list setting at any separator of a Chinese or Western keyboard."""
    return re.findall(r"""[^\s,;、"'“”‘’]+""", unicodedata.normalize("NFKC", text))


def parse_allowed_hosts(text: str) -> list[str]:
    """Parse MULIN_HOSTS into ALLOWED_HOSTS: no scheme, port or path, and Chinese names in ASCII (IDNA)."""
    return list(dict.fromkeys(map(_normalize_host, split_setting_list(text))))


def build_site_origin(text: str, *, https: bool) -> str:
    """Build the site's origin from the first MULIN_HOSTS entry and its port, or the `mulin serve` default."""
    entry_text = next((entry for entry in split_setting_list(text) if entry != "*"), "127.0.0.1:8000")
    port_match = _ENTRY_WITH_PORT.match(entry_text)
    scheme = "https" if https else "http"
    host = _normalize_host(entry_text).lstrip(".")
    port = port_match[1] if port_match else ""
    return f"{scheme}://{host}{port}"


def is_private_host(host: str) -> bool:
    """Return whether a host can be reached only from this computer or its local network.

    >>> [is_private_host(host) for host in ("127.0.0.1", "192.168.1.20", "office-pc", "mulin.example.cn", "*")]
    [True, True, True, False, False]
    """
    with suppress(ValueError):  # not an IP address
        return not ip_address(host.strip("[]")).is_global

    if host == "*":
        return False
    return "." not in host or host.endswith(LOCAL_ENDINGS)


def find_public_origin(text: str, *, https: bool) -> str:
    """Return the origin of the first MULIN_HOSTS entry that residents can reach, or ""."""
    for entry in split_setting_list(text):
        if entry != "*" and not is_private_host(_normalize_host(entry)):
            return build_site_origin(entry, https=https)
    return ""


def _normalize_host(typed: str) -> str:
    """Return an entry as ALLOWED_HOSTS wants it: IPv6 in brackets, and a leading dot for "with subdomains"."""
    with suppress(ValueError):  # not a bare IPv6 address
        return f"[{IPv6Address(typed)}]"

    with suppress(ValueError):  # not an address at all, which is reported below
        url = typed if "://" in typed else f"//{typed}"
        name = (urlsplit(url).hostname or "").replace("。", ".")
        if ":" in name:
            return f"[{IPv6Address(name)}]"
        if name == "*":
            return name

        includes_subdomains = name.startswith((".", "*."))
        ascii_name = name.removeprefix("*.").strip(".").encode("idna").decode()
        if ascii_name:
            return f".{ascii_name}" if includes_subdomains else ascii_name

    # Only the part after any @ is quoted, so that a pasted password is not printed.
    _credentials, _at, address = typed.rpartition("@")
    raise ImproperlyConfigured(
        f"MULIN_HOSTS 里的“{address}”不是有效网址，格式如 mulin.example.cn。\n"
        "This MULIN_HOSTS entry is not a valid address. Use the form mulin.example.cn."
    )


@dataclass(frozen=True)
class DatabaseAddress:
    """The parts of a PostgreSQL URL; `host` and `port` are comma-separated lists, as libpq takes them."""

    name: str
    user: str
    password: str
    host: str
    port: str
    schema: str
    options: dict[str, str]  # libpq's other connection parameters


def parse_database_url(url: str) -> DatabaseAddress:
    """Parse a PostgreSQL URL; the error never quotes the URL, as any part may be a piece of the password."""
    with suppress(ValueError):
        if address := _read_database_address(url):
            return address

    raise ImproperlyConfigured(
        "DATABASE_URL 格式有误，应为： postgresql://user:…@host:port/name ；“…”是密码，"
        "里面的 # / ? 要写成 %23 %2F %3F。\n"
        "DATABASE_URL is not valid. Use the form above, and percent-encode special characters in the password."
    )


def _read_database_address(url: str) -> DatabaseAddress | None:
    """Split a PostgreSQL URL into its parts.

    A malformed URL gives None, or a ValueError from `urlsplit`, and the caller reports both alike. Only a well-formed
    URL with unsupported options raises ImproperlyConfigured here, with their names.
    """
    parts = urlsplit(url)
    query = dict(parse_qsl(parts.query, keep_blank_values=True))
    schema = query.pop("schema", "")
    bad_options = _find_unsupported_database_options(query)

    _credentials, _at, server_list = parts.netloc.rpartition("@")
    servers = [urlsplit(f"//{address}") for address in server_list.split(",")]
    ports = [server.port for server in servers]
    if parts.scheme not in {"postgres", "postgresql"} or 0 in ports:
        return None

    # An @ after the host means that an unescaped #, / or ? in the password ended the host part early.
    if "@" in parts.path or "@" in parts.fragment:
        return None
    # In the query an @ may also belong to an option's value. But the password 12?ab gives user:12?ab@host/name, which
    # has no path and the "option" ab@host/name. That must be caught here, or the error below would print it.
    is_proper_query = bool(parts.path) and not bad_options
    if "@" in parts.query and not is_proper_query:
        return None

    if bad_options:
        raise ImproperlyConfigured(
            f"DATABASE_URL 里的选项 {'、'.join(bad_options)} 无效或不受支持，请修改或删除。\n"
            f"Unknown or unsupported option in DATABASE_URL: {', '.join(bad_options)}. Correct or remove it."
        )

    options = {name: value for name, value in query.items() if value}
    hosts_text = ",".join(unquote(server.hostname or "") for server in servers)
    ports_text = ",".join(str(port or "") for port in ports) if any(ports) else ""
    return DatabaseAddress(
        name=parts.path.lstrip("/"),
        user=unquote(parts.username or ""),
        password=options.pop("password", unquote(parts.password or "")),
        host=options.pop("host", hosts_text),
        port=options.pop("port", ports_text),
        schema=schema,
        options=options,
    )


def _find_unsupported_database_options(query: dict[str, str]) -> list[str]:
    """Return the connection options that libpq does not know or that Mulin cannot honour.

    Drills and migrations read the database and the role from the address itself, and the schema from `schema`. A secret
    other than the password would stand in the command line of `pg_dump`.
    """
    from psycopg.pq import Conninfo  # an installation on SQLite need not load it

    # libpq gives a display character to the options that are secret or only for debugging.
    non_secret_options = {option.keyword.decode() for option in Conninfo.get_defaults() if not option.dispchar}
    supported_options = (non_secret_options | {"password"}) - {"dbname", "user"}
    unsupported_options = [name for name in query if name not in supported_options]
    if "search_path" in query.get("options", ""):
        unsupported_options.append("options=…search_path")
    return unsupported_options
