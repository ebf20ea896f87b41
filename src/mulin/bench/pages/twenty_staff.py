"""Benchmark of how much longer twenty staff wait when they work at once than when each has the server to herself.

The server is the web half of `mulin serve`, with two processes on two cores and on the loopback address only. The whole
command refuses invented data, and its worker would change the town while it is measured.
"""

from __future__ import annotations

import http.client
import os
import random
import shutil
import sqlite3
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from functools import partial
from itertools import cycle
from pathlib import Path
from typing import Any

from django.conf import settings
from django.db import connection
from django.urls import reverse

from mulin.bench import Figure, Missing
from mulin.bench.pages import town
from mulin.bench.pages.mornings import Press, Wait, plan_morning, play_morning
from mulin.bench.pages.simulated_browsers import BadAnswer, Browser, Handler, build_signed_in_browser
from mulin.bench.voice.search_queries import compute_p95
from mulin.core.access.models import Login
from mulin.core.places.models import Place
from mulin.core.places.queries import list_communities
from mulin.operations.serving.ports import LOOPBACK, find_free_port

CORES = 2
MOST_RATIO = 3
SECRETARY_COUNT = 3
OFFICE_STAFF = ("office-1", "office-2")
FIRST_PORT = 8600
STARTUP_TIMEOUT_SECONDS = 120
ANSWER_TIMEOUT_SECONDS = 60

Morning = tuple[Browser, list[Press]]


def _list_staff() -> list[tuple[Login, Place]]:
    """Return fifteen workers, three secretaries and two of the office, each with the community to work on."""
    logins = {login.username: login for login in Login.objects.filter(kind=Login.Kind.STAFF)}
    communities = [place for place in list_communities() if f"{place.code.lower()}-worker" in logins]
    workers = [(f"{place.code.lower()}-worker", place) for place in communities]
    secretaries = [(f"{place.code.lower()}-secretary", place) for place in communities[:SECRETARY_COUNT]]
    office_staff = zip(OFFICE_STAFF, cycle(communities))
    return [(logins[username], place) for username, place in (*workers, *secretaries, *office_staff)]


def _forward_request(port: int, environ: dict[str, Any], start_response: Callable[..., Any]) -> list[bytes]:
    """Pass a simulated browser's request to the server on a new connection."""
    query = environ["QUERY_STRING"]
    path = f"{environ['PATH_INFO']}?{query}" if query else environ["PATH_INFO"]
    headers = {
        "Cookie": environ["HTTP_COOKIE"],
        "X-CSRFToken": environ["HTTP_X_CSRFTOKEN"],
        "Content-Type": environ["CONTENT_TYPE"],
    }
    with closing(http.client.HTTPConnection(LOOPBACK, port, timeout=ANSWER_TIMEOUT_SECONDS)) as client:
        client.request(environ["REQUEST_METHOD"], path, environ["wsgi.input"].read() or None, headers)
        response = client.getresponse()
        start_response(f"{response.status} {response.reason}", response.getheaders())
        return [response.read()]


def _copy_home(home: Path) -> None:
    """Give the server a home of its own, since on SQLite it would open the kept town and not the measured copy."""
    shutil.copytree(settings.HOME, home, ignore=shutil.ignore_patterns("*.sqlite3*"))
    if connection.vendor == "sqlite":
        connection.ensure_connection()
        with closing(sqlite3.connect(home / "mulin.sqlite3")) as copy:
            connection.connection.backup(copy)


def _wait_for_server(server: subprocess.Popen[bytes], handler: Handler, log_path: Path) -> None:
    for _second in range(STARTUP_TIMEOUT_SECONDS):
        time.sleep(1)
        if server.poll() is not None:
            break
        with suppress(OSError, BadAnswer):
            Browser(handler).send_request(reverse("home"))
            return

    last_lines = log_path.read_text(encoding="utf-8", errors="replace").splitlines()[-3:]
    raise Missing(f"The web server did not answer. {' '.join(last_lines)}")


