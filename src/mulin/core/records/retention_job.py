"""The nightly job that deletes expired data, category by category in batches, and then vacuums the database."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from functools import partial

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core import jobs
from mulin.core.jobs.asking import KEPT
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.work import Work
from mulin.core.records import appraisal, retention, stray_files, vacuum
from mulin.core.records.retention import Kept, before

NAME = "retention"


def _figure(kept: Kept) -> str:
    return kept.name.replace(".", "_")


def run(work: Work) -> None:
    """Delete each category's expired rows, then the archives approved for disposal, counting finished batches."""
    steps: list[tuple[Kept, Callable[..., int]]] = [
        (kept, partial(retention.step, kept)) for kept in retention.every_night()
    ]
    for kept, step in [*steps, *appraisal.agreed()]:
        gone = -1
        while gone:
            with work.step():
                gone = step(now=work.now())
                if gone:
                    work.report_counters(**{_figure(kept): work.told.get(_figure(kept), 0) + gone})
    with work.held():
        appraisal.note_due(now=work.now())
        vacuum.clean_indexes()
        vacuum.clean_file()
        stray_files.delete_second_copies(now=work.now())


def _finished(now: datetime, days: int) -> QuerySet[Job]:
    rows = Job.objects.filter(state__in=[State.DONE, State.FAILED], ended_at__lt=before(now, days))
    return rows.order_by("pk")


def register_own() -> None:
    """Register the retention category of finished background jobs."""
    source = _("做完的后台任务只有数字，看过就没有用处了；天数是本地定的")
    retention.register(
        Kept("jobs.finished", _("做完的后台任务"), KEPT.days, source, _finished, retention.delete, most=KEPT.days)
    )


def register() -> None:
    """Register the nightly retention job; call this after every package has registered its categories."""
    tells = {_figure(kept): kept.title for kept in retention.every()}
    jobs.register(NAME, run, title=_("删除到期的资料"), tells=tells)
