"""Community detection in a weighted graph: the constant Potts model, optimised by local moves.

A grouping is worth the weight inside its groups less gamma for every pair inside; so a group holds together only where
it is denser than gamma, whatever the size of the graph. Nodes move to the group that gains most, then groups become
nodes, until nothing moves. Nodes are visited in order and ties stay where they are: the result is always the same.

Source: Traag, Van Dooren and Nesterov, "Narrow scope for resolution-limit-free community detection", Physical Review E
84 (2011); the two alternating phases, Blondel et al., "Fast unfolding of communities in large networks" (2008).
"""

from __future__ import annotations

import numpy as np
import numpy.typing as npt
import scipy

_ROUNDS = 20
_GAIN = 1e-9


def cluster_graph_nodes(graph: scipy.sparse.csr_matrix, gamma: float, cap: int) -> npt.NDArray[np.int64]:
    """Partition a weighted graph's nodes into groups whose edge density exceeds the resolution gamma.

    Parameters
    ----------
    graph : csr_matrix, shape (n, n)
        Symmetric weights, no diagonal.
    gamma
        The density a group must have.
    cap
        No group grows beyond so many nodes.

    Returns
    -------
    ndarray of int64, shape (n,)
        The group of each node, numbered by its first node.

    Examples
    --------
    >>> pairs = scipy.sparse.csr_matrix(np.kron(np.eye(2), np.ones((2, 2))) - np.eye(4))
    >>> cluster_graph_nodes(pairs, 0.1, 10).tolist()
    [0, 0, 1, 1]

    """
    group_of_node = np.arange(graph.shape[0])
    sizes = np.ones(graph.shape[0], np.int64)
    while True:
        group = np.array(_move_nodes_to_best_clusters(graph, sizes.tolist(), gamma, cap), np.int64)
        groups, first, group = np.unique(group, return_index=True, return_inverse=True)
        rank = np.empty(len(groups), np.int64)
        rank[np.argsort(first, kind="stable")] = np.arange(len(groups))
        group = rank[group]
        group_of_node = group[group_of_node]
        if len(groups) == graph.shape[0]:
            return group_of_node

        sizes = np.bincount(group, sizes, len(groups)).astype(np.int64)
        membership = scipy.sparse.csr_matrix(
            (np.ones(len(group)), (np.arange(len(group)), group)), (len(group), len(groups))
        )
        graph = (membership.T @ graph @ membership).tocsr()
        graph.setdiag(0)
        graph.eliminate_zeros()


def _move_nodes_to_best_clusters(graph: scipy.sparse.csr_matrix, sizes: list[int], gamma: float, cap: int) -> list[int]:
    """Move nodes between groups one at a time while that improves the partition; return each node's group."""
    starts = graph.indptr.tolist()
    ends = graph.indices.tolist()
    weights = graph.data.tolist()
    group = list(range(len(sizes)))
    group_size = list(sizes)
    queued_nodes = list(range(len(sizes)))
    for _ in range(_ROUNDS):
        next_nodes: dict[int, None] = {}
        for node in queued_nodes:
            current_group = group[node]
            size = sizes[node]
            weight_to_group: dict[int, float] = {}
            for edge in range(starts[node], starts[node + 1]):
                other_group = group[ends[edge]]
                weight_to_group[other_group] = weight_to_group.get(other_group, 0.0) + weights[edge]

            group_size[current_group] -= size
            best_group = current_group
            best_gain = weight_to_group.get(current_group, 0.0) - gamma * size * group_size[current_group] + _GAIN
            for other_group, weight in weight_to_group.items():
                gain = weight - gamma * size * group_size[other_group]
                if gain > best_gain and group_size[other_group] + size <= cap:
                    best_group = other_group
                    best_gain = gain

            group_size[best_group] += size
            if best_group != current_group:
                group[node] = best_group
                next_nodes.update(
                    (end, None) for end in ends[starts[node] : starts[node + 1]] if group[end] != best_group
                )

        queued_nodes = sorted(next_nodes)
        if not queued_nodes:
            break

    return group
