"""Sharing an office computer's installation with the other computers of its network."""

from __future__ import annotations

import re
import socket
import threading
from collections.abc import Callable
from dataclasses import dataclass

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.http.request import split_domain_port

from mulin import operating_system
from mulin.operations import settings_file

VARIABLE = "MULIN_SHARED"
ADDRESS_VARIABLE = "MULIN_SHARED_ADDRESS"
ALL_INTERFACES = "0.0.0.0"  # noqa: S104 - only after the administrator has confirmed the risks
_hosts_lock = threading.Lock()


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


def apply_sharing(bind: str) -> str:
    """Return where to listen: on every network card if the installation is shared, whatever its address becomes."""
    if not is_shared():
        return bind

    _host, _colon, port = bind.rpartition(":")
    return f"{ALL_INTERFACES}:{port}"


def list_network_addresses() -> list[str]:
    """List this computer's present addresses in private networks, the likeliest for the office's first."""
    addresses = [
        address
        for address in dict.fromkeys(operating_system.list_interface_addresses())
        if not (address.is_global or address.is_loopback or address.is_unspecified)
    ]
    # A card gives itself a link-local address when no router answers.
    assigned_addresses = [address for address in addresses if not address.is_link_local]

    # In the networks of its own virtual machines and hotspots, a computer takes the address that ends in 1.
    return sorted(map(str, assigned_addresses or addresses), key=lambda address: address.endswith(".1"))


def find_computer_name() -> str:
    """Return this computer's name if it can stand in a URL, or ""."""
    name = socket.gethostname().lower()
    return name if re.fullmatch("[a-z0-9-]+", name) else ""


@dataclass(frozen=True)
class SharedOrigins:
    """The origins at which colleagues can reach this computer now, and the one that they were `told`, or ""."""

    available: list[str]
    told: str

    @property
    def current(self) -> str:
        """Return the origin to give out: the one told, or else its successor; "" without a network."""
        if self.told in self.available:
            return self.told

        told_network, _dot, _rest = self.told.rpartition(".")
        in_told_network = [origin for origin in self.available if origin.startswith(f"{told_network}.")]
        return next(iter(in_told_network or self.available), "")

    @property
    def has_changed(self) -> bool:
        """Return whether colleagues have yet to be told the current origin."""
        return bool(self.current) and self.current != self.told


def read_shared_origins(request: HttpRequest) -> SharedOrigins:
    """Read the network cards and the settings file; the port is the one by which the request came."""
    _host, port = split_domain_port(request.get_host())
    port_suffix = f":{port}" if port else ""
    available = [f"http://{address}{port_suffix}" for address in list_network_addresses()]
    told = settings_file.read_settings_file(settings_file.get_settings_path()).get(ADDRESS_VARIABLE, "")
    return SharedOrigins(available, told)


def record_told_origin(origin: str) -> None:
    settings_file.update_settings_file(settings_file.get_settings_path(), {ADDRESS_VARIABLE: origin})


def _allow_shared_hosts(hosts: list[str]) -> None:
    """Allow these hosts in place of those that were allowed for sharing before.

    Django has no hook for its check of the host, but reads the setting at each request. Its check of a form's origin
    compares with the request's host, and so follows.
    """
    with _hosts_lock:
        configured_hosts = [host for host in settings.ALLOWED_HOSTS if host not in settings.MULIN_SHARED_HOSTS]
        added_hosts = [host for host in hosts if host not in configured_hosts]
        if added_hosts == settings.MULIN_SHARED_HOSTS:
            return

        # This comes first and keeps former hosts, so that no other thread takes one for a public address.
        settings.MULIN_PRIVATE_HOSTS = list(dict.fromkeys([*settings.MULIN_PRIVATE_HOSTS, *added_hosts]))
        settings.ALLOWED_HOSTS = [*configured_hosts, *added_hosts]
        settings.MULIN_SHARED_HOSTS = added_hosts


class SharingMiddleware:
    """Answer under the addresses that a shared office computer has now, and name the one for colleagues' links."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        """Set the request's `find_shared_origin`, which `core.web.colleague_links` calls."""
        if not settings.MULIN_DESKTOP:
            return self.get_response(request)

        hosts = []
        if is_shared():
            hosts = [host for host in (*list_network_addresses(), find_computer_name()) if host]
            request.find_shared_origin = lambda: read_shared_origins(request).current  # type: ignore[attr-defined]
        _allow_shared_hosts(hosts)
        return self.get_response(request)
