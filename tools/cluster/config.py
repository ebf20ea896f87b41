"""The machines of a cluster, and the files of deploy/cluster filled in for one of them."""

from __future__ import annotations

import hmac
import os
import re
import shutil
from dataclasses import dataclass
from ipaddress import IPv4Address
from pathlib import Path
from string import Template

REPOSITORY = Path(__file__).resolve().parents[2]
TEMPLATES = REPOSITORY / "deploy" / "cluster"
ETCD_CLIENT = 2379
ETCD_PEER = 2380
POSTGRES = 5432
PATRONI = 8008
DATABASE = "mulin"
STORE = ("STORE_ENDPOINT", "STORE_BUCKET", "STORE_ACCESS_KEY", "STORE_SECRET_KEY", "STORE_ADDRESSES")
SHORTEST_SECRET = 32


class ClusterError(Exception):
    """The command cannot go on; the message says why and what to do."""


@dataclass(frozen=True)
class Machine:
    """In a trial each machine has its files below `root`, and on loopback its ports moved by `shift`."""

    name: str
    address: str
    shift: int = 0
    root: str = ""

    def at(self, port: int) -> str:
        return f"{self.address}:{port + self.shift}"

    def path(self, name: str) -> Path:
        return Path(f"{self.root}{name}")


@dataclass(frozen=True)
class Cluster:
    machines: tuple[Machine, ...]
    secret: str
    store: dict[str, str]

    @property
    def servers(self) -> tuple[Machine, ...]:
        return self.machines[:2]

    def derive(self, purpose: str) -> str:
        """A password or key that both servers arrive at without copying files."""
        return hmac.new(self.secret.encode(), purpose.encode(), "sha256").hexdigest()

    def build_url(self, role: str, *, database: str = DATABASE, schema: str = "") -> str:
        hosts = ",".join(server.at(POSTGRES) for server in self.servers)
        query = "target_session_attrs=read-write&connect_timeout=3"
        if schema:
            query += f"&schema={schema}"
        password = self.derive(f"role {role}")
        return f"postgresql://{role}:{password}@{hosts}/{database}?{query}"


def read_env(path: Path) -> dict[str, str]:
    assignments = re.findall(r"(?m)^[ \t]*(\w+)[ \t]*=(.*)$", path.read_text(encoding="utf-8-sig"))
    return {name: value.strip().strip("\"'") for name, value in assignments}


def read_cluster(path: Path) -> tuple[Cluster, Machine]:
    """The cluster that the operator's file describes, and this machine in it."""
    if not os.access(path, os.R_OK):
        raise ClusterError(f"Cannot read {path}. Copy deploy/cluster/cluster.env.example there, and run as root.")

    values = read_env(path)
    try:
        addresses = [str(IPv4Address(address)) for address in values.get("MACHINES", "").replace(",", " ").split()]
    except ValueError as error:
        raise ClusterError(f"MACHINES in {path} takes IPv4 addresses: {error}") from error

    if len(addresses) != 3 or len(set(addresses)) != 3:
        raise ClusterError(f"MACHINES in {path} must name three machines: two members of etcd cannot lose one.")
    if values.get("THIS_MACHINE") not in addresses:
        raise ClusterError(f"THIS_MACHINE in {path} must be one of MACHINES.")

    machines = tuple(Machine(f"machine{number}", address) for number, address in enumerate(addresses, 1))
    cluster = Cluster(machines, values.get("CLUSTER_SECRET", ""), {name: values.get(name, "") for name in STORE})
    machine = machines[addresses.index(values["THIS_MACHINE"])]
    if machine in cluster.servers:
        if len(cluster.secret) < SHORTEST_SECRET:
            raise ClusterError(f"CLUSTER_SECRET in {path} needs at least {SHORTEST_SECRET} characters.")
        if missing := [name for name in STORE if not cluster.store[name]]:
            raise ClusterError(f"{path} lacks {', '.join(missing)}.")

    return cluster, machine


def find_postgres() -> Path:
    """The folder of PostgreSQL's programs."""
    debian_programs = sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"), key=lambda path: float(path.parts[-3]))
    initdb = debian_programs[-1] if debian_programs else shutil.which("initdb")
    if not initdb:
        raise ClusterError("PostgreSQL is missing. On Debian, as root: deploy/install-cluster-packages")
    return Path(initdb).parent


def write_file(template: str, target: Path, values: dict[str, str], *, mode: int = 0o644, group: str = "") -> None:
    """Fill in a template and replace the target atomically, so that a crash leaves the old file or the new one."""
    text = Template((TEMPLATES / template).read_text(encoding="utf-8")).substitute(values)
    target.parent.mkdir(parents=True, exist_ok=True)

    partial_file = target.with_name(f"{target.name}.part")
    partial_file.touch(mode=0o600)
    partial_file.write_text(text, encoding="utf-8")
    if group:
        shutil.chown(partial_file, group=group)

    partial_file.chmod(mode)
    partial_file.replace(target)


def configure(cluster: Cluster, machine: Machine) -> list[Path]:
    """Write the machine's files for etcd and, on a server, for Patroni, Caddy and the streets' services."""
    values = cluster.store | {
        "NAME": machine.name,
        "ROOT": machine.root,
        "ADDRESSES": " ".join(member.address for member in cluster.machines),
        "ETCD_PEER": machine.at(ETCD_PEER),
        "ETCD_CLIENT": machine.at(ETCD_CLIENT),
        "ETCD_MEMBERS": ",".join(f"{member.name}=http://{member.at(ETCD_PEER)}" for member in cluster.machines),
    }
    files = {"/etc/default/etcd": "etcd.env", "/etc/systemd/system/etcd.service.d/mulin.conf": "members.conf"}
    if machine in cluster.servers:
        values |= {
            "ETCD_CLIENTS": ",".join(member.at(ETCD_CLIENT) for member in cluster.machines),
            "FIRST": cluster.servers[0].address,
            "SECOND": cluster.servers[1].address,
            "PATRONI": machine.at(PATRONI),
            "POSTGRES": machine.at(POSTGRES),
            "POSTGRES_PROGRAMS": str(find_postgres()),
            "WATCHDOG": "off" if machine.root else "automatic",  # it would reboot the computer that runs a trial
            "CADDY_ADMIN": "off" if machine.root else "localhost:2019",
            **{
                f"{role.upper()}_PASSWORD": cluster.derive(f"role {role}")
                for role in ("patroni", "postgres", "replicator")
            },
        }
        files |= {
            "/etc/patroni/config.yml": "patroni.yml",
            "/etc/caddy/Caddyfile": "Caddyfile",
            "/etc/systemd/system/patroni.service.d/mulin.conf": "members.conf",
            "/etc/systemd/system/mulin@.service.d/cluster.conf": "street.conf",
        }
        machine.path("/etc/systemd/system").mkdir(parents=True, exist_ok=True)
        shutil.copy(REPOSITORY / "deploy" / "mulin@.service", machine.path("/etc/systemd/system"))

    for target, template in files.items():
        if template == "patroni.yml":  # it holds passwords
            write_file(template, machine.path(target), values, mode=0o640, group="" if os.geteuid() else "postgres")
        else:
            write_file(template, machine.path(target), values)

    return [machine.path(target) for target in files]
