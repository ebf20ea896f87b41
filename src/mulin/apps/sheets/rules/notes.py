"""A form's notes. They are shown to the worker, who says what follows from them; their words are never interpreted."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Collection, Iterable

from mulin.apps.sheets.rules.setup import Slot
from mulin.core.parsing import normalize_input

_DIGEST_LENGTH = 12
_GAP = re.compile(r"\s{2,}|[_＿\n]+")
_EMPTY_LABELS = re.compile(r"(?:[^\s:,;。]{1,14}: ?)+")
_NO_TEXT = re.compile(r"[\d\W年月日]*")
_COUNT_ENDING = re.compile("(?<=..)(?:总?[人户]?数量?)$")
_LABELLED_VALUE = re.compile(r"(?P<label>[^\s:(]+)(?:\([^()]*\))?: ?(?P<value>[^:,;。]*)")


def _split_note(text: str) -> list[str]:
    return [normalize_input(piece).strip() for piece in _GAP.split(text)]


def hash_note(text: str, blank_labels: Collection[str]) -> list[str]:
    """Return the digests of what a text says. An empty label says nothing, nor does one of the `blank_labels`."""
    digests = []
    for piece in _split_note(text):
        is_blank = any(label in blank_labels for label, _value in list_labelled_values(piece))
        if not (is_blank or _EMPTY_LABELS.fullmatch(piece) or _NO_TEXT.fullmatch(piece)):
            digests.append(hashlib.sha256(piece.encode(errors="replace")).hexdigest()[:_DIGEST_LENGTH])
    return digests


def list_labelled_values(text: str) -> list[tuple[str, str]]:
    """Return each label in a text with what stands after it.

    >>> list_labelled_values("填报单位（盖章）：桂花新村    填报日期：2026年7月5日")
    [('填报单位', '桂花新村'), ('填报日期', '2026年7月5日')]
    """
    matches = map(_LABELLED_VALUE.fullmatch, _split_note(text))
    return [(match["label"], match["value"]) for match in matches if match]


def find_sentences_about(slot: Slot, notes: Iterable[str]) -> str:
    """Return the sentences in which a slot's heading occurs, to be shown beside it."""
    name = _COUNT_ENDING.sub("", slot.heading)  # 老年人总数 becomes 老年人
    sentences = (sentence.strip() for note in notes for sentence in re.split("(?<=[。；;\n])", note))
    return "".join(sentence for sentence in sentences if len(name) > 1 and name in normalize_input(sentence))