@contextmanager
def _serve_copy_of_town() -> Iterator[Handler]:
    """Start the web server, and once it answers yield the handler through which browsers reach it."""
    with tempfile.TemporaryDirectory(prefix="mulin-bench-") as folder:
        home = Path(folder, "home")
        log_path = Path(folder, "server.log")
        _copy_home(home)

        port = find_free_port(FIRST_PORT)
        options = ["--bind", f"{LOOPBACK}:{port}", "--workers", str(CORES), "--web-of", str(os.getpid())]
        command = [sys.executable, "-m", "mulin", "serve", *options]
        env = os.environ | {"MULIN_HOME": str(home)}
        with log_path.open("wb") as log, subprocess.Popen(command, env=env, stdout=log, stderr=log) as server:  # noqa: S603 - our own
            try:
                if sys.platform == "linux":  # the web processes inherit it
                    os.sched_setaffinity(server.pid, sorted(os.sched_getaffinity(0))[:CORES])

                handler = partial(_forward_request, port)
                _wait_for_server(server, handler, log_path)
                yield handler
            finally:
                server.terminate()


def _play_one_by_one(mornings: Sequence[Morning]) -> list[Wait]:
    """Play the mornings in turn. Nobody else is served during a pause, so the pauses are left out."""
    return [wait for browser, presses in mornings for wait in play_morning(browser, presses, with_pauses=False)]


def _play_at_once(mornings: Sequence[Morning], *, with_pauses: bool) -> list[Wait]:
    with ThreadPoolExecutor(len(mornings)) as pool:
        plays = [pool.submit(play_morning, browser, presses, with_pauses=with_pauses) for browser, presses in mornings]
    return [wait for play in plays for wait in play.result()]


def _build_wait_figure(name: str, waits: Sequence[Wait]) -> Figure:
    times_ms = [wait.ms for wait in waits]
    note = f"{len(times_ms)} presses; median {statistics.median(times_ms):.0f} ms, longest {max(times_ms):.0f} ms"
    return Figure(f"twenty_staff.{name}", round(compute_p95(times_ms), 1), "ms", note=note)


def summarize_waits(*, warm_up: Sequence[Wait], alone: Sequence[Wait], together: Sequence[Wait]) -> Iterator[Figure]:
    """Compare the 95th percentiles, and count the failures, those of the warm-up too."""
    yield _build_wait_figure("alone_p95_ms", alone)
    yield _build_wait_figure("together_p95_ms", together)

    ratio = compute_p95([wait.ms for wait in together]) / compute_p95([wait.ms for wait in alone])
    yield Figure("twenty_staff.ratio_to_alone", round(ratio, 2), "×", target=MOST_RATIO)

    waits = [*warm_up, *alone, *together]
    failures = [wait.failure for wait in waits if wait.failure]
    note = "; ".join([f"of {len(waits)} presses", *failures[:3]])
    yield Figure("twenty_staff.failed", len(failures), target=0, note=note)


def bench_twenty_staff(rounds: int) -> Iterator[Figure]:
    """Let the town's staff do the same work alone and at once, in turns, with other work in each round."""
    chance = random.Random(town.SEED)
    staff = [(build_signed_in_browser(login, method="password"), community) for login, community in _list_staff()]
    first_mornings, *measured_rounds = [
        [(browser, plan_morning(community, chance)) for browser, community in staff] for _round in range(1 + rounds)
    ]
    town.update_planner_statistics()

    alone: list[Wait] = []
    together: list[Wait] = []
    with _serve_copy_of_town() as handler:
        for browser, _community in staff:
            browser.handler = handler

        # Without pauses, so that every thread of the server opens its connection.
        warm_up = _play_at_once(first_mornings, with_pauses=False)
        for number, mornings in enumerate(measured_rounds):
            # Whichever comes second finds its pages warm, so the order alternates.
            if number % 2 == 0:
                together += _play_at_once(mornings, with_pauses=True)
                alone += _play_one_by_one(mornings)
            else:
                alone += _play_one_by_one(mornings)
                together += _play_at_once(mornings, with_pauses=True)

    yield from summarize_waits(warm_up=warm_up, alone=alone, together=together)
