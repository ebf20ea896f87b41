"""Groups are dense, capped, and better than any single move away."""

import numpy as np
import scipy.sparse as sp
from hypothesis import given, settings
from hypothesis import strategies as st

from mulin.engines.text.graph_clustering import cluster_graph_nodes
from mulin.engines.text.neighbours import build_neighbour_graph


def compute_partition_quality(weights: np.ndarray, group: np.ndarray, gamma: float) -> float:
    """Return the weight of the edges inside groups, less `gamma` for each pair of nodes that share a group."""
    same_group = group[:, None] == group[None, :]
    inner_weight = np.where(same_group, weights, 0).sum() / 2
    pair_count = (same_group.sum() - len(group)) / 2
    return float(inner_weight - gamma * pair_count)


def generate_graph(seed: int, nodes: int) -> np.ndarray:
    rng = np.random.default_rng(seed)
    weights = rng.random((nodes, nodes))
    has_edge = rng.random((nodes, nodes)) < 0.3
    upper = np.triu(weights * has_edge, k=1)
    return upper + upper.T


@settings(deadline=None, max_examples=40)
@given(st.integers(0, 10**6), st.integers(2, 14), st.sampled_from([0.05, 0.2, 0.5]))
def test_no_merging_of_two_groups_is_better(seed: int, nodes: int, gamma: float) -> None:
    weights = generate_graph(seed, nodes)
    group = cluster_graph_nodes(sp.csr_matrix(weights), gamma, cap=nodes)
    quality = compute_partition_quality(weights, group, gamma)

    assert quality >= -1e-9

    for a in range(group.max() + 1):
        for b in range(a):
            merged = np.where(group == a, b, group)
            assert compute_partition_quality(weights, merged, gamma) <= quality + 1e-6


@given(st.integers(0, 10**6), st.integers(1, 6))
def test_no_group_grows_beyond_the_cap(seed: int, cap: int) -> None:
    complete_graph = generate_graph(seed, nodes=12) + 1 - np.eye(12)  # a heavy edge between any two nodes

    group = cluster_graph_nodes(sp.csr_matrix(complete_graph), gamma=0.01, cap=cap)

    assert np.bincount(group).max() <= cap


def test_two_cliques_with_a_bridge_stay_two() -> None:
    weights = np.kron(np.eye(2), np.ones((5, 5))) - np.eye(10)  # nodes 0 to 4 are one clique, 5 to 9 the other
    weights[4, 5] = weights[5, 4] = 0.5

    group = cluster_graph_nodes(sp.csr_matrix(weights), gamma=0.1, cap=99)

    assert group.tolist() == [0] * 5 + [1] * 5


def test_nodes_without_neighbours_stay_alone() -> None:
    three_nodes_without_edges = sp.csr_matrix((3, 3))
    assert cluster_graph_nodes(three_nodes_without_edges, gamma=0.1, cap=9).tolist() == [0, 1, 2]


def test_neighbours_are_the_nearest_by_cosine() -> None:
    rng = np.random.default_rng(2)
    rows = np.abs(rng.normal(size=(40, 6)))
    rows /= np.linalg.norm(rows, axis=1, keepdims=True)

    graph = build_neighbour_graph(sp.csr_matrix(rows.astype(np.float32)), most=3, least=0.2).toarray()

    cosine = rows @ rows.T
    np.fill_diagonal(cosine, -1)  # no row is its own neighbour
    three_nearest = np.argsort(-cosine, axis=1)[:, :3]
    expected_edges = np.zeros_like(cosine, dtype=bool)
    for row, nearest in enumerate(three_nearest):
        expected_edges[row, nearest] = cosine[row, nearest] >= 0.2

    expected_edges |= expected_edges.T

    assert ((graph > 0) == expected_edges).all()
    assert np.allclose(graph[expected_edges], cosine[expected_edges], atol=1e-5)
