"""Preflight checks: reasons why an installation must not start, with remedies in Chinese and English."""

from __future__ import annotations

from django.apps import apps
from django.conf import settings
from django.db import DatabaseError, Error, InterfaceError, OperationalError, connection
from django.db.migrations.executor import MigrationExecutor
from django.db.migrations.loader import MigrationLoader
from django.db.migrations.recorder import MigrationRecorder

from mulin.operations import command_errors, demo_marker
from mulin.operations.backup import restore_marker

NOT_PRODUCTION = """本命令仅用于正式安装：请先运行 mulin init，或设置 MULIN_MODE=production。演示请用 mulin demo。
MULIN_MODE is not production. For live use, run `mulin init` or set MULIN_MODE=production.
For a demo, run `mulin demo`."""
DEMO = """数据库中是演示数据，不能用于正式运行。请另设 MULIN_HOME 或 DATABASE_URL，再运行 mulin migrate。
The database contains demo data. Set a different MULIN_HOME or DATABASE_URL, then run `mulin migrate`."""
EMPTY = """尚未创建数据库。请运行：mulin migrate
There is no database here yet. Run: mulin migrate"""
NO_HOSTS = """未设置网址，系统无法访问。请设 MULIN_HOSTS，如 mulin.example.cn，多个用逗号分隔。
MULIN_HOSTS is empty, so the site cannot be reached. List the host names that people use, separated by commas."""
MIGRATIONS_PENDING = """数据库尚未升级到当前版本（差 {n} 步）。请先备份，再运行：mulin migrate
The database is behind this version ({n} migrations). Back it up, then run: mulin migrate"""
RESTORING = """上次恢复未完成，数据不完整，无法使用。请重新运行：mulin restore
A restore was interrupted, so this installation is incomplete. Run `mulin restore` again."""
DATABASE_NEWER = """数据库已升级至更高版本（{step}），当前版本无法使用。请重新安装新版本，或恢复升级前的备份。
A newer version has migrated this database ({step}).
Reinstall that version, or restore a backup from before the upgrade."""


def check_unknown_migrations() -> str:
    """Return an error message if the database has migrations that this version does not know, else ""."""
    loader = MigrationLoader(connection)
    replaced_steps = [step for migration in loader.disk_migrations.values() for step in migration.replaces]
    known_steps = {*loader.disk_migrations, *replaced_steps}
    app_labels = {config.label for config in apps.get_app_configs()}  # an outside app may have been taken out again
    unknown_steps = [
        (app_label, name)
        for app_label, name in loader.applied_migrations
        if app_label in app_labels and (app_label, name) not in known_steps
    ]
    if not unknown_steps:
        return ""

    app_label, name = min(unknown_steps)
    return DATABASE_NEWER.format(step=f"{app_label}.{name}")


def count_pending_migrations() -> int:
    """Count the migrations not yet applied to the database."""
    executor = MigrationExecutor(connection)
    return len(executor.migration_plan(executor.loader.graph.leaf_nodes()))


def diagnose_database() -> str:
    """Return a message on why the database is unusable, or "" if it is fine."""
    try:
        if restore_marker.has_unfinished_restore(settings.HOME):
            return RESTORING
        if not MigrationRecorder(connection).has_table():
            return EMPTY
        if message := check_unknown_migrations():
            return message
        pending_count = count_pending_migrations()
    except DatabaseError as error:
        return command_errors.explain_database_error(error)

    return MIGRATIONS_PENDING.format(n=pending_count) if pending_count else ""


def diagnose_database_error(fault: Error) -> str:
    """Explain a database error from the error or the database's state; return "" if it is a program bug."""
    # If the database refuses to create the django_migrations table, Django raises MigrationSchemaMissing,
    # and the database's own error is its `__context__`.
    for error in (fault, fault.__context__):
        if error:
            message = command_errors.explain_database_error(error)
            is_cause_recognised = message != command_errors.UNREACHABLE  # UNREACHABLE is that function's fallback
            if is_cause_recognised:
                return message

    if diagnosis := diagnose_database():
        return diagnosis

    is_connection_error = isinstance(fault, OperationalError | InterfaceError)
    return command_errors.UNREACHABLE if is_connection_error else ""


def find_startup_obstacle() -> str:
    """Return the first reason why the server must not start, or "" if there is none."""
    if not settings.PRODUCTION:
        return NOT_PRODUCTION
    if not settings.ALLOWED_HOSTS:
        return NO_HOSTS

    try:
        # `diagnose_database` repeats the next two checks, but they must also precede the query for the demo marker.
        # The restore check comes first of all, because any query to SQLite creates the database file.
        if restore_marker.has_unfinished_restore(settings.HOME):
            return RESTORING
        if message := check_unknown_migrations():
            return message
        return DEMO if demo_marker.find_demo_marker() else diagnose_database()
    except DatabaseError as error:
        return command_errors.explain_database_error(error)
