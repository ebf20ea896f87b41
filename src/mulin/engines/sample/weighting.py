"""Survey weighting: a weight for each answer, so that the sample matches known population totals."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import numpy as np

from mulin.rounding import divide_half_up

MILLION = 1_000_000
ROUNDS = 200
TOLERANCE = 1e-9
# of the mean weight
MIN_RELATIVE_WEIGHT = 0.25
MAX_RELATIVE_WEIGHT = 4.0


@dataclass(frozen=True)
class Weights:
    """The weight of each survey answer, in millionths of the mean weight.

    Attributes
    ----------
    weights
        In the order of the answers.
    trimmed
        How many were cut to a quarter, or to four times, of the mean.
    effective_tenths
        Kish's effective sample size, in tenths of an answer.
    design_permille
        Design effect by weighting: answers for one effective answer, in thousandths.
    off_permille
        How far the largest margin is from what is known, in thousandths of the whole; 0 when it agrees.

    """

    weights: tuple[int, ...]
    trimmed: int
    effective_tenths: int
    design_permille: int
    off_permille: int


def weigh(base: Sequence[int], margins: Sequence[tuple[Sequence[str], Mapping[str, int]]]) -> Weights:
    """Fit survey weights to known population totals (raking), trim extremes, and report the precision lost.

    Raking is iterative proportional fitting (Deming and Stephan 1940); where it converges its weights are those nearest
    to the base weights in Kullback's sense (Deville and Särndal 1992, case 2), which is how the tests find them again.

    Parameters
    ----------
    base
        What each answer stands for by the draw alone (households of its stratum over those that answered), in any unit.
    margins
        For each characteristic: the group of each answer, and the known number of people in each group. Groups without
        an answer cannot be weighted up and are left out; the others keep their proportions.

    Examples
    --------
    >>> weigh([1, 1, 1, 1], [(["old", "young", "young", "young"], {"old": 50, "young": 50})]).weights
    (2000000, 666667, 666667, 666667)
    """
    count = len(base)
    if not count:
        return Weights(weights=(), trimmed=0, effective_tenths=0, design_permille=1000, off_permille=0)

    weights = np.asarray(base, dtype=np.float64)
    weights *= count / weights.sum()  # to a mean of 1
    targets = [_compute_group_target_weights(groups, people) for groups, people in margins]

    # Scale the weights to fit one characteristic after another, and repeat until they no longer change.
    for _round in range(ROUNDS):
        largest_change = 0.0
        for group_of_answer, target_totals in targets:
            current_totals = np.bincount(group_of_answer, weights, minlength=len(target_totals))
            # A group without any weight keeps the factor 1.
            factor = np.divide(target_totals, current_totals, out=np.ones_like(target_totals), where=current_totals > 0)
            weights *= factor[group_of_answer]
            largest_change = max(largest_change, float(np.abs(factor - 1).max(initial=0)))
        if largest_change < TOLERANCE:
            break

    clipped = np.clip(weights, MIN_RELATIVE_WEIGHT, MAX_RELATIVE_WEIGHT)
    trimmed_count = int((np.abs(clipped - weights) > TOLERANCE).sum())
    # Trimming changed the total, so scale back to a mean weight of 1.
    clipped *= count / clipped.sum()

    margin_errors = []
    for group_of_answer, target_totals in targets:
        final_totals = np.bincount(group_of_answer, clipped, minlength=len(target_totals))
        margin_errors.append(np.abs(final_totals - target_totals).max(initial=0) / count)
    off_permille = round(float(max(margin_errors, default=0.0)) * 1000)

    millionths = [int(weight) for weight in np.rint(clipped * MILLION).astype(np.int64)]
    effective_tenths, design_permille = compute_effective_sample_size(millionths)
    return Weights(tuple(millionths), trimmed_count, effective_tenths, design_permille, off_permille)


def _compute_group_target_weights(groups: Sequence[str], people: Mapping[str, int]) -> tuple[np.ndarray, np.ndarray]:
    """Return each answer's group number and the total weight that each group should have.

    The weights have a mean of 1, so all targets add up to the number of answers. A group whose population is unknown
    gets its own number of answers as its target. The known groups share the rest in proportion to their populations.

    For example, with 1 "old", 3 "young" and 2 "unknown" answers, and as many old people as young, the targets are 2
    for each of the three groups.
    """
    names = sorted(set(groups))
    index = {name: number for number, name in enumerate(names)}
    group_of_answer = np.array([index[name] for name in groups], dtype=np.intp)

    answer_counts = np.bincount(group_of_answer, minlength=len(names)).astype(np.float64)
    population = np.array([people.get(name, 0) for name in names], dtype=np.float64)
    is_known = population > 0
    answers_in_known_groups = answer_counts[is_known].sum()
    target_totals = answer_counts.copy()
    if population.sum():
        target_totals[is_known] = population[is_known] / population.sum() * answers_in_known_groups

    return group_of_answer, target_totals


def compute_effective_sample_size(weights: Sequence[int]) -> tuple[int, int]:
    """Return Kish's effective sample size in tenths and the design effect in thousandths, as exact integers.

    (sum w)² / sum w², and answers over that: Kish, Survey Sampling, 1965, 11.7; Kish, Weighting for unequal Pi, Journal
    of Official Statistics 8 (1992), gives the second as 1 + the squared coefficient of variation of the weights.

    Examples
    --------
    >>> compute_effective_sample_size([1, 1, 1, 1]), compute_effective_sample_size([3, 1])
    ((40, 1000), (16, 1250))
    """
    total = sum(weights)
    squares = sum(weight * weight for weight in weights)
    if not squares:
        return 0, 1000
    effective_tenths = divide_half_up(10 * total * total, squares)
    design_permille = divide_half_up(1000 * len(weights) * squares, total * total)
    return effective_tenths, design_permille
