"""The first steps of every input parser: normalising width and dashes, limiting length, quoting in refusals."""

from __future__ import annotations

import re
import unicodedata
from uuid import UUID

from django.utils.functional import Promise
from django.utils.translation import gettext as _

from mulin.core.refusals import Refusal

LONGEST = 100  # characters of one value; no grammar sees more, so none can be made slow
QUOTED = 40  # characters of a text that a refusal repeats

_DASHES = str.maketrans(dict.fromkeys("—–―‐‑‒−─ー", "-"))
_INVISIBLE = re.compile("[\x00\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2064\ufe00-\ufe0f\ufeff\ud800-\udfff]")
_QUOTES = " '\"“”‘’「」"
_STOPS = "。.，,、；;"


def normalize_input(text: str) -> str:
    r"""Normalise a short typed value: one character width, one dash, no invisible signs, outer spaces or quotes.

    The full stop that a dictation ends with goes too. Not for names, and not for what somebody said: those are kept as
    they were written.

    >>> normalize_input("　ＫＫＶＫ－６６ＪＮ。"), normalize_input("“138 0000 0000”"), normalize_input("3—201\u200b")
    ('KKVK-66JN', '138 0000 0000', '3-201')
    """
    plain_text = unicodedata.normalize("NFKC", _INVISIBLE.sub("", text)).translate(_DASHES)
    plain_text = " ".join(plain_text.split())
    return plain_text.lstrip(_QUOTES).rstrip(_QUOTES + _STOPS)


def normalize_for_parsing(text: str, longest: int = LONGEST) -> str:
    """Return the `normalize_input` text in lower case, refusing one that is too long to be a single value."""
    collapsed_text = " ".join(text.split())
    if len(collapsed_text) > longest:
        raise build_invalid_input_refusal(_("“%(text)s…”过长，此处只能填写一项。"), collapsed_text)
    return normalize_input(collapsed_text).lower()


def build_invalid_input_refusal(message: str | Promise, text: str) -> Refusal:
    """Build a refusal whose message quotes the start of the input as `%(text)s`."""
    return Refusal(str(message) % {"text": " ".join(text.split())[:QUOTED]})


def parse_uuid(text: str) -> UUID | None:
    """Parse a uuid from a button value or URL, or return None if the text is not one."""
    try:
        return UUID(text)
    except ValueError:
        return None
