"""The one way out for a message: it refuses landlines, names the cause of a failure and keeps the health record.

Call it outside a transaction: a slow provider must not hold SQLite's one write lock. It needs no working database.
"""

from __future__ import annotations

import logging
from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import datetime
from urllib.error import URLError
from uuid import UUID

from django.conf import settings

from mulin.core.notifications import backends, health
from mulin.core.notifications.channel_settings import ROBOT_SECRET, ROBOT_URL, get_channel_settings
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.gateways.group_robot import WEBHOOK, GroupRobot, find_group_robot
from mulin.core.notifications.gateways.wechat import OfficialAccount
from mulin.core.notifications.message import UNKNOWN_RECEIPT, Message, Receipt, RefusedError
from mulin.core.notifications.models import Channel
from mulin.core.parsing.phones import is_mobile_number
from mulin.core.tls import is_certificate_error

ROBOT = health.ROBOT
# No connection was made. urllib raises URLError only until the request has been sent.
_NOT_CONNECTED = (ConnectionRefusedError, URLError)
log = logging.getLogger(__name__)


@dataclass(frozen=True)
class UnitRobot:
    """A unit's own group robot: the unit's uuid, the webhook, and the signing secret if that is on."""

    unit_uuid: UUID
    url: str
    secret: str = ""


def get_unit_robot(unit_uuid: UUID) -> UnitRobot:
    """Return a unit's robot; its `url` is empty if it has none."""
    values = get_channel_settings(health.format_unit_robot_channel(unit_uuid))
    return UnitRobot(unit_uuid, values.get(ROBOT_URL, ""), values.get(ROBOT_SECRET, ""))


@dataclass(frozen=True)
class SendResult:
    """What became of handing a message over. That a provider accepted it does not yet mean that it arrived.

    `code` is the provider's error code. `receipt_id` names an accepted message in the provider's later receipt.
    `may_have_arrived` is set on a failure if the provider's answer was lost.
    """

    failure: Failure | None = None
    code: str = ""
    receipt_id: str = ""
    may_have_arrived: bool = False

    @property
    def is_accepted(self) -> bool:
        """Return whether the provider took the message."""
        return self.failure is None

    @property
    def is_worth_retrying(self) -> bool:
        """Return whether the message failed for a reason that may pass by itself."""
        return self.failure is not None and not self.failure.is_permanent

    @property
    def reason(self) -> str:
        """Return the cause of a failure in words, with the provider's code; "" if there was none."""
        return self.failure.describe(self.code) if self.failure else ""


def send_message(
    way: str, message: Message, *, now: datetime, robot: UnitRobot | None = None, as_free_text: bool = False
) -> SendResult:
    """Send a message by SMS, e-mail, WeChat or `ROBOT`, and record the channel's health; a failure is not raised.

    The message must have been fitted (`backends.fit_message_to_backend`), unless it goes `as_free_text`: then a gateway
    with templates splits its text over as many messages as needed. `ROBOT` is the installation's, or else `robot`.
    """
    if way == Channel.SMS and not is_mobile_number(message.to):
        return SendResult(Failure.NOT_MOBILE)
    if robot and settings.MULIN_MODE == "demo":  # any visitor can give a unit a robot
        return SendResult(Failure.DEMO)

    if way == ROBOT:
        result = _try_sending(way, lambda: _post_to_robot(message, robot))
    else:
        result = _try_sending(way, lambda: _hand_to_gateway(way, message, as_free_text=as_free_text))

    channel = health.format_unit_robot_channel(robot.unit_uuid) if robot else way
    if result.failure is None:
        health.record_channel_success(channel, now)
    elif robot or way in health.list_configured_channels():  # a channel that is off has no fault to mend
        # One refused text is one failure, however many were to get it. A robot has a single recipient.
        blames_text = result.failure is Failure.CONTENT or way == ROBOT
        blamed = message.text if blames_text else message.to
        health.record_channel_failure(channel, result.failure, result.code, now, blamed=blamed)
    return result


def _try_sending(way: str, send: Callable[[], str]) -> SendResult:
    try:
        return SendResult(receipt_id=send())
    except Exception as error:  # whatever a gateway raises, its caller must go on to the next recipient
        log.warning("a message was not sent", exc_info=True, extra={"event": "gateway.failed", "kind": way})
        if isinstance(error, RefusedError):
            return SendResult(error.failure, error.code)
        if isinstance(error, backends.SettingError):
            return SendResult(Failure.NOT_SET_UP)
        if is_certificate_error(error):
            return SendResult(Failure.CERTIFICATE)
        return SendResult(Failure.NO_ANSWER, may_have_arrived=not isinstance(error, _NOT_CONNECTED))


def _post_to_robot(message: Message, unit_robot: UnitRobot | None) -> str:
    if unit_robot and not WEBHOOK.fullmatch(unit_robot.url):
        raise RefusedError.because(Failure.ROBOT_GONE)

    robot = GroupRobot(unit_robot.url, unit_robot.secret) if unit_robot else find_group_robot()
    if robot is None:
        raise RefusedError.because(Failure.NOT_SET_UP)

    robot.send(text="\n".join(filter(None, (message.text, message.link))))
    return message.key


def _hand_to_gateway(way: str, message: Message, *, as_free_text: bool) -> str:
    gateway = backends.find_channel_backend(way)
    if gateway is None:
        raise RefusedError.because(Failure.NOT_SET_UP)

    if as_free_text:
        gateway.send(to=message.to, text=message.text, key=message.key)
        return message.key
    return backends.send_through_backend(gateway, message) or message.key


def check_wechat_account() -> SendResult:
    """Ask WeChat whether it accepts the account from this server; no message is sent."""
    account = backends.load_backend(Channel.WECHAT)
    if not isinstance(account, OfficialAccount):
        return SendResult(Failure.NOT_SET_UP)

    result = _try_sending(Channel.WECHAT, lambda: account.get_access_token(renew=True))
    return SendResult(result.failure, result.code)


def has_sms_receipts() -> bool:
    """Return whether the SMS gateway can tell if a message arrived."""
    return isinstance(backends.find_channel_backend(Channel.SMS), backends.ReceiptBackend)


def fetch_sms_receipt(to: str, key: str, *, sent_at: datetime, now: datetime) -> Receipt:
    """Ask the provider whether the SMS with this key arrived; if it cannot be asked, that is not known."""
    gateway = backends.find_channel_backend(Channel.SMS)
    if not isinstance(gateway, backends.ReceiptBackend):
        return UNKNOWN_RECEIPT

    try:
        receipt = gateway.fetch_receipt(to=to, key=key, sent_at=sent_at)
    except OSError:
        log.warning("a receipt was not fetched", exc_info=True, extra={"event": "gateway.failed", "kind": Channel.SMS})
        return UNKNOWN_RECEIPT

    if receipt.is_delivered:
        health.record_message_arrival(Channel.SMS, sent_at)
    elif receipt.failure:
        health.record_channel_failure(Channel.SMS, receipt.failure, receipt.code, now, blamed=to, sent_at=sent_at)
        if health.is_channel_failing(Channel.SMS):
            return replace(receipt, failure=receipt.failure.generalise())
    return receipt
