"""The real server is killed with -9 while posts arrive; every acknowledged post is stored."""

from __future__ import annotations

import http.client
import os
import re
import signal
import threading
import time
import urllib.parse
import urllib.request
from functools import partial
from pathlib import Path

import pytest
from django.db import connection

from mulin.apps.voice.models import Voice
from mulin.core.jobs.models import State
from mulin.core.records import checks
from tests.core.jobs.counting_job import enqueue_counting_job, register_counting_job
from tests.live_server import Server, list_child_pids, run_live_server
from tests.world import build_world

pytestmark = pytest.mark.both_databases

# Residents type these two into the form and into the address. Neither may reach the server's log.
CANARY = "只有她自己说的话"
ASKED = "typedintotheaddress"
NUMBER = re.compile(r"/said/([A-Z]{2}-\d{4}-\d{6}-\d)/")


class FromOneAddress(urllib.request.HTTPHandler):
    """Connects from its own loopback address, because each address may post only so often a day."""

    def __init__(self, address: str) -> None:
        super().__init__()
        self.address = address

    def http_open(self, req: urllib.request.Request) -> http.client.HTTPResponse:
        return self.do_open(partial(http.client.HTTPConnection, source_address=(self.address, 0)), req)


class Speaker(threading.Thread):
    """A resident who posts one voice after another on the public page and keeps the numbers received."""

    def __init__(self, server: Server, net: int) -> None:
        super().__init__(daemon=True)
        self.server = server
        self.net = net
        self.stop = threading.Event()
        self.numbers: list[str] = []
        self.visits = 0

    def run(self) -> None:
        while not self.stop.is_set():
            try:
                self.numbers.append(self.say())
            except OSError, http.client.HTTPException:
                time.sleep(0.02)

    def say(self) -> str:
        self.visits += 1
        third_byte, remainder = divmod(self.visits, 250)
        handler = FromOneAddress(f"127.{self.net}.{third_byte}.{remainder + 1}")
        browser = urllib.request.build_opener(handler, urllib.request.HTTPCookieProcessor())
        address = f"http://127.0.0.1:{self.server.port}/say/?asked={ASKED}"
        page = browser.open(address, timeout=20).read().decode()
        fields = dict(re.findall(r'<input type="hidden" name="(\w+)" value="([^"]*)"', page))
        community = re.search(r'<option value="(\d+)">桂花', page)

        assert community, page

        fields |= {"community": community[1], "words": CANARY, "kind": "complaint"}
        response = browser.open(address, urllib.parse.urlencode(fields).encode(), timeout=20)
        number_match = NUMBER.search(response.url)
        assert number_match, response.read().decode()

        return number_match[1]


def wait_for_another_post(speakers: list[Speaker]) -> None:
    """Wait until one more post is acknowledged, or for about twelve seconds."""
    count_before = sum(len(speaker.numbers) for speaker in speakers)
    for _ in range(600):
        if sum(len(speaker.numbers) for speaker in speakers) > count_before:
            return
        time.sleep(0.02)


def kill_server_under_load(times: int, home: Path) -> None:
    """Kill parts of the server this many times while two residents post, and check that no answered post is lost.

    The server runs a "worker" for jobs and a master, "web", whose child, the "web process", answers requests.
    `server.part` waits until such a part is running and returns its pid. `server.answers` waits for the home page.
    """
    build_world()
    # This kind of job is registered only in the test's process. The server's worker therefore fails the job as an
    # "unknown kind", which shows that it was taking jobs.
    register_counting_job()
    job = enqueue_counting_job(rows=40)
    with run_live_server(home) as server:
        speakers = [Speaker(server, net) for net in (1, 2)]
        for speaker in speakers:
            speaker.start()

        parts = ("web process", "web process", "worker", "web process", "web process", "web")
        for index in range(times):
            wait_for_another_post(speakers)
            time.sleep(0.013 * (index % 7))  # so that the kills fall at different moments of a post
            killed_pid = server.part(parts[index % len(parts)])
            os.kill(killed_pid, signal.SIGKILL)

        # If the last kill hit the master, its web process still answers for a moment, so an answer would not show the
        # restart. Wait until the server has dropped that pid. A web process is not its direct child and needs no wait.
        while killed_pid in list_child_pids(server.process.pid):
            time.sleep(0.02)

        server.part("web process")  # only to wait for it
        server.answers()
        for speaker in speakers:
            speaker.stop.set()
            speaker.join(60)

        numbers = [number for speaker in speakers for number in speaker.numbers]
        server.process.terminate()

        assert server.process.wait(60) == 0, "every part ended by itself"

    connection.close()

    assert len(numbers) >= times
    assert set(numbers) <= set(Voice.objects.values_list("thread__number", flat=True))
    assert list(checks.run_integrity_checks()) == []

    job.refresh_from_db()
    assert (job.state, job.failure) == (State.FAILED, "unknown kind"), "the worker of this server took it"

    log_text = server.log.read_text(encoding="utf-8")
    assert CANARY not in log_text
    assert ASKED not in log_text
    assert '"route": "voice:say"' in log_text


@pytest.mark.django_db(transaction=True)
def test_six_kills_while_posts_arrive(tmp_path: Path) -> None:
    kill_server_under_load(6, tmp_path)


@pytest.mark.soak
@pytest.mark.django_db(transaction=True)
def test_two_hundred_kills_while_posts_arrive(tmp_path: Path) -> None:
    kill_server_under_load(200, tmp_path)
