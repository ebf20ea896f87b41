"""The promises that hold for the whole installation, checked between steps."""

from __future__ import annotations

import json
from datetime import timedelta

from django.utils import timezone

from mulin.core.records.checks import run_integrity_checks
from mulin.operations.tick import run_minute_tick
from tests.mission.installation import SECRETARY
from tests.project.year.table_auditor import find_self_approvals
from tests.simulation.community import FIRST_DAY, Community
from tests.simulation.faults import Promise
from tests.simulation.pages import RECORD
from tests.simulation.quantities import audit_quantities
from tests.simulation.tables import filter_rows


def audit_installation(community: Community) -> None:
    run_minute_tick(timezone.now())  # it ends what was begun for somebody who had left
    for finding in run_integrity_checks():
        community.report(Promise.VERIFIED, RECORD.sub("a record", finding.what), f"{finding.where} {finding.what}")

    for approval in find_self_approvals():
        community.report(Promise.FOUR_EYES, approval, "")

    audit_open_work(community)
    audit_quantities(community)


def _read_task_pages(community: Community, user: str) -> str:
    page = community.request(user, "/desk/tasks/")
    html = page.html
    while next_urls := page.main.xpath('.//a[@rel="next"]/@href'):
        page = community.request(user, "/desk/tasks/" + next_urls[0])
        html += page.html
    return html


def audit_open_work(community: Community) -> None:
    """Every report that waits and every open alarm about somebody who lives here is among somebody's tasks."""
    waiting_numbers = filter_rows("voice.Voice", state="waiting").values_list("thread__number", flat=True)
    alarms = filter_rows("care.FollowUp", done_at=None, contact__person__left_on=None)
    alarm_ids = alarms.values_list("uuid", flat=True)
    unlisted = dict.fromkeys(waiting_numbers, "a report") | dict.fromkeys(map(str, alarm_ids), "an alarm")

    for user in community.list_users("staff"):
        if not unlisted:
            return
        html = _read_task_pages(community, user)
        unlisted = {key: kind for key, kind in unlisted.items() if key not in html}

    for key, kind in unlisted.items():
        community.report(Promise.LISTED, kind, key)


def read_closed_month(community: Community) -> dict[str, object]:
    """Return each figure of last month's report."""
    month = community.today.replace(day=1) - timedelta(days=1)
    if month < FIRST_DAY.date():
        return {}
    report = community.request(SECRETARY, f"/office/month/{month:%Y-%m}/month.json")
    if report.status != 200 or report.html:  # a secretary who is signed out gets the sign-in page
        return {}

    figures = {}
    for figure in json.loads(community.exchanges[-1].text)["figures"]:
        figures[f"{month:%Y-%m} {figure['what']} {figure['by']} {figure['key']}"] = figure["n"]
    return figures


def compare_closed_month(community: Community, before: dict[str, object], cause: str) -> None:
    """Report the figures of last month that something other than a correction has changed."""
    if not before:
        return

    after = read_closed_month(community)
    changes = {name: (value, after[name]) for name, value in before.items() if after.get(name, value) != value}
    if changes:
        community.report(Promise.CLOSED, cause, str(changes))
