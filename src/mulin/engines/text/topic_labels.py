"""Labels for a group of messages: the phrases that its messages share and other messages lack.

A phrase counts as a word if the characters before and after it vary (accessor variety). It is distinctive if its
characters have a high weight in the group's centre, which is the sum of the TF-IDF vectors of the group's messages.

Source: Feng, Chen, Deng and Zheng, "Accessor variety criteria for Chinese word extraction", Computational
Linguistics 30 (2004).
"""

from __future__ import annotations

import math
import re
from collections import Counter
from collections.abc import Iterator, Sequence

import numpy as np
import numpy.typing as npt

from mulin.engines.text.ngrams import extract_ngrams
from mulin.engines.text.tfidf import hash_ngrams

_MAX_PHRASE_LENGTH = 8
_WEAK_WEIGHT_SHARE = 0.1  # of the strongest character
_MIN_TEXT_SHARE = 0.2  # of the texts must share a piece
_DISTRICT_SUFFIX = re.compile(r"[市区县](?![民场城长域])")  # the end of a district's name
_FUNCTION_WORDS = frozenset("的了是在个也都就还很我你他")  # a name never begins or ends with one of these
_PLACE_SUFFIXES = "小区|新城|家园|花园|公寓|社区|街道|广场|公园|市场|学校|小学|中学|医院|[苑村镇]"
# A whole phrase with any ending of a place (桂花里), or else its start up to an unmistakable one (银杏苑).
_LEADING_PLACE_NAME = re.compile(rf".+({_PLACE_SUFFIXES}|[组乡路街巷桥府园里楼栋])$|.+({_PLACE_SUFFIXES})")


def find_shared_phrases(
    texts: Sequence[str], columns: npt.NDArray[np.int64], centre: npt.NDArray[np.float64], most: int
) -> list[str]:
    """Return the most distinctive phrases that a group of texts have in common.

    Parameters
    ----------
    texts
        Compact texts.
    columns : ndarray of int64, ascending
        The hashed n-grams of the group's centre.
    centre : ndarray of float64, the same shape
        Their weights.
    most
        How many pieces to give.

    Returns
    -------
    list of str
        Pieces of two to eight characters, the weightiest first, none inside an earlier one.

    """
    character_weights = [_weigh_characters_by_topic_relevance(text, columns, centre) for text in texts]
    remaining_texts = list(texts)
    phrases: list[str] = []
    while len(phrases) < most:
        phrase = _pick_best_topic_phrase(remaining_texts, character_weights, allow_fragment=not phrases)
        if not phrase:
            break
        if not any(phrase in earlier_phrase for earlier_phrase in phrases):
            phrases.append(phrase)
        # Mask the phrase without changing the length, so that the weights still line up with the text.
        remaining_texts = [text.replace(phrase, "\n" * len(phrase)) for text in remaining_texts]

    return phrases


def _measure_phrase_varieties(texts: Sequence[str], spans_by_text: Sequence[list[tuple[int, int]]]) -> dict[str, int]:
    """Return each phrase's variety: how many different characters precede it, or follow it if those are fewer.

    A whole word such as 路灯 stands between many different characters, but the fragment 桂花 of 桂花里 is always
    followed by 里.
    """
    left_neighbours: dict[str, set[str]] = {}
    right_neighbours: dict[str, set[str]] = {}
    for text_index, (text, spans) in enumerate(zip(texts, spans_by_text, strict=True)):
        # The edge of a text, or of a chosen phrase (masked with newlines), is a sure boundary of a word. So it counts
        # as a different neighbour in each text, and a word that begins every text still has variety.
        edge = f"edge of text {text_index}"
        for start, end in spans:
            is_at_left_edge = start == 0 or text[start - 1] == "\n"
            is_at_right_edge = end == len(text) or text[end] == "\n"
            phrase = text[start:end]
            left_neighbours.setdefault(phrase, set()).add(edge if is_at_left_edge else text[start - 1])
            right_neighbours.setdefault(phrase, set()).add(edge if is_at_right_edge else text[end])

    return {phrase: min(len(left_neighbours[phrase]), len(right_neighbours[phrase])) for phrase in left_neighbours}


