"""Publishing the material of agenda items, and a meeting's notice with proof of its posting."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.meetings import rules
from mulin.core.meetings.actions.scheduling import clean_long_text, clean_required_line
from mulin.core.meetings.actions.transition import MeetingTransaction, meeting_transaction
from mulin.core.records.attachments import create_attachment
from mulin.core.records.models import Attachment

LONGEST_WHERE = 200
NOTICE = "notice"  # the role of the photo


def format_agenda_attachment_role(order: int) -> str:
    """Return the attachment role under which an agenda item's files are stored."""
    return f"material-{order}"


def _store_public_attachment(locked: MeetingTransaction, content: bytes, role: str) -> str:
    return create_attachment(
        locked.meeting.thread, content, role=role, audience=Attachment.PUBLIC, now=locked.writer.now
    ).sha256


def record_notice_posted(
    *,
    number: str,
    posted_at: datetime,
    where: str,
    by: Viewer,
    now: datetime,
    photo: bytes | None = None,
    key: str = "",
) -> rules.MeetingState:
    """Record where and when a meeting's notice was posted; `photo` shows it on the wall."""
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            sha256 = _store_public_attachment(locked, photo, NOTICE) if photo else ""
            clean_where = clean_required_line(where, LONGEST_WHERE, _("请填写张贴位置。"))
            locked.apply_entry(
                "notice_posted", {"posted_at": posted_at.isoformat(), "where": clean_where, "photo": sha256}
            )
        return locked.state


def publish_agenda_item_material(
    *,
    number: str,
    order: int,
    by: Viewer,
    now: datetime,
    text: str = "",
    files: Sequence[bytes] = (),
    handed_at: datetime | None = None,
    key: str = "",
) -> rules.MeetingState:
    """Publish the reading material for an agenda item.

    `handed_at` is when the voters already received it on paper. If it is later than the procedure allows,
    the item may be discussed but not voted on.
    """
    clean_text = clean_long_text(text)
    handover_payload = {"handed_at": handed_at.isoformat()} if handed_at else {}
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            role = format_agenda_attachment_role(order)
            file_hashes = [_store_public_attachment(locked, content, role) for content in files]
            locked.apply_entry(
                "material_sent", {"order": order, "text": clean_text, "files": file_hashes, **handover_payload}
            )
        return locked.state
