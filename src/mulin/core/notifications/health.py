"""The health record of each outgoing channel: its last success, its last failure and the cause."""

from __future__ import annotations

import logging
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from uuid import UUID

from django.db import transaction
from django.db.models import Q, QuerySet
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


def record_channel_success(channel: str, now: datetime) -> None:
    """Record that a channel took a message, which ends its fault."""
    with _write_if_possible(), transaction.atomic():
        ChannelHealth.objects.update_or_create(channel=channel, defaults={"succeeded_at": now, "failing_since": None})


def record_channel_failure(channel: str, failure: Failure, code: str, now: datetime) -> None:
    """Record a failed message; only a fault of the channel itself marks it as failing."""
    with _write_if_possible(), transaction.atomic():
        health, _created = ChannelHealth.objects.select_for_update().get_or_create(channel=channel)
        if health.failing_since and not failure.is_channel_fault:
            return  # one person's bad number must not hide why the channel is down

        health.failed_at = now
        health.failure = failure
        health.code = code
        if failure.is_channel_fault and health.failing_since is None:
            health.failing_since = now
        health.save()
