"""Character n-grams of many texts at once, encoded as integers.

A text is its code points, an n-gram of up to three characters is one 63-bit integer (21 bits a character), and
counting the n-grams of a whole corpus is one sort. No text is segmented into words: characters beat words on short
Chinese messages and need no dictionary.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

import numpy as np
import numpy.typing as npt
import scipy

from mulin.engines.text.tokens import normal

_BITS = 21  # a code point is below 2**21
_LAST_CHARACTER_MASK = (1 << _BITS) - 1
Grams = npt.NDArray[np.int64]
Floats = npt.NDArray[np.float32]


def normalize_without_spaces(text: str) -> str:
    """Return a text's normal form without spaces, from which n-grams are taken."""
    return normal(text).replace(" ", "")


def extract_ngrams(texts: Sequence[str], sizes: Sequence[int]) -> tuple[Grams, npt.NDArray[np.int64]]:
    """Return every character n-gram of every text, with the index of its text.

    Parameters
    ----------
    texts
        Texts that have been through `normalize_without_spaces`.
    sizes
        The n of the n-grams, each from 1 to 3.

    Returns
    -------
    grams, rows : ndarray of int64, the same length
        The n-gram and the index of the text it stands in; within one size in reading order.

    Examples
    --------
    >>> grams, rows = extract_ngrams(["路灯", "灯"], [1, 2])
    >>> [decode_ngram(g) for g in grams.tolist()], rows.tolist()
    (['路', '灯', '灯', '路灯'], [0, 0, 1, 0])

    """
    # One entry for each character of all texts in a row: its code point, and the index of its text.
    codes = np.frombuffer("".join(texts).encode("utf-32-le"), dtype="<u4").astype(np.int64)
    text_indices = np.repeat(np.arange(len(texts)), [len(text) for text in texts])

    grams = []
    rows = []
    for size in sizes:
        # Build the n-gram at every start at once, shifting in one more character each time.
        start_count = max(len(codes) - size + 1, 0)
        gram_at_start = np.zeros(start_count, dtype=np.int64)
        for offset in range(size):
            gram_at_start = (gram_at_start << _BITS) | codes[offset : offset + start_count]

        text_of_first_character = text_indices[:start_count]
        text_of_last_character = text_indices[size - 1 : size - 1 + start_count]
        is_within_one_text = text_of_first_character == text_of_last_character
        grams.append(gram_at_start[is_within_one_text])
        rows.append(text_of_first_character[is_within_one_text])

    if not grams:
        return np.zeros(0, np.int64), np.zeros(0, np.int64)

    return np.concatenate(grams), np.concatenate(rows)


def decode_ngram(gram: int) -> str:
    """Return the characters of an integer-encoded n-gram."""
    letters = []
    while gram:
        letters.append(chr(gram & _LAST_CHARACTER_MASK))
        gram >>= _BITS
    return "".join(reversed(letters))


def _count_ngrams(
    texts: Sequence[str], sizes: Sequence[int]
) -> tuple[Grams, npt.NDArray[np.int64], npt.NDArray[np.int64]]:
    """Return the distinct (text, n-gram) pairs in the order of the texts, with the count of each."""
    grams, rows = extract_ngrams(texts, sizes)
    order = np.lexsort((grams, rows))  # by text, then by n-gram
    grams = grams[order]
    rows = rows[order]

    # Equal pairs now stand in runs, and the length of a run is the pair's count.
    is_first = np.ones(len(grams), dtype=bool)
    is_first[1:] = (grams[1:] != grams[:-1]) | (rows[1:] != rows[:-1])
    starts = np.flatnonzero(is_first)
    run_lengths = np.diff(np.append(starts, len(grams)))
    return grams[starts], rows[starts], run_lengths


