"""The time-driven changes, run every minute; safe to repeat, or to run after a night of downtime."""

from __future__ import annotations

import logging
from datetime import datetime

from mulin.apps.care.actions import absence, leaving, pairing, visits
from mulin.apps.collective.actions import deciding
from mulin.apps.culture.actions import enrolling, places, uploading
from mulin.apps.deliberation.actions import informing
from mulin.apps.press.actions import reviewing
from mulin.apps.sharing.actions import lapsing
from mulin.apps.surveys.actions import running as surveys
from mulin.apps.timebank.actions import anchoring, claims
from mulin.apps.timebank.actions import leaving as help_leaving
from mulin.apps.voice.actions import clocks, judging
from mulin.core import servers
from mulin.core.access import limits
from mulin.core.access.actions import seal_pending_access_log
from mulin.core.jobs import asking
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import delivery, watching
from mulin.core.people import departures
from mulin.core.people.identity_numbers import reencrypt_identity_numbers
from mulin.core.records.days import record_missing_daily_checksums, to_local_date
from mulin.core.storage import StorageUnavailable
from mulin.project import nightly
from mulin.project.district import reading
from mulin.project.imports import staging

log = logging.getLogger(__name__)


def run_minute_tick(now: datetime) -> None:
    """Apply all changes that are due by the clock: deadlines, reminders, seals, cleanup and nightly jobs."""
    with servers.hold_cross_server_lock(servers.TICK):
        _apply_due_changes(now)


def _delete_expired_files(now: datetime) -> None:
    """Delete expired uploads, ignoring a store outage so that deadlines and seals are not held up."""
    try:
        uploading.sweep_recordings(now=now)
        staging.delete_expired_uploads(now=now)
    except StorageUnavailable as error:
        log.warning("files were not swept: %s", error)


def _apply_due_changes(now: datetime) -> None:
    departures.end_rows_of_departed_people(now=now)
    enrolling.create_guests_for_bare_names(now=now)
    judging.close_evaluation_windows(now=now)
    clocks.resume_expired_pauses(now=now)
    clocks.escalate_overdue_matters(now=now)
    leaving.end_pairs_of_departed(now=now)
    absence.end_expired_absences(now=now)
    pairing.begin_agreed_pairs(now=now)
    visits.cancel_lapsed_visits(now=now)
    informing.send_due_duty_reminders(now=now)
    deciding.propose_expiring_contracts(now=now)
    surveys.finalize_closed_surveys(now=now)
    notifications.expire_stale_notifications(now=now)
    delivery.schedule_delivery_if_due(now)
    seal_pending_access_log(now=now)
    limits.delete_expired_rate_limits(now=now)
    reencrypt_identity_numbers()
    _delete_expired_files(now)
    asking.reset_far_future_jobs(now=now)
    asking.delete_old_jobs(now=now)
    reviewing.publish_scheduled_articles(now=now)
    help_leaving.cancel_help_of_departed(now=now)
    claims.expire_held_help(now=now)
    lapsing.expire_loan_requests(now=now)
    anchoring.anchor_ledger_head()
    record_missing_daily_checksums(to_local_date(now), now=now)
    places.advance_due_lotteries(now=now)  # after the seal: a draw needs the code of the day before
    watching.check_arrangements(now=now)
    nightly.queue_due_nightly_jobs(now)
    reading.queue_hourly_poll(now)
