"""Startup: waiting for transient problems to pass, and refusing those that need an operator."""

from __future__ import annotations

import sys
from contextlib import suppress
from itertools import count
from time import sleep

from mulin.operations import command_errors
from mulin.operations.django_setup import NotReady, prepare

RETRY_SECONDS = 2  # seconds between two tries
REMINDER = 150  # tries after which the same cause is logged again
WAITING = "睦邻正在等待，恢复后将自动启动。 Mulin is waiting and will start automatically once this is resolved."


def wait_until_ready(*, static: bool) -> None:
    """Block until the database is usable and, if requested, the static files are collected.

    Raises
    ------
    NotReady
        Waiting would not help.
    """
    previous_obstacle = ""
    for attempt in count():
        obstacle = _attempt_startup(static=static)
        if not obstacle:
            return
        if obstacle not in command_errors.TRANSIENT_ERRORS:
            raise NotReady(obstacle)
        if obstacle != previous_obstacle or attempt % REMINDER == 0:
            with suppress(OSError):  # the log may lie on the disk that is full
                sys.stderr.write(f"{obstacle}\n{WAITING}\n")

        previous_obstacle = obstacle
        sleep(RETRY_SECONDS)


def _attempt_startup(*, static: bool) -> str:
    try:
        prepare()
        from django.db import connections

        from mulin.operations.serving.preflight import find_startup_obstacle

        obstacle = find_startup_obstacle()
        if not obstacle:
            obstacle = _check_shared_storage(peers=static)  # `static` is set for the web server, not the worker
        connections.close_all()
        if static and not obstacle:
            _collect_static()
    except (OSError, NotReady) as error:
        if not command_errors.is_disk_full_error(error):
            raise
        return command_errors.DISK_FULL
    return obstacle


def _check_shared_storage(*, peers: bool) -> str:
    """Check the storage and, with `peers`, other servers; the worker checks those itself while joining."""
    from django.db import DatabaseError

    from mulin.core.storage import StorageUnavailable
    from mulin.operations.serving import peer_checks

    try:
        obstacle = peer_checks.check_storage_matches_database()
        if peers and not obstacle:
            obstacle = peer_checks.find_server_conflict()
    except StorageUnavailable as error:
        return command_errors.explain_storage_error(error)
    except DatabaseError as error:
        return command_errors.explain_database_error(error)
    return obstacle


def _collect_static() -> None:
    """Collect static files, from scratch after an interrupted run, as Django would keep a half-written file."""
    from django.conf import settings
    from django.core.management import call_command

    marker = settings.HOME / ".collecting"
    # The marker file outlives only a run that was interrupted.
    was_interrupted = marker.exists()
    marker.touch()
    call_command("collectstatic", interactive=False, verbosity=0, clear=was_interrupted)
    marker.unlink(missing_ok=True)
