"""`make split`: cut the network between the machines while residents write on both sides, heal it, and count."""

from __future__ import annotations

import os
import shutil
import ssl
import threading
import time
from contextlib import suppress
from dataclasses import dataclass, field, replace

import psycopg

from tools.cluster import config, streets
from tools.cluster.config import ClusterError, Machine
from tools.cluster.counting import Link, count, measure_pause
from tools.cluster.history import count_forks, read_register, watch_heads
from tools.cluster.local import GET_SEAWEEDFS, LocalCluster, ask_status, start_cluster
from tools.cluster.network import Network, build_network
from tools.cluster.residents import Front, Resident
from tools.cluster.streets import Order, Street
from tools.cluster.trial import (
    add_community,
    keep_writing,
    list_receipts,
    read_stored,
    report_answers,
    say,
    verify_street,
    wait_for_receipts,
)

MACHINES = tuple(Machine(f"machine{number}", f"10.0.0.{number}") for number in (1, 2, 3))
# The store and the residents. Its ports are moved because SeaweedFS names files in /tmp after them.
OUTSIDE = Machine("outside", "10.0.0.9", shift=100)
NAME = "street.test"
HTTPS = 443
RESIDENTS = 6  # for each cut, half of them at either Caddy
PAUSE = 1.0  # seconds between a receipt and her next report
SHORTEST_CUT = 45  # seconds: more than two of Patroni's leases
LOCK_REGISTER = "SELECT 1 FROM street_trial0.records_chain WHERE name = 'register' FOR UPDATE"
STANDBYS = "SELECT application_name FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'sync'"
WAITING_SERVERS = "SELECT DISTINCT client_addr FROM pg_stat_activity WHERE wait_event_type = 'Lock'"


@dataclass(frozen=True)
class Cut:
    """Which server loses the other one, and whom else it loses."""

    role: str
    also_from: tuple[Machine, ...]


CUTS = {
    # The one that could fork the register: residents and the store still reach the old primary.
    "primary-from-cluster": Cut("/primary", (MACHINES[2],)),
    "primary-from-all": Cut("/primary", (MACHINES[2], OUTSIDE)),
    "standby-from-all": Cut("/synchronous", (MACHINES[2], OUTSIDE)),
    "between-servers": Cut("/synchronous", ()),
}


def create_certificate(running: LocalCluster) -> tuple[str, str]:
    """The paths of one certificate for both Caddys, and of its key."""
    certificate = str(running.folder / "street.crt")
    key = str(running.folder / "street.key")
    command = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-noenc", "-days", "1", "-subj", f"/CN={NAME}"]
    streets.run([*command, "-addext", f"subjectAltName=DNS:{NAME}", "-out", certificate, "-keyout", key])
    return certificate, key


def open_street(running: LocalCluster) -> tuple[Street, dict[Machine, Front]]:
    """Start a street with HTTPS and a Caddy on each server, as docs/cluster.md says for a closed network."""
    certificate, key = create_certificate(running)
    tls = ssl.create_default_context(cafile=certificate)

    fronts = {}
    for server in running.cluster.servers:
        street = running.start_street(server, Order("trial0", "试验街道", NAME, "SY"))
        fronts[server] = Front(street.site, server.address, HTTPS, tls)

    for server in running.cluster.servers:
        entry = server.path(f"/etc/caddy/streets/{street.key}.caddy")
        opening = f"{street.site} {{\n"
        text = entry.read_text(encoding="utf-8").replace(opening, f"{opening}\ttls {certificate} {key}\n")
        entry.write_text(text, encoding="utf-8")

        running.start_caddy(server)
        running.processes.wait_for("Caddy", lambda server=server: ask_status(server.at(HTTPS), "/"))

    return street, fronts


