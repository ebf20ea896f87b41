"""A message for one person: as free text, and as values for a provider's approved template."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from mulin.core.dates import ZONE
from mulin.core.notifications import links
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
from mulin.core.places.queries import find_community_of_path, find_subdistrict, get_duty_phone

CONTENT = ("title", "news", "note", "event", "when", "was", "place")
VARIABLES = ("community", "phone", "count", "number", "time", *CONTENT)
TITLED = re.compile(r"“(.+?)”：(.+)", re.DOTALL)
WILL_CALL = "有新消息，社区会联系您"


class RefusedError(OSError):
    """A provider's explicit refusal, so that it is certain that nothing arrived."""


class UndeliverableError(RefusedError):
    """A permanent delivery failure, such as a landline number or a user who does not follow the account."""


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


def _read_notification_short_version(row: Notification) -> dict[str, str]:
    """Return a notification's short form, or derive a title and news from its plain text."""
    if row.short:
        return dict(row.short)
    titled = TITLED.fullmatch(row.text)
    return {"title": titled[1], "news": titled[2]} if titled else {"news": row.text}


def _merge_short_message_versions(rows: Sequence[Notification]) -> dict[str, str]:
    """Merge the short forms of several notifications into one that omits nothing."""
    shorts = [_read_notification_short_version(row) for row in rows]
    if len(shorts) == 1:
        return shorts[0]
    title = shorts[-1].get("title", "")
    parts = []
    for one in shorts:
        own_title = one.get("title", "") if one.get("title") != title else ""
        parts += [f"{own_title}{one.get('news', '')}", one.get("note", "")]
    return {"title": title, "news": "".join(f"{part.removesuffix('。')}。" for part in parts if part)}


def compose_gateway_message(rows: Sequence[Notification], to: str) -> Message:
    """Compose one gateway message from several notifications; `news` and `note` cover them all."""
    latest = rows[-1]
    home = find_community_of_path(latest.place_path) or find_subdistrict()
    short = _merge_short_message_versions(rows)
    variables = {name: short.get(name, "") for name in CONTENT} | {
        "community": home.name if home else "",
        "phone": get_duty_phone(home),
        "count": str(len(rows)),
        "number": latest.about,
        "time": _format_time_to_minute(latest.at),
    }
    text = "\n".join(f"{row.text}（{row.about}）" if row.about else row.text for row in rows)
    # of exactly these rows: a gateway that saw the key may drop the text, and a new line must not go with it
    key = hashlib.sha256(b"".join(row.uuid.bytes for row in rows)).hexdigest()[:32]
    return Message(
        to,
        text,
        key,
        variables,
        retry=latest.tries > 1,
        form=short.get("form", TemplateKind.NEWS),
        link=links.build_message_url(latest),
        own_number=all(row.about == row.number for row in rows),
    )


def conceal_message_content(message: Message) -> Message:
    """Return a message stripped of its content and link, saying only that the community will call."""
    variables = {**message.variables, **dict.fromkeys((*CONTENT, "number"), ""), "news": WILL_CALL}
    return replace(message, text=f"{WILL_CALL}。", variables=variables, form=TemplateKind.NEWS, link="", whole=False)
