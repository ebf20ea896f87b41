"""Conversion of `DATABASE_URL` into an entry of Django's DATABASES setting."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from django.core.exceptions import ImproperlyConfigured

from mulin.operations import address_parsing
from mulin.operations.moving import schemas

FAILOVER = {  # libpq's options for a list of hosts
    "target_session_attrs": "read-write",  # libpq would take a standby
    # A machine that has lost power neither refuses nor closes connections; the kernel would wait a quarter of an hour.
    "connect_timeout": 3,
    "tcp_user_timeout": 10_000,
    "keepalives_idle": 5,
    "keepalives_interval": 2,
}


def build_database_entry(url: str, home: Path) -> dict[str, Any]:
    """Build Django's database settings from a URL; an empty URL means SQLite in the home folder."""
    if not url:
        return {
            "ENGINE": "django.db.backends.sqlite3",
            "NAME": home / "mulin.sqlite3",
            "CONN_MAX_AGE": 600,
            "OPTIONS": {
                "transaction_mode": "IMMEDIATE",
                "timeout": 20,
                "cached_statements": 512,  # 待办 alone fills the default of 128 (ADR 21)
                "init_command": "PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL; PRAGMA recursive_triggers=ON;"
                "PRAGMA cache_size=-32000; PRAGMA temp_store=MEMORY; PRAGMA mmap_size=268435456;"
                "PRAGMA journal_size_limit=67108864; PRAGMA secure_delete=ON;"
                # checkpoints are made by records.vacuum, not by ordinary commits
                "PRAGMA wal_autocheckpoint=100000;",
            },
            # a file, not memory: live servers and threads of the tests share it
            "TEST": {"NAME": str(home / "test.sqlite3")},
        }

    address = address_parsing.parse_database_url(url)
    try:
        schema = schemas.validate_schema_name(address.schema) if address.schema else ""
    except schemas.BadSchema as error:
        raise ImproperlyConfigured(f"DATABASE_URL: {error}") from error

    server_settings = (
        # A page runs many small queries, for which JIT and parallel workers cost more time than they save.
        "-c jit=off -c max_parallel_workers_per_gather=0",
        "-c lock_timeout=20s",  # as long as SQLite waits for its lock: then the page says so
        f"-c search_path={schema}" if schema else "",
        address.options.get("options", ""),
    )
    has_several_hosts = "," in address.host
    failover_options = FAILOVER if has_several_hosts else {}
    return {
        "ENGINE": "django.db.backends.postgresql",
        "NAME": address.name,
        "USER": address.user,
        "PASSWORD": address.password,
        "HOST": address.host,
        "PORT": address.port,
        "CONN_MAX_AGE": 600,
        "CONN_HEALTH_CHECKS": True,
        "OPTIONS": {
            "connect_timeout": 10,
            "application_name": f"mulin {schema}".strip(),  # tells the streets of one server apart
            **failover_options,
            **address.options,
            "options": " ".join(filter(None, server_settings)),
        },
    }
