"""Recognising a repeated complaint: how much a new message shares with the texts of each open item.

A text is its runs of one to three characters outside stock phrases, each weighted by how rare it is among the
items. Two texts score by the weight that they share. That is divided by only a small power of their lengths,
not by the square root as in a cosine: a name and a subject in common say as much in a long letter as in a short one.
Chance likeness grows with the number of items, and so does the score that is asked for. Texts that name different
buildings or estates count for less.
"""

from __future__ import annotations

import re
import zlib
from array import array
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np
import numpy.typing as npt

from mulin.engines.text.stock_phrases import STOCK_PHRASES, WEAK_WORDS
from mulin.engines.text.tokens import normal

_COLUMNS = 1 << 22  # terms are hashed into this many columns
_MAX_CHARACTERS = 1000
_WEAK_WEIGHT = 0.2
_SINGLE_CHARACTER_WEIGHT = 0.6
_MAX_SHORT_TEXT = 100  # single characters such as 灯 tell something in a short text; long ones share them by chance
_SHORT_MESSAGE = 1.3  # a few sentences have few words to share, so what they do share counts more
_OPENING_CHARACTERS = 60  # a letter names its place and subject first
_AFTER_OPENING = 0.77
_ASSUMED_OTHER_ITEMS = 100  # while few things are open, what two of them say is not yet an everyday word
_RARITY_POWER = 6  # steep: among few items, a term that two of them have already counts for less than half
_MESSAGE_LENGTH_POWER = 0.2
_TEXT_LENGTH_POWER = 0.25
_LEAST_EVIDENCE = 0.67  # asked for among few items; it grows with the power below of their number
_CROWD_POWER = 0.1
_FEW_ITEMS = 20
_LEAST_COSINE = 0.55  # texts this much alike are a repeat, however common their words are
_SAME_BUILDING = 1.3
_OTHER_BUILDING = 0.4
_OTHER_ESTATE = 0.5
_REPEAT_SUM_OF_TWO_TEXTS = 1.5  # one text makes a repeat with a score of 1, and two with scores that add up to this
_MAX_UNSORTED_TERMS = 200_000

_STOCK_PHRASE = re.compile("|".join(sorted(STOCK_PHRASES, key=lambda phrase: (-len(phrase), phrase))))
_WEAK_WORD = re.compile("|".join(sorted(WEAK_WORDS, key=lambda word: (-len(word), word))))
_DIGITS = "〇一二三四五六七八九"
# A building's number, such as 12 of 12幢 or 十二 of 十二号楼.
_BUILDING = re.compile(
    r"(?<![0-9])([0-9]{1,4}|[一二三四五六七八九]?十[一二三四五六七八九]?|[一二三四五六七八九]) ?(?:幢|栋|号楼)"
)
# The last two characters of the name of an estate or a school, unless they are grammar, as in 我们小区.
_ESTATE = re.compile(
    r"([^\W\d_a-z我们本该的此这个在是了到和及与各对进入出为给把将从于老旧新住宅居民整全有等些多部内]{2})"
    r"(?:小区|花园|家园|社区|公寓|大厦|广场|职业技术学院|小学|中学|幼儿园)"
)
_LATIN_OR_CHINESE_RUN = re.compile(r"[a-z0-9]+|[^\W_a-z0-9]+")
_TRANSIT_LINE = re.compile(r"[0-9]+(?:路|号线)")  # a bus or underground line is a name, not a number


@dataclass(frozen=True)
class Likeness:
    """How much a message is like one text of an item; from a score of 1 that text alone makes it a repeat.

    `position` is the text's place among those that were added with the key.
    """

    key: str
    position: int
    score: float


def combine_scores(first: float, second: float) -> float:
    """Return an item's score from those of two texts that describe it independently.

    The item scores at least as high as its better text. Two texts that both agree count for more, so that two scores
    of 0.75 reach the 1 that makes a repeat.

    Examples
    --------
    >>> combine_scores(1.2, 0), combine_scores(0.75, 0.75)
    (1.2, 1.0)

    """
    return max(first, second, (first + second) / _REPEAT_SUM_OF_TWO_TEXTS)


def _parse_building_number(written: str) -> int:
    if written.isascii():
        return int(written)
    tens_digit, ten, ones_digit = written.rpartition("十")
    tens = _DIGITS.index(tens_digit or "一") if ten else 0  # a bare 十 is one ten
    ones = _DIGITS.index(ones_digit or "〇")
    return tens * 10 + ones


class _Places(NamedTuple):
    """The buildings and estates that some texts name; `text` is kept to look for other texts' estates."""

    buildings: frozenset[int]
    estates: frozenset[str]
    text: str


