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

_MAX_ROUNDS = 20
_MIN_GAIN = 1e-9  # a node moves only for more than this, so that ties stay where they are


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
    group_of_original_node = np.arange(graph.shape[0])
    sizes = np.ones(graph.shape[0], np.int64)  # how many original nodes each node of `graph` stands for
    while True:
        labels = np.array(_move_nodes_to_best_clusters(graph, sizes.tolist(), gamma, cap), np.int64)
        group_of_node, group_count = _number_groups_by_first_node(labels)
        group_of_original_node = group_of_node[group_of_original_node]
        if group_count == graph.shape[0]:  # nothing was merged
            return group_of_original_node

        # Each group becomes one node of the next graph, with the sum of its members' sizes and edges.
        sizes = np.bincount(group_of_node, weights=sizes, minlength=group_count).astype(np.int64)
        graph = _merge_groups_into_nodes(graph, group_of_node, group_count)


def _merge_groups_into_nodes(
    graph: scipy.sparse.csr_matrix, group_of_node: npt.NDArray[np.int64], group_count: int
) -> scipy.sparse.csr_matrix:
    """Return the graph of the groups: the weight between two is the sum of the weights between their members."""
    node_count = graph.shape[0]
    membership = scipy.sparse.csr_matrix(  # 1 at (node, its group)
        (np.ones(node_count), (np.arange(node_count), group_of_node)), shape=(node_count, group_count)
    )
    group_graph = (membership.T @ graph @ membership).tocsr()
    group_graph.setdiag(0)  # drop the edges inside a group
    group_graph.eliminate_zeros()
    return group_graph


def _number_groups_by_first_node(labels: npt.NDArray[np.int64]) -> tuple[npt.NDArray[np.int64], int]:
    """Return each node's group, numbered from 0 in the order of the groups' first nodes, and the number of groups."""
    # For [7, 3, 7]: the distinct labels are [3, 7], their first nodes [1, 0], and the groups [0, 1, 0].
    distinct_labels, first_node_of_label, label_of_node = np.unique(labels, return_index=True, return_inverse=True)
    group_count = len(distinct_labels)
    labels_by_first_node = np.argsort(first_node_of_label, kind="stable")
    group_of_label = np.empty(group_count, np.int64)
    group_of_label[labels_by_first_node] = np.arange(group_count)
    return group_of_label[label_of_node], group_count


def _move_nodes_to_best_clusters(graph: scipy.sparse.csr_matrix, sizes: list[int], gamma: float, cap: int) -> list[int]:
    """Move nodes between groups one at a time while that improves the partition; return each node's group."""
    # A node's edges are numbered from starts[node] up to starts[node + 1]; ends[edge] is the node an edge leads to.
    starts = graph.indptr.tolist()
    ends = graph.indices.tolist()
    weights = graph.data.tolist()
    group = list(range(len(sizes)))  # each node starts in a group of its own
    group_size = list(sizes)
    queued_nodes = list(range(len(sizes)))
    for _ in range(_MAX_ROUNDS):
        next_nodes: set[int] = set()
        for node in queued_nodes:
            current_group = group[node]
            size = sizes[node]
            weight_to_group: dict[int, float] = {}
            for edge in range(starts[node], starts[node + 1]):
                other_group = group[ends[edge]]
                weight_to_group[other_group] = weight_to_group.get(other_group, 0.0) + weights[edge]

            # Take the node out of its group, and put it into the one where it gains most. The gain is the weight of its
            # edges into a group, less gamma for each pair that it would form with the group's members.
            group_size[current_group] -= size
            best_group = current_group
            best_gain = weight_to_group.get(current_group, 0.0) - gamma * size * group_size[current_group] + _MIN_GAIN
            for other_group, weight in weight_to_group.items():
                gain = weight - gamma * size * group_size[other_group]
                if gain > best_gain and group_size[other_group] + size <= cap:
                    best_group = other_group
                    best_gain = gain

            group_size[best_group] += size
            if best_group != current_group:
                group[node] = best_group
                # Its neighbours outside the new group may now want to move too.
                neighbours = ends[starts[node] : starts[node + 1]]
                next_nodes.update(neighbour for neighbour in neighbours if group[neighbour] != best_group)

        queued_nodes = sorted(next_nodes)
        if not queued_nodes:
            break

    return group
