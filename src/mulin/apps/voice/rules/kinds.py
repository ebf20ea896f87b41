"""Ranking the kinds of problem by the words that the office gave each.

A phrase such as 楼道/楼梯+灯 is found where one alternative of each part stands close to the others. The more of a
report a phrase explains, the more it counts, so 加装电梯 beats 电梯.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Mapping
from functools import lru_cache
from typing import NamedTuple

_READ_CHARACTERS = 400  # what a long letter says later is seldom its subject
_LONGEST_SHORT_REPORT = 100  # characters; a longer one is a letter, which names many things in passing
_NEARNESS = 12  # characters between the parts of a phrase
_LATIN_WORD_WEIGHT = 2  # as much as a Chinese word of two characters
_SENTENCE_END = re.compile(r"[。！？!?\n]")


class KindMatch(NamedTuple):
    """A kind that a text speaks of: the weight of its best phrase, how many were found, and where the first is."""

    code: str
    weight: int
    phrase_count: int
    position: int


@lru_cache(maxsize=2048)
def _compile_part(part: str) -> re.Pattern[str]:
    alternatives = sorted(filter(None, part.lower().split("/")), key=len, reverse=True)
    # A Latin word must begin where it is found, or "tree" would be read in "street".
    patterns = [f"(?<![a-z]){re.escape(word)}" if word.isascii() else re.escape(word) for word in alternatives]
    return re.compile("|".join(patterns))


def _weigh_word(word: str) -> int:
    return _LATIN_WORD_WEIGHT if word.isascii() else len(word)


def _is_near(text: str, first: re.Match[str], other: re.Match[str]) -> bool:
    earlier, later = sorted((first, other), key=re.Match.start)
    if earlier.end() > later.start():  # one character cannot be two parts
        return False
    between = text[earlier.end() : later.start()]
    return len(between) <= _NEARNESS and not _SENTENCE_END.search(between)


def _find_phrase(text: str, phrase: str) -> tuple[int, int] | None:
    """Return a phrase's weight and position in a text, or None."""
    parts = [_compile_part(part) for part in phrase.split("+") if part.strip("/")]
    if not parts:
        return None

    first_part, *further_parts = parts
    for first in first_part.finditer(text):
        further_words = [
            next((other[0] for other in part.finditer(text) if _is_near(text, first, other)), "")
            for part in further_parts
        ]
        if all(further_words):
            return sum(map(_weigh_word, [first[0], *further_words])), first.start()
    return None


def rank_kinds(text: str, words_by_kind: Mapping[str, str]) -> list[KindMatch]:
    """Return the kinds whose words a text has, the likeliest first.

    >>> [match.code for match in rank_kinds("我们想加装电梯", {"fault": "电梯", "new": "加装/增设+电梯", "dog": "狗"})]
    ['new', 'fault']
    """
    opening = text[:_READ_CHARACTERS].lower()
    matches = []
    for code, words in words_by_kind.items():
        found = list(filter(None, (_find_phrase(opening, phrase) for phrase in words.split())))
        if found:
            weights, positions = zip(*found, strict=True)
            matches.append(KindMatch(code, max(weights), len(found), min(positions)))

    if len(text) > _LONGEST_SHORT_REPORT:
        matches = [match for match in matches if match.phrase_count > 1 and match.position < _LONGEST_SHORT_REPORT]
    return sorted(matches, key=lambda match: (-match.weight - match.phrase_count, match.position))


def normalize_phrases(typed: str) -> str:
    """Return a kind's words as they are stored, however the marks between them were typed.

    >>> normalize_phrases("路灯、楼道／楼梯 ＋ 灯")
    '路灯 楼道/楼梯+灯'
    """
    joined = re.sub(r"\s*([+/])\s*", r"\1", unicodedata.normalize("NFKC", typed))
    return " ".join(re.split(r"[\s、,;]+", joined)).strip()
