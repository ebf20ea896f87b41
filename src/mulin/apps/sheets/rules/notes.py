"""A form's notes. They are shown to the worker, who says what follows from them; their words are never interpreted."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Collection, Iterable, Sequence

from mulin.apps.sheets.rules.setup import Slot
from mulin.core.parsing import normalize_input

_LABEL = ":"  # in front of the digest of a label that stood empty, such as 填表人：
_DIGEST_LENGTH = 12
_GAP = re.compile(r"\s{2,}|[_＿\n]+")
_EMPTY_LABELS = re.compile(r"(?:[^\s:,;。]{1,14}: ?)+")
_FILLED_LABEL = re.compile(r"([^\s:]+:)[^,;。]{1,20}")
_NO_TEXT = re.compile(r"[\d\W年月日]*")
_COUNT_ENDING = re.compile("(?<=..)(?:总?[人户]?数量?)$")


def _hash_text(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:_DIGEST_LENGTH]


def hash_note(text: str, slots: Sequence[Slot], confirmed: Collection[str]) -> list[str]:
    """Return the digests of a text's pieces. A label that was `confirmed` while empty is the same once it is filled."""
    blank_labels = {head for slot in slots if slot.blank for head in slot.heads}
    digests = []
    for piece in (normalize_input(piece).strip() for piece in _GAP.split(text)):
        filled = _FILLED_LABEL.fullmatch(piece)
        if _EMPTY_LABELS.fullmatch(piece):
            digests += [_LABEL + _hash_text(label) for label in re.findall(r"[^\s:]+:", piece)]
        elif filled and _LABEL + _hash_text(filled[1]) in confirmed:
            digests.append(_LABEL + _hash_text(filled[1]))
        elif not _NO_TEXT.fullmatch(piece) and piece.partition(":")[0] not in blank_labels:
            digests.append(_hash_text(piece))
    return digests


def keep_statements(digests: Iterable[str]) -> set[str]:
    """Keep the digests of what a form says, without those of the labels that it asks to be filled."""
    return {digest for digest in digests if not digest.startswith(_LABEL)}


def find_sentences_about(slot: Slot, notes: Iterable[str]) -> str:
    """Return the sentences in which a slot's heading occurs, to be shown beside it."""
    name = _COUNT_ENDING.sub("", slot.heading)  # 老年人总数 becomes 老年人
    sentences = (sentence.strip() for note in notes for sentence in re.split("(?<=[。；;\n])", note))
    return "".join(sentence for sentence in sentences if len(name) > 1 and name in normalize_input(sentence))
