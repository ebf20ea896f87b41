"""libpq's options and lists of hosts in DATABASE_URL reach every connection."""

from __future__ import annotations

import subprocess
from pathlib import Path
from urllib.parse import quote

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.db import ConnectionHandler, OperationalError
from psycopg.conninfo import conninfo_to_dict

from mulin.operations.backup.snapshot import build_postgres_connection_args, locate_postgres_tool
from mulin.operations.moving import schemas
from mulin.project.settings import build_database_settings


@pytest.mark.parametrize(
    ("rest", "host", "port"),
    [
        ("db/mulin", "db", ""),
        ("db:6432/mulin", "db", "6432"),
        ("db1,db2/mulin", "db1,db2", ""),
        ("db1:5432,db2:5433/mulin", "db1,db2", "5432,5433"),
        ("db1,db2:5433/mulin", "db1,db2", ",5433"),
        ("[::1]:5433/mulin", "::1", "5433"),
        ("/mulin?host=%2Frun%2Fpostgresql&port=5433", "/run/postgresql", "5433"),
    ],
)
def test_hosts_and_ports_are_read(rest: str, host: str, port: str) -> None:
    entry = build_database_settings(f"postgresql://app:p%23w@d@{rest}")

    assert (entry["HOST"], entry["PORT"]) == (host, port)
    assert (entry["NAME"], entry["USER"], entry["PASSWORD"]) == ("mulin", "app", "p#w@d")


@pytest.mark.parametrize(
    ("rest", "session_attributes"),
    [("db/m", None), ("db1,db2/m", "read-write"), ("db1,db2/m?target_session_attrs=primary", "primary")],
)
def test_only_a_list_of_hosts_asks_for_the_primary_by_default(rest: str, session_attributes: str | None) -> None:
    entry = build_database_settings(f"postgresql://{rest}")
    assert entry["OPTIONS"].get("target_session_attrs") == session_attributes


def test_options_reach_django_and_the_backup_tools_but_the_password_is_in_no_command_line() -> None:
    query = "schema=a&sslmode=verify-full&sslrootcert=/my%20ca.pem&connect_timeout=3&options=-c%20work_mem%3D8MB"
    entry = build_database_settings(f"postgresql://app@db/mulin?{query}&password=hush")
    dbname_argument, *_other_arguments = build_postgres_connection_args(entry)
    tool_options = conninfo_to_dict(dbname_argument.removeprefix("--dbname="))

    for options in (entry["OPTIONS"], tool_options):
        expected_options = {"sslmode": "verify-full", "sslrootcert": "/my ca.pem", "connect_timeout": "3"}
        assert options.items() >= expected_options.items()
        assert options["options"].endswith("-c search_path=a -c work_mem=8MB")
    assert entry["PASSWORD"] == "hush"
    assert schemas.get_configured_schema(entry) == "a"
    assert "hush" not in " ".join(build_postgres_connection_args(entry))


@pytest.mark.parametrize(
    ("query", "named"),
    [
        ("shema=a", "shema"),
        ("ssl_mode=require", "ssl_mode"),
        ("dbname=other", "dbname"),
        ("sslpassword=hush", "sslpassword"),
        ("options=-csearch_path%3Dhush", "search_path"),
    ],
)
def test_an_unusable_option_is_refused_by_name(query: str, named: str) -> None:
    with pytest.raises(ImproperlyConfigured, match=named) as refusal:
        build_database_settings(f"postgresql://app:hush@db/mulin?{query}")
    assert "hush" not in str(refusal.value)


def test_a_piece_of_a_password_is_not_named_as_an_option() -> None:
    with pytest.raises(ImproperlyConfigured) as refusal:
        build_database_settings("postgresql://app:12/x?hush=1@db/mulin")
    assert "hush" not in str(refusal.value)


@pytest.mark.once
@pytest.mark.django_db
@pytest.mark.parametrize(("session_attributes", "connects"), [("read-write", True), ("standby", False)])
def test_django_and_pg_dump_try_each_host_and_obey_the_options(
    postgres_url: str, tmp_path: Path, session_attributes: str, *, connects: bool
) -> None:
    # No server listens in the first folder.
    real_host = build_database_settings(postgres_url)["HOST"]
    hosts = quote(f"{tmp_path},{real_host}", safe="")
    separator = "&" if "?" in postgres_url else "?"
    entry = build_database_settings(f"{postgres_url}{separator}host={hosts}&target_session_attrs={session_attributes}")
    dump = subprocess.run(
        [locate_postgres_tool("pg_dump"), "--schema-only", *build_postgres_connection_args(entry)],
        capture_output=True,
        check=False,
    )

    assert (dump.returncode == 0) is connects

    connection = ConnectionHandler({"default": entry})["default"]
    if connects:
        connection.ensure_connection()
        connection.close()
    else:
        with pytest.raises(OperationalError, match="not in hot standby"):
            connection.ensure_connection()
