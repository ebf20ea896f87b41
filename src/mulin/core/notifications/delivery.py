"""The job that sends notifications through gateways; what they cannot send in full goes to a worker.

A notification's `way` is its channel, and `about` is the register number of its subject.
"""

from __future__ import annotations

import logging
from datetime import datetime, timedelta

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core import jobs
from mulin.core.clock import FIRST_POSSIBLE_TIME, JUMP_THRESHOLD, is_misdated
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.notifications import backends, confidential, contacts, delivery_records, kinds, reach, rules, sending
from mulin.core.notifications.actions import MANUAL_CHANNELS
from mulin.core.notifications.backends import GATEWAY_SETTINGS, TemplateBackend, find_channel_backend
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.message import (
    Message,
    compose_gateway_message,
    conceal_message_content,
)
from mulin.core.notifications.models import Channel, Notification, Wish, build_recipient_filter
from mulin.core.notifications.sending import SendResult
from mulin.core.notifications.unit_messages import find_addressed_unit

JOB_NAME = "notifications.deliver"
BATCH_SIZE = 200
MAX_TRIES = 5
log = logging.getLogger(__name__)


def schedule_delivery_if_due(now: datetime) -> None:
    """Enqueue the delivery job if a message is ready outside quiet hours; at most one job a minute."""
    is_quiet_hour = rules.skip_quiet_hours(now) != now
    if not is_quiet_hour and _list_pending_gateway_messages().filter(ready_at__lte=now).exists():
        jobs.enqueue_job(JOB_NAME, by=SYSTEM, now=now, key=f"{JOB_NAME}:{now:%Y-%m-%dT%H:%M}")


def release_misdated_notifications(now: datetime) -> None:
    """Date today the pending messages that were queued under a wrong clock, or they would never be sent."""
    possible_times = (FIRST_POSSIBLE_TIME, now + JUMP_THRESHOLD)
    notifications = Notification.objects.filter(done_at=None).exclude(at__range=possible_times)
    queued_at = notifications.values_list("at", flat=True).first()
    if queued_at and is_misdated(queued_at, now):
        notifications.update(at=now, ready_at=rules.skip_quiet_hours(now))


def _list_pending_gateway_messages() -> QuerySet[Notification]:
    return Notification.objects.filter(
        build_recipient_filter(), done_at=None, way__in=[*GATEWAY_SETTINGS, sending.ROBOT]
    )


def _find_requested_mobile(notification: Notification) -> str:
    """Return the number at which the recipient asked for text messages about this subject, or ""."""
    if notification.way != Channel.SMS:
        return ""
    contact = contacts.resolve_contacts(notification.app, [notification.number]).get(notification.number)
    return contact.phone if contact and contact.wants_sms else ""


def _match_recipient(notification: Notification) -> Q:
    """Return a filter for the notifications of the same recipient; only `number` tells unregistered ones apart."""
    if notification.person_id:
        return Q(person=notification.person_id)
    return Q(person=None, number=notification.number)


def get_recipient_address(notification: Notification) -> str:
    """Return the mobile number, e-mail address or openid to which a notification goes."""
    if mobile := _find_requested_mobile(notification):
        return mobile
    if unit := find_addressed_unit(notification):
        return reach.map_unit_addresses(unit).get(notification.way, "")

    person = notification.person
    if person is None:
        return ""
    if notification.way == Channel.SMS:
        return person.phone
    return Wish.objects.filter(person=person).values_list("address", flat=True).first() or ""


def _group_rows_into_messages(notifications: list[Notification]) -> list[list[Notification]]:
    """Group the notifications that are sent as one message: normally all of one person on one channel.

    A gateway's template has fields for only one subject, and an SMS about a confidential subject is concealed as a
    whole. In these two cases, each subject gets a group of its own.
    """
    templated_channels = {way for way in GATEWAY_SETTINGS if isinstance(find_channel_backend(way), TemplateBackend)}
    confidential_numbers = confidential.find_confidential_numbers(
        {notification.about for notification in notifications if notification.way == Channel.SMS}
    )

    groups: dict[object, list[Notification]] = {}
    for notification in notifications:
        is_sent_apart = notification.way in templated_channels or notification.about in confidential_numbers
        subject: str | int | None
        if not is_sent_apart:
            subject = None  # shared by all such notifications
        elif notification.about:
            subject = notification.about
        else:
            subject = notification.pk  # one without a subject forms a group by itself
        recipient = (notification.person_id or notification.number, _find_requested_mobile(notification))
        groups.setdefault((recipient, notification.way, subject), []).append(notification)
    return list(groups.values())


