"""`make cluster`: kill the primary, then a server, while residents write; then count."""

from __future__ import annotations

import os
import sys
import threading
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from tools.cluster import streets
from tools.cluster.config import ClusterError, Machine
from tools.cluster.counting import Receipt, Stored, count, measure_pause
from tools.cluster.local import FRONT, HOST, LocalCluster, start_on_loopback
from tools.cluster.residents import Front, Resident
from tools.cluster.streets import Street

RESIDENTS = 4
PAUSE = 0.1  # seconds between a receipt and her next report
EACH_PHASE = 40  # receipts before the first kill, and after each
# seconds in which Caddy must notice a lost server, and for which the other then serves alone
NOTICED = 5
ALONE = 12
COMMUNITY = """
from mulin.operations.django_setup import prepare; prepare()
from django.utils import timezone
from mulin.core.gate import SYSTEM
from mulin.core.places.actions import add_place
from mulin.core.places.queries import find_subdistrict
street = find_subdistrict()
print(add_place(parent=street, kind="community", code="GH", name="桂花社区", by=SYSTEM, now=timezone.now()).pk)
"""
REPORTS = """
SELECT words.text, thread.number, photo.uuid FROM street_trial0.voice_voice voice
JOIN street_trial0.records_sealed words ON words.id = voice.words_id
JOIN street_trial0.records_thread thread ON thread.id = voice.thread_id
LEFT JOIN street_trial0.records_attachment photo ON photo.thread_id = thread.id
"""


def say(text: str) -> None:
    print(f"{time.strftime('%H:%M:%S')} {text}", flush=True)


def add_community(running: LocalCluster, street: Street) -> str:
    server = running.cluster.servers[0]
    with running.enter(server):
        return streets.run([sys.executable, "-c", COMMUNITY], streets.build_environment(server, street)).strip()


@contextmanager
def keep_writing(residents: list[Resident], stop: threading.Event) -> Iterator[None]:
    try:
        for resident in residents:
            resident.start()
        yield
    finally:
        stop.set()

    for resident in residents:
        resident.join()


def verify_street(running: LocalCluster, street: Street) -> bool:
    server = running.cluster.servers[1]
    try:
        with running.enter(server):
            streets.run_mulin(server, street, "verify")
    except ClusterError as findings:
        print(findings)
        return False

    return True


def list_receipts(residents: list[Resident]) -> list[Receipt]:
    return [receipt for resident in residents for receipt in resident.receipts]


def wait_for_receipts(running: LocalCluster, residents: list[Resident], since: float) -> None:
    def enough() -> bool:
        return sum(receipt.sent > since for receipt in list_receipts(residents)) >= EACH_PHASE

    running.processes.wait_for(f"{EACH_PHASE} receipts", enough, 120)


def read_stored(running: LocalCluster, residents: list[Resident]) -> list[Stored]:
    """Every report, with its photo fetched through Caddy by the resident who sent it."""
    senders = {receipt.words: resident for resident in residents for receipt in resident.receipts}
    stored = []
    for words, number, photo in running.query(REPORTS):
        content = senders[words].ask(f"/say/photo/{photo}/")[1] if photo and words in senders else b""
        stored.append(Stored(words, number, content))
    return stored


def kill_in_turn(running: LocalCluster, residents: list[Resident], server: str) -> tuple[Machine, dict[str, float]]:
    """Kill the primary, then a server; return the machine that was the primary and the time of each kill."""
    wait_for_receipts(running, residents, 0)
    primary = running.find_node("/primary")
    if primary is None or running.find_node("/synchronous") is None:
        raise ClusterError("The cluster lost its primary or its synchronous standby before anything was killed.")

    kills = {}
    for event, name in {"primary killed": f"patroni-{primary.name}", "server killed": server}.items():
        running.processes.kill(name)
        kills[event] = time.monotonic()
        say(f"{event}: {name}")
        with suppress(ClusterError):  # the count says that writes never came back
            wait_for_receipts(running, residents, kills[event])

    server_killed_at = kills["server killed"]
    with suppress(ClusterError):
        wait_for_receipts(running, residents, server_killed_at + ALONE)

    late_failures = sum(sent_at > server_killed_at + NOTICED for resident in residents for sent_at in resident.failures)
    say(f"failed tries later than {NOTICED} s after the server was killed: {late_failures}")
    return primary, kills


def report_answers(running: LocalCluster, residents: list[Resident], key: str) -> None:
    for server in running.cluster.servers:
        log = (running.processes.logs / f"{key}-{server.name}.log").read_text(encoding="utf-8")
        receipt_count = sum('"/say/"' in line and '"status":302' in line for line in log.replace(" ", "").splitlines())
        print(f"receipts given by {server.name}: {receipt_count}")

    answers = sum((resident.answers for resident in residents), Counter())
    print("answers by status (0: none; 503: the page that sends again):", dict(sorted(answers.items())))


def run_trial() -> None:
    say("starting etcd, two Patroni nodes and the store")
    with start_on_loopback() as running:
        say("adding a street on both servers; the first run migrates, which takes minutes")
        for server in running.cluster.servers:
            street = running.add_loopback_street(server, 0)

        community = add_community(running, street)
        front = Front(street.site, HOST, FRONT)
        stop = threading.Event()
        residents = [
            Resident(number, front=front, community=community, pause=PAUSE, stop=stop) for number in range(RESIDENTS)
        ]
        say(f"{RESIDENTS} residents send reports with photos")
        with keep_writing(residents, stop):
            primary, kills = kill_in_turn(running, residents, f"{street.key}-{running.cluster.servers[0].name}")

        running.start_node(primary)
        running.wait_for_standby()
        say(f"the old primary is back as synchronous standby; load {os.getloadavg()[0]:.1f} on {os.cpu_count()} cores")
        report_answers(running, residents, street.key)

        receipts = list_receipts(residents)
        pauses = {event: measure_pause(receipts, moment) for event, moment in kills.items()}
        stored = read_stored(running, residents)
        outcome = count(receipts, stored, pauses=pauses, verified=verify_street(running, street))
        print(outcome.describe(), flush=True)
        if not outcome.held:
            raise ClusterError("The trial failed.")
