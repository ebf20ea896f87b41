"""A message's neighbours are those that the full table of products names."""

import numpy as np
import pytest
import scipy.sparse as sp

from mulin.engines.text.neighbours import build_neighbour_graph
from mulin.engines.text.tfidf import build_message_vectors
from tests.engines.text.sample_messages import generate_messages


@pytest.mark.parametrize("count", [0, 1, 3])
def test_very_few_messages_give_a_graph_without_loops(count: int) -> None:
    examples = generate_messages(count, seed=5)
    titles = [example.title for example in examples]
    details = [example.detail for example in examples]

    graph = build_neighbour_graph(build_message_vectors(titles, details), most=15, least=0.1)

    assert graph.shape == (count, count)
    assert not graph.diagonal().any()


def test_ties_between_neighbours_go_to_the_lower_row() -> None:
    """Few values and few columns: most products are ties, and the lower row is taken."""
    rows = np.random.default_rng(0).integers(0, 2, size=(1203, 6)).astype(np.float32) / 2  # each value is 0 or 0.5

    # From the full table of products, keep each row's four largest, capped at 1; a stable sort prefers lower rows.
    products = rows @ rows.T
    np.fill_diagonal(products, 0)
    nearest = np.argsort(-products, kind="stable")[:, :4]
    nearest_products = np.take_along_axis(products, nearest, axis=1).clip(max=1)
    one_way_graph = np.zeros_like(products)
    np.put_along_axis(one_way_graph, nearest, nearest_products, axis=1)
    expected = np.maximum(one_way_graph, one_way_graph.T)

    graph = build_neighbour_graph(sp.csr_matrix(rows), most=4, least=0.25)

    assert (graph.toarray() == expected).all()
