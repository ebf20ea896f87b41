"""Spreadsheet rows for the list of residents to notify."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from mulin.core.notifications.models import Channel
from mulin.core.notifications.queries import RecipientRow
from mulin.core.places.queries import get_community_title


def build_recipient_export_rows(recipients: Iterable[RecipientRow]) -> Iterator[tuple[object, ...]]:
    """Yield a header and a row for each recipient, without telephones, which are shown only one at a time."""
    yield "台账号", "姓名", "社区", "门牌", "说什么", "怎么说", "等到现在", "试过几次"
    for recipient in recipients:
        yield (
            recipient.shown_number,
            recipient.contact.name,
            get_community_title(recipient.texts[0].place_path),
            recipient.contact.door,
            "\n".join(message.text for message in recipient.texts),
            Channel(recipient.way).label,
            recipient.since,
            recipient.tries,
        )
