"""Validation rules for diary entries, as pure functions."""

from __future__ import annotations

import hashlib
import re
from datetime import UTC, date, datetime, timedelta

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.text_cleaning import clean_limited_text
from mulin.core.refusals import Refusal

EDIT_WINDOW = timedelta(days=1)
CLOCK_TOLERANCE = timedelta(minutes=5)  # how far a phone's clock may run fast
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
MAX_ENTRY_AGE = timedelta(days=365 * 60)
FORMS_OF_ADDRESS = "奶奶|爷爷|婆婆|公公|阿姨|叔叔|伯伯|大爷|大妈|大叔|大姐|大哥|师傅|老师|先生|女士|嫂|家"
WITH_WHOM = frozenset({"together"})
WITH_DAY = frozenset({"watched"})


def clean_entry_text(text: str) -> str:
    """Return a diary text normalised for storage; refuse an empty one."""
    cleaned_text = clean_limited_text(text)
    if not cleaned_text:
        raise Refusal(_("请填写情况记录。"))
    return cleaned_text


def compute_text_digest(text: str) -> str:
    """Return a text's SHA-256, by which a form detects that the text changed after it was opened."""
    return hashlib.sha256(text.encode()).hexdigest()


def format_diary_version_id(at: datetime) -> str:
    """Return the id of an entry's version: its writing time in microseconds since 1970.

    >>> from datetime import UTC
    >>> format_diary_version_id(datetime(2026, 3, 2, 4, 0, 0, 7000, tzinfo=UTC))
    '1772424000007000'
    """
    return str((at - EPOCH) // timedelta(microseconds=1))


def validate_diary_entry_time(heard_at: datetime, now: datetime) -> None:
    """Refuse an entry's time if it is in the future or implausibly old."""
    if heard_at > now + CLOCK_TOLERANCE:
        raise Refusal(_("时间不能晚于当前时间。"))
    if heard_at < now - MAX_ENTRY_AGE:
        raise Refusal(_("时间过早，请核对年份。"))


def validate_diary_issue_resolution(way: str, whom: str, due_on: date | None) -> None:
    """Refuse a diary issue marked as solved jointly without a partner, or as tracked without a deadline."""
    if way in WITH_WHOM and not whom.strip():
        raise Refusal(_("选择协调解决时，请填写协调对象。"))
    if way in WITH_DAY and due_on is None:
        raise Refusal(_("选择限期督办时，请填写督办期限。"))


def can_edit_entry_text(received_at: datetime, now: datetime) -> bool:
    """Return whether a diary entry's text is still within its editing window.

    >>> from datetime import UTC
    >>> noon = datetime(2026, 3, 2, 4, tzinfo=UTC)
    >>> can_edit_entry_text(noon, noon + timedelta(hours=24))
    True
    >>> can_edit_entry_text(noon, noon + timedelta(hours=24, seconds=1))
    False
    """
    return now - received_at <= EDIT_WINDOW


def is_name_mentioned(name: str, text: str) -> bool:
    """Return whether a text mentions somebody of this name, in full or by a neighbourly form of address.

    >>> is_name_mentioned("王桂芳", "3-201 王奶奶 水管漏")
    True
    >>> is_name_mentioned("王桂芳", "老王说水管漏")
    True
    >>> is_name_mentioned("王桂芳", "李奶奶 水管漏")
    False
    """
    if not name:
        return False
    surname = re.escape(name[0])  # 王奶奶
    compound_surname = re.escape(name[:2])  # 欧阳奶奶
    neighbourly_address = f"(?:{surname}|{compound_surname})(?:{FORMS_OF_ADDRESS})|[老小]{surname}"
    return name in text or re.search(neighbourly_address, text) is not None
