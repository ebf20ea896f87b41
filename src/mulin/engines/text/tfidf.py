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
_DETAIL = 500  # characters of the details that are read
_TITLE = 100
_BATCH = 4096
_COMMON = 0.5  # an n-gram in a larger share of many messages tells nothing
_NEVER_COMMON = 200
_BITS30 = np.uint64((1 << 30) - 1)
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
    title_grams, title_rows = extract_ngrams([normalize_without_spaces(title)[:_TITLE] for title in titles], (2, 3))
    normal_details = [normalize_without_spaces(detail[: 4 * _DETAIL])[:_DETAIL] for detail in details]
    grams, rows = extract_ngrams(normal_details, (2, 3))

    grams = np.concatenate([*[title_grams] * _TITLE_TIMES, grams])
    rows = np.concatenate([*[title_rows] * _TITLE_TIMES, rows])
    keys, counts = np.unique(rows * COLUMNS + hash_ngrams(grams), return_counts=True)
    return keys // COLUMNS, keys % COLUMNS, (1 + np.log(counts)).astype(np.float32)


def hash_ngrams(grams: Columns) -> Columns:
    """Return the hashed column of each n-gram."""
    columns: Columns = (grams.astype(np.uint64) * _HASH_MULTIPLIER >> np.uint64(42)).astype(np.int64)
    return columns


def compute_idf_weights(frequency: npt.NDArray[np.integer[Any]], messages: int) -> Floats:
    """Return inverse document frequency weights; 0 for n-grams found in most of a large set of messages."""
    weight: Floats = np.log1p(messages / frequency.clip(min=1)).astype(np.float32)
    weight[(frequency > _NEVER_COMMON) & (frequency > _COMMON * messages)] = 0
    return weight


def keep_top_weighted_ngrams(rows: Columns, columns: Columns, weights: Floats, count: int) -> scipy.sparse.csr_matrix:
    """Keep the `NGRAMS_PER_MESSAGE` heaviest n-grams in each of `count` <= 4096 rows and scale the rows to unit length.

    Returns
    -------
    csr_matrix of float32, shape (count, COLUMNS)

    """
    # One sort of row (12 bits), weight (30, the heavier the smaller) and column (22); weights lose their last bit.
    bits = weights.astype(np.float32).view(np.uint32).astype(np.uint64) >> np.uint64(1)
    keys = np.sort(
        rows.astype(np.uint64) << np.uint64(52) | (_BITS30 - bits) << np.uint64(22) | columns.astype(np.uint64)
    )

    rows = (keys >> np.uint64(52)).astype(np.int64)
    starts = np.searchsorted(rows, np.arange(count + 1))
    is_kept = np.arange(len(rows)) - starts[rows] < NGRAMS_PER_MESSAGE
    keys = keys[is_kept]
    rows = rows[is_kept]

    weights = ((_BITS30 - (keys >> np.uint64(22) & _BITS30)) << np.uint64(1)).astype(np.uint32).view(np.float32)
    columns = (keys & np.uint64(COLUMNS - 1)).astype(np.int64)
    rows = rows[weights > 0]
    columns = columns[weights > 0]
    weights = weights[weights > 0]

    length = np.sqrt(np.bincount(rows, weights.astype(np.float64) ** 2, count))
    length[length == 0] = 1
    starts = np.searchsorted(rows, np.arange(count + 1))
    return scipy.sparse.csr_matrix(
        ((weights / length[rows]).astype(np.float32), columns, starts), shape=(count, COLUMNS)
    )


def build_message_vectors(titles: Sequence[str], details: Sequence[str]) -> scipy.sparse.csr_matrix:
    """Return many messages' TF-IDF vectors, with frequencies from the same messages; shape (messages, COLUMNS)."""
    frequency = np.zeros(COLUMNS, np.int64)
    batches = []
    for batch in _iter_batch_slices(len(titles)):
        rows, columns, damped = count_hashed_ngrams(titles[batch], details[batch])
        np.add.at(frequency, columns, 1)
        batches.append((rows.astype(np.int32), columns.astype(np.int32), damped))

    weight = compute_idf_weights(frequency, len(titles))
    matrices = []
    for batch, (row, column, value) in zip(_iter_batch_slices(len(titles)), batches, strict=True):
        count = min(batch.stop, len(titles)) - batch.start
        matrices.append(
            keep_top_weighted_ngrams(row.astype(np.int64), column.astype(np.int64), value * weight[column], count)
        )

    if not matrices:
        return scipy.sparse.csr_matrix((0, COLUMNS), dtype=np.float32)
    return scipy.sparse.vstack(matrices, format="csr")


def _iter_batch_slices(count: int) -> Iterator[slice]:
    for start in range(0, count, _BATCH):
        yield slice(start, start + _BATCH)
