"""A categoriser's quality on held-out examples, and the margin above which its suggestion can be trusted.

A message's lead is how far the score of its best category lies above the second best. The margin is the least lead
that is trusted. A message that reaches it is "filed by itself": it may get its category without a worker's decision.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np
import numpy.typing as npt

from mulin.engines.text.ngrams import Floats

_REQUIRED_PRECISION = 0.98  # wanted of what is filed by itself
_MIN_CASES_ABOVE_MARGIN = 100  # cases above a margin, before it is published
_Z = 1.645  # one-sided 95 %


@dataclass(frozen=True)
class Quality:
    """A categoriser's measured quality on held-out examples.

    Attributes
    ----------
    examples
        How many were judged.
    macro_f1, accuracy, top3
        Shares from 0 to 1.
    margin
        The published margin: from this lead on, at least 98 % are right (lower Wilson bound, one-sided 95 %);
        infinite if no lead was enough.
    filed, filed_right
        The share of the examples that reach the margin, and how many of these are right.
    table
        How many examples of each class (row) were said to be of which (column).

    """

    examples: int
    macro_f1: float
    accuracy: float
    top3: float
    margin: float
    filed: float
    filed_right: float
    table: tuple[tuple[int, ...], ...]


class _Cutoff(NamedTuple):
    """The lead from which examples are filed by themselves, how many reach it, and the share of these that is right."""

    margin: float
    filed_count: int
    filed_right: float


def _find_precise_cutoff(lead: Floats, is_right: npt.NDArray[np.bool_]) -> _Cutoff:
    """Return the lowest margin at which enough examples are filed, and at least 98 % of them are surely right.

    Each example's lead is tried as the margin, from the highest down; that files it and all the examples before it.
    """
    by_lead = np.argsort(-lead, kind="stable")
    case_counts = np.arange(1, len(lead) + 1)
    correct_counts = np.cumsum(is_right[by_lead], dtype=np.int64)
    is_precise = _wilson_lower_bound(correct_counts, case_counts) >= _REQUIRED_PRECISION
    precise_cutoffs = np.flatnonzero((case_counts >= _MIN_CASES_ABOVE_MARGIN) & is_precise)
    if not len(precise_cutoffs):
        return _Cutoff(margin=math.inf, filed_count=0, filed_right=0.0)

    last_filed = int(precise_cutoffs[-1])
    filed_count = last_filed + 1
    return _Cutoff(
        margin=float(lead[by_lead[last_filed]]),
        filed_count=filed_count,
        filed_right=float(correct_counts[last_filed] / filed_count),
    )


def measure_categoriser_quality(values: Floats, classes: npt.NDArray[np.int64]) -> Quality:
    """Measure a categoriser by comparing held-out decision values, shape (n, k), with the true classes."""
    class_count = values.shape[1]
    best_first = np.argsort(-values, axis=1, kind="stable")
    predicted = best_first[:, 0]
    is_right = predicted == classes
    is_in_top3 = (best_first[:, :3] == classes[:, None]).any(axis=1)

    ascending = np.sort(values, axis=1)
    lead = ascending[:, -1] - ascending[:, -2] if class_count > 1 else np.zeros(len(values), np.float32)
    cutoff = _find_precise_cutoff(lead, is_right)

    return Quality(
        examples=len(classes),
        macro_f1=compute_macro_f1(classes, predicted, class_count),
        accuracy=float(is_right.mean()),
        top3=float(is_in_top3.mean()),
        margin=cutoff.margin,
        filed=cutoff.filed_count / len(classes),
        filed_right=cutoff.filed_right,
        table=tuple(tuple(row) for row in build_confusion_matrix(classes, predicted, class_count).tolist()),
    )


def _wilson_lower_bound(successes: npt.NDArray[np.int64], trials: npt.NDArray[np.int64]) -> npt.NDArray[np.float64]:
    """Return the one-sided 95 % lower Wilson bound of a proportion."""
    share = successes / trials
    z2 = _Z * _Z
    middle = share + z2 / (2 * trials)
    spread = _Z * np.sqrt(share * (1 - share) / trials + z2 / (4 * trials * trials))
    bound: npt.NDArray[np.float64] = (middle - spread) / (1 + z2 / trials)
    return bound


def compute_macro_f1(truth: npt.NDArray[np.int64], predicted: npt.NDArray[np.int64], count: int) -> float:
    """Return the mean F1 score over the classes that occur.

    Examples
    --------
    >>> compute_macro_f1(np.array([0, 0, 1]), np.array([0, 1, 1]), 3)
    0.6666666666666666

    """
    table = build_confusion_matrix(truth, predicted, count)
    # A class's F1 is twice its right predictions over the times that it was predicted or true.
    occurrences = table.sum(axis=0) + table.sum(axis=1)
    occurs = occurrences > 0
    right_counts = np.diagonal(table)
    scores = 2 * right_counts[occurs] / occurrences[occurs]
    return float(scores.mean()) if len(scores) else 0.0


def build_confusion_matrix(
    truth: npt.NDArray[np.int64], predicted: npt.NDArray[np.int64], count: int
) -> npt.NDArray[np.int64]:
    """Count how often each true class (row) was predicted as each class (column)."""
    cells = truth * count + predicted  # each example's position in the flattened table
    return np.bincount(cells, minlength=count * count).reshape(count, count)
