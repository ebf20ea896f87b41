"""How words reach the residents of the simulated year: two gateways that fail, a worker, and their own pages."""

from __future__ import annotations

from collections.abc import Callable
from typing import ClassVar

from mulin.core.notifications.gateways.aliyun import AliyunSms
from mulin.core.notifications.message import Message, RefusedError

SETTINGS = {
    "MULIN_SMS": f"{__name__}:Sms",
    "MULIN_EMAIL": f"{__name__}:Mail",
    "MULIN_GATEWAYS": {
        **{f"MULIN_SMS_{name}": "x" for name in ("ID", "SECRET", "SIGN", "TEMPLATE")},
        "MULIN_SMS_VARIABLES": "title,news,note",
    },
}


class Network:
    """Set by the street: whether the next sending `works`, is `refused`, is `lost`, or arrives `unconfirmed`."""

    fate: ClassVar[Callable[[], str]]
    arrive: ClassVar[Callable[[str, list[str]], None]]

    @classmethod
    def carry(cls, to: str, messages: list[str]) -> None:
        outcome = cls.fate()
        if outcome in {"works", "unconfirmed"}:
            cls.arrive(to, messages)
        if outcome == "refused":
            raise RefusedError
        if outcome != "works":
            raise TimeoutError


class Sms(AliyunSms):
    """The real gateway adapter; the resident reads only what the template's variables hold."""

    def send_template(self, message: Message) -> None:
        _code, values = self.fill(message)
        Network.carry(message.to, ["{title}：{news}。{note}".format(**values)])


class Mail:
    def __init__(self, _way: str) -> None:
        pass

    def send(self, *, to: str, text: str, key: str) -> None:
        Network.carry(to, text.splitlines())