def deliver_notifications(work: JobRun) -> None:
    """Send the ready notifications, one group at a time.

    A group is first claimed in a transaction and then sent. After a crash between the two, it is sent at its next try.
    Each message carries a key made from its notifications' uuids, by which a gateway can drop a repeat.
    """
    ready_notifications = _list_pending_gateway_messages().filter(ready_at__lte=work.now())
    batch = list(ready_notifications.select_related("person").order_by("person", "way", "pk")[:BATCH_SIZE])
    groups = _group_rows_into_messages(batch)

    for done_count, group in enumerate(groups, start=1):
        with work.step(done=done_count, size=len(groups)):  # a transaction that also saves the job's progress
            now = work.now()
            claimed_notifications = _claim_notifications_for_sending(group, now)
        if claimed_notifications:  # outside the transaction: a slow provider must not hold SQLite's one write lock
            _send_message_group(claimed_notifications, now)


def _select_due_notifications(
    pending_notifications: list[Notification], group_ids: set[int], now: datetime
) -> list[Notification]:
    """Return the group's notifications that are ready, from a list in order of primary key.

    Earlier news of the same subject goes along, so that it cannot arrive after what has overtaken it. Here the
    notifications with an empty `about` count as one subject.
    """
    # A subject's notifications are due up to the newest one that is in the group and ready.
    newest_ready_ids: dict[str, int] = {}
    for notification in pending_notifications:
        if notification.pk in group_ids and notification.ready_at <= now:
            newest_ready_ids[notification.about] = notification.pk

    return [
        notification
        for notification in pending_notifications
        if notification.about in newest_ready_ids and notification.pk <= newest_ready_ids[notification.about]
    ]


def _lock_due_notifications(group: list[Notification], now: datetime) -> list[Notification]:
    """Read a group's rows again under a lock: one that was withdrawn or rerouted meanwhile must not be sent."""
    pending_notifications = _list_pending_gateway_messages().filter(
        _match_recipient(group[0]), way=group[0].way, about__in={notification.about for notification in group}
    )
    locked_notifications = list(
        pending_notifications.order_by("pk").select_for_update(of=("self",)).select_related("person")
    )
    group_ids = {notification.pk for notification in group}
    return _select_due_notifications(locked_notifications, group_ids, now)


def _mark_as_possibly_seen(notifications: list[Notification], now: datetime) -> None:
    """Set `announced_at`, which says that the recipient may have seen a message, so a later change needs a correction.

    It is set before sending, in case of a crash. The objects are left unchanged, so that the mark can be undone.
    """
    Notification.objects.filter(pk__in=[notification.pk for notification in notifications]).update(announced_at=now)


def _undo_mark_as_possibly_seen(notifications: list[Notification]) -> None:
    """Store again the `announced_at` that the objects were loaded with."""
    Notification.objects.bulk_update(notifications, ["announced_at"])


def _claim_notifications_for_sending(group: list[Notification], now: datetime) -> list[Notification]:
    """Count a send attempt and schedule the next, so that no other process takes the rows and a crash loses none."""
    is_quiet_hour = rules.skip_quiet_hours(now) != now
    if is_quiet_hour:
        return []

    due_notifications = _lock_due_notifications(group, now)
    # Refreshing the wording leaves out the notifications that are no longer true. Those are expired instead of sent.
    claimed_notifications = kinds.refresh_notification_wording(due_notifications, now)
    delivery_records.expire_outdated_notifications(due_notifications, claimed_notifications, now)
    for notification in claimed_notifications:
        notification.tries += 1
        notification.ready_at = rules.compute_retry_time(now, notification.tries)

    Notification.objects.bulk_update(claimed_notifications, ["tries", "ready_at"])
    _mark_as_possibly_seen(claimed_notifications, now)
    return claimed_notifications


def _compose_gateway_messages(
    notifications: list[Notification], gateway: backends.GatewayBackend | None
) -> list[tuple[list[Notification], Message]]:
    """Compose one gateway message for all the notifications, or one each if only that carries their full text."""
    address = get_recipient_address(notifications[0])
    message = compose_gateway_message(notifications, address)
    # Confidential content never goes by SMS. The concealed message is not whole, so a worker follows up.
    subjects = {notification.about for notification in notifications}
    if notifications[0].way == Channel.SMS and confidential.find_confidential_numbers(subjects):
        return [(notifications, backends.fit_message_to_backend(gateway, conceal_message_content(message)))]

    combined_message = backends.fit_message_to_backend(gateway, message)
    if not combined_message.whole and len(notifications) > 1:
        separate_messages = []
        for notification in notifications:
            single_message = compose_gateway_message([notification], address)
            separate_messages.append(([notification], backends.fit_message_to_backend(gateway, single_message)))
        if all(fitted_message.whole for _notifications, fitted_message in separate_messages):
            return separate_messages

    return [(notifications, combined_message)]


def _filter_pending_notifications(notifications: list[Notification]) -> QuerySet[Notification]:
    return Notification.objects.filter(
        pk__in=[notification.pk for notification in notifications], person=notifications[0].person, done_at=None
    )


