"""Confidence intervals for weighted shares, stated in whole percentage points."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass

from mulin.engines.sample.weighting import MILLION

Z = 1.959964  # 95 of 100 samples
MIN_EFFECTIVE_ANSWERS = 30  # effective answers under which an interval would promise too much


@dataclass(frozen=True)
class Share:
    """A weighted share in thousandths, with its 95% confidence interval.

    Without an interval (`sure` is false) there are too few answers to say more than which way it leans. `points` is the
    distance to the farther end, in whole points, rounded up.
    """

    permille: int
    low: int
    high: int
    points: int
    sure: bool


def _compute_wilson_interval(proportion: float, size: float) -> tuple[float, float]:
    """Return the ends of Wilson's 95% interval for a proportion found in a sample of this size."""
    spread = Z * Z / size
    middle = (proportion + spread / 2) / (1 + spread)
    half_width = Z / (1 + spread) * math.sqrt(proportion * (1 - proportion) / size + spread / (4 * size))
    return max(0.0, middle - half_width), min(1.0, middle + half_width)


def share(weights: Sequence[int], chosen: Sequence[bool], unseen: Sequence[int] = ()) -> Share:
    """Return an option's weighted share of survey answers, with a Wilson interval at effective sample size.

    Unequal weights make a sample worth fewer answers than it has. That effective size is Kish's: the square of the
    weights' sum, divided by the sum of their squares (Survey Sampling, 1965, 11.7).

    Only those who did not answer are a source of sampling error. Each squared weight is therefore multiplied by its
    `unseen` part, which is the finite population correction 1 - n/N of its stratum (Cochran, Sampling Techniques, 3rd
    edition 1977, 5.3).

    The interval is Wilson's (1927). With strata the true interval is a little narrower, so this one is cautious.

    Parameters
    ----------
    weights, chosen
        Of each answer: what it stands for, and whether it chose this.
    unseen
        Of each answer: the part of its stratum that did not answer, in millionths. Without it the whole is taken to be
        very large.

    Examples
    --------
    >>> share([1] * 100, [True] * 62 + [False] * 38)
    Share(permille=620, low=522, high=710, points=10, sure=True)
    >>> share([1] * 100, [True] * 62 + [False] * 38, [500_000] * 100)  # of two hundred
    Share(permille=620, low=551, high=685, points=7, sure=True)
    >>> share([1] * 100, [True] * 62 + [False] * 38, [0] * 100)  # of a hundred
    Share(permille=620, low=620, high=620, points=0, sure=True)
    """
    total = sum(weights)
    if not total:
        return Share(permille=0, low=0, high=1000, points=100, sure=False)

    chosen_weight = sum(weight for weight, is_chosen in zip(weights, chosen, strict=True) if is_chosen)
    # This is 1000 * chosen_weight / total + 1/2, rounded down. Top and bottom are doubled to stay in integers.
    permille = (2000 * chosen_weight + total) // (2 * total)

    squared_weights: float
    if unseen:
        pairs = zip(weights, unseen, strict=True)
        squared_weights = sum(weight * weight * unseen_part for weight, unseen_part in pairs) / MILLION
        if not squared_weights:  # everybody answered
            return Share(permille, low=permille, high=permille, points=0, sure=True)
    else:
        squared_weights = sum(weight * weight for weight in weights)

    effective_size = total * total / squared_weights
    proportion = chosen_weight / total
    low, high = _compute_wilson_interval(proportion, effective_size)

    farther_distance = max(proportion - low, high - proportion)
    points = math.ceil(round(farther_distance * 100, 6))  # rounded first, so that float noise adds no point
    # Rounding must not put an end on the wrong side of the share.
    return Share(
        permille,
        low=min(permille, math.floor(low * 1000)),
        high=max(permille, math.ceil(high * 1000)),
        points=points,
        sure=effective_size >= MIN_EFFECTIVE_ANSWERS,
    )
