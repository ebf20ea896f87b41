"""The settings of each outgoing channel: those saved on the page, or else those of the settings file.

Both are named as in the file. A channel takes all its values from one of the two, so that a secret of the file never
goes to a host that was typed on the page.
"""

from __future__ import annotations

import base64
import json
import os
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from django.conf import settings
from django.db import Error, connection

from mulin.core.notifications.models import Channel, SavedChannel
from mulin.core.people import encryption
from mulin.core.practices.state import FeatureSwitches, get_feature_switches

ROBOT = "robot"
ALERTS = "alerts"  # who is told of faults
SPEECH = "speech"  # the server that transcribes recordings
ROBOT_URL = "MULIN_ROBOT_URL"
ROBOT_SECRET = "MULIN_ROBOT_SECRET"  # noqa: S105 - a name
# The setting that turns each channel on.
MAIN_SETTINGS = {
    Channel.SMS.value: "MULIN_SMS",
    Channel.EMAIL.value: "MULIN_EMAIL",
    Channel.WECHAT.value: "MULIN_WECHAT",
    ROBOT: ROBOT_URL,
    ALERTS: "MULIN_ALERT_TO",
    SPEECH: "MULIN_SPEECH_URL",
}
_RETRY_SECONDS = 10  # each attempt to reach a database that is down may take long

Values = Mapping[str, str]


@dataclass(repr=False)
class _SavedChannelCache:
    """What one process has read. It is read again whenever the feature switches are, whose signal it shares."""

    read_with: FeatureSwitches | None = None
    channels: Mapping[str, Values | None] = field(default_factory=dict)
    retry_at: float = 0.0


_memory = _SavedChannelCache()


def encrypt_channel_settings(values: Values) -> str:
    return base64.b64encode(encryption.encrypt_file(json.dumps(dict(values)).encode())).decode()


def decrypt_channel_settings(row: SavedChannel) -> dict[str, str] | None:
    """Return a row's settings; None if its key is lost or it was altered."""
    try:
        return dict(json.loads(encryption.decrypt_file(base64.b64decode(row.ciphertext))))
    except OSError, ValueError:
        return None


def reencrypt_saved_channels() -> None:
    """Encrypt with the current key what a former one encrypted, so that the former one can be given up."""
    current_key, *former_keys = encryption.list_encryption_keys()
    if not former_keys:
        return

    for row in SavedChannel.objects.all():
        values = decrypt_channel_settings(row)
        if values is not None and encryption.find_file_key(base64.b64decode(row.ciphertext)) != current_key:
            unchanged_row = SavedChannel.objects.filter(pk=row.pk, ciphertext=row.ciphertext)
            unchanged_row.update(ciphertext=encrypt_channel_settings(values))


def _is_database_file_missing() -> bool:
    """Return whether a query would create an empty database, which `mulin check` must not leave behind."""
    is_unopened_file = connection.vendor == "sqlite" and connection.connection is None
    return is_unopened_file and not Path(connection.settings_dict["NAME"]).exists()


def get_saved_channels() -> Mapping[str, Values | None]:
    """Return the saved settings by channel, with None for those that cannot be decrypted.

    While the database fails, the last ones stay in force: the alarm about that failure needs them.
    """
    if time.monotonic() < _memory.retry_at or _is_database_file_missing():
        return _memory.channels

    try:
        switches = get_feature_switches()
        if switches is not _memory.read_with:
            _memory.channels = {row.channel: decrypt_channel_settings(row) for row in SavedChannel.objects.all()}
            _memory.read_with = switches
    except Error:
        _memory.retry_at = time.monotonic() + _RETRY_SECONDS
    return _memory.channels


def is_channel_unreadable(channel: str) -> bool:
    """Return whether a channel was saved under a key that is lost."""
    return get_saved_channels().get(channel, {}) is None


def read_file_settings(channel: str) -> dict[str, str]:
    """Return what the settings file or the environment gives a channel; a unit's robot has nothing there."""
    prefix = f"MULIN_{channel.upper()}"
    values = {name: value for name, value in settings.MULIN_GATEWAYS.items() if name.startswith(prefix)}
    values[prefix] = getattr(settings, prefix, "")
    if channel == ALERTS:
        values[MAIN_SETTINGS[ALERTS]] = os.environ.get(MAIN_SETTINGS[ALERTS], "")
    return {name: value for name, value in values.items() if value}


def is_channel_in_file(channel: str) -> bool:
    """Return whether the settings file would turn a channel on."""
    return MAIN_SETTINGS.get(channel) in read_file_settings(channel)


def get_channel_settings(channel: str) -> Values:
    """Return the settings that are in force for a channel, without the empty ones."""
    saved_channels = get_saved_channels()
    if channel in saved_channels:
        return saved_channels[channel] or {}
    return read_file_settings(channel)


def get_gateway_setting(name: str) -> str:
    """Return the value in force of a setting such as MULIN_SMS_SIGN, or ""."""
    channel, _underscore, _rest = name.removeprefix("MULIN_").lower().partition("_")
    return get_channel_settings(channel).get(name, "")
