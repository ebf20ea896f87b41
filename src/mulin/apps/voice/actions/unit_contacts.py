"""Setting where a unit is sent its matters."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from django.db import transaction
from django.http import Http404
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.consequences import dispatch_transaction
from mulin.apps.voice.actions.dispatch_queueing import queue_dispatch_again
from mulin.apps.voice.models import Dispatch, UnitContact
from mulin.apps.voice.queries.dispatches import get_unit_reach, list_dispatches_awaiting_proof
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.notifications.channel_changes import edit_channel_settings
from mulin.core.notifications.channel_settings import ROBOT, ROBOT_SECRET, ROBOT_URL, encrypt_channel_settings
from mulin.core.notifications.gateways.group_robot import clean_robot_url
from mulin.core.notifications.health import format_unit_robot_channel
from mulin.core.notifications.models import SavedChannel
from mulin.core.parsing.phones import is_mobile_number
from mulin.core.practices.state import broadcast_feature_switch_change
from mulin.core.refusals import require

_ROBOT_SETTINGS = {"robot_url": ROBOT_URL, "robot_secret": ROBOT_SECRET}


def may_set_unit_contact(viewer: Viewer, unit: Group) -> bool:
    """Return whether the viewer may; a unit of the whole sub-district is not one community's to redirect."""
    return viewer.can("matter.open", unit.place_path) or viewer.can("places.edit", unit.place_path)


def clean_mobile(number: str) -> str:
    """Return a number that may be empty, and refuse one that gets no SMS."""
    require(not number or is_mobile_number(number), _("请填写手机号码。固定电话收不到短信。"))
    return number


def set_unit_contact(*, unit: Group, addresses: Mapping[str, str], by: Viewer) -> None:
    """Set some of a unit's `mobile`, `email`, `robot_url` and `robot_secret`; no entry holds any of them."""
    if not may_set_unit_contact(by, unit):
        raise Http404

    clean_mobile(addresses.get("mobile", ""))
    clean_robot_url(addresses.get("robot_url", ""))

    columns = {name: value for name, value in addresses.items() if name not in _ROBOT_SETTINGS}
    robot_values = {setting: addresses[name] for name, setting in _ROBOT_SETTINGS.items() if name in addresses}
    with transaction.atomic():
        old_mobile = get_unit_reach(unit).mobile
        UnitContact.objects.update_or_create(unit=unit, defaults=columns)
        if robot_values:
            _save_unit_robot(unit, robot_values, by)
        follow_unit_mobile(unit, old_mobile, timezone.now())


def _save_unit_robot(unit: Group, values: Mapping[str, str], by: Viewer) -> None:
    encrypt_former_unit_robots()
    with edit_channel_settings(ROBOT, unit=unit, by=by, now=timezone.now()) as saved_values:
        saved_values.update(values)
        if not saved_values.get(ROBOT_URL):
            saved_values.clear()


def follow_unit_mobile(unit: Group, old_mobile: str, now: datetime) -> None:
    """If a unit's mobile has changed, send there all that the unit is not known to have."""
    reach = get_unit_reach(unit)
    if reach.mobile in {"", old_mobile}:
        return

    Dispatch.objects.filter(unit=unit).exclude(typed_mobile="").update(typed_mobile="")
    misdirected = list_dispatches_awaiting_proof().filter(unit=unit).exclude(mobile=reach.mobile)
    for dispatch in misdirected.order_by("matter__thread__number"):
        with dispatch_transaction(dispatch, now=now):
            dispatch.refresh_from_db()
            queue_dispatch_again(dispatch, reach, now, disowns_old_number=dispatch.delivered_at is None)


def encrypt_former_unit_robots() -> None:
    """Move the robots that older releases stored in the clear to the saved channels; a migration cannot encrypt."""
    for contact in UnitContact.objects.exclude(robot_url="").select_related("unit"):
        channel = format_unit_robot_channel(contact.unit.uuid)
        ciphertext = encrypt_channel_settings({ROBOT_URL: contact.robot_url, ROBOT_SECRET: contact.robot_secret})
        with transaction.atomic():
            UnitContact.objects.filter(pk=contact.pk).update(robot_url="", robot_secret="")
            SavedChannel.objects.get_or_create(channel=channel, defaults={"ciphertext": ciphertext})
            broadcast_feature_switch_change()