def _find_places(texts: Sequence[str]) -> _Places:
    joined_text = " ".join(normal(text[:_MAX_CHARACTERS]) for text in texts)
    buildings = frozenset(_parse_building_number(number) for number in _BUILDING.findall(joined_text))
    estates = frozenset(_ESTATE.findall(joined_text))
    # `_compare_places` searches the text only if both sides name an estate, so without one it need not be kept.
    return _Places(buildings, estates, text=joined_text if estates else "")


def _compare_places(message: _Places, item: _Places) -> float:
    """Return the factor by which the places that both name raise or lower a score."""
    factor = 1.0
    if message.buildings and item.buildings:
        factor *= _SAME_BUILDING if message.buildings & item.buildings else _OTHER_BUILDING

    if message.estates and item.estates:
        message_names_it = any(name in message.text for name in item.estates)
        item_names_it = any(name in item.text for name in message.estates)
        if not (message_names_it or item_names_it):
            factor *= _OTHER_ESTATE
    return factor


def _weigh_terms(text: str) -> dict[str, float]:
    """Return a text's terms with their weights before rarity; numbers of buildings are compared apart."""
    stripped_text = _STOCK_PHRASE.sub(" ", _BUILDING.sub(" ", normal(text[:_MAX_CHARACTERS])))
    term_sizes = (2, 3, 1) if len(text) <= _MAX_SHORT_TEXT else (2, 3)  # in characters

    terms = dict.fromkeys(_TRANSIT_LINE.findall(stripped_text), 1.0)
    for run in _LATIN_OR_CHINESE_RUN.findall(stripped_text):
        if run.isascii():
            is_long_word = run.isalpha() and len(run) > 3
            terms[run] = 1.0 if is_long_word else _WEAK_WEIGHT
            continue

        weights = [1.0] * len(run)
        for weak_word in _WEAK_WORD.finditer(run):
            weights[weak_word.start() : weak_word.end()] = [_WEAK_WEIGHT] * len(weak_word[0])

        for size in term_sizes:
            # A term of several characters has the mean of their weights.
            factor = _SINGLE_CHARACTER_WEIGHT if size == 1 else 1 / size
            for start in range(len(run) - size + 1):
                terms[run[start : start + size]] = factor * sum(weights[start : start + size])
    return terms


class _Terms(NamedTuple):
    """A text's terms in the order of their columns, the numbers to which they are hashed.

    `emphasis` is lower for a term that is not in the text's opening; it is already part of `weights`.
    """

    columns: npt.NDArray[np.int32]
    weights: npt.NDArray[np.float64]
    emphasis: npt.NDArray[np.float64]


def _hash_terms(text: str) -> _Terms:
    terms = _weigh_terms(text)
    opening = normal(text[:_OPENING_CHARACTERS])
    hashes = np.array([zlib.crc32(term.encode()) % _COLUMNS for term in terms], np.int32)
    emphasis = np.array([1 if term in opening else _AFTER_OPENING for term in terms], np.float64)
    weights = np.fromiter(terms.values(), np.float64) * emphasis

    # Of terms that share a column, the first is kept.
    columns, order = np.unique(hashes, return_index=True)
    return _Terms(columns, weights[order], emphasis[order])


def find_shared_spans(text: str, other: str) -> list[tuple[int, int]]:
    """Return the passages of `other`, of two characters and more, that `text` also says outside stock phrases.

    Examples
    --------
    >>> find_shared_spans("我们的路灯不亮", "我们这里路灯坏了")
    [(4, 6)]

    """
    pairs = {term for term in _weigh_terms(text) if len(term) == 2}
    spans: list[tuple[int, int]] = []
    for position in range(min(len(other), _MAX_CHARACTERS) - 1):
        if normal(other[position : position + 2]) not in pairs:
            continue

        start = position
        if spans:
            previous_start, previous_end = spans[-1]
            if position < previous_end:  # the two overlap, and become one
                spans.pop()
                start = previous_start
        spans.append((start, position + 2))
    return spans


class _Hits(NamedTuple):
    """The stored terms that a message has too. Each array has one element for each such hit."""

    rows: npt.NDArray[np.intp]  # the stored text that has the term
    columns: npt.NDArray[np.int32]  # the term's hash
    weights: npt.NDArray[np.float32]  # the term's weight in that text


@dataclass(frozen=True)
class _Item:
    key: str
    rows: range  # its texts
    places: _Places
    distinct: bool


