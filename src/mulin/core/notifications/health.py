"""The health record of each outgoing channel: its last success, its last failure and the cause.

A channel is failing once the provider names a fault of the account or cannot be reached, or once `FAILURES_IN_A_ROW`
messages to different recipients have failed, whatever their codes. Refusals end with a message that is accepted, and
losses on the way only with one that arrives.
"""

from __future__ import annotations

import logging
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from uuid import UUID

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext_lazy as _

from mulin.core.notifications import channel_settings
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.models import Channel, ChannelHealth, SavedChannel

ROBOT = channel_settings.ROBOT
UNIT_ROBOT_PREFIX = "robot:"  # followed by the unit's uuid
CHANNEL_LABELS = {
    Channel.SMS.value: Channel.SMS.label,
    Channel.EMAIL.value: Channel.EMAIL.label,
    Channel.WECHAT.value: Channel.WECHAT.label,
    ROBOT: _("群机器人"),
    channel_settings.SPEECH: _("语音转写"),
}
FAILURES_IN_A_ROW = 3
_MARK_LENGTH = 4  # hexadecimal digits
log = logging.getLogger(__name__)


def format_unit_robot_channel(unit_uuid: UUID) -> str:
    """Return the name under which the health of a unit's own robot is recorded."""
    return f"{UNIT_ROBOT_PREFIX}{unit_uuid}"


def list_configured_channels() -> list[str]:
    """List the installation's channels that the settings turn on, whether or not they work."""
    return [
        channel
        for channel in CHANNEL_LABELS
        if channel_settings.get_gateway_setting(channel_settings.MAIN_SETTINGS[channel])
        or channel_settings.is_channel_unreadable(channel)
    ]


def list_failing_channels() -> QuerySet[ChannelHealth]:
    """Return the records of the installation's channels that have had no success since a fault of their own."""
    # A task keeps this SQL all day, so the query itself asks what is saved. Turning a channel off deletes its record.
    file_channels = [channel for channel in CHANNEL_LABELS if channel_settings.is_channel_in_file(channel)]
    saved_channels = SavedChannel.objects.filter(channel__in=list(CHANNEL_LABELS)).values("channel")
    is_configured = Q(channel__in=file_channels) | Q(channel__in=saved_channels)
    return ChannelHealth.objects.filter(is_configured, failing_since__isnull=False)


@contextmanager
def _write_if_possible() -> Iterator[None]:
    """Let no error out: the message may be the operator's alarm about the database itself."""
    try:
        yield
    except Exception:
        log.warning("the health of a channel was not recorded", exc_info=True)


def _lock_health_record(channel: str) -> ChannelHealth:
    health, _created = ChannelHealth.objects.select_for_update().get_or_create(channel=channel)
    return health


def _compute_mark(blamed: str) -> str:
    return salted_hmac("notifications.health", blamed, algorithm="sha256").hexdigest()[:_MARK_LENGTH]


def _is_losing_messages(health: ChannelHealth) -> bool:
    return len(health.lost_marks) >= FAILURES_IN_A_ROW


def record_channel_success(channel: str, now: datetime) -> None:
    """Record that a channel took a message, which ends its fault unless it loses what it takes."""
    with _write_if_possible(), transaction.atomic():
        health = _lock_health_record(channel)
        health.succeeded_at = now
        health.refused_marks = []
        if not _is_losing_messages(health):
            health.failing_since = None
        elif not Failure(health.failure).is_lost_on_the_way:  # another fault came between, and has passed
            health.failure = Failure.PROVIDER_FAILED
            health.code = ""
        health.save()


def record_message_arrival(channel: str, sent_at: datetime) -> None:
    """Record that a message arrived, which clears the channel of the losses that were sent before it."""
    with _write_if_possible(), transaction.atomic():
        health = _lock_health_record(channel)
        health.last_arrival_sent_at = max(sent_at, health.last_arrival_sent_at or sent_at)
        health.lost_marks = {mark: sent for mark, sent in health.lost_marks.items() if sent > sent_at.timestamp()}
        if health.failing_since and Failure(health.failure).is_lost_on_the_way and not _is_losing_messages(health):
            health.failing_since = None
        health.save()


def record_channel_failure(
    channel: str, failure: Failure, code: str, now: datetime, *, blamed: str = "", sent_at: datetime | None = None
) -> None:
    """Record a failed message. `blamed` is what the failure is put down to, such as the recipient's address.

    Failures that blame the same count as one. `sent_at` is for a failure that a later receipt reports.
    """
    with _write_if_possible(), transaction.atomic():
        health = _lock_health_record(channel)
        if failure.is_channel_fault:
            is_channel_to_blame = True
        elif failure.is_lost_on_the_way:
            _add_loss(health, _compute_mark(blamed), sent_at or now)
            is_channel_to_blame = _is_losing_messages(health)
        else:
            health.refused_marks = list(dict.fromkeys([*health.refused_marks, _compute_mark(blamed)]))[
                -FAILURES_IN_A_ROW:
            ]
            is_channel_to_blame = len(health.refused_marks) >= FAILURES_IN_A_ROW

        if not _would_hide_fault(health, failure):
            health.failed_at = now
            health.failure = failure.generalise() if is_channel_to_blame else failure
            health.code = code
        if is_channel_to_blame and health.failing_since is None:
            health.failing_since = now
        health.save()


def _add_loss(health: ChannelHealth, mark: str, sent_at: datetime) -> None:
    # The receipt for a telephone that is off comes days late, when later messages have long arrived.
    if health.last_arrival_sent_at and sent_at <= health.last_arrival_sent_at:
        return

    sent_times = {**health.lost_marks, mark: max(sent_at.timestamp(), health.lost_marks.get(mark, 0))}
    newest_marks = sorted(sent_times, key=lambda lost_mark: sent_times[lost_mark])[-FAILURES_IN_A_ROW:]
    health.lost_marks = {lost_mark: sent_times[lost_mark] for lost_mark in newest_marks}


def _would_hide_fault(health: ChannelHealth, failure: Failure) -> bool:
    """Return whether the channel is down for another reason, which one message's failure must not replace."""
    if health.failing_since is None or failure.is_channel_fault:
        return False
    if failure is Failure.UNREGISTERED and health.failure == Failure.PROVIDER_FAILED:
        return False  # it explains the losses
    return failure.generalise() != health.failure


def is_channel_failing(channel: str) -> bool:
    return ChannelHealth.objects.filter(channel=channel, failing_since__isnull=False).exists()
