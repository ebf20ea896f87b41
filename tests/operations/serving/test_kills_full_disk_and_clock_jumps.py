"""`mulin serve` under kills, a full disk and a wrong clock: a default restore holds every acknowledged voice."""

from __future__ import annotations

import os
import resource
import signal
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from itertools import count
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import pytest

from tests import schema_dump
from tests.cluster import cluster, empty_database
from tests.live_server import PATIENCE, PRODUCTION, Server, list_child_pids, start_server
from tests.ports import find_free_port
from tests.project.homes import Home
from tests.trust import test_database_restart as postgres
from tests.trust.servers import Visit

pytestmark = [pytest.mark.soak, pytest.mark.django_db]
NUMBERS = "from mulin.core.records.models import Thread; print(*Thread.objects.values_list('number', flat=True))"
MONTH = 30 * 24 * 3600
# What is killed in each turn. A "web process" answers requests, "web" is the master that starts such processes, and the
# "worker" runs jobs. A "connection" is one session of the database, and "everything" is a power cut.
ROUND = ("web process", "connection", "web process", "database", "worker", "web process", "connection", "database")
# These 25 turns are repeated eight times, so the master is killed eight times and the power is cut eight times.
VICTIMS = (*ROUND, *ROUND, "web", *ROUND[:-1], "everything")


class Street:
    """An installation in production mode, and the numbers that it has given to people."""

    def __init__(self, folder: Path, url: str = "") -> None:
        self.home = Home(folder / "home", url, PRODUCTION)
        self.port = find_free_port()
        self.home.folder.mkdir(mode=0o700)
        schema_dump.create_home_tables(self.home.folder, url)
        self.community = self.home.ask(postgres.PREPARE)
        self.heard: set[str] = set()
        self.turns = count(1)

    def say(self) -> int:
        """Send a voice from a new address, note the number it is given, and return the response's status."""
        visit = Visit(self.port, source=f"127.0.1.{next(self.turns)}")
        response = visit.send("/say/", {"community": self.community, "words": "灯不亮" * 500, "kind": "complaint"})
        if response.location.startswith("/said/"):
            number = response.location.removeprefix("/said/").split("/")[0]
            self.heard.add(number)
        return response.status

    def restores_everything(self, home: Home) -> None:
        home.succeeds("backup")
        name = f"restored_{next(self.turns)}"
        with ExitStack() as stack:
            url = stack.enter_context(empty_database(home.url, name)) if home.url else ""
            restored_home = replace(self.home, folder=home.folder.with_name(name), url=url)
            restored_home.succeeds("restore", str(home.folder / "backups"))  # which verifies too
            assert self.heard
            assert self.heard <= set(restored_home.ask(NUMBERS).split())


def wait_until_server_waits(server: Server) -> None:
    deadline = time.monotonic() + PATIENCE
    while "Mulin is waiting" not in server.log.read_text(encoding="utf-8"):
        assert server.process.poll() is None
        assert time.monotonic() < deadline
        time.sleep(0.1)


@pytest.mark.postgresql
def test_acknowledged_voices_survive_two_hundred_kills_of_server_worker_and_database(
    tmp_path: Path, record_property
) -> None:
    with cluster(durable=True) as url, ExitStack() as stack:
        street = Street(tmp_path, url)
        folder = Path(parse_qs(urlsplit(url).query)["host"][0])
        server = stack.enter_context(start_server(street.home.env(), street.port, tmp_path / "log"))
        # `Neighbours` are threads that keep sending voices. With `outages=True` they ignore failed connections.
        neighbours = postgres.Neighbours(street.port, street.community, pause=0.4, outages=True)
        stack.callback(neighbours.end)
        for turn in range(200):
            victim = VICTIMS[turn % len(VICTIMS)]
            neighbours.wait_for_another()  # until one more voice is acknowledged
            time.sleep(0.007 * (turn % 11))  # so that the kills fall at different moments of a request
            if victim == "connection":
                postgres.kill_one_connection(url)
            elif victim == "database":
                postgres.kill_and_restart_database(folder)
            elif victim == "everything":  # a power cut, after which the database comes up late
                server.kill()
                postgres.run_pg_ctl(folder, "-m", "immediate", "stop")
                server = stack.enter_context(start_server(street.home.env(), street.port, server.log))
                wait_until_server_waits(server)
                postgres.start_database(folder)
            else:
                os.kill(server.part(victim), signal.SIGKILL)

            postgres.wait_for_database(url)

        neighbours.wait_for_another()

        responses = neighbours.end()
        assert all(map(postgres.is_clear_answer, responses))

        street.heard = neighbours.list_register_numbers()
        record_property("acknowledged", len(street.heard))
        street.restores_everything(street.home)


@contextmanager
def limit_file_size(server: Server) -> Iterator[None]:
    """No file of the server grows beyond a megabyte. Unlike a small file system, this needs no root."""
    pids = [server.part("web process"), *list_child_pids(server.process.pid)]
    soft_limit, hard_limit = resource.getrlimit(resource.RLIMIT_FSIZE)
    for pid in pids:
        resource.prlimit(pid, resource.RLIMIT_FSIZE, (2**20, hard_limit))
    yield
    for pid in pids:
        resource.prlimit(pid, resource.RLIMIT_FSIZE, (soft_limit, hard_limit))


@pytest.mark.once
def test_acknowledged_voices_survive_a_full_disk_and_a_clock_jump(tmp_path: Path) -> None:
    street = Street(tmp_path)
    seconds_ahead = float(os.environ["MULIN_TEST_AHEAD"]) + MONTH
    home_a_month_ahead = replace(street.home, extra={**PRODUCTION, "MULIN_TEST_AHEAD": str(seconds_ahead)})
    for home in (street.home, home_a_month_ahead, street.home):
        with start_server(home.env(), street.port, tmp_path / "log") as server:
            server.answers()
            status_before = street.say()
            assert status_before == 302

            with limit_file_size(server):
                was_disk_reported_full = any(street.say() == 507 for _try in range(60))
                assert was_disk_reported_full

            status_after = street.say()
            assert status_after == 302
            street.restores_everything(home)
