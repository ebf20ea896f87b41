"""The demo's newspaper issues: the latest quarter's is printed automatically, all four on demand."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.press.actions import issue_publishing, issues
from mulin.apps.press.actions.issues import DEFAULT_MOTTO, DEFAULT_NAME, IssueSettings
from mulin.apps.press.models import Issue
from mulin.core import jobs
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict
from mulin.core.records.models import Entry

QUARTERS = 4
QUARTER = timedelta(days=91)
JOB = "demo.newspaper"


def print_quarterly_issues(site: str, quarters: int) -> bool:
    """Print an issue for each recent quarter that has none; return False if the demo has no history."""
    place = find_subdistrict()
    latest_entry_at = Entry.objects.order_by("-seq").values_list("at", flat=True).first()
    if place is None or latest_entry_at is None:
        return False

    demo_issues = Issue.objects.filter(place=place, begun_by=SYSTEM.ref)
    demo_issues.filter(printed_at=None).delete()  # left by a run that was stopped
    if Issue.objects.filter(place=place, printed_at=None).exists():  # a visitor is making one
        return True

    issue_days = list(demo_issues.values_list("day", flat=True))
    for quarters_back in reversed(range(quarters)):
        until = latest_entry_at - quarters_back * QUARTER
        has_issue = any(abs(to_local_date(until) - day) <= QUARTER / 2 for day in issue_days)
        if not has_issue:
            _print_backdated_issue(place, site, until)

    return True


def print_year_of_issues(site: str) -> str:
    """Print all four quarterly issues and return a message saying where to read them."""
    if not print_quarterly_issues(site, QUARTERS):
        return "还没有可以登的事。 There is nothing to report yet."
    return f"印好了四期{DEFAULT_NAME}： {site}/newspaper/  Four issues have been printed."


def enqueue_latest_issue(port: int) -> None:
    """Queue a job that prints the latest newspaper issue, unless an issue has been printed already."""
    if not Issue.objects.exclude(printed_at=None).exists():
        jobs.enqueue_job(JOB, by=SYSTEM, now=timezone.now(), key=JOB, facts={"port": port})


def _print_latest_issue(work: JobRun) -> None:
    with work.keep_lease_alive():
        print_quarterly_issues(f"http://127.0.0.1:{work.facts['port']}", quarters=1)


def register_newspaper_job() -> None:
    jobs.register(JOB, _print_latest_issue, title=_("生成演示用的社区报"), attempts=2)


def _print_backdated_issue(place: Place, site: str, until: datetime) -> None:
    """Lay out and print one newspaper issue as it would have been made at `until`."""
    issue_settings = IssueSettings(name=DEFAULT_NAME, day=to_local_date(until), motto=DEFAULT_MOTTO, leaflet=True)
    issue = issues.create_newspaper_issue(
        place=place, shape=issue_settings, by=SYSTEM, now=until, since=until - QUARTER
    )
    Issue.objects.filter(pk=issue.pk).update(site=site)
    issues.lay_out_newspaper_issue(uuid=issue.uuid, version=issue.version, now=until)
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=SYSTEM, now=timezone.now())
