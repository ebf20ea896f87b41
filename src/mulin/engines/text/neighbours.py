"""The nearest neighbours of every message by cosine similarity, computed in bulk.

Many messages share phrases, so nearly all pairs have some small product. They are stored for a thousand rows at a
time, of which only each row's best are kept.
"""

from __future__ import annotations

import numpy as np
import numpy.typing as npt
import scipy

_ROWS_PER_CHUNK = 1000
Numbers = npt.NDArray[np.int64]
NeighbourArrays = tuple[Numbers, Numbers, npt.NDArray[np.float32]]


def build_neighbour_graph(vectors: scipy.sparse.csr_matrix, most: int, least: float) -> scipy.sparse.csr_matrix:
    """Build a symmetric graph that joins each vector to its nearest neighbours by cosine.

    Parameters
    ----------
    vectors : csr_matrix, shape (n, d)
        Rows of length one.
    most
        Neighbours per row; others may still choose the row, so it can have more.
    least
        The least cosine that counts.

    Returns
    -------
    csr_matrix of float32, shape (n, n)
        Symmetric, cosines, no diagonal.

    Examples
    --------
    >>> x = scipy.sparse.csr_matrix(np.array([[1, 0], [0.8, 0.6], [0, 1]], np.float32))
    >>> build_neighbour_graph(x, 1, 0.5).toarray().round(1).tolist()
    [[0.0, 0.800000011920929, 0.0], [0.800000011920929, 0.0, 0.6000000238418579], [0.0, 0.6000000238418579, 0.0]]

    """
    compact_vectors = _drop_unused_matrix_columns(vectors)
    rows, columns, values = _find_nearest_rows_by_cosine(compact_vectors, most, least)
    shape = (vectors.shape[0], vectors.shape[0])
    directed = scipy.sparse.csr_matrix((values.clip(max=1), (rows, columns)), shape, dtype=np.float32)
    return directed.maximum(directed.T).tocsr()


def _drop_unused_matrix_columns(vectors: scipy.sparse.csr_matrix) -> scipy.sparse.csr_matrix:
    """Return the matrix with only its used columns, the most frequent first."""
    _used, used_column_of_entry, frequency = np.unique(vectors.indices, return_inverse=True, return_counts=True)
    most_frequent_first = np.argsort(-frequency, kind="stable")
    new_column = np.empty(len(frequency), np.int32)  # of each used column
    new_column[most_frequent_first] = np.arange(len(frequency))
    shape = (vectors.shape[0], len(frequency))

    # The data is copied because sorting the indices moves it.
    narrow = scipy.sparse.csr_matrix((vectors.data.copy(), new_column[used_column_of_entry], vectors.indptr), shape)
    narrow.sort_indices()
    return narrow


def _find_nearest_rows_by_cosine(
    narrow: scipy.sparse.csr_matrix, max_neighbours: int, min_cosine: float
) -> NeighbourArrays:
    """Return each row's nearest neighbours as arrays of row, column and cosine."""
    transposed = narrow.T.tocsr()

    # The empty first parts let a matrix without rows be concatenated too.
    rows = [np.zeros(0, np.int64)]
    columns = [np.zeros(0, np.int64)]
    values = [np.zeros(0, np.float32)]

    for start in range(0, narrow.shape[0], _ROWS_PER_CHUNK):
        products = (narrow[start : start + _ROWS_PER_CHUNK] @ transposed).tocoo()
        is_other_row = products.row + start != products.col  # within a chunk, rows count from its start
        is_candidate = (products.data >= min_cosine) & is_other_row
        row = products.row[is_candidate]
        column = products.col[is_candidate]
        value = products.data[is_candidate]

        order = np.lexsort((column, -value, row))  # by row, then highest cosine, then column
        row = row[order].astype(np.int64)
        column = column[order].astype(np.int64)
        value = value[order]

        row_starts = np.searchsorted(row, np.arange(_ROWS_PER_CHUNK))
        rank_in_row = np.arange(len(row)) - row_starts[row]
        is_nearest = rank_in_row < max_neighbours
        rows.append(row[is_nearest] + start)
        columns.append(column[is_nearest])
        values.append(value[is_nearest])

    return np.concatenate(rows), np.concatenate(columns), np.concatenate(values)
