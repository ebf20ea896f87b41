"""The addresses for dispatches and alarms, lent to the other apps' messages."""

from __future__ import annotations

from mulin.apps.voice.queries.dispatches import get_unit_reach
from mulin.apps.voice.queries.emergency_phones import list_alarm_recipients
from mulin.core.groups.models import Group
from mulin.core.notifications import reach
from mulin.core.notifications.models import Channel
from mulin.core.notifications.sending import ROBOT


def _map_unit_addresses(unit: Group) -> dict[str, str]:
    unit_reach = get_unit_reach(unit)
    return {Channel.SMS: unit_reach.mobile, ROBOT: unit_reach.robot_url, Channel.EMAIL: unit_reach.email}


def register_address_book() -> None:
    reach.register("voice", reach.AddressBook(_map_unit_addresses, list_alarm_recipients))
