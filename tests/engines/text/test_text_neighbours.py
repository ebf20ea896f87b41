"""A message's neighbours are those that the full table of products names."""

import numpy as np
import pytest
import scipy.sparse as sp

from mulin.engines.text.neighbours import build_neighbour_graph
from mulin.engines.text.tfidf import build_message_vectors
from tests.engines.text.sample_messages import generate_messages


@pytest.mark.parametrize("count", [0, 1, 3])
def test_very_few_messages_give_a_graph_without_loops(count: int) -> None:
    examples = generate_messages(count, 5)
    graph = build_neighbour_graph(
        build_message_vectors([example.title for example in examples], [example.detail for example in examples]),
        15,
        0.1,
    )

    assert graph.shape == (count, count)
    assert not graph.diagonal().any()


def test_ties_between_neighbours_go_to_the_lower_row() -> None:
    """Few values and few columns: most products are ties, and the lower row is taken."""
    rows = np.random.default_rng(0).integers(0, 2, (1203, 6)).astype(np.float32) / 2
    products = rows @ rows.T
    np.fill_diagonal(products, 0)
    nearest = np.argsort(-products, kind="stable")[:, :4]
    expected = np.zeros_like(products)
    np.put_along_axis(expected, nearest, np.take_along_axis(products, nearest, 1).clip(max=1), 1)

    assert (build_neighbour_graph(sp.csr_matrix(rows), 4, 0.25).toarray() == np.maximum(expected, expected.T)).all()
