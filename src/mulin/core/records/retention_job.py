"""The nightly job that deletes expired data, category by category in batches, and then vacuums the database."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from functools import partial

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core import jobs
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.queueing import FINISHED_JOB_RETENTION
from mulin.core.jobs.work import JobRun
from mulin.core.records import archive_disposal, planner_statistics, retention, stray_files, vacuum
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

NAME = "retention"


def _get_deletion_counter_name(category: RetentionCategory) -> str:
    return category.name.replace(".", "_")


def run_retention_job(work: JobRun) -> None:
    """Delete each category's expired rows, then the archives approved for disposal, counting finished batches."""
    steps: list[tuple[RetentionCategory, Callable[..., int]]] = [
        (category, partial(retention.delete_expired_batch, category))
        for category in retention.list_auto_deleted_categories()
    ]

    for category, delete_batch in [*steps, *archive_disposal.list_approved_disposals()]:
        counter = _get_deletion_counter_name(category)
        while True:
            with work.step():
                deleted = delete_batch(now=work.now())
                if not deleted:
                    break
                total = work.told.get(counter, 0) + deleted  # `told` holds the counters reported so far
                work.report_counters(**{counter: total})

    with work.keep_lease_alive():
        archive_disposal.record_archives_due_for_disposal(now=work.now())
        vacuum.optimize_fts_tables()
        planner_statistics.update_sqlite_statistics()
        vacuum.checkpoint_database_wal()
        stray_files.delete_orphaned_duplicates(now=work.now())


def _list_expired_jobs(now: datetime, days: int) -> QuerySet[Job]:
    expired = Job.objects.filter(state__in=[State.DONE, State.FAILED], ended_at__lt=compute_retention_cutoff(now, days))
    return expired.order_by("pk")


def register_retention() -> None:
    """Register the retention category of finished background jobs."""
    retention.register(
        RetentionCategory(
            name="jobs.finished",
            title=_("已完成的后台任务"),
            days=FINISHED_JOB_RETENTION.days,
            source=_("已完成的后台任务仅含统计数字，无需长期保留；期限由本地设定"),
            due=_list_expired_jobs,
            remove=retention.delete_rows,
            most=FINISHED_JOB_RETENTION.days,
        )
    )


def register_retention_job() -> None:
    """Register the nightly retention job; call this after every package has registered its categories."""
    counter_titles = {
        _get_deletion_counter_name(category): category.title for category in retention.list_data_categories()
    }
    # `tells` labels the counters that the job reports.
    jobs.register(NAME, run_retention_job, title=_("删除到期资料"), tells=counter_titles)
