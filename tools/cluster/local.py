"""A whole cluster on this computer, from the files of deploy/cluster, in a temporary folder."""

from __future__ import annotations

import json
import os
import secrets
import shutil
import signal
import socket
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import dataclass, field, replace
from http.client import HTTPConnection, HTTPException
from pathlib import Path

import psycopg

from tools.cluster import config, streets
from tools.cluster.config import Cluster, ClusterError, Machine
from tools.cluster.processes import Processes
from tools.cluster.streets import Order, Street

HOST = "127.0.0.1"
SHIFTS = (20_000, 21_000, 22_000)
FRONT = 18_080  # Caddy's port for the first street
STORE_PORTS = {"master": 18_001, "volume": 18_002, "filer": 18_003, "s3": 18_004}  # each has one for gRPC 10 above
CACHE = Path(sys.prefix, "cluster")
SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
PROGRAMS = ("etcd", "patroni", "caddy")
GET_SEAWEEDFS = "micromamba create -p ~/seaweedfs -c conda-forge seaweedfs && export PATH=$PATH:~/seaweedfs/bin"
STAND_IN = f"""SeaweedFS (`weed`) is not on the PATH, so moto, an S3 server for tests, is the store. For the real one:
  {GET_SEAWEEDFS}"""

# Puts what a block starts or connects on a machine's network. On loopback all machines share one.
Enter = Callable[[Machine], AbstractContextManager[object]]


def check_programs() -> None:
    missing = [name for name in PROGRAMS if not shutil.which(name)]
    try:
        config.find_postgres()
    except ClusterError:
        missing.append("PostgreSQL")

    if missing:
        raise ClusterError(
            f"Missing: {', '.join(missing)}. On Debian, as root, this installs them and starts no service:\n"
            f"  {config.REPOSITORY}/deploy/install-cluster-packages"
        )


def check_ports(ports: list[int]) -> None:
    """Refuse before anything starts: the trial must never talk to a server that is not its own."""
    for port in ports:
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind((HOST, port))
            except OSError as error:
                raise ClusterError(f"Port {port} of {HOST} is taken. Is another trial running?") from error


def ask_status(address: str, path: str, *, seconds: float = 20) -> int:
    """The status of a GET; 0 when nobody answers."""
    connection = HTTPConnection(address, timeout=seconds)
    try:
        connection.request("GET", path)
        return connection.getresponse().status
    except OSError, HTTPException:
        return 0
    finally:
        connection.close()


@dataclass
class LocalCluster:
    cluster: Cluster
    store: Machine
    enter: Enter
    processes: Processes
    folder: Path
    settings: dict[str, str] = field(default_factory=dict)  # for every street, beside those of its file

    @property
    def env(self) -> dict[str, str]:
        """Of the caller's environment only the PATH is passed on: no proxy, no credentials, no settings."""
        return {"PATH": os.environ["PATH"], "HOME": str(self.folder), "LANG": "C.UTF-8"}

    def start_database(self) -> None:
        for machine in self.cluster.machines:
            config.configure(self.cluster, machine)
            env = self.env | config.read_env(machine.path("/etc/default/etcd"))
            with self.enter(machine):
                self.processes.start(f"etcd-{machine.name}", ["etcd"], env)
        for server in self.cluster.servers:
            self.start_node(server)
        self.wait_for_standby()

    def start_node(self, server: Machine) -> None:
        user = None if os.geteuid() else "postgres"  # PostgreSQL refuses root
        home = server.path("/var/lib/postgresql")
        home.mkdir(parents=True, exist_ok=True)
        for folder in (home.parent, home.parent.parent):
            folder.chmod(0o755)

        if user:
            shutil.chown(home, user, user)

        command = ["patroni", str(server.path("/etc/patroni/config.yml"))]
        with self.enter(server):
            self.processes.start(f"patroni-{server.name}", command, self.env, user=user, data=home / "mulin")

    def wait_for_standby(self) -> None:
        self.processes.wait_for("a synchronous standby", lambda: self.find_node("/synchronous"))

    def find_node(self, role: str) -> Machine | None:
        return next((server for server in self.cluster.servers if self.has_role(server, role)), None)

    def has_role(self, server: Machine, role: str) -> bool:
        with self.enter(server):
            return ask_status(server.at(config.PATRONI), role) == 200

    def start_store(self) -> None:
        host = self.store.address
        ports = {part: port + self.store.shift for part, port in STORE_PORTS.items()}
        if not shutil.which("weed"):
            print(STAND_IN)
            command = [sys.executable, "-m", "moto.server", "--host", host, "--port", str(ports["s3"])]
            self.processes.start("store", command, self.env)
            return

        folder = self.folder / "store"
        store = self.cluster.store
        folder.mkdir(mode=0o700)
        key = {"accessKey": store["STORE_ACCESS_KEY"], "secretKey": store["STORE_SECRET_KEY"]}
        identity = {"name": "mulin", "credentials": [key], "actions": ["Admin", "Read", "Write", "List"]}
        (folder / "s3.json").write_text(json.dumps({"identities": [identity]}), encoding="utf-8")

        command = ["weed", f"-logdir={folder}", "server", f"-dir={folder}", f"-ip={host}", f"-ip.bind={host}", "-s3"]
        command += [f"-s3.ip.bind={host}", f"-s3.config={folder}/s3.json", "-s3.port.iceberg=0"]
        command += ["-master.telemetry=false", "-master.volumeSizeLimitMB=64", "-volume.max=16"]
        command += [f"-{part}.localSocket={folder}/{part}.sock" for part in ("filer", "s3")]
        for part, port in ports.items():
            command += [f"-{part}.port={port}", f"-{part}.port.grpc={port + 10}"]

        self.processes.start("store", command, self.env)

    def create_bucket(self) -> None:
        import boto3  # the machine that only votes has none
        from botocore.config import Config

        store = self.cluster.store
        self.processes.wait_for("the store", lambda: ask_status(self.store.at(STORE_PORTS["s3"]), "/"))
        boto3.client(
            "s3", endpoint_url=store["STORE_ENDPOINT"], region_name="us-east-1", config=Config(proxies={}),
            aws_access_key_id=store["STORE_ACCESS_KEY"], aws_secret_access_key=store["STORE_SECRET_KEY"],
        ).create_bucket(Bucket=store["STORE_BUCKET"])  # fmt: skip

    def start_street(self, server: Machine, order: Order) -> Street:
        """What deploy/add-street does, with a process in place of systemd's service; returns once it answers."""
        with self.enter(server):
            street, _link = streets.add_street(self.cluster, server, order, cache=CACHE)
            check_ports([street.port + server.shift])

            command = [sys.executable, "-m", "mulin", "serve", "--bind", server.at(street.port)]
            env = streets.build_environment(server, street) | self.settings
            self.processes.start(f"{street.key}-{server.name}", command, env)
            # Any answer will do: a street with HTTPS serves its pages only under its own name.
            self.processes.wait_for(f"the street {street.key}", lambda: ask_status(server.at(street.port), "/"))

        return street

    def start_caddy(self, server: Machine) -> None:
        command = ["caddy", "run", "--adapter", "caddyfile", "--config", str(server.path("/etc/caddy/Caddyfile"))]
        with self.enter(server):
            self.processes.start(f"caddy-{server.name}", command, self.env)

    def add_loopback_street(self, server: Machine, number: int, *, is_district: bool = False) -> Street:
        """Start a street without HTTPS, behind the first server's Caddy."""
        order = Order(f"trial{number}", f"试验{number}街道", f"http://{HOST}:{FRONT + number}", "SY", is_district)
        street = self.start_street(server, order)
        if server == self.cluster.servers[0]:
            self.restart_caddy(server, FRONT + number)

        for line in streets.connect_district(self.cluster, server):
            print(line)

        return street

    def restart_caddy(self, server: Machine, new_port: int) -> None:
        if f"caddy-{server.name}" in self.processes.running:
            self.processes.kill(f"caddy-{server.name}")

        check_ports([new_port])
        self.start_caddy(server)
        self.processes.wait_for("Caddy", lambda: ask_status(f"{HOST}:{new_port}", "/") == 200)

    def connect(self, server: Machine) -> psycopg.Connection:
        """The superuser's connection to one node, from its own machine, whether it is the primary or not."""
        url = self.cluster.build_url("postgres")
        port = config.POSTGRES + server.shift
        with self.enter(server):
            return psycopg.connect(url, host=server.address, port=port, target_session_attrs="any")

    def query(self, statement: str) -> list[tuple]:
        """Ask the primary."""
        with self.enter(self.cluster.servers[0]), psycopg.connect(self.cluster.build_url("postgres")) as admin:
            return admin.execute(statement).fetchall()


