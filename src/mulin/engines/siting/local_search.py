"""A fast siting heuristic: iterated local search that swaps one chosen site for another.

The task is to choose p of m sites for n demands, such as homes. `problem.cost` has a row for each demand and a column
for each site, and each demand is served by its cheapest chosen site. A site is identified by its column.
"""

from __future__ import annotations

import ctypes
from collections.abc import Iterator

import numpy as np
from numpy.typing import NDArray

from mulin.engines.siting.kernel import get_array_pointer, load_siting_c_library
from mulin.engines.siting.problem import MedianProblem

Ints = NDArray[np.int64]


def run_local_search(
    problem: MedianProblem, rounds: int, seed: int = 1, start: Ints | None = None, *, kernel: bool = True
) -> Ints:
    """Return a locally optimal choice of sites, improved by perturbations of one to four random swaps.

    Parameters
    ----------
    problem
        The costs, the number p of sites to choose, and the fixed sites that must be among them.
    rounds
        How often the best choice is perturbed and improved again; with 0 the start is improved once.
    seed
        The seed of the random swaps; the same seed gives the same answer.
    start
        The p sites to begin with; None takes the fixed ones and those with the lowest total cost.
    kernel
        Whether to use the C library if it is available; False forces the NumPy version.

    Returns
    -------
    (p,) int64
        The chosen sites, ascending.

    """
    chosen = choose_initial_sites(problem) if start is None else np.array(start)
    library = load_siting_c_library() if kernel else None
    if library is None:
        return _run_local_search_numpy(problem, rounds, seed, chosen)

    best_sites = chosen.astype(np.int32)
    order = np.ascontiguousarray(problem.order)
    cost = np.ascontiguousarray(problem.sorted_cost)
    fixed = problem.fixed.astype(np.int8)
    value = library.siting_search(
        *problem.cost.shape,
        problem.p,
        get_array_pointer(order),
        get_array_pointer(cost),
        get_array_pointer(fixed),
        rounds,
        ctypes.c_ulonglong(_scramble_random_seed(seed)),
        get_array_pointer(best_sites),
    )
    if value < 0:  # how the C function reports a failed allocation
        raise MemoryError

    return np.sort(best_sites.astype(np.int64))


def choose_initial_sites(problem: MedianProblem) -> Ints:
    """Return a starting choice: the fixed sites, then the sites with the lowest total cost."""
    rank = np.lexsort((problem.cost.sum(axis=0), ~problem.fixed))  # lexsort orders by its last key first
    return np.sort(rank[: problem.p])


def _scramble_random_seed(seed: int) -> int:
    # Multiplying by 2**64 over the golden ratio spreads small seeds; the last bit is set as xorshift cannot leave 0.
    return ((0x9E3779B97F4A7C15 * seed) % 2**63) | 1


def _generate_xorshift_numbers(seed: int) -> Iterator[int]:
    """Yield the same pseudo-random numbers as the C kernel, so that both searches make the same swaps."""
    state = _scramble_random_seed(seed)
    while True:
        state ^= (state << 13) & (2**64 - 1)
        state ^= state >> 7
        state ^= (state << 17) & (2**64 - 1)
        yield state


def _run_local_search_numpy(problem: MedianProblem, rounds: int, seed: int, chosen: Ints) -> Ints:
    random_numbers = _generate_xorshift_numbers(seed)
    site_count = problem.cost.shape[1]
    best_sites, best_cost = _descend_to_local_optimum(problem, chosen)
    movable_count = int((~problem.fixed[best_sites]).sum())
    if not movable_count or problem.p >= site_count:
        return np.sort(best_sites)

    for _ in range(rounds):
        trial = best_sites.copy()
        swap_count = 1 + next(random_numbers) % min(movable_count, 4)
        for _swap in range(swap_count):
            # Draw a chosen site that is not fixed, and a site that is not chosen.
            position = next(random_numbers) % problem.p
            while problem.fixed[trial[position]]:
                position = next(random_numbers) % problem.p

            new_site = next(random_numbers) % site_count
            while new_site in trial:
                new_site = next(random_numbers) % site_count

            trial[position] = new_site

        trial, trial_cost = _descend_to_local_optimum(problem, trial)
        # Accept an equal cost too, so that the search can move along a plateau.
        if trial_cost <= best_cost:
            best_sites = trial
            best_cost = trial_cost

    return np.sort(best_sites)


def _descend_to_local_optimum(problem: MedianProblem, chosen: Ints) -> tuple[Ints, int]:
    """Make the best swap until none saves anything; return the sites and their cost."""
    chosen = chosen.copy()
    while True:
        savings = compute_swap_savings(problem, chosen)
        position, new_site = np.unravel_index(int(np.argmax(savings)), savings.shape)
        if savings[position, new_site] <= 0:
            return chosen, problem.compute_total_cost(chosen)
        chosen[position] = new_site


def compute_swap_savings(problem: MedianProblem, chosen: Ints) -> Ints:
    """Return what each swap would save, as a (p, m) array; very negative where the swap is not allowed.

    The entry [r, j] is for closing the site `chosen[r]` and opening site j. In the example, three demands pay
    0 + 9 + 9 = 18 at site 0 and would pay 9 + 0 + 0 = 9 at site 1, so the swap saves 9.

    Examples
    --------
    >>> from mulin.engines.siting.problem import build_median_problem
    >>> compute_swap_savings(build_median_problem([[0, 9], [9, 0], [9, 0]], 1), np.array([0]))[0, 1].item()
    9

    """
    cost = problem.cost
    chosen_cost = cost[:, chosen]  # (n, p)
    nearest = np.argmin(chosen_cost, axis=1)  # (n,) positions in `chosen`
    rows = np.arange(len(cost))
    nearest_cost = chosen_cost[rows, nearest]  # (n,)

    # (n,) the cost at the second nearest chosen site; with only one chosen, the dearest site stands in for it.
    other_cost = chosen_cost.copy()
    other_cost[rows, nearest] = np.iinfo(np.int64).max
    second_cost = other_cost.min(axis=1) if len(chosen) > 1 else cost.max(axis=1)

    # (m,) what opening a site saves, whichever site is closed for it.
    opening_savings = np.maximum(nearest_cost[:, None] - cost, 0).sum(axis=0)
    savings = np.broadcast_to(opening_savings, (len(chosen), cost.shape[1])).copy()

    # (n, m) what a demand pays if its nearest site is closed: it goes to the new one or to its second nearest.
    fallback_cost = np.minimum(cost, second_cost[:, None])
    # A demand for which the new site is cheaper loses nothing, and its gain is already in `opening_savings`.
    closing_losses = np.maximum(fallback_cost - nearest_cost[:, None], 0)
    for position in range(len(chosen)):
        is_served_there = nearest == position
        savings[position] -= closing_losses[is_served_there].sum(axis=0)

    not_allowed = np.iinfo(np.int64).min // 2
    savings[:, chosen] = not_allowed  # a chosen site cannot come in again
    savings[problem.fixed[chosen]] = not_allowed  # a fixed site cannot leave
    return savings
