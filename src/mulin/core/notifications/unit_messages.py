"""Messages to a unit: by text, to its group robot or by e-mail, or else as a call.

The address is read when the message is sent. One that does not arrive becomes a call, as a resident's does.
"""

from __future__ import annotations

from datetime import datetime

from mulin.core.groups.models import Group
from mulin.core.notifications import actions, delivery_records, direct_recipients, reach, rules
from mulin.core.notifications.actions import MessageDetails
from mulin.core.notifications.models import Channel, Notification

_UUID_HEAD_LENGTH = 8  # the digits before a uuid's first dash, which both databases store alike


def queue_unit_message(
    unit: Group, *, place_path: str, about: str, text: str, details: MessageDetails, now: datetime
) -> None:
    """Queue a message in a unit's best way; a call falls to the workers of `place_path`."""
    addressee = direct_recipients.build_unit_addressee(unit, place_path)
    notification = actions.build_notification(direct_recipients.APP, addressee, about, text, details)

    notification.way = next(iter(reach.map_unit_addresses(unit)), Channel.CALL)
    notification.at = now
    notification.ready_at = now if notification.way == Channel.CALL else rules.skip_quiet_hours(now)
    notification.save()


def cancel_unit_messages(unit: Group, *, about: str, kind: str, now: datetime) -> int:
    """Cancel a unit's waiting messages of one kind about a subject, and return how many there were."""
    number = direct_recipients.build_unit_addressee(unit, "").number
    messages = Notification.objects.filter(number=number, about=about, kind=kind)
    return delivery_records.expire_pending_notifications(messages, now)


def find_addressed_unit(notification: Notification) -> Group | None:
    """Return the unit to which a notification goes, or None if it goes to a person."""
    if notification.app != direct_recipients.APP or not notification.number.startswith(direct_recipients.UNIT):
        return None

    digits = notification.number.removeprefix(direct_recipients.UNIT)
    candidates = Group.objects.filter(uuid__startswith=digits[:_UUID_HEAD_LENGTH])
    return next((unit for unit in candidates if unit.uuid.hex.startswith(digits)), None)
