"""Cleaning residents' text for storage, placeholders for recordings and photos, and detecting quotations."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _

from mulin.core.refusals import Refusal
from mulin.engines.text import normal

MAX_TEXT_LENGTH = 20_000  # characters of one voice, and of one entry of a diary
RECORDING_PLACEHOLDER = "（录音）"  # stands for the text of an addition that is only a recording
PHOTO_PLACEHOLDER = "（见照片）"  # and of one that is only photos
RECORDING_PREFIX = "（录音 "  # begins that of a report
PHOTO_PREFIX = "（照片 "
ME_TOO_PREFIX = "（我也遇到了 "


def strip_unstorable_characters(raw: str) -> str:
    r"""Return text without NUL or lone surrogates, with uniform line endings and no surrounding whitespace.

    >>> strip_unstorable_characters(" 灯\x00坏了\r\n三天\ud83d ")
    '灯坏了\n三天'
    """
    without_surrogates = raw.encode("utf-8", "ignore").decode("utf-8")
    return without_surrogates.replace("\x00", "").replace("\r\n", "\n").strip()


def clean_limited_text(raw: str, most: int = MAX_TEXT_LENGTH) -> str:
    """Return text cleaned for storage, or raise a refusal if it is too long; empty text is allowed."""
    text = strip_unstorable_characters(raw)
    if len(text) > most:
        raise Refusal(_("最多 %(most)s 个字，当前 %(now)s 个字，请分条填写。") % {"most": most, "now": len(text)})
    return text


def format_recording_placeholder(number: str) -> str:
    """Return the text for an audio-only voice; it includes the number, since identical texts count as one issue.

    >>> format_recording_placeholder("GH-2026-000123-4")
    '（录音 GH-2026-000123-4）'
    """
    return f"{RECORDING_PREFIX}{number}）"


def is_recording_placeholder(text: str) -> bool:
    """Return whether a text is only a recording's placeholder, with nothing to compare or quote.

    >>> is_recording_placeholder("（录音 GH-2026-000123-4）"), is_recording_placeholder("（录音 听不清）灯坏了")
    (True, False)
    """
    return re.fullmatch(rf"{RECORDING_PREFIX}[A-Za-z0-9-]+）", text) is not None


def format_photo_placeholder(number: str) -> str:
    """Return the text for a photo-only voice; it includes the number, since identical texts count as one issue."""
    return f"{PHOTO_PREFIX}{number}）"


def format_me_too_placeholder(matter_number: str) -> str:
    """Return the text for the voice of a neighbour who only pressed 我也遇到了 on a matter."""
    return f"{ME_TOO_PREFIX}{matter_number}）"


def is_photo_placeholder(text: str) -> bool:
    return re.fullmatch(rf"{PHOTO_PREFIX}[A-Za-z0-9-]+）", text) is not None


def is_media_placeholder(text: str) -> bool:
    """Return whether a text is only the placeholder for a recording, a photo or 我也遇到了, and nobody's words.

    >>> is_media_placeholder(format_photo_placeholder("GH-2026-000123-4"))
    True
    >>> is_media_placeholder("（照片 在群里）灯坏了")
    False
    """
    return re.fullmatch(rf"(?:{RECORDING_PREFIX}|{PHOTO_PREFIX}|{ME_TOO_PREFIX})[A-Za-z0-9-]+）", text) is not None


def _keep_letters_and_digits(text: str) -> str:
    return "".join(character for character in normal(text) if character.isalnum())


def is_text_quoted_from_speaker(text: str, words: str) -> bool:
    """Return whether a text occurs in a speaker's words, ignoring spacing, punctuation and character width.

    >>> is_text_quoted_from_speaker("３号楼 灯坏了！", "我想反映一下，3号楼灯坏了，我不敢下楼。")
    True
    >>> is_text_quoted_from_speaker("楼道照明维修", "楼道灯坏了三天")
    False
    """
    return _keep_letters_and_digits(text) in _keep_letters_and_digits(words)
