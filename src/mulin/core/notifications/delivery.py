"""The job that sends notifications through gateways; what they cannot send in full goes to a worker."""

from __future__ import annotations

import logging
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.notifications import backends, confidential, delivery_records, kinds, rules
from mulin.core.notifications.actions import MANUAL_CHANNELS
from mulin.core.notifications.backends import GATEWAY_SETTINGS, TemplateBackend, find_channel_backend
from mulin.core.notifications.message import (
    Message,
    RefusedError,
    UndeliverableError,
    compose_gateway_message,
    conceal_message_content,
)
from mulin.core.notifications.models import RECIPIENT_NOT_DEPARTED, Channel, Notification, Wish

JOB_NAME = "notifications.deliver"
BATCH_SIZE = 200
MAX_TRIES = 5
log = logging.getLogger(__name__)


def schedule_delivery_if_due(now: datetime) -> None:
    """Enqueue the delivery job if a message is ready outside quiet hours; at most one job a minute."""
    if rules.skip_quiet_hours(now) == now and _list_pending_gateway_messages().filter(ready_at__lte=now).exists():
        jobs.enqueue_job(JOB_NAME, by=SYSTEM, now=now, key=f"{JOB_NAME}:{now:%Y-%m-%dT%H:%M}")


def _list_pending_gateway_messages() -> QuerySet[Notification]:
    return Notification.objects.filter(RECIPIENT_NOT_DEPARTED, done_at=None, way__in=list(GATEWAY_SETTINGS))


def _get_recipient_address(row: Notification) -> str:
    person = row.person
    if person is None:
        return ""
    if row.way == Channel.SMS:
        return person.phone
    return Wish.objects.filter(person=person).values_list("address", flat=True).first() or ""


def _group_rows_into_messages(rows: list[Notification]) -> list[list[Notification]]:
    """Group notifications sent together: by person, and by subject too if templated or confidential."""
    templated = {way for way in GATEWAY_SETTINGS if isinstance(find_channel_backend(way), TemplateBackend)}
    secret = confidential.find_confidential_numbers({row.about for row in rows if row.way == Channel.SMS})
    groups: dict[object, list[Notification]] = {}
    for row in rows:
        subject = (row.about or row.pk) if row.way in templated or row.about in secret else None
        groups.setdefault((row.person_id, row.way, subject), []).append(row)
    return list(groups.values())


def deliver_notifications(work: JobRun) -> None:
    """Send the ready notifications, one per job step; after a crash the gateway gets the same key again."""
    ready = _list_pending_gateway_messages().filter(ready_at__lte=work.now())
    groups = _group_rows_into_messages(
        list(ready.select_related("person").order_by("person", "way", "pk")[:BATCH_SIZE])
    )
    for done, group in enumerate(groups, start=1):
        with work.step(done=done, size=len(groups)):
            now = work.now()
            claimed = _claim_notifications_for_sending(group, now)
        if claimed:  # outside the transaction: a slow provider must not hold SQLite's one write lock
            _send_message_group(claimed, now)


def _claim_notifications_for_sending(group: list[Notification], now: datetime) -> list[Notification]:
    """Count a send attempt and schedule the next, so that no other process takes the rows and a crash loses none."""
    if rules.skip_quiet_hours(now) != now:
        return []
    # read again: what the person withdrew meanwhile, or wants by another way, is not sent
    hers = _list_pending_gateway_messages().filter(
        person=group[0].person_id, way=group[0].way, about__in={row.about for row in group}
    )
    fresh = list(hers.order_by("pk").select_for_update(of=("self",)).select_related("person"))
    wanted = {row.pk for row in group}
    # Earlier news of the same subject goes along, so that it cannot arrive after what has overtaken it.
    last = {row.about: row.pk for row in fresh if row.pk in wanted and row.ready_at <= now}
    due = [row for row in fresh if row.pk <= last.get(row.about, 0)]
    rows = kinds.refresh_notification_wording(due, now)
    delivery_records.expire_outdated_notifications(due, rows, now)
    for row in rows:
        row.tries += 1
        row.ready_at = rules.compute_retry_time(now, row.tries)
    Notification.objects.bulk_update(rows, ["tries", "ready_at"])
    Notification.objects.filter(pk__in=[row.pk for row in rows]).update(announced_at=now)
    return rows


def _compose_gateway_messages(
    rows: list[Notification], gateway: backends.GatewayBackend | None
) -> list[tuple[list[Notification], Message]]:
    """Compose one gateway message for all the notifications, or one each if only that carries their full text."""
    to = _get_recipient_address(rows[0])
    message = compose_gateway_message(rows, to)
    # Confidential content never goes by SMS. The concealed message is not whole, so a worker follows up.
    if rows[0].way == Channel.SMS and confidential.find_confidential_numbers({row.about for row in rows}):
        return [(rows, backends.fit_message_to_backend(gateway, conceal_message_content(message)))]
    together = backends.fit_message_to_backend(gateway, message)
    if not together.whole and len(rows) > 1:
        apart = [([row], backends.fit_message_to_backend(gateway, compose_gateway_message([row], to))) for row in rows]
        if all(one.whole for _rows, one in apart):
            return apart
    return [(rows, together)]


def _filter_pending_notifications(rows: list[Notification]) -> QuerySet[Notification]:
    return Notification.objects.filter(pk__in=[row.pk for row in rows], person=rows[0].person, done_at=None)


def _fall_back_to_call_or_visit(rows: list[Notification], now: datetime) -> None:
    if rows:
        person = rows[0].person
        way = Channel.CALL if person and person.phone else Channel.VISIT
        _filter_pending_notifications(rows).filter(way=rows[0].way).update(way=way, ready_at=now, tries=0)


def _send_message_group(group: list[Notification], now: datetime) -> None:
    gateway = find_channel_backend(group[0].way)
    unsent = list(group)
    try:
        for rows, message in _compose_gateway_messages(group, gateway):
            backends.send_through_backend(gateway, message)
            unsent = unsent[len(rows) :]
            _record_send_result(rows, message, now)
    except Exception as fault:  # whatever a gateway raises, the others are still sent and this person is still told
        log.warning("a message was not sent", exc_info=True, extra={"event": "gateway.failed", "kind": group[0].way})
        if isinstance(fault, RefusedError | ConnectionRefusedError):
            Notification.objects.bulk_update(unsent, ["announced_at"])  # as it was before this try
        final = isinstance(fault, UndeliverableError)
        if any(
            final or row.tries >= MAX_TRIES or rules.is_too_late_to_retry(row.ready_at, row.needed_by) for row in unsent
        ):
            _fall_back_to_call_or_visit(unsent, now)


def _record_send_result(rows: list[Notification], message: Message, now: datetime) -> None:
    """Mark notifications as sent; leave to a worker those truncated or with an older one awaiting a call."""
    listed = Notification.objects.filter(
        person=rows[0].person_id, done_at=None, way__in=MANUAL_CHANNELS, pk__lt=rows[-1].pk
    )
    behind = set(listed.values_list("about", flat=True))
    sent = [row for row in rows if message.whole and row.about not in behind]
    _fall_back_to_call_or_visit([row for row in rows if row not in sent], now)
    if sent:
        _filter_pending_notifications(sent).update(ready_at=now)
        delivery_records.mark_notifications_delivered(
            sent, outcome=Notification.Outcome.SENT, by_ref=SYSTEM.ref, now=now
        )


def register_delivery_job() -> None:
    jobs.register(JOB_NAME, deliver_notifications, title=_("向居民发送进展通知"))
