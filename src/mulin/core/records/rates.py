"""A rate with its denominator, the number who did not answer, and its confidence interval."""

from __future__ import annotations

from dataclasses import dataclass
from math import ceil, floor, sqrt

Z = 1.959964  # the normal quantile for 95% confidence
MIN_SAMPLE_SIZE = 10  # a local default: the smallest denominator for which a rate is shown


@dataclass(frozen=True)
class Rate:
    """A proportion: `good` out of `n`, and the number who did not answer."""

    good: int
    n: int
    silent: int = 0
    least: int = MIN_SAMPLE_SIZE

    @property
    def enough(self) -> bool:
        """Return whether the denominator is large enough to show a percentage."""
        return self.n >= self.least

    @property
    def percent(self) -> int:
        """Return the rate as a rounded percentage, 0 if the denominator is zero.

        >>> Rate(2, 3).percent
        67
        """
        if not self.n:
            return 0
        return (200 * self.good + self.n) // (2 * self.n)  # 100 * good / n, rounded half up in whole numbers

    @property
    def interval(self) -> tuple[int, int]:
        """Return the 95% Wilson confidence interval, in whole percent.

        >>> Rate(9, 10).interval, Rate(0, 10).interval, Rate(0, 0).interval
        ((59, 99), (0, 28), (0, 100))
        """
        if not self.n:
            return 0, 100

        share = self.good / self.n
        z2 = Z * Z
        middle = share + z2 / (2 * self.n)
        half_width = Z * sqrt(share * (1 - share) / self.n + z2 / (4 * self.n * self.n))
        scale = 100 / (1 + z2 / self.n)
        # Rounded outwards; the 1e-9 keeps a floating-point error from adding a whole percent.
        low = floor(scale * (middle - half_width) + 1e-9)
        high = ceil(scale * (middle + half_width) - 1e-9)
        return max(0, low), min(100, high)
