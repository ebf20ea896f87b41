"""Benchmark of how much a desk page slows while thirty phones stream a film at 1 Mbit/s through `deploy/Caddyfile`.

Mulin runs as one process with eight threads behind Caddy, both on the loopback address only. Rounds with and without
phones take turns, so that other work on the machine weighs on both.
"""

from __future__ import annotations

import http.client
import os
import shutil
import socket
import ssl
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path

from django.urls import reverse
from django.utils import timezone

import mulin
from mulin.bench import Figure, Missing
from mulin.bench.pages.simulated_browsers import BadAnswer, build_signed_in_browser
from mulin.core.access.actions import grant_role
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.places.queries import list_communities
from mulin.operations.serving.ports import LOOPBACK, find_free_port

PHONES = 30
BYTES_A_SECOND = 125_000
PAGES = 30
FILM_BYTES = 50 * 2**20
FILM = f"{'0' * 64}.mp4"
FIRST_PORT = 8443
STARTUP_TIMEOUT_SECONDS = 120
CADDYFILE = Path(mulin.__file__).parents[2] / "deploy" / "Caddyfile"
SERVE = (
    "import sys, django; django.setup(); from mulin.operations.serving.gunicorn_server import GunicornServer; "
    "GunicornServer(bind=sys.argv[1], name='mulin-bench').run()"
)


def build_local_caddyfile(films: Path, proxy_port: int, mulin_port: int) -> str:
    """Return the deployment Caddyfile with this run's ports and folder, no admin endpoint and a local certificate."""
    text = CADDYFILE.read_text(encoding="utf-8")
    for original, replacement in (
        ("log default {", "admin off\nskip_install_trust\nauto_https disable_redirects\nlog default {"),
        ("mulin.example.cn {", f"{LOOPBACK}:{proxy_port} {{\nbind {LOOPBACK}\ntls internal"),
        ("/srv/mulin-films", str(films)),
        (f"{LOOPBACK}:8000", f"{LOOPBACK}:{mulin_port}"),
    ):
        if original not in text:  # else Caddy would listen on public ports and ask for a real certificate
            raise Missing(f"deploy/Caddyfile no longer has “{original}”, which this bench replaces.")
        text = text.replace(original, replacement)

    return text


@contextmanager
def _run_background_process(*command: str, **env: str) -> Iterator[None]:
    quiet = subprocess.DEVNULL
    with subprocess.Popen(command, env=os.environ | env, stdout=quiet, stderr=quiet) as server:  # noqa: S603 - our own
        try:
            yield
        finally:
            server.terminate()


class ProxyClient:
    """An HTTPS client for the benchmark's Caddy proxy."""

    def __init__(self, folder: Path, port: int, cookies: str) -> None:
        self.port = port
        self.cookies = cookies
        self.trust = ssl.create_default_context(cafile=folder / "caddy/pki/authorities/local/root.crt")

    def _connect(self) -> closing[http.client.HTTPSConnection]:
        return closing(http.client.HTTPSConnection(LOOPBACK, self.port, context=self.trust, timeout=30))

    def time_desk_page(self) -> float:
        """Return the milliseconds taken to fetch the desk page on a new connection."""
        time.sleep(0.1)
        started = time.perf_counter()
        with self._connect() as connection:
            connection.request("GET", reverse("desk"), headers={"Cookie": self.cookies})
            response = connection.getresponse()
            response.read()

        if response.status != 200:
            raise BadAnswer(f"the desk: {response.status}")

        return 1000 * (time.perf_counter() - started)

    def stream_film(self, stop: threading.Event) -> float:
        """Download the film at a phone's pace until stopped, and return the Mbit/s achieved."""
        with self._connect() as connection:
            connection.request("GET", f"/films/{FILM}", headers={"Range": "bytes=0-"})
            connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2**17)
            response = connection.getresponse()
            bytes_read = 0
            started = time.monotonic()
            while True:
                next_read_at = started + bytes_read / BYTES_A_SECOND
                if stop.wait(next_read_at - time.monotonic()):
                    break

                chunk = response.read(2**14)
                if not chunk:
                    raise BadAnswer(f"the film ended after {bytes_read} bytes: {response.status}")
                bytes_read += len(chunk)

        return bytes_read * 8 / 1e6 / (time.monotonic() - started)


