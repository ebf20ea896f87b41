"""The work that goes on while the date is doubted. Whatever is not named here waits."""

from __future__ import annotations

from datetime import datetime

from mulin.apps.culture.actions import lessons, recording_uploads
from mulin.apps.diary.actions import recordings as diary_recordings
from mulin.apps.press.actions import redaction
from mulin.apps.reporting import alerts
from mulin.apps.voice.actions import alarms, danger_question, help_calls, recordings, transcripts
from mulin.apps.voice.wechat import media
from mulin.core.access.actions.roles import renew_last_administrator
from mulin.core.jobs import date_doubt, queueing
from mulin.core.records import file_removal
from mulin.operations.backup import schedule


def run_urgent_minute_tasks(now: datetime) -> None:
    """Do the part of each minute's work that must not wait for anybody."""
    alarms.escalate_untaken_dangers(now=now)
    danger_question.request_calls_after_silence(now=now)
    queueing.reset_far_future_jobs(now=now)
    renew_last_administrator(now=now)  # or nobody might be left to confirm the date


def exempt_urgent_jobs() -> None:
    """Let backups and alarms run, and the jobs that only finish what somebody did on a page."""
    date_doubt.exempt_job_types(
        schedule.BACKUP,
        schedule.DRILL,
        alarms.JOB,
        alarms.RECEIPT_JOB,
        help_calls.JOB,
        alerts.JOB,
        media.JOB,
        recordings.CONVERSION_JOB,
        transcripts.JOB,
        diary_recordings.CONVERT,
        recording_uploads.CONVERT,
        lessons.OFFER,
        redaction.JOB,
        file_removal.KIND,
    )
