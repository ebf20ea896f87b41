"""Messages as short sparse TF-IDF vectors, for finding reports of the same issue.

A message is the n-grams of two and three characters of its title (counted three times) and its details, hashed into
2**22 columns. Of these the heaviest few dozen by TF-IDF are kept: they name the place and the issue; what everybody
writes (greetings, pleas) falls away. Each vector has length one, so a product of two is their cosine.

Source: hashing, Weinberger et al., "Feature hashing for large scale multitask learning", ICML 2009; pruning of the
light terms, Carmel et al., "Static index pruning for information retrieval systems", SIGIR 2001.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

import numpy as np
import numpy.typing as npt
import scipy

from mulin.engines.text.ngrams import Floats, extract_ngrams, normalize_without_spaces

COLUMNS = 1 << 22
NGRAMS_PER_MESSAGE = 48
_TITLE_TIMES = 3
_MAX_DETAIL_LENGTH = 500  # characters of the details that are read
_MAX_TITLE_LENGTH = 100
_BATCH = 4096
_COMMON_SHARE = 0.5  # an n-gram in a larger share of many messages tells nothing
_NEVER_COMMON_COUNT = 200  # an n-gram in no more messages than this is never too common

# A sort key packs a row, a weight and a column into one 64-bit number, because sorting plain numbers is many times
# faster than `np.lexsort` on three arrays. From the highest bit to the lowest:
#
#     | row: 12 bits | lightness: 30 bits | column: 22 bits |
_ROW_SHIFT = np.uint64(52)
_WEIGHT_SHIFT = np.uint64(22)
_WEIGHT_MASK = np.uint64((1 << 30) - 1)

_HASH_SHIFT = np.uint64(42)  # leaves the top 22 of 64 bits, which number the columns
_HASH_MULTIPLIER = np.uint64(0x9E3779B97F4A7C15)  # 2**64 over the golden ratio: Fibonacci hashing
Columns = npt.NDArray[np.int64]


def count_hashed_ngrams(titles: Sequence[str], details: Sequence[str]) -> tuple[Columns, Columns, Floats]:
    """Return each message's distinct hashed n-grams with their damped counts.

    Returns
    -------
    rows, columns : ndarray of int64
        Ascending by row, then by column.
    damped : ndarray of float32
        1 + ln(count), the title's n-grams counted three times.

    """
    normal_titles = [normalize_without_spaces(title)[:_MAX_TITLE_LENGTH] for title in titles]
    title_grams, title_rows = extract_ngrams(normal_titles, sizes=(2, 3))

    # The first cut spares normalising a long text; it is generous because normalising removes the blanks.
    normal_details = [
        normalize_without_spaces(detail[: 4 * _MAX_DETAIL_LENGTH])[:_MAX_DETAIL_LENGTH] for detail in details
    ]
    detail_grams, detail_rows = extract_ngrams(normal_details, sizes=(2, 3))

    grams = np.concatenate([title_grams] * _TITLE_TIMES + [detail_grams])
    rows = np.concatenate([title_rows] * _TITLE_TIMES + [detail_rows])

    # One number for each pair of row and column lets a single np.unique sort and count them.
    keys, counts = np.unique(rows * COLUMNS + hash_ngrams(grams), return_counts=True)
    return keys // COLUMNS, keys % COLUMNS, (1 + np.log(counts)).astype(np.float32)


def hash_ngrams(grams: Columns) -> Columns:
    """Return the hashed column of each n-gram."""
    columns: Columns = (grams.astype(np.uint64) * _HASH_MULTIPLIER >> _HASH_SHIFT).astype(np.int64)
    return columns


def compute_idf_weights(frequency: npt.NDArray[np.integer[Any]], messages: int) -> Floats:
    """Return inverse document frequency weights; 0 for n-grams found in most of a large set of messages."""
    weight: Floats = np.log1p(messages / frequency.clip(min=1)).astype(np.float32)
    weight[(frequency > _NEVER_COMMON_COUNT) & (frequency > _COMMON_SHARE * messages)] = 0
    return weight


def keep_top_weighted_ngrams(rows: Columns, columns: Columns, weights: Floats, count: int) -> scipy.sparse.csr_matrix:
    """Keep the `NGRAMS_PER_MESSAGE` heaviest n-grams in each of `count` <= 4096 rows and scale the rows to unit length.

    Returns
    -------
    csr_matrix of float32, shape (count, COLUMNS)

    """
    # One sort orders the entries by row, then heaviest first, then by column.
    sorted_keys = np.sort(_pack_sort_keys(rows, columns, weights))
    sorted_rows = _unpack_rows(sorted_keys)

    is_top = _rank_entries_within_rows(sorted_rows, count) < NGRAMS_PER_MESSAGE
    top_rows = sorted_rows[is_top]
    top_columns, top_weights = _unpack_columns_and_weights(sorted_keys[is_top])

    has_weight = top_weights > 0
    return _build_unit_rows(top_rows[has_weight], top_columns[has_weight], top_weights[has_weight], count)


def _rank_entries_within_rows(sorted_rows: Columns, count: int) -> Columns:
    """Number the entries of each row from 0. For example, the rows [0, 0, 0, 1, 1] give [0, 1, 2, 0, 1]."""
    row_starts = np.searchsorted(sorted_rows, np.arange(count + 1))  # the position of each row's first entry
    ranks: Columns = np.arange(len(sorted_rows)) - row_starts[sorted_rows]
    return ranks


def _build_unit_rows(rows: Columns, columns: Columns, weights: Floats, count: int) -> scipy.sparse.csr_matrix:
    """Build a matrix of `count` rows from entries sorted by row, scaling each row to length one."""
    squared_weights = weights.astype(np.float64) ** 2
    row_lengths = np.sqrt(np.bincount(rows, weights=squared_weights, minlength=count))
    row_lengths[row_lengths == 0] = 1
    unit_weights = (weights / row_lengths[rows]).astype(np.float32)
    row_starts = np.searchsorted(rows, np.arange(count + 1))
    return scipy.sparse.csr_matrix((unit_weights, columns, row_starts), shape=(count, COLUMNS))


def _encode_lightness(weights: Floats) -> npt.NDArray[np.uint64]:
    """Return a 30-bit number for each weight, which is the smaller the heavier the weight is."""
    # The bits of a float that is not negative, read as an integer, sort in the same order as the float.
    float_bits = weights.astype(np.float32).view(np.uint32).astype(np.uint64)
    # Of the 32 bits, the highest is the sign and is always 0. Dropping the lowest as well leaves 30, and changes the
    # weight by about one part in ten million at most.
    weight_bits = float_bits >> np.uint64(1)
    lightness: npt.NDArray[np.uint64] = _WEIGHT_MASK - weight_bits  # the mask is the largest 30-bit number
    return lightness


def _pack_sort_keys(rows: Columns, columns: Columns, weights: Floats) -> npt.NDArray[np.uint64]:
    """Return one number for each entry, such that the numbers sort by row, then heaviest first, then by column."""
    row_bits = rows.astype(np.uint64) << _ROW_SHIFT
    lightness_bits = _encode_lightness(weights) << _WEIGHT_SHIFT
    keys: npt.NDArray[Any] = row_bits | lightness_bits | columns.astype(np.uint64)
    return keys


def _unpack_rows(keys: npt.NDArray[np.uint64]) -> Columns:
    """Undo `_pack_sort_keys` for the rows."""
    return (keys >> _ROW_SHIFT).astype(np.int64)


def _unpack_columns_and_weights(keys: npt.NDArray[np.uint64]) -> tuple[Columns, Floats]:
    """Undo `_pack_sort_keys` for the columns and the weights; the dropped bit of a weight comes back as 0."""
    lightness = (keys >> _WEIGHT_SHIFT) & _WEIGHT_MASK
    weight_bits = (_WEIGHT_MASK - lightness) << np.uint64(1)
    columns = (keys & np.uint64(COLUMNS - 1)).astype(np.int64)
    return columns, weight_bits.astype(np.uint32).view(np.float32)


def build_message_vectors(titles: Sequence[str], details: Sequence[str]) -> scipy.sparse.csr_matrix:
    """Return many messages' TF-IDF vectors, with frequencies from the same messages; shape (messages, COLUMNS)."""
    # First count in how many messages each n-gram stands, keeping each batch's n-grams in 32-bit numbers.
    frequency = np.zeros(COLUMNS, np.int64)
    batches = []
    for batch in _iter_batch_slices(len(titles)):
        rows, columns, damped = count_hashed_ngrams(titles[batch], details[batch])
        np.add.at(frequency, columns, 1)
        batches.append((rows.astype(np.int32), columns.astype(np.int32), damped))

    # Then weigh each batch by those frequencies.
    idf = compute_idf_weights(frequency, len(titles))
    matrices = []
    for batch, (batch_rows, batch_columns, damped) in zip(_iter_batch_slices(len(titles)), batches, strict=True):
        count = min(batch.stop, len(titles)) - batch.start
        weights = damped * idf[batch_columns]
        matrices.append(
            keep_top_weighted_ngrams(batch_rows.astype(np.int64), batch_columns.astype(np.int64), weights, count)
        )

    if not matrices:
        return scipy.sparse.csr_matrix((0, COLUMNS), dtype=np.float32)
    return scipy.sparse.vstack(matrices, format="csr")


def _iter_batch_slices(count: int) -> Iterator[slice]:
    for start in range(0, count, _BATCH):
        yield slice(start, start + _BATCH)