@contextmanager
def start_on_loopback() -> Iterator[LocalCluster]:
    base_ports = (config.ETCD_CLIENT, config.ETCD_PEER, config.POSTGRES, config.PATRONI)
    check_ports([port + shift for port in base_ports for shift in SHIFTS])
    check_ports([FRONT, *(port + offset for port in STORE_PORTS.values() for offset in (0, 10))])

    machines = [Machine(f"machine{position}", HOST, shift) for position, shift in enumerate(SHIFTS, 1)]
    with start_cluster(machines, Machine("store", HOST), nullcontext) as running:
        yield running


@contextmanager
def start_cluster(machines: Sequence[Machine], store: Machine, enter: Enter) -> Iterator[LocalCluster]:
    """etcd, both database nodes and the store. All ends with the block; after a failure the logs are kept.

    The caller is on the store's network.
    """
    check_programs()

    old_umask = os.umask(0o022)
    folder = Path(tempfile.mkdtemp(prefix="mulin-cluster-"))
    folder.chmod(0o711)  # for the user postgres
    (folder / "logs").mkdir()

    members = tuple(replace(machine, root=f"{folder}/{machine.name}") for machine in machines)
    store_values = (f"http://{store.at(STORE_PORTS['s3'])}", "mulin", "trial", secrets.token_hex(20), store.address)
    cluster = Cluster(members, secrets.token_hex(32), dict(zip(config.STORE, store_values, strict=True)))
    running = LocalCluster(cluster, store, enter, Processes(folder / "logs"), folder)

    handlers = {number: signal.signal(number, signal.default_int_handler) for number in SIGNALS}
    try:
        running.start_store()
        running.start_database()
        running.create_bucket()
        yield running
    except Exception:
        log_copy = shutil.copytree(folder / "logs", tempfile.mkdtemp(prefix="mulin-cluster-logs-"), dirs_exist_ok=True)
        print(f"The logs are kept in {log_copy}", file=sys.stderr)
        raise
    finally:
        for signal_number in SIGNALS:  # a second Ctrl-C must not leave anything running
            signal.signal(signal_number, signal.SIG_IGN)
        running.processes.stop_all()
        shutil.rmtree(folder, ignore_errors=True)
        for part, port in STORE_PORTS.items():  # SeaweedFS has no option for the place of these
            with suppress(OSError):
                Path(f"/tmp/seaweedfs-{part}-grpc-{port + store.shift + 10}.sock").unlink()  # noqa: S108
        os.umask(old_umask)
        for signal_number, handler in handlers.items():
            signal.signal(signal_number, handler)