@dataclass(frozen=True)
class Vocabulary:
    """The character n-grams that a model knows.

    Attributes
    ----------
    sizes
        The n of its n-grams.
    grams : ndarray of int64, ascending
        The n-grams; a column of a matrix is the index here.

    """

    sizes: tuple[int, ...]
    grams: Grams

    @classmethod
    def learn(cls, texts: Sequence[str], sizes: Sequence[int], least: int) -> Vocabulary:
        """Build a vocabulary of the n-grams that occur in at least `least` of the normalised texts."""
        grams_once_per_text, _rows, _counts = _count_ngrams(texts, sizes)
        grams, frequency = np.unique(grams_once_per_text, return_counts=True)
        return cls(tuple(sizes), grams[frequency >= least])

    @cached_property
    def width(self) -> int:
        """Return the number of n-grams in the vocabulary."""
        return len(self.grams)

    def get_column_indices(self, grams: Grams) -> npt.NDArray[np.int64]:
        """Return each n-gram's column in the vocabulary, or -1 if it is unknown."""
        if not self.width:
            return np.full(len(grams), -1, dtype=np.int64)
        # Where each n-gram would stand among the known ones; it is known if it is what stands there.
        positions = np.minimum(np.searchsorted(self.grams, grams), self.width - 1)
        return np.where(self.grams[positions] == grams, positions, -1)

    def build_count_matrix(self, texts: Sequence[str]) -> scipy.sparse.csr_matrix:
        """Return a sparse matrix of each text's damped counts, 1 + ln(count), of the known n-grams.

        Parameters
        ----------
        texts
            n texts that have been through `normalize_without_spaces`.

        Returns
        -------
        csr_matrix of float32, shape (n, width)

        Examples
        --------
        Only 灯 and 路 are in both texts, and they become the columns 0 and 1. Twice 灯 counts 1 + ln(2) = 1.69.

        >>> words = Vocabulary.learn(["路灯坏", "路灯亮"], [1], least=2)
        >>> words.build_count_matrix(["灯灯", "亮"]).toarray().round(2).tolist()
        [[1.690000057220459, 0.0], [0.0, 0.0]]

        """
        grams, rows, counts = _count_ngrams(texts, self.sizes)
        columns = self.get_column_indices(grams)
        is_known = columns >= 0

        # A CSR matrix takes its values row by row, with the position at which each row starts. For example, texts with
        # 2, 0 and 3 known n-grams give the `row_starts` [0, 2, 2, 5].
        known_per_text = np.bincount(rows[is_known], minlength=len(texts))
        row_starts = np.concatenate([[0], np.cumsum(known_per_text)]).astype(np.int64)
        damped = (1 + np.log(counts[is_known])).astype(np.float32)
        return scipy.sparse.csr_matrix((damped, columns[is_known], row_starts), shape=(len(texts), self.width))


def weight_and_normalize_rows(matrix: scipy.sparse.csr_matrix, columns: Floats) -> scipy.sparse.csr_matrix:
    """Multiply each column by its weight in `columns`, then scale each row to unit length; an empty row stays so."""
    row_count = matrix.shape[0]
    weighted = matrix.data * columns[matrix.indices]  # one entry for each stored value
    values_per_row = np.diff(matrix.indptr)
    row_of_value = np.repeat(np.arange(row_count), values_per_row)

    squared_lengths = np.bincount(row_of_value, weights=weighted.astype(np.float64) ** 2, minlength=row_count)
    lengths = np.sqrt(squared_lengths)
    lengths[lengths == 0] = 1
    normalized = (weighted / lengths[row_of_value]).astype(np.float32)
    return scipy.sparse.csr_matrix((normalized, matrix.indices, matrix.indptr), shape=matrix.shape)


def compute_smoothed_idf(matrix: scipy.sparse.csr_matrix) -> Floats:
    """Return each column's inverse document frequency: ln((1 + texts) / (1 + texts with the n-gram)) + 1."""
    frequency = np.bincount(matrix.indices, minlength=matrix.shape[1])
    idf: Floats = (np.log((1 + matrix.shape[0]) / (1 + frequency)) + 1).astype(np.float32)
    return idf
