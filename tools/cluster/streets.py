"""Adding a street: roles, schema, key, settings, service, Caddy's entry and the first administrator's link."""

from __future__ import annotations

import hashlib
import json
import os
import pwd
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

import psycopg
from psycopg import sql

from tools.cluster.config import (
    DATABASE,
    REPOSITORY,
    Cluster,
    ClusterError,
    Machine,
    find_postgres,
    read_env,
    write_file,
)

KEY = re.compile(r"[a-z][a-z0-9]{1,23}")  # also part of the names of a user, two roles and a unit
SITE = re.compile(r"(https?://)?[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:\d{1,5})?")
FIRST_PORT = 8101
EMPTY = "mulin_empty_tables"  # the schema in the dump that new streets start from
# The cluster's list of streets is the comments of their roles, so both servers read the same ports.
STREETS = "SELECT shobj_description(oid, 'pg_authid') FROM pg_roles WHERE rolname ~ '^street_[a-z0-9]+_owner$'"


@dataclass(frozen=True)
class Order:
    """What the operator typed."""

    key: str
    name: str
    address: str
    code: str = ""
    is_district: bool = False


@dataclass(frozen=True)
class Street:
    key: str
    site: str
    port: int
    is_district: bool = False
    reports: bool = False  # the district reads it

    @property
    def schema(self) -> str:
        return f"street_{self.key}"

    @property
    def owner(self) -> str:
        return f"{self.schema}_owner"

    @property
    def role(self) -> str:
        return f"{self.schema}_app"


def read_site(typed: str) -> str:
    site = typed.strip().lower().rstrip("/")
    if not SITE.fullmatch(site):
        raise ClusterError(f"Write the address like baiguo.example.cn, not {typed!r}.")
    if site.startswith("http://") and not site.startswith("http://127.0.0.1:"):
        # Without HTTPS Mulin believes no other machine's proxy, and would count all visitors as one.
        raise ClusterError("A cluster needs HTTPS. For a closed network see docs/cluster.md.")
    return site if "://" in site else f"https://{site}"


def choose_street(key: str, site: str, known: list[Street], *, is_district: bool = False) -> Street:
    """The street of that key, or a new one with the next port."""
    if not KEY.fullmatch(key):
        raise ClusterError(f"A street's key is 2 to 24 small letters and digits, like baiguo, not {key!r}.")

    for street in known:
        if (street.key == key) != (street.site == site):
            raise ClusterError(f"The street {street.key} already has the address {street.site}. Nothing was changed.")
        if is_district and street.is_district != (street.key == key):
            raise ClusterError(f"{street.key} is already {'the district' if street.is_district else 'a street'}.")

    next_port = max((street.port for street in known), default=FIRST_PORT - 1) + 1
    new_street = Street(key, site, next_port, is_district)
    return next((street for street in known if street.key == key), new_street)


def list_streets(admin: psycopg.Connection) -> list[Street]:
    streets = [Street(**json.loads(comment)) for (comment,) in admin.execute(STREETS) if comment]
    return sorted(streets, key=lambda street: street.port)


def note_street(admin: psycopg.Connection, street: Street) -> None:
    admin.execute(sql.SQL("COMMENT ON ROLE {} IS {}").format(sql.Identifier(street.owner), json.dumps(vars(street))))


def create_roles(cluster: Cluster, admin: psycopg.Connection, street: Street) -> None:
    """The street's two roles, and the database for the first street. Neither role is given any other schema."""
    database = sql.Identifier(DATABASE)
    if not admin.execute("SELECT 1 FROM pg_database WHERE datname = %s", [DATABASE]).fetchone():
        admin.execute(sql.SQL("CREATE DATABASE {} TEMPLATE template0").format(database))

    owner = sql.Identifier(street.owner)
    role = sql.Identifier(street.role)
    with admin.transaction():
        for name, rights in ((street.owner, "NOCREATEDB"), (street.role, "CREATEDB")):  # the nightly drill makes one
            password = cluster.derive(f"role {name}")
            verifier = admin.pgconn.encrypt_password(password.encode(), name.encode()).decode()
            create = sql.SQL("CREATE ROLE {} LOGIN {} PASSWORD {}")
            admin.execute(create.format(sql.Identifier(name), sql.SQL(rights), verifier))

        note_street(admin, street)
        admin.execute(sql.SQL("REVOKE CONNECT ON DATABASE {} FROM PUBLIC").format(database))
        admin.execute(sql.SQL("GRANT CONNECT ON DATABASE {} TO {}, {}").format(database, owner, role))
        admin.execute(sql.SQL("GRANT CREATE ON DATABASE {} TO {}").format(database, owner))  # for its schema


