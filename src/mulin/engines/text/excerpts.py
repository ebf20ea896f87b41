"""Search result excerpts: the part of a text around the matched words, with the matches marked."""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache
from typing import NamedTuple

from mulin.engines.text.tokens import normal

EXCERPT_LENGTH = 60  # characters shown in all, when there are more
CHARS_BEFORE_MATCH = 15  # of them before the first word found
ELLIPSIS = "…"


class ExcerptPart(NamedTuple):
    """A run of characters in an excerpt, and whether it matches a search word."""

    text: str
    found: bool


@lru_cache(maxsize=20_000)
def _normalize_character(character: str) -> str:
    return " " if character.isspace() else normal(character)


def find_match_spans(text: str, words: Sequence[str]) -> list[tuple[int, int]]:
    """Return the non-overlapping (start, end) positions of the search words in a text.

    Parameters
    ----------
    text
        As it was written.
    words
        Normal forms, as `tokens.query` gives them. A word that only a composition of several characters makes is
        found by a search but not shown.

    Examples
    --------
    >>> find_match_spans("三单元ＡＢＣ路灯", ("abc", "灯"))
    [(3, 6), (7, 8)]

    """
    normalized_chars = []
    origins = []  # for each normalised character, its position in `text`
    for position, character in enumerate(text):
        for normalized_char in _normalize_character(character):
            normalized_chars.append(normalized_char)
            origins.append(position)

    normalized_text = "".join(normalized_chars)
    hits = []
    for word in filter(None, words):
        first = normalized_text.find(word)
        while first >= 0:
            last = first + len(word) - 1
            hits.append((origins[first], origins[last] + 1))
            first = normalized_text.find(word, last + 1)

    merged_spans: list[tuple[int, int]] = []
    for start, stop in sorted(hits):
        if merged_spans and start <= merged_spans[-1][1]:
            last_start, last_stop = merged_spans[-1]
            merged_spans[-1] = (last_start, max(stop, last_stop))
        else:
            merged_spans.append((start, stop))

    return merged_spans


def build_search_excerpt(text: str, words: Sequence[str], around: int = EXCERPT_LENGTH) -> list[ExcerptPart]:
    """Return the text around the first match as marked parts, with an ellipsis wherever it was cut.

    Examples
    --------
    >>> for part in build_search_excerpt("路灯坏了", ("灯",)):
    ...     print(part)
    ExcerptPart(text='路', found=False)
    ExcerptPart(text='灯', found=True)
    ExcerptPart(text='坏了', found=False)
    >>> "".join(piece.text for piece in build_search_excerpt("一" * 100 + "灯" + "二" * 100, ("灯",), around=6))
    '…一灯二二二二…'

    """
    hits = find_match_spans(text, words)
    start = 0
    stop = len(text)
    if stop > around:
        first_match_start, _first_match_stop = hits[0] if hits else (0, 0)
        lead_in = min(CHARS_BEFORE_MATCH, around // 4)
        latest_start = len(text) - around
        start = max(0, min(first_match_start - lead_in, latest_start))
        stop = start + around

    pieces = [ExcerptPart(ELLIPSIS, found=False)] if start else []
    position = start
    for hit_start, hit_stop in hits:
        left = max(hit_start, start)
        right = min(hit_stop, stop)
        if left >= right:
            continue

        if position < left:
            pieces.append(ExcerptPart(text[position:left], found=False))
        pieces.append(ExcerptPart(text[left:right], found=True))
        position = right

    if position < stop:
        pieces.append(ExcerptPart(text[position:stop], found=False))
    if stop < len(text):
        pieces.append(ExcerptPart(ELLIPSIS, found=False))
    return pieces
