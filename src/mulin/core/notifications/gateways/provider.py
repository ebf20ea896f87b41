"""Code shared by the gateways: provider accounts from the settings, and JSON requests over HTTPS."""

from __future__ import annotations

import json
import logging
import re
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from datetime import datetime
from http.client import HTTPException
from typing import Any
from urllib.request import HTTPHandler, HTTPSHandler, OpenerDirector, ProxyHandler, Request, UnknownHandler, urlopen

from django.utils import timezone

from mulin.core.notifications.backends import SettingError
from mulin.core.notifications.channel_settings import get_gateway_setting
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.gateways import template_filling
from mulin.core.notifications.gateways.template_filling import Template
from mulin.core.notifications.message import VARIABLES, Message, RefusedError, UndeliverableError, build_text_message
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
from mulin.core.tls import build_tls_context

TIMEOUT = 10  # seconds
# What SMS providers refuse in a variable: a web address, a host name, an IP address, a mobile number.
UNSENDABLE = re.compile(
    r"[a-z]+://[!-~]*"
    r"|[a-z0-9_@-]+(?:[.．][a-z0-9-]+)*[.．](?:[a-z]{2,}|中国)(?:[:/][!-~]*)?"
    r"|[\u4e00-\u9fff][.．](?:cn|com|net|org|中国)"
    r"|[0-9]{1,3}(?:\.[0-9]{1,3}){3}"
    r"|(?<![0-9])1[3-9][0-9]{9}(?![0-9])",
    re.IGNORECASE,
)
_ERROR_CODE = re.compile(r"(?!.*[0-9]{7})[A-Za-z0-9_.:-]{1,60}")
log = logging.getLogger(__name__)


def get_required_gateway_setting(name: str) -> str:
    """Return a gateway setting; raise SettingError if it is empty."""
    value = get_gateway_setting(name)
    if not value:
        raise SettingError(f"请设 {name}。", f"Set {name}.")
    return value


def read_credentials(prefix: str) -> tuple[str, str]:
    """Return the ID and the secret of a provider's account; raise SettingError if one is missing."""
    return get_required_gateway_setting(f"{prefix}_ID"), get_required_gateway_setting(f"{prefix}_SECRET")


class TemplateGateway(ABC):
    """Base class of gateways whose provider takes only approved templates, not free text."""

    @abstractmethod
    def send_template(self, message: Message) -> str | None:
        """Send a message through a template, or raise OSError; return the provider's id for it, if it needs one."""

    def send(self, *, to: str, text: str, key: str) -> None:
        """Send free text through the general template, as its `news` variable."""
        self.send_template(build_text_message(to, text, key, timezone.now()))


class Account:
    """A provider's credentials and templates, read from the settings that begin with `prefix`.

    The general template (`NEWS`) is required; another kind has its own only if a setting names it.
    """

    def __init__(self, prefix: str) -> None:
        self.id, self.secret = read_credentials(prefix)
        self.templates = {str(TemplateKind.NEWS): _read_message_template_settings(prefix, suffix="")}
        for kind in set(TemplateKind) - {TemplateKind.NEWS}:
            setting_names = (f"{prefix}_TEMPLATE_{kind.name}", f"{prefix}_VARIABLES_{kind.name}")
            if any(get_gateway_setting(name) for name in setting_names):
                self.templates[kind] = _read_message_template_settings(prefix, suffix=f"_{kind.name}")

        self.template = self.templates[TemplateKind.NEWS].code
        self.variables = self.templates[TemplateKind.NEWS].variables

    def values(self, message: Message, limit: Callable[[str], int]) -> dict[str, str]:
        """Return the general template's variables within `limit`; raise UndeliverableError if text is lost."""

        def is_within_limit(name: str, _ours: str, value: str) -> bool:
            return len(value) <= limit(name)

        general_template = self.templates[TemplateKind.NEWS]
        fitted_message = template_filling.fit_message_to_template(
            message, {TemplateKind.NEWS: general_template}, is_within_limit, opens_link=False
        )
        if message.whole and not fitted_message.whole:  # `whole`: nothing of the text was left out
            raise UndeliverableError("the template cannot carry the message")
        return template_filling.fill_template_variables(fitted_message, general_template, is_within_limit)


def parse_template_variables(text: str) -> dict[str, str]:
    """Return Mulin's variable for each of a template's, from a list such as "thing1:title,news"."""
    variables = {}
    for pair in re.findall(r"[^,，、\s]+", re.sub(r"\s*[:：]\s*", ":", text)):
        # "thing1:news" maps the provider's name to Mulin's; a single name stands for both.
        names = pair.split(":")
        providers_name = names[0]
        our_name = names[-1]
        variables[providers_name] = our_name
    return variables


def _read_message_template_settings(prefix: str, suffix: str) -> Template:
    code = get_required_gateway_setting(f"{prefix}_TEMPLATE{suffix}")
    setting_name = f"{prefix}_VARIABLES{suffix}"

    variables = parse_template_variables(get_required_gateway_setting(setting_name))
    if not set(variables.values()) <= set(VARIABLES):
        known_names = ", ".join(VARIABLES)
        raise SettingError(f"{setting_name} 中只能使用 {known_names}。", f"{setting_name} can use only {known_names}.")
    return Template(code, variables, is_event_specific=bool(suffix))


