"""Providers' receipts for sent notifications: one that did not arrive is no longer "sent" and goes to a worker."""

from __future__ import annotations

import base64
from collections.abc import Sequence
from datetime import datetime, timedelta

from django.db import transaction
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.notifications import delivery, health, kinds, rules, sending
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.message import UNKNOWN_RECEIPT, Receipt
from mulin.core.notifications.models import DELIVERED_OUTCOMES, Channel, Notification
from mulin.core.people import encryption

JOB_NAME = "notifications.receipts"
TEST_JOB_NAME = "notifications.test_receipt"
BATCH_SIZE = 50  # each takes a call to the provider, and an alarm may be waiting behind this job
_TEST_RECEIPT_WAIT = timedelta(hours=1)
_SENDING_TAKES = timedelta(minutes=1)  # at most, from a message's claim until its result is stored


def schedule_receipt_checks_if_due(now: datetime) -> None:
    """Enqueue the job that asks for the receipts of text messages, if one is due; at most one job a minute."""
    if Notification.objects.filter(receipt_due_at__lte=now).exists():
        jobs.enqueue_job(JOB_NAME, by=SYSTEM, now=now, key=f"{JOB_NAME}:{now:%Y-%m-%dT%H:%M}")


def check_sms_receipts(work: JobRun) -> None:
    """Ask whether the text messages that are due arrived, one message at a time."""
    due_notifications = Notification.objects.filter(receipt_due_at__lte=work.now()).select_related("person")
    batch = due_notifications.order_by("receipt_due_at", "pk")[:BATCH_SIZE]
    # The notifications that went as one message share its id.
    notifications = list({notification.receipt_id: notification for notification in batch}.values())

    for done_count, notification in enumerate(notifications, start=1):
        now = work.now()
        sent_at = notification.done_at or now
        address = delivery.get_recipient_address(notification)
        with work.keep_lease_alive():
            receipt = sending.fetch_sms_receipt(address, notification.receipt_id, sent_at=sent_at, now=now)
        with work.step(done=done_count, size=len(notifications)):
            _record_sms_receipt(notification.receipt_id, receipt, sent_at, now)


def _record_sms_receipt(receipt_id: str, receipt: Receipt, sent_at: datetime, now: datetime) -> None:
    notifications = Notification.objects.filter(receipt_id=receipt_id, receipt_due_at__isnull=False)
    if receipt.failure:
        _take_back_sent(notifications, now)

    is_settled = receipt.is_delivered or receipt.failure is not None
    notifications.update(receipt_due_at=None if is_settled else rules.compute_next_receipt_check(sent_at, now))


def schedule_test_receipt_check(*, to: str, key: str, now: datetime) -> None:
    """Have the receipt of a test SMS fetched, since only its arrival shows that the channel delivers."""
    if sending.has_sms_receipts():
        encrypted_number = base64.b64encode(encryption.encrypt_file(to.encode())).decode()
        facts = {"to": encrypted_number, "key": key, "sent_at": now.isoformat()}
        jobs.enqueue_job(TEST_JOB_NAME, by=SYSTEM, now=now, facts=facts, at=now + rules.FIRST_RECEIPT_CHECK)


def check_test_receipt(work: JobRun) -> None:
    """Ask whether a test SMS arrived, and ask again later while that is not known."""
    now = work.now()
    sent_at = datetime.fromisoformat(work.facts["sent_at"])
    number = encryption.decrypt_file(base64.b64decode(work.facts["to"])).decode()
    with work.keep_lease_alive():
        receipt = sending.fetch_sms_receipt(number, work.facts["key"], sent_at=sent_at, now=now)

    with work.step():
        if receipt == UNKNOWN_RECEIPT and now - sent_at < _TEST_RECEIPT_WAIT:
            next_check = rules.compute_next_receipt_check(sent_at, now)
            jobs.enqueue_job(TEST_JOB_NAME, by=SYSTEM, now=now, facts=dict(work.facts), at=next_check)


def record_undelivered_wechat_message(*, openid: str, receipt_id: str, failure: Failure, now: datetime) -> None:
    """Act on WeChat's word that a template message did not arrive. Safe to repeat."""
    health.record_channel_failure(Channel.WECHAT, failure, "", now, blamed=openid)

    to_recipient = Notification.objects.filter(way=Channel.WECHAT, person__told_by__address=openid)
    with transaction.atomic():
        # WeChat's word can overtake its answer to the sending. The sender then finds the id here and stores no "sent".
        being_sent = to_recipient.filter(done_at=None, announced_at__gt=now - _SENDING_TAKES)
        being_sent.update(receipt_id=receipt_id)

        _take_back_sent(Notification.objects.filter(way=Channel.WECHAT, receipt_id=receipt_id), now)


def _take_back_sent(notifications: QuerySet[Notification], now: datetime) -> None:
    """Put sent notifications on the workers' list again.

    Outdated news must not be the last that the recipient hears. So what was sent since on the same subject goes along,
    and if the recipient has been told or has read anything since, the undelivered news lapses.
    """
    sent_notifications = notifications.filter(outcome=Notification.Outcome.SENT)
    for notification in sent_notifications.order_by("pk").select_for_update(of=("self",)).select_related("person"):
        later_news = _list_later_delivered_news(notification)
        if any(later.outcome != Notification.Outcome.SENT for later in later_news):
            Notification.objects.filter(pk=notification.pk).update(outcome=Notification.Outcome.LAPSED, done_by="")
            continue

        for undelivered in (notification, *later_news):
            Notification.objects.filter(pk=undelivered.pk).update(
                done_at=None, done_by="", outcome="", receipt_due_at=None
            )
            delivery.fall_back_to_call_or_visit([undelivered], now)

        if on_taken_back := kinds.get_notification_kind(notification.kind).on_taken_back:
            on_taken_back(notification, now)


def _list_later_delivered_news(notification: Notification) -> Sequence[Notification]:
    if not notification.about:
        return []

    same_subject = Notification.objects.filter(number=notification.number, about=notification.about)
    return list(same_subject.filter(pk__gt=notification.pk, outcome__in=DELIVERED_OUTCOMES).select_related("person"))


def register_receipt_job() -> None:
    jobs.register(JOB_NAME, check_sms_receipts, title=_("查询短信是否送达"))
    jobs.register(TEST_JOB_NAME, check_test_receipt, title=_("查询测试短信是否送达"))
