"""PostgreSQL dies in the middle of requests and comes back: a clear page meanwhile, and no restart of the server."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import threading
import time
from contextlib import suppress
from http.client import HTTPException
from itertools import count
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import psycopg
import pytest

from tests import schema_dump
from tests.cluster import _find_unprivileged_user, binaries, cluster
from tests.trust.servers import ROOT, Answer, Visit, server

pytestmark = [pytest.mark.postgresql, pytest.mark.usefixtures("django_db_setup")]

PREPARE = """
from mulin.operations.django_setup import prepare; prepare()
from tests.world import build_world
print(build_world().gh.pk)
"""
VERIFY = """
from mulin.operations.django_setup import prepare; prepare()
from mulin.apps.voice.models import Voice
from mulin.core.records import checks
print([f"{one.where} {one.what}" for one in checks.run_integrity_checks()])
print(*Voice.objects.values_list("thread__number", flat=True))
"""


def run_pg_ctl(folder: Path, *words: str) -> None:
    user = _find_unprivileged_user()
    command = [str(binaries() / "pg_ctl"), "-D", str(folder / "data"), "-w", "-l", str(folder / "log"), *words]
    subprocess.run(command, check=True, capture_output=True, cwd="/", user=user, extra_groups=[] if user else None)


class Neighbours:
    """Residents who send reports one after another, in three threads, until told to stop."""

    def __init__(self, port: int, community: str, *, pause: float = 0.05, outages: bool = False) -> None:
        self.pause = pause
        self.tolerated_errors = (OSError, HTTPException) if outages else ()  # when the server is killed too
        self.port = port
        self.community = community
        self.answers = list[Answer]()
        self.stop = threading.Event()
        self.threads = [threading.Thread(target=self._speak, args=(net,)) for net in (1, 2, 3)]
        for thread in self.threads:
            thread.start()

    def _speak(self, net: int) -> None:
        for turn in count():
            if self.stop.is_set():
                return
            # An address may speak thirty times a day, so every 25 turns take the next loopback address.
            if turn % 25 == 0:
                subnet, host = divmod(turn // 25, 240)
                visit = Visit(self.port, source=f"127.{net}.{subnet}.{host + 1}")

            fields = {"community": self.community, "words": f"灯不亮{net}", "kind": "complaint"}
            with suppress(*self.tolerated_errors):
                self.answers.append(visit.send("/say/", fields))
                self.answers.append(visit.ask("GET", "/matters/"))

            time.sleep(self.pause)

    def list_register_numbers(self) -> set[str]:
        """Return the register numbers that the residents were given."""
        said_urls = [answer.location for answer in self.answers if answer.location.startswith("/said/")]
        return {url.split("/")[2] for url in said_urls}  # /said/<number>/

    def wait_for_another(self) -> None:
        """Wait until one more report is acknowledged."""
        count_before = len(self.list_register_numbers())
        deadline = time.monotonic() + 240
        while len(self.list_register_numbers()) == count_before:
            assert time.monotonic() < deadline, "nobody is heard any more"
            time.sleep(0.02)

    def end(self) -> list[Answer]:
        self.stop.set()
        for thread in self.threads:
            thread.join()
        return self.answers


def wait_for_database(url: str) -> None:
    """Wait until PostgreSQL itself lets somebody in."""
    for _try in range(600):
        try:
            psycopg.connect(url, connect_timeout=5).close()
        except psycopg.OperationalError:
            time.sleep(0.1)
        else:
            return
    raise AssertionError("PostgreSQL did not come back")


def is_clear_answer(answer: Answer) -> bool:
    """Either it was done, or the page says in words that it was not."""
    if answer.status < 400:
        return True
    if answer.status == 403 and "您填写的内容没有丢失" in answer.text:  # the page with the token had not loaded
        return True

    is_explained = "无法连接" in answer.text or "系统出错" in answer.text or "存储空间已满" in answer.text
    leaks_details = "Traceback" in answer.text or "psycopg" in answer.text
    return answer.status in {500, 503} and is_explained and not leaks_details


def kill_one_connection(url: str) -> None:
    """PostgreSQL throws every other connection away too, and recovers."""
    query = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()"
    with suppress(psycopg.OperationalError), psycopg.connect(url) as own_connection:
        victims = [pid for (pid,) in own_connection.execute(query)]
        os.kill(victims[0], signal.SIGKILL)
        for _try in range(600):  # until this one is thrown away too
            own_connection.execute("SELECT 1")
            time.sleep(0.05)
        raise AssertionError("PostgreSQL did not notice")


def kill_and_restart_database(folder: Path) -> None:
    """As when the power goes; then it is started again."""
    pid, *_other_lines = (folder / "data" / "postmaster.pid").read_text().split()
    os.kill(int(pid), signal.SIGKILL)

    for _try in range(100):
        try:
            start_database(folder)
        except subprocess.CalledProcessError:  # what is left of it has not noticed yet
            time.sleep(0.1)
        else:
            return

    raise AssertionError("PostgreSQL did not start again")


def start_database(folder: Path) -> None:
    run_pg_ctl(folder, "-o", f"-k {folder} -c listen_addresses='' -c max_connections=60", "start")


def check_database_crashes(times: int) -> None:
    """Kill it so many times while people speak, stop it once for a while, and count what was acknowledged."""
    with cluster(durable=True) as url:
        env = {
            **os.environ, "DATABASE_URL": url, "DJANGO_SETTINGS_MODULE": "mulin.project.settings",
        }  # fmt: skip
        folder = Path(parse_qs(urlsplit(url).query)["host"][0])

        def run(program: str) -> str:
            process = subprocess.run(
                [sys.executable, "-c", program], env=env, cwd=ROOT, capture_output=True, text=True, check=True
            )
            return process.stdout.strip()

        schema_dump.create_home_tables(Path(env["MULIN_HOME"]), url)
        community = run(PREPARE)
        with server(env, threads=6) as visit:
            people = Neighbours(visit.port, community)
            try:
                for turn in range(times):
                    people.wait_for_another()
                    time.sleep(0.007 * (turn % 11))  # vary the moment of the crash by up to 70 ms
                    if turn % 3 == 2:
                        kill_and_restart_database(folder)
                    else:
                        kill_one_connection(url)
                    wait_for_database(url)
                    # the first request after the crash, in the same process
                    assert visit.ask("GET", "/matters/").status == 200

                run_pg_ctl(folder, "-m", "immediate", "stop")
                down_answer = visit.ask("GET", "/matters/")
                assert down_answer.status == 503
                assert "无法连接" in down_answer.text

                # A form that is sent meanwhile must give back what was typed. It gets 503, or 403 if its CSRF token
                # could not be loaded either. A copy of the visit leaves the cookies of `visit` as they are.
                slip_visit = Visit(visit.port, dict(visit.cookies))
                slip_answer = slip_visit.send("/slip/", {"number": "GH-2026-000001-2", "secret": "x"})
                assert slip_answer.status in {403, 503}
                assert "GH-2026-000001-2" in slip_answer.text

                start_database(folder)
                wait_for_database(url)
                assert visit.ask("GET", "/matters/").status == 200
            finally:
                answers = people.end()

        unclear_answers = [f"{answer.status} {answer.text[:200]}" for answer in answers if not is_clear_answer(answer)]
        assert not unclear_answers
        assert len(people.list_register_numbers()) >= times

        findings, _newline, numbers = run(VERIFY).partition("\n")
        assert findings == "[]"
        assert people.list_register_numbers() <= set(numbers.split())


def test_the_database_is_killed_and_stopped_under_the_server() -> None:
    check_database_crashes(3)


@pytest.mark.soak
def test_the_database_is_killed_two_hundred_times() -> None:
    check_database_crashes(200)
