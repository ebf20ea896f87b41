"""The `mulin migrate` command, which on PostgreSQL runs as the role that owns the tables.

`MULIN_MIGRATE_URL` names that role. The application's own role (`DATABASE_URL`) then owns nothing: it
cannot alter a table or drop the register's triggers, and may not change rows of append-only tables even
without those triggers.
"""

from __future__ import annotations

import argparse
import os
import sys
from typing import Any
from urllib.parse import SplitResult, unquote, urlsplit

from mulin.operations.django_setup import prepare

OWNER_URL = "MULIN_MIGRATE_URL"


def add_migrate_parser(commands: Any) -> None:
    parser = commands.add_parser("migrate", help="bring the database up to date")
    parser.set_defaults(run=run_migrate_command)


def run_migrate_command(args: argparse.Namespace) -> int:
    """Apply the migrations, then grant the application's database role its privileges."""
    app_url = os.environ.get("DATABASE_URL", "")
    owner_url = os.environ.get(OWNER_URL, "")
    if owner_url and not app_url:
        sys.stderr.write(f"{OWNER_URL} 须与 DATABASE_URL 同时设置。 {OWNER_URL} requires DATABASE_URL to be set too.\n")
        return 2
    if owner_url:
        os.environ["DATABASE_URL"] = owner_url
    prepare()
    from django.conf import settings
    from django.core.management import call_command

    from mulin.operations.backup import restore_marker
    from mulin.operations.serving.preflight import RESTORING, check_unknown_migrations

    obstacle = RESTORING if restore_marker.has_unfinished_restore(settings.HOME) else check_unknown_migrations()
    if obstacle:
        sys.stderr.write(f"{obstacle}\n")
        return 2

    call_command("migrate", verbosity=1, interactive=False)
    app_role = unquote(urlsplit(app_url).username or "")
    owner_role = unquote(urlsplit(owner_url).username or "")
    if owner_url and app_role != owner_role:
        grant_application_privileges(app_role)
    return 0


def _get_database_location(url: SplitResult) -> tuple[str, str, str]:
    """Return the parts of a URL that name its database, without the user and password."""
    _credentials, _at, server = url.netloc.rpartition("@")
    return server, url.path, url.query


def switch_to_owner_role() -> str:
    """Connect as the tables' owner, if one is set for this same database; return the application's role, else "".

    An operator who restores into another database sets only DATABASE_URL, and the owner's URL must not
    lead back to the old database.
    """
    app_url = urlsplit(os.environ.get("DATABASE_URL", ""))
    owner_url = urlsplit(os.environ.get(OWNER_URL, ""))
    is_same_database = _get_database_location(app_url) == _get_database_location(owner_url)
    if not is_same_database or app_url.username == owner_url.username:
        return ""
    os.environ["DATABASE_URL"] = os.environ[OWNER_URL]
    return unquote(app_url.username or "")


def grant_application_privileges(role: str) -> None:
    """Grant a database role read and write access to rows, but only insert on append-only tables."""
    from django.db import connection, transaction

    from mulin.core.records import appendonly

    quote = connection.ops.quote_name
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SELECT current_schema()")
        schema = quote(cursor.fetchone()[0])
        grantee = quote(role)
        cursor.execute(f"GRANT USAGE ON SCHEMA {schema} TO {grantee}")
        cursor.execute(f"GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA {schema} TO {grantee}")
        cursor.execute(f"GRANT USAGE, SELECT ON ALL SEQUENCES IN SCHEMA {schema} TO {grantee}")
        for table in appendonly.list_append_only_tables():
            cursor.execute(f"REVOKE UPDATE, DELETE, TRUNCATE ON {schema}.{quote(table)} FROM {grantee}")
        cursor.execute(f"REVOKE INSERT, UPDATE, DELETE ON {schema}.{quote('django_migrations')} FROM {grantee}")


def list_owned_tables() -> list[str]:
    """List the tables owned by the current PostgreSQL role."""
    from django.db import connection

    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT relname FROM pg_class WHERE relkind IN ('r', 'p') AND pg_get_userbyid(relowner) = current_user "
            "AND relnamespace = to_regnamespace(current_schema()) ORDER BY relname"
        )
        return [row[0] for row in cursor.fetchall()]
