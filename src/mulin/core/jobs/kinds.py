"""The registry of job types, which apps fill in `AppConfig.ready`."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from typing import TYPE_CHECKING, Any

from django.utils.functional import Promise

from mulin.core.registry import Registry

if TYPE_CHECKING:  # the package imports this module before Django has loaded models
    from mulin.core.jobs.models import Job
    from mulin.core.jobs.work import JobRun

Text = str | Promise


@dataclass(frozen=True)
class JobType:
    """A type of background job.

    `title_for` names one job more exactly; `tells` gives labels for the counters that a job reports;
    `leads_to` gives the URL and label of the page to go on to when the job is done.
    """

    name: str
    run: Callable[[JobRun], None]
    title: Text
    title_for: Callable[[Job], Text] | None = None
    tells: Mapping[str, Text] = field(default_factory=dict)
    leads_to: Callable[[Job], tuple[str, Text] | None] | None = None
    lease: timedelta = timedelta(minutes=2)
    attempts: int = 5


_kinds: Registry[str, JobType] = Registry()


def register(
    name: str,
    run: Callable[[JobRun], None],
    *,
    title: Text,
    title_for: Callable[[Job], Text] | None = None,
    tells: Mapping[str, Text] | None = None,
    leads_to: Callable[[Job], tuple[str, Text] | None] | None = None,
    lease: timedelta = timedelta(minutes=2),
    attempts: int = 5,
) -> None:
    """Register a job type, replacing one of the same name.

    `lease` must be longer than one step and the computing before it, unless that runs in `JobRun.keep_lease_alive()`.
    `attempts` is how often a job may fail, or be killed without finishing a step, before it is given up.
    """
    job_type = JobType(
        name=name,
        run=run,
        title=title,
        title_for=title_for,
        tells=dict(tells or {}),
        leads_to=leads_to,
        lease=lease,
        attempts=attempts,
    )
    _kinds.add(name, job_type)


def find_job_type(name: str) -> JobType | None:
    """Return the job type with this name, or None if no installed code registers it."""
    return _kinds.get(name)


def get_job_title(job: Job) -> Text:
    """Return the title of a job, for display."""
    kind = find_job_type(job.kind)
    if kind is None:
        return job.kind
    return kind.title_for(job) if kind.title_for else kind.title


def list_job_counters(job: Job) -> list[tuple[Text, Any]]:
    """Return the counters that a job reported, with their labels."""
    kind = find_job_type(job.kind)
    counters = json.loads(job.told)
    labels = kind.tells if kind else {}
    return [(label, counters[name]) for name, label in labels.items() if name in counters]


def find_job_result_link(job: Job) -> tuple[str, Text] | None:
    """Return the URL and label of the page to go on to after a job, or None."""
    kind = find_job_type(job.kind)
    if kind is None or kind.leads_to is None:
        return None
    return kind.leads_to(job)
