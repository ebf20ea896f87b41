"""Finding reports of the same issue: an incremental similarity index of messages."""

from __future__ import annotations

from array import array
from dataclasses import dataclass

import numpy as np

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
_FEW = 3


@dataclass(frozen=True)
class Match:
    """A message similar to the query, with its cosine score from 0 to 1."""

    key: str
    score: float


class Index:
    """An in-memory similarity index of messages, stored by key.

    Each n-gram lists where it stands in the messages' vectors, `NGRAMS_PER_MESSAGE` entries a message. Frequencies
    are those of the moment a message comes in: build the index anew at night, so that early messages are weighed like
    late ones.

    Parameters
    ----------
    others
        How many messages about other things to think of beside those that are there: while there are few, what they
        all say is still no everyday word.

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
        self._entries: dict[int, int | array[int]] = {}  # most n-grams stand in one message only
        self._weights: array[float] = array("f")
        self._keys: list[str | None] = []
        self._places: dict[str, int] = {}

    def __len__(self) -> int:
        return len(self._places)

    def __contains__(self, key: object) -> bool:
        return key in self._places

    def add(self, key: str, text: str, *, title: str = "") -> None:
        """Add one message to the similarity index.

        Raises
        ------
        KeyError
            The key is there already: a message is never edited.

        """
        if key in self._places:
            raise KeyError(key)
        columns, damped = self._count_hashed_ngrams(text, title)
        self._frequency[columns] += 1
        place = len(self._keys)
        self._keys.append(key)
        self._places[key] = place
        found, weights = self._build_tfidf_vector(columns, damped)
        self._weights.extend(weights + [0.0] * (NGRAMS_PER_MESSAGE - len(weights)))
        for entry, column in enumerate(found, place * NGRAMS_PER_MESSAGE):
            known = self._entries.get(column)
            if known is None:
                self._entries[column] = entry
            elif isinstance(known, int):
                self._entries[column] = array("q", (known, entry))
            else:
                known.append(entry)

    def remove(self, key: str) -> None:
        """Remove a message from search results; n-gram frequencies keep counting it until the next rebuild.

        Raises
        ------
        KeyError
            There is no such message.

        """
        place = self._places.pop(key)
        self._keys[place] = None
        self._weights[place * NGRAMS_PER_MESSAGE : (place + 1) * NGRAMS_PER_MESSAGE] = array(
            "f", [0.0] * NGRAMS_PER_MESSAGE
        )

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
        held = [
            (self._entries[column], weight)
            for column, weight in zip(columns, weights, strict=True)
            if column in self._entries
        ]
        if not held:
            return []
        lists = [np.array([known] if isinstance(known, int) else known, np.int64) for known, _ in held]
        entries = np.concatenate(lists)
        asked = np.repeat([weight for _, weight in held], [len(known) for known in lists])
        stored = np.frombuffer(self._weights, np.float32)[entries]
        scores = np.bincount(entries // NGRAMS_PER_MESSAGE, asked * stored, len(self._keys))
        near = np.flatnonzero(scores >= least)
        near = near[np.argsort(-scores[near].round(9), kind="stable")][:most]
        keys = ((self._keys[place], float(scores[place])) for place in near.tolist())
        return [Match(key, min(score, 1.0)) for key, score in keys if key is not None]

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
        letters = []
        origin = []
        for at, character in enumerate(other):
            for letter in normalize_without_spaces(character):
                letters.append(letter)
                origin.append(at)
        plain = "".join(letters)
        here, _ = extract_ngrams([plain], (2,))
        asked, _ = extract_ngrams([normalize_without_spaces(text)], (2,))
        few = max(_FEW, _COMMON_BIGRAM_SHARE * (len(self._keys) + self._others))
        strong = np.isin(here, asked) & (self._frequency[hash_ngrams(here)] <= few)
        spans: list[tuple[int, int]] = []
        for at in np.flatnonzero(strong).tolist():
            if not plain[at : at + 2].isalnum():
                continue
            start = origin[at]
            end = origin[at + 1] + 1
            if spans and start < spans[-1][1]:
                start = spans.pop()[0]
            spans.append((start, end))
        return spans

    def _count_hashed_ngrams(self, text: str, title: str) -> tuple[Columns, Floats]:
        _, columns, damped = count_hashed_ngrams([title], [text])
        return columns, damped

    def _build_tfidf_vector(self, columns: Columns, damped: Floats) -> tuple[list[int], list[float]]:
        weights = damped * compute_idf_weights(self._frequency[columns], len(self._keys) + self._others)
        vector = keep_top_weighted_ngrams(np.zeros(len(columns), np.int64), columns, weights, 1)
        return vector.indices.tolist(), vector.data.tolist()
