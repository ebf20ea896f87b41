"""The gateway back ends of the outgoing channels. Each channel is off unless the settings name one.

`MULIN_SMS`, `MULIN_EMAIL` and `MULIN_WECHAT` each name one: `file` (one JSON file a text, in `outbox/sms/` and so on of
the home folder, for a gateway that picks it up), `console`, or `package.module:Class` of one's own. `aliyun` (SMS),
`official` (WeChat) and `smtp` (e-mail) are in `gateways/`; see docs/gateways.md.
"""

from __future__ import annotations

import json
import logging
import re
import sys
from datetime import datetime
from importlib import import_module
from pathlib import Path
from typing import Protocol, runtime_checkable

from django.conf import settings

from mulin.core.notifications.channel_settings import get_gateway_setting
from mulin.core.notifications.message import Message, Receipt
from mulin.core.notifications.models import Channel
from mulin.operating_system import replace_path

log = logging.getLogger(__name__)

GATEWAY_SETTINGS = {Channel.SMS: "MULIN_SMS", Channel.EMAIL: "MULIN_EMAIL", Channel.WECHAT: "MULIN_WECHAT"}
BUILT_IN: dict[tuple[str, str], str] = {
    (Channel.SMS, "aliyun"): "mulin.core.notifications.gateways.aliyun:AliyunSms",
    (Channel.WECHAT, "official"): "mulin.core.notifications.gateways.wechat:OfficialAccount",
    (Channel.EMAIL, "smtp"): "mulin.core.notifications.gateways.smtp:SmtpMail",
}
OPENID = re.compile(r"[A-Za-z0-9_-]{28,}")  # a WeChat ID (微信号) has at most 20 characters


class SettingError(ValueError):
    """A missing or wrong gateway setting; the arguments say what to do, in Chinese and in English."""


class GatewayBackend(Protocol):
    """A back end that sends texts. The same key may come twice after a crash and must be sent once."""

    def send(self, *, to: str, text: str, key: str) -> None:
        """Send a text, or raise OSError."""


@runtime_checkable
class TemplateBackend(GatewayBackend, Protocol):
    """A gateway back end that takes the variables for an approved template."""

    def send_template(self, message: Message) -> str | None:
        """Send a message through a template, or raise OSError; return the provider's id for it, if it needs one."""


@runtime_checkable
class ReceiptBackend(Protocol):
    """A gateway back end that can ask its provider whether a message arrived."""

    def fetch_receipt(self, *, to: str, key: str, sent_at: datetime) -> Receipt:
        """Return what the provider knows of a message, or raise OSError."""


@runtime_checkable
class FittingBackend(Protocol):
    """A gateway back end that knows how much its templates can carry."""

    def fit(self, message: Message) -> Message:
        """Return the message as fitted to a template; its `whole` flag is false if anything was left out."""


@runtime_checkable
class MessageBackend(Protocol):
    """A free-text gateway back end that also takes the link and the community."""

    def send_message(self, message: Message) -> None:
        """Send a whole message, or raise OSError."""


@runtime_checkable
class WeChatOAuthBackend(Protocol):
    """A WeChat back end that can find out a visitor's openid."""

    def authorize_url(self, redirect_url: str) -> str:
        """Return the OAuth URL that redirects the visitor to `redirect_url` with a `code`."""

    def openid(self, code: str) -> str:
        """Exchange an OAuth code for the user's openid, or raise OSError."""


class FileBackend:
    """A back end that writes one JSON file per message key, so that a repeated message is stored once."""

    def __init__(self, way: str) -> None:
        self.folder = Path(settings.HOME) / "outbox" / way

    def send(self, *, to: str, text: str, key: str) -> None:
        """Write a message to a temporary file and rename it, so that a gateway never reads half of it."""
        self.folder.mkdir(parents=True, exist_ok=True)
        temporary_path = self.folder / f".{key}.part"
        temporary_path.write_text(
            json.dumps({"to": to, "text": text, "key": key}, ensure_ascii=False), encoding="utf-8"
        )
        replace_path(temporary_path, self.folder / f"{key}.json")


class ConsoleBackend:
    """A back end that prints messages instead of sending them."""

    def __init__(self, way: str) -> None:
        self.way = way

    def send(self, *, to: str, text: str, key: str) -> None:
        """Print the message as one line on standard error."""
        sys.stderr.write(f"[{self.way}] {to}: {text} ({key})\n")


def find_channel_backend(way: str) -> GatewayBackend | None:
    """Return the back end that sends through a channel; None if there is none, or it only receives."""
    backend = load_backend(way)
    return None if getattr(backend, "receives_only", False) else backend


def load_backend(way: str) -> GatewayBackend | None:
    """Return a channel's gateway back end; None if it is off, needs none or cannot be loaded."""
    if way not in GATEWAY_SETTINGS:
        return None
    try:
        return _instantiate_backend(way, get_backend_setting(way))
    except ImportError, AttributeError, ValueError:  # a misspelt name must not block the action that queues a message
        log.exception("%s names no port", GATEWAY_SETTINGS[Channel(way)])
        return None


def fit_message_to_backend(gateway: GatewayBackend | None, message: Message) -> Message:
    """Return a message as the given back end would send it."""
    return gateway.fit(message) if isinstance(gateway, FittingBackend) else message


def send_through_backend(gateway: GatewayBackend | None, message: Message) -> str:
    """Hand a fitted message to a back end, or raise OSError; return the provider's own id for it, or "".

    This is the last step of `sending.send_message`, which is what everything else calls.
    """
    if gateway is None:
        raise OSError("no gateway is set")

    if isinstance(gateway, TemplateBackend):
        provider_id = gateway.send_template(message)
        return provider_id if isinstance(provider_id, str) else ""

    if isinstance(gateway, MessageBackend):
        gateway.send_message(message)
    else:
        gateway.send(to=message.to, text=message.text, key=message.key)
    return ""


def find_wechat_oauth_backend() -> WeChatOAuthBackend | None:
    """Return the WeChat back end, if it addresses people by openid."""
    backend = find_channel_backend(Channel.WECHAT)
    return backend if isinstance(backend, WeChatOAuthBackend) else None


def find_gateway_setting_error(way: str) -> tuple[str, str] | None:
    """Return how to fix a built-in gateway's settings, in Chinese and English; None if they are fine."""
    try:
        if (way, get_backend_setting(way)) in BUILT_IN:
            _instantiate_backend(way, get_backend_setting(way))
    except SettingError as fault:
        chinese, english = fault.args
        return chinese, english
    return None


def get_backend_setting(way: str) -> str:
    """Return the name of the back end that the settings give for a channel."""
    return get_gateway_setting(GATEWAY_SETTINGS[Channel(way)])


def _instantiate_backend(way: str, name: str) -> GatewayBackend | None:
    if not name:
        return None
    if name == "file":
        return FileBackend(way)
    if name == "console":
        return ConsoleBackend(way)

    class_path = BUILT_IN.get((way, name), name)  # package.module:Class
    module_path, _colon, class_name = class_path.partition(":")
    backend_class = getattr(import_module(module_path), class_name)
    backend: GatewayBackend = backend_class(way)
    return backend


def list_available_channels() -> list[tuple[str, str]]:
    """List the notification channels that this installation offers, with their labels."""
    return [
        (str(way), str(way.label))
        for way in Channel
        if way not in GATEWAY_SETTINGS or find_channel_backend(way) is not None
    ]
