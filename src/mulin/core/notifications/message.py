"""A message for one person: as free text, and as values for a provider's approved template."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from mulin.core.dates import ZONE
from mulin.core.notifications import links
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
from mulin.core.places.queries import find_community_of_path, find_subdistrict, get_duty_phone

CONTENT = ("title", "news", "note", "event", "when", "was", "place")
VARIABLES = ("community", "phone", "count", "number", "time", "token", *CONTENT)
TITLED = re.compile(r"“(.+?)”：(.+)", re.DOTALL)  # a title and its news, as in “楼道灯坏了”：已修好
WILL_CALL = "有新消息，社区会联系您"
_KEY_LENGTH = 32  # hexadecimal digits


class RefusedError(OSError):
    """A provider's explicit refusal, so that it is certain that nothing arrived; `code` is the provider's own."""

    failure = Failure.REFUSED
    code = ""

    @staticmethod
    def because(failure: Failure, code: str = "") -> RefusedError:
        """Return the error to raise for a cause: an `UndeliverableError` if that is permanent."""
        error_class = UndeliverableError if failure.is_permanent else RefusedError
        error = error_class(code or failure.value)
        error.failure = failure
        error.code = code
        return error


class UndeliverableError(RefusedError):
    """A permanent delivery failure, such as a landline number or a user who does not follow the account."""

    failure = Failure.BAD_ADDRESS


@dataclass(frozen=True)
class Receipt:
    """A provider's word on an accepted message: it was delivered, it failed, or, with neither, it is not known."""

    is_delivered: bool = False
    failure: Failure | None = None
    code: str = ""


UNKNOWN_RECEIPT = Receipt()


@dataclass(frozen=True)
class Message:
    """A message as a gateway sends it; `key` stays the same when `retry` says it may have been sent before.

    `link` opens the whole text. `whole` is false if the message only says that there is more; a worker then
    passes it on. `own_number`: the recipient holds a receipt with that `number`, so it may replace the title.
    """

    to: str
    text: str
    key: str
    variables: Mapping[str, str]
    retry: bool = False
    form: str = TemplateKind.NEWS
    link: str = ""
    whole: bool = True
    own_number: bool = False


def _format_time_to_minute(at: datetime) -> str:
    return f"{at.astimezone(ZONE):%Y-%m-%d %H:%M}"


def build_text_message(to: str, text: str, key: str, now: datetime, short: ShortMessage | None = None) -> Message:
    """Build a message from free text, such as an alarm, without using the database, which may be what failed."""
    fields = (short or ShortMessage(text, TemplateKind.ALARM)).serialize_fields()
    variables = {name: fields.get(name, "") for name in VARIABLES} | {"count": "1", "time": _format_time_to_minute(now)}
    return Message(to, text, key, variables, form=fields["form"])


def _read_notification_short_version(notification: Notification) -> dict[str, str]:
    """Return a notification's short form, or derive a title and news from its plain text."""
    if notification.short:
        return dict(notification.short)

    match = TITLED.fullmatch(notification.text)
    if match is None:
        return {"news": notification.text}
    title, news = match.groups()
    return {"title": title, "news": news}


def _merge_short_message_versions(notifications: Sequence[Notification]) -> dict[str, str]:
    """Merge the short forms of several notifications into one that omits nothing."""
    short_versions = [_read_notification_short_version(notification) for notification in notifications]
    if len(short_versions) == 1:
        return short_versions[0]

    # The latest title heads the message; any other stands before its own news.
    title = short_versions[-1].get("title", "")
    parts = []
    for version in short_versions:
        own_title = version.get("title", "")
        prefix = own_title if own_title != title else ""
        parts += [prefix + version.get("news", ""), version.get("note", "")]

    sentences = [f"{part.removesuffix('。')}。" for part in parts if part]
    return {"title": title, "news": "".join(sentences)}


def _format_text_with_reference(notification: Notification) -> str:
    return f"{notification.text}（{notification.about}）" if notification.about else notification.text


def compose_gateway_message(notifications: Sequence[Notification], to: str) -> Message:
    """Compose one gateway message from several notifications; `news` and `note` cover them all.

    A notification has two numbers. `about` is the register number of its subject, and `number` identifies its
    recipient. For the author of a report, `number` is the one printed on their receipt for that report.
    """
    latest_notification = notifications[-1]
    community = find_community_of_path(latest_notification.place_path) or find_subdistrict()
    short_version = _merge_short_message_versions(notifications)
    variables = {name: short_version.get(name, "") for name in CONTENT} | {
        "community": community.name if community else "",
        "phone": get_duty_phone(community),
        "count": str(len(notifications)),
        "number": latest_notification.about,  # the subject's number, not the recipient's
        "time": _format_time_to_minute(latest_notification.at),
    }

    text = "\n".join(_format_text_with_reference(notification) for notification in notifications)
    # The key covers exactly these rows: a gateway drops a key that it has seen, so added news needs a new key.
    uuid_bytes = b"".join(notification.uuid.bytes for notification in notifications)
    key = hashlib.sha256(uuid_bytes).hexdigest()[:_KEY_LENGTH]

    # If the two numbers are equal, the subject is the recipient's own report, which they know by that number.
    is_about_own_report = all(notification.about == notification.number for notification in notifications)

    return Message(
        to,
        text,
        key,
        variables,
        retry=latest_notification.tries > 1,
        form=short_version.get("form", TemplateKind.NEWS),
        link=links.build_message_url(latest_notification),
        own_number=is_about_own_report,
    )


def conceal_message_content(message: Message) -> Message:
    """Return a message stripped of its content and link, saying only that the community will call."""
    variables = {**message.variables, **dict.fromkeys((*CONTENT, "number"), ""), "news": WILL_CALL}
    return replace(message, text=f"{WILL_CALL}。", variables=variables, form=TemplateKind.NEWS, link="", whole=False)