@dataclass
class SplitTrial:
    running: LocalCluster
    network: Network
    fronts: dict[Machine, Front]
    community: str
    residents: list[Resident] = field(default_factory=list)
    pauses: dict[str, float | None] = field(default_factory=dict)

    def add_residents(self, server: Machine, stop: threading.Event) -> list[Resident]:
        """New ones, because an address may send only so many reports a day."""
        front = self.fronts[server]
        first_number = len(self.residents)
        for number in range(first_number, first_number + RESIDENTS // 2):
            self.network.add_address(OUTSIDE, front.get_resident_address(number))
            self.residents.append(Resident(number, front=front, community=self.community, pause=PAUSE, stop=stop))

        return self.residents[first_number:]

    def can_reach(self, server: Machine, other: Machine) -> bool:
        with self.network.enter(server):
            return bool(ask_status(other.at(config.PATRONI), "/liveness", seconds=5))

    def cut_mid_write(self, server: Machine, others: list[Machine]) -> float:
        """Cut at the worst moment, when each server has a transaction open and close to its commit; return when."""
        running = self.running
        with running.connect(running.find_node("/primary")) as admin:
            admin.execute(LOCK_REGISTER)
            running.processes.wait_for("a write of each server", lambda: len(running.query(WAITING_SERVERS)) == 2, 15)
            self.network.cut(server, others)
            cut_at = time.monotonic()
            admin.rollback()  # a commit would wait for the standby

        return cut_at

    def try_cuts(self, names: list[str]) -> None:
        """Stop at a cut that goes wrong, but leave the counting to be done: it tells what was lost."""
        for name in names:
            try:
                self.try_cut(name)
            except ClusterError as error:
                say(str(error))
                for resident in self.residents:  # an answer may still be under way
                    resident.join()
                self.pauses[f"{name} healed"] = None
                return

    def try_cut(self, name: str) -> None:
        cut = CUTS[name]
        running = self.running
        cut_off = running.find_node(cut.role)
        if cut_off is None:
            raise ClusterError("The cluster lost its primary or its synchronous standby before the cut.")

        (other,) = set(running.cluster.servers) - {cut_off}
        stop = threading.Event()
        cut_off_residents = self.add_residents(cut_off, stop)
        other_residents = self.add_residents(other, stop)
        residents = cut_off_residents + other_residents

        with keep_writing(residents, stop):
            wait_for_receipts(running, residents, 0)
            if not self.can_reach(cut_off, other):
                raise ClusterError("The servers did not reach each other even before the cut.")

            cut_at = self.cut_mid_write(cut_off, [other, *cut.also_from])
            say(f"{name}: {cut_off.name} is cut off")
            with suppress(ClusterError):  # the count says that writes never came back
                wait_for_receipts(running, other_residents, cut_at)
            time.sleep(max(0, cut_at + SHORTEST_CUT - time.monotonic()))

            self.require_split(cut_off, other)
            stranded = self.list_stranded_entries(cut_off, other)
            self.pauses[name] = measure_pause(list_receipts(other_residents), cut_at)
            stray_receipts = sum(receipt.sent > cut_at for receipt in list_receipts(cut_off_residents))

            dropped = self.network.heal()
            healed_at = time.monotonic()
            say(f"healed after {healed_at - cut_at:.0f} s and {dropped} dropped packets")
            print(f"  receipts from {cut_off.name} for requests sent during the cut: {stray_receipts}")
            print(f"  entries that only {cut_off.name} held: {'unknown' if stranded is None else len(stranded)}")

            running.processes.wait_for(f"{cut_off.name} to rejoin", lambda: self.has_rejoined(cut_off, other), 180)
            say(f"{cut_off.name} is the synchronous standby {time.monotonic() - healed_at:.1f} s after healing")
            wait_for_receipts(running, cut_off_residents, healed_at)

        self.pauses[f"{name} healed"] = measure_pause(list_receipts(cut_off_residents), healed_at)

    def require_split(self, cut_off: Machine, other: Machine) -> None:
        if self.can_reach(cut_off, other) or self.can_reach(other, cut_off):
            raise ClusterError("The cut did not take: the servers still reach each other.")
        if not self.running.has_role(other, "/primary") or self.running.has_role(cut_off, "/primary"):
            raise ClusterError(f"{other.name} should be the only primary during the cut, and is not.")

    def has_rejoined(self, cut_off: Machine, primary: Machine) -> bool:
        """The primary must say so too: a Patroni that was cut off still believes what it last read."""
        try:
            with self.running.connect(primary) as admin:
                standbys = admin.execute(STANDBYS).fetchall()
        except psycopg.OperationalError:
            return False

        return standbys == [(cut_off.name,)] and self.running.has_role(cut_off, "/synchronous")

    def list_stranded_entries(self, cut_off: Machine, other: Machine) -> set[Link] | None:
        """What the cut-off node wrote and could not pass on, and must give up; None while it does not answer."""
        try:
            return set(read_register(self.running, cut_off)) - set(read_register(self.running, other))
        except psycopg.OperationalError:
            return None


def run_split(cut_names: list[str]) -> None:
    if not shutil.which("weed"):
        raise ClusterError(f"SeaweedFS (`weed`) is not on the PATH. To get it:\n  {GET_SEAWEEDFS}")
    if not shutil.which("openssl"):
        raise ClusterError("Missing: openssl. On Debian, as root: apt-get install openssl")

    say("starting etcd, two Patroni nodes and the store, in network namespaces")
    with (
        build_network([*MACHINES, OUTSIDE]) as network,
        network.enter(OUTSIDE),
        start_cluster(MACHINES, OUTSIDE, network.enter) as running,
    ):
        say("adding a street on both servers; the first run migrates, which takes minutes")
        running.settings["MULIN_BACKUP"] = "off"  # a street that starts by day would catch up on its night's drill
        street, fronts = open_street(running)
        trial = SplitTrial(running, network, fronts, add_community(running, street))
        with watch_heads(running) as heads:
            trial.try_cuts(cut_names)

        say(f"counting; load {os.getloadavg()[1]:.1f} on {os.cpu_count()} cores")
        report_answers(running, trial.residents, street.key)
        stored = read_stored(running, trial.residents)
        verified = verify_street(running, street)
        outcome = count(list_receipts(trial.residents), stored, pauses=trial.pauses, verified=verified)
        outcome = replace(outcome, forks=count_forks(running, heads))
        print(outcome.describe(), flush=True)
        if not outcome.held:
            raise ClusterError("The trial failed.")