def run(command: list[str], env: dict[str, str] | None = None, *, given: str = "") -> str:
    process = subprocess.run(command, env=env, input=given, capture_output=True, text=True, check=False)  # noqa: S603
    if process.returncode:
        raise ClusterError(f"{' '.join(command)[:200]} failed:\n{(process.stdout + process.stderr)[-2000:]}")
    return process.stdout


def _run_postgres(cluster: Cluster, role: str, program: str, *words: str) -> None:
    """The password goes through the environment, where other users cannot read it."""
    password = cluster.derive(f"role {role}")
    url = cluster.build_url(role).replace(f":{password}@", "@")
    run([str(find_postgres() / program), f"--dbname={url}", *words], {"PGPASSWORD": password})


def create_tables(cluster: Cluster, street: Street, cache: Path) -> None:
    """Load empty tables. The migrations take minutes, so they run for the first street only."""
    migrations = sorted(REPOSITORY.glob("src/**/migrations/*.py"))
    digest = hashlib.sha256(b"".join(map(Path.read_bytes, migrations))).hexdigest()
    dump = cache / f"{digest[:16]}.sql"

    with psycopg.connect(cluster.build_url("postgres"), autocommit=True) as admin:
        if admin.execute("SELECT 1 FROM pg_namespace WHERE nspname = %s", [street.schema]).fetchone():
            return

        drop = sql.SQL("DROP SCHEMA IF EXISTS {} CASCADE").format(sql.Identifier(EMPTY))
        admin.execute(drop)
        if not dump.exists():
            cache.mkdir(parents=True, exist_ok=True)
            env = {"DATABASE_URL": cluster.build_url(street.owner, schema=EMPTY), "MULIN_HOME": str(cache / "home")}
            run([sys.executable, "-m", "mulin", "migrate"], env | {"MULIN_MODE": "production", "MULIN_SECRET_KEY": "-"})

            partial_dump = dump.with_suffix(".part")
            _run_postgres(
                cluster, street.owner, "pg_dump", "--no-owner", "-x", f"--schema={EMPTY}", f"--file={partial_dump}"
            )
            partial_dump.replace(dump)
            admin.execute(drop)

    rename = f"--command=ALTER SCHEMA {EMPTY} RENAME TO {street.schema}"
    _run_postgres(cluster, street.owner, "psql", "-Xq1", "--set=ON_ERROR_STOP=1", f"--file={dump}", rename)


def write_settings(cluster: Cluster, machine: Machine, street: Street) -> None:
    """The street's settings and Caddy's entry. A file that exists is the operator's and stays."""
    user = "" if machine.root else f"mulin-{street.key}"
    values = cluster.store | {
        "ROOT": machine.root,
        "STREET": street.key,
        "SITE": street.site,
        "HTTPS": str(int(street.site.startswith("https:"))),
        "DISTRICT": str(int(street.is_district)),
        "ADDRESS": machine.address,
        "PORT": str(street.port + machine.shift),
        "KEY": cluster.derive(f"key {street.key}"),
        "APP_URL": cluster.build_url(street.role, schema=street.schema),
        "OWNER_URL": cluster.build_url(street.owner, schema=street.schema),
        "UPSTREAMS": " ".join(server.at(street.port) for server in cluster.servers),
        "CADDY_LISTEN": machine.address if machine.root else "0.0.0.0",  # noqa: S104 - a real server's front door
    }

    for name, mode in (("backups", 0o700), ("films", 0o755)):
        folder = machine.path(f"/srv/mulin-{name}-{street.key}")
        folder.mkdir(mode=mode, parents=True, exist_ok=True)
        if user:
            shutil.chown(folder, user, user)

    if street.is_district:  # it asks the streets under their public names
        unit = machine.path(f"/etc/systemd/system/mulin@{street.key}.service.d")
        unit.mkdir(parents=True, exist_ok=True)
        shutil.copy(REPOSITORY / "deploy" / "outbound.conf", unit)

    settings_file = machine.path(f"/etc/mulin/{street.key}.env")
    if not settings_file.exists():
        write_file("street.env", settings_file, values, mode=0o640 if user else 0o600, group=user)

    caddy_file = machine.path(f"/etc/caddy/streets/{street.key}.caddy")
    if not caddy_file.exists():
        write_file("street.caddy", caddy_file, values)


