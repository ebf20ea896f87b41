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
    """Return the matrix with only its used columns, the most frequent first.

    The order of the columns decides the order in which a cosine's products are added, and so only its rounding.
    """
    # A CSR matrix lists the column of each stored entry in `indices`, so renumbering the columns only rewrites that
    # array. For example, the indices [9, 40, 40, 7] become [2, 0, 0, 1]:
    #
    #     used column    7   9   40
    #     frequency      1   1   2
    #     new column     1   2   0
    _used, used_column_of_entry, frequency = np.unique(vectors.indices, return_inverse=True, return_counts=True)
    most_frequent_first = np.argsort(-frequency, kind="stable")
    new_column = np.empty(len(frequency), np.int32)
    new_column[most_frequent_first] = np.arange(len(frequency))  # the most frequent gets 0, the next 1, and so on
    new_indices = new_column[used_column_of_entry]

    # The data is copied because sorting the indices moves it.
    shape = (vectors.shape[0], len(frequency))
    narrow = scipy.sparse.csr_matrix((vectors.data.copy(), new_indices, vectors.indptr), shape)
    narrow.sort_indices()
    return narrow


def _find_nearest_rows_by_cosine(
    narrow: scipy.sparse.csr_matrix, max_neighbours: int, min_cosine: float
) -> NeighbourArrays:
    """Return each row's nearest neighbours as arrays of row, column and cosine."""
    transposed = narrow.T.tocsr()

    # The empty first parts let a matrix without rows be concatenated too.
    row_parts = [np.zeros(0, np.int64)]
    column_parts = [np.zeros(0, np.int64)]
    cosine_parts = [np.zeros(0, np.float32)]

    for start in range(0, narrow.shape[0], _ROWS_PER_CHUNK):
        products = (narrow[start : start + _ROWS_PER_CHUNK] @ transposed).tocoo()
        is_other_row = products.row + start != products.col  # within a chunk, rows count from its start
        is_candidate = (products.data >= min_cosine) & is_other_row
        rows = products.row[is_candidate]
        columns = products.col[is_candidate]
        cosines = products.data[is_candidate]

        order = np.lexsort((columns, -cosines, rows))  # by row, then highest cosine, then column
        sorted_rows = rows[order].astype(np.int64)
        sorted_columns = columns[order].astype(np.int64)
        sorted_cosines = cosines[order]

        # A row's candidates now stand together, best first, so a candidate's rank is its distance from the first of
        # them. For example, the sorted rows [0, 0, 0, 1, 1] start at 0 and 3, which gives the ranks [0, 1, 2, 0, 1].
        row_starts = np.searchsorted(sorted_rows, np.arange(_ROWS_PER_CHUNK))
        rank_in_row = np.arange(len(sorted_rows)) - row_starts[sorted_rows]
        is_nearest = rank_in_row < max_neighbours
        row_parts.append(sorted_rows[is_nearest] + start)
        column_parts.append(sorted_columns[is_nearest])
        cosine_parts.append(sorted_cosines[is_nearest])

    return np.concatenate(row_parts), np.concatenate(column_parts), np.concatenate(cosine_parts)
