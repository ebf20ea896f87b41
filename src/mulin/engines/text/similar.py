"""Finding reports of the same issue: an incremental similarity index of messages."""

from __future__ import annotations

from array import array
from dataclasses import dataclass
from typing import Any

import numpy as np
import numpy.typing as npt

from mulin.engines.text.ngrams import Floats, extract_ngrams, normalize_without_spaces
from mulin.engines.text.tfidf import (
    COLUMNS,
    NGRAMS_PER_MESSAGE,
    Columns,
    compute_idf_weights,
    count_hashed_ngrams,
    hash_ngrams,
    keep_top_weighted_ngrams,
)

_COMMON_BIGRAM_SHARE = 0.1  # a pair of characters in a larger share of the messages is no reason
_NEVER_COMMON = 3  # a pair in no more messages than this always counts, however small the index


@dataclass(frozen=True)
class Match:
    """A message similar to the query, with its cosine score from 0 to 1."""

    key: str
    score: float


class Index:
    """An in-memory similarity index of messages, stored by key.

    Each n-gram is hashed to a number, its "column". A message has a "position" in the order of adding, and keeps the
    weights of its n-grams in `NGRAMS_PER_MESSAGE` (48) consecutive "slots" of `_weights`: position 0 has slots 0 to 47,
    position 1 has slots 48 to 95. `_slots` lists, for each column, the slots that hold a weight of that n-gram.

    Frequencies are those of the moment a message comes in: build the index anew at night, so that early messages are
    weighed like late ones.

    Parameters
    ----------
    others
        A number of imaginary messages about other things, which is added to the count of messages. An n-gram weighs
        less the larger the share of messages that have it. In a small index, such as five reports of one street lamp,
        the words for that issue would otherwise look like everyday words.

    Examples
    --------
    >>> index = Index()
    >>> index.add("甲", "桂花里路灯坏了")
    >>> index.add("乙", "柳荫巷夜里施工太吵")
    >>> [(match.key, match.score > 0.3) for match in index.similar("桂花里的路灯又坏了", 1)]
    [('甲', True)]

    """

    def __init__(self, *, others: int = 0) -> None:
        self._others = others
        self._frequency = np.zeros(COLUMNS, np.int32)
        self._slots: dict[int, int | array[int]] = {}  # by column; a bare int, as most stand in one message only
        self._weights: array[float] = array("f")
        self._keys: list[str | None] = []  # by position; None for a removed message
        self._positions: dict[str, int] = {}

    def __len__(self) -> int:
        return len(self._positions)

    def __contains__(self, key: object) -> bool:
        return key in self._positions

    def add(self, key: str, text: str, *, title: str = "") -> None:
        """Add one message to the similarity index.

        Raises
        ------
        KeyError
            The key is there already: a message is never edited.

        """
        if key in self._positions:
            raise KeyError(key)

        columns, damped = self._count_hashed_ngrams(text, title)
        self._frequency[columns] += 1

        position = len(self._keys)
        self._keys.append(key)
        self._positions[key] = position

        kept_columns, weights = self._build_tfidf_vector(columns, damped)
        self._weights.extend(weights + [0.0] * (NGRAMS_PER_MESSAGE - len(weights)))
        for slot, column in enumerate(kept_columns, start=position * NGRAMS_PER_MESSAGE):
            earlier_slots = self._slots.get(column)
            if earlier_slots is None:
                self._slots[column] = slot
            elif isinstance(earlier_slots, int):
                self._slots[column] = array("q", (earlier_slots, slot))
            else:
                earlier_slots.append(slot)

    def remove(self, key: str) -> None:
        """Remove a message from search results; n-gram frequencies keep counting it until the next rebuild.

        Raises
        ------
        KeyError
            There is no such message.

        """
        position = self._positions.pop(key)
        self._keys[position] = None
        start = position * NGRAMS_PER_MESSAGE
        self._weights[start : start + NGRAMS_PER_MESSAGE] = array("f", [0.0] * NGRAMS_PER_MESSAGE)

    def similar(self, text: str, most: int = 5, *, title: str = "", least: float = 0.1) -> list[Match]:
        """Return the most similar messages, best first, with ties in the order they were added.

        Parameters
        ----------
        text, title
            What was said now; it need not be in the index.
        most
            How many to give.
        least
            The least score to give.

        """
        columns, weights = self._build_tfidf_vector(*self._count_hashed_ngrams(text, title))
        known_weights = {
            column: weight for column, weight in zip(columns, weights, strict=True) if column in self._slots
        }
        if not known_weights:
            return []

        scores = self._score_messages(known_weights)

        candidates = np.flatnonzero(scores >= least)
        best_first = np.argsort(-scores[candidates].round(9), kind="stable")  # rounded, so that near ties are ties
        best_positions = candidates[best_first][:most]
        scored_keys = ((self._keys[position], float(scores[position])) for position in best_positions.tolist())
        return [Match(key, min(score, 1.0)) for key, score in scored_keys if key is not None]

    def _score_messages(self, weight_by_column: dict[int, float]) -> npt.NDArray[Any]:
        """Return each message's cosine with a query, by position.

        The cosine is the sum, over the n-grams that the two share, of the product of their weights. For example, an
        n-gram has the weight 0.8 in the query and is stored in the slots 3 and 50. Then message 0 gains 0.8 times the
        weight in slot 3, and message 1 gains 0.8 times that in slot 50.
        """
        slots_by_ngram = []
        for column in weight_by_column:
            stored = self._slots[column]
            slots_by_ngram.append(np.array([stored] if isinstance(stored, int) else stored, np.int64))

        # These arrays have one entry for each slot that holds an n-gram of the query.
        slots = np.concatenate(slots_by_ngram)
        query_weights = np.repeat(list(weight_by_column.values()), [len(found) for found in slots_by_ngram])
        stored_weights = np.frombuffer(self._weights, np.float32)[slots]
        message_of_slot = slots // NGRAMS_PER_MESSAGE

        # `bincount` adds up the products of each message.
        return np.bincount(message_of_slot, weights=query_weights * stored_weights, minlength=len(self._keys))

    def shared(self, text: str, other: str) -> list[tuple[int, int]]:
        """Return the passages of `other` that also occur in `text`, ignoring phrases common to many messages.

        Returns
        -------
        list of (start, end)
            Positions in `other` as it was written, in reading order, apart from each other, two characters and more.

        Examples
        --------
        >>> index = Index()
        >>> other = "三号楼的路灯坏了"
        >>> [other[start:end] for start, end in index.shared("路灯不亮", other)]
        ['路灯']

        """
        # Normalising may drop or expand a character, so each letter remembers where it came from.
        letters = []
        original_positions = []
        for position, character in enumerate(other):
            for letter in normalize_without_spaces(character):
                letters.append(letter)
                original_positions.append(position)

        normal_text = "".join(letters)
        other_bigrams, _ = extract_ngrams([normal_text], (2,))
        text_bigrams, _ = extract_ngrams([normalize_without_spaces(text)], (2,))
        max_frequency = max(_NEVER_COMMON, _COMMON_BIGRAM_SHARE * (len(self._keys) + self._others))
        is_shared = np.isin(other_bigrams, text_bigrams)
        is_rare = self._frequency[hash_ngrams(other_bigrams)] <= max_frequency

        spans: list[tuple[int, int]] = []
        for position in np.flatnonzero(is_shared & is_rare).tolist():
            if not normal_text[position : position + 2].isalnum():
                continue
            start = original_positions[position]
            end = original_positions[position + 1] + 1
            if spans:
                previous_start, previous_end = spans[-1]
                if start < previous_end:  # the two overlap, and become one
                    spans.pop()
                    start = previous_start
            spans.append((start, end))

        return spans

    def _count_hashed_ngrams(self, text: str, title: str) -> tuple[Columns, Floats]:
        """Return the columns of a message's n-grams, and their damped counts: 1 + ln(count)."""
        _, columns, damped = count_hashed_ngrams([title], [text])
        return columns, damped

    def _build_tfidf_vector(self, columns: Columns, damped: Floats) -> tuple[list[int], list[float]]:
        """Return the columns and weights of a message's `NGRAMS_PER_MESSAGE` heaviest n-grams, scaled to length 1."""
        weights = damped * compute_idf_weights(self._frequency[columns], len(self._keys) + self._others)
        # `keep_top_weighted_ngrams` selects and scales for a matrix of `count` rows. This one has only row 0.
        rows = np.zeros(len(columns), np.int64)
        vector = keep_top_weighted_ngrams(rows, columns, weights, count=1)
        return vector.indices.tolist(), vector.data.tolist()