def build_environment(machine: Machine, street: Street) -> dict[str, str]:
    """What mulin@.service gives the street's processes, for a machine of a trial."""
    unit = (REPOSITORY / "deploy" / "mulin@.service").read_text(encoding="utf-8").replace("%i", street.key)
    assignments = " ".join(re.findall(r"(?m)^Environment=(.*)", unit))
    pairs = assignments.replace("=/", f"={machine.root}/").split()  # absolute paths move below the machine's root
    settings = read_env(machine.path(f"/etc/mulin/{street.key}.env"))
    unit_variables = dict(pair.split("=", 1) for pair in pairs)
    return {"PATH": os.environ.get("PATH", ""), **unit_variables, **settings}


def run_mulin(machine: Machine, street: Street, *words: str, stdin_text: str = "") -> str:
    if machine.root:
        return run([sys.executable, "-m", "mulin", *words], build_environment(machine, street), given=stdin_text)
    return run([str(REPOSITORY / "deploy" / "run"), f"@{street.key}", *words], given=stdin_text)


def _create_user(name: str) -> None:
    try:
        pwd.getpwnam(name)
    except KeyError:
        run(["useradd", "--system", "--home-dir", f"/var/lib/{name}", "--shell", "/usr/sbin/nologin", name])


def start_service(_machine: Machine, street: Street) -> None:
    run(["systemctl", "daemon-reload"])
    run(["systemctl", "enable", "--now", f"mulin@{street.key}"])
    run(["systemctl", "reload-or-restart", "caddy"])


@contextmanager
def _take_turn(cluster: Cluster) -> Iterator[psycopg.Connection]:
    """The superuser's connection, once the other server has finished adding its street."""
    with psycopg.connect(cluster.build_url("postgres", database="postgres"), autocommit=True) as admin:
        admin.execute("SELECT pg_advisory_lock(hashtext('add-street'))")
        yield admin


def add_street(cluster: Cluster, machine: Machine, order: Order, *, cache: Path) -> tuple[Street, str]:
    """Do whatever the street still lacks before it can start; return it and the administrator's sign-in link."""
    if machine not in cluster.servers:
        raise ClusterError("This machine only votes. Run the command on each of the two servers.")

    site = read_site(order.address)
    with _take_turn(cluster) as admin:
        known_streets = list_streets(admin)
        street = choose_street(order.key, site, known_streets, is_district=order.is_district)
        if street not in known_streets:
            create_roles(cluster, admin, street)
        if not machine.root:
            _create_user(f"mulin-{street.key}")

        write_settings(cluster, machine, street)
        create_tables(cluster, street, cache)
        run_mulin(machine, street, "migrate")  # gives the application's role its rights

        scratch = machine.path(f"/var/cache/mulin-{street.key}/init.env")  # its copy of the settings is not wanted
        try:
            options = (f"--street={order.name}", f"--code={order.code}", f"--settings={scratch}")
            output = run_mulin(machine, street, "init", *options)
        finally:
            scratch.unlink(missing_ok=True)

    return street, re.findall(r"https?://\S+", output)[-1]


def connect_district(cluster: Cluster, machine: Machine) -> Iterator[str]:
    """Give the district, if there is one, a key of each street that it does not read yet; yield its output."""
    with _take_turn(cluster) as admin:
        local_streets = [
            street for street in list_streets(admin) if machine.path(f"/etc/mulin/{street.key}.env").exists()
        ]
        district = next((street for street in local_streets if street.is_district), None)
        failures = []
        for street in local_streets:
            if district is None or street.is_district or street.reports:
                continue

            try:
                key = run_mulin(machine, street, "district", "token")
                output = run_mulin(machine, district, "district", "add", street.site, "--wait=60", stdin_text=key)
            except ClusterError as error:
                failures.append(f"The district cannot read {street.key} yet; run this command again later.\n{error}")
            else:
                note_street(admin, replace(street, reports=True))
                yield output.strip()

    if failures:
        raise ClusterError("\n".join(failures))