def _measure_shared_phrases(
    texts: Sequence[str], character_weights: Sequence[npt.NDArray[np.float64]]
) -> tuple[dict[str, float], dict[str, int]]:
    """Return each phrase's weight summed over the texts, and the variety of those that enough texts share."""
    spans_by_text = [
        list(_iter_phrase_candidates(text, weights)) for text, weights in zip(texts, character_weights, strict=True)
    ]

    # A phrase is weighed and counted once for each text that has it.
    phrase_weights: dict[str, float] = {}
    text_counts: Counter[str] = Counter()
    for text, weights, spans in zip(texts, character_weights, spans_by_text, strict=True):
        phrases_in_text: set[str] = set()
        for start, end in spans:
            phrase = text[start:end]
            if phrase not in phrases_in_text:
                phrases_in_text.add(phrase)
                phrase_weights[phrase] = phrase_weights.get(phrase, 0.0) + float(weights[start:end].sum())
        text_counts.update(phrases_in_text)

    # A phrase is shared if at least two texts, and a fifth of all, have it. If there is only one text, that is enough.
    min_text_count = 1 if len(texts) == 1 else max(2, _MIN_TEXT_SHARE * len(texts))
    varieties = _measure_phrase_varieties(texts, spans_by_text)
    shared_varieties = {phrase: varieties[phrase] for phrase, count in text_counts.items() if count >= min_text_count}
    return phrase_weights, shared_varieties


def _pick_best_topic_phrase(
    texts: Sequence[str], character_weights: Sequence[npt.NDArray[np.float64]], *, allow_fragment: bool
) -> str:
    """Return the phrase scoring highest by weight times log(variety), or an empty one.

    If no phrase has any variety, all are fragments of one sentence; one is returned only with `allow_fragment`.
    """
    phrase_weights, varieties = _measure_shared_phrases(texts, character_weights)
    scores = {
        phrase: phrase_weights[phrase] * math.log(variety) for phrase, variety in varieties.items() if variety > 1
    }
    if not scores and allow_fragment:
        scores = {phrase: phrase_weights[phrase] for phrase in varieties}
    return min(scores, key=lambda phrase: (-scores[phrase], phrase), default="")  # the text breaks ties


def _iter_phrase_candidates(text: str, weights: npt.NDArray[np.float64]) -> Iterator[tuple[int, int]]:
    """Yield the start and end of each piece of two or more characters that could be a word of the topic."""
    is_weak = weights <= _WEAK_WEIGHT_SHARE * weights.max()  # such a character has little to do with the topic
    for start in range(len(text)):
        # 市, 区 or 县 usually ends the name before it (西湖区), so it starts no phrase, except in words such as 市场.
        if text[start] in _FUNCTION_WORDS or _DISTRICT_SUFFIX.match(text, start):
            continue
        is_inside_ascii_run = start > 0 and text[start - 1 : start + 1].isascii()  # such as the 2 of "A12"
        if is_inside_ascii_run:
            continue

        for end in range(start + 1, min(start + _MAX_PHRASE_LENGTH, len(text)) + 1):
            last_character = text[end - 1]
            if is_weak[end - 1] or not last_character.isalnum():
                break
            # 一 (one) can begin a name, as in 一号楼. At the end it is usually the start of the next word, as in 一直.
            may_end_phrase = last_character not in _FUNCTION_WORDS and last_character != "一"
            if end - start > 1 and may_end_phrase:
                yield start, end


def guess_place_name(piece: str) -> str:
    """Return the place name that a phrase is or begins with, judged by typical endings; empty if there is none.

    Examples
    --------
    >>> guess_place_name("桂花里小区"), guess_place_name("银杏苑电梯"), guess_place_name("捆绑销售")
    ('桂花里小区', '银杏苑', '')
    """
    match = _LEADING_PLACE_NAME.match(piece)
    return match[0] if match else ""


def _weigh_characters_by_topic_relevance(
    text: str, columns: npt.NDArray[np.int64], centre: npt.NDArray[np.float64]
) -> npt.NDArray[np.float64]:
    """Return each character's weight: the sum of the centre's weights for the n-grams that contain the character.

    `columns` and `centre` are the keys and values of a mapping from a hashed n-gram to its weight in the group.
    """
    weights: npt.NDArray[np.float64] = np.zeros(max(len(text), 1), np.float64)
    if not len(columns):
        return weights

    for ngram_size in (2, 3):
        ngrams, _rows = extract_ngrams([text], [ngram_size])
        hashes = hash_ngrams(ngrams)
        # Look up all n-grams at once. `searchsorted` gives the position at which a hash would stand in the sorted
        # `columns`; if another value stands there, the n-gram is not in the centre and weighs 0.
        positions = np.searchsorted(columns, hashes).clip(max=len(columns) - 1)
        ngram_weights = np.where(columns[positions] == hashes, centre[positions], 0.0)

        # N-gram i begins at character i. Offset 0 adds each weight to its first character, offset 1 to its second ...
        for offset in range(ngram_size):
            weights[offset : offset + len(ngram_weights)] += ngram_weights

    return weights