class FittingGateway(TemplateGateway):
    """A template gateway that knows which values its provider accepts."""

    account: Account
    opens_link = False

    @staticmethod
    @abstractmethod
    def accepts(name: str, ours: str, value: str) -> bool:
        """Return whether the provider accepts the value for its variable `name`, which Mulin calls `ours`."""

    def fit(self, message: Message) -> Message:
        """Return the message as fitted to a template; its `whole` flag is false if anything was left out."""
        return template_filling.fit_message_to_template(
            message, self.account.templates, self.accepts, opens_link=self.opens_link
        )

    def fill(self, message: Message) -> tuple[str, dict[str, str]]:
        """Return the template's code and variables for a fitted message."""
        template = self.account.templates.get(message.form) or self.account.templates[TemplateKind.NEWS]
        return template.code, template_filling.fill_template_variables(message, template, self.accepts)

    def _build_alarm_message(self, to: str, text: str, key: str, now: datetime) -> Message:
        """Fit an alarm's text into the variable `news`, or into `title` if only there it fits whole.

        The operator chooses a template's variables, so it may have a `title` but no `news`, or more room in `title`.
        """
        as_news = self.fit(build_text_message(to, text, key, now))

        title = text.removesuffix("。")  # fitting drops a final full stop from `news`, but not from `title`
        title_only = ShortMessage(news="", form=TemplateKind.ALARM, title=title)
        as_title = self.fit(build_text_message(to, text, key, now, short=title_only))
        if as_title.whole and not as_news.whole:
            return as_title
        return as_news

    def send(self, *, to: str, text: str, key: str) -> None:
        """Send free text in full, split over as many messages as needed.

        Notifications to residents go through `send_template`; the free text that comes here is an alarm for the
        server's operator. If a notification does not fit, it is shortened and a worker passes on the rest. Nobody does
        that for an alarm, so nothing of it may be left out for lack of room.
        """
        now = timezone.now()

        def fits(piece: str) -> bool:
            return self._build_alarm_message(to, piece, key, now).whole

        text = UNSENDABLE.sub("（略）", text)
        pieces = [text]
        if fits("无"):  # splitting is no use if not even one character fits
            pieces = template_filling.split_text_to_fit(text, fits)

        for index, piece in enumerate(pieces):
            piece_key = f"{key}-{index}" if index else key  # a gateway sends each key only once
            self.send_template(self._build_alarm_message(to, piece, piece_key, now))


def build_provider_opener(url: str, *, uses_proxy: bool = True) -> OpenerDirector:
    """Return an opener that follows no redirect, and returns an answer of any status."""
    opener = OpenerDirector()
    transport = HTTPSHandler(context=build_tls_context()) if url.lower().startswith("https:") else HTTPHandler()
    proxy = ProxyHandler() if uses_proxy else ProxyHandler({})
    for handler in (proxy, transport, UnknownHandler()):
        opener.add_handler(handler)
    return opener


def request_provider_json(
    url: str, body: bytes | None = None, headers: Mapping[str, str] | None = None
) -> dict[str, Any]:
    """Return a provider's JSON response whatever its status, or raise OSError; POST if there is a body."""
    try:
        request = Request(url, body, dict(headers or {}))  # noqa: S310 - fixed hosts
        with build_provider_opener(url).open(request, timeout=TIMEOUT) as response:
            return dict(json.load(response))
    except (HTTPException, ValueError, TypeError) as error:
        raise OSError("the provider's answer cannot be read") from error


def download_from_provider(url: str, largest: int) -> bytes:
    """Return a response body; raise OSError if it is cut off, UndeliverableError if over `largest` bytes."""
    try:
        with urlopen(url, timeout=TIMEOUT, context=build_tls_context()) as response:  # noqa: S310 - fixed hosts
            content: bytes = response.read(largest + 1)  # one byte more shows that it is too large
            announced_length = int(response.headers.get("Content-Length", 0))
    except (HTTPException, ValueError) as error:
        raise OSError("the provider's answer cannot be read") from error

    if len(content) > largest:
        raise UndeliverableError("the file is too large")
    if len(content) < announced_length:
        raise OSError("the provider's answer broke off")

    return content


def read_provider_code(code: object) -> str:
    """Return a provider's error code if it looks like one, else "": anything longer may quote a message or a number."""
    return str(code) if code is not None and _ERROR_CODE.fullmatch(str(code)) else ""


def log_provider_refusal(code: object, *, final: bool = False, failure: Failure | None = None) -> OSError:
    """Log a provider's error code and return the exception to raise.

    Without a known `failure`, a `final` refusal is put down to the recipient's address, and any other is retried.
    The provider's text is not logged: it may quote the message.
    """
    log.warning("the provider refused: %s", code, extra={"event": "gateway.refused", "kind": str(code)[:60]})
    usual_failure = Failure.BAD_ADDRESS if final else Failure.REFUSED
    return RefusedError.because(failure or usual_failure, read_provider_code(code))
