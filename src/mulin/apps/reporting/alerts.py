"""The messages about a mandatory report: to the duty worker, and to the secretary if it stays open.

They name the community and nothing else, not even the kind of incident. They go straight to the gateways, because
the outbox sends nothing at night.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime, timedelta

from django.utils.translation import gettext_lazy

from mulin.apps.reporting.models import Report, ReportKind
from mulin.core import jobs
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.notifications import backends, reach, sending
from mulin.core.notifications.message import Message, build_text_message
from mulin.core.notifications.rules import skip_quiet_hours
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.places.queries import get_current_community_path, get_duty_phone

JOB = "reporting.alert"
TIME_TO_REPORT = timedelta(minutes=30)  # then the secretary hears of an urgent report that is still open
MAX_AGE_AT_NIGHT = timedelta(days=3)  # an incident that was seen longer ago wakes nobody
_SENT_AT_FIELDS = {reach.DUTY: "duty_alerted_at", reach.SECRETARY: "secretary_alerted_at"}
_NEWS = {reach.DUTY: "请立即打开待办办理", reach.SECRETARY: "尚未登记结果，请立即安排"}
_RETRACTION = "经核实已撤销，无需办理"


def _is_urgent(report: Report) -> bool:
    age = to_local_date(report.noted_at) - (report.seen_on or to_local_date(report.noted_at))
    return report.kind != ReportKind.HARDSHIP and age <= MAX_AGE_AT_NIGHT


def _is_dismissed(report: Report) -> bool:
    return report.closed_at is not None and not report.authority


def _list_addresses(report: Report, post: str, now: datetime) -> list[tuple[str, str]]:
    return reach.list_post_addresses(post, get_current_community_path(report.place.path), to_local_date(now))


def _list_due_alerts(report: Report, now: datetime) -> Iterator[tuple[str, datetime]]:
    """Yield each post that is to hear of an open report, and when."""
    is_urgent = _is_urgent(report)
    first_at = now if is_urgent else skip_quiet_hours(now)
    if not _list_addresses(report, reach.DUTY, now):
        yield reach.SECRETARY, first_at
        return

    yield reach.DUTY, first_at
    if is_urgent:
        yield reach.SECRETARY, first_at + TIME_TO_REPORT


def _list_due_retractions(report: Report, now: datetime) -> Iterator[tuple[str, datetime]]:
    """Yield each post that was alerted to a dismissed report; at night only one that was woken just now."""
    for post, field_name in _SENT_AT_FIELDS.items():
        if alerted_at := getattr(report, field_name):
            yield post, now if now - alerted_at <= TIME_TO_REPORT else skip_quiet_hours(now)


def reconcile_report_alerts(report: Report, now: datetime) -> None:
    """Queue each message that a report's state calls for, once, in the caller's transaction."""
    is_retraction = _is_dismissed(report)
    if report.closed_at and not is_retraction:
        return

    due_messages = _list_due_retractions(report, now) if is_retraction else _list_due_alerts(report, now)
    for post, at in due_messages:
        if _list_addresses(report, post, now):
            facts = {"report": report.pk, "to_secretary": post == reach.SECRETARY, "retraction": is_retraction}
            key = f"{JOB}:{report.uuid.hex}:{post}:{is_retraction:d}"
            jobs.enqueue_job(JOB, by=SYSTEM, now=now, key=key, facts=facts, at=at)


def _build_message(report: Report, news: str, address: str, now: datetime) -> Message:
    community = report.place
    title = "有一条强制报告"

    # A retried job gives the same message the same key.
    key = hashlib.sha256(f"{report.uuid} {news} {address}".encode()).hexdigest()[:32]
    message = build_text_message(
        address, f"{community.name}{title}：{news}。", key, now, ShortMessage(news, title=title)
    )
    variables = {"community": community.name, "phone": get_duty_phone(community)}
    return replace(message, variables={**message.variables, **variables})


def _record_alert_sent(report_id: int, post: str, now: datetime) -> None:
    Report.objects.filter(pk=report_id).update(**{_SENT_AT_FIELDS[post]: now})
    # It may have been dismissed while the message was on its way.
    for report in Report.objects.filter(pk=report_id).select_related("place"):
        reconcile_report_alerts(report, now)


def send_report_alert(work: JobRun) -> None:
    """Send one post its message unless that is no longer true; fail, to be retried, if that may help."""
    report = Report.objects.filter(pk=work.facts["report"]).select_related("place").first()
    is_retraction = work.facts["retraction"]
    if report is None or (report.closed_at and not is_retraction):
        return

    post = reach.SECRETARY if work.facts["to_secretary"] else reach.DUTY
    news = _RETRACTION if is_retraction else _NEWS[post]
    now = work.now()
    results = []
    for way, address in _list_addresses(report, post, now):
        gateway = backends.find_channel_backend(way)
        message = backends.fit_message_to_backend(gateway, _build_message(report, news, address, now))
        with work.keep_lease_alive():
            results.append(sending.send_message(way, message, now=now))

    is_sent = any(result.is_accepted for result in results)
    if not is_sent and any(result.is_worth_retrying for result in results):
        raise OSError("no gateway took the message about a mandatory report")
    if is_sent and not is_retraction:
        with work.step():
            _record_alert_sent(report.pk, post, now)


def register_alert_job() -> None:
    jobs.register(JOB, send_report_alert, title=gettext_lazy("发送强制报告提醒"))
