"""Sharing an office computer's installation with the other computers of its network."""

from __future__ import annotations

import os
import re
import socket
from contextlib import suppress
from ipaddress import ip_address

from mulin.operations import settings_file

VARIABLE = "MULIN_SHARED"
ALL_INTERFACES = "0.0.0.0"  # noqa: S104 - only after the administrator has confirmed the risks


def is_shared() -> bool:
    """Return whether the settings file says so, which it does before the server has started again."""
    return settings_file.read_settings_file(settings_file.get_settings_path()).get(VARIABLE) == "1"


def set_sharing(*, shared: bool) -> None:
    """Write the setting and have the server start again under it."""
    from mulin.operations.serving import one_process  # Django is set up by now

    if shared != is_shared():
        value = "1" if shared else "0"
        settings_file.update_settings_file(settings_file.get_settings_path(), {VARIABLE: value})
        one_process.stop_server_soon()


def list_network_hosts() -> list[str]:
    """List this computer's private addresses, which the router may change, and its name."""
    name = socket.gethostname().lower()
    addresses = []
    with suppress(OSError, UnicodeError):
        _name, _aliases, address_texts = socket.gethostbyname_ex(name)
        addresses = [ip_address(text) for text in address_texts]

    hosts = [str(address) for address in addresses if address.is_private and not address.is_loopback]
    if re.fullmatch("[a-z0-9-]+", name):
        hosts.append(name)
    return hosts


def apply_sharing(bind: str) -> str:
    """Add the network's names to MULIN_HOSTS if the installation is shared; return where to listen."""
    if not is_shared():
        return bind

    os.environ["MULIN_HOSTS"] = ",".join([os.environ.get("MULIN_HOSTS", ""), *list_network_hosts()])
    _host, _colon, port = bind.rpartition(":")
    return f"{ALL_INTERFACES}:{port}"
