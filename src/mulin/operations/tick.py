"""The time-driven changes, run every minute; safe to repeat, or to run after a night of downtime."""

from __future__ import annotations

import logging
from collections.abc import Callable
from datetime import datetime

from mulin.apps.care.actions import absence, pair_ending, pairing, visits
from mulin.apps.collective.actions import resolutions
from mulin.apps.culture.actions import lottery, participants, recording_uploads
from mulin.apps.deliberation.actions import adopted_drafts, notifying, working_days
from mulin.apps.press.actions import article_review
from mulin.apps.rounds.actions import following
from mulin.apps.rounds.actions.periods import open_due_periods
from mulin.apps.rounds.secret_cells import reseal_cells
from mulin.apps.sharing.actions import request_expiry
from mulin.apps.surveys.actions import lifecycle as surveys
from mulin.apps.timebank.actions import anchoring, claims
from mulin.apps.timebank.actions import departures as help_departures
from mulin.apps.voice.actions import deadlines, holidays, overdue_notices, unit_contacts, verdicts, withdrawals
from mulin.core.access import rate_limits
from mulin.core.access.actions import seal_pending_access_log
from mulin.core.dates import to_local_date
from mulin.core.db import servers
from mulin.core.imports import staging
from mulin.core.jobs import queueing
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import arrangement_checks, delivery, receipts
from mulin.core.notifications.channel_settings import reencrypt_saved_channels
from mulin.core.people.actions.data_requests import postpone_data_requests_past_holidays
from mulin.core.people.changes import departures, former_families
from mulin.core.people.queries.identity_numbers import reencrypt_identity_numbers
from mulin.core.records.days import record_missing_daily_checksums
from mulin.core.records.recounting import find_calendar_change
from mulin.core.registry import Registry
from mulin.core.storage import StorageUnavailable
from mulin.core.worklog.deleted import purge_deleted_writeups
from mulin.core.worklog.files import delete_expired_temporary_files
from mulin.operations import nightly
from mulin.operations.doubted_date import run_urgent_minute_tasks
from mulin.operations.upkeep.supervisors import notify_supervisors

log = logging.getLogger(__name__)
_added_tasks: Registry[str, Callable[[datetime], object]] = Registry()


def register_minute_task(name: str, run: Callable[[datetime], object]) -> None:
    """Register a function that every tick calls last, with the time; it must be safe to repeat."""
    _added_tasks.add(name, run)


def run_minute_tick(now: datetime) -> None:
    """Apply all changes due by the clock: deadlines, reminders, register sealing, cleanup and nightly jobs."""
    with servers.hold_cross_server_lock(servers.TICK):
        _apply_time_triggered_changes(now)


def _delete_expired_files(now: datetime) -> None:
    """Delete expired uploads, ignoring a store outage so that deadlines and seals are not held up."""
    try:
        recording_uploads.sweep_recordings(now=now)
        staging.delete_expired_uploads(now=now)
        delete_expired_temporary_files(now=now)
        purge_deleted_writeups(now=now)
    except StorageUnavailable as error:
        log.warning("files were not swept: %s", error)


def _follow_working_calendar(now: datetime) -> None:
    change = find_calendar_change(now)
    holidays.postpone_replies_past_holidays(now=now, change=change)
    postpone_data_requests_past_holidays(now=now, change=change)
    if change:
        working_days.recount_running_deadlines(change, now=now)


def _apply_time_triggered_changes(now: datetime) -> None:
    run_urgent_minute_tasks(now)
    departures.end_rows_of_departed_people(now=now)
    former_families.separate_former_families()
    participants.create_guests_for_name_only_sign_ups(now=now)
    verdicts.close_evaluation_windows(now=now)
    withdrawals.end_undecided_matters(now=now)
    deadlines.resume_expired_pauses(now=now)
    _follow_working_calendar(now)
    deadlines.escalate_overdue_matters(now=now)
    overdue_notices.notify_of_overdue_matters(now=now)
    pair_ending.end_pairs_of_departed_people(now=now)
    absence.end_expired_absences(now=now)
    pairing.begin_agreed_pairs(now=now)
    visits.cancel_lapsed_visits(now=now)
    following.follow_due_tables(now=now)
    adopted_drafts.catch_up_with_adopted_drafts(now=now)  # before anybody is reminded of what was done
    notifying.send_due_duty_reminders(now=now)
    resolutions.put_expiring_contracts_on_agenda(now=now)
    surveys.finalize_closed_surveys(now=now)
    notify_supervisors(now)
    delivery.release_misdated_notifications(now)
    notifications.expire_stale_notifications(now=now)
    delivery.schedule_delivery_if_due(now)
    receipts.schedule_receipt_checks_if_due(now)
    seal_pending_access_log(now=now)
    rate_limits.delete_expired_rate_limits(now=now)
    reencrypt_identity_numbers()
    reencrypt_saved_channels()
    reseal_cells()
    unit_contacts.encrypt_former_unit_robots()
    _delete_expired_files(now)
    queueing.delete_old_jobs(now=now)
    article_review.publish_scheduled_articles(now=now)
    help_departures.cancel_help_of_departed(now=now)
    claims.reject_expired_help_on_hold(now=now)
    request_expiry.expire_loan_requests(now=now)
    anchoring.anchor_latest_ledger_hash()
    record_missing_daily_checksums(to_local_date(now), now=now)
    lottery.advance_due_lotteries(now=now)  # after the seal: a draw needs the code of the day before
    arrangement_checks.check_arrangements(now=now)
    open_due_periods(now=now)
    nightly.queue_due_nightly_jobs(now)
    for run_task in _added_tasks.values():
        run_task(now)