def _create_staff_session_cookies() -> str:
    """Create a signed-in worker and return the session's Cookie header."""
    now = timezone.now()
    login = Login.objects.create(username="bench-worker", kind=Login.Kind.STAFF, display_name="社工", created_at=now)
    grant_role(login, role="worker", place=list_communities()[0], by=SYSTEM, now=now)
    browser = build_signed_in_browser(login, method="password")
    return "; ".join(f"{name}={value}" for name, value in browser.cookies.items())


def _wait_for_servers(folder: Path, port: int, cookies: str) -> ProxyClient:
    for _second in range(STARTUP_TIMEOUT_SECONDS):
        time.sleep(1)
        with suppress(OSError, BadAnswer):
            client = ProxyClient(folder, port, cookies)
            client.time_desk_page()
            return client
    raise Missing(f"Caddy and Mulin did not answer within {STARTUP_TIMEOUT_SECONDS} s.")


@contextmanager
def _run_mulin_behind_caddy(caddy: str) -> Iterator[ProxyClient]:
    """Start both servers with a film in a temporary folder, and yield a signed-in client once they answer."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="mulin-bench-")))
        films = folder / "films"
        mulin_port = find_free_port(FIRST_PORT)
        cookies = _create_staff_session_cookies()
        proxy_port = find_free_port(mulin_port + 1)

        films.mkdir()
        (films / FILM).write_bytes(os.urandom(FILM_BYTES))
        (folder / "Caddyfile").write_text(build_local_caddyfile(films, proxy_port, mulin_port), encoding="utf-8")

        stack.enter_context(_run_background_process(sys.executable, "-c", SERVE, f"{LOOPBACK}:{mulin_port}"))
        caddy_env = {"XDG_DATA_HOME": str(folder), "XDG_CONFIG_HOME": str(folder)}
        stack.enter_context(_run_background_process(caddy, "run", "--config", str(folder / "Caddyfile"), **caddy_env))
        yield _wait_for_servers(folder, proxy_port, cookies)


def bench_film_streaming(rounds: int) -> Iterator[Figure]:
    """Time the desk page with and without streaming phones, on a database that already has a community.

    Raises
    ------
    Missing
        Caddy or our Caddyfile is not here.
    """
    caddy = shutil.which("caddy")
    if not caddy:
        raise Missing("Caddy is not installed. On Debian, as root: apt-get install caddy")
    if not CADDYFILE.is_file():
        raise Missing("deploy/Caddyfile is not here. Run this bench in a checkout of the source.")

    idle_times = list[float]()
    loaded_times = list[float]()
    rates = list[float]()
    with _run_mulin_behind_caddy(caddy) as client:
        for _round in range(rounds):
            idle_times += [client.time_desk_page() for _page in range(PAGES)]
            stop = threading.Event()
            with ThreadPoolExecutor(PHONES) as pool:
                phones = [pool.submit(client.stream_film, stop) for _phone in range(PHONES)]
                try:
                    loaded_times += [client.time_desk_page() for _page in range(PAGES)]
                finally:
                    stop.set()

            rates += [phone.result() for phone in phones]

    idle_ms = statistics.median(idle_times)
    loaded_ms = statistics.median(loaded_times)
    note = f"the desk page: {idle_ms:.0f} ms alone, {loaded_ms:.0f} ms beside {PHONES} phones"
    yield Figure(
        "phones30.longer_ms", round(loaded_ms - idle_ms, 1), "ms", rounds=len(loaded_times), target=100, note=note
    )
    yield Figure("phones30.slowest_mbit_s", round(min(rates), 2), "Mbit/s", rounds, target=0.95, at_most=False)
