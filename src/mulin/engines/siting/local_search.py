"""A fast siting heuristic: iterated local search that swaps one chosen site for another."""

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
        The question.
    rounds
        Kicks; 0 = one descent from the start.
    seed
        Same seed, same answer.
    start
        (p,) columns to begin with; None takes the fixed ones and the cheapest on the whole.
    kernel
        False leaves the compiled loop aside.

    Returns
    -------
    (p,) int64
        Columns of the problem, ascending.

    """
    chosen = choose_initial_sites(problem) if start is None else np.array(start)
    compiled = load_siting_c_library() if kernel else None
    if compiled is None:
        return _run_local_search_numpy(problem, rounds, seed, chosen)
    best = chosen.astype(np.int32)
    order = np.ascontiguousarray(problem.order)
    cost = np.ascontiguousarray(problem.sorted_cost)
    fixed = problem.fixed.astype(np.int8)
    value = compiled.siting_search(
        *problem.cost.shape,
        problem.p,
        get_array_pointer(order),
        get_array_pointer(cost),
        get_array_pointer(fixed),
        rounds,
        ctypes.c_ulonglong(_scramble_random_seed(seed)),
        get_array_pointer(best),
    )
    if value < 0:
        raise MemoryError
    return np.sort(best.astype(np.int64))


def choose_initial_sites(problem: MedianProblem) -> Ints:
    """Return a starting choice: the fixed sites, then the sites with the lowest total cost."""
    rank = np.lexsort((problem.cost.sum(axis=0), ~problem.fixed))
    return np.sort(rank[: problem.p])


def _scramble_random_seed(seed: int) -> int:
    return 0x9E3779B97F4A7C15 * seed % 2**63 | 1


def _generate_xorshift_numbers(seed: int) -> Iterator[int]:
    """Yield the same pseudo-random numbers as the C kernel, so that both searches make the same swaps."""
    state = _scramble_random_seed(seed)
    while True:
        state ^= state << 13 & 2**64 - 1
        state ^= state >> 7
        state ^= state << 17 & 2**64 - 1
        yield state


def _run_local_search_numpy(problem: MedianProblem, rounds: int, seed: int, chosen: Ints) -> Ints:
    numbers = _generate_xorshift_numbers(seed)
    sites = problem.cost.shape[1]
    best, value = _descend_to_local_optimum(problem, chosen)
    movable = int((~problem.fixed[best]).sum())
    for _ in range(rounds if movable and problem.p < sites else 0):
        trial = best.copy()
        for _kick in range(1 + next(numbers) % min(movable, 4)):
            out = next(n % problem.p for n in numbers if not problem.fixed[trial[n % problem.p]])
            trial[out] = next(n % sites for n in numbers if n % sites not in trial)
        trial, found = _descend_to_local_optimum(problem, trial)
        # Accept an equal cost too, so that the search can move along a plateau.
        if found <= value:
            best = trial
            value = found
    return np.sort(best)


def _descend_to_local_optimum(problem: MedianProblem, chosen: Ints) -> tuple[Ints, int]:
    chosen = chosen.copy()
    while True:
        profit = compute_swap_savings(problem, chosen)
        out, into = np.unravel_index(int(np.argmax(profit)), profit.shape)
        if profit[out, into] <= 0:
            return chosen, problem.compute_total_cost(chosen)
        chosen[out] = into


def compute_swap_savings(problem: MedianProblem, chosen: Ints) -> Ints:
    """Return the saving from swapping chosen site r for site j, shape (p, m); very negative if not allowed.

    Examples
    --------
    >>> from mulin.engines.siting.problem import build_median_problem
    >>> compute_swap_savings(build_median_problem([[0, 9], [9, 0], [9, 0]], 1), np.array([0]))[0, 1].item()
    9

    """
    cost = problem.cost
    mine = cost[:, chosen]
    first = np.argmin(mine, axis=1)
    rows = np.arange(len(cost))
    d1 = mine[rows, first]
    rest = mine.copy()
    rest[rows, first] = np.iinfo(np.int64).max
    d2 = np.minimum(rest.min(axis=1), cost.max(axis=1)) if len(chosen) > 1 else cost.max(axis=1)
    d2 = np.maximum(d1, d2)
    profit = np.broadcast_to(np.maximum(d1[:, None] - cost, 0).sum(axis=0), (len(chosen), cost.shape[1])).copy()
    back = np.minimum(np.maximum(cost, d1[:, None]), d2[:, None])
    for place in range(len(chosen)):
        profit[place] -= (back[first == place] - d1[first == place, None]).sum(axis=0)
    profit[:, chosen] = profit[problem.fixed[chosen]] = np.iinfo(np.int64).min // 2
    return profit