def fall_back_to_call_or_visit(notifications: list[Notification], now: datetime) -> None:
    """Put one recipient's pending notifications on the workers' list of calls and visits."""
    if notifications:
        person = notifications[0].person
        has_phone = person is None or person.phone or _find_requested_mobile(notifications[0])
        way = Channel.CALL if has_phone else Channel.VISIT
        unsent = _filter_pending_notifications(notifications).filter(way=notifications[0].way)
        delivery_records.expire_gateway_only_notifications(unsent, now)
        unsent.update(way=way, ready_at=now, tries=0)


def _could_arrive_twice(notification: Notification, gateway: backends.GatewayBackend | None, now: datetime) -> bool:
    """Return whether an earlier try may have arrived, so long ago that the provider would not drop a repeat."""
    key_lifetime: timedelta | None = getattr(gateway, "remembers_key_for", None)
    if key_lifetime is None or notification.tries <= 1 or notification.announced_at is None:
        return False
    return now - notification.announced_at >= key_lifetime


def _send_message_group(group: list[Notification], now: datetime) -> None:
    way = group[0].way
    gateway = find_channel_backend(way)
    if any(_could_arrive_twice(notification, gateway, now) for notification in group):
        fall_back_to_call_or_visit(group, now)
        return

    unit = find_addressed_unit(group[0]) if way == sending.ROBOT else None
    robot = sending.get_unit_robot(unit.uuid) if unit else None

    unsent_notifications = list(group)
    try:
        for notifications, message in _compose_gateway_messages(group, gateway):
            result = sending.send_message(way, message, now=now, robot=robot)
            if not result.is_accepted:
                _handle_send_failure(unsent_notifications, result, now)
                return

            unsent_notifications = unsent_notifications[len(notifications) :]
            with transaction.atomic():
                _record_send_result(notifications, message, result.receipt_id, now)
    except Exception:  # a gateway that fails to fit a message must not stop the job or lose this person's message
        log.warning("a message was not sent", exc_info=True, extra={"event": "gateway.failed", "kind": way})
        _handle_send_failure(unsent_notifications, SendResult(Failure.NO_ANSWER, may_have_arrived=True), now)


def _handle_send_failure(unsent_notifications: list[Notification], result: SendResult, now: datetime) -> None:
    """Leave unsent notifications for their next try, or pass them to a worker if there should be none."""
    if not result.may_have_arrived:
        _undo_mark_as_possibly_seen(unsent_notifications)

    has_given_up = any(
        not result.is_worth_retrying
        or notification.tries >= MAX_TRIES
        or rules.is_too_late_to_retry(notification.ready_at, notification.needed_by)
        for notification in unsent_notifications
    )
    if has_given_up:
        fall_back_to_call_or_visit(unsent_notifications, now)


def _is_reported_undelivered(notifications: list[Notification], receipt_id: str) -> bool:
    """Return whether WeChat has said, before its answer was stored, that this message did not arrive."""
    if notifications[0].way != Channel.WECHAT:
        return False
    stored_ids = _filter_pending_notifications(notifications).select_for_update().values_list("receipt_id", flat=True)
    return receipt_id in stored_ids


def _record_send_result(notifications: list[Notification], message: Message, receipt_id: str, now: datetime) -> None:
    """Mark the notifications of a sent message as delivered, except those that a worker must still pass on.

    That is all of them if the message was not `whole`. It is also one whose subject has older news that still awaits
    a call or visit: the worker must tell both, or the outdated news would be the last that the recipient hears.
    """
    if _is_reported_undelivered(notifications, receipt_id):
        fall_back_to_call_or_visit(notifications, now)
        return

    older_manual_notifications = Notification.objects.filter(
        _match_recipient(notifications[0]), done_at=None, way__in=MANUAL_CHANNELS, pk__lt=notifications[-1].pk
    )
    blocked_subjects = set(older_manual_notifications.values_list("about", flat=True))

    sent_notifications = [
        notification for notification in notifications if message.whole and notification.about not in blocked_subjects
    ]
    left_to_worker = [notification for notification in notifications if notification not in sent_notifications]
    fall_back_to_call_or_visit(left_to_worker, now)
    if sent_notifications:
        has_receipt = notifications[0].way == Channel.SMS and sending.has_sms_receipts()
        receipt_due_at = rules.compute_next_receipt_check(now, now) if has_receipt else None
        # Claiming them moved `ready_at` to the time of a retry, which will not take place.
        _filter_pending_notifications(sent_notifications).update(
            ready_at=now, receipt_id=receipt_id, receipt_due_at=receipt_due_at
        )
        delivery_records.mark_notifications_delivered(
            sent_notifications, outcome=Notification.Outcome.SENT, by_ref=SYSTEM.ref, now=now
        )


def register_delivery_job() -> None:
    jobs.register(JOB_NAME, deliver_notifications, title=_("向居民发送进展通知"))
