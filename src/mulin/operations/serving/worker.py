"""The background worker, which runs jobs until stopped and does time-driven work each minute."""

from __future__ import annotations

import logging
import signal
import threading
import time
from contextlib import ExitStack, suppress
from datetime import datetime

from django.conf import settings
from django.db import connections
from django.utils import timezone

from mulin import operating_system
from mulin.core.clock import read_clock
from mulin.core.db import servers, shared_cache
from mulin.core.jobs.running import run_next_job
from mulin.core.jobs.work import Stopped
from mulin.core.records import vacuum
from mulin.core.storage import StorageUnavailable
from mulin.operations import server_reports
from mulin.operations.backup import schedule, status
from mulin.operations.backup.other_servers import refresh_local_backup_keys
from mulin.operations.backup.refusals import Unusable
from mulin.operations.doubted_date import run_urgent_minute_tasks
from mulin.operations.installing.empty_home import RUNNING_LOCK
from mulin.operations.misdated_records import correct_misdated_records
from mulin.operations.serving.clock_jumps import ClockJumpDetector
from mulin.operations.serving.peer_checks import WorkerPresence
from mulin.operations.tick import run_minute_tick
from mulin.operations.upkeep.alerts import AlertSender
from mulin.operations.upkeep.system_status import record_worker_heartbeat
from mulin.operations.upkeep.urgent_tasks import announce_new_urgent_tasks

MINUTE = 60
IDLE_SECONDS = 0.5  # seconds between two looks for work
STOP_GRACE_SECONDS = 10.0  # seconds in which a step under way may end
ERROR_BACKOFF_SECONDS = 5.0  # seconds of rest when the database does not answer
log = logging.getLogger(__name__)


def run_worker_loop(stop: threading.Event, presence: WorkerPresence | None = None) -> None:
    """Run jobs until `stop` is set; a running job finishes its step and is handed to the next worker.

    Errors are logged and the work is retried: a worker ends only when it is told to.
    """
    with ExitStack() as stack:
        # The lock tells a restore that this installation is in use. A second worker goes on without it.
        with suppress(operating_system.LockBusyError, OSError):
            stack.enter_context(operating_system.lock_file(settings.HOME / RUNNING_LOCK, wait=False))
        _run_until_stopped(stop, presence)


def _run_until_stopped(stop: threading.Event, presence: WorkerPresence | None) -> None:
    last_tick = -float(MINUTE)  # so that the first tick comes at once
    clock = ClockJumpDetector()
    alerts = AlertSender()
    while not stop.is_set():
        if time.monotonic() - last_tick >= MINUTE:
            last_tick = time.monotonic()
            _run_periodic_tasks_if_clock_trusted(clock)
            if presence:
                _sync_with_other_servers(presence, clock)
            _send_due_alerts(alerts, clock)

        try:
            shared_cache.apply_pending_cache_invalidations()
            job = run_next_job(timezone.now, stop.is_set)
            pause_seconds = IDLE_SECONDS if job is None else 0
        except Stopped:
            break
        except Exception:
            log.exception("taking a job failed")
            connections.close_all()
            pause_seconds = ERROR_BACKOFF_SECONDS

        stop.wait(pause_seconds)

    operating_system.cancel_alarm()
    connections.close_all()


def _sync_with_other_servers(presence: WorkerPresence, clock: ClockJumpDetector) -> None:
    """Publish this server's presence and backup status, and follow the other servers' backups."""
    try:
        now = timezone.now()
        if conflict := presence.renew_presence(now):
            log.error("%s", conflict)
        if servers.supports_multiple_servers():
            server_reports.publish_server_report(now, worked_at=now.isoformat(), conflict=bool(conflict))
            status.publish_backup_status(now)
            if not clock.jumped:
                refresh_local_backup_keys(now)
    except Stopped:
        log.info("stopped while the other servers were looked at")
    except (StorageUnavailable, Unusable, OSError) as error:
        log.warning("the other servers could not be followed: %s", error)
    except Exception:
        log.exception("looking at the other servers failed")
        connections.close_all()


def _send_due_alerts(alerts: AlertSender, clock: ClockJumpDetector) -> None:
    try:
        alerts.send_due_alerts(timezone.now(), clock_jumped=clock.jumped)
        announce_new_urgent_tasks(timezone.now())
    except Stopped:
        log.info("stopped while alerts were sent")
    except Exception:
        log.exception("sending alerts failed")
        connections.close_all()


def _correct_records_after_doubt(clock: ClockJumpDetector, now: datetime) -> None:
    if clock.may_have_misdated and correct_misdated_records(now, clock.last_stamp):
        clock.may_have_misdated = False
        clock.last_stamp = None


def _run_periodic_tasks_if_clock_trusted(clock: ClockJumpDetector) -> None:
    try:
        is_trusted = clock.is_clock_trusted(read_clock(), uptime=operating_system.read_uptime())
        now = timezone.now()
        record_worker_heartbeat(now)
        if is_trusted:
            _correct_records_after_doubt(clock, now)
            run_minute_tick(now)
        else:
            log.error("the date is doubted, so deadlines wait: set the clock right, or confirm it on any staff page")
            run_urgent_minute_tasks(now)
        vacuum.checkpoint_database_wal()
    except Stopped:
        log.info("stopped while the minute's work was done")
    except Exception:
        log.exception("the tick failed")
        connections.close_all()

    _keep_backups_current()


def _keep_backups_current() -> None:
    try:
        schedule.keep_backups_current(timezone.now())
    except Stopped:
        log.info("stopped during a backup")
    except Exception:
        log.exception("the hourly backup failed")
        connections.close_all()


def install_stop_handlers() -> threading.Event:
    """Return an event that SIGTERM and SIGINT set.

    A job in a long computation is interrupted a little later, wherever it is: its uncommitted work is
    rolled back, and the job waits for the next worker.
    """
    stop = threading.Event()

    def interrupt_job(*_: object) -> None:
        raise Stopped

    def request_stop(*_: object) -> None:
        stop.set()
        operating_system.set_alarm(STOP_GRACE_SECONDS, interrupt_job)

    for signal_number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(signal_number, request_stop)
    return stop
