"""Made-up siting questions, and answers by trying everything."""

from __future__ import annotations

import itertools

import numpy as np
from scipy.sparse.csgraph import shortest_path


def generate_walk_times(seed, n=14, m=9, spread=1000):
    """Return the (n, m) seconds from n random doors to m random sites, and the number of people at each door."""
    rng = np.random.default_rng(seed)
    doors = rng.random((n, 2))
    sites = rng.random((m, 2))
    dx, dy = (doors[:, None, :] - sites[None, :, :]).transpose(2, 0, 1)  # every door against every site
    cost = np.rint(np.hypot(dx, dy) * spread).astype(np.int64)
    people = rng.integers(0, 30, n)
    return cost, people


def generate_street_matrix(seed, n):
    """(n, n) shortest ways in a random network, as in the classic p-median instances."""
    rng = np.random.default_rng(seed)
    graph = np.zeros((n, n))
    # A path through all nodes keeps the network connected; further edges are added at random.
    for a in range(n - 1):
        graph[a, a + 1] = graph[a + 1, a] = rng.integers(1, 101)

    # The network aims at n * n / 50 edges, of which the path has n - 1. A small one gets n extra edges all the same.
    target_edge_count = n * n // 50
    extra_edge_count = max(target_edge_count - (n - 1), n)
    for _ in range(extra_edge_count):
        a, b = rng.choice(n, 2, replace=False)
        graph[a, b] = graph[b, a] = rng.integers(1, 101)
    return shortest_path(graph, directed=False).astype(np.int64)


def list_choices(m, p, fixed=(), forbidden=()):
    """Yield every choice of p among m sites that has all the fixed sites and no forbidden one."""
    for choice in itertools.combinations(range(m), p):
        if set(fixed).issubset(choice) and set(forbidden).isdisjoint(choice):
            yield list(choice)


def find_least_score(score, m, p, fixed=(), forbidden=()):
    """The least score of any choice."""
    return min(score(choice) for choice in list_choices(m, p, fixed, forbidden))