class RepeatIndex:
    """An in-memory index of open items, each with one or more texts, that finds those a message repeats.

    Examples
    --------
    >>> index = RepeatIndex()
    >>> index.add("灯", ["10幢楼道灯不亮"])
    >>> index.add("气", ["12幢楼道煤气味"])
    >>> [likeness.key for likeness in index.search("十幢楼道灯又坏了", least=1)]
    ['灯']

    """

    def __init__(self) -> None:
        self._items: dict[str, _Item] = {}
        self._item_of_row: list[_Item | None] = []  # a "row" is one text; None once its item is removed
        self._distinct_items = 0
        self._frequency = np.zeros(_COLUMNS, np.int32)  # by column: how many distinct items have the term
        # The terms of all texts, one text after the other. A term's "position" is its index in these two arrays, and
        # `_starts[row]` is the position of a text's first term. For example, two texts with the columns [5, 9] and
        # [2, 5, 7] give `_columns` = [5, 9, 2, 5, 7] and `_starts` = [0, 2, 5].
        self._columns = array("i")
        self._weights = array("f")
        self._starts = array("q", [0])
        # A sorted copy of `_columns` as it was at the last `sort_terms`, here [2, 5, 5, 7, 9], and the position of each
        # of its entries, here [2, 0, 3, 4, 1]. Terms that were added since then are only at the end of `_columns`.
        self._sorted_columns = np.zeros(0, np.int32)
        self._sorted_positions = np.zeros(0, np.int32)

    def __contains__(self, key: object) -> bool:
        return key in self._items

    def add(self, key: str, texts: Sequence[str], *, distinct: bool = True) -> None:
        """Add an item, or replace the one with this key.

        Parameters
        ----------
        key, texts
            The caller's name for it, and what is said about it.
        distinct
            Whether it is known to be an issue of its own. Only these make a word common: thirty unsorted reports
            of one thing must not make its name worthless.

        """
        self.discard(key)
        first_row = len(self._item_of_row)
        item = _Item(key, range(first_row, first_row + len(texts)), _find_places(texts), distinct)
        for text in texts:
            terms = _hash_terms(text)
            self._columns.extend(terms.columns.tolist())
            self._weights.extend(terms.weights.tolist())
            self._starts.append(len(self._columns))
            self._item_of_row.append(item)

        self._items[key] = item
        self._count_terms(item, step=1)

    def discard(self, key: str) -> None:
        """Remove an item if it is there; its words no longer affect any score."""
        item = self._items.pop(key, None)
        if item is None:
            return

        self._count_terms(item, step=-1)
        for row in item.rows:
            self._item_of_row[row] = None

    def sort_terms(self) -> None:
        """Sort the terms added so far, which makes searching a large index quick; a search does it when needed."""
        columns = np.array(self._columns, np.int32)
        self._sorted_positions = np.argsort(columns, kind="stable").astype(np.int32)
        self._sorted_columns = columns[self._sorted_positions]

    def search(self, text: str, *, most: int = 200, least: float = 0.3) -> list[Likeness]:
        """Return the texts that a message is most like, best first.

        Parameters
        ----------
        text
            What was said now.
        most
            How many texts to score of the distinct items, and as many of the others: a flood hides nothing.
        least
            The least score to give.

        """
        terms = _hash_terms(text)
        if not terms.columns.size or not self._items:
            return []

        query_weight = float(terms.weights @ self._compute_rarity(terms.columns))
        shared_weights = self._sum_shared_weights(terms)
        places = _find_places([text])
        brevity = _SHORT_MESSAGE if len(text) <= _MAX_SHORT_TEXT else 1

        likenesses = []
        for row, item in self._choose_candidates(shared_weights, most):
            score = brevity * self._score_text(row, item, float(shared_weights[row]), query_weight)
            score *= _compare_places(places, item.places)
            if score >= least:
                likenesses.append(Likeness(item.key, row - item.rows.start, score))
        return sorted(likenesses, key=lambda likeness: -likeness.score)

    def _count_terms(self, item: _Item, step: int) -> None:
        """Count an item in (`step` 1) or out (-1) of the terms' frequencies, if it is a distinct one."""
        if not item.distinct:
            return

        first_position = self._starts[item.rows.start]
        end_position = self._starts[item.rows.stop]
        columns = np.unique(np.array(self._columns[first_position:end_position], np.int32))
        self._frequency[columns] += step
        self._distinct_items += step

    def _compute_rarity(self, columns: npt.NDArray[np.int32]) -> npt.NDArray[np.float64]:
        """Return 1 for a term that at most one item has, and less for commoner ones."""
        item_count = self._distinct_items + _ASSUMED_OTHER_ITEMS
        frequencies = self._frequency[columns].clip(min=1)
        share_of_highest_idf = np.log1p(item_count / frequencies) / np.log1p(item_count)
        rarity: npt.NDArray[np.float64] = share_of_highest_idf**_RARITY_POWER
        return rarity

    def _find_term_positions(self, columns: npt.NDArray[np.int32]) -> npt.NDArray[np.integer]:
        """Return the positions of all stored terms that have one of these columns."""
        # The terms that were there at the last sorting: those of one column stand together in the sorted copy.
        firsts = np.searchsorted(self._sorted_columns, columns, "left")
        ends = np.searchsorted(self._sorted_columns, columns, "right")
        sorted_hits = [self._sorted_positions[first:end] for first, end in zip(firsts, ends, strict=True)]

        # The terms that were added since then are scanned.
        sorted_count = len(self._sorted_columns)
        unsorted_columns = np.frombuffer(self._columns, np.int32)[sorted_count:]
        unsorted_hits = sorted_count + np.flatnonzero(np.isin(unsorted_columns, columns))
        return np.concatenate([*sorted_hits, unsorted_hits])

    def _sum_shared_weights(self, terms: _Terms) -> npt.NDArray[np.floating]:
        """Return, for each stored text (row), the summed weight of the terms that it shares with a message."""
        if len(self._columns) - len(self._sorted_columns) > _MAX_UNSORTED_TERMS:
            self.sort_terms()

        hits = self._find_hits(terms)
        weight_by_row = np.bincount(hits.rows, weights=self._weigh_hits(hits, terms), minlength=len(self._item_of_row))
        return weight_by_row.astype(np.float64)

    def _find_hits(self, message_terms: _Terms) -> _Hits:
        """Return the stored terms that a message has too.

        For example, two texts have the columns [5, 9] and [2, 5, 7], and the message has 5 and 7. The hits then have
        the `rows` [0, 1, 1] and the `columns` [5, 5, 7].
        """
        positions = self._find_term_positions(message_terms.columns)
        return _Hits(
            rows=self._find_rows_of_positions(positions),
            columns=np.frombuffer(self._columns, np.int32)[positions],
            weights=np.frombuffer(self._weights, np.float32)[positions],
        )

    def _weigh_hits(self, hits: _Hits, message_terms: _Terms) -> npt.NDArray[np.float64]:
        """Return what each hit counts for: its stored weight, times its rarity and its emphasis in the message."""
        # The message's columns are sorted and include every hit's, so this finds each hit's term in the message.
        emphasis = message_terms.emphasis[np.searchsorted(message_terms.columns, hits.columns)]
        weights: npt.NDArray[np.float64] = hits.weights * self._compute_rarity(hits.columns) * emphasis
        return weights

    def _find_rows_of_positions(self, positions: npt.NDArray[np.integer]) -> npt.NDArray[np.intp]:
        """Return the text to which each position belongs, which is the last one that starts at or before it."""
        started_text_counts = np.searchsorted(np.frombuffer(self._starts, np.int64), positions, "right")
        return started_text_counts - 1

    def _choose_candidates(self, shared: npt.NDArray[np.floating], most: int) -> list[tuple[int, _Item]]:
        """Return the texts that share the most weight, up to `most` of distinct items and as many of the others."""
        rows = np.flatnonzero(shared)
        heaviest_first = rows[np.argsort(-shared[rows], kind="stable")]
        slots_left = {True: most, False: most}  # by `item.distinct`
        candidates = []
        for row in heaviest_first.tolist():
            item = self._item_of_row[row]
            if item is not None and slots_left[item.distinct]:
                slots_left[item.distinct] -= 1
                candidates.append((row, item))
                if len(candidates) == 2 * most:
                    break

        return candidates

    def _score_text(self, row: int, item: _Item, shared: float, query_weight: float) -> float:
        """Return the better of a text's evidence and its cosine, each as a multiple of what a repeat needs.

        Both divide the weight that the message and the text share by their total weights. The cosine divides by the
        square roots, and finds texts that are alike as a whole. The evidence divides by smaller powers, and finds long
        texts that share only a name and a subject.
        """
        span = slice(self._starts[row], self._starts[row + 1])
        rarity = self._compute_rarity(np.array(self._columns[span], np.int32))
        text_weight = float(np.array(self._weights[span]) @ rarity)
        evidence = shared / (query_weight**_MESSAGE_LENGTH_POWER * text_weight**_TEXT_LENGTH_POWER)
        cosine = shared / (query_weight * text_weight) ** 0.5

        # The more items there are, the likelier it is that one is alike by chance, so more evidence is required.
        # Distinct items and the others are counted apart, so that a flood of unsorted reports hides no known issue.
        rival_count = self._distinct_items if item.distinct else len(self._items) - self._distinct_items
        required_evidence = _LEAST_EVIDENCE * (1 + rival_count / _FEW_ITEMS) ** _CROWD_POWER
        return float(max(evidence / required_evidence, cosine / _LEAST_COSINE))
